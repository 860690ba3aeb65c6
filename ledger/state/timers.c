#include "ledger/state/timers.h"

#include "base/cursor.h"
#include "base/limits.h"
#include "base/require.h"
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"

enum {
    TIMER_VERSION = 1,
    TIMER_VERSION_POSTPONED = 2,
    TIMER_VALUE_BYTES_MAX = RULES_JSON_BYTES_MAX + 1024, /* arguments, and what is beside them */
};

static void key_put(const struct timer *t, struct buf *to)
{
    buf_put_text(to, TIMERS_WAITING);
    buf_put_u64(to, (uint64_t)t->at.seconds ^ UINT64_C(1) << 63);
    buf_put_u32(to, t->at.nanos);
    buf_put_u64(to, t->position);
    buf_put_u32(to, t->ordinal);
}

static void key_of(const struct timer *t, struct buf *key)
{
    buf_init(key, TIMER_KEY_SIZE);
    key_put(t, key);
    require(!key->overflow);
}

void timer_key(const struct timer *timer, uint8_t ret[TIMER_KEY_SIZE])
{
    struct buf key;
    key_of(timer, &key);
    memcpy(ret, key.data, TIMER_KEY_SIZE);
    buf_done(&key);
}

static void key_read(struct cursor *k, struct timer *t)
{
    (void)cursor_u8(k);
    t->at.seconds = (int64_t)(cursor_u64(k) ^ UINT64_C(1) << 63);
    t->at.nanos = cursor_u32(k);
    t->position = cursor_u64(k);
    t->ordinal = cursor_u32(k);
}

static void value_put(const struct timer *timer, struct buf *to)
{
    require(timer->contract.size <= NAME_BYTES_MAX);
    buf_put_u8(to, timer->postponed ? TIMER_VERSION_POSTPONED : TIMER_VERSION);
    buf_put_u32(to, (uint32_t)timer->legal);
    buf_put(to, timer->hash, sizeof(timer->hash));
    buf_put(to, timer->salt, sizeof(timer->salt));
    buf_put_sized(to, timer->contract);
    buf_put_sized(to, timer->event);
    buf_put_sized(to, timer->args);
}

/* The value of a refused timer is that of a waiting one, and then the key under which it waited. */
bool timer_decode(struct bytes key, struct bytes row, struct timer_stored *ret)
{
    struct timer_stored s = {.refused = bytes_has_prefix(key, bytes_text(TIMERS_REFUSED))};
    struct timer *t = &s.timer;
    struct cursor k = cursor_of(key);
    struct cursor c = cursor_of(row);
    const uint8_t version = cursor_u8(&c);
    t->postponed = version == TIMER_VERSION_POSTPONED;
    t->legal = (int32_t)cursor_u32(&c);
    cursor_copy(&c, t->hash, sizeof(t->hash));
    cursor_copy(&c, t->salt, sizeof(t->salt));
    t->contract = cursor_sized(&c, NAME_BYTES_MAX);
    t->event = cursor_sized(&c, NAME_BYTES_MAX);
    t->args = cursor_sized(&c, TIMER_VALUE_BYTES_MAX);
    key_read(s.refused ? &c : &k, t);
    if (s.refused) {
        (void)cursor_bytes(&k, 1 + t->contract.size + 1);
        s.refusal = cursor_u64(&k);
    }
    *ret = s;
    return cursor_done(&k) && cursor_done(&c) && (version == TIMER_VERSION || t->postponed);
}

static void timer_load(struct bytes key, struct bytes row, struct arena *a, struct timer *ret)
{
    struct timer_stored stored;
    if (!timer_decode(key, row, &stored)) {
        die("state database: a stored timer does not decode");
    }
    *ret = stored.timer;
    ret->contract = arena_copy(a, ret->contract);
    ret->event = arena_copy(a, ret->event);
    ret->args = arena_copy(a, ret->args);
}

/* ---- counts ---- */

enum count_kind { COUNT_WAITING = 'n', COUNT_REFUSED = 'm' };

struct count_key {
    uint8_t data[1 + NAME_BYTES_MAX];
    size_t size;
};

static struct count_key count_key_of(enum count_kind kind, struct bytes contract)
{
    require(contract.size <= NAME_BYTES_MAX);
    struct count_key key = {.size = 1 + contract.size};
    key.data[0] = (uint8_t)kind;
    memcpy(key.data + 1, contract.data, contract.size);
    return key;
}

static uint64_t count_read(struct bytes row)
{
    struct cursor c = cursor_of(row);
    uint64_t count = cursor_u64(&c);
    require(cursor_done(&c));
    return count;
}

static uint64_t count_get(struct rows *timers, enum count_kind kind, struct bytes contract)
{
    require(timers != NULL);
    struct count_key key = count_key_of(kind, contract);
    struct bytes row;
    return rows_get(timers, bytes_of(key.data, key.size), &row) ? count_read(row) : 0;
}

static void count_set(struct rows *timers, enum count_kind kind, struct bytes contract,
                      uint64_t count)
{
    struct count_key key = count_key_of(kind, contract);
    if (count == 0) {
        rows_remove(timers, bytes_of(key.data, key.size));
        return;
    }
    struct buf value;
    buf_init(&value, 8);
    buf_put_u64(&value, count);
    rows_put(timers, bytes_of(key.data, key.size), buf_bytes(&value));
    buf_done(&value);
}

/* ---- those that wait ---- */

uint64_t timers_waiting(struct rows *timers, struct bytes contract)
{
    return count_get(timers, COUNT_WAITING, contract);
}

err timers_waiting_stored(struct kv *kv, struct bytes contract, uint64_t *ret,
                          struct errtext *reterr)
{
    const struct count_key key = count_key_of(COUNT_WAITING, contract);
    struct buf row;
    buf_init(&row, sizeof *ret);
    const err e = kv_get(kv, FAMILY_TIMERS, bytes_of(key.data, key.size), &row, reterr);
    *ret = failed(e) ? 0 : count_read(buf_bytes(&row));
    buf_done(&row);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

uint64_t timers_most_waiting(struct kv *kv, char ret_contract[NAME_BYTES_MAX + 1])
{
    static const uint8_t PREFIX = COUNT_WAITING;
    struct kv_iter *it = range_open(kv, FAMILY_TIMERS, bytes_of(&PREFIX, 1), bytes_of(NULL, 0));
    struct errtext why;
    struct bytes key;
    struct bytes row;
    uint64_t most = 0;
    while (kv_iter_next(it, &key, &row)) {
        struct cursor c = cursor_of(row);
        const uint64_t count = cursor_u64(&c);
        if (count > most && key.size <= 1 + NAME_BYTES_MAX) {
            most = count;
            memcpy(ret_contract, key.data + 1, key.size - 1);
            ret_contract[key.size - 1] = '\0';
        }
    }
    return failed(kv_iter_close(it, &why)) ? 0 : most;
}

void timers_get(struct rows *timers, struct bytes key, struct arena *a, struct timer *ret)
{
    struct bytes row;
    if (!rows_get(timers, key, &row)) {
        die("state database: a queued timer is missing");
    }
    timer_load(key, row, a, ret);
}

void timers_add(struct rows *timers, const struct timer *timer)
{
    require(timers != NULL);
    struct buf key;
    struct buf value;
    key_of(timer, &key);
    buf_init(&value, TIMER_VALUE_BYTES_MAX);
    value_put(timer, &value);
    require(!value.overflow);
    rows_put(timers, buf_bytes(&key), buf_bytes(&value));
    buf_done(&key);
    buf_done(&value);
    count_set(timers, COUNT_WAITING, timer->contract, timers_waiting(timers, timer->contract) + 1);
}

void timers_remove(struct rows *timers, const struct timer *timer)
{
    require(timers != NULL);
    uint64_t waiting = timers_waiting(timers, timer->contract);
    require(waiting > 0);
    struct buf key;
    key_of(timer, &key);
    rows_remove(timers, buf_bytes(&key));
    buf_done(&key);
    count_set(timers, COUNT_WAITING, timer->contract, waiting - 1);
}

struct first {
    struct arena *arena;
    struct timer *timer;
    bool found;
};

static bool first_row(void *to, struct bytes key, struct bytes row)
{
    struct first *first = to;
    timer_load(key, row, first->arena, first->timer);
    first->found = true;
    return false;
}

bool timers_first(struct rows *timers, struct arena *a, struct timer *ret)
{
    require(timers != NULL);
    require(ret != NULL);
    struct first first = {a, ret, false};
    rows_scan(timers, bytes_text(TIMERS_WAITING), &first, first_row);
    return first.found;
}

struct due {
    uint64_t now_ns;
    uint32_t left; /* how many may still be counted */
    bool above;
};

uint64_t timer_key_ns(struct bytes key)
{
    struct timer t;
    uint64_t at_ns = 0;
    struct cursor k = cursor_of(key);
    key_read(&k, &t);
    if (!cursor_done(&k)) {
        die("state database: a stored timer does not decode");
    }
    return rules_time_to_ns(t.at, &at_ns) ? at_ns : UINT64_MAX;
}

bool timer_key_due(struct bytes key, uint64_t now_ns)
{
    return timer_key_ns(key) <= now_ns;
}

static bool due_row(void *to, struct bytes key, struct bytes row)
{
    struct due *due = to;
    (void)row;
    if (!timer_key_due(key, due->now_ns)) {
        return false;
    }
    due->above = due->left == 0;
    due->left -= due->left > 0;
    return !due->above;
}

bool timers_due_above(struct rows *timers, uint64_t now_ns, uint32_t count)
{
    require(timers != NULL);
    struct due due = {.now_ns = now_ns, .left = count};
    rows_scan(timers, bytes_text(TIMERS_WAITING), &due, due_row);
    return due.above;
}

/* ---- those that were refused ---- */

/* What the keys of a contract begin with; the position follows. */
static void refused_prefix(struct bytes contract, struct buf *key)
{
    require(contract.size <= NAME_BYTES_MAX);
    buf_init(key, 1 + NAME_BYTES_MAX + 1 + 8);
    buf_put_text(key, TIMERS_REFUSED);
    buf_put_bytes(key, contract);
    buf_put_u8(key, 0);
}

static bool oldest_row(void *to, struct bytes key, struct bytes row)
{
    struct timer_stored stored;
    if (!timer_decode(key, row, &stored)) {
        die("state database: a stored timer does not decode");
    }
    *(uint64_t *)to = stored.refusal;
    return false;
}

void timers_refused_add(struct rows *timers, const struct timer *timer, uint64_t refusal,
                        uint64_t most)
{
    const struct bytes contract = timer->contract;
    struct buf key;
    struct buf value;
    refused_prefix(contract, &key);
    if (count_get(timers, COUNT_REFUSED, contract) == most) {
        uint64_t oldest = 0;
        rows_scan(timers, buf_bytes(&key), &oldest, oldest_row);
        timers_refused_remove(timers, contract, oldest);
    }
    buf_put_u64(&key, refusal);
    buf_init(&value, TIMER_VALUE_BYTES_MAX);
    value_put(timer, &value);
    key_put(timer, &value);
    require(!value.overflow);
    rows_put(timers, buf_bytes(&key), buf_bytes(&value));
    buf_done(&key);
    buf_done(&value);
    count_set(timers, COUNT_REFUSED, contract, count_get(timers, COUNT_REFUSED, contract) + 1);
}

bool timers_refused_find(struct rows *timers, struct bytes contract, uint64_t refusal,
                         struct arena *a, struct timer *ret)
{
    require(timers != NULL);
    if (contract.size > NAME_BYTES_MAX) {
        return false;
    }
    struct buf key;
    struct bytes row;
    refused_prefix(contract, &key);
    buf_put_u64(&key, refusal);
    const bool found = rows_get(timers, buf_bytes(&key), &row);
    if (found) {
        timer_load(buf_bytes(&key), row, a, ret);
    }
    buf_done(&key);
    return found;
}

void timers_refused_remove(struct rows *timers, struct bytes contract, uint64_t refusal)
{
    const uint64_t count = count_get(timers, COUNT_REFUSED, contract);
    require(count > 0);
    struct buf key;
    refused_prefix(contract, &key);
    buf_put_u64(&key, refusal);
    rows_remove(timers, buf_bytes(&key));
    buf_done(&key);
    count_set(timers, COUNT_REFUSED, contract, count - 1);
}

static bool refused_count_row(void *to, struct bytes key, struct bytes row)
{
    struct ledger_timers_refused *all = to;
    require(key.size <= sizeof(all->contract));
    if (all->contracts++ == 0) {
        memcpy(all->contract, key.data + 1, key.size - 1);
    }
    all->count += count_read(row);
    return true;
}

struct ledger_timers_refused timers_refused_count(struct rows *timers)
{
    static const uint8_t PREFIX = COUNT_REFUSED;
    struct ledger_timers_refused all = {.count = 0};
    rows_scan(timers, bytes_of(&PREFIX, 1), &all, refused_count_row);
    return all;
}
