/* What the command tells people in their own language: words, numbers and dates. Texts live in the
 * reader's arena. */
#ifndef CLI_COMMON_I18N_H
#define CLI_COMMON_I18N_H

#include "base/arena.h"
#include "cli/common/cli_catalog.h"
#include "rules/explain/explain.h"

/* The rows of words.tsv. */
enum word { WORD_ROWS(CATALOG_ENUM) WORD_COUNT };

struct reader {
    enum rules_language language;
    struct arena *arena;
};

/* The language of --lang ("fr"), or if that is NULL the one that LC_ALL, LC_MESSAGES or LANG names,
 * the first that is set; English if there are no words in it. Returns false if --lang names an
 * unsupported language. */
bool reader_language(const char *lang, enum rules_language *ret);

/* The words as they stand in the table. */
const char *words_text(enum rules_language l, enum word w);

/* The words with the Nth text for each {N}: TOLD(r, WORD_VOTERS, "3", "4"). */
const char *reader_words(const struct reader *r, enum word w, const char *const *with);
#define TOLD(r, w, ...) reader_words(r, w, (const char *const[]){__VA_ARGS__, NULL})

/* As the language writes them: "1,234"; "-1,234.50 EUR", of "-1234.50 EUR"; "1 August 2026, 17:30
 * UTC"; "August 2026", of "2026-08". */
const char *reader_number(const struct reader *r, uint64_t number);
const char *reader_amount(const struct reader *r, struct bytes amount);
const char *reader_time(const struct reader *r, uint64_t unix_ns);
const char *reader_day(const struct reader *r, struct bytes day); /* of "2026-08-01" */
const char *reader_month(const struct reader *r, struct bytes month);

/* A reason of the ledger's own rules in the language, as far as `request explain` knows it. */
const char *reader_reason(const struct reader *r, struct bytes why);

#endif
