/* The check that an office command makes before it records: the ledger has the current feature
 * level, and the contract has what this release's template has. The contract is known by its events
 * and tables, so an edited copy passes too. Reading needs no check, and neither do legal holds and
 * revocations, which must work on any ledger. */
#ifndef APPS_COMMON_UP_TO_DATE_H
#define APPS_COMMON_UP_TO_DATE_H

#include "clients/core/contract_fetch.h"

/* Each list ends with NULL, or is NULL. */
struct contract_needs {
    const char *const *events;
    const char *const *tables;
    const char *const *arguments; /* as "event.argument" */
    const char *if_table;         /* if not NULL, versions without this table need nothing */
};

/* Checks the level, and every version that governs a day. Fails with DENIED, and names what is
 * missing and the upgrade command. `law` must be compiled. */
err up_to_date_require(struct law *law, const struct contract_needs *needs) ERR_MUST_USE;

enum { UPGRADE_COMMAND_SIZE = 512 };

/* How the contract is upgraded from its first day, as a phrase. With `hold_register`, the new
 * version reads that register of legal holds. */
err upgrade_command(struct law *law, const char *hold_register,
                    char ret[UPGRADE_COMMAND_SIZE]) ERR_MUST_USE;

#endif
