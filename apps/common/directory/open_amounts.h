/* Whether a contract still needs a person's details. */
#ifndef APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H
#define APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H

#include <jansson.h>

#include "apps/common/directory/meter_needs.h"

/* Checks that a party can be erased from the owner's list. Fails with CONFLICT, naming the amount,
 * if the party has an open bank order or a balance. Fails with DENIED if the profile cannot tell,
 * and does not read as the owner. It warns of what the owner may not read either. Resets the
 * session's arena. */
err open_amounts_check(const struct law *law, const char *owner, const char *party) ERR_MUST_USE;

/* For each party in an array that has a balance, sets a text that names it in the object `ret`.
 * Every account with the party in its key counts, unless it holds energy. Resets the session's
 * arena. */
err open_amounts_find_balances(const struct law *law, const json_t *parties,
                               json_t *ret) ERR_MUST_USE;

/* Warns of each contract in which the profile sees such a balance. Resets the session's arena. */
err open_amounts_warn_of_balances(struct session *s, const char *party) ERR_MUST_USE;

/* Warns of either need, and of a care agreement that is, or may be, still running. */
err open_amounts_warn_if_admitted(const struct law *law, const char *party,
                                  struct meter_need *ret) ERR_MUST_USE;

/* A new string, or NULL. */
json_t *meter_need_day(const struct meter_need *need);

#endif
