/* The names, accounts and texts of waiting lines, which the directory keeps and the ledger never
 * gets (directory/kept_entries.h), and the salt of the lines' digests.
 *
 * An import writes to the folder of its first contract, and reads those of all its contracts.
 * Releases up to 0.6 kept their unbooked entries in the same file; an import records these as
 * lines. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_KEPT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_KEPT_H

#include "apps/common/bank/statements/bank_account.h"
#include "crypto/hmac.h"

struct bank_kept {
    struct bank_account *account;
    struct hmac salt;
    json_t *files[MATCH_CONTRACTS_MAX]; /* as they were read */
    json_t *saved[MATCH_CONTRACTS_MAX]; /* as they are now */
    struct map taken;                   /* the entries whose lines are in memory, by address */
    struct map stored;                  /* the entry of each such line, likewise */
};

/* With `stores`, a missing salt is stored. The caller frees *ret either way. CORRUPT, IO. */
err bank_kept_load(struct bank_account *a, bool stores, struct bank_kept *ret) ERR_MUST_USE;

/* Lowers *day to that of the oldest entry that waited at the last import, and to that of a skip of
 * release 0.6 that a word names. */
void bank_kept_find_day(const struct bank_kept *k, const struct match *m, int32_t *day);

/* Gives the lines that were read their details, adds the entries of release 0.6 as new lines, and
 * sets m->skips. CORRUPT. */
err bank_kept_add(struct bank_kept *k, struct match *m) ERR_MUST_USE;

/* Stores the details of what waits, and of what may wait again. The folder is locked since
 * bank_kept_load. `is_recorded`: the ledger has the new lines. It can be repeated. IO. */
err bank_kept_store(struct bank_kept *k, const struct match *m, bool is_recorded) ERR_MUST_USE;

/* Appends the entries of release 0.6 that need further contracts, as in bank_waiting.h. */
void bank_kept_list_unconverted(const struct bank_kept *k, json_t *list);

/* Accepts an all-zero struct. */
void bank_kept_done(struct bank_kept *k);

#endif
