/* The second pass: rows become readings. */
#include "apps/energy/meter/tabular.h"
#include "apps/formats/table/meter_number.h"
#include "base/require.h"

/* ---- points ---- */

static enum meter_side side_of(const struct tabular *s, const struct row *row,
                               const struct value_column *v)
{
    char folded[HEADING_MAX];
    bool by_row = s->layout->side != NO_COLUMN;
    /* People head the one column of all meters "Verbrauch": each row knows better. */
    if (v->side != METER_ASK && !(by_row && s->layout->value_count == 1)) {
        return v->side;
    }
    if (by_row) {
        words_fold(row_text(row, s->layout->side), folded);
        return strcmp(folded, "cons") == 0   ? METER_CONSUMES
               : strcmp(folded, "prod") == 0 ? METER_PRODUCES
                                             : words_side(folded);
    }
    return s->layout->meter_side;
}

/* What the table or the row says, if its values are shares or rests. */
static struct share_label label_of(const struct tabular *s, const struct series *series)
{
    return s->layout->label.amount != METER_METERED ? s->layout->label : series->label;
}

/* "Autoconsommation" is a consumer's share, unless her meter is known only to produce. */
static enum meter_side side_of_share(const struct tabular *s, struct share_label label,
                                     struct bytes id)
{
    const enum meter_side known = take_known_side(s->take, id);
    return label.side_is_implied && known != METER_ASK ? known : label.side;
}

/* Spreadsheets take the zero from the front of French ids, which have 14 digits. Only a list can
 * confirm that it was a zero that went missing. */
static bool is_unknown_short_prm(const struct tabular *s, struct bytes id)
{
    return s->layout->french && meter_number_trim(id).size == 13 && !take_own_id(id) &&
           !take_knows(s->take, id);
}

static struct bytes id_of(const struct tabular *s, const struct row *row,
                          const struct value_column *v)
{
    const struct layout *l = s->layout;
    const char *given = s->take->options->meter;
    return v->meter != NULL        ? bytes_text(v->meter)
           : l->meter != NO_COLUMN ? row_text(row, l->meter)
           : given != NULL         ? bytes_text(given)
           : l->meter_id != NULL   ? bytes_text(l->meter_id)
                                   : bytes_of(NULL, 0);
}

/* Whether the contract or the list has the meter only in the direction that v is not. */
static bool is_listed_otherwise(const struct tabular *s, const struct row *row,
                                const struct value_column *v)
{
    const struct bytes id = id_of(s, row, v);
    const enum meter_side known = id.size == 0 ? METER_ASK : take_known_side(s->take, id);
    return known != METER_ASK && v->side != METER_ASK && known != v->side;
}

static uint32_t make_point(struct tabular *s, const struct series *series, const struct row *row,
                           const struct value_column *v)
{
    const struct layout *l = s->layout;
    const struct share_label label = label_of(s, series);
    struct bytes id = id_of(s, row, v);
    struct place at = tabular_place(s, row, l->meter == NO_COLUMN ? v->column : l->meter);
    if (id.size == 0 && l->meter == NO_COLUMN) {
        at.line = l->line;
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   "whose meter is it? Neither the file nor its name has the id; give --meter-id "
                   "ID");
        findings_suggest(s->take->findings, "meter-id", NULL);
        return TAKE_NO_POINT;
    }
    if (is_unknown_short_prm(s, id)) {
        find_fault(s->take->findings, &at, id,
                   "a PRM has 14 digits: a spreadsheet took the zero from its front; format the "
                   "column as text before the ids come in");
        return TAKE_NO_POINT;
    }
    const bool by_label = label.amount != METER_METERED && l->value_count == 1;
    enum meter_side side = by_label ? side_of_share(s, label, id) : side_of(s, row, v);
    if (side == METER_ASK && l->side != NO_COLUMN && !by_label) {
        at = tabular_place(s, row, l->side);
        find_fault(s->take->findings, &at, row_text(row, l->side),
                   "is this consumption or production? One of the words is expected");
        return TAKE_NO_POINT;
    }
    if (l->own && side == METER_ASK) {
        id = take_printed(s->take, id, &side);
    }
    return take_point(s->take, id, side, &at);
}

/* Of a wide table's column, or of a long table's row: asked once each. */
static uint32_t point_of(struct tabular *s, struct series *series, const struct row *row,
                         size_t index)
{
    const struct layout *l = s->layout;
    bool by_row = l->meter != NO_COLUMN || l->side != NO_COLUMN;
    if (by_row && l->value_count > 1) {
        return make_point(s, series, row, &l->values[index]);
    }
    uint32_t *known = by_row ? &series->point : &s->points[index];
    bool *asked = by_row ? &series->asked : &s->asked[index];
    if (!*asked) {
        *asked = true;
        *known = make_point(s, series, row, &l->values[index]);
    }
    return *known;
}

/* ---- values ---- */

static const struct unit *unit_of(struct tabular *s, const struct row *row,
                                  const struct value_column *v)
{
    if (s->layout->unit == NO_COLUMN) {
        return v->unit;
    }
    const struct unit *unit = unit_read(row_text(row, s->layout->unit));
    struct place at = tabular_place(s, row, s->layout->unit);
    if (unit != NULL && v->unit != NULL && s->layout->plain && unit != v->unit) {
        find_fault(
            s->take->findings, &at, row_text(row, s->layout->unit),
            "another unit than the heading of the numbers says; write the right one in both");
        return NULL;
    }
    if (unit == NULL && v->unit != NULL && s->layout->plain) {
        return v->unit; /* "Einheit" is also a flat */
    }
    if (unit == NULL) {
        find_fault(s->take->findings, &at, row_text(row, s->layout->unit),
                   "no unit of electric energy: kWh is expected; is this a gas meter?");
    }
    return unit;
}

/* The cell's number; false: a fault was told. */
static bool read_number(struct tabular *s, const struct row *row, uint32_t column,
                        struct decimal *ret)
{
    const struct cell *cell = &row->cells[column];
    struct place at = tabular_place(s, row, column);
    struct bytes number = cell->text;
    (void)tabular_strip_unit(&number); /* tabular_check_cell_unit compares it */
    bool good = cell->number ? decimal_parse(number, ret) : number_parse(number, s->decimal, ret);
    if (good && cell->number) {
        *ret = decimal_of_sheet(*ret);
    }
    if (!good) {
        find_fault(s->take->findings, &at, cell->text,
                   "no reading: a number is expected, or nothing where there is none");
    }
    return good;
}

/* The energy of a short step is not a whole mWh, so its power is kept until it is added up. */
static bool keeps_power(const struct unit *unit, int64_t step_s)
{
    return unit->power && take_is_short_step(step_s);
}

/* What one of the unit is in a struct take_value. */
static int64_t factor_of(const struct unit *unit, int64_t step_s)
{
    return unit->power && !keeps_power(unit, step_s) ? unit->mwh * step_s / 3600 : unit->mwh;
}

/* To mWh; a fault if the sign is wrong, the number too large, or too fine for our own files. */
static bool to_mwh(struct tabular *s, const struct row *row, uint32_t column,
                   const struct value_column *v, struct decimal d, const struct unit *unit,
                   int64_t step_s, int64_t *ret)
{
    struct place at = tabular_place(s, row, column);
    struct bytes text = row->cells[column].text;
    bool rounded = false;
    if (d.digits != 0 && d.negative != v->negated) {
        find_fault(s->take->findings, &at, text,
                   v->negated ? "consumption is written below zero in this format"
                              : "below zero: a reading is what was consumed, or what was produced");
        return false;
    }
    if (unit->power && step_s == 0) {
        find_fault(
            s->take->findings, &at, text,
            "%s is power, and no other row shows how long it lasted: give --step 15, 30 or 60",
            unit->name);
        findings_suggest(s->take->findings, "step", NULL);
        return false;
    }
    if (!decimal_to_mwh(d, factor_of(unit, step_s), ret, &rounded)) {
        find_fault(s->take->findings, &at, text, "no meter reads so much");
        return false;
    }
    if (rounded && s->layout->own) {
        find_fault(s->take->findings, &at, text, "finer than 0.001 Wh: at most 3 decimals of Wh");
        return false;
    }
    if (rounded) {
        take_remark(s->take, TAKE_ROUNDED);
    }
    return true;
}

static bool is_estimated(struct tabular *s, const struct row *row, const struct value_column *v)
{
    char folded[HEADING_MAX];
    uint32_t column = v->quality == NO_COLUMN ? s->layout->quality : v->quality;
    if (column == NO_COLUMN && s->layout->columns > 0) {
        column = (uint32_t)s->layout->columns; /* a remark without a heading */
    }
    struct bytes text = row_text(row, column);
    return text.size > 0 && words_estimated(words_fold(text, folded));
}

static void note_step(struct tabular *s, const struct row *row, int64_t step_s)
{
    if (step_s > 0) {
        s->steps |= step_s == METER_QUARTER_S ? 1 : step_s == 1800 ? 2 : 4;
        if (step_s < METER_QUARTER_S) {
            s->short_step_s = step_s;
        }
        if (s->step_s > 0 && s->step_s != step_s && s->step_line == 0) {
            s->step_line = row->line;
        }
        s->step_s = step_s;
    }
}

/* ---- shares ---- */

enum { NO_PART = -1 };

/* The share and the rest that stand beside a value, converted like it. */
struct parts {
    int64_t shared, rest; /* or NO_PART */
};

/* The value that the layout's row_shared and row_rest belong to: the first that has a reading,
 * unless its meter is known only in the other direction, as a roof whose consumption is 0. */
static const struct value_column *main_value(const struct tabular *s, const struct row *row)
{
    const struct layout *l = s->layout;
    const struct value_column *best = l->values;
    int best_rank = -1;
    for (const struct value_column *v = l->values; v < l->values + l->value_count; v++) {
        const int rank =
            2 * !number_blank(row_text(row, v->column)) + !is_listed_otherwise(s, row, v);
        if (rank > best_rank) {
            best = v;
            best_rank = rank;
        }
    }
    return best;
}

/* An unreadable share does not invalidate the reading, unless it is a part of it. */
static int64_t read_part(struct tabular *s, const struct row *row, uint32_t column,
                         const struct value_column *v, int64_t factor)
{
    struct decimal d;
    int64_t mwh;
    bool rounded = false;
    if (number_blank(row_text(row, column))) {
        return NO_PART;
    }
    const struct cell *cell = &row->cells[column];
    const struct place at = tabular_place(s, row, column);
    struct bytes number = cell->text;
    const struct unit *own = tabular_strip_unit(&number);
    const bool is_number =
        cell->number ? decimal_parse(number, &d) : number_parse(number, s->share_decimal, &d);
    if (is_number && (own == NULL || own == v->unit) && decimal_to_mwh(d, factor, &mwh, &rounded) &&
        (d.negative == v->negated || mwh == 0)) {
        return mwh;
    }
    if (v->lacks_share) {
        find_fault(s->take->findings, &at, cell->text,
                   "no reading: a number is expected, or nothing where there is none");
    } else {
        find_warning(s->take->findings, &at, cell->text,
                     "this allocation is not an amount of energy and is not compared");
    }
    return NO_PART;
}

static struct parts read_parts(struct tabular *s, const struct row *row,
                               const struct value_column *v, int64_t factor)
{
    const struct layout *l = s->layout;
    uint32_t shared = v->shared;
    uint32_t rest = layout_rest(v, row);
    if ((l->row_shared != NO_COLUMN || l->row_rest != NO_COLUMN) && main_value(s, row) == v) {
        if (number_blank(row_text(row, shared))) {
            shared = l->row_shared;
        }
        if (number_blank(row_text(row, rest))) {
            rest = l->row_rest;
        }
    }
    return (struct parts){.shared = read_part(s, row, shared, v, factor),
                          .rest = read_part(s, row, rest, v, factor)};
}

static void take_parts(struct tabular *s, struct take_value value, struct parts parts,
                       const struct place *at)
{
    if (parts.shared != NO_PART) {
        value.amount = METER_SHARED;
        value.mwh = parts.shared;
        take_value(s->take, value, at);
    }
    if (parts.rest != NO_PART) {
        value.amount = METER_REST;
        value.mwh = parts.rest;
        take_value(s->take, value, at);
    }
}

/* Their reading may be in another row or file; if not, the pairing reports them. Zeros are left
 * out, because reports fill their empty rows with them. */
static void take_lone_parts(struct tabular *s, struct series *series, const struct row *row,
                            size_t index, const struct slot_time *slot)
{
    const struct value_column *v = &s->layout->values[index];
    const struct unit *unit = v->unit != NULL ? v->unit : unit_read(row_text(row, s->layout->unit));
    if (unit == NULL || (unit->power && slot->step_s == 0) || v->lacks_share) {
        return;
    }
    const struct parts parts = read_parts(s, row, v, factor_of(unit, slot->step_s));
    if (parts.shared <= 0 && parts.rest <= 0) {
        return;
    }
    const struct place at = tabular_place(s, row, v->column);
    const struct take_value value = {.point = point_of(s, series, row, index),
                                     .start_s = slot->start_s,
                                     .step_s = slot->step_s,
                                     .is_power = keeps_power(unit, slot->step_s)};
    if (value.point != TAKE_NO_POINT) {
        take_parts(s, value, parts, &at);
    }
}

/* ---- cells ---- */

/* Where a row names its meter and has a column for each direction, most meters fill only one. */
static bool has_other_direction(const struct tabular *s, const struct row *row,
                                const struct value_column *v)
{
    const struct layout *l = s->layout;
    for (const struct value_column *other = l->values; other < l->values + l->value_count;
         other++) {
        if (v->meter == NULL && other->meter == NULL && other->side != v->side &&
            !number_blank(row_text(row, other->column))) {
            return true;
        }
    }
    return false;
}

/* False: the cell has no reading of its own; that has been reported or counted. */
static bool has_reading(struct tabular *s, const struct row *row, const struct value_column *v,
                        uint32_t column)
{
    if (!number_blank(row_text(row, v->total))) {
        const struct place tariff = tabular_place(s, row, column);
        find_note(s->take->findings, &tariff, bytes_of(NULL, 0),
                  "the columns of single tariffs are not read where the row has their total");
        return false;
    }
    if (number_blank(row_text(row, column))) {
        if (!has_other_direction(s, row, v)) {
            take_remark(s->take, TAKE_BLANK);
        }
        return false;
    }
    return true;
}

static void take_cell(struct tabular *s, struct series *series, const struct row *row, size_t index,
                      enum slot_end end, const struct slot_time *slot)
{
    const struct value_column *v = &s->layout->values[index];
    struct bytes instead = row_text(row, v->instead);
    uint32_t column = number_blank(instead) ? v->column : v->instead;
    struct decimal d;
    int64_t mwh;
    if (v->if_listed && is_listed_otherwise(s, row, v)) {
        return;
    }
    if (!has_reading(s, row, v, column)) {
        if (end == SLOT_GOOD && !s->dry) {
            take_lone_parts(s, series, row, index, slot);
        }
        return;
    }
    struct place at = tabular_place(s, row, column);
    const struct unit *unit = unit_of(s, row, v);
    if (unit != NULL) {
        tabular_check_cell_unit(s, row, column, unit);
    }
    bool good = read_number(s, row, column, &d);
    if (good && end == SLOT_UNREAL && d.digits != 0) {
        find_fault(s->take->findings, &at, row->cells[column].text,
                   "the clock leapt over this hour that night, so no reading can be there: are the "
                   "times UTC or always winter time? Give --zone UTC or --zone +01:00, or ask for "
                   "the file with local times");
        findings_suggest(s->take->findings, "zone", NULL);
    }
    if (!good || end != SLOT_GOOD) {
        return;
    }
    uint32_t point = point_of(s, series, row, index);
    if (unit == NULL || point == TAKE_NO_POINT ||
        !to_mwh(s, row, column, v, d, unit, slot->step_s, &mwh) || s->dry) {
        return;
    }
    note_step(s, row, slot->step_s);
    const struct parts parts = read_parts(s, row, v, factor_of(unit, slot->step_s));
    const struct take_value value = {
        .point = point,
        .amount = label_of(s, series).amount,
        .start_s = slot->start_s,
        .step_s = slot->step_s,
        .mwh = v->lacks_share && parts.shared != NO_PART ? mwh + parts.shared : mwh,
        .is_power = keeps_power(unit, slot->step_s),
        .estimated = is_estimated(s, row, v)};
    take_value(s->take, value, &at);
    take_parts(s, value, parts, &at);
}

/* ---- rows ---- */

/* Whether the row has all cells of the heading, and nothing behind them. */
static bool whole_row(struct tabular *s, const struct row *row)
{
    struct place at = tabular_place(s, row, 0);
    at.column = 0;
    if (s->table->sheet == NULL && row->count + s->layout->twin_shift < s->layout->columns) {
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   "fewer cells than the heading has: the row is cut off");
        return false;
    }
    for (size_t i = s->layout->columns; i < row->count && s->layout->columns > 0; i++) {
        char folded[HEADING_MAX];
        const bool estimate = i == s->layout->columns &&
                              words_estimated(words_fold(row->cells[i].text, folded)) &&
                              folded[0] > '9';
        if (row->cells[i].text.size > 0 && !estimate) {
            at = tabular_place(s, row, (uint32_t)i);
            find_fault(s->take->findings, &at, row->cells[i].text,
                       "more cells than the heading has: a decimal comma where the comma "
                       "separates cells?");
            return false;
        }
    }
    return true;
}

static struct bytes first_text(const struct row *row)
{
    uint32_t i = 0;
    while (i + 1 < row->count && row->cells[i].text.size == 0) {
        i++;
    }
    return row_text(row, i);
}

/* A second table on the right may be ignored only while its rows cover whole days. */
static bool twin_has_sums(struct tabular *s, const struct row *row)
{
    enum { SHORT_DAY_S = 22 * 3600 };
    const struct layout *l = s->layout;
    const uint32_t from = l->time + l->twin_shift;
    const uint32_t until = l->end_time == NO_COLUMN ? NO_COLUMN : l->end_time + l->twin_shift;
    const struct place at = tabular_place(s, row, from);
    struct moment start;
    struct moment end;
    if (tabular_width(row) <= l->times[0] + l->twin_shift) {
        return true;
    }
    if (from < row->count && until < row->count &&
        moment_parse(&row->cells[from], s->dates, s->table->date1904, &start) &&
        moment_parse(&row->cells[until], s->dates, s->table->date1904, &end) && start.date &&
        end.s - start.s >= SHORT_DAY_S) {
        find_note(s->take->findings, &at, bytes_of(NULL, 0),
                  "the second table has daily totals and is not read");
        return true;
    }
    find_fault(s->take->findings, &at, bytes_of(NULL, 0), "%s: %s", l->format, TWO_TABLES);
    return false;
}

static bool take_row(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    const struct layout *l = s->layout;
    enum slot_end end = SLOT_BAD;
    struct slot_time slot;
    uint64_t before = s->take->value_count;
    if (row->line <= l->line) {
        return true;
    }
    if (!tabular_is_data(s, row)) {
        struct place at = tabular_place(s, row, 0);
        at.column = 0;
        if (tabular_is_other_heading(s, row)) {
            find_fault(s->take->findings, &at, first_text(row),
                       "another table begins here: put it into a file or a sheet of its own");
            return false;
        }
        find_note(s->take->findings, &at, first_text(row),
                  "this row is left out: a sum, a note or a heading");
        tabular_check_note_units(s, row);
        return true;
    }
    if (!tabular_screen_row(s, row, s->take->findings)) {
        return true;
    }
    if (l->twin_shift > 0 && !twin_has_sums(s, row)) {
        return false;
    }
    struct series *series = tabular_series(s, row);
    if (series == NULL || !whole_row(s, row)) {
        return true;
    }
    if (l->values[0].minute < 0) {
        end = tabular_slot(s, series, row, -1, &slot);
        if (end == SLOT_BAD) {
            return true;
        }
    }
    for (size_t i = 0; i < l->value_count; i++) {
        int32_t minute = l->values[i].minute;
        if (minute >= 0 && number_blank(row_text(row, l->values[i].column))) {
            continue;
        }
        if (minute >= 0) {
            end = tabular_slot(s, series, row, minute, &slot);
        }
        if (end != SLOT_BAD) {
            take_cell(s, series, row, i, end, &slot);
        }
    }
    s->take->blank_rows += l->meter == NO_COLUMN && s->take->value_count == before;
    return true;
}

void tabular_take(struct tabular *s)
{
    require(s->layout->value_count > 0);
    table_each(s->table, s->take->findings, take_row, s);
}
