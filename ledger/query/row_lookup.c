#include "ledger/query/row_lookup.h"

#include <endian.h>
#include <string.h>

#include "base/cursor.h"
#include "base/key_ranges.h"
#include "base/require.h"
#include "ledger/state/row_entries.h"
#include "ledger/state/state.h"

enum index_merge index_matches_add(struct index_matches *m, struct bytes key, bool reverse)
{
    size_t low = 0;
    for (size_t high = m->count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        const int order = bytes_compare(m->keys[middle], key);
        if (order == 0) {
            return INDEX_MERGED;
        }
        if ((order < 0) != reverse) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    uint8_t *copy = low == m->limit ? NULL : arena_try(m->arena, key.size, 1);
    if (copy == NULL) {
        return low == m->limit ? INDEX_BEYOND : INDEX_NO_ROOM;
    }
    m->count += m->count < m->limit;
    memmove(m->keys + low + 1, m->keys + low, (m->count - low - 1) * sizeof *m->keys);
    m->keys[low] = bytes_of(memcpy(copy, key.data, key.size), key.size);
    return INDEX_MERGED;
}

bool row_lookup_ready(const struct ledger *l)
{
    return l->row_index.served != 0;
}

struct lookup {
    const struct ledger *ledger;
    struct row_shape table;
    uint64_t term;
    const struct kv_range *range;
    struct index_matches *matches;
    struct buf lower, upper, row_key;
};

static struct bytes from(struct bytes all, size_t at)
{
    return bytes_of(all.data + at, all.size - at);
}

static bool in_range(const struct kv_range *range, struct bytes key)
{
    return bytes_compare(key, range->lower) >= 0 &&
           (range->upper.size == 0 || bytes_compare(key, range->upper) < 0);
}

/* NULL: the bounds enclose nothing. */
static struct kv_iter *open_bounds(const struct lookup *s, size_t family)
{
    const struct kv_range range = {family, buf_bytes(&s->lower), buf_bytes(&s->upper),
                                   s->range->reverse, true};
    return bytes_compare(range.lower, range.upper) < 0 ? kv_iter_open(s->ledger->kv, &range) : NULL;
}

static bool close_search(struct kv_iter *it, enum index_merge last)
{
    struct errtext why; /* the scrub reports damage */
    return (it == NULL || !failed(kv_iter_close(it, &why))) && last != INDEX_NO_ROOM;
}

static bool search_first_key(struct lookup *s, struct bytes text)
{
    enum index_merge last = INDEX_MERGED;
    struct bytes key;
    struct bytes row;
    buf_clear(&s->lower);
    buf_put_bytes(&s->lower, s->table.prefix);
    buf_put_bytes(&s->lower, text);
    buf_put_u16(&s->lower, 0); /* ends a component */
    key_prefix_end(buf_bytes(&s->lower), &s->upper);
    if (bytes_compare(s->range->lower, buf_bytes(&s->lower)) > 0) {
        buf_clear(&s->lower);
        buf_put_bytes(&s->lower, s->range->lower);
    }
    if (s->range->upper.size > 0 && bytes_compare(s->range->upper, buf_bytes(&s->upper)) < 0) {
        buf_clear(&s->upper);
        buf_put_bytes(&s->upper, s->range->upper);
    }
    struct kv_iter *it = open_bounds(s, FAMILY_ROWS);
    while (it != NULL && last == INDEX_MERGED && kv_iter_next(it, &key, &row)) {
        last = index_matches_add(s->matches, key, s->range->reverse);
    }
    return close_search(it, last);
}

/* The entries from which rows in the range can come. */
static struct kv_iter *open_entries(struct lookup *s, enum row_entry_kind kind)
{
    const struct bytes table = s->table.prefix;
    const uint8_t generation = s->ledger->row_index.served;
    row_entry_head(generation, kind, s->term, &s->lower);
    if (bytes_has_prefix(s->range->upper, table)) {
        row_entry_head(generation, kind, s->term, &s->upper);
        buf_put_bytes(&s->upper, from(s->range->upper, table.size));
    } else {
        key_prefix_end(buf_bytes(&s->lower), &s->upper);
    }
    if (bytes_has_prefix(s->range->lower, table)) {
        const struct bytes components = from(s->range->lower, table.size);
        uint64_t seconds = 0;
        memcpy(&seconds, components.data,
               components.size < sizeof seconds ? components.size : sizeof seconds);
        if (kind == ROW_ENTRY_SERIES) {
            buf_put_u64(&s->lower, row_series_start(be64toh(seconds)));
        } else {
            buf_put_bytes(&s->lower, components);
        }
    }
    return open_bounds(s, FAMILY_LOCAL);
}

static bool search_plain(struct lookup *s)
{
    struct kv_iter *it = open_entries(s, ROW_ENTRY_PLAIN);
    enum index_merge last = INDEX_MERGED;
    struct bytes entry;
    struct bytes empty;
    while (it != NULL && last == INDEX_MERGED && kv_iter_next(it, &entry, &empty)) {
        buf_clear(&s->row_key);
        buf_put_bytes(&s->row_key, s->table.prefix);
        buf_put_bytes(&s->row_key, from(entry, ROW_ENTRY_HEAD_SIZE));
        last = index_matches_add(s->matches, buf_bytes(&s->row_key), s->range->reverse);
    }
    return close_search(it, last);
}

static enum index_merge add_slots(struct lookup *s, uint64_t start, struct bytes rest,
                                  uint64_t slots)
{
    enum index_merge last = INDEX_MERGED;
    for (uint64_t i = 0; i < SERIES_SLOTS && last == INDEX_MERGED; i++) {
        const uint64_t slot = s->range->reverse ? SERIES_SLOTS - 1 - i : i;
        if ((slots >> slot & 1) == 0) {
            continue;
        }
        buf_clear(&s->row_key);
        buf_put_bytes(&s->row_key, s->table.prefix);
        buf_put_u64(&s->row_key, start + slot * SERIES_SLOT_S);
        buf_put_bytes(&s->row_key, rest);
        if (in_range(s->range, buf_bytes(&s->row_key))) {
            last = index_matches_add(s->matches, buf_bytes(&s->row_key), s->range->reverse);
        }
    }
    return last;
}

/* The rows of entries with the same start interleave, so only a new start can end the search. */
static bool search_series(struct lookup *s)
{
    struct kv_iter *it = open_entries(s, ROW_ENTRY_SERIES);
    enum index_merge worst = INDEX_MERGED;
    struct bytes entry;
    struct bytes value;
    uint64_t last_start = 0;
    while (it != NULL && worst != INDEX_NO_ROOM && kv_iter_next(it, &entry, &value)) {
        struct cursor components = cursor_of(from(entry, ROW_ENTRY_HEAD_SIZE));
        struct cursor slots = cursor_of(value);
        const uint64_t start = cursor_u64(&components);
        if (worst == INDEX_BEYOND && start != last_start) {
            break;
        }
        last_start = start;
        const struct bytes rest = cursor_bytes(&components, cursor_left(&components));
        const enum index_merge last = add_slots(s, start, rest, cursor_u64(&slots));
        worst = last > worst ? last : worst;
    }
    return close_search(it, worst);
}

bool row_lookup(const struct ledger *l, struct bytes table, struct bytes text,
                const struct kv_range *range, struct index_matches *matches)
{
    struct lookup s = {.ledger = l, .range = range, .matches = matches};
    require(row_lookup_ready(l));
    if (!row_shape_find(l, table, &s.table)) {
        return true; /* It has no rows. */
    }
    s.term = row_entry_term(&s.table, text);
    buf_init(&s.lower, ROW_BYTES_MAX);
    buf_init(&s.upper, ROW_BYTES_MAX);
    buf_init(&s.row_key, ROW_BYTES_MAX);
    const bool found = (!row_entry_is_implied(&s.table, text) || search_first_key(&s, text)) &&
                       (!s.table.time_first || search_series(&s)) && search_plain(&s);
    buf_done(&s.lower);
    buf_done(&s.upper);
    buf_done(&s.row_key);
    return found;
}
