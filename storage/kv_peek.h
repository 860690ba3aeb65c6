/* Reads a few pairs speculatively, at a bounded cost. */
#ifndef STORAGE_KV_PEEK_H
#define STORAGE_KV_PEEK_H

#include "storage/kv.h"

/* Passes consecutive pairs, from a key on, until on_pair returns false. It also stops at a run of
 * deleted keys and at an error, which an iterator would report. Returns true only if the family has
 * no further pair. Not for sequences. */
bool kv_peek(struct kv *kv, size_t family, struct bytes from, void *ctx,
             bool (*on_pair)(void *ctx, struct bytes key, struct bytes value));

#endif
