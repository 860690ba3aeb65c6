#include "base/key_ranges.h"

#include "base/require.h"

static struct bytes *end_of(const struct tree_node *range)
{
    return range->value;
}

void key_ranges_add(struct key_ranges *r, struct bytes from, struct bytes until)
{
    require(bytes_compare(from, until) < 0);
    struct tree *t = &r->tree;
    struct tree_node *range = tree_live_at_most(t, from);
    if (range == NULL || bytes_compare(*end_of(range), from) < 0) {
        range = tree_add(t, from, sizeof(struct bytes), true);
    }
    if (bytes_compare(*end_of(range), until) < 0) {
        *end_of(range) = arena_copy(t->arena, until);
    }
    struct tree_node *next = tree_live_from(t, range->next);
    while (next != NULL && bytes_compare(next->key, *end_of(range)) <= 0) {
        if (bytes_compare(*end_of(range), *end_of(next)) < 0) {
            *end_of(range) = *end_of(next);
        }
        tree_set_live(t, next, false);
        next = tree_live_from(t, next);
    }
}

/* The range that holds the key, or NULL. */
static const struct tree_node *range_of(const struct key_ranges *r, struct bytes key)
{
    const struct tree_node *range = tree_live_at_most(&r->tree, key);
    return range != NULL && bytes_compare(key, *end_of(range)) < 0 ? range : NULL;
}

struct bytes key_ranges_skip(const struct key_ranges *r, struct bytes key)
{
    const struct tree_node *range = range_of(r, key);
    return range != NULL ? *end_of(range) : key;
}

bool key_ranges_contain(const struct key_ranges *r, struct bytes key)
{
    return range_of(r, key) != NULL;
}

void key_prefix_end(struct bytes prefix, struct buf *ret)
{
    require(ret != NULL);
    while (prefix.size > 0 && prefix.data[prefix.size - 1] == UINT8_MAX) {
        prefix.size--;
    }
    buf_clear(ret);
    buf_put_bytes(ret, prefix);
    if (prefix.size > 0 && !ret->overflow) {
        ret->data[prefix.size - 1]++;
    }
}
