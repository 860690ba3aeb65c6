#include "tests/sim/product/check_index.h"

#include "base/require.h"
#include "ledger/state/outcome.h"
#include "ledger/state/row_entries.h"
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"
#include "server/parts.h"
#include "tests/sim/product/check.h"

/* The printed row is independent of how the index finds texts. */
static void check_row(struct machine *m, struct bytes key, struct bytes row, struct arena *a)
{
    struct row_shape table;
    struct buf json;
    buf_init_in(&json, a, ROW_BYTES_MAX);
    require(row_shape_find(m->ledger, key, &table));
    require(!failed(rules_key_print(table.program, key, &json)));
    require(!failed(rules_row_print(table.program, table.table, row, &json)));
    struct bytes rest = buf_bytes(&json);
    for (struct bytes text; json_next_text(&rest, &text);) {
        struct bytes found = {0};
        struct index_matches first = {.keys = &found, .limit = 1, .arena = a};
        require(
            row_lookup(m->ledger, table.prefix, text, &(struct kv_range){.lower = key}, &first));
        if (party_index_holds(text) && !bytes_equal(found, key)) {
            violation(m->world, "the row index of node %llu misses %.*s", (unsigned long long)m->id,
                      (int)json.size, (const char *)json.data);
        }
    }
}

void check_index(struct machine *m)
{
    struct kv_iter *it = range_open(m->node->kv, FAMILY_ROWS, bytes_text(""), bytes_text(""));
    struct bytes key;
    struct bytes row;
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    while (kv_iter_next(it, &key, &row)) {
        arena_reset(&a);
        check_row(m, key, row, &a);
    }
    arena_done(&a);
    range_close(it);
}
