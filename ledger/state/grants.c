#include "ledger/state/grants.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/days.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define GRANT_PREFIX "grant/" /* of FAMILY_META */

enum { GRANT_VERSION = 1, DAY_OFFSET = 1 << 30 /* days before 1970 are stored, too */ };

/* ---- in memory ---- */

static struct bytes own(struct bytes text)
{
    return bytes_of(mem_copy(text.data, text.size), text.size);
}

static void drop(struct grants *g, size_t at)
{
    free((void *)(uintptr_t)g->list[at].party.data);
    free((void *)(uintptr_t)g->list[at].contract.data);
    free((void *)(uintptr_t)g->list[at].place.data);
    g->list[at] = g->list[--g->count];
}

static void add(struct grants *g, const struct ledger_grant *grant)
{
    g->list = mem_resize(g->list, g->count + 1, sizeof(*g->list));
    g->list[g->count] = *grant;
    g->list[g->count].party = own(grant->party);
    g->list[g->count].contract = own(grant->contract);
    g->list[g->count++].place = own(grant->place);
}

void grants_done(struct grants *g)
{
    require(g != NULL);
    while (g->count > 0) {
        drop(g, g->count - 1);
    }
    free(g->list);
    *g = (struct grants){.count = 0};
}

const struct ledger_grant *grants_find(const struct grants *g, const struct ledger_grant *like)
{
    for (size_t i = 0; i < g->count; i++) {
        if (bytes_equal(g->list[i].party, like->party) &&
            bytes_equal(g->list[i].contract, like->contract) &&
            bytes_equal(g->list[i].place, like->place)) {
            return &g->list[i];
        }
    }
    return NULL;
}

const struct ledger_grant *ledger_grants(const struct ledger *l, size_t *ret_count)
{
    require(l != NULL);
    *ret_count = l->grants.count;
    return l->grants.list;
}

const struct ledger_grant *ledger_party_grants(const struct ledger *l, struct bytes party,
                                               struct arena *a, size_t *ret_count)
{
    struct ledger_grant *list = arena_new(a, l->grants.count + 1, sizeof(*list));
    *ret_count = 0;
    for (size_t i = 0; i < l->grants.count; i++) {
        if (bytes_equal(l->grants.list[i].party, party)) {
            list[(*ret_count)++] = l->grants.list[i];
        }
    }
    return list;
}

bool ledger_grant_counts(const struct ledger *l, const struct ledger_grant *grant, uint64_t now_ns)
{
    return ledger_day(l, next_height(l), now_ns) <= grant->until;
}

/* ---- as stored ---- */

static void key_put(struct buf *key, const struct ledger_grant *grant)
{
    buf_clear(key);
    buf_put_text(key, GRANT_PREFIX);
    buf_put_bytes(key, grant->party);
    buf_put_u8(key, 0);
    buf_put_bytes(key, grant->contract);
    buf_put_u8(key, 0);
    buf_put_bytes(key, grant->place);
}

/* A text up to the next 00, or the rest. */
static struct bytes next_text(struct bytes *rest)
{
    size_t size = 0;
    while (size < rest->size && rest->data[size] != 0) {
        size++;
    }
    const struct bytes text = bytes_of(rest->data, size);
    const size_t taken = size + (size < rest->size);
    *rest = bytes_of(rest->data + taken, rest->size - taken);
    return text;
}

static bool entry_read(struct grants *g, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof(GRANT_PREFIX) - 1;
    struct bytes rest = bytes_of(key.data + prefix, key.size - prefix);
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    struct ledger_grant grant = {.height = cursor_u64(&c)};
    grant.until = (int32_t)((int64_t)cursor_u32(&c) - DAY_OFFSET);
    grant.party = next_text(&rest);
    grant.contract = next_text(&rest);
    grant.place = next_text(&rest);
    if (!cursor_done(&c) || version != GRANT_VERSION || grant.place.size == 0 || rest.size > 0) {
        return false;
    }
    add(g, &grant);
    return true;
}

err grants_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(GRANT_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &key, &value)) {
        sound = entry_read(&l->grants, key, value);
    }
    TRY(kv_iter_close(it, reterr));
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored grant does not decode");
}

static void forget(struct ledger *l, size_t at)
{
    key_put(&l->key, &l->grants.list[at]);
    kv_batch_delete(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key));
    drop(&l->grants, at);
}

bool grant_put(struct ledger *l, const struct ledger_grant *grant, int32_t today)
{
    struct grants *g = &l->grants;
    require(l != NULL);
    for (size_t i = g->count; i > 0; i--) {
        const struct ledger_grant *old = &g->list[i - 1];
        if (old->until < today || old == grants_find(g, grant)) {
            forget(l, i - 1);
        }
    }
    if (grant->until < today) {
        return true;
    }
    if (g->count >= GRANTS_MAX) {
        return false;
    }
    add(g, grant);
    key_put(&l->key, grant);
    buf_clear(&l->value);
    buf_put_u8(&l->value, GRANT_VERSION);
    buf_put_u64(&l->value, grant->height);
    buf_put_u32(&l->value, (uint32_t)((int64_t)grant->until + DAY_OFFSET));
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&l->key), buf_bytes(&l->value));
    return true;
}
