/* Migrates the state to the latest storage format once the feature level excludes releases that
 * cannot read it. Until then a downgrade remains possible.
 *
 *   level raised > await space and turn (disk_budget.h) > a low-priority process rebuilds the state
 *   from its blocks > compare entry by entry > await turn > (transfer leadership) > close driver,
 *   log and state > swap the state > reopen, as after a crash
 *
 * The node keeps serving except while it reopens. The rebuild is a separate process so that it
 * cannot crash the node; if it is killed or runs out of memory, the next one resumes. */
#ifndef SERVER_CHECKPOINT_MIGRATION_H
#define SERVER_CHECKPOINT_MIGRATION_H

#include "server/config/config.h"
#include "storage/logstore.h"

struct node;

/* ---- the node ---- */

/* At start, before the state is opened: puts in place what was made, if the log goes on from it. */
err layout_prepare(struct node *n, const struct logstore_recovered *r,
                   struct errtext *reterr) ERR_MUST_USE;
void layout_init(struct node *n);
/* Once a second: begins, looks after the process, exchanges the state. */
void layout_second(struct node *n);
/* Removes what was made so far, which holds something that was erased since. */
void layout_restart(struct node *n);
/* Ends the process. */
void layout_done(struct node *n);

/* ---- the process: `concordatd --remake LEVEL` ---- */

/* Makes the state of this configuration's data directory again, for a ledger of that level: what is
 * on disk may be from before it was raised. */
err layout_remake(const struct config *c, uint32_t level, struct errtext *reterr) ERR_MUST_USE;

#endif
