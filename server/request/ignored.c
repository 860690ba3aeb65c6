#include "server/request/ignored.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/sign.h"
#include "server/disk_erasure.h"
#include "server/heads/attest.h"
#include "server/host.h"
#include "server/members/levels.h"
#include "server/monitor/mesh.h"
#include "server/parts.h"

#define IGNORED_NS (30 * NS_PER_S)
#define WAITING_NS (2 * NS_PER_S)
#define FORGET_NS (60 * NS_PER_S) /* without a new failure */
/* An excuse covers the failures around it: overload is refused before its blocks arrive here. */
#define EXCUSED_BEFORE_NS (3 * NS_PER_S)
#define EXCUSED_AFTER_NS (5 * NS_PER_S)

static_assert(IGNORED_NS <= SUBMIT_TIMEOUT_NS, "one dropped request waits long enough");

enum {
    FAILURES_MIN = 3,
    WATCHED_MAX = 16,       /* parties; each holds one envelope */
    CHECKS_PER_SECOND = 16, /* requests validated on the loop, however many are forged */
    /* In one second. An overloaded leader has INFLIGHT_SOURCE_MAX requests for its blocks. */
    BUSY_RECORDS = BLOCK_REQUESTS_WANTED / 2,
    BUSY_BYTES = BLOCK_BYTES_MAX / 2,
};

/* A party whose requests fail. Times are the loop's. */
struct watched {
    struct buf envelope; /* of the latest request that failed; its signatures are good */
    uint8_t request_hash[32];
    char party[NAME_BYTES_MAX + 1]; /* empty in a free slot */
    bool governance;
    bool several; /* different requests have failed */
    bool served;  /* another one that this node forwarded was recorded meanwhile */
    /* The failure that is not counted yet, because its excuse may still come. */
    struct {
        uint64_t noticed_ns; /* 0: none */
        uint64_t began_ns, last_ns;
        enum reason reason; /* NONE: no answer */
    } pending;
    uint32_t failures;
    uint64_t first_ns; /* when the first of them began */
};

struct ignored {
    uint64_t leader;
    struct watched parties[WATCHED_MAX];
    uint32_t checks_left;
    /* When each was last seen; 0: never. */
    uint64_t link_changed_ns;
    uint64_t lagging_ns;    /* this node may not know what was recorded */
    uint64_t busy_ns;       /* the ledger worked at capacity, or on a backlog of timers */
    uint64_t mesh_split_ns; /* the leader and this node reached different peers */
    uint64_t quota_ns;      /* the leader reported a party's quota */
    uint64_t fault_ns[2];   /* it reported a fault that stops business; also governance */
    uint64_t business_ns;   /* a business request was recorded */
    bool timers_worked;     /* by a block since the last sample */
    /* At the last sample. */
    uint64_t sampled_ns, applied_index, voters_height;
    struct ledger_head head;
};

static bool is_governing(struct bytes party)
{
    return bytes_has_prefix(party, bytes_text("ledger."));
}

static void forget(struct watched *w)
{
    buf_done(&w->envelope);
    *w = (struct watched){0};
}

static void forget_all(struct ignored *g)
{
    for (size_t i = 0; i < WATCHED_MAX; i++) {
        forget(&g->parties[i]);
    }
}

void ignored_init(struct node *n)
{
    n->ignored = mem_new(1, sizeof *n->ignored);
}

void ignored_done(struct node *n)
{
    if (n->ignored != NULL) {
        forget_all(n->ignored);
        free(n->ignored);
        n->ignored = NULL;
    }
}

/* ---- excuses ---- */

/* Such a node may not know the voters, so it cannot compare its height with theirs. */
static bool is_catching_up(const struct node *n, const struct consensus_status *s)
{
    return s->member == CONSENSUS_STRANGER || n->checkpoints.fetch.phase != FETCH_IDLE;
}

static bool is_lagging(struct node *n, const struct ignored *g)
{
    struct peer_status link;
    const bool linked = !failed(peer_status(n->links, g->leader, &link)) && link.in_up &&
                        link.out_up && link.queued_bytes < BUSY_BYTES;
    const bool log_stuck =
        n->chain.count > 0 && ledger_applied_index(n->ledger) == g->applied_index;
    const bool paused = loop_now_ns(n->loop) - g->sampled_ns > 2 * GOSSIP_NS;
    return !linked || log_stuck || paused || n->chain.count >= BLOCKS_PROPOSED_MAX - 1 ||
           ledger_head(n->ledger).height < g->voters_height || n->progress.cause != NULL;
}

/* A backlog of timers counts only while it is worked on: a leader could leave it forever. */
static bool is_busy(const struct node *n, const struct ignored *g)
{
    const struct ledger_head head = ledger_head(n->ledger);
    const bool fires_timers = g->timers_worked && ledger_timer_next_ns(n->ledger) <= head.time_ns;
    return fires_timers || head.position - g->head.position >= BUSY_RECORDS ||
           head.log_bytes - g->head.log_bytes >= BUSY_BYTES;
}

static bool is_mesh_split(const struct node *n, uint64_t leader)
{
    for (size_t i = 0; i < n->members.count; i++) {
        const uint64_t id = n->members.rows[i].id;
        if (id != leader && id != n->id &&
            mesh_linked(n, leader, id) != mesh_linked(n, n->id, id)) {
            return true;
        }
    }
    return false;
}

/* Each of these shows as an alarm of its own, so the operators know whom to ask. */
static bool has_public_fault(struct node *n, uint64_t leader, bool governance)
{
    const struct told *told = gossip_of(n, leader);
    const enum disk_level enough = governance ? DISK_LOW : DISK_ROOM;
    return (told != NULL && told->id == leader && told->disk_level > enough) ||
           n->disks_short > enough || mesh_reports(n, leader, ALARM_DISKS_SHORT, 0) ||
           mesh_reports(n, leader, ALARM_CLOCK_STEP_HELD, 0) || progress_is_suspect(n, leader) ||
           (!governance && n->lies.standing != HEADS_AT_ONE);
}

static void sample(struct node *n, const struct consensus_status *s)
{
    struct ignored *g = n->ignored;
    const uint64_t now_ns = loop_now_ns(n->loop);
    const struct {
        bool holds;
        uint64_t *seen_ns;
    } excuses[] = {
        {is_catching_up(n, s) || is_lagging(n, g), &g->lagging_ns},
        {is_busy(n, g), &g->busy_ns},
        {is_mesh_split(n, g->leader), &g->mesh_split_ns},
        {mesh_reports(n, g->leader, ALARM_PERSON_QUOTA, g->leader), &g->quota_ns},
        {has_public_fault(n, g->leader, false), &g->fault_ns[false]},
        {has_public_fault(n, g->leader, true), &g->fault_ns[true]},
    };
    for (size_t i = 0; i < sizeof excuses / sizeof *excuses; i++) {
        if (excuses[i].holds) {
            *excuses[i].seen_ns = now_ns;
        }
    }
    g->timers_worked = false;
    g->sampled_ns = now_ns;
    g->applied_index = ledger_applied_index(n->ledger);
    g->voters_height = gossip_height(n, s);
    g->head = ledger_head(n->ledger);
}

static bool covers(uint64_t seen_ns, uint64_t failed_ns)
{
    return seen_ns != 0 && seen_ns + EXCUSED_AFTER_NS >= failed_ns;
}

static bool is_excused(const struct ignored *g, const struct watched *w)
{
    const uint64_t at_ns = w->pending.noticed_ns;
    const enum reason reason = w->pending.reason;
    const bool overtaken = g->business_ns > at_ns;
    if (covers(g->lagging_ns, at_ns) || covers(g->link_changed_ns, at_ns) ||
        (covers(g->fault_ns[w->governance], at_ns) && !overtaken)) {
        return true;
    }
    switch (reason) {
    case REASON_NONE: /* governance waits in a queue that goes first */
        return covers(g->busy_ns, at_ns) && !(w->governance && overtaken);
    case REASON_RATE_LIMITED:
        return covers(g->busy_ns, at_ns) || (covers(g->quota_ns, at_ns) && !w->governance);
    case REASON_BUSY:
    case REASON_UNKNOWN_OUTCOME:
        return covers(g->busy_ns, at_ns);
    case REASON_CHANGE_PENDING:
    case REASON_CHANGE_REFUSED:
    case REASON_QUORUM_AT_RISK:
        return covers(g->mesh_split_ns, at_ns) && w->governance;
    default:
        return false;
    }
}

/* ---- validity ---- */

static bool signatures_verify(const struct ledger_admission *a)
{
    bool valid = a->check_count > 0;
    for (size_t i = 0; i < a->check_count && valid; i++) {
        valid = sign_check(a->checks[i].public_key, bytes_of(a->message, a->message_size),
                           a->checks[i].signature);
    }
    return valid;
}

/* Whether this node would propose the request now, if it led and had room. */
static bool is_valid(struct node *n, struct bytes envelope, bool governance, bool verify)
{
    struct arena arena;
    struct ledger_admission a;
    struct refusal no;
    arena_init(&arena, LEDGER_QUERY_ARENA_MAX);
    ledger_admit(n->ledger, envelope, ledger_head(n->ledger).time_ns, &arena, &a);
    bool valid = a.end == LEDGER_ADMIT_OK && !lies_refuse(n, governance, &no);
    if (valid && a.governance) { /* a leader with quotas refuses it from other parties */
        valid = (governance || a.key_change) && members_admit(n, envelope, &no) &&
                attest_admit(n, envelope, &no) && levels_admit(n, &a, &no) &&
                disk_erasure_fits(n, envelope, &no);
    }
    valid = valid && (!verify || signatures_verify(&a));
    arena_done(&arena);
    return valid;
}

/* ---- failures ---- */

static struct watched *find(struct ignored *g, struct bytes party)
{
    for (size_t i = 0; i < WATCHED_MAX; i++) {
        if (bytes_equal(bytes_text(g->parties[i].party), party)) {
            return &g->parties[i];
        }
    }
    return NULL;
}

/* Finds a free slot. A governing party may take the slot of a business party. */
static struct watched *find_room(struct ignored *g, bool governance)
{
    struct watched *room = find(g, bytes_text(""));
    for (size_t i = 0; i < WATCHED_MAX && room == NULL && governance; i++) {
        room = g->parties[i].governance ? NULL : &g->parties[i];
    }
    return room;
}

/* Makes the request its party's latest one that failed. Returns NULL if it is not watched. */
static struct watched *watch(struct node *n, const struct inflight *r)
{
    struct ignored *g = n->ignored;
    const struct bytes party = inflight_party(r);
    const struct bytes envelope = bytes_of(r->envelope, r->envelope_size);
    struct watched *w = find(g, party);
    if (w != NULL && bytes_equal(buf_bytes(&w->envelope), envelope)) {
        return w;
    }
    const bool known = w != NULL;
    w = known ? w : find_room(g, r->governance);
    if (w == NULL || (known && w->pending.noticed_ns != 0) || g->checks_left == 0) {
        return NULL;
    }
    g->checks_left--;
    if (!is_valid(n, envelope, r->governance, true)) {
        return NULL;
    }
    const bool same_body = known && memcmp(w->request_hash, r->request_hash, 32) == 0;
    if (!known || (!same_body && w->served)) {
        forget(w);
        require(party.size < sizeof w->party);
        memcpy(w->party, party.data, party.size);
        buf_init(&w->envelope, BLOCK_BYTES_MAX);
    } else {
        w->several = w->several || !same_body;
    }
    buf_clear(&w->envelope);
    buf_put_bytes(&w->envelope, envelope);
    memcpy(w->request_hash, r->request_hash, 32);
    w->governance = r->governance;
    return w;
}

static void notice(struct node *n, const struct inflight *r, enum reason reason)
{
    const uint64_t now_ns = loop_now_ns(n->loop);
    struct watched *w = r->forwarded_to == n->ignored->leader ? watch(n, r) : NULL;
    if (w == NULL) {
        return;
    }
    if (w->pending.noticed_ns == 0) {
        w->pending.noticed_ns = now_ns;
        w->pending.began_ns = r->since_ns;
        w->pending.reason = reason;
    }
    w->pending.last_ns = now_ns;
}

void ignored_refused(struct node *n, const struct inflight *r, enum reason reason)
{
    /* A sequence may end anywhere. Its client then sends the next request alone. */
    if (r->waiters == NULL || r->waiters->sequence == NULL) {
        notice(n, r, reason);
    }
}

static void notice_waiting(struct node *n)
{
    const uint64_t now_ns = loop_now_ns(n->loop);
    for (int governance = 1; governance >= 0; governance--) {
        for (const struct inflight *r = n->inflight.oldest;
             r != NULL && now_ns - r->since_ns >= WAITING_NS; r = r->next) {
            if (r->state == INFLIGHT_FORWARDED && r->governance == governance &&
                r->since_ns > n->ignored->link_changed_ns) {
                notice(n, r, REASON_NONE);
            }
        }
    }
}

static void raise_ignores(struct node *n, const struct watched *w)
{
    const struct ledger_node *row = members_find(n, n->ignored->leader);
    if (row == NULL) {
        return;
    }
    alarm_raise(n, ALARM_LEADER_IGNORES, row->id,
                "the leader %.*s has ignored valid requests of party '%s' for %llu s (%s); to go "
                "on without it, set `refuse_peers: %llu` on the other nodes",
                (int)row->name.size, (const char *)row->name.data, w->party,
                (unsigned long long)((w->pending.last_ns - w->first_ns) / NS_PER_S),
                w->pending.reason == REASON_NONE ? "no answer" : reason_name(w->pending.reason),
                (unsigned long long)row->id);
}

/* Validity is checked again, on a state that has caught up with the leader's of that time. */
static void judge(struct node *n, struct watched *w)
{
    if (!is_excused(n->ignored, w) && is_valid(n, buf_bytes(&w->envelope), w->governance, false)) {
        if (w->failures++ == 0) {
            w->first_ns = w->pending.began_ns;
        }
        if (w->failures >= FAILURES_MIN && w->pending.last_ns - w->first_ns >= IGNORED_NS) {
            raise_ignores(n, w);
        }
    }
    w->pending.noticed_ns = 0;
}

void ignored_second(struct node *n)
{
    struct ignored *g = n->ignored;
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    if (s.leader != 0 && s.leader != g->leader) {
        forget_all(g);
        g->leader = s.leader;
    }
    const uint64_t now_ns = loop_now_ns(n->loop);
    if (s.leader == 0 || s.leader == n->id) {
        g->lagging_ns = now_ns;
        return;
    }
    sample(n, &s);
    g->checks_left = CHECKS_PER_SECOND;
    notice_waiting(n);
    for (struct watched *w = g->parties; w < g->parties + WATCHED_MAX; w++) {
        if (w->pending.noticed_ns != 0 && now_ns - w->pending.noticed_ns >= EXCUSED_BEFORE_NS) {
            judge(n, w);
        }
        const bool blameless = w->failures == 0 && w->pending.noticed_ns == 0;
        if (w->party[0] != '\0' && (blameless || now_ns - w->pending.last_ns > FORGET_NS)) {
            forget(w);
        }
    }
}

void ignored_applied(struct node *n, const struct ledger_result *result)
{
    struct ignored *g = n->ignored;
    bool watching = false;
    g->timers_worked = g->timers_worked || result->timers > 0 || result->applied_count == 0;
    for (size_t i = 0; i < WATCHED_MAX; i++) {
        watching = watching || g->parties[i].party[0] != '\0';
    }
    for (size_t i = 0; watching && i < result->applied_count; i++) {
        const struct ledger_applied *a = &result->applied[i];
        if (a->reason != REASON_NONE) {
            continue;
        }
        require(a->on_behalf.size > 0);
        g->business_ns = is_governing(a->on_behalf) ? g->business_ns : loop_now_ns(n->loop);
        struct watched *w = find(g, a->on_behalf);
        if (w == NULL) {
            continue;
        }
        w->served = w->served || inflight_find(&n->inflight, a->on_behalf, a->request_id) != NULL;
        if ((w->served && w->several) || memcmp(w->request_hash, a->request_hash, 32) == 0) {
            forget(w);
        }
    }
}

void ignored_link_changed(struct node *n, uint64_t peer)
{
    if (peer == n->ignored->leader) {
        n->ignored->link_changed_ns = loop_now_ns(n->loop);
    }
}
