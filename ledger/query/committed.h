/* A contract store on the last finished block, for evaluating expressions in reads. It does not see
 * the block being applied. A database that fails stops the process, as in a dry run, because a row
 * wrongly reported missing could grant access. Use this module only on the event loop. */
#ifndef LEDGER_QUERY_COMMITTED_H
#define LEDGER_QUERY_COMMITTED_H

#include "ledger/ledger.h"
#include "rules/rules.h"

struct ledger_committed;

/* The caller frees it, and does not use it after the ledger is closed. */
struct ledger_committed *ledger_committed_new(const struct ledger *l);

/* Accepts NULL. */
void ledger_committed_free(struct ledger_committed *c);

/* The store, valid until the next block. Each call ends the views that the store has returned. */
const struct rules_store *ledger_committed_store(struct ledger_committed *c);

/* The same for read policies, with the table of successors.h as of `today`. */
const struct rules_store *ledger_committed_policy_store(struct ledger_committed *c, int32_t today);

#endif
