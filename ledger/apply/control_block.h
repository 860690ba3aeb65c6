/* Control blocks: blocks of version 2. Each holds one request of one governance action that changes how
 * blocks are judged: it raises the level, or exchanges all nodes (ledger/state/recovery.h).
 *
 * The first release checks nothing of the kind, and records an action that it does not know as
 * rejected. So a control block is no ordinary block: to that release it is none at all (a void block), and
 * here it is one only if its action is accepted: signed by its threshold, and possible. A node that
 * proposes another one changes nothing, on any build. In an ordinary block these actions are
 * rejected, as they were by the first release. */
#ifndef LEDGER_APPLY_CONTROL_BLOCK_H
#define LEDGER_APPLY_CONTROL_BLOCK_H

#include "ledger/state/request.h"
#include "ledger/state/state.h"

/* Whether a request asks for a control block, and so has to stand in a block of its own. */
bool control_block_required(const struct body *body);

/* Whether this control block would be accepted as the next block: DENIED, CONFLICT or INVALID otherwise.
 * verified: this node's workers have checked its signatures. Changes nothing. */
err control_block_validate(struct ledger *l, const struct block *block, bool verified,
                           struct arena *a, struct errtext *reterr) ERR_MUST_USE;

#endif
