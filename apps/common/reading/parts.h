/* What the files of this folder share. Texts live in the locale's arena. */
#ifndef APPS_COMMON_READING_PARTS_H
#define APPS_COMMON_READING_PARTS_H

#include "apps/common/letters/labels.h"
#include "apps/common/reading/reading_catalog.h"
#include "apps/common/schedule/schedule_catalog.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

READING_ROWS(CATALOG_DECLARE)
SCHEDULE_ROWS(CATALOG_DECLARE)

/* One version of a contract, for one reader. */
struct reading_subject {
    const struct rules_program *program;
    const struct locale *locale;
    struct labels labels;
    int32_t day;
    int32_t effective; /* of the version that is read, also for the one that it is compared with */
};

/* ---- wording.c ---- */

/* Appends a text to an array, unless it is there. */
void reading_add_once(json_t *texts, const char *text);

/* A title or reason, translated and filled in. */
const char *reading_phrase(const struct reading_subject *c, struct bytes source);

/* The label GROUP.NAME, or else the name as words. */
const char *reading_label(const struct reading_subject *c, const char *group, struct bytes name);

/* The value of the term or argument with that name, from its canonical JSON. */
const char *reading_value(const struct reading_subject *c, struct bytes name,
                          const struct type *type, const json_t *value);

/* An amount with its currency sign. */
const char *reading_amount(const struct locale *locale, const char *canonical);

/* "15 years", for a unit such as "years". */
const char *reading_count(const struct locale *locale, int64_t count, const char *unit);

/* ---- example.c ---- */

/* A new array of steps; empty unless the contract is a delivered template, or rendered from one. */
json_t *reading_example(const struct reading_subject *c);

/* ---- scope.c ---- */

/* A new array of sentences: which cases this version governs, and which stay under earlier ones. */
json_t *reading_scope(const struct reading_subject *c);

/* ---- changes.c ---- */

/* A new object that compares two readings. It needs the source texts for what they do not show. */
json_t *reading_changes(const json_t *before, struct bytes before_text, const json_t *after,
                        struct bytes after_text, const struct locale *locale);

#endif
