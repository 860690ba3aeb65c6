/* Each language's way to write numbers and days, and the table of words. */
#include "formats/bill/voice.h"

#include "tests/unit/formats/bill/sample.h"

#define BLANK "\u00a0"

static int open_arena(void **state)
{
    static struct arena arena;
    arena_init(&arena, 1 << 24);
    *state = &arena;
    return 0;
}

static int close_arena(void **state)
{
    arena_done(*state);
    return 0;
}

static unsigned places(const char *text)
{
    unsigned found = 0;
    for (const char *c = text; (c = strchr(c, '{')) != NULL; c += 2) {
        assert_true(c[1] >= '1' && c[1] <= '4');
        found |= 1U << (c[1] - '1');
    }
    return found;
}

static void all_languages_take_the_same_texts(void **state)
{
    const struct voice english = {RULES_ENGLISH, *state};
    for (int w = 0; w < SAY_COUNT; w++) {
        const unsigned wanted = places(voice_word(&english, (enum bill_word)w));
        assert_int_equal(wanted & (wanted + 1), 0);
        for (int l = 0; l < RULES_LANGUAGES; l++) {
            const struct voice v = {(enum rules_language)l, *state};
            assert_true(voice_word(&v, (enum bill_word)w)[0] != '\0');
            assert_int_equal(places(voice_word(&v, (enum bill_word)w)), wanted);
        }
    }
}

static void numbers_and_days_are_the_languages(void **state)
{
    static const char *const WANTED[RULES_LANGUAGES][6] = {
        [RULES_ENGLISH] = {"-€1,234,567.80", "€0.005/kWh", "5.5%", "01/07/2026", "1 July 2026",
                           "July 2026"},
        [RULES_FRENCH] = {"-1\u202f234\u202f567,80" BLANK "€", "0,005" BLANK "€/kWh",
                          "5,5" BLANK "%", "01/07/2026", "1er juillet 2026", "juillet 2026"},
        [RULES_DUTCH] = {"€" BLANK "-1.234.567,80", "€" BLANK "0,005/kWh", "5,5%", "01-07-2026",
                         "1 juli 2026", "juli 2026"},
        [RULES_GERMAN] = {"-1.234.567,80" BLANK "€", "0,005" BLANK "€/kWh", "5,5" BLANK "%",
                          "01.07.2026", "1. Juli 2026", "Juli 2026"},
    };
    for (int l = 0; l < RULES_LANGUAGES; l++) {
        const struct voice v = {(enum rules_language)l, *state};
        assert_string_equal(voice_money(&v, -123456780), WANTED[l][0]);
        assert_string_equal(voice_price(&v, 500), WANTED[l][1]);
        assert_string_equal(voice_rate(&v, 55000), WANTED[l][2]);
        assert_string_equal(voice_date(&v, JULY), WANTED[l][3]);
        assert_string_equal(voice_day(&v, JULY), WANTED[l][4]);
        assert_string_equal(voice_month(&v, JULY), WANTED[l][5]);
    }
    const struct voice v = {RULES_ENGLISH, *state};
    assert_string_equal(voice_money(&v, 0), "€0.00");
    assert_string_equal(voice_money(&v, -5), "-€0.05");
    assert_string_equal(voice_kwh(&v, 999999500), "1,000.000" BLANK "kWh");
    assert_string_equal(voice_kwh(&v, -1500), "-0.002" BLANK "kWh");
    assert_string_equal(voice_kwh(&v, BILL_UNKNOWN), "–");
}

static void a_line_is_computed_in_words(void **state)
{
    const struct voice v = {RULES_ENGLISH, *state};
    struct bill_line line = sample_line("p1", 1, 67869905, 882, 176);
    assert_string_equal(voice_why(&v, &line),
                        "67.870" BLANK "kWh × €0.13/kWh = €8.8231, rounded to €8.82. "
                        "VAT: €8.82 × 20% = €1.764, rounded to €1.76.");
    line.price = 500;
    line.with_net = 882;
    line.with_tax = 176;
    line.net = 34;
    line.tax = 7;
    assert_non_null(strstr(voice_why(&v, &line),
                           "VAT: (€0.34 + €8.82) × 20% = €1.832, rounded to €1.83. "
                           "Of this, €1.76 stand with the energy, which leaves €0.07."));
    line = sample_line("p2", 1, 124999, 1, 0);
    assert_string_equal(voice_why(&v, &line),
                        "0.124999" BLANK "kWh × €0.12/kWh = €0.0149…, rounded to €0.01.");
    line = sample_line("p2", 1, 100000000, 1201, 0);
    assert_string_equal(voice_why(&v, &line),
                        "100.000" BLANK "kWh × €0.12/kWh = €12.00, but the ledger says €12.01.");
}

static void texts_of_others_lose_what_misleads(void **state)
{
    assert_string_equal(voice_plain(*state, "a\x1b[2J\tb\r\nc\u200bé\xef\xbf\xbf."),
                        "a [2J b\ncé.");
    assert_string_equal(voice_plain(*state, "a\xe9"), "a?");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_languages_take_the_same_texts),
        cmocka_unit_test(numbers_and_days_are_the_languages),
        cmocka_unit_test(a_line_is_computed_in_words),
        cmocka_unit_test(texts_of_others_lose_what_misleads),
    };
    return cmocka_run_group_tests(tests, open_arena, close_arena);
}
