#include "ledger/state/timer_queues.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define ENTRY "c"
#define HEAD "h"

enum { KEY_BYTES_MAX = 1 + NAME_BYTES_MAX + 1 + TIMER_KEY_SIZE };

/* ---- the index ---- */

struct key {
    uint8_t data[KEY_BYTES_MAX];
    size_t size;
};

static struct bytes view(const struct key *key)
{
    return bytes_of(key->data, key->size);
}

static void append(struct key *key, struct bytes part)
{
    require(part.size <= sizeof(key->data) - key->size);
    memcpy(key->data + key->size, part.data, part.size);
    key->size += part.size;
}

static struct key key_of(const char *kind, struct bytes contract)
{
    struct key key = {.size = 0};
    append(&key, bytes_text(kind));
    append(&key, contract);
    return key;
}

static struct key entry_of(const struct timer *timer)
{
    struct key key = key_of(ENTRY, timer->contract);
    uint8_t own[1 + TIMER_KEY_SIZE] = {0};
    timer_key(timer, own + 1);
    append(&key, bytes_of(own, sizeof(own)));
    return key;
}

static struct bytes timer_key_in(struct bytes entry)
{
    require(entry.size > TIMER_KEY_SIZE);
    return bytes_of(entry.data + entry.size - TIMER_KEY_SIZE, TIMER_KEY_SIZE);
}

static void index_add(struct rows *timers, const struct timer *timer)
{
    static const uint8_t VERSION = 1;
    const struct key entry = entry_of(timer);
    const struct key head = key_of(HEAD, timer->contract);
    const struct bytes own = timer_key_in(view(&entry));
    struct bytes first;
    rows_put(timers, view(&entry), bytes_of(&VERSION, 1));
    if (!rows_get(timers, view(&head), &first) || bytes_compare(own, first) < 0) {
        rows_put(timers, view(&head), own);
    }
}

static bool keep_first(void *to, struct bytes key, struct bytes row)
{
    (void)row;
    append(to, timer_key_in(key));
    return false;
}

/* The search for the next head starts at the old one, behind the tombstones of fired timers. */
static void index_remove(struct rows *timers, const struct timer *timer)
{
    const struct key entry = entry_of(timer);
    const struct key head = key_of(HEAD, timer->contract);
    struct key next = {.size = 0};
    struct bytes first;
    rows_remove(timers, view(&entry));
    if (!rows_get(timers, view(&head), &first)) {
        die("state database: a waiting timer is in no queue");
    }
    if (!bytes_equal(first, timer_key_in(view(&entry)))) {
        return;
    }
    rows_scan_from(timers, bytes_of(entry.data, entry.size - TIMER_KEY_SIZE), view(&entry), &next,
                   keep_first);
    if (next.size == 0) {
        rows_remove(timers, view(&head));
    } else {
        rows_put(timers, view(&head), view(&next));
    }
}

void timer_enqueue(struct ledger *l, const struct timer *timer)
{
    timers_add(&l->timers, timer);
    if (l->apply.timer_queues) {
        index_add(&l->timers, timer);
    }
}

void timer_dequeue(struct ledger *l, const struct timer *timer)
{
    timers_remove(&l->timers, timer);
    if (l->apply.timer_queues) {
        index_remove(&l->timers, timer);
    }
}

void timer_queues_build(struct ledger *l)
{
    struct kv_iter *it =
        range_open(l->kv, FAMILY_TIMERS, bytes_text(TIMERS_WAITING), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    while (kv_iter_next(it, &key, &value)) {
        struct timer_stored stored;
        if (!timer_decode(key, value, &stored)) {
            die("state database: a stored timer does not decode");
        }
        index_add(&l->timers, &stored.timer);
    }
    range_close(it);
}

/* ---- the backlog ---- */

struct due_queue {
    struct key contract;
    struct key first; /* empty: nothing is due any more */
    uint32_t turns;   /* in this block */
    bool waits;       /* for the rest of this block */
};

static bool earlier(const struct due_queue *a, const struct due_queue *b)
{
    return a->first.size > 0 && bytes_compare(view(&a->first), view(&b->first)) < 0;
}

static bool collect_due(void *to, struct bytes key, struct bytes first)
{
    struct timer_backlog *b = to;
    if (timer_key_due(first, b->now_ns)) {
        b->queues = mem_resize(b->queues, b->count + 1, sizeof(*b->queues));
        struct due_queue *q = &b->queues[b->count++];
        *q = (struct due_queue){.turns = 0};
        append(&q->contract, bytes_of(key.data + 1, key.size - 1));
        append(&q->first, first);
    }
    return true;
}

void timer_backlog_load(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    *ret = (struct timer_backlog){.now_ns = now_ns};
    rows_scan(&l->timers, bytes_text(HEAD), ret, collect_due);
    struct due_queue *oldest = ret->queues;
    for (size_t i = 1; i < ret->count; i++) {
        oldest = earlier(&ret->queues[i], oldest) ? &ret->queues[i] : oldest;
    }
    if (oldest != NULL) {
        oldest->waits = true; /* the next block begins with it anyway */
    }
}

bool ledger_timer_backlog(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    if (l->apply.phase != APPLY_IDLE || !level_at_least(l, l->head.height, LEVEL_3)) {
        return false;
    }
    timer_backlog_load(l, now_ns, ret);
    return true;
}

void timer_backlog_done(struct timer_backlog *b)
{
    free(b->queues);
    *b = (struct timer_backlog){0};
}

void timer_backlog_update(struct ledger *l, struct timer_backlog *b)
{
    if (b->fired == NULL) {
        return;
    }
    const struct key head = key_of(HEAD, view(&b->fired->contract));
    struct bytes first;
    b->fired->first.size = 0;
    if (rows_get(&l->timers, view(&head), &first) && timer_key_due(first, b->now_ns)) {
        append(&b->fired->first, first);
    }
    b->fired = NULL;
}

static bool linked(const struct ledger *l, struct bytes a, struct bytes b)
{
    return bytes_equal(a, b) || contracts_use(&l->contracts, a, b, next_height(l)) ||
           contracts_use(&l->contracts, b, a, next_height(l));
}

/* The queue with the fewest turns, then with the earliest timer. */
static struct due_queue *next_in_turn(const struct timer_backlog *b)
{
    struct due_queue *best = NULL;
    for (size_t i = 0; i < b->count; i++) {
        struct due_queue *q = &b->queues[i];
        if (q->first.size > 0 && !q->waits &&
            (best == NULL || q->turns < best->turns ||
             (q->turns == best->turns && earlier(q, best)))) {
            best = q;
        }
    }
    return best;
}

bool timer_backlog_next(struct ledger *l, struct timer_backlog *b, struct arena *a,
                        struct timer *ret)
{
    for (struct due_queue *q = next_in_turn(b); q != NULL; q = next_in_turn(b)) {
        for (size_t i = 0; i < b->count && !q->waits; i++) {
            const struct due_queue *other = &b->queues[i];
            q->waits = earlier(other, q) && linked(l, view(&other->contract), view(&q->contract));
        }
        if (!q->waits) {
            q->turns++;
            b->fired = q;
            timers_get(&l->timers, view(&q->first), a, ret);
            return true;
        }
    }
    return false;
}

bool timer_backlog_delays(const struct ledger *l, const struct timer_backlog *b,
                          struct bytes contract)
{
    for (size_t i = 0; i < b->count; i++) {
        if (b->queues[i].first.size > 0 && linked(l, view(&b->queues[i].contract), contract)) {
            return true;
        }
    }
    return false;
}

bool timer_backlog_delays_request(const struct ledger *l, const struct timer_backlog *b,
                                  struct bytes envelope)
{
    struct arena a;
    struct envelope *e = NULL;
    struct errtext why;
    struct bytes passes = bytes_text(GOVERNANCE_CONTRACT);
    arena_init(&a, (size_t)2 * ENVELOPE_ARENA_MAX);
    bool delayed = failed(envelope_decode(envelope, &a, &e, &why));
    for (uint32_t i = 0; !delayed && i < e->body.event_count; i++) {
        const struct bytes contract = e->body.events[i].contract;
        delayed = !bytes_equal(contract, passes) && timer_backlog_delays(l, b, contract);
        passes = contract;
    }
    arena_done(&a);
    return delayed;
}
