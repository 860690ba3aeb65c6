/* Applies committed blocks to the ledger, in time slices between the loop's other work. */
#ifndef SERVER_REQUEST_APPLY_H
#define SERVER_REQUEST_APPLY_H

#include "consensus/consensus.h"
#include "ledger/ledger.h"

struct node;

void apply_init(struct node *n);
/* Call it when blocks were appended to the log. Workers start to verify their signatures. */
void apply_appended(struct node *n, const struct consensus_job *job);
/* Finds the last valid block of the log, on which the next one builds. Unapplied entries are
 * validated as apply will validate them. Fails with NOT_FOUND if an entry is not on this disk
 * yet. */
err apply_tail(struct node *n, struct ledger_block_facts *ret, struct errtext *reterr) ERR_MUST_USE;
/* The same among the entries before `index`, which must not be applied yet. */
err apply_tail_before(struct node *n, uint64_t index, struct ledger_block_facts *ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
