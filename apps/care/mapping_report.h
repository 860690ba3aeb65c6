/* Prints an import's JSON report with its mapping (apps/care/mapping.h). */
#ifndef APPS_CARE_MAPPING_REPORT_H
#define APPS_CARE_MAPPING_REPORT_H

#include <jansson.h>

#include "cli/common/command.h"

/* Frees the report. With --out it has the mapping, which is printed even without a report. Each
 * may be NULL. */
void mapping_report_print(json_t *report, json_t *mapping, const struct given *g);

#endif
