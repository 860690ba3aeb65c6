/* A plain table whose columns the user has named (mapping.h). */
#include <ctype.h>
#include <stdlib.h>

#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/take.h"
#include "base/scoped.h"

static size_t skip_spaces(struct bytes text, size_t at)
{
    while (at < text.size) {
        if (text.data[at] == 0xc2 && at + 1 < text.size && text.data[at + 1] == 0xa0) {
            at++;
        } else if (text.data[at] > ' ') {
            break;
        }
        at++;
    }
    return at;
}

/* Ignores only spaces and letter case: folding would confuse "A+" with "A-". */
static bool same_heading(struct bytes a, struct bytes b)
{
    size_t i = skip_spaces(a, 0);
    size_t k = skip_spaces(b, 0);
    while (i < a.size && k < b.size && tolower(a.data[i]) == tolower(b.data[k])) {
        i = skip_spaces(a, i + 1);
        k = skip_spaces(b, k + 1);
    }
    return i == a.size && k == b.size;
}

static uint32_t find_column(const struct row *row, const char *name, bool *ambiguous)
{
    const uint32_t number = mapping_number(name);
    uint32_t found = NO_COLUMN;
    if (number > 0) {
        return number <= row->count ? number - 1 : NO_COLUMN;
    }
    for (uint32_t i = 0; i < row->count; i++) {
        if (same_heading(row->cells[i].text, bytes_text(name))) {
            *ambiguous = *ambiguous || found != NO_COLUMN;
            found = i;
        }
    }
    return found;
}

void mapped_prepare(struct layout *l, const struct table *t)
{
    bool any = false;
    bool named = false;
    for (size_t i = 0; i < MAPPING_FIELDS && l->take != NULL; i++) {
        const char *name = l->take->options->columns[i];
        any = any || name != NULL;
        named = named || (name != NULL && mapping_number(name) == 0);
    }
    l->mapped = named;
    if (any && !named) {
        SCOPED_FREE struct mapping_proposal *p = mapping_propose(t, l->take);
        if (p != NULL) {
            l->mapped = true;
            l->mapped_line = p->heading_line;
            l->with_data = p->heading_line == 0;
        }
    }
}

static void add_time(struct layout *l, const struct row *row, const uint32_t *at,
                     enum mapping_field field)
{
    char folded[HEADING_MAX];
    enum column_kind kind = words_kind(words_fold(row_text(row, at[field]), folded));
    if (at[MAPPING_END] != NO_COLUMN) {
        kind = field == MAPPING_END ? COLUMN_END : COLUMN_START;
    }
    if (at[field] != NO_COLUMN) {
        l->times[l->time_count] = at[field];
        l->time_kinds[l->time_count++] =
            kind == COLUMN_START || kind == COLUMN_END ? kind : COLUMN_TIME;
    }
}

static void add_value(struct layout *l, const struct row *row, const uint32_t *at,
                      enum mapping_field field)
{
    char folded[HEADING_MAX];
    bool many;
    if (at[field] == NO_COLUMN) {
        return;
    }
    const struct bytes heading = row_text(row, at[field]);
    const enum meter_side side = field == MAPPING_CONSUMPTION ? METER_CONSUMES
                                 : field == MAPPING_PRODUCTION
                                     ? METER_PRODUCES
                                     : words_side(words_fold(heading, folded));
    struct value_column *v =
        layout_value(l, at[field], bytes_of(NULL, 0), side, words_unit(heading, &many));
    if (field == MAPPING_PRODUCTION) {
        v->shared = at[MAPPING_PRODUCTION_ALLOCATION];
        v->rest = at[MAPPING_PRODUCTION_REST];
    }
}

/* Without a mapped value, the other headings name the meters, as in any wide table. */
static void add_other_columns(struct layout *l, const struct row *row, const uint32_t *at)
{
    const bool wide = l->value_count == 0;
    for (uint32_t i = 0; i < row->count && !l->with_data; i++) {
        size_t field = 0;
        while (field < MAPPING_FIELDS && at[field] != i) {
            field++;
        }
        if (field == MAPPING_FIELDS && wide) {
            const size_t times = l->time_count;
            plain_column(l, i, row->cells[i].text);
            l->time_count = times;
        } else if (field == MAPPING_FIELDS && i != l->quality) {
            layout_other(l, i, row->cells[i].text, true);
        }
    }
}

bool mapped_heading(struct layout *l, const struct row *row)
{
    uint32_t at[MAPPING_FIELDS];
    bool ambiguous = false;
    bool complete = l->mapped_line == 0 || l->mapped_line == row->line;
    for (size_t i = 0; i < MAPPING_FIELDS; i++) {
        const char *name = l->take->options->columns[i];
        at[i] = name == NULL ? NO_COLUMN : find_column(row, name, &ambiguous);
        complete = complete && (name == NULL || at[i] != NO_COLUMN);
        for (size_t k = 0; k < i && i > MAPPING_TIME; k++) {
            ambiguous = ambiguous || (at[i] != NO_COLUMN && at[i] == at[k]);
        }
    }
    if (!complete || row->count < 2) {
        plain_title(l, row);
        return false;
    }
    add_time(l, row, at, MAPPING_DATE);
    add_time(l, row, at, MAPPING_TIME);
    add_time(l, row, at, MAPPING_END);
    l->meter = at[MAPPING_METER];
    l->side = at[MAPPING_DIRECTION];
    l->unit = at[MAPPING_UNIT];
    l->quality = row_find(row, "status");
    l->row_shared = at[MAPPING_ALLOCATION];
    l->row_rest = at[MAPPING_REST];
    add_value(l, row, at, MAPPING_VALUE);
    add_value(l, row, at, MAPPING_CONSUMPTION);
    add_value(l, row, at, MAPPING_PRODUCTION);
    add_other_columns(l, row, at);
    plain_finish(l, row);
    l->format = "mapped table";
    if (ambiguous) {
        l->refusal = "a heading occurs twice, or a column is mapped twice; give each field its own "
                     "column number, as in --column value=3";
        l->refusal_option = "column";
    } else if (l->value_count == 0) {
        l->refusal = "no column of readings is mapped; give --column value=HEADING";
        l->refusal_option = "column";
    }
    return true;
}
