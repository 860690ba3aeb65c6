#include "server/monitor/clock_skew.h"

#include <stdlib.h>
#include <string.h>

#include "base/require.h"
#include "server/parts.h"

enum { WRONG_SECONDS = 3 }; /* a frame may be late on a busy machine, not three in a row */

static int compare_u64(const void *a, const void *b)
{
    const uint64_t *x = a;
    const uint64_t *y = b;
    return (*x > *y) - (*x < *y);
}

static uint64_t distance(uint64_t a, uint64_t b)
{
    return a > b ? a - b : b - a;
}

enum clock_verdict clocks_judge(const uint64_t clocks_ns[], size_t count, size_t i,
                                uint64_t *ret_median_ns)
{
    uint64_t sorted[NODES_MAX];
    size_t near = 0;
    require(count <= NODES_MAX && i < count);
    memcpy(sorted, clocks_ns, count * sizeof *sorted);
    qsort(sorted, count, sizeof *sorted, compare_u64);
    uint64_t median = sorted[(count - 1) / 2];
    for (size_t k = 0; k < count; k++) {
        near += distance(sorted[k], median) <= CLOCK_AHEAD_NS_MAX;
    }
    *ret_median_ns = median;
    if (distance(clocks_ns[i], median) <= CLOCK_AHEAD_NS_MAX) {
        return CLOCK_WELL;
    }
    return near <= count / 2 ? CLOCK_DOUBTFUL : clocks_ns[i] > median ? CLOCK_AHEAD : CLOCK_BEHIND;
}

/* A clock as it is now, by what was last told; who told it is in heard[ret_places[i]]. */
static size_t known(const struct node *n, uint64_t ret_ns[NODES_MAX], size_t ret_places[NODES_MAX])
{
    uint64_t now = loop_now_ns(n->loop);
    size_t count = 0;
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct heard *h = &n->heard[i];
        uint64_t since_ns = now - h->received_ns;
        if (h->id != 0 && since_ns <= TOLD_FRESH_NS && members_find(n, h->id) != NULL) {
            ret_ns[count] = peer_clock_read(&h->clock, now);
            ret_places[count++] = i;
        }
    }
    return count;
}

uint64_t clocks_latest(const struct node *n)
{
    uint64_t clocks[NODES_MAX];
    size_t places[NODES_MAX];
    uint64_t own = clock_wall_ns(&n->clock);
    uint64_t median = 0;
    size_t count = known(n, clocks, places);
    if (count > 0) {
        (void)clocks_judge(clocks, count, 0, &median);
    }
    return median > own ? median : own;
}

bool clocks_offset(const struct node *n, uint64_t id, int64_t *ret_ns)
{
    uint64_t clocks[NODES_MAX];
    size_t places[NODES_MAX];
    uint64_t median = 0;
    size_t count = known(n, clocks, places);
    for (size_t i = 0; i < count; i++) {
        if (n->heard[places[i]].id == id) {
            (void)clocks_judge(clocks, count, i, &median);
            *ret_ns = (int64_t)(clocks[i] - median);
            return true;
        }
    }
    return false;
}

uint64_t clocks_leader(struct node *n)
{
    uint64_t own = clock_wall_ns(&n->clock);
    uint64_t median = consensus_median_clock(n->consensus, own);
    unsigned seconds = (unsigned)(CLOCK_AHEAD_NS_MAX / NS_PER_S);
    if (own > median && own - median > CLOCK_AHEAD_NS_MAX) {
        alarm_raise(n, ALARM_CLOCK, n->id,
                    "this node's clock is over %u s ahead of the others' median", seconds);
        return median + CLOCK_AHEAD_NS_MAX;
    }
    /* What no honest clock says pulls nobody along. */
    if (median > own && median - own > CLOCK_AHEAD_NS_MAX && median < BLOCK_TIME_NS_MAX) {
        alarm_raise(n, ALARM_CLOCK_BEHIND, n->id,
                    "this node's clock is over %u s behind the others' median", seconds);
        return median - CLOCK_AHEAD_NS_MAX;
    }
    return own;
}

static void raise_wrong(struct node *n, uint64_t id, enum clock_verdict verdict, uint64_t off_ns)
{
    const struct ledger_node *row = node_row(n, id);
    unsigned long long seconds = off_ns / NS_PER_S;
    if (verdict == CLOCK_DOUBTFUL) {
        alarm_raise(n, ALARM_CLOCKS_DIFFER, 0,
                    "the clocks of the nodes differ by %llu s, and too few agree to tell which is "
                    "right",
                    seconds);
        return;
    }
    bool ahead = verdict == CLOCK_AHEAD;
    alarm_raise(n, ahead ? ALARM_CLOCK : ALARM_CLOCK_BEHIND, id,
                "the clock of %.*s is %llu s %s the others'", row == NULL ? 1 : (int)row->name.size,
                row == NULL ? "?" : (const char *)row->name.data, seconds,
                ahead ? "ahead of" : "behind");
}

void clocks_reconnected(struct node *n, uint64_t id)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->heard[i].id == id) {
            peer_clock_interrupt(&n->heard[i].clock);
        }
    }
}

void clocks_second(struct node *n)
{
    uint64_t clocks[NODES_MAX];
    size_t places[NODES_MAX];
    size_t count = known(n, clocks, places);
    for (size_t i = 0; i < count; i++) {
        struct heard *h = &n->heard[places[i]];
        uint64_t median = 0;
        enum clock_verdict verdict = clocks_judge(clocks, count, i, &median);
        h->wrong_seconds = verdict == CLOCK_WELL ? 0 : h->wrong_seconds + 1;
        if (h->wrong_seconds >= WRONG_SECONDS) {
            raise_wrong(n, h->id, verdict, distance(clocks[i], median));
        }
    }
}
