#include "server/checkpoint/triggers.h"

#include "ledger/state/tree.h"
#include "server/parts.h"

#define DAY_NS (UINT64_C(86400) * NS_PER_S)

bool triggers_node_added(const struct ledger *l)
{
    size_t count = 0;
    const struct ledger_node *nodes = ledger_nodes(l, &count);
    return count > 0 && nodes[count - 1].added_height == ledger_head(l).height; /* ids ascend */
}

/* Fixed thresholds need no memory of the last snapshot, which may differ between nodes. */
static uint64_t threshold_above(uint64_t records)
{
    uint64_t threshold = 1;
    while (threshold <= records) {
        threshold += (threshold + 9) / 10;
    }
    return threshold;
}

bool triggers_daily(const struct ledger *l, const struct ledger_head *before)
{
    const uint64_t day = before->time_ns / DAY_NS;
    uint64_t at_midnight = 0;
    struct errtext why;
    return ledger_head(l).time_ns / DAY_NS > day &&
           !failed(ledger_size_before(l, day * DAY_NS, &at_midnight, &why)) &&
           before->position >= threshold_above(at_midnight);
}

static bool is_empty(struct node *n, const struct ledger_node *row)
{
    if (row == NULL || row->added_height == 0 || row->id == n->id) {
        return false;
    }
    const struct told *report = gossip_of(n, row->id);
    return report == NULL || report->id != row->id || report->height == 0;
}

bool triggers_any_node_empty(struct node *n)
{
    size_t count = 0;
    const struct ledger_node *nodes = ledger_nodes(n->ledger, &count);
    for (size_t i = 0; i < count; i++) {
        if (is_empty(n, &nodes[i])) {
            return true;
        }
    }
    return false;
}

bool triggers_delay_replication(struct node *n, uint64_t peer)
{
    const struct checkpoints *k = &n->checkpoints;
    const bool pending = k->join_index != 0 && (k->join_index == k->mark.index ||
                                                loop_now_ns(n->loop) < k->join_deadline_ns);
    return pending && n->role == CONSENSUS_LEADER && is_empty(n, members_find(n, peer));
}
