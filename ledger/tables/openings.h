/* Where the postings of an account begin once the earlier ones were pruned. The entry outlives
 * a deleted account: if its chain began again, a statement would prove that it had no postings.
 *
 * FAMILY_META   "opening/", SHA-256 of the account key   u8 version, u64 postings, 32 chain */
#ifndef LEDGER_TABLES_OPENINGS_H
#define LEDGER_TABLES_OPENINGS_H

#include "crypto/account.h"
#include "storage/kv.h"

/* The account's head after its pruned postings; all zero if it has none. Fails with CORRUPT or
 * IO. */
err opening_read(struct kv *kv, struct bytes account, struct account_head *ret,
                 struct errtext *reterr) ERR_MUST_USE;

void opening_put(struct kv_batch *batch, const struct kv *kv, struct bytes account,
                 const struct account_head *head);

#endif
