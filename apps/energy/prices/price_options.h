/* The options of a price import, and prices as texts. Nothing here reports an error.
 *
 * Code that reads the ledger includes this header, so it must not include those of tables: they
 * have another `struct row`. */
#ifndef APPS_ENERGY_PRICES_PRICE_OPTIONS_H
#define APPS_ENERGY_PRICES_PRICE_OPTIONS_H

#include "apps/energy/meter/meter.h"
#include "apps/energy/prices/schedule.h"
#include "apps/formats/table/stated_unit.h"

#define PRICE_UNIT "EUR/kWh"

enum { PRICE_OF_ONE_EUR = 100000 }; /* per kWh, in the unit of figures.h */

struct list;
struct row;

/* A NULL text or a zero is not given. */
struct price_options {
    const char *contract; /* for member numbers */
    const char *schedule; /* of a file that names none */
    const char *column;   /* the heading of a series' prices */
    struct stated_unit unit;
    bool has_zone;
    struct civil_zone zone; /* of a series' times without an offset */
    enum meter_stamped stamped;
    int64_t step_s;
    enum meter_dates dates;
    enum meter_decimal decimal;
    int32_t first, last; /* only these days count; within the range of schedule.h */
};

/* As the ledger writes it: "0.08540 EUR/kWh". */
const char *price_text(int64_t price, struct arena *a);

/* Reads that, or "85.4 EUR/MWh". Accepts NULL. Only sets *ret_rounded if it has rounded. */
bool price_parse(const char *amount, int64_t *ret, bool *ret_rounded);

/* Less than a cent, but not free: probably in another unit than its heading says. */
bool price_is_tiny(int64_t price);

/* Adds a notice if it is. */
struct findings;
struct place;
void price_check_tiny(int64_t price, const struct place *at, struct findings *f, struct arena *a);

/* False if the text is no unit of a price in euros. */
bool price_unit_parse(const char *text, struct stated_unit *ret);

/* Whether a price series may have intervals of this length. */
bool series_is_step(int64_t length_s);

/* Reads YYYY-MM-DD or YYYY-MM as its first and last day. */
bool date_or_month_parse(struct bytes text, int32_t ret_first_last[2]);

#endif
