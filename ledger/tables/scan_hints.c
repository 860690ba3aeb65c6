#include "ledger/tables/scan_hints.h"

#include <string.h>

#include "base/require.h"

static struct bytes prefix_of(const struct scan_hint *hint)
{
    return bytes_of(hint->start, hint->prefix_size);
}

static struct bytes start_of(const struct scan_hint *hint)
{
    return bytes_of(hint->start, hint->start_size);
}

static void start_set(struct scan_hint *hint, struct bytes key)
{
    require(bytes_has_prefix(key, prefix_of(hint)));
    hint->start_size = (uint8_t)(key.size < SCAN_HINT_BYTES ? key.size : SCAN_HINT_BYTES);
    memcpy(hint->start, key.data, hint->start_size);
}

/* Returns SCAN_HINTS if the prefix has no hint. */
static size_t slot_of(const struct scan_hints *hints, struct bytes prefix)
{
    size_t slot = prefix.size == 0 ? SCAN_HINTS : 0;
    while (slot < SCAN_HINTS && !bytes_equal(prefix_of(&hints->slots[slot]), prefix)) {
        slot++;
    }
    return slot;
}

bool scan_hints_start(const struct scan_hints *hints, struct bytes prefix, struct bytes *ret)
{
    const size_t slot = slot_of(hints, prefix);
    *ret = slot == SCAN_HINTS ? prefix : start_of(&hints->slots[slot]);
    return slot == SCAN_HINTS || ret->size > 0;
}

void scan_hints_record(struct scan_hints *hints, struct bytes prefix, struct bytes first)
{
    if (prefix.size == 0 || prefix.size > SCAN_HINT_BYTES) {
        return;
    }
    const size_t slot = slot_of(hints, prefix);
    struct scan_hint *hint = &hints->slots[slot < SCAN_HINTS ? slot : hints->oldest++ % SCAN_HINTS];
    hint->prefix_size = (uint8_t)prefix.size;
    hint->start_size = 0;
    memcpy(hint->start, prefix.data, prefix.size);
    if (first.size > 0) {
        start_set(hint, first);
    }
}

static bool precedes_start(const struct scan_hint *hint, struct bytes key)
{
    return bytes_has_prefix(key, prefix_of(hint)) &&
           (hint->start_size == 0 || bytes_compare(key, start_of(hint)) < 0);
}

void scan_hints_commit(struct scan_hints *hints, const struct tree *written)
{
    for (size_t slot = 0; slot < SCAN_HINTS && hints->slots[slot].prefix_size > 0; slot++) {
        struct scan_hint *hint = &hints->slots[slot];
        const struct tree_node *node = tree_at_least(written, prefix_of(hint));
        for (; node != NULL && precedes_start(hint, node->key); node = node->next) {
            if (node->live) {
                start_set(hint, node->key);
            }
        }
    }
}
