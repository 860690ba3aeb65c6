/* A node whose disk has lost entries that it acknowledged takes no part in elections.
 *
 * Raft keeps a committed entry because every majority includes a node that holds it, and that node
 * refuses a candidate without it (section 5.4.1 of the Raft paper). A node that has lost the entry
 * would elect such a candidate. So it only follows, until a leader has restored its log. Its term
 * and vote are intact, so it may acknowledge entries and confirm reads meanwhile. */
#include "base/require.h"
#include "consensus/driver.h"

void abstain_note_append(struct consensus *c, const struct packet *p)
{
    require(p->kind == PACKET_APPEND);
    const struct raft_append_entries *m = &p->m.append_entries;
    struct abstention *a = &c->abstention;
    const uint64_t term = raft_current_term(&c->raft);
    if (!a->active || a->target_term == term || m->term != term || c->installing) {
        return;
    }
    /* An entry of the leader's term proves that both logs are equal up to it. The leader's commit
     * index is up to date only once it names such an entry (section 8 of the Raft paper). */
    const uint64_t last = m->prev_log_index + m->n_entries;
    if (consensus_term_at(c, last) == term && consensus_term_at(c, m->leader_commit) == term) {
        a->target_index = last > m->leader_commit ? last : m->leader_commit;
        a->target_term = term;
    }
}

bool consensus_rejoin(struct consensus *c)
{
    struct abstention *a = &c->abstention;
    require(a->active);
    require(core_role(c) == CONSENSUS_FOLLOWER);
    if (a->target_index == 0 || a->target_term != raft_current_term(&c->raft) ||
        c->raft.last_stored < a->target_index) {
        return false;
    }
    *a = (struct abstention){0};
    return true;
}
