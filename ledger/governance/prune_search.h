/* Before a pruning cuts, it searches its range for a record under a legal hold (level 6), one
 * bounded slice per block. Meanwhile the phase is HISTORY_HOLDS, and the history's cursor is
 *
 *   u64 height voted on | u64 next position | u64 first held block, or 0 | 32 digest of the holds
 *
 * The search begins again whenever that digest changes, so a hold counts until the cut is made. It
 * always goes to the end of the range, since its length would show which record is held. */
#ifndef LEDGER_GOVERNANCE_PRUNE_SEARCH_H
#define LEDGER_GOVERNANCE_PRUNE_SEARCH_H

#include "ledger/state/history.h"

/* Sets phase and cursor. Returns false, and changes nothing, if nobody is held. */
bool prune_search_begin(struct ledger *l, uint64_t height);

struct prune_search_result {
    bool is_done;
    bool is_deferred;       /* a hold keeps a part of the range, or all of it */
    struct history_cut cut; /* the present one if nothing may be deleted */
};

/* Searches the next slice, and moves the cursor. When it is done, the cursor is empty. */
struct prune_search_result prune_search_slice(struct ledger *l);

#endif
