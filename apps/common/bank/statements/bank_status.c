#include "apps/common/bank/statements/bank_status.h"

#include <stdio.h>

#include "apps/common/bank/orders/bank_rejections.h"
#include "apps/formats/bank/shares.h"
#include "cli/common/show.h"
#include "input/json_access.h"

static struct bank_tables *contract_of(const struct bank_status *s, const struct match_order *o)
{
    return &s->account->tables[match_contract_of(s->match, o->who)];
}

static bool withdraws(const struct bank_status *s, size_t index)
{
    return s->was_open[index] &&
           bank_tables_may_sign(contract_of(s, &s->match->orders[index]), "bank_withdraw");
}

void bank_status_apply(struct bank_account *a, struct match *m, struct bank_status *ret)
{
    struct arena *arena = &a->tables->arena;
    *ret = (struct bank_status){
        .account = a,
        .match = m,
        .was_open = arena_new(arena, m->order_count + 1, sizeof(bool)),
        .events = arena_new(arena, m->order_count + 1, sizeof(struct bank_tables_event *))};
    int32_t floor = CIVIL_DAY_MIN;
    for (size_t i = 0; i < a->count; i++) {
        floor = a->floors[i] > floor ? a->floors[i] : floor;
    }
    status_match_run(a->camt, m->orders, m->order_count, floor, &ret->reports);
    for (size_t i = 0; i < m->order_count; i++) {
        struct match_order *o = &m->orders[i];
        if (o->rejection != NULL && o->state == MATCH_OPEN) {
            o->state = MATCH_WITHDRAWN;
            ret->was_open[i] = true;
            ret->event_count += withdraws(ret, i);
        }
    }
}

void bank_status_store(const struct bank_status *s)
{
    size_t first = 0;
    for (size_t i = 0; i < s->account->count && s->reports.report_count > 0; i++) {
        struct bank_tables *b = &s->account->tables[i];
        bank_rejections_store_reports(b, s->match->orders + first, s->reports.contradicted + first,
                                      b->order_count);
        first += b->order_count;
    }
    /* A take-back may state a reason that the report lacked. */
    for (size_t i = 0; i < s->match->step_count; i++) {
        const struct match_step *step = &s->match->steps[i];
        if (step->action == MATCH_SET_ASIDE && step->order != NULL) {
            bank_rejections_store(contract_of(s, step->order), step->order, 1);
        }
    }
}

void bank_status_withdrawals(struct bank_status *s, struct bank_tables_event *ret)
{
    for (size_t i = 0; i < s->match->order_count; i++) {
        const struct match_order *o = &s->match->orders[i];
        if (withdraws(s, i)) {
            *ret = bank_rejections_withdrawal(contract_of(s, o), o, match_bare(s->match, o->who));
            s->events[i] = ret++;
        }
    }
}

/* ---- the report ---- */

struct standing {
    const char *state;
    const char *why; /* NULL: nobody needs to act */
    bool is_news;    /* it is reported even without a report in this import */
};

static struct standing standing_of(const struct bank_status *s, size_t index)
{
    const struct match_order *o = &s->match->orders[index];
    struct bank_tables *b = contract_of(s, o);
    const struct bank_tables_event *event = s->events[index];
    if (withdraws(s, index) && (event == NULL || event->refusal == NULL)) {
        return (struct standing){"withdrawn", NULL, true};
    }
    if (s->was_open[index]) {
        const char *command = bank_rejections_command(b, o, match_bare(s->match, o->who));
        const char *why = event != NULL
                              ? arena_printf(&b->arena, "its withdrawal was %s; try again: %s",
                                             event->refusal, command)
                              : arena_printf(&b->arena, "only %s can withdraw it; run: %s",
                                             bank_tables_signer(b, "bank_withdraw"), command);
        return (struct standing){"open", why, true};
    }
    if (o->state == MATCH_WITHDRAWN) {
        return (struct standing){"withdrawn_before", NULL, false};
    }
    const struct booked *booking = shares_booking_of(s->match, o);
    if (booking != NULL && booking->booking.undone) {
        return (struct standing){"returned", NULL, false};
    }
    /* Without its booking, it may have been returned long ago. */
    const char *why =
        "it is booked, but was not paid; import the statement on which the bank takes "
        "it back";
    return (struct standing){"booked", booking != NULL ? why : NULL, booking != NULL};
}

static bool add_rejections(const struct bank_status *s, bool everything, json_t *list)
{
    bool done = true;
    for (size_t i = 0; i < s->match->order_count; i++) {
        const struct match_order *o = &s->match->orders[i];
        const struct status_item *item = s->reports.rejected_by[i];
        if (o->rejection == NULL) {
            continue;
        }
        const struct standing standing = standing_of(s, i);
        if (item == NULL && !standing.is_news) {
            continue;
        }
        done = done && (standing.why == NULL || (item == NULL && !everything));
        json_array_append_new(list, json_pack("{s:s,s:s,s:s,s:s,s:s,s:o,s:s,s:s*}", "order", o->id,
                                              "batch", o->batch, "who", o->who, "amount",
                                              bank_tables_amount(s->account->tables, o->cents),
                                              "return_code", o->rejection, "text",
                                              show_text(bytes_text(item == NULL ? "" : item->text)),
                                              "state", standing.state, "why", standing.why));
    }
    return done;
}

/* An archive of statements may hold reports on other users of the account. */
static bool add_notes(const struct bank_status *s, json_t *list)
{
    static const char *const KINDS[] = {
        [STATUS_NOTE_PROGRESS] = "progress",    [STATUS_NOTE_REJECTED] = "rejected",
        [STATUS_NOTE_PAYEE] = "payee",          [STATUS_NOTE_FOREIGN] = "unknown",
        [STATUS_NOTE_EXPIRED] = "before_floor", [STATUS_NOTE_UNCLEAR] = "unclear"};
    bool done = true;
    for (size_t i = 0; i < s->reports.note_count; i++) {
        const struct status_note *n = &s->reports.notes[i];
        done = done && n->kind != STATUS_NOTE_UNCLEAR &&
               (n->kind != STATUS_NOTE_FOREIGN || s->account->camt->statement_count > 0);
        json_array_append_new(list, json_pack("{s:s,s:o,s:s*,s:s*,s:o}", "kind", KINDS[n->kind],
                                              "file", show_text(bytes_text(n->file)), "order",
                                              n->order == NULL ? NULL : n->order->id, "who",
                                              n->order == NULL ? NULL : n->order->who, "why",
                                              show_text(bytes_text(n->why))));
    }
    return done;
}

bool bank_status_report(const struct bank_status *s, bool everything, json_t *report)
{
    json_t *rejections = json_array();
    json_t *notes = json_array();
    const bool settled = add_rejections(s, everything, rejections);
    const bool clear = add_notes(s, notes);
    json_object_update_new(report, json_pack("{s:I,s:o,s:o}", "reports",
                                             (json_int_t)s->reports.report_count, "rejections",
                                             rejections, "notes", notes));
    return settled && clear;
}

static const char *outcome_text(const json_t *rejection, bool dry)
{
    const char *state = json_get_text(rejection, "state");
    if (json_object_get(rejection, "why") != NULL) {
        return json_get_text(rejection, "why");
    }
    if (strcmp(state, "withdrawn") == 0) {
        return dry ? "it would be withdrawn" : "it is withdrawn, and its amount is due again";
    }
    if (strcmp(state, "booked") == 0) {
        return "it is booked; a statement will take it back, unless one already has";
    }
    return strcmp(state, "returned") == 0 ? "the bank has taken it back"
                                          : "it was withdrawn before";
}

void bank_status_print(const json_t *report)
{
    const json_t *rejections = json_object_get(report, "rejections");
    const json_t *notes = json_object_get(report, "notes");
    if (json_get_int(report, "reports") > 0 &&
        json_array_size(notes) + json_array_size(rejections) == 0) {
        puts("the status reports reject nothing");
    }
    JSON_EACH (note, notes) {
        const char *kind = json_get_text(note, "kind");
        const bool is_unapplied = strcmp(kind, "unclear") == 0 || strcmp(kind, "unknown") == 0 ||
                                  strcmp(kind, "before_floor") == 0;
        printf("%s: %s%s%s%s\n", json_get_text(note, "file"), is_unapplied ? "NOT APPLIED: " : "",
               json_get_text(note, "who"), json_get_text(note, "who")[0] == '\0' ? "" : ": ",
               json_get_text(note, "why"));
    }
    JSON_EACH (one, rejections) {
        printf("%10s %16s  %-9s %-20s %s, reason %s%s%s\n    %s\n", "",
               json_get_text(one, "amount"), "REJECTED", json_get_text(one, "who"),
               json_get_text(one, "order"), json_get_text(one, "return_code"),
               json_get_text(one, "text")[0] == '\0' ? "" : ", ", json_get_text(one, "text"),
               outcome_text(one, json_get_bool(report, "dry_run")));
    }
}

void bank_status_done(struct bank_status *s)
{
    status_match_done(&s->reports);
    *s = (struct bank_status){0};
}
