/* The node table and what is under way, and the institutions, for operators: from any node, without
 * a quorum. */
#include <string.h>

#include "base/require.h"
#include "ledger/governance/approval.h"
#include "ledger/state/institutions.h"
#include "ledger/state/settings.h"
#include "proto/service.h"
#include "server/host.h"
#include "server/parts.h"

struct pending_change *members_pending(struct node *n, struct arena *a, size_t *ret_count)
{
    struct plan_view view;
    struct plan plan;
    members_view(n, &view);
    plan_make(&view, &plan);
    const struct plan *p = view.leads ? &n->members.plan : &plan;
    struct pending_change *list = arena_new(a, p->pending_count + 1, sizeof *list);
    for (size_t i = 0; i < p->pending_count; i++) {
        list[i] = (struct pending_change){
            .node = p->pending[i].id,
            .what = bytes_text(p->pending[i].what),
            .why = bytes_text(arena_printf(a, "%s", p->pending[i].why)),
        };
    }
    *ret_count = p->pending_count;
    return list;
}

static enum node_member shown_member(enum consensus_member member)
{
    switch (member) {
    case CONSENSUS_STANDBY:
        return NODE_MEMBER_STANDBY;
    case CONSENSUS_VOTER:
        return NODE_MEMBER_VOTER;
    case CONSENSUS_STRANGER:
        break;
    }
    return NODE_MEMBER_NONE;
}

static struct node_entry_shown shown_row(const struct plan_view *v, const struct ledger_node *row)
{
    const struct plan_node *p = plan_find(v, row->id);
    return (struct node_entry_shown){
        .id = row->id,
        .institution = row->institution,
        .name = row->name,
        .peer_address = row->peer_address,
        .client_address = row->client_address,
        .transport_key = row->transport_key,
        .next_transport_key = row->transport_key_next,
        .head_key = row->head_key,
        .next_head_key = row->head_key_next,
        .wish = (enum node_wish)row->wish,
        .member = p == NULL ? NODE_MEMBER_NONE : shown_member(p->member),
        .successor = row->successor,
        .added_height = row->added_height,
        .changed_height = row->changed_height,
    };
}

static void reply_nodes(struct node *n, struct grpc_call *call, struct arena *a, bool ever)
{
    struct ledger_head head = ledger_head(n->ledger);
    struct plan_view view;
    struct buf reply;
    size_t count = n->members.count;
    const struct ledger_node *rows = n->members.rows;
    if (ever) {
        rows = ledger_nodes_ever(n->ledger, &count);
    }
    members_view(n, &view);
    /* One that joins shows the table that it was given: whoever passes that on as a bootstrap table
     * must not say that it is older than it is. */
    bool given = !ever && n->members.bootstrap.count > 0;
    struct nodes_reply r = {
        .at = {.height = given ? n->members.bootstrap.height : head.height,
               .time_ns = head.time_ns,
               .size = head.position},
        .leader_id = host_leader(n),
        .nodes = arena_new(a, count + 1, sizeof *r.nodes),
        .node_count = count,
    };
    memcpy(r.at.digest, head.digest, 32);
    memcpy(r.ledger_id, ledger_id(n->ledger), 32);
    for (size_t i = 0; i < count; i++) {
        r.nodes[i] = shown_row(&view, &rows[i]);
    }
    r.pending = members_pending(n, a, &r.pending_count);
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    nodes_reply_encode(&r, &reply);
    require(!reply.overflow);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

void nodes_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct arena a;
    struct nodes_request *q;
    struct errtext why;
    arena_init(&a, (2 << 20) + message.size * 4);
    err e = nodes_request_decode(message, &a, &q, &why);
    bool ever = !failed(e) && q->ever;
    arena_done(&a); /* what a hostile request left of the room is not enough */
    arena_init(&a, 2 << 20);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
    } else {
        reply_nodes(n, call, &a, ever);
    }
    arena_done(&a);
}

static struct institution_shown shown_institution(const struct ledger_institution *from,
                                                  struct arena *a)
{
    struct institution_shown shown = {
        .name = from->name,
        .authorities = arena_new(a, from->authority_count + 1, sizeof *shown.authorities),
        .authority_count = from->authority_count,
        .joined_height = from->joined_height,
        .left_height = from->left_height,
    };
    for (size_t i = 0; i < from->authority_count; i++) {
        const struct ledger_authority *one = &from->authorities[i];
        shown.authorities[i] = (struct authority_shown){.certificate = one->certificate,
                                                        .added_height = one->added_height,
                                                        .ended_height = one->ended_height};
        memcpy(shown.authorities[i].fingerprint, one->hash, sizeof one->hash);
    }
    return shown;
}

/* Of the request's envelope. All zero if it has none, or a malformed one, which Submit explains. */
static struct approval approval_asked(const struct ledger *l, struct bytes message, struct arena *a)
{
    struct institutions_request *q = NULL;
    struct envelope e = {.signature_count = 0};
    struct approval approval = {0};
    struct errtext why;
    struct arena decoded;
    arena_init(&decoded, (1 << 20) + message.size * 4);
    if (!failed(institutions_request_decode(message, &decoded, &q, &why)) &&
        !failed(envelope_read(q->envelope, &e, &why))) {
        struct arena events; /* a hostile message may have used up the other arena */
        arena_init(&events, 2 * ENVELOPE_ARENA_MAX);
        if (!failed(body_decode(e.body_bytes, &events, &e.body, &why))) {
            approval = govern_approval(l, &e, a);
        }
        arena_done(&events);
    }
    arena_done(&decoded);
    return approval;
}

void institutions_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct ledger_head head = ledger_head(n->ledger);
    struct arena a;
    struct buf reply;
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions_ever(n->ledger, &count);
    arena_init(&a, 1 << 20);
    struct institutions_reply r = {
        .at = {.height = head.height, .time_ns = head.time_ns, .size = head.position},
        .changed_height = ledger_institutions_height(n->ledger),
        .institutions = arena_new(&a, count + 1, sizeof *r.institutions),
        .institution_count = count,
        .approval = approval_asked(n->ledger, message, &a),
    };
    memcpy(r.at.digest, head.digest, 32);
    memcpy(r.ledger_id, ledger_id(n->ledger), 32);
    for (size_t i = 0; i < count; i++) {
        r.institutions[i] = shown_institution(&all[i], &a);
    }
    const struct ledger_setting *settings = ledger_settings(n->ledger, &a);
    r.settings = arena_new(&a, SETTINGS_COUNT, sizeof *r.settings);
    r.setting_count = ledger_settings_count(n->ledger);
    for (size_t i = 0; i < r.setting_count; i++) {
        r.settings[i] = (struct setting_shown){.name = settings[i].name,
                                               .value = settings[i].value,
                                               .is = bytes_text(settings[i].is),
                                               .changed_height = settings[i].height};
    }
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    institutions_reply_encode(&r, &reply);
    require(!reply.overflow);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
    arena_done(&a);
}
