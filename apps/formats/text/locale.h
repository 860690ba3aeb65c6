/* Words, numbers and dates in one language, as plain text in the locale's arena. */
#ifndef APPS_FORMATS_TEXT_LOCALE_H
#define APPS_FORMATS_TEXT_LOCALE_H

#include "apps/formats/text/text_catalog.h"
#include "base/arena.h"
#include "input/figures.h"
#include "rules/model/num.h"

#define UNKNOWN_TEXT "–"

/* One row of a catalog (base/catalog.py). Each application defines its own rows. */
struct translation {
    const char *texts[RULES_LANGUAGES];
};

/* The rows of words.tsv. */
LABEL_ROWS(CATALOG_DECLARE)

struct locale {
    enum rules_language language;
    struct arena *arena;
};

/* The words as they stand in the table; and with the Nth text for each {N}. */
const char *locale_word(const struct locale *locale, const struct translation *w);
const char *locale_words(const struct locale *locale, const struct translation *w,
                         const char *const *with);
#define SAID(locale, w, ...) locale_words(locale, w, (const char *const[]){__VA_ARGS__, NULL})

/* Like locale_words, for a text from another catalog. */
const char *locale_fill(const struct locale *locale, const char *pattern, const char *const *with);

/* "fr". */
const char *locale_tag(const struct locale *locale);

/* count / 10^decimals with a point and no groups, for programs. Zeros at its end are left out as
 * long as `least` decimals stay. */
const char *locale_digits(struct arena *a, int128 count, unsigned decimals, unsigned least);

/* The same as the language writes it: "1,234.5". */
const char *locale_number(const struct locale *locale, int128 count, unsigned decimals,
                          unsigned least);

/* Adds the euro sign to a formatted number. */
const char *locale_euros(const struct locale *locale, const char *number);

/* "m³" for a contract's "m3". */
const char *locale_unit(const char *unit);

/* With their units; a dash for FIGURE_UNKNOWN. */
const char *locale_money(const struct locale *locale, int64_t cents);
const char *locale_rate(const struct locale *locale, int64_t rate);
const char *locale_share(const struct locale *locale, int64_t per_mille);

/* A day in words and in figures (a dash for NO_DAY), and its month: "July 2026". */
const char *locale_day(const struct locale *locale, int32_t day);
const char *locale_date(const struct locale *locale, int32_t day);
const char *locale_month(const struct locale *locale, int32_t day);

#endif
