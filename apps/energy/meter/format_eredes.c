/* E-REDES, Portugal: mean power of a quarter-hour, at its end, by the clocks of Lisbon. */
#include "apps/energy/meter/layout.h"

/* What was metered counts; where a file has it not, what was registered after sharing. */
static const char CONSUMED[] = "consumo medido na ic ativa kw|consumo medido ativa kw";
static const char CONSUMED_ELSE[] = "consumo registado ativa kw|consumo registado na ic ativa kw";
static const char FED[] = "injecao na rede medida na ic ativa kw|injecao medida na ic ativa kw|"
                          "injecao na rede medida ativa kw";
static const char FED_ELSE[] = "injecao na rede registada ativa kw|injecao registada ativa kw|"
                               "producao registada ativa kw|injecao na rede registado ativa kw";

static void take_value(struct layout *l, uint32_t metered, uint32_t other, enum meter_side side)
{
    uint32_t column = metered == NO_COLUMN ? other : metered;
    if (column != NO_COLUMN) {
        (void)layout_value(l, column, bytes_of(NULL, 0), side, unit_read(bytes_text("kW")));
    }
}

bool eredes_heading(struct layout *l, const struct row *row)
{
    uint32_t label = row_find(row, "cpe");
    struct bytes id = label == NO_COLUMN ? bytes_of(NULL, 0) : row_text(row, label + 1);
    uint32_t date = row_find(row, "data");
    uint32_t time = row_find(row, "hora");
    if (bytes_has_prefix(id, bytes_text("PT"))) {
        layout_meter(l, id);
    }
    if (date == NO_COLUMN || time == NO_COLUMN) {
        return false;
    }
    uint32_t consumed = row_find(row, CONSUMED);
    uint32_t fed = row_find(row, FED);
    bool metered = consumed != NO_COLUMN || fed != NO_COLUMN;
    take_value(l, consumed, metered ? NO_COLUMN : row_find(row, CONSUMED_ELSE), METER_CONSUMES);
    take_value(l, fed, metered ? NO_COLUMN : row_find(row, FED_ELSE), METER_PRODUCES);
    if (l->value_count == 0) {
        return false;
    }
    if (l->meter_id == NULL) {
        l->meter = label;
        (void)layout_meter_from_name(l, "PT", 18);
    }
    l->format = "E-REDES";
    l->zone = "Europe/Lisbon";
    l->stamped = COLUMN_END;
    l->step_s = METER_QUARTER_S;
    l->date = date;
    l->time = time;
    l->quality = row_find(row, "estado");
    return true;
}
