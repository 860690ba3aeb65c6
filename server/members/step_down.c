#include "server/members/step_down.h"

#include "server/monitor/mesh.h"
#include "server/parts.h"

enum {
    GRACE_SECONDS = 2,      /* peers that stalled at the same time report it meanwhile */
    TRANSFER_ELECTIONS = 2, /* a transfer that takes longer has failed */
};

/* The working voter with the longest log that a majority could follow; 0: none. */
static uint64_t find_successor(struct node *n, const struct consensus_status *s)
{
    const struct consensus_peer *best = NULL;
    for (uint32_t i = 0; i < s->peer_count; i++) {
        const struct consensus_peer *p = &s->peers[i];
        /* A peer reports a stall only after seconds, so the log must show that its disk works. */
        bool stores = n->progress.log_stalled ? p->match > s->stored || p->match == s->last_index
                                              : p->match >= s->commit;
        if (p->member == CONSENSUS_VOTER && stores && !progress_is_suspect(n, p->id) &&
            mesh_linked(n, n->id, p->id) && mesh_support(n, s, p->id) > s->voters / 2 &&
            (best == NULL || p->match > best->match)) {
            best = p;
        }
    }
    return best == NULL ? 0 : best->id;
}

/* A leader may be stuck for a cause that it does not watch, but it transfers on request. */
static void replace_stuck_leader(struct node *n, const struct consensus_status *s)
{
    if (s->member != CONSENSUS_VOTER || !progress_is_stuck(n, s->leader) ||
        progress_reports_stall(n, s->leader) || n->progress.cause != NULL ||
        mesh_healthy_voters(n, s) <= s->voters / 2) {
        return;
    }
    struct buf frame;
    buf_init(&frame, 16);
    buf_put_u64(&frame, 0); /* no call waits for the reply */
    buf_put_u64(&frame, n->id);
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, s->leader, FRAME_TRANSFER, &part, 1);
    (void)e; /* retried in a second */
    buf_done(&frame);
}

void step_down_second(struct node *n)
{
    struct step_down *d = &n->step_down;
    struct consensus_status s;
    struct refusal refusal;
    consensus_status(n->consensus, &s);
    if (s.role != CONSENSUS_LEADER) {
        *d = (struct step_down){0};
        replace_stuck_leader(n, &s);
        return;
    }
    bool unfit = n->progress.cause != NULL || mesh_support(n, &s, n->id) <= s.voters / 2;
    uint64_t successor = unfit ? find_successor(n, &s) : 0;
    uint32_t transfer_seconds = 1 + TRANSFER_ELECTIONS * n->config.election_timeout_ms / 1000;
    d->seconds = successor == 0 ? 0 : d->seconds + 1;
    d->silent = d->seconds > GRACE_SECONDS + transfer_seconds;
    if (d->seconds > GRACE_SECONDS && !d->silent) {
        (void)leadership_begin(n, successor, "this node makes no progress", &refusal);
    }
}
