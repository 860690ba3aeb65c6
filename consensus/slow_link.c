/* Links on which one frame takes longer than a heartbeat, or than an election timeout.
 *
 * Heartbeats and their replies queue behind such a frame, so its bytes count as contact instead.
 * This only delays timeouts, on which safety never depends: reads are confirmed by their own
 * messages (read.c). */
#include "consensus/driver.h"

enum {
    /* Bytes do not prove that their sender still leads or follows, so they count for this long
     * after the last replication message. The largest frame takes 17 s at 1 Mbit/s. */
    ARRIVING_MS_MAX = 30000,
    RESULT_VERSION = 2,
    RESULT_FEATURES = 1, /* what the core sets in every result */
};

/* A result that neither acknowledges nor rejects anything. All releases take it as contact. */
static struct raft_message empty_result(const struct consensus *c, uint64_t peer)
{
    return (struct raft_message){
        .type = RAFT_APPEND_ENTRIES_RESULT,
        .server_id = peer,
        .append_entries_result = {.version = RESULT_VERSION,
                                  .term = raft_current_term(&c->raft),
                                  .features = RESULT_FEATURES},
    };
}

void consensus_arriving(struct consensus *c, uint64_t from)
{
    struct contact *k = status_find(c, from);
    uint64_t now = now_ms(c);
    if (driver_failed(c) || k == NULL || now - k->contact_ms < c->options.heartbeat_ms / 2 ||
        now - k->replicated_ms > ARRIVING_MS_MAX) {
        return;
    }
    struct raft_message m = empty_result(c, from);
    if (core_role(c) == CONSENSUS_LEADER) {
        struct raft_event e = {.type = RAFT_RECEIVE};
        m.server_address = "";
        e.receive.message = &m;
        status_contact(c, from);
        driver_must(c, driver_step(c, &e, NULL));
    } else if (core_role(c) == CONSENSUS_FOLLOWER &&
               c->raft.follower_state.current_leader.id == from) {
        struct packet *p = packet_new(PACKET_APPEND_RESULT);
        p->m = m;
        status_contact(c, from);
        c->raft.election_timer_start = now;
        driver_post(c, p, from);
    }
}

void slow_link_received(struct consensus *c, const struct packet *p)
{
    struct contact *k = status_find(c, p->from);
    if (k == NULL || (p->kind != PACKET_APPEND && p->kind != PACKET_APPEND_RESULT)) {
        return;
    }
    k->replicated_ms = now_ms(c);
    if (p->kind == PACKET_APPEND_RESULT && p->m.append_entries_result.rejected != 0) {
        k->unsent = 0;
    }
}

/* T25: once a follower misses one heartbeat, the core repeats all unacknowledged entries with every
 * further one, which a slow link never drains. Links keep their order, so each entry is sent once.
 * If it was lost, the follower rejects the next message, and then it is sent again. */
uint64_t slow_link_first_unsent(struct consensus *c, uint64_t to, uint64_t first, uint64_t end)
{
    struct contact *k = status_find(c, to);
    uint64_t term = raft_current_term(&c->raft);
    if (k == NULL || first == end) {
        return first;
    }
    uint64_t unsent = k->unsent_term == term && k->unsent > first ? k->unsent : first;
    k->unsent = unsent > end ? unsent : end;
    k->unsent_term = term;
    return unsent < end ? unsent : end;
}
