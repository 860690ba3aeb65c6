#include "proto/chunks.h"

#include "base/limits.h"

void chunks_init(struct chunks *c)
{
    c->size = 0;
    buf_init(&c->effects, RULES_BYTES_MAX);
}

void chunks_done(struct chunks *c)
{
    buf_done(&c->effects);
}

static void discard(struct chunks *c)
{
    chunks_done(c);
    chunks_init(c);
}

err chunks_add(struct chunks *c, struct bytes part, uint64_t offset, uint64_t size,
               struct errtext *reterr)
{
    if (offset == 0) {
        discard(c);
        c->size = size;
    }
    if (offset != c->effects.size || size != c->size) {
        return err_fail(reterr, ERR_AGAIN,
                        "the read rights changed while a large record was being sent; try again");
    }
    if (size > RULES_BYTES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "effects_size: over %d bytes", RULES_BYTES_MAX);
    }
    if (part.size == 0 || part.size > size - offset) {
        return err_fail(reterr, ERR_INVALID, "a chunk is empty, or exceeds effects_size");
    }
    buf_put_bytes(&c->effects, part);
    return err_ok();
}

err chunks_watch_decode(struct chunks *c, struct bytes wire, struct arena *a,
                        struct watch_reply **ret, struct errtext *reterr)
{
    struct watch_reply *r = NULL;
    TRY(watch_reply_decode(wire, a, &r, reterr));
    if (r->digest.size != 0 && r->digest.size != 32) {
        return err_fail(reterr, ERR_INVALID, "digest: 32 bytes expected, %zu given",
                        r->digest.size);
    }
    if (r->effects_size == 0 && r->effects_offset == 0 && r->effects_chunk.size == 0) {
        discard(c);
    } else if (r->entry_count == 0) {
        TRY(chunks_add(c, r->effects_chunk, r->effects_offset, r->effects_size, reterr));
    } else {
        TRY(chunks_add(c, r->entries[0].effects, r->effects_offset, r->effects_size, reterr));
        if (r->entry_count > 1 || r->effects_chunk.size > 0 || c->effects.size != c->size) {
            return err_fail(reterr, ERR_INVALID, "the last chunk does not complete one entry");
        }
        r->entries[0].effects = buf_bytes(&c->effects);
    }
    *ret = r;
    return err_ok();
}
