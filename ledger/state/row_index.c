#include "ledger/state/row_index.h"

#include <string.h>

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/row_entries.h"
#include "ledger/state/state.h"
#include "ledger/tables/read.h"

enum {
    FORMAT = 1,
    GENERATIONS = 2,
    BLOCK_HASH_SIZE = 32,
    STEP_ROWS = 64,
    STEP_BYTES = 64 << 10,
};

enum row_index_phase row_index_phase(const struct ledger *l)
{
    const struct row_index *index = &l->row_index;
    if (index->served == 0) {
        return index->built == 0 ? ROW_INDEX_OFF : ROW_INDEX_BUILDING;
    }
    return index->built == 0 ? ROW_INDEX_OWN : ROW_INDEX_ADOPTED;
}

bool row_index_is_building(const struct ledger *l)
{
    return l->row_index.built != 0;
}

/* ---- the marker ---- */

static void put_marker(const struct row_index *index, const uint8_t block_hash[BLOCK_HASH_SIZE],
                       const struct kv *kv, struct kv_batch *batch)
{
    struct buf value;
    buf_init(&value, 2 * (size_t)ROW_BYTES_MAX);
    buf_put_u8(&value, FORMAT);
    buf_put(&value, block_hash, BLOCK_HASH_SIZE);
    buf_put_u8(&value, index->served);
    buf_put_u8(&value, index->built);
    buf_put_bytes(&value, buf_bytes(&index->next_row));
    kv_batch_put(batch, kv, FAMILY_LOCAL, bytes_text(ROW_INDEX_KEY), buf_bytes(&value));
    buf_done(&value);
}

/* Leaves both generations 0 unless the index is that of this block. The caller frees next_row. */
static err read_marker(struct kv *kv, const uint8_t block_hash[BLOCK_HASH_SIZE],
                       struct row_index *ret, struct errtext *reterr)
{
    struct buf value;
    *ret = (struct row_index){0};
    buf_init(&ret->next_row, ROW_BYTES_MAX);
    buf_init(&value, ROW_BYTES_MAX);
    const err e = kv_get(kv, FAMILY_LOCAL, bytes_text(ROW_INDEX_KEY), &value, reterr);
    struct cursor c = cursor_of(buf_bytes(&value));
    const uint8_t format = cursor_u8(&c);
    const struct bytes hash = cursor_bytes(&c, BLOCK_HASH_SIZE);
    const uint8_t served = cursor_u8(&c);
    const uint8_t built = cursor_u8(&c);
    ret->is_stored = !err_is(e, ERR_NOT_FOUND);
    if (cursor_ok(&c) && format == FORMAT && memcmp(hash.data, block_hash, hash.size) == 0 &&
        served <= GENERATIONS && built <= GENERATIONS && served != built) {
        ret->served = served;
        ret->built = built;
        buf_put_bytes(&ret->next_row, cursor_bytes(&c, cursor_left(&c)));
    }
    buf_done(&value);
    return err_is(e, ERR_NOT_FOUND) || err_is(e, ERR_LIMIT) ? err_ok() : e;
}

/* Deletes the marker, and all entries but those of one generation; 0: all. */
static void delete_all_but(uint8_t generation, const struct kv *kv, struct kv_batch *batch)
{
    const uint8_t first = (uint8_t)ROW_INDEX_KEY[0];
    const uint8_t end = first + 1;
    const uint8_t kept[] = {first, generation};
    const uint8_t beyond[] = {first, generation + 1};
    kv_batch_delete_range(batch, kv, FAMILY_LOCAL, bytes_of(&first, 1),
                          generation == 0 ? bytes_of(&end, 1) : bytes_of(kept, sizeof kept));
    if (generation != 0) {
        kv_batch_delete_range(batch, kv, FAMILY_LOCAL, bytes_of(beyond, sizeof beyond),
                              bytes_of(&end, 1));
    }
}

err row_index_load(struct ledger *l, struct errtext *reterr)
{
    buf_done(&l->row_index.next_row);
    return read_marker(l->kv, l->head.block_hash, &l->row_index, reterr);
}

/* How far the sender's build has come is only its word, too. */
err row_index_adopt(struct kv *kv, struct kv_batch *batch, struct errtext *reterr)
{
    struct ledger_head head;
    struct row_index index;
    uint64_t applied = 0;
    TRY(head_read(kv, &head, &applied, reterr));
    const err e = read_marker(kv, head.block_hash, &index, reterr);
    buf_done(&index.next_row);
    if (!failed(e) && index.is_stored) {
        delete_all_but(index.served, kv, batch);
    }
    if (!failed(e) && index.served != 0) {
        index.built = GENERATIONS + 1 - index.served;
        put_marker(&index, head.block_hash, kv, batch);
    }
    return e;
}

/* ---- building ---- */

/* Sets next_row, which is empty after the last row. */
static err add_next_rows(struct ledger *l, struct kv_batch *batch, struct errtext *reterr)
{
    struct buf *next = &l->row_index.next_row;
    struct kv_iter *it =
        kv_iter_open(l->kv, &(struct kv_range){.family = FAMILY_ROWS, .lower = buf_bytes(next)});
    struct row_entries entries;
    struct bytes key;
    struct bytes row;
    const struct rules_program *first = NULL; /* the next contract may have to be paged in */
    row_entries_begin(&entries, l, batch, (const uint8_t[]){l->row_index.built, 0});
    buf_clear(next);
    for (size_t count = 0, bytes = 0; kv_iter_next(it, &key, &row); count++) {
        (void)row_entries_reach(&entries, key);
        first = count == 0 ? entries.table.program : first;
        if (count == STEP_ROWS || bytes >= STEP_BYTES || entries.table.program != first) {
            buf_put_bytes(next, key);
            break;
        }
        bytes += key.size + row.size;
        row_entries_change(&entries, key, NULL, &row);
    }
    row_entries_end(&entries);
    return kv_iter_close(it, reterr);
}

static err build_step(struct ledger *l, struct kv_batch *batch, struct errtext *reterr)
{
    struct row_index *index = &l->row_index;
    TRY(add_next_rows(l, batch, reterr));
    if (index->next_row.size == 0) {
        if (index->served != 0) {
            delete_all_but(index->built, l->kv, batch);
        }
        index->served = index->built;
        index->built = 0;
    }
    put_marker(index, l->head.block_hash, l->kv, batch);
    return kv_commit(l->kv, batch, false, reterr);
}

err row_index_build(struct ledger *l, struct errtext *reterr)
{
    require(row_index_is_building(l));
    struct kv_batch *batch = kv_batch_new();
    const err e = build_step(l, batch, reterr);
    kv_batch_free(batch);
    return e;
}

static err delete_index(struct ledger *l, struct errtext *reterr)
{
    struct kv_batch *batch = kv_batch_new();
    delete_all_but(0, l->kv, batch);
    const err e = kv_commit(l->kv, batch, false, reterr);
    kv_batch_free(batch);
    buf_done(&l->row_index.next_row);
    l->row_index = (struct row_index){0};
    buf_init(&l->row_index.next_row, ROW_BYTES_MAX);
    return e;
}

err row_index_enable(struct ledger *l, struct errtext *reterr)
{
    if (row_index_phase(l) != ROW_INDEX_OFF) {
        return err_ok();
    }
    TRY(delete_index(l, reterr)); /* also without a marker: a snapshot may bring anything */
    l->row_index.built = 1;
    l->row_index.is_stored = true;
    return row_index_build(l, reterr); /* which completes it for a new ledger */
}

err row_index_disable(struct ledger *l, struct errtext *reterr)
{
    return l->row_index.is_stored ? delete_index(l, reterr) : err_ok();
}

/* ---- blocks ---- */

struct changing {
    struct row_entries entries;
    struct rows *rows;
};

static void on_change(void *to, struct bytes key, const struct bytes *row)
{
    struct changing *c = to;
    struct bytes before;
    const bool existed = row_entries_reach(&c->entries, key) && rows_before(c->rows, key, &before);
    row_entries_change(&c->entries, key, existed ? &before : NULL, row);
}

void row_index_write(struct ledger *l)
{
    const struct row_index *index = &l->row_index;
    if (row_index_phase(l) == ROW_INDEX_OFF) {
        return;
    }
    if (l->rows.overlay.count > 0) {
        struct changing c = {.rows = &l->rows};
        row_entries_begin(&c.entries, l, l->batch, (const uint8_t[]){index->served, index->built});
        rows_each_change(&l->rows, &c, on_change);
        row_entries_end(&c.entries);
    }
    put_marker(index, l->apply.head.block_hash, l->kv, l->batch);
}
