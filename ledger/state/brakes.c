#include "ledger/state/brakes.h"

#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define BRAKE_PREFIX "brake/"

enum { BRAKE_VERSION = 1 };

/* ---- in memory ---- */

/* The index of the first decision about that contract or a later one. */
static size_t lower_bound(const struct brakes *b, struct bytes contract)
{
    size_t first = 0;
    size_t end = b->count;
    while (first < end) {
        const size_t middle = first + ((end - first) / 2);
        if (bytes_compare(bytes_text(b->list[middle].contract), contract) < 0) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }
    return first;
}

struct brake *brakes_of(const struct brakes *b, struct bytes contract, size_t *ret_count)
{
    const size_t first = lower_bound(b, contract);
    size_t end = first;
    while (end < b->count && bytes_equal(bytes_text(b->list[end].contract), contract)) {
        end++;
    }
    *ret_count = end - first;
    return end == first ? NULL : &b->list[first];
}

static void insert(struct brakes *b, const struct brake *brake)
{
    const struct bytes contract = bytes_text(brake->contract);
    size_t earlier = 0;
    (void)brakes_of(b, contract, &earlier);
    const size_t at = lower_bound(b, contract) + earlier;
    require(earlier == 0 || b->list[at - 1].position < brake->position);
    b->list = mem_resize(b->list, b->count + 1, sizeof *b->list);
    memmove(&b->list[at + 1], &b->list[at], (b->count - at) * sizeof *b->list);
    b->list[at] = *brake;
    b->count++;
}

void brakes_done(struct brakes *b)
{
    free(b->list);
    *b = (struct brakes){0};
}

static void follow(struct brake_status *status, const struct brake *brake)
{
    switch (brake->kind) {
    case BRAKE_PAUSE:
        if (brake->time_ns >= status->grace_end_ns) {
            status->outage_begin_ns = brake->time_ns;
        }
        status->paused = true;
        status->stopped_ns = brake->time_ns;
        status->outage_end_ns = status->grace_end_ns = 0;
        return;
    case BRAKE_RESUME:
        status->paused = false;
        status->outage_end_ns = brake->time_ns;
        status->grace_end_ns = brake->grace_end_ns;
        break;
    case BRAKE_CANCEL:
        status->stopped_ns = status->paused ? status->stopped_ns : brake->time_ns;
        break;
    }
    status->swept = brake->swept;
}

struct brake_status brakes_status(const struct brakes *b, struct bytes contract, uint64_t below)
{
    struct brake_status status = {.paused = false};
    size_t count = 0;
    const struct brake *list = brakes_of(b, contract, &count);
    for (size_t i = 0; i < count && list[i].height < below; i++) {
        follow(&status, &list[i]);
        status.sweeping = status.sweeping || list[i].swept_height >= below;
    }
    if (!status.paused && !status.sweeping) {
        status.stopped_ns = 0;
    }
    return status;
}

struct brake_status ledger_brake(const struct ledger *l, struct bytes contract)
{
    return brakes_status(&l->brakes, contract, next_height(l));
}

uint64_t ledger_announced_grace_end_ns(const struct ledger *l, struct bytes contract)
{
    size_t count = 0;
    const struct brake *list = brakes_of(&l->brakes, contract, &count);
    uint64_t end_ns = 0;
    for (size_t i = 0; i < count && list[i].height < next_height(l); i++) {
        end_ns = list[i].kind == BRAKE_RESUME ? list[i].grace_end_ns : end_ns;
    }
    return end_ns;
}

bool ledger_stopped_after(const struct ledger *l, struct bytes contract, uint64_t height)
{
    size_t count = 0;
    const struct brake *list = brakes_of(&l->brakes, contract, &count);
    for (size_t i = 0; i < count; i++) {
        if (list[i].height > height && list[i].kind != BRAKE_RESUME) {
            return true;
        }
    }
    return false;
}

size_t ledger_paused_contracts(const struct ledger *l, struct bytes *ret_first)
{
    size_t paused = 0;
    size_t count = 0;
    for (size_t i = 0; i < l->brakes.count; i += count) {
        const struct bytes contract = bytes_text(l->brakes.list[i].contract);
        (void)brakes_of(&l->brakes, contract, &count);
        if (ledger_brake(l, contract).paused && paused++ == 0) {
            *ret_first = contract;
        }
    }
    return paused;
}

/* ---- stored ---- */

void brake_store(struct ledger *l, const struct brake *brake)
{
    buf_clear(&l->key);
    buf_put_text(&l->key, BRAKE_PREFIX);
    buf_put_u64(&l->key, brake->position);
    buf_clear(&l->value);
    buf_put_u8(&l->value, BRAKE_VERSION);
    buf_put_u8(&l->value, (uint8_t)brake->kind);
    buf_put_sized(&l->value, bytes_text(brake->contract));
    buf_put_sized(&l->value, bytes_text(brake->event));
    buf_put_u64(&l->value, brake->height);
    buf_put_u64(&l->value, brake->time_ns);
    buf_put_u64(&l->value, brake->grace_end_ns);
    buf_put_u64(&l->value, brake->swept_height);
    buf_put_u64(&l->value, brake->swept);
    buf_put(&l->value, brake->cursor, sizeof brake->cursor);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
    l->brakes.changed = true;
}

void brake_add(struct ledger *l, const struct brake *brake)
{
    insert(&l->brakes, brake);
    brake_store(l, brake);
}

static void read_name(struct cursor *c, char ret[NAME_BYTES_MAX + 1])
{
    const struct bytes name = cursor_sized(c, NAME_BYTES_MAX);
    if (name.size > 0) {
        memcpy(ret, name.data, name.size);
    }
    ret[name.size] = '\0';
}

static bool decode(struct bytes key, struct bytes value, struct brake *ret)
{
    struct cursor k = cursor_of(key);
    struct cursor c = cursor_of(value);
    (void)cursor_bytes(&k, strlen(BRAKE_PREFIX));
    ret->position = cursor_u64(&k);
    const uint8_t version = cursor_u8(&c);
    const uint8_t kind = cursor_u8(&c);
    ret->kind = (enum brake_kind)kind;
    read_name(&c, ret->contract);
    read_name(&c, ret->event);
    ret->height = cursor_u64(&c);
    ret->time_ns = cursor_u64(&c);
    ret->grace_end_ns = cursor_u64(&c);
    ret->swept_height = cursor_u64(&c);
    ret->swept = cursor_u64(&c);
    cursor_copy(&c, ret->cursor, sizeof ret->cursor);
    return cursor_done(&k) && cursor_done(&c) && version == BRAKE_VERSION && kind >= BRAKE_PAUSE &&
           kind <= BRAKE_CANCEL;
}

err brakes_load(struct ledger *l, struct errtext *reterr)
{
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(BRAKE_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &key, &value)) {
        struct brake brake = {.position = 0};
        sound = decode(key, value, &brake);
        if (sound) {
            insert(&l->brakes, &brake);
        }
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored pause does not decode");
}
