#include "apps/energy/meter/tabular.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/meter/quantity.h"
#include "apps/formats/table/meter_number.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "base/siphash.h"

enum { UNREAD_NAMED_MAX = 20 };

/* ---- recognising ---- */

struct looking {
    table_heading *heading;
    struct layout *layout;
    size_t rows;
    bool found;
};

static bool has_digit(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] >= '0' && text.data[i] <= '9') {
            return true;
        }
    }
    return false;
}

/* A row of units or directions below a plain table's heading: ";kWh;kWh", ";Bezug (kWh)". */
static void look_units(struct layout *l, const struct row *row)
{
    char folded[HEADING_MAX];
    size_t units = 0;
    bool many;
    for (size_t i = 0; i < row->count; i++) {
        struct bytes text = row->cells[i].text;
        const bool other = quantity_of_label(text) != QUANTITY_TOTAL; /* "m3" */
        units += other || words_unit(text, &many) != NULL;
        if (!other && has_digit(text)) {
            return;
        }
    }
    for (size_t i = 0; i < l->value_count && units > 0; i++) {
        struct value_column *v = &l->values[i];
        struct bytes text = row_text(row, v->column);
        if (v->unit == NULL) {
            v->unit = words_unit(text, &many);
        }
        if (v->side == METER_ASK) {
            v->side = words_side(words_fold(text, folded));
        }
        l->line = row->line;
    }
}

static bool look(void *ctx, const struct row *row)
{
    struct looking *k = ctx;
    if (k->found) {
        look_units(k->layout, row);
        return false;
    }
    k->found = k->heading(k->layout, row);
    k->layout->line = k->found ? row->line - k->layout->with_data : 0;
    k->layout->heading_line = k->layout->line;
    k->layout->columns = k->found && !k->layout->with_data ? tabular_width(row) : 0;
    return k->found ? k->layout->plain : ++k->rows < HEAD_ROWS_MAX;
}

bool tabular_recognise(const struct table *t, const char *path, const struct take *take,
                       struct layout *ret)
{
    struct findings quiet = {0};
    bool found = false;
    *ret = layout_new(path, t->sheet);
    for (table_heading *const *f = TABLE_FORMATS; *f != NULL && !found; f++) {
        struct looking k = {.heading = *f, .layout = ret};
        ret->take = take;
        if (*f == mapped_heading) {
            mapped_prepare(ret, t);
            if (!ret->mapped) {
                continue;
            }
        }
        table_each(t, &quiet, look, &k);
        found = k.found;
        if (!found) {
            uint64_t near = ret->near_line;
            meter_layout_done(ret);
            *ret = layout_new(path, t->sheet);
            ret->near_line = near;
        }
    }
    findings_done(&quiet);
    return found;
}

/* ---- rows ---- */

struct place tabular_place(const struct tabular *s, const struct row *row, uint32_t column)
{
    uint32_t shown = column < row->count ? row->cells[column].column : 0;
    return (struct place){.file = s->table->source->name,
                          .sheet = s->table->sheet,
                          .line = row->line,
                          .column = s->table->sheet != NULL ? column + 1 : shown};
}

static bool has_values(const struct layout *l, const struct row *row)
{
    for (size_t i = 0; i < l->value_count; i++) {
        if (row_text(row, l->values[i].column).size > 0) {
            return true;
        }
    }
    return false;
}

/* Of a plain table: a date behind a weekday, or in a column that is not known yet. */
static bool has_time(const struct layout *l, const struct row *row)
{
    for (size_t i = 0; i < l->time_count; i++) {
        struct moment m;
        if (l->times[i] < row->count && row->cells[l->times[i]].text.size > 0 &&
            moment_parse(&row->cells[l->times[i]], METER_DATES_DMY, false, &m) && m.date) {
            return true;
        }
    }
    return false;
}

/* Sums, notes, lines and repeated headings stand between and below the readings. */
bool tabular_is_data(const struct tabular *s, const struct row *row)
{
    char folded[HEADING_MAX];
    bool digits = false;
    struct bytes date = row_text(row, s->layout->date);
    if ((date.size > 0 && date.data[0] >= '0' && date.data[0] <= '9') || has_time(s->layout, row)) {
        return true;
    }
    for (size_t i = 0; i < row->count; i++) {
        struct bytes text = row->cells[i].text;
        digits = digits || has_digit(text);
        if (text.size > 0 && words_sum(words_fold(text, folded))) {
            return false;
        }
    }
    words_fold(date, folded);
    /* "Created on 05.11.2025" */
    bool note = date.size > 0 && date.data[0] >= 'A' && !has_values(s->layout, row);
    return !note && digits && (folded[0] == '\0' || strcmp(folded, s->date_heading) != 0);
}

size_t tabular_width(const struct row *row)
{
    size_t width = row->count;
    while (width > 0 && row->cells[width - 1].text.size == 0) {
        width--;
    }
    return width;
}

static struct bytes series_key(const struct tabular *s, const struct row *row, char *key,
                               size_t room)
{
    struct bytes id = meter_number_key(row_text(row, s->layout->meter));
    struct bytes side = row_text(row, s->layout->side);
    size_t size = id.size < room / 2 ? id.size : room / 2;
    size_t more = side.size < room / 2 ? side.size : room / 2;
    if (size > 0) {
        memcpy(key, id.data, size);
    }
    if (more > 0) {
        memcpy(key + size, side.data, more);
    }
    return bytes_of(key, size + more);
}

struct series *tabular_series(struct tabular *s, const struct row *row)
{
    char key[256];
    if (s->layout->meter == NO_COLUMN && s->layout->side == NO_COLUMN) {
        s->series_count = 1;
        return &s->series[0];
    }
    struct bytes name = series_key(s, row, key, sizeof key);
    struct series *found = map_get(&s->by_key, name);
    if (found == NULL && s->series_count < SERIES_MAX) {
        found = &s->series[s->series_count++];
        found->point = TAKE_NO_POINT;
        found->label = quantity_share_label(row_text(row, s->layout->side));
        (void)map_put(&s->by_key, name, found);
    }
    if (found == NULL) {
        struct place at = tabular_place(s, row, s->layout->meter);
        find_fault(s->take->findings, &at, name, "more than %d meters: import them in parts",
                   METER_POINTS_MAX);
    }
    return found;
}

/* ---- the first pass ---- */

static bool see_heading(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    const struct layout *l = s->layout;
    if (row->line <= l->line || !tabular_is_data(s, row)) {
        return true;
    }
    if (l->plain) {
        plain_first(s->layout, row);
    }
    return !tabular_screen_row(s, row, &s->quiet);
}

/* Of the times and values: where they stand and what they are called. */
static uint32_t hash_heading(const struct layout *l, const struct row *row)
{
    static const uint64_t SEED[2] = {7, 8};
    char folded[HEADING_MAX];
    uint32_t hash = siphash(SEED, bytes_text(words_fold(row_text(row, l->date), folded)));
    for (size_t i = 0; i < l->value_count; i++) {
        struct bytes text = row_text(row, l->values[i].column);
        hash = hash * 31 + siphash(SEED, bytes_text(words_fold(text, folded)));
    }
    return hash;
}

bool tabular_is_other_heading(const struct tabular *s, const struct row *row)
{
    char folded[HEADING_MAX];
    enum column_kind kind = words_kind(words_fold(row_text(row, s->layout->date), folded));
    bool time = kind == COLUMN_START || kind == COLUMN_END || kind == COLUMN_TIME;
    return s->layout->plain && time && has_values(s->layout, row) &&
           hash_heading(s->layout, row) != s->heading;
}

/* Whether a format reads a column. */
static bool is_used(const struct layout *l, uint32_t column)
{
    const uint32_t columns[] = {l->date, l->time, l->end_date, l->end_time, l->summer,  l->meter,
                                l->side, l->unit, l->quality,  l->duration, l->quantity};
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++) {
        if (columns[i] == column) {
            return true;
        }
    }
    for (size_t i = 0; i < l->value_count; i++) {
        const struct value_column *v = &l->values[i];
        if (v->column == column || v->instead == column || v->quality == column ||
            v->shared == column || v->rest == column || v->preferred_rest == column) {
            return true;
        }
    }
    return false;
}

static bool see_date_heading(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    if (row->line == s->layout->line && !s->layout->with_data) {
        words_fold(row_text(row, s->layout->date), s->date_heading);
        s->heading = hash_heading(s->layout, row);
        for (uint32_t i = 0; i < row->count && !s->layout->plain; i++) {
            if (!is_used(s->layout, i)) {
                layout_other(s->layout, i, row->cells[i].text, true);
            }
        }
    }
    return row->line < s->layout->line;
}

static void see_value(struct tabular *s, const struct cell *cell)
{
    struct bytes number = cell->text;
    const struct unit *unit = tabular_strip_unit(&number);
    if (s->cell_unit == NULL) {
        s->cell_unit = unit;
    }
    s->bare_numbers = s->bare_numbers || (unit == NULL && !number_blank(number));
    if (!cell->number) {
        number_count_separators(&s->signs, number);
    }
}

static void see_share(struct tabular *s, const struct row *row, uint32_t column)
{
    if (column < row->count && !row->cells[column].number && row->cells[column].text.size > 0) {
        number_count_separators(&s->share_signs, row->cells[column].text);
    }
}

static bool is_above_zero(struct bytes text)
{
    struct decimal d;
    return (number_parse(text, '.', &d) || number_parse(text, ',', &d)) && d.digits > 0;
}

static void see_others(struct tabular *s, const struct row *row)
{
    for (size_t i = 0; i < s->layout->other_count; i++) {
        struct other_column *o = &s->layout->others[i];
        struct bytes text = row_text(row, o->column);
        struct decimal d;
        if (s->cell_unit != NULL) {
            (void)tabular_strip_unit(&text);
        }
        o->numbers = o->numbers || number_parse(text, '.', &d) || number_parse(text, ',', &d);
    }
}

static bool see_row(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    const struct layout *l = s->layout;
    if (row->line <= l->line || !tabular_is_data(s, row) ||
        !tabular_screen_row(s, row, &s->quiet)) {
        return true;
    }
    struct series *series = tabular_series(s, row);
    if (series == NULL) {
        return true;
    }
    s->rows++;
    see_others(s, row);
    see_share(s, row, l->row_shared);
    see_share(s, row, l->row_rest);
    if (l->unexplained_shares < row->count) {
        s->has_unexplained_shares |= is_above_zero(row_text(row, l->unexplained_shares));
    }
    bool whole = false;
    for (size_t i = 0; i < l->value_count; i++) {
        const struct value_column *v = &l->values[i];
        see_share(s, row, v->shared);
        see_share(s, row, layout_rest(v, row));
        if (v->column < row->count && row->cells[v->column].text.size > 0) {
            see_value(s, &row->cells[v->column]);
            if (v->minute >= 0) {
                tabular_see_time(s, series, row, v->minute);
            }
        }
        whole = whole || v->minute < 0;
    }
    if (whole) {
        tabular_see_time(s, series, row, -1);
    }
    return true;
}

/* ---- what all rows tell together ---- */

static void settle_numbers(struct tabular *s)
{
    static const char *const REASONS[] = {
        [NUMBER_UNCLEAR] = "numbers like 1.250 stand beside whole ones: thousands or decimals? "
                           "Give --decimal point or --decimal comma",
        [NUMBER_BOTH] = "both the point and the comma are the decimal sign in this file; save it "
                        "again with one of them, or give --decimal point or --decimal comma",
    };
    struct place at = {.file = s->table->source->name, .sheet = s->table->sheet};
    enum meter_decimal given = s->take->options->decimal;
    const struct unit *unit = s->layout->values[0].unit;
    /* Formats in kWh have decimals; whole Wh and W may have their thousands grouped. */
    bool doubted = s->layout->plain || (unit != NULL && unit->mwh == 1000);
    enum number_sign sign = given == METER_DECIMAL_ASK ? number_infer_separator(&s->signs, doubted)
                            : given == METER_DECIMAL_COMMA ? NUMBER_COMMA
                                                           : NUMBER_POINT;
    if (sign == NUMBER_UNCLEAR || sign == NUMBER_BOTH) {
        find_fault(s->take->findings, &at, bytes_of(NULL, 0), "%s", REASONS[sign]);
        findings_suggest(s->take->findings, "decimal", NULL);
        s->dry = true;
    }
    s->decimal = sign == NUMBER_COMMA ? ',' : '.';
    /* Whole readings do not show the sign that their shares use. */
    const uint64_t *seen = s->share_signs.decimal;
    s->share_decimal = seen[1] > seen[0] ? ',' : s->decimal;
}

static void settle_units(struct tabular *s)
{
    struct layout *l = s->layout;
    const struct unit *given =
        s->take->options->unit == NULL ? NULL : unit_read(bytes_text(s->take->options->unit));
    /* ts,c01 is Wh; ts,point,value is not known. */
    bool points = l->values[0].meter != NULL;
    const struct unit *own = l->own && points ? unit_read(bytes_text("Wh")) : tabular_title_unit(s);
    size_t without = 0;
    struct place at = {.file = s->table->source->name, .sheet = s->table->sheet, .line = l->line};
    for (size_t i = 0; i < l->value_count; i++) {
        without += l->values[i].unit == NULL;
    }
    if (l->unit != NO_COLUMN) {
        return;
    }
    if (given == NULL && without > 0 && (own == NULL || without < l->value_count)) {
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   without == l->value_count
                       ? "no heading says what the numbers are: kWh, Wh, kW? Write it there, as in "
                         "'c01 (kWh)', or give --unit kWh"
                       : "only some headings say their unit: write it in all, or give --unit kWh "
                         "for all");
        findings_suggest(s->take->findings, "unit", NULL);
        s->dry = true;
    }
    s->unit_assumed = given == NULL && own != NULL && without > 0;
    for (size_t i = 0; i < l->value_count && l->plain; i++) {
        struct value_column *v = &l->values[i];
        v->unit = given != NULL ? given : v->unit == NULL ? own : v->unit;
    }
}

bool tabular_is_left_out(const struct tabular *s, const char *heading)
{
    return take_is_left_out(s->take, bytes_text(heading));
}

static void settle_others(struct tabular *s)
{
    const struct layout *l = s->layout;
    struct place at = {.file = s->table->source->name, .sheet = s->table->sheet, .line = l->line};
    struct bytes none = {NULL, 0};
    size_t unread = 0;
    for (size_t i = 0; i < l->other_count; i++) {
        const struct other_column *o = &l->others[i];
        char clean[HEADING_MAX];
        struct bytes heading = words_clean(bytes_text(o->heading), clean);
        at.column = s->table->sheet != NULL ? o->column + 1 : 0;
        if (!o->told && o->numbers && !tabular_is_left_out(s, o->heading)) {
            find_fault(s->take->findings, &at, none,
                       "'%.*s': this column has numbers and names no meter: misspelt? Write it "
                       "like c02 or 'c02 (kWh)'; --leave-out '%.*s' if it is no meter",
                       (int)heading.size, (const char *)heading.data, (int)heading.size,
                       (const char *)heading.data);
            SCOPED_FREE char *name =
                memcpy(mem_new(1, heading.size + 1), heading.data, heading.size);
            findings_suggest(s->take->findings, "leave-out", name);
        } else if (heading.size > 0 && ++unread <= UNREAD_NAMED_MAX) {
            take_left_out(s->take, bytes_text(o->heading));
            find_note(s->take->findings, &at, none, "'%.*s': this column is not read",
                      (int)heading.size, (const char *)heading.data);
        }
    }
    if (unread > UNREAD_NAMED_MAX) {
        at.column = 0;
        find_note(s->take->findings, &at, none, "%zu more columns are not read",
                  unread - UNREAD_NAMED_MAX);
    }
    if (s->has_unexplained_shares) {
        at.column = 0;
        find_note(s->take->findings, &at, none,
                  "to read the self-consumed energy as the community's shares, give "
                  "--consumption net, or --consumption gross if the consumption includes it");
    }
}

/* ---- all ---- */

/* "kWh, steps of 15 minutes named by their start, times of Europe/Paris, decimal comma" */
static void tell_facts(const struct tabular *s, char facts[TABULAR_FACTS_MAX])
{
    static const char *const STEPS[] = {
        "unknown length", "15 minutes",        "30 minutes",        "15 and 30 minutes",
        "60 minutes",     "15 and 60 minutes", "30 and 60 minutes", "15, 30 and 60 minutes"};
    const struct unit *unit = s->layout->values[0].unit;
    char change[48] = "";
    char steps[32];
    if (s->short_step_s > 0) {
        snprintf(steps, sizeof steps, "%d minutes", (int)(s->short_step_s / 60));
    } else {
        snprintf(steps, sizeof steps, "%s", STEPS[s->steps]);
    }
    if (s->step_line > 0) {
        snprintf(change, sizeof change, " (changed first in line %llu)",
                 (unsigned long long)s->step_line);
    }
    snprintf(facts, TABULAR_FACTS_MAX, "%s, steps of %s%s named by their %s, %s%s%s",
             unit != NULL                   ? unit->name
             : !s->layout->plain            ? "kWh"
             : s->layout->unit != NO_COLUMN ? "units by row"
                                            : "unknown unit",
             steps, change, s->ends ? "end" : "start",
             s->local ? "times of " : "times with their offset", s->local ? s->zone_name : "",
             s->table->sheet != NULL ? ""
             : s->decimal == ','     ? ", decimal comma"
                                     : ", decimal point");
}

static void free_series(struct tabular *s)
{
    for (size_t i = 0; i < s->series_count; i++) {
        clock_done(&s->series[i].clock);
    }
    free(s->series);
    free(s->points);
    free(s->asked);
    free(s->labels);
    map_done(&s->harmless);
    map_done(&s->volume_meters);
    map_done(&s->by_key);
    findings_done(&s->quiet);
}

void tabular_read(const struct table *t, struct layout *l, struct take *take,
                  char facts[TABULAR_FACTS_MAX])
{
    struct tabular s = {.table = t, .layout = l, .take = take};
    struct place at = {.file = t->source->name, .sheet = t->sheet, .line = l->line};
    if (l->refusal != NULL) {
        find_fault(take->findings, &at, bytes_of(NULL, 0), "%s: %s", l->format, l->refusal);
        if (l->refusal_option != NULL) {
            findings_suggest(take->findings, l->refusal_option, NULL);
        }
        return;
    }
    take->judged = l->plain;
    s.series = mem_new(SERIES_MAX, sizeof *s.series);
    s.points = mem_new(l->value_count, sizeof *s.points);
    s.asked = mem_new(l->value_count, sizeof *s.asked);
    map_init(&s.by_key, 5, 6);
    map_init(&s.harmless, 5, 6);
    map_init(&s.volume_meters, 5, 6);
    if (!tabular_screen_head(&s)) {
        free_series(&s);
        return;
    }
    table_each(t, &s.quiet, see_heading, &s);
    table_each(t, &s.quiet, see_date_heading, &s);
    tabular_settle_dates(&s);
    table_each(t, &s.quiet, see_row, &s);
    if (s.rows > 0) {
        tabular_settle_clocks(&s);
        settle_numbers(&s);
    }
    tabular_read_heading_units(&s);
    settle_units(&s);
    tabular_check_title_units(&s);
    settle_others(&s);
    take->in_wh = l->values[0].unit != NULL && l->values[0].unit->mwh == 1000;
    tabular_take(&s);
    tell_facts(&s, facts);
    free_series(&s);
}
