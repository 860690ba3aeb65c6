#include "tests/sim/product/roster.h"

#include "base/limits.h"
#include "base/require.h"
#include "ledger/ledger.h"

void roster_begin(struct roster *r, uint32_t nodes, uint32_t hosts)
{
    *r = (struct roster){.hosts = (uint8_t)hosts};
    for (uint32_t i = 0; i < nodes; i++) {
        r->posts[i] = (struct post){(uint8_t)(i % hosts + 1), LEDGER_WISH_VOTER};
    }
}

static bool is_live(const struct post *p)
{
    return p->wish != 0 && p->wish != LEDGER_WISH_REMOVED;
}

uint32_t roster_institutions(const struct roster *r)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < SIM_NODES_MAX; i++) {
        set |= is_live(&r->posts[i]) ? UINT32_C(1) << (r->posts[i].owner - 1) : 0;
    }
    return set;
}

static uint32_t count_of(const struct roster *r, bool voters)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < SIM_NODES_MAX; i++) {
        count += voters ? r->posts[i].wish == LEDGER_WISH_VOTER : is_live(&r->posts[i]);
    }
    return count;
}

/* Whose the node is that a change brings. */
static uint8_t owner_of_fresh(const struct roster *r, struct member_deed deed)
{
    if (deed.what != MEMBER_ADD) {
        return r->posts[deed.node - 1].owner;
    }
    return (uint8_t)(deed.node != 0 ? deed.node : (deed.fresh - 1) % r->hosts + 1);
}

static const char *fresh_clause(const struct roster *r, struct member_deed deed, uint32_t members)
{
    const struct post *fresh = &r->posts[deed.fresh - 1];
    const uint8_t owner = owner_of_fresh(r, deed);
    const bool named = is_live(fresh) && fresh->owner == owner;
    return (members >> (owner - 1) & 1) == 0                                      ? "5.1"
           : named                                                                ? "5.3"
           : fresh->wish != 0                                                     ? "5.6"
           : deed.what == MEMBER_ADD && count_of(r, false) >= (int)NODES_LIVE_MAX ? "5.7"
                                                                                  : NULL;
}

const char *roster_clause(const struct roster *r, struct member_deed deed, uint32_t members,
                          bool heads)
{
    const struct post *p = deed.what == MEMBER_ADD ? NULL : &r->posts[deed.node - 1];
    if (p != NULL && !is_live(p)) {
        return p->wish == 0 ? "6.1" : "6.2";
    }
    if (deed.fresh != 0) {
        return fresh_clause(r, deed, members);
    }
    require(p != NULL);
    const uint32_t voters = count_of(r, true);
    if (deed.what == MEMBER_PROMOTE) {
        return p->wish == LEDGER_WISH_VOTER ? "6.3" : voters >= (int)VOTERS_MAX ? "6.5" : NULL;
    }
    if (deed.what == MEMBER_DEMOTE && p->wish == LEDGER_WISH_STANDBY) {
        return "6.3";
    }
    if (p->wish == LEDGER_WISH_VOTER && voters <= (int)VOTERS_MIN) {
        return "6.4";
    }
    struct roster after = *r;
    roster_change(&after, deed);
    const uint32_t signers = (uint32_t)__builtin_popcount(roster_institutions(&after));
    const uint32_t needed = (uint32_t)__builtin_popcount(members) / 2 + 1;
    return heads && deed.what == MEMBER_REMOVE && signers < needed ? "11.4" : NULL;
}

void roster_change(struct roster *r, struct member_deed deed)
{
    struct post *p = deed.what == MEMBER_ADD ? NULL : &r->posts[deed.node - 1];
    if (deed.fresh != 0) {
        r->posts[deed.fresh - 1] =
            (struct post){owner_of_fresh(r, deed), p == NULL ? LEDGER_WISH_STANDBY : p->wish};
    }
    if (p != NULL) {
        p->wish = deed.what == MEMBER_PROMOTE  ? LEDGER_WISH_VOTER
                  : deed.what == MEMBER_DEMOTE ? LEDGER_WISH_STANDBY
                                               : LEDGER_WISH_REMOVED;
    }
}
