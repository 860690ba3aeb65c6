/* How much history the state holds. The institutions move the cut by a vote (level 4), and a sweep
 * then deletes what lies below it (ledger/apply/sweep.h).
 *
 *   position 0      deleted             cut                         head
 *            | gone  | being swept       | served                    |
 *
 * Readers are refused below `cut` from the decision on, with PRUNED. When the sweep has ended,
 * `deleted` equals `cut`. The Merkle tree stays whole, so old receipts stay valid.
 *
 * FAMILY_META   "history"             u8 version, u8 phase, u64 swept_height, cut, deleted,
 *                                     sized cursor
 *               "kept/size/", u64 h   u8 version, u64 records up to block h
 *               "kept/record/", u64   u8 version, sized record, sized seal, sized effects
 *               "kept/block/", u64    u8 version, the block
 *               "kept/leaves"         u8 version, the leaf hashes of the cut's tile below the cut
 *
 * The kept entries are what the chain of trust needs from deleted blocks. */
#ifndef LEDGER_STATE_HISTORY_H
#define LEDGER_STATE_HISTORY_H

#include "crypto/merkle.h"
#include "ledger/ledger.h"

enum {
    HISTORY_DAYS_MIN = 400, /* a year, and the time to close its books */
    HISTORY_DAYS_MAX = 36500,
    HISTORY_NOTICE_DAYS = 14, /* in which any institution can object */
};

/* A boundary between two blocks. All zero: the start of the ledger. */
struct history_cut {
    uint64_t height;    /* of the last block below it */
    uint64_t position;  /* records below it */
    uint64_t posting;   /* postings below it */
    uint64_t time_ns;   /* of that block */
    uint8_t digest[32]; /* after the last of those records */
};

enum history_phase {
    HISTORY_IDLE,
    HISTORY_TRUST,
    HISTORY_FLUSH,
    HISTORY_ACCOUNTS,
    HISTORY_REQUESTS,
    HISTORY_VOIDS,
    HISTORY_PROPOSALS,
    HISTORY_GRANTS,
    HISTORY_PARTIES,
    HISTORY_NAMES,
    HISTORY_DELETE,
    HISTORY_HOLDS, /* precedes all others, and the cut (ledger/governance/prune_search.h) */
}; /* stored */

struct ledger_history {
    struct history_cut cut, deleted;
    enum history_phase phase;
    uint64_t swept_height; /* the block that ended the last sweep, or 0 */
};

/* Valid as long as the ledger. */
const struct ledger_history *ledger_history(const struct ledger *l);

/* Returns the setting `history_days`. 0 means that all history is kept. */
uint64_t ledger_history_days(const struct ledger *l);

/* Returns a static name, such as "accounts". */
const char *history_phase_name(enum history_phase phase);

/* Returns PRUNED, with a message that names the oldest record and its date. `what` is singular. */
err history_refuse(const struct history_cut *cut, const char *what, uint64_t number,
                   struct errtext *reterr);

/* These fail with PRUNED if the record or block is below the cut. */
err history_check_position(const struct ledger *l, uint64_t position,
                           struct errtext *reterr) ERR_MUST_USE;
err history_check_height(const struct ledger *l, uint64_t height,
                         struct errtext *reterr) ERR_MUST_USE;

/* Computes the cut after a block, which must be finished and not deleted. Fails with CORRUPT or
 * IO. */
err history_cut_after(const struct ledger *l, uint64_t height, struct history_cut *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Finds the latest cut whose blocks are all earlier than that time. It is not below the present
 * cut, and leaves the last block. Fails with CORRUPT or IO. */
err history_cut_before(const struct ledger *l, uint64_t time_ns, struct history_cut *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* ---- on a state database, in any thread; these fail with CORRUPT or IO ---- */

err history_read(struct kv *kv, struct ledger_history *ret, struct errtext *reterr) ERR_MUST_USE;

/* Like stored_record, but also finds a deleted record of the chain of trust. Such a record has only
 * `record`, `bytes`, and for a change of governance keys `seal` and `effects_json`. */
err history_trust_record(struct kv *kv, uint64_t position, struct buf *value,
                         struct ledger_record *ret, struct errtext *reterr) ERR_MUST_USE;

/* These fail with NOT_FOUND if that was not kept. */
err history_kept_size(struct kv *kv, uint64_t height, uint64_t *ret,
                      struct errtext *reterr) ERR_MUST_USE;
err history_kept_block(struct kv *kv, uint64_t height, struct buf *ret,
                       struct errtext *reterr) ERR_MUST_USE;
err history_kept_leaf(struct kv *kv, uint64_t position, struct merkle_hash *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* ---- for apply ---- */

struct history {
    struct ledger_history is;
    struct buf cursor; /* the first key that the phase has not seen; empty: its start */
    bool slice_due;    /* the block being applied ends with a slice of the sweep */
};

err history_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* These add to the block's batch. */
void history_put(struct ledger *l);
void history_keep_size(struct ledger *l, uint64_t height, uint64_t size);
void history_keep_record(struct ledger *l, const struct ledger_record *r, bool with_effects);
void history_keep_block(struct ledger *l, uint64_t height, struct bytes block);
void history_keep_leaves(struct ledger *l, struct bytes hashes);

#endif
