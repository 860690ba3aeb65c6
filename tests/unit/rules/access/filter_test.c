/* What somebody sees of a contract's data. */
#include "helper.h"
#include "rules/access/filter.h"
#include "rules/access/owners_scan.h"
#include "rules/access/subjects.h"

static const char TEXT[] =
    "rules 1 contract t.t version 1 effective 2026-01-01 \"title\"\n"
    "measure EUR to 0.01\n"
    "party office = \"an.office\" party clerk = \"a.clerk\" party guest = \"a.guest\"\n"
    "record Share { who: party, part: int }\n"
    "table claim [no: int] { by: party, note: string(20) }\n"
    "table split [no: int] { among: list<Share, max 3> }\n"
    "table minute [no: int] { text: string(20) }\n"
    "account purse [who: party]: EUR overdraft unlimited\n"
    "account fund [name: string(20)]: EUR overdraft unlimited\n"
    "on pay(to_who: party, sum: EUR) signed by office dated day(now, \"UTC\") {\n"
    "  clause 1 \"The office pays\" require sum > 0 EUR else \"nothing\"\n"
    "  transfer sum from fund[\"all\"] to purse[to_who]\n"
    "}\n"
    "on note(no: int, text: string(20)) signed by clerk dated day(now, \"UTC\") {\n"
    "  clause 2 \"The clerk notes\" require no > 0 else \"no\"\n"
    "  set minute[no] = { text: text }\n"
    "}\n"
    "on file(no: int) signed by anyone as who dated day(now, \"UTC\") {\n"
    "  clause 3 \"The guest files\" require who == guest else \"no\"\n"
    "  set claim[no] = { by: who, note: \"\" }\n"
    "  set split[no] = { among: [Share { who: who, part: 1 }] }\n"
    "}\n";

struct asker {
    struct law law;
    struct arena arena;
    struct rules_rights rights;
    struct rules_permissions book;
    const char *granted; /* a place, or NULL */
    const char *self;    /* the only party of theirs */
    struct rules_reader who;
};

static bool owns(const void *ctx, struct bytes party)
{
    const struct asker *a = ctx;
    return bytes_equal(party, bytes_text(a->self));
}

static bool granted(const void *ctx, struct bytes place)
{
    const struct asker *a = ctx;
    return a->granted != NULL && bytes_equal(place, bytes_text(a->granted));
}

static int up(void **state)
{
    static struct asker a;
    a = (struct asker){.law = law_compile(TEXT), .who = {owns, granted, &a, NULL}};
    arena_init(&a.arena, RULES_RIGHTS_ARENA_MAX);
    a.rights = rules_rights_of(a.law.program, &a.arena);
    a.book = (struct rules_permissions){a.law.program, &a.rights, NULL};
    *state = &a;
    return 0;
}

static int down(void **state)
{
    struct asker *a = *state;
    arena_done(&a->arena);
    law_done(&a->law);
    return 0;
}

static void assert_effects(struct asker *a, const char *self, const char *expected)
{
    static const char EFFECTS[] =
        "[[\"transfer\",\"1\",12,\"fund\",[\"anna\"],\"purse\",[\"lea\"],\"1.00 EUR\"],"
        "[\"issue\",\"1\",13,\"purse\",[\"anna\"],\"2.00 EUR\"],"
        "[\"emit\",\"1\",14,\"letter\",{\"to\":\"lea\"}],"
        "[\"put\",20,\"claim\",[1],{\"by\":\"lea\",\"note\":\"anna ], \\\" [\"}],"
        "[\"put\",21,\"split\",[1],{\"among\":[{\"who\":\"anna\",\"part\":1}]}],"
        "[\"put\",22,\"minute\",[1],{\"text\":\"lea\"}],"
        "[\"del\",23,\"gone\",[\"lea\"]]]";
    struct buf seen;
    char kinds[100] = "";
    buf_init(&seen, sizeof EFFECTS);
    a->self = self;
    const size_t count = rules_filter_effects(&a->book, bytes_text(EFFECTS), &a->who, &seen);
    buf_put_u8(&seen, 0);
    size_t found = 0;
    for (const char *at = (char *)seen.data; (at = strstr(at, "EUR\"]")) != NULL; at++) {
        found++;
    }
    snprintf(kinds, sizeof kinds, "%zu: %zu postings%s%s%s", count, found,
             strstr((char *)seen.data, "\"claim\"") != NULL ? " claim" : "",
             strstr((char *)seen.data, "\"split\"") != NULL ? " split" : "",
             strstr((char *)seen.data, "\"minute\"") != NULL ? " minute" : "");
    assert_string_equal(kinds, expected);
    buf_done(&seen);
}

/* Words that are no party bear nobody: not in a text, nor in a key of texts. */
static void effects_are_shown_to_whom_they_bear(void **state)
{
    struct asker *a = *state;
    assert_effects(a, "lea", "2: 1 postings claim");
    assert_effects(a, "anna", "2: 1 postings split");
    assert_effects(a, "an.office", "2: 2 postings");
    assert_effects(a, "a.clerk", "1: 0 postings minute");
    assert_effects(a, "a.guest", "2: 0 postings claim split");
    assert_effects(a, "a.stranger", "0: 0 postings");
    a->granted = "minute";
    assert_effects(a, "a.stranger", "1: 0 postings minute");
}

static bool row_bears(struct asker *a, const char *table, const char *json)
{
    struct rules_item item = {.subject.name = bytes_text(table)};
    assert_true(rules_item_parse_row(bytes_text(json), &a->arena, &item));
    return rules_filter_owns(&a->book, &item, &a->who);
}

static void rows_are_shown_to_whom_they_bear(void **state)
{
    struct asker *a = *state;
    a->self = "lea";
    assert_true(row_bears(a, "claim", "{\"key\":[1],\"row\":{\"by\":\"lea\",\"note\":\"\"}}"));
    assert_false(row_bears(a, "claim", "{\"key\":[1],\"row\":{\"by\":\"anna\",\"note\":\"lea\"}}"));
    assert_true(row_bears(a, "split",
                          "{\"key\":[1],\"row\":{\"among\":[{\"who\":\"b\",\"part\":1},{\"who\":"
                          "\"lea\",\"part\":2}]}}"));
    assert_false(row_bears(a, "minute", "{\"key\":[1],\"row\":{\"text\":\"lea\"}}"));
}

static void accounts_are_shown_to_whom_they_bear(void **state)
{
    static const struct {
        const char *place, *self;
        bool bears;
    } CASES[] = {
        {"purse[lea]", "lea", true}, {"purse[lea]", "anna", false}, {"fund[lea]", "lea", false}};
    struct asker *a = *state;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct errtext why;
        struct buf key;
        size_t family = 0;
        buf_init(&key, 200);
        a->self = CASES[i].self;
        assert_false(failed(
            rules_account_key(a->law.program, bytes_text(CASES[i].place), &key, &family, &why)));
        const struct rules_item item = {.key = buf_bytes(&key)};
        assert_int_equal(rules_filter_owns(&a->book, &item, &a->who), CASES[i].bears);
        buf_done(&key);
    }
}

/* A whole decision is for who may make it, or sees all that it touches. */
static void decisions_are_for_who_makes_them(void **state)
{
    static const char *const SEES[] = {"an.office", "a.clerk", "a.guest"}; /* pay, note, file */
    struct asker *a = *state;
    for (size_t event = 0; event < 3; event++) {
        for (size_t k = 0; k < 3; k++) {
            a->self = SEES[k];
            assert_int_equal(rules_filter_allows_event(&a->book, event, &a->who), event == k);
        }
    }
}

static void a_registration_names_its_institution(void **state)
{
    const struct bytes effects = bytes_text("[[\"party_add\",\"2\",0,\"lea\",\"ville\",\"00\"]]");
    (void)state;
    assert_true(rules_filter_effect_names(effects, 4, bytes_text("ville")));
    assert_false(rules_filter_effect_names(effects, 4, bytes_text("lea")));
    assert_false(rules_filter_effect_names(effects, 9, bytes_text("ville")));
    assert_false(rules_filter_effect_names(bytes_text("[]"), 0, bytes_text("ville")));
}

static void collect(void *ctx, struct bytes party)
{
    buf_put_bytes(ctx, party);
    buf_put_text(ctx, " ");
}

/* Each text also cut off everywhere: the scan ends, and finds no more than in the whole. */
static void test_all_parties_that_are_borne(void **state)
{
    static const struct {
        size_t table; /* SIZE_MAX: effects */
        const char *json, *parties;
    } CASES[] = {
        {SIZE_MAX, "[[\"transfer\",\"1\",2,\"purse\",[\"a\"],\"purse\",[\"b\"],\"1.00 EUR\"]]",
         "a b "},
        {SIZE_MAX, "[[\"transfer\",\"1\",2,\"fund\",[\"x\\\"],\"],\"purse\",[\"b\"],\"1.00 EUR\"]]",
         "b "},
        {SIZE_MAX,
         "[[\"issue\",\"1\",2,\"purse\",[\"a\"],\"\"],[\"retire\",\"1\",2,\"purse\",[\"b\"],\"\"]]",
         "a b "},
        {SIZE_MAX,
         "[[\"emit\",\"1\",2,\"purse\",[\"x\"]],[\"put\",2,\"claim\",[1],{\"by\":\"a\"}]]", "a "},
        {SIZE_MAX, "[[\"put\",2,\"gone\",[\"x\"],{\"by\":\"x\"}],[\"del\",2,\"claim\",[1]]]", ""},
        {SIZE_MAX, "[]", ""},
        {0, "{\"key\":[1],\"row\":{\"note\":\"\\\"by\\\":\\\"x\\\\\",\"by\":\"a\"}}", "a "},
        {1, "{\"key\":[1],\"row\":{\"among\":[{\"who\":\"a\",\"part\":1},{\"who\":\"b\"}]}}",
         "a b "},
        {1, "{\"key\":[1],\"row\":{\"among\":[]}}", ""},
        {2, "{\"key\":[1],\"row\":{\"text\":\"x\"}}", ""},
    };
    const struct asker *a = *state;
    struct buf found;
    const struct rules_owners to = {collect, &found, NULL};
    buf_init(&found, 256);
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        for (size_t size = 0; size <= strlen(CASES[i].json); size++) {
            const struct bytes json = bytes_of(CASES[i].json, size);
            buf_clear(&found);
            if (CASES[i].table == SIZE_MAX) {
                rules_owners_scan_effects(a->law.program, NULL, json, &to);
            } else {
                rules_owners_scan_rows(a->law.program, CASES[i].table, &json, 1, &to);
            }
            assert_true(bytes_has_prefix(bytes_text(CASES[i].parties), buf_bytes(&found)));
        }
        assert_int_equal(found.size, strlen(CASES[i].parties));
    }
    buf_done(&found);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_all_parties_that_are_borne, up, down),
        cmocka_unit_test_setup_teardown(effects_are_shown_to_whom_they_bear, up, down),
        cmocka_unit_test_setup_teardown(rows_are_shown_to_whom_they_bear, up, down),
        cmocka_unit_test_setup_teardown(accounts_are_shown_to_whom_they_bear, up, down),
        cmocka_unit_test_setup_teardown(decisions_are_for_who_makes_them, up, down),
        cmocka_unit_test(a_registration_names_its_institution),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
