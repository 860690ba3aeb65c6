/* Spain: Datadis and the distributors' own files, hours in kWh or Wh by CUPS. */
#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/take.h"

static const char CONSUMED[] = "consumo kwh|consumo wh|ae kwh|consumptionkwh|consumption kwh|"
                               "consumo|consumokwh";
static const char SURPLUS[] = "energiavertida kwh|energia vertida kwh|as kwh|surplusenergykwh|"
                              "surplusenergy kwh|generacion wh|generacion kwh|vertida kwh|"
                              "excedentes kwh";

static const char SELF_CONSUMED[] = "energiaautoconsumida kwh|energia autoconsumida kwh|"
                                    "ae autocons kwh|selfconsumptionenergykwh|"
                                    "selfconsumptionenergy kwh|autoconsumo kwh|autoconsumo wh";

static const struct unit *unit_of(const struct row *row, uint32_t column)
{
    char folded[HEADING_MAX];
    words_fold(row_text(row, column), folded);
    return unit_read(bytes_text(words_have(folded, "wh") ? "Wh" : "kWh"));
}

static void add_value(struct layout *l, const struct row *row, uint32_t column,
                      enum meter_side side)
{
    if (column != NO_COLUMN) {
        (void)layout_value(l, column, bytes_of(NULL, 0), side, unit_of(row, column));
    }
}

/* Self-consumed energy is a share only in a collective scheme; otherwise it never passed the grid.
 * The file does not say which, so it is read only on request. The surplus never includes it. A
 * consumer's surplus is the unused part of her coefficient, which another meter produced. */
static void add_shares(struct layout *l, const struct row *row)
{
    const uint32_t column = row_find(row, SELF_CONSUMED);
    const enum meter_consumption given =
        l->take == NULL ? METER_CONSUMPTION_ASK : l->take->options->consumption;
    if (given == METER_CONSUMPTION_ASK || column == NO_COLUMN) {
        l->unexplained_shares = column;
        return;
    }
    for (struct value_column *v = l->values; v < l->values + l->value_count; v++) {
        v->shared = column;
        v->lacks_share = v->side == METER_PRODUCES || given == METER_CONSUMPTION_NET;
        v->if_listed = true;
        if (v->unit != unit_of(row, column)) {
            l->refusal = "the self-consumed energy has another unit than the readings; ask for "
                         "all in kWh";
        }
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
    add_value(l, row, consumed, METER_CONSUMES);
    add_value(l, row, surplus, METER_PRODUCES);
    add_shares(l, row);
    return true;
}
