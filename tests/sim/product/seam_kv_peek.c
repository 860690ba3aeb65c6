/* storage/kv_peek.h on the simulated store, which has no tombstones to stop at. */
#include "storage/kv_peek.h"

bool kv_peek(struct kv *kv, size_t family, struct bytes from, void *ctx,
             bool (*on_pair)(void *ctx, struct bytes key, struct bytes value))
{
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = family, .lower = from});
    struct bytes key;
    struct bytes value;
    bool wanted = true;
    while (wanted && kv_iter_next(it, &key, &value)) {
        wanted = on_pair(ctx, key, value);
    }
    return !failed(kv_iter_close(it, NULL)) && wanted;
}
