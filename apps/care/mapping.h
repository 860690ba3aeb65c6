/* Which heading of a list was read as which field, for the web UI's choice of columns. */
#ifndef APPS_CARE_MAPPING_H
#define APPS_CARE_MAPPING_H

#include <jansson.h>

#include "apps/formats/list/list.h"

/* For a list without a known header: the first of its fullest rows, or NULL if it is empty. */
const struct row *list_likely_header(const struct list *l);

/* Returns {"headings": [...], "columns": {}}, which the caller owns. */
json_t *list_mapping_new(const struct row *header);

/* Adds a field to "columns", unless its column is NO_COLUMN. */
void list_mapping_add(json_t *mapping, const char *field, uint32_t column);

#endif
