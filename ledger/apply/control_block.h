/* A control block is a block of version 2. It holds one request with one governance action that
 * changes how later blocks are applied: it raises the feature level, or replaces all nodes
 * (ledger/state/recovery.h).
 *
 * The first release records an unknown action as rejected, so these actions cannot be in an
 * ordinary block. That release treats a control block as void. This one does so too, unless the
 * action is signed by its threshold and is possible. A node that proposes an invalid control block
 * therefore changes nothing, on any build. In an ordinary block these actions are rejected, as they
 * were by the first release. */
#ifndef LEDGER_APPLY_CONTROL_BLOCK_H
#define LEDGER_APPLY_CONTROL_BLOCK_H

#include "ledger/state/request.h"
#include "ledger/state/state.h"

/* Whether a request asks for a control block, and so has to stand in a block of its own. */
bool control_block_required(const struct body *body);

/* Checks that this control block would be accepted as the next block, and changes nothing. Fails
 * with DENIED, CONFLICT or INVALID otherwise. Pass `verified` if this node's workers have already
 * checked its signatures. */
err control_block_validate(struct ledger *l, const struct block *block, bool verified,
                           struct arena *a, struct errtext *reterr) ERR_MUST_USE;

#endif
