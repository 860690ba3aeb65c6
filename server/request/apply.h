/* From the log to the ledger: blocks are applied in slices between the loop's other work. */
#ifndef SERVER_REQUEST_APPLY_H
#define SERVER_REQUEST_APPLY_H

#include "consensus/consensus.h"
#include "ledger/ledger.h"

struct node;

void apply_init(struct node *n);
/* Blocks were appended to the log: their signatures go to the workers. */
void apply_appended(struct node *n, const struct consensus_job *job);
/* The last valid block of the log, on which the next one builds: entries that are appended and not
 * applied are judged as the apply will judge them. NOT_FOUND: one is not on this disk yet. */
err apply_tail(struct node *n, struct ledger_block_facts *ret, struct errtext *reterr) ERR_MUST_USE;
/* The same among the entries before that index, which is not applied. */
err apply_tail_before(struct node *n, uint64_t index, struct ledger_block_facts *ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
