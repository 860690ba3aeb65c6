/* Where a caseload's file has each column, and how it is written. */
#ifndef APPS_CARE_CASELOAD_LAYOUT_H
#define APPS_CARE_CASELOAD_LAYOUT_H

#include <jansson.h>

#include "apps/care/caseload/columns.h"
#include "apps/common/people/people_parts.h"
#include "apps/formats/list/values.h"

/* NO_COLUMN where the file has none. */
struct case_layout {
    uint32_t columns[CASE_COLUMNS];
    struct list_notation notations[CASE_COLUMNS];
    struct {
        uint32_t columns[PEOPLE_COLUMNS];
        struct people_parts parts;
    } persons[CASE_PERSONS];
    json_t *mapping; /* the caller's, also after an error; NULL for an empty file */
};

/* Finds the header, and how each column is written. Reports the columns that are not read. False
 * after an error. */
bool case_layout_find(struct list *l, const struct case_options *options, struct case_layout *ret);

/* The last value of NAME=VALUE among the pairs, which may be NULL; or NULL. */
const char *case_option(const char *const *pairs, const char *name);

#endif
