/* A follower stores no block from the future (ADR 5, the setting `block_ahead_max_s`). Withholding
 * only its acknowledgement would not do, because a leader can claim any commit index.
 *
 * A block further ahead than this node can justify is stored only if it is the valid successor of
 * the block before it, and
 *   - is one nanosecond later, as all blocks are while ledger time waits for the clocks, or
 *   - is at a height that a majority of institutions reports as applied. */
#ifndef SERVER_CLOCK_FUTURE_BLOCKS_H
#define SERVER_CLOCK_FUTURE_BLOCKS_H

#include <stdint.h>

#include "consensus/consensus.h"

struct node;

/* How many of these entries, from the first on, may be stored. A leader whose blocks a majority
 * keeps refusing is refused as a peer. For the driver's callback `storable`. */
uint32_t future_blocks_storable(struct node *n, const struct consensus_offer *offer);

#endif
