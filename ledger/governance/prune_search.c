#include "ledger/governance/prune_search.h"

#include <string.h>

#include "base/cursor.h"
#include "base/require.h"
#include "base/scoped.h"
#include "ledger/state/holds.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/stub.h"
#include "rules/model/civil.h"

#define DAY_NS (UINT64_C(86400) * 1000000000)

/* Per slice. They decide what each block stores: never change them. */
enum { SLICE_RECORDS = 256, SLICE_EFFECTS_BYTES = 64 << 10 };

struct search {
    uint64_t height, position, held_height;
    uint8_t digest[SHA256_SIZE];
};

static void must(err e, const struct errtext *why)
{
    if (failed(e)) {
        die("state database: %s", why->text);
    }
}

static void search_store(struct ledger *l, const struct search *s)
{
    struct buf *cursor = &l->history.cursor;
    buf_clear(cursor);
    buf_put_u64(cursor, s->height);
    buf_put_u64(cursor, s->position);
    buf_put_u64(cursor, s->held_height);
    buf_put(cursor, s->digest, sizeof s->digest);
}

static struct search search_load(const struct ledger *l)
{
    struct cursor c = cursor_of(buf_bytes(&l->history.cursor));
    struct search s;
    s.height = cursor_u64(&c);
    s.position = cursor_u64(&c);
    s.held_height = cursor_u64(&c);
    cursor_copy(&c, s.digest, sizeof s.digest);
    require(cursor_done(&c));
    return s;
}

bool prune_search_begin(struct ledger *l, uint64_t height)
{
    struct holds holds;
    holds_init(&holds, l);
    const bool is_needed = holds_exist(&holds);
    if (is_needed) {
        struct search s = {.height = height, .position = l->history.is.cut.position};
        memcpy(s.digest, holds.digest, sizeof s.digest);
        search_store(l, &s);
        l->history.is.phase = HISTORY_HOLDS;
    }
    holds_done(&holds);
    return is_needed;
}

/* A stub keeps this name, so a replay finds the same. Empty: the request does not decode. */
static struct bytes requester(const struct block *block, uint32_t index, struct arena *a)
{
    if (block_is_stub(block, index)) {
        const struct stub *stub = stub_decode(block->envelopes[index], a);
        return stub == NULL ? bytes_text("") : stub->envelope.body.on_behalf;
    }
    struct envelope *envelope = NULL;
    return failed(envelope_decode(block->envelopes[index], a, &envelope, NULL))
               ? bytes_text("")
               : envelope->body.on_behalf;
}

static bool has_held_requester(const struct holds *holds, uint64_t height)
{
    SCOPED(buf) wire = buf_empty(STORED_BLOCK_BYTES_MAX);
    struct errtext why;
    struct arena of_block;
    struct arena of_request;
    struct block *block = NULL;
    bool found = false;
    arena_init(&of_block, RULES_APPLY_ARENA_MAX);
    arena_init(&of_request, RULES_APPLY_ARENA_MAX);
    must(stored_block(holds->l->kv, height, &wire, &why), &why);
    must(block_decode_stored(buf_bytes(&wire), &of_block, &block, &why), &why);
    for (uint32_t i = 0; i < block->envelope_count && !found; i++) {
        arena_reset(&of_request);
        found = holds_cover_party(holds, requester(block, i, &of_request));
    }
    arena_done(&of_request);
    arena_done(&of_block);
    return found;
}

/* Advances by one slice, at most to the position `end`. */
static void search_records(struct holds *holds, struct search *s, uint64_t end)
{
    SCOPED(buf) value = buf_empty(ROW_BYTES_MAX);
    uint64_t height = 0; /* of the previous record */
    size_t bytes = 0;
    for (size_t count = 0;
         s->position < end && count < SLICE_RECORDS && bytes < SLICE_EFFECTS_BYTES; count++) {
        struct ledger_record record;
        struct errtext why;
        buf_clear(&value);
        must(stored_record(holds->l->kv, s->position, &value, &record, &why), &why);
        const bool is_new_block = record.record.height != height;
        height = record.record.height;
        if (s->held_height == 0 && (holds_cover_record(holds, &record) ||
                                    (is_new_block && has_held_requester(holds, height)))) {
            s->held_height = height;
        }
        bytes += record.effects_json.size;
        s->position++;
    }
}

/* A cut right before a held block would show everybody whose record follows it. So it is made at
 * the start of that block's year, in UTC. */
static struct history_cut cut_before_year_of(const struct ledger *l, uint64_t height)
{
    struct history_cut cut;
    struct errtext why;
    must(history_cut_after(l, height, &cut, &why), &why);
    const int32_t day = (int32_t)(cut.time_ns / DAY_NS);
    const int32_t new_year = day - (civil_day_of_year(day) - 1);
    must(history_cut_before(l, (uint64_t)new_year * DAY_NS, &cut, &why), &why);
    require(cut.height < height);
    return cut;
}

struct prune_search_result prune_search_slice(struct ledger *l)
{
    struct search s = search_load(l);
    struct prune_search_result result = {.is_done = true};
    struct errtext why;
    struct holds holds;
    must(history_cut_after(l, s.height, &result.cut, &why), &why);
    holds_init(&holds, l);
    if (memcmp(s.digest, holds.digest, sizeof s.digest) != 0) {
        memcpy(s.digest, holds.digest, sizeof s.digest);
        s.position = l->history.is.cut.position;
        s.held_height = 0;
    }
    search_records(&holds, &s, result.cut.position);
    holds_done(&holds);
    buf_clear(&l->history.cursor);
    if (s.position < result.cut.position) {
        result.is_done = false;
        search_store(l, &s);
    } else if (s.held_height != 0) {
        result.is_deferred = true;
        result.cut = cut_before_year_of(l, s.held_height);
    }
    return result;
}
