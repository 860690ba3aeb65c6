/* Two versions of one contract over one state: an event of an earlier legal date runs the older one
 * on rows that the newer one has written. */
#include "base/limits.h"
#include "helper.h"
#include "rules/model/program.h"
#include "rules/tools/memory.h"

#define EVENTS                                                                                     \
    "on put(d: date, e: int) signed by boss dated d { set t[\"a\", d].e = e }\n"                   \
    "on add_to(d: date, e: int) signed by boss dated d { add e to t[\"a\", d].e }\n"               \
    "on drop(d: date) signed by boss dated d { remove t[\"a\", d] }\n"                             \
    "on total(d: date) signed by boss dated d { emit out { sum: t[\"a\"].sum(r, r.e) } }\n"

static const char older[] =
    "rules 1 contract t.t version 1 effective 2026-01-01\n"
    "party boss = \"boss\"\n"
    "table t [k: string(8), d: date] max 2 { e: int }\n"
    "on begin(d: date, e: int) signed by boss dated d { set t[\"a\", d] = { e: e } }\n" EVENTS;

static const char newer[] =
    "rules 1 contract t.t version 2 effective 2026-06-01 replaces 1\n"
    "party boss = \"boss\"\n"
    "table t [k: string(8), d: date] max 4 { e: int, note?: string(8), n?: int }\n"
    "on begin(d: date, e: int) signed by boss dated d { set t[\"a\", d] = { e: e, note: \"new\" } "
    "}\n" EVENTS;

struct fixture {
    struct law older, newer;
    struct memory state;
    struct arena arena;
    struct rules_out out;
};

static void begin(struct fixture *f)
{
    struct errtext why;
    *f = (struct fixture){.older = law_compile(older), .newer = law_compile(newer)};
    assert_false(failed(rules_successor_check(f->older.program, f->newer.program, &why)));
    memory_init(&f->state);
    arena_init(&f->arena, RULES_APPLY_ARENA_MAX);
}

static void end(struct fixture *f)
{
    arena_done(&f->arena);
    memory_done(&f->state);
    law_done(&f->older);
    law_done(&f->newer);
}

static void run(struct fixture *f, const struct law *law, const char *event, int32_t day, int64_t e)
{
    static const struct bytes boss = {(const uint8_t *)"boss", 4};
    struct buf args;
    buf_init(&args, 100);
    rules_args_put_date(&args, "d", day);
    if (e != 0) {
        rules_args_put_int(&args, "e", e);
    }
    struct rules_event ev = {.name = bytes_text(event),
                             .signers = &boss,
                             .signer_count = 1,
                             .args = buf_bytes(&args),
                             .now = {1782901230, 0}};
    rules_apply(law->program, &ev, &f->state.store, &f->arena, &f->out);
    if (f->out.end == RULES_ACCEPTED) {
        memory_apply(&f->state, &f->out, 1);
    }
    buf_done(&args);
}

/* The only change of the last event, as version 2 reads it. */
static void check_row(struct fixture *f, const char *want)
{
    struct buf text;
    buf_init(&text, 1000);
    assert_int_equal(f->out.end, RULES_ACCEPTED);
    assert_int_equal(f->out.row_count, 1);
    assert_false(failed(rules_row_print(f->newer.program, 0, f->out.rows[0].row, &text)));
    buf_put_u8(&text, 0);
    assert_string_equal((const char *)text.data, want);
    buf_done(&text);
}

enum { JANUARY = 20460, JUNE = 20610 };

static void test_newer_fields_stay(void **state)
{
    (void)state;
    struct fixture f;
    begin(&f);
    run(&f, &f.newer, "begin", JUNE, 5);
    check_row(&f, "{\"e\":5,\"note\":\"new\"}");
    run(&f, &f.older, "add_to", JUNE, 2);
    check_row(&f, "{\"e\":7,\"note\":\"new\"}");
    run(&f, &f.older, "begin", JUNE, 1);
    check_row(&f, "{\"e\":1,\"note\":\"new\"}");
    run(&f, &f.older, "drop", JUNE, 0);
    run(&f, &f.older, "begin", JUNE, 3);
    check_row(&f, "{\"e\":3}");
    run(&f, &f.newer, "add_to", JUNE, 3);
    check_row(&f, "{\"e\":6}");
    end(&f);
}

static void test_more_rows_than_once_allowed(void **state)
{
    (void)state;
    struct fixture f;
    begin(&f);
    for (int32_t i = 0; i < 3; i++) {
        run(&f, &f.newer, "begin", JUNE + i, 1);
        assert_int_equal(f.out.end, RULES_ACCEPTED);
    }
    run(&f, &f.newer, "total", JUNE, 0);
    assert_int_equal(f.out.end, RULES_ACCEPTED);
    run(&f, &f.older, "total", JANUARY, 0);
    assert_int_equal(f.out.end, RULES_REJECTED);
    assert_true(bytes_equal(f.out.clause, bytes_text("0.5")));
    assert_true(bytes_equal(f.out.why, bytes_text("t is full (at most 2 rows)")));
    end(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_newer_fields_stay),
        cmocka_unit_test(test_more_rows_than_once_allowed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
