/* The files that an import writes: the people for the payer, the salts of its commitments, and a
 * blank caseload. */
#ifndef APPS_CARE_CASELOAD_FILES_H
#define APPS_CARE_CASELOAD_FILES_H

#include "apps/care/caseload/plan.h"

struct case_files {
    const char *people_path, *salts_path; /* in the plan's arena */
    struct people people;                 /* of the earlier file and the caseload */
};

/* After case_plan_make. `path` is that of the people file, or NULL for the default. Adds each
 * changed name and account to the plan's changes. Free *ret either way. */
void case_files_prepare(struct case_plan *p, const char *path, struct case_files *ret);

/* Before anything is sent, so that no recorded commitment lacks its salt. Fails with IO or
 * LIMIT. */
err case_files_write(struct case_files *files, const struct case_plan *p,
                     struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void case_files_done(struct case_files *files);

/* The headings and an example row. Fails with EXISTS or IO. */
err case_files_write_blank(const char *path, struct errtext *reterr) ERR_MUST_USE;

#endif
