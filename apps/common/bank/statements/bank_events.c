#include "apps/common/bank/statements/bank_events.h"

#include <stdlib.h>

#include "apps/common/bank/tables/bank_advances.h"
#include "base/hex.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "input/json_access.h"

enum {
    RECORD_LINES_MAX = 500, /* the lists of bank_record */
    JOINED_MAX = 100,       /* events in an atomic request that could be split anywhere */
    EVENTS_OF_STEP_MAX = 3,
    REVISION_BYTES = 8,
};

struct sending {
    struct bank_account *account;
    struct match *match;
    struct bank_tables_event *events;
    struct match_step **step_of; /* for each event; NULL for other events */
    size_t count;
};

static struct bank_tables_event *add_event(struct sending *s, struct bank_tables *contract,
                                           const char *action, json_t *args)
{
    s->events[s->count] =
        (struct bank_tables_event){.contract = contract, .action = action, .args = args};
    return &s->events[s->count++];
}

/* ---- steps ---- */

/* While a replacement is open it holds her credit, so all of the payment would become a debt, and a
 * contract that sets nothing off would pay the credit again. NULL: no debt is to arise. */
static const char *former_batch(const struct match_step *step, const struct rules_program *program)
{
    const bool may_owe = step->former != NULL && step->booking.cents < 0 &&
                         step->replacement == NULL && bank_schema_books_former_orders(program);
    return may_owe ? step->former->part : NULL;
}

static void add_booking(struct sending *s, struct bank_tables *b, const struct match_step *step,
                        const char *line)
{
    const struct match_booking *k = &step->booking;
    const struct rules_program *program = law_today(&b->law);
    const char *who = match_bare(s->match, k->who);
    const char *funder = bank_advance_funder(who);
    json_t *args = json_pack("{s:s,s:s,s:s,s:s*}", "ref", k->ref, "amount",
                             bank_tables_amount(b, llabs(k->cents)), "booked",
                             bank_tables_day(b, k->day), "of_line", line);
    if (who[0] == '@' && bank_schema_books_own(program)) {
        json_set_text(args, "purpose", funder != NULL ? "funding" : who + 1);
        json_set_text(args, "way", k->cents > 0 ? "in" : "out");
        add_event(s, b, "bank_own", args);
    } else {
        json_set_text(args, "who", who);
        if (step->order != NULL) {
            json_set_text(args, "batch", step->order->part);
        } else if (former_batch(step, program) != NULL) {
            json_set_text(args, "former_batch", former_batch(step, program));
        }
        add_event(s, b, k->cents > 0 ? "bank_received" : "bank_paid", args);
    }
    if (funder != NULL) {
        add_event(s, b, "assign_advance", json_pack("{s:s,s:s}", "ref", k->ref, "paid_by", funder));
    }
}

static void add_reversal(struct sending *s, struct bank_tables *b, const struct match_step *step,
                         const char *line)
{
    const struct match_booking *k = &step->booking;
    json_t *args = json_pack("{s:s,s:s,s:s*}", "ref", k->ref, "of", k->reverses, "of_line", line);
    if (step->action == MATCH_RETURN) {
        json_object_update_new(args, json_pack("{s:s,s:s*}", "booked", bank_tables_day(b, k->day),
                                               "return_code", k->return_code));
        add_event(s, b, "bank_returned", args);
        return;
    }
    json_object_update_new(args, json_pack("{s:s*,s:s*}", "return_of", step->return_of, "batch",
                                           step->order == NULL ? NULL : step->order->part));
    if (step->is_rebooked && bank_schema_records_rebookings(law_today(&b->law))) {
        json_object_set_new(args, "rebooked", json_true());
    }
    add_event(s, b, "bank_undo", args);
}

static json_t *aside_arguments(struct bank_tables *b, const struct match_step *step,
                               const char *why)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:s*}", "ref", step->booking.ref, "of_line",
                     step->item->line->name, "amount", bank_tables_amount(b, step->booking.cents),
                     "why", why, "booked_as", step->booked_as);
}

/* The contract that holds the line learns of a booking in another one. Returns true for that. */
static bool add_step(struct sending *s, struct match_step *step)
{
    const struct bank_line *line = step->item->line;
    struct bank_tables *tables = s->account->tables;
    struct bank_tables *holder = line->account == NULL ? NULL : &tables[line->account->contract];
    const char *who = step->booking.who;
    struct bank_tables *b = who == NULL ? holder : &tables[match_contract_of(s->match, who)];
    const bool is_elsewhere = holder != NULL && b != holder;
    const size_t first = s->count;
    if (is_elsewhere) {
        json_t *args =
            aside_arguments(b, step, step->action == MATCH_UNDO ? "undone_elsewhere" : "elsewhere");
        json_set_text(args, "booked_in", b->law.name);
        add_event(s, holder, "bank_set_aside", args);
    }
    switch (step->action) {
    case MATCH_BOOK:
        add_booking(s, b, step, b == holder ? line->name : NULL);
        break;
    case MATCH_RETURN:
    case MATCH_UNDO:
        add_reversal(s, b, step, b == holder ? line->name : NULL);
        break;
    case MATCH_SET_ASIDE:
        add_event(s, b, "bank_set_aside",
                  aside_arguments(b, step, bank_lines_aside_word(step->kind)));
        break;
    case MATCH_UNDO_ASIDE:
        add_event(s, b, "bank_undo_aside", json_pack("{s:s}", "ref", step->booking.ref));
        break;
    }
    for (size_t i = first; i < s->count; i++) {
        s->step_of[i] = step;
        s->events[i].with_next = i + 1 < s->count || step->with_next;
    }
    return is_elsewhere;
}

/* The orders of another contract's batch would otherwise take one request each. */
static void add_steps(struct sending *s, struct match_step *first, const struct match_step *end)
{
    size_t joined = 0;
    for (struct match_step *step = first; step < end; step++) {
        const size_t before = s->count;
        const bool is_order = add_step(s, step) && step->action == MATCH_BOOK &&
                              step->order != NULL && !step->with_next;
        const bool continues = is_order && joined > 0 && joined < JOINED_MAX &&
                               step[-1].item->line == step->item->line;
        if (continues) {
            s->events[before - 1].with_next = true;
        }
        joined = is_order ? (continues ? joined : 0) + s->count - before : 0;
    }
}

/* ---- lines ---- */

struct recording {
    struct sending *sending;
    struct line_account *account;
    struct bank_tables *holder;
    const char *revision;
    int64_t gap; /* while some lines are not recorded or struck yet */
    json_t *added, *struck;
    struct sha256 content;
    size_t event_count;
};

static json_t *state_json(const struct recording *r)
{
    struct bank_tables *b = r->holder;
    const struct line_state *s = &r->account->state;
    return json_pack("{s:s,s:s,s:s,s:b,s:s,s:s,s:s,s:s,s:s,s:s}", "source", s->source, "since",
                     bank_tables_day(b, s->since), "first_day", bank_tables_day(b, s->first_day),
                     "has_balances", s->has_balances, "opened", bank_tables_day(b, s->opening.day),
                     "opening", bank_tables_amount(b, s->opening.cents), "closed",
                     bank_tables_day(b, s->closing.day), "closing",
                     bank_tables_amount(b, s->closing.cents), "gap", bank_tables_amount(b, r->gap),
                     "skipped_gap", bank_tables_amount(b, s->skipped_gap));
}

/* A revision is a digest of all that was recorded, so an import that has missed anything fails. */
static struct bank_tables_event *add_record(struct recording *r)
{
    uint8_t digest[SHA256_SIZE];
    char *next = arena_new(&r->holder->arena, (2 * REVISION_BYTES) + 1, 1);
    json_t *state = state_json(r);
    SCOPED_FREE char *text = json_dumps(state, JSON_COMPACT);
    sha256_add_bytes(&r->content, session_text(text));
    sha256_add_bytes(&r->content, bytes_text(r->revision));
    sha256_end(&r->content, digest);
    hex_encode(bytes_of(digest, REVISION_BYTES), next);
    json_t *args = json_pack("{s:s,s:s,s:s,s:o,s:o,s:o}", "account_id", r->account->id,
                             "last_revision", r->revision, "next_revision", next, "account_state",
                             state, "new_lines", r->added, "struck_lines", r->struck);
    r->revision = next;
    r->added = json_array();
    r->struck = json_array();
    r->event_count++;
    sha256_init(&r->content);
    return add_event(r->sending, r->holder, "bank_record", args);
}

static int64_t cents_in_gap(const struct line_account *a, const struct bank_line *line)
{
    return lines_is_balanced(a, line) ? line->cents * (line->is_struck ? -1 : 1) : 0;
}

static void add_line(struct recording *r, const struct bank_line *line)
{
    struct bank_tables *b = r->holder;
    if (json_array_size(r->added) + json_array_size(r->struck) == RECORD_LINES_MAX) {
        (void)add_record(r);
    }
    r->gap -= cents_in_gap(r->account, line);
    sha256_add(&r->content, line->name, strlen(line->name) + 1);
    sha256_add(&r->content, line->digest, strlen(line->digest) + 1);
    if (line->is_struck) {
        json_array_append_new(r->struck, json_string(line->name));
        return;
    }
    /* The contract takes a line from before its floor only with its rest. */
    const bool states_rest = line->first_rest != line->cents || line->day < r->account->floor;
    json_array_append_new(
        r->added, json_pack("{s:s,s:s,s:s,s:s,s:s*,s:o*}", "line", line->name, "day",
                            bank_tables_day(b, line->day), "amount",
                            bank_tables_amount(b, line->cents), "digest", line->digest, "rest",
                            states_rest ? bank_tables_amount(b, line->first_rest) : NULL, "mixed",
                            line->is_mixed ? json_true() : NULL));
}

/* If a line that release 0.6 has skipped were recorded alone, the next import could book it. */
static void add_converted(struct recording *r, struct map *done)
{
    struct sending *s = r->sending;
    struct match_step *step = s->match->steps + s->match->strike_count;
    const struct match_step *end = step + s->match->conversion_count;
    while (step < end && step->item->line->account != r->account) {
        step++;
    }
    while (step < end && step->item->line->account == r->account) {
        struct match_step *first = step;
        for (; step < end && step->item->line->account == r->account; step++) {
            const struct bank_line *line = step->item->line;
            const bool is_next = step == first || step[-1].item->line != line;
            if (is_next && step - first >= JOINED_MAX) {
                break;
            }
            if (is_next) {
                add_line(r, line);
                map_put(done, bytes_text(line->name), r);
            }
        }
        const size_t from = s->count;
        (void)add_record(r);
        add_steps(s, first, step);
        for (size_t i = from; i + 1 < s->count; i++) {
            s->events[i].with_next = true;
        }
    }
}

static void add_account(struct sending *s, struct line_account *a)
{
    struct recording r = {.sending = s,
                          .account = a,
                          .holder = &s->account->tables[a->contract],
                          .revision = a->revision,
                          .gap = a->state.gap,
                          .added = json_array(),
                          .struck = json_array()};
    SCOPED(map) done = {0};
    sha256_init(&r.content);
    for (size_t i = 0; i < a->struck.count; i++) {
        r.gap += cents_in_gap(a, a->struck.at[i]);
    }
    for (size_t i = 0; i < a->lines.count; i++) {
        r.gap += a->lines.at[i]->is_new ? cents_in_gap(a, a->lines.at[i]) : 0;
    }
    for (size_t i = 0; i < a->struck.count; i++) {
        add_line(&r, a->struck.at[i]);
    }
    add_converted(&r, &done);
    for (size_t i = 0; i < a->lines.count; i++) {
        const struct bank_line *line = a->lines.at[i];
        if (line->is_new && map_get(&done, bytes_text(line->name)) == NULL) {
            add_line(&r, line);
        }
    }
    if (r.event_count == 0 || json_array_size(r.added) + json_array_size(r.struck) > 0) {
        (void)add_record(&r);
    }
    json_decref(r.added);
    json_decref(r.struck);
}

/* ---- sending ---- */

static size_t count_events(const struct match *m, const struct bank_status *status)
{
    size_t count = (EVENTS_OF_STEP_MAX * m->step_count) + m->conversion_count + status->event_count;
    for (size_t i = 0; i < m->account_count; i++) {
        const struct line_account *a = m->accounts[i];
        count += ((a->lines.count + a->struck.count) / RECORD_LINES_MAX) + 2;
    }
    return count;
}

static err send_recording(struct sending *s)
{
    struct bank_tables *b = s->account->tables;
    TRY(bank_tables_send(b, s->events, s->count));
    for (size_t i = 0; i < s->count; i++) {
        if (s->events[i].refusal != NULL) {
            return err_fail(&b->session.why, ERR_DENIED, "nothing was booked, since %s was %s",
                            s->events[i].action, s->events[i].refusal);
        }
    }
    return err_ok();
}

err bank_events_send(struct bank_account *a, struct match *m, struct bank_status *status)
{
    struct bank_tables *b = a->tables;
    const size_t most = count_events(m, status) + 1;
    struct sending s = {
        .account = a,
        .match = m,
        .events = arena_new(&b->arena, most, sizeof *s.events),
        .step_of = (struct match_step **)arena_new(&b->arena, most, sizeof(struct match_step *))};
    size_t sent = 0;
    add_steps(&s, m->steps, m->steps + m->strike_count);
    for (size_t i = 0; i < m->account_count; i++) {
        if (m->accounts[i]->is_changed) {
            add_account(&s, m->accounts[i]);
        }
    }
    /* If another import has come first, the names of new lines may stand for other payments. */
    for (size_t i = 0; i < s.count; i++) {
        s.events[i].is_required = true;
    }
    if (!b->settings.writes_unsigned && s.count > 0) {
        TRY(send_recording(&s));
        sent = s.count;
    }
    bank_status_withdrawals(status, s.events + s.count);
    s.count += status->event_count;
    add_steps(&s, m->steps + m->strike_count + m->conversion_count, m->steps + m->step_count);
    if (b->settings.writes_unsigned || s.count > sent) {
        TRY(bank_tables_send(b, s.events + sent, s.count - sent));
    }
    for (size_t i = sent; i < s.count; i++) {
        if (s.step_of[i] != NULL && s.step_of[i]->refusal == NULL) {
            s.step_of[i]->refusal = s.events[i].refusal;
        }
    }
    return err_ok();
}
