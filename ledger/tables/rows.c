#include "ledger/tables/rows.h"

#include <stdlib.h>

#include "base/crc32c.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/tables/range.h"

enum {
    SHORTCUTS = 1 << 14,     /* a quarter-hour of 150 + 20 members changes 3,500 rows */
    SHORTCUTS_FROM = 64,     /* nodes: fewer are found as fast in the tree */
    SOUGHT_MAX = 1 << 12,    /* answers that a block keeps */
    SOUGHT_BYTES_MAX = 1024, /* of the two keys and the row of one */
    REMOVED_RUN_MIN = 16,    /* fewer removed rows are passed faster than the database seeks */
};

struct row_cached {
    size_t size, capacity;
    bool present;
    uint8_t data[];
};

/* What the block knows of a key; its node is live while there is a row. */
struct row_change {
    struct bytes row;
    size_t capacity; /* bytes at row.data that may be overwritten */
    bool changed;    /* false: as the last block left it */
};

/* The greatest key of the database with a prefix that is not above another; empty: none. */
struct row_sought {
    size_t prefix_size;
    struct bytes key, row;
};

struct rows_undo {
    struct tree_node *node;
    struct row_change change;
    bool live;
};

void rows_init(struct rows *r, struct kv *kv, size_t family, const uint64_t map_seed[2])
{
    require(r != NULL);
    require(kv != NULL);
    *r = (struct rows){.kv = kv, .family = family, .cached = true};
    map_init(&r->cache, map_seed[0], map_seed[1]);
    read_ahead_init(&r->ahead, kv, family);
    arena_init(&r->arena, OVERLAY_BYTES_MAX);
    arena_init(&r->counts_arena, ROW_COUNTS_BYTES_MAX);
    r->overlay.arena = r->sought.arena = r->shadowed.tree.arena = &r->arena;
    r->counts.arena = &r->counts_arena;
    buf_init(&r->vacant, ROW_BYTES_MAX);
    buf_init(&r->got, ROW_BYTES_MAX);
    buf_init(&r->upper, ROW_BYTES_MAX);
    buf_init(&r->found_key, ROW_BYTES_MAX);
    buf_init(&r->found_row, ROW_BYTES_MAX);
}

static void cache_clear(struct rows *r)
{
    size_t at = 0;
    struct bytes key;
    void *value;
    while (map_next(&r->cache, &at, &key, &value)) {
        free(value);
    }
    map_done(&r->cache);
    r->cache_bytes = 0;
}

void rows_done(struct rows *r)
{
    require(r != NULL);
    cache_clear(r);
    read_ahead_done(&r->ahead);
    arena_done(&r->arena);
    arena_done(&r->counts_arena);
    free(r->undo);
    buf_done(&r->vacant);
    buf_done(&r->got);
    buf_done(&r->upper);
    buf_done(&r->found_key);
    buf_done(&r->found_row);
    *r = (struct rows){0};
}

/* Sets the cached state of a key, which was `old`; beyond the bound new keys are left out. */
static void cache_set(struct rows *r, struct row_cached *old, struct bytes key, bool present,
                      struct bytes row)
{
    if (old != NULL && row.size <= old->capacity) {
        old->present = present;
        old->size = row.size;
        if (row.size > 0) {
            memcpy(old->data, row.data, row.size);
        }
        return;
    }
    if (old == NULL && (!r->cached || r->cache_bytes >= ROW_CACHE_BYTES_MAX)) {
        return;
    }
    struct row_cached *fresh = mem_new(1, sizeof(*fresh) + row.size);
    *fresh = (struct row_cached){row.size, row.size, present};
    if (row.size > 0) {
        memcpy(fresh->data, row.data, row.size);
    }
    r->cache_bytes += sizeof(*fresh) + row.size + key.size + ROW_CACHE_SLOT_BYTES;
    free(map_put(&r->cache, key, fresh));
}

static bool stored_get(struct rows *r, struct bytes key, bool keep, struct bytes *ret_row)
{
    if (r->vacant.size > 0 && bytes_has_prefix(key, buf_bytes(&r->vacant))) {
        *ret_row = bytes_of(NULL, 0);
        return false;
    }
    struct row_cached *cached = map_get(&r->cache, key);
    if (cached != NULL) {
        *ret_row = bytes_of(cached->data, cached->size);
        return cached->present;
    }
    const struct bytes *ahead = NULL;
    if (read_ahead_get(&r->ahead, key, &ahead)) {
        buf_clear(&r->got); /* a copy, because the next lookup may drop the window */
        buf_put_bytes(&r->got, ahead != NULL ? *ahead : bytes_of(NULL, 0));
        *ret_row = ahead != NULL ? buf_bytes(&r->got) : bytes_of(NULL, 0);
        return ahead != NULL;
    }
    struct errtext why;
    buf_clear(&r->got);
    err e = kv_get(r->kv, r->family, key, &r->got, &why);
    if (failed(e) && !err_is(e, ERR_NOT_FOUND)) {
        die("state database: %s", why.text);
    }
    bool present = !failed(e);
    *ret_row = present ? buf_bytes(&r->got) : bytes_of(NULL, 0);
    if (keep) {
        cache_set(r, NULL, key, present, *ret_row);
    }
    return present;
}

/* The row as the last finished block left it. */
static bool committed_get(struct rows *r, struct bytes key, struct bytes *ret_row)
{
    return stored_get(r, key, true, ret_row);
}

bool rows_before(struct rows *r, struct bytes key, struct bytes *ret_row)
{
    return stored_get(r, key, false, ret_row);
}

static struct tree_node **shortcut_of(const struct rows *r, struct bytes key)
{
    return &r->shortcuts[crc32c(0, key.data, key.size) % SHORTCUTS];
}

/* The node of a key in the overlay, or NULL. Keys of a table begin alike, so the way down the tree
 * is slow; keys that share a shortcut only have to go it. */
static struct tree_node *overlay_find(struct rows *r, struct bytes key)
{
    if (r->overlay.count < SHORTCUTS_FROM) {
        return tree_find(&r->overlay, key);
    }
    if (r->shortcuts == NULL) {
        r->shortcuts = arena_new(&r->arena, SHORTCUTS, sizeof(struct tree_node *));
        for (struct tree_node *n = tree_first(&r->overlay); n != NULL; n = n->next) {
            *shortcut_of(r, n->key) = n;
        }
    }
    struct tree_node **shortcut = shortcut_of(r, key);
    if (*shortcut == NULL || bytes_equal((*shortcut)->key, key)) {
        return *shortcut; /* each node has filled its place */
    }
    struct tree_node *node = tree_find(&r->overlay, key);
    *shortcut = node != NULL ? node : *shortcut;
    return node;
}

static struct tree_node *overlay_add(struct rows *r, struct bytes key, bool live)
{
    struct tree_node *node = tree_add(&r->overlay, key, sizeof(struct row_change), live);
    if (r->shortcuts != NULL) {
        *shortcut_of(r, key) = node;
    }
    return node;
}

bool rows_get(struct rows *r, struct bytes key, struct bytes *ret_row)
{
    require(r != NULL);
    require(ret_row != NULL);
    const struct tree_node *node = overlay_find(r, key);
    if (node != NULL) {
        *ret_row = ((struct row_change *)node->value)->row;
        return node->live;
    }
    return committed_get(r, key, ret_row);
}

static struct kv_iter *open_below(struct rows *r, struct bytes prefix, struct bytes upper)
{
    const struct kv_range range = {
        .family = r->family, .lower = prefix, .upper = upper, .reverse = true, .fill_cache = true};
    return kv_iter_open(r->kv, &range);
}

static void found_keep(struct rows *r, struct bytes key, struct bytes row)
{
    buf_clear(&r->found_key);
    buf_clear(&r->found_row);
    buf_put_bytes(&r->found_key, key);
    buf_put_bytes(&r->found_row, row);
}

/* Goes down the database from `it` to the first key that the overlay says nothing about, which is
 * copied into found_*. Where the overlay knows the keys further down already, *ret_from is the
 * lowest of them and the walk must go on there. */
static bool walk_down(struct rows *r, struct kv_iter *it, struct bytes above,
                      struct tree_node **ret_from)
{
    struct bytes key;
    struct bytes row;
    while (kv_iter_next(it, &key, &row) && bytes_compare(key, above) > 0) {
        struct tree_node *known = overlay_find(r, key);
        if (known == NULL) {
            found_keep(r, key, row);
            return true;
        }
        if (*ret_from != NULL) {
            (*ret_from)->floor = known;
        }
        *ret_from = tree_floor(known);
        if (*ret_from != known) {
            return false;
        }
    }
    *ret_from = NULL;
    return false;
}

/* The greatest database key above `above` (or with the prefix) and not above key that the overlay
 * says nothing about, into found_*. */
static bool committed_at_most(struct rows *r, struct bytes prefix, struct bytes above,
                              struct bytes key)
{
    struct tree_node *from = overlay_find(r, key);
    from = from == NULL ? NULL : tree_floor(from);
    if (from != NULL && bytes_compare(from->key, above) <= 0) {
        return false;
    }
    struct buf upper;
    bool found = false;
    buf_init(&upper, ROW_BYTES_MAX);
    buf_put_bytes(&upper, from == NULL ? key : from->key);
    if (from == NULL) {
        buf_put_u8(&upper, 0); /* the first key above `key` */
    }
    do {
        struct kv_iter *it = open_below(r, prefix, buf_bytes(&upper));
        found = walk_down(r, it, above, &from);
        range_close(it);
        if (!found && from != NULL) {
            buf_clear(&upper);
            buf_put_bytes(&upper, from->key);
        }
    } while (!found && from != NULL);
    buf_done(&upper);
    return found;
}

/* What the database answers, which is the same throughout the block; NULL: it is not kept. Each
 * quarter-hour of an import asks the same for each meter, and a seek costs RocksDB 4 us. */
static const struct row_sought *sought_of(struct rows *r, struct bytes prefix, struct bytes key)
{
    struct row_sought *s = tree_get(&r->sought, key);
    if (s != NULL || !r->cached || r->sought.count == SOUGHT_MAX) {
        return s != NULL && s->prefix_size == prefix.size ? s : NULL;
    }
    struct bytes found = {0};
    struct bytes row = {0};
    buf_clear(&r->upper);
    buf_put_bytes(&r->upper, key);
    buf_put_u8(&r->upper, 0); /* the first key above `key` */
    struct kv_iter *it = open_below(r, prefix, buf_bytes(&r->upper));
    const bool any = kv_iter_next(it, &found, &row);
    if (key.size + (any ? found.size + row.size : 0) <= SOUGHT_BYTES_MAX) {
        s = tree_add(&r->sought, key, sizeof(*s), true)->value;
        s->prefix_size = prefix.size;
        if (any) {
            s->key = arena_copy(&r->arena, found);
            s->row = arena_copy(&r->arena, row);
        }
    }
    range_close(it);
    return s;
}

/* committed_at_most, from what is kept unless the block has touched that row. */
static bool stored_at_most(struct rows *r, struct bytes prefix, struct bytes above,
                           struct bytes key)
{
    const struct row_sought *s = overlay_find(r, key) == NULL ? sought_of(r, prefix, key) : NULL;
    if (s != NULL && bytes_compare(s->key, above) <= 0) {
        return false;
    }
    if (s == NULL || overlay_find(r, s->key) != NULL) {
        return committed_at_most(r, prefix, above, key);
    }
    found_keep(r, s->key, s->row);
    return true;
}

bool rows_seek_at_most(struct rows *r, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                       struct bytes *ret_row)
{
    require(r != NULL);
    require(ret_key != NULL);
    require(ret_row != NULL);
    require(bytes_has_prefix(key, prefix));
    const struct tree_node *node = tree_live_at_most(&r->overlay, key);
    if (node != NULL && !bytes_has_prefix(node->key, prefix)) {
        node = NULL;
    }
    if (stored_at_most(r, prefix, node == NULL ? bytes_of("", 0) : node->key, key)) {
        *ret_key = buf_bytes(&r->found_key);
        *ret_row = buf_bytes(&r->found_row);
        return true;
    }
    if (node != NULL) {
        *ret_key = node->key;
        *ret_row = ((struct row_change *)node->value)->row;
    }
    return node != NULL;
}

/* Moves on from the stored pair in *key and *row to the first that the overlay says nothing about.
 * False: there is none. */
static bool skip_shadowed(struct rows *r, struct ahead_scan *it, struct bytes *key,
                          struct bytes *row)
{
    const struct tree_node *start = overlay_find(r, *key);
    bool found = true;
    if (start == NULL) {
        return true;
    }
    while (found && overlay_find(r, *key) != NULL) {
        if (key_ranges_contain(&r->shadowed, *key)) {
            const struct bytes from = key_ranges_skip(&r->shadowed, *key);
            ahead_scan_close(it);
            *it = (struct ahead_scan){.source = &r->ahead, .prefix = it->prefix, .from = from};
        }
        found = bytes_has_prefix(it->from, it->prefix) && ahead_scan_next(it, key, row);
    }
    key_prefix_end(it->prefix, &r->upper);
    const struct bytes end = found ? *key : buf_bytes(&r->upper);
    if (end.size > 0) {
        key_ranges_add(&r->shadowed, start->key, end);
    }
    return found;
}

/* The first node from `node` on that is live, or that may hide the stored key or a later one. */
static struct tree_node *skip_removed(const struct rows *r, struct tree_node *node,
                                      const struct bytes *stored)
{
    struct tree_node *live = tree_live_from(&r->overlay, node);
    return stored != NULL && (live == NULL || bytes_compare(live->key, *stored) > 0)
               ? tree_at_least(&r->overlay, *stored)
               : live;
}

/* rows_scan; whether the database has any key with the prefix. */
static bool scan(struct rows *r, struct bytes prefix, struct bytes from, void *to,
                 bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    const bool whole = from.size == prefix.size;
    struct ahead_scan it = {.source = &r->ahead, .prefix = prefix, .from = from};
    const bool any = !whole || scan_hints_start(&r->hints, prefix, &it.from);
    struct tree_node *node = tree_at_least(&r->overlay, from);
    struct bytes key = {0};
    struct bytes row = {0};
    bool below = any && ahead_scan_next(&it, &key, &row);
    const bool stored = below;
    if (whole) {
        scan_hints_record(&r->hints, prefix, stored ? key : bytes_of(NULL, 0));
    }
    bool more = true;
    size_t removed = 0; /* passed since the last row */
    while (more) {
        if (removed == REMOVED_RUN_MIN) {
            below = below && skip_shadowed(r, &it, &key, &row);
            node = skip_removed(r, node, below ? &key : NULL);
            removed = 0;
        }
        bool above = node != NULL && bytes_has_prefix(node->key, prefix);
        if (!above && !below) {
            break;
        }
        int order = !above ? 1 : !below ? -1 : bytes_compare(node->key, key);
        removed = order > 0 || node->live ? 0 : removed + 1;
        if (order > 0) {
            more = on_row(to, key, row);
            below = more && ahead_scan_next(&it, &key, &row);
            continue;
        }
        if (node->live) {
            more = on_row(to, node->key, ((struct row_change *)node->value)->row);
        }
        if (order == 0) {
            below = more && ahead_scan_next(&it, &key, &row);
        }
        node = node->next;
    }
    ahead_scan_close(&it);
    return stored;
}

void rows_scan(struct rows *r, struct bytes prefix, void *to,
               bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    require(r != NULL);
    require(on_row != NULL);
    (void)scan(r, prefix, prefix, to, on_row);
}

void rows_scan_from(struct rows *r, struct bytes prefix, struct bytes from, void *to,
                    bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    require(bytes_has_prefix(from, prefix));
    (void)scan(r, prefix, from, to, on_row);
}

static bool count_row(void *to, struct bytes key, struct bytes row)
{
    uint64_t *count = to;
    (*count)++;
    return true;
}

uint64_t rows_count(struct rows *r, struct bytes prefix)
{
    require(r != NULL);
    const int64_t *known = tree_get(&r->counts, prefix);
    if (known != NULL) {
        require(*known >= 0);
        return (uint64_t)*known;
    }
    uint64_t count = 0;
    if (!scan(r, prefix, prefix, &count, count_row) && r->cached) {
        buf_clear(&r->vacant);
        buf_put_bytes(&r->vacant, prefix);
    }
    if (r->counts_arena.used < ROW_COUNTS_BYTES_MAX / 2) {
        *(int64_t *)tree_add(&r->counts, prefix, sizeof(int64_t), true)->value = (int64_t)count;
    }
    return count;
}

/* The count that a row belongs to, or NULL. First keys are never prefixes of each other (fixed
 * sizes, or closed by 00 00), so it can only be that of the greatest one not above the key. */
static int64_t *count_of(struct rows *r, struct bytes key)
{
    const struct tree_node *node = tree_at_most(&r->counts, key);
    return node != NULL && bytes_has_prefix(key, node->key) ? node->value : NULL;
}

/* A node for a key that has none. It begins as the last block left the row, if the change can be
 * taken back; else as it is about to be. */
static struct tree_node *node_add(struct rows *r, struct bytes key, bool will_live)
{
    struct bytes row = {0};
    if (!r->undo_on) {
        return overlay_add(r, key, will_live);
    }
    struct tree_node *node = overlay_add(r, key, committed_get(r, key, &row));
    if (node->live) {
        struct row_change *c = node->value;
        c->row = arena_copy(&r->arena, row);
    }
    return node;
}

static void change(struct rows *r, struct bytes key, const struct bytes *row)
{
    struct tree_node *node = overlay_find(r, key);
    int64_t *count = node == NULL || node->live != (row != NULL) ? count_of(r, key) : NULL;
    if (count != NULL) {
        struct bytes old;
        *count += (row != NULL) - (node != NULL ? node->live : committed_get(r, key, &old));
    }
    node = node != NULL ? node : node_add(r, key, row != NULL);
    struct row_change *c = node->value;
    if (r->undo_on) {
        if (r->undo_count == r->undo_capacity) {
            r->undo_capacity = r->undo_capacity * 2 + 64;
            r->undo = mem_resize(r->undo, r->undo_capacity, sizeof(*r->undo));
        }
        r->undo[r->undo_count++] = (struct rows_undo){node, *c, node->live};
    }
    c->changed = true;
    tree_set_live(&r->overlay, node, row != NULL);
    if (row == NULL) {
        return;
    }
    if (!r->undo_on && row->size <= c->capacity) {
        if (row->size > 0) { /* nobody keeps a view across a change */
            memmove((void *)(uintptr_t)c->row.data, row->data, row->size);
        }
        c->row.size = row->size;
    } else {
        c->row = arena_copy(&r->arena, *row);
        c->capacity = row->size;
    }
}

void rows_put(struct rows *r, struct bytes key, struct bytes row)
{
    require(r != NULL);
    require(key.size > 0);
    change(r, key, &row);
}

void rows_remove(struct rows *r, struct bytes key)
{
    require(r != NULL);
    require(key.size > 0);
    change(r, key, NULL);
}

void rows_mark(struct rows *r)
{
    require(r != NULL);
    require(!r->undo_on);
    r->undo_on = true;
    r->undo_count = 0;
}

static void counts_clear(struct rows *r)
{
    arena_reset(&r->counts_arena);
    r->counts = (struct tree){.arena = &r->counts_arena};
}

void rows_rollback(struct rows *r)
{
    require(r != NULL);
    require(r->undo_on);
    for (size_t i = r->undo_count; i > 0; i--) {
        const struct rows_undo *u = &r->undo[i - 1];
        *(struct row_change *)u->node->value = u->change;
        tree_set_live(&r->overlay, u->node, u->live);
    }
    counts_clear(r); /* some were taken while the changes stood */
    r->undo_on = false;
    r->undo_count = 0;
}

void rows_keep(struct rows *r)
{
    require(r != NULL);
    require(r->undo_on);
    r->undo_on = false;
    r->undo_count = 0;
}

void rows_each_change(const struct rows *r, void *to,
                      void (*on_change)(void *to, struct bytes key, const struct bytes *row))
{
    for (const struct tree_node *n = tree_first(&r->overlay); n != NULL; n = n->next) {
        const struct row_change *c = n->value;
        if (c->changed) {
            on_change(to, n->key, n->live ? &c->row : NULL);
        }
    }
}

void rows_write(struct rows *r, struct kv_batch *batch)
{
    require(r != NULL);
    require(batch != NULL);
    require(!r->undo_on);
    if (r->cache_bytes >= ROW_CACHE_BYTES_MAX) {
        cache_clear(r); /* simple and rare: the working set comes back by reading */
    }
    for (const struct tree_node *n = tree_first(&r->overlay); n != NULL; n = n->next) {
        const struct row_change *c = n->value;
        if (!c->changed) {
            continue;
        }
        if (n->live) {
            kv_batch_put(batch, r->kv, r->family, n->key, c->row);
        } else {
            kv_batch_delete(batch, r->kv, r->family, n->key);
        }
        struct row_cached *old = map_get(&r->cache, n->key);
        if (old != NULL) { /* what nobody has read may never be: a year of readings */
            cache_set(r, old, n->key, n->live, n->live ? c->row : bytes_of(NULL, 0));
        }
    }
    scan_hints_commit(&r->hints, &r->overlay);
    read_ahead_clear(&r->ahead);
    arena_reset(&r->arena);
    r->overlay = r->sought = r->shadowed.tree = (struct tree){.arena = &r->arena};
    r->shortcuts = NULL;
    buf_clear(&r->vacant);
    if (r->counts_arena.used >= ROW_COUNTS_BYTES_MAX / 2) {
        counts_clear(r);
    }
}
