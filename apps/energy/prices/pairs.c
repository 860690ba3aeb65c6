#include "apps/energy/prices/pairs.h"

#include <ctype.h>
#include <string.h>

#include "apps/energy/prices/price_cells.h"
#include "apps/formats/list/members.h"
#include "apps/formats/list/overlooked.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/number.h"
#include "base/name.h"

enum { PAIR_ROWS_MAX = 100000 }; /* 40 producers and 300 buyers, for some years */

enum field { PRICE, MARKUP, LOWEST, HIGHEST, PRODUCER, BUYER, SCHEDULE, SINCE, FIELDS };
enum { AMOUNTS = HIGHEST + 1 };

static const char *const HEADINGS[FIELDS] = {
    [PRICE] = PRICE_HEADINGS,
    [MARKUP] = "markup|majoration|marge|opslag|aufschlag",
    [LOWEST] = "lowest price|lowest|floor|prix plancher|plancher|prix minimum|minimumprijs|"
               "laagste prijs|mindestpreis",
    [HIGHEST] = "highest price|highest|cap|prix plafond|plafond|prix maximum|maximumprijs|"
                "hoogste prijs|hochstpreis|hoechstpreis",
    [PRODUCER] = "producer|seller|producer s meter|meter|producteur|vendeur|prm producteur|prm|"
                 "compteur|producent|verkoper|ean|erzeuger|verkaufer|verkaeufer|zahlpunkt|"
                 "zaehlpunkt",
    [BUYER] = "buyer|consumer|acheteur|consommateur|koper|afnemer|kaufer|kaeufer|verbraucher|"
              "abnehmer",
    [SCHEDULE] = SCHEDULE_HEADINGS,
    [SINCE] = "since|price since|valid from|depuis|prix depuis|a partir du|valable du|sinds|vanaf|"
              "prijs vanaf|geldig vanaf|seit|ab|preis ab|gultig ab|gueltig ab",
};

struct reader {
    struct list *list;
    const struct price_options *options;
    struct arena *arena;
    uint32_t columns[FIELDS];
    struct cell_column amounts[AMOUNTS], since;
};

static uint32_t find_column(const struct row *header, enum field field)
{
    const char *headings = HEADINGS[field];
    return field <= HIGHEST ? price_column_find(header, headings) : row_find(header, headings);
}

size_t pairs_score_header(const struct row *row)
{
    return find_column(row, PRODUCER) != NO_COLUMN && find_column(row, BUYER) != NO_COLUMN &&
           (find_column(row, PRICE) != NO_COLUMN || find_column(row, SCHEDULE) != NO_COLUMN);
}

/* ---- parties ---- */

/* The party of a member number, or NULL after an error, which goes to `findings`. */
static const char *member_of(const struct reader *r, const struct row *row, struct bytes number,
                             struct findings *findings)
{
    const struct cell cell = {.text = number};
    const struct row alone = {.cells = &cell, .count = 1, .line = row->line};
    const struct list l = {.path = r->list->path, .findings = findings};
    struct member_name name;
    if (!member_name_read(&l, &alone, 0, r->options->contract, &name)) {
        return NULL;
    }
    if (name.is_role) {
        find_fault(findings, LIST_AT(&l, row), number, "expected a member number such as 17");
        return NULL;
    }
    return arena_text(r->arena, bytes_text(name.text));
}

static bool is_party_name(struct bytes text)
{
    return name_party_valid(text) && isalpha(text.data[0]) &&
           memchr(text.data, '.', text.size) != NULL;
}

static bool read_parties(const struct reader *r, const struct row *row, struct pair_row *to)
{
    const struct list *l = r->list;
    const struct bytes producer = meter_number_trim(list_text(row, r->columns[PRODUCER]));
    const struct bytes buyer = meter_number_trim(list_text(row, r->columns[BUYER]));
    struct findings unused = {0};
    if (number_blank(producer) || producer.size > NAME_BYTES_MAX) {
        find_fault(l->findings, LIST_AT(l, row), producer,
                   "expected the producer's meter number or member number");
        return false;
    }
    if (!list_check_digits(l, row, producer)) {
        return false;
    }
    to->producer = arena_text(r->arena, producer);
    to->member = member_of(r, row, producer, &unused);
    findings_done(&unused);
    to->buyer =
        is_party_name(buyer) ? arena_text(r->arena, buyer) : member_of(r, row, buyer, l->findings);
    return to->buyer != NULL;
}

/* ---- terms ---- */

static bool read_terms(const struct reader *r, const struct row *row, struct pair_terms *to)
{
    const struct list *l = r->list;
    int64_t amounts[AMOUNTS];
    for (size_t i = 0; i < AMOUNTS; i++) {
        if (!price_cell_read(l, row, &r->amounts[i], &amounts[i])) {
            return false;
        }
    }
    price_check_tiny(amounts[PRICE], LIST_AT(l, row), l->findings, r->arena);
    price_check_tiny(amounts[HIGHEST], LIST_AT(l, row), l->findings, r->arena);
    *to = (struct pair_terms){.price = amounts[PRICE],
                              .markup = amounts[MARKUP],
                              .lowest = amounts[LOWEST],
                              .highest = amounts[HIGHEST]};
    const bool has_schedule = !number_blank(list_text(row, r->columns[SCHEDULE]));
    if (has_schedule && to->price != FIGURE_UNKNOWN) {
        find_fault(l->findings, LIST_AT(l, row), list_text(row, r->columns[SCHEDULE]),
                   "this row has both a price and a schedule; keep one of them");
        return false;
    }
    if (!has_schedule && (to->markup != FIGURE_UNKNOWN || to->lowest != FIGURE_UNKNOWN ||
                          to->highest != FIGURE_UNKNOWN)) {
        find_fault(l->findings, LIST_AT(l, row), bytes_of(NULL, 0),
                   "a markup and limits apply only to a schedule; name one, or remove them");
        return false;
    }
    if (has_schedule) {
        to->schedule = name_cell_read(l, row, r->columns[SCHEDULE], "schedule", r->arena);
    }
    return !has_schedule || to->schedule != NULL;
}

static bool read_since(const struct reader *r, const struct row *row, int32_t *ret)
{
    int32_t days[2] = {NO_DAY, NO_DAY};
    if (!date_cell_read(r->list, row, &r->since, days)) {
        return false;
    }
    *ret = days[0];
    if (*ret != NO_DAY && *ret != civil_day_month(*ret)) {
        find_fault(r->list->findings, LIST_AT(r->list, row), list_text(row, r->since.index),
                   "a price begins on the first of a month");
        return false;
    }
    return true;
}

static void report_unused_columns(const struct reader *r)
{
    const struct list *l = r->list;
    for (uint32_t i = 0; i < l->header.count; i++) {
        bool is_used = list_text(&l->header, i).size == 0;
        for (enum field field = 0; field < FIELDS; field++) {
            is_used |= r->columns[field] == i;
        }
        if (!is_used && r->columns[PRICE] == NO_COLUMN) { /* its rows would end their prices */
            find_fault(l->findings, LIST_AT(l, &l->header), list_text(&l->header, i),
                       "this column is not understood; if it has the prices, name it 'price', and "
                       "otherwise remove it");
        } else if (!is_used) {
            list_check_no_end(l, i);
            if (r->columns[SINCE] == NO_COLUMN) {
                list_check_overlooked(l, i, bytes_text("since"));
            }
            find_warning(l->findings, NULL, list_text(&l->header, i),
                         "this column of %s is not used", l->path);
        }
    }
}

void pairs_read(struct list *l, const struct price_options *o, struct arena *a,
                struct pair_rows *to)
{
    struct reader r = {.list = l, .options = o, .arena = a};
    if (l->count > PAIR_ROWS_MAX) {
        find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "this list has more than %d rows; split it", PAIR_ROWS_MAX);
        return;
    }
    for (enum field field = 0; field < FIELDS; field++) {
        r.columns[field] = find_column(&l->header, field);
    }
    for (size_t i = 0; i < AMOUNTS; i++) {
        r.amounts[i] = price_column_open(l, r.columns[i], o, false);
    }
    r.since = date_column_open(l, r.columns[SINCE], o, false);
    report_unused_columns(&r);
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        struct pair_row *pair = arena_new(a, 1, sizeof *pair);
        pair->at = *LIST_AT(l, row);
        if (row_fits_header(l, row) && read_parties(&r, row, pair) &&
            read_terms(&r, row, &pair->terms) && read_since(&r, row, &pair->since)) {
            *(to->last == NULL ? &to->first : &to->last->next) = pair;
            to->last = pair;
        }
    }
}

static const char *with_amount(const char *text, const char *label, int64_t amount, struct arena *a)
{
    return amount == FIGURE_UNKNOWN
               ? text
               : arena_printf(a, "%s, %s %s", text, label, price_text(amount, a));
}

const char *pair_terms_text(const struct pair_terms *t, struct arena *a)
{
    if (t->schedule == NULL) {
        return t->price == FIGURE_UNKNOWN ? "the meter's price" : price_text(t->price, a);
    }
    const char *text = arena_printf(a, "schedule %s", t->schedule);
    text = with_amount(text, "markup", t->markup, a);
    text = with_amount(text, "at least", t->lowest, a);
    return with_amount(text, "at most", t->highest, a);
}
