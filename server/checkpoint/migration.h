/* A node's state gets the newest layout once the ledger's level allows it: then no release that
 * does not know the layout takes part any more, and a step back was possible until then.
 *
 *   level raised > room? > another process makes the state again, from its own blocks, at low
 *   priority > compared entry by entry > (a leader hands over) > driver, log and state are closed,
 *   the state exchanged, all opened again, as after a crash: for as long as opening takes
 *
 * The node serves all the while. A process of its own, because a second ledger must not be able to
 * stop this one: it may be killed, or find no memory, and the next one goes on where it was. */
#ifndef SERVER_CHECKPOINT_MIGRATION_H
#define SERVER_CHECKPOINT_MIGRATION_H

#include "server/config/config.h"
#include "storage/logstore.h"

struct node;

/* The newest layout that nodes of a ledger at this level may write. */
uint32_t layout_of_level(uint32_t level);

/* ---- the node ---- */

/* At start, before the state is opened: puts in place what was made, if the log goes on from it. */
err layout_prepare(struct node *n, const struct logstore_recovered *r,
                   struct errtext *reterr) ERR_MUST_USE;
void layout_init(struct node *n);
/* Once a second: begins, looks after the process, exchanges the state. */
void layout_second(struct node *n);
/* Removes what was made so far, which holds something that was erased since. */
void layout_begin_anew(struct node *n);
/* Ends the process. */
void layout_done(struct node *n);

/* ---- the process: `concordatd --remake LEVEL` ---- */

/* Makes the state of this configuration's data directory again, for a ledger of that level: what is
 * on disk may be from before it was raised. */
err layout_remake(const struct config *c, uint32_t level, struct errtext *reterr) ERR_MUST_USE;

#endif
