/* Rebuilds a state by replaying its blocks, to migrate the storage format (storage/kv.h). The
 * result is compared with the original entry by entry.
 *
 *   from   the current state; read-only and unchanged during the rebuild
 *   to     the new state: empty, or left by an interrupted call
 *
 * No ledger may be open on either. Single-threaded; other threads may still read `from`. */
#ifndef LEDGER_APPLY_REBUILD_H
#define LEDGER_APPLY_REBUILD_H

#include "ledger/ledger.h"

/* Asked after each block; false ends it with AGAIN, and the next call goes on from there. */
struct remake_watch {
    bool (*go_on)(void *ctx, uint64_t done, uint64_t all); /* bytes of blocks */
    void *ctx;
};

/* Applies what `to` lacks of the blocks. Signatures are not verified again: this node did so, or a
 * majority, before `from` had the block.
 * CONFLICT: `to` is no beginning of `from`, and of no use. CORRUPT: a block that `from` holds is
 * none. FULL, IO. */
err remake_apply(struct kv *from, struct kv *to, const struct ledger_options *options,
                 const struct remake_watch *watch, struct errtext *reterr) ERR_MUST_USE;

/* Whether both hold the same in the replicated families. CONFLICT: the text names the first entry
 * that differs. Cost: reads both once. */
err remake_compare(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* Copies what is this node's own and does not follow from blocks: the applied index, the count of
 * void blocks, signed heads. Durable on return, with all before it. CONFLICT: they have not come to
 * the same head. */
err remake_carry(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* Copies the signed heads alone, of a `from` that may have gone on: blocks that `to` lacks come
 * from the log, heads from nowhere. Durable on return. */
err remake_carry_heads(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* The height and the applied index that a state tells. CORRUPT, UNSUPPORTED, IO. */
err remake_stands(struct kv *kv, uint64_t *ret_height, uint64_t *ret_applied,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
