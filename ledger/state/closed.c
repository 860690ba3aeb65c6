#include "ledger/state/closed.h"

#include "base/cursor.h"
#include "base/key_ranges.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/state/state.h"

enum { CLOSED_VERSION = 1 };

static struct bytes mark_key(struct ledger *l, struct bytes name)
{
    buf_clear(&l->key);
    buf_put_text(&l->key, CLOSED_PREFIX);
    buf_put_bytes(&l->key, name);
    return buf_bytes(&l->key);
}

static struct bytes reserved_key(struct ledger *l, struct bytes name)
{
    const struct bytes parts[] = {bytes_of(l->id, sizeof l->id), name};
    uint8_t hash[SHA256_SIZE];
    sha256_tagged("concordat/reserved-name/v1\n", parts, 2, hash);
    buf_clear(&l->key);
    buf_put_text(&l->key, "reserved/");
    buf_put(&l->key, hash, sizeof hash);
    return buf_bytes(&l->key);
}

void closed_mark(struct ledger *l, struct bytes name)
{
    buf_clear(&l->value);
    buf_put_u8(&l->value, CLOSED_VERSION);
    buf_put_u64(&l->value, l->apply.head.height);
    rows_put(&l->closed, mark_key(l, name), buf_bytes(&l->value));
}

bool closed_name_reserved(struct ledger *l, struct bytes name)
{
    struct bytes value;
    return rows_get(&l->closed, reserved_key(l, name), &value);
}

static uint64_t closed_height(struct ledger *l, struct bytes name)
{
    struct bytes value;
    const bool marked = rows_get(&l->closed, mark_key(l, name), &value);
    require(marked);
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    const uint64_t height = cursor_u64(&c);
    if (!cursor_done(&c) || version != CLOSED_VERSION) {
        die("state database: the mark of a closed party does not decode");
    }
    return height;
}

static bool had_key_after(const struct party *party, uint64_t height)
{
    for (size_t i = 0; party != NULL && i < party->key_count; i++) {
        if (party->keys[i].revoked_height == 0 || party->keys[i].revoked_height > height) {
            return true;
        }
    }
    return false;
}

/* Deletes the entries by request id that l->key stands for, with any id. */
static void delete_with_any_id(struct ledger *l, size_t family)
{
    const struct bytes prefix = bytes_of(l->key.data, l->key.size - REQUEST_ID_SIZE);
    key_prefix_end(prefix, &l->value);
    kv_batch_delete_range(l->batch, l->kv, family, prefix, buf_bytes(&l->value));
}

void closed_sweep(struct ledger *l, struct bytes name)
{
    static const uint8_t ANY_ID[REQUEST_ID_SIZE];
    static const uint8_t VERSION = CLOSED_VERSION;
    const uint64_t height = closed_height(l, name);
    if (height > l->history.is.cut.height) {
        return;
    }
    rows_remove(&l->closed, mark_key(l, name));
    const struct party *party = parties_find(&l->parties, name);
    if (had_key_after(party, height)) {
        return;
    }
    if (party != NULL) {
        grants_remove_all(l, name);
        parties_delete(&l->parties, l->batch, party);
    }
    name_delete(l, name);
    request_entry_key(name, ANY_ID, &l->key);
    delete_with_any_id(l, FAMILY_REQUESTS);
    void_id_key(name, ANY_ID, &l->key);
    delete_with_any_id(l, FAMILY_VOIDS);
    rows_put(&l->closed, reserved_key(l, name), bytes_of(&VERSION, sizeof VERSION));
}
