/* A state in memory, for tests in the text and streams (sections 14, 18). */
#include "rules/tools/memory.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/num.h"

/* Tools only: what a large stream of events leaves behind. */
#define MEMORY_BYTES_MAX ((size_t)8 << 30)

struct stored_row { /* its node is live */
    uint8_t *data;  /* owned, heap */
    size_t size;
};

static bool get_row(void *ctx, struct bytes key, struct bytes *ret_row)
{
    struct memory *m = ctx;
    const struct tree_node *n = tree_reach(&m->rows, key);
    if (n == NULL || !n->live) {
        return false;
    }
    const struct stored_row *r = n->value;
    *ret_row = bytes_of(r->data, r->size);
    return true;
}

static bool seek_row(void *ctx, struct bytes prefix, struct bytes key, struct bytes *ret_key,
                     struct bytes *ret_row)
{
    struct memory *m = ctx;
    const struct tree_node *n = tree_live_at_most(&m->rows, key);
    if (n == NULL || !bytes_has_prefix(n->key, prefix)) {
        return false;
    }
    const struct stored_row *r = n->value;
    *ret_key = n->key;
    *ret_row = bytes_of(r->data, r->size);
    return true;
}

static void scan_rows(void *ctx, struct bytes prefix, struct bytes from, void *to,
                      bool (*on_row)(void *to, struct bytes key, struct bytes row))
{
    struct memory *m = ctx;
    const struct tree_node *n = tree_live_from(&m->rows, tree_at_least(&m->rows, from));
    for (; n != NULL && bytes_has_prefix(n->key, prefix); n = tree_live_from(&m->rows, n->next)) {
        const struct stored_row *r = n->value;
        if (!on_row(to, n->key, bytes_of(r->data, r->size))) {
            return;
        }
    }
}

static bool count_row(void *to, struct bytes key, struct bytes row)
{
    uint64_t *count = to;
    (*count)++;
    return true;
}

static uint64_t count_rows(void *ctx, struct bytes prefix)
{
    uint64_t count = 0;
    scan_rows(ctx, prefix, prefix, &count, count_row);
    return count;
}

static int64_t get_balance(void *ctx, struct bytes account)
{
    struct memory *m = ctx;
    const int64_t *balance = tree_get(&m->accounts, account);
    return balance == NULL ? 0 : *balance;
}

void memory_init(struct memory *m)
{
    require(m != NULL);
    *m = (struct memory){0};
    arena_init(&m->arena, MEMORY_BYTES_MAX);
    m->rows.arena = &m->arena;
    m->accounts.arena = &m->arena;
    m->timers.arena = &m->arena;
    m->store = (struct rules_store){
        .ctx = m,
        .get = get_row,
        .seek_at_most = seek_row,
        .scan = scan_rows,
        .count = count_rows,
        .balance = get_balance,
    };
}

void memory_done(struct memory *m)
{
    require(m != NULL);
    for (const struct tree_node *n = tree_first(&m->rows); n != NULL; n = n->next) {
        free(((struct stored_row *)n->value)->data);
    }
    arena_done(&m->arena);
}

void memory_put(struct memory *m, struct bytes key, struct bytes row)
{
    struct tree_node *n = tree_reach(&m->rows, key);
    if (n == NULL) {
        n = tree_add_reached(&m->rows, key, sizeof(struct stored_row), true);
    }
    tree_set_live(&m->rows, n, true);
    struct stored_row *r = n->value;
    free(r->data);
    r->data = mem_copy(row.data, row.size);
    r->size = row.size;
}

void memory_remove(struct memory *m, struct bytes key)
{
    struct tree_node *n = tree_find(&m->rows, key);
    require(n != NULL);
    require(n->live);
    tree_set_live(&m->rows, n, false);
}

bool memory_add(struct memory *m, struct bytes account, int64_t quanta)
{
    int64_t *balance = tree_get(&m->accounts, account);
    if (balance == NULL) {
        balance = tree_add(&m->accounts, account, sizeof *balance, true)->value;
    }
    return num_int_add(*balance, quanta, balance) == NUM_OK;
}

/* Timers stand in order of time, log index, ordinal. */
static struct bytes timer_key(struct rules_time at, uint64_t index, uint32_t ordinal,
                              struct buf *out)
{
    buf_put_u64(out, (uint64_t)at.seconds ^ UINT64_C(1) << 63);
    buf_put_u32(out, at.nanos);
    buf_put_u64(out, index);
    buf_put_u32(out, ordinal);
    return buf_bytes(out);
}

static void add_timer(struct memory *m, const struct rules_schedule *s, uint64_t index)
{
    struct buf key;
    buf_init(&key, 64);
    struct memory_timer *t =
        tree_add(&m->timers, timer_key(s->at, index, s->ordinal, &key), sizeof *t, true)->value;
    buf_done(&key);
    t->at = s->at;
    t->event = arena_copy(&m->arena, s->event);
    t->args = arena_copy(&m->arena, s->args);
    t->legal = s->legal;
    t->ordinal = s->ordinal;
    memcpy(t->hash, s->hash, RULES_HASH_SIZE);
    m->waiting++;
}

void memory_apply(struct memory *m, const struct rules_out *out, uint64_t index)
{
    require(out->end == RULES_ACCEPTED);
    for (size_t i = 0; i < out->posting_count; i++) {
        const struct rules_posting *p = &out->postings[i];
        require(p->quanta > 0);
        require(memory_add(m, p->debit, -p->quanta));
        require(memory_add(m, p->credit, p->quanta));
    }
    for (size_t i = 0; i < out->row_count; i++) {
        const struct rules_row_change *c = &out->rows[i];
        if (c->removed) {
            memory_remove(m, c->key);
        } else {
            memory_put(m, c->key, c->row);
        }
    }
    for (size_t i = 0; i < out->schedule_count; i++) {
        add_timer(m, &out->schedules[i], index);
    }
}

static struct memory_timer *first_due(const struct memory *m, struct rules_time now)
{
    for (const struct tree_node *n = tree_first(&m->timers); n != NULL; n = n->next) {
        struct memory_timer *t = n->value;
        if (t->at.seconds > now.seconds ||
            (t->at.seconds == now.seconds && t->at.nanos > now.nanos)) {
            return NULL;
        }
        if (!t->fired) {
            return t;
        }
    }
    return NULL;
}

struct memory_timer *memory_fire(struct memory *m, struct rules_time now)
{
    struct memory_timer *t = first_due(m, now);
    if (t != NULL) {
        t->fired = true;
        m->waiting--;
    }
    return t;
}

bool memory_due(const struct memory *m, struct rules_time now)
{
    return first_due(m, now) != NULL;
}

const struct memory_timer *memory_retry(struct memory *m, uint64_t refused, struct bytes event,
                                        uint32_t ordinal)
{
    require(refused != 0);
    for (const struct tree_node *n = tree_first(&m->timers); n != NULL; n = n->next) {
        struct memory_timer *t = n->value;
        if (t->refused == refused &&
            (event.size == 0 || (bytes_equal(t->event, event) && t->ordinal == ordinal))) {
            t->refused = 0;
            t->fired = false;
            m->waiting++;
            return t;
        }
    }
    return NULL;
}

void memory_cancel(struct memory *m, struct bytes event)
{
    for (const struct tree_node *n = tree_first(&m->timers); n != NULL; n = n->next) {
        struct memory_timer *t = n->value;
        if (!t->fired && (event.size == 0 || bytes_equal(t->event, event))) {
            t->fired = true;
            m->waiting--;
        }
    }
}

void memory_postpone(struct memory *m, int64_t before, int64_t to)
{
    require(before <= to);
    for (const struct tree_node *n = tree_first(&m->timers); n != NULL; n = n->next) {
        struct memory_timer *t = n->value;
        if (t->at.seconds >= before) {
            return;
        }
        if (t->fired) {
            continue;
        }
        struct memory_timer moved = *t;
        struct buf key;
        moved.at = (struct rules_time){to, m->postponed++};
        moved.postponed = true;
        buf_init(&key, 64);
        /* No event has the log index 0, so this key is free. */
        const struct bytes free_key = timer_key(moved.at, 0, moved.ordinal, &key);
        *(struct memory_timer *)tree_add(&m->timers, free_key, sizeof moved, true)->value = moved;
        buf_done(&key);
        t->fired = true;
    }
}
