/* The columns of an hours file that are not read. Each is named in a notice. A row is refused if
 * its cell in such a column suggests other hours than would be claimed. */
#ifndef APPS_CARE_HOURS_UNREAD_H
#define APPS_CARE_HOURS_UNREAD_H

#include "apps/care/hours/headings.h"
#include "apps/formats/list/values.h"

struct unread_column;

struct hours_unread {
    const struct list *list;
    uint32_t duration;           /* the column that is read, or NO_COLUMN */
    enum meter_dates dates;      /* of the visits' days */
    struct unread_column *items; /* in the list's arena */
    size_t count;
};

struct hours_unread hours_unread_find(struct list *l, const struct hours_columns *columns,
                                      const struct list_notation notations[HOURS_COLUMNS]);

/* `minutes` is what the columns that are read give for the row. */
void hours_unread_check(const struct hours_unread *u, const struct row *row, int64_t minutes);

/* For a row whose duration comes from its start, and an end that was taken to be on `end_day`. */
void hours_unread_check_times(const struct hours_unread *u, const struct row *row, int32_t end_day);

/* Whether a cell has more than nothing, a placeholder or a zero such as 0:00. */
bool hours_cell_is_set(struct bytes text);

#endif
