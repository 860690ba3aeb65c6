#include "apps/care/caseload/send.h"

#include <stdlib.h>

#include "base/progress.h"
#include "base/scoped.h"
#include "cli/common/ordered_submission.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"

#define OTHER_MANDATE_CLAUSE "4" /* of `attest` */

enum { BATCH_EVENTS_MAX = SIMULATE_DETAILS_MAX };

struct batch {
    struct body body;
    struct event events[BATCH_EVENTS_MAX];
    const struct law *laws[BATCH_EVENTS_MAX];
    struct planned_event *first; /* the others follow it */
};

static struct session *session_of(const struct scheme *scheme)
{
    return scheme->parts[SCHEME_CARE].session;
}

/* Takes the events from *next on, and ends after a whole client if it can. */
static void fill_batch(struct case_plan *p, struct scheme *scheme, size_t *next, struct batch *ret)
{
    struct request_fill fill = {0};
    uint32_t count = 0;
    uint32_t whole = 0;
    ret->first = &p->events[*next];
    for (; *next + count < p->count && count < BATCH_EVENTS_MAX;) {
        const struct planned_event *e = &ret->first[count];
        ret->laws[count] = &scheme->parts[e->part];
        ret->events[count] = (struct event){.contract = bytes_text(scheme->names[e->part]),
                                            .action = e->typed.action,
                                            .args = e->typed.args,
                                            .has_legal_date = e->typed.has_legal,
                                            .legal_date = e->typed.legal};
        if (!request_fill_add(&fill, &ret->events[count], &e->typed.bound)) {
            break;
        }
        count++;
        if (*next + count == p->count || e[1].client != e->client) {
            whole = count;
        }
    }
    if (whole > 0) {
        count = whole;
    }
    require(count > 0);
    arena_reset(&session_of(scheme)->arena);
    ret->body = submission_body(session_of(scheme), bytes_text(p->funder), ret->events, count);
    *next += count;
}

static const char *remedy_for(struct bytes why)
{
    static const char *const REMEDIES[][2] = {
        {"neither the office nor the city, or already granted",
         "; sign as a funder that takes new clients (--as), with its own profile"},
        {"another funder's client, who is not referred to this one",
         "; check the client's id. If it is right, her funder first fills in 'Moves to', or she or "
         "her funder sends `refer`"},
        {"not a funder",
         "; `concordat care apply` admits funders, and lets them approve agreements"},
        {"not another funder", "; name the new funder's party, as in the scheme's settings"},
        {"not entitled to this type",
         "; council and court must entitle the funder to attest this relation, with `concordat "
         "care apply` or the event `entitle`"},
        {"not appointed to this task",
         "; council and court must appoint the funder to the task `identify`, with the event "
         "`appoint`, or the court sends `note_death`"},
        {"the id is in use, or this is not the next version",
         "; if the agreement exists, the funder that manages it must first share it"},
    };
    for (size_t i = 0; i < sizeof REMEDIES / sizeof *REMEDIES; i++) {
        if (bytes_equal(why, bytes_text(REMEDIES[i][0]))) {
            return REMEDIES[i][1];
        }
    }
    return "";
}

static void reject(struct case_plan *p, const struct planned_event *e, struct bytes why)
{
    const char *id =
        json_get_text(e->args, json_object_get(e->args, "agent") != NULL ? "agent" : "id");
    find_fault(p->findings, PLAN_AT(p, e), bytes_text(id), "the ledger rejects %s: %.*s%s",
               e->action, (int)why.size, (const char *)why.data, remedy_for(why));
}

static struct bytes reason_of(const struct event_outcome *o)
{
    return outcome_reason(o);
}

/* ---- checking ---- */

static err type_event(struct case_plan *p, struct law *law, struct planned_event *e)
{
    SCOPED(arena) scratch = arena_empty(SESSION_ARENA);
    SCOPED_FREE char *json = json_dumps(e->args, JSON_COMPACT);
    e->typed = (struct law_event){.action = bytes_text(e->action), .json = session_text(json)};
    err result = state_cache_type_event(law, &e->typed, &scratch);
    if (!failed(result)) {
        e->typed.args = arena_copy(&p->arena, e->typed.args);
    } else if (err_is(result, ERR_INVALID)) {
        reject(p, e, bytes_text(law->session->why.text));
        result = err_ok();
    }
    e->typed.json = bytes_of(NULL, 0);
    return result;
}

static void judge(struct case_plan *p, const struct batch *b, const struct simulate_reply *r)
{
    /* Her later events may depend on a rejected one, or on one in the previous request. */
    const struct case_record *unjudged = b->first > p->events ? b->first[-1].client : NULL;
    struct planned_event *e = b->first;
    for (size_t i = 0; i < r->event_count && e < b->first + b->body.event_count; i++) {
        const struct event_outcome *o = &r->events[i].outcome;
        if (r->events[i].timer) {
            continue;
        }
        if (o->end != END_ACCEPTED && e->may_exist &&
            bytes_equal(o->clause, bytes_text(OTHER_MANDATE_CLAUSE))) {
            find_note(p->findings, PLAN_AT(p, e), bytes_text(json_get_text(e->args, "agent")),
                      "this representative has a mandate from another issuer, which stays");
            e->is_dropped = true;
            p->totals.new_mandates--;
        } else if (o->end != END_ACCEPTED && e->client != unjudged) {
            reject(p, e, reason_of(o));
            unjudged = e->client;
        }
        e++;
    }
}

static void remove_dropped(struct case_plan *p)
{
    size_t kept = 0;
    for (size_t i = 0; i < p->count; i++) {
        if (p->events[i].is_dropped) {
            json_decref(p->events[i].args);
        } else {
            p->events[kept++] = p->events[i];
        }
    }
    p->count = kept;
}

err case_send_check(struct case_plan *p, struct scheme *scheme)
{
    struct session *s = session_of(scheme);
    for (struct planned_event *e = p->events; e < p->events + p->count; e++) {
        TRY(type_event(p, &scheme->parts[e->part], e));
    }
    const bool is_typed = p->findings->fault_count == 0;
    for (size_t next = 0; next < p->count && is_typed;) {
        struct batch batch;
        struct simulate_reply *reply = NULL;
        fill_batch(p, scheme, &next, &batch);
        const err e = submission_try(s, &batch.body, NULL, &reply);
        if (failed(e)) {
            return err_wrapf(&s->why, e, "the rows could not be checked as %s, so nothing was sent",
                             p->funder);
        }
        judge(p, &batch, reply);
    }
    remove_dropped(p);
    return err_ok();
}

/* ---- sending ---- */

struct sending {
    struct case_plan *plan;
    struct scheme *scheme;
    struct signers signers;
    struct unsigned_requests unsent;
    struct ordered_submission queue;
    struct progress progress;
    struct send_result *result;
};

static void on_reply(void *ctx, void *first, const struct submit_reply *r)
{
    struct sending *s = ctx;
    const struct planned_event *e = first;
    for (size_t i = 0; i < r->outcome_count && e < s->plan->events + s->plan->count; i++, e++) {
        if (r->outcomes[i].end == END_ACCEPTED) {
            s->result->accepted++;
        } else {
            s->result->rejected++;
            reject(s->plan, e, reason_of(&r->outcomes[i]));
        }
    }
    progress_show(&s->progress, s->result->accepted + s->result->rejected, "");
}

static err submit_all(struct sending *s)
{
    struct session *session = session_of(s->scheme);
    for (size_t next = 0; next < s->plan->count; s->result->requests++) {
        struct batch batch;
        struct buf wire;
        fill_batch(s->plan, s->scheme, &next, &batch);
        buf_init_in(&wire, &session->arena, GRPC_MESSAGE_BYTES_MAX);
        request_sign(&batch.body, &s->signers, &wire);
        TRY(ordered_submission_add(&s->queue, buf_bytes(&wire), batch.first));
    }
    return ordered_submission_flush(&s->queue);
}

static err submit(struct sending *s)
{
    struct session *session = session_of(s->scheme);
    TRY(signers_add_party(&s->signers, &session->profile, s->plan->funder, &session->why));
    progress_begin(&s->progress, "events", s->plan->count, session->given->json);
    const err e = submit_all(s);
    progress_end(&s->progress, s->result->accepted + s->result->rejected, "");
    return failed(e)
               ? err_wrapf(&session->why, e, "not all rows are recorded; it is safe to run again")
               : e;
}

static err write_all(struct sending *s)
{
    for (size_t next = 0; next < s->plan->count; s->result->requests++) {
        struct batch batch;
        fill_batch(s->plan, s->scheme, &next, &batch);
        TRY(unsigned_add_mixed(&s->unsent, batch.laws, &batch.body));
    }
    return unsigned_write(&s->unsent, session_of(s->scheme));
}

err case_send_events(struct case_plan *p, struct scheme *scheme, bool write_unsigned,
                     struct send_result *ret)
{
    require(p->findings->fault_count == 0);
    struct sending s = {.plan = p,
                        .scheme = scheme,
                        .queue = {.session = session_of(scheme), .on_reply = on_reply, .ctx = &s},
                        .result = ret};
    *ret = (struct send_result){0};
    const err e = write_unsigned ? write_all(&s) : p->count > 0 ? submit(&s) : err_ok();
    ordered_submission_done(&s.queue);
    signers_done(&s.signers);
    unsigned_done(&s.unsent);
    return e;
}
