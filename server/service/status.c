/* Operator.Status: facts that this node has at hand, no proposal, no lock. It answers without
 * quorum, while catching up and while draining. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/brakes.h"
#include "ledger/state/capacity.h"
#include "ledger/state/days.h"
#include "ledger/state/history.h"
#include "ledger/state/recovery.h"
#include "ledger/state/settings.h"
#include "ledger/state/timer_growth.h"
#include "ledger/state/timers_list.h"
#include "proto/margin.h"
#include "proto/service.h"
#include "server/checkpoint/scrub.h"
#include "server/gossip.h"
#include "server/members/levels.h"
#include "server/monitor/expiry.h"
#include "server/monitor/mesh.h"
#include "server/parts.h"
#include "server/service/status.h"
#include "server/service/status_receipts.h"

enum { ALARMS_MAX = ALARMS_RAISED_MAX + 4 * NODES_MAX + 4 };

/* A status under construction. */
struct report {
    struct node *n;
    struct arena *a;
    struct consensus_status s;
    struct status_reply *r;
    uint64_t leader_height;
    bool for_peers; /* they get what this node observes, and draw their own conclusions */
    bool has_quorum;
    uint32_t voters_stalled;    /* reachable, but unable to sync their log */
    uint32_t voters_detached;   /* the other reachable ones that take no new entries */
    uint32_t voters_abstaining; /* reachable, with an incomplete log */
    uint64_t about[ALARMS_MAX]; /* whom each alarm is about; 0: nobody */
};

/* One of a kind for each node concerned. */
static bool has_alarm(const struct report *p, uint64_t node, const char *name)
{
    for (size_t i = 0; i < p->r->alarm_count; i++) {
        if (p->about[i] == node && bytes_equal(p->r->alarms[i].code, bytes_text(name))) {
            return true;
        }
    }
    return false;
}

static void add_alarm(struct report *p, uint64_t node, enum alarm_code code, const char *text)
{
    struct status_reply *r = p->r;
    if (r->alarm_count == ALARMS_MAX) {
        return;
    }
    const struct ledger_node *row = node_row(p->n, node);
    const bool refused = code == ALARM_UNREACHABLE && peer_is_refused(p->n, node); /* it may run */
    p->about[r->alarm_count] = node;
    r->alarms[r->alarm_count++] = (struct alarm_status){
        .code = bytes_text(alarm_name(code)),
        .text = bytes_text(text),
        .remedy = bytes_text(alarm_remedy(refused ? ALARM_PEER_REFUSED : code, row, p->a)),
        .institution = row == NULL ? bytes_text("") : row->institution,
        .node = row == NULL ? bytes_text("") : row->name,
        .since_ns = clock_wall_ns(&p->n->clock),
    };
}

static enum consensus_member member_of(const struct report *p, uint64_t id)
{
    if (id == p->n->id) {
        return p->s.member;
    }
    for (uint32_t i = 0; i < p->s.peer_count; i++) {
        if (p->s.peers[i].id == id) {
            return p->s.peers[i].member;
        }
    }
    return CONSENSUS_STRANGER;
}

/* Blocks that a node lacks: as of when it told its height, or as of now if that is long ago. */
static uint64_t lag_of(const struct report *p, const struct told *t)
{
    bool fresh = loop_now_ns(p->n->loop) - t->received_ns < TOLD_FRESH_NS;
    uint64_t now = t->height < p->leader_height ? p->leader_height - t->height : 0;
    return fresh && t->id != p->n->id ? t->behind : now;
}

static enum node_role role_of(const struct report *p, uint64_t id, bool up, const struct told *t)
{
    enum consensus_member member = member_of(p, id);
    /* What this node follows counts before the other's own word has come. */
    bool leads =
        id == p->s.leader || (t != NULL && t->role == CONSENSUS_LEADER && t->term == p->r->term);
    if (!up || member == CONSENSUS_STRANGER) {
        return NODE_ROLE_UNKNOWN;
    }
    if (leads) {
        return NODE_ROLE_LEADER;
    }
    if (t != NULL && lag_of(p, t) > CATCH_UP_BLOCKS) {
        return NODE_ROLE_CATCHING_UP;
    }
    return member == CONSENSUS_VOTER ? NODE_ROLE_VOTER : NODE_ROLE_STANDBY;
}

static void describe_node(struct report *p, const struct ledger_node *row, struct node_status *ret)
{
    struct node *n = p->n;
    struct told *t = gossip_of(n, row->id);
    t = t != NULL && t->id == row->id ? t : NULL;
    uint64_t ms = 0;
    bool self = row->id == n->id;
    bool up = self || mesh_way(p->n, row->id, &ms) == WAY_BOTH;
    *ret = (struct node_status){
        .id = row->id,
        .institution = row->institution,
        .name = row->name,
        .peer_address = row->peer_address,
        .client_address = row->client_address,
        .self = self,
        .connected = up,
        .has_last_contact = ms != UINT64_MAX,
        .last_contact_ms = ms,
        .role = role_of(p, row->id, up, t),
    };
    if (t != NULL) {
        ret->term = t->term;
        ret->height = t->height;
        ret->lag = lag_of(p, t);
        ret->software_version = bytes_text(arena_printf(p->a, "%s", t->version));
        ret->disk_free_bytes = t->disk_free_bytes;
        ret->sync_p99_us = t->sync_p99_us;
        ret->cosigned_size = t->cosigned_size;
        ret->cosigned_ns = t->cosigned_ns;
        ret->has_certificate = true;
        ret->certificate_days_left = t->certificate_days_left;
        ret->level_known = levels_known_by(n, row->id);
    }
    if (member_of(p, row->id) == CONSENSUS_VOTER) {
        p->r->voters++;
        p->r->voters_reachable += up;
        if (up && progress_reports_log_stall(n, row->id)) {
            p->voters_stalled++;
        } else if (up && !mesh_replicates(n, &p->s, row->id)) {
            p->voters_detached++;
        }
        if (up && mesh_abstains(n, row->id)) {
            p->voters_abstaining++;
        }
    }
}

/* A node that this one does not reach is running: the link is at fault. */
static bool is_cut_off(const struct report *p, uint64_t id)
{
    return !p->for_peers && mesh_reached_by_others(p->n, id);
}

/* Names the node with the higher id, so that every status shows the same alarm. */
static void alarm_link_down(struct report *p, uint64_t a, uint64_t b)
{
    const struct ledger_node *low = members_find(p->n, a < b ? a : b);
    const struct ledger_node *high = members_find(p->n, a < b ? b : a);
    if (low != NULL && high != NULL && !has_alarm(p, high->id, alarm_name(ALARM_LINK_DOWN))) {
        add_alarm(p, high->id, ALARM_LINK_DOWN,
                  arena_printf(p->a, "the link between %.*s and %.*s is down", (int)low->name.size,
                               (const char *)low->name.data, (int)high->name.size,
                               (const char *)high->name.data));
    }
}

/* Links between nodes that this one reaches. Any other node has an alarm of its own. */
static void alarm_other_links(struct report *p)
{
    const struct node_status *nodes = p->r->nodes;
    for (size_t a = 0; a < p->r->node_count; a++) {
        for (size_t b = 0; b < a && nodes[a].connected; b++) {
            if (nodes[b].connected && !mesh_linked(p->n, nodes[a].id, nodes[b].id)) {
                alarm_link_down(p, nodes[a].id, nodes[b].id);
            }
        }
    }
}

/* Whether a disk or a link, which has its own alarm, keeps that node behind. */
static bool is_held_back(const struct report *p, uint64_t id)
{
    return progress_reports_stall(p->n, id) || !mesh_linked(p->n, p->n->id, id) ||
           p->s.leader == 0 || !mesh_linked(p->n, p->s.leader, id);
}

/* Whether another alarm says why that peer applies nothing. */
static bool is_excused(const struct report *p, uint64_t id)
{
    return !members_hears(p->n, id) || mesh_reports(p->n, id, ALARM_INSTALLING, id) ||
           mesh_reports(p->n, id, ALARM_REPAIRING, id);
}

static void alarm_lag(struct report *p, const struct node_status *s, const char *name)
{
    if (is_held_back(p, s->id)) {
        return;
    }
    if (progress_is_stuck(p->n, s->id) && !is_excused(p, s->id)) {
        add_alarm(p, s->id, ALARM_STALLED,
                  arena_printf(p->a, "%s responds, but makes no progress beyond height %llu", name,
                               (unsigned long long)s->height));
    } else if (s->role == NODE_ROLE_CATCHING_UP) {
        add_alarm(p, s->id, ALARM_CATCHING_UP,
                  arena_printf(p->a, "%s is %llu blocks behind", name, (unsigned long long)s->lag));
    }
}

/* Nothing comes from it, or nothing gets there. Named is the one whose port seems closed. */
static void alarm_link(struct report *p, const struct node_status *s, const char *name)
{
    struct peer_status link = {.last_error = ""};
    uint64_t ms = 0;
    enum way way = mesh_way(p->n, s->id, &ms);
    err e = peer_status(p->n->links, s->id, &link);
    bool said = !failed(e) && link.last_error[0] != '\0';
    const char *why = arena_printf(p->a, "%s%s%s", said ? " (" : "", said ? link.last_error : "",
                                   said ? ")" : "");
    if (way == WAY_IN) {
        add_alarm(p, s->id, ALARM_ONE_WAY,
                  arena_printf(p->a, "node %s speaks to this node, which cannot connect to it%s",
                               name, why));
    } else if (way == WAY_OUT && !has_alarm(p, p->n->id, alarm_name(ALARM_ONE_WAY))) {
        add_alarm(p, p->n->id, ALARM_ONE_WAY,
                  arena_printf(p->a, "this node speaks to node %s, which does not connect to it%s",
                               name, why));
    } else if (way != WAY_OUT && is_cut_off(p, s->id)) {
        alarm_link_down(p, p->n->id, s->id);
    } else if (way != WAY_OUT) {
        add_alarm(p, s->id, ALARM_UNREACHABLE,
                  arena_printf(p->a, "node %s does not answer%s", name, why));
    }
}

static void alarm_node(struct report *p, const struct node_status *s)
{
    char *name = arena_printf(p->a, "%.*s", (int)s->name.size, (const char *)s->name.data);
    if (!s->connected) {
        alarm_link(p, s, name);
    }
    const struct told *t = gossip_of(p->n, s->id);
    if (t != NULL && t->id == s->id && t->disk_level != DISK_ROOM && s->connected) {
        /* Peers do not report their thresholds. */
        const char *limit = arena_printf(p->a, " of %u", p->n->config.disk_low_mib);
        add_alarm(p, s->id, ALARM_DISK_LOW,
                  arena_printf(p->a, "%s has %llu MiB left, too little for its `disk_low_mib`%s%s",
                               name, (unsigned long long)(s->disk_free_bytes >> 20),
                               s->self ? limit : "",
                               t->disk_level == DISK_STOP ? ": as leader it takes nothing" : ""));
    }
    if (t != NULL && t->id == s->id && t->disk_slow && !t->stalled && s->connected) {
        add_alarm(p, s->id, ALARM_DISK_SLOW,
                  arena_printf(p->a, "the disk of %s is much slower than others are", name));
    }
    alarm_lag(p, s, name);
}

/* This node is too far behind, and what becomes of that. */
static void alarm_installing(struct report *p)
{
    const struct fetch *f = &p->n->checkpoints.fetch;
    unsigned long long height = f->id.height;
    if (f->phase == FETCH_IDLE) {
        return;
    }
    if (f->repair) {
        add_alarm(p, p->n->id, ALARM_REPAIRING,
                  arena_printf(p->a,
                               "the damaged state is replaced by the checkpoint at height %llu: "
                               "%llu of %llu bytes",
                               height, (unsigned long long)f->bytes, (unsigned long long)f->total));
        return;
    }
    bool waits = f->phase == FETCH_AGREE;
    const char *text =
        waits ? arena_printf(p->a, "the checkpoint at height %llu is here and not confirmed yet",
                             height)
              : arena_printf(p->a, "installing the checkpoint at height %llu: %llu of %llu bytes",
                             height, (unsigned long long)f->bytes, (unsigned long long)f->total);
    add_alarm(p, p->n->id, waits ? ALARM_UNCONFIRMED : ALARM_INSTALLING, text);
}

/* Records that no complete checkpoint covers, for longer than a node or two may be away. */
static void alarm_heads(struct report *p)
{
    const struct heads *h = &p->n->heads;
    uint64_t now = loop_now_ns(p->n->loop);
    uint64_t late_ns = HEADS_STALE_NS + HEADS_STALE_INTERVALS * h->plan.interval_ns;
    if (!h->able) {
        add_alarm(p, p->n->id, ALARM_HEAD_KEY,
                  "this node's key for heads of the tree is not the one in the ledger: it signs "
                  "none");
    }
    if (h->uncovered_ns != 0 && now - h->uncovered_ns > late_ns && p->has_quorum &&
        !is_held_back(p, p->n->id)) {
        add_alarm(p, 0, ALARM_HEADS_STALE,
                  arena_printf(p->a,
                               "for %llu s no checkpoint was cosigned by a majority of "
                               "institutions: %llu of %llu records have receipts",
                               (unsigned long long)((now - h->uncovered_ns) / NS_PER_S),
                               (unsigned long long)h->newest_size,
                               (unsigned long long)h->plan.reached));
    }
}

/* The ledger's time only grows: once it is ahead, it waits until the clocks are there. */
static void alarm_time(struct report *p)
{
    uint64_t now = clocks_latest(p->n);
    uint64_t head = p->r->at.time_ns;
    if (head > now && head - now > 2 * CLOCK_AHEAD_NS_MAX) {
        add_alarm(p, 0, ALARM_TIME_AHEAD,
                  arena_printf(p->a,
                               "the ledger's time is %llu s ahead of the nodes' clocks: until they "
                               "reach it, all records get the same timestamp",
                               (unsigned long long)((head - now) / NS_PER_S)));
    }
}

static void alarm_timers(struct report *p)
{
    const struct ledger_timers_refused *t = ledger_timers_refused(p->n->ledger);
    if (t->count > 0) {
        add_alarm(p, 0, ALARM_TIMER_REFUSED,
                  arena_printf(p->a, "%llu timer%s of %s%s %s refused",
                               (unsigned long long)t->count, t->count == 1 ? "" : "s", t->contract,
                               t->contracts == 1 ? "" : " and other contracts",
                               t->count == 1 ? "was" : "were"));
    }
    const struct timer_lineage *m = ledger_timers_multiplying(p->n->ledger);
    if (m != NULL) {
        add_alarm(p, 0, ALARM_TIMERS_MULTIPLY,
                  arena_printf(p->a, "%llu timers of %s.%s have scheduled %llu more of their kind",
                               (unsigned long long)m->fired, m->contract, m->event,
                               (unsigned long long)m->scheduled));
    }
    struct bytes first;
    const size_t paused = ledger_paused_contracts(p->n->ledger, &first);
    if (paused > 0) {
        add_alarm(p, 0, ALARM_CONTRACT_PAUSED,
                  arena_printf(p->a, "%.*s %s paused", (int)first.size, (const char *)first.data,
                               paused == 1 ? "is" : "and other contracts are"));
    }
}

static void alarm_capacity(struct report *p)
{
    struct ledger_capacity all[CAPACITY_KINDS];
    const char *text = "";
    ledger_capacities(p->n->ledger, all);
    for (const struct ledger_capacity *c = all; c < all + CAPACITY_KINDS; c++) {
        if (capacity_low(c)) {
            text = arena_printf(
                p->a, "%s%s%s uses %llu of %llu %s: %s", text, text[0] == '\0' ? "" : "; ",
                c->holder[0] == '\0' ? "the ledger" : c->holder, (unsigned long long)c->used,
                (unsigned long long)c->limit, c->name, c->remedy);
        }
    }
    if (text[0] != '\0' && p->r->alarm_count < ALARMS_MAX) {
        add_alarm(p, 0, ALARM_CAPACITY_LOW, text);
    }
}

static void alarm_history(struct report *p)
{
    const struct ledger *l = p->n->ledger;
    const struct ledger_records_query oldest = {.from = ledger_history(l)->cut.position,
                                                .limit = 1};
    const uint64_t days = ledger_history_days(l);
    struct ledger_records found;
    if (days == 0 || failed(ledger_query_records(l, &oldest, p->a, &found, NULL)) ||
        found.count == 0) {
        return;
    }
    const uint64_t age =
        (ledger_head(l).time_ns - found.records[0].record.time_ns) / NS_PER_S / 86400;
    if (age > days + 366 && p->r->alarm_count < ALARMS_MAX) {
        add_alarm(p, 0, ALARM_HISTORY_OVERDUE,
                  arena_printf(p->a, "the oldest record is %llu days old; history_days is %llu",
                               (unsigned long long)age, (unsigned long long)days));
    }
}

static void alarm_raised(struct report *p)
{
    for (size_t i = 0; i < ALARMS_RAISED_MAX; i++) {
        const struct raised *r = &p->n->raised[i];
        if (r->since_ns != 0 && p->r->alarm_count < ALARMS_MAX) {
            add_alarm(p, r->node, r->code, r->text);
            p->r->alarms[p->r->alarm_count - 1].since_ns = r->since_ns;
        }
    }
}

/* ---- what the other nodes tell ---- */

/* A text of that node, or a remedy for it, as others read it: "this node" is that one. */
static const char *seen_from_here(struct report *p, const char *text, struct bytes name)
{
    return alarm_fill(p->a, text, "this node", name);
}

static void add_heard(struct report *p, const struct ledger_node *from,
                      const struct frame_alarm *said)
{
    enum alarm_code code = alarm_of_name(said->name);
    const struct ledger_node *row = said->node == 0 ? from : node_row(p->n, said->node);
    char *ask = arena_printf(p->a, "ask the node that says so: concordat status --node %.*s",
                             (int)from->name.size, (const char *)from->name.data);
    const char *remedy = code == ALARM_COUNT ? ask : alarm_remedy(code, row, p->a);
    p->about[p->r->alarm_count] = said->node;
    p->r->alarms[p->r->alarm_count++] = (struct alarm_status){
        .code = bytes_text(arena_printf(p->a, "%s", said->name)),
        .text = bytes_text(arena_printf(p->a, "%.*s says: %s", (int)from->name.size,
                                        (const char *)from->name.data,
                                        seen_from_here(p, said->text, from->name))),
        .remedy = bytes_text(seen_from_here(p, remedy, from->name)),
        .institution = row == NULL ? bytes_text("") : row->institution,
        .node = row == NULL ? bytes_text("") : row->name,
        .since_ns = said->since_ns,
    };
}

/* Whether a peer's alarm only follows from a cause that this status shows. */
static bool is_symptom(const struct report *p, uint64_t from, const struct frame_alarm *said)
{
    enum alarm_code code = alarm_of_name(said->name);
    uint64_t about = said->node == 0 ? from : said->node;
    if (code == ALARM_CATCHING_UP || code == ALARM_STALLED || code == ALARM_HEADS_STALE) {
        return is_held_back(p, about) || has_alarm(p, about, alarm_name(ALARM_STALLED));
    }
    return code == ALARM_NO_QUORUM || code == ALARM_UNREACHABLE || code == ALARM_ONE_WAY;
}

/* What this node does not see by itself. Only of nodes that speak: the rest is old. */
static void alarm_heard(struct report *p)
{
    uint64_t now = loop_now_ns(p->n->loop);
    for (size_t i = 0; i < NODES_MAX; i++) {
        const struct heard *h = &p->n->heard[i];
        bool other = h->id != 0 && h->id != p->n->id;
        const struct ledger_node *from = other ? members_find(p->n, h->id) : NULL;
        if (from == NULL || now - h->received_ns > TOLD_FRESH_NS) {
            continue;
        }
        for (uint8_t k = 0; k < h->said.count && p->r->alarm_count < ALARMS_MAX; k++) {
            if (!has_alarm(p, h->said.items[k].node, h->said.items[k].name) &&
                !is_symptom(p, h->id, &h->said.items[k])) {
                add_heard(p, from, &h->said.items[k]);
            }
        }
    }
}

void status_receive_alarms(struct node *n, uint64_t from, struct bytes frame)
{
    struct heard *place = NULL;
    for (size_t i = 0; i < NODES_MAX && (place == NULL || place->id != from); i++) {
        struct heard *h = &n->heard[i];
        bool usable = h->id == from || h->id == 0 || members_find(n, h->id) == NULL;
        place = usable && (place == NULL || h->id == from) ? h : place;
    }
    if (place != NULL && frame_alarms_read(frame, &place->said)) {
        place->id = from;
        place->received_ns = loop_now_ns(n->loop);
    }
}

/* A leader that has a majority, as this node sees it. The leader may be beyond a cut link. */
static bool has_quorum(const struct report *p)
{
    const struct status_reply *r = p->r;
    bool led = p->s.leader != 0;
    if (led && p->s.member != CONSENSUS_VOTER && p->voters_abstaining > 0) {
        /* A standby remembers its last leader, even while nobody can be elected. */
        led = mesh_linked(p->n, p->n->id, p->s.leader) &&
              !mesh_reports(p->n, p->s.leader, ALARM_NO_QUORUM, 0);
    }
    for (size_t i = 0; i < r->node_count && !led; i++) {
        led = !r->nodes[i].connected && is_cut_off(p, r->nodes[i].id);
    }
    return led && r->voters_reachable - p->voters_stalled - p->voters_detached >= r->quorum;
}

static void alarm_quorum(struct report *p)
{
    const struct status_reply *r = p->r;
    const char *but = "";
    enum alarm_code code = ALARM_NO_QUORUM;
    if (p->voters_abstaining > 0) {
        code = ALARM_NO_ELECTION;
        but =
            arena_printf(p->a, ", but %u cannot vote with an incomplete log", p->voters_abstaining);
    } else if (p->voters_stalled > 0) {
        code = ALARM_NO_ACKNOWLEDGEMENT;
        but = arena_printf(p->a, ", but %u cannot write to disk", p->voters_stalled);
    } else if (p->voters_detached > 0) {
        code = ALARM_NO_ACKNOWLEDGEMENT;
        but = arena_printf(p->a, ", but %u cannot take new entries", p->voters_detached);
    } else if (r->voters_reachable >= r->quorum) {
        but = ", but no leader is known";
    }
    add_alarm(p, 0, code,
              arena_printf(p->a,
                           "%u of %u voters answer and %u are needed%s: nothing can be committed",
                           r->voters_reachable, r->voters, r->quorum, but));
}

static void judge(struct report *p)
{
    struct status_reply *r = p->r;
    uint32_t healthy = mesh_healthy_voters(p->n, &p->s);
    r->quorum = r->voters / 2 + 1;
    p->has_quorum = has_quorum(p);
    healthy = healthy < r->voters_reachable ? healthy : r->voters_reachable;
    r->failures_survived = p->has_quorum ? margin_of_commits(r->voters, healthy) : 0;
    status_add_receipt_margin(p->n, &p->s, r);
    if (!p->has_quorum) {
        alarm_quorum(p);
    }
    if (p->n->disks_short != DISK_ROOM) {
        add_alarm(
            p, 0, ALARM_DISKS_SHORT,
            arena_printf(p->a, "too few voters have room on their disks: %s are refused",
                         p->n->disks_short == DISK_LOW ? "business requests" : "all new requests"));
    }
    for (size_t i = 0; i < r->node_count; i++) {
        alarm_node(p, &r->nodes[i]);
    }
    alarm_raised(p);
    alarm_time(p);
    alarm_heads(p);
    alarm_installing(p);
    alarm_timers(p);
    alarm_capacity(p);
    alarm_history(p);
}

/* With the alarms that this node has by itself. */
static void make_report(struct node *n, struct arena *a, struct status_reply *r, bool for_peers,
                        struct report *ret)
{
    struct report p = {.n = n, .a = a, .r = r, .for_peers = for_peers};
    struct ledger_head head = ledger_head(n->ledger);
    size_t count = n->members.count;
    consensus_status(n->consensus, &p.s);
    *r = (struct status_reply){
        .at = {.height = head.height, .time_ns = head.time_ns, .size = head.position},
        .origin = ledger_origin(n->ledger),
        .zone = ledger_zone(n->ledger),
        .read_revision = READ_REVISION,
        .leader_id = p.s.leader,
        .term = p.s.term,
        .nodes = arena_new(a, count, sizeof *r->nodes),
        .node_count = count,
        .alarms = arena_new(a, ALARMS_MAX, sizeof *r->alarms),
        .clock_ns = clock_wall_ns(&n->clock),
        .uptime_ms = (loop_now_ns(n->loop) - n->started_ns) / NS_PER_MS,
        .draining = n->draining,
        .level = ledger_level(n->ledger),
        .draft = ledger_draft(n->ledger),
        .closed_books = ledger_closed_books(n->ledger),
        .strict_reads = ledger_strict_reads(n->ledger),
    };
    memcpy(r->at.digest, head.digest, 32);
    memcpy(r->ledger_id, ledger_id(n->ledger), 32);
    gossip_describe_self(n);
    p.leader_height = gossip_height(n, &p.s);
    r->epoch = ledger_epoch(n->ledger).number;
    r->epoch_size = ledger_epoch(n->ledger).size;
    r->void_blocks = ledger_void_blocks(n->ledger).count;
    struct scrub_facts scrub = scrub_facts(n);
    r->scrub_last_ns = scrub.last_ns;
    r->scrub_bytes = scrub.bytes;
    r->scrub_findings = scrub.findings;
    r->scrub_running = scrub.running;
    r->stall_us = pace_minute(&n->pace.stall);
    r->stall_worst_us = n->pace.stall.ever;
    r->heartbeat_late_us = pace_minute(&n->pace.heartbeat);
    r->heartbeat_late_worst_us = n->pace.heartbeat.ever;
    for (size_t i = 0; i < count; i++) {
        describe_node(&p, &n->members.rows[i], &r->nodes[i]);
    }
    backups_report(n, r);
    row_index_builder_report(n, r);
    r->pending = members_pending(n, a, &r->pending_count);
    judge(&p);
    *ret = p;
}

/* A certificate that holds for a while yet leaves the ledger well: some are never made for longer,
 * and whoever calls `status` from a script would hear of nothing else. */
static bool is_early(const struct report *p, size_t alarm)
{
    const struct status_reply *r = p->r;
    for (size_t i = 0; i < r->node_count; i++) {
        const struct expiry_step *step = expiry_step(r->nodes[i].certificate_days_left);
        if (r->nodes[i].id == p->about[alarm] && r->nodes[i].has_certificate) {
            return bytes_equal(r->alarms[alarm].code, bytes_text(alarm_name(ALARM_CERTIFICATE))) &&
                   (step == NULL || step->weight == EXPIRY_INFO);
        }
    }
    return false;
}

void status_make(struct node *n, struct arena *a, struct status_reply *r)
{
    struct report p;
    size_t early = 0;
    make_report(n, a, r, false, &p);
    alarm_other_links(&p);
    alarm_heard(&p);
    for (size_t i = 0; i < r->alarm_count; i++) {
        early += is_early(&p, i);
    }
    r->health = !p.has_quorum            ? HEALTH_NO_QUORUM
                : r->alarm_count > early ? HEALTH_DEGRADED
                                         : HEALTH_GOOD;
}

static struct bytes at_most(struct bytes text, size_t size)
{
    return bytes_of(text.data, text.size < size ? text.size : size);
}

void status_send_alarms(struct node *n)
{
    struct arena a;
    struct status_reply r;
    struct report p;
    struct buf frame;
    uint64_t ids[NODES_MAX];
    arena_init(&a, 1 << 20);
    make_report(n, &a, &r, true, &p);
    size_t told = r.alarm_count < ALARMS_TOLD_MAX ? r.alarm_count : ALARMS_TOLD_MAX;
    buf_init(&frame, 16 + ALARMS_TOLD_MAX * sizeof(struct frame_alarm));
    buf_put_u8(&frame, ALARMS_FRAME_VERSION);
    buf_put_u64(&frame, r.clock_ns);
    buf_put_u8(&frame, (uint8_t)told);
    for (size_t i = 0; i < told; i++) {
        buf_put_sized(&frame, r.alarms[i].code);
        buf_put_u64(&frame, p.about[i]);
        buf_put_u64(&frame, r.alarms[i].since_ns);
        buf_put_sized(&frame, at_most(r.alarms[i].text, ALARM_TEXT_MAX));
    }
    require(!frame.overflow);
    struct bytes part = buf_bytes(&frame);
    status_receive_alarms(n, n->id, part);
    size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        err e = peer_send(n->links, ids[i], FRAME_ALARMS, &part, 1);
        (void)e; /* A node that is down hears the next one. */
    }
    buf_done(&frame);
    arena_done(&a);
}

void status_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct arena a;
    struct buf reply;
    struct status_request *request;
    struct errtext why;
    arena_init(&a, (1 << 20) + message.size * 4);
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    err e = status_request_decode(message, &a, &request, &why);
    const bool hours = !failed(e) && request->hours;
    arena_done(&a); /* what a hostile one left of the room is not enough */
    arena_init(&a, 1 << 20);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
    } else {
        struct status_reply r;
        status_make(n, &a, &r);
        recent_report(&n->recent, hours, &a, &r);
        if (hours) {
            hourly_counts_report(&n->hours, n->ledger, &a, &r);
        }
        status_reply_encode(&r, &reply);
        require(!reply.overflow);
        grpc_call_reply(call, buf_bytes(&reply));
    }
    buf_done(&reply);
    arena_done(&a);
}
