/* Each language's way to write numbers and days, and the table of words. */
#include "apps/energy/bill/text.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "input/plain_text.h"

enum { JULY = 20635 }; /* 2026-07-01 */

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
    const struct locale english = {RULES_ENGLISH, *state};
    static const struct translation *const WORDS[] = {SAY_ROWS(CATALOG_ENUM)
                                                          LABEL_ROWS(CATALOG_ENUM)};
    for (size_t w = 0; w < SAY_ROW_COUNT + LABEL_ROW_COUNT; w++) {
        const unsigned wanted = places(locale_word(&english, WORDS[w]));
        assert_int_equal(wanted & (wanted + 1), 0);
        for (int l = 0; l < RULES_LANGUAGES; l++) {
            const struct locale locale = {(enum rules_language)l, *state};
            assert_true(locale_word(&locale, WORDS[w])[0] != '\0');
            assert_int_equal(places(locale_word(&locale, WORDS[w])), wanted);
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
        const struct locale locale = {(enum rules_language)l, *state};
        assert_string_equal(locale_money(&locale, -123456780), WANTED[l][0]);
        assert_string_equal(bill_text_price(&locale, 500), WANTED[l][1]);
        assert_string_equal(locale_rate(&locale, 55000), WANTED[l][2]);
        assert_string_equal(locale_date(&locale, JULY), WANTED[l][3]);
        assert_string_equal(locale_day(&locale, JULY), WANTED[l][4]);
        assert_string_equal(locale_month(&locale, JULY), WANTED[l][5]);
    }
    const struct locale locale = {RULES_ENGLISH, *state};
    assert_string_equal(locale_money(&locale, 0), "€0.00");
    assert_string_equal(locale_money(&locale, -5), "-€0.05");
    assert_string_equal(bill_text_kwh(&locale, 999999500), "1,000.000" BLANK "kWh");
    assert_string_equal(bill_text_kwh(&locale, -1500), "-0.002" BLANK "kWh");
    assert_string_equal(bill_text_kwh(&locale, FIGURE_UNKNOWN), "–");
}

static void texts_of_others_lose_what_misleads(void **state)
{
    assert_string_equal(plain_text(*state, "a\x1b[2J\tb\r\nc\u200bé\xef\xbf\xbf."), "a [2J b\ncé.");
    assert_string_equal(plain_text(*state, "a\xe9"), "a?");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_languages_take_the_same_texts),
        cmocka_unit_test(numbers_and_days_are_the_languages),
        cmocka_unit_test(texts_of_others_lose_what_misleads),
    };
    return cmocka_run_group_tests(tests, open_arena, close_arena);
}
