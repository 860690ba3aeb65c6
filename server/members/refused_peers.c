#include "server/members/refused_peers.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/require.h"
#include "server/parts.h"

static const char SEPARATORS[] = ", \n";

static bool set_has(const struct peer_set *set, uint64_t id)
{
    for (size_t i = 0; i < set->count; i++) {
        if (set->ids[i] == id) {
            return true;
        }
    }
    return false;
}

static void set_add(struct peer_set *set, uint64_t id)
{
    if (!set_has(set, id) && set->count < NODES_MAX) {
        set->ids[set->count++] = id;
    }
}

bool peer_is_refused(const struct node *n, uint64_t id)
{
    return set_has(&n->members.refused.in_force, id);
}

/* ---- the setting ---- */

static void add_matches(const struct ledger_node rows[], size_t count, struct bytes entry,
                        struct peer_set *matches)
{
    for (size_t i = 0; i < count; i++) {
        char number[24];
        snprintf(number, sizeof number, "%llu", (unsigned long long)rows[i].id);
        if (bytes_equal(entry, rows[i].name) || bytes_equal(entry, bytes_text(number))) {
            set_add(matches, rows[i].id);
        }
    }
}

/* Former nodes count too: a successor often takes the name of the node that it replaces, and must
 * not inherit its refusal. */
static err resolve_entry(const struct node *n, struct bytes entry, struct peer_set *named,
                         struct errtext *reterr)
{
    struct peer_set matches = {0};
    size_t count = 0;
    const struct ledger_node *ever = ledger_nodes_ever(n->ledger, &count);
    add_matches(ever, count, entry, &matches);
    add_matches(n->members.rows, n->members.count, entry, &matches);
    const int size = (int)(entry.size < NAME_BYTES_MAX ? entry.size : NAME_BYTES_MAX);
    const char *text = (const char *)entry.data;
    if (matches.count == 0) {
        return err_fail(reterr, ERR_INVALID,
                        "refuse_peers: there is no node '%.*s'; write a number or a name from "
                        "`concordat node list`",
                        size, text);
    }
    if (matches.count > 1) {
        return err_fail(reterr, ERR_INVALID,
                        "refuse_peers: '%.*s' is the name of nodes %llu and %llu; write the number",
                        size, text, (unsigned long long)matches.ids[0],
                        (unsigned long long)matches.ids[1]);
    }
    if (matches.ids[0] == n->id) {
        return err_fail(reterr, ERR_INVALID,
                        "refuse_peers: '%.*s' is this node; set it on the other nodes", size, text);
    }
    const struct ledger_node *row = node_row(n, matches.ids[0]);
    if (members_find(n, row->id) != NULL) { /* a former node is kept out anyway */
        set_add(named, row->id);
    }
    return err_ok();
}

err refused_peers_resolve(const struct node *n, const char *setting, struct peer_set *ret,
                          struct errtext *reterr)
{
    err result = err_ok();
    *ret = (struct peer_set){0};
    const char *at = setting == NULL ? "" : setting;
    for (at += strspn(at, SEPARATORS); *at != '\0'; at += strspn(at, SEPARATORS)) {
        const size_t size = strcspn(at, SEPARATORS);
        const err e = resolve_entry(n, bytes_of(at, size), ret, reterr);
        result = failed(e) ? e : result;
        at += size;
    }
    return result;
}

void refused_peers_configure(struct node *n, const struct peer_set *named)
{
    n->members.refused.configured = *named;
    n->members.refused.resolved = true;
    alarm_clear(n, ALARM_REFUSE_PEERS_INVALID, n->id);
    loop_post(n->loop, &n->members.task);
}

static void resolve_setting(struct node *n)
{
    struct refused_peers *r = &n->members.refused;
    struct peer_set named;
    struct errtext why;
    r->resolved = !failed(refused_peers_resolve(n, n->config.refuse_peers, &named, &why));
    for (size_t i = 0; i < named.count; i++) {
        set_add(&r->configured, named.ids[i]);
    }
    if (r->resolved) {
        alarm_clear(n, ALARM_REFUSE_PEERS_INVALID, n->id);
    } else {
        alarm_raise(n, ALARM_REFUSE_PEERS_INVALID, n->id, "%s", why.text);
    }
}

void refused_peers_open(struct node *n)
{
    resolve_setting(n);
    n->members.refused.in_force = n->members.refused.configured;
}

/* ---- suspects ---- */

static const struct suspect *suspect_of(const struct refused_peers *r, uint64_t id)
{
    for (size_t i = 0; i < r->suspect_count; i++) {
        if (r->suspects[i].id == id) {
            return &r->suspects[i];
        }
    }
    return NULL;
}

void peer_refuse_for_a_while(struct node *n, uint64_t id, const char *reason)
{
    struct refused_peers *r = &n->members.refused;
    require(reason != NULL);
    if (n->config.auto_refuse_s == 0 || id == n->id || members_find(n, id) == NULL ||
        suspect_of(r, id) != NULL || r->suspect_count == NODES_MAX) {
        return;
    }
    struct suspect *s = &r->suspects[r->suspect_count++];
    *s = (struct suspect){.id = id, .since_ns = loop_now_ns(n->loop)};
    snprintf(s->reason, sizeof s->reason, "%s", reason);
    loop_post(n->loop, &n->members.task);
}

static uint64_t remaining_ns(const struct node *n, const struct suspect *s)
{
    const uint64_t until_ns = s->since_ns + n->config.auto_refuse_s * NS_PER_S;
    const uint64_t now_ns = loop_now_ns(n->loop);
    return until_ns > now_ns ? until_ns - now_ns : 0;
}

static void expire_suspects(struct node *n)
{
    struct refused_peers *r = &n->members.refused;
    size_t kept = 0;
    for (size_t i = 0; i < r->suspect_count; i++) {
        if (remaining_ns(n, &r->suspects[i]) > 0 && members_find(n, r->suspects[i].id) != NULL) {
            r->suspects[kept++] = r->suspects[i];
        }
    }
    r->suspect_count = kept;
}

/* Whether the voters that answer are a quorum without the refused ones and the suspect. */
static bool can_spare(const struct plan_view *view, const struct peer_set *refused,
                      uint64_t suspect)
{
    size_t voters = 0;
    size_t remaining = 0;
    for (size_t i = 0; i < view->count; i++) {
        const struct plan_node *p = &view->nodes[i];
        if (p->member == CONSENSUS_VOTER) {
            voters++;
            remaining += p->answers && p->id != suspect && !set_has(refused, p->id);
        }
    }
    return remaining > voters / 2;
}

/* ---- the decision ---- */

static void raise_refused(struct node *n, const struct ledger_node *row)
{
    const struct refused_peers *r = &n->members.refused;
    char why[200] = "while its setting refuse_peers names it";
    if (!set_has(&r->configured, row->id)) {
        const struct suspect *s = suspect_of(r, row->id);
        require(s != NULL);
        const time_t until_s = (time_t)((clock_wall_ns(&n->clock) + remaining_ns(n, s)) / NS_PER_S);
        struct tm utc;
        gmtime_r(&until_s, &utc);
        snprintf(why, sizeof why, "until %02d:%02d UTC, because it %s", utc.tm_hour, utc.tm_min,
                 s->reason);
    }
    alarm_raise(n, ALARM_PEER_REFUSED, row->id, "%s refuses node %llu (%.*s) %s", n->config.node,
                (unsigned long long)row->id, (int)row->name.size, (const char *)row->name.data,
                why);
}

bool refused_peers_review(struct node *n)
{
    struct refused_peers *r = &n->members.refused;
    struct peer_set refused = r->configured;
    expire_suspects(n);
    if (r->suspect_count > 0) {
        struct plan_view view;
        members_view(n, &view);
        for (size_t i = 0; i < r->suspect_count; i++) {
            if (can_spare(&view, &refused, r->suspects[i].id)) {
                set_add(&refused, r->suspects[i].id);
            }
        }
    }
    bool changed = false;
    for (size_t i = 0; i < n->members.count; i++) {
        const struct ledger_node *row = &n->members.rows[i];
        changed = changed || set_has(&refused, row->id) != peer_is_refused(n, row->id);
        if (set_has(&refused, row->id)) {
            raise_refused(n, row);
        } else {
            alarm_clear(n, ALARM_PEER_REFUSED, row->id);
        }
    }
    r->in_force = refused;
    return changed;
}

void refused_peers_second(struct node *n)
{
    const struct refused_peers *r = &n->members.refused;
    if (!r->resolved) {
        resolve_setting(n);
    }
    if (r->configured.count > 0 || r->suspect_count > 0) {
        loop_post(n->loop, &n->members.task);
    }
}
