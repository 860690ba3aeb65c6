#include "ledger/state/parties.h"

#include <endian.h>
#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sign.h"
#include "ledger/state/capacity.h"
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"

enum { PARTY_VERSION = 1, PARTY_VERSION_ATTRIBUTES = 2, PARTY_VALUE_BYTES_MAX = 32 << 10 };
static_assert(64 + NAME_BYTES_MAX + PARTY_KEYS_EVER_MAX * 58 <= PARTY_VALUE_BYTES_MAX,
              "a party fits");

#define KEY_PREFIX "key/"
#define COUNT_PREFIX "parties/"

static struct party *party_read(const struct parties *p, struct bytes name, struct bytes value);

void parties_init(struct parties *p, struct kv *kv, const uint64_t map_seed[2])
{
    require(p != NULL);
    require(kv != NULL);
    *p = (struct parties){.kv = kv, .cache = mem_new(1, sizeof(*p->cache))};
    map_init(&p->cache->by_name, map_seed[0], map_seed[1]);
    map_init(&p->cache->by_key, map_seed[0], map_seed[1]);
    map_init(&p->counts, map_seed[0], map_seed[1]);
}

static void party_free(void *value)
{
    struct party *party = value;
    free(party->name);
    free(party->institution);
    free(party->keys);
    free(party);
}

static void clear(struct map *m, void (*free_value)(void *))
{
    const uint64_t seed[2] = {m->seed[0], m->seed[1]};
    struct bytes key;
    void *value;
    for (size_t at = 0; map_next(m, &at, &key, &value);) {
        free_value(value);
    }
    map_done(m);
    map_init(m, seed[0], seed[1]);
}

static void cache_clear(struct party_cache *cache)
{
    clear(&cache->by_key, free);
    clear(&cache->by_name, party_free);
}

void parties_trim(struct parties *p)
{
    if (p->indexed && p->cache->by_key.count > PARTIES_CACHED_MAX) {
        cache_clear(p->cache);
    }
}

void parties_forget(struct parties *p)
{
    require(p->indexed);
    cache_clear(p->cache);
}

void parties_done(struct parties *p)
{
    require(p != NULL);
    if (p->cache != NULL) {
        cache_clear(p->cache);
        free(p->cache);
    }
    clear(&p->counts, free);
    *p = (struct parties){0};
}

static void key_init(struct buf *key, const char *prefix, struct bytes rest)
{
    buf_init(key, 4 * NAME_BYTES_MAX);
    buf_put_text(key, prefix);
    buf_put_bytes(key, rest);
    require(!key->overflow);
}

/* Initializes *ret. An error stops the node, since "unknown" would be a different decision. */
static bool stored_get(const struct parties *p, size_t family, struct bytes key, struct buf *ret)
{
    struct errtext why;
    buf_init(ret, PARTY_VALUE_BYTES_MAX);
    const err e = kv_get(p->kv, family, key, ret, &why);
    if (failed(e) && !err_is(e, ERR_NOT_FOUND)) {
        die("state database: %s", why.text);
    }
    return !failed(e);
}

struct party *parties_find(const struct parties *p, struct bytes name)
{
    require(p != NULL);
    struct party *party = map_get(&p->cache->by_name, name);
    if (party != NULL || !p->indexed || name.size == 0 || name.size > 3 * NAME_BYTES_MAX) {
        return party;
    }
    struct buf value;
    if (stored_get(p, FAMILY_PARTIES, name, &value)) {
        party = party_read(p, name, buf_bytes(&value));
        if (party == NULL) {
            die("state database: a stored party does not decode");
        }
    }
    buf_done(&value);
    return party;
}

static const struct party_key *key_fetch(const struct parties *p, struct bytes id)
{
    const struct party_key *found = NULL;
    struct buf key;
    struct buf value;
    key_init(&key, KEY_PREFIX, id);
    if (stored_get(p, FAMILY_META, buf_bytes(&key), &value)) {
        if (value.size > 0 && value.data[0] == PARTY_VERSION) {
            (void)parties_find(p, bytes_of(value.data + 1, value.size - 1));
        }
        found = map_get(&p->cache->by_key, id);
        if (found == NULL) {
            die("state database: an indexed key belongs to no party");
        }
    }
    buf_done(&key);
    buf_done(&value);
    return found;
}

struct party *parties_find_key(const struct parties *p, const uint8_t key_id[32],
                               const struct ledger_key **ret_key)
{
    require(p != NULL);
    const struct party_key *found = map_get(&p->cache->by_key, bytes_of(key_id, 32));
    if (found == NULL && p->indexed) {
        found = key_fetch(p, bytes_of(key_id, 32));
    }
    if (found == NULL) {
        return NULL;
    }
    *ret_key = &found->party->keys[found->index];
    return found->party;
}

/* How many parties an institution has, to be changed. */
static struct party_count *count_of(struct parties *p, struct bytes institution)
{
    struct party_count *count = map_get(&p->counts, institution);
    if (count == NULL) {
        count = mem_new(1, sizeof(*count));
        map_put(&p->counts, institution, count);
    }
    count->changed = true;
    return count;
}

static void count_in(struct parties *p, const struct party *party)
{
    struct party_count *count = count_of(p, bytes_text(party->institution));
    count->parties++;
    count->officers += party->kind == PARTY_OFFICER;
    p->total++;
}

static struct party *cache_add(const struct parties *p, const struct party *party)
{
    struct party *added = mem_new(1, sizeof(*added));
    *added = (struct party){
        .kind = party->kind,
        .added_height = party->added_height,
        .name = mem_text(party->name),
        .institution = mem_text(party->institution),
    };
    const void *old = map_put(&p->cache->by_name, bytes_text(added->name), added);
    require(old == NULL);
    return added;
}

struct party *parties_add(struct parties *p, const struct party *party)
{
    require(p != NULL);
    count_in(p, party);
    return cache_add(p, party);
}

void parties_move(struct parties *p, struct party *party, const char *institution)
{
    require(p != NULL);
    count_of(p, bytes_text(party->institution))->parties--;
    count_of(p, bytes_text(institution))->parties++;
    free(party->institution);
    party->institution = mem_text(institution);
}

void parties_delete(struct parties *p, struct kv_batch *batch, const struct party *party)
{
    require(p->indexed);
    struct party_count *count = count_of(p, bytes_text(party->institution));
    count->parties--;
    count->officers -= party->kind == PARTY_OFFICER;
    p->total--;
    kv_batch_delete(batch, p->kv, FAMILY_PARTIES, bytes_text(party->name));
    for (size_t i = 0; i < party->key_count; i++) {
        uint8_t id[32];
        struct buf key;
        sign_key_id(party->keys[i].public_key, id);
        key_init(&key, KEY_PREFIX, bytes_of(id, sizeof(id)));
        kv_batch_delete(batch, p->kv, FAMILY_META, buf_bytes(&key));
        buf_done(&key);
    }
}

size_t party_key_index(const struct party *party, const uint8_t public_key[32])
{
    size_t index = 0;
    while (index < party->key_count &&
           memcmp(party->keys[index].public_key, public_key, SIGN_PUBLIC_SIZE) != 0) {
        index++;
    }
    return index;
}

size_t party_keys_counting(const struct party *party, uint64_t now_ns)
{
    size_t count = 0;
    for (size_t i = 0; i < party->key_count; i++) {
        count += ledger_key_valid(&party->keys[i], now_ns);
    }
    return count;
}

struct party_count parties_count(const struct parties *p, struct bytes institution)
{
    const struct party_count *count = map_get(&p->counts, institution);
    return count == NULL ? (struct party_count){0} : *count;
}

uint64_t parties_share(const struct parties *p, struct bytes institution, uint64_t most)
{
    const uint64_t others = p->total - parties_count(p, institution).parties;
    return others < most ? (most - others + 1) / 2 : 0;
}

bool parties_room(const struct parties *p, struct bytes institution)
{
    require(p != NULL);
    const uint64_t most = p->indexed ? (uint64_t)LEVEL_3_PARTIES_MAX : (uint64_t)PARTIES_MAX;
    return parties_count(p, institution).parties < parties_share(p, institution, most);
}

static void key_append(const struct parties *p, struct party *party, const struct ledger_key *key)
{
    require(party->key_count < PARTY_KEYS_EVER_MAX);
    uint8_t id[32];
    sign_key_id(key->public_key, id);
    require(map_get(&p->cache->by_key, bytes_of(id, sizeof(id))) == NULL);
    party->keys = mem_resize(party->keys, party->key_count + 1, sizeof(*party->keys));
    party->keys[party->key_count] = *key;
    struct party_key *entry = mem_new(1, sizeof(*entry));
    *entry = (struct party_key){party, party->key_count};
    map_put(&p->cache->by_key, bytes_of(id, sizeof(id)), entry);
    party->key_count++;
}

struct ledger_key *parties_add_key(struct parties *p, struct party *party,
                                   const uint8_t public_key[32], uint64_t height)
{
    require(p != NULL);
    require(party != NULL);
    struct ledger_key key = {.added_height = height};
    memcpy(key.public_key, public_key, sizeof(key.public_key));
    key_append(p, party, &key);
    return &party->keys[party->key_count - 1];
}

void parties_revoke_key(struct party *party, size_t index, uint64_t height)
{
    require(party != NULL);
    require(index < party->key_count);
    require(party->keys[index].revoked_height == 0);
    party->keys[index].revoked_height = height;
}

static void meta_put(const struct parties *p, struct kv_batch *batch, const char *prefix,
                     struct bytes rest, struct bytes content)
{
    struct buf key;
    struct buf value;
    key_init(&key, prefix, rest);
    buf_init(&value, PARTY_VALUE_BYTES_MAX);
    buf_put_u8(&value, PARTY_VERSION);
    buf_put_bytes(&value, content);
    kv_batch_put(batch, p->kv, FAMILY_META, buf_bytes(&key), buf_bytes(&value));
    buf_done(&key);
    buf_done(&value);
}

static void keys_index(const struct parties *p, struct kv_batch *batch, struct party *party)
{
    for (; p->indexed && party->indexed_count < party->key_count; party->indexed_count++) {
        uint8_t id[32];
        sign_key_id(party->keys[party->indexed_count].public_key, id);
        meta_put(p, batch, KEY_PREFIX, bytes_of(id, sizeof(id)), bytes_text(party->name));
    }
}

/* Here and in parties_write all keys differ, so the order of a map does not reach the state. */
void parties_index(struct parties *p, struct kv_batch *batch)
{
    struct bytes name;
    void *party;
    p->indexed = true;
    for (size_t at = 0; map_next(&p->cache->by_name, &at, &name, &party);) {
        keys_index(p, batch, party);
    }
}

void parties_write(struct parties *p, struct kv_batch *batch)
{
    struct bytes institution;
    void *value;
    for (size_t at = 0; p->indexed && map_next(&p->counts, &at, &institution, &value);) {
        struct party_count *count = value;
        if (count->changed) {
            const uint64_t numbers[] = {htobe64(count->parties), htobe64(count->officers)};
            meta_put(p, batch, COUNT_PREFIX, institution, bytes_of(numbers, sizeof(numbers)));
            count->changed = false;
        }
    }
}

static bool has_attributes(const struct party *party)
{
    for (size_t i = 0; i < party->key_count; i++) {
        if (key_attributes_any(&party->keys[i].attributes)) {
            return true;
        }
    }
    return false;
}

/* u8 version | u8 kind | u64 added | sized institution | u32 count | count x { 32 | u64 | u64 }
 * In version 2, which only a party with attributes has, each key ends in u8 | u8 | u64. */
void parties_put(const struct parties *p, struct kv_batch *batch, struct party *party)
{
    require(p != NULL);
    require(party != NULL);
    const bool attributes = has_attributes(party);
    struct buf value;
    buf_init(&value, PARTY_VALUE_BYTES_MAX);
    buf_put_u8(&value, attributes ? PARTY_VERSION_ATTRIBUTES : PARTY_VERSION);
    buf_put_u8(&value, (uint8_t)party->kind);
    buf_put_u64(&value, party->added_height);
    buf_put_sized(&value, bytes_text(party->institution));
    buf_put_u32(&value, (uint32_t)party->key_count);
    for (size_t i = 0; i < party->key_count; i++) {
        buf_put(&value, party->keys[i].public_key, 32);
        buf_put_u64(&value, party->keys[i].added_height);
        buf_put_u64(&value, party->keys[i].revoked_height);
        if (attributes) {
            buf_put_u8(&value, (uint8_t)party->keys[i].attributes.purpose);
            buf_put_u8(&value, party->keys[i].attributes.label);
            buf_put_u64(&value, (uint64_t)party->keys[i].attributes.expires_s);
        }
    }
    require(!value.overflow);
    kv_batch_put(batch, p->kv, FAMILY_PARTIES, bytes_text(party->name), buf_bytes(&value));
    buf_done(&value);
    keys_index(p, batch, party);
}

static bool key_decode(struct cursor *c, uint8_t version, struct ledger_key *ret)
{
    *ret = (struct ledger_key){.added_height = 0};
    cursor_copy(c, ret->public_key, sizeof(ret->public_key));
    ret->added_height = cursor_u64(c);
    ret->revoked_height = cursor_u64(c);
    if (version == PARTY_VERSION_ATTRIBUTES) {
        ret->attributes.purpose = (enum key_purpose)cursor_u8(c);
        ret->attributes.label = cursor_u8(c);
        ret->attributes.expires_s = (int64_t)cursor_u64(c);
    }
    return cursor_ok(c) && ret->attributes.purpose < KEY_PURPOSES &&
           ret->attributes.label < KEY_LABELS && ret->attributes.expires_s >= 0;
}

bool stored_party_decode(struct bytes value, struct stored_party *ret)
{
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    const uint8_t kind = cursor_u8(&c);
    ret->kind = (enum party_kind)kind;
    ret->added_height = cursor_u64(&c);
    ret->institution = cursor_sized(&c, NAME_BYTES_MAX);
    ret->key_count = cursor_u32(&c);
    bool sound = cursor_ok(&c) && version >= PARTY_VERSION && version <= PARTY_VERSION_ATTRIBUTES &&
                 kind >= PARTY_PLAIN && kind <= PARTY_OFFICER &&
                 ret->key_count <= PARTY_KEYS_EVER_MAX;
    for (size_t i = 0; sound && i < ret->key_count; i++) {
        sound = key_decode(&c, version, &ret->keys[i]);
    }
    return sound && cursor_done(&c);
}

/* Into the cache. NULL: it does not decode. */
static struct party *party_read(const struct parties *p, struct bytes name, struct bytes value)
{
    struct stored_party stored;
    if (!stored_party_decode(value, &stored) || name.size > 3 * NAME_BYTES_MAX) {
        return NULL;
    }
    char name_text[3 * NAME_BYTES_MAX + 1] = {0};
    char institution_text[NAME_BYTES_MAX + 1] = {0};
    memcpy(name_text, name.data, name.size);
    memcpy(institution_text, stored.institution.data, stored.institution.size);
    struct party form = {.kind = stored.kind,
                         .added_height = stored.added_height,
                         .name = name_text,
                         .institution = institution_text};
    struct party *party = cache_add(p, &form);
    for (size_t i = 0; i < stored.key_count; i++) {
        uint8_t id[32];
        sign_key_id(stored.keys[i].public_key, id);
        if (map_get(&p->cache->by_key, bytes_of(id, sizeof(id))) != NULL) {
            return NULL;
        }
        key_append(p, party, &stored.keys[i]);
    }
    party->indexed_count = p->indexed ? stored.key_count : 0;
    return party;
}

static bool party_load(struct parties *p, struct bytes name, struct bytes value)
{
    const struct party *party = party_read(p, name, value);
    if (party != NULL) {
        count_in(p, party);
    }
    return party != NULL;
}

static bool count_load(struct parties *p, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof(COUNT_PREFIX) - 1;
    struct party_count *count = count_of(p, bytes_of(key.data + prefix, key.size - prefix));
    struct cursor c = cursor_of(value);
    const uint8_t version = cursor_u8(&c);
    count->parties = cursor_u64(&c);
    count->officers = cursor_u64(&c);
    count->changed = false;
    p->total += count->parties;
    return cursor_done(&c) && version == PARTY_VERSION;
}

err parties_load(struct parties *p, bool indexed, struct errtext *reterr)
{
    require(p != NULL);
    require(p->total == 0);
    p->indexed = indexed;
    struct kv_iter *it = range_open(p->kv, indexed ? FAMILY_META : FAMILY_PARTIES,
                                    bytes_text(indexed ? COUNT_PREFIX : ""), bytes_of(NULL, 0));
    struct bytes name;
    struct bytes value;
    bool sound = true;
    while (sound && kv_iter_next(it, &name, &value)) {
        sound = (indexed ? count_load : party_load)(p, name, value);
    }
    struct errtext why;
    err e = kv_iter_close(it, &why);
    if (failed(e)) {
        return err_fail(reterr, e.code, "read the parties: %s", why.text);
    }
    return sound ? err_ok() : err_fail(reterr, ERR_CORRUPT, "a stored party does not decode");
}
