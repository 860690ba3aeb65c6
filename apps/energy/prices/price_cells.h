/* The cells that all price files have. A function that returns false or NULL has reported an error
 * at the row. */
#ifndef APPS_ENERGY_PRICES_PRICE_CELLS_H
#define APPS_ENERGY_PRICES_PRICE_CELLS_H

#include "apps/energy/prices/price_options.h"
#include "apps/formats/list/values.h"

/* Folded headings. */
#define PRICE_HEADINGS "price|prix|prijs|preis|arbeitspreis|prix de vente"
#define SCHEDULE_HEADINGS                                                                          \
    "schedule|tariff|grille|grille tarifaire|calendrier|tarif|tarief|tariefschema|tarifplan|"      \
    "zeitplan|price schedule|preisplan|prijsschema"

/* False if the row has cells beyond the header. */
bool row_fits_header(const struct list *l, const struct row *row);

/* A whole number from 0 to 100, also as "4.0"; else -1. */
int32_t small_number(struct bytes text);

/* The column with one of these headings, which may end in a unit; or NO_COLUMN. */
uint32_t price_column_find(const struct row *header, const char *headings);

struct cell_column {
    uint32_t index; /* may be NO_COLUMN; then all its cells are blank */
    struct list_notation notation;
};

/* Infers the notation of a column of prices. With `must_be_stated`, no unit is assumed. */
struct cell_column price_column_open(struct list *l, uint32_t index, const struct price_options *o,
                                     bool must_be_stated);

/* Sets FIGURE_UNKNOWN for a blank cell. */
bool price_cell_read(const struct list *l, const struct row *row, const struct cell_column *column,
                     int64_t *ret);

/* Infers the order of day and month. A heading in French, Dutch or German has the day first. */
struct cell_column date_column_open(const struct list *l, uint32_t index,
                                    const struct price_options *o, bool day_first);

/* Reads a date, or a month such as 2027-03, as its first and last day. */
bool date_text_read(const struct list *l, const struct row *row, const struct cell *cell,
                    enum meter_dates order, int32_t ret_first_last[2]);

/* The same for a column. Leaves the days of a blank cell as they are. */
bool date_cell_read(const struct list *l, const struct row *row, const struct cell_column *column,
                    int32_t ret_first_last[2]);

/* A copy of a name that the contract accepts. `what` is "schedule" or "band". */
const char *name_cell_read(const struct list *l, const struct row *row, uint32_t column,
                           const char *what, struct arena *a);

/* The row's schedule, or else that of the options. */
const char *schedule_cell_read(const struct list *l, const struct row *row, uint32_t column,
                               const struct price_options *o, struct arena *a);

#endif
