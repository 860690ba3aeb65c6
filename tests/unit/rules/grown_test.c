/* What the language gained at level 2, and that level 1 knows none of it. */
#include <time.h>

#include "helper.h"
#include "rules/access/rights.h"
#include "rules/model/civil.h"

#define HEAD                                                                                       \
    "rules 1 contract t.t version 1 effective 2026-01-01\n"                                        \
    "measure EUR to 0.01 measure h to 0.25 party office = \"office\" party city = \"city\"\n"
#define DATED " signed by office dated day(now, \"UTC\") "

/* The message, or "" if it compiles. */
static const char *said_at(uint32_t level, const char *text, struct rules_diag *diag)
{
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, level};
    struct rules_program *program = NULL;
    const bool good = !failed(rules_compile(&env, bytes_text(text), &program, diag));
    rules_program_free(program);
    rules_registry_free(registry);
    return good ? "" : diag->message;
}

static void assert_tests_pass(const char *text)
{
    struct law law = law_compile(text);
    int64_t steps = RULES_TESTS_STEPS_MAX;
    assert_true(rules_program_facts(law.program)->test_count > 0);
    for (size_t i = 0; i < rules_program_facts(law.program)->test_count; i++) {
        struct rules_test_result r;
        rules_test_run(law.program, i, &steps, &r);
        if (!r.passed) {
            fail_msg("line %u: %s", r.line, r.message);
        }
    }
    law_done(&law);
}

/* The result line of the event `go` holds these words. */
static void assert_result(uint32_t level, const char *text, const char *args, const char *words)
{
    struct rules_registry *registry = rules_registry_default();
    const struct rules_env env = {registry, sha256, level};
    struct rules_program *program = NULL;
    struct rules_diag diag;
    if (failed(rules_compile(&env, bytes_text(text), &program, &diag))) {
        fail_msg("%u:%u: %s", diag.line, diag.column, diag.message);
    }
    struct rules_run *run = rules_run_new(program);
    struct buf out;
    char line[400];
    buf_init(&out, 1 << 16);
    (void)snprintf(line, sizeof line,
                   "{\"event\":\"go\",\"by\":[\"office\"],\"now\":\"2026-06-01T10:00:00Z\","
                   "\"args\":%s}",
                   args);
    if (strstr(law_line(run, line, &out), words) == NULL) {
        fail_msg("no %s in %s", words, (const char *)out.data);
    }
    buf_done(&out);
    rules_run_free(run);
    rules_program_free(program);
    rules_registry_free(registry);
}

static void test_level_1_refuses_in_its_own_words(void **state)
{
    static const char *const CASES[][2] = {
        {HEAD "define one(): int = 1",
         "a declaration is expected here: measure, party, term, record, table, uses, account, on, "
         "test"},
        {HEAD "parameter fee: int = 1",
         "a declaration is expected here: measure, party, term, record, table, uses, account, on, "
         "test"},
        {HEAD "table last { no: int }", "'[' is expected here, before the keys"},
        {HEAD "term most: EUR = 1 EUR account a: EUR overdraft most",
         "an amount or 'unlimited' is expected here"},
        {HEAD "table t [k: int] max 5 { n: int } on go()" DATED "{ for r in t { } }",
         "'t' is a table; write the keys of a row: t[…]"},
        {HEAD "term a: int = max([1])",
         "max compares numbers of one dimension, dates, timestamps or durations, not "
         "(list<int, max 1>)"},
        {HEAD "term a: int = [1].sort(x, x)[0]", "there is no 'x' here"},
        {HEAD "term a: int = weekday(date(\"2026-01-01\"))", "there is no function 'weekday' here"},
        {HEAD "term a: date = day(timestamp(1800000000), \"Europe/Vienna\")",
         "\"Europe/Vienna\" is not a zone; these are: UTC, +hh:mm, -hh:mm, Europe/Paris, "
         "Amsterdam, Brussels, Berlin, Madrid, Rome"},
        {HEAD "test \"t\" from 2020-01-01 { }",
         "'{' is expected here, before the steps of the test"},
        {HEAD "test \"t\" { then year(effective) == 2026 }",
         "'effective' is a word of the language; a value is expected here"},
        {HEAD "term a: h = 30.0 min",
         "the point is a decimal sign, and h is not measured so finely: leave out the last zero, "
         "or the point"},
    };
    struct rules_diag diag;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_string_equal(said_at(1, CASES[i][0], &diag), CASES[i][1]);
        assert_string_equal(said_at(2, CASES[i][0], &diag), "");
    }
    assert_non_null(strstr(said_at(2, HEAD "term a: EUR = 1.000 EUR", &diag), "decimal sign"));
}

static void test_new_words_stay_names(void **state)
{
    assert_tests_pass(HEAD "term define: int = 1 table parameter [weekday: int] { sort: int }\n"
                           "on go()" DATED "{ set parameter[define] = { sort: 2 } }\n"
                           "test \"t\" { when go() by \"office\" then parameter[1].sort == 2 }");
}

static void test_what_level_1_decided_stays(void **state)
{
    static const char TEXT[] = HEAD "on go(s: string)" DATED "{ let b = bool(s) }";
    assert_result(1, TEXT, "{\"s\":\"T\"}", "\"let\",\"b\",true");
    assert_result(1, TEXT, "{\"s\":\"F\"}", "\"let\",\"b\",false");
    assert_result(2, TEXT, "{\"s\":\"T\"}", "\"kind\":\"form\"");
    assert_result(2, TEXT, "{\"s\":\"F\"}", "\"kind\":\"form\"");
    assert_result(2, TEXT, "{\"s\":\"f\"}", "\"let\",\"b\",false");
    assert_result(1, TEXT, "{\"s\":\"t\",\"b\\u0000c\":1}", "\"why\":\"args.b\",");
    assert_result(2, TEXT, "{\"s\":\"t\",\"b\\u0000c\":1}",
                  "\"why\":\"args.b\\u0000c: not declared\",");
}

static void test_a_remainder_is_not_lost_unseen(void **state)
{
    static const char ROUNDED[] = HEAD "term a: int = round(7 / 2, int, up)";
    struct rules_diag diag;
    assert_string_equal(said_at(1, ROUNDED, &diag), "");
    assert_non_null(strstr(said_at(2, ROUNDED, &diag), "round(7 * 100 pct / 2, int, up)"));
    assert_tests_pass(HEAD "test \"t\" { then round(7 * 100 pct / 2, int, up) == 4 }");
}

static void test_the_name_of_an_event_is_told_whole(void **state)
{
    struct law law = law_compile(HEAD);
    struct rules_run *run = rules_run_new(law.program);
    struct buf out;
    buf_init(&out, 1 << 16);
    assert_non_null(
        strstr(law_line(run, "{\"event\":\"a\\u0000b\",\"now\":\"2026-06-01T10:00:00Z\"}", &out),
               "event: 'a\\u0000b' is not declared"));
    buf_done(&out);
    rules_run_free(run);
    law_done(&law);
}

/* Each by the table of 12.1; `dated` is 4 steps, the statement 1. */
static void test_costs(void **state)
{
#define GO(declarations, body) HEAD declarations " on go(l: list<int, max 8>)" DATED "{" body "}"
    static const char *const CASES[][2] = {
        {GO("", "let a = 1"), "\"spent\":6}"},
        {GO("define f(x: int): int = x + x", "let a = f(1)"), "\"spent\":10}"},
        {GO("parameter p: int = 1", "let a = p"), "\"spent\":56}"},
        {GO("table last { no: int }", "let a = last.no"), "\"spent\":57}"},
        {GO("", "let a = max(l)"), "\"spent\":10}"},
        {GO("", "let a = l.sort(x, x)"), "\"spent\":43}"},
        {GO("", "let a = l.sort(x, \"sixteen bytes ...\")"), "\"spent\":73}"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_result(2, CASES[i][0], "{\"l\":[3,1,2]}", CASES[i][1]);
    }
    assert_result(2, GO("", "let a = min(l)"), "{\"l\":[]}", "\"kind\":\"item\"");
    assert_result(2, GO("parameter p: int = 1", "set p = 2 from date(\"2026-05-31\")"),
                  "{\"l\":[]}", "\"kind\":\"range\"");
    assert_result(2, GO("parameter p: int = 1", "set p = 2 from date(\"2026-06-01\")"),
                  "{\"l\":[]}", "[[\"put\",3,\"p\",[\"2026-06-01\"],{\"value\":2}]]");
    assert_result(2, GO("table last { no: int }", "set last.no = 0"), "{\"l\":[]}",
                  "\"effects\":[],");
#undef GO
}

static void test_definitions(void **state)
{
    assert_tests_pass(
        HEAD "table t [k: int] { note?: int }\n"
             "define minus(a: int, b: int): int = a - b\n"
             "define swapped(a: int, b: int): int = minus(b, a)\n"
             "define note(k: int): int = k in t && has(t[k].note) ? t[k].note : 0\n"
             "define total(l: list<int, max 3>): int = l.sum(x, minus(x, 1))\n"
             "define today(): date = day(now, \"UTC\")\n"
             "term ten: int = minus(11, 1)\n"
             "on later(n: int) signed by clock dated add_days(today(), minus(n, 1)) {\n"
             "  set t[0] = { note: year(today()) } }\n"
             "on go() signed by office dated today() {\n"
             "  schedule later(n: ten) at now + duration(\"1h\") }\n"
             "test \"t\" { given t[1] = { note: 7 }\n"
             "  then minus(minus(9, 1), minus(5, 2)) == 5 && [4].all(a, swapped(a, 1) == -3)\n"
             "  then note(1) == 7 && note(2) == 0 && [5].all(x, total([x, 2]) == 5)\n"
             "  when go() by \"office\" wait now + duration(\"1h\") then note(0) == 2026 }");
}

/* Sixteen lines that would be 32,768 uses: refused, and soon. */
static void test_definitions_cannot_multiply(void **state)
{
    struct buf text;
    struct rules_diag diag;
    buf_init(&text, 1 << 16);
    buf_put_text(&text, HEAD "define f0(): int = 1\n");
    for (int i = 1; i <= 15; i++) {
        buf_printf(&text, "define f%d(): int = true ? f%d() : f%d()\n", i, i - 1, i - 1);
    }
    buf_put_u8(&text, 0);
    assert_non_null(strstr(said_at(2, (const char *)text.data, &diag), "written out"));
    buf_done(&text);
}

static void test_rights_look_through_definitions(void **state)
{
#define ANYONE(declarations, body)                                                                 \
    HEAD "account a [who: party]: EUR table t [who: party] { n: int }" declarations                \
         " on go(other: party) signed by anyone as me dated day(now, \"UTC\") { clause 1 "         \
         "\"c\" " body "}"
    static const char *const CASES[][2] = {
        {ANYONE("define ok(p: party): bool = p in t", "require ok(me) remove t[me]"), ""},
        {ANYONE("define ok(p: party): bool = true", "require ok(me) remove t[me]"), "anyone may"},
        {ANYONE("define ok(p: party): bool = p != city", "require ok(me) remove t[me]"),
         "anyone may"},
        {ANYONE("define same(p: party): party = p",
                "require me in t retire 1 EUR from a[same(other)]"),
         "'other' comes from the input"},
        {ANYONE("parameter p: int = 1 table u [k: int] { note?: int }",
                "require me in t && has(u[p].note) set p = 2 from day(now, \"UTC\") "
                "let x = u[p].note"),
         "'note' may be absent"},
    };
    struct rules_diag diag;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        const char *said = said_at(2, CASES[i][0], &diag);
        if (strncmp(said, CASES[i][1], strlen(CASES[i][1])) != 0 || !*said != !*CASES[i][1]) {
            fail_msg("case %zu: %s", i, said);
        }
    }
    struct law law = law_compile(
        ANYONE("parameter most: int = 1 define ok(p: party): bool = p == city && t[p].n < most",
               "require ok(me)"));
    struct arena a;
    arena_init(&a, 1 << 16);
    const struct rules_rights rights = rules_rights_of(law.program, &a);
    assert_false(rights.viewers[0].tables[0] || rights.viewers[0].tables[1]);
    assert_true(rights.viewers[1].tables[0] && rights.viewers[1].tables[1]);
    arena_done(&a);
    law_done(&law);
#undef ANYONE
}

static void test_parameters_and_limits(void **state)
{
    assert_tests_pass(
        HEAD "parameter most: EUR = 5 EUR, 9 EUR from 2026-06-01\n"
             "account a: EUR overdraft most\n"
             "on fix(x: EUR, d: date)" DATED "{ set most = x from d }\n"
             "on take(x: EUR, d: date) signed by office dated d { retire x from a }\n"
             "test \"the later date wins, and an event on the text's own date\" {\n"
             "  when fix(x: 7 EUR, d: date(\"2026-03-01\")) by \"office\"\n"
             "  then most[date(\"2026-02-28\")] == 5 EUR && most[date(\"2026-05-31\")] == 7 EUR\n"
             "  then most[date(\"2026-06-01\")] == 9 EUR\n"
             "  when fix(x: 1 EUR, d: date(\"2026-06-01\")) by \"office\"\n"
             "  then most[date(\"2026-06-01\")] == 1 EUR\n"
             "  when take(x: 5.01 EUR, d: date(\"2026-02-28\")) by \"office\"\n"
             "    rejected by clause 0.4\n"
             "  when take(x: 7 EUR, d: date(\"2026-03-01\")) by \"office\"\n"
             "  when take(x: 0.01 EUR, d: date(\"2026-03-01\")) by \"office\"\n"
             "    rejected by clause 0.4 }");
}

#define ADD "table t [k: int] max 2 { n: int } on put(k: int)" DATED "{ set t[k] = { n: k } }\n"
#define THREE                                                                                      \
    "when put(k: 3) by \"office\" when put(k: 1) by \"office\" when put(k: 2) by \"office\" "

static void test_max_bounds_a_table_that_is_walked(void **state)
{
    assert_tests_pass(HEAD ADD "test \"not walked: as at level 1\" {" THREE "}");
    assert_tests_pass(HEAD ADD "on drop()" DATED "{ remove t[1] let rest = size(t) }\n"
                               "test \"walked\" {" THREE "rejected by clause 0.5\n"
                               "  then t.map(r, r.k) == [1, 3] when put(k: 3) by \"office\"\n"
                               "  when drop() by \"office\" when put(k: 2) by \"office\"\n"
                               "  then t.map(r, r.k) == [2, 3] }");
}

static void test_sort_is_stable(void **state)
{
    assert_tests_pass(HEAD "test \"t\" { then [].sort(x, x) == []\n"
                           "  then [31, 12, 33, 14, 35, 16, 21].sort(x, x / 10)\n"
                           "    == [12, 14, 16, 21, 31, 33, 35]\n"
                           "  then [\"b\", \"ab\", \"a\"].sort(x, x) == [\"a\", \"ab\", \"b\"] }");
}

static void test_a_test_has_its_own_first_day(void **state)
{
    assert_tests_pass(HEAD "table last { on_day?: date }\n"
                           "on later() signed by clock { set last.on_day = day(now, \"UTC\") }\n"
                           "on go(d: date) signed by office dated d {\n"
                           "  schedule later() at now + duration(\"24h\") }\n"
                           "test \"earlier\" from 2020-02-28 {\n"
                           "  then now == timestamp(\"2020-02-28T12:00:00Z\")\n"
                           "  when go(d: add_days(effective, -1)) by \"office\"\n"
                           "    rejected by clause 0.3\n"
                           "  when go(d: effective) by \"office\" wait now + duration(\"24h\")\n"
                           "  then last.on_day == date(\"2020-02-29\") }\n"
                           "test \"its own\" { then effective == date(\"2026-01-01\") }");
}

/* Against the machine's time zone database, at each hour around the changes of 1997 to 2037. */
static void assert_zone(const char *name)
{
    struct civil_zone zone;
    assert_int_equal(civil_zone_parse(bytes_text(name), &zone), NUM_OK);
    assert_int_equal(setenv("TZ", name, 1), 0);
    tzset();
    for (time_t t = 852163200; t < 2145830400; t += 3600) {
        struct tm local;
        int32_t offset = 0;
        assert_non_null(localtime_r(&t, &local));
        assert_int_equal(civil_zone_offset(zone, t, &offset), NUM_OK);
        if (offset != local.tm_gmtoff) {
            fail_msg("%s at %lld: %d, not %ld", name, (long long)t, offset, local.tm_gmtoff);
        }
        t += local.tm_wday == 1 ? 5 * 86400 : 0;
        t += local.tm_mon != 2 && local.tm_mon != 9 ? 10 * 86400 : 0;
    }
}

static void test_zones_agree_with_tzdata(void **state)
{
    char line[400];
    char name[64];
    struct civil_zone zone;
    int known = 0;
    FILE *list = fopen("/usr/share/zoneinfo/zone.tab", "r");
    if (list == NULL) {
        puts("SKIP: no time zone database");
        skip();
    }
    while (fgets(line, sizeof line, list) != NULL) {
        if (line[0] != '#' && sscanf(line, "%*s %*s %63s", name) == 1 &&
            civil_zone_parse(bytes_text(name), &zone) == NUM_OK &&
            civil_zone_level(bytes_text(name)) <= 2) {
            assert_zone(name);
            known++;
        }
    }
    assert_int_equal(fclose(list), 0);
    assert_int_equal(known, 44);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_level_1_refuses_in_its_own_words),
        cmocka_unit_test(test_new_words_stay_names),
        cmocka_unit_test(test_what_level_1_decided_stays),
        cmocka_unit_test(test_a_remainder_is_not_lost_unseen),
        cmocka_unit_test(test_the_name_of_an_event_is_told_whole),
        cmocka_unit_test(test_costs),
        cmocka_unit_test(test_definitions),
        cmocka_unit_test(test_definitions_cannot_multiply),
        cmocka_unit_test(test_rights_look_through_definitions),
        cmocka_unit_test(test_parameters_and_limits),
        cmocka_unit_test(test_max_bounds_a_table_that_is_walked),
        cmocka_unit_test(test_sort_is_stable),
        cmocka_unit_test(test_a_test_has_its_own_first_day),
        cmocka_unit_test(test_zones_agree_with_tzdata),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
