/* The Raft core never resends an entry that a follower has acknowledged in this term. A follower
 * whose disk has lost such entries would stay behind until the next election (T26 in
 * docs/internals/raft-pitfalls.md).
 *
 * The driver therefore answers its rejection, with a message that the core could have sent earlier
 * in this term. If the rejection was only late, that is a duplicate, which Raft allows. */
#include "base/require.h"
#include "consensus/codec.h"
#include "consensus/driver.h"

/* Every heartbeat is rejected until the entries arrive. Only a step further back, past a
 * conflicting entry, is taken at once. */
static bool is_due(const struct consensus *c, const struct contact *peer, uint64_t first)
{
    return first < peer->resent_first || now_ms(c) - peer->resent_ms >= c->options.election_ms / 2;
}

/* How many of the entries [first, last] fill about one frame. */
static uint32_t count_for_frame(const struct consensus *c, uint64_t first, uint64_t last)
{
    const uint32_t count_max = codec_append_room(last - first + 1);
    uint32_t count = 0;
    for (size_t size = 0; count < count_max && size < codec_append_bytes_max(); count++) {
        const struct memlog_item *item = memlog_at(&c->log, first + count);
        require(item != NULL);
        size += item->size;
    }
    return count;
}

/* The message has no commit index, so that the follower does not consider its log restored
 * (abstain.c) too early. It must first accept a message from the core, which comes after all the
 * entries that it has acknowledged. */
static struct raft_message entries_message(const struct consensus *c, uint64_t first, uint64_t last)
{
    return (struct raft_message){
        .type = RAFT_APPEND_ENTRIES,
        .append_entries = {.term = raft_current_term(&c->raft),
                           .prev_log_index = first - 1,
                           .prev_log_term = consensus_term_at(c, first - 1),
                           .n_entries = count_for_frame(c, first, last)},
    };
}

static struct raft_message snapshot_message(const struct consensus *c)
{
    require(c->snapshot.index > 0);
    return (struct raft_message){
        .type = RAFT_INSTALL_SNAPSHOT,
        .install_snapshot = {.term = raft_current_term(&c->raft),
                             .last_index = c->snapshot.index,
                             .last_term = c->snapshot.term,
                             .conf_index = c->snapshot.conf_index},
    };
}

void resend_acknowledged(struct consensus *c, const struct packet *rejection)
{
    require(core_role(c) == CONSENSUS_LEADER);
    require(rejection->kind == PACKET_APPEND_RESULT);
    struct contact *peer = status_find(c, rejection->from);
    const uint64_t first = rejection->m.append_entries_result.last_log_index + 1;
    raft_index acknowledged = 0;
    if (peer == NULL || raft_match_index(&c->raft, peer->id, &acknowledged) != 0 ||
        first > acknowledged || !is_due(c, peer, first)) {
        return;
    }
    peer->resent_first = first;
    peer->resent_ms = now_ms(c);
    const bool in_log =
        first >= c->log.first && (first == 1 || consensus_term_at(c, first - 1) > 0);
    struct raft_message m = in_log ? entries_message(c, first, acknowledged) : snapshot_message(c);
    m.server_id = peer->id;
    driver_send(c, &m);
}
