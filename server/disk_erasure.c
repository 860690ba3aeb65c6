#include "server/disk_erasure.h"

#include <inttypes.h>

#include "ledger/state/govern.h"
#include "ledger/state/timer_backlog.h"
#include "server/disk_budget.h"
#include "server/gossip.h"
#include "server/parts.h"

#define MIB (UINT64_C(1) << 20)
/* A node flushes an erasure, samples its disk and reports it, each within a second. */
#define REPORTED_NS (3 * NS_PER_S)

/* The bound, since reading up to 1,000 blocks for their sizes would hold up the event loop. */
static uint64_t bytes_written(const struct node *n, struct bytes envelope)
{
    return govern_erasures_asked(n->ledger, envelope) * STORED_BLOCK_BYTES_MAX;
}

/* With too few voters in reach, nothing is committed anyway, and that has its own answer. */
static bool majority_lacks(struct node *n, uint64_t needed_bytes)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    uint32_t heard = s.member == CONSENSUS_VOTER;
    uint32_t with_space = heard > 0 && n->disk_free_bytes >= needed_bytes;
    for (uint32_t i = 0; i < s.peer_count; i++) {
        const struct told *t = gossip_of(n, s.peers[i].id);
        if (s.peers[i].member == CONSENSUS_VOTER && t != NULL && t->id == s.peers[i].id &&
            loop_now_ns(n->loop) - t->received_ns < TOLD_FRESH_NS) {
            heard++;
            with_space += t->disk_free_bytes >= needed_bytes;
        }
    }
    const uint32_t quorum = s.voters / 2 + 1;
    return heard >= quorum && with_space < quorum;
}

/* Peers do not report their thresholds, so this node's reserve stands for theirs. */
static bool fits(struct node *n, uint64_t bytes, struct refusal *ret)
{
    const uint64_t needed = disk_budget_reserve(n) + n->budget.erasure.pending_bytes + bytes;
    if (bytes == 0 || !majority_lacks(n, needed)) {
        return true;
    }
    *ret = refusal_of(REASON_DISK_LOW,
                      "this erasure needs %" PRIu64 " MiB free, including the reserve, at a "
                      "majority of the voters; add disk space, or erase fewer requests at a time",
                      (needed + MIB - 1) / MIB);
    return false;
}

bool disk_erasure_fits(struct node *n, struct bytes envelope, struct refusal *ret)
{
    return fits(n, bytes_written(n, envelope), ret);
}

bool disk_erasure_admit(struct node *n, struct bytes envelope, struct refusal *ret)
{
    const uint64_t bytes = bytes_written(n, envelope);
    if (!fits(n, bytes, ret)) {
        return false;
    }
    if (bytes > 0) {
        n->budget.erasure.pending_bytes += bytes;
        n->budget.erasure.active_ns = loop_now_ns(n->loop);
    }
    return true;
}

void disk_erasure_second(struct node *n)
{
    struct disk_erasure *erasure = &n->budget.erasure;
    if (erasure->pending_bytes == 0) {
        return;
    }
    const uint64_t now_ns = loop_now_ns(n->loop);
    /* The timers of a list are due from the block that decides it. */
    if (ledger_governance_timer_ns(n->ledger) <= ledger_head(n->ledger).time_ns) {
        erasure->active_ns = now_ns;
    } else if (now_ns - erasure->active_ns > REPORTED_NS) {
        erasure->pending_bytes = 0;
    }
}
