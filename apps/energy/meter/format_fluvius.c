/* Fluvius, Flanders' grid operator: a row for each quarter-hour and register. */
#include "apps/energy/meter/layout.h"

bool fluvius_heading(struct layout *l, const struct row *row)
{
    uint32_t date = row_find(row, "van datum|from date");
    uint32_t time = row_find(row, "van tijdstip|from time");
    uint32_t meter = row_find(row, "ean|ean code");
    uint32_t side = row_find(row, "register");
    uint32_t value = row_find(row, "volume");
    if (date == NO_COLUMN || time == NO_COLUMN || meter == NO_COLUMN || side == NO_COLUMN ||
        value == NO_COLUMN) {
        return false;
    }
    l->format = "Fluvius";
    l->zone = "Europe/Brussels";
    l->date = date;
    l->time = time;
    l->end_date = row_find(row, "tot datum|until date|to date");
    l->end_time = row_find(row, "tot tijdstip|until time|to time");
    l->meter = meter;
    l->side = side;
    l->unit = row_find(row, "eenheid|unit");
    l->quality = row_find(row, "validatiestatus|validation status");
    (void)layout_value(l, value, bytes_of(NULL, 0), METER_ASK,
                       l->unit == NO_COLUMN ? unit_read(bytes_text("kWh")) : NULL);
    return true;
}
