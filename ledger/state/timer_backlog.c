#include "ledger/state/timer_backlog.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"

/* The leader lets a request fire this many timers itself. With none, a contract whose timers fall
 * due all the time would never get a request in. */
enum { FEW_TIMERS = 4 };

/* No timer can be scheduled sooner, so only an older one can schedule another that is due. */
#define SCHEDULE_LEAD_NS UINT64_C(60000000000)

struct due_queue {
    char contract[NAME_BYTES_MAX + 1];
    uint8_t first[TIMER_KEY_SIZE];
    bool due;       /* false: nothing is due any more */
    uint32_t turns; /* in this block */
    bool waits;     /* for the rest of this block */
};

static struct bytes name_of(const struct due_queue *q)
{
    return bytes_text(q->contract);
}

static struct bytes first_of(const struct due_queue *q)
{
    return bytes_of(q->first, TIMER_KEY_SIZE);
}

static bool earlier(const struct due_queue *a, const struct due_queue *b)
{
    return a->due && bytes_compare(first_of(a), first_of(b)) < 0;
}

static bool linked(const struct ledger *l, struct bytes a, struct bytes b)
{
    return bytes_equal(a, b) || contracts_use(&l->contracts, a, b, next_height(l)) ||
           contracts_use(&l->contracts, b, a, next_height(l));
}

/* ---- loading ---- */

struct heads_scan {
    const struct ledger *ledger;
    struct timer_backlog *backlog;
    uint64_t earliest_ns;
    bool with_stopped;
};

/* The contract of a queue's head, or empty if it is stopped. */
static struct bytes running_contract(const struct heads_scan *scan, struct bytes key)
{
    const struct bytes contract = bytes_of(key.data + 1, key.size - 1);
    require(contract.size <= NAME_BYTES_MAX);
    const bool runs = scan->with_stopped || ledger_brake(scan->ledger, contract).stopped_ns == 0;
    return runs ? contract : bytes_of(NULL, 0);
}

static bool collect_due(void *to, struct bytes key, struct bytes first)
{
    const struct heads_scan *scan = to;
    struct timer_backlog *b = scan->backlog;
    const struct bytes contract = running_contract(scan, key);
    if (contract.size > 0 && timer_key_due(first, b->now_ns)) {
        b->queues = mem_resize(b->queues, b->count + 1, sizeof(*b->queues));
        struct due_queue *q = &b->queues[b->count++];
        *q = (struct due_queue){.due = true};
        memcpy(q->contract, contract.data, contract.size);
        memcpy(q->first, first.data, TIMER_KEY_SIZE);
    }
    return true;
}

void timer_backlog_load(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    struct heads_scan scan = {.ledger = l, .backlog = ret};
    *ret = (struct timer_backlog){.now_ns = now_ns};
    rows_scan(&l->timers, bytes_text(TIMER_QUEUE_HEAD), &scan, collect_due);
    struct due_queue *oldest = ret->queues;
    for (size_t i = 1; i < ret->count; i++) {
        oldest = earlier(&ret->queues[i], oldest) ? &ret->queues[i] : oldest;
    }
    if (oldest != NULL) {
        oldest->waits = true; /* for overtaking: the next block begins with it anyway */
    }
}

static bool keep_earliest(void *to, struct bytes key, struct bytes first)
{
    struct heads_scan *scan = to;
    const uint64_t at_ns = timer_key_ns(first);
    if (at_ns < scan->earliest_ns && running_contract(scan, key).size > 0) {
        scan->earliest_ns = at_ns;
    }
    return true;
}

uint64_t timer_backlog_earliest_ns(struct ledger *l)
{
    struct heads_scan scan = {.ledger = l, .earliest_ns = UINT64_MAX};
    rows_scan(&l->timers, bytes_text(TIMER_QUEUE_HEAD), &scan, keep_earliest);
    return scan.earliest_ns;
}

void timer_backlog_done(struct timer_backlog *b)
{
    free(b->queues);
    *b = (struct timer_backlog){0};
}

void timer_backlog_update(struct ledger *l, struct timer_backlog *b)
{
    struct due_queue *q = b->fired;
    if (q != NULL) {
        q->due =
            timer_queue_first(l, name_of(q), q->first) && timer_key_due(first_of(q), b->now_ns);
        b->fired = NULL;
    }
}

/* ---- the next timer ---- */

/* The queue with the earliest timer among a contract's own and those linked to it, or NULL. */
static struct due_queue *earliest_linked(const struct ledger *l, const struct timer_backlog *b,
                                         struct bytes contract)
{
    struct due_queue *best = NULL;
    for (size_t i = 0; i < b->count; i++) {
        struct due_queue *q = &b->queues[i];
        if ((best == NULL ? q->due : earlier(q, best)) && linked(l, name_of(q), contract)) {
            best = q;
        }
    }
    return best;
}

static bool may_fire(const struct ledger *l, const struct timer_backlog *b,
                     const struct due_queue *q)
{
    return q->due && earliest_linked(l, b, name_of(q)) == q;
}

static bool hand_out(struct ledger *l, struct timer_backlog *b, struct due_queue *q,
                     struct arena *a, struct timer *ret)
{
    if (q == NULL) {
        return false;
    }
    q->turns++;
    b->fired = q;
    timers_get(&l->timers, first_of(q), a, ret);
    return true;
}

/* The queue with the fewest turns, then with the earliest timer. */
static struct due_queue *least_served(const struct timer_backlog *b)
{
    struct due_queue *best = NULL;
    for (size_t i = 0; i < b->count; i++) {
        struct due_queue *q = &b->queues[i];
        if (q->due && !q->waits &&
            (best == NULL || q->turns < best->turns ||
             (q->turns == best->turns && earlier(q, best)))) {
            best = q;
        }
    }
    return best;
}

bool timer_backlog_next_overtaking(struct ledger *l, struct timer_backlog *b, struct arena *a,
                                   struct timer *ret)
{
    struct due_queue *q = least_served(b);
    while (q != NULL && !may_fire(l, b, q)) {
        q->waits = true;
        q = least_served(b);
    }
    return hand_out(l, b, q, a, ret);
}

bool timer_backlog_next_in_turn(struct ledger *l, struct timer_backlog *b, struct arena *a,
                                struct timer *ret)
{
    for (size_t i = 0; i < b->count; i++) {
        struct due_queue *q = &b->queues[i];
        if (bytes_equal(name_of(q), bytes_text(GOVERNANCE_CONTRACT))) {
            return q->due && hand_out(l, b, q, a, ret);
        }
    }
    for (size_t i = 0; i < b->count; i++) {
        struct due_queue *q = &b->queues[b->turn++ % b->count];
        if (may_fire(l, b, q)) {
            return hand_out(l, b, q, a, ret);
        }
    }
    return false;
}

bool timer_backlog_next_before(struct ledger *l, struct timer_backlog *b, struct bytes contract,
                               struct arena *a, struct timer *ret)
{
    struct due_queue *q = earliest_linked(l, b, contract);
    while (q != NULL && !may_fire(l, b, q)) {
        q = earliest_linked(l, b, name_of(q));
    }
    return hand_out(l, b, q, a, ret);
}

bool timer_backlog_delays(const struct ledger *l, const struct timer_backlog *b,
                          struct bytes contract)
{
    return earliest_linked(l, b, contract) != NULL;
}

/* ---- for the leader ---- */

bool ledger_timer_blocks(const struct ledger *l)
{
    return ledger_level(l) >= LEVEL_5 && timer_queues_exist(l);
}

uint64_t ledger_governance_timer_ns(const struct ledger *l)
{
    return l->governance_timer_ns;
}

uint64_t ledger_decision_timer_ns(struct ledger *l)
{
    if (l->history.is.phase == HISTORY_IDLE) {
        return l->governance_timer_ns;
    }
    static const uint8_t START[TIMER_KEY_SIZE] = {0};
    uint8_t keys[2][TIMER_KEY_SIZE]; /* a pruning has one timer at a time */
    const size_t found = timer_queue_keys(l, bytes_text(GOVERNANCE_CONTRACT), START, keys, 2);
    uint64_t due_ns = UINT64_MAX;
    struct arena a;
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    for (size_t i = 0; i < found && due_ns == UINT64_MAX; i++) {
        const struct bytes key = bytes_of(keys[i], TIMER_KEY_SIZE);
        struct timer timer;
        timers_get(&l->timers, key, &a, &timer);
        due_ns = bytes_equal(timer.event, bytes_text("prune")) ? UINT64_MAX : timer_key_ns(key);
    }
    arena_done(&a);
    return due_ns;
}

void ledger_timer_backlog(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    if (timer_queues_exist(l) && (ledger_timer_blocks(l) || l->apply.phase == APPLY_IDLE)) {
        timer_backlog_load(l, now_ns, ret);
    } else {
        *ret = (struct timer_backlog){.now_ns = now_ns, .unindexed = true};
    }
}

static bool holds_due_timers(struct ledger *l, uint64_t now_ns)
{
    size_t count = 0;
    for (size_t i = 0; i < l->brakes.count; i += count) {
        const struct bytes contract = bytes_text(l->brakes.list[i].contract);
        uint8_t first[TIMER_KEY_SIZE];
        (void)brakes_of(&l->brakes, contract, &count);
        if (ledger_brake(l, contract).stopped_ns != 0 && timer_queue_first(l, contract, first) &&
            timer_key_due(bytes_of(first, sizeof first), now_ns)) {
            return true;
        }
    }
    return false;
}

bool ledger_timer_backlog_if_resumed(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    if (!holds_due_timers(l, now_ns)) {
        return false;
    }
    struct heads_scan scan = {.ledger = l, .backlog = ret, .with_stopped = true};
    *ret = (struct timer_backlog){.now_ns = now_ns};
    rows_scan(&l->timers, bytes_text(TIMER_QUEUE_HEAD), &scan, collect_due);
    return true;
}

/* At most how many timers fire before an event of that contract; above FEW_TIMERS: too many. */
static size_t timers_before(struct ledger *l, const struct timer_backlog *b, struct bytes contract)
{
    size_t count = 0;
    for (size_t i = 0; i < b->count && count <= FEW_TIMERS; i++) {
        const struct due_queue *q = &b->queues[i];
        if (!linked(l, name_of(q), contract)) {
            continue;
        }
        if (!ledger_timer_blocks(l) || timer_key_due(first_of(q), b->now_ns - SCHEDULE_LEAD_NS)) {
            return FEW_TIMERS + 1;
        }
        for (size_t k = 0; k < b->count; k++) {
            const struct bytes other = name_of(&b->queues[k]);
            if (linked(l, other, name_of(q)) && !linked(l, other, contract)) {
                return FEW_TIMERS + 1; /* it may have to wait for those of a third contract */
            }
        }
        uint8_t keys[FEW_TIMERS + 1][TIMER_KEY_SIZE];
        const size_t found = timer_queue_keys(l, name_of(q), q->first, keys, FEW_TIMERS + 1);
        for (size_t k = 0; k < found; k++) {
            count += timer_key_due(bytes_of(keys[k], TIMER_KEY_SIZE), b->now_ns);
        }
    }
    return count;
}

bool timer_backlog_delays_request(struct ledger *l, const struct timer_backlog *b,
                                  struct bytes envelope)
{
    if (b->count == 0) {
        return b->unindexed;
    }
    struct arena a;
    struct envelope *e = NULL;
    struct errtext why;
    struct bytes counted = bytes_text(GOVERNANCE_CONTRACT);
    arena_init(&a, (size_t)2 * ENVELOPE_ARENA_MAX);
    size_t timers = failed(envelope_decode(envelope, &a, &e, &why)) ? FEW_TIMERS + 1 : 0;
    for (uint32_t i = 0; timers <= FEW_TIMERS && i < e->body.event_count; i++) {
        const struct bytes contract = e->body.events[i].contract;
        timers += bytes_equal(contract, counted) ? 0 : timers_before(l, b, contract);
        counted = contract;
    }
    arena_done(&a);
    return timers > FEW_TIMERS;
}
