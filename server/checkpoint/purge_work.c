#include "server/checkpoint/purge_work.h"

#include <stdlib.h>

#include "base/require.h"
#include "ledger/tables/families.h"

static const struct kv_copies NO_COPIES;

struct piece {
    size_t index; /* among the ranges */
    struct kv_purge_cost cost;
};

/* The second round of a purge rewrites the output of the first while the pinned input remains. */
static uint64_t peak_of(const struct kv_purge_cost *cost)
{
    return cost->written_bytes + cost->pinned_bytes;
}

static int by_peak(const void *left, const void *right)
{
    const struct piece *a = left;
    const struct piece *b = right;
    const uint64_t x = peak_of(&a->cost);
    const uint64_t y = peak_of(&b->cost);
    return x != y ? (x > y) - (x < y) : (a->index > b->index) - (a->index < b->index);
}

static void plan(struct kv *kv, const struct erasures_ranges *ranges,
                 const struct kv_copies *released, struct piece ret[ERASURES_RANGES_MAX])
{
    struct kv_purge_cost costs[ERASURES_RANGES_MAX];
    require(ranges->count <= ERASURES_RANGES_MAX);
    kv_purge_costs(kv, ranges->list, ranges->count, released, costs);
    for (size_t i = 0; i < ranges->count; i++) {
        ret[i] = (struct piece){i, costs[i]};
    }
    qsort(ret, ranges->count, sizeof *ret, by_peak);
}

struct purge_need purge_work_need(struct kv *kv, const struct erasures_ranges *ranges,
                                  const struct kv_copies *released)
{
    struct piece pieces[ERASURES_RANGES_MAX];
    struct purge_need need = {0};
    int64_t used = 0; /* after the pieces so far; negative once they have freed space */
    plan(kv, ranges, released, pieces);
    for (size_t i = 0; i < ranges->count; i++) {
        const struct kv_purge_cost *cost = &pieces[i].cost;
        const int64_t peak = used + (int64_t)peak_of(cost);
        need.peak_bytes = peak > (int64_t)need.peak_bytes ? (uint64_t)peak : need.peak_bytes;
        need.written_bytes += cost->written_bytes;
        used += (int64_t)cost->pinned_bytes - (int64_t)cost->freed_bytes;
    }
    return need;
}

void purge_work_hold_back(struct kv *kv, const struct erasures_ranges *ranges, uint64_t room_bytes)
{
    struct piece pieces[ERASURES_RANGES_MAX];
    bool paused[FAMILIES_COUNT] = {false};
    plan(kv, ranges, &NO_COPIES, pieces);
    for (size_t i = 0; i < ranges->count; i++) {
        const struct kv_purge_range *r = &ranges->list[pieces[i].index];
        /* The other families are compacted all the time, and lookups in them depend on it. */
        const bool append_only = r->deleted_below > 0 || r->last != UINT64_MAX;
        paused[r->family] |= append_only && peak_of(&pieces[i].cost) > room_bytes;
    }
    for (size_t family = 0; family < FAMILIES_COUNT; family++) {
        kv_pause_compaction(kv, family, paused[family]);
    }
}

err purge_work_rewrite(struct kv *kv, const struct erasures_ranges *ranges, uint64_t free_bytes_min,
                       struct errtext *reterr)
{
    struct piece pieces[ERASURES_RANGES_MAX];
    plan(kv, ranges, &NO_COPIES, pieces);
    for (size_t i = 0; i < ranges->count; i++) {
        TRY(kv_purge(kv, &ranges->list[pieces[i].index], free_bytes_min, reterr));
    }
    for (size_t family = 0; family < FAMILIES_COUNT; family++) {
        kv_pause_compaction(kv, family, false);
    }
    return err_ok();
}
