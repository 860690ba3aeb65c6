/* The simulated store has no packs or files, so pruning needs only its other calls. */
#include "storage/kv.h"

void kv_batch_delete_below(struct kv_batch *b, const struct kv *kv, size_t family, uint64_t end)
{
    struct buf last;
    buf_init(&last, sizeof end);
    buf_put_u64(&last, end);
    kv_batch_delete_range(b, kv, family, bytes_text(""), buf_bytes(&last));
    buf_done(&last);
}

err kv_flush(struct kv *kv, struct errtext *reterr)
{
    kv_flush_begin(kv);
    return err_ok();
}
