/* Netz Niederösterreich: one meter a file, kWh at the end of each quarter-hour. */
#include "apps/energy/meter/layout.h"

/* "Zählpunkt;AT00..." above the heading. */
static void take_title(struct layout *l, const struct row *row)
{
    for (uint32_t i = 0; i < row->count; i++) {
        struct bytes text = row->cells[i].text;
        if (text.size == 33 && bytes_has_prefix(text, bytes_text("AT"))) {
            layout_meter(l, text);
        }
    }
}

bool netz_noe_heading(struct layout *l, const struct row *row)
{
    uint32_t time = row_find(row, "messzeitpunkt");
    uint32_t consumed = row_find(row, "verbrauch kwh|gemessener verbrauch kwh");
    uint32_t fed = row_find(row, "gemessene menge kwh|einspeisung kwh");
    if (time == NO_COLUMN || (consumed == NO_COLUMN && fed == NO_COLUMN)) {
        take_title(l, row);
        return false;
    }
    l->format = "Netz NÖ";
    l->zone = "Europe/Vienna";
    l->stamped = COLUMN_END;
    l->step_s = METER_QUARTER_S;
    l->date = l->time = time;
    l->quality = row_find(row, "qualitat|ersatzwert");
    if (l->meter_id == NULL) {
        (void)layout_meter_from_name(l, "AT", 31);
    }
    const struct unit *unit = unit_read(bytes_text("kWh"));
    if (consumed != NO_COLUMN) {
        layout_value(l, consumed, bytes_of(NULL, 0), METER_CONSUMES, unit)->shared =
            row_find(row, "eigendeckung kwh");
    }
    if (fed != NO_COLUMN) {
        layout_value(l, fed, bytes_of(NULL, 0), METER_PRODUCES, unit)->rest =
            row_find(row, "gemeinschaftsuberschuss kwh");
    }
    return true;
}
