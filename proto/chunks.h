/* Reassembles effects that a node sends in chunks (WatchReply in ledger.proto, ExplainReply in
 * contracts.proto). Pure; any thread. */
#ifndef PROTO_CHUNKS_H
#define PROTO_CHUNKS_H

#include "proto/service.h"

struct chunks {
    struct buf effects; /* received so far */
    uint64_t size;      /* announced total */
};

void chunks_init(struct chunks *c);
void chunks_done(struct chunks *c);

/* Appends the part that starts at `offset` of `size` bytes; offset 0 starts over.
 * Fails with AGAIN if it does not continue the parts held; request the record again. Other errors
 * are INVALID and LIMIT. */
err chunks_add(struct chunks *c, struct bytes part, uint64_t offset, uint64_t size,
               struct errtext *reterr) ERR_MUST_USE;

/* watch_reply_decode for a stream that was requested with `chunks`. Every entry of *ret has its
 * complete effects, valid until the next call; a chunk yields a reply without entries. The digest
 * has 0 or 32 bytes. A new stream needs no reset. Fails as chunks_add does. */
err chunks_watch_decode(struct chunks *c, struct bytes wire, struct arena *a,
                        struct watch_reply **ret, struct errtext *reterr) ERR_MUST_USE;

#endif
