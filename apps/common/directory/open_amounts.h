/* Whether a contract still needs a person's details. */
#ifndef APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H
#define APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H

#include "clients/core/contract_fetch.h"

/* CONFLICT, naming the amount, if she has an open bank order, or money in an account whose key she
 * is. It sees only what the profile may read. */
err open_amounts_check(const struct law *law, const char *party) ERR_MUST_USE;

/* The same for her accounts alone. */
err open_amounts_check_balances(const struct law *law, const char *party) ERR_MUST_USE;

/* Warns of each contract in which the profile sees such a balance. Resets the session's arena. */
err open_amounts_warn_of_balances(struct session *s, const char *party) ERR_MUST_USE;

/* Warns if she has a meter in an energy community whose last day has not passed. */
err open_amounts_warn_if_admitted(const struct law *law, const char *party, bool *ret) ERR_MUST_USE;

#endif
