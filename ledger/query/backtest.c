#include "ledger/query/backtest.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/grace.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/stub.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"
#include "rules/model/civil.h"
#include "rules/tools/memory.h"

enum { BLOCKS_PASSED = 64 }; /* in one step, if they say nothing of the contract */

struct ledger_backtest {
    struct rules_registry *registry;
    struct rules_program *program; /* the new text */
    char contract[NAME_BYTES_MAX + 1];
    int32_t from, until; /* the legal days that the new text evaluates */
    struct backtest_loss loss;
    struct memory state;
    size_t row_bytes, bytes_max;
    uint64_t results;
    struct arena event_arena;
    /* The block being replayed, and the request in it. */
    uint64_t height;
    struct arena block_arena, request_arena;
    struct block *block; /* NULL: the next one is due */
    struct ledger_voids voids;
    struct brake_status brake;
    uint32_t timers_fired;
    bool timers_due;
    uint32_t next_envelope, next_event;
    struct envelope *request; /* NULL: the next one is due */
    struct bytes signers[SIGNATURES_MAX];
    size_t signer_count;
    /* The changes of an atomic request's events, so that they can be undone. */
    struct arena undo_arena;
    struct preview_undo *undo; /* the last change */
};

/* A row as it was, a posting, or a timer, which begins to wait when the whole request holds. */
struct preview_undo {
    struct preview_undo *before;
    struct bytes key, row;
    bool there;
    struct bytes debit, credit; /* of a posting */
    int64_t quanta;
    struct rules_schedule timer; /* without event: it is none */
    uint64_t index;
};

/* ---- opening ---- */

bool backtest_month(struct bytes text, int32_t *ret_from, int32_t *ret_until)
{
    char first[40];
    char next[40];
    if (text.size != 7 || text.data[4] != '-') {
        return false;
    }
    (void)snprintf(first, sizeof(first), "%.7s-01", (const char *)text.data);
    if (civil_day_parse(bytes_text(first), ret_from) != NUM_OK) {
        return false;
    }
    const int year =
        1000 * (first[0] - '0') + 100 * (first[1] - '0') + 10 * (first[2] - '0') + (first[3] - '0');
    const int month = 10 * (first[5] - '0') + (first[6] - '0');
    (void)snprintf(next, sizeof(next), "%04d-%02d-01", month == 12 ? year + 1 : year,
                   month == 12 ? 1 : month + 1);
    return civil_day_parse(bytes_text(next), ret_until) == NUM_OK;
}

/* Its own registry: the node may go on from another state while this is under way. */
static err compile(struct ledger_backtest *p, const struct ledger *l, struct bytes text,
                   struct errtext *reterr)
{
    struct rules_diag diag;
    const struct bytes lines = ledger_measures_text(l, next_height(l), &p->block_arena);
    TRY(rules_registry_parse(lines, &p->registry, reterr));
    const struct rules_env env = {p->registry, sha256,
                                  level_of_language(&l->levels, next_height(l))};
    if (failed(rules_compile(&env, text, &p->program, &diag))) {
        return err_fail(reterr, ERR_INVALID, "%u:%u: %s", diag.line, diag.column, diag.message);
    }
    return err_ok();
}

/* Where the contract's history begins. */
static err begin(struct ledger_backtest *p, const struct ledger *l, struct errtext *reterr)
{
    const struct rules_facts *facts = rules_program_facts(p->program);
    bool known = false;
    for (size_t i = 0; i < facts->table_count; i++) {
        const struct bytes owner = rules_program_table(p->program, i)->owner;
        if (owner.size > 0 && !bytes_equal(owner, facts->contract)) {
            return err_fail(reterr, ERR_INVALID,
                            "the contract reads tables of %.*s: it cannot be tried alone",
                            (int)owner.size, (const char *)owner.data);
        }
    }
    for (size_t i = 0; i < l->contracts.count && !known; i++) { /* the first version is first */
        known = bytes_equal(l->contracts.list[i].is.name, facts->contract);
        p->height = l->contracts.list[i].is.height;
    }
    memcpy(p->contract, facts->contract.data, facts->contract.size);
    rules_program_predate(p->program, p->from);
    return known ? err_ok()
                 : err_fail(reterr, ERR_INVALID, "a new contract has no month to be tried on");
}

err ledger_backtest_new(const struct ledger *l, const struct ledger_backtest_query *query,
                        struct ledger_backtest **ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct ledger_backtest *p = mem_new(1, sizeof(*p));
    const size_t share = l->options.accounts_bytes; /* of a node that has little memory */
    p->bytes_max = share != 0 && share < BACKTEST_BYTES_MAX ? share : BACKTEST_BYTES_MAX;
    memory_init(&p->state);
    arena_init(&p->event_arena, RULES_APPLY_ARENA_MAX);
    arena_init(&p->block_arena,
               BLOCK_ARENA_MAX + (size_t)EVENTS_MAX * 64 + ARENA_SLACK + STORED_BLOCK_BYTES_MAX);
    arena_init(&p->request_arena, ENVELOPE_ARENA_MAX + ARENA_SLACK);
    arena_init(&p->undo_arena, OVERLAY_BYTES_MAX);
    err e = err_ok();
    if (!backtest_month(query->month, &p->from, &p->until) ||
        p->until > ledger_day(l, next_height(l), l->head.time_ns)) {
        e = err_fail(reterr, ERR_INVALID, "month: one that is over is expected, as 2026-07");
    } else if (!backtest_loss_parse(query->loss, &p->loss)) {
        e = err_fail(reterr, ERR_INVALID, "loss: a sum is expected, as 5.00 EUR");
    } else {
        e = compile(p, l, query->text, reterr);
    }
    if (!failed(e)) {
        e = begin(p, l, reterr);
    }
    if (failed(e)) {
        ledger_backtest_free(p);
        return e;
    }
    *ret = p;
    return err_ok();
}

struct bytes ledger_backtest_contract(const struct ledger_backtest *p)
{
    return bytes_text(p->contract);
}

void ledger_backtest_free(struct ledger_backtest *p)
{
    if (p == NULL) {
        return;
    }
    memory_done(&p->state);
    arena_done(&p->event_arena);
    arena_done(&p->block_arena);
    arena_done(&p->request_arena);
    arena_done(&p->undo_arena);
    rules_program_free(p->program);
    rules_registry_free(p->registry);
    free(p);
}

/* ---- taking back ---- */

static struct preview_undo *undo_add(struct ledger_backtest *p)
{
    struct preview_undo *u = arena_new(&p->undo_arena, 1, sizeof(*u));
    u->before = p->undo;
    p->undo = u;
    return u;
}

static void undo_note(struct ledger_backtest *p, const struct rules_out *out)
{
    for (size_t i = 0; i < out->row_count; i++) {
        struct preview_undo *u = undo_add(p);
        struct bytes old;
        u->key = arena_copy(&p->undo_arena, out->rows[i].key);
        u->there = p->state.store.get(p->state.store.ctx, out->rows[i].key, &old);
        u->row = u->there ? arena_copy(&p->undo_arena, old) : bytes_of(NULL, 0);
    }
    for (size_t i = 0; i < out->posting_count; i++) {
        struct preview_undo *u = undo_add(p);
        u->debit = arena_copy(&p->undo_arena, out->postings[i].debit);
        u->credit = arena_copy(&p->undo_arena, out->postings[i].credit);
        u->quanta = out->postings[i].quanta;
    }
    for (size_t i = 0; i < out->schedule_count; i++) {
        struct preview_undo *u = undo_add(p);
        u->timer = out->schedules[i];
        u->timer.event = arena_copy(&p->undo_arena, out->schedules[i].event);
        u->timer.args = arena_copy(&p->undo_arena, out->schedules[i].args);
        u->index = p->results + 1;
    }
}

static void timers_begin(struct ledger_backtest *p)
{
    for (const struct preview_undo *u = p->undo; u != NULL; u = u->before) {
        if (u->timer.event.size > 0) {
            const struct rules_out out = {
                .end = RULES_ACCEPTED, .schedules = &u->timer, .schedule_count = 1};
            memory_apply(&p->state, &out, u->index);
        }
    }
}

static void undo_all(struct ledger_backtest *p)
{
    for (const struct preview_undo *u = p->undo; u != NULL; u = u->before) {
        struct bytes now;
        if (u->timer.event.size > 0) {
            continue;
        }
        if (u->debit.size > 0) {
            bool fits = memory_add(&p->state, u->debit, u->quanta) &&
                        memory_add(&p->state, u->credit, -u->quanta);
            require(fits);
        } else if (u->there) {
            memory_put(&p->state, u->key, u->row);
        } else if (p->state.store.get(p->state.store.ctx, u->key, &now)) {
            memory_remove(&p->state, u->key);
        }
    }
}

/* ---- judging ---- */

static void count_rows(struct ledger_backtest *p, const struct rules_out *out)
{
    for (size_t i = 0; i < out->row_count; i++) {
        const struct rules_row_change *c = &out->rows[i];
        struct bytes old;
        if (p->state.store.get(p->state.store.ctx, c->key, &old)) {
            p->row_bytes -= old.size;
        }
        p->row_bytes += c->row.size;
    }
}

/* Whether it is accepted; then its effects are in the state. */
static bool judge(struct ledger_backtest *p, const struct ledger *l, const struct rules_event *ev,
                  bool atomic, struct rules_out *ret)
{
    bool known = false;
    const bool tried = ev->legal >= p->from && ev->legal < p->until;
    const struct rules_program *program =
        tried
            ? p->program
            : contracts_pick(&l->contracts, bytes_text(p->contract), ev->legal, p->height, &known);
    arena_reset(&p->event_arena);
    if (program == NULL || !civil_day_valid(ev->legal)) {
        return false;
    }
    struct rules_event timed = *ev;
    if (!ev->timer) {
        grace_choose_time(&p->brake, program, &p->state.store, &timed);
    }
    rules_apply(program, &timed, &p->state.store, &p->event_arena, ret);
    if (ret->end != RULES_ACCEPTED) {
        return false;
    }
    if (atomic) {
        undo_note(p, ret);
        ret->schedule_count = 0;
    }
    count_rows(p, ret);
    memory_apply(&p->state, ret, ++p->results);
    return true;
}

/* As a block does: those that are due come first, at most RULES_TIMERS_MAX. False: all have. */
static bool fire_timer(struct ledger_backtest *p, const struct ledger *l)
{
    const struct rules_time now = rules_time_of_ns(p->block->time_ns);
    if (p->brake.stopped_ns != 0) {
        return false;
    }
    struct memory_timer *t =
        p->timers_fired < RULES_TIMERS_MAX ? memory_fire(&p->state, now) : NULL;
    if (t == NULL) {
        p->timers_due = memory_due(&p->state, now);
        return false;
    }
    struct rules_out out;
    const struct rules_event ev = {
        .name = t->event,
        .now = t->at,
        .has_legal = true,
        .legal = t->legal,
        .args = t->args,
        .timer = true,
        .moved = t->postponed,
        .timers_waiting = p->state.waiting,
        .timers_max = capacity_timers(l, p->height),
    };
    t->refused = judge(p, l, &ev, false, &out) ? 0 : p->height;
    p->timers_fired++;
    return true;
}

static err judge_event(struct ledger_backtest *p, const struct ledger *l, struct errtext *reterr)
{
    const struct body *body = &p->request->body;
    const struct event *event = &body->events[p->next_event++];
    const bool atomic = body->atomic && body->event_count > 1;
    struct rules_out out;
    const struct rules_event ev = {
        .name = event->action,
        .signers = p->signers,
        .signer_count = p->signer_count,
        .now = rules_time_of_ns(p->block->time_ns),
        .has_legal = true,
        .legal =
            event->has_legal_date ? event->legal_date : ledger_day(l, p->height, p->block->time_ns),
        .args = event->args,
        .timers_due = p->timers_due,
        .timers_waiting = p->state.waiting,
        .timers_max = capacity_timers(l, p->height),
    };
    const bool ours = bytes_equal(event->contract, bytes_text(p->contract));
    if (!ours && atomic) {
        return err_fail(reterr, ERR_INVALID,
                        "block %llu has a request that this contract and %.*s share: it cannot be "
                        "tried alone",
                        (unsigned long long)p->height, (int)event->contract.size,
                        (const char *)event->contract.data);
    }
    const bool accepted = !ours || judge(p, l, &ev, atomic, &out);
    if (atomic && !accepted) {
        undo_all(p);
        p->next_event = body->event_count;
    } else if (atomic && p->next_event == body->event_count) {
        timers_begin(p);
    }
    if (p->block->time_ns < p->brake.grace_end_ns) {
        memory_postpone(&p->state, ev.now.seconds, rules_time_of_ns(p->brake.grace_end_ns).seconds);
    }
    if (p->next_event == body->event_count) {
        p->request = NULL;
    }
    return p->row_bytes + p->state.arena.used <= p->bytes_max
               ? err_ok()
               : err_fail(reterr, ERR_LIMIT,
                          "the contract's history is too long for a trial: over "
                          "%d MiB of rows",
                          (int)(p->bytes_max >> 20));
}

/* ---- blocks and requests ---- */

static bool says_something(const struct ledger_backtest *p, const struct envelope *e)
{
    for (uint32_t i = 0; i < e->body.event_count; i++) {
        if (bytes_equal(e->body.events[i].contract, bytes_text(p->contract))) {
            return true;
        }
    }
    return false;
}

static bool was_void(const struct ledger_backtest *p, uint32_t index)
{
    for (size_t i = 0; i < p->voids.count; i++) {
        if (p->voids.voids[i].index == index) {
            return true;
        }
    }
    return false;
}

/* An erased request cannot be evaluated again, so its recorded effects are used. */
static void stub_take(struct ledger_backtest *p, const struct ledger *l, struct bytes wire)
{
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const struct stub *stub = stub_decode(wire, &a);
    for (uint32_t i = 0; stub != NULL && i < stub->envelope.body.event_count; i++) {
        const struct ledger_record *r = &stub->records[i].is;
        struct rules_out out;
        arena_reset(&p->event_arena);
        if (bytes_equal(r->record.contract, bytes_text(p->contract)) &&
            stub_adopt(l, r, &p->state.store, &p->event_arena, &out) && out.end == RULES_ACCEPTED) {
            count_rows(p, &out);
            memory_apply(&p->state, &out, ++p->results);
        }
    }
    arena_done(&a);
}

/* The record of the refusal that an accepted timer_retry names. */
static bool refusal_load(const struct ledger *l, const struct event *retry, struct buf *value,
                         struct ledger_record *ret)
{
    struct errtext why;
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (!failed(rules_args_next(retry->args, &at, &arg, &more)) && more) {
        if (bytes_equal(arg.name, bytes_text("position"))) {
            return !failed(stored_record(l->kv, (uint64_t)arg.number, value, ret, &why));
        }
    }
    return false;
}

/* What was fired again on the ledger is here, too, if it was refused here in the same block. */
static void retries_take(struct ledger_backtest *p, const struct ledger *l, const struct body *body)
{
    struct errtext why;
    struct ledger_request_id id = {.party = body->on_behalf};
    struct request_entry entry;
    struct ledger_record r;
    struct buf value;
    memcpy(id.id, body->request_id, sizeof(id.id));
    buf_init(&value, ROW_BYTES_MAX);
    for (uint32_t i = 0; i < body->event_count; i++) {
        const struct event *event = &body->events[i];
        if (bytes_equal(event->contract, bytes_text(GOVERNANCE_CONTRACT)) &&
            bytes_equal(event->action, bytes_text("timer_retry")) &&
            !failed(request_entry_load(l, &id, &entry, &why)) &&
            !failed(stored_record(l->kv, entry.position + i, &value, &r, &why)) &&
            r.outcome.end == LEDGER_ACCEPTED && refusal_load(l, event, &value, &r) &&
            bytes_equal(r.record.contract, bytes_text(p->contract))) {
            (void)memory_retry(&p->state, r.record.height, r.outcome.action, r.record.index);
        }
    }
    buf_done(&value);
}

/* The next request of the block that was recorded and concerns the contract; else the block
 * ends. */
static void request_find(struct ledger_backtest *p, const struct ledger *l)
{
    struct errtext why;
    while (p->next_envelope < p->block->envelope_count) {
        const uint32_t index = p->next_envelope++;
        struct envelope *e = NULL;
        arena_reset(&p->request_arena);
        if (block_is_stub(p->block, index)) {
            stub_take(p, l, p->block->envelopes[index]);
            continue;
        }
        if (was_void(p, index) ||
            failed(envelope_decode(p->block->envelopes[index], &p->request_arena, &e, &why))) {
            continue;
        }
        if (!says_something(p, e)) {
            retries_take(p, l, &e->body);
            continue;
        }
        p->signer_count = 0;
        for (uint32_t i = 0; i < e->signature_count; i++) {
            const struct ledger_key *key = NULL;
            const struct party *party =
                parties_find_key(&l->parties, e->signatures[i].key_id, &key);
            if (party != NULL) { /* the ledger may be another one at the next step */
                p->signers[p->signer_count++] =
                    arena_copy(&p->request_arena, bytes_text(party->name));
            }
        }
        arena_reset(&p->undo_arena);
        p->undo = NULL;
        p->next_event = 0;
        p->request = e;
        return;
    }
    p->block = NULL;
}

/* Does at once what the sweeps that the last block started have done to the ledger's timers. */
static void follow_brakes(struct ledger_backtest *p, const struct ledger *l)
{
    size_t count = 0;
    const struct brake *list = brakes_of(&l->brakes, bytes_text(p->contract), &count);
    for (size_t i = 0; i < count; i++) {
        if (list[i].height == p->height && list[i].kind == BRAKE_CANCEL) {
            memory_cancel(&p->state, bytes_text(list[i].event));
        } else if (list[i].height == p->height && list[i].grace_end_ns > 0) {
            const int64_t end = rules_time_of_ns(list[i].grace_end_ns).seconds;
            memory_postpone(&p->state, end, end);
        }
    }
    p->brake = brakes_status(&l->brakes, bytes_text(p->contract), p->height + 1);
}

static err block_load(struct ledger_backtest *p, const struct ledger *l, struct errtext *reterr)
{
    struct buf wire;
    arena_reset(&p->block_arena);
    buf_init(&wire, STORED_BLOCK_BYTES_MAX);
    err e = ledger_query_block(l, p->height + 1, &wire, reterr);
    if (!failed(e)) {
        e = block_decode_stored(arena_copy(&p->block_arena, buf_bytes(&wire)), &p->block_arena,
                                &p->block, reterr);
    }
    buf_done(&wire);
    TRY(e);
    follow_brakes(p, l);
    p->height++;
    p->next_envelope = 0;
    p->timers_fired = 0;
    return ledger_query_voids(l, p->height, &p->block_arena, &p->voids, reterr);
}

err ledger_backtest_step(struct ledger_backtest *p, const struct ledger *l, bool *ret_more,
                         struct errtext *reterr)
{
    require(p != NULL);
    require(l != NULL);
    *ret_more = true;
    if (p->request != NULL) {
        return judge_event(p, l, reterr);
    }
    for (size_t passed = 0; passed < BLOCKS_PASSED && p->request == NULL; passed++) {
        if (p->block == NULL && p->height >= l->head.height) {
            *ret_more = false;
            return err_ok();
        }
        if (p->block == NULL) {
            TRY(block_load(p, l, reterr));
        }
        if (p->next_envelope == 0 && fire_timer(p, l)) {
            return err_ok();
        }
        request_find(p, l);
    }
    return err_ok();
}

/* ---- telling ---- */

/* Accounts that the ledger has, and this state has not, stand at zero. */
static err accounts_complete(struct ledger_backtest *p, const struct ledger *l,
                             struct errtext *reterr)
{
    struct buf prefix;
    struct bytes key;
    struct bytes value;
    buf_init(&prefix, NAME_BYTES_MAX + 1);
    buf_put_text(&prefix, p->contract);
    buf_put_u8(&prefix, 0);
    struct kv_iter *it = range_open(l->kv, FAMILY_ACCOUNTS, buf_bytes(&prefix), bytes_of(NULL, 0));
    buf_done(&prefix);
    while (kv_iter_next(it, &key, &value)) {
        (void)memory_add(&p->state, key, 0);
    }
    return kv_iter_close(it, reterr);
}

/* The institution of the first party in an account's name: wallet[c01]. */
static struct bytes institution_of(const struct ledger *l, struct bytes place)
{
    const uint8_t *open = memchr(place.data, '[', place.size);
    size_t size = 0;
    if (open == NULL) {
        return bytes_of("", 0);
    }
    const size_t left = place.size - (size_t)(open + 1 - place.data);
    while (size < left && open[1 + size] != ',' && open[1 + size] != ']') {
        size++;
    }
    const struct party *party = parties_find(&l->parties, bytes_of(open + 1, size));
    return party == NULL ? bytes_of("", 0) : bytes_text(party->institution);
}

static err change_of(struct ledger_backtest *p, const struct ledger *l,
                     const struct tree_node *account, struct backtest_change *ret,
                     struct errtext *reterr)
{
    struct account_state state;
    struct buf place;
    TRY(accounts_read(&l->accounts, account->key, &state, reterr));
    buf_init(&place, ROW_BYTES_MAX);
    err e = rules_account_print(p->program, account->key, &place, &ret->family);
    if (!failed(e)) {
        ret->institution = institution_of(l, buf_bytes(&place));
        e = num_int_add(*(const int64_t *)account->value, -state.balance, &ret->quanta) == NUM_OK
                ? err_ok()
                : (err){ERR_LIMIT};
    }
    buf_done(&place);
    return failed(e) ? err_fail(reterr, e.code, "the change of an account cannot be told") : e;
}

err ledger_backtest_report(struct ledger_backtest *p, const struct ledger *l, struct arena *a,
                           struct ledger_backtest_result *ret, struct errtext *reterr)
{
    require(p != NULL);
    require(p->height == l->head.height);
    TRY(accounts_complete(p, l, reterr));
    struct backtest_change *changes = arena_try(a, p->state.accounts.count + 1, sizeof(*changes));
    size_t count = 0;
    if (changes == NULL) {
        return no_room(reterr);
    }
    for (const struct tree_node *n = tree_first(&p->state.accounts); n != NULL; n = n->next) {
        struct bytes contract;
        struct bytes family;
        bool issuance = false;
        if (account_key_split(n->key, &contract, &family, &issuance) && !issuance) {
            TRY(change_of(p, l, n, &changes[count++], reterr));
        }
    }
    return backtest_groups(p->program, &p->loss, changes, count, a, ret, reterr);
}
