/* Headings that may stand for an optional value. They are too vague to be read as it, but leaving
 * the value empty could change an amount. */
#ifndef APPS_FORMATS_LIST_OVERLOOKED_H
#define APPS_FORMATS_LIST_OVERLOOKED_H

#include "apps/formats/list/list.h"

/* Whether a cell of the column begins with a figure, as amounts and most dates do. */
bool list_has_numbers(const struct list *l, uint32_t column);

/* Call it for a column that is not read, and the name of a value that has no column. Reports an
 * error if the column may have that value. */
void list_check_overlooked(const struct list *l, uint32_t column, struct bytes name);

/* The same for a list in which nothing can end: reports a column that may have last days. */
void list_check_no_end(const struct list *l, uint32_t column);

#endif
