/* Crash recovery. After a crash the state is as of its last flush and the log has the rest, but
 * only a majority knows how much of the log is committed. Whatever this node signed, it had
 * applied, so that part is certainly committed and is replayed at startup, before any peer is
 * contacted. Thus a ledger's last surviving disk yields all that was cosigned, and the node table
 * has the newest addresses even if no peer answers at the old ones. */
#ifndef SERVER_RESUME_H
#define SERVER_RESUME_H

#include "base/err.h"

struct node;

/* Applies the log up to the last head that this node signed. If the log does not lead to that head
 * or to the state, it has lost its tail (lost_tail.h). The log and the state must be open, and the
 * driver closed. Fails with CORRUPT or UNSUPPORTED if the stored head or the log is unusable, or
 * with IO. */
err resume_signed(struct node *n, struct errtext *reterr) ERR_MUST_USE;

#endif
