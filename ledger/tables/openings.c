#include "ledger/tables/openings.h"

#include "base/cursor.h"
#include "crypto/sha256.h"
#include "ledger/tables/families.h"

enum { OPENING_VERSION = 1, OPENING_BYTES = 1 + 8 + 32 };

static void key_init(struct buf *key, struct bytes account)
{
    uint8_t hash[SHA256_SIZE];
    sha256(account.data, account.size, hash);
    buf_init(key, sizeof "opening/" + sizeof hash);
    buf_put_text(key, "opening/");
    buf_put(key, hash, sizeof hash);
}

err opening_read(struct kv *kv, struct bytes account, struct account_head *ret,
                 struct errtext *reterr)
{
    struct buf key;
    struct buf value;
    *ret = (struct account_head){.count = 0};
    key_init(&key, account);
    buf_init(&value, OPENING_BYTES);
    err e = kv_get(kv, FAMILY_META, buf_bytes(&key), &value, reterr);
    if (!failed(e)) {
        struct cursor c = cursor_of(buf_bytes(&value));
        const uint8_t version = cursor_u8(&c);
        ret->count = cursor_u64(&c);
        cursor_copy(&c, ret->chain, sizeof ret->chain);
        if (!cursor_done(&c) || version != OPENING_VERSION) {
            e = err_fail(reterr, ERR_CORRUPT, "the opening of an account does not decode");
        }
    }
    buf_done(&value);
    buf_done(&key);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

void opening_put(struct kv_batch *batch, const struct kv *kv, struct bytes account,
                 const struct account_head *head)
{
    struct buf key;
    struct buf value;
    key_init(&key, account);
    buf_init(&value, OPENING_BYTES);
    buf_put_u8(&value, OPENING_VERSION);
    buf_put_u64(&value, head->count);
    buf_put(&value, head->chain, sizeof head->chain);
    kv_batch_put(batch, kv, FAMILY_META, buf_bytes(&key), buf_bytes(&value));
    buf_done(&value);
    buf_done(&key);
}
