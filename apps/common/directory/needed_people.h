/* An energy community bills and collects from its organiser's list. So that list keeps whoever has
 * a running meter, a balance, or a month that can still be corrected. */
#ifndef APPS_COMMON_DIRECTORY_NEEDED_PEOPLE_H
#define APPS_COMMON_DIRECTORY_NEEDED_PEOPLE_H

#include "apps/common/people/people.h"
#include "clients/core/contract_fetch.h"

/* Adds an error for each of those among `dropped`, who would lose their row or name. Compiles the
 * law, and resets the session's arena. DENIED, TIMEOUT. */
err needed_people_check(struct law *law, const char *owner, const struct people *dropped,
                        struct findings *f) ERR_MUST_USE;

/* The same for those whose row or name `after` lacks. */
err needed_people_compare(struct law *law, const char *owner, const struct people *before,
                          const struct people *after, struct findings *f) ERR_MUST_USE;

#endif
