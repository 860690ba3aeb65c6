/* E-Distribuzione, Italy: a row a day, a column a quarter-hour. */
#include <stdlib.h>

#include "apps/energy/meter/layout.h"

/* "10:15-10:30": the minute of the day at which it begins, or -1. */
static int32_t minute_of(struct bytes heading)
{
    const uint8_t *t = heading.data;
    for (size_t i = 0; i < 5 && heading.size >= 5; i++) {
        if (i == 2 ? t[i] != ':' : t[i] < '0' || t[i] > '9') {
            return -1;
        }
    }
    return heading.size < 5
               ? -1
               : ((t[0] - '0') * 10 + t[1] - '0') * 60 + (t[3] - '0') * 10 + t[4] - '0';
}

static int compare(const void *a, const void *b)
{
    const struct value_column *x = a;
    const struct value_column *y = b;
    return x->minute - y->minute;
}

bool edistribuzione_heading(struct layout *l, const struct row *row)
{
    uint32_t date = row_find(row, "giorno");
    size_t quarters = 0;
    for (uint32_t i = 0; i < row->count; i++) {
        quarters += minute_of(row->cells[i].text) >= 0;
    }
    if (date == NO_COLUMN || quarters < 92) {
        return false;
    }
    l->format = "E-Distribuzione";
    l->zone = "Europe/Rome";
    l->step_s = METER_QUARTER_S;
    l->date = date;
    l->meter = row_find(row, "pod");
    if (l->meter == NO_COLUMN) {
        (void)layout_meter_from_name(l, "IT", 12);
    }
    for (uint32_t i = 0; i < row->count; i++) {
        int32_t minute = minute_of(row->cells[i].text);
        if (minute >= 0) {
            layout_value(l, i, bytes_of(NULL, 0), METER_CONSUMES, unit_read(bytes_text("kWh")))
                ->minute = minute;
        }
    }
    /* The doubled hour of October is told by the order of its quarter-hours. */
    qsort(l->values, l->value_count, sizeof *l->values, compare);
    return true;
}
