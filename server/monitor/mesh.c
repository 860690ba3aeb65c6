#include "server/monitor/mesh.h"

#include <string.h>

#include "server/parts.h"

static uint64_t silence_limit_ms(const struct node *n)
{
    return 2 * (uint64_t)n->config.election_timeout_ms + GOSSIP_NS / NS_PER_MS;
}

enum way mesh_way(const struct node *n, uint64_t id, uint64_t *ret_silent_ms)
{
    struct peer_status link;
    uint64_t now = loop_now_ns(n->loop);
    *ret_silent_ms = UINT64_MAX;
    if (failed(peer_status(n->links, id, &link))) {
        return WAY_NONE;
    }
    if (link.received_ns != 0) {
        *ret_silent_ms = now > link.received_ns ? (now - link.received_ns) / NS_PER_MS : 0;
    }
    if (link.in_up && *ret_silent_ms < silence_limit_ms(n)) {
        return link.out_up ? WAY_BOTH : WAY_IN;
    }
    /* It accepted this node's connection and has had time to dial back. A peer that sent something
     * since then and is silent now has another fault. */
    bool accepted = link.out_up && link.received_ns < link.out_up_ns;
    return accepted && now - link.out_up_ns > WAY_SETTLED_NS ? WAY_OUT : WAY_NONE;
}

static bool is_current(const struct node *n, const struct heard *h)
{
    return h->id != 0 && h->id != n->id && loop_now_ns(n->loop) - h->received_ns <= TOLD_FRESH_NS;
}

bool mesh_reports(const struct node *n, uint64_t from, enum alarm_code code, uint64_t about)
{
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct heard *h = &n->heard[i];
        for (size_t k = 0; h->id == from && k < h->said.count; k++) {
            const struct frame_alarm *alarm = &h->said.items[k];
            if (alarm->node == about && strcmp(alarm->name, alarm_name(code)) == 0) {
                return is_current(n, h);
            }
        }
    }
    return false;
}

static bool reaches(const struct node *n, uint64_t from, uint64_t to)
{
    uint64_t silent_ms = 0;
    if (from == n->id) {
        return mesh_way(n, to, &silent_ms) == WAY_BOTH;
    }
    return !mesh_reports(n, from, ALARM_UNREACHABLE, to) &&
           !mesh_reports(n, from, ALARM_ONE_WAY, to);
}

bool mesh_linked(const struct node *n, uint64_t a, uint64_t b)
{
    return a == b || (reaches(n, a, b) && reaches(n, b, a));
}

/* A peer has no alarm about a node whose addition it has not applied yet. */
static bool knows(struct node *n, uint64_t peer, uint64_t id)
{
    const struct told *t = gossip_of(n, peer);
    const struct ledger_node *row = members_find(n, id);
    return t != NULL && t->id == peer && row != NULL && t->height >= row->added_height;
}

bool mesh_reached_by_others(struct node *n, uint64_t id)
{
    struct peer_status link;
    if (failed(peer_status(n->links, id, &link))) {
        return false;
    }
    /* By then, every peer would have reported a node that is down. */
    uint64_t lost_ns = link.received_ns != 0 ? link.received_ns : n->started_ns;
    uint64_t noticed_ns = lost_ns + silence_limit_ms(n) * NS_PER_MS + 2 * GOSSIP_NS;
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct heard *h = &n->heard[i];
        if (is_current(n, h) && h->id != id && h->received_ns > noticed_ns &&
            reaches(n, h->id, id) && !mesh_reports(n, h->id, ALARM_NO_QUORUM, 0) &&
            !mesh_reports(n, h->id, ALARM_ONE_WAY, h->id) && knows(n, h->id, id)) {
            return true;
        }
    }
    return false;
}

static uint32_t list_voters(const struct consensus_status *s, uint64_t ret[NODES_MAX])
{
    uint32_t count = 0;
    if (s->member == CONSENSUS_VOTER) {
        ret[count++] = s->id;
    }
    for (uint32_t i = 0; i < s->peer_count; i++) {
        if (s->peers[i].member == CONSENSUS_VOTER) {
            ret[count++] = s->peers[i].id;
        }
    }
    return count;
}

uint32_t mesh_support(struct node *n, const struct consensus_status *s, uint64_t id)
{
    uint64_t voters[NODES_MAX];
    uint32_t count = list_voters(s, voters);
    uint32_t support = 0;
    for (uint32_t i = 0; i < count; i++) {
        support += mesh_linked(n, id, voters[i]) && !progress_reports_log_stall(n, voters[i]);
    }
    return support;
}

bool mesh_abstains(const struct node *n, uint64_t id)
{
    return id == n->id ? n->lost_tail : mesh_reports(n, id, ALARM_LOG_INCOMPLETE, id);
}

bool mesh_replicates(const struct node *n, const struct consensus_status *s, uint64_t id)
{
    if (id == n->id) {
        return !s->installing;
    }
    return members_hears(n, id) && !mesh_reports(n, id, ALARM_INSTALLING, id);
}

static bool is_healthy(struct node *n, const struct consensus_status *s, uint64_t id)
{
    bool stalled = progress_reports_stall(n, id) || progress_is_stuck(n, id) || s->leader == 0 ||
                   !mesh_linked(n, s->leader, id);
    for (uint32_t i = 0; i < s->peer_count; i++) {
        stalled = stalled || mesh_reports(n, s->peers[i].id, ALARM_STALLED, id);
    }
    return !stalled && (id == n->id || reaches(n, n->id, id)) && mesh_replicates(n, s, id) &&
           !mesh_abstains(n, id);
}

/* Tries every group: there are few nodes, and the first try succeeds when all is well. */
static uint32_t largest_clique(const uint32_t links[], uint32_t count)
{
    uint32_t best = 0;
    uint32_t largest = 0;
    for (uint32_t group = (UINT32_C(1) << count) - 1; group > 0 && largest < count; group--) {
        uint32_t size = (uint32_t)__builtin_popcount(group);
        bool whole = size > largest;
        for (uint32_t i = 0; i < count && whole; i++) {
            whole = (group >> i & 1) == 0 || (links[i] & group) == group;
        }
        largest = whole ? size : largest;
        best = whole ? group : best;
    }
    return best;
}

uint32_t mesh_keep_healthy(struct node *n, const struct consensus_status *s, uint64_t ids[],
                           uint32_t count)
{
    uint32_t links[NODES_MAX] = {0};
    uint32_t healthy = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (is_healthy(n, s, ids[i])) {
            ids[healthy++] = ids[i];
        }
    }
    for (uint32_t a = 0; a < healthy; a++) {
        for (uint32_t b = 0; b < healthy; b++) {
            links[a] |= (uint32_t)mesh_linked(n, ids[a], ids[b]) << b;
        }
    }
    const uint32_t group = largest_clique(links, healthy);
    for (uint32_t i = 0; i < healthy; i++) {
        if ((group >> i & 1) != 0) {
            ids[kept++] = ids[i];
        }
    }
    return kept;
}

uint32_t mesh_healthy_voters(struct node *n, const struct consensus_status *s)
{
    uint64_t voters[NODES_MAX];
    const uint32_t count = list_voters(s, voters);
    return mesh_keep_healthy(n, s, voters, count);
}
