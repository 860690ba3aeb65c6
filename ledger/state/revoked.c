#include "ledger/state/revoked.h"

#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/tables/range.h"

#define REVOKED_PREFIX "revoked/" /* of FAMILY_META */
enum { REVOKED_VERSION = 1, REVOKED_KEY_MAX = sizeof(REVOKED_PREFIX) + NAME_BYTES_MAX + 1 + 32 };

static void key_make(struct bytes institution, const uint8_t *certificate, struct buf *ret)
{
    buf_init(ret, REVOKED_KEY_MAX);
    buf_put_text(ret, REVOKED_PREFIX);
    buf_put_bytes(ret, institution);
    buf_put_u8(ret, 0);
    if (certificate != NULL) {
        buf_put(ret, certificate, 32);
    }
    require(!ret->overflow);
}

/* How many entries begin like that. */
static err count_of(const struct ledger *l, struct bytes prefix, uint64_t *ret,
                    struct errtext *reterr)
{
    struct kv_iter *it = range_open(l->kv, FAMILY_META, prefix, bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    *ret = 0;
    while (kv_iter_next(it, &key, &value)) {
        (*ret)++;
    }
    return kv_iter_close(it, reterr);
}

err revoked_load(struct ledger *l, struct errtext *reterr)
{
    require(l != NULL);
    for (size_t i = 0; i < l->institutions.count; i++) {
        uint64_t count = 0;
        struct buf key;
        key_make(bytes_text(l->institutions.rows[i].name), NULL, &key);
        const err e = count_of(l, buf_bytes(&key), &count, reterr);
        buf_done(&key);
        TRY(e);
        l->revoked += count;
        l->revoked_most = count > l->revoked_most ? count : l->revoked_most;
    }
    return err_ok();
}

uint64_t ledger_revoked_count(const struct ledger *l)
{
    require(l != NULL);
    return l->revoked;
}

bool ledger_certificate_revoked(const struct ledger *l, struct bytes institution,
                                const uint8_t certificate[32])
{
    struct errtext why = {{0}};
    struct buf value;
    struct buf key;
    require(l != NULL);
    if (l->revoked == 0 || institution.size > NAME_BYTES_MAX) {
        return false;
    }
    key_make(institution, certificate, &key);
    buf_init(&value, 64);
    err e = kv_get(l->kv, FAMILY_META, buf_bytes(&key), &value, &why);
    buf_done(&value);
    buf_done(&key);
    if (failed(e) && !err_is(e, ERR_NOT_FOUND)) {
        die("state database: %s", why.text);
    }
    return !failed(e);
}

bool revoked_add(struct ledger *l, struct bytes institution, const uint8_t certificate[32])
{
    struct errtext why = {{0}};
    uint64_t count = 0;
    struct buf key;
    require(l != NULL);
    key_make(institution, NULL, &key);
    err e = count_of(l, buf_bytes(&key), &count, &why);
    buf_done(&key);
    if (failed(e)) {
        die("state database: %s", why.text);
    }
    if (count >= REVOKED_MAX || ledger_certificate_revoked(l, institution, certificate)) {
        return false;
    }
    key_make(institution, certificate, &key);
    buf_clear(&l->value);
    buf_put_u8(&l->value, REVOKED_VERSION);
    buf_put_u64(&l->value, l->apply.head.height);
    kv_batch_put(l->batch, l->kv, FAMILY_META, buf_bytes(&key), buf_bytes(&l->value));
    buf_done(&key);
    l->revoked++;
    l->revoked_most = count >= l->revoked_most ? count + 1 : l->revoked_most;
    return true;
}
