/* Which lines of a trace remain when an input is hidden. */
#include "helper.h"
#include "rules/access/trace_filter.h"

static const char HEAD[] =
    "rules 1 contract t.t version 1 effective 2026-01-01 measure EUR to 0.01 party lea = \"lea\" "
    "table secret [k: int] { v: int } table own [k: int] { v: int } "
    "account vault: EUR overdraft unlimited account purse: EUR overdraft unlimited "
    "define twice(n: int): int = 2 * n define drawn(n: int): bool = n in secret "
    "on go(open: int, closed: int) signed by anyone as who dated date(\"2026-01-01\") { "
    "clause 1 \"x\" require who == lea else \"no\"\n";

struct filtering {
    const struct rules_program *program;
    struct buf trace;
};

static void filter(void *to, const struct rules_event *event, const struct rules_out *out)
{
    struct filtering *f = to;
    struct rules_secrets secrets = {(bool[]){true, false}, (bool[]){true, false},
                                    (bool[]){false, true}, true};
    assert_false(rules_trace_filter(f->program, event->name, out->trace, &secrets, &f->trace));
}

/* The statements begin in line 2. */
static void assert_trace(const char *statements, const char *expected)
{
    char text[2048];
    struct buf out;
    snprintf(text, sizeof text, "%s%s }", HEAD, statements);
    struct law law = law_compile(text);
    struct filtering f = {.program = law.program};
    struct rules_run *run = rules_run_new(law.program);
    buf_init(&out, 1 << 20);
    buf_init(&f.trace, 1 << 20);
    rules_run_watch(run, &f, filter);
    law_line(run,
             "{\"event\":\"go\",\"by\":[\"lea\"],\"now\":\"2026-01-01T12:00:00Z\","
             "\"args\":{\"open\":7,\"closed\":99}}",
             &out);
    for (size_t i = 0; i < f.trace.size; i++) {
        f.trace.data[i] = f.trace.data[i] == '"' ? '\'' : f.trace.data[i];
    }
    buf_put_u8(&f.trace, 0);
    assert_string_equal((const char *)f.trace.data, expected);
    buf_done(&f.trace);
    buf_done(&out);
    rules_run_free(run);
    law_done(&law);
}

static void hidden_inputs_hide_what_is_computed_from_them(void **state)
{
    static const char *const HIDDEN[] = {
        "closed",   "who",           "has(secret[1])",     "balance(vault)",
        "drawn(1)", "twice(closed)", "[closed].sum(i, i)", "[1].exists(i, i in secret)",
    };
    for (size_t i = 0; i < sizeof HIDDEN / sizeof *HIDDEN; i++) {
        char text[256];
        snprintf(text, sizeof text, "let a = %s\n let b = a\n let c = twice(open)", HIDDEN[i]);
        assert_trace(text, "[['1',4,'let','c',14]]");
    }
}

static void a_hidden_condition_hides_both_branches_and_their_writes(void **state)
{
    assert_trace("let a = 1 in own\n if closed > 5 {\n let b = 1\n } else {\n"
                 "set own[1] = { v: 1 } }\n let c = 1 in own",
                 "[['1',2,'let','a',false]]");
}

static void secrets_spread_through_accounts_tallies_and_loops(void **state)
{
    assert_trace("issue closed * 1 EUR into purse\n let a = balance(purse)", "[]");
    assert_trace("tally t[k: int]: int\n add closed to t[1]\n let a = t[1]", "[]");
    assert_trace("for i in [1, 2] {\n let a = 1 in own ? own[1].v : 0\n"
                 "set own[1] = { v: closed } }",
                 "[['1',2,'for',2]]");
    assert_trace("apportion 9 EUR over [1, closed] as w by w giving g {\n let a = g }", "[]");
}

static void a_failed_requirement_keeps_only_readable_operands(void **state)
{
    assert_trace("require open > 0 && closed < 5 else \"no\"", "[['1',2,'require',false]]");
    assert_trace("let a = closed\n require open < 5 else \"no\"",
                 "[['1',3,'require',false,0,7,5]]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(hidden_inputs_hide_what_is_computed_from_them),
        cmocka_unit_test(a_hidden_condition_hides_both_branches_and_their_writes),
        cmocka_unit_test(secrets_spread_through_accounts_tallies_and_loops),
        cmocka_unit_test(a_failed_requirement_keeps_only_readable_operands),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
