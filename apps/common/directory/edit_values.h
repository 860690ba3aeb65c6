/* The values of --set and --was: COLUMN=VALUE, with any heading of a people or member list. */
#ifndef APPS_COMMON_DIRECTORY_EDIT_VALUES_H
#define APPS_COMMON_DIRECTORY_EDIT_VALUES_H

#include <jansson.h>

#include "apps/common/people/people.h"
#include "base/err.h"

/* A zeroed struct holds no values. */
struct edit_values {
    const char *cells[PEOPLE_COLUMNS]; /* NULL: not given */
    json_t *meter;                     /* owned, or NULL; one meter's columns, by English heading */
};

/* Takes one COLUMN=VALUE, in which \n is a line break and \\ a backslash. Fails with INVALID. */
err edit_values_add(struct edit_values *v, const char *text, struct arena *a,
                    struct errtext *reterr) ERR_MUST_USE;

/* Returns the column's heading as the manual spells it. */
const char *edit_values_heading(enum people_column column, struct arena *a);

/* Validates one new value as an upload would. It also reports faults that would otherwise appear
 * only when documents are generated. */
void edit_values_check(enum people_column column, const char *value, struct findings *f);

#endif
