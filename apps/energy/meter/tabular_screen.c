/* Keeps other quantities than total electricity (quantity.h) out of a table's readings, whether a
 * sheet's name, a title, a heading or a cell of the row names them. */
#include <stdlib.h>

#include "apps/energy/meter/quantity.h"
#include "apps/energy/meter/tabular.h"
#include "base/mem.h"

enum { REMEMBERED_MAX = 4096 };

static const char *const WHAT[] = {
    [QUANTITY_FOREIGN] = "not active electric energy",
    [QUANTITY_PARTIAL] = "only a part of the meter's energy, such as the rest after sharing",
};

struct screening {
    struct tabular *s;
    bool refused;
};

/* A file that the options mark as shares or rests is meant to have a part. */
static bool is_expected_part(const struct tabular *s, enum quantity q)
{
    return q == QUANTITY_PARTIAL && s->take->amount != METER_METERED;
}

/* Drops the columns of other quantities. False: no other column can be the total instead. */
static bool screen_columns(struct tabular *s, const struct row *row)
{
    struct layout *l = s->layout;
    enum quantity *found = mem_new(l->value_count, sizeof *found);
    bool replaced[3] = {false};
    bool good = true;
    size_t kept = 0;
    for (size_t i = 0; i < l->value_count; i++) {
        const struct value_column *v = &l->values[i];
        const bool is_name = v->meter != NULL && row->line == l->heading_line;
        found[i] = is_name ? QUANTITY_TOTAL : quantity_of_heading(row_text(row, v->column));
        if (is_expected_part(s, found[i])) {
            found[i] = QUANTITY_TOTAL;
        }
        replaced[QUANTITY_FOREIGN] |= found[i] == QUANTITY_TOTAL;
        replaced[QUANTITY_PARTIAL] |=
            found[i] == QUANTITY_TOTAL && v->side != METER_PRODUCES &&
            (is_name || quantity_is_unqualified(row_text(row, v->column)));
    }
    for (size_t i = 0; i < l->value_count; i++) {
        const struct value_column v = l->values[i];
        const struct bytes heading = row_text(row, v.column);
        const struct place at = tabular_place(s, row, v.column);
        char text[HEADING_MAX] = "";
        if (found[i] == QUANTITY_TOTAL) {
            l->values[kept++] = v;
            continue;
        }
        (void)words_clean(heading, text);
        free(v.meter);
        if (replaced[found[i]] || (replaced[QUANTITY_FOREIGN] && tabular_is_left_out(s, text))) {
            take_left_out(s->take, heading);
            find_note(s->take->findings, &at, heading, "this column is not read: it is %s",
                      WHAT[found[i]]);
        } else {
            good = false;
            find_fault(s->take->findings, &at, heading,
                       "this column is %s; ask the grid operator for the meter's total "
                       "electricity, or correct the heading",
                       WHAT[found[i]]);
        }
    }
    l->value_count = kept;
    free(found);
    return good;
}

static void report_as_name(struct findings *f, const struct place *at, struct bytes text)
{
    find_note(f, at, text, "this is taken for a name; the values are read as total electricity");
}

/* A title may name the scheme if the table says by itself whose energy it has, or which. */
static enum quantity classify_title(struct tabular *s, const struct place *at, struct bytes text)
{
    const struct layout *l = s->layout;
    const enum quantity q = quantity_of_label(text);
    const bool described = l->meter != NO_COLUMN || l->side != NO_COLUMN ||
                           l->values[0].meter != NULL || l->values[0].side != METER_ASK;
    if (is_expected_part(s, q)) {
        return QUANTITY_TOTAL;
    }
    if (q == QUANTITY_PARTIAL && described && quantity_may_be_scheme(text)) {
        report_as_name(s->take->findings, at, text);
        return QUANTITY_TOTAL;
    }
    return q;
}

static bool screen_title(struct tabular *s, const struct row *row)
{
    for (uint32_t i = 0; i < row->count; i++) {
        const struct place at = tabular_place(s, row, i);
        const enum quantity q = classify_title(s, &at, row->cells[i].text);
        if (q != QUANTITY_TOTAL) {
            find_fault(s->take->findings, &at, row->cells[i].text,
                       "this title says that the values are %s; ask the grid operator for the "
                       "meter's total electricity, or correct the title",
                       WHAT[q]);
            return false;
        }
    }
    return true;
}

static void find_label_columns(struct tabular *s, const struct row *row)
{
    s->label_count = row->count;
    s->labels = mem_new(row->count + 1, sizeof *s->labels);
    for (uint32_t i = 0; i < row->count; i++) {
        struct label_column *c = &s->labels[i];
        (void)words_clean(row->cells[i].text, c->heading);
        c->announced = quantity_is_announced(row->cells[i].text);
        c->names = quantity_is_name_column(row->cells[i].text);
        c->ignored = tabular_is_left_out(s, c->heading) || (i == s->layout->meter && !c->announced);
    }
}

static bool screen_head_row(void *ctx, const struct row *row)
{
    struct screening *k = ctx;
    const struct layout *l = k->s->layout;
    if (row->line > l->line) {
        return false;
    }
    if (row->line == l->heading_line && !l->with_data && k->s->labels == NULL) {
        find_label_columns(k->s, row);
    }
    if (l->plain) {
        k->refused =
            row->line < l->heading_line ? !screen_title(k->s, row) : !screen_columns(k->s, row);
    }
    return !k->refused;
}

bool tabular_screen_head(struct tabular *s)
{
    struct screening k = {.s = s};
    const char *sheet = s->table->sheet;
    const struct place at = {.file = s->table->source->name, .sheet = sheet};
    const enum quantity q =
        sheet == NULL ? QUANTITY_TOTAL : classify_title(s, &at, bytes_text(sheet));
    if (q != QUANTITY_TOTAL) {
        find_note(s->take->findings, &at, bytes_of(NULL, 0),
                  "this sheet is left out: by its name it is %s", WHAT[q]);
        return false;
    }
    table_each(s->table, &s->quiet, screen_head_row, &k);
    return !k.refused;
}

/* The same few labels stand in millions of rows. */
static bool is_harmless(struct tabular *s, struct bytes text)
{
    if (text.size == 0 || text.size > HEADING_MAX || text.data[0] < 'A' ||
        map_get(&s->harmless, text) != NULL) {
        return true;
    }
    const bool harmless = !quantity_is_doubtful(text);
    if (harmless && s->harmless.count < REMEMBERED_MAX) {
        (void)map_put(&s->harmless, text, s);
    }
    return harmless;
}

/* There a type such as "Water" may be the plant's source. */
static bool has_production(const struct layout *l)
{
    size_t i = 0;
    while (i < l->value_count && l->values[i].side != METER_PRODUCES) {
        i++;
    }
    return i < l->value_count;
}

/* A gas meter may have each interval in cubic metres and again in kWh. If another column tells the
 * quantities apart, the ID may be a customer's instead. */
static void remember_volume_meter(struct tabular *s, const struct row *row)
{
    const struct layout *l = s->layout;
    const struct bytes id = row_text(row, l->meter);
    if (id.size == 0 || s->volume_meters.count >= SERIES_MAX ||
        map_get(&s->volume_meters, id) != NULL ||
        strcmp(stated_unit_read(row_text(row, l->unit), bytes_text("m3")).name, "m3") != 0) {
        return;
    }
    for (uint32_t i = 0; i < row->count && i < s->label_count; i++) {
        if (i != l->unit && s->labels[i].announced && quantity_is_doubtful(row->cells[i].text)) {
            return;
        }
    }
    (void)map_put(&s->volume_meters, id, s);
}

static bool screen_meter(struct tabular *s, const struct row *row, struct findings *f)
{
    const struct bytes id = row_text(row, s->layout->meter);
    if (s->volume_meters.count == 0 || id.size == 0 || map_get(&s->volume_meters, id) == NULL) {
        return true;
    }
    const struct place at = tabular_place(s, row, s->layout->meter);
    if (take_is_left_out(s->take, id)) {
        take_left_out(s->take, id);
        find_note(f, &at, id, "the rows of this gas or heat meter are left out");
    } else {
        char clean[HEADING_MAX] = "";
        (void)words_clean(id, clean);
        find_fault(f, &at, id,
                   "this meter also has rows in cubic metres, so it measures gas or heat; "
                   "remove its rows, or give --leave-out %s",
                   clean);
        findings_suggest(f, "leave-out", clean);
    }
    return false;
}

bool tabular_screen_row(struct tabular *s, const struct row *row, struct findings *f)
{
    uint32_t doubtful = NO_COLUMN;
    const struct layout *l = s->layout;
    const struct bytes code = row_text(row, l->quantity);
    char folded[HEADING_MAX];
    if (code.size > 0 && l->quantity < s->label_count &&
        strcmp(words_fold(code, folded), l->active_code) != 0) {
        const struct place at = tabular_place(s, row, l->quantity);
        find_note(f, &at, code, "this row is left out: by its column '%s' it is %s",
                  s->labels[l->quantity].heading, WHAT[QUANTITY_FOREIGN]);
        return false;
    }
    for (uint32_t i = 0; i < row->count && i < s->label_count; i++) {
        const struct label_column *c = &s->labels[i];
        if (c->ignored || is_harmless(s, row->cells[i].text)) {
            continue;
        }
        if (i == l->side && quantity_share_label(row->cells[i].text).amount != METER_METERED) {
            continue;
        }
        const enum quantity q = quantity_of_label(row->cells[i].text);
        if (is_expected_part(s, q)) {
            continue;
        }
        if (q == QUANTITY_FOREIGN && c->announced && !has_production(s->layout)) {
            const struct place at = tabular_place(s, row, i);
            find_note(f, &at, row->cells[i].text,
                      "this row is left out: by its column '%s' it is %s", c->heading, WHAT[q]);
            remember_volume_meter(s, row);
            return false;
        }
        if (q != QUANTITY_TOTAL && c->names) {
            const struct place at = tabular_place(s, row, i);
            report_as_name(f, &at, row->cells[i].text);
            continue;
        }
        if (q != QUANTITY_TOTAL || c->announced) {
            doubtful = i;
        }
    }
    if (doubtful != NO_COLUMN) {
        const struct place at = tabular_place(s, row, doubtful);
        find_fault(f, &at, row->cells[doubtful].text,
                   "this row may not be a meter's total electricity: remove such rows, or ignore "
                   "the column with --leave-out '%s' if it is no meter type",
                   s->labels[doubtful].heading);
        findings_suggest(f, "leave-out", s->labels[doubtful].heading);
    }
    return doubtful == NO_COLUMN && screen_meter(s, row, f);
}
