#include "apps/formats/text/locale.h"

#include "base/require.h"
#include "base/utf8.h"
#include "rules/explain/explain_words.h"
#include "rules/model/civil.h"

enum { TEXT_MAX = 1 << 20 };

LABEL_ROWS(CATALOG_DEFINE)

static const struct {
    const char *tag, *group;
    char point, between; /* of a number; of a date's figures */
} FORMS[RULES_LANGUAGES] = {
    [RULES_ENGLISH] = {"en", ",", '.', '/'},
    [RULES_FRENCH] = {"fr", "\u202f", ',', '/'},
    [RULES_DUTCH] = {"nl", ".", ',', '-'},
    [RULES_GERMAN] = {"de", ".", ',', '.'},
};

static const char *keep(const struct locale *locale, struct buf *text)
{
    require(!text->overflow);
    const char *kept = arena_text(locale->arena, buf_bytes(text));
    buf_done(text);
    return kept;
}

const char *locale_word(const struct locale *locale, const struct translation *w)
{
    require(w != NULL);
    return w->texts[locale->language];
}

const char *locale_words(const struct locale *locale, const struct translation *w,
                         const char *const *with)
{
    return locale_fill(locale, locale_word(locale, w), with);
}

const char *locale_fill(const struct locale *locale, const char *pattern, const char *const *with)
{
    struct buf text;
    buf_init(&text, TEXT_MAX);
    for (const char *c = pattern; *c != '\0'; c++) {
        if (*c == '{') {
            buf_put_text(&text, with[c[1] - '1']);
            c += 2;
        } else {
            buf_put_u8(&text, (uint8_t)*c);
        }
    }
    return keep(locale, &text);
}

const char *locale_tag(const struct locale *locale)
{
    return FORMS[locale->language].tag;
}

/* ---- numbers ---- */

const char *locale_digits(struct arena *a, int128 count, unsigned decimals, unsigned least)
{
    char text[NUM_TEXT_MAX];
    for (; decimals > least && count % 10 == 0; decimals--) {
        count /= 10;
    }
    return arena_text(a, bytes_of(text, num_print_decimal(count, 1, decimals, text)));
}

const char *locale_number(const struct locale *locale, int128 count, unsigned decimals,
                          unsigned least)
{
    const char *digits = locale_digits(locale->arena, count < 0 ? -count : count, decimals, least);
    const size_t whole = strcspn(digits, ".");
    struct buf text;
    buf_init(&text, TEXT_MAX);
    buf_put_text(&text, count < 0 ? "-" : "");
    for (size_t i = 0; digits[i] != '\0'; i++) {
        const bool group = i > 0 && i < whole && (whole - i) % 3 == 0;
        buf_put_text(&text, group ? FORMS[locale->language].group : "");
        buf_put_u8(&text, (uint8_t)(i == whole ? FORMS[locale->language].point : digits[i]));
    }
    return keep(locale, &text);
}

const char *locale_euros(const struct locale *locale, const char *number)
{
    if (number[0] == '-' && locale->language == RULES_ENGLISH) {
        return arena_printf(locale->arena, "-%s", SAID(locale, LABEL_EUROS, number + 1));
    }
    return SAID(locale, LABEL_EUROS, number);
}

const char *locale_money(const struct locale *locale, int64_t cents)
{
    return cents == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : locale_euros(locale, locale_number(locale, cents, EUR_DECIMALS, 2));
}

const char *locale_rate(const struct locale *locale, int64_t rate)
{
    return rate == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : SAID(locale, LABEL_PER_CENT, locale_number(locale, rate, RATE_DECIMALS, 0));
}

const char *locale_share(const struct locale *locale, int64_t per_mille)
{
    return per_mille == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : SAID(locale, LABEL_PER_CENT, locale_number(locale, per_mille, 1, 1));
}

/* ---- days ---- */

const char *locale_day(const struct locale *locale, int32_t day)
{
    const struct wording w = {.language = locale->language};
    char iso[CIVIL_DATE_TEXT_MAX];
    struct buf text;
    if (day == NO_DAY) {
        return UNKNOWN_TEXT;
    }
    buf_init(&text, TEXT_MAX);
    explain_put_text(&w, bytes_of(iso, civil_day_print(day, iso)), &text);
    return keep(locale, &text);
}

const char *locale_date(const struct locale *locale, int32_t day)
{
    if (day == NO_DAY) {
        return UNKNOWN_TEXT;
    }
    const struct civil_date d = civil_day_split(day);
    const char between = FORMS[locale->language].between;
    return arena_printf(locale->arena, "%02d%c%02d%c%04d", d.day, between, d.month, between,
                        d.year);
}

const char *locale_month(const struct locale *locale, int32_t day)
{
    const char *blank = strchr(locale_day(locale, day), ' ');
    require(blank != NULL);
    return blank + 1;
}

const char *locale_unit(const char *unit)
{
    static const char *const SYMBOLS[][2] = {{"m2", "m²"}, {"m3", "m³"}, {"pct", "%"}};
    for (size_t i = 0; i < sizeof SYMBOLS / sizeof *SYMBOLS; i++) {
        if (strcmp(unit, SYMBOLS[i][0]) == 0) {
            return SYMBOLS[i][1];
        }
    }
    return unit;
}
