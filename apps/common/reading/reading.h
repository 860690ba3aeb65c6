/* The reading version of a contract, for those who vote on it (docs/reference/presentation.md).
 *
 *     reading_make > JSON > reading_print, or pages/src/council/reading.tsx */
#ifndef APPS_COMMON_READING_READING_H
#define APPS_COMMON_READING_READING_H

#include <jansson.h>

#include "apps/formats/text/locale.h"
#include "rules/rules.h"

struct reading_request {
    const struct rules_program *program;
    const struct rules_program *earlier; /* the version to compare it with; may be NULL */
    int32_t day;                         /* whose values fill the placeholders */
    const char *presentation;            /* a file with translations that come first; may be NULL */
    struct locale locale;
};

/* Fills an empty object. INVALID, IO: the presentation file. */
err reading_make(const struct reading_request *request, json_t *reading,
                 struct errtext *reterr) ERR_MUST_USE;

void reading_print(const json_t *reading, const struct locale *locale);

/* Only what it changes, and for which cases; nothing for a first version. */
void reading_print_changes(const json_t *reading, const struct locale *locale);

#endif
