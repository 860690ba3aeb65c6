/* An office with four parties and three orders, and assertions on its imports. Include it after
 * cmocka.h. Whatever is imported is imported twice, and the second time must change nothing. */
#ifndef TESTS_UNIT_APPS_FORMATS_BANK_STORY_H
#define TESTS_UNIT_APPS_FORMATS_BANK_STORY_H

#include "tests/unit/apps/formats/bank/office.h"
#include "tests/unit/apps/formats/bank/statement.h"

#define AUGUST(day) (AUGUST_17 - 17 + (day))

/* c01 has the account ANN and the mandate M-1, c02 has BOB and M-2. p02 shares BOB; c03 and home
 * have no account. CT1-1 pays p02 7 EUR; DD1-1 and DD1-2 collect 10 EUR of c01 and 20 EUR of
 * c02. */
extern struct office office;
enum { CT1_1, DD1_1, DD1_2 };

/* cmocka's setup and teardown. `begin` may be called again to start afresh. */
int begin(void **state);
int finish(void **state);

/* An open order, in a new batch or in the last one. */
struct match_order *add_order(const char *batch, const char *who, int64_t cents, int32_t due);

void reject(size_t order, const char *code);

/* A camt.053 of those days of August, with an entry for each "DAY EUR REF MORE" of the arguments,
 * which end with NULL. REF may be "-", and MORE is XML. */
const char *camt(int first, int last, int opening_eur, ...);
#define CAMT(...) camt(__VA_ARGS__, NULL)

/* The same as MT940, with MORE as the text. */
const char *mt940(int first, int last, int opening_eur, ...);
#define SWIFT(...) mt940(__VA_ARGS__, NULL)

/* Several files for one import. */
const char *both(const char *first, const char *second);

/* These apply to the next import. */
void assign(const char *ref, const char *to);
void skip_line(const char *ref);
void undo(const char *ref);
void say(struct match_word word);
void replace_from(int32_t day);

/* Returns struct office_result's `told`, also of a refusal. `files` may be NULL. */
const char *import(const char *files);

#define assert_import(files, told) assert_string_equal(import(files), (told))

void assert_contains(const char *text, const char *part);

/* Of the only item that waits. */
const struct office_waiting *waiting(void);

#endif
