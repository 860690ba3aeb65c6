#include "server/clock/clocks.h"

#include "base/require.h"
#include "server/host.h"
#include "server/parts.h"

static struct time_reading read_clocks(const struct node *n)
{
    struct time_reading reading = {
        .head_ns = ledger_head(n->ledger).time_ns,
        .resuming = ledger_applied_index(n->ledger) <= n->clocks.resumed_index,
    };
    reading.now_ns = clock_monotonic_ns(&n->clock);
    reading.clock_ns = clock_wall_ns(&n->clock);
    return reading;
}

/* The configuration of a node that joins, or was away for long, lacks the newer members. */
static bool has_vote(const struct consensus_status *s, const struct ledger_node *row)
{
    enum consensus_member member = row->id == s->id ? s->member : CONSENSUS_STRANGER;
    for (uint32_t i = 0; i < s->peer_count; i++) {
        member = s->peers[i].id == row->id ? s->peers[i].member : member;
    }
    return member == CONSENSUS_STRANGER ? row->wish == LEDGER_WISH_VOTER
                                        : member == CONSENSUS_VOTER;
}

static void follow_members(struct node *n)
{
    const struct ledger_node *rows = n->members.rows;
    struct time_member members[NODES_MAX];
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    for (size_t i = 0; i < n->members.count; i++) {
        uint32_t first = 0;
        while (!bytes_equal(rows[first].institution, rows[i].institution)) {
            first++;
        }
        members[i] = (struct time_member){rows[i].id, first, has_vote(&s, &rows[i])};
    }
    ledger_time_members(&n->clocks.time, members, n->members.count);
}

struct bytes clocks_institution(const struct node *n, uint32_t institution)
{
    require(institution < n->clocks.time.source_count);
    const struct ledger_node *row = node_row(n, n->clocks.time.sources[institution].member.id);
    return row == NULL ? bytes_text("?") : row->institution;
}

static void send_report(struct node *n, const uint64_t *ids, size_t count)
{
    const struct time_report report = ledger_time_report(&n->clocks.time);
    struct buf frame;
    buf_init(&frame, CLOCK_FRAME_BYTES);
    buf_put_u8(&frame, CLOCK_FRAME_VERSION);
    buf_put_u64(&frame, report.clock_ns);
    buf_put_u64(&frame, report.time_ns);
    buf_put_u64(&frame, report.confirmed_ns);
    require(!frame.overflow);
    const struct bytes part = buf_bytes(&frame);
    for (size_t i = 0; i < count; i++) {
        err e = peer_send(n->links, ids[i], FRAME_CLOCK, &part, 1);
        (void)e; /* a peer that is down gets one with its new link */
    }
    buf_done(&frame);
}

static void broadcast_report(struct node *n)
{
    uint64_t ids[NODES_MAX];
    const size_t count = peer_ids(n->links, ids);
    send_report(n, ids, count);
}

const struct time_verdict *clocks_update(struct node *n)
{
    struct ledger_time *t = &n->clocks.time;
    const struct time_reading reading = read_clocks(n);
    const uint64_t paced_ns = t->verdict.stamp_ns + (reading.now_ns - t->now_ns);
    const bool waited = t->verdict.waits;
    ledger_time_advance(t, &reading);
    const struct time_verdict *v = &t->verdict;
    if (v->stepped) {
        broadcast_report(n);
    }
    if (v->stamp_ns > paced_ns + CLOCK_AHEAD_NS_MAX || (waited && !v->waits)) {
        loop_post(n->loop, &n->pump_task);
    }
    return v;
}

void clocks_open(struct node *n)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    n->clocks.resumed_index = s.last_index;
    const struct time_reading reading = read_clocks(n);
    ledger_time_init(&n->clocks.time, n->id, &reading);
    follow_members(n);
}

void clocks_second(struct node *n)
{
    follow_members(n);
    if (!clocks_update(n)->stepped) {
        broadcast_report(n);
    }
}

void clocks_greet(struct node *n, uint64_t id)
{
    (void)clocks_update(n);
    send_report(n, &id, 1);
}

void clocks_reconnected(struct node *n, uint64_t id)
{
    follow_members(n);
    ledger_time_disconnect(&n->clocks.time, id);
}

void clocks_receive(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_clock f;
    if (!frame_clock_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed clock");
        return;
    }
    const struct time_report report = {f.clock_ns, f.time_ns, f.confirmed_ns};
    ledger_time_hear_report(&n->clocks.time, from, &report, clock_monotonic_ns(&n->clock));
    (void)clocks_update(n);
}

void clocks_heard(struct node *n, uint64_t from, uint64_t clock_ns)
{
    ledger_time_hear_clock(&n->clocks.time, from, clock_ns, clock_monotonic_ns(&n->clock));
    (void)clocks_update(n);
}

bool clocks_hold_blocks(struct node *n)
{
    return clocks_update(n)->waits;
}

uint64_t clocks_leader(struct node *n)
{
    return n->clocks.time.verdict.stamp_ns;
}

bool clocks_refuse(const struct node *n, struct refusal *ret)
{
    if (!n->clocks.time.verdict.refuses) {
        return false;
    }
    /* Clients retry this reason. */
    *ret = refusal_of(REASON_NO_LEADER,
                      "the nodes' clocks disagree, so the leader cannot date the request; fix the "
                      "clock that `concordat clock show` shows to be wrong, and send it again");
    return true;
}

uint64_t clocks_latest(struct node *n)
{
    const struct ledger_time *t = &n->clocks.time;
    const struct time_verdict *v = clocks_update(n);
    const uint64_t highest_ns = v->count == 0 ? 0 : v->clocks[v->count - 1].clock_ns;
    const uint64_t running_ns = t->time_ns < highest_ns ? t->time_ns : highest_ns;
    const uint64_t clock_ns = t->clock_ns > v->median_ns ? t->clock_ns : v->median_ns;
    return running_ns > clock_ns ? running_ns : clock_ns;
}

uint64_t clocks_earliest(struct node *n)
{
    const struct ledger_time *t = &n->clocks.time;
    (void)clocks_update(n);
    return t->time_ns < t->clock_ns ? t->time_ns : t->clock_ns;
}

bool clocks_confirm(struct node *n, uint64_t said_ns)
{
    (void)clocks_update(n);
    if (!ledger_time_confirm(&n->clocks.time, said_ns)) {
        return false;
    }
    (void)clocks_update(n);
    broadcast_report(n);
    return true;
}
