/* The planted bugs that the invariants of space.h must find. */
#include "server/disk_budget.h"
#include "storage/kv.h"
#include "tests/sim/product/bugs.h"

WRAP(bool, disk_budget_ask, struct node *n, enum disk_work work, struct disk_need need);
WRAP(bool, disk_turn_take, struct node *n);
WRAP(err, kv_purge, struct kv *kv, const struct kv_purge_range *range, uint64_t free_bytes_min,
     struct errtext *reterr);

bool __wrap_disk_budget_ask(struct node *n, enum disk_work work, struct disk_need need)
{
    need.peak_bytes = bugs_is(BUG_SPACE_UNCHECKED) ? 0 : need.peak_bytes;
    return __real_disk_budget_ask(n, work, need);
}

bool __wrap_disk_turn_take(struct node *n)
{
    return bugs_is(BUG_TURNS_IGNORED) || __real_disk_turn_take(n);
}

err __wrap_kv_purge(struct kv *kv, const struct kv_purge_range *range, uint64_t free_bytes_min,
                    struct errtext *reterr)
{
    const bool unwatched = bugs_is(BUG_SPACE_UNCHECKED) || bugs_is(BUG_REWRITE_UNWATCHED);
    return __real_kv_purge(kv, range, unwatched ? 0 : free_bytes_min, reterr);
}
