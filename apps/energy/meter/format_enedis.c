/* Enedis, France's grid operator: load curves as mean power, in four forms. */
#include <string.h>

#include "apps/energy/meter/layout.h"

enum { BEFORE, VALUES_FOLLOW, HEADING_FOLLOWS };

/* ---- the file of a request: a line about the meter, then Horodate;Valeur ---- */

/* Where the columns of the first line stand; its values are in the next one. */
static bool take_facts(struct layout *l, const struct row *row)
{
    char folded[HEADING_MAX];
    words_fold(row_text(row, l->side), folded); /* Type de donnees */
    if (!words_have(folded, "courbe")) {
        l->refusal = "registers or peaks, and no load curve: ask for the load curve (Courbe de "
                     "charge), or export it from your account";
        return true;
    }
    words_fold(row_text(row, l->quality), folded); /* Grandeur physique */
    if (words_have(folded, "reactive")) {
        l->refusal = "reactive energy: ask for active energy (Energie active)";
        return true;
    }
    struct bytes step = row_text(row, l->end_time);
    for (size_t i = 0; i < step.size && step.data[i] >= '0' && step.data[i] <= '9'; i++) {
        l->step_s = l->step_s * 10 + (step.data[i] - '0') * 60;
    }
    l->meter_side = words_side(words_fold(row_text(row, l->end_date), folded));
    l->label = quantity_share_label(row_text(row, l->end_date)); /* Grandeur metier */
    l->french = true;
    struct bytes unit = row_text(row, l->unit);
    (void)layout_value(l, 0, row_text(row, l->meter), l->meter_side,
                       unit_read(unit.size == 0 ? bytes_text("W") : unit));
    return false;
}

bool enedis_curve_heading(struct layout *l, const struct row *row)
{
    if (l->state == BEFORE) {
        l->meter = row_find(row, "identifiant prm");
        l->side = row_find(row, "type de donnees");
        if (l->meter == NO_COLUMN || l->side == NO_COLUMN) {
            return false;
        }
        l->end_date = row_find(row, "grandeur metier");
        l->quality = row_find(row, "grandeur physique");
        l->unit = row_find(row, "unite");
        l->end_time = row_find(row, "pas en minutes");
        l->state = VALUES_FOLLOW;
        l->format = "Enedis load curve";
        return false;
    }
    if (l->state == VALUES_FOLLOW) {
        l->state = HEADING_FOLLOWS;
        bool refused = take_facts(l, row);
        l->meter = l->side = l->end_date = l->quality = l->unit = l->end_time = NO_COLUMN;
        return refused;
    }
    uint32_t value = row_find(row, "valeur");
    l->date = l->time = row_find(row, "horodate");
    if (l->date == NO_COLUMN || value == NO_COLUMN) {
        return false;
    }
    l->values[0].column = value;
    l->zone = "Europe/Paris";
    l->stamped = COLUMN_END;
    return true;
}

/* ---- R63: a row for each step; its "Date de" columns are the range of the export ---- */

bool enedis_r63_heading(struct layout *l, const struct row *row)
{
    l->date = l->time = row_find(row, "horodate");
    if (l->date == NO_COLUMN) {
        return false;
    }
    const uint32_t value = row_find(row, "valeur");
    l->meter = row_find(row, "identifiant prm");
    l->side = row_find(row, "grandeur metier");
    l->unit = row_find(row, "unite");
    l->duration = row_find(row, "pas");
    if (value == NO_COLUMN || l->meter == NO_COLUMN || l->side == NO_COLUMN ||
        l->unit == NO_COLUMN || l->duration == NO_COLUMN) {
        return false;
    }
    l->quantity = row_find(row, "grandeur physique");
    l->active_code = "pa";
    l->quality = row_find(row, "nature");
    l->format = "Enedis R63";
    l->zone = "Europe/Paris";
    l->stamped = COLUMN_END;
    l->french = true;
    (void)layout_value(l, value, bytes_of(NULL, 0), METER_ASK, unit_read(bytes_text("W")));
    return true;
}

/* ---- the file of a household's account: debut;fin;kW ---- */

bool enedis_history_heading(struct layout *l, const struct row *row)
{
    char folded[HEADING_MAX];
    uint32_t value = row_find(row, "kw");
    uint32_t begin = row_find(row, "debut");
    uint32_t end = row_find(row, "fin");
    if (value == NO_COLUMN || begin == NO_COLUMN || end == NO_COLUMN) {
        return false;
    }
    words_fold(bytes_text(l->file), folded);
    bool consumes = words_have(folded, "conso");
    bool produces = words_have(folded, "prod");
    if (row->count > 4 || consumes == produces) {
        return false; /* a plain table */
    }
    l->format = "Enedis load curve of an account";
    l->zone = "Europe/Paris";
    l->date = l->time = begin;
    l->end_date = l->end_time = end;
    l->meter_side = consumes ? METER_CONSUMES : METER_PRODUCES;
    (void)layout_meter_from_name(l, "", 14);
    (void)layout_value(l, value, bytes_of(NULL, 0), METER_ASK, unit_read(bytes_text("kW")));
    return true;
}

/* ---- the workbook of an account: a sheet a direction ---- */

/* The next cell behind a label that has something. */
static struct bytes beside(const struct row *row, uint32_t label)
{
    uint32_t i = label + 1;
    while (i < row->count && row->cells[i].text.size == 0) {
        i++;
    }
    return row_text(row, i);
}

/* What is known before the heading: the meter, and whether this is a load curve. */
static void take_label(struct layout *l, const struct row *row, uint32_t label)
{
    char folded[HEADING_MAX];
    words_fold(row->cells[label].text, folded);
    struct bytes value = beside(row, label);
    bool id = words_have(folded, "prm") || words_have(folded, "pdl") ||
              strcmp(folded, "point reference mesure") == 0;
    if (id && value.size > 0 && value.data[0] >= '0' && value.data[0] <= '9') {
        layout_meter(l, value);
    }
    if (strcmp(folded, "type de comptage") == 0) {
        words_fold(value, folded);
        l->meter_side = words_side(folded);
        const bool curve = words_have(folded, "moyenne") || words_have(folded, "courbe") ||
                           (words_have(folded, "horaire") && !words_have(folded, "maximale"));
        l->state = curve ? HEADING_FOLLOWS : VALUES_FOLLOW;
    }
}

bool enedis_sheet_heading(struct layout *l, const struct row *row)
{
    char folded[HEADING_MAX];
    for (uint32_t i = 0; i < row->count; i++) {
        take_label(l, row, i);
    }
    uint32_t begin = row_find(row, "debut");
    uint32_t end = row_find(row, "fin");
    uint32_t value = row_find(row, "valeur en kw|valeur en w");
    words_fold(bytes_text(l->sheet == NULL ? "" : l->sheet), folded);
    enum meter_side side = words_side(folded); /* the sheet is called after what it has */
    if (begin == NO_COLUMN || end == NO_COLUMN || value == NO_COLUMN ||
        (l->state == BEFORE && side == METER_ASK)) {
        return false;
    }
    l->format = "Enedis workbook";
    if (l->state == VALUES_FOLLOW || words_have(folded, "maximale")) {
        l->refusal = "peaks or registers, and no load curve (Puissance moyenne)";
        return true;
    }
    bool many;
    if (l->meter_side == METER_ASK) {
        l->meter_side = side;
    }
    l->french = true;
    l->zone = "Europe/Paris";
    l->date = l->time = begin;
    l->end_date = l->end_time = end;
    if (l->meter_id == NULL) {
        (void)layout_meter_from_name(l, "", 14);
    }
    (void)layout_value(l, value, bytes_of(NULL, 0), METER_ASK,
                       words_unit(row->cells[value].text, &many));
    return true;
}
