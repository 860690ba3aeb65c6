/* The functions of this folder that fill the table in cli/common/applications.h. */
#ifndef CLI_APPLICATIONS_PARTS_H
#define CLI_APPLICATIONS_PARTS_H

#include "cli/common/applications.h"

err founding_add_registers(const struct given *g, struct genesis *genesis, struct arena *a,
                           struct errtext *reterr) ERR_MUST_USE;
int contract_show_text(const struct given *g);
void contract_print_changes(struct session *s, const struct proposal_shown *p,
                            const struct reader *r);
void export_personal_files(struct session *s, const struct export_lines *out);
const char *directory_of_profile(struct doctor *d, const struct profile *p);
void directory_check(struct doctor *d, const char *directory);

#endif
