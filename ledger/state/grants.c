#include "ledger/state/grants.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/days.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define INDEX_PREFIX "granted/"
#define NEVER INT32_MIN

enum {
    GRANT_VERSION = 1,
    DAY_OFFSET = 1 << 30,  /* days before 1970 are stored, too */
    ANSWERS_MAX = 1 << 14, /* 2 MiB */
};

static void answers_clear(struct map *answers)
{
    const uint64_t seed[2] = {answers->seed[0], answers->seed[1]};
    struct bytes key;
    void *value;
    for (size_t at = 0; map_next(answers, &at, &key, &value);) {
        free(value);
    }
    map_done(answers);
    map_init(answers, seed[0], seed[1]);
}

void grants_init(struct grants *g, struct kv *kv, const uint64_t map_seed[2])
{
    *g = (struct grants){.answers = mem_new(1, sizeof(*g->answers))};
    map_init(g->answers, map_seed[0], map_seed[1]);
    rows_init(&g->rows, kv, FAMILY_META, map_seed);
    g->rows.cached = false;
}

void grants_done(struct grants *g)
{
    answers_clear(g->answers);
    free(g->answers);
    rows_done(&g->rows);
}

void grants_write(struct grants *g, struct kv_batch *batch)
{
    if (g->changed) {
        rows_write(&g->rows, batch);
        answers_clear(g->answers);
        g->changed = false;
    }
}

/* ---- as stored ---- */

static struct bytes holder_key(struct buf *key, const char *prefix, struct bytes holder)
{
    buf_clear(key);
    buf_put_text(key, prefix);
    buf_put_bytes(key, holder);
    buf_put_u8(key, 0);
    return buf_bytes(key);
}

static void place_put(struct buf *key, struct bytes contract, struct bytes place)
{
    buf_put_bytes(key, contract);
    buf_put_u8(key, 0);
    buf_put_bytes(key, place);
}

static struct bytes grant_key(struct buf *key, const struct ledger_grant *grant)
{
    (void)holder_key(key, GRANT_PREFIX, grant->party);
    place_put(key, grant->contract, grant->place);
    return buf_bytes(key);
}

static uint32_t day_encode(int32_t day)
{
    return (uint32_t)((int64_t)day + DAY_OFFSET);
}

static int32_t day_decode(uint32_t stored)
{
    return (int32_t)((int64_t)stored - DAY_OFFSET);
}

/* A text up to the next 00, or the rest. */
static struct bytes next_text(struct bytes *rest)
{
    size_t size = 0;
    while (size < rest->size && rest->data[size] != 0) {
        size++;
    }
    const struct bytes text = bytes_of(rest->data, size);
    const size_t taken = size + (size < rest->size);
    *rest = bytes_of(rest->data + taken, rest->size - taken);
    return text;
}

/* Views into the key. */
static bool entry_read(struct bytes key, struct bytes value, struct ledger_grant *ret)
{
    const size_t prefix = sizeof(GRANT_PREFIX) - 1;
    struct bytes rest = bytes_of(key.data + prefix, key.size - prefix);
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    ret->height = cursor_u64(&c);
    ret->until = day_decode(cursor_u32(&c));
    ret->party = next_text(&rest);
    ret->contract = next_text(&rest);
    ret->place = next_text(&rest);
    return cursor_done(&c) && version == GRANT_VERSION && ret->place.size > 0 && rest.size == 0;
}

static struct ledger_grant grant_of(struct bytes key, struct bytes value)
{
    struct ledger_grant grant;
    if (!entry_read(key, value, &grant)) {
        die("state database: a stored grant does not decode");
    }
    return grant;
}

err grants_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(GRANT_PREFIX), bytes_of(NULL, 0));
    struct ledger_grant grant;
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && l->grants.count < GRANTS_MAX && kv_iter_next(it, &key, &value)) {
        sound = entry_read(key, value, &grant);
        l->grants.count++;
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored grant does not decode");
}

static struct bytes institution_of(const struct ledger *l, const struct ledger_grant *grant)
{
    const struct party *party = parties_find(&l->parties, grant->party);
    require(party != NULL);
    return bytes_text(party->institution);
}

/* ---- reading ---- */

/* The latest last day of the grants with that prefix that match; all match a NULL query. */
static int32_t scan_last_day(const struct ledger *l, struct bytes prefix,
                             const struct ledger_grant_query *q)
{
    struct kv_iter *it = range_open(l->kv, FAMILY_META, prefix, bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    int32_t last = NEVER;
    while (kv_iter_next(it, &key, &value)) {
        const struct ledger_grant g = grant_of(key, value);
        const bool matches =
            q == NULL || (bytes_equal(g.contract, q->contract) && bytes_equal(g.place, q->place) &&
                          (!q->institution || bytes_equal(institution_of(l, &g), q->holder)));
        last = matches && g.until > last ? g.until : last;
    }
    range_close(it);
    return last;
}

static int32_t stored_last_day(const struct ledger *l, struct bytes prefix,
                               const struct ledger_grant_query *q)
{
    if (q == NULL || !q->institution) {
        return scan_last_day(l, prefix, q);
    }
    if (!level_at_least(l, l->head.height, LEVEL_3)) {
        return scan_last_day(l, bytes_text(GRANT_PREFIX), q);
    }
    struct kv_iter *it = range_open(l->kv, FAMILY_META, prefix, bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    int32_t last = NEVER;
    if (kv_iter_next(it, &key, &value)) {
        struct cursor c = cursor_of(bytes_of(key.data + prefix.size, key.size - prefix.size));
        last = day_decode(~cursor_u32(&c));
    }
    range_close(it);
    return last;
}

static bool counts(const struct ledger *l, struct bytes prefix, const struct ledger_grant_query *q,
                   uint64_t now_ns)
{
    struct map *answers = l->grants.answers;
    int32_t *last = map_get(answers, prefix);
    if (last == NULL) {
        if (answers->count == ANSWERS_MAX) {
            answers_clear(answers);
        }
        last = mem_new(1, sizeof(*last));
        *last = stored_last_day(l, prefix, q);
        (void)map_put(answers, prefix, last);
    }
    return *last != NEVER && ledger_day(l, next_height(l), now_ns) <= *last;
}

/* A caller's text must not reach into the next part of a key. */
static bool is_name(struct bytes text)
{
    return text.size > 0 && text.size <= 4 * NAME_BYTES_MAX &&
           memchr(text.data, 0, text.size) == NULL;
}

static bool place_granted(const struct ledger *l, const struct ledger_grant_query *q,
                          uint64_t now_ns)
{
    if (!is_name(q->holder) || !is_name(q->contract) || !is_name(q->place)) {
        return false;
    }
    struct buf key;
    buf_init(&key, ROW_BYTES_MAX);
    (void)holder_key(&key, q->institution ? INDEX_PREFIX : GRANT_PREFIX, q->holder);
    place_put(&key, q->contract, q->place);
    if (q->institution) {
        buf_put_u8(&key, 0);
    }
    const bool granted = counts(l, buf_bytes(&key), q, now_ns);
    buf_done(&key);
    return granted;
}

bool ledger_granted(const struct ledger *l, const struct ledger_grant_query *query, uint64_t now_ns)
{
    struct ledger_grant_query whole = *query;
    whole.place = bytes_text(GRANT_WHOLE);
    return l->grants.count > 0 &&
           (place_granted(l, &whole, now_ns) ||
            (!bytes_equal(query->place, whole.place) && place_granted(l, query, now_ns)));
}

bool ledger_party_has_grant(const struct ledger *l, struct bytes party, uint64_t now_ns)
{
    struct buf key;
    buf_init(&key, ROW_BYTES_MAX);
    const bool has =
        is_name(party) && counts(l, holder_key(&key, GRANT_PREFIX, party), NULL, now_ns);
    buf_done(&key);
    return has;
}

/* ---- the block being applied ---- */

struct listed {
    struct ledger_grant grant;
    const struct listed *next;
};

struct listing {
    struct arena *arena;
    const struct listed *first;
};

static bool list_one(void *to, struct bytes key, struct bytes value)
{
    struct listing *listing = to;
    struct listed *item = arena_new(listing->arena, 1, sizeof(*item));
    *item = (struct listed){grant_of(arena_copy(listing->arena, key), value), listing->first};
    listing->first = item;
    return true;
}

/* Copies of the grants with that prefix, in the event arena, so that they can be changed. */
static const struct listed *list_to_change(struct ledger *l, struct bytes prefix)
{
    struct listing listing = {&l->apply.event_arena, NULL};
    rows_scan(&l->grants.rows, prefix, &listing, list_one);
    l->grants.changed = true;
    return listing.first;
}

static void index_set(struct ledger *l, const struct ledger_grant *grant, struct bytes institution,
                      bool present)
{
    static const uint8_t VERSION = GRANT_VERSION;
    if (ledger_level(l) < LEVEL_3) {
        return;
    }
    (void)holder_key(&l->key, INDEX_PREFIX, institution);
    place_put(&l->key, grant->contract, grant->place);
    buf_put_u8(&l->key, 0);
    buf_put_u32(&l->key, ~day_encode(grant->until));
    buf_put_bytes(&l->key, grant->party);
    if (present) {
        rows_put(&l->grants.rows, buf_bytes(&l->key), bytes_of(&VERSION, 1));
    } else {
        rows_remove(&l->grants.rows, buf_bytes(&l->key));
    }
}

void grants_index(struct ledger *l)
{
    const struct listed *at = list_to_change(l, bytes_text(GRANT_PREFIX));
    for (; at != NULL; at = at->next) {
        index_set(l, &at->grant, institution_of(l, &at->grant), true);
    }
}

void grants_move(struct ledger *l, struct bytes party, const char *institution)
{
    const struct listed *at = list_to_change(l, holder_key(&l->key, GRANT_PREFIX, party));
    for (; at != NULL; at = at->next) {
        index_set(l, &at->grant, institution_of(l, &at->grant), false);
        index_set(l, &at->grant, bytes_text(institution), true);
    }
}

static void grant_remove(struct ledger *l, const struct ledger_grant *grant)
{
    rows_remove(&l->grants.rows, grant_key(&l->key, grant));
    index_set(l, grant, institution_of(l, grant), false);
    l->grants.changed = true;
}

void grant_remove_ended(struct ledger *l, struct bytes key, int32_t day)
{
    struct bytes value;
    if (rows_get(&l->grants.rows, key, &value)) {
        const struct ledger_grant grant = grant_of(key, value);
        if (grant.until < day) {
            grant_remove(l, &grant);
        }
    }
}

void grants_remove_all(struct ledger *l, struct bytes party)
{
    arena_reset(&l->apply.event_arena);
    const struct listed *at = list_to_change(l, holder_key(&l->key, GRANT_PREFIX, party));
    for (; at != NULL; at = at->next) {
        grant_remove(l, &at->grant);
    }
}

bool grant_in_force(struct ledger *l, const struct ledger_grant *like, int32_t today)
{
    const struct bytes key = grant_key(&l->key, like);
    struct bytes value;
    return rows_get(&l->grants.rows, key, &value) && grant_of(key, value).until >= today;
}

bool grant_put(struct ledger *l, const struct ledger_grant *grant, int32_t today)
{
    struct grants *g = &l->grants;
    const bool limited = ledger_level(l) < LEVEL_3;
    const struct listed *at = list_to_change(
        l, limited ? bytes_text(GRANT_PREFIX) : holder_key(&l->key, GRANT_PREFIX, grant->party));
    for (; at != NULL; at = at->next) {
        const struct ledger_grant *old = &at->grant;
        if (old->until < today ||
            (bytes_equal(old->party, grant->party) && bytes_equal(old->contract, grant->contract) &&
             bytes_equal(old->place, grant->place))) {
            grant_remove(l, old);
            g->count -= limited;
        }
    }
    if (grant->until < today) {
        return true;
    }
    if (limited && g->count >= GRANTS_MAX) {
        return false;
    }
    buf_clear(&l->value);
    buf_put_u8(&l->value, GRANT_VERSION);
    buf_put_u64(&l->value, grant->height);
    buf_put_u32(&l->value, day_encode(grant->until));
    rows_put(&g->rows, grant_key(&l->key, grant), buf_bytes(&l->value));
    index_set(l, grant, institution_of(l, grant), true);
    g->count++;
    return true;
}
