#include "ledger/state/read_policies.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"

#define POLICY_PREFIX "policy/"

enum { VALUE_VERSION = 1, KEY_BYTES_MAX = 4 * NAME_BYTES_MAX };

struct revision {
    uint64_t latest, height;
    uint64_t previous; /* what readers see until the block of that height is finished */
};

void read_policies_init(struct read_policies *p, const uint64_t map_seed[2])
{
    map_init(&p->revisions, map_seed[0], map_seed[1]);
}

void read_policies_done(struct read_policies *p)
{
    struct bytes key;
    void *revision = NULL;
    for (size_t at = 0; map_next(&p->revisions, &at, &key, &revision);) {
        free(revision);
    }
    map_done(&p->revisions);
}

static void key_init(struct buf *key, const struct ledger_contract *contract)
{
    buf_init(key, KEY_BYTES_MAX);
    buf_put_text(key, POLICY_PREFIX);
    buf_put_bytes(key, contract->name);
    buf_put_u8(key, 0);
    buf_put_u64(key, contract->version);
    require(!key->overflow);
}

static err decode(struct bytes value, struct ledger_read_policy *ret, struct errtext *reterr)
{
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    ret->revision = cursor_u64(&c);
    ret->height = cursor_u64(&c);
    ret->text = cursor_sized(&c, READ_POLICY_BYTES_MAX);
    return cursor_done(&c) && version == VALUE_VERSION
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT, "a stored read policy does not decode");
}

static struct revision *revision_of(struct read_policies *p, struct bytes key)
{
    struct revision *r = map_get(&p->revisions, key);
    if (r == NULL) {
        r = mem_new(1, sizeof(*r));
        (void)map_put(&p->revisions, key, r);
    }
    return r;
}

err read_policies_load(struct ledger *l, struct errtext *reterr)
{
    struct kv_iter *it =
        range_open(l->kv, FAMILY_META, bytes_text(POLICY_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        struct ledger_read_policy policy;
        e = decode(value, &policy, reterr);
        *revision_of(&l->read_policies, key) =
            (struct revision){.latest = policy.revision, .height = policy.height};
    }
    return iter_end(it, e, reterr);
}

uint64_t read_policy_put(struct ledger *l, const struct ledger_contract *contract,
                         struct bytes text)
{
    require(text.size <= READ_POLICY_BYTES_MAX);
    struct buf key;
    key_init(&key, contract);
    struct revision *r = revision_of(&l->read_policies, buf_bytes(&key));
    if (r->height != l->apply.head.height) {
        r->height = l->apply.head.height;
        r->previous = r->latest;
    }
    r->latest++;
    buf_clear(&l->value);
    buf_put_u8(&l->value, VALUE_VERSION);
    buf_put_u64(&l->value, r->latest);
    buf_put_u64(&l->value, r->height);
    buf_put_sized(&l->value, text);
    require(!l->value.overflow);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&key), buf_bytes(&l->value));
    buf_done(&key);
    return r->latest;
}

bool read_policy_is_unfinished(const struct ledger *l, const struct ledger_contract *contract)
{
    struct buf key;
    key_init(&key, contract);
    const struct revision *r = map_get(&l->read_policies.revisions, buf_bytes(&key));
    buf_done(&key);
    return r != NULL && r->height > l->head.height;
}

uint64_t ledger_read_policy_revision(const struct ledger *l, struct bytes contract,
                                     uint64_t version)
{
    require(l != NULL);
    if (l->read_policies.revisions.count == 0) {
        return 0;
    }
    const struct ledger_contract *c =
        contracts_find(&l->contracts, contract, version, next_height(l));
    if (c == NULL) {
        return 0;
    }
    struct buf key;
    key_init(&key, c);
    const struct revision *r = map_get(&l->read_policies.revisions, buf_bytes(&key));
    buf_done(&key);
    if (r == NULL) {
        return 0;
    }
    return r->height <= l->head.height ? r->latest : r->previous;
}

err ledger_read_policy(const struct ledger *l, struct bytes contract, uint64_t version,
                       struct arena *a, struct ledger_read_policy *ret, struct errtext *reterr)
{
    *ret = (struct ledger_read_policy){0};
    if (ledger_read_policy_revision(l, contract, version) == 0) {
        return err_ok();
    }
    struct buf key;
    struct buf value;
    struct ledger_read_policy found = {0};
    key_init(&key, contracts_find(&l->contracts, contract, version, next_height(l)));
    buf_init(&value, READ_POLICY_BYTES_MAX + 64);
    err e = kv_get(l->kv, FAMILY_META, buf_bytes(&key), &value, reterr);
    e = failed(e) ? e : decode(buf_bytes(&value), &found, reterr);
    if (!failed(e) && !keep(a, found.text, &found.text)) {
        e = no_room(reterr);
    }
    if (!failed(e)) {
        *ret = found;
    }
    buf_done(&key);
    buf_done(&value);
    return e;
}
