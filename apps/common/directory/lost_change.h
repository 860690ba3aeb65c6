/* A signed change that the folder lacks, as after a restore from an older backup.
 *
 * The ledger has only hashes, so the values must be entered again. Her entry's two commitments
 * still tell whether the account is among them. Signing her last known row instead would make a
 * superseded account payable after the waiting time, so that needs an explicit request.
 *
 * All of these need her entry and the owner's to have been read. */
#ifndef APPS_COMMON_DIRECTORY_LOST_CHANGE_H
#define APPS_COMMON_DIRECTORY_LOST_CHANGE_H

#include "apps/common/directory/list_in_force.h"

/* For option tables. */
#define REVERT_ACCOUNT_OPTION                                                                      \
    {"revert-account", NULL, "after a restore: let an older account replace a lost one", false}

bool lost_change_exists(const struct list_in_force *list, const char *party);

/* The following are for a person with a lost change. */

/* Returns the person's newest signed row, or NULL if the person was added after the backup. */
const struct index_row *lost_change_last_row(const struct list_in_force *list,
                                             struct index_versions versions);

/* Whether this row has the signed account. Without the person's salt, only a row without any
 * can. */
bool lost_change_keeps_account(const struct list_in_force *list, const struct person *p);

/* Whether this row would replace the lost account by one with an IBAN that the person had
 * before. */
bool lost_change_reverts_account(const struct list_in_force *list, const struct person *p);

/* A new object: {concerns: "account" | "details" | "all", account_changed?: DAY, text}. */
json_t *lost_change_json(const struct list_in_force *list, const char *party);

#endif
