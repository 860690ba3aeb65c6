#include "ledger/state/timer_queues.h"

#include <string.h>

#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

enum { KEY_BYTES_MAX = 1 + NAME_BYTES_MAX + 1 + TIMER_KEY_SIZE };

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

static struct key entry_at(struct bytes contract, const uint8_t timer[TIMER_KEY_SIZE])
{
    struct key key = key_of(TIMER_QUEUE_ENTRY, contract);
    append(&key, bytes_of("", 1));
    append(&key, bytes_of(timer, TIMER_KEY_SIZE));
    return key;
}

static struct key entry_of(const struct timer *timer)
{
    uint8_t own[TIMER_KEY_SIZE];
    timer_key(timer, own);
    return entry_at(timer->contract, own);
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
    const struct key head = key_of(TIMER_QUEUE_HEAD, timer->contract);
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
    const struct key head = key_of(TIMER_QUEUE_HEAD, timer->contract);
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

bool timer_queues_exist(const struct ledger *l)
{
    return level_at_least(l, l->head.height, LEVEL_3);
}

bool timer_queue_first(struct ledger *l, struct bytes contract, uint8_t ret[TIMER_KEY_SIZE])
{
    const struct key head = key_of(TIMER_QUEUE_HEAD, contract);
    struct bytes first;
    if (!rows_get(&l->timers, view(&head), &first)) {
        return false;
    }
    require(first.size == TIMER_KEY_SIZE);
    memcpy(ret, first.data, TIMER_KEY_SIZE);
    return true;
}

struct key_list {
    uint8_t (*keys)[TIMER_KEY_SIZE];
    size_t count, most;
};

static bool collect_key(void *to, struct bytes key, struct bytes row)
{
    struct key_list *list = to;
    (void)row;
    memcpy(list->keys[list->count++], timer_key_in(key).data, TIMER_KEY_SIZE);
    return list->count < list->most;
}

size_t timer_queue_keys(struct ledger *l, struct bytes contract, const uint8_t from[TIMER_KEY_SIZE],
                        uint8_t (*ret)[TIMER_KEY_SIZE], size_t most)
{
    uint8_t first[TIMER_KEY_SIZE];
    struct key_list list = {.keys = ret, .most = most};
    require(most > 0);
    if (!timer_queue_first(l, contract, first)) {
        return 0;
    }
    /* Not before the first timer, where the tombstones of the fired ones lie. */
    const struct key start =
        entry_at(contract, memcmp(from, first, TIMER_KEY_SIZE) > 0 ? from : first);
    rows_scan_from(&l->timers, bytes_of(start.data, start.size - TIMER_KEY_SIZE), view(&start),
                   &list, collect_key);
    return list.count;
}
