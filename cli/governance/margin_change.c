#include "cli/governance/margin_change.h"

#include "base/name.h"
#include "base/require.h"
#include "cli/common/probe.h"
#include "cli/governance/govern.h"
#include "cli/governance/proposals.h"
#include "cli/governance/sentences.h"
#include "clients/core/node_table.h"

struct membership {
    struct bytes signers[NODES_MAX]; /* the institution of each node */
    bool votes[NODES_MAX];
    size_t count;
    uint32_t voters, institutions;
};

static bool is(struct bytes action, const char *name)
{
    return bytes_equal(action, bytes_text(name));
}

bool margin_change_applies(struct bytes action)
{
    return bytes_has_prefix(action, bytes_text("node_")) ||
           bytes_has_prefix(action, bytes_text("institution_"));
}

enum node_wish margin_change_wish(struct bytes action, enum node_wish before)
{
    if (is(action, "node_add") || is(action, "node_demote")) {
        return NODE_WISH_STANDBY;
    }
    if (is(action, "node_promote")) {
        return NODE_WISH_VOTER;
    }
    return is(action, "node_remove") ? NODE_WISH_REMOVED : before;
}

static void add_node(struct membership *m, struct bytes institution, enum node_wish wish)
{
    if (wish != NODE_WISH_REMOVED && m->count < NODES_MAX) {
        m->votes[m->count] = wish == NODE_WISH_VOTER;
        m->signers[m->count++] = institution;
        m->voters += wish == NODE_WISH_VOTER;
    }
}

static uint32_t nodes_of(const struct membership *m, struct bytes institution, bool voters_only)
{
    uint32_t count = 0;
    for (size_t i = 0; i < m->count; i++) {
        count += bytes_equal(m->signers[i], institution) && (m->votes[i] || !voters_only);
    }
    return count;
}

static struct bytes commits_alone(const struct membership *m)
{
    for (size_t i = 0; i < m->count; i++) {
        if (2 * nodes_of(m, m->signers[i], true) > m->voters) {
            return m->signers[i];
        }
    }
    return bytes_text("");
}

static struct margins margins_of(const struct membership *m)
{
    const uint32_t commits = margin_of_commits(m->voters, m->voters);
    return (struct margins){m->voters, m->institutions, commits,
                            margin_of_receipts(m->signers, m->count, m->institutions, commits),
                            commits_alone(m)};
}

/* The institutions that sign now; UINT32_MAX if the node does not say. */
static uint32_t cosigners_ask(struct session *s)
{
    struct status_reply *status = NULL;
    struct bytes answer;
    status_request_encode(&(struct status_request){0}, &s->request);
    const bool known = !failed(session_ask(s, METHOD_STATUS, &answer)) &&
                       !failed(status_reply_decode(answer, &s->arena, &status, &s->why)) &&
                       status->cosigners_needed > 0;
    return known ? status->cosigners : UINT32_MAX;
}

/* The margins assume that all nodes work, so a majority that grows is compared with who signs. */
static const char *why_receipts_stop(struct session *s, const struct margin_change *c)
{
    const struct receipt_margin *after = &c->after.receipts;
    if (after->cosigners < after->needed) {
        return arena_printf(&s->arena,
                            "no receipts could be issued: %u institutions must sign, and only %u "
                            "would have a node",
                            after->needed, after->cosigners);
    }
    const uint32_t signing =
        after->needed > c->before.receipts.needed ? cosigners_ask(s) : UINT32_MAX;
    return signing >= after->needed
               ? NULL
               : arena_printf(&s->arena,
                              "receipts stop until a node of another institution runs: %u of %u "
                              "institutions must sign, and only %u do now",
                              after->needed, c->after.institutions, signing);
}

err margin_change_ask(struct session *s, struct bytes action, struct bytes args,
                      struct margin_change *ret)
{
    require(margin_change_applies(action));
    const struct proposal_shown change = {.action = action, .args = args};
    const uint64_t id = (uint64_t)proposal_number(&change, "node");
    struct nodes_reply *table = NULL;
    struct institutions_reply *members = NULL;
    struct membership before = {.count = 0};
    TRY(node_table_ask(s, false, &table));
    TRY(govern_ask(s, &members));
    for (size_t i = 0; i < members->institution_count; i++) {
        before.institutions += members->institutions[i].left_height == 0;
    }
    struct membership after = before;
    after.institutions += is(action, "institution_add");
    after.institutions -= is(action, "institution_remove") && after.institutions > 0;
    for (size_t i = 0; i < table->node_count; i++) {
        const struct node_entry_shown *n = &table->nodes[i];
        add_node(&before, n->institution, n->wish);
        add_node(&after, n->institution,
                 n->id == id ? margin_change_wish(action, n->wish) : n->wish);
    }
    struct bytes new_host = bytes_text("");
    if (is(action, "node_add")) {
        const struct bytes owner = proposal_argument(&change, "institution");
        if (nodes_of(&before, owner, false) == 0) {
            new_host = owner;
        }
        add_node(&after, owner, NODE_WISH_STANDBY);
    }
    *ret = (struct margin_change){
        .before = margins_of(&before), .after = margins_of(&after), .new_host = new_host};
    if (!bytes_equal(ret->after.commits_alone, ret->before.commits_alone)) {
        ret->most_voters = arena_copy(&s->arena, ret->after.commits_alone);
    }
    ret->receipts_stop = why_receipts_stop(s, ret);
    return err_ok();
}

static void warn(const struct margin_change *c)
{
    const struct receipt_margin *after = &c->after.receipts;
    if (c->after.commits < c->before.commits) {
        report_warning("with %u voters, the node failures that commits survive fall from %u to "
                       "%u",
                       c->after.voters, c->before.commits, c->after.commits);
    }
    if (c->receipts_stop != NULL) {
        report_warning("%s", c->receipts_stop);
    } else if (after->failures < c->before.receipts.failures) {
        report_warning("the node failures that receipts survive fall from %u to %u: %u of %u "
                       "institutions must sign, and %u would have a node",
                       c->before.receipts.failures, after->failures, after->needed,
                       c->after.institutions, after->cosigners);
    }
    if (c->new_host.size > 0 && name_institution_valid(c->new_host)) {
        sentences_warn(HOST_WARNING_NEW, c->new_host);
    }
    if (c->most_voters.size > 0) {
        sentences_warn(HOST_WARNING_MOST_VOTERS, c->most_voters);
    }
}

static bool open_probe(const struct session *s, struct session *ret)
{
    return probe_open(&s->profile, s->given == NULL ? NULL : given_value(s->given, "node"), ret);
}

void margin_change_warn(const struct session *s, struct bytes action, struct bytes args)
{
    struct session probe;
    struct margin_change change;
    if (!margin_change_applies(action) || !open_probe(s, &probe)) {
        return;
    }
    if (!failed(margin_change_ask(&probe, action, args, &change))) {
        warn(&change);
    }
    probe_close(&probe);
}

void margin_change_warn_vote(const struct session *s, uint64_t number)
{
    struct session probe;
    struct list_proposals_reply *r = NULL;
    if (!open_probe(s, &probe)) {
        return;
    }
    if (!failed(proposals_ask(&probe, &(struct list_proposals_request){.number = number}, &r)) &&
        r->proposal_count == 1 && r->proposals[0].state == PROPOSAL_STATE_OPEN) {
        margin_change_warn(s, r->proposals[0].action, r->proposals[0].args);
    }
    probe_close(&probe);
}
