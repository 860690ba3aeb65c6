/* What an import of a caseload shows. */
#ifndef APPS_CARE_CASELOAD_REPORT_H
#define APPS_CARE_CASELOAD_REPORT_H

#include "apps/care/caseload/send.h"

enum import_end { IMPORT_STOPPED, IMPORT_TRIED, IMPORT_WRITTEN, IMPORT_SENT };

struct import_report {
    struct case_plan *plan;
    const char *contract, *people_path;
    bool has_people; /* that file has rows */
    enum import_end end;
    struct send_result sent;
};

void case_report_print(const struct import_report *r);

/* A new object; see docs/reference/caseload.md. */
json_t *case_report_json(const struct import_report *r);

/* After a refusal: how another funder shares the agreements that this one does not manage. */
void case_report_print_unmanaged(const struct case_plan *p, const char *documents,
                                 const char *office);

#endif
