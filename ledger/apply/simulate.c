/* A dry run of a request on the state of the last finished block.
 *
 * It is apply itself, on a ledger that borrows everything that is only read (contracts, parties,
 * genesis, the database) and has overlays of its own, which are thrown away: so a simulation cannot
 * differ from what a block would decide, and cannot leave anything behind. The block being applied,
 * if any, lies in the overlays of the real ledger and is not seen. */
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/apply/apply.h"
#include "ledger/apply/read_observer.h"
#include "ledger/apply/simulate.h"
#include "ledger/state/govern.h"
#include "ledger/tables/read.h"

struct trial {
    struct ledger *shadow;
    const struct ledger_simulation_query *query;
    struct arena *arena; /* of the answer */
    struct ledger_simulation *ret;
    int64_t steps;  /* spent so far */
    size_t details; /* bytes of effects and traces in the answer */
};

__attribute__((format(printf, 3, 4))) static bool
refuse(struct ledger_refusal *refusal, enum reason reason, const char *fmt, ...)
{
    va_list args;
    va_start(args, fmt);
    refusal->reason = reason;
    (void)vsnprintf(refusal->text, sizeof(refusal->text), fmt, args);
    va_end(args);
    return false;
}

/* ---- the ledger that is thrown away ---- */

static struct ledger *shadow_open(const struct ledger *l, uint64_t now_ns)
{
    struct ledger *s = mem_new(1, sizeof(*s));
    const uint64_t *seed = l->options.map_seed;
    *s = *l;
    s->batch = NULL; /* nothing is written */
    accounts_init(&s->accounts, s->kv, 0, seed);
    s->accounts.below = &l->accounts;
    rows_init(&s->rows, s->kv, FAMILY_ROWS, seed);
    rows_init(&s->timers, s->kv, FAMILY_TIMERS, seed);
    s->timers.cached = false;
    s->rows.ahead.enabled = s->timers.ahead.enabled = true;
    s->rows.hints = l->rows.hints;
    s->timers.hints = l->timers.hints;
    buf_init(&s->key, ROW_BYTES_MAX);
    buf_init(&s->value, ROW_BYTES_MAX);
    buf_init(&s->record, RECORD_BYTES_MAX);
    s->apply = (struct apply){.head = l->head};
    s->apply.timer_queues = timer_queues_exist(l);
    s->apply.head.height++;
    s->apply.head.time_ns = now_ns;
    s->apply.day = ledger_day(l, next_height(l), now_ns);
    arena_init(&s->apply.envelope_arena, 2 * RULES_APPLY_ARENA_MAX);
    arena_init(&s->apply.event_arena, RULES_APPLY_ARENA_MAX);
    arena_init(&s->apply.timer_arena, RULES_APPLY_ARENA_MAX);
    inputs_init(&s->inputs);
    store_init(s);
    return s;
}

static void shadow_close(struct ledger *s)
{
    accounts_done(&s->accounts);
    rows_done(&s->rows);
    rows_done(&s->timers);
    timer_backlog_done(&s->apply.backlog);
    inputs_done(&s->inputs);
    buf_done(&s->key);
    buf_done(&s->value);
    buf_done(&s->record);
    arena_done(&s->apply.envelope_arena);
    arena_done(&s->apply.event_arena);
    arena_done(&s->apply.timer_arena);
    free(s);
}

/* ---- the request ---- */

/* Of an action of governance, a name that no party has signs nothing. */
static bool add_signer(const struct ledger *l, struct request *request, struct bytes name,
                       struct ledger_refusal *refusal)
{
    struct party *party = parties_find(&l->parties, name);
    if (request->governance && party == NULL) {
        return true;
    }
    for (size_t i = 0; i < request->signer_count; i++) {
        if (bytes_equal(request->signers[i], name)) {
            return true;
        }
    }
    if (request->signer_count == SIGNATURES_MAX) {
        return refuse(refusal, REASON_TOO_LARGE, "signers: more than %d", SIGNATURES_MAX);
    }
    request->parties[request->signer_count] = party;
    request->signers[request->signer_count++] = name;
    return true;
}

/* Parties by their keys, then those that are assumed; nobody at all: on_behalf. */
static bool find_signers(const struct trial *t, struct request *request,
                         struct ledger_refusal *refusal)
{
    const struct ledger *l = t->shadow;
    const struct envelope *e = request->envelope;
    for (uint32_t i = 0; i < e->signature_count; i++) {
        const struct ledger_key *key = NULL;
        const struct party *party = parties_find_key(&l->parties, e->signatures[i].key_id, &key);
        if (party == NULL || !party_key_known(key, next_height(l))) {
            return refuse(refusal, REASON_UNKNOWN_KEY,
                          "signatures[%u].key_id: no party has this key", i);
        }
        if (!add_signer(l, request, bytes_text(party->name), refusal)) {
            return false;
        }
    }
    for (size_t i = 0; i < t->query->signer_count; i++) {
        if (!add_signer(l, request, t->query->signers[i], refusal)) {
            return false;
        }
    }
    return request->signer_count > 0 || add_signer(l, request, e->body.on_behalf, refusal);
}

/* What Submit would refuse of its events, and actions that cannot be tried. */
static bool events_check(const struct trial *t, struct request *request,
                         struct ledger_refusal *refusal)
{
    const struct ledger *l = t->shadow;
    const struct body *body = &request->envelope->body;
    if (request_form_check(l, request, refusal) != REASON_NONE ||
        request_pause_check(l, request, refusal) != REASON_NONE) {
        return false;
    }
    for (uint32_t i = 0; request->governance && i < body->event_count; i++) {
        if (!govern_has_dry_run(body->events[i].action, body->event_count)) {
            return refuse(refusal, REASON_BAD_REQUEST,
                          "body.events[%u]: of the actions of 'ledger', those on timers have a dry "
                          "run, and, one a request, those on contracts, settings, measures and "
                          "institutions",
                          i);
        }
    }
    return request_cost_check(l, next_height(l), l->apply.day, request, refusal) == REASON_NONE;
}

static bool decode(const struct trial *t, struct arena *a, struct request *ret,
                   struct ledger_refusal *refusal)
{
    struct errtext why = {{0}};
    struct envelope *envelope = NULL;
    err e = err_ok();
    if (t->query->envelope.size > 0) {
        e = envelope_decode(t->query->envelope, a, &envelope, &why);
    } else {
        envelope = arena_new(a, 1, sizeof(*envelope));
        envelope->body_bytes = t->query->body;
        e = body_decode(t->query->body, a, &envelope->body, &why);
    }
    if (failed(e)) {
        return refuse(refusal, err_is(e, ERR_LIMIT) ? REASON_TOO_LARGE : REASON_MALFORMED,
                      "%.200s", why.text);
    }
    *ret = (struct request){.envelope = envelope};
    request_hash(envelope->body_bytes, ret->hash);
    const struct body *body = &envelope->body;
    if (!events_check(t, ret, refusal)) {
        return false;
    }
    if (body->not_after_ns != 0 && body->not_after_ns < t->query->now_ns) {
        return refuse(refusal, REASON_EXPIRED, "body.not_after_ns: that time is past");
    }
    return find_signers(t, ret, refusal);
}

/* A block is applied event by event, with heartbeats between; a dry run cannot pause, for the state
 * would move under it. */
static bool may_go_on(const struct trial *t, struct ledger_refusal *refusal)
{
    return t->steps <= SIMULATE_STEPS_MAX ||
           refuse(refusal, REASON_TOO_COSTLY,
                  "a dry run ends after %d steps, and the first %zu events and timers have spent "
                  "them; try fewer at once",
                  SIMULATE_STEPS_MAX, t->ret->count);
}

/* ---- running ---- */

static enum ledger_end end_of(enum rules_end end)
{
    switch (end) {
    case RULES_ACCEPTED:
        return LEDGER_ACCEPTED;
    case RULES_REJECTED:
        return LEDGER_REJECTED;
    case RULES_FAULT:
        return LEDGER_FAULT;
    }
    require(false);
    return LEDGER_FAULT;
}

static bool make_room(struct trial *t, struct ledger_refusal *refusal)
{
    const size_t events = t->shadow->apply.request.envelope->body.event_count;
    t->ret->events =
        arena_try(t->arena, events + (size_t)3 * RULES_TIMERS_MAX, sizeof(*t->ret->events));
    return t->ret->events != NULL ||
           refuse(refusal, REASON_TOO_LARGE, "there is no room for an answer");
}

/* Copies what was decided into the answer and counts its position. */
static bool note(struct trial *t, struct bytes contract, struct bytes action,
                 const struct rules_out *out, struct ledger_refusal *refusal)
{
    struct arena *a = t->arena;
    struct ledger_head *head = &t->shadow->apply.head;
    struct ledger_simulated *s = &t->ret->events[t->ret->count];
    struct ledger_outcome *o = &s->outcome;
    *o = (struct ledger_outcome){
        .position = head->position,
        .end = end_of(out->end),
        .line = out->end == RULES_ACCEPTED ? 0 : out->line,
        .contract_version = (uint64_t)out->version,
    };
    if (out->end == RULES_FAULT) {
        o->kind = bytes_text(rules_fault_name(out->fault));
    }
    struct bytes none = bytes_of(NULL, 0);
    const bool told = (out->end != RULES_ACCEPTED || t->ret->count < SIMULATE_DETAILS_MAX) &&
                      t->details < LEDGER_QUERY_ARENA_MAX / 4;
    t->details += told ? out->effects.size + out->trace.size : 0;
    t->steps += out->spent;
    bool kept = keep(a, contract, &o->contract) && keep(a, action, &o->action) &&
                keep(a, out->end == RULES_ACCEPTED ? none : out->clause, &o->clause) &&
                keep(a, out->end == RULES_REJECTED ? out->why : none, &o->text) &&
                keep(a, out->outcome, &s->outcome_json) && keep(a, out->missing, &s->missing) &&
                keep(a, told ? out->effects : none, &s->effects_json) &&
                keep(a, told ? out->trace : none, &s->trace_json);
    if (!kept) {
        return refuse(refusal, REASON_TOO_LARGE, "the answer is too large; try fewer events");
    }
    const struct ledger_contract *judge =
        out->version == 0 ? NULL
                          : contracts_find(&t->shadow->contracts, contract,
                                           (uint64_t)out->version, head->height);
    s->program = judge == NULL ? NULL : judge->program;
    head->position++;
    t->ret->count++;
    return true;
}

/* The contract that an action of governance names, or empty. */
static struct bytes contract_argument(const struct event *event)
{
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (!failed(rules_args_next(event->args, &at, &arg, &more)) && more) {
        if (arg.kind == RULES_ARG_TEXT && bytes_equal(arg.name, bytes_text("contract"))) {
            return arg.bytes;
        }
    }
    return bytes_of(NULL, 0);
}

/* From level 5 on, retried timers fire in a timer block. A dry run shows their contract's. */
static bool next_timer(struct ledger *s, struct timer *ret)
{
    const struct event *first = &s->apply.request.envelope->body.events[0];
    if (apply_timer_due(s, ret)) {
        return true;
    }
    return bytes_equal(first->action, bytes_text("timer_retry")) && s->apply.request.governance
               ? apply_timer_before(s, contract_argument(first), ret)
               : apply_request_timer(s, ret);
}

static bool run_timers(struct trial *t, struct ledger_refusal *refusal)
{
    struct ledger *s = t->shadow;
    struct timer timer;
    apply_timers_begin(s);
    while (next_timer(s, &timer)) {
        if (bytes_equal(timer.contract, bytes_text(GOVERNANCE_CONTRACT))) {
            timer_dequeue(s, &timer); /* what it decides counts from the next block on */
            s->apply.head.position++;
            continue;
        }
        if (!may_go_on(t, refusal)) {
            return false;
        }
        struct recording what;
        struct rules_out out;
        arena_reset(&s->apply.event_arena);
        apply_timer(s, &timer, &what, &out);
        t->ret->events[t->ret->count].timer = true;
        if (!note(t, timer.contract, timer.event, &out, refusal)) {
            return false;
        }
    }
    return true;
}

static bool run_events(struct trial *t, struct ledger_refusal *refusal)
{
    struct ledger *s = t->shadow;
    const struct body *body = &s->apply.request.envelope->body;
    t->ret->accepted = true;
    for (uint32_t i = 0; i < body->event_count && (t->ret->accepted || !body->atomic); i++) {
        struct rules_out out;
        if (!may_go_on(t, refusal)) {
            return false;
        }
        arena_reset(&s->apply.event_arena);
        if (s->apply.request.governance) {
            const bool counted = t->query->envelope.size > 0 || t->query->signer_count > 0;
            govern_try(s, &s->apply.request, &body->events[i], counted, &out);
        } else {
            apply_evaluate(s, i, &out);
            apply_effects(s, i, &out);
        }
        t->ret->accepted = t->ret->accepted && out.end == RULES_ACCEPTED;
        if (!note(t, body->events[i].contract, body->events[i].action, &out, refusal)) {
            return false;
        }
    }
    return true;
}

/* Timers that the request makes wait again fire before the next block: that is what it brings. */
static bool run_retried(struct trial *t, struct ledger_refusal *refusal)
{
    const size_t first = t->ret->count;
    if (!t->shadow->apply.request.governance || t->shadow->apply.timers_due ||
        (ledger_timer_blocks(t->shadow) && t->shadow->apply.timers_fired == RULES_TIMERS_MAX)) {
        return true;
    }
    t->shadow->timer_next_ns = 0; /* it is that of the state before the request */
    const bool done = run_timers(t, refusal);
    for (size_t i = first; i < t->ret->count; i++) {
        t->ret->accepted = t->ret->accepted && t->ret->events[i].outcome.end == LEDGER_ACCEPTED;
    }
    return done;
}

static void report_read(void *ctx, const struct ledger_read *read)
{
    const struct trial *t = ctx;
    t->query->on_read(t->query->ctx, t->ret->count, read);
}

/* Runs the request under a read observer. What due timers read is not the caller's doing. */
static bool run_observed(struct trial *t, struct ledger_refusal *refusal)
{
    struct read_observer observer = {t->shadow->store, report_read, t};
    if (t->query->on_read != NULL) {
        t->shadow->store = read_observer_store(&observer);
    }
    const bool done = run_events(t, refusal) && run_retried(t, refusal);
    t->shadow->store = observer.store;
    return done;
}

bool ledger_simulate(const struct ledger *l, const struct ledger_simulation_query *query,
                     struct arena *a, struct ledger_simulation *ret,
                     struct ledger_refusal *refusal)
{
    require(l != NULL);
    require(query != NULL);
    require(ret != NULL);
    require(refusal != NULL);
    struct ledger_simulation found = {.now_ns = query->now_ns};
    struct trial t = {.query = query, .arena = a, .ret = &found};
    struct arena request_arena;
    arena_init(&request_arena, (size_t)2 * ENVELOPE_ARENA_MAX);
    t.shadow = shadow_open(l, query->now_ns);
    struct request *request = &t.shadow->apply.request;
    bool done = decode(&t, &request_arena, request, refusal) && make_room(&t, refusal) &&
                run_timers(&t, refusal) && run_observed(&t, refusal);
    shadow_close(t.shadow);
    arena_done(&request_arena);
    if (done) {
        *ret = found;
    }
    return done;
}
