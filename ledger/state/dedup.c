/* Keys and values of the request index, which makes submission idempotent. */
#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/request.h"

enum { REQUEST_ENTRY_VERSION = 1, REQUEST_ENTRY_PRUNED = 2, PRUNED_HASH_SIZE = 8 };

bool request_entry_matches(const struct request_entry *entry, const uint8_t hash[32])
{
    return memcmp(entry->hash, hash, entry->pruned ? PRUNED_HASH_SIZE : sizeof(entry->hash)) == 0;
}

void request_entry_key(struct bytes party, const uint8_t id[16], struct buf *key)
{
    require(key != NULL);
    buf_clear(key);
    buf_put_bytes(key, party); /* holds no 00: names are text without NUL */
    buf_put_u8(key, 0);
    buf_put(key, id, REQUEST_ID_SIZE);
}

void request_entry_put(const struct request_entry *entry, struct buf *value)
{
    require(entry != NULL);
    buf_clear(value);
    if (entry->pruned) {
        buf_put_u8(value, REQUEST_ENTRY_PRUNED);
        buf_put(value, entry->hash, PRUNED_HASH_SIZE);
        return;
    }
    buf_put_u8(value, REQUEST_ENTRY_VERSION);
    buf_put(value, entry->hash, sizeof(entry->hash));
    buf_put_u64(value, entry->height);
    buf_put_u64(value, entry->position);
    buf_put_u32(value, entry->count);
}

err request_entry_decode(struct bytes value, struct request_entry *ret)
{
    struct cursor c = cursor_of(value);
    struct request_entry entry = {0};
    const uint8_t version = cursor_u8(&c);
    if (version == REQUEST_ENTRY_PRUNED && cursor_left(&c) == PRUNED_HASH_SIZE) {
        *ret = (struct request_entry){.pruned = true};
        cursor_copy(&c, ret->hash, PRUNED_HASH_SIZE);
        return err_ok();
    }
    if (version != REQUEST_ENTRY_VERSION) {
        cursor_fail(&c);
    }
    cursor_copy(&c, entry.hash, sizeof(entry.hash));
    entry.height = cursor_u64(&c);
    entry.position = cursor_u64(&c);
    entry.count = cursor_u32(&c);
    if (!cursor_done(&c)) {
        return (err){ERR_CORRUPT};
    }
    *ret = entry;
    return err_ok();
}
