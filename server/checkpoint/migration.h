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

/* At startup, before the state is opened: installs a finished migration if the log continues it. */
err migration_prepare(struct node *n, const struct logstore_recovered *r,
                      struct errtext *reterr) ERR_MUST_USE;
void migration_init(struct node *n);
/* Call it once a second. Starts and supervises the process, and swaps the state when it is done. */
void migration_tick(struct node *n);
/* Discards the new state, because it holds data that has been erased since. */
void migration_restart(struct node *n);
/* Kills the process, if there is one. */
void migration_done(struct node *n);

/* ---- the process: `concordatd --remake LEVEL` ---- */

/* Rebuilds the state in the storage format of that feature level. The level is a parameter because
 * the state on disk may date from before it was raised. */
err migration_run_worker(const struct config *c, uint32_t level,
                         struct errtext *reterr) ERR_MUST_USE;

#endif
