#include "server/request/block_pace.h"

#include "base/require.h"

enum { SMOOTHING = 8 }; /* a sample moves an estimate by this fraction, as in RFC 6298 */

static uint64_t smaller(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

void block_pace_proposed(struct block_pace *p, struct paced_block block)
{
    if (block.term != p->last.term) {
        *p = (struct block_pace){0};
    }
    p->last = block;
    if (p->timed.index == 0) {
        p->timed = block;
    }
}

void block_pace_applied(struct block_pace *p, uint64_t index, uint64_t now_ns)
{
    if (p->timed.index == 0 || index < p->timed.index) {
        return;
    }
    require(now_ns >= p->timed.proposed_ns);
    const uint64_t took_ns = now_ns - p->timed.proposed_ns;
    if (p->least_ns == 0) {
        p->least_ns = p->usual_ns = took_ns;
    }
    /* A lone block cannot blame the load: the nearest follower may be gone. */
    const uint64_t growth_ns = p->timed.lone ? p->least_ns / SMOOTHING : 0;
    p->least_ns = smaller(took_ns, p->least_ns + growth_ns);
    p->usual_ns = p->usual_ns - p->usual_ns / SMOOTHING + took_ns / SMOOTHING;
    p->timed.index = 0;
}

uint64_t block_pace_wait_ns(const struct block_pace *p, size_t queued_bytes, uint64_t now_ns)
{
    if (queued_bytes >= BLOCK_PACE_FULL_BYTES || p->usual_ns <= p->least_ns) {
        return 0;
    }
    const uint64_t due_ns =
        p->last.proposed_ns + smaller(p->usual_ns - p->least_ns, BLOCK_PACE_WAIT_NS_MAX);
    return due_ns > now_ns ? due_ns - now_ns : 0;
}
