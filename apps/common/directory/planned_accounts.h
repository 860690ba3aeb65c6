/* Erases people from the file in which `bank export` keeps fingerprints of planned accounts. */
#ifndef APPS_COMMON_DIRECTORY_PLANNED_ACCOUNTS_H
#define APPS_COMMON_DIRECTORY_PLANNED_ACCOUNTS_H

#include <jansson.h>

#include "storage/folder.h"

#define PLANNED_ACCOUNTS_FILE "bank-plans.json"

/* Their fingerprints become null, which matches no account. Needs the lock. CORRUPT, IO. */
err planned_accounts_forget(struct folder *folder, const json_t *parties,
                            struct errtext *reterr) ERR_MUST_USE;

#endif
