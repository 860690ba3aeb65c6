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

/* A progress callback, called after each block. If it returns false, the rebuild fails with AGAIN,
 * and the next call resumes there. */
struct rebuild_progress {
    bool (*go_on)(void *ctx, uint64_t done, uint64_t all); /* bytes of blocks */
    void *ctx;
};

/* Applies the blocks that `to` lacks. Signatures of recorded requests are not verified again, since
 * this node or a majority did so before `from` stored the block. Fails with CONFLICT if `to` is not
 * a prefix of `from` and so cannot be used, with CORRUPT if a stored block is invalid, or with FULL
 * or IO. */
err rebuild_apply(struct kv *from, struct kv *to, const struct ledger_options *options,
                  const struct rebuild_progress *watch, struct errtext *reterr) ERR_MUST_USE;

/* Checks that the replicated column families of both states are equal, reading each once. Fails
 * with CONFLICT and names the first entry that differs. */
err rebuild_compare(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* Copies the node's local data, which does not follow from blocks: the applied index, the count of
 * void blocks and the signed tree heads. On return, this and all earlier writes are durable. Fails
 * with CONFLICT if the two states have different heads. */
err rebuild_carry(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* Copies only the signed tree heads, durably. `from` may be ahead of `to`: the missing blocks can
 * be replayed from the log, but the heads cannot. */
err rebuild_carry_heads(struct kv *from, struct kv *to, struct errtext *reterr) ERR_MUST_USE;

/* Reads a state's height and applied Raft index. Fails with CORRUPT, UNSUPPORTED or IO. */
err rebuild_position(struct kv *kv, uint64_t *ret_height, uint64_t *ret_applied,
                     struct errtext *reterr) ERR_MUST_USE;

#endif
