#include "server/members/levels.h"

#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "base/version.h"
#include "server/frames.h"
#include "server/host.h"
#include "server/parts.h"

void levels_send(struct node *n, uint64_t to)
{
    struct buf frame;
    buf_init(&frame, 8);
    buf_put_u8(&frame, LEVELS_FRAME_VERSION);
    buf_put_u32(&frame, ledger_level_known(n->ledger));
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, to, FRAME_LEVELS, &part, 1);
    (void)e; /* The link broke: the next one begins with it again. */
    buf_done(&frame);
}

void levels_received(struct node *n, uint64_t from, struct bytes frame)
{
    struct member_peer *p = members_peer(n, from);
    uint32_t known = 0;
    if (!frame_levels_read(frame, &known) || p == NULL) {
        host_frame_refused(n, from, "malformed levels");
        return;
    }
    p->level_known = known;
    if (levels_supported_by(n, from)) {
        alarm_clear(n, ALARM_OUTDATED, from);
    }
}

void levels_greeted(struct node *n, uint64_t from)
{
    struct member_peer *p = members_peer(n, from);
    if (p != NULL && p->level_known == 0) {
        p->level_known = 1;
    }
}

uint32_t levels_known_by(const struct node *n, uint64_t id)
{
    const struct member_peer *p = members_peer_known(n, id);
    uint32_t told = p == NULL ? 0 : p->level_known;
    return id == n->id ? ledger_level_known(n->ledger) : told == 0 ? 1 : told;
}

bool levels_supported_by(const struct node *n, uint64_t id)
{
    return levels_known_by(n, id) >= ledger_level(n->ledger);
}

/* ---- raising ---- */

/* Returns the first node that is unreachable or lacks the level, or NULL if there is none. */
static const struct ledger_node *first_node_lacking(const struct node *n, uint32_t level)
{
    for (size_t i = 0; i < n->members.count; i++) {
        const struct ledger_node *row = &n->members.rows[i];
        struct peer_status link;
        bool there = row->id == n->id ||
                     (!failed(peer_status(n->links, row->id, &link)) && link.in_up && link.out_up);
        if (!there || levels_known_by(n, row->id) < level) {
            return row;
        }
    }
    return NULL;
}

bool levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret)
{
    if (a->raises_to == 0) {
        return true;
    }
    const struct ledger_level_facts *facts =
        a->raises_to <= ledger_level_known(n->ledger) ? ledger_level_facts(a->raises_to) : NULL;
    const struct ledger_node *lacks = first_node_lacking(n, a->raises_to);
    if (facts == NULL) {
        *ret =
            refusal_of(REASON_CHANGE_REFUSED,
                       "this node runs %s, which does not know level %u: upgrade all nodes first",
                       version_text(), a->raises_to);
    } else if (facts->draft && !a->raises_draft) {
        *ret = refusal_of(REASON_CHANGE_REFUSED,
                          "level %u is not finished: it may still change, and later releases may "
                          "refuse a ledger that was ever at it; for a ledger that is only a trial, "
                          "ask for it with --draft",
                          a->raises_to);
    } else if (lacks != NULL) {
        *ret = refusal_of(REASON_CHANGE_REFUSED,
                          "%.*s (node %llu) does not answer, or runs a release that does not know "
                          "level %u: `concordat upgrade status` lists these nodes",
                          (int)lacks->name.size, (const char *)lacks->name.data,
                          (unsigned long long)lacks->id, a->raises_to);
    } else {
        return true;
    }
    return false;
}

/* ---- outdated nodes ---- */

static void alarm_lacking(struct node *n, const struct ledger_node *row)
{
    struct peer_status link;
    const struct member_peer *p = members_peer_known(n, row->id);
    if (row->id == n->id || p == NULL || p->level_known == 0 || levels_supported_by(n, row->id) ||
        failed(peer_status(n->links, row->id, &link)) || !link.in_up) {
        return;
    }
    alarm_raise(n, ALARM_OUTDATED, row->id,
                "%.*s (node %llu) runs a release that does not know the ledger's level %u: it "
                "receives no blocks",
                (int)row->name.size, (const char *)row->name.data, (unsigned long long)row->id,
                ledger_level(n->ledger));
}

void levels_second(struct node *n)
{
    struct refusal no;
    if (ledger_outdated(n->ledger)) {
        alarm_raise(n, ALARM_OUTDATED, n->id,
                    "the ledger is at level %u, and this node's release %s knows %u: it keeps its "
                    "log, and neither applies blocks nor serves clients",
                    ledger_level(n->ledger), version_text(), ledger_level_known(n->ledger));
        if (n->role == CONSENSUS_LEADER && !leadership_holds(n)) {
            (void)leadership_begin(n, 0, "its release is too old for the ledger", &no);
        }
        return;
    }
    for (size_t i = 0; i < n->members.count; i++) {
        alarm_lacking(n, &n->members.rows[i]);
    }
}
