#include "ledger/state/row_entries.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"

enum { BEFORE, AFTER };
enum { TIME_SIZE = 8 + 4, SERIES_S = SERIES_SLOTS * SERIES_SLOT_S };

#define UNBOUNDED (SIZE_MAX / 2) /* a small multiple of the rows, which are in memory */

struct slot_changes {
    uint64_t set, cleared;
};

static struct bytes from(struct bytes all, size_t at)
{
    return bytes_of(all.data + at, all.size - at);
}

void row_entry_head(uint8_t generation, enum row_entry_kind kind, uint64_t term, struct buf *ret)
{
    buf_clear(ret);
    buf_put_text(ret, ROW_INDEX_KEY);
    buf_put_u8(ret, generation);
    buf_put_u8(ret, (uint8_t)kind);
    buf_put_u64(ret, term);
}

uint64_t row_entry_term(const struct row_shape *table, struct bytes text)
{
    uint8_t digest[SHA256_SIZE];
    struct sha256 hash;
    sha256_init(&hash);
    sha256_add_bytes(&hash, table->prefix);
    sha256_add_bytes(&hash, text);
    sha256_end(&hash, digest);
    struct cursor c = cursor_of(bytes_of(digest, sizeof digest));
    return cursor_u64(&c);
}

/* With an escape, the text differs from the stored key. */
bool row_entry_is_implied(const struct row_shape *table, struct bytes text)
{
    return table->name_first && (text.size == 0 || memchr(text.data, '\\', text.size) == NULL);
}

uint64_t row_series_start(uint64_t stored_seconds)
{
    const uint64_t epoch = (UINT64_C(1) << 63) % SERIES_S; /* the sign bit is flipped */
    const uint64_t past = (stored_seconds % SERIES_S + SERIES_S - epoch) % SERIES_S;
    return past < stored_seconds ? stored_seconds - past : 0;
}

bool row_shape_find(const struct ledger *l, struct bytes key, struct row_shape *ret)
{
    struct bytes owner;
    struct bytes name;
    if (!account_key_split(key, &owner, &name, NULL)) { /* rows have keys of the same form */
        return false;
    }
    const struct ledger_contract *newest = contracts_find(&l->contracts, owner, 0, next_height(l));
    return newest != NULL && row_shape_of(newest->program, name, ret) &&
           bytes_has_prefix(key, ret->prefix);
}

/* ---- terms ---- */

static int compare_terms(const void *left, const void *right)
{
    const uint64_t a = *(const uint64_t *)left;
    const uint64_t b = *(const uint64_t *)right;
    return (a > b) - (a < b);
}

/* Appends the terms of what row_texts.h has written. */
static void add_terms(const struct row_entries *x, struct bytes texts, bool of_key, struct buf *ret)
{
    for (size_t at = 0; at < texts.size;) {
        const size_t size = strlen((const char *)texts.data + at);
        const struct bytes text = bytes_of(texts.data + at + 1, size - 2);
        if (!of_key || at > 0 || !row_entry_is_implied(&x->table, text)) {
            const uint64_t term = row_entry_term(&x->table, text);
            buf_put(ret, &term, sizeof term);
        }
        at += size + 1;
    }
}

/* Overwrites texts[BEFORE]. */
static void add_key_terms(struct row_entries *x, struct bytes key, struct buf *ret)
{
    buf_clear(&x->texts[BEFORE]);
    row_texts_of_key(&x->table, key, &x->scratch, &x->texts[BEFORE]);
    add_terms(x, buf_bytes(&x->texts[BEFORE]), true, ret);
}

struct terms {
    const uint64_t *list; /* ascending, without repetitions */
    size_t count;
};

static struct terms sort_terms(struct buf *terms)
{
    uint64_t *list = (void *)terms->data;
    const size_t all = terms->size / sizeof *list;
    size_t count = 0;
    if (all > 1) {
        qsort(list, all, sizeof *list, compare_terms);
    }
    for (size_t i = 0; i < all; i++) {
        if (count == 0 || list[i] != list[count - 1]) {
            list[count++] = list[i];
        }
    }
    return (struct terms){list, count};
}

static struct bytes entry_key(struct row_entries *x, uint8_t generation, enum row_entry_kind kind,
                              uint64_t term, struct bytes row_key)
{
    row_entry_head(generation, kind, term, &x->entry);
    buf_put_bytes(&x->entry, from(row_key, x->table.prefix.size));
    return buf_bytes(&x->entry);
}

/* ---- time series ---- */

static void change_slots(struct row_entries *x, struct bytes entry, const struct slot_changes *c)
{
    struct kv *kv = x->ledger->kv;
    struct errtext why;
    const err e = kv_get(kv, FAMILY_LOCAL, entry, &x->value, &why);
    if (failed(e) && !err_is(e, ERR_NOT_FOUND)) {
        die("state database: %s", why.text);
    }
    struct cursor stored = cursor_of(buf_bytes(&x->value));
    const uint64_t before = cursor_u64(&stored);
    const uint64_t after = (before | c->set) & ~c->cleared;
    const uint64_t value = htobe64(after);
    if (after != before && after == 0) {
        kv_batch_delete(x->batch, kv, FAMILY_LOCAL, entry);
    } else if (after != before) {
        kv_batch_put(x->batch, kv, FAMILY_LOCAL, entry, bytes_of(&value, sizeof value));
    }
}

static void write_series(struct row_entries *x)
{
    struct bytes components;
    void *changes = NULL;
    if (x->series.count == 0) {
        return;
    }
    for (size_t at = 0; map_next(&x->series, &at, &components, &changes);) {
        buf_clear(&x->row_key);
        buf_put_bytes(&x->row_key, x->table.prefix);
        buf_put_u64(&x->row_key, x->series_start);
        buf_put_u32(&x->row_key, 0);
        buf_put_bytes(&x->row_key, components);
        const struct bytes key = buf_bytes(&x->row_key);
        arena_reset(&x->scratch);
        buf_clear(&x->terms[AFTER]);
        add_key_terms(x, key, &x->terms[AFTER]);
        const struct terms terms = sort_terms(&x->terms[AFTER]);
        for (size_t i = 0; i < 2 * terms.count; i++) {
            const uint8_t generation = x->generations[i % 2];
            if (generation != 0) {
                change_slots(x, entry_key(x, generation, ROW_ENTRY_SERIES, terms.list[i / 2], key),
                             changes);
            }
        }
    }
    map_done(&x->series);
    arena_reset(&x->series_arena);
}

/* False: the row is in no time series. */
static bool find_slot(const struct row_shape *table, struct bytes key, uint64_t *ret_start,
                      uint64_t *ret_slot)
{
    uint64_t seconds = 0;
    uint32_t nanos = 0;
    if (!table->time_first || !table->key_texts || key.size < table->prefix.size + TIME_SIZE) {
        return false;
    }
    memcpy(&seconds, key.data + table->prefix.size, sizeof seconds);
    memcpy(&nanos, key.data + table->prefix.size + sizeof seconds, sizeof nanos);
    *ret_start = row_series_start(be64toh(seconds));
    const uint64_t past = be64toh(seconds) - *ret_start;
    *ret_slot = past / SERIES_SLOT_S;
    return nanos == 0 && past % SERIES_SLOT_S == 0;
}

static bool note_in_series(struct row_entries *x, struct bytes key, bool exists)
{
    uint64_t start = 0;
    uint64_t slot = 0;
    if (!find_slot(&x->table, key, &start, &slot)) {
        return false;
    }
    if (start != x->series_start) {
        write_series(x);
        x->series_start = start;
    }
    const struct bytes components = from(key, x->table.prefix.size + TIME_SIZE);
    struct slot_changes *c = map_get(&x->series, components);
    if (c == NULL) {
        c = arena_new(&x->series_arena, 1, sizeof *c);
        (void)map_put(&x->series, components, c);
    }
    *(exists ? &c->set : &c->cleared) |= UINT64_C(1) << slot;
    return true;
}

/* ---- rows ---- */

void row_entries_begin(struct row_entries *x, const struct ledger *l, struct kv_batch *batch,
                       const uint8_t generations[2])
{
    *x = (struct row_entries){
        .ledger = l, .batch = batch, .generations = {generations[0], generations[1]}};
    map_init(&x->series, l->options.map_seed[0], l->options.map_seed[1]);
    arena_init(&x->series_arena, UNBOUNDED);
    arena_init(&x->scratch, UNBOUNDED);
    for (size_t i = BEFORE; i <= AFTER; i++) {
        buf_init(&x->texts[i], UNBOUNDED);
        buf_init(&x->terms[i], UNBOUNDED);
    }
    buf_init(&x->row_key, UNBOUNDED);
    buf_init(&x->entry, UNBOUNDED);
    buf_init(&x->value, UNBOUNDED);
}

void row_entries_end(struct row_entries *x)
{
    write_series(x);
    arena_done(&x->series_arena);
    arena_done(&x->scratch);
    for (size_t i = BEFORE; i <= AFTER; i++) {
        buf_done(&x->texts[i]);
        buf_done(&x->terms[i]);
    }
    buf_done(&x->row_key);
    buf_done(&x->entry);
    buf_done(&x->value);
}

bool row_entries_reach(struct row_entries *x, struct bytes key)
{
    uint64_t start = 0;
    uint64_t slot = 0;
    if (x->table.prefix.size == 0 || !bytes_has_prefix(key, x->table.prefix)) {
        write_series(x);
        if (!row_shape_find(x->ledger, key, &x->table)) {
            x->table = (struct row_shape){0}; /* no read can name it */
        }
    }
    return x->table.field_texts ||
           (x->table.key_texts && !find_slot(&x->table, key, &start, &slot));
}

static void write_entry(struct row_entries *x, uint64_t term, struct bytes key, bool present)
{
    for (size_t i = 0; i < 2; i++) {
        if (x->generations[i] == 0) {
            continue;
        }
        const struct bytes entry = entry_key(x, x->generations[i], ROW_ENTRY_PLAIN, term, key);
        if (present) {
            kv_batch_put(x->batch, x->ledger->kv, FAMILY_LOCAL, entry, bytes_text(""));
        } else {
            kv_batch_delete(x->batch, x->ledger->kv, FAMILY_LOCAL, entry);
        }
    }
}

static void write_difference(struct row_entries *x, struct bytes key)
{
    const struct terms before = sort_terms(&x->terms[BEFORE]);
    const struct terms after = sort_terms(&x->terms[AFTER]);
    for (size_t b = 0, a = 0; b < before.count || a < after.count;) {
        if (a == after.count || (b < before.count && before.list[b] < after.list[a])) {
            write_entry(x, before.list[b++], key, false);
        } else if (b == before.count || after.list[a] < before.list[b]) {
            write_entry(x, after.list[a++], key, true);
        } else {
            b++;
            a++;
        }
    }
}

void row_entries_change(struct row_entries *x, struct bytes key, const struct bytes *before,
                        const struct bytes *after)
{
    const struct bytes *rows[] = {[BEFORE] = before, [AFTER] = after};
    const bool key_texts = x->table.key_texts && !note_in_series(x, key, after != NULL);
    const bool stays = before != NULL && after != NULL;
    if (!x->table.field_texts && (stays || !key_texts)) {
        return;
    }
    arena_reset(&x->scratch);
    for (size_t i = BEFORE; i <= AFTER; i++) {
        buf_clear(&x->texts[i]);
        buf_clear(&x->terms[i]);
        if (rows[i] != NULL && x->table.field_texts) {
            row_texts_of_fields(&x->table, *rows[i], &x->scratch, &x->texts[i]);
        }
    }
    if (stays && bytes_equal(buf_bytes(&x->texts[BEFORE]), buf_bytes(&x->texts[AFTER]))) {
        return; /* Most writes only update a sum. */
    }
    for (size_t i = BEFORE; i <= AFTER; i++) {
        add_terms(x, buf_bytes(&x->texts[i]), false, &x->terms[i]);
    }
    for (size_t i = BEFORE; i <= AFTER; i++) {
        if (rows[i] != NULL && key_texts) {
            add_key_terms(x, key, &x->terms[i]);
        }
    }
    write_difference(x, key);
}
