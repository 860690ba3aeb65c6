/* Deletes the history below the cut (ledger/state/history.h), one bounded slice per block. A timer
 * of the reserved contract asks for each slice, so all nodes make the same ones in the same blocks.
 *
 *   TRUST       copies what the chain of trust needs from those blocks
 *   FLUSH       writes the accounts that still depend on those postings
 *   ACCOUNTS    gives each account its opening; deletes one that is zero and has no later posting
 *   REQUESTS    reduces the request index to ids and short hashes
 *   VOIDS, PROPOSALS, GRANTS, PARTIES    deletes what has ended
 *   DELETE      deletes blocks, records, postings and explanations by range
 *
 * A slice runs at the end of its block, so no event of that block sees half of it. It reads the
 * database, which lacks that block's own writes; each phase checks those that could matter. */
#ifndef LEDGER_APPLY_SWEEP_H
#define LEDGER_APPLY_SWEEP_H

#include "ledger/ledger.h"

/* Adds the next slice to the batch, after the block's accounts and before its overlays. */
void sweep_slice(struct ledger *l);

#endif
