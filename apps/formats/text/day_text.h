/* A day in the form of ISO 8601, such as 2027-01-31. The day must be valid. */
#ifndef APPS_FORMATS_TEXT_DAY_TEXT_H
#define APPS_FORMATS_TEXT_DAY_TEXT_H

#include <jansson.h>

#include "base/arena.h"
#include "rules/model/civil.h"

static inline const char *day_to_text(struct arena *a, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return arena_text(a, bytes_of(text, civil_day_print(day, text)));
}

/* Returns a new reference. */
static inline json_t *day_to_json(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return json_stringn(text, civil_day_print(day, text));
}

#endif
