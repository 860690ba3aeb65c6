#include "ledger/tables/range.h"

#include "base/key_ranges.h"
#include "base/limits.h"
#include "base/require.h"

struct kv_iter *range_open(struct kv *kv, size_t family, struct bytes prefix, struct bytes from)
{
    require(kv != NULL);
    struct buf upper;
    buf_init(&upper, ROW_BYTES_MAX);
    key_prefix_end(prefix, &upper);
    require(!upper.overflow);
    struct kv_range range = {
        .family = family,
        .lower = from.size > 0 ? from : prefix,
        .upper = buf_bytes(&upper),
        .fill_cache = true,
    };
    struct kv_iter *it = kv_iter_open(kv, &range);
    buf_done(&upper);
    return it;
}

void range_close(struct kv_iter *it)
{
    struct errtext why;
    if (failed(kv_iter_close(it, &why))) {
        die("state database: %s", why.text);
    }
}
