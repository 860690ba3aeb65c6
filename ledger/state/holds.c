#include "ledger/state/holds.h"

#include <string.h>

#include "base/scoped.h"
#include "ledger/state/outcome.h"
#include "ledger/state/row_entries.h"
#include "ledger/state/state.h"

/* These decide which records are deleted: never change them. */
enum {
    HOPS_MAX = 3,         /* rows between an effect and a name */
    TEXT_BYTES_MAX = 256, /* a longer text is not the number of a case */
};

static char MEMBER; /* the value of each entry in a set */

/* ---- who is held ---- */

struct listing {
    struct holds *holds;
    struct sha256 digest;
    size_t prefix_size;
};

static struct bytes table_prefix(struct buf *key, struct bytes contract, const char *table)
{
    buf_clear(key);
    buf_put_bytes(key, contract);
    buf_put_u8(key, 0);
    buf_put_text(key, table);
    buf_put_u8(key, 0);
    return buf_bytes(key);
}

/* A party's name contains no zero byte, and one ends it in a key. */
static bool add_held(void *ctx, struct bytes key, struct bytes row)
{
    struct listing *x = ctx;
    const char *start = (const char *)key.data + x->prefix_size;
    const struct bytes name = bytes_of(start, strnlen(start, key.size - x->prefix_size));
    (void)row;
    if (name.size > 0 && map_put(&x->holds->held, name, &MEMBER) == NULL) {
        sha256_add_u32(&x->digest, (uint32_t)name.size);
        sha256_add_bytes(&x->digest, name);
    }
    return true;
}

static void list_held(struct listing *x, struct bytes contract)
{
    static const char *const TABLES[] = {"on_hold", "legal_hold"};
    struct rows *rows = &x->holds->l->rows;
    SCOPED(buf) key = buf_empty(ROW_BYTES_MAX);
    struct bytes count;
    if (!rows_get(rows, table_prefix(&key, contract, "hold_count"), &count)) {
        return;
    }
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES; i++) {
        const struct bytes prefix = table_prefix(&key, contract, TABLES[i]);
        x->prefix_size = prefix.size;
        rows_scan(rows, prefix, x, add_held);
    }
}

void holds_init(struct holds *h, struct ledger *l)
{
    const uint64_t *seed = l->options.map_seed;
    const struct contracts *contracts = &l->contracts;
    struct listing listing = {.holds = h};
    *h = (struct holds){.l = l};
    map_init(&h->held, seed[0], seed[1]);
    map_init(&h->cleared, seed[0], seed[1]);
    sha256_init(&listing.digest);
    for (size_t i = 0; i < contracts->count; i++) {
        const struct bytes name = contracts->list[i].is.name;
        if (i == 0 || !bytes_equal(name, contracts->list[i - 1].is.name)) {
            list_held(&listing, name);
        }
    }
    sha256_end(&listing.digest, h->digest);
}

void holds_done(struct holds *h)
{
    map_done(&h->held);
    map_done(&h->cleared);
}

bool holds_exist(const struct holds *h)
{
    return h->held.count > 0;
}

bool holds_cover_party(const struct holds *h, struct bytes name)
{
    return map_get(&h->held, name) != NULL;
}

/* ---- where a text leads ---- */

/* The text is as canonical JSON writes it. One with a control character finds no row. */
static struct bytes row_key(struct buf *key, struct bytes prefix, struct bytes text)
{
    buf_clear(key);
    buf_put_bytes(key, prefix);
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '\\' && i + 1 < text.size) {
            i++;
        }
        buf_put_u8(key, text.data[i]);
    }
    buf_put_u16(key, 0);
    return buf_bytes(key);
}

/* Appends the texts of the row whose only key is this text, if the table has one. The table may be
 * another contract's, whose own declaration then decodes the row. */
static void put_row_texts(struct ledger *l, const struct row_shape *table, struct bytes text,
                          struct buf *texts)
{
    SCOPED(buf) key = buf_empty(ROW_BYTES_MAX);
    struct row_shape stored;
    struct bytes row;
    if (!row_shape_find(l, row_key(&key, table->prefix, text), &stored) ||
        !rows_get(&l->rows, buf_bytes(&key), &row)) {
        return;
    }
    struct arena scratch;
    arena_init(&scratch, RULES_APPLY_ARENA_MAX);
    row_texts_of_fields(&stored, row, &scratch, texts);
    arena_done(&scratch);
}

/* Recurses HOPS_MAX levels deep. */
static bool leads_to_held(const struct holds *h, const struct rules_program *program,
                          struct bytes text, unsigned hops_left)
{
    if (holds_cover_party(h, text)) {
        return true;
    }
    if (hops_left == 0 || text.size > TEXT_BYTES_MAX) {
        return false;
    }
    SCOPED(buf) texts = buf_empty(RULES_APPLY_ARENA_MAX);
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        struct row_shape table;
        if (row_shape_of(program, rules_program_table(program, i)->name, &table) &&
            table.by_identifier) {
            put_row_texts(h->l, &table, text, &texts);
        }
    }
    struct bytes rest = buf_bytes(&texts);
    for (struct bytes next; json_next_text(&rest, &next);) {
        if (leads_to_held(h, program, next, hops_left - 1)) {
            return true;
        }
    }
    return false;
}

/* Most texts recur in every record of their contract, so each is followed once. */
static bool is_first_visit(struct holds *h, struct bytes contract, struct bytes text)
{
    SCOPED(buf) key = buf_empty(NAME_BYTES_MAX + 1 + TEXT_BYTES_MAX);
    buf_put_bytes(&key, contract);
    buf_put_u8(&key, 0);
    buf_put_bytes(&key, text);
    return !key.overflow && map_put(&h->cleared, buf_bytes(&key), &MEMBER) == NULL;
}

bool holds_cover_record(struct holds *h, const struct ledger_record *record)
{
    const struct bytes name = record->record.contract;
    const struct ledger_contract *contract =
        contracts_find(&h->l->contracts, name, 0, next_height(h->l));
    struct bytes rest = record->effects_json;
    for (struct bytes text; json_next_text(&rest, &text);) {
        if (holds_cover_party(h, text) || (contract != NULL && is_first_visit(h, name, text) &&
                                           leads_to_held(h, contract->program, text, HOPS_MAX))) {
            return true;
        }
    }
    return false;
}
