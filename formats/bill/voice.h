/* Words, numbers and dates of a bill in one language, as plain text in the voice's arena. */
#ifndef FORMATS_BILL_VOICE_H
#define FORMATS_BILL_VOICE_H

#include "formats/bill/bill.h"
#include "formats/bill/bill_catalog.h"

/* The rows of words.tsv. */
enum bill_word { SAY_ROWS(CATALOG_ENUM) SAY_COUNT };

struct voice {
    enum rules_language language;
    struct arena *arena;
};

/* The words as they stand in the table; and with the Nth text for each {N}. */
const char *voice_word(const struct voice *v, enum bill_word w);
const char *voice_words(const struct voice *v, enum bill_word w, const char *const *with);
#define SAID(v, w, ...) voice_words(v, w, (const char *const[]){__VA_ARGS__, NULL})

/* Like voice_words, for a text from another catalog. */
const char *voice_fill(const struct voice *v, const char *pattern, const char *const *with);

/* "fr". */
const char *voice_tag(const struct voice *v);

/* count / 10^decimals with a point and no groups, for programs. Zeros at its end are left out as
 * long as `least` decimals stay. */
const char *voice_digits(struct arena *a, int128 count, unsigned decimals, unsigned least);

/* The same as the language writes it: "1,234.5". */
const char *voice_number(const struct voice *v, int128 count, unsigned decimals, unsigned least);

/* With their units; a dash for BILL_UNKNOWN. Only voice_kwh rounds, to whole Wh. */
const char *voice_money(const struct voice *v, int64_t cents);
const char *voice_kwh(const struct voice *v, int64_t mwh);
const char *voice_energy(const struct voice *v, int64_t mwh);
const char *voice_price(const struct voice *v, int64_t price);
const char *voice_rate(const struct voice *v, int64_t rate);
const char *voice_share(const struct voice *v, int64_t per_mille);

/* A day in words and in figures (a dash for BILL_NO_DAY), and its month: "July 2026". */
const char *voice_day(const struct voice *v, int32_t day);
const char *voice_date(const struct voice *v, int32_t day);
const char *voice_month(const struct voice *v, int32_t day);

/* "Invoice"; "Invoice no. 12". */
const char *voice_title(const struct voice *v, const struct bill_document *d);
const char *voice_document(const struct voice *v, const struct bill_document *d);

/* What a line is for; and how its net and VAT come about, in sentences. */
const char *voice_line(const struct voice *v, const struct bill_month *m,
                       const struct bill_line *l);
const char *voice_why(const struct voice *v, const struct bill_line *l);

const char *voice_move(const struct voice *v, const struct bill_month *m,
                       const struct bill_move *move);
const char *voice_notice(const struct voice *v, const struct bill_notice *n);

/* "the buyer's name"; and the sentence with all that a document lacks, or "". */
const char *voice_mention(const struct voice *v, enum bill_mention mention);
const char *voice_missing(const struct voice *v, uint32_t missing);

/* Somebody else's text without what is invisible, steers a device or turns the order of what
 * follows; line feeds stay. In the arena. */
const char *voice_plain(struct arena *a, const char *text);

#endif
