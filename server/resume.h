/* After a crash the state is that of its last flush, and the log has the rest; but how much of the
 * log is committed only a majority can tell. What this node signed it had applied, so that much is
 * committed for certain: it is applied at the start, before anybody else is heard. So the last disk
 * of a ledger gives back what was cosigned, and the node table has the newest addresses when nobody
 * can be reached at the old ones. */
#ifndef SERVER_RESUME_H
#define SERVER_RESUME_H

#include "base/err.h"

struct node;

/* Applies the log up to the last head that this node signed. If the log does not lead to that head
 * or to the state, it has lost its tail (lost_tail.h). Log and state are open, the driver is not.
 * CORRUPT, UNSUPPORTED: the mark of that head, or the log; IO. */
err resume_signed(struct node *n, struct errtext *reterr) ERR_MUST_USE;

#endif
