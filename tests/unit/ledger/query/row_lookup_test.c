/* The row index against a scan of the printed rows, while rows change at random. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "ledger/query/row_lookup.h"
#include "ledger/state/row_entries.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"
#include "world.h"

#define CONTRACT(version, added)                                                                   \
    "rules 1\ncontract t.index version " version "\n"                                              \
    "party teller = \"teller\"\n"                                                                  \
    "record Pair { no: int, text?: string(9) }\n"                                                  \
    "table named [a: string(9), b: string(9)] { texts: list<string(9), max 2>, pair: Pair }\n"     \
    "table sums [no: int, a: string(9)] { count: int" added " }\n"                                 \
    "table series [tm: timestamp, a: string(9), b: string(9)] { count: int" added " }\n"           \
    "table sealed [seal: bytes(1)] { wait: duration }\n"                                           \
    "on drop(tm: timestamp, a: string(9), b: string(9), c: string(9), no: int, seal: bytes(1))\n"  \
    "    signed by teller dated day(now, \"UTC\") {\n"                                             \
    "  remove named[a, b]\n  remove sums[no, a]\n  remove series[tm, a, b]\n"                      \
    "  remove sealed[seal]\n}\n"                                                                   \
    "on put(tm: timestamp, a: string(9), b: string(9), c: string(9), no: int, seal: bytes(1))\n"   \
    "    signed by teller dated day(now, \"UTC\") {\n"                                             \
    "  set named[a, b] = { texts: [b, c], pair: Pair { no: no, text: c } }\n"                      \
    "  set sealed[seal] = { wait: now - now }\n"

static const char FIRST[] =
    CONTRACT("1 effective 2020-01-01", "") "  set sums[no, a] = { count: no }\n"
                                           "  set series[tm, a, b] = { count: no }\n}\n";
static const char SECOND[] =
    CONTRACT("2 effective 2020-01-01 replaces 1",
             ", note?: string(9)") "  set sums[no, a] = { count: no, note: c }\n"
                                   "  set series[tm, a, b] = { count: no, note: c }\n}\n";

static const char *const TABLES[] = {"named", "sums", "series", "sealed"};
/* As JSON writes them. The arguments are drawn from the first six. */
static const char *const TEXTS[] = {"ann", "an", "", "é", "q\\\"", "z\\u0000", "01", "0s", "none"};
/* Around the end of an entry's 64 slots, off the quarter-hour, and before 1970. */
static const char *const TIMES[] = {
    "1970-01-01T00:00:00Z", "1970-01-01T15:45:00Z",   "1970-01-01T16:00:00Z",
    "1970-01-01T00:15:00Z", "1970-01-01T00:15:00.5Z", "1970-01-01T00:20:00Z",
    "1969-12-31T23:45:00Z", "2026-07-01T10:00:00Z",   "2026-07-01T10:15:00Z"};

enum { ROWS_MAX = 1000, ARGUMENT_TEXTS = 6 };
#define COUNT(array) (sizeof(array) / sizeof *(array))

static uint64_t seed = 1;
static uint32_t requests;

static size_t draw(size_t below)
{
    seed = seed * 6364136223846793005U + 1442695040888963407U;
    return (size_t)(seed >> 33) % below;
}

static void change_rows(struct world *w, size_t blocks)
{
    for (; blocks > 0; blocks--) {
        struct plan plan = {.signers = {KEY_TELLER}, .on_behalf = "teller", .serial = ++requests};
        for (size_t i = 0; i < WORLD_ACTIONS_MAX - 1; i++) {
            const char *values[5] = {TIMES[draw(COUNT(TIMES))]};
            for (size_t k = 1; k < 4; k++) {
                values[k] = TEXTS[draw(ARGUMENT_TEXTS)];
            }
            const size_t no = draw(3);
            const char *json =
                arena_printf(&w->arena,
                             "{\"tm\":\"%s\",\"a\":\"%s\",\"b\":\"%s\",\"c\":\"%s\",\"no\":%zu,"
                             "\"seal\":\"0%zu\"}",
                             values[0], values[1], values[2], values[3], no, no);
            plan.actions[i] = (struct action){"t.index", draw(3) == 0 ? "drop" : "put", json};
        }
        plan.atomic = draw(2) == 0;
        assert_int_equal(world_do(w, &plan).end, RULES_ACCEPTED);
    }
}

struct table_rows {
    struct bytes prefix, keys[ROWS_MAX];
    const char *printed[ROWS_MAX];
    size_t count;
};

static void scan_table(struct world *w, const char *name, struct table_rows *ret)
{
    struct ledger_contract contract;
    struct row_shape table;
    struct bytes key;
    struct bytes row;
    assert_true(ledger_contract_find(w->ledger, bytes_text("t.index"), 0, &contract));
    assert_true(row_shape_of(contract.program, bytes_text(name), &table));
    ret->prefix = table.prefix;
    struct kv_iter *it = range_open(w->kv, FAMILY_ROWS, table.prefix, bytes_text(""));
    for (ret->count = 0; kv_iter_next(it, &key, &row); ret->count++) {
        struct buf json;
        buf_init_in(&json, &w->arena, 1024);
        assert_false(failed(rules_key_print(contract.program, key, &json)));
        assert_false(failed(rules_row_print(contract.program, table.table, row, &json)));
        assert_true(ret->count < ROWS_MAX);
        ret->keys[ret->count] = arena_copy(&w->arena, key);
        ret->printed[ret->count] = world_text(w, buf_bytes(&json));
    }
    range_close(it);
}

static bool contains(const char *printed, const char *text)
{
    char quoted[32];
    for (const char *before = "[,:"; *before != '\0'; before++) {
        snprintf(quoted, sizeof quoted, "%c\"%s\"", *before, text);
        if (strstr(printed, quoted) != NULL) {
            return true;
        }
    }
    return false;
}

/* A stored key or a beginning of one, as a page token may be; or none. */
static struct bytes draw_bound(const struct table_rows *t)
{
    if (t->count == 0 || draw(2) == 0) {
        return bytes_text("");
    }
    const struct bytes key = t->keys[draw(t->count)];
    return draw(2) == 0 ? key : bytes_of(key.data, key.size - draw(key.size - t->prefix.size));
}

static bool lookup_equals_scan(struct world *w, const struct table_rows *t, const char *text,
                               const struct kv_range *range, size_t limit)
{
    struct bytes keys[ROWS_MAX];
    struct index_matches m = {.keys = keys, .limit = limit, .arena = &w->arena};
    size_t found = 0;
    assert_true(row_lookup(w->ledger, t->prefix, bytes_text(text), range, &m));
    for (size_t i = 0; i < t->count && found < limit; i++) {
        const size_t at = range->reverse ? t->count - 1 - i : i;
        if (contains(t->printed[at], text) && bytes_compare(t->keys[at], range->lower) >= 0 &&
            (range->upper.size == 0 || bytes_compare(t->keys[at], range->upper) < 0) &&
            (found == m.count || !bytes_equal(keys[found++], t->keys[at]))) {
            return false;
        }
    }
    return found == m.count;
}

static bool index_equals_scan(struct world *w)
{
    static struct table_rows t;
    bool equal = true;
    for (size_t table = 0; table < COUNT(TABLES); table++) {
        scan_table(w, TABLES[table], &t);
        for (size_t i = 0; i < 5 * COUNT(TEXTS); i++) {
            const bool whole = i < COUNT(TEXTS);
            struct kv_range range = {.reverse = draw(2) == 0};
            range.lower = whole ? range.lower : draw_bound(&t);
            range.upper = whole ? range.upper : draw_bound(&t);
            equal &= lookup_equals_scan(w, &t, TEXTS[i % COUNT(TEXTS)], &range,
                                        whole ? ROWS_MAX : 1 + draw(12));
        }
    }
    return equal;
}

static size_t count_keys(struct world *w, struct bytes prefix)
{
    struct kv_iter *it = range_open(w->kv, FAMILY_LOCAL, prefix, bytes_text(""));
    struct bytes key;
    struct bytes value;
    size_t count = 0;
    while (kv_iter_next(it, &key, &value)) {
        count++;
    }
    range_close(it);
    return count;
}

static void complete_build(struct world *w, size_t blocks_between)
{
    size_t steps = 0;
    for (; row_index_is_building(w->ledger); steps++) {
        change_rows(w, blocks_between);
        world_crash(w);
        assert_false(failed(row_index_build(w->ledger, NULL)));
    }
    assert_true(steps > 0);
    assert_int_equal(row_index_phase(w->ledger), ROW_INDEX_OWN);
    assert_true(index_equals_scan(w));
}

static void adopt(struct world *w)
{
    assert_false(failed(ledger_adopt(w->kv, NULL)));
    world_restart(w);
}

static void open_indexed(struct world *w)
{
    world_open_texts(w, (const struct bytes[]){bytes_text(FIRST)}, 1);
    assert_int_equal(row_index_phase(w->ledger), ROW_INDEX_OFF);
    assert_false(failed(row_index_enable(w->ledger, NULL)));
    assert_int_equal(row_index_phase(w->ledger), ROW_INDEX_OWN);
    change_rows(w, 30);
}

static void deploy_second(struct world *w)
{
    const struct plan plan = {
        .actions = {{"ledger", "contract_deploy", .args = world_args_text(w, bytes_text(SECOND))}},
        .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
        .signer_count = 2,
        .on_behalf = "ledger.ville",
        .serial = ++requests};
    const struct ledger_outcome outcome = world_do(w, &plan);
    assert_string_equal(world_text(w, outcome.text), "");
    assert_int_equal(outcome.end, RULES_ACCEPTED);
}

static void each_block_keeps_it_exact(void **state)
{
    struct world w;
    open_indexed(&w);
    for (size_t round = 0; round < 20; round++) {
        if (round == 10) {
            deploy_second(&w);
        }
        change_rows(&w, 1 + draw(3));
        if (round % 4 == 0) {
            world_crash(&w);
        }
        assert_int_equal(row_index_phase(w.ledger), ROW_INDEX_OWN);
        assert_true(index_equals_scan(&w));
    }
    const size_t entries = count_keys(&w, bytes_text(ROW_INDEX_KEY));
    adopt(&w);
    complete_build(&w, 0);
    assert_int_equal(count_keys(&w, bytes_text(ROW_INDEX_KEY)),
                     entries); /* none outlived its row */
    world_close(&w);
}

static void it_is_outside_the_digest(void **state)
{
    struct world w;
    uint8_t with[32];
    uint8_t without[32];
    open_indexed(&w);
    assert_false(failed(ledger_state_digest(w.ledger, with, NULL)));
    assert_false(failed(row_index_disable(w.ledger, NULL)));
    assert_false(failed(ledger_state_digest(w.ledger, without, NULL)));
    assert_memory_equal(with, without, sizeof with);
    change_rows(&w, 1);
    assert_int_equal(count_keys(&w, bytes_text(ROW_INDEX_KEY)), 0);
    world_close(&w);
}

static void blocks_of_an_earlier_release_are_noticed(void **state)
{
    struct world w;
    open_indexed(&w);
    w.ledger->row_index.served = 0; /* it leaves the entries and the marker as they are */
    change_rows(&w, 10);
    world_restart(&w);
    assert_false(row_lookup_ready(w.ledger));
    assert_false(failed(row_index_enable(w.ledger, NULL)));
    assert_int_equal(row_index_phase(w.ledger), ROW_INDEX_BUILDING);
    complete_build(&w, 5);
    world_close(&w);
}

static void an_adopted_index_serves_until_it_is_replaced(void **state)
{
    struct world w;
    open_indexed(&w);
    for (int round = 0; round < 2; round++) { /* each generation in turn */
        adopt(&w);
        assert_false(failed(row_index_build(w.ledger, NULL)));
        adopt(&w); /* a snapshot of a node that is building */
        assert_int_equal(row_index_phase(w.ledger), ROW_INDEX_ADOPTED);
        change_rows(&w, 5);
        assert_true(index_equals_scan(&w));
        complete_build(&w, 5);
    }
    world_close(&w);
}

static void a_forged_index_is_replaced(void **state)
{
    struct world w;
    struct kv_batch *batch = kv_batch_new();
    open_indexed(&w);
    kv_batch_delete_range(batch, w.kv, FAMILY_LOCAL, bytes_text("x\1r"), bytes_text("x\1s"));
    kv_batch_put(batch, w.kv, FAMILY_LOCAL, bytes_text("x\2planted"), bytes_text(""));
    assert_false(failed(kv_commit(w.kv, batch, false, NULL)));
    kv_batch_free(batch);
    adopt(&w);
    assert_false(index_equals_scan(&w));
    complete_build(&w, 1);
    assert_int_equal(count_keys(&w, bytes_text("x\1")) + count_keys(&w, bytes_text("x\2p")), 0);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_block_keeps_it_exact),
        cmocka_unit_test(it_is_outside_the_digest),
        cmocka_unit_test(blocks_of_an_earlier_release_are_noticed),
        cmocka_unit_test(an_adopted_index_serves_until_it_is_replaced),
        cmocka_unit_test(a_forged_index_is_replaced),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
