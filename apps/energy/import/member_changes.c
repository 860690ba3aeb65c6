#include "apps/energy/import/member_changes.h"

#include <ctype.h>
#include <stdio.h>

#include "apps/energy/import/listed_prices.h"
#include "apps/energy/import/member_deposits.h"
#include "apps/energy/import/member_keys.h"
#include "apps/energy/import/member_list.h"
#include "apps/energy/import/member_numbers.h"
#include "apps/energy/import/member_order.h"
#include "apps/energy/import/member_points.h"
#include "apps/energy/import/member_prices.h"
#include "apps/energy/import/member_taxes.h"
#include "apps/energy/import/membership.h"
#include "apps/energy/import/opening_balances.h"
#include "apps/formats/list/meter_names.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/text/day_text.h"
#include "base/map.h"
#include "clients/core/rows.h"
#include "input/json_access.h"

enum { METER_ROWS_MAX = 100 };

struct held_meter {
    const char *name, *owner;
    const char *price;  /* a producer's, which every admission must repeat; else NULL */
    const char *number; /* NULL: unknown */
    const char *prices; /* its recorded prices as text, for a message */
    const char *coming_price, *last_price, *last_price_day; /* a producer's recorded ones */
    bool recorded, cancelled, has_dated_price;
    bool lists_price_day;
    bool fails_alone; /* as one of its rows does */
    size_t row_count; /* in the list */
    struct place at;
    struct membership membership;
    struct spans before, after, listed;
    struct held_meter *next;
};

/* The rows with one meter number and direction. */
struct holder {
    struct held_meter *meter;
    const struct holder *next;
};

struct comparison {
    struct list_import *import;
    struct arena *arena;
    const struct member_request *request;
    bool dated;
    int32_t coming_month; /* from which an admission changes a price */
    json_t *rates;        /* see member_taxes_prepare */
    struct held_meter *first, *last;
    struct map meters, listed_owners, holders;
    struct map seated; /* the recorded meters without a last day */
};

static struct held_meter *meter_named(struct comparison *c, const char *name)
{
    char *party = arena_text(c->arena, session_text(name));
    for (char *at = party; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    struct held_meter *meter = map_get(&c->meters, bytes_text(party));
    if (meter == NULL) {
        meter = arena_new(c->arena, 1, sizeof *meter);
        *meter = (struct held_meter){.name = party,
                                     .owner = party,
                                     .at = {.file = c->import->path},
                                     .membership = {.arena = c->arena}};
        (void)map_put(&c->meters, bytes_text(party), meter);
        *(c->last == NULL ? &c->first : &c->last->next) = meter;
        c->last = meter;
    }
    return meter;
}

/* ---- the ledger ---- */

static void on_point(void *ctx, struct table_row *row)
{
    struct comparison *c = ctx;
    struct held_meter *meter = meter_named(c, field_text(row, "meter"));
    meter->owner = arena_text(c->arena, bytes_text(field_text(row, "owner")));
    membership_admit(&meter->membership, field_day(row, "since"));
    meter->membership.current.until = field_day(row, "until");
}

static void on_stay(void *ctx, struct table_row *row)
{
    membership_set_row(&meter_named(ctx, field_text(row, "meter"))->membership,
                       (struct span){field_day(row, "since"), field_day(row, "until")});
}

static void on_price(void *ctx, struct table_row *row)
{
    struct comparison *c = ctx;
    struct held_meter *meter = meter_named(c, field_text(row, "meter"));
    const char *price = field_has(row, "price") ? field_text(row, "price") : "-";
    if (field_day(row, "since") > SPAN_ALWAYS) {
        price = arena_printf(c->arena, "%s: %s", field_text(row, "since"), price);
        meter->has_dated_price = true;
    }
    meter->prices = meter->prices == NULL ? arena_text(c->arena, bytes_text(price))
                                          : arena_printf(c->arena, "%s; %s", meter->prices, price);
}

static void on_tariff(void *ctx, struct table_row *row)
{
    struct comparison *c = ctx;
    on_price(c, row);
    struct held_meter *meter = meter_named(c, field_text(row, "meter"));
    meter->price = arena_text(c->arena, bytes_text(field_text(row, "price")));
    if (field_day(row, "since") <= c->coming_month) {
        meter->coming_price = meter->price;
    } else {
        meter->last_price = meter->price;
        meter->last_price_day = arena_text(c->arena, bytes_text(field_text(row, "since")));
    }
}

static err read_ledger(struct comparison *c)
{
    static const struct {
        const char *name;
        void (*on_row)(void *ctx, struct table_row *row);
    } TABLES[] = {
        {"point", on_point}, {"stay", on_stay}, {"tariff", on_tariff}, {"meter_price", on_price}};
    struct session *s = c->import->session;
    for (size_t i = 0; i < sizeof TABLES / sizeof *TABLES; i++) {
        const struct table_scan scan = {c->import->law->programs[0],
                                        TABLES[i].name,
                                        NULL,
                                        c->dated ? ROWS_VISIBLE : ROWS_OPTIONAL,
                                        TABLES[i].on_row,
                                        c};
        struct rows rows = {0};
        TRY(rows_for_each(s, &scan, false, &rows));
        if (rows.partial && c->dated) {
            return err_fail(&s->why, ERR_DENIED,
                            "this profile does not read all members; use that of %s",
                            "the organiser");
        }
    }
    for (struct held_meter *meter = c->first; meter != NULL; meter = meter->next) {
        meter->recorded = meter->membership.admitted;
        meter->before = membership_days(&meter->membership);
        if (spans_overlap(meter->before, (struct span){SPAN_NEVER - 1, SPAN_NEVER})) {
            (void)map_put(&c->seated, bytes_text(meter->name), meter);
        }
    }
    return err_ok();
}

/* ---- the list ---- */

static void add_holder(struct comparison *c, struct held_meter *meter)
{
    const struct bytes number = meter_number_key(bytes_text(meter->number));
    char *key = arena_printf(c->arena, "%d%s", meter->price != NULL, arena_text(c->arena, number));
    size_t size = 0;
    for (const char *at = key; *at != '\0'; at++) {
        if (isalnum((unsigned char)*at)) {
            key[size++] = (char)tolower((unsigned char)*at);
        }
    }
    struct holder *holder = arena_new(c->arena, 1, sizeof *holder);
    holder->meter = meter;
    holder->next = map_put(&c->holders, bytes_of(key, size), holder);
}

static void add_days(struct comparison *c, struct held_meter *meter, const struct import_row *row,
                     int32_t since)
{
    const int32_t last =
        member_list_day(c->import, row, json_object_get(row->extra, "last_day"), SPAN_NEVER);
    struct span days = {since, last == SPAN_NEVER ? last : last + 1};
    if (since == CIVIL_DAY_MIN && !json_get_bool(row->extra, "has_since") &&
        meter->before.count > 0) {
        days.since = meter->before.items[meter->before.count - 1].since;
    }
    if (days.until < days.since) {
        find_fault(&c->import->findings, &row->at,
                   session_text(json_get_text_or_null(row->extra, "last_day")),
                   "the last day is before the first day");
    }
    meter->cancelled |= days.until == days.since;
    spans_add(&meter->listed, days, c->arena);
}

static void report_consumer_with_price(struct comparison *c, const struct place *at,
                                       const char *meter)
{
    find_warning(&c->import->findings, at, bytes_text(meter),
                 "this meter is recorded as consuming, but a price makes it a producer's; what a "
                 "consumer pays goes in a column 'Consumer price'");
}

static bool is_recorded(const void *ctx, const char *name)
{
    const struct comparison *c = ctx;
    const struct held_meter *meter = map_get(&c->meters, bytes_text(name));
    return meter != NULL && meter->recorded;
}

static const char *listed_name(const struct comparison *c, const char *name)
{
    return meter_aliases_listed(c->request->aliases, name);
}

/* The owner's first serial name that is free. */
static const char *new_name(struct comparison *c, const char *owner)
{
    for (unsigned serial = 1;; serial++) {
        const char *name = arena_printf(c->arena, "%s.%06u", owner, serial);
        if (map_get(&c->meters, bytes_text(name)) == NULL) {
            return name;
        }
    }
}

/* A meter that the ledger does not have under the list's name gets a serial one. */
static err use_alias(struct comparison *c, struct import_row *row, const char *number)
{
    struct list_import *m = c->import;
    const char *listed = member_list_party(m, row, "meter");
    const char *owner = member_list_party(m, row, "owner");
    const bool produces = json_get_text_or_null(row->args, "price") != NULL;
    if (is_recorded(c, listed) || !program_has_field(law_today(m->law), "listed_as", "name") ||
        !meter_names_match(listed, owner, produces, number)) {
        return err_ok();
    }
    const char *name = meter_aliases_recorded(c->request->aliases, listed);
    if (name == listed) {
        name = new_name(c, owner);
        meter_aliases_add(c->request->aliases, listed, name);
    }
    TRY(list_import_replace(m, row, "meter", name));
    return is_recorded(c, name) ? err_ok() : list_import_put(m, row, "listed_name", listed);
}

/* "...001.0" and "...001" are one meter, under whichever name it was admitted. */
static err use_recorded_name(struct comparison *c, struct import_row *row)
{
    const char *number = json_get_text_or_null(row->extra, "number");
    if (number == NULL) {
        return err_ok();
    }
    struct meter_known listed = member_points_number(bytes_text(number), c->arena);
    listed.point = json_get_text_or_null(row->args, "meter");
    const char *name = member_points_recorded_name(&listed, is_recorded, c, c->arena);
    if (name != listed.point && strcmp(name, listed.point) != 0) {
        TRY(list_import_replace(c->import, row, "meter", name));
    }
    return use_alias(c, row, number);
}

/* The row's admission would bring forward a price that is recorded for its later day. */
static err keep_later_price(struct comparison *c, const struct held_meter *meter,
                            struct import_row *row)
{
    const char *day = json_get_text_or_null(row->extra, "price_since");
    if (day == NULL || meter->coming_price == NULL || meter->last_price_day == NULL ||
        strcmp(day, meter->last_price_day) != 0) {
        return err_ok();
    }
    json_auto_t *listed = member_list_price(c->import, row, json_object_get(row->args, "price"));
    const bool is_same =
        json_is_string(listed) && strcmp(json_string_value(listed), meter->last_price) == 0;
    if (!is_same) {
        return err_ok();
    }
    row->keeps_price = true;
    return list_import_replace(c->import, row, "price", meter->coming_price);
}

static err read_row(struct comparison *c, struct import_row *row)
{
    TRY(use_recorded_name(c, row));
    struct held_meter *meter = meter_named(c, json_get_text_or_null(row->args, "meter"));
    const int32_t since =
        member_list_day(c->import, row, json_object_get(row->args, "since"), CIVIL_DAY_MIN);
    if (++meter->row_count > METER_ROWS_MAX) {
        find_fault(&c->import->findings, &row->at, bytes_of(NULL, 0),
                   "the list is too large; split it before this row");
        return err_ok();
    }
    if (meter->recorded && meter->row_count == 1 && meter->price == NULL &&
        json_get_text_or_null(row->args, "price") != NULL) {
        report_consumer_with_price(c, &row->at, meter->name);
    }
    TRY(keep_later_price(c, meter, row));
    meter->at = row->at;
    meter->owner = json_get_text_or_null(row->args, "owner");
    meter->price = json_get_text_or_null(row->args, "price");
    meter->number = json_get_text_or_null(row->extra, "number");
    meter->lists_price_day = json_get_text_or_null(row->extra, "price_since") != NULL;
    (void)map_put(&c->listed_owners, session_text(meter->owner), meter);
    if (meter->number != NULL) {
        add_holder(c, meter);
    }
    if (c->dated) {
        add_days(c, meter, row, since);
        if (meter->membership.admitted) {
            return list_import_omit(c->import, row, "since");
        }
    }
    membership_admit(&meter->membership, since);
    return err_ok();
}

/* ---- decisions ---- */

static void report_missing(struct comparison *c, const struct held_meter *meter)
{
    find_warning(&c->import->findings, NULL, bytes_text(meter->name),
                 "the list lacks these recorded meters, or one of their spans, and they are still "
                 "billed; add rows with their last days, or cancel them with --remove-missing");
    findings_suggest(&c->import->findings, "remove-missing", NULL);
}

/* Earlier releases ignored the column of last days, so an empty cell may only be out of date. */
static bool reverses_departure(const struct held_meter *meter)
{
    if (meter->before.count == 0 || meter->listed.count == 0) {
        return false;
    }
    const struct span recorded = meter->before.items[meter->before.count - 1];
    const struct span listed = meter->listed.items[meter->listed.count - 1];
    return recorded.until != SPAN_NEVER && listed.until == SPAN_NEVER &&
           listed.since < recorded.until;
}

static void change_listed(struct comparison *c, struct held_meter *meter)
{
    if (!c->request->remove_missing && reverses_departure(meter)) {
        find_warning(&c->import->findings, &meter->at, bytes_text(meter->name),
                     "the list lacks this meter's recorded last day, so its days stay as they are; "
                     "enter that day, or cancel it with --remove-missing");
        findings_suggest(&c->import->findings, "remove-missing", NULL);
        return;
    }
    struct spans wanted = meter->listed;
    for (size_t i = 0; i < meter->before.count && !c->request->remove_missing && !meter->cancelled;
         i++) {
        if (!spans_overlap(meter->listed, meter->before.items[i])) {
            report_missing(c, meter);
            spans_add(&wanted, meter->before.items[i], c->arena);
        }
    }
    membership_change(&meter->membership, wanted);
}

static bool share_a_day(const struct held_meter *a, const struct held_meter *b)
{
    for (size_t i = 0; a != b && i < a->after.count; i++) {
        if (spans_overlap(b->after, a->after.items[i])) {
            return true;
        }
    }
    return false;
}

/* A full community rejects any admission, so a past tenant needs the present one's seat. */
static void lend_seat(const struct comparison *c, const struct holder *holders)
{
    for (const struct holder *h = holders; h != NULL; h = h->next) {
        if (map_get(&c->seated, bytes_text(h->meter->name)) != NULL) {
            membership_lend_seat(&h->meter->membership);
        }
    }
}

static void plan_holders(struct comparison *c)
{
    struct bytes key = {0};
    void *value = NULL;
    for (size_t at = 0; map_next(&c->holders, &at, &key, &value);) {
        for (const struct holder *a = value; a != NULL; a = a->next) {
            const struct holder *b = a->next;
            while (b != NULL && !share_a_day(a->meter, b->meter)) {
                b = b->next;
            }
            if (b != NULL) {
                find_fault(
                    &c->import->findings, &a->meter->at, session_text(a->meter->number),
                    "%s and %s have the same meter on the same days; correct the first and last "
                    "days, and import the member list",
                    b->meter->owner, a->meter->owner);
            } else if (a->meter->fails_alone) {
                lend_seat(c, value);
            }
        }
    }
}

/* The ledger has no meter numbers, but a meter's listed name shows whether it was made from one. */
static const struct held_meter *find_rival(const struct comparison *c,
                                           const struct held_meter *meter)
{
    for (const struct held_meter *other = c->first; other != NULL; other = other->next) {
        if (other->row_count == 0 || other->number == NULL || !share_a_day(meter, other)) {
            continue;
        }
        if (meter_names_match(listed_name(c, meter->name), meter->owner, other->price != NULL,
                              other->number)) {
            return other;
        }
    }
    return NULL;
}

/* With a price, the row of a consuming meter gives it another name. */
static void check_direction(struct comparison *c, const struct held_meter *unlisted)
{
    for (const struct held_meter *other = c->first; other != NULL; other = other->next) {
        if (other->price != NULL && other->number != NULL && other->row_count > 0 &&
            !other->recorded &&
            meter_names_match(listed_name(c, unlisted->name), other->owner, false, other->number)) {
            report_consumer_with_price(c, &other->at, other->number);
        }
    }
}

static void change_unlisted(struct comparison *c, struct held_meter *meter)
{
    struct findings *f = &c->import->findings;
    const struct held_meter *rival = find_rival(c, meter);
    meter->number = rival == NULL ? NULL : rival->number;
    if (map_get(&c->listed_owners, bytes_text(meter->owner)) == NULL) {
        if (rival != NULL) {
            find_fault(f, &rival->at, bytes_text(rival->number),
                       "%s and %s have the same meter on the same days; correct the first and last "
                       "days, and import the member list",
                       meter->owner, rival->owner);
        }
    } else if (c->request->remove_missing) {
        meter->after = (struct spans){0};
        membership_change(&meter->membership, meter->after);
    } else if (rival != NULL) {
        find_fault(f, &rival->at, bytes_text(rival->number),
                   "this meter is recorded for %s; add that row with its last day, or, if it was a "
                   "mistake, cancel it with --remove-missing",
                   meter->owner);
        findings_suggest(f, "remove-missing", NULL);
    } else {
        report_missing(c, meter);
    }
}

/* Prices belong to a meter's name, so a corrected number starts without the earlier ones. A row
 * with a day in 'Price since' states its own. */
static void check_lost_prices(struct comparison *c, const struct held_meter *old)
{
    for (const struct held_meter *meter = c->first; meter != NULL; meter = meter->next) {
        if (meter->recorded || meter->lists_price_day || strcmp(meter->owner, old->owner) != 0 ||
            (meter->price == NULL) != (old->price == NULL)) {
            continue;
        }
        for (size_t i = 0; i < meter->after.count; i++) {
            if (spans_overlap(old->before, meter->after.items[i]) &&
                !spans_overlap(old->after, meter->after.items[i])) {
                find_fault(&c->import->findings, &meter->at, bytes_of(NULL, 0),
                           "the meter that this row replaces had these prices, which would be "
                           "lost: %s. Import the list once for each of them, oldest first, with "
                           "its day in 'Price since'",
                           old->prices);
                break;
            }
        }
    }
}

/* ---- results ---- */

static json_t *spans_json(struct spans days)
{
    json_t *all = json_array();
    for (size_t i = 0; i < days.count; i++) {
        const struct span s = days.items[i];
        json_array_append_new(
            all,
            json_pack("{so* so*}", "first", s.since == SPAN_ALWAYS ? NULL : day_to_json(s.since),
                      "last", s.until == SPAN_NEVER ? NULL : day_to_json(s.until - 1)));
    }
    return all;
}

static err add_results(struct comparison *c, const struct held_meter *meter, json_t *changes)
{
    for (const struct membership_step *s = meter->membership.steps; s != NULL; s = s->next) {
        json_t *args =
            s->admits ? json_pack("{ss ss* so}", "owner", meter->owner, "price", meter->price,
                                  "since", day_to_json(s->day))
                      : json_pack("{ss so}", "who", meter->owner, "last_day", day_to_json(s->day));
        json_set_text(args, "meter", meter->name);
        TRY(list_import_derive(c->import, meter->at, s->admits ? "admit" : "leave", args));
    }
    const int32_t since = spans_first_difference(meter->before, meter->after);
    if (since != SPAN_NEVER && (meter->recorded || meter->membership.steps != NULL)) {
        json_array_append_new(changes,
                              json_pack("{ss ss* ss so so so*}", "meter", meter->name, "number",
                                        meter->number, "field", "days", "old",
                                        spans_json(meter->before), "new", spans_json(meter->after),
                                        "since", since == SPAN_ALWAYS ? NULL : day_to_json(since)));
    }
    return err_ok();
}

static err plan_amounts(struct comparison *c, struct member_trial *trial, json_t *changes)
{
    json_t *moved = c->request->moved_balances;
    TRY(listed_prices_plan(trial, changes));
    TRY(member_taxes_plan(trial, c->rates, changes));
    TRY(member_keys_plan(trial, &c->request->withdrawn_keys, changes));
    TRY(member_numbers_plan(trial, changes));
    if (json_object_get(c->import->rows[0].extra, "opening_balance") != NULL || moved != NULL) {
        TRY(opening_balances_plan(trial, c->request->remove_missing, moved, changes));
    }
    return err_ok();
}

static err plan_on_trial(struct comparison *c, json_t *changes)
{
    struct list_import *m = c->import;
    const struct member_order order = member_order_of(m, &c->seated);
    const size_t faults = m->findings.fault_count;
    struct member_trial trial;
    member_trial_open(m, &trial);
    err e = member_order_try(order, &trial);
    if (!failed(e) && m->findings.fault_count == faults) {
        e = plan_amounts(c, &trial, changes);
    }
    if (!failed(e) && m->findings.fault_count == faults) {
        e = member_deposits_report(&trial);
    }
    member_trial_done(&trial);
    member_order_apply(order, m);
    return e;
}

/* A change of a member's own, such as her opening balance, counts as one of her first meter. */
static err check_billed(struct comparison *c, const json_t *changes)
{
    struct map subjects = {0};
    for (const struct held_meter *meter = c->first; meter != NULL; meter = meter->next) {
        struct billed_subject *subject = arena_new(c->arena, 1, sizeof *subject);
        *subject = (struct billed_subject){.owner = meter->owner,
                                           .at = meter->at,
                                           .is_recorded = meter->recorded,
                                           .before = meter->before,
                                           .after = meter->after};
        (void)map_put(&subjects, bytes_text(meter->name), subject);
        if (meter->recorded && map_get(&subjects, bytes_text(meter->owner)) == NULL) {
            (void)map_put(&subjects, bytes_text(meter->owner), subject);
        }
    }
    const err e = billed_months_check(c->import, changes, &subjects, c->request->billed);
    map_done(&subjects);
    return e;
}

static err plan_changes(struct comparison *c, json_t *changes)
{
    struct list_import *m = c->import;
    int32_t today = 0;
    TRY(member_list_today(m, &today));
    c->coming_month = civil_day_month(civil_day_month(today - 1) + 31);
    TRY(read_ledger(c));
    for (size_t i = 0; i < m->row_count; i++) {
        TRY(read_row(c, &m->rows[i]));
        const struct held_meter *meter =
            map_get(&c->meters, bytes_text(member_list_party(m, &m->rows[i], "meter")));
        m->rows[i].amends = meter != NULL && meter->recorded;
    }
    TRY(member_taxes_prepare(m, c->rates));
    TRY(member_list_compare(m, c->dated ? MEMBER_DEFER_REJECTIONS : MEMBER_REPORT_REJECTIONS));
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    TRY(member_prices_plan(m, changes));
    for (size_t i = 0; i < m->row_count; i++) {
        if (m->rows[i].fails_alone) {
            meter_named(c, member_list_party(m, &m->rows[i], "meter"))->fails_alone = true;
        }
    }
    for (struct held_meter *meter = c->first; meter != NULL; meter = meter->next) {
        if (c->dated && meter->row_count > 0) {
            change_listed(c, meter);
        }
        meter->after = membership_days(&meter->membership);
    }
    plan_holders(c);
    for (struct held_meter *meter = c->first; meter != NULL; meter = meter->next) {
        if (meter->recorded && meter->row_count == 0 && meter->before.count > 0) {
            check_direction(c, meter);
            change_unlisted(c, meter);
        }
        if (meter->has_dated_price &&
            spans_first_difference(meter->before, meter->after) != SPAN_NEVER) {
            check_lost_prices(c, meter);
        }
        TRY(add_results(c, meter, changes));
    }
    TRY(plan_on_trial(c, changes));
    return m->findings.fault_count > 0 ? err_ok() : check_billed(c, changes);
}

err member_changes_plan(struct list_import *m, const struct member_request *request,
                        json_t *changes)
{
    if (request->withdrawn_keys.count > 0 && m->findings.fault_count == 0 &&
        (!m->options.member_dates || m->row_count == 0)) {
        return err_fail(&m->session->why, ERR_INVALID,
                        "--withdraw-key needs the community template, and a list with "
                        "at least one meter");
    }
    if (!m->options.member_dates || !bytes_equal(m->event, bytes_text("admit")) ||
        m->row_count == 0) {
        return member_list_compare(m, MEMBER_REPORT_REJECTIONS);
    }
    struct comparison c = {.import = m,
                           .arena = &m->arena,
                           .dated = json_object_get(m->rows[0].extra, "last_day") != NULL,
                           .request = request,
                           .rates = json_object()};
    const err e = plan_changes(&c, changes);
    json_decref(c.rates);
    map_done(&c.meters);
    map_done(&c.listed_owners);
    map_done(&c.holders);
    map_done(&c.seated);
    return e;
}

static const char *text_or(const json_t *object, const char *name, const char *otherwise)
{
    const char *text = json_get_text_or_null(object, name);
    return text != NULL ? text : otherwise;
}

static void print_days(const json_t *spans)
{
    for (size_t i = 0; i < json_array_size(spans); i++) {
        const json_t *days = json_array_get(spans, i);
        printf("%s%s..%s", i == 0 ? "" : ", ", text_or(days, "first", "start"),
               text_or(days, "last", "open"));
    }
}

/* Balances are put in words, because other software has the opposite sign. */
static void print_value(const char *field, const json_t *value)
{
    const char *text = json_string_value(value);
    if (json_array_size(value) > 0) {
        print_days(value);
    } else if (text == NULL) {
        printf("%s", strcmp(field, "consumer_price") == 0 ? "the community's" : "none");
    } else if (strcmp(field, "opening_balance") == 0) {
        printf(text[0] == '-' ? "credit of %s" : "debt of %s", text + (text[0] == '-'));
    } else {
        printf("%s", text);
    }
}

void member_changes_print(const json_t *changes)
{
    bool days = false;
    JSON_EACH (change, changes) {
        const char *field = text_or(change, "field", "");
        printf("%s: %s ", text_or(change, "meter", ""), field);
        print_value(field, json_object_get(change, "old"));
        if (json_get_text_or_null(change, "old_since") != NULL) {
            printf(" on %s", json_get_text_or_null(change, "old_since"));
        }
        printf(" -> ");
        print_value(field, json_object_get(change, "new"));
        printf(", from %s\n", text_or(change, "since", "the start"));
        days |= json_array_size(json_object_get(change, "old")) > 0;
    }
    if (days) {
        puts(
            "If those days have readings, import their meter files again and close their periods.");
    }
}
