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
    uint32_t layout;     /* wanted */
    uint32_t memory_mib; /* that it may take */
    struct remake_watch watch;
};

/* Makes data/state.made. FULL: what is made stays, and whoever gives it up removes it. AGAIN: the
 * watch ended it. CONFLICT: the blocks give another state than there is. UNSUPPORTED, CORRUPT,
 * IO. */
err migration_make(const struct checkpoint_paths *p, const struct migration_plan *plan,
                   struct errtext *reterr) ERR_MUST_USE;

/* Puts data/state.made in the place of data/state, which must not be open and whose signed heads it
 * gets. log_first, log_last: the entries that the log has. *ret_switched: false if there is none
 * that it goes on from; then data/state is as it was, also on failure. */
err migration_switch(const struct checkpoint_paths *p, uint64_t log_first, uint64_t log_last,
                     bool *ret_switched, struct errtext *reterr) ERR_MUST_USE;

/* Finishes a switch that a crash interrupted; at start, before anything looks at data/state. */
err migration_recover(const struct checkpoint_paths *p, struct errtext *reterr) ERR_MUST_USE;

/* Removes what was made, of any degree. */
err migration_give_up(const struct checkpoint_paths *p, struct errtext *reterr) ERR_MUST_USE;

/* Whether a finished migration lacks blocks that the state has. Both must be closed. */
bool migration_is_behind(const struct checkpoint_paths *p);

#endif
