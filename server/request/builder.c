#include "server/request/builder.h"

#include <string.h>

#include "base/require.h"
#include "ledger/state/timer_backlog.h"
#include "proto/block.h"
#include "server/clock/clocks.h"
#include "server/failure.h"
#include "server/host.h"
#include "server/members/levels.h"
#include "server/parts.h"
#include "server/request/apply.h"
#include "server/request/submit.h"

/* The next request that no due timer delays. A party whose first request is delayed loses its
 * turn, so its requests stay in order. */
static struct inflight *next_ready(struct node *n, const struct timer_backlog *backlog,
                                   size_t *skips_left)
{
    struct inflight *r = queue_peek(&n->queue);
    while (
        r != NULL && !r->governance &&
        timer_backlog_delays_request(n->ledger, backlog, bytes_of(r->envelope, r->envelope_size))) {
        if (*skips_left == 0) {
            return NULL;
        }
        --*skips_left;
        queue_skip(&n->queue);
        r = queue_peek(&n->queue);
    }
    return r;
}

/* Takes requests from the queue while they fit one block. They are chained by queue_next.
 * Delayed parties stay set aside. */
static struct inflight *take_for_block(struct node *n, const struct timer_backlog *backlog,
                                       uint32_t *ret_count)
{
    struct inflight *first = NULL;
    struct inflight **end = &first;
    size_t bytes = BLOCK_HEADER_SIZE;
    struct ledger_cost sum = {0};
    uint32_t count = 0;
    size_t skips_left = BLOCK_REQUESTS_WANTED;
    queue_begin(&n->queue);
    for (struct inflight *r; (r = next_ready(n, backlog, &skips_left)) != NULL; count++) {
        size_t more = r->envelope_size + BLOCK_ENVELOPE_OVERHEAD;
        bool alone = r->is_control || (first != NULL && first->is_control);
        bool room = !alone && count < BLOCK_REQUESTS_WANTED && bytes + more <= BLOCK_BYTES_MAX &&
                    ledger_cost_add(n->ledger, &sum, &r->cost) && sum.events <= BLOCK_EVENTS_WANTED;
        if (count > 0 && !room) {
            break;
        }
        bytes += more;
        *end = queue_pop(&n->queue);
        end = &r->queue_next;
    }
    *ret_count = count;
    return first;
}

/* The leader's stamp: after the last block. */
static uint64_t block_stamp(struct node *n, uint64_t last_ns)
{
    uint64_t now = clocks_leader(n);
    return now > last_ns ? now : last_ns + 1;
}

void builder_init(struct node *n)
{
    loop_task_init(&n->pump_task, builder_pump, n);
    timer_blocks_init(n);
}

/* What the next block builds on; remembered while this node goes on leading, so that a block is
 * hashed once. */
static err find_tail(struct node *n, struct errtext *reterr)
{
    struct chained *last = chain_last(&n->chain);
    uint64_t index = last == NULL ? ledger_applied_index(n->ledger) : last->index;
    if (n->tail.known && n->tail.index == index && n->tail.term == n->term) {
        return err_ok();
    }
    TRY(apply_tail(n, &n->tail.block, reterr));
    n->tail.index = index;
    n->tail.term = n->term;
    n->tail.known = true;
    return err_ok();
}

/* Encodes one block of these requests and proposes it. */
static enum consensus_answer propose(struct node *n, uint64_t stamp, struct inflight *first,
                                     uint32_t count, struct consensus_position *ret)
{
    struct arena a;
    uint32_t i = 0;
    arena_init(&a, BLOCK_ARENA_MAX + EVENTS_MAX * 32 + ARENA_SLACK);
    struct bytes *envelopes = arena_new(&a, count, sizeof *envelopes);
    uint8_t(*hashes)[32] = arena_new(&a, count, sizeof *hashes);
    for (struct inflight *r = first; r != NULL; r = r->queue_next, i++) {
        envelopes[i] = bytes_of(r->envelope, r->envelope_size);
        memcpy(hashes[i], r->request_hash, 32);
    }
    struct block block = {
        .is_control = first != NULL && first->is_control,
        .height = n->tail.block.height + 1,
        .time_ns = stamp,
        .envelopes = envelopes,
        .envelope_count = count,
    };
    memcpy(block.previous, n->tail.block.hash, 32);
    buf_clear(&n->block);
    block_encode(&block, &n->block);
    require(!n->block.overflow);
    n->proposing = true;
    enum consensus_answer answer = consensus_submit(n->consensus, buf_bytes(&n->block), ret);
    n->proposing = false;
    if (answer == CONSENSUS_OK) {
        n->tail = (struct tail){.known = true,
                                .index = ret->index,
                                .term = ret->term,
                                .block = {.height = block.height, .time_ns = block.time_ns}};
        block_hash(&block, (const uint8_t(*)[32])hashes, n->tail.block.hash);
        struct chained *own = chain_last(&n->chain);
        require(own != NULL && own->index == ret->index);
        own->judged = own->follows = true;
        own->facts = n->tail.block;
    }
    arena_done(&a);
    return answer;
}

/* A control block that is not accepted is void, so its admission is not enough. Another control
 * block, or a copy that an earlier leader proposed, may precede it, and a node may have been
 * downgraded. It therefore waits until all earlier blocks are applied, and is then validated as the
 * very next block. Returns true if the first queued request is a control block that must wait, or
 * that has just been answered or refused. */
static bool control_block_is_held(struct node *n, uint64_t stamp)
{
    struct arena a;
    struct ledger_admission again;
    struct refusal no;
    queue_begin(&n->queue);
    struct inflight *r = queue_peek(&n->queue);
    if (r == NULL || !r->is_control || n->chain.count > 0) {
        return r != NULL && r->is_control;
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    ledger_admit(n->ledger, bytes_of(r->envelope, r->envelope_size), stamp, &a, &again);
    if (again.end == LEDGER_ADMIT_REFUSED) {
        no = refusal_of(again.refusal.reason, "%s", again.refusal.text);
    }
    bool stands = again.end == LEDGER_ADMIT_OK && levels_admit(n, &again, &no);
    if (!stands) {
        (void)queue_pop(&n->queue);
        loop_post(n->loop, &n->pump_task);
    }
    if (again.end == LEDGER_ADMIT_ANSWERED) {
        submit_answer(n, r, &again.answer, true);
    } else if (!stands) {
        submit_refuse(n, r, &no);
    }
    arena_done(&a);
    return !stands;
}

/* The requests, chained by queue_next, are in a block of this term. */
static void note_proposed(struct node *n, struct inflight *first, uint64_t term)
{
    for (struct inflight *r = first, *next; r != NULL; r = next) {
        next = r->queue_next;
        inflight_move(r, INFLIGHT_PROPOSED);
        r->term = term;
        r->queue_next = NULL;
        for (const struct waiter *w = r->waiters; w != NULL; w = w->next) {
            if (w->peer != 0 || w->cosigned) { /* a follower answers it, or signs its receipt */
                consensus_awaited(n->consensus);
            }
        }
    }
}

/* Takes the requests that no due timer delays. A block under way may resume a contract, whose
 * timers would then have a request rejected. Such a request waits until all blocks are applied. */
static struct inflight *take_ready(struct node *n, uint64_t stamp, bool behind, uint32_t *ret_count)
{
    struct timer_backlog backlog = {0};
    const bool unsure = n->queue.count > 0 && n->chain.count > 0 &&
                        ledger_timer_backlog_if_resumed(n->ledger, stamp, &backlog);
    if (!unsure && behind && n->queue.count > 0) {
        ledger_timer_backlog(n->ledger, stamp, &backlog);
    }
    struct inflight *first = take_for_block(n, &backlog, ret_count);
    n->timer_blocks.draining = unsure && n->queue.skipped != NULL;
    queue_resume(&n->queue);
    timer_backlog_done(&backlog);
    return first;
}

/* Chooses the requests of the next block, which may be none. Returns false if no block is due. */
static bool choose(struct node *n, uint64_t stamp, bool timers_due, struct inflight **ret_first,
                   uint32_t *ret_count)
{
    const bool timer_blocks = ledger_timer_blocks(n->ledger);
    const bool behind = ledger_timers_behind(n->ledger, stamp);
    const bool draining = n->timer_blocks.draining;
    if (((draining || (behind && !timer_blocks)) && n->chain.count > 0) ||
        control_block_is_held(n, stamp)) {
        return false; /* Timer backlogs and control blocks wait for all earlier blocks. */
    }
    const bool for_timers = timers_due && !(behind && timer_blocks_yield(n));
    if (!draining && (n->purge.marker_wanted || (for_timers && timer_blocks))) {
        n->purge.marker_wanted = false; /* a node that needs one asks until it has come */
        return true;
    }
    *ret_first = take_ready(n, stamp, behind, ret_count);
    return *ret_count > 0 || for_timers;
}

/* Whether no block can be dated now. If that lasts, the queued requests are refused. */
static bool waits_for_time(struct node *n)
{
    struct refusal no;
    if (!clocks_hold_blocks(n)) {
        return false;
    }
    while (n->queue.count > 0 && clocks_refuse(n, &no)) {
        queue_begin(&n->queue);
        submit_refuse(n, queue_pop(&n->queue), &no);
    }
    return true;
}

void builder_pump(struct loop_task *task)
{
    struct node *n = task->ctx;
    struct errtext why;
    while (host_leads(n) && n->failure[0] == '\0' && n->failing[0] == '\0' &&
           !leadership_holds(n) && !ledger_outdated(n->ledger) && !waits_for_time(n)) {
        const bool contracts_turn = timer_blocks_contracts_turn(n);
        const bool timers_due = contracts_turn || timer_blocks_due(n);
        if (!n->purge.marker_wanted && !timers_due && n->queue.count == 0) {
            return;
        }
        if (n->chain.count >= BLOCKS_PROPOSED_MAX) {
            return; /* The apply posts this task again. */
        }
        err e = find_tail(n, &why);
        if (err_is(e, ERR_NOT_FOUND)) {
            return; /* It is not on this disk yet; the next second asks again. */
        }
        if (failed(e)) {
            node_fail(n, "the last block of the log cannot be read: %s", why.text);
            return;
        }
        uint32_t count = 0;
        struct consensus_position at;
        const uint64_t last_ns = n->tail.block.time_ns;
        const uint64_t stamp = contracts_turn ? last_ns + 1 : block_stamp(n, last_ns);
        struct inflight *first = NULL;
        if (!contracts_turn && !choose(n, stamp, timers_due, &first, &count)) {
            return;
        }
        if (propose(n, stamp, first, count, &at) != CONSENSUS_OK) {
            queue_return(&n->queue, first);
            return; /* Role, transfer or window: each of them posts this task when it changes. */
        }
        note_proposed(n, first, at.term);
        timer_blocks_proposed(n, count);
    }
}
