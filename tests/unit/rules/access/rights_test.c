/* Who sees what of a contract, by its text. */
#include "helper.h"
#include "rules/access/policy.h"
#include "rules/access/rights.h"

static const char TEXT[] =
    "rules 1 contract t.t version 1 effective 2026-01-01 \"title\"\n"
    "measure EUR to 0.01\n"
    "party office = \"an.office\" party clerk = \"a.clerk\" party guest = \"a.guest\"\n"
    "uses agreed [who: party] { until: date } from other.one\n"
    "table claim [no: int] { by: party, sum: EUR }\n"
    "table minute [no: int] { text: string(20) }\n"
    "table limit [since: date] { most: EUR }\n"
    "account purse [who: party]: EUR\n"
    "account fund: EUR overdraft unlimited\n"
    "on file(no: int, sum: EUR) signed by anyone as who dated day(now, \"UTC\") {\n"
    "  clause 1 \"The guest files\" require who == guest else \"not the guest\" set claim[no] = { "
    "by: who, sum: sum }\n"
    "}\n"
    "on pay(no: int) signed by office and clerk dated day(now, \"UTC\") {\n"
    "  clause 2 \"Both pay\" require has(agreed[claim[no].by]) else \"no\"\n"
    "  transfer claim[no].sum from fund to purse[claim[no].by]\n"
    "}\n"
    "on limit_it(most: EUR) signed by anyone as who dated day(now, \"UTC\") {\n"
    "  clause 4 \"The office, by whoever acts for it\" require who == office else \"not the "
    "office\"\n"
    "  set limit[day(now, \"UTC\")] = { most: most }\n"
    "}\n"
    "on note(no: int, text: string(20)) signed by clerk dated day(now, \"UTC\") {\n"
    "  clause 3 \"The clerk notes\" require limit[<= day(now, \"UTC\")].most > 0 EUR else \"no\"\n"
    "  set minute[no] = { text: text }\n"
    "}\n";

static void assert_named(const struct rules_program *p, const bool *tables, const bool *families,
                         const char *expected)
{
    const struct rules_facts *f = rules_program_facts(p);
    struct buf names;
    buf_init(&names, 1000);
    for (size_t i = 0; i < f->table_count; i++) {
        const struct bytes name = rules_program_table(p, i)->name;
        buf_printf(&names, tables[i] ? "%.*s " : "", (int)name.size, (const char *)name.data);
    }
    for (size_t i = 0; i < f->family_count; i++) {
        const struct bytes name = rules_program_family(p, i)->name;
        buf_printf(&names, families[i] ? "%.*s " : "", (int)name.size, (const char *)name.data);
    }
    assert_int_equal(names.size, strlen(expected));
    assert_memory_equal(names.data, expected, names.size);
    buf_done(&names);
}

/* What its events read or write, and nothing of another contract. */
static void test_need_to_know(void **state)
{
    static const char *const SEES[] = {
        "claim limit purse fund ",        /* the office */
        "claim minute limit purse fund ", /* the clerk */
        "claim ",                         /* the guest */
    };
    struct law law = law_compile(TEXT);
    struct arena a;
    arena_init(&a, 1 << 16);
    const struct rules_rights s = rules_rights_of(law.program, &a);
    assert_int_equal(s.viewer_count, 3);
    for (size_t i = 0; i < s.viewer_count; i++) {
        assert_named(law.program, s.viewers[i].tables, s.viewers[i].families, SEES[i]);
    }
    assert_true(bytes_equal(s.viewers[1].party, bytes_text("a.clerk")));
    assert_named(law.program, s.table_has_party, s.family_has_party, "agreed claim purse ");
    arena_done(&a);
    law_done(&law);
    (void)state;
}

#define ONLY "access 2 for version 1 only \"o\" on table claim, account purse "

static void test_policy_removes_data_and_its_events(void **state)
{
    static const struct {
        const char *policy;
        const char *office, *clerk; /* what each reads in full */
        bool office_reads_pay;
    } CASES[] = {
        {ONLY, "limit fund ", "minute limit fund ", false},
        {ONLY "allow \"a\" on table claim, account purse to office", "claim limit purse fund ",
         "minute limit fund ", true},
        {ONLY "allow \"a\" on table claim to everybody", "claim limit fund ",
         "claim minute limit fund ", false},
        {ONLY "allow \"a\" on table claim to office if this.no > 1", "limit fund ",
         "minute limit fund ", false},
        /* These do not compile. */
        {"// note\n" ONLY "\t", "", "", false},
        {"\xEF\xBB\xBF"
         "access // note\n 30 for version 1",
         "", "", false},
        {"// access 2\naccess 1 for version 9", "claim limit purse fund ",
         "claim minute limit purse fund ", true},
    };
    enum { EVENT_PAY = 1, EVENT_LIMIT_IT = 2 };
    struct law law = law_compile(TEXT);
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        const struct bytes source = bytes_text(CASES[i].policy);
        struct rules_policy *policy = NULL;
        struct rules_diag diag;
        struct arena a;
        arena_init(&a, 1 << 16);
        assert_int_equal(failed(rules_policy_compile(law.program, source, &policy, &diag)), i >= 4);
        const struct rules_rights s = rules_rights_under(law.program, source, policy, &a);
        assert_named(law.program, s.viewers[0].tables, s.viewers[0].families, CASES[i].office);
        assert_named(law.program, s.viewers[1].tables, s.viewers[1].families, CASES[i].clerk);
        assert_int_equal(s.viewers[0].events[EVENT_PAY], CASES[i].office_reads_pay);
        assert_int_equal(s.viewers[0].events[EVENT_LIMIT_IT], CASES[i].office[0] != '\0');
        assert_named(law.program, s.table_has_party, s.family_has_party,
                     rules_policy_language(source) >= RULES_POLICY_HIDING ? "agreed purse "
                                                                          : "agreed claim purse ");
        rules_policy_free(policy);
        arena_done(&a);
    }
    law_done(&law);
    (void)state;
}

static void test_secret_table_refers_to_nobody(void **state)
{
    enum { EVENT_PAY = 1, EVENT_LIMIT_IT = 2 };
    const struct bytes source = bytes_text("access 3 for version 1 secret \"s\" on table claim");
    struct law law = law_compile(TEXT);
    struct rules_policy *policy = NULL;
    struct rules_diag diag;
    struct arena a;
    arena_init(&a, 1 << 16);
    assert_false(failed(rules_policy_compile(law.program, source, &policy, &diag)));
    const struct rules_rights s = rules_rights_under(law.program, source, policy, &a);
    assert_named(law.program, s.table_has_party, s.family_has_party, "agreed purse ");
    assert_named(law.program, s.viewers[0].tables, s.viewers[0].families, "limit purse fund ");
    assert_true(s.event_secret[EVENT_PAY]);
    assert_false(s.event_secret[EVENT_LIMIT_IT]);
    rules_policy_free(policy);
    arena_done(&a);
    law_done(&law);
    (void)state;
}

/* Apply depends on these answers. */
static void test_source_names_secret_tables(void **state)
{
    static const struct {
        const char *source;
        bool hides;
    } CASES[] = {
        {"access 3 secret \"s\" on table t", true},
        {"access 3 secret 's' on table a, // b\n t", true},
        {"access 3 secret \"s\" on table a secret \"s\" on table b, table t ?", true},
        {"access 3 only r\"\\\" on table a secret \"\\\"\" on table t", true},
        {"access 2 secret \"s\" on table t", false},
        {"access 3 secret \"s\" on table tt, a allow \"a\" on table t", false},
        {"access 3 // secret \"s\" on table t", false},
        {"access 3 only 'secret \"s\" on table t'", false},
        {"access 3 only \"\"\" \" secret \"s\" on table t \"\"\"", false},
        {"access 3 only \"o\" on table secret, t", false},
        {"access 3 secret \"s\\", false},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        if (rules_policy_source_hides(bytes_text(CASES[i].source), bytes_text("t")) !=
            CASES[i].hides) {
            fail_msg("%s", CASES[i].source);
        }
    }
    (void)state;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_need_to_know),
        cmocka_unit_test(test_policy_removes_data_and_its_events),
        cmocka_unit_test(test_secret_table_refers_to_nobody),
        cmocka_unit_test(test_source_names_secret_tables),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
