#include "apps/care/hours/requests.h"

#include <stdlib.h>

#include "apps/care/hours/kept_days.h"
#include "apps/formats/text/day_text.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/ordered_submission.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"

enum {
    PERIOD_EVENTS_MAX = 2,
    TRIAL_PERIODS_MAX = 100, /* halved whenever a dry run is too costly */
    SCRATCH_BYTES_MAX = 256 << 20,
};

static struct law *care_of(const struct hours_requests *r)
{
    return &r->cases->scheme->parts[SCHEME_CARE];
}

const char *period_claim_id(const struct period *p, struct arena *a)
{
    if (period_is_filed(p)) {
        return arena_printf(a, "%s/%lld/%lld", p->agreement->id, (long long)p->no,
                            (long long)p->attempt);
    }
    return p->recorded == NULL ? NULL : p->recorded->id;
}

/* ---- arguments ---- */

static json_t *lines_json(const struct period *p)
{
    json_t *lines = json_array();
    for (size_t i = 0; i < p->day_count; i++) {
        const struct care_day *d = p->days[i];
        json_t *rate = json_sprintf("%lld.%02lld EUR/h", (long long)(d->rate / 100),
                                    (long long)(d->rate % 100));
        json_array_append_new(lines, json_pack("{so sI so so}", "day", day_to_json(d->day),
                                               "minutes", (json_int_t)d->minutes, "rate", rate,
                                               "care", show_text(bytes_text(d->parts[0].kind))));
    }
    return lines;
}

static json_t *unless_empty(json_t *array)
{
    if (json_array_size(array) == 0) {
        json_decref(array);
        return NULL;
    }
    return array;
}

static json_t *other_care_json(const struct period *p)
{
    json_t *parts = json_array();
    for (size_t i = 0; i < p->day_count; i++) {
        const struct care_day *d = p->days[i];
        for (size_t k = 1; k < d->part_count; k++) {
            json_array_append_new(parts,
                                  json_pack("{so sI so}", "day", day_to_json(d->day), "minutes",
                                            (json_int_t)d->parts[k].minutes, "care",
                                            show_text(bytes_text(d->parts[k].kind))));
        }
    }
    return unless_empty(parts);
}

static json_t *correction_json(const struct hours_requests *r, const struct period *p)
{
    json_t *allow = json_array();
    for (size_t i = 0; i < p->day_count; i++) {
        const json_int_t minutes = period_exception(p, p->days[i]);
        if (minutes > 0) {
            json_array_append_new(allow, json_pack("{so sI}", "day", day_to_json(p->days[i]->day),
                                                   "minutes", minutes));
        }
    }
    return json_pack("{ss sI so so so*}", "id", p->recorded->id, "no", (json_int_t)p->no, "lines",
                     lines_json(p), "grounds", show_text(bytes_text(r->reason)), "allow",
                     unless_empty(allow));
}

static int32_t first_known(int32_t stated, int32_t option, int32_t otherwise)
{
    return stated != NO_DAY ? stated : option != NO_DAY ? option : otherwise;
}

static json_t *claim_json(const struct hours_requests *r, const struct period *p)
{
    int32_t received = NO_DAY;
    int32_t handed_over = NO_DAY;
    for (size_t i = 0; i < p->day_count; i++) {
        const struct care_day *d = p->days[i];
        if (d->received > received) {
            received = d->received;
        }
        if (d->handed_over > handed_over) {
            handed_over = d->handed_over;
        }
    }
    const bool is_same_paper = p->repeats_claim && p->recorded->is_paper;
    received =
        first_known(received, r->received, is_same_paper ? p->recorded->received : r->cases->today);
    handed_over = first_known(handed_over, r->handed_over, received);
    const struct case_sheet *sheet = p->days[0]->sheet;
    const bool is_checked = sheet != NULL && sheet->from == p->from;
    return json_pack(
        "{so ss sI sI so so so so so* so* so*}", "agreement_id",
        show_text(bytes_text(p->agreement->id)), "budget_id",
        p->budget != NULL ? p->budget->id : p->recorded->budget, "no", (json_int_t)p->no, "attempt",
        (json_int_t)p->attempt, "since", day_to_json(p->from), "before", day_to_json(p->before),
        "handed_over", day_to_json(handed_over), "lines", lines_json(p), "other_care",
        other_care_json(p), "received", p->role == ROLE_OFFICER ? day_to_json(received) : NULL,
        "seen_revision", is_checked ? json_integer(sheet->revision) : NULL);
}

/* ---- events ---- */

struct period_events {
    struct event events[PERIOD_EVENTS_MAX];
    struct rules_bound bounds[PERIOD_EVENTS_MAX];
    uint32_t count;
};

/* Takes the reference to args. Without a day, the contract dates the event. */
static err add_event(struct law *law, struct law_event typed, json_t *args, struct arena *a,
                     struct period_events *ret)
{
    SCOPED_FREE char *json = json_dumps(args, JSON_COMPACT);
    require(json != NULL && ret->count < PERIOD_EVENTS_MAX);
    typed.json = arena_copy(a, bytes_text(json));
    json_decref(args);
    TRY(law_type_event(law, &typed, a));
    ret->bounds[ret->count] = typed.bound;
    ret->events[ret->count++] = event_from_typed(law, &typed);
    return err_ok();
}

static err events_of(const struct hours_requests *r, const struct period *p, struct arena *a,
                     struct period_events *ret)
{
    struct law *law = care_of(r);
    struct law_event e = {.action = bytes_text("hand_over")};
    require(period_is_sent(p));
    *ret = (struct period_events){0};
    if (p->action == PERIOD_HAND_OVER) {
        return add_event(law, e,
                         json_pack("{ss so so so*}", "agreement_id", p->agreement->id, "since",
                                   day_to_json(p->from), "lines", lines_json(p), "other_care",
                                   other_care_json(p)),
                         a, ret);
    }
    if (p->action == PERIOD_CORRECT) {
        e.action = bytes_text("correct_claim");
        return add_event(law, e, correction_json(r, p), a, ret);
    }
    if (p->action == PERIOD_DROP) {
        e.action = bytes_text("drop_correction");
        return add_event(law, e, json_pack("{ss}", "id", p->recorded->id), a, ret);
    }
    e = (struct law_event){.action = bytes_text("withdraw"), .has_legal = true, .legal = p->from};
    if (p->action == PERIOD_REPLACE) {
        TRY(add_event(law, e, json_pack("{ss}", "id", p->recorded->id), a, ret));
    }
    e.action = bytes_text("submit");
    return add_event(law, e, claim_json(r, p), a, ret);
}

static void note_refusal(const struct hours_requests *r, struct period *p, struct bytes why)
{
    p->is_refused = true;
    p->has_draft = false;
    p->decision.status = NULL;
    if (bytes_has_prefix(why, bytes_text("R10"))) {
        find_left_out(r->findings, &p->days[0]->at, bytes_text(p->agreement->id),
                      "the scheme has no highest rate for this care (R10); add its law and kind to "
                      "`rates`, run `concordat care apply`, and import the file again");
    } else {
        find_left_out(r->findings, &p->days[0]->at, bytes_text(p->agreement->id),
                      "the contract refuses the period that begins with this row: %.*s",
                      (int)why.size, (const char *)why.data);
    }
}

static struct bytes reason_of(const struct event_outcome *o)
{
    return outcome_reason(o);
}

/* ---- dry runs ---- */

/* An effect is ["put", line, table, keys, fields] or ["del", ...]. The last on a row counts. */
static json_t *rows_written(struct bytes text, const char *id, struct arena *scratch)
{
    json_auto_t *effects = json_loadb((const char *)text.data, text.size, 0, NULL);
    json_t *rows = json_object();
    JSON_EACH (effect, effects) {
        const json_t *keys = json_array_get(effect, 3);
        const char *table = json_string_value(json_array_get(effect, 2));
        const char *first = json_string_value(json_array_get(keys, 0));
        const char *second = json_string_value(json_array_get(keys, 1));
        if (table != NULL && first != NULL && strcmp(first, id) == 0) {
            json_object_set(rows, arena_printf(scratch, "%s %s", table, second ? second : ""),
                            effect);
        }
    }
    return rows;
}

static void note_prediction(const struct hours_requests *r, struct period *p, struct bytes effects,
                            struct arena *scratch)
{
    struct arena *a = r->cases->arena;
    json_auto_t *rows = rows_written(effects, period_claim_id(p, scratch), scratch);
    for (void *i = json_object_iter(rows); i != NULL; i = json_object_iter_next(rows, i)) {
        json_t *effect = json_object_iter_value(i);
        const char *table = json_string_value(json_array_get(effect, 2));
        const json_t *keys = json_array_get(effect, 3);
        struct table_row row = {.json = effect, .fields = json_array_get(effect, 4)};
        if (!json_is_object(row.fields)) {
            continue;
        }
        if (strcmp(table, "claim") == 0) {
            case_claim_read(&row, a, &p->decision);
        } else if (strcmp(table, "draft") == 0) {
            p->draft_after = field_money(&row, "after");
        } else if (strcmp(table, "draft_line") == 0) {
            p->cent_minutes +=
                field_int(&row, "minutes") * field_amount(&row, "rate", "EUR/h", EUR_DECIMALS);
        } else if (strcmp(table, "reason") == 0) {
            const char *code = json_string_value(json_array_get(keys, 1));
            case_claim_add_reason(&p->decision, code, &row);
            p->reasons = arena_printf(a, "%s%s%s", p->reasons == NULL ? "" : p->reasons,
                                      p->reasons == NULL ? "" : " ", code);
        } else if (strcmp(table, "paper") == 0) {
            p->is_estate = field_true(&row, "estate");
        }
    }
}

/* The periods of one dry run. */
struct trial {
    struct event events[TRIAL_PERIODS_MAX * PERIOD_EVENTS_MAX];
    struct period *periods[TRIAL_PERIODS_MAX * PERIOD_EVENTS_MAX]; /* of each event */
    struct simulated *results;                                     /* likewise */
    uint32_t count;
    size_t next; /* the first period that it lacks */
};

/* A holder's claims draw on the same budgets, so they stay together if they fit. */
static void end_at_holder(const struct hours_plan *plan, struct trial *t)
{
    uint32_t count = t->count;
    while (t->next < plan->count && count > 0 &&
           t->periods[count - 1]->agreement->holder == plan->periods[t->next].agreement->holder) {
        count--;
    }
    if (count > 0 && count < t->count) {
        t->next = (size_t)(t->periods[count] - plan->periods);
        t->count = count;
    }
}

static bool check_kept_care(const struct hours_requests *r, struct period *p)
{
    const struct care_day *d = p->action == PERIOD_DROP ? NULL : kept_days_find_unknown_care(p);
    if (d != NULL) {
        p->is_refused = true;
        find_left_out(r->findings, &d->at, bytes_text(p->agreement->id),
                      "the claim also has hours on %s, whose kind of care you cannot read; add the "
                      "claim's other days to the file",
                      day_to_text(r->cases->arena, d->day));
    }
    return d == NULL;
}

static err fill_trial(const struct hours_requests *r, size_t first, size_t most, struct arena *a,
                      struct trial *t)
{
    struct request_fill fill = {0};
    t->count = 0;
    for (t->next = first; t->next < r->plan->count && most > 0; t->next++) {
        struct period *p = &r->plan->periods[t->next];
        struct period_events e;
        if (!period_is_sent(p) || p->is_refused) {
            continue;
        }
        if (!check_kept_care(r, p)) {
            continue;
        }
        const err typed = events_of(r, p, a, &e);
        if (err_is(typed, ERR_INVALID)) {
            note_refusal(r, p, bytes_text(care_of(r)->session->why.text));
            continue;
        }
        TRY(typed);
        bool fits = true;
        for (uint32_t i = 0; i < e.count; i++) {
            fits = fits && request_fill_add(&fill, &e.events[i], &e.bounds[i]);
        }
        if (!fits && t->count > 0) {
            break;
        }
        for (uint32_t i = 0; i < e.count; i++) {
            t->periods[t->count] = p;
            t->events[t->count++] = e.events[i];
        }
        most--;
    }
    end_at_holder(r->plan, t);
    return err_ok();
}

static err run_trial(const struct hours_requests *r, struct trial *t)
{
    struct session *s = care_of(r)->session;
    struct simulate_reply *reply = NULL;
    const struct body body = submission_body(s, bytes_text(r->cases->signer), t->events, t->count);
    arena_reset(&s->arena);
    TRY(submission_try(s, &body, NULL, &reply));
    size_t count = 0;
    for (size_t i = 0; i < reply->event_count; i++) {
        if (!reply->events[i].timer) {
            reply->events[count++] = reply->events[i];
        }
    }
    t->results = reply->events;
    return count == t->count ? err_ok()
                             : err_fail(&s->why, ERR_INVALID, "the dry run is incomplete");
}

/* Another funder's claims on a shared agreement are hidden, so only the contract knows that their
 * numbers are taken. Later new claims move on too, which keeps them in order. */
static bool renumber(const struct hours_plan *plan, const struct trial *t)
{
    const struct case_agreement *moved = NULL;
    bool has_changed = false;
    for (uint32_t i = 0; i < t->count; i++) {
        struct period *p = t->periods[i];
        if (!period_is_filed(p) ||
            !bytes_has_prefix(t->results[i].outcome.text, bytes_text("REPLAY"))) {
            continue;
        }
        has_changed = true;
        if (p->recorded != NULL) {
            p->attempt++;
        } else if (p->agreement != moved) {
            moved = p->agreement;
            for (; p < plan->periods + plan->count && p->agreement == moved; p++) {
                p->no += p->action == PERIOD_FILE && p->recorded == NULL;
            }
        }
    }
    return has_changed;
}

static void note_results(const struct hours_requests *r, const struct trial *t, struct arena *a)
{
    for (uint32_t i = 0; i < t->count; i++) {
        struct period *p = t->periods[i];
        const bool is_last = i + 1 == t->count || t->periods[i + 1] != p;
        if (p->is_refused) {
            continue;
        }
        if (t->results[i].outcome.end != END_ACCEPTED) {
            note_refusal(r, p, reason_of(&t->results[i].outcome));
        } else if (is_last && p->action != PERIOD_HAND_OVER) {
            p->has_draft = p->action == PERIOD_CORRECT;
            note_prediction(r, p, t->results[i].effects, a);
        }
    }
}

static err try_all(const struct hours_requests *r, struct arena *scratch)
{
    const struct session *s = care_of(r)->session;
    struct trial t;
    size_t most = TRIAL_PERIODS_MAX;
    for (size_t first = 0; first < r->plan->count;) {
        arena_reset(scratch);
        TRY(fill_trial(r, first, most, scratch, &t));
        const err e = t.count == 0 ? err_ok() : run_trial(r, &t);
        if (failed(e) && s->refusal.reason == REASON_TOO_COSTLY && most > 1) {
            most /= 2;
            continue;
        }
        TRY(e);
        if (!renumber(r->plan, &t)) {
            note_results(r, &t, scratch);
            first = t.next;
        }
    }
    return err_ok();
}

/* Officers cannot read the day of death, nor the days of a claim that is only tried. So the last
 * days are tried one by one, until the contract no longer doubts one. */
static err report_days_after_death(const struct hours_requests *r, struct period *p,
                                   struct arena *scratch)
{
    size_t first = p->day_count;
    for (size_t i = p->day_count; i > 0; i--) {
        struct period one = *p;
        struct hours_plan plan = {.periods = &one, .count = 1};
        struct hours_requests probe = *r;
        probe.plan = &plan;
        one.days[0] = p->days[i - 1];
        one.day_count = 1;
        one.reasons = NULL;
        TRY(try_all(&probe, scratch));
        if (period_has_reason(&one, "R19")) {
            first = i - 1;
        } else if (one.decision.status == NULL || case_claim_is_alive(&one.decision)) {
            break;
        }
    }
    p->is_refused |= first < p->day_count;
    for (size_t i = first; i < p->day_count; i++) {
        find_fault(r->findings, &p->days[i]->at, bytes_text(p->agreement->holder->party),
                   "this day is after the client's recorded death, or in a doubtful period up to "
                   "it; remove it, or give --allow-after-death to have two officers review it");
        findings_suggest(r->findings, "allow-after-death", NULL);
    }
    return err_ok();
}

/* A claim is late, or too large for its budget, as a whole. */
static void check_kept_days_stand(const struct hours_requests *r, struct period *p)
{
    const struct case_claim *now = &p->decision;
    if (p->action != PERIOD_REPLACE || now->status == NULL || kept_days_minutes(p) == 0) {
        return;
    }
    if (!case_claim_is_alive(now) || (now->is_late && !p->recorded->is_late)) {
        p->is_refused = true;
        find_left_out(r->findings, &p->days[0]->at, bytes_text(p->recorded->id),
                      "with these hours, the whole claim that waits would be late or rejected; "
                      "check the day of receipt, or import them once that claim is decided");
    }
}

err hours_requests_try(struct hours_requests *r)
{
    SCOPED(arena) scratch = arena_empty(SCRATCH_BYTES_MAX);
    err e = try_all(r, &scratch);
    for (size_t i = 0; i < r->plan->count && !failed(e); i++) {
        struct period *p = &r->plan->periods[i];
        check_kept_days_stand(r, p);
        if (!r->allows_after_death && p->is_estate && period_has_reason(p, "R19")) {
            e = report_days_after_death(r, p, &scratch);
        }
    }
    return e;
}

/* ---- sending ---- */

struct sending {
    const struct hours_requests *requests;
    struct signers signers; /* none: the requests are written */
    struct unsigned_requests unsent;
    struct ordered_submission queue;
    struct map filed; /* periods by the id of their claim */
};

static void on_reply(void *ctx, void *period, const struct submit_reply *reply)
{
    const struct sending *s = ctx;
    for (size_t i = 0; i < reply->outcome_count; i++) {
        if (reply->outcomes[i].end != END_ACCEPTED) {
            note_refusal(s->requests, period, reason_of(&reply->outcomes[i]));
            return;
        }
    }
}

static err add_request(struct sending *s, struct period *p, struct arena *scratch)
{
    struct law *law = care_of(s->requests);
    struct period_events e;
    TRY(events_of(s->requests, p, scratch, &e));
    struct body body =
        submission_body(law->session, bytes_text(s->requests->cases->signer), e.events, e.count);
    body.atomic = e.count > 1;
    if (s->signers.count == 0) {
        return unsigned_add(&s->unsent, law, &body);
    }
    struct buf wire;
    buf_init_in(&wire, scratch, GRPC_MESSAGE_BYTES_MAX);
    request_sign(&body, &s->signers, &wire);
    if (period_is_filed(p)) {
        map_put(&s->filed, bytes_text(period_claim_id(p, scratch)), p);
    }
    return ordered_submission_add(&s->queue, buf_bytes(&wire), p);
}

static err add_requests(struct sending *s)
{
    const struct hours_plan *plan = s->requests->plan;
    SCOPED(arena) scratch = arena_empty(SCRATCH_BYTES_MAX);
    err e = err_ok();
    for (size_t i = 0; i < plan->count && !failed(e); i++) {
        arena_reset(&scratch);
        struct period *p = &plan->periods[i];
        if (period_is_sent(p) && !p->is_refused) {
            e = add_request(s, p, &scratch);
        }
    }
    return e;
}

err hours_requests_write(struct hours_requests *r)
{
    struct sending s = {.requests = r};
    err e = add_requests(&s);
    e = failed(e) ? e : unsigned_write(&s.unsent, care_of(r)->session);
    unsigned_done(&s.unsent);
    return e;
}

static void on_claim(void *ctx, struct table_row *row)
{
    const struct sending *s = ctx;
    struct period *p = map_get(&s->filed, bytes_text(field_text(row, "id")));
    if (p != NULL && !p->is_refused) {
        const struct case_claim predicted = p->decision;
        case_claim_read(row, s->requests->cases->arena, &p->decision);
        if (predicted.status == NULL || strcmp(predicted.status, p->decision.status) != 0 ||
            predicted.paid != p->decision.paid ||
            predicted.is_proposed != p->decision.is_proposed) {
            p->reasons = NULL;
        }
    }
}

static err send_all(struct sending *s)
{
    struct cases *c = s->requests->cases;
    struct session *session = s->queue.session;
    TRY(signers_add_party(&s->signers, &session->profile, c->signer, &session->why));
    err e = add_requests(s);
    e = failed(e) ? e : ordered_submission_flush(&s->queue);
    if (failed(e)) {
        return err_wrapf(&session->why, e, "the import stopped; it is safe to run it again");
    }
    return s->filed.count == 0 ? err_ok() : cases_scan(c, "claim", NULL, s, on_claim);
}

err hours_requests_send(struct hours_requests *r)
{
    struct sending s = {.requests = r,
                        .queue = {.session = care_of(r)->session, .on_reply = on_reply, .ctx = &s}};
    map_init(&s.filed, r->cases->agreements.seed[0], r->cases->agreements.seed[1]);
    const err e = send_all(&s);
    map_done(&s.filed);
    ordered_submission_done(&s.queue);
    signers_done(&s.signers);
    return e;
}
