/* Applying a block in slices.
 *
 *   begin > TIMERS > LOAD > EVENTS > LOAD ... > DONE > finish
 *                     |       ^
 *                     +-TRIAL-+    an atomic request is first evaluated as a whole and taken back
 *
 * From level 5 on, REQUEST_TIMERS follows each LOAD (ledger/apply/apply_timers.c).
 *
 * Nothing is visible before finish: rows, timers and balances lie in overlays, tables carry the
 * block's height, everything else is in the batch. */
#include "ledger/apply/apply.h"

#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/apply/control_block.h"
#include "ledger/state/govern.h"
#include "ledger/state/grace.h"
#include "ledger/state/outcome.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/state/timers.h"
#include "ledger/trust/trust_list.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

/* Rejection of the events of an atomic request in which another one did not succeed. Clause 0 is
 * the ledger's; 0.1 to 0.6 are the language's. */
#define CLAUSE_ATOMIC "0.7"

static err block_check(const struct ledger_block_facts *last, const struct block *block,
                       struct errtext *reterr)
{
    if (block->height != last->height + 1) {
        return err_fail(reterr, ERR_CONFLICT, "the log holds block %llu after block %llu",
                        (unsigned long long)block->height, (unsigned long long)last->height);
    }
    if (memcmp(block->previous, last->hash, sizeof(block->previous)) != 0) {
        return err_fail(reterr, ERR_CONFLICT, "block %llu does not name the block before it",
                        (unsigned long long)block->height);
    }
    if (block->time_ns <= last->time_ns) {
        return err_fail(reterr, ERR_CONFLICT, "block %llu is not later than the block before it",
                        (unsigned long long)block->height);
    }
    if (block->time_ns >= BLOCK_TIME_NS_MAX) {
        return err_fail(reterr, ERR_CONFLICT, "block %llu is stamped after the year 2199",
                        (unsigned long long)block->height);
    }
    return err_ok();
}

static struct ledger_block_facts facts_of(const struct ledger_head *head)
{
    struct ledger_block_facts facts = {.height = head->height, .time_ns = head->time_ns};
    memcpy(facts.hash, head->block_hash, sizeof(facts.hash));
    return facts;
}

err ledger_block_follows(const struct ledger_block_facts *last, struct bytes wire,
                         struct ledger_block_facts *ret, struct errtext *reterr)
{
    require(last != NULL);
    require(ret != NULL);
    struct arena a;
    struct block *block;
    arena_init(&a, BLOCK_ARENA_MAX + EVENTS_MAX * 32 + ARENA_SLACK);
    err e = block_decode(wire, &a, &block, reterr);
    if (!failed(e)) {
        e = block_check(last, block, reterr);
    }
    if (!failed(e)) {
        uint8_t(*hashes)[32] = arena_new(&a, block->envelope_count + 1, sizeof *hashes);
        for (uint32_t i = 0; i < block->envelope_count; i++) {
            envelope_request_hash(block->envelopes[i], hashes[i]);
        }
        ret->height = block->height;
        ret->time_ns = block->time_ns;
        block_hash(block, (const uint8_t(*)[32])hashes, ret->hash);
    }
    arena_done(&a);
    return e;
}

err ledger_apply_begin(struct ledger *l, const struct ledger_input *input, struct errtext *reterr)
{
    require(l != NULL);
    require(input != NULL);
    struct apply *ap = &l->apply;
    require(ap->phase == APPLY_IDLE);
    arena_reset(&ap->arena);
    struct block *block = NULL;
    TRY(input->stored ? block_decode_stored(input->block, &ap->arena, &block, reterr)
                      : block_decode(input->block, &ap->arena, &block, reterr));
    const struct ledger_block_facts last = facts_of(&l->head);
    TRY(block_check(&last, block, reterr));
    require(!ledger_outdated(l));
    if (block->is_control) {
        bool verified = input->verified != NULL && input->verified[0];
        arena_reset(&ap->envelope_arena);
        ap->day = ledger_day(l, block->height, block->time_ns);
        TRY(control_block_validate(l, block, verified, &ap->envelope_arena, reterr));
    }
    ap->input = *input;
    ap->block = block;
    ap->is_control = block->is_control;
    ap->hashes = arena_new(&ap->arena, block->envelope_count + 1, 32);
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        block_request_hash(block, i, ap->hashes[i]);
    }
    ap->head = l->head;
    ap->head.height = block->height;
    ap->head.time_ns = block->time_ns;
    ap->head.log_bytes += block_log_bytes(block);
    block_hash(block, (const uint8_t(*)[32])ap->hashes, ap->head.block_hash);
    ap->cost = (struct ledger_cost){0};
    arena_reset(&ap->requests_arena);
    ap->requests = (struct tree){.arena = &ap->requests_arena};
    ap->envelope = 0;
    ap->timer_queues = ledger_level(l) >= LEVEL_3;
    if (ap->timer_queues && !level_at_least(l, l->head.height, LEVEL_3)) {
        /* Not in the block that raises the level: older releases apply that one too. */
        timer_queues_build(l);
        grants_index(l);
        parties_index(&l->parties, l->batch);
    }
    apply_timers_begin(l);
    ap->noted_bytes = 0;
    ap->texts = 0;
    ap->day = ledger_day(l, block->height, block->time_ns);
    ap->result = (struct ledger_result){
        .applied = arena_new(&ap->arena, block->envelope_count + 1, sizeof(struct ledger_applied)),
        .applied_count = block->envelope_count,
        .position_first = l->head.position,
    };
    ap->phase = l->timer_next_ns <= block->time_ns ? APPLY_TIMERS : APPLY_LOAD;
    return err_ok();
}

/* Evaluates, and notes what was read for a later explanation. */
static void run_noted(struct ledger *l, const struct rules_program *program,
                      const struct rules_event *ev, const uint8_t *salt, struct rules_out *ret)
{
    if (!inputs_are_kept(program, ev->name)) {
        rules_apply(program, ev, &l->store, &l->apply.event_arena, ret);
        l->apply.noted = bytes_of(NULL, 0);
        return;
    }
    struct inputs_head head = {
        .timers_due = ev->timers_due,
        .timer = ev->timer,
        .moved = ev->moved,
        .timers_waiting = ev->timers_waiting,
        .at = ev->now,
        .legal = ev->legal,
        .args = ev->args,
    };
    memcpy(head.salt, salt, sizeof(head.salt));
    struct rules_store store;
    inputs_begin(&l->inputs, &head, &l->store, &store);
    rules_apply(program, ev, &store, &l->apply.event_arena, ret);
    const struct bytes noted = inputs_end(&l->inputs);
    const bool asked = ret->end == RULES_ACCEPTED ? !l->options.keep_traces : ret->missing.size > 0;
    l->apply.noted = asked ? noted : bytes_of(NULL, 0);
}

/* From level 2 on the ledger's own contract has a text, too: who takes part, behind the record. */
static void trust_list_name(struct ledger *l, struct recording *what)
{
    if (level_at_least(l, l->apply.head.height, LEVEL_2)) {
        trust_list_hash(l, what->text_hash);
    }
}

/* ---- timers ---- */

void apply_timer(struct ledger *l, const struct timer *timer, struct recording *ret_what,
                 struct rules_out *ret)
{
    struct apply *ap = &l->apply;
    ap->noted = bytes_of(NULL, 0);
    timer_dequeue(l, timer);
    bool known = false;
    const struct rules_program *program =
        contracts_pick(&l->contracts, timer->contract, timer->legal, ap->head.height, &known);
    struct rules_event ev = {
        .name = timer->event,
        .now = timer->at,
        .has_legal = true,
        .legal = timer->legal,
        .args = timer->args,
        .timer = true,
        .moved = timer->postponed,
        .omits_balance = level_at_least(l, ap->head.height, LEVEL_6),
        .timers_waiting = timers_waiting(&l->timers, timer->contract),
        .timers_max = capacity_timers(l, ap->head.height),
    };
    memcpy(ev.hash, timer->hash, sizeof(ev.hash));
    *ret_what = (struct recording){
        .kind = RECORD_TIMER,
        .schedule_position = timer->position,
        .index = timer->ordinal,
        .contract = timer->contract,
        .action = timer->event,
    };
    memcpy(ret_what->salt, timer->salt, sizeof(ret_what->salt));
    memcpy(ret_what->event_hash, timer->hash, sizeof(ret_what->event_hash));
    if (bytes_equal(timer->contract, bytes_text(GOVERNANCE_CONTRACT))) {
        govern_timer(l, timer, &ap->event_arena, ret);
        trust_list_name(l, ret_what);
        return;
    }
    if (program == NULL) {
        rules_refuse(&ev, "legal_date: no version in force", &ap->event_arena, ret);
    } else {
        memcpy(ret_what->text_hash, rules_program_facts(program)->text_hash, 32);
        run_noted(l, program, &ev, timer->salt, ret);
    }
    struct effects_of of = {timer->contract, ap->head.position, timer->salt, true};
    effects_apply(l, &of, ret);
    if (ret->end != RULES_ACCEPTED && level_at_least(l, ap->head.height, LEVEL_2)) {
        timers_refused_add(&l->timers, timer, ap->head.position, ev.timers_max);
    }
}

static void timer_fire(struct ledger *l, const struct timer *timer)
{
    struct recording what;
    struct rules_out out;
    struct ledger_outcome outcome;
    arena_reset(&l->apply.event_arena);
    apply_timer(l, timer, &what, &out);
    apply_timers_spend(l, &out);
    timer_growth_record(&l->timer_growth, timer, &out, l->apply.head.position);
    record_write(l, &what, &out, &outcome);
    l->apply.result.timers++;
}

static void step_timer(struct ledger *l)
{
    struct timer timer;
    if (!apply_timer_due(l, &timer)) {
        l->apply.phase = APPLY_LOAD;
        return;
    }
    timer_fire(l, &timer);
}

static void step_request_timer(struct ledger *l)
{
    struct apply *ap = &l->apply;
    struct timer timer;
    if (apply_request_timer(l, &timer)) {
        timer_fire(l, &timer);
        return;
    }
    ap->event = 0;
    ap->phase = APPLY_EVENTS;
    if (ap->request.envelope->body.atomic) {
        rows_mark(&l->rows);
        rows_mark(&l->timers);
        accounts_mark(&l->accounts);
        ap->phase = APPLY_TRIAL;
    }
}

/* ---- one event ---- */

static int32_t legal_of(const struct ledger *l, const struct event *event)
{
    return event->has_legal_date ? event->legal_date : l->apply.day;
}

static const struct rules_program *program_of(const struct ledger *l, const struct event *event,
                                              bool *ret_known)
{
    return contracts_pick(&l->contracts, event->contract, legal_of(l, event), l->apply.head.height,
                          ret_known);
}

/* Rules 11.3: an event that finds no program is a recorded rejection 0.1 with version 0. */
static void refuse_event(struct ledger *l, const struct rules_event *ev, const struct event *event,
                         bool known, struct rules_out *ret)
{
    struct arena *a = &l->apply.event_arena;
    const char *why = NULL;
    if (!known) {
        why = arena_printf(a, "contract: '%.*s' is not known", (int)event->contract.size,
                           (const char *)event->contract.data);
    } else if (!civil_day_valid(ev->legal)) {
        why = "legal_date: out of range";
    } else {
        char day[11];
        rules_day_print(ev->legal, day);
        why = arena_printf(a, "legal_date: no version in force on %s", day);
    }
    struct rules_event named = *ev;
    if (!civil_day_valid(named.legal)) {
        named.has_legal = false;
        named.legal = 0;
    }
    rules_refuse(&named, why, a, ret);
}

void apply_evaluate(struct ledger *l, uint32_t index, struct rules_out *ret)
{
    struct apply *ap = &l->apply;
    ap->noted = bytes_of(NULL, 0);
    const struct event *event = &ap->request.envelope->body.events[index];
    if (ap->request.governance) {
        govern_apply(l, &ap->request, event, &ap->event_arena, ret);
        return;
    }
    bool known = false;
    const struct rules_program *program = program_of(l, event, &known);
    struct rules_event ev = {
        .name = event->action,
        .signers = ap->request.signers,
        .signer_count = ap->request.signer_count,
        .now = rules_time_of_ns(ap->head.time_ns),
        .has_legal = true,
        .legal = legal_of(l, event),
        .args = event->args,
        .timers_due = apply_timers_delay(l, event->contract),
        .omits_balance = level_at_least(l, ap->head.height, LEVEL_6),
    };
    if (program == NULL || !civil_day_valid(ev.legal)) {
        refuse_event(l, &ev, event, known, ret);
        return;
    }
    if (rules_program_facts(program)->schedules) {
        ev.timers_waiting = timers_waiting(&l->timers, event->contract);
        ev.timers_max = capacity_timers(l, ap->head.height);
    }
    const struct brake_status brake = ledger_brake(l, event->contract);
    grace_choose_time(&brake, program, &l->store, &ev);
    run_noted(l, program, &ev, ap->request.envelope->body.salt, ret);
}

void apply_effects(struct ledger *l, uint32_t index, const struct rules_out *out)
{
    const struct body *body = &l->apply.request.envelope->body;
    uint8_t salt[32] = {0};
    if (out->schedule_count > 0) {
        timer_salt_of(l, l->apply.head.height, body->salt, salt);
    }
    struct effects_of of = {body->events[index].contract, l->apply.head.position, salt, false};
    effects_apply(l, &of, out);
}

void apply_names(struct ledger *l, const struct rules_program *program, struct bytes action,
                 const struct rules_out *out)
{
    const struct rules_event_facts *event = rules_program_event_find(program, action);
    const struct party *who = parties_find(&l->parties, l->apply.request.envelope->body.on_behalf);
    const uint32_t level = ledger_level(l);
    if (level < LEVEL_2 || who == NULL) {
        return;
    }
    if (!event->anyone ||
        (level >= LEVEL_3 && rules_declares_party(program, bytes_text(who->name)))) {
        names_reserve_written(l, program, out, who->institution);
    }
}

static void event_record(struct ledger *l, uint32_t index, const struct rules_out *out)
{
    struct apply *ap = &l->apply;
    const struct body *body = &ap->request.envelope->body;
    const struct event *event = &body->events[index];
    struct recording what = {
        .kind = ap->request.governance ? RECORD_GOVERNANCE : RECORD_EVENT,
        .index = index,
        .contract = event->contract,
        .action = event->action,
    };
    memcpy(what.request_hash, ap->request.hash, sizeof(what.request_hash));
    memcpy(what.salt, body->salt, sizeof(what.salt));
    event_hash(ap->request.hash, index, what.event_hash);
    bool known = false;
    const struct rules_program *program =
        ap->request.governance ? NULL : program_of(l, event, &known);
    if (program != NULL && out->version != 0) {
        memcpy(what.text_hash, rules_program_facts(program)->text_hash, sizeof(what.text_hash));
    }
    if (ap->request.governance) {
        trust_list_name(l, &what);
    }
    record_write(l, &what, out, &ap->result.applied[ap->envelope].answer.outcomes[index]);
    if (program != NULL && out->end == RULES_ACCEPTED) {
        apply_names(l, program, event->action, out);
    }
}

/* ---- one request ---- */

static bool entry_find(struct ledger *l, const struct request *request, struct request_entry *ret,
                       bool *ret_finished)
{
    const struct body *body = &request->envelope->body;
    request_entry_key(body->on_behalf, body->request_id, &l->key);
    const struct bytes *here = tree_get(&l->apply.requests, buf_bytes(&l->key));
    *ret_finished = here == NULL;
    if (here != NULL) {
        err e = request_entry_decode(*here, ret);
        require(!failed(e));
        return true;
    }
    struct ledger_request_id id = {.party = body->on_behalf};
    memcpy(id.id, body->request_id, sizeof(id.id));
    struct errtext why = {{0}};
    err e = request_entry_load(l, &id, ret, &why);
    if (failed(e) && !err_is(e, ERR_NOT_FOUND)) {
        die("state database: %s", why.text);
    }
    return !failed(e);
}

/* Decides whether the request is recorded, and if not why; admission's checks on the state before
 * the block, the signatures, and room in the block. */
static enum reason request_judge(struct ledger *l, struct ledger_applied *applied,
                                 struct ledger_refusal *refusal)
{
    struct apply *ap = &l->apply;
    struct request *request = &ap->request;
    struct request_input input = {ap->block->envelopes[ap->envelope], ap->head.height,
                                  ap->head.time_ns, ap->hashes[ap->envelope]};
    enum reason reason = request_decode(l, &input, &ap->envelope_arena, request, refusal);
    if (reason != REASON_NONE) {
        return reason;
    }
    struct request_entry entry = {0};
    bool finished = false;
    bool answered = entry_find(l, request, &entry, &finished);
    if (answered && request_entry_matches(&entry, request->hash)) {
        struct errtext why = {{0}};
        /* Whoever sends a large answer's request many times gets it from a query. */
        bool room = ap->arena.used < RULES_APPLY_ARENA_MAX / 4;
        err e = finished && room ? answer_load(l, &entry, &ap->arena, &applied->answer, &why)
                                 : err_ok();
        if (failed(e) && !err_is(e, ERR_LIMIT) && !err_is(e, ERR_PRUNED)) {
            die("state database: %s", why.text);
        }
        return REASON_DUPLICATE;
    }
    reason = request_check(l, &input, request, refusal);
    bool keys_found = request->signer_count == request->envelope->signature_count;
    bool verified =
        keys_found && ((ap->input.verified != NULL && ap->input.verified[ap->envelope]) ||
                       request_verify(l, request));
    if (keys_found && !verified) {
        /* Before any other reason is listed under the request's id: a forged copy must not be able
         * to say something about it. */
        return REASON_BAD_SIGNATURE;
    }
    if (reason != REASON_NONE) {
        return reason;
    }
    if (answered) {
        return REASON_REQUEST_ID_REUSED;
    }
    return ledger_cost_add(l, &ap->cost, &request->cost) ? REASON_NONE : REASON_BLOCK_FULL;
}

/* Reasons that the signed request itself earned are also found under its id; those of a copy that
 * nobody is known to have signed are listed with the block alone. */
static bool listed_by_id(enum reason reason)
{
    return reason == REASON_EXPIRED || reason == REASON_KEY_REVOKED ||
           reason == REASON_TOO_COSTLY || reason == REASON_BLOCK_FULL || reason == REASON_PAUSED;
}

static void request_void(struct ledger *l, struct ledger_applied *applied, enum reason reason)
{
    struct apply *ap = &l->apply;
    applied->reason = reason;
    applied->unsigned_copy =
        !listed_by_id(reason) && reason != REASON_REQUEST_ID_REUSED && reason != REASON_DUPLICATE;
    ap->result.voids++;
    struct void_entry entry = {
        .height = ap->head.height,
        .index = ap->envelope,
        .reason = reason,
        .request_hash = ap->hashes[ap->envelope],
        .envelope = ap->request.envelope,
        .by_id = listed_by_id(reason),
    };
    void_put(l, &entry);
    ap->envelope++;
}

static void step_load(struct ledger *l)
{
    struct apply *ap = &l->apply;
    if (ap->envelope == ap->block->envelope_count) {
        ap->phase = APPLY_DONE;
        return;
    }
    arena_reset(&ap->envelope_arena);
    struct ledger_applied *applied = &ap->result.applied[ap->envelope];
    struct ledger_refusal refusal;
    const bool erased = block_is_stub(ap->block, ap->envelope);
    enum reason reason = erased ? apply_stub_load(l) : request_judge(l, applied, &refusal);
    memcpy(applied->request_hash, ap->hashes[ap->envelope], sizeof(applied->request_hash));
    if (ap->request.envelope != NULL) {
        const struct body *body = &ap->request.envelope->body;
        applied->on_behalf = arena_copy(&ap->arena, body->on_behalf);
        memcpy(applied->request_id, body->request_id, sizeof(applied->request_id));
    }
    if (reason != REASON_NONE) {
        request_void(l, applied, reason);
        return;
    }
    const struct body *body = &ap->request.envelope->body;
    applied->answer = (struct ledger_answer){
        .height = ap->head.height,
        .time_ns = ap->head.time_ns,
        .outcomes = arena_new(&ap->arena, body->event_count, sizeof(struct ledger_outcome)),
        .outcome_count = body->event_count,
    };
    memcpy(applied->answer.request_hash, ap->request.hash, 32);
    ap->event = 0;
    ap->failure.is = false;
    ap->timers_fired = 0;
    ap->phase = APPLY_REQUEST_TIMERS;
    step_request_timer(l);
}

static void failure_keep(struct apply *ap, uint32_t index, const struct rules_out *out)
{
    struct arena *a = &ap->envelope_arena;
    ap->failure.is = true;
    ap->failure.index = index;
    ap->failure.out = *out;
    ap->failure.out.clause = arena_copy(a, out->clause);
    ap->failure.out.why = arena_copy(a, out->why);
    ap->failure.out.outcome = arena_copy(a, out->outcome);
    ap->failure.out.effects = arena_copy(a, out->effects);
    ap->failure.out.trace = arena_copy(a, out->trace);
    ap->failure.out.missing = bytes_of(NULL, 0); /* no record has it */
    ap->failure.noted = ap->noted;
    ap->noted = bytes_of(NULL, 0);
}

static void step_trial(struct ledger *l)
{
    struct apply *ap = &l->apply;
    struct rules_out out;
    arena_reset(&ap->event_arena);
    apply_evaluate(l, ap->event, &out);
    if (out.end == RULES_ACCEPTED) {
        apply_effects(l, ap->event, &out);
        ap->event++;
    } else {
        failure_keep(ap, ap->event, &out);
    }
    if (!ap->failure.is && ap->event < ap->request.envelope->body.event_count) {
        return;
    }
    rows_rollback(&l->rows);
    rows_rollback(&l->timers);
    accounts_rollback(&l->accounts);
    ap->event = 0;
    ap->phase = APPLY_EVENTS;
}

/* What stands in the record of an event whose atomic request failed at another one. */
static void failed_with(struct ledger *l, uint32_t index, struct rules_out *ret)
{
    struct apply *ap = &l->apply;
    const struct event *event = &ap->request.envelope->body.events[index];
    bool known = false;
    const struct rules_program *program = program_of(l, event, &known);
    const struct rules_out *cause = &ap->failure.out;
    const char *why =
        arena_printf(&ap->event_arena, "event %u of this atomic request was not accepted (%s %.*s)",
                     ap->failure.index, cause->end == RULES_FAULT ? "fault in clause" : "clause",
                     (int)cause->clause.size, (const char *)cause->clause.data);
    struct outcome_form form = {
        .event = event->action,
        .version = program == NULL ? 0 : rules_program_facts(program)->version,
        .now_ns = ap->head.time_ns,
        .clause = CLAUSE_ATOMIC,
        .why = bytes_text(why),
    };
    outcome_make(&form, &ap->event_arena, ret);
}

static void request_end(struct ledger *l)
{
    struct apply *ap = &l->apply;
    struct ledger_applied *applied = &ap->result.applied[ap->envelope];
    const struct body *body = &ap->request.envelope->body;
    memcpy(applied->answer.digest, ap->head.digest, sizeof(ap->head.digest));
    struct request_entry entry = {
        .height = ap->head.height,
        .position = applied->answer.outcomes[0].position,
        .count = body->event_count,
    };
    memcpy(entry.hash, ap->request.hash, sizeof(entry.hash));
    request_entry_key(body->on_behalf, body->request_id, &l->key);
    request_entry_put(&entry, &l->value);
    struct bytes *kept =
        tree_add(&ap->requests, buf_bytes(&l->key), sizeof(struct bytes), true)->value;
    *kept = arena_copy(&ap->requests_arena, buf_bytes(&l->value));
    ap->envelope++;
    ap->phase = APPLY_LOAD;
}

static void event_decide(struct ledger *l)
{
    struct apply *ap = &l->apply;
    const struct body *body = &ap->request.envelope->body;
    struct rules_out out;
    arena_reset(&ap->event_arena);
    if (!ap->failure.is) {
        apply_evaluate(l, ap->event, &out);
        require(!body->atomic || out.end == RULES_ACCEPTED);
        apply_effects(l, ap->event, &out);
    } else if (ap->event == ap->failure.index) {
        out = ap->failure.out;
        ap->noted = ap->failure.noted;
    } else {
        failed_with(l, ap->event, &out);
    }
    event_record(l, ap->event, &out);
}

static void step_event(struct ledger *l)
{
    struct apply *ap = &l->apply;
    (ap->request.stub != NULL ? apply_stub_event : event_decide)(l);
    ap->event++;
    if (ap->event == ap->request.envelope->body.event_count) {
        request_end(l);
    }
}

bool ledger_apply_step(struct ledger *l, uint32_t event_budget)
{
    require(l != NULL);
    require(l->apply.phase != APPLY_IDLE);
    for (uint32_t spent = 0; spent == 0 || spent < event_budget; spent++) {
        switch (l->apply.phase) {
        case APPLY_IDLE:
            require(false);
            break;
        case APPLY_TIMERS:
            step_timer(l);
            break;
        case APPLY_LOAD:
            step_load(l);
            break;
        case APPLY_REQUEST_TIMERS:
            step_request_timer(l);
            break;
        case APPLY_TRIAL:
            step_trial(l);
            break;
        case APPLY_EVENTS:
            step_event(l);
            break;
        case APPLY_DONE:
            return true;
        }
    }
    return l->apply.phase == APPLY_DONE;
}
