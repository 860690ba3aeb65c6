/* What an event or a test costs a node follows its steps, whatever it reads, removes or keeps. */
#include "helper.h"
#include "rules/model/program.h"
#include "rules/tools/memory.h"

/* Counts what is asked of the store below. */
struct counting {
    struct memory state;
    struct rules_store store;
    size_t seeks, scanned;
    void *to;
    bool (*on_row)(void *to, struct bytes key, struct bytes row);
};

static bool get(void *ctx, struct bytes key, struct bytes *ret_row)
{
    struct counting *c = ctx;
    return c->state.store.get(&c->state, key, ret_row);
}

static bool seek(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                 struct bytes *ret_row)
{
    struct counting *c = ctx;
    c->seeks++;
    return c->state.store.seek_at_most(&c->state, prefix, key, ret_key, ret_row);
}

static bool scanned(void *ctx, struct bytes key, struct bytes row)
{
    struct counting *c = ctx;
    c->scanned++;
    return c->on_row(c->to, key, row);
}

static void scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                 bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct counting *c = ctx;
    c->to = to;
    c->on_row = on_row;
    c->state.store.scan(&c->state, prefix, from, c, scanned);
}

static uint64_t count(void *ctx, struct bytes prefix)
{
    struct counting *c = ctx;
    return c->state.store.count(&c->state, prefix);
}

static int64_t balance(void *ctx, struct bytes account)
{
    struct counting *c = ctx;
    return c->state.store.balance(&c->state, account);
}

static void begin(struct counting *c)
{
    *c = (struct counting){.store = {.ctx = c,
                                     .get = get,
                                     .seek_at_most = seek,
                                     .scan = scan,
                                     .count = count,
                                     .balance = balance}};
    memory_init(&c->state);
}

/* Runs an event by `boss` with arguments in JSON and applies it; the outcome, NUL-terminated. */
static const char *run(struct counting *c, const struct law *law, const char *event,
                       const char *args, struct arena *arena)
{
    static const struct bytes boss = {(const uint8_t *)"boss", 4};
    struct buf encoded;
    struct errtext why;
    struct rules_out out;
    buf_init(&encoded, 1 << 20);
    assert_false(failed(
        rules_args_from_json(law->program, bytes_text(event), bytes_text(args), &encoded, &why)));
    struct rules_event ev = {.name = bytes_text(event),
                             .signers = &boss,
                             .signer_count = 1,
                             .args = buf_bytes(&encoded),
                             .now = {1782901230, 0}};
    rules_apply(law->program, &ev, &c->store, arena, &out);
    if (out.end == RULES_ACCEPTED) {
        memory_apply(&c->state, &out, 1);
    }
    buf_done(&encoded);
    return arena_text(arena, out.outcome);
}

/* The newest lot is used up first: each look passes those that are gone. */
static const char lots[] =
    "rules 1 contract t.t version 1 effective 2026-01-01\n"
    "party boss = \"boss\"\n"
    "table lot [k: string(8), n: int] max 1000 { left: int }\n"
    "on fill(ns: list<int, max 1000>) signed by boss dated day(now, \"UTC\") {\n"
    "  for n in ns { set lot[\"a\", n] = { left: n } }\n"
    "}\n"
    "on use(ns: list<int, max 1000>) signed by boss dated day(now, \"UTC\") {\n"
    "  clause 1 \"newest first\"\n"
    "  for n in ns {\n"
    "    let last = lot[\"a\", <= 1000]\n"
    "    require last.left == n\n"
    "    remove lot[\"a\", last.n]\n"
    "  }\n"
    "}\n"
    "on put_back(n: int) signed by boss dated day(now, \"UTC\") {\n"
    "  clause 2 \"what comes back is found\"\n"
    "  remove lot[\"a\", n]\n"
    "  require !has(lot[\"a\", <= n])\n"
    "  set lot[\"a\", n] = { left: 7 }\n"
    "  require lot[\"a\", <= 1000].left == 7\n"
    "  set lot[\"a\", n + 1] = { left: 8 }\n"
    "  require lot[\"a\", <= 1000].left == 8 && lot[\"a\", <= n].left == 7\n"
    "}\n";

enum { LOTS = 400 };

static const char *numbers(struct arena *a, int from, int step, int how_many)
{
    struct buf b;
    buf_init_in(&b, a, 1 << 16);
    buf_put_text(&b, "{\"ns\":[");
    for (int i = 0; i < how_many; i++) {
        buf_printf(&b, "%s%d", i > 0 ? "," : "", from + i * step);
    }
    buf_put_text(&b, "]}");
    buf_put_u8(&b, 0);
    return (const char *)b.data;
}

static void rows_that_are_gone_are_passed_once(void **state)
{
    struct law law = law_compile(lots);
    struct counting c;
    struct arena a;
    (void)state;
    begin(&c);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    assert_non_null(strstr(run(&c, &law, "fill", numbers(&a, 1, 1, LOTS), &a), "accepted"));
    const char *used = run(&c, &law, "use", numbers(&a, LOTS, -1, LOTS - 1), &a);
    assert_non_null(strstr(used, "accepted"));
    assert_true(c.seeks <= LOTS);
    assert_non_null(strstr(run(&c, &law, "put_back", "{\"n\":1}", &a), "accepted"));
    arena_done(&a);
    memory_done(&c.state);
    law_done(&law);
}

#define SUM                                                                                        \
    "on fill(n: int) signed by boss dated day(now, \"UTC\") { set t[\"a\", n] = { e: n } }\n"      \
    "on total(n: int) signed by boss dated day(now, \"UTC\") {\n"                                  \
    "  emit out { sum: t[\"a\"].sum(r, r.e) }\n"                                                   \
    "}\n"

static void a_scan_ends_at_what_a_version_allows(void **state)
{
    struct law few = law_compile("rules 1 contract t.t version 1 effective 2026-01-01\n"
                                 "party boss = \"boss\"\n"
                                 "table t [k: string(8), n: int] max 3 { e: int }\n" SUM);
    struct law many = law_compile("rules 1 contract t.t version 2 effective 2026-01-01\n"
                                  "party boss = \"boss\"\n"
                                  "table t [k: string(8), n: int] max 100 { e: int }\n" SUM);
    struct counting c;
    struct arena a;
    (void)state;
    begin(&c);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    for (int i = 0; i < 50; i++) {
        const char *end = run(&c, &many, "fill", arena_printf(&a, "{\"n\":%d}", i), &a);
        assert_non_null(strstr(end, "accepted"));
    }
    assert_non_null(strstr(run(&c, &few, "total", "{\"n\":0}", &a), "t is full (at most 3 rows)"));
    assert_int_equal(c.scanned, 4);
    arena_done(&a);
    memory_done(&c.state);
    law_done(&few);
    law_done(&many);
}

static void a_fault_in_a_timers_date_is_the_events(void **state)
{
    struct law law = law_compile("rules 1 contract t.t version 1 effective 2026-01-01\n"
                                 "party boss = \"boss\"\n"
                                 "on go(n: int) signed by boss dated day(now, \"UTC\") {\n"
                                 "  schedule ring(n: n) at now + duration(\"48h\")\n"
                                 "}\n"
                                 "on ring(n: int) signed by clock dated add_days(day(now, \"UTC\"),"
                                 " 1 / n) { }\n");
    struct counting c;
    struct arena a;
    (void)state;
    begin(&c);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    const char *end = run(&c, &law, "go", "{\"n\":0}", &a);
    assert_non_null(strstr(end, "\"now\":\"2026-07-01T10:20:30Z\""));
    assert_non_null(strstr(end, "\"kind\":\"divide\""));
    arena_done(&a);
    memory_done(&c.state);
    law_done(&law);
}

static void refused(const char *text, const char *why)
{
    struct rules_registry *registry = rules_registry_default();
    struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    assert_true(failed(rules_compile(&env, bytes_text(text), &program, &diag)));
    if (strstr(diag.message, why) == NULL) {
        fail_msg("%s", diag.message);
    }
    rules_registry_free(registry);
}

/* 3000 long keys take more than their rows and sums do. */
static void memory_counts_what_is_in_keys(void **state)
{
    (void)state;
    refused("rules 1 contract t.t version 1 effective 2026-01-01\n"
            "party boss = \"boss\"\n"
            "on go(long: string(4096), ns: list<int, max 9000>) signed by boss\n"
            "    dated day(now, \"UTC\") {\n"
            "  tally seen [k: string(4096), n: int]: int\n"
            "  for n in ns { add 1 to seen[long, n] }\n"
            "}\n",
            "bytes of memory");
}

static void tests_are_bounded_like_events(void **state)
{
    static const char text[] =
        "rules 1 contract t.t version 1 effective 2026-01-01\n"
        "party boss = \"boss\"\n"
        "on go(n: int) signed by boss dated day(now, \"UTC\") {\n"
        "  clause 1 \"x\"\n  require n > 0\n"
        "}\n"
        "test \"a\" { when go(n: 1) by \"boss\"\n when go(n: 2) by \"boss\" }\n";
    struct law law = law_compile(text);
    struct rules_test_result r;
    int64_t steps = 1100;
    (void)state;
    rules_test_run(law.program, 0, &steps, &r);
    assert_false(r.passed);
    assert_non_null(strstr(r.message, "100 million steps"));
    steps = 3000;
    rules_test_run(law.program, 0, &steps, &r);
    assert_true(r.passed);
    assert_true(steps < 1000);
    law_done(&law);
    char deep[2048] = "rules 1 contract t.t version 1 effective 2026-01-01\n"
                      "test \"a\" { then ";
    for (int i = 0; i < 9; i++) {
        char list[64];
        (void)snprintf(list, sizeof list, "[1,2,3,4,5,6,7,8].all(x%d, ", i);
        (void)strcat(deep, list);
    }
    (void)strcat(deep, "true)))))))))\n}\n");
    refused(deep, "this step may need");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_that_are_gone_are_passed_once),
        cmocka_unit_test(a_scan_ends_at_what_a_version_allows),
        cmocka_unit_test(a_fault_in_a_timers_date_is_the_events),
        cmocka_unit_test(memory_counts_what_is_in_keys),
        cmocka_unit_test(tests_are_bounded_like_events),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
