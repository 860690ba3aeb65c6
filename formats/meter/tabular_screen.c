/* Keeps other quantities than total electricity (quantity.h) out of a table's readings, whether a
 * sheet's name, a title, a heading or a cell of the row names them. */
#include <stdlib.h>

#include "base/mem.h"
#include "formats/meter/quantity.h"
#include "formats/meter/tabular.h"

enum { REMEMBERED_MAX = 4096 };

static const char *const WHAT[] = {
    [QUANTITY_FOREIGN] = "not active electric energy",
    [QUANTITY_PARTIAL] = "only a part of the meter's energy, such as the rest after sharing",
};

struct screening {
    struct tabular *s;
    bool refused;
};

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
            find_notice(s->take->findings, &at, heading, "this column is not read: it is %s",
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

static bool screen_title(struct tabular *s, const struct row *row)
{
    for (uint32_t i = 0; i < row->count; i++) {
        const enum quantity q = quantity_of_label(row->cells[i].text);
        if (q != QUANTITY_TOTAL) {
            const struct place at = tabular_place(s, row, i);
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
    const enum quantity q = sheet == NULL ? QUANTITY_TOTAL : quantity_of_label(bytes_text(sheet));
    if (q != QUANTITY_TOTAL) {
        const struct place at = {.file = s->table->source->name, .sheet = sheet};
        find_notice(s->take->findings, &at, bytes_of(NULL, 0),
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

bool tabular_screen_row(struct tabular *s, const struct row *row, struct findings *f)
{
    uint32_t doubtful = NO_COLUMN;
    const struct layout *l = s->layout;
    const struct bytes code = row_text(row, l->quantity);
    char folded[HEADING_MAX];
    if (code.size > 0 && l->quantity < s->label_count &&
        strcmp(words_fold(code, folded), l->active_code) != 0) {
        const struct place at = tabular_place(s, row, l->quantity);
        find_notice(f, &at, code, "this row is left out: by its column '%s' it is %s",
                    s->labels[l->quantity].heading, WHAT[QUANTITY_FOREIGN]);
        return false;
    }
    for (uint32_t i = 0; i < row->count && i < s->label_count; i++) {
        const struct label_column *c = &s->labels[i];
        if (c->ignored || is_harmless(s, row->cells[i].text)) {
            continue;
        }
        const enum quantity q = quantity_of_label(row->cells[i].text);
        if (q == QUANTITY_FOREIGN && c->announced && !has_production(s->layout)) {
            const struct place at = tabular_place(s, row, i);
            find_notice(f, &at, row->cells[i].text,
                        "this row is left out: by its column '%s' it is %s", c->heading, WHAT[q]);
            return false;
        }
        doubtful = q != QUANTITY_TOTAL || c->announced ? i : doubtful;
    }
    if (doubtful != NO_COLUMN) {
        const struct place at = tabular_place(s, row, doubtful);
        find_fault(f, &at, row->cells[doubtful].text,
                   "this row may not be a meter's total electricity: remove such rows, or ignore "
                   "the column with --leave-out '%s' if it is no meter type",
                   s->labels[doubtful].heading);
    }
    return doubtful == NO_COLUMN;
}
