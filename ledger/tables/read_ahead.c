#include "ledger/tables/read_ahead.h"

#include "base/require.h"
#include "ledger/tables/range.h"
#include "storage/kv_peek.h"

enum {
    PAIRS_MIN = 4, /* of a window: little is wasted if reads are scattered */
    PAIRS_MAX = 64,
    GROWTH = 4,
    MISSES_PER_PROBE = 16,
    PAIR_BYTES_MAX = 2048,    /* a larger pair ends a window */
    KEPT_BYTES_MAX = 2 << 20, /* then no more windows are read */
};

struct pair {
    struct bytes key, value;
};

struct ahead_window {
    struct arena *arena;
    struct pair *pairs;
    size_t count, capacity;
    struct bytes end; /* exclusive; empty: the end of the family */
    bool used_up;     /* a scan has reached its last pair, or a lookup its last quarter */
};

void read_ahead_init(struct read_ahead *r, struct kv *kv, size_t family)
{
    *r = (struct read_ahead){.kv = kv, .family = family, .windows = {.arena = &r->arena}};
    arena_init(&r->arena, (size_t)2 * KEPT_BYTES_MAX);
}

void read_ahead_done(struct read_ahead *r)
{
    arena_done(&r->arena);
}

void read_ahead_clear(struct read_ahead *r)
{
    require(r->open_scans == 0);
    arena_reset(&r->arena);
    r->windows = (struct tree){.arena = &r->arena};
    r->misses = 0;
}

/* The last window that begins at or before the key, or NULL. */
static struct ahead_window *nearest(const struct read_ahead *r, struct bytes key)
{
    const struct tree_node *node = tree_at_most(&r->windows, key);
    return node == NULL ? NULL : node->value;
}

static bool reaches(const struct ahead_window *w, struct bytes key)
{
    return w != NULL && (w->end.size == 0 || bytes_compare(key, w->end) < 0);
}

static size_t lower_bound(const struct ahead_window *w, struct bytes key)
{
    size_t low = 0;
    for (size_t high = w->count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (bytes_compare(w->pairs[middle].key, key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool keep_pair(void *ctx, struct bytes key, struct bytes value)
{
    struct ahead_window *w = ctx;
    if (key.size + value.size > PAIR_BYTES_MAX) {
        return false;
    }
    uint8_t *copy = arena_new(w->arena, key.size + 1, 1);
    memcpy(copy, key.data, key.size);
    w->pairs[w->count++] = (struct pair){bytes_of(copy, key.size), arena_copy(w->arena, value)};
    w->end = bytes_of(copy, key.size + 1); /* with a zero byte, the next possible key */
    return w->count < w->capacity;
}

/* A window that covers the key, or NULL. */
static struct ahead_window *window_at(struct read_ahead *r, struct bytes key)
{
    struct ahead_window *before = nearest(r, key);
    if (reaches(before, key)) {
        return before;
    }
    if (!r->enabled || r->arena.used > KEPT_BYTES_MAX || key.size > PAIR_BYTES_MAX) {
        return NULL;
    }
    struct ahead_window w = {.arena = &r->arena, .capacity = PAIRS_MIN};
    if (before != NULL && before->used_up) {
        w.capacity = before->capacity < PAIRS_MAX ? before->capacity * GROWTH : PAIRS_MAX;
        before->used_up = false;
    }
    w.pairs = arena_room(&r->arena, w.capacity, sizeof *w.pairs);
    if (kv_peek(r->kv, r->family, key, &w, keep_pair)) {
        w.end.size = 0;
    } else if (w.count == 0) {
        return NULL;
    }
    struct ahead_window *kept = tree_add(&r->windows, key, sizeof w, true)->value;
    *kept = w;
    return kept;
}

/* A window costs more than a lookup, so scattered lookups only try one now and then. */
static bool is_worth_a_window(struct read_ahead *r, const struct ahead_window *before)
{
    return (before != NULL && before->used_up) || ++r->misses % MISSES_PER_PROBE == 0;
}

bool read_ahead_get(struct read_ahead *r, struct bytes key, const struct bytes **ret)
{
    if (r->arena.used > KEPT_BYTES_MAX / 2 && r->open_scans == 0) {
        read_ahead_clear(r); /* a large block has moved on from these */
    }
    struct ahead_window *w = nearest(r, key);
    if (!reaches(w, key)) {
        w = is_worth_a_window(r, w) ? window_at(r, key) : NULL;
    }
    if (w == NULL) {
        return false;
    }
    const size_t at = lower_bound(w, key);
    w->used_up |= at >= w->count * 3 / 4;
    *ret = at < w->count && bytes_equal(w->pairs[at].key, key) ? &w->pairs[at].value : NULL;
    return true;
}

static bool has_begun(const struct ahead_scan *s)
{
    return s->window != NULL || s->rest != NULL;
}

bool ahead_scan_next(struct ahead_scan *s, struct bytes *ret_key, struct bytes *ret_value)
{
    s->source->open_scans += !has_begun(s);
    while (s->rest == NULL && (s->window == NULL || s->at == s->window->count)) {
        if (s->window != NULL && s->window->end.size == 0) {
            return false;
        }
        const struct bytes from = s->window == NULL ? s->from : s->window->end;
        s->window = window_at(s->source, from);
        if (s->window == NULL) {
            s->rest = range_open(s->source->kv, s->source->family, s->prefix, from);
        } else {
            s->at = lower_bound(s->window, from);
        }
    }
    if (s->rest != NULL) {
        return kv_iter_next(s->rest, ret_key, ret_value);
    }
    const struct pair *pair = &s->window->pairs[s->at++];
    s->window->used_up |= s->at == s->window->count;
    *ret_key = pair->key;
    *ret_value = pair->value;
    return bytes_has_prefix(pair->key, s->prefix);
}

void ahead_scan_close(struct ahead_scan *s)
{
    s->source->open_scans -= has_begun(s);
    if (s->rest != NULL) {
        range_close(s->rest);
    }
}
