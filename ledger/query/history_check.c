#include "ledger/query/history_check.h"

#include <inttypes.h>

#include "crypto/merkle.h"
#include "ledger/state/record.h"
#include "ledger/tables/read.h"
#include "proto/block.h"

/* Replaces the previous block's hash with this block's. After a pruned block that hash is not
 * known; the last block's hash still vouches for this one. */
static err block_check(struct bytes wire, uint64_t height, bool after_pruned, struct arena *a,
                       uint8_t hash[32], struct errtext *reterr)
{
    struct block *block = NULL;
    if (failed(block_decode_stored(wire, a, &block, reterr)) || block->height != height ||
        (!after_pruned && memcmp(block->previous, hash, 32) != 0)) {
        return err_fail(reterr, ERR_CORRUPT, "block %" PRIu64 " does not follow the previous one",
                        height);
    }
    uint8_t(*requests)[32] = arena_new(a, block->envelope_count + 1, sizeof *requests);
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        block_request_hash(block, i, requests[i]);
    }
    block_hash(block, (const uint8_t(*)[32])requests, hash);
    return err_ok();
}

static err blocks_check(struct kv *kv, const struct ledger_head *head, uint64_t pruned,
                        struct errtext *reterr)
{
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = FAMILY_BLOCKS});
    struct bytes key;
    struct bytes value;
    struct arena a;
    uint8_t hash[32] = {0};
    uint64_t height = pruned;
    err e = err_ok();
    arena_init(&a, BLOCK_ARENA_MAX + (EVENTS_MAX + 1) * sizeof hash + ARENA_SLACK);
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        arena_reset(&a);
        e = block_check(value, height + 1, pruned > 0 && height == pruned, &a, hash, reterr);
        height++;
    }
    arena_done(&a);
    TRY(iter_end(it, e, reterr));
    if (height != head->height || memcmp(hash, head->block_hash, sizeof hash) != 0) {
        return err_fail(reterr, ERR_CORRUPT, "the blocks do not end at the last block's hash");
    }
    return err_ok();
}

static bool has_hash(struct bytes seal, struct bytes text, const uint8_t expected[32])
{
    uint8_t hash[32];
    record_sealed_hash(seal.data, text, hash);
    return memcmp(hash, expected, sizeof hash) == 0;
}

/* Adds the record to the tree. */
static err record_check(struct bytes value, struct merkle *tree, struct errtext *reterr)
{
    struct ledger_record r;
    struct merkle_hash leaf;
    if (failed(record_read(value, &r)) || r.record.position != tree->size) {
        return err_fail(reterr, ERR_CORRUPT, "record %" PRIu64 " is missing", tree->size);
    }
    if (r.record.salted &&
        (r.seal.size == 0 || !has_hash(r.seal, r.outcome_json, r.record.outcome_hash) ||
         !has_hash(r.seal, r.effects_json, r.record.effects_hash))) {
        return err_fail(reterr, ERR_CORRUPT,
                        "the outcome or effects of record %" PRIu64 " do not match its hashes",
                        tree->size);
    }
    merkle_leaf(r.bytes, &leaf);
    merkle_add(tree, &leaf);
    return err_ok();
}

/* Starts the tree with the stored leaves of the pruned records. */
static err add_pruned_leaves(struct kv *kv, uint64_t count, struct merkle *tree,
                             struct errtext *reterr)
{
    struct merkle_hash leaves[TILE_WIDTH];
    while (count - tree->size >= TILE_WIDTH) {
        TRY(tiles_stored_leaves(kv, tree->size / TILE_WIDTH, leaves, reterr));
        for (size_t i = 0; i < TILE_WIDTH; i++) {
            merkle_add(tree, &leaves[i]);
        }
    }
    while (tree->size < count) {
        TRY(history_kept_leaf(kv, tree->size, leaves, reterr));
        merkle_add(tree, leaves);
    }
    return err_ok();
}

static err records_check(struct kv *kv, const struct ledger_head *head, uint64_t pruned,
                         struct errtext *reterr)
{
    struct bytes key;
    struct bytes value;
    struct merkle tree;
    struct merkle_hash root;
    err e = err_ok();
    merkle_init(&tree);
    TRY(add_pruned_leaves(kv, pruned, &tree, reterr));
    struct kv_iter *it = kv_iter_open(kv, &(struct kv_range){.family = FAMILY_RECORDS});
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        e = record_check(value, &tree, reterr);
    }
    TRY(iter_end(it, e, reterr));
    merkle_root(&tree, &root);
    if (tree.size != head->position || memcmp(root.bytes, head->root, sizeof root.bytes) != 0) {
        return err_fail(reterr, ERR_CORRUPT, "the records do not match the Merkle root");
    }
    return err_ok();
}

err history_check(struct kv *kv, const struct ledger_head *head, struct errtext *reterr)
{
    struct ledger_history history;
    TRY(history_read(kv, &history, reterr));
    TRY(blocks_check(kv, head, history.deleted.height, reterr));
    return records_check(kv, head, history.deleted.position, reterr);
}
