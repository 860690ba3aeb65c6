/* Checks the history in a state database against its hashes, without evaluating any contract. */
#ifndef LEDGER_QUERY_HISTORY_CHECK_H
#define LEDGER_QUERY_HISTORY_CHECK_H

#include "ledger/ledger.h"

/* The blocks must chain up to the head's block hash, and the records must give its Merkle root.
 * Outcomes and effects must match their record, except at feature level 1, which stores no seal.
 * Any thread, while nothing writes the database. Fails with CORRUPT, naming the first mismatch, or
 * with IO. */
err history_check(struct kv *kv, const struct ledger_head *head,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
