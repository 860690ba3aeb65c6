/* EDC, the data centre of Czechia: a column for what each meter of a sharing group measured (IN)
 * and for what sharing left of it (OUT). */
#include <strings.h>

#include "apps/energy/meter/layout.h"

/* The column "OUT-859182499900000031-D", for the name "859182499900000031-D". */
static uint32_t find_rest(const struct row *row, struct bytes name)
{
    for (uint32_t i = 0; i < row->count; i++) {
        const char *heading = (const char *)row->cells[i].text.data;
        if (row->cells[i].text.size == 4 + name.size && strncasecmp(heading, "OUT-", 4) == 0 &&
            strncasecmp(heading + 4, (const char *)name.data, name.size) == 0) {
            return i;
        }
    }
    return NO_COLUMN;
}

/* "IN-859182499900000031-D": D delivers to the grid, O takes from it. */
static void take_column(struct layout *l, const struct row *row, uint32_t column)
{
    const struct bytes heading = row->cells[column].text;
    const uint8_t *t = heading.data;
    if (heading.size < 6 || strncasecmp((const char *)t, "IN-", 3) != 0 ||
        t[heading.size - 2] != '-') {
        return;
    }
    const bool produces = (t[heading.size - 1] | 0x20) == 'd';
    if (produces || (t[heading.size - 1] | 0x20) == 'o') {
        struct value_column *v =
            layout_value(l, column, bytes_of(t + 3, heading.size - 5),
                         produces ? METER_PRODUCES : METER_CONSUMES, unit_read(bytes_text("kWh")));
        v->negated = !produces;
        v->rest = find_rest(row, bytes_of(t + 3, heading.size - 3));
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
        take_column(l, row, i);
    }
    if (l->value_count == 0) {
        l->refusal = "energy shared between meters, and no readings: export the report with the "
                     "columns IN-...";
    }
    return true;
}
