/* What a town hall reads of proposals, in each language word for word.
 *
 * usage: cli_words_test FOLDER [--write]    --write: proposal.LANG.golden are written again */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "cli/governance/backtest.h"
#include "cli/governance/proposal_diff.h"
#include "cli/governance/sentences.h"
#include "ledger/governance/govern_forms.h"
#include "ledger/state/settings.h"
#include "rules/rules.h"

#define HEAD "rules 1\ncontract tariff version %d effective 2026-01-01 replaces 1\n\"Tariff\"\n\n"
#define CLAUSE                                                                                     \
    "on pay(x: int) signed by p {\n  clause 4 \"Prices\"\n  require x > %d else \"no\"\n}\n"

enum { PAGE_MAX = 1 << 16, CLOSES = 1785605400 /* 2026-08-01T17:30:00Z */ };

static const char *const LANGUAGES[RULES_LANGUAGES] = {"en", "fr", "nl", "de"};
static const char *folder;

/* ---- proposals; that of a node is from a release that states no voting rule ---- */

#define NAME(text) {(const uint8_t *)(text), sizeof(text) - 1}
static struct vote_shown votes[] = {{NAME("energie"), VOTE_YES, 8},
                                    {NAME("sigra"), VOTE_ABSTAIN, 9},
                                    {NAME("social"), VOTE_NONE, 0},
                                    {NAME("ville"), VOTE_YES, 9}};

static void print_tariff(const struct reader *r)
{
    char before[512];
    char after[512];
    struct buf args;
    snprintf(before, sizeof before, HEAD CLAUSE, 1, 5);
    snprintf(after, sizeof after, HEAD CLAUSE "table t [a: int] { b: int }\n", 2, 7);
    buf_init(&args, 4096);
    rules_args_put_text(&args, "text", bytes_text(after));
    const struct proposal_shown p = {
        .number = 7,
        .state = PROPOSAL_STATE_OPEN,
        .institution = bytes_text("energie"),
        .action = bytes_text("contract_deploy"),
        .args = buf_bytes(&args),
        .note = bytes_text("Prices of 2027"),
        .closes_ns = CLOSES * NS_PER_S,
        .from_ns = (CLOSES + UINT64_C(86400)) * NS_PER_S,
        .needed = 3,
        .rule = {.needed = 3, .counted = 4, .earliest_ns = (CLOSES + UINT64_C(86400)) * NS_PER_S},
        .votes = votes,
        .vote_count = 4};
    struct proposal_diff d = {
        .json = json_pack("{s:i,s:o}", "replaces", 1, "parts",
                          proposal_diff_of_texts(bytes_text(before), bytes_text(after)))};
    struct trial_part parts[] = {{1200, -59, bytes_text("-0.59 EUR")}};
    struct trial_group groups[] = {
        {.family = bytes_text("wallet"),
         .institution = bytes_text("ville"),
         .accounts = 1234,
         .total = bytes_text("-1234567.50 EUR"),
         .has_losing = true,
         .losing = 1200,
         .parts = parts,
         .part_count = 1},
        {.family = bytes_text("meter"), .accounts = 12, .total = bytes_text("300.125 Wh")}};
    const struct trial_reply t = {
        .month = bytes_text("2026-03"), .groups = groups, .group_count = 2, .hidden = 4};
    proposal_print(&p, r);
    proposal_diff_print(&d, r);
    backtest_print(&t, bytes_text("1000.00 EUR"), r);
    backtest_print(&t, bytes_text(""), r);
    json_decref(d.json);
    buf_done(&args);
}

static void print_node(const struct reader *r)
{
    struct buf args;
    buf_init(&args, 4096);
    rules_args_put_int(&args, "node", 4);
    const struct proposal_shown p = {.number = 8,
                                     .state = PROPOSAL_STATE_OPEN,
                                     .institution = bytes_text("ville"),
                                     .action = bytes_text("node_promote"),
                                     .args = buf_bytes(&args),
                                     .closes_ns = CLOSES * NS_PER_S,
                                     .needed = 2,
                                     .votes = votes,
                                     .vote_count = 1};
    struct proposal_diff d = {.json = json_pack("{s:{s:i,s:i},s:{s:i,s:i}}", "voters", "before", 3,
                                                "after", 5, "failures_survived", "before", 1,
                                                "after", 2),
                              .before = {.wish = NODE_WISH_STANDBY,
                                         .name = bytes_text("ville2"),
                                         .institution = bytes_text("ville"),
                                         .peer_address = bytes_text("10.0.0.9:7102"),
                                         .client_address = bytes_text("10.0.0.9:7101")},
                              .next_key = true};
    d.after = d.before;
    d.after.wish = NODE_WISH_VOTER;
    proposal_print(&p, r);
    proposal_diff_print(&d, r);
    json_decref(d.json);
    buf_done(&args);
}

static void print_retention(const struct reader *r)
{
    struct buf args;
    buf_init(&args, 4096);
    rules_args_put_text(&args, "name", bytes_text("history_days"));
    rules_args_put_text(&args, "value", bytes_text("3660"));
    const struct proposal_shown p = {
        .number = 10,
        .state = PROPOSAL_STATE_OPEN,
        .institution = bytes_text("ville"),
        .action = bytes_text("setting_change"),
        .args = buf_bytes(&args),
        .closes_ns = CLOSES * NS_PER_S,
        .needed = 3,
        .rule = {.needed = 3, .counted = 4, .any_veto = true, .earliest_ns = CLOSES * NS_PER_S},
        .current_value = bytes_text("0")};
    proposal_print(&p, r);
    buf_done(&args);
}

static void print_others(const struct reader *r)
{
    struct buf args;
    buf_init(&args, 4096);
    rules_args_put_text(&args, "institution", bytes_text("social"));
    struct proposal_shown p = {.number = 9,
                               .state = PROPOSAL_STATE_OPEN,
                               .institution = bytes_text("ville"),
                               .action = bytes_text("keys_restore"),
                               .args = buf_bytes(&args),
                               .rule = {.needed = 2,
                                        .counted = 4,
                                        .veto = bytes_text("social"),
                                        .earliest_ns = CLOSES * NS_PER_S},
                               .closes_ns = CLOSES * NS_PER_S,
                               .needed = 2,
                               .votes = votes,
                               .vote_count = 4};
    const struct proposal_diff same = {.json = json_pack("{s:i,s:[]}", "replaces", 1, "parts")};
    const struct proposal_diff first = {
        .json = json_pack("{s:n,s:[{s:s}]}", "replaces", "parts", "part", "clause 1 \"Who\"")};
    proposal_print(&p, r);
    proposal_diff_print(&same, r);
    proposal_diff_print(&first, r);
    json_decref(same.json);
    json_decref(first.json);
    p.clause = bytes_text("0.3");
    p.why = bytes_text("version 2 takes effect on 2026-08-01");
    p.ended_height = 12345;
    p.ended_ns = CLOSES * NS_PER_S;
    for (p.state = PROPOSAL_STATE_AGREED; p.state <= PROPOSAL_STATE_WITHDRAWN; p.state++) {
        p.vote_count = p.state == PROPOSAL_STATE_FAILED ? 4 : 0;
        p.vetoed = p.state == PROPOSAL_STATE_REFUSED;
        proposal_print(&p, r);
    }
    buf_done(&args);
}

/* ---- what was printed ---- */

static void print_page(enum rules_language language, char *ret)
{
    struct arena arena;
    const struct reader r = {language, &arena};
    FILE *file = tmpfile();
    const int before = dup(STDOUT_FILENO);
    assert_non_null(file);
    (void)fflush(stdout);
    dup2(fileno(file), STDOUT_FILENO);
    arena_init(&arena, 1 << 20);
    print_tariff(&r);
    putchar('\n');
    print_node(&r);
    putchar('\n');
    print_retention(&r);
    putchar('\n');
    print_others(&r);
    arena_done(&arena);
    (void)fflush(stdout);
    dup2(before, STDOUT_FILENO);
    close(before);
    rewind(file);
    ret[fread(ret, 1, PAGE_MAX - 1, file)] = '\0';
    (void)fclose(file);
}

static FILE *golden(enum rules_language language, const char *mode)
{
    char path[4096];
    snprintf(path, sizeof path, "%s/proposal.%s.golden", folder, LANGUAGES[language]);
    FILE *file = fopen(path, mode);
    assert_non_null(file);
    return file;
}

static void is_told(enum rules_language language)
{
    char *have = mem_new(PAGE_MAX, 1);
    char *want = mem_new(PAGE_MAX, 1);
    FILE *file = golden(language, "rb");
    print_page(language, have);
    want[fread(want, 1, PAGE_MAX - 1, file)] = '\0';
    (void)fclose(file);
    assert_string_equal(have, want);
    free(have);
    free(want);
}

static void proposals_are_told_in_english(void **state)
{
    (void)state;
    is_told(RULES_ENGLISH);
}

static void proposals_are_told_in_french(void **state)
{
    (void)state;
    is_told(RULES_FRENCH);
}

static void proposals_are_told_in_dutch(void **state)
{
    (void)state;
    is_told(RULES_DUTCH);
}

static void proposals_are_told_in_german(void **state)
{
    (void)state;
    is_told(RULES_GERMAN);
}

/* ---- everything that institutions can vote on ---- */

static void assert_told(const struct proposal_shown *p, size_t sentences, const char *what)
{
    struct arena arena;
    arena_init(&arena, 1 << 20);
    for (int l = 0; l < RULES_LANGUAGES; l++) {
        const struct reader r = {(enum rules_language)l, &arena};
        if (sentences_title(p, &r) == NULL || sentences_change(p, &r).count != sentences) {
            fail_msg("%s lacks a sentence in pages/words/proposals.tsv (%s)", what, LANGUAGES[l]);
        }
    }
    arena_done(&arena);
}

static void every_action_has_its_sentences(void **state)
{
    size_t count = 0;
    const struct action_form *forms = deed_action_forms(&count);
    (void)state;
    for (const struct action_form *form = forms; form < forms + count; form++) {
        if (deed_is_voted_on(form, UINT32_MAX) && form->action != ACTION_SETTING_CHANGE) {
            assert_told(&(struct proposal_shown){.action = bytes_text(form->name)}, 1, form->name);
        }
    }
}

/* A value that is no quantity must be spelled out, never shown as the ledger writes it. */
static void assert_setting_told(const char *name, const char *value, bool is_special)
{
    struct buf args;
    struct arena arena;
    buf_init(&args, 256);
    arena_init(&arena, 1 << 20);
    rules_args_put_text(&args, "name", bytes_text(name));
    rules_args_put_text(&args, "value", bytes_text(value));
    const struct proposal_shown p = {.action = bytes_text("setting_change"),
                                     .args = buf_bytes(&args),
                                     .current_value = bytes_text(value)};
    assert_told(&p, 3, arena_printf(&arena, "%s=%s", name, value));
    const struct sentences told = sentences_change(&p, &(struct reader){RULES_FRENCH, &arena});
    for (size_t i = 0; i < 2; i++) {
        if ((strstr(told.list[i], value) == NULL) != is_special) {
            fail_msg("%s=%s is told as: %s", name, value, told.list[i]);
        }
    }
    arena_done(&arena);
    buf_done(&args);
}

static void every_setting_has_its_sentences(void **state)
{
    static const char *const SPECIAL[] = {"0",        "true",       "false",
                                          "majority", "two_thirds", "all_but_concerned"};
    (void)state;
    for (enum setting s = 0; s < SETTINGS_COUNT; s++) {
        bool has_words = false;
        for (size_t i = 0; s != SETTING_ZONE && i < sizeof SPECIAL / sizeof *SPECIAL; i++) {
            uint64_t number = 0;
            if (!failed(setting_read(s, bytes_text(SPECIAL[i]), &number, NULL))) {
                assert_setting_told(setting_name(s), SPECIAL[i], true);
                has_words = has_words || i > 0;
            }
        }
        if (!has_words) {
            assert_setting_told(setting_name(s), s == SETTING_ZONE ? "Europe/Paris" : "777", false);
        }
    }
    assert_setting_told("history_days", "00", true);
}

/* ---- the table, and who reads ---- */

/* Which of {1} to {5} a text has, each once. */
static unsigned places_of(const char *text)
{
    unsigned places = 0;
    while ((text = strchr(text, '{')) != NULL) {
        const unsigned place = 1U << (*++text - '0');
        assert_in_range(*text, '1', '5');
        assert_int_equal(places & place, 0);
        places |= place;
    }
    return places;
}

static void languages_say_the_same_facts(void **state)
{
    (void)state;
    for (enum word w = 0; w < WORD_COUNT; w++) {
        for (int l = 0; l < RULES_LANGUAGES; l++) {
            assert_int_equal(places_of(words_text((enum rules_language)l, w)),
                             places_of(words_text(RULES_ENGLISH, w)));
        }
    }
}

static enum rules_language language_by(const char *all, const char *messages, const char *lang)
{
    enum rules_language l;
    setenv("LC_ALL", all, 1);
    setenv("LC_MESSAGES", messages, 1);
    setenv("LANG", lang, 1);
    assert_true(reader_language(NULL, &l));
    return l;
}

static void the_reader_s_locale_says_the_language(void **state)
{
    enum rules_language l;
    (void)state;
    assert_int_equal(language_by("", "", "fr_BE.UTF-8"), RULES_FRENCH);
    assert_int_equal(language_by("", "nl_BE", "fr_BE.UTF-8"), RULES_DUTCH);
    assert_int_equal(language_by("de", "nl_BE", "fr_BE"), RULES_GERMAN);
    assert_int_equal(language_by("C.UTF-8", "nl_BE", "fr_BE"), RULES_ENGLISH);
    assert_int_equal(language_by("", "", "pt_PT.UTF-8"), RULES_ENGLISH);
    assert_int_equal(language_by("", "", ""), RULES_ENGLISH);
    assert_true(reader_language("nl", &l));
    assert_int_equal(l, RULES_DUTCH);
    assert_false(reader_language("nl_BE", &l));
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(proposals_are_told_in_english),
        cmocka_unit_test(proposals_are_told_in_french),
        cmocka_unit_test(proposals_are_told_in_dutch),
        cmocka_unit_test(proposals_are_told_in_german),
        cmocka_unit_test(every_action_has_its_sentences),
        cmocka_unit_test(every_setting_has_its_sentences),
        cmocka_unit_test(languages_say_the_same_facts),
        cmocka_unit_test(the_reader_s_locale_says_the_language),
    };
    if (argc < 2) {
        return 2;
    }
    folder = argv[1];
    if (argc == 3 && strcmp(argv[2], "--write") == 0) {
        char *page = mem_new(PAGE_MAX, 1);
        for (int l = 0; l < RULES_LANGUAGES; l++) {
            FILE *file = golden((enum rules_language)l, "wb");
            print_page((enum rules_language)l, page);
            (void)fputs(page, file);
            (void)fclose(file);
        }
        free(page);
        return 0;
    }
    return cmocka_run_group_tests(tests, NULL, NULL);
}
