/* A row states a pair's price from its month on, until the next recorded or listed price. */

#include "apps/energy/import/member_list.h"
#include "apps/energy/import/member_points.h"
#include "apps/energy/import/meter_aliases.h"
#include "apps/energy/import/point_table.h"
#include "apps/energy/import/price_changes.h"
#include "apps/formats/list/meter_names.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/text/day_text.h"
#include "rules/host/lookup.h"

static const struct pair_terms NO_TERMS = {FIGURE_UNKNOWN, NULL, FIGURE_UNKNOWN, FIGURE_UNKNOWN,
                                           FIGURE_UNKNOWN};

struct dated_terms {
    int32_t since;
    struct pair_terms terms;
    const struct pair_row *row; /* NULL: recorded */
    struct dated_terms *later;
};

struct pair {
    const char *meter, *buyer;
    struct dated_terms *recorded, *listed; /* each ascending */
    struct pair *next;
};

struct planner {
    struct price_changes *changes;
    struct list_import *import;
    const struct points_list *numbers;
    struct point_table points;
    struct meter_aliases aliases;
    struct map by_parties;
    struct pair *first, *last;
};

static struct pair *pair_of(struct planner *p, const char *meter, const char *buyer)
{
    struct arena *a = &p->import->arena;
    const struct bytes key = bytes_text(arena_printf(a, "%s %s", meter, buyer));
    struct pair *pair = map_get(&p->by_parties, key);
    if (pair == NULL) {
        pair = arena_new(a, 1, sizeof *pair);
        pair->meter = arena_text(a, bytes_text(meter));
        pair->buyer = arena_text(a, bytes_text(buyer));
        *(p->last == NULL ? &p->first : &p->last->next) = pair;
        p->last = pair;
        (void)map_put(&p->by_parties, key, pair);
    }
    return pair;
}

/* Returns the entry of the same month that it replaces, or NULL. */
static const struct dated_terms *insert(struct planner *p, struct dated_terms **list,
                                        struct dated_terms terms)
{
    while (*list != NULL && (*list)->since < terms.since) {
        list = &(*list)->later;
    }
    const struct dated_terms *same = *list != NULL && (*list)->since == terms.since ? *list : NULL;
    terms.later = same != NULL ? same->later : *list;
    *list = arena_new(&p->import->arena, 1, sizeof **list);
    **list = terms;
    return same;
}

static bool terms_equal(const struct pair_terms *a, const struct pair_terms *b)
{
    return a->price == b->price && a->markup == b->markup && a->lowest == b->lowest &&
           a->highest == b->highest &&
           bytes_equal(session_text(a->schedule), session_text(b->schedule));
}

/* ---- what is recorded ---- */

static void on_pair_price(void *ctx, struct table_row *row)
{
    struct planner *p = ctx;
    struct dated_terms recorded = {.since = field_day(row, "since"), .terms = NO_TERMS};
    recorded.terms.price = field_price(row, "price");
    if (field_has(row, "by_time")) {
        struct table_row by_time = {.json = row->json,
                                    .fields = json_object_get(row->fields, "by_time")};
        recorded.terms.schedule =
            arena_text(&p->import->arena, bytes_text(field_text(&by_time, "prices")));
        recorded.terms.markup = field_price(&by_time, "markup");
        recorded.terms.lowest = field_price(&by_time, "lowest");
        recorded.terms.highest = field_price(&by_time, "highest");
        if (by_time.fault != NULL) {
            field_reject(row, "by_time");
        }
    }
    (void)insert(p, &pair_of(p, field_text(row, "meter"), field_text(row, "who"))->recorded,
                 recorded);
}

/* ---- what is listed ---- */

static bool has_number(const struct planner *p, const struct point_row *point, const char *number)
{
    for (size_t i = 0; i < p->numbers->count; i++) {
        const struct meter_known *known = &p->numbers->known[i];
        if (meter_number_equal(known->id, number) && strcmp(known->point, point->name) == 0) {
            return true;
        }
    }
    return strcmp(point->name, number) == 0 ||
           meter_names_match(meter_aliases_listed(&p->aliases, point->name), point->owner, true,
                             number);
}

static bool has_owner(const struct point_row *point, const struct pair_row *row)
{
    return strcmp(point->owner, row->producer) == 0 ||
           (row->member != NULL && strcmp(point->owner, row->member) == 0);
}

/* With the defaults of `set_time_price`, so that it compares with a recorded row. */
static struct pair_terms with_defaults(const struct planner *p, struct pair_terms t, int32_t since)
{
    if (t.schedule != NULL) {
        const int64_t limit =
            rules_term_number(p->import->law->programs[0], bytes_text("highest_price"), since);
        if (t.markup == FIGURE_UNKNOWN) {
            t.markup = 0;
        }
        if (t.lowest == FIGURE_UNKNOWN) {
            t.lowest = 0;
        }
        if (t.highest == FIGURE_UNKNOWN) {
            t.highest = limit;
        }
    }
    return t;
}

static void list_price(struct planner *p, const struct pair_row *row, const char *meter,
                       int32_t since)
{
    const struct dated_terms listed = {
        .since = since, .terms = with_defaults(p, row->terms, since), .row = row};
    const struct dated_terms *same = insert(p, &pair_of(p, meter, row->buyer)->listed, listed);
    if (same != NULL && !terms_equal(&same->terms, &listed.terms)) {
        find_fault(&p->import->findings, &row->at, bytes_text(row->producer),
                   "line %llu of %s gives this pair another price from the same month",
                   (unsigned long long)same->row->at.line, same->row->at.file);
    }
}

/* A member number stands for all her producing meters that have not left by then. */
static void list_row(struct planner *p, const struct pair_row *row)
{
    const struct price_changes *c = p->changes;
    const int32_t stated = row->since == NO_DAY ? month_after(c->today - 1) : row->since;
    const int32_t since = stated > c->earliest ? stated : c->earliest;
    size_t by_number = 0;
    size_t by_owner = 0;
    size_t found = 0;
    for (const struct point_row *point = p->points.first; point != NULL; point = point->next) {
        if (!point->produces || !spans_overlap(point->days, (struct span){since, SPAN_NEVER})) {
            continue;
        }
        const bool is_meter = has_number(p, point, row->producer);
        by_number += is_meter;
        by_owner += has_owner(point, row);
        if (is_meter || has_owner(point, row)) {
            found++;
            list_price(p, row, point->name, since);
        }
    }
    if (found == 0) {
        find_fault(&p->import->findings, &row->at, bytes_text(row->producer),
                   "no producer has this meter number or member number in that month or later; "
                   "import the member list first, or give the meter mapping with --points");
        findings_suggest(&p->import->findings, "points", NULL);
    } else if (by_number > 0 && by_owner > 0 && found > 1) {
        find_fault(&p->import->findings, &row->at, bytes_text(row->producer),
                   "this is both a meter number and a member number; write the party's name");
    }
}

/* ---- events ---- */

static const char *amount_or_null(int64_t amount, struct arena *a)
{
    return amount == FIGURE_UNKNOWN ? NULL : price_text(amount, a);
}

static struct member_event event_of(const struct planner *p, const struct pair *pair,
                                    const struct dated_terms *listed)
{
    struct arena *a = &p->import->arena;
    const struct pair_terms *t = &listed->terms;
    const char *reason = listed->since < p->changes->today ? p->changes->reason : NULL;
    return (struct member_event){
        .at = listed->row->at,
        .name = t->schedule != NULL ? "set_time_price" : "set_pair_price",
        .args = json_pack("{ss ss so ss* ss* ss* ss* ss* ss*}", "meter", pair->meter, "who",
                          pair->buyer, "since", day_to_json(listed->since), "price",
                          amount_or_null(t->price, a), "prices", t->schedule, "markup",
                          amount_or_null(t->markup, a), "lowest", amount_or_null(t->lowest, a),
                          "highest", amount_or_null(t->highest, a), "reason", reason)};
}

static const struct dated_terms *first_after(const struct dated_terms *list, int32_t day)
{
    while (list != NULL && list->since <= day) {
        list = list->later;
    }
    return list;
}

static err change(struct planner *p, const struct pair *pair, const struct dated_terms *listed,
                  const struct pair_terms *old)
{
    struct price_changes *c = p->changes;
    struct findings *findings = &p->import->findings;
    struct arena *a = &p->import->arena;
    const struct place *at = &listed->row->at;
    bool accepted = false;
    if (listed->since < c->today && c->reason == NULL) {
        find_fault(findings, at, bytes_of(NULL, 0),
                   "this price begins in the past; give --reason TEXT, or enter a later month");
        findings_suggest(findings, "reason", NULL);
        return err_ok();
    }
    TRY(member_trial_send(c->trial, event_of(p, pair, listed), &accepted));
    const struct dated_terms *later = first_after(pair->recorded, listed->since);
    price_changes_reprice(c, listed->since, later == NULL ? CIVIL_DAY_MAX : later->since - 1);
    json_array_append_new(c->pairs, json_pack("{ss ss so ss ss}", "meter", pair->meter, "buyer",
                                              pair->buyer, "since", day_to_json(listed->since),
                                              "old", pair_terms_text(old, a), "new",
                                              pair_terms_text(&listed->terms, a)));
    return err_ok();
}

static const struct pair_terms *terms_on(const struct dated_terms *list, int32_t day)
{
    const struct pair_terms *terms = &NO_TERMS;
    for (; list != NULL && list->since <= day; list = list->later) {
        terms = &list->terms;
    }
    return terms;
}

static void note_later_price(struct planner *p, const struct pair *pair,
                             const struct dated_terms *listed)
{
    const struct dated_terms *later = first_after(pair->recorded, listed->since);
    char since[CIVIL_DATE_TEXT_MAX];
    while (later != NULL && terms_equal(&later->terms, &listed->terms)) {
        later = later->later;
    }
    if (later != NULL && (listed->later == NULL || later->since < listed->later->since)) {
        find_note(&p->import->findings, &listed->row->at,
                  bytes_of(since, civil_day_print(later->since, since)),
                  "another price of this pair is recorded from this day on, and stays; add a row "
                  "for that day to change it");
    }
}

static err plan_pair(struct planner *p, struct pair *pair)
{
    for (const struct dated_terms *listed = pair->listed; listed != NULL; listed = listed->later) {
        const struct pair_terms *old = terms_on(pair->recorded, listed->since);
        note_later_price(p, pair, listed);
        if (!terms_equal(old, &listed->terms)) {
            TRY(change(p, pair, listed, old));
            (void)insert(p, &pair->recorded, *listed);
        }
    }
    return err_ok();
}

static err plan(struct planner *p, const struct pair_rows *stated)
{
    const struct law *law = p->import->law;
    const struct table_scan scan = {law->programs[0], "pair_price",  NULL,
                                    ROWS_VISIBLE,     on_pair_price, p};
    TRY(point_table_read(law, &p->points));
    TRY(member_list_read_all(p->import, &scan));
    for (const struct pair_row *row = stated->first; row != NULL; row = row->next) {
        list_row(p, row);
    }
    for (struct pair *pair = p->first; pair != NULL; pair = pair->next) {
        TRY(plan_pair(p, pair));
    }
    return err_ok();
}

err pair_changes_plan(struct price_changes *c, const struct pair_rows *stated,
                      const struct points_list *numbers)
{
    struct planner p = {.changes = c, .import = c->trial->import, .numbers = numbers};
    if (stated->first == NULL) {
        return err_ok();
    }
    err e = meter_aliases_read(p.import->law, NULL, &p.aliases);
    e = failed(e) ? e : plan(&p, stated);
    meter_aliases_done(&p.aliases);
    point_table_done(&p.points);
    map_done(&p.by_parties);
    return e;
}
