#include "storage/kv_peek.h"

#include "base/require.h"
#include "storage/kv_rocks.h"

enum { SKIPS_MAX = 16 }; /* tombstones and overwritten values between two pairs */

bool kv_peek(struct kv *kv, size_t family, struct bytes from, void *ctx,
             bool (*on_pair)(void *ctx, struct bytes key, struct bytes value))
{
    rocksdb_readoptions_t *options = rocksdb_readoptions_create();
    rocksdb_readoptions_set_verify_checksums(options, 1);
    rocksdb_readoptions_set_max_skippable_internal_keys(options, SKIPS_MAX);
    rocksdb_iterator_t *it =
        rocksdb_create_iterator_cf(kv->db, options, kv_rocks_family(kv, family));
    require(!kv->sequence[family]);
    rocksdb_iter_seek(it, kv_rocks_chars(from), from.size);
    for (; rocksdb_iter_valid(it); rocksdb_iter_next(it)) {
        size_t key_size = 0;
        size_t value_size = 0;
        const char *key = rocksdb_iter_key(it, &key_size);
        const char *value = rocksdb_iter_value(it, &value_size);
        if (!on_pair(ctx, bytes_of(key, key_size), bytes_of(value, value_size))) {
            break;
        }
    }
    char *error = NULL;
    rocksdb_iter_get_error(it, &error);
    const bool ended = error == NULL && !rocksdb_iter_valid(it);
    rocksdb_free(error);
    rocksdb_iter_destroy(it);
    rocksdb_readoptions_destroy(options);
    return ended;
}
