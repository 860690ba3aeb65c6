/* The unit of a list's numbers. A list may state it in a title, the sheet's name, the heading, a
 * row of units, a column of units, a cell's number format, or the cell itself. */
#ifndef APPS_FORMATS_LIST_UNITS_H
#define APPS_FORMATS_LIST_UNITS_H

#include "apps/formats/list/list.h"
#include "apps/formats/table/stated_unit.h"

/* All zero for a value that is not in a column and has no default unit. */
struct list_unit {
    struct bytes expected;     /* assumed where nothing is stated; empty for integers */
    struct bytes heading;      /* for messages */
    struct stated_unit column; /* by the heading and the row of units */
    struct stated_unit title;
    bool has_unknown_word; /* in the heading, after the name */
    bool by_row;
    uint32_t unit_column; /* if by_row */
    /* For a column whose usual units differ by orders of magnitude: `expected` is not assumed. What
     * the list leaves open comes from `option`, the value of --unit, or is an error. */
    bool must_be_stated;
    struct stated_unit option;
};

/* Moves the first row to l->units if it has only units, one of them in this column of amounts. */
void list_take_unit_row(struct list *l, uint32_t column, struct bytes expected);

/* Collects what the list states about a column. `suffix` is the part of its heading that must be a
 * unit, if any. The result refers to the list and to `expected`. */
struct list_unit list_unit_find(const struct list *l, uint32_t column, struct bytes expected,
                                struct bytes suffix);

/* The unit and scale of the number that a cell stores; `own` is the text beside that number.
 * Reports an assumed unit as a notice. False after an error. */
bool list_unit_of_cell(const struct list *l, const struct row *row, const struct cell *cell,
                       struct bytes own, const struct list_unit *u, struct stated_unit *ret);

/* Whether a heading is that of a column of units. */
bool list_announces_units(struct bytes heading);

/* Whether a text is a unit or scale and nothing else. */
bool list_is_unit(struct bytes text, struct bytes expected);

/* The same for the end of a heading, which must not be empty. */
bool list_suffix_is_unit(struct bytes suffix, struct bytes expected);

#endif
