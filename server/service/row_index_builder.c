#include "server/service/row_index_builder.h"

#include "base/log.h"
#include "ledger/state/row_index.h"
#include "proto/service.h"
#include "server/failure.h"
#include "server/parts.h"

#define YIELD_NS NS_PER_MS
#define YIELD_MAX_NS (20 * NS_PER_MS) /* so that a build also ends while pages keep coming */

enum { INDEXING_FRAME_VERSION = 1 };

static bool may_step(struct node *n)
{
    return n->ledger != NULL && row_index_is_building(n->ledger) && n->failure[0] == '\0' &&
           n->failing[0] == '\0' && party_index_has_space(n) && !checkpoint_pauses(n) &&
           !kv_busy(n->kv);
}

static void step(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    struct row_index_builder *b = &n->row_index_builder;
    struct errtext why;
    if (!may_step(n)) {
        return;
    }
    if (n->long_queries.pages.count > 0 && loop_now_ns(n->loop) - b->stepped_ns < YIELD_MAX_NS) {
        loop_timer_start(n->loop, timer, YIELD_NS, 0);
        return;
    }
    const uint64_t began_ns = clock_monotonic_ns(&n->clock);
    if (failed(row_index_build(n->ledger, &why))) {
        node_fail_as_leader(n, "the row index cannot be built: %s", why.text);
    } else if (row_index_is_building(n->ledger)) {
        const uint64_t took_ns = clock_monotonic_ns(&n->clock) - began_ns;
        b->stepped_ns = loop_now_ns(n->loop); /* timers count from there, too */
        loop_timer_start(n->loop, timer, took_ns + lane_pause_ns(n, took_ns), 0);
    } else {
        log_info("this node has built its row index");
    }
}

void row_index_builder_init(struct node *n)
{
    loop_timer_init(&n->row_index_builder.timer, step, n);
}

static bool lists_scan(const struct node *n)
{
    return n->ledger != NULL && row_index_phase(n->ledger) == ROW_INDEX_BUILDING;
}

static void tell_peers(struct node *n)
{
    const uint8_t version = INDEXING_FRAME_VERSION;
    const struct bytes part = bytes_of(&version, 1);
    uint64_t ids[NODES_MAX];
    const size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        const err e = peer_send(n->links, ids[i], FRAME_INDEXING, &part, 1);
        (void)e; /* A node that is down gets the next one. */
    }
}

/* That node's slot, or else the one that has been unused for longest. */
static struct indexing_peer *slot_of(struct row_index_builder *b, uint64_t id)
{
    struct indexing_peer *oldest = b->peers;
    for (struct indexing_peer *peer = b->peers; peer < b->peers + NODES_MAX; peer++) {
        if (peer->id == id) {
            return peer;
        }
        oldest = peer->received_ns < oldest->received_ns ? peer : oldest;
    }
    return oldest;
}

void row_index_builder_heard(struct node *n, uint64_t from)
{
    *slot_of(&n->row_index_builder, from) = (struct indexing_peer){from, loop_now_ns(n->loop)};
}

void row_index_builder_report(struct node *n, struct status_reply *r)
{
    for (struct node_status *row = r->nodes; row < r->nodes + r->node_count; row++) {
        const struct indexing_peer *peer = slot_of(&n->row_index_builder, row->id);
        const bool has_told =
            peer->id == row->id && loop_now_ns(n->loop) - peer->received_ns < TOLD_FRESH_NS;
        row->building_row_index = row->self ? lists_scan(n) : has_told;
    }
}

void row_index_builder_second(struct node *n)
{
    if (lists_scan(n)) {
        tell_peers(n);
    }
    if (!loop_timer_armed(&n->row_index_builder.timer) && may_step(n)) {
        loop_timer_start(n->loop, &n->row_index_builder.timer, 0, 0);
    }
}
