#include "apps/care/hours/unread.h"

#include <ctype.h>

#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

#define CANCELLED                                                                                  \
    "cancelled|canceled|geannuleerd|afgezegd|storniert|abgesagt|annule|annulee|no show|rejected|"  \
    "afgewezen|abgelehnt|deleted|verwijderd|geloscht|supprime"
#define NOT_BILLABLE                                                                               \
    "non billable|nonbillable|not billable|unbillable|niet declarabel|niet factureerbaar|"         \
    "nicht abrechenbar|non facturable"
#define YES "yes|true|1|x|ja|waar|wahr|oui|vrai"
#define NO "no|false|0|nee|onwaar|nein|falsch|non|faux"

enum { DAY_S = 86400, BREAK_MAX_S = 2 * 3600 };

enum meaning {
    MEANS_OTHER,
    MEANS_MINUTES, /* beside the hours that --column has chosen */
    MEANS_HOURS,   /* beside the minutes that it has chosen */
    MEANS_QUANTITY,
    MEANS_BILLABLE,
    MEANS_TICKED, /* billable, if it has an x */
    MEANS_UNPAID, /* cancelled, or not billable */
    MEANS_BREAK,
    MEANS_END,
    MEANS_SHIFT, /* a second start or end */
    MEANS_ASIDE, /* times that are not those of care: planned ones, or travel */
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

static bool heads_billable(struct bytes heading)
{
    return list_text_is(heading, "billable|billable status|is billable|declarabel|factureerbaar|"
                                 "abrechenbar|facturable");
}

/* A heading without its number: "Start" of "Start 2". */
static const char *fold_unnumbered(struct bytes heading, char ret[HEADING_MAX])
{
    size_t size = strlen(words_fold(heading, ret));
    while (size > 0 && (isdigit((unsigned char)ret[size - 1]) || ret[size - 1] == ' ')) {
        ret[--size] = '\0';
    }
    return ret;
}

static bool repeats_heading(const struct list *l, uint32_t at, uint32_t of)
{
    char heading[HEADING_MAX];
    char original[HEADING_MAX];
    (void)fold_unnumbered(list_text(&l->header, of), original);
    return original[0] != '\0' &&
           strcmp(fold_unnumbered(list_text(&l->header, at), heading), original) == 0;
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
    if (heads_billable(heading) && has_cell(l, at, YES)) {
        return has_cell(l, at, "x") ? MEANS_TICKED : MEANS_BILLABLE;
    }
    if (list_text_is(heading, CANCELLED "|" NOT_BILLABLE)) {
        return MEANS_UNPAID;
    }
    if (c->at[HOURS_START] != NO_COLUMN && c->at[HOURS_END] != NO_COLUMN &&
        (repeats_heading(l, at, c->at[HOURS_START]) || repeats_heading(l, at, c->at[HOURS_END]))) {
        return MEANS_SHIFT;
    }
    if (list_text_has(heading, WORDS_BREAK) && !is_denied(c, HOURS_BREAK)) {
        return MEANS_BREAK;
    }
    if (list_text_has(heading, "planned|scheduled|gepland|geplande|geplant|soll|prevu|prevue|"
                               "travel|reistijd|fahrzeit|fahrtzeit|trajet|created|modified")) {
        return MEANS_ASIDE;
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
                             .breaks = columns->at[HOURS_BREAK],
                             .may_have_breaks = !is_denied(columns, HOURS_BREAK),
                             .dates = notations[HOURS_DAY].dates,
                             .items = arena_new(&l->arena, l->header.count + 1, sizeof *u.items)};
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        if (is_read(columns, &notations[HOURS_DURATION].duration, i)) {
            continue;
        }
        u.items[u.count++] = (struct unread_column){i, meaning_of(l, columns, i)};
        if (heads_billable(heading) && !has_cell(l, i, YES) && has_cell(l, i, NO)) {
            find_fault(l->findings, LIST_AT(l, &l->header), heading,
                       "no row is marked as billable; mark those that are to be paid, or remove "
                       "this column if it is not in use");
        } else if (heading.size > 0) {
            find_note(l->findings, NULL, heading, "these columns are not sent to the ledger");
        } else if (list_has_values(l, i)) {
            find_note(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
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

static bool is_decimal(struct bytes text)
{
    struct decimal d;
    return number_parse(text, '.', &d) || number_parse(text, ',', &d);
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
    if (minutes > 0 && list_text_is(cell, CANCELLED "|" NOT_BILLABLE)) {
        return true;
    }
    switch (meaning) {
    case MEANS_MINUTES:
        return hours_cell_is_set(cell) && is_rest_of_hour(cell) && whole_number(duration) >= 0;
    case MEANS_HOURS:
        return whole_number(cell) > 0 && is_rest_of_hour(duration);
    case MEANS_QUANTITY:
        return hours_cell_is_set(cell) && !is_plain_quantity(cell, minutes);
    case MEANS_BILLABLE:
        return list_text_is(cell, NO);
    case MEANS_TICKED:
        return !list_text_is(cell, YES);
    case MEANS_UNPAID:
        return list_text_is(cell, YES);
    case MEANS_BREAK:
    case MEANS_END:
    case MEANS_SHIFT:
    case MEANS_ASIDE:
    case MEANS_OTHER:
        break;
    }
    return false;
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

/* ---- beside a start and an end ---- */

static bool is_after(const struct hours_unread *u, const struct cell *cell, int32_t day)
{
    struct moment m;
    return moment_parse(cell, u->dates, u->list->date1904, &m) && m.date && m.s / DAY_S > day;
}

/* The seconds of a cell such as 0:30 or 14:00, which has no date; otherwise -1. */
static int64_t clock_of(const struct hours_unread *u, const struct row *row, uint32_t column)
{
    struct moment m;
    if (!hours_cell_is_set(list_text(row, column))) {
        return -1;
    }
    const struct cell *cell = &row->cells[column];
    const bool may_be_clock =
        cell->number ? cell->format != NULL && cell->format->time : !is_decimal(cell->text);
    return may_be_clock && moment_parse(cell, u->dates, u->list->date1904, &m) && m.time && !m.date
               ? m.s
               : -1;
}

/* Too short to be the visit's own duration, and hardly a time of day. */
static bool may_be_break(int64_t length_s, const struct hours_times *t)
{
    return length_s > 0 && length_s <= BREAK_MAX_S && 2 * length_s <= t->elapsed_s;
}

/* Two clock times side by side are another shift if they lie outside the visit, and a break if
 * they take a small part out of it. Otherwise they may describe the visit itself. */
static bool is_other_span(const struct hours_unread *u, const struct row *row,
                          const struct unread_column *c, const struct hours_times *t)
{
    const struct unread_column *next = c + 1;
    if (next == u->items + u->count || next->at != c->at + 1 || next->meaning == MEANS_ASIDE) {
        return false;
    }
    const int64_t from_s = clock_of(u, row, c->at);
    const int64_t to_s = clock_of(u, row, next->at);
    if (from_s < 0 || to_s < 0 || from_s == to_s) {
        return false;
    }
    const int64_t length_s = (to_s - from_s + DAY_S) % DAY_S;
    const int64_t after_start_s = (from_s - (t->local_start_s % DAY_S) + DAY_S) % DAY_S;
    if (after_start_s >= t->elapsed_s) {
        return after_start_s + length_s <= DAY_S && length_s <= DAY_S / 2;
    }
    return after_start_s > 0 && after_start_s + length_s < t->elapsed_s &&
           may_be_break(length_s, t);
}

static bool changes_times(const struct hours_unread *u, const struct row *row,
                          const struct unread_column *c, const struct hours_times *t)
{
    if (c->meaning == MEANS_ASIDE || !hours_cell_is_set(list_text(row, c->at))) {
        return false;
    }
    if (c->meaning == MEANS_BREAK ||
        (c->meaning == MEANS_END && is_after(u, &row->cells[c->at], t->end_day))) {
        return true;
    }
    return is_other_span(u, row, c, t) ||
           (u->may_have_breaks && may_be_break(clock_of(u, row, c->at), t));
}

void hours_unread_check_times(const struct hours_unread *u, const struct row *row,
                              const struct hours_times *t)
{
    for (const struct unread_column *c = u->items; c < u->items + u->count; c++) {
        if (c->meaning == MEANS_SHIFT && hours_cell_is_set(list_text(row, c->at))) {
            find_fault(u->list->findings, LIST_AT(u->list, row), list_text(&u->list->header, c->at),
                       "a second start or end in a row is not read; give each shift a row of its "
                       "own");
            return;
        }
        if (t->elapsed_s > 0 && changes_times(u, row, c, t)) {
            refuse(u->list, row, c->at);
        }
    }
}

/* A break whose length is unclear lasts a minute at least. */
static int64_t break_at_least_s(const struct hours_unread *u, const struct row *row,
                                uint32_t column, const struct hours_times *t)
{
    const int64_t clock_s = clock_of(u, row, column);
    const int64_t minutes = whole_number(list_text(row, column));
    const int64_t length_s = minutes > 0 && minutes < DAY_S ? 60 * minutes : clock_s;
    if (may_be_break(length_s, t)) {
        return length_s;
    }
    return hours_cell_is_set(list_text(row, column)) ? 60 : 0;
}

void hours_unread_check_break(const struct hours_unread *u, const struct row *row,
                              const struct hours_times *t, int64_t minutes)
{
    int64_t break_s = break_at_least_s(u, row, u->breaks, t);
    for (const struct unread_column *c = u->items; c < u->items + u->count && break_s == 0; c++) {
        if (c->meaning == MEANS_BREAK) {
            break_s = break_at_least_s(u, row, c->at, t);
        }
    }
    if (break_s > 0 && (minutes * 60) + break_s - t->elapsed_s >= 60) {
        find_fault(u->list->findings, LIST_AT(u->list, row), list_text(row, u->duration),
                   "this is more than the time from start to end less the break; correct it, or "
                   "give --column break= if breaks are paid");
        findings_suggest(u->list->findings, "column", NULL);
    }
}
