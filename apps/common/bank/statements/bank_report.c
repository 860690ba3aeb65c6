#include "apps/common/bank/statements/bank_report.h"

#include <stdio.h>
#include <stdlib.h>

#include "apps/common/bank/statements/bank_excess.h"
#include "apps/common/bank/statements/bank_late.h"
#include "apps/common/bank/statements/bank_waiting.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/shares.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { CORRECTABLE_MAX = 2000 }; /* a page offers them in one list */

struct report {
    struct bank_outcome of;
    struct bank_tables *books;
    json_t *json;
    size_t undone_count; /* of `kept`: this import has undone them */
};

static json_t *list_of(const struct report *u, const char *name)
{
    if (json_object_get(u->json, name) == NULL) {
        json_object_set_new(u->json, name, json_array());
    }
    return json_object_get(u->json, name);
}

static json_t *booking_json(struct bank_tables *b, const struct match_booking *k)
{
    return json_pack("{s:s,s:s,s:s,s:s*}", "ref", k->ref, "day", bank_tables_day(b, k->day),
                     "amount", bank_tables_amount(b, k->cents), "who", k->who);
}

/* ---- steps ---- */

static const char *word_for(const struct match_booking *k, bool is_order)
{
    if (is_order) {
        return k->cents > 0 ? "collected" : "paid";
    }
    return k->cents > 0 ? "received" : "charged";
}

static const char *word_for_step(const struct match_step *s)
{
    switch (s->action) {
    case MATCH_BOOK:
        return word_for(&s->booking, s->order != NULL);
    case MATCH_RETURN:
        return "returned";
    case MATCH_SET_ASIDE:
        return bank_lines_aside_word(s->kind);
    case MATCH_UNDO:
    case MATCH_UNDO_ASIDE:
        break;
    }
    return "undone";
}

static void tell_step(struct report *u, const struct match_step *s)
{
    json_t *j = booking_json(u->books, &s->booking);
    const char *const texts[][2] = {
        {"what", word_for_step(s)},
        {"line", s->item->line->name},
        {"order", s->order == NULL ? NULL : s->order->id},
        {"batch", s->order == NULL ? NULL : s->order->batch},
        {"withdrawn_order",
         s->former == NULL || s->former->state == MATCH_BOOKED ? NULL : s->former->id},
        {"of", s->booking.reverses},
        {"reason", s->booking.return_code},
        {"booked_as", s->booked_as}};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (texts[i][1] != NULL) {
            json_set_text(j, texts[i][0], texts[i][1]);
        }
    }
    if (!s->item->line->is_in_files) {
        json_object_set_new(j, "kept", json_true());
    }
    json_array_append_new(list_of(u, s->booking.who != NULL ? "booked" : "set_aside"), j);
}

static const char *explain_refusal(struct report *u, const struct match_step *s)
{
    struct arena *a = &u->books->arena;
    const struct match *m = u->of.match;
    const struct match_order *open = s->replacement;
    const char *hint = bank_account_own_money_hint(u->of.account);
    if (s->former != NULL && s->booking.cents < 0 && open == NULL) {
        return arena_printf(a,
                            "the bank has executed the order %s of %s, which was not open; it is "
                            "booked once she is owed that much, as after her repayment (%s)",
                            s->former->id, s->booking.who, s->refusal);
    }
    if (s->former != NULL && s->booking.cents < 0) {
        return arena_printf(a,
                            "the bank has executed the order %s of %s, and %s would pay her again; "
                            "run `concordat bank withdraw %s %s %s` and import again, or, if the "
                            "bank cannot stop that order, import the statement that shows it (%s)",
                            s->former->id, s->booking.who, open->id,
                            m->contracts[match_contract_of(m, open->who)].name, open->batch,
                            match_bare(m, open->who), s->refusal);
    }
    const bool may_be_own = s->action == MATCH_BOOK && s->booking.cents < 0 && s->order == NULL;
    if (may_be_own && return_is_claimed(s->item->payment)) {
        return arena_printf(a,
                            "%s has no booked order of this amount that could have come back (%s)",
                            s->booking.who, s->refusal);
    }
    return hint != NULL && may_be_own ? arena_printf(a, "%s; %s", s->refusal, hint) : s->refusal;
}

/* Of the steps that stand and fall together, the last says what was meant. */
static void tell_refusal(struct report *u, const struct match_step *s)
{
    struct match_item item = *s->item;
    const bool is_undecided = s->booking.who == NULL && s->kind == SHARE_UNDECIDED;
    item.line->rest += is_undecided ? 0 : s->booking.cents;
    item.why = explain_refusal(u, s);
    if (!s->with_next) {
        const bool is_ours = item.line->is_in_files || item.is_decided;
        json_array_append_new(list_of(u, is_ours ? "left" : "kept"),
                              bank_waiting_item(u->books, &item));
    }
}

/* Their amounts became due again, so an open order may now move the money a second time. */
static void warn_of_repeated_orders(struct report *u)
{
    const struct match *m = u->of.match;
    json_t *ids = list_of(u, "repeated_orders");
    for (const struct match_step *s = m->steps; s < m->steps + m->step_count; s++) {
        const struct match_order *open = s->replacement;
        if (open == NULL || open->state != MATCH_OPEN || s->former->state != MATCH_WITHDRAWN) {
            continue;
        }
        json_array_append_new(ids, json_string(open->id));
        report_warning(
            "the bank has executed the withdrawn order %s, and %s would move that money a "
            "second time; unless the bank has its file and cannot stop it, run: concordat "
            "bank withdraw %s %s %s",
            s->former->id, open->id, m->contracts[match_contract_of(m, open->who)].name,
            open->batch, match_bare(m, open->who));
    }
}

/* ---- lines ---- */

static bool is_undone_now(const struct match *m, const struct match_item *item)
{
    for (size_t i = 0; i < m->word_count && item->is_undecided; i++) {
        const struct match_word *w = &m->words[i];
        if (w->undo && bytes_equal(match_line_name(w->ref), bytes_text(item->line->name))) {
            return true;
        }
    }
    return false;
}

static void tell_waiting(struct report *u)
{
    const struct match *m = u->of.match;
    for (size_t i = 0; i < m->waiting_count; i++) {
        const struct match_item *item = m->waiting[i];
        const bool is_undone = is_undone_now(m, item);
        json_array_append_new(list_of(u, item->line->is_in_files && !is_undone ? "left" : "kept"),
                              bank_waiting_item(u->books, item));
        u->undone_count += is_undone;
    }
    if (!u->of.account->orders_only) {
        bank_kept_list_unconverted(u->of.kept, list_of(u, "kept"));
    }
}

static void count_lines(struct report *u)
{
    const struct line_account *own = u->of.account->own;
    const struct camt *c = u->of.account->camt;
    json_int_t recorded = 0;
    json_int_t there = 0;
    json_int_t pending = 0;
    for (size_t i = 0; i < own->lines.count; i++) {
        recorded += own->lines.at[i]->is_new;
        there += own->lines.at[i]->is_in_files && !own->lines.at[i]->is_new;
    }
    for (size_t i = 0; i < c->statement_count; i++) {
        pending += (json_int_t)c->statements[i].pending;
    }
    json_object_update_new(u->json,
                           json_pack("{s:I,s:I,s:I,s:I,s:I,s:o}", "statements",
                                     (json_int_t)c->statement_count, "recorded", recorded, "there",
                                     there, "pending", pending, "before_floor",
                                     (json_int_t)u->of.recording->outcome.expired_count, "struck",
                                     bank_recording_rows_json(u->books, own->struck)));
}

static bool is_covered(const struct report *u, int32_t day)
{
    const struct bank_recording *r = u->of.recording;
    const struct line_account *own = u->of.account->own;
    for (const struct download *d = r->downloads; d < r->downloads + r->download_count; d++) {
        if (day >= d->first && day <= d->last) {
            return day >= own->state.since && day >= own->floor;
        }
    }
    return false;
}

static bool is_suggested(const struct match *m, const char *name)
{
    for (size_t i = 0; i < m->waiting_count; i++) {
        if (m->waiting[i]->suggestion == name) {
            return true;
        }
    }
    return false;
}

/* Bookings that somebody has entered for the statements' days, and that the bank does not show. */
static void tell_ledger_only(struct report *u)
{
    const struct match *m = u->of.match;
    json_t *list = list_of(u, "ledger_only");
    for (size_t i = 0; i < m->lineless.count; i++) {
        const struct bank_line *line = m->lineless.at[i];
        if (line->is_linked || !is_covered(u, line->day) || is_suggested(m, line->name)) {
            continue;
        }
        for (const struct share *s = line->shares; s != NULL; s = s->next) {
            const struct match_booking *k = s->booked == NULL ? NULL : &s->booked->booking;
            if (k != NULL && !k->undone && k->account != MATCH_OTHER_ACCOUNT) {
                json_array_append_new(list, booking_json(u->books, k));
            }
        }
    }
}

/* ---- what can be corrected ---- */

static json_t *share_json(struct report *u, const struct share *s)
{
    const struct booked *b = s->booked;
    const struct match_order *order =
        b == NULL ? NULL : (b->return_of != NULL ? b->return_of : b)->order;
    const char *what = b == NULL              ? bank_lines_aside_word(s->kind)
                       : b->return_of != NULL ? "returned"
                                              : word_for(&b->booking, order != NULL);
    return json_pack("{s:s,s:s,s:s,s:s*,s:s*,s:s*}", "ref", s->ref, "amount",
                     bank_tables_amount(u->books, s->cents), "what", what, "who",
                     b == NULL ? NULL : b->booking.who, "order", order == NULL ? NULL : order->id,
                     "batch", order == NULL ? NULL : order->batch);
}

static json_t *assigned_json(struct report *u, struct bank_line *line)
{
    json_auto_t *row = bank_recording_rows_json(u->books, (struct line_list){&line, 1});
    json_t *j = json_incref(json_array_get(row, 0));
    json_t *shares = json_array();
    json_int_t count = 0;
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        if (s->kind != SHARE_UNDECIDED && count++ < MATCH_SHARES_MAX) {
            json_array_insert_new(shares, 0, share_json(u, s));
        }
    }
    json_object_set_new(j, "shares", shares);
    json_set_int(j, "share_count", count);
    json_object_set_new(j, "has_line", json_boolean(line->account != NULL));
    return j;
}

static void add_assigned(struct line_list *all, struct line_list lines, bool only_of_files)
{
    for (size_t i = 0; i < lines.count; i++) {
        struct bank_line *line = lines.at[i];
        const bool is_assigned = line->shares != NULL && line->rest != line->cents;
        if (is_assigned && !line->is_new && !line->is_linked &&
            (line->is_in_files || !only_of_files)) {
            lines_append(all, line);
        }
    }
}

static void tell_correctable(struct report *u)
{
    const struct match *m = u->of.match;
    struct line_list all = {0};
    json_t *list = list_of(u, "correctable");
    for (size_t i = 0; i < m->account_count; i++) {
        add_assigned(&all, m->accounts[i]->lines, u->of.has_files);
    }
    add_assigned(&all, m->lineless, u->of.has_files);
    lines_sort(all);
    for (size_t i = all.count; i-- > 0 && json_array_size(list) < CORRECTABLE_MAX;) {
        json_array_append_new(list, assigned_json(u, all.at[i]));
    }
    free((void *)all.at);
}

/* ---- for people ---- */

static void print_steps(const json_t *steps)
{
    JSON_EACH (one, steps) {
        const char *what = json_get_text(one, "what");
        const char *reason = json_get_text(one, "reason");
        printf("%s %16s  %-9s %-20s %s%s%s\n", json_get_text(one, "day"),
               json_get_text(one, "amount"), what, json_get_text(one, "who"),
               json_get_text(one, "ref"), reason[0] == '\0' ? "" : ", reason ", reason);
    }
}

static void print_count(const json_t *r, const char *name, const char *label)
{
    const json_t *value = json_object_get(r, name);
    const json_int_t count =
        json_is_array(value) ? (json_int_t)json_array_size(value) : json_integer_value(value);
    if (count > 0) {
        printf(", %lld %s", (long long)count, label);
    }
}

static void print_report(const struct report *u)
{
    const json_t *r = u->json;
    const char *hint = bank_account_own_money_hint(u->of.account);
    const size_t waiting =
        json_array_size(list_of(u, "left")) + json_array_size(list_of(u, "kept"));
    bank_status_print(r);
    bank_recording_print_rows(list_of(u, "struck"), "struck   ");
    print_steps(list_of(u, "booked"));
    print_steps(list_of(u, "set_aside"));
    bank_waiting_print(list_of(u, "left"), "WAITING", &u->books->arena);
    bank_waiting_print(list_of(u, "kept"), "STILL WAITING", &u->books->arena);
    bank_recording_print_rows(list_of(u, "not_recorded"), "NOT RECORDED");
    bank_recording_print_rows(list_of(u, "ledger_only"), "ONLY IN THE LEDGER");
    if (waiting > 0) {
        printf("decide with --assign REF=WHO, --split REF=WHO:AMOUNT or --skip REF%s%s\n",
               hint == NULL ? "" : "; ", hint == NULL ? "" : hint);
    }
    printf("%zu %s, %lld there already, %zu not booked", json_array_size(list_of(u, "booked")),
           u->of.dry ? "would be booked" : "booked", (long long)json_get_int(r, "there"),
           json_array_size(list_of(u, "left")));
    print_count(r, "before_floor", "before the retention floor");
    print_count(r, "pending", "pending at the bank");
    print_count(r, "kept", "waiting from earlier imports");
    putchar('\n');
    bank_lines_print_balances(list_of(u, "accounts"));
    (void)fflush(stdout);
}

/* Returns whether there is any. */
static bool report_problems(struct report *u)
{
    struct bank_tables *b = u->books;
    const struct line_state *s = &u->of.account->own->state;
    const struct bank_recording *r = u->of.recording;
    const bool has_strays = json_array_size(list_of(u, "ledger_only")) > 0;
    if (lines_has_gap(s)) {
        report_error("the lines from %s to %s lack %s of the bank's balance, so no direct debit is "
                     "ordered; import the missing statement together with those before and after "
                     "it or, if there is none, give --skip gap",
                     bank_tables_day(b, s->opening.day + 1), bank_tables_day(b, s->closing.day),
                     bank_tables_amount(b, s->gap));
    }
    if (r->outcome.unknown.count > 0) {
        report_error(
            "rows were not recorded, since another format has given their days, and has no "
            "such lines; import that format or, if its lines are wrong, give --replace-from "
            "with the first wrong day");
    }
    if (r->unstated.count > 0) {
        report_error("a notification records no money; import it together with its statement");
    }
    if (has_strays) {
        report_error("the bank does not show some bookings of these days; assign their lines to "
                     "them or, if no bank had them, give --undo REF");
    }
    return lines_has_gap(s) || r->outcome.unknown.count + r->unstated.count > 0 || has_strays;
}

static void tell_all(struct report *u)
{
    const struct match *m = u->of.match;
    struct bank_account *a = u->of.account;
    json_auto_t *unstated = bank_recording_rows_json(u->books, u->of.recording->unstated);
    json_t *unrecorded = bank_recording_rows_json(u->books, u->of.recording->outcome.unknown);
    json_array_extend(unrecorded, unstated);
    for (const struct match_step *s = m->steps; s < m->steps + m->step_count; s++) {
        (s->refusal != NULL ? tell_refusal : tell_step)(u, s);
    }
    tell_waiting(u);
    tell_ledger_only(u);
    count_lines(u);
    warn_of_repeated_orders(u);
    if (u->of.dry) {
        tell_correctable(u);
    }
    json_object_update_new(u->json,
                           json_pack("{s:o,s:o,s:o,s:o,s:O,s:O*}", "not_recorded", unrecorded,
                                     "accounts", bank_lines_balances(&a->lines, u->books, a->iban),
                                     "excess_orders", bank_excess_after_import(a, m, u->of.dry),
                                     "late", bank_late_report(a, m), "other_contracts", a->others,
                                     "mapping", u->of.mapping));
}

bool bank_report_print(const struct bank_outcome *outcome)
{
    json_auto_t *json =
        json_pack("{s:b,s:s,s:[],s:[],s:[],s:[]}", "dry_run", outcome->dry, "account",
                  outcome->account->iban, "booked", "set_aside", "left", "kept");
    struct report u = {.of = *outcome, .books = outcome->account->tables, .json = json};
    tell_all(&u);
    const bool is_settled =
        bank_status_report(outcome->status, !outcome->has_files, json) &&
        (outcome->has_files || json_array_size(list_of(&u, "kept")) == u.undone_count);
    if (!u.books->settings.json) {
        print_report(&u);
    }
    const bool equal = !report_problems(&u) && json_array_size(list_of(&u, "left")) == 0;
    json_object_set_new(json, "equal", json_boolean(equal));
    if (u.books->settings.json) {
        show_json_line(json_incref(json));
    }
    return equal && is_settled;
}
