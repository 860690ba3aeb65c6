/* The file operations of a storage format migration (storage/kv.h): rebuild, compare, swap. They
 * need neither a node nor a loop.
 *
 *   data/state.making/   the new state; an interrupted rebuild resumes from it
 *   data/state.made/     complete and verified, as of the state's last flush. The log holds
 *                        later entries, as after a crash
 *   data/state.before/   the old state, during the swap
 *
 * The rebuild takes no lock on data/state, so a node may keep running on it. */
#ifndef SERVER_CHECKPOINT_MIGRATION_WORK_H
#define SERVER_CHECKPOINT_MIGRATION_WORK_H

#include "ledger/apply/rebuild.h"
#include "server/checkpoint/checkpoint_work.h"

struct migration_plan {
    uint32_t layout;     /* the storage format to build */
    uint32_t memory_mib; /* the memory limit of the rebuild */
    struct rebuild_progress watch;
};

/* Builds data/state.made. Fails with FULL if the disk is full (the partial state stays until
 * migration_give_up), AGAIN if the plan's watch stopped it, CONFLICT if the blocks yield a
 * different state, or with UNSUPPORTED, CORRUPT or IO. */
err migration_make(const struct checkpoint_paths *p, const struct migration_plan *plan,
                   struct errtext *reterr) ERR_MUST_USE;

/* Replaces data/state, which must be closed, with data/state.made, and copies the signed tree heads
 * over. log_first and log_last are the range of the log. If there is no new state that the log
 * continues, *ret_switched is false and data/state is unchanged. After a failure, call
 * migration_recover. */
err migration_switch(const struct checkpoint_paths *p, uint64_t log_first, uint64_t log_last,
                     bool *ret_switched, struct errtext *reterr) ERR_MUST_USE;

/* Cleans up after an interrupted switch, and restores the old state if data/state is missing. Call
 * it at startup, before anything opens data/state. */
err migration_recover(const struct checkpoint_paths *p, struct errtext *reterr) ERR_MUST_USE;

/* Removes the new state, finished or not. */
err migration_give_up(const struct checkpoint_paths *p, struct errtext *reterr) ERR_MUST_USE;

/* Whether a finished migration lacks blocks that the state has. Both must be closed. */
bool migration_is_behind(const struct checkpoint_paths *p);

#endif
