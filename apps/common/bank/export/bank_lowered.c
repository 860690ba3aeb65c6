/* Care claims that officers have lowered, and that a transfer would still pay in full.
 *
 * Version 5 of the contract withholds the excess itself, within the bounds that
 * docs/reference/contracts/care.md gives. Earlier versions never do, and they still review the
 * claims of their own days after an upgrade. */
#include "apps/common/bank/export/bank_lowered.h"

#include <stdlib.h>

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
    const char *withholds_from; /* the first day of such a version; NULL: the contract has none */
    bool has_earlier;           /* a version that withholds nothing governs some day */
    json_t *flagged, *excess;   /* cents by claim; `excess` only returns with a failed transfer */
    json_t *carried;            /* by payout: the failed ones that it has taken over */
    json_t *open;               /* by caregiver: her next payout */
    json_t *payees;             /* by payout that must be checked: its caregiver */
    long long first_payout;     /* of the open ones among them that carry none; or LLONG_MAX */
    json_t *credits;            /* by caregiver: cents by claim */
    json_t *earlier;            /* as keys: those of the claims that an earlier version reviews */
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

static err take_flagged(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct lowered *l = ctx;
    add_cents(l->flagged, key_text(b, key, 0), json_object_get(row, "in_doubt"));
    return err_ok();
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
    const char *id = key_text(b, key, 1);
    const char *from = json_get_text_or_null(row, "from");
    add_cents(json_object_get(l->credits, who), id, json_object_get(row, "amount"));
    if (l->withholds_from == NULL ||
        (l->has_earlier && from != NULL && strcmp(from, l->withholds_from) < 0)) {
        json_object_set_new(l->earlier, id, json_true());
    }
    return err_ok();
}

/* Sets *ret_hidden if the profile may not read all of the table. */
static err read_table(struct lowered *l, const char *table, bank_tables_on_row *take,
                      bool *ret_hidden)
{
    struct bank_tables *b = l->tables;
    const bool was_filtered = b->filtered;
    b->filtered = false;
    const err e = bank_tables_each_row(b, table, take, l);
    *ret_hidden = *ret_hidden || b->filtered || err_is(e, ERR_DENIED);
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

static bool withholds(const struct rules_program *version)
{
    for (size_t i = 0; i < rules_program_facts(version)->table_count; i++) {
        if (bytes_equal(rules_program_table(version, i)->name, bytes_text("lowered"))) {
            return true;
        }
    }
    return false;
}

static err find_versions(struct lowered *l)
{
    struct law *law = &l->tables->law;
    int32_t first = INT32_MAX;
    const struct rules_program *version = NULL;
    TRY(law_in_force(law, INT32_MAX, &version)); /* fetches the dates */
    for (size_t i = 0; i < law->date_count; i++) {
        const int32_t day = law->dates[i].effective;
        TRY(law_in_force(law, day, &version));
        l->has_earlier |= !withholds(version);
        if (withholds(version) && day < first) {
            first = day;
        }
    }
    l->withholds_from = first == INT32_MAX ? NULL : bank_tables_day(l->tables, first);
    return err_ok();
}

/* Unless `is_wanted`, only if a transfer to her has failed. */
static void add_payouts(struct lowered *l, const char *who, bool is_wanted)
{
    json_t *next = json_object_get(l->open, who);
    if (next == NULL) {
        return;
    }
    if (json_object_get(l->carried, json_string_value(next)) == NULL) {
        if (!is_wanted) {
            return;
        }
        const long long no = strtoll(json_string_value(next), NULL, 10);
        if (no < l->first_payout) {
            l->first_payout = no;
        }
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

/* One range has the payouts of all whose transfers have not failed, which are recent. The others
 * are few but may be far older, so each gets a query. */
static err read_credits(struct lowered *l)
{
    struct bank_tables *b = l->tables;
    const long long first = l->first_payout;
    for (void *at = json_object_iter(l->payees); at != NULL;
         at = json_object_iter_next(l->payees, at)) {
        if (strtoll(json_object_iter_key(at), NULL, 10) < first) {
            const char *place = arena_printf(&b->arena, "credit[%s]", json_object_iter_key(at));
            TRY(bank_tables_query(b, bank_tables_rows_of(b->law.name, place), take_credit, l));
        }
    }
    if (first == LLONG_MAX) {
        return err_ok();
    }
    struct rows_request range = bank_tables_rows_of(b->law.name, "credit");
    range.from_place = bytes_text(arena_printf(&b->arena, "credit[%lld]", first));
    return bank_tables_query(b, range, take_credit, l);
}

/* Returns whether she is owed for a claim that an earlier version reviews. */
static bool check_caregiver(struct lowered *l, const char *who)
{
    json_t *credits = json_object_get(l->credits, who);
    bool has_earlier = false;
    for (void *at = json_object_iter(credits); at != NULL;
         at = json_object_iter_next(credits, at)) {
        const char *id = json_object_iter_key(at);
        const bool is_earlier = json_object_get(l->earlier, id) != NULL;
        const int64_t waiting = json_get_int(credits, id);
        const int64_t excess =
            json_get_int(l->excess, id) + (is_earlier ? json_get_int(l->flagged, id) : 0);
        has_earlier |= is_earlier && waiting > 0;
        if (waiting > 0 && excess > 0) {
            complain(EXIT_DONE,
                     "warning: the transfer to %s includes %s for claim %s that officers doubt or "
                     "have found too much. Withdraw its order, or export with --except %s, until "
                     "they have corrected the claim, if need be again with the same days",
                     who, bank_tables_amount(l->tables, waiting < excess ? waiting : excess), id,
                     who);
        }
    }
    return has_earlier;
}

static void warn_of_hidden(const struct lowered *l, bool owes_earlier)
{
    if (l->withholds_from == NULL) {
        complain(EXIT_DONE,
                 "warning: this version of %s pays a claim in full after a review has lowered it, "
                 "or after its correction and a failed transfer, and this profile cannot see such "
                 "claims. Ask the officers before you upload the file. To end this, upgrade the "
                 "contract, or get a grant to read its tables flagged and overpaid",
                 l->tables->law.name);
    } else if (owes_earlier) {
        complain(EXIT_DONE,
                 "warning: the transfers include claims from before %s. For those, %s pays a claim "
                 "in full after a review has lowered it, and this profile cannot see such claims. "
                 "Ask the officers before you upload the file, or get a grant to read the table "
                 "flagged",
                 l->withholds_from, l->tables->law.name);
    }
}

static err check_all(struct lowered *l, const struct bank_export *x)
{
    bool is_hidden = false;
    TRY(find_versions(l));
    if (l->has_earlier) {
        TRY(read_table(l, "flagged", take_flagged, &is_hidden));
    }
    TRY(read_table(l, "lowered", take_lowered, &is_hidden));
    if (json_object_size(l->excess) > 0) {
        TRY(subtract_stopped(l));
    }
    TRY(read_table(l, "overpaid", take_overpaid, &is_hidden));
    const bool checks_all = json_object_size(l->flagged) > 0 ||
                            (is_hidden && l->has_earlier && l->withholds_from != NULL);
    if (checks_all || json_object_size(l->excess) > 0) {
        TRY(read_table(l, "carried", take_carried, &is_hidden));
        TRY(read_table(l, "open_payout", take_open, &is_hidden));
    }
    for (size_t i = 0; i < x->owed_count; i++) {
        add_payouts(l, x->owed[i].who, checks_all);
    }
    TRY(read_credits(l));
    bool owes_earlier = false;
    for (size_t i = 0; i < x->owed_count; i++) {
        owes_earlier |= check_caregiver(l, x->owed[i].who);
    }
    if (is_hidden) {
        warn_of_hidden(l, owes_earlier);
    }
    return err_ok();
}

err bank_lowered_warn(const struct bank_export *x)
{
    if (!bank_tables_has(x->tables, "flagged") || !bank_tables_has(x->tables, "carried")) {
        return err_ok();
    }
    struct lowered l = {.tables = x->tables, .first_payout = LLONG_MAX};
    json_t **const maps[] = {&l.flagged, &l.excess,  &l.carried, &l.open,
                             &l.payees,  &l.credits, &l.earlier};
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
        complain(EXIT_DONE,
                 "warning: %s transfers %s to %s, and officers have since found a part of that too "
                 "much; unless the bank has the file and cannot stop it, run `concordat bank "
                 "withdraw %s %s %s` and export again",
                 batch, json_get_text_or_null(one, "amount"), who, x->tables->law.name, batch, who);
    }
    return e;
}
