#include "server/monitor/progress.h"

#include "net/pool.h"
#include "server/monitor/disk_probe.h"
#include "server/parts.h"

enum {
    PATIENCE_SECONDS_MIN = 5, /* a loaded disk can take seconds for one sync */
    PATIENCE_ELECTIONS = 2,
    PEER_PATIENCE = 2, /* a peer's own report, which names the cause, comes first */
};

static const struct {
    const char *cause;
    uint32_t patience; /* in multiples of that for one sync */
} WORK[PROGRESS_WORK_COUNT] = {
    [PROGRESS_LOG] = {"sync its log", 1},
    [PROGRESS_STATE] = {"write its state", 2},
    [PROGRESS_MARKER] = {"sync its signed tree head", 2},
    [PROGRESS_SNAPSHOT] = {"write a snapshot", 6}, /* includes a flush of all memtables */
};

static uint32_t patience_seconds(const struct node *n)
{
    uint32_t seconds = PATIENCE_ELECTIONS * n->config.election_timeout_ms / 1000;
    return seconds > PATIENCE_SECONDS_MIN ? seconds : PATIENCE_SECONDS_MIN;
}

static void sample(struct progress_watch *w, bool pending, uint64_t position)
{
    uint32_t before = position == w->position ? w->samples : 0;
    *w = (struct progress_watch){.position = position, .samples = pending ? before + 1 : 0};
}

static void sample_own(struct node *n, const struct consensus_status *s)
{
    struct progress_watch *own = n->progress.own;
    const struct checkpoints *k = &n->checkpoints;
    const struct heads *h = &n->heads;
    struct logstore_stats log;
    logstore_stats(n->log, &log);
    sample(&own[PROGRESS_LOG], log.jobs_waiting > 0 || disk_probe_is_pending(n), log.syncs_count);
    /* A block that takes long to compute does so on every node, and is no stall. Uncommitted
     * entries count, or a stalled leader would hide the stall of its successor. */
    bool due = s->applied < s->stored;
    sample(&own[PROGRESS_STATE], due && (checkpoint_pauses(n) || kv_busy(n->kv)), s->applied);
    sample(&own[PROGRESS_MARKER], pool_busy(h->pool) > 0, h->writes_finished);
    sample(&own[PROGRESS_SNAPSHOT], k->taking == TAKING_COPY || k->fetch.writing > 0,
           k->mark.index + k->fetch.bytes);
}

static bool is_stalled(const struct node *n, enum progress_work work)
{
    return n->progress.own[work].samples > WORK[work].patience * patience_seconds(n);
}

static void judge_own(struct node *n)
{
    struct progress_monitor *p = &n->progress;
    enum progress_work work = 0;
    while (work < PROGRESS_WORK_COUNT && !is_stalled(n, work)) {
        work++;
    }
    p->log_stalled = work == PROGRESS_LOG;
    p->blocked = work <= PROGRESS_STATE;
    if (work == PROGRESS_WORK_COUNT) {
        p->cause = NULL;
        p->stalled_seconds = 0;
        alarm_clear(n, ALARM_DISK_STALLED, n->id);
        return;
    }
    bool by_snapshot = work == PROGRESS_STATE && checkpoint_pauses(n);
    p->cause = WORK[by_snapshot ? PROGRESS_SNAPSHOT : work].cause;
    p->stalled_seconds++;
    alarm_raise(n, ALARM_DISK_STALLED, n->id, "%s has been unable to %s for %u s", n->config.node,
                p->cause, p->own[work].samples - 1);
}

static const struct told *fresh_gossip(struct node *n, uint64_t id)
{
    const struct told *t = gossip_of(n, id);
    bool fresh = t != NULL && t->id == id && loop_now_ns(n->loop) - t->received_ns < TOLD_FRESH_NS;
    return fresh ? t : NULL;
}

static void sample_peer(struct node *n, const struct consensus_status *s, uint32_t index)
{
    const struct consensus_peer *peer = &s->peers[index];
    const struct told *t = fresh_gossip(n, peer->id);
    struct progress_peer *p = &n->progress.peers[index];
    if (p->id != peer->id) {
        *p = (struct progress_peer){.id = peer->id};
    }
    bool unacknowledged = s->role == CONSENSUS_LEADER && peer->match < s->stored;
    bool unapplied = t != NULL && t->height < ledger_head(n->ledger).height;
    bool behind = unapplied || (t != NULL && unacknowledged);
    /* A peer that stores entries but applies none is stuck too. */
    uint64_t position = t == NULL ? 0 : t->height + (unapplied ? 0 : peer->match);
    sample(&p->watch, behind && peer->member == CONSENSUS_VOTER, position);
    if (progress_reports_stall(n, p->id) || progress_is_stuck(n, p->id)) {
        p->probation_seconds = PEER_PATIENCE * patience_seconds(n);
    } else if (p->probation_seconds > 0) {
        p->probation_seconds--;
    }
}

void progress_second(struct node *n)
{
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    sample_own(n, &s);
    judge_own(n);
    for (uint32_t i = 0; i < NODES_MAX; i++) {
        if (i < s.peer_count) {
            sample_peer(n, &s, i);
        } else {
            n->progress.peers[i] = (struct progress_peer){0};
        }
    }
}

bool progress_reports_stall(struct node *n, uint64_t id)
{
    const struct told *t = fresh_gossip(n, id);
    return id == n->id ? n->progress.cause != NULL : t != NULL && t->stalled;
}

bool progress_reports_log_stall(struct node *n, uint64_t id)
{
    const struct told *t = fresh_gossip(n, id);
    return id == n->id ? n->progress.log_stalled : t != NULL && t->log_stalled;
}

static struct progress_peer peer_of(const struct node *n, uint64_t id)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        if (n->progress.peers[i].id == id) {
            return n->progress.peers[i];
        }
    }
    return (struct progress_peer){0};
}

bool progress_is_stuck(const struct node *n, uint64_t id)
{
    return peer_of(n, id).watch.samples > PEER_PATIENCE * patience_seconds(n) + 1;
}

bool progress_is_suspect(const struct node *n, uint64_t id)
{
    return peer_of(n, id).probation_seconds > 0;
}
