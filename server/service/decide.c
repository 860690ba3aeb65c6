/* Contracts.Simulate and Contracts.Explain: decisions tried, and told again. Each may take as long
 * as the dearest event, so they do not run where they arrive: they stand in a short queue, and one
 * runs a turn (read_scheduler.h), between which heartbeats and blocks go on. Beyond the queue:
 * BUSY.
 *
 *   call --decode--> read (linearizable, or not if local) --> queue --> one a turn --> reply */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/settings.h"
#include "proto/envelope.h"
#include "proto/service.h"
#include "rules/explain/explain.h"
#include "server/access/inputs.h"
#include "server/access/redact.h"
#include "server/access/secrets.h"
#include "server/parts.h"
#include "server/service/answers.h"
#include "server/service/decide.h"
#include "server/service/query.h"

enum decide_state { DECIDE_READING, DECIDE_QUEUED };

struct decide {
    struct read_wait wait; /* first */
    struct node *node;
    struct grpc_call_ref ref;
    struct arena arena; /* request and answer */
    enum decide_state state;
    struct decide *next; /* QUEUED */
    struct principal who;
    bool has_language;
    enum rules_language language;
    const struct simulate_request *simulate; /* one of the two */
    const struct explain_request *explain;
    struct inputs_probe *probes; /* of a dry run, by index in its result */
};

/* ---- what both answer with ---- */

static struct at at_of(const struct node *n)
{
    struct ledger_head head = ledger_head(n->ledger);
    struct at at = {.height = head.height, .time_ns = head.time_ns, .size = head.position};
    memcpy(at.digest, head.digest, 32);
    return at;
}

/* A trace that would fill the answer is told in words alone. */
static struct bytes trace_of(struct bytes trace)
{
    return trace.size > TRACE_ANSWER_BYTES_MAX ? bytes_of(NULL, 0) : trace;
}

/* Empty where there is no language, or the decision is too large for words. */
static struct bytes words_of(struct decide *d, const struct rules_program *program,
                             const struct rules_decision *decision)
{
    struct buf text;
    struct errtext why;
    struct bytes kept = bytes_of(NULL, 0);
    if (!d->has_language) {
        return kept;
    }
    buf_init(&text, EXPLAIN_TEXT_BYTES_MAX);
    if (!failed(rules_explain(program, decision, d->language, &text, &why))) {
        uint8_t *copy = arena_try(&d->arena, text.size + 1, 1);
        if (copy != NULL) {
            memcpy(copy, text.data, text.size);
            kept = bytes_of(copy, text.size);
        }
    }
    buf_done(&text);
    return kept;
}

/* ---- simulate ---- */

static bool is_governance(struct bytes contract)
{
    return bytes_equal(contract, bytes_text("ledger"));
}

static uint64_t time_of(const struct node *n, const struct simulate_request *q)
{
    uint64_t least = ledger_head(n->ledger).time_ns + 1;
    uint64_t now = clock_wall_ns(&n->clock);
    return q->has_now ? q->now_ns : now > least ? now : least;
}

/* What would not fit into the message is left out, the least useful first; outcomes stay. */
static void fit_details(struct simulated *e, size_t *room)
{
    struct bytes *const parts[] = {&e->words, &e->effects, &e->trace};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        *parts[i] = parts[i]->size <= *room ? *parts[i] : bytes_of(NULL, 0);
        *room -= parts[i]->size;
    }
}

static size_t room_for_details(const struct ledger_simulation *s)
{
    size_t used = 1024;
    for (size_t i = 0; i < s->count; i++) {
        const struct ledger_simulated *e = &s->events[i];
        used += 4 * NAME_BYTES_MAX + e->outcome_json.size + e->outcome.text.size;
    }
    return used < GRPC_MESSAGE_BYTES_MAX ? GRPC_MESSAGE_BYTES_MAX - used : 0;
}

static void answer_simulated(struct decide *d, const struct ledger_simulation *s, struct buf *reply)
{
    struct simulated *events = arena_try(&d->arena, s->count, sizeof *events);
    if (events == NULL) {
        reply->overflow = true; /* the answer fills the arena: then it is too large for a message */
        return;
    }
    struct simulate_reply r = {
        .at = at_of(d->node),
        .now_ns = s->now_ns,
        .accepted = s->accepted,
        .event_count = s->count,
        .events = events,
    };
    size_t room = room_for_details(s);
    for (size_t i = 0; i < s->count; i++) {
        const struct ledger_simulated *from = &s->events[i];
        struct rules_decision all = {from->outcome_json, from->effects_json, from->trace_json,
                                     from->missing, false};
        const struct bytes contract = from->outcome.contract;
        events[i] = (struct simulated){
            .outcome = services_outcome(&from->outcome, &d->arena),
            .timer = from->timer,
            .outcome_json = from->outcome_json,
        };
        events[i].filtered = d->probes[i].secret ||
                             (!is_governance(contract) &&
                              !access_may_read_decision(&d->who, contract, from->outcome.action));
        if (from->trace_json.size == 0 || is_governance(contract)) {
            continue;
        }
        if (!events[i].filtered) {
            events[i].effects = from->effects_json;
            events[i].trace = trace_of(from->trace_json);
            events[i].words = words_of(d, from->program, &all);
            access_note_trace(&d->who, ACCESS_SIMULATION, contract, from->outcome.action,
                              from->trace_json);
        } else {
            events[i].effects =
                access_readable_effects(&d->who, contract, from->effects_json, &d->arena);
        }
        access_note_effects(&d->who, ACCESS_SIMULATION, contract, events[i].effects);
        fit_details(&events[i], &room);
    }
    simulate_reply_encode(&r, reply);
}

/* A dry run that is rejected has no effects, and still tells of those whom it names. */
static void note_named(const struct decide *d, const struct body *body)
{
    for (size_t i = 0; i < body->event_count && !is_governance(body->events[i].contract); i++) {
        struct rules_arg arg;
        size_t at = 0;
        bool more = false;
        while (!failed(rules_args_next(body->events[i].args, &at, &arg, &more)) && more) {
            access_note_text(&d->who, ACCESS_SIMULATION, body->events[i].contract,
                             body->events[i].action, arg.bytes);
        }
    }
}

/* What institutions decide together is no secret among them; a timer that is fired again is. */
static bool is_joint(const struct body *body)
{
    for (size_t i = 0; i < body->event_count; i++) {
        if (!is_governance(body->events[i].contract) ||
            bytes_equal(body->events[i].action, bytes_text("timer_retry"))) {
            return false;
        }
    }
    return body->event_count > 0;
}

/* One of the parties that must sign it. She reads all that its events touch, so a dry run in the
 * others' names tells her nothing new. */
static bool is_cosigner(const struct decide *d, const struct body *body)
{
    for (size_t i = 0; i < body->event_count; i++) {
        if (!principal_is_cosigner(&d->who, body->events[i].contract, body->events[i].action)) {
            return false;
        }
    }
    return body->event_count > 0;
}

/* Whoever tries a request as another party learns what that party has. */
static void permit_simulate(struct decide *d, struct refusal *no)
{
    const struct simulate_request *q = d->simulate;
    struct envelope *envelope = NULL;
    struct body body = {.event_count = 0};
    struct errtext why;
    if (access_may_read_all(&d->who) && !ledger_closed_books(d->node->ledger)) {
        return;
    }
    if (q->envelope.size > 0 && !failed(envelope_decode(q->envelope, &d->arena, &envelope, &why))) {
        body = envelope->body;
    } else if (q->body.size > 0 && failed(body_decode(q->body, &d->arena, &body, &why))) {
        return; /* as the ledger will say */
    }
    const bool governance = body.event_count > 0 && is_governance(body.events[0].contract);
    if (governance && d->who.token.kind != TOKEN_NONE) {
        *no = refusal_of(REASON_OTHERS_DATA, "actions of 'ledger' are tried by institutions");
        return;
    }
    if (is_joint(&body)) {
        return;
    }
    if (is_cosigner(d, &body)) {
        note_named(d, &body);
        return;
    }
    if (body.event_count > 0) {
        access_authorize_request(&d->who, body.on_behalf, governance, no);
    }
    for (size_t i = 0; i < q->signer_count && no->reason == REASON_NONE; i++) {
        access_authorize_request(&d->who, q->signers[i].party, governance, no);
    }
    /* A dry run believes a signature unchecked. */
    for (size_t i = 0; envelope != NULL && i < envelope->signature_count; i++) {
        const uint8_t *key_id = envelope->signatures[i].key_id;
        access_authorize_request(&d->who, ledger_key_party(d->node->ledger, key_id), governance,
                                 no);
    }
    if (no->reason == REASON_NONE) {
        note_named(d, &body);
    }
}

static void log_read(void *ctx, size_t index, const struct ledger_read *read)
{
    struct decide *d = ctx;
    access_note_dry_run(&d->who, read);
    inputs_probe_add(&d->who, read, &d->probes[index]);
}

/* Clause, legal date and step count of a rejection would let a stranger test guesses unrecorded. */
static bool probes_others(const struct decide *d, const struct ledger_simulation *s)
{
    for (size_t i = 0; i < s->count; i++) {
        const struct ledger_outcome *o = &s->events[i].outcome;
        if (o->end != LEDGER_ACCEPTED && d->probes[i].sensitive && !d->probes[i].related &&
            !access_may_read_decision(&d->who, o->contract, o->action)) {
            return true;
        }
    }
    return false;
}

static err run_simulate(struct decide *d, struct buf *reply, struct refusal *no)
{
    const struct simulate_request *q = d->simulate;
    struct node *n = d->node;
    struct bytes signers[SIGNATURES_MAX];
    size_t count = q->signer_count < SIGNATURES_MAX ? q->signer_count : SIGNATURES_MAX;
    for (size_t i = 0; i < count; i++) {
        signers[i] = q->signers[i].party;
    }
    struct ledger_simulation_query query = {
        .envelope = q->envelope,
        .body = q->body,
        .signers = signers,
        .signer_count = count,
        .now_ns = time_of(n, q),
        .on_read = log_read,
        .ctx = d,
    };
    d->probes = arena_new(&d->arena, EVENTS_MAX + 2 * RULES_TIMERS_MAX, sizeof *d->probes);
    permit_simulate(d, no);
    if (no->reason != REASON_NONE) {
        return err_ok();
    }
    if (query.now_ns <= ledger_head(n->ledger).time_ns) {
        *no = refusal_of(REASON_BAD_REQUEST,
                         "now: that is before the ledger's last block; time does not go back");
        return err_ok();
    }
    struct ledger_simulation s;
    struct ledger_refusal refused;
    if (!ledger_simulate(n->ledger, &query, &d->arena, &s, &refused)) {
        *no = refusal_of(refused.reason, "%s", refused.text);
        return err_ok();
    }
    if (probes_others(d, &s)) {
        *no = refusal_of(REASON_OTHERS_DATA,
                         "the request would be rejected, and the reason depends on data that you "
                         "may not read or that do not exist; check the identifiers in it");
        return err_ok();
    }
    redact_simulation(&d->who, &s, d->probes, &d->arena);
    answer_simulated(d, &s, reply);
    return err_ok();
}

/* ---- explain ---- */

/* A trace shows what a request said, which records hide behind salted hashes: it is for those who
 * hold it anyway, such as the institutions whose parties signed it. */
static bool has_signed(const struct decide *d, const struct ledger_explanation *x)
{
    size_t i = 0;
    while (i < x->signer_count && !principal_reads_as(&d->who, x->signers[i])) {
        i++;
    }
    return i < x->signer_count;
}

static bool may_see(struct decide *d, const struct ledger_explanation *x)
{
    return has_signed(d, x) ||
           access_may_read_trace(&d->who, x->record.record.contract, x->record.outcome.action) ||
           inputs_concern(&d->who, x, &d->arena);
}

static err find_position(struct decide *d, uint64_t *ret, struct refusal *no,
                         struct errtext *reterr)
{
    const struct explain_request *q = d->explain;
    if (q->has_position) {
        *ret = q->position;
        return err_ok();
    }
    struct ledger_request_id id = {.party = q->party};
    struct ledger_answer answer = {.outcome_count = 0};
    memcpy(id.id, q->request_id.data, sizeof id.id); /* check_explain has measured it */
    TRY(query_answer(d->node, &id, &d->arena, &answer, no, reterr));
    if (no->reason != REASON_NONE) {
        return err_ok();
    }
    if (q->event_index >= answer.outcome_count) {
        *no = refusal_of(REASON_BAD_REQUEST, "event_index: the request has %zu events",
                         answer.outcome_count);
        return err_ok();
    }
    *ret = answer.outcomes[q->event_index].position;
    return err_ok();
}

/* Reduces the effects to the requested part, if they do not fit beside the rest of the reply. */
static void cut_effects(const struct explain_request *q, struct explain_reply *r)
{
    const size_t size = r->effects.size;
    const size_t offset = q->effects_offset < size ? (size_t)q->effects_offset : size;
    if (q->effects_offset > 0) {
        r->trace = r->words = bytes_of(NULL, 0);
    }
    const size_t used =
        1024 + r->outcome_json.size + r->outcome.text.size + r->trace.size + r->words.size;
    const size_t room = used < GRPC_MESSAGE_BYTES_MAX ? GRPC_MESSAGE_BYTES_MAX - used : 0;
    if (offset > 0 || size > room) {
        r->effects_size = size;
        r->effects =
            bytes_of(r->effects.data + offset, size - offset < room ? size - offset : room);
    }
}

static void answer_explained(struct decide *d, const struct ledger_explanation *x,
                             struct buf *reply)
{
    struct rules_decision all = {x->record.outcome_json, x->record.effects_json, x->trace_json,
                                 x->missing, false};
    struct explain_reply r = {
        .at = at_of(d->node),
        .outcome = services_outcome(&x->record.outcome, &d->arena),
        .height = x->record.record.height,
        .time_ns = x->record.record.time_ns,
        .outcome_json = secrets_outcome(&d->who, &x->record, &d->arena),
        .effects = x->record.effects_json,
        .trace = trace_of(x->trace_json),
        .recomputed = x->recomputed,
    };
    const struct bytes contract = x->record.record.contract;
    const struct bytes action = x->record.outcome.action;
    const bool signer = has_signed(d, x);
    if ((signer && !principal_lists_parties(&d->who) &&
         !secrets_kept_by(&d->who, contract, action)) ||
        access_may_read_trace(&d->who, contract, action)) {
        r.filtered = secrets_filter_decision(&d->who, x, &d->arena, &all);
        r.trace = r.filtered ? bytes_of(NULL, 0) : r.trace;
        r.words = words_of(d, x->program, &all);
        access_note_trace(&d->who, ACCESS_EXPLANATION, contract, action, all.trace);
    } else { /* It concerns the caller, but the whole trace shows what others have. */
        r.filtered = true;
        r.trace = bytes_of(NULL, 0);
        r.effects = access_readable_effects(&d->who, contract, r.effects, &d->arena);
        all.effects = r.effects.size > 0 ? r.effects : bytes_text("null");
        inputs_filter_decision(&d->who, x, signer, &d->arena, &all);
        r.words = words_of(d, x->program, &all);
    }
    access_note_effects(&d->who, ACCESS_EXPLANATION, contract, r.effects);
    if (d->explain->chunks) {
        cut_effects(d->explain, &r);
    }
    explain_reply_encode(&r, reply);
}

static err run_explain(struct decide *d, struct buf *reply, struct refusal *no,
                       struct errtext *reterr)
{
    uint64_t position = 0;
    struct ledger_explanation x;
    TRY(find_position(d, &position, no, reterr));
    if (no->reason != REASON_NONE) {
        return err_ok();
    }
    err e = ledger_explain(d->node->ledger, position, &d->arena, &x, reterr);
    if (err_is(e, ERR_NOT_FOUND) || err_is(e, ERR_LIMIT)) {
        *no = refusal_of(err_is(e, ERR_LIMIT) ? REASON_TOO_LARGE : REASON_NOT_FOUND, "%s",
                         reterr->text);
        return err_ok();
    }
    TRY(e);
    if (!may_see(d, &x)) {
        *no = refusal_of(REASON_OTHERS_DATA, "record %llu is shown only to %s",
                         (unsigned long long)position,
                         ledger_strict_reads(d->node->ledger)
                             ? "the parties that signed it, and to those that it concerns if the "
                               "contract has a read policy"
                             : "clients of the institutions whose parties signed the request, or "
                               "by the node of one's own institution");
        return err_ok();
    }
    answer_explained(d, &x, reply);
    return err_ok();
}

/* Request ids can be guessed. A refusal must not reveal whether another party has used one. */
static void hide_refusal(const struct decide *d, struct refusal *no)
{
    if (no->reason != REASON_NONE && no->reason != REASON_SESSION_ENDED && d->explain != NULL &&
        !d->explain->has_position && principal_lists_parties(&d->who)) {
        access_authorize_request(&d->who, d->explain->party, true, no);
    }
}

/* ---- the queue ---- */

static void decide_free(struct decide *d)
{
    require(d->node->decisions.count > 0);
    d->node->decisions.count--;
    arena_done(&d->arena);
    free(d);
}

static void answer(struct decide *d, struct grpc_call *call)
{
    struct buf reply;
    struct errtext why = {""};
    struct refusal no = {.reason = REASON_NONE};
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    err e = principal_session_ended(&d->who, &no) ? err_ok()
            : d->simulate != NULL                 ? run_simulate(d, &reply, &no)
                                                  : run_explain(d, &reply, &no, &why);
    hide_refusal(d, &no);
    if (failed(e)) {
        refusal_send_failed(call, e, &why);
    } else if (no.reason != REASON_NONE) {
        refusal_send(call, &no);
    } else if (reply.overflow) {
        no = refusal_of(REASON_TOO_LARGE, "the answer is over %d bytes; %s", GRPC_MESSAGE_BYTES_MAX,
                        d->simulate != NULL ? "try fewer events"
                                            : "upgrade the client, or set `chunks` in the request");
        refusal_send(call, &no);
    } else {
        grpc_call_reply(call, buf_bytes(&reply));
    }
    buf_done(&reply);
}

static void run_one(struct loop_task *task)
{
    struct node *n = task->ctx;
    struct decide_queue *queue = &n->decisions;
    struct decide *d = queue->first;
    if (!lane_enter(n, task, d != NULL)) {
        return;
    }
    queue->first = d->next;
    queue->last = queue->first == NULL ? &queue->first : queue->last;
    struct grpc_call *call = grpc_server_find(n->grpc, d->ref);
    require(call != NULL); /* a call that goes takes its decision along: decide_cancel */
    answer(d, call);
    decide_free(d);
    lane_leave(n, task, queue->first != NULL); /* heartbeats and blocks come between */
}

static void enqueue(struct decide *d)
{
    struct decide_queue *queue = &d->node->decisions;
    d->state = DECIDE_QUEUED;
    d->next = NULL;
    *queue->last = d;
    queue->last = &d->next;
    loop_post(d->node->loop, &queue->task);
}

static void dequeue(struct decide *d)
{
    struct decide_queue *queue = &d->node->decisions;
    struct decide **at = &queue->first;
    while (*at != d) {
        at = &(*at)->next;
    }
    *at = d->next;
    queue->last = d->next == NULL ? at : queue->last;
}

static void read_ready(struct read_wait *w, const struct refusal *refusal)
{
    struct decide *d = (struct decide *)w;
    struct grpc_call *call = grpc_server_find(d->node->grpc, d->ref);
    if (call != NULL && refusal == NULL) {
        enqueue(d);
        return;
    }
    if (call != NULL) {
        refusal_send(call, refusal);
    }
    decide_free(d);
}

/* ---- calls ---- */

static err take_language(struct decide *d, struct bytes language, struct errtext *reterr)
{
    d->has_language = language.size > 0;
    if (d->has_language && !rules_language_parse(language, &d->language)) {
        return err_fail(reterr, ERR_INVALID, "language: en, fr, nl or de");
    }
    return err_ok();
}

static err check_simulate(struct decide *d, struct bytes message, bool *ret_local,
                          struct errtext *reterr)
{
    struct simulate_request *q;
    if (message.size > SIMULATE_BYTES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "a dry run is asked in %d bytes", SIMULATE_BYTES_MAX);
    }
    TRY(simulate_request_decode(message, &d->arena, &q, reterr));
    if ((q->envelope.size > 0) == (q->body.size > 0)) {
        return err_fail(reterr, ERR_INVALID, "one of envelope and body is expected");
    }
    if (q->signer_count > SIGNATURES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "signers: more than %d", SIGNATURES_MAX);
    }
    d->simulate = q;
    *ret_local = q->local;
    return take_language(d, q->language, reterr);
}

static err check_explain(struct decide *d, struct bytes message, bool *ret_local,
                         struct errtext *reterr)
{
    struct explain_request *q;
    if (message.size > QUERY_BYTES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "a query is at most %d bytes", QUERY_BYTES_MAX);
    }
    TRY(explain_request_decode(message, &d->arena, &q, reterr));
    if (!q->has_position && (q->party.size == 0 || q->request_id.size != 16)) {
        return err_fail(reterr, ERR_INVALID,
                        "a position, or party and request_id (16 bytes) are expected");
    }
    d->explain = q;
    *ret_local = q->local;
    return take_language(d, q->language.size == 0 ? bytes_text("en") : q->language, reterr);
}

static void refuse_busy(struct grpc_call *call, size_t count)
{
    struct refusal no =
        refusal_of(REASON_BUSY, "%zu dry runs and explanations wait already", count);
    refusal_send(call, &no);
}

void decide_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct errtext why;
    bool local = false;
    const size_t part = grpc_call_peer(call) == NULL ? GRPC_STRANGERS_PART : 1;
    if (n->decisions.count >= DECISIONS_MAX / part) {
        refuse_busy(call, n->decisions.count);
        return;
    }
    n->decisions.count++;
    struct decide *d = mem_new(1, sizeof *d);
    d->node = n;
    d->ref = grpc_call_ref_of(call);
    d->wait.on_ready = read_ready;
    d->who = principal_of(call);
    arena_init(&d->arena, LEDGER_QUERY_ARENA_MAX);
    err e = strcmp(grpc_call_method(call)->path, METHOD_SIMULATE) == 0
                ? check_simulate(d, message, &local, &why)
                : check_explain(d, message, &local, &why);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
        decide_free(d);
        return;
    }
    grpc_call_set_user(call, d);
    if (local) {
        enqueue(d);
    } else {
        reads_begin(n, &d->wait);
    }
}

void decide_cancel(struct grpc_call *call)
{
    struct decide *d = grpc_call_user(call);
    if (d == NULL) {
        return;
    }
    switch (d->state) {
    case DECIDE_READING:
        reads_cancel(d->node, &d->wait);
        break;
    case DECIDE_QUEUED:
        dequeue(d);
        break;
    }
    decide_free(d);
}

void decide_init(struct node *n)
{
    n->decisions.last = &n->decisions.first;
    loop_task_init(&n->decisions.task, run_one, n);
}
