/* EDC, the data centre of Czechia: a column for what each meter of a sharing group measured (IN)
 * and for what sharing left of it (OUT). */
#include "apps/energy/meter/layout.h"

/* "IN-859182499900000031-D" */
static void take_column(struct layout *l, uint32_t column, struct bytes heading)
{
    const uint8_t *t = heading.data;
    if (heading.size < 6 || (t[0] | 0x20) != 'i' || (t[1] | 0x20) != 'n' || t[2] != '-' ||
        t[heading.size - 2] != '-') {
        return;
    }
    bool produces = (t[heading.size - 1] | 0x20) == 'd';
    if (produces || (t[heading.size - 1] | 0x20) == 'o') {
        layout_value(l, column, bytes_of(t + 3, heading.size - 5),
                     produces ? METER_PRODUCES : METER_CONSUMES, unit_read(bytes_text("kWh")))
            ->negated = !produces;
    }
}

bool edc_heading(struct layout *l, const struct row *row)
{
    uint32_t date = row_find(row, "datum");
    uint32_t begin = row_find(row, "cas od");
    uint32_t end = row_find(row, "cas do");
    if (date == NO_COLUMN || begin == NO_COLUMN || end == NO_COLUMN) {
        return false;
    }
    l->format = "EDC, sharing group";
    l->zone = "Europe/Prague";
    l->step_s = METER_QUARTER_S;
    l->date = date;
    l->time = begin;
    for (uint32_t i = 0; i < row->count; i++) {
        take_column(l, i, row->cells[i].text);
    }
    if (l->value_count == 0) {
        l->refusal = "energy shared between meters, and no readings: export the report with the "
                     "columns IN-...";
    }
    return true;
}
