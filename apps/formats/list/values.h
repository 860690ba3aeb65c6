/* Converts cells to the JSON form of event arguments. A cell that is not understood stays text, so
 * that the contract's type check names the expected form. */
#ifndef APPS_FORMATS_LIST_VALUES_H
#define APPS_FORMATS_LIST_VALUES_H

#include <jansson.h>

#include "apps/formats/list/durations.h"
#include "apps/formats/list/list.h"
#include "apps/formats/list/schema.h"
#include "apps/formats/list/units.h"
#include "rules/model/civil.h"

/* How a column is written; ASK where that is unknown. */
struct list_notation {
    enum meter_dates dates;
    enum meter_decimal decimal;
    bool never_grouped; /* 1.250 and 1,250 are 1.25 */
    struct list_unit unit;
    struct list_duration duration;
};

/* Fills in what is unknown from the column's unambiguous cells. `day_first`: the language of the
 * header decides if no date does. */
void list_notation_infer(const struct list *l, uint32_t column, bool day_first,
                         struct list_notation *n);

/* False if the cell is no date, or an ambiguous one. */
bool list_date(const struct list *l, const struct cell *cell, enum meter_dates order,
               char ret[CIVIL_DATE_TEXT_MAX]);

/* Reports a date such as 26-12-15, whose year may come first or last. list_value does so itself.
 * False after an error. */
bool list_check_short_year(const struct list *l, const struct row *row, const struct cell *cell);

/* A new reference. NULL if the cell is empty, or after an error, which is reported at `row`. */
json_t *list_value(const struct list *l, const struct row *row, const struct cell *cell,
                   const struct list_argument *type, const struct list_notation *n);

/* "EUR/kWh" of "Price (EUR/kWh)" or "Price in EUR/kWh" if `names` has "price"; otherwise empty. */
struct bytes list_heading_unit(struct bytes heading, const char *names);

/* Whether a spreadsheet has rounded this identifier, as to 1.23E+13. */
bool list_is_rounded(struct bytes id);

/* Reports such an identifier. False after an error. */
bool list_check_digits(const struct list *l, const struct row *row, struct bytes id);

/* The same for a meter's number, by the rule for meter files: also an EAN padded with zeros. */
bool list_check_meter_number(struct list *l, const struct row *row, struct bytes cell);

#endif
