/* The content of a recorded request goes (ledger/state/erasures.h). */
#include <endian.h>
#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/holds.h"
#include "ledger/state/outcome.h"
#include "ledger/state/record.h"
#include "ledger/state/stored.h"
#include "ledger/state/stub.h"
#include "ledger/tables/range.h"
#include "rules/eval/adopt.h"

/* Where a request stands, and why it was void there; NONE: it was recorded. */
struct copy {
    uint64_t height;
    uint32_t index;
    enum reason reason;
};

struct erasing {
    struct ledger *l;
    struct arena *arena;
    struct arena scratch; /* of one block, or one event */
    struct ledger_erasure erasure;
    struct copy recorded;
    struct copy *voids; /* owned; in the order of the ledger */
    size_t void_count;
    struct stub stub;
    struct sha256 stubs; /* over all that were put in place */
};

static void must(err e, const struct errtext *why)
{
    if (failed(e)) {
        die("state database: %s", why->text);
    }
}

/* ---- what is stored ---- */

static void record_load(struct erasing *x, uint64_t position, struct stub_record *ret)
{
    struct errtext why = {{0}};
    struct buf value;
    buf_init_in(&value, x->arena, ROW_BYTES_MAX);
    must(stored_record(x->l->kv, position, &value, &ret->is, &why), &why);
    ret->stored = buf_bytes(&value);
}

static struct block *block_load(struct erasing *x, uint64_t height, struct arena *a)
{
    struct errtext why = {"a block is missing"};
    const uint64_t key = htobe64(height);
    struct block *block = NULL;
    struct bytes wire;
    const bool there = rows_get(&x->l->erasures.blocks, bytes_of(&key, sizeof(key)), &wire);
    must(there ? block_decode_stored(arena_copy(a, wire), a, &block, &why) : (err){ERR_CORRUPT},
         &why);
    return block;
}

/* A request that was sent again while leaders changed stands in several blocks. Void ones are rare:
 * admission keeps out what it can. */
static void voids_find(struct erasing *x)
{
    const struct errtext why = {"a stored void request does not decode"};
    struct kv_iter *it = range_open(x->l->kv, FAMILY_VOIDS, bytes_text("b"), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    while (kv_iter_next(it, &key, &value)) {
        struct cursor c = cursor_of(bytes_of(key.data + 1, key.size - 1));
        struct void_value v = {0};
        must(void_decode(value, &v), &why);
        const uint64_t height = cursor_u64(&c);
        if (memcmp(v.request_hash, x->erasure.request_hash, sizeof(v.request_hash)) == 0 &&
            height > ledger_history(x->l)->cut.height) {
            x->voids = mem_resize(x->voids, x->void_count + 1, sizeof(*x->voids));
            x->voids[x->void_count++] = (struct copy){height, cursor_u32(&c), v.reason};
        }
    }
    range_close(it);
}

static bool is_recorded(const struct erasing *x, const struct block *block, uint32_t index)
{
    uint8_t hash[32];
    for (size_t i = 0; i < x->void_count; i++) {
        if (x->voids[i].height == block->height && x->voids[i].index == index) {
            return false;
        }
    }
    block_request_hash(block, index, hash);
    return memcmp(hash, x->erasure.request_hash, sizeof(hash)) == 0;
}

/* ---- the stub ---- */

/* False: its records alone are too large. */
static bool stub_make(struct erasing *x, const struct block *block, struct bytes wire)
{
    struct errtext why = {{0}};
    struct envelope *envelope = NULL;
    struct stub *stub = &x->stub;
    size_t bytes = 0;
    must(envelope_decode(wire, x->arena, &envelope, &why), &why);
    const struct body *body = &envelope->body;
    const int32_t day = ledger_day(x->l, block->height, block->time_ns);
    *stub = (struct stub){.size = (uint32_t)wire.size, .envelope = *envelope};
    memcpy(stub->hash, x->erasure.request_hash, sizeof(stub->hash));
    timer_salt_of(x->l, block->height, body->salt, stub->timer_salt);
    stub->records = arena_new(x->arena, body->event_count, sizeof(*stub->records));
    for (uint32_t i = 0; i < body->event_count && bytes <= STUBS_BYTES_MAX; i++) {
        const struct ledger_cost cost =
            request_event_cost(x->l, block->height, day, &body->events[i]);
        stub->cost.steps += cost.steps;
        stub->cost.effects += cost.effects;
        stub->cost.bytes += cost.bytes;
        record_seal(body->salt, i, stub->records[i].seal);
        record_load(x, x->erasure.position + i, &stub->records[i]);
        bytes += stub->records[i].stored.size;
    }
    return bytes <= STUBS_BYTES_MAX;
}

/* Makes it, or takes the one that stands there. False: it has more than room bytes. */
static bool stub_find(struct erasing *x, uint64_t room)
{
    const struct block *block = block_load(x, x->erasure.height, x->arena);
    uint32_t index = 0;
    while (index < block->envelope_count && !is_recorded(x, block, index)) {
        index++;
    }
    require(index < block->envelope_count);
    x->recorded = (struct copy){block->height, index, REASON_NONE};
    if (block_is_stub(block, index)) {
        const struct stub *there = stub_decode(block->envelopes[index], x->arena);
        require(there != NULL); /* else it would have been void */
        x->stub = *there;
    } else if (!stub_make(x, block, block->envelopes[index])) {
        return false;
    }
    buf_clear(&x->l->value);
    stub_encode(&x->stub, &x->l->value);
    x->erasure.stub_bytes = (uint32_t)x->l->value.size;
    x->erasure.events = x->stub.envelope.body.event_count;
    return x->erasure.stub_bytes <= room;
}

/* Whether the ledger can be computed again with it. A salt that no timer needs goes, too. */
static bool stub_suffices(struct erasing *x)
{
    size_t timers = 0;
    for (uint32_t i = 0; i < x->erasure.events; i++) {
        const struct ledger_record *r = &x->stub.records[i].is;
        const struct ledger_contract *newest =
            contracts_find(&x->l->contracts, r->record.contract, 0, r->record.height);
        struct rules_out out;
        arena_reset(&x->scratch);
        if (!stub_adopt(x->l, r, NULL, &x->scratch, &out) ||
            (out.row_count > 0 && !rules_adoptable(stub_program(x->l, &r->record),
                                                   r->outcome.action, newest->program))) {
            return false;
        }
        timers += out.schedule_count;
    }
    if (timers == 0) {
        memset(x->stub.timer_salt, 0, sizeof(x->stub.timer_salt));
    }
    return true;
}

/* One that stands there already counts as it is: a forged one gives another record. */
static void stub_place(struct erasing *x, const struct copy *at)
{
    const uint64_t key = htobe64(at->height);
    struct buf *wire = &x->l->value;
    arena_reset(&x->scratch);
    struct block *block = block_load(x, at->height, &x->scratch);
    if (!block_is_stub(block, at->index)) {
        x->stub.reason = at->reason;
        x->stub.size = (uint32_t)block->envelopes[at->index].size;
        buf_clear(wire);
        stub_encode(&x->stub, wire);
        block_put_stub(block, at->index, buf_bytes(wire), &x->scratch);
        buf_clear(wire);
        block_encode(block, wire);
        rows_put(&x->l->erasures.blocks, bytes_of(&key, sizeof(key)), buf_bytes(wire));
    }
    sha256_add_u32(&x->stubs, (uint32_t)block->envelopes[at->index].size);
    sha256_add_bytes(&x->stubs, block->envelopes[at->index]);
    x->erasure.lowest = at->height < x->erasure.lowest ? at->height : x->erasure.lowest;
    x->erasure.highest = at->height > x->erasure.highest ? at->height : x->erasure.highest;
}

/* ---- the decision ---- */

/* A proposal is not checked, since one institution could then ask who is held without a trace. */
static bool is_held(const struct deed *d, const struct erasing *x)
{
    if (d->trial || !level_at_least(x->l, x->l->apply.head.height, LEVEL_6)) {
        return false;
    }
    struct holds holds;
    holds_init(&holds, x->l);
    bool found = holds_cover_party(&holds, x->stub.envelope.body.on_behalf);
    for (uint32_t i = 0; holds_exist(&holds) && !found && i < x->erasure.events; i++) {
        found = holds_cover_record(&holds, &x->stub.records[i].is);
    }
    holds_done(&holds);
    return found;
}

static void judge(struct deed *d, struct erasing *x, uint64_t position)
{
    struct stub_record named;
    uint64_t others = 0;
    record_load(x, position, &named);
    const struct record *r = &named.is.record;
    if (r->kind != RECORD_EVENT) {
        deed_reject(d, "29.2", "args.position: that is %s",
                    r->kind == RECORD_TIMER ? "a timer, which has no request of its own"
                                            : "a decision of institutions, which stays");
        return;
    }
    x->erasure.height = x->erasure.lowest = r->height;
    x->erasure.position = position - r->index;
    memcpy(x->erasure.request_hash, r->request_hash, sizeof(r->request_hash));
    if (erasures_find(x->l, &x->erasure, &others)) {
        deed_reject(d, "29.3", "args.position: that request is erased already");
        return;
    }
    voids_find(x);
    if (!stub_find(x, STUBS_BYTES_MAX - others)) {
        deed_reject(d, "29.4", "the records of what is erased in block %llu would be over %d bytes",
                    (unsigned long long)r->height, STUBS_BYTES_MAX);
    } else if (!stub_suffices(x)) {
        deed_reject(d, "29.5",
                    "the rows that it wrote cannot be computed again without its arguments");
    } else if (is_held(d, x)) {
        deed_reject(
            d, "29.8",
            "the erasure is deferred by a duty to keep this request; propose it again later");
    }
}

/* ["erase","29",0,first position,events,request hash,hash of its stubs] */
static void erase(struct deed *d, struct erasing *x)
{
    const struct ledger_head *now = &x->l->apply.head;
    uint8_t stubs[SHA256_SIZE];
    sha256_init(&x->stubs);
    stub_place(x, &x->recorded);
    for (size_t i = 0; i < x->void_count; i++) {
        stub_place(x, &x->voids[i]);
    }
    sha256_end(&x->stubs, stubs);
    x->erasure.decided_height = now->height;
    x->erasure.decided_position = now->position;
    x->erasure.decided_ns = now->time_ns;
    erasures_add(x->l, &x->erasure);
    buf_printf(&d->effects, "[[\"erase\",\"29\",0,%llu,%u,",
               (unsigned long long)x->erasure.position, x->erasure.events);
    json_put_hex(&d->effects, bytes_of(x->erasure.request_hash, SHA256_SIZE));
    buf_put_u8(&d->effects, ',');
    json_put_hex(&d->effects, bytes_of(stubs, sizeof(stubs)));
    buf_put_text(&d->effects, "]]");
}

bool govern_erase_counted(struct deed *d)
{
    if (d->l->erasures.judged_count++ >= ERASURES_A_BLOCK_MAX) {
        deed_reject(d, "29.6", "one block judges %d erasures at most; ask again",
                    ERASURES_A_BLOCK_MAX);
    }
    return d->clause == NULL;
}

bool govern_erase_retained(struct deed *d, uint64_t position)
{
    const uint64_t oldest = ledger_history(d->l)->cut.position;
    if (position < oldest) {
        deed_reject(d, "29.7", "record %llu is pruned already; the oldest record is %llu",
                    (unsigned long long)position, (unsigned long long)oldest);
    }
    return d->clause == NULL;
}

void govern_erase_request(struct deed *d, uint64_t position)
{
    if (!govern_erase_retained(d, position)) {
        return;
    }
    struct erasing x = {.l = d->l, .arena = &d->l->apply.event_arena};
    arena_init(&x.scratch, RULES_APPLY_ARENA_MAX);
    judge(d, &x, position);
    if (d->clause == NULL && !d->trial) {
        erase(d, &x);
    }
    arena_done(&x.scratch);
    free(x.voids);
}

void govern_erase(struct deed *d)
{
    const int64_t position = d->numbers[ARG_POSITION];
    if (position < 0 || (uint64_t)position >= d->l->head.position) {
        deed_reject(d, "29.1", "args.position: there is no such record");
    } else if (govern_erase_counted(d)) {
        govern_erase_request(d, (uint64_t)position);
    }
}
