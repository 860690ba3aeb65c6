/* Integers that count time, such as the argument `minutes`. A list may state another unit in the
 * same places as for amounts (units.h), or write 2:30. Such a number is converted exactly, or
 * refused, unless the caller asks for rounding. */
#ifndef APPS_FORMATS_LIST_DURATIONS_H
#define APPS_FORMATS_LIST_DURATIONS_H

#include "apps/formats/list/list.h"
#include "apps/formats/list/time_unit.h"

/* All zero: the column does not count time. */
struct list_duration {
    enum time_unit wanted;
    struct stated_time column; /* by the heading, the row of units, or a title */
    struct bytes heading;
    bool must_be_stated;      /* otherwise `wanted` is assumed */
    bool rounds;              /* to the nearest minute, with a notice, instead of refusing */
    bool has_no_times_of_day; /* so 02:30:00 needs no unit */
    bool by_row;
    uint32_t unit_column; /* if by_row */
    bool proves_decimals; /* a cell such as 1.75 cannot be hours and minutes */
};

/* Collects what the list states about a column, which may be NO_COLUMN. */
struct list_duration list_duration_find(const struct list *l, uint32_t column,
                                        enum time_unit wanted);

/* A cell, as far as the reader of numbers has understood it. */
struct duration_cell {
    const struct row *row;
    const struct cell *cell;
    const struct decimal *number; /* or NULL */
    struct bytes own;             /* the text beside that number */
};

enum duration_end {
    DURATION_AS_WRITTEN, /* a plain number of the wanted unit, or no duration at all */
    DURATION_CONVERTED,
    DURATION_REFUSED, /* the list's findings say why */
};

/* Writes *ret, in the wanted unit, only if CONVERTED. */
enum duration_end list_duration_of_cell(const struct list *l, const struct list_duration *d,
                                        const struct duration_cell *c, int64_t *ret);

#endif
