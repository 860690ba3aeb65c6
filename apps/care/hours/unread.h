/* The columns of an hours file that are not read. Each is named in a notice. A row is refused if
 * its cell in such a column suggests other hours than would be claimed. */
#ifndef APPS_CARE_HOURS_UNREAD_H
#define APPS_CARE_HOURS_UNREAD_H

#include "apps/care/hours/headings.h"
#include "apps/formats/list/values.h"

struct unread_column;

struct hours_unread {
    const struct list *list;
    uint32_t duration, breaks;   /* the columns that are read, or NO_COLUMN */
    bool may_have_breaks;        /* unless --column break= denies it */
    enum meter_dates dates;      /* of the visits' days */
    struct unread_column *items; /* in the list's arena */
    size_t count;
};

struct hours_unread hours_unread_find(struct list *l, const struct hours_columns *columns,
                                      const struct list_notation notations[HOURS_COLUMNS]);

/* `minutes` is what the columns that are read give for the row. */
void hours_unread_check(const struct hours_unread *u, const struct row *row, int64_t minutes);

/* What a row's start and end were taken to be. */
struct hours_times {
    int64_t local_start_s;
    int64_t elapsed_s; /* 0 if the row has no times */
    int32_t end_day;
};

/* For a row that states no duration. */
void hours_unread_check_times(const struct hours_unread *u, const struct row *row,
                              const struct hours_times *t);

/* For a row that states `minutes` beside its times: a notice if they include its break. */
void hours_unread_check_break(const struct hours_unread *u, const struct row *row,
                              const struct hours_times *t, int64_t minutes);

/* Whether a cell has more than nothing, a placeholder or a zero such as 0:00. */
bool hours_cell_is_set(struct bytes text);

#endif
