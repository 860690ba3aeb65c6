/* Care claims that officers have lowered, and that a transfer would still pay in full.
 *
 * The contract withholds the excess itself, within the bounds that
 * docs/reference/contracts/care.md gives. */
#include "apps/common/bank/export/bank_lowered.h"

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/statements/bank_excess.h"
#include "base/limits.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "proto/service.h"
#include "rules/model/place.h"

struct lowered {
    struct bank_tables *tables;
    json_t *excess;  /* cents by claim; it only returns with a failed transfer */
    json_t *carried; /* by payout: the failed ones that it has taken over */
    json_t *open;    /* by caregiver: her next payout */
    json_t *payees;  /* by payout that must be checked: its caregiver */
    json_t *credits; /* by caregiver: cents by claim */
    json_t *found;   /* by caregiver: the excess that she would be paid, and its claim */
};

static const char *key_text(struct bank_tables *b, const json_t *key, size_t place)
{
    const json_t *part = json_array_get(key, place);
    return json_is_string(part)
               ? json_string_value(part)
               : arena_printf(&b->arena, "%lld", (long long)json_integer_value(part));
}

static void add_cents(json_t *by_claim, const char *id, const json_t *amount)
{
    int64_t cents = 0;
    if (bank_tables_cents(amount, &cents) && cents != 0) {
        json_set_int(by_claim, id, json_get_int(by_claim, id) + cents);
    }
}

static err take_overpaid(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->excess, key_text(b, key, 0), json_object_get(row, "amount"));
    return err_ok();
}

static err take_lowered(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->excess, key_text(b, key, 1), json_object_get(row, "excess"));
    return err_ok();
}

static err take_carried(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    const char *payout = key_text(b, key, 0);
    /* An edited contract must not cause a loop. */
    if (json_integer_value(json_array_get(key, 1)) < json_integer_value(json_array_get(key, 0))) {
        if (json_object_get(l->carried, payout) == NULL) {
            json_object_set_new(l->carried, payout, json_array());
        }
        json_array_append_new(json_object_get(l->carried, payout),
                              json_string(key_text(b, key, 1)));
    }
    return err_ok();
}

static err take_open(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    json_object_set_new(l->open, key_text(b, key, 0),
                        json_sprintf("%lld", (long long)json_get_int(row, "no")));
    return err_ok();
}

static err take_credit(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    const char *who = json_get_text_or_null(l->payees, key_text(b, key, 0));
    if (who == NULL) {
        return err_ok();
    }
    add_cents(json_object_get(l->credits, who), key_text(b, key, 1),
              json_object_get(row, "amount"));
    return err_ok();
}

/* Leaves out what the profile may not read. */
static err read_table(struct lowered *l, const char *table, bank_tables_on_row *take)
{
    struct bank_tables *b = l->tables;
    const bool was_filtered = b->filtered;
    const err e = bank_tables_each_row(b, table, take, l);
    b->filtered = was_filtered;
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

static void take_stopped(struct bank_tables *b, const struct listed_account *account, json_t *ret)
{
    struct rules_place place;
    if (account->quanta != 0 && rules_place_read(account->place, &b->arena, &place) &&
        place.count == 1) {
        json_set_int(ret, arena_text(&b->arena, place.keys[0]), account->quanta);
    }
}

/* Fills the object with cents by claim. */
static err read_stopped(struct bank_tables *b, json_t *ret)
{
    struct session *s = &b->session;
    buf_clear(&s->token);
    for (bool more = true; more;) {
        const struct accounts_request q = {.contract = bytes_text(b->law.name),
                                           .family = bytes_text("stopped"),
                                           .page_token = buf_bytes(&s->token),
                                           .local = b->settings.local};
        struct accounts_reply *r = NULL;
        struct bytes answer;
        accounts_request_encode(&q, &s->request);
        TRY(session_ask(s, METHOD_ACCOUNTS, &answer));
        TRY(accounts_reply_decode(answer, &s->arena, &r, &s->why));
        for (size_t i = 0; i < r->account_count; i++) {
            take_stopped(b, &r->accounts[i], ret);
        }
        more = session_next_page(s, r->next_page_token);
    }
    return err_ok();
}

static err subtract_stopped(struct lowered *l)
{
    json_auto_t *stopped = json_object();
    const err e = read_stopped(l->tables, stopped);
    for (void *at = json_object_iter(stopped); at != NULL;
         at = json_object_iter_next(stopped, at)) {
        const char *id = json_object_iter_key(at);
        json_set_int(l->excess, id, json_get_int(l->excess, id) - json_get_int(stopped, id));
    }
    return e;
}

err bank_lowered_list_stopped(struct bank_tables *b, json_t *ret)
{
    if (!bank_tables_has(b, "lowered")) {
        return err_ok();
    }
    json_auto_t *stopped = json_object();
    const err e = read_stopped(b, stopped);
    for (void *at = json_object_iter(stopped); at != NULL;
         at = json_object_iter_next(stopped, at)) {
        const char *id = json_object_iter_key(at);
        json_array_append_new(ret, json_pack("{s:s,s:s}", "claim", id, "amount",
                                             bank_tables_amount(b, json_get_int(stopped, id))));
    }
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

/* Only if a transfer to her has failed. */
static void add_payouts(struct lowered *l, const char *who)
{
    json_t *next = json_object_get(l->open, who);
    if (next == NULL || json_object_get(l->carried, json_string_value(next)) == NULL) {
        return;
    }
    json_auto_t *payouts = json_pack("[O]", next);
    json_object_set_new(l->credits, who, json_object());
    for (size_t i = 0; i < json_array_size(payouts); i++) {
        const char *no = json_string_value(json_array_get(payouts, i));
        json_set_text(l->payees, no, who);
        if (json_object_get(l->carried, no) != NULL) {
            json_array_extend(payouts, json_object_get(l->carried, no));
        }
    }
}

/* These payouts are few, but may be old, so each gets a query. */
static err read_credits(struct lowered *l)
{
    struct bank_tables *b = l->tables;
    for (void *at = json_object_iter(l->payees); at != NULL;
         at = json_object_iter_next(l->payees, at)) {
        const char *place = arena_printf(&b->arena, "credit[%s]", json_object_iter_key(at));
        TRY(bank_tables_query(b, bank_tables_rows_of(b->law.name, place), take_credit, l));
    }
    return err_ok();
}

static void check_caregiver(struct lowered *l, const char *who)
{
    json_t *credits = json_object_get(l->credits, who);
    for (void *at = json_object_iter(credits); at != NULL;
         at = json_object_iter_next(credits, at)) {
        const char *id = json_object_iter_key(at);
        const int64_t waiting = json_get_int(credits, id);
        const int64_t excess = json_get_int(l->excess, id);
        if (waiting > 0 && excess > 0) {
            const char *amount = bank_tables_amount(l->tables, waiting < excess ? waiting : excess);
            json_object_set_new(l->found, who, json_sprintf("%s for claim %s", amount, id));
        }
    }
}

static err check_all(struct lowered *l, const struct bank_export *x)
{
    TRY(read_table(l, "lowered", take_lowered));
    if (json_object_size(l->excess) > 0) {
        TRY(subtract_stopped(l));
    }
    TRY(read_table(l, "overpaid", take_overpaid));
    if (json_object_size(l->excess) == 0) {
        return err_ok();
    }
    TRY(read_table(l, "carried", take_carried));
    TRY(read_table(l, "open_payout", take_open));
    for (size_t i = 0; i < x->owed_count; i++) {
        add_payouts(l, x->owed[i].who);
    }
    TRY(read_credits(l));
    for (size_t i = 0; i < x->owed_count; i++) {
        check_caregiver(l, x->owed[i].who);
    }
    return err_ok();
}

err bank_lowered_find(const struct bank_export *x)
{
    if (!bank_tables_has(x->tables, "lowered") || !bank_tables_has(x->tables, "carried")) {
        return err_ok();
    }
    struct lowered l = {.tables = x->tables, .found = x->doubts.lowered};
    json_t **const maps[] = {&l.excess, &l.carried, &l.open, &l.payees, &l.credits};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        *maps[i] = json_object();
    }
    const err e = check_all(&l, x);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        json_decref(*maps[i]);
    }
    return e;
}

/* ---- orders that are recorded already ---- */

static err take_caregiver(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    json_object_set_new(ctx, key_text(b, key, 0), json_true());
    return err_ok();
}

/* A withdrawal writes to `credit` only if it takes an excess out of the transfer. */
static err check_order(struct bank_tables *b, struct state_cache *mirror,
                       const struct match_order *o, struct arena *a, json_t *ret)
{
    const struct bank_tables_event withdrawal = {
        .action = "bank_withdraw",
        .args =
            json_pack("{s:s,s:s}", "batch", o->part != NULL ? o->part : o->batch, "who", o->who)};
    struct rules_out out = {0};
    bool is_lowered = false;
    arena_reset(a);
    TRY(bank_export_try(b, mirror, withdrawal, a, &out));
    for (size_t i = 0; i < out.row_count; i++) {
        is_lowered |= bytes_equal(rules_program_table(b->law.programs[0], out.rows[i].table)->name,
                                  bytes_text("credit"));
    }
    if (is_lowered) {
        json_array_append_new(ret, json_pack("{s:s,s:s,s:s,s:s,s:s}", "order", o->id, "batch",
                                             o->batch, "due", bank_tables_day(b, o->due), "who",
                                             o->who, "amount", bank_tables_amount(b, -o->cents)));
    }
    return err_ok();
}

err bank_lowered_list_ordered(struct bank_tables *b, const json_t *batches, json_t *ret)
{
    if (!bank_tables_has(b, "lowered")) {
        return err_ok();
    }
    json_auto_t *caregivers = json_object();
    struct state_cache *mirror = state_cache_new(&b->session, b->law.programs[0]);
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    err e = bank_tables_each_row(b, "lowered", take_caregiver, caregivers);
    for (size_t i = 0; i < b->order_count && !failed(e); i++) {
        const struct match_order *o = &b->orders[i];
        if (o->state == MATCH_OPEN && o->cents < 0 && json_object_get(caregivers, o->who) != NULL &&
            (batches == NULL || bank_excess_is_given_again(batches, o->batch))) {
            e = check_order(b, mirror, o, &a, ret);
        }
    }
    state_cache_free(mirror);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

err bank_lowered_warn_ordered(const struct bank_export *x)
{
    json_auto_t *orders = json_array();
    const err e = bank_lowered_list_ordered(x->tables, x->report->batches, orders);
    JSON_EACH (one, orders) {
        const char *batch = json_get_text_or_null(one, "batch");
        const char *who = json_get_text_or_null(one, "who");
        report_warning("%s transfers %s to %s, and officers have since found a part of that too "
                       "much; unless the bank has the file and cannot stop it, run `concordat bank "
                       "withdraw %s %s %s` and export again",
                       batch, json_get_text_or_null(one, "amount"), who, x->tables->law.name, batch,
                       who);
    }
    return e;
}
