/* Whether a contract still needs a person's bank details. */
#ifndef APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H
#define APPS_COMMON_DIRECTORY_OPEN_AMOUNTS_H

#include "clients/core/contract_fetch.h"

/* CONFLICT, naming the amount, if she has an open bank order, or money in an account whose key she
 * is. It sees only what the profile may read. */
err open_amounts_check(const struct law *law, const char *party) ERR_MUST_USE;

/* The same for her accounts alone. */
err open_amounts_check_balances(const struct law *law, const char *party) ERR_MUST_USE;

#endif
