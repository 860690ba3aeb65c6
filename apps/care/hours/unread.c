#include "apps/care/hours/unread.h"

#include <ctype.h>

#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

#define CANCELLED "cancelled|canceled|geannuleerd|afgezegd|storniert|abgesagt|annule|annulee"
#define YES "yes|true|1|x|ja|waar|wahr|oui|vrai"
#define NO "no|false|0|nee|onwaar|nein|falsch|non|faux"

enum { DAY_S = 86400 };

enum meaning {
    MEANS_OTHER,
    MEANS_MINUTES, /* beside the hours that --column has chosen */
    MEANS_HOURS,   /* beside the minutes that it has chosen */
    MEANS_QUANTITY,
    MEANS_BILLABLE,
    MEANS_CANCELLED,
    MEANS_BREAK,
    MEANS_END,
};

struct unread_column {
    uint32_t at;
    enum meaning meaning;
};

bool hours_cell_is_set(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (isalnum(text.data[i]) && text.data[i] != '0') {
            return !number_blank(text);
        }
    }
    return false;
}

/* ---- headings ---- */

static bool has_cell(const struct list *l, uint32_t column, const char *words)
{
    for (size_t i = 0; i < l->count; i++) {
        if (list_text_is(list_text(&l->rows[i], column), words)) {
            return true;
        }
    }
    return false;
}

static bool may_head_end_of_visit(struct bytes heading)
{
    return list_text_has(heading, "end|ends|ended|finish|stop|until|to|out|eind|einde|einddatum|"
                                  "einddag|tot|ende|enddatum|endtag|bis|fin") &&
           !list_text_has(heading, "agreement|contract|budget|period|week|month|overeenkomst|"
                                   "zorgovereenkomst|beschikking|indicatie|periode|maand|vertrag|"
                                   "bewilligung|zeitraum|woche|monat|contrat|semaine|mois");
}

/* --column NAME= says that the file has no such column. */
static bool is_denied(const struct hours_columns *c, enum hours_column column)
{
    return c->is_chosen[column] && c->at[column] == NO_COLUMN;
}

static enum meaning meaning_of(const struct list *l, const struct hours_columns *c, uint32_t at)
{
    const struct bytes heading = list_text(&l->header, at);
    const struct bytes duration = list_text(&l->header, c->at[HOURS_DURATION]);
    if (!c->is_chosen[HOURS_MINUTES] && list_text_is(heading, HEADINGS_PLAIN_MINUTES) &&
        list_text_is(duration, HEADINGS_PLAIN_HOURS)) {
        return MEANS_MINUTES;
    }
    if (!c->is_chosen[HOURS_MINUTES] && list_text_is(heading, HEADINGS_PLAIN_HOURS) &&
        list_text_is(duration, HEADINGS_PLAIN_MINUTES)) {
        return MEANS_HOURS;
    }
    if (list_text_is(heading, "quantity|qty|aantal|anzahl|menge|quantite|factor|faktor")) {
        return MEANS_QUANTITY;
    }
    /* A time tracker writes "No" in every row if nobody uses that flag. */
    if (list_text_is(heading, "billable|declarabel|factureerbaar|abrechenbar|facturable") &&
        has_cell(l, at, YES)) {
        return MEANS_BILLABLE;
    }
    if (list_text_is(heading, CANCELLED)) {
        return MEANS_CANCELLED;
    }
    if (list_text_has(heading, WORDS_BREAK) && !is_denied(c, HOURS_BREAK)) {
        return MEANS_BREAK;
    }
    return may_head_end_of_visit(heading) && !is_denied(c, HOURS_END_DAY) ? MEANS_END : MEANS_OTHER;
}

static bool is_read(const struct hours_columns *c, const struct list_duration *d, uint32_t at)
{
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        if (c->at[column] == at) {
            return true;
        }
    }
    return d->by_row && d->unit_column == at;
}

struct hours_unread hours_unread_find(struct list *l, const struct hours_columns *columns,
                                      const struct list_notation notations[HOURS_COLUMNS])
{
    struct hours_unread u = {.list = l,
                             .duration = columns->at[HOURS_DURATION],
                             .dates = notations[HOURS_DAY].dates,
                             .items = arena_new(&l->arena, l->header.count + 1, sizeof *u.items)};
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        if (is_read(columns, &notations[HOURS_DURATION].duration, i)) {
            continue;
        }
        u.items[u.count++] = (struct unread_column){i, meaning_of(l, columns, i)};
        if (heading.size > 0) {
            find_notice(l->findings, NULL, heading, "these columns are not sent to the ledger");
        } else if (list_has_values(l, i)) {
            find_notice(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                        "column %u has no heading, and is not read", i + 1);
        }
    }
    return u;
}

/* ---- cells ---- */

/* -1 unless the cell is empty or a whole number, which may be written as 2,00. */
static int64_t whole_number(struct bytes text)
{
    struct decimal d = {0};
    int64_t number = 0;
    bool rounded = false;
    if (!number_blank(text) && !number_parse(text, '.', &d) && !number_parse(text, ',', &d)) {
        return -1;
    }
    return !d.negative && decimal_to_mwh(d, 1, &number, &rounded) && !rounded ? number : -1;
}

static bool is_rest_of_hour(struct bytes minutes)
{
    const int64_t number = whole_number(minutes);
    return number >= 0 && number < 60;
}

/* One visit, or its duration in hours or minutes. */
static bool is_plain_quantity(struct bytes text, int64_t minutes)
{
    struct decimal d;
    int64_t as_minutes = 0;
    bool rounded = false;
    return whole_number(text) == 1 || whole_number(text) == minutes ||
           ((number_parse(text, '.', &d) || number_parse(text, ',', &d)) &&
            decimal_to_mwh(d, 60, &as_minutes, &rounded) && as_minutes == minutes);
}

static bool changes_hours(enum meaning meaning, struct bytes cell, struct bytes duration,
                          int64_t minutes)
{
    switch (meaning) {
    case MEANS_MINUTES:
        return hours_cell_is_set(cell) && is_rest_of_hour(cell) && whole_number(duration) >= 0;
    case MEANS_HOURS:
        return whole_number(cell) > 0 && is_rest_of_hour(duration);
    case MEANS_QUANTITY:
        return hours_cell_is_set(cell) && !is_plain_quantity(cell, minutes);
    case MEANS_BILLABLE:
        return list_text_is(cell, NO);
    case MEANS_CANCELLED:
        return list_text_is(cell, YES);
    case MEANS_BREAK:
    case MEANS_END:
    case MEANS_OTHER:
        break;
    }
    return list_text_is(cell, CANCELLED);
}

static void refuse(const struct list *l, const struct row *row, uint32_t column)
{
    find_fault(l->findings, LIST_AT(l, row), list_text(&l->header, column),
               "this column is not read, but may change the hours of this row; make sure that the "
               "row has the hours to be paid, and remove the column");
}

void hours_unread_check(const struct hours_unread *u, const struct row *row, int64_t minutes)
{
    for (const struct unread_column *c = u->items; c < u->items + u->count; c++) {
        const bool may_add = c->meaning == MEANS_MINUTES || c->meaning == MEANS_HOURS;
        if ((minutes > 0 || may_add) && changes_hours(c->meaning, list_text(row, c->at),
                                                      list_text(row, u->duration), minutes)) {
            refuse(u->list, row, c->at);
        }
    }
}

static bool is_after(const struct hours_unread *u, const struct cell *cell, int32_t day)
{
    struct moment m;
    return moment_parse(cell, u->dates, u->list->date1904, &m) && m.date && m.s / DAY_S > day;
}

void hours_unread_check_times(const struct hours_unread *u, const struct row *row, int32_t end_day)
{
    for (const struct unread_column *c = u->items; c < u->items + u->count; c++) {
        if (hours_cell_is_set(list_text(row, c->at)) &&
            (c->meaning == MEANS_BREAK ||
             (c->meaning == MEANS_END && is_after(u, &row->cells[c->at], end_day)))) {
            refuse(u->list, row, c->at);
        }
    }
}
