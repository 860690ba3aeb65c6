/* The institutions can vote to erase the content of a recorded request. A stub
 * (ledger/state/stub.h) then replaces the request, and each void copy of it, in the stored blocks.
 * Records, hashes and effects stay, so every receipt remains valid. A replay adopts the results in
 * the stub, and checks the stub's hash later, in the record of the erasure:
 *
 *   block h: request --> records ... block e: `erase` --> block h with a stub; record: its hash
 *   again:   block h: stub --> the same records ... block e: `erase` --> the same record
 *
 * The result of `erase` must therefore not depend on whether the stub is already in place.
 *
 * FAMILY_META   "erasures"                     u8 version, u64 height of the last one
 *               "erased/", u64 h, u64 position  u8 version, u32 events, 32 request hash, u64 e, u64
 *                                              record, u64 time_ns, u64 lowest, highest, u32 bytes
 * FAMILY_LOCAL  "stub/", 32 request hash       u64 h: adopted, and no decision was met yet */
#ifndef LEDGER_STATE_ERASURES_H
#define LEDGER_STATE_ERASURES_H

#include "ledger/ledger.h"
#include "ledger/tables/rows.h"
#include "storage/kv.h"

struct history_cut;

enum { ERASURES_A_LIST_MAX = 1000 }; /* per decision, which reads a record for each */

struct ledger_erasure {
    uint64_t height, position; /* of the request's block and its first record */
    uint32_t events;
    uint8_t request_hash[32];
    uint64_t decided_height, decided_position, decided_ns;
    uint64_t lowest, highest; /* the heights of the blocks with its copies */
    uint32_t stub_bytes;
};

/* Returns the height of the last finished block that erased something, or 0 if none has. */
uint64_t ledger_erased_height(const struct ledger *l);

/* The same, but a block that ended a sweep of pruned history counts too. */
uint64_t ledger_removed_height(const struct ledger *l);

/* Finds the erasure of the request that has this record. Fails with NOT_FOUND if there is no such
 * record or it is not erased, or with PRUNED, CORRUPT or IO. */
err ledger_query_erasure(const struct ledger *l, uint64_t position, struct ledger_erasure *ret,
                         struct errtext *reterr) ERR_MUST_USE;

/* Finds the lowest height with a stub that no erasure so far accounts for, or 0 if there is none.
 * Fails with CORRUPT or IO. */
err ledger_stub_undecided(const struct ledger *l, uint64_t *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* ---- on a state database, in any thread; these fail with CORRUPT or IO ---- */

err erasures_height(struct kv *kv, uint64_t *ret, struct errtext *reterr) ERR_MUST_USE;

/* The erasures that were decided above a height, in order of position. The caller frees the list,
 * even after a failure. */
struct ledger_erasures {
    struct ledger_erasure *list;
    size_t count;
};
err erasures_since(struct kv *kv, uint64_t height, struct ledger_erasures *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Deletes the traces and inputs of all erased requests, in case another node has kept them. */
err erasures_forget_explanations(struct kv *kv, struct errtext *reterr) ERR_MUST_USE;

enum {
    ERASURES_APART_MAX = 16, /* more, as a new node finds them, are purged as one range */
    ERASURES_RANGES_MAX = 3 * ERASURES_APART_MAX,
};
struct erasures_ranges {
    struct kv_purge_range list[ERASURES_RANGES_MAX];
    size_t count;
};

/* The key ranges whose files may still hold what was erased or pruned above a height. */
err erasures_ranges_since(struct kv *kv, uint64_t height, struct erasures_ranges *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* The key ranges that a pruning up to that cut affects. */
void erasures_ranges_of_cut(const struct history_cut *cut, struct erasures_ranges *ret);

/* Rewrites the files of erasures_ranges_since, whatever the free space; as kv_purge. */
err erasures_purge(struct kv *kv, uint64_t height, struct errtext *reterr) ERR_MUST_USE;

/* ---- internal to ledger/ ---- */

#define ERASURE_PREFIX "erased/"

struct erasures {
    uint64_t height;
    /* of the block being applied */
    struct rows entries, blocks; /* of FAMILY_META and FAMILY_BLOCKS */
    struct ledger_erasure *made; /* owned */
    size_t made_count, judged_count;
};

void erasures_init(struct erasures *e, struct kv *kv, const uint64_t map_seed[2]);
void erasures_done(struct erasures *e);

/* Returns whether the request at erasure->height and erasure->position is erased. Unless ret_bytes
 * is NULL, it receives the total size of the stubs in that block. */
bool erasures_find(struct ledger *l, const struct ledger_erasure *erasure, uint64_t *ret_bytes);

/* Adds an erasure that the block being applied has decided. */
void erasures_add(struct ledger *l, const struct ledger_erasure *erasure);

/* Records that the block being applied has a stub of that request, which a later erasure must
 * account for. */
void erasures_expect(struct ledger *l, const uint8_t request_hash[32]);

/* Deletes the traces and inputs of the requests that the block has erased, and adds the other
 * changes to its batch. Fails with FULL or IO. */
err erasures_write(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

#endif
