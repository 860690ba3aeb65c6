/* A price series: a price for each hour, half-hour or quarter-hour.
 *
 *   series.c finds the layout and reads the rows > series_times.c gives each its interval */
#ifndef APPS_ENERGY_PRICES_SERIES_H
#define APPS_ENERGY_PRICES_SERIES_H

#include "apps/energy/prices/price_cells.h"
#include "apps/formats/table/moment.h"

/* For list_find_header. */
size_t series_score_header(const struct row *row);

/* OMIE's files have no header. If the list is one, gives it a header and returns true. */
bool series_adopt_omie(struct list *l);

/* States the prices of a list whose header was found. */
void series_read(struct list *l, const struct price_options *o, struct schedules *to);

/* ---- between series.c and series_times.c ---- */

struct series_row {
    uint64_t line;
    int64_t price;
    struct moment shown;       /* only its date, if periods are numbered */
    int32_t number;            /* of the period in its day */
    int64_t start_s, length_s; /* a length of 0 is not known yet */
};

struct series {
    const struct list *list;
    const struct price_options *options;
    struct civil_zone zone; /* of times without an offset */
    struct civil_zone community_zone;
    enum meter_stamped stamped;
    struct series_row *rows;
    size_t count;
};

/* Each sets the start and length of all rows, and may sort them. False after an error. */
bool series_place_numbered(struct series *s);
bool series_place_stamped(struct series *s);

#endif
