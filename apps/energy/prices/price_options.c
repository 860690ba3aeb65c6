#include "apps/energy/prices/price_options.h"

#include <string.h>

#include "apps/formats/table/decimal.h"
#include "input/findings.h"

enum { MONTH_SIZE = sizeof "YYYY-MM" - 1, HOUR_S = 3600 };

/* What one of the unit is in figures.h; 0: it is no unit of a price. */
static int64_t quanta_of(const char *unit)
{
    if (strcmp(unit, "EUR/MWh") == 0) {
        return PRICE_OF_ONE_EUR / 1000;
    }
    return strcmp(unit, PRICE_UNIT) == 0 ? PRICE_OF_ONE_EUR : 0;
}

const char *price_text(int64_t price, struct arena *a)
{
    const long long size = price < 0 ? -price : price;
    return arena_printf(a, "%s%lld.%05lld " PRICE_UNIT, price < 0 ? "-" : "",
                        size / PRICE_OF_ONE_EUR, size % PRICE_OF_ONE_EUR);
}

bool price_parse(const char *amount, int64_t *ret, bool *ret_rounded)
{
    const char *unit = amount == NULL ? NULL : strchr(amount, ' ');
    struct decimal d;
    if (unit == NULL || quanta_of(unit + 1) == 0 ||
        !decimal_parse(bytes_of(amount, (size_t)(unit - amount)), &d) ||
        !decimal_to_mwh(d, quanta_of(unit + 1), ret, ret_rounded)) {
        return false;
    }
    if (d.negative) {
        *ret = -*ret;
    }
    return true;
}

bool price_is_tiny(int64_t price)
{
    return price > 0 && price < PRICE_OF_ONE_EUR / 100;
}

void price_check_tiny(int64_t price, const struct place *at, struct findings *f, struct arena *a)
{
    if (price_is_tiny(price)) {
        find_fault(f, at, bytes_text(price_text(price, a)),
                   "this price is less than a cent; check the unit of its column");
    }
}

bool price_unit_parse(const char *text, struct stated_unit *ret)
{
    *ret = stated_unit_read(bytes_text(text), bytes_text(PRICE_UNIT));
    return !ret->ambiguous && !ret->mismatch && !ret->other_words &&
           strcmp(ret->name, "EUR") == 0 &&
           (strcmp(ret->per, "kWh") == 0 || strcmp(ret->per, "MWh") == 0);
}

bool date_or_month_parse(struct bytes text, int32_t ret_first_last[2])
{
    char first[] = "YYYY-MM-01";
    const bool is_month = text.size == MONTH_SIZE;
    int32_t day = 0;
    if (is_month) {
        memcpy(first, text.data, MONTH_SIZE);
    }
    if (civil_day_parse(is_month ? bytes_text(first) : text, &day) != NUM_OK ||
        day < SCHEDULE_DAY_FIRST || day > SCHEDULE_DAY_LAST) {
        return false;
    }
    ret_first_last[0] = day;
    ret_first_last[1] = is_month ? month_after(day) - 1 : day;
    return true;
}

bool series_is_step(int64_t length_s)
{
    return length_s == SCHEDULE_SLOT_S || length_s == HOUR_S / 2 || length_s == HOUR_S;
}
