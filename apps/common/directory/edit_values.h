/* The values of --set and --was: COLUMN=VALUE, with any heading of a people or member list. */
#ifndef APPS_COMMON_DIRECTORY_EDIT_VALUES_H
#define APPS_COMMON_DIRECTORY_EDIT_VALUES_H

#include <jansson.h>

#include "apps/common/people/people.h"
#include "base/err.h"

/* All zero: none. */
struct edit_values {
    const char *cells[PEOPLE_COLUMNS]; /* NULL: not given */
    json_t *meter; /* owned, or NULL; the columns of one of her meters, by English heading */
};

/* Takes one COLUMN=VALUE, in which \n is a line break and \\ a backslash. INVALID. */
err edit_values_add(struct edit_values *v, const char *text, struct arena *a,
                    struct errtext *reterr) ERR_MUST_USE;

/* As the manual spells it. */
const char *edit_values_heading(enum people_column column, struct arena *a);

/* For one new value: the checks of an upload, and those that only documents would make later. */
void edit_values_check(enum people_column column, const char *value, struct findings *f);

#endif
