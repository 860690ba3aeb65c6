/* A leader's commit index travels with its next message, which on a quiet ledger is the next
 * heartbeat: whoever waits at a follower for an answer would wait for that. So a leader that has
 * nothing more on its way says what is committed, to each peer that has it on disk: at once if
 * somebody waits there, else after tell_ms, in which a client that sends request after request
 * brings the next entry. The message is one that the core could have sent as a heartbeat: no
 * entries, after an entry that the peer has acknowledged and that can never be replaced. So it is
 * never rejected, and lost, late or doubled it is as harmless as a heartbeat. */
#include "base/require.h"
#include "consensus/driver.h"

static void tell(struct consensus *c, uint64_t id, uint64_t index)
{
    struct packet *p = packet_new(PACKET_APPEND);
    p->m.type = RAFT_APPEND_ENTRIES;
    p->m.server_id = id;
    p->m.append_entries.term = raft_current_term(&c->raft);
    p->m.append_entries.prev_log_index = index;
    p->m.append_entries.prev_log_term = consensus_term_at(c, index);
    p->m.append_entries.leader_commit = index;
    require(p->m.append_entries.prev_log_term > 0);
    driver_post(c, p, id);
}

/* Whether the commit of `last` still waits for further entries. */
static bool lingers(struct consensus *c, uint64_t last)
{
    struct notice *n = &c->notice;
    if (n->index != last) {
        n->index = last;
        n->at_ms = now_ms(c) + c->options.tell_ms;
    }
    if (n->awaited > c->told || now_ms(c) >= n->at_ms) {
        n->at_ms = 0;
    }
    return n->at_ms != 0;
}

uint64_t tell_timeout_ms(const struct consensus *c)
{
    return c->notice.at_ms == 0 ? UINT64_MAX : c->notice.at_ms;
}

void tell_committed(struct consensus *c)
{
    uint64_t last = raft_last_index(&c->raft);
    if (core_role(c) != CONSENSUS_LEADER || raft_commit_index(&c->raft) != last ||
        c->told == last) {
        c->notice.at_ms = 0;
        return; /* what is still on its way takes the commit index along */
    }
    if (lingers(c, last)) {
        return;
    }
    struct conf conf;
    bool all = true;
    driver_conf(c, &conf);
    for (uint32_t i = 0; i < conf.count; i++) {
        uint64_t id = conf.servers[i].id;
        raft_index match = 0;
        if (id == c->options.id) {
            continue;
        }
        if (raft_match_index(&c->raft, id, &match) != 0 || match != last) {
            all = false; /* its acknowledgement comes back here */
        } else if (status_tell(c, id, last)) {
            tell(c, id, last);
        }
    }
    c->told = all ? last : c->told;
}

void consensus_awaited(struct consensus *c)
{
    if (!driver_failed(c)) {
        c->notice.awaited = raft_last_index(&c->raft);
        tell_committed(c);
    }
}
