#include "server/clock/future_blocks.h"

#include "base/cursor.h"
#include "base/require.h"
#include "proto/block.h"
#include "server/members/refused_peers.h"
#include "server/parts.h"
#include "server/request/apply.h"

/* A follower learns of a step, or of the others' heights, well within this time. */
#define PERSISTENT_NS (2 * NS_PER_S)
/* A peer that has died holds a step back until its last clock reading is too old. The leader may
 * have noticed its death sooner, so it is not refused before these nodes can have followed. */
#define CUT_OFF_NS (TOLD_FRESH_NS + PERSISTENT_NS + NS_PER_S)
/* A report that arrives sooner after a block may have been sent before the block was stamped. */
#define REPORT_DELAY_NS (PERSISTENT_NS / 2)

enum { BLOCK_TIME_OFFSET = 2 + 8 + 32 }; /* proto/block.h */

/* 0 for an entry that cannot move ledger time, because it is no block or certainly void. */
static uint64_t stamp_of(const struct entry *e)
{
    if (e->type != ENTRY_COMMAND || e->size < BLOCK_HEADER_SIZE) {
        return 0;
    }
    struct cursor c = cursor_of(bytes_of(e->data + BLOCK_TIME_OFFSET, sizeof(uint64_t)));
    const uint64_t stamp_ns = cursor_u64(&c);
    return stamp_ns < BLOCK_TIME_NS_MAX ? stamp_ns : 0;
}

static uint64_t allowance_ns(const struct node *n)
{
    /* An honest leader may lead by that much, whatever this node's setting. */
    const uint64_t set_ns = n->config.block_ahead_max_s * NS_PER_S;
    return set_ns > 2 * CLOCK_LEAD_NS_MAX ? set_ns : 2 * CLOCK_LEAD_NS_MAX;
}

static uint64_t majority_height(const struct node *n)
{
    const struct ledger_time *t = &n->clocks.time;
    uint64_t heights[NODES_MAX] = {0};
    for (size_t i = 0; i < t->source_count; i++) {
        for (size_t k = 0; k < NODES_MAX; k++) {
            if (n->told[k].id == t->sources[i].member.id) {
                heights[i] = n->told[k].height;
            }
        }
    }
    return ledger_time_reached(t, heights);
}

/* The slow path, which hashes the blocks. An exception holds only for a block that is chained to
 * its predecessor: otherwise a void block could lend its time to a valid one. */
static uint32_t count_excused(struct node *n, const struct consensus_offer *offer,
                              uint64_t limit_ns)
{
    const uint64_t applied_height = majority_height(n);
    struct ledger_block_facts last;
    struct errtext why;
    if (failed(apply_tail_before(n, offer->first, &last, &why))) {
        return 0; /* not on the disk yet; the leader sends the entries again */
    }
    for (uint32_t i = 0; i < offer->count; i++) {
        const struct entry *e = offer->entries[i];
        struct ledger_block_facts block;
        const bool follows = e->type == ENTRY_COMMAND &&
                             !failed(ledger_block_follows(&last, entry_bytes(e), &block, &why));
        const bool excused =
            follows && (block.time_ns == last.time_ns + 1 || block.height <= applied_height);
        if (stamp_of(e) > limit_ns && !excused) {
            return i;
        }
        last = follows ? block : last;
    }
    return offer->count;
}

/* If not, this node may be the one that is wrong. Only reports that are newer than the first
 * refusal count: a node that has been silent since may have taken a step with the leader. */
static bool majority_refuses(const struct node *n, uint64_t leader, uint64_t stamp_ns)
{
    const struct ledger_time *t = &n->clocks.time;
    const uint64_t since_ns = n->clocks.refused.first_ns + REPORT_DELAY_NS;
    uint64_t refuses[NODES_MAX];
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        uint64_t time_ns = 0;
        refuses[i] = s->member.id != leader && s->reported_ns >= since_ns &&
                     ledger_time_reported_by(t, i, &time_ns) && time_ns != 0 &&
                     stamp_ns > time_ns + allowance_ns(n);
    }
    return ledger_time_reached(t, refuses) != 0;
}

static void note_refusal(struct node *n, uint64_t leader, uint64_t stamp_ns)
{
    const struct ledger_time *t = &n->clocks.time;
    struct refused_stamps *r = &n->clocks.refused;
    require(stamp_ns > t->verdict.justified_ns);
    if (r->leader != leader || t->now_ns - r->last_ns > TOLD_FRESH_NS) {
        *r = (struct refused_stamps){.leader = leader, .first_ns = t->now_ns};
    }
    r->last_ns = t->now_ns;
    if (t->now_ns - r->first_ns < PERSISTENT_NS) {
        return;
    }
    const struct ledger_node *row = node_row(n, leader);
    const struct bytes name = row == NULL ? bytes_text("?") : row->name;
    alarm_raise(n, ALARM_BLOCK_EARLY, leader,
                "%.*s sends a block that is %llu s ahead of ledger time; this node refuses it",
                (int)name.size, (const char *)name.data,
                (unsigned long long)((stamp_ns - t->verdict.justified_ns) / NS_PER_S));
    if (t->now_ns - r->first_ns >= CUT_OFF_NS && majority_refuses(n, leader, stamp_ns)) {
        peer_refuse_for_a_while(n, leader, "stamped a block in the future");
    }
}

uint32_t future_blocks_storable(struct node *n, const struct consensus_offer *offer)
{
    require(offer->count > 0);
    if (n->config.block_ahead_max_s == 0) {
        return offer->count;
    }
    /* The message's own clock has just brought the verdict up to date. */
    const uint64_t limit_ns = n->clocks.time.verdict.justified_ns + allowance_ns(n);
    uint32_t count = 0;
    while (count < offer->count && stamp_of(offer->entries[count]) <= limit_ns) {
        count++;
    }
    if (count < offer->count) {
        const uint32_t excused = count_excused(n, offer, limit_ns);
        count = excused > count ? excused : count;
    }
    /* A node that has no agreed time yet cannot blame the leader. */
    if (count < offer->count && offer->attaches && n->clocks.time.agreed) {
        note_refusal(n, offer->from, stamp_of(offer->entries[count]));
    } else if (offer->attaches) {
        n->clocks.refused.leader = 0;
    }
    return count;
}
