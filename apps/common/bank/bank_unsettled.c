#include "apps/common/bank/bank_unsettled.h"

#include <stdlib.h>

#include "apps/common/bank/bank_export_run.h"
#include "apps/common/bank/bank_history.h"
#include "apps/common/bank/bank_returns.h"
#include "clients/core/state_cache.h"
#include "rules/host/lookup.h"

struct failure {
    const struct match_order *order;
    const struct bank_tables_batch *batch;
    int32_t ordered_day;
    const struct match_booking *booking; /* of the order; may be NULL */
    const struct match_booking *back;    /* its return; may be NULL */
    bool ordered_again, carried_out;     /* by a later order */
    int64_t open_cents;                  /* without a sign; covered if it is not above zero */
};

struct search {
    struct bank_tables *tables;
    struct mirror *mirror;
    int32_t today;
    struct map bookings;    /* by reference */
    struct map ordered;     /* the references of those that carry out an order */
    struct map failures[2]; /* by `who`: of transfers, and of direct debits */
};

/* ---- what has happened since ---- */

static const struct match_booking *booking_of(const struct search *s, const char *ref,
                                              const char *mark)
{
    const char *hash = mark[0] != '\0' && strchr(ref, '#') == NULL ? "#" : "";
    const char *full =
        mark[0] == '\0' ? ref : arena_printf(&s->tables->arena, "%s%s%s", ref, hash, mark);
    return map_get(&s->bookings, bytes_text(full));
}

/* A booking is also undone when it is moved to another party. */
static bool has_failed(const struct search *s, const struct match_order *o)
{
    const struct match_booking *k = booking_of(s, o->ref, "");
    return o->return_code != NULL ||
           (k != NULL && k->undone && booking_of(s, o->ref, "u1") == NULL);
}

static struct failure *failure_of(const struct search *s, const char *who, bool collects)
{
    return map_get(&s->failures[collects], bytes_text(who));
}

static void note_failure(struct search *s, const struct bank_tables_batch *batch,
                         const struct match_order *o)
{
    const struct failure *known = failure_of(s, o->who, batch->collects);
    if (has_failed(s, o) && (known == NULL || bank_batch_is_before(known->batch, batch))) {
        struct failure *f = arena_new(&s->tables->arena, 1, sizeof *f);
        *f = (struct failure){.order = o,
                              .batch = batch,
                              .ordered_day = bank_tables_day_ordered(s->tables, batch),
                              .booking = booking_of(s, o->ref, ""),
                              .open_cents = llabs(o->cents)};
        (void)map_put(&s->failures[batch->collects], bytes_text(o->who), f);
    }
}

static void note_later_order(struct search *s, const struct bank_tables_batch *batch,
                             const struct match_order *o)
{
    struct failure *f = failure_of(s, o->who, batch->collects);
    if (o->state == MATCH_BOOKED) {
        (void)map_put(&s->ordered, bytes_text(o->ref), s);
    }
    if (f != NULL && bank_batch_is_before(f->batch, batch)) {
        f->ordered_again |= o->state == MATCH_OPEN;
        f->carried_out |= o->state == MATCH_BOOKED;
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
static void note_booking(struct search *s, const struct match_booking *k)
{
    if (map_get(&s->ordered, bytes_text(k->ref)) != NULL) {
        return;
    }
    struct failure *f = failure_of(s, k->who, (k->cents > 0) != k->undone);
    if (f == NULL) {
        return;
    }
    if (!k->undone) {
        f->open_cents -= k->day > f->ordered_day ? llabs(k->cents) : 0;
    } else if (f->booking != NULL && k->cents == -f->order->cents &&
               (f->back == NULL || k->day > f->back->day)) {
        f->back = k;
    }
}

/* A row of bank_write_off, or of a community's adjustment [who, day, kind, reason]. */
static err take_write_off(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct failure *f = ctx;
    const char *kind = json_string_value(json_array_get(key, 2));
    const json_t *dated = kind == NULL ? json_object_get(row, "day") : json_array_get(key, 1);
    int32_t day = 0;
    int64_t cents = 0;
    if ((kind == NULL || strcmp(kind, "write_off") == 0) &&
        rules_day_parse(session_text(json_string_value(dated)), &day) && day > f->ordered_day &&
        bank_tables_cents(json_object_get(row, "amount"), &cents)) {
        f->open_cents -= cents;
    }
    return err_ok();
}

/* Without this, her next invoice would open the record again. */
static err deduct_write_offs(struct bank_tables *b, struct failure *f)
{
    const bool adjusts = bank_tables_has(b, "adjustment") &&
                         bank_schema_key(&b->schema, bytes_text("adjustment"), "kind") == 2;
    const char *table = adjusts ? "adjustment" : "bank_write_off";
    const struct bytes who = bytes_text(f->order->who);
    struct rows_request q = bank_tables_rows_of(b->law.name, table);
    q.keys = &who;
    q.key_count = 1;
    const err e = bank_tables_has(b, table) ? bank_tables_query(b, q, take_write_off, f) : err_ok();
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

/* ---- what the contract would order ---- */

static err sum_trial(struct bank_tables *b, const struct rules_out *out, struct arena *a,
                     int64_t *ret)
{
    *ret = 0;
    for (size_t i = 0; i < out->row_count; i++) {
        struct match_order item;
        TRY(bank_export_tried_item(b, &out->rows[i], a, &item));
        *ret += item.cents;
    }
    for (const struct rules_emit *one = out->emits; one < out->emits + out->emit_count; one++) {
        json_t *fields = json_loadb((const char *)one->json.data, one->json.size, 0, NULL);
        int64_t cents = 0;
        if (bytes_equal(one->name, bytes_text("order_waits")) &&
            bank_tables_cents(json_object_get(fields, "amount"), &cents)) {
            *ret += cents;
        }
        json_decref(fields);
    }
    return err_ok();
}

/* Relief, a credit note or a set-off may have ended the debt. A profile that cannot try an order
 * goes by the payments alone. */
static err limit_to_due(struct search *s, struct failure *f)
{
    struct bank_tables *b = s->tables;
    const int32_t due = f->order->due > s->today ? f->order->due : s->today;
    const struct bank_tables_event trial = {
        .action = "bank_order",
        .args = json_pack("{s:s,s:s,s:s,s:[s]}", "batch", "trial", "way",
                          f->batch->collects ? "collect" : "pay", "due", bank_tables_day(b, due),
                          "whom", f->order->who)};
    struct rules_out out = {0};
    struct arena a;
    int64_t cents = 0;
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    err e = bank_export_try(b, s->mirror, trial, &a, &out);
    if (!failed(e) && out.end == RULES_ACCEPTED) {
        e = sum_trial(b, &out, &a, &cents);
        f->open_cents = cents < f->open_cents ? cents : f->open_cents;
    }
    arena_done(&a);
    return err_is(e, ERR_DENIED) || err_is(e, ERR_INVALID) ? err_ok() : e;
}

/* ---- the list ---- */

/* *ret is NULL if it is settled. */
static err find_state(struct search *s, struct failure *f, const char **ret)
{
    const bool stands = f->booking != NULL && !f->booking->undone;
    *ret = NULL;
    if (f->order->state == MATCH_OPEN || stands) {
        f->open_cents = llabs(f->order->cents);
        *ret = stands ? "booked" : "open";
    } else if (!f->carried_out && f->open_cents > 0) {
        TRY(f->batch->collects ? deduct_write_offs(s->tables, f) : err_ok());
        TRY(f->ordered_again ? err_ok() : limit_to_due(s, f));
        *ret = f->open_cents <= 0 ? NULL : f->ordered_again ? "ordered" : "due";
    }
    return err_ok();
}

static json_t *failure_json(const struct search *s, const struct failure *f, const char *state)
{
    struct bank_tables *b = s->tables;
    const struct match_order *o = f->order;
    const struct match_booking *fee = f->back == NULL ? NULL : booking_of(s, f->back->ref, "f");
    return json_pack(
        "{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s*,s:s*,s:s*}", "order", o->id, "batch", o->batch,
        "way", f->batch->collects ? "collect" : "pay", "due", bank_tables_day(b, o->due), "who",
        o->who, "holder", o->holder, "amount", bank_tables_amount(b, llabs(o->cents)), "open",
        bank_tables_amount(b, f->open_cents), "state", state, "return_code", o->return_code,
        "returned", f->back == NULL ? NULL : bank_tables_day(b, f->back->day), "fee",
        fee == NULL ? NULL : bank_tables_amount(b, -fee->cents));
}

static err list_failures(struct search *s, json_t *list)
{
    struct bank_tables *b = s->tables;
    for (size_t i = 0; i < b->booking_count; i++) {
        (void)map_put(&s->bookings, bytes_text(b->bookings[i].ref), &b->bookings[i]);
    }
    each_order(s, note_failure);
    each_order(s, note_later_order);
    for (size_t i = 0; i < b->booking_count; i++) {
        note_booking(s, &b->bookings[i]);
    }
    for (size_t i = 0; i < b->order_count; i++) {
        const struct match_order *o = &b->orders[i];
        struct failure *f = failure_of(s, o->who, o->cents > 0);
        const char *state = NULL;
        TRY(f != NULL && f->order == o ? find_state(s, f, &state) : err_ok());
        if (state != NULL) {
            json_array_append_new(list, failure_json(s, f, state));
        }
    }
    return err_ok();
}

/* ---- holds ---- */

static const char *field(const json_t *object, const char *name)
{
    return json_string_value(json_object_get(object, name));
}

/* The history reads the orders again, and their files; most reasons need neither. */
static err mark_hold(struct bank_tables *b, struct archive *archive, struct bank_history *history,
                     json_t *one)
{
    const struct bank_tables_batch next = {.collects = strcmp(field(one, "way"), "collect") == 0,
                                           .made_s = BANK_NOT_ORDERED};
    const struct sepa_holder *account = holders_find(&b->holders, field(one, "holder"));
    struct bank_past past = {0};
    if (account != NULL && sepa_hold_of(field(one, "return_code")) != SEPA_HOLD_NONE) {
        TRY(history->tables == NULL ? bank_history_read(b, archive, history) : err_ok());
        TRY(bank_history_of(history, account, &next, &past));
    }
    json_object_set_new(one, "held", json_boolean(past.hold != NULL));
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
        .tables = b, .today = today, .mirror = mirror_new(&b->session, b->law.programs[0])};
    struct map *const maps[] = {&s.bookings, &s.ordered, &s.failures[0], &s.failures[1]};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_init(maps[i], 0, 0);
    }
    const err e = list_failures(&s, list);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    mirror_free(s.mirror);
    TRY(e);
    return b->settings.needs_people && json_array_size(list) > 0 ? mark_holds(b, list) : err_ok();
}
