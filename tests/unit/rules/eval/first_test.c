/* `first`: its results against a plain model, its work, and what it leaves unchanged. */
#include "../helper.h"
#include "../seed.h"
#include "rules/access/policy.h"
#include "rules/access/rights.h"
#include "rules/tools/lint.h"
#include "rules/tools/memory.h"

#define HEAD                                                                                       \
    "rules 1 contract t.t version 1 effective 2026-01-01 party boss = \"boss\"\n"                  \
    "table t [a: int, b: int] { v: int }\n"
#define DATED " signed by boss dated day(now, \"UTC\") "

/* A state in memory that counts the rows which its scans show. */
struct world {
    struct memory state; /* first, because its store's context points here */
    struct rules_store store;
    struct law law;
    struct arena arena;
    size_t scans, shown;
    void *to;
    bool (*on_row)(void *to, struct bytes key, struct bytes row);
};

static bool count_row(void *to, struct bytes key, struct bytes row)
{
    struct world *w = to;
    w->shown++;
    return w->on_row(w->to, key, row);
}

static void count_scan(void *ctx, struct bytes prefix, struct bytes from, void *to,
                       bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct world *w = ctx;
    assert_true(bytes_has_prefix(from, prefix));
    w->scans++;
    w->to = to;
    w->on_row = on_row;
    w->state.store.scan(&w->state, prefix, from, w, count_row);
}

static void world_begin(struct world *w, const char *text)
{
    *w = (struct world){.law = law_compile(text)};
    memory_init(&w->state);
    arena_init(&w->arena, RULES_APPLY_ARENA_MAX);
    w->store = w->state.store;
    w->store.scan = count_scan;
}

static void world_end(struct world *w)
{
    arena_done(&w->arena);
    memory_done(&w->state);
    law_done(&w->law);
}

/* The event must be accepted. Its result is valid until the next. */
static struct rules_out run(struct world *w, const char *event, struct bytes json)
{
    static const struct bytes BOSS = {(const uint8_t *)"boss", 4};
    struct buf args;
    struct errtext why;
    struct rules_out out;
    arena_reset(&w->arena);
    buf_init_in(&args, &w->arena, ARGS_BYTES_MAX);
    assert_false(
        failed(rules_args_from_json(w->law.program, bytes_text(event), json, &args, &why)));
    const struct rules_event ev = {.name = bytes_text(event),
                                   .signers = &BOSS,
                                   .signer_count = 1,
                                   .args = buf_bytes(&args),
                                   .now = {1782901230, 0}};
    w->scans = w->shown = 0;
    rules_apply(w->law.program, &ev, &w->store, &w->arena, &out);
    assert_int_equal(out.end, RULES_ACCEPTED);
    assert_true(out.spent <= rules_program_event_find(w->law.program, ev.name)->bound.steps);
    memory_apply(&w->state, &out, 1);
    return out;
}

/* ---- against a model ---- */

enum { SIDE = 6, PAGE = 4, OPERATIONS_MAX = 24, EVENTS = 3000 };
enum { SET, REMOVE, READ, ALL, ALL_AFTER, UNDER, UNDER_AFTER, KINDS };

/* Keys run from -3 to 2, so that some end in 0xFF. */
static const char PLAY[] = HEAD "record Op { kind: int, a: int, b: int, under: int, v: int }\n"
                                "on play(ops: list<Op, max 24>)" DATED "{ for o in ops {\n"
                                "  if o.kind == 0 { set t[o.a, o.b] = { v: o.v } }\n"
                                "  else if o.kind == 1 { remove t[o.a, o.b] }\n"
                                "  else if o.kind == 2 { let seen = has(t[o.a, <= o.b]) }\n"
                                "  else { emit page { v: (o.kind == 3 ? first(t, 4)\n"
                                "    : o.kind == 4 ? first(t, 4, after: t[o.a, o.b])\n"
                                "    : o.kind == 5 ? first(t[o.under], 4)\n"
                                "    : first(t[o.under], 4, after: t[o.a, o.b])).map(r, r.v) } }\n"
                                "} }";

struct operation {
    int kind, place, under;
};

/* rows[a * SIDE + b] is the row's value, which no other row has, or 0. */
static void put_model_page(const int rows[SIDE * SIDE], struct operation o, struct buf *out)
{
    const bool is_after = o.kind == ALL_AFTER || o.kind == UNDER_AFTER;
    int count = 0;
    buf_put_text(out, "{\"v\":[");
    for (int i = is_after ? o.place + 1 : 0; i < SIDE * SIDE && count < PAGE; i++) {
        if (rows[i] != 0 && (o.kind < UNDER || i / SIDE == o.under)) {
            buf_printf(out, "%s%d", count++ > 0 ? "," : "", rows[i]);
        }
    }
    buf_put_text(out, "]}");
}

static void play_event(struct world *w, struct seed *seed, int rows[SIDE * SIDE], int *serial)
{
    struct buf json;
    struct buf expected;
    struct buf found;
    buf_init(&json, 4096);
    buf_init(&expected, 4096);
    buf_init(&found, 4096);
    const int favourite = (int)seed_below(seed, 2); /* so that the table fills and empties */
    buf_put_text(&json, "{\"ops\":[");
    for (uint64_t left = 1 + seed_below(seed, OPERATIONS_MAX); left > 0; left--) {
        const struct operation o = {
            seed_below(seed, 2) == 0 ? favourite : (int)seed_below(seed, KINDS),
            (int)seed_below(seed, (uint64_t)SIDE * SIDE), (int)seed_below(seed, SIDE)};
        buf_printf(&json, "{\"kind\":%d,\"a\":%d,\"b\":%d,\"under\":%d,\"v\":%d}%s", o.kind,
                   o.place / SIDE - 3, o.place % SIDE - 3, o.under - 3, ++*serial,
                   left > 1 ? "," : "]}");
        if (o.kind == SET || o.kind == REMOVE) {
            rows[o.place] = o.kind == SET ? *serial : 0;
        } else if (o.kind != READ) {
            put_model_page(rows, o, &expected);
        }
    }
    const struct rules_out out = run(w, "play", buf_bytes(&json));
    for (size_t i = 0; i < out.emit_count; i++) {
        buf_put_bytes(&found, out.emits[i].json);
    }
    assert_string_equal(arena_text(&w->arena, buf_bytes(&found)),
                        arena_text(&w->arena, buf_bytes(&expected)));
    buf_done(&json);
    buf_done(&expected);
    buf_done(&found);
}

static void pages_match_a_model(void **state)
{
    struct seed seed = seed_start("pages_match_a_model");
    struct world w;
    int rows[SIDE * SIDE] = {0};
    int serial = 0;
    world_begin(&w, PLAY);
    for (int i = 0; i < EVENTS; i++) {
        play_event(&w, &seed, rows, &serial);
    }
    world_end(&w);
}

/* ---- work ---- */

enum { QUEUED = 1000 };

#define TEN "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]"
#define EACH(body) "{ for x in " TEN " { for y in " TEN " { for z in " TEN " { " body " } } } }\n"

static const char QUEUE[] =
    HEAD "on fill()" DATED EACH("set t[x, y * 10 + z] = { v: 1 }") "on drain()" DATED
        EACH("for r in first(t, 1) { remove t[r.a, r.b] }") "on backwards()" DATED EACH(
            "remove t[9 - x, 99 - y * 10 - z]\n"
            "for r in first(t, 1, after: t[9 - x, 98 - y * 10 - z]) { }") "on peek()" DATED
                                                                          "{ for r in first(t, 3) "
                                                                          "{ } }";

static void a_page_reads_only_its_rows(void **state)
{
    struct world w;
    world_begin(&w, QUEUE);
    (void)run(&w, "fill", bytes_text("{}"));
    const struct rules_out out = run(&w, "peek", bytes_text("{}"));
    assert_int_equal(w.shown, 3);
    assert_int_equal(out.spent, 4 + 1 + 1 + 3 * 50 + 3); /* dated, for, first, rows, turns */
    world_end(&w);
}

static void removed_rows_are_passed_once(void **state)
{
    static const char *const EVENTS_THAT_EMPTY[] = {"drain", "backwards"};
    struct world w;
    world_begin(&w, QUEUE);
    for (size_t i = 0; i < 2; i++) {
        (void)run(&w, "fill", bytes_text("{}"));
        assert_int_equal(run(&w, EVENTS_THAT_EMPTY[i], bytes_text("{}")).row_count, QUEUED);
        assert_in_range(w.shown, QUEUED, 2 * QUEUED);
        assert_in_range(w.scans, 1, 2 * QUEUED);
    }
    world_end(&w);
}

/* ---- the compiler ---- */

/* The message, or "" if it compiles. */
static const char *said_at(uint32_t level, const char *text, struct rules_diag *diag)
{
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, level};
    struct rules_program *program = NULL;
    const bool compiles = !failed(rules_compile(&env, bytes_text(text), &program, diag));
    rules_program_free(program);
    rules_registry_free(registry);
    return compiles ? "" : diag->message;
}

static void level_4_refuses_it_as_before(void **state)
{
    struct rules_diag diag;
    assert_string_equal(said_at(4, HEAD "define n(): int = size(first([1], 1))", &diag),
                        "there is no function 'first' here");
    assert_string_equal(
        said_at(4, HEAD "define n(): int = size(first(t, 1, after: t[1, 1]))", &diag),
        "',' is expected here, or the end of the list");
}

static void first_and_after_stay_free_as_names(void **state)
{
    static const char *const TEXTS[] = {
        HEAD "define first(after: int, b: int): int = after\n"
             "on go(after: bool)" DATED "{ let x = first(after ? 1 : 2, 3) }",
        HEAD "define first(): int = 1 on go()" DATED "{ let after = first() }",
        HEAD "table first [after: int] max 2 { first: int }\n"
             "on go(after: int)" DATED "{ let x = first[after].first + size(first) }",
    };
    struct rules_diag diag;
    for (size_t i = 0; i < sizeof TEXTS / sizeof *TEXTS; i++) {
        assert_string_equal(said_at(4, TEXTS[i], &diag), "");
        assert_string_equal(said_at(5, TEXTS[i], &diag), "");
    }
}

static const char KINDS_OF_USE[] =
    HEAD "party clerk = \"clerk\"\n"
         "define any(): bool = size(first(t, 1)) > 0\n"
         "define under(a: int): bool = size(first(t[a], 1)) > 0\n"
         "define indirect(): bool = any()\n"
         "on whole(b: bool)" DATED "{ if b { let x = indirect() } }\n"
         "on part(a: int) signed by clerk dated day(now, \"UTC\") { let x = under(a) }\n"
         "on guarded()" DATED "{ for r in first(first(t, 9).filter(x, x.v > 0), 2) {\n"
         "  let v = t[r.a, r.b].v } }\n"
         "on unguarded()" DATED "{ let p = first(t, 1, after: t[t[0, 0].v, 0]) }\n";

static void only_a_whole_table_marks_an_event(void **state)
{
    struct law law = law_compile(KINDS_OF_USE);
    assert_true(rules_program_event(law.program, 0)->pages_table);
    assert_false(rules_program_event(law.program, 1)->pages_table);
    law_done(&law);
}

static void a_signer_reads_the_table_as_after_a_scan(void **state)
{
    struct law law = law_compile(KINDS_OF_USE);
    struct arena arena;
    arena_init(&arena, 1 << 20);
    assert_true(rules_rights_of(law.program, &arena).viewers[1].tables[0]);
    arena_done(&arena);
    law_done(&law);
}

static void count_risk(void *to, const struct rules_lint_finding *risk)
{
    ++*(int *)to;
}

static void the_rows_of_a_page_are_guarded(void **state)
{
    struct law law = law_compile(KINDS_OF_USE);
    int guarded = 0;
    int unguarded = 0;
    rules_lint(law.program, 2, &guarded, count_risk);
    rules_lint(law.program, 3, &unguarded, count_risk);
    assert_int_equal(guarded, 0);
    assert_int_equal(unguarded, 1);
    law_done(&law);
}

static bool policy_compiles(const struct law *law, const char *condition)
{
    char text[200];
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    (void)snprintf(text, sizeof text, "access 1 for version 1 allow \"a\" on table t to boss if %s",
                   condition);
    const err e = rules_policy_compile(law->program, bytes_text(text), &policy, &diag);
    rules_policy_free(policy);
    return !failed(e);
}

static void a_policy_is_refused_only_if_it_uses_first(void **state)
{
    struct law law = law_compile(KINDS_OF_USE);
    assert_true(policy_compiles(&law, "this.v > 0"));
    assert_false(policy_compiles(&law, "indirect()"));
    assert_false(policy_compiles(&law, "size(first(t[1], 1)) > 0"));
    law_done(&law);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(pages_match_a_model),
        cmocka_unit_test(a_page_reads_only_its_rows),
        cmocka_unit_test(removed_rows_are_passed_once),
        cmocka_unit_test(level_4_refuses_it_as_before),
        cmocka_unit_test(first_and_after_stay_free_as_names),
        cmocka_unit_test(only_a_whole_table_marks_an_event),
        cmocka_unit_test(a_signer_reads_the_table_as_after_a_scan),
        cmocka_unit_test(the_rows_of_a_page_are_guarded),
        cmocka_unit_test(a_policy_is_refused_only_if_it_uses_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
