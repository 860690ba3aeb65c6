/* An owner who returns to office still has the list of her earlier term, with accounts that her
 * successor may have replaced. So has whoever inherits that list from her. Reasons of failures are
 * in the session's `why`. */
#ifndef APPS_COMMON_DIRECTORY_RETURNING_OWNER_H
#define APPS_COMMON_DIRECTORY_RETURNING_OWNER_H

#include "apps/common/directory/list_in_force.h"

/* CONFLICT if somebody else has kept the list since its owner last stored it. Warns if that cannot
 * be told here. */
err returning_owner_check(const struct list_in_force *list) ERR_MUST_USE;

/* If so, appends the parties for whom `next` keeps an IBAN of `before` that the other list has
 * replaced, each with a notice. */
err returning_owner_find_reverted(const struct list_in_force *list, const struct people *before,
                                  const struct people *next, json_t *parties,
                                  struct findings *f) ERR_MUST_USE;

#endif
