/* Estimates and performs the rewrite of RocksDB's table files after erasures and prunings.
 *
 * It runs in pieces of one column family or key range each, the cheapest first. A piece's old
 * tables are freed before the next one starts, unless a snapshot or a backup links to them. So
 * without such links the need is that of the largest piece, less what the earlier ones have freed.
 * Needs neither a node nor a loop. Any thread. */
#ifndef SERVER_CHECKPOINT_PURGE_WORK_H
#define SERVER_CHECKPOINT_PURGE_WORK_H

#include "ledger/state/erasures.h"
#include "storage/kv.h"

struct purge_need {
    uint64_t written_bytes;
    uint64_t peak_bytes; /* the most by which the free space falls; an upper bound */
};

/* Returns what rewriting these ranges needs once the `released` copies are removed. */
struct purge_need purge_work_need(struct kv *kv, const struct erasures_ranges *ranges,
                                  const struct kv_copies *released);

/* A deletion by range leaves a table that overlaps all others, so that RocksDB would soon rewrite
 * the whole family by itself. This prevents it for each family whose piece needs more than
 * room_bytes, until the next call or purge_work_rewrite. */
void purge_work_hold_back(struct kv *kv, const struct erasures_ranges *ranges, uint64_t room_bytes);

/* Rewrites the ranges. Fails like kv_purge. */
err purge_work_rewrite(struct kv *kv, const struct erasures_ranges *ranges, uint64_t free_bytes_min,
                       struct errtext *reterr) ERR_MUST_USE;

#endif
