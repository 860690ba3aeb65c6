/* Spain: Datadis and the distributors' own files, hours in kWh or Wh by CUPS. */
#include "apps/energy/meter/layout.h"

/* Amounts that were metered at the grid; the others (generated, self-consumed) are behind it. */
static const char CONSUMED[] = "consumo kwh|consumo wh|ae kwh|consumptionkwh|consumption kwh|"
                               "consumo|consumokwh";
static const char SURPLUS[] = "energiavertida kwh|energia vertida kwh|as kwh|surplusenergykwh|"
                              "surplusenergy kwh|generacion wh|generacion kwh|vertida kwh|"
                              "excedentes kwh";

static void take_value(struct layout *l, const struct row *row, uint32_t column,
                       enum meter_side side)
{
    char folded[HEADING_MAX];
    if (column != NO_COLUMN) {
        words_fold(row->cells[column].text, folded);
        const struct unit *unit = unit_read(bytes_text(words_have(folded, "wh") ? "Wh" : "kWh"));
        (void)layout_value(l, column, bytes_of(NULL, 0), side, unit);
    }
}

bool spain_heading(struct layout *l, const struct row *row)
{
    uint32_t meter = row_find(row, "cups");
    uint32_t both = row_find(row, "fecha hora");
    uint32_t date = row_find(row, "fecha|date");
    uint32_t time = row_find(row, "hora|time");
    uint32_t consumed = row_find(row, CONSUMED);
    uint32_t surplus = row_find(row, SURPLUS);
    if (meter == NO_COLUMN || (both == NO_COLUMN && (date == NO_COLUMN || time == NO_COLUMN)) ||
        (consumed == NO_COLUMN && surplus == NO_COLUMN)) {
        return false;
    }
    l->format = both == NO_COLUMN ? "Datadis, hours by CUPS" : "i-DE, hours by CUPS";
    l->zone = "Europe/Madrid";
    l->stamped = COLUMN_END;
    l->step_s = 3600;
    l->meter = meter;
    l->date = both == NO_COLUMN ? date : both;
    l->time = both == NO_COLUMN ? time : both;
    l->hours = both == NO_COLUMN;
    l->summer = row_find(row, "inv ver");
    l->quality = row_find(row, "metodo obtencion|metodoobtencion|obtainmethod|real estimado|"
                               "metodo de obtencion|obtain method");
    take_value(l, row, consumed, METER_CONSUMES);
    take_value(l, row, surplus, METER_PRODUCES);
    return true;
}
