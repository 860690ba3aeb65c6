/* The planted bugs that the invariants of dishonest.h must find. */
#include "server/parts.h"
#include "server/request/ignored.h"
#include "tests/sim/product/bugs.h"

WRAP(void, ignored_refused, struct node *n, const struct inflight *r, enum reason reason);
WRAP(void, ignored_second, struct node *n);
WRAP(bool, peer_is_refused, const struct node *n, uint64_t id);

void __wrap_ignored_refused(struct node *n, const struct inflight *r, enum reason reason)
{
    if (!bugs_is(BUG_BUSY_BELIEVED) || reason != REASON_BUSY) {
        __real_ignored_refused(n, r, reason);
    }
}

void __wrap_ignored_second(struct node *n)
{
    if (bugs_is(BUG_DISKS_UNEXCUSED)) {
        n->disks_short = DISK_ROOM;
        for (size_t i = 0; i < NODES_MAX; i++) {
            n->told[i].disk_level = DISK_ROOM;
            n->heard[i].said.count = 0;
        }
    }
    __real_ignored_second(n);
}

bool __wrap_peer_is_refused(const struct node *n, uint64_t id)
{
    return !bugs_is(BUG_REFUSED_ADMITTED) && __real_peer_is_refused(n, id);
}
