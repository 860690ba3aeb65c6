#include "cli/governance/timer_review.h"

#include <string.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "clients/core/contract_fetch.h"
#include "proto/timers.h"
#include "rules/model/program.h"

/* A contract can have millions of timers, and a signer is waiting. */
enum { REVIEW_TIMERS_MAX = 100000, REVIEW_SECONDS_MAX = 3 };

struct group {
    const char *reason; /* a literal; NULL: the timer needs no mention */
    int64_t version;
    int32_t date, first_legal;
    json_int_t count;
    json_t *events; /* a set; owned */
    bool undated;   /* some event may pass its timer's legal date on */
    struct group *next;
};

enum risk { RISK_UNKNOWN, RISK_NONE, RISK_SOME };

struct old_rules {
    bool asked;
    struct law law; /* empty if the node has not sent it */
};

struct counter {
    struct session *session;
    const struct timer_review *review;
    struct arena arena;
    struct buf args;
    struct group *groups;
    enum risk *risks;           /* by deployed version, then by new version */
    struct old_rules *deployed; /* by deployed version */
};

static bool same_arguments(const struct event *a, const struct event *b)
{
    bool same = a->arg_count == b->arg_count;
    for (uint32_t i = 0; same && i < a->arg_count; i++) {
        same = bytes_equal(a->args[i].name, b->args[i].name) &&
               a->args[i].optional == b->args[i].optional &&
               type_equal(a->args[i].type, b->args[i].type);
    }
    return same;
}

/* The version that would evaluate a timer without the new ones; NULL if there is none. */
static const struct deployed_version *deployed_on(const struct counter *c, int32_t legal_date)
{
    const struct version_history *h = c->review->after;
    return version_in_force(h, h->count - c->review->added_count, legal_date);
}

/* NULL if it cannot be fetched. */
static const struct rules_program *program_of(struct counter *c, const struct deployed_version *v)
{
    struct old_rules *old = &c->deployed[v - c->review->after->versions];
    if (!old->asked &&
        failed(law_load_version(c->session, arena_text(&c->arena, c->review->contract),
                                (uint64_t)v->number, &old->law))) {
        old->law = (struct law){.count = 0};
    }
    old->asked = true;
    return old->law.programs[0];
}

/* A waiting timer has stored the legal date that it inherited. Clause 0.3 rejects it if a `dated`
 * that was added since then computes another one. */
static bool gains_dated(const struct event *had, const struct event *has)
{
    return had != NULL && had->dated == NULL && has->dated != NULL;
}

/* Whether a new version takes every timer that a deployed one takes. */
static bool keeps_timer_events(const struct rules_program *old, const struct rules_program *next)
{
    bool kept = old != NULL;
    for (size_t i = 0; kept && i < old->event_count; i++) {
        const struct event *had = old->events[i];
        const struct event *has = program_event(next, had->name);
        kept = !had->facts.clock || (has != NULL && has->facts.clock && same_arguments(had, has) &&
                                     !gains_dated(had, has));
    }
    return kept;
}

/* A timer whose event is hidden matters only if the new version changes some timer event. */
static bool is_at_risk(struct counter *c, size_t added, int32_t legal_date)
{
    const struct deployed_version *now = deployed_on(c, legal_date);
    if (now == NULL) {
        return true;
    }
    const size_t index = (size_t)(now - c->review->after->versions);
    enum risk *risk = &c->risks[index * c->review->added_count + added];
    if (*risk == RISK_UNKNOWN) {
        *risk =
            keeps_timer_events(program_of(c, now), c->review->added[added]) ? RISK_NONE : RISK_SOME;
    }
    return *risk == RISK_SOME;
}

static bool is_dated_differently(struct counter *c, const struct event *has, int32_t legal_date)
{
    const struct deployed_version *now = has->dated == NULL ? NULL : deployed_on(c, legal_date);
    const struct rules_program *old = now == NULL ? NULL : program_of(c, now);
    return old != NULL && gains_dated(program_event(old, has->name), has);
}

/* Why a new version may reject a timer; or NULL. */
static const char *obstacle(struct counter *c, size_t added, const struct timer_shown *t)
{
    const struct rules_program *p = c->review->added[added];
    if (t->event.size == 0) {
        return is_at_risk(c, added, t->legal_date) ? "hidden" : NULL;
    }
    const struct rules_event_facts *event = rules_program_event_find(p, t->event);
    if (event == NULL || !event->clock) {
        return "no_event";
    }
    if (is_dated_differently(c, program_event(p, t->event), t->legal_date)) {
        return "dated";
    }
    buf_clear(&c->args);
    return t->args_json.size > 0 &&
                   failed(rules_args_from_json(p, t->event, t->args_json, &c->args, NULL))
               ? "arguments"
               : NULL;
}

static struct group classify(struct counter *c, const struct timer_shown *t)
{
    const struct version_history *h = c->review->after;
    const struct deployed_version *added = h->versions + h->count - c->review->added_count;
    const struct deployed_version *v = version_in_force(h, h->count, t->legal_date);
    int32_t begins = INT32_MAX;
    if (v == NULL) {
        return (struct group){.reason = NULL};
    }
    if (v >= added) {
        return (struct group){.reason = obstacle(c, (size_t)(v - added), t),
                              .version = v->number,
                              .date = v->effective};
    }
    for (size_t i = 0; i < c->review->added_count; i++) {
        if (added[i].effective < begins) {
            begins = added[i].effective;
        }
    }
    return t->legal_date < begins
               ? (struct group){.reason = "earlier", .version = v->number, .date = begins}
               : (struct group){.reason = "later", .version = v->number, .date = v->effective};
}

/* Whether the timer's event computes a legal date of its own, so that a chain follows new terms.
 * If this profile may not see the event, it can be any timer event of its version. */
static bool is_dated(struct counter *c, const struct timer_shown *t)
{
    const struct deployed_version *now = deployed_on(c, t->legal_date);
    const struct rules_program *program = now == NULL ? NULL : program_of(c, now);
    if (program == NULL) {
        return false;
    }
    for (size_t i = 0; i < program->event_count; i++) {
        const struct event *event = program->events[i];
        const bool may_be_its = t->event.size == 0 || bytes_equal(event->name, t->event);
        if (event->facts.clock && may_be_its && event->dated == NULL) {
            return false;
        }
    }
    return true;
}

static bool count(void *ctx, const struct timer_shown *t)
{
    struct counter *c = ctx;
    const struct group kind = classify(c, t);
    struct group **at = &c->groups;
    if (kind.reason == NULL) {
        return true;
    }
    while (*at != NULL &&
           ((*at)->version != kind.version || strcmp((*at)->reason, kind.reason) != 0)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = arena_new(&c->arena, 1, sizeof **at);
        **at = kind;
        (*at)->first_legal = t->legal_date;
        (*at)->events = json_object();
    }
    struct group *g = *at;
    g->count++;
    g->undated = g->undated || !is_dated(c, t);
    if (t->legal_date < g->first_legal) {
        g->first_legal = t->legal_date;
    }
    if (t->event.size > 0) {
        json_object_setn_new(g->events, (const char *)t->event.data, t->event.size, json_true());
    }
    return true;
}

static err visit_pages(struct session *s, struct bytes contract, struct arena *page, void *ctx,
                       timer_visitor *on_timer)
{
    const struct clock clock = clock_system();
    const uint64_t end_ns = clock_monotonic_ns(&clock) + REVIEW_SECONDS_MAX * NS_PER_S;
    struct timers_request q = {.contract = contract, .page_size = PAGE_SIZE_MAX};
    for (size_t seen = 0; seen < REVIEW_TIMERS_MAX && clock_monotonic_ns(&clock) < end_ns;) {
        struct timers_reply *r = NULL;
        struct bytes answer;
        timers_request_encode(&q, &s->request);
        arena_reset(page);
        TRY(session_ask_into(s, METHOD_TIMERS, page, &answer));
        TRY(timers_reply_decode(answer, page, &r, &s->why));
        for (size_t i = 0; i < r->timer_count; i++) {
            if (!r->timers[i].refused && !on_timer(ctx, &r->timers[i])) {
                return err_ok();
            }
        }
        if (r->next_page_token.size == 0) {
            return err_ok();
        }
        seen += r->timer_count;
        q.page_token = r->next_page_token;
    }
    return (err){ERR_LIMIT};
}

err timer_review_each(struct session *s, struct bytes contract, void *ctx, timer_visitor *on_timer)
{
    SCOPED(arena) page = arena_empty(SESSION_ARENA);
    return visit_pages(s, contract, &page, ctx, on_timer);
}

static json_t *group_json(const struct group *g)
{
    json_t *events = json_array();
    char date[11];
    char first[11];
    const char *name;
    json_t *unused;
    json_object_foreach(g->events, name, unused)
    {
        json_array_append_new(events, json_string(name));
    }
    rules_day_print(g->date, date);
    rules_day_print(g->first_legal, first);
    return json_pack("{s:s,s:I,s:s,s:I,s:o,s:s,s:b}", "reason", g->reason, "version",
                     (json_int_t)g->version, "date", date, "count", g->count, "events", events,
                     "first_legal", first, "dated", !g->undated);
}

json_t *timer_review(struct session *s, const struct timer_review *review)
{
    struct counter c = {.session = s, .review = review};
    json_t *groups = json_array();
    arena_init(&c.arena, SESSION_ARENA);
    c.risks = arena_new(&c.arena, review->after->count * review->added_count, sizeof *c.risks);
    c.deployed = arena_new(&c.arena, review->after->count, sizeof *c.deployed);
    buf_init(&c.args, ARGS_BYTES_MAX);
    const err e = timer_review_each(s, review->contract, &c, count);
    for (const struct group *g = c.groups; g != NULL; g = g->next) {
        json_array_append_new(groups, group_json(g));
        json_decref(g->events);
    }
    for (size_t i = 0; i < review->after->count; i++) {
        law_done(&c.deployed[i].law);
    }
    buf_done(&c.args);
    arena_done(&c.arena);
    if (err_is(e, ERR_DENIED) && json_array_size(groups) == 0) {
        json_decref(groups);
        return NULL;
    }
    return json_pack("{s:b,s:o}", "complete", !failed(e), "groups", groups);
}
