/* Writes the settings file of a deployed scheme. */
#ifndef APPS_CARE_APPLY_DESCRIBE_H
#define APPS_CARE_APPLY_DESCRIBE_H

#include "apps/care/apply/scheme_file.h"
#include "cli/common/session.h"

/* Appends the YAML, and warns of what it cannot find out. Fails with INVALID if `care` is not a
 * care contract. */
err describe_scheme(struct session *s, const char *name, const char *care,
                    struct buf *out) ERR_MUST_USE;

#endif
