/* Who sees what of a contract, by its text. */
#include "helper.h"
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
    assert_named(law.program, s.table_bears, s.family_bears, "agreed claim purse ");
    arena_done(&a);
    law_done(&law);
    (void)state;
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_need_to_know)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
