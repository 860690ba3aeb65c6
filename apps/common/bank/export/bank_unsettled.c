#include "apps/common/bank/export/bank_unsettled.h"

#include <inttypes.h>
#include <stdlib.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/orders/bank_history.h"
#include "apps/common/bank/orders/bank_returns.h"
#include "apps/common/bank/tables/bank_obstacle.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

struct failure {
    const struct match_order *order;
    const struct bank_tables_batch *batch;
    int32_t ordered_day;
    int32_t trial_day;                   /* for which the contract is asked what it would order */
    const struct match_booking *booking; /* of the order; may be NULL */
    const struct match_booking *back;    /* its return; may be NULL */
    bool ordered_again, carried_out;     /* by a later order */
    int64_t open_cents;                  /* without a sign; covered if it is not above zero */
    int64_t due_cents;                   /* what the contract would order now */
};

struct search {
    struct bank_tables *tables;
    struct state_cache *mirror;
    int32_t today;
    struct map bookings;    /* by reference */
    struct map ordered;     /* the references of those that carry out an order */
    struct map returns;     /* by what they return, or the latest by return_key */
    struct map failures[2]; /* by `who`: of transfers, and of direct debits */
};

/* ---- what has happened since ---- */

static const struct match_booking *booking_of(const struct search *s, const char *ref)
{
    return map_get(&s->bookings, bytes_text(ref));
}

static const struct match_booking *fee_of(const struct search *s, const struct match_booking *back)
{
    const struct bytes line = match_line_name(back->ref);
    const char *part = back->ref[line.size] == '#' ? back->ref + line.size + 1 : "";
    const struct match_booking *fee =
        booking_of(s, arena_printf(&s->tables->arena, "%.*s#%.*sf", BYTES_ARG(line),
                                   (int)strspn(part, "0123456789"), part));
    return fee != NULL && !fee->is_void ? fee : NULL;
}

static bool has_failed(const struct search *s, const struct match_order *o)
{
    const struct match_booking *k = booking_of(s, o->ref);
    return o->return_code != NULL || (k != NULL && k->undone && !k->is_void);
}

static struct failure *failure_of(const struct search *s, const char *who, bool collects)
{
    return map_get(&s->failures[collects], bytes_text(who));
}

/* Up to release 0.6, a return did not name its booking, so it is found by party and amount. */
static struct bytes return_key(const struct search *s, const char *who, int64_t cents)
{
    return bytes_text(arena_printf(&s->tables->arena, "%" PRId64 " %s", cents, who));
}

static void note_return(struct search *s, struct match_booking *k)
{
    if (!k->undone || k->is_void || map_get(&s->ordered, bytes_text(k->ref)) != NULL) {
        return;
    }
    const struct bytes key =
        k->reverses != NULL ? bytes_text(k->reverses) : return_key(s, k->who, k->cents);
    const struct match_booking *known = map_get(&s->returns, key);
    if (known == NULL || k->day > known->day) {
        (void)map_put(&s->returns, key, k);
    }
}

/* An order that is still to be withdrawn or taken back has yet to fail in the ledger. */
static int32_t day_of_failure(const struct failure *f)
{
    if (f->order->state == MATCH_OPEN || (f->booking != NULL && !f->booking->undone)) {
        return INT32_MAX;
    }
    return f->back != NULL ? f->back->day : f->ordered_day;
}

/* Debits do not come back in the order in which they were made. */
static bool fails_before(const struct failure *a, const struct failure *b)
{
    if (day_of_failure(a) != day_of_failure(b)) {
        return day_of_failure(a) < day_of_failure(b);
    }
    return bank_batch_is_before(a->batch, b->batch);
}

static void note_failure(struct search *s, const struct bank_tables_batch *batch,
                         const struct match_order *o)
{
    if (!has_failed(s, o)) {
        return;
    }
    struct failure *f = arena_new(&s->tables->arena, 1, sizeof *f);
    *f = (struct failure){.order = o,
                          .batch = batch,
                          .ordered_day = bank_tables_day_ordered(s->tables, batch),
                          .trial_day = o->due > s->today ? o->due : s->today,
                          .booking = booking_of(s, o->ref),
                          .open_cents = llabs(o->cents)};
    if (f->booking != NULL && f->booking->undone) {
        f->back = map_get(&s->returns, bytes_text(o->ref));
    }
    if (f->booking != NULL && f->booking->undone && f->back == NULL) {
        f->back = map_get(&s->returns, return_key(s, o->who, -o->cents));
    }
    const struct failure *known = failure_of(s, o->who, batch->collects);
    if (known == NULL || fails_before(known, f)) {
        (void)map_put(&s->failures[batch->collects], bytes_text(o->who), f);
    }
}

static void note_booked_order(struct search *s, const struct bank_tables_batch *batch,
                              const struct match_order *o)
{
    if (o->state == MATCH_BOOKED) {
        (void)map_put(&s->ordered, bytes_text(o->ref), s);
    }
}

/* A debit can come back weeks later. What was ordered in between lacks its amount. A return that
 * is dated in the future says nothing about when it became known. */
static bool includes_failure(const struct search *s, const struct bank_tables_batch *batch,
                             const struct failure *f)
{
    if (!bank_batch_is_before(f->batch, batch)) {
        return false;
    }
    if (f->back == NULL || f->back->day > s->today) {
        return true;
    }
    return bank_tables_day_ordered(s->tables, batch) >= f->back->day;
}

static void note_later_order(struct search *s, const struct bank_tables_batch *batch,
                             const struct match_order *o)
{
    struct failure *f = failure_of(s, o->who, batch->collects);
    if (f == NULL) {
        return;
    }
    if (includes_failure(s, batch, f)) {
        f->ordered_again |= o->state == MATCH_OPEN;
        f->carried_out |= o->state == MATCH_BOOKED;
    }
    /* For an earlier day, `tax` would deduct the debit of a coming instalment from the arrears. */
    if (o->state == MATCH_OPEN && o->due > f->trial_day) {
        f->trial_day = o->due;
    }
}

typedef void on_order(struct search *s, const struct bank_tables_batch *batch,
                      const struct match_order *o);

static void each_order(struct search *s, on_order *note)
{
    const struct bank_tables *b = s->tables;
    for (size_t i = 0; i < b->batch_count; i++) {
        for (size_t k = 0; k < b->batches[i].count; k++) {
            note(s, &b->batches[i], &b->orders[b->batches[i].first + k]);
        }
    }
}

/* A payment of the order's own day may have been deducted from it already. */
static void note_payment(struct search *s, const struct match_booking *k)
{
    if (k->undone || map_get(&s->ordered, bytes_text(k->ref)) != NULL) {
        return;
    }
    struct failure *f = failure_of(s, k->who, k->cents > 0);
    if (f != NULL && k->day > f->ordered_day) {
        f->open_cents -= llabs(k->cents);
    }
}

/* A row of bank_write_off [who, ref], or of a community's adjustment [who, day, kind, reason]. */
static err take_write_off(struct bank_tables *b, void *s, const json_t *key, const json_t *row)
{
    const char *who = json_string_value(json_array_get(key, 0));
    const char *kind = json_string_value(json_array_get(key, 2));
    const json_t *dated = kind == NULL ? json_object_get(row, "day") : json_array_get(key, 1);
    struct failure *f = who == NULL ? NULL : failure_of(s, who, true);
    int32_t day = 0;
    int64_t cents = 0;
    if (f != NULL && (kind == NULL || strcmp(kind, "write_off") == 0) &&
        rules_day_parse(session_text(json_string_value(dated)), &day) && day > f->ordered_day &&
        bank_tables_cents(json_object_get(row, "amount"), &cents)) {
        f->open_cents -= cents;
    }
    return err_ok();
}

/* Without this, her next invoice would open the record again. */
static err deduct_write_offs(struct search *s)
{
    struct bank_tables *b = s->tables;
    const bool adjusts = bank_tables_has(b, "adjustment") &&
                         bank_schema_key(&b->schema, bytes_text("adjustment"), "kind") == 2;
    const err e =
        bank_tables_each_row(b, adjusts ? "adjustment" : "bank_write_off", take_write_off, s);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

/* NULL: it is settled. */
static const char *state_of(const struct failure *f)
{
    if (f->order->state == MATCH_OPEN) {
        return "open";
    }
    if (f->booking != NULL && !f->booking->undone) {
        return "booked";
    }
    if (f->carried_out || f->open_cents <= 0) {
        return NULL;
    }
    return f->ordered_again ? "ordered" : "due";
}

/* NULL unless the order is the latest failure of its party and direction, and is not settled. */
static struct failure *unsettled(const struct search *s, const struct match_order *o)
{
    struct failure *f = failure_of(s, o->who, o->cents > 0);
    return f != NULL && f->order == o && state_of(f) != NULL ? f : NULL;
}

/* ---- what the contract would order ---- */

static void add_due(struct search *s, const char *who, bool collects, int64_t cents)
{
    struct failure *f = who == NULL ? NULL : failure_of(s, who, collects);
    if (f != NULL) {
        f->due_cents += cents;
    }
}

static err take_trial(struct search *s, bool collects, const struct rules_out *out, struct arena *a)
{
    for (size_t i = 0; i < out->row_count; i++) {
        struct match_order item;
        TRY(bank_export_tried_item(s->tables, &out->rows[i], a, &item));
        add_due(s, item.who, collects, item.cents);
    }
    for (size_t i = 0; i < out->emit_count; i++) {
        const struct rules_emit *one = &out->emits[i];
        json_auto_t *fields = json_loadb((const char *)one->json.data, one->json.size, 0, NULL);
        int64_t cents = 0;
        if (bytes_equal(one->name, bytes_text("order_waits")) &&
            bank_tables_cents(json_object_get(fields, "amount"), &cents)) {
            add_due(s, json_get_text_or_null(fields, "who"), collects, cents);
        }
    }
    return err_ok();
}

/* All have the same trial day. A profile that cannot try an order goes by the payments alone. */
static err try_order(struct search *s, bool collects, struct failure *const *some, size_t count)
{
    struct bank_tables *b = s->tables;
    json_t *whom = json_array();
    const int32_t due = some[0]->trial_day;
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(whom, json_string(some[i]->order->who));
    }
    const struct bank_tables_event trial = {.action = "bank_order",
                                            .args = json_pack("{s:s,s:s,s:s,s:o}", "batch", "trial",
                                                              "way", collects ? "collect" : "pay",
                                                              "due", bank_tables_day(b, due),
                                                              "whom", whom)};
    struct rules_out out = {0};
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    err e = bank_export_try(b, s->mirror, trial, &a, &out);
    if (!failed(e) && out.end == RULES_ACCEPTED) {
        e = take_trial(s, collects, &out, &a);
        for (size_t i = 0; i < count && !failed(e); i++) {
            struct failure *f = some[i];
            if (f->due_cents < f->open_cents) {
                f->open_cents = f->due_cents;
            }
        }
    }
    return err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID) ? err_ok() : e;
}

static int by_trial_day(const void *left, const void *right)
{
    const struct failure *a = *(struct failure *const *)left;
    const struct failure *b = *(struct failure *const *)right;
    return (a->trial_day > b->trial_day) - (a->trial_day < b->trial_day);
}

/* Relief, a credit note or a set-off may have ended the debt. */
static err limit_to_due(struct search *s, bool collects)
{
    struct bank_tables *b = s->tables;
    const size_t most = b->schema.orders_max;
    struct failure **all = (struct failure **)arena_new(&b->arena, s->failures[collects].count + 1,
                                                        sizeof(struct failure *));
    size_t count = 0;
    for (size_t i = 0; i < b->order_count; i++) {
        struct failure *f = unsettled(s, &b->orders[i]);
        if (f != NULL && f->batch->collects == collects && strcmp(state_of(f), "due") == 0) {
            all[count++] = f;
        }
    }
    qsort((void *)all, count, sizeof(struct failure *), by_trial_day);
    for (size_t first = 0, end = 0; first < count && most > 0; first = end) {
        while (end < count && end - first < most && all[end]->trial_day == all[first]->trial_day) {
            end++;
        }
        TRY(try_order(s, collects, all + first, end - first));
    }
    return err_ok();
}

/* ---- the list ---- */

static json_t *failure_json(const struct search *s, const struct failure *f)
{
    struct bank_tables *b = s->tables;
    const struct match_order *o = f->order;
    const bool is_undone = o->state != MATCH_OPEN && (f->booking == NULL || f->booking->undone);
    const int64_t open_cents = is_undone ? f->open_cents : llabs(o->cents);
    const struct match_booking *fee = f->back == NULL ? NULL : fee_of(s, f->back);
    return json_pack(
        "{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s*,s:s*,s:s*}", "order", o->id, "batch", o->batch,
        "way", f->batch->collects ? "collect" : "pay", "due", bank_tables_day(b, o->due), "who",
        o->who, "holder", o->holder, "amount", bank_tables_amount(b, llabs(o->cents)), "open",
        bank_tables_amount(b, open_cents), "state", state_of(f), "return_code", o->return_code,
        "returned", f->back == NULL ? NULL : bank_tables_day(b, f->back->day), "fee",
        fee == NULL ? NULL : bank_tables_amount(b, -fee->cents));
}

static err list_failures(struct search *s, json_t *list)
{
    struct bank_tables *b = s->tables;
    for (size_t i = 0; i < b->booking_count; i++) {
        (void)map_put(&s->bookings, bytes_text(b->bookings[i].ref), &b->bookings[i]);
    }
    each_order(s, note_booked_order);
    for (size_t i = 0; i < b->booking_count; i++) {
        note_return(s, &b->bookings[i]);
    }
    each_order(s, note_failure);
    for (size_t i = 0; i < b->booking_count; i++) {
        note_payment(s, &b->bookings[i]);
    }
    each_order(s, note_later_order);
    if (s->failures[true].count > 0) {
        TRY(deduct_write_offs(s));
    }
    TRY(limit_to_due(s, true));
    TRY(limit_to_due(s, false));
    for (size_t i = 0; i < b->order_count; i++) {
        const struct failure *f = unsettled(s, &b->orders[i]);
        if (f != NULL) {
            json_array_append_new(list, failure_json(s, f));
        }
    }
    return err_ok();
}

/* ---- holds ---- */

/* The history reads the orders again, and their files; most reasons need neither. */
static err mark_hold(struct bank_tables *b, struct archive *archive, struct bank_history *history,
                     json_t *one)
{
    const struct bank_tables_batch next = {
        .collects = strcmp(json_get_text_or_null(one, "way"), "collect") == 0,
        .due = INT32_MAX,
        .made_s = BANK_NOT_ORDERED};
    const struct sepa_holder *account =
        holders_find(&b->holders, json_get_text_or_null(one, "holder"));
    struct bank_past past = {0};
    if (account != NULL &&
        sepa_hold_of(json_get_text_or_null(one, "return_code")) != SEPA_HOLD_NONE) {
        if (history->tables == NULL) {
            TRY(bank_history_read(b, archive, history));
        }
        TRY(bank_history_of(history, account, &next, &past));
    }
    json_object_set_new(one, "held", json_boolean(past.hold != NULL));
    const struct bank_obstacle obstacle = bank_obstacle_to_order(
        b, &next, &(struct match_order){.holder = json_get_text_or_null(one, "holder")});
    if (obstacle.cause != NULL) {
        json_object_set_new(one, "obstacle",
                            bank_obstacle_json(json_get_text_or_null(one, "who"), obstacle));
    }
    return err_ok();
}

static err mark_holds(struct bank_tables *b, json_t *list)
{
    const struct archive_request request = {.law = &b->law,
                                            .folder = &b->folder,
                                            .issuer = b->issuer,
                                            .registered = b->holders.source.registered};
    struct archive archive;
    struct bank_history history = {0};
    err e = archive_begin(&request, &archive);
    for (size_t i = 0; i < json_array_size(list) && !failed(e); i++) {
        e = mark_hold(b, &archive, &history, json_array_get(list, i));
    }
    bank_history_done(&history);
    archive_done(&archive);
    return e;
}

err bank_unsettled_list(struct bank_tables *b, int32_t today, json_t *list)
{
    TRY(bank_tables_read_orders(b));
    TRY(bank_returns_read(b));
    struct search s = {
        .tables = b, .today = today, .mirror = state_cache_new(&b->session, b->law.programs[0])};
    struct map *const maps[] = {&s.bookings, &s.ordered, &s.returns, &s.failures[0],
                                &s.failures[1]};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_init(maps[i], 0, 0);
    }
    const err e = list_failures(&s, list);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    state_cache_free(s.mirror);
    TRY(e);
    return b->settings.needs_people && json_array_size(list) > 0 ? mark_holds(b, list) : err_ok();
}
