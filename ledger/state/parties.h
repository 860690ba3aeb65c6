/* Who may sign: parties and their keys. A governance key of institution X signs as
 * party `ledger.X`, its officer NAME as `ledger.X.NAME`; other names belong for ever to the
 * institution that registered them first. A key belongs to one party for ever.
 *
 * Changes made by a block carry its height and count from the next one on, so the block being
 * applied and every reader of the last finished block see the tables as they were before it.
 *
 * Below level 3 all parties are in memory. From then on they are read on demand, and a pointer is
 * valid until parties_trim. FAMILY_META then has an index:
 *
 *   "key/", 32 key id          u8 version, party name
 *   "parties/", institution    u8 version, u64 parties, u64 officers among them */
#ifndef LEDGER_PARTIES_H
#define LEDGER_PARTIES_H

#include "base/map.h"
#include "ledger/ledger.h"
#include "storage/kv.h"

enum party_kind { PARTY_PLAIN = 1, PARTY_GOVERNANCE = 2, PARTY_OFFICER = 3 }; /* stored */

struct party_key {
    struct party *party;
    size_t index; /* in party->keys */
};

struct party {
    enum party_kind kind;
    uint64_t added_height;
    char *name, *institution; /* owned */
    struct ledger_key *keys;  /* owned */
    size_t key_count;
    size_t indexed_count; /* of its keys, the first ones */
};

enum { PARTIES_CACHED_MAX = 1 << 16 }; /* keys, with their parties: 30 MiB */

struct party_count {
    uint64_t parties, officers;
    bool changed;
};

struct parties {
    struct kv *kv; /* not owned */
    /* Owned. A pointer, because lookups fill it, also those of a dry run's copy of this struct. */
    struct party_cache {
        struct map by_name; /* to struct party, owned */
        struct map by_key;  /* key id to struct party_key, owned */
    } *cache;
    struct map counts; /* of an institution, to struct party_count, owned */
    uint64_t total;
    bool indexed;
};

void parties_init(struct parties *p, struct kv *kv, const uint64_t map_seed[2]);

/* Frees; accepts an all-zero struct. */
void parties_done(struct parties *p);

/* Reads all parties, or only their counts if the state has the index. CORRUPT, IO. */
err parties_load(struct parties *p, bool indexed, struct errtext *reterr) ERR_MUST_USE;

/* Adds the index of all parties to the batch, and maintains it from now on. */
void parties_index(struct parties *p, struct kv_batch *batch);

/* Adds the changed counts to the batch that is about to be committed. */
void parties_write(struct parties *p, struct kv_batch *batch);

/* Empties the cache if it is over PARTIES_CACHED_MAX. All changes must be committed. */
void parties_trim(struct parties *p);

/* Empties the cache. The state has the index, and all changes are committed. */
void parties_forget(struct parties *p);

/* Adds the deletion of a party and its keys to the batch. parties_forget must follow the commit. */
void parties_delete(struct parties *p, struct kv_batch *batch, const struct party *party);

struct party_count parties_count(const struct parties *p, struct bytes institution);

/* How many parties an institution can reach in a ledger for `most`, by the rule of parties_room. */
uint64_t parties_share(const struct parties *p, struct bytes institution, uint64_t most);

/* The party of that name, whenever it was added, or NULL. */
struct party *parties_find(const struct parties *p, struct bytes name);

/* The party whose key has this id (SHA-256 of the public key), or NULL. */
struct party *parties_find_key(const struct parties *p, const uint8_t key_id[32],
                               const struct ledger_key **ret_key);

/* Whether an institution may add a party: it has fewer than are still free. So one that adds
 * without end gets half of the limit, the next half of the rest, and another still finds room. */
bool parties_room(const struct parties *p, struct bytes institution);

/* Adds a party without keys; the name is new. */
struct party *parties_add(struct parties *p, const struct party *party);

/* The party belongs to another institution from now on. */
void parties_move(struct parties *p, struct party *party, const char *institution);

/* How many of its keys are neither revoked nor expired, the block so far included. */
size_t party_keys_counting(const struct party *party, uint64_t now_ns);

/* key_count if the party never had this key. */
size_t party_key_index(const struct party *party, const uint8_t public_key[32]);

/* Adds a key, which no party has yet, to a party with fewer than PARTY_KEYS_EVER_MAX. */
struct ledger_key *parties_add_key(struct parties *p, struct party *party,
                                   const uint8_t public_key[32], uint64_t height);

/* Revokes key `index` from the next block on. */
void parties_revoke_key(struct party *party, size_t index, uint64_t height);

/* Adds the party's stored form to the batch. */
void parties_put(const struct parties *p, struct kv_batch *batch, struct party *party);

struct stored_party {
    enum party_kind kind;
    uint64_t added_height;
    struct bytes institution; /* a view of the value */
    struct ledger_key keys[PARTY_KEYS_EVER_MAX];
    size_t key_count;
};

/* Of a value in FAMILY_PARTIES. */
bool stored_party_decode(struct bytes value, struct stored_party *ret);

/* Whether the key counts in the block of that height. */
static inline bool party_key_known(const struct ledger_key *key, uint64_t height)
{
    return key->added_height < height;
}
static inline bool party_key_revoked(const struct ledger_key *key, uint64_t height)
{
    return key->revoked_height != 0 && key->revoked_height < height;
}

#endif
