/* Proposals.List: what the institutions vote on, and what came of it. */
#include "ledger/governance/proposals.h"

#include <string.h>

#include "base/clock.h"
#include "base/cursor.h"
#include "ledger/state/contracts.h"
#include "ledger/state/govern.h"
#include "proto/block.h"
#include "server/parts.h"
#include "server/service/query.h"

static_assert((int)PROPOSAL_STATE_WITHDRAWN == (int)PROPOSAL_WITHDRAWN, "states are copied");
static_assert((int)VOTE_ABSTAIN == (int)BALLOT_ABSTAIN, "ballots are copied");

QUERY_DECODE(list_proposals_request)

/* Names only members, whatever the arguments say. False: no room. */
static bool describe_rule(const struct ledger_proposal *p, struct arena *a, struct voting_rule *ret)
{
    const struct ledger_rule *rule = &p->rule;
    *ret = (struct voting_rule){.needed = rule->needed};
    if (rule->needed == 0) {
        return true;
    }
    ret->required = arena_try(a, p->vote_count + 1, sizeof *ret->required);
    if (ret->required == NULL) {
        return false;
    }
    ret->any_veto = rule->any_veto;
    ret->earliest_ns = (uint64_t)rule->earliest * NS_PER_S;
    for (const struct ledger_vote *v = p->votes; v < p->votes + p->vote_count; v++) {
        if (ledger_vote_counts(rule, v)) {
            ret->required[ret->counted++] = v->institution;
        } else {
            ret->not_counted = v->institution;
        }
        ret->veto = bytes_equal(v->institution, rule->veto) ? v->institution : ret->veto;
    }
    ret->required_count = ret->counted <= rule->needed ? ret->counted : 0;
    return true;
}

static bool describe(const struct ledger_proposal *p, struct arena *a, struct proposal_shown *ret)
{
    *ret = (struct proposal_shown){
        .number = p->number,
        .state = (enum proposal_state)p->state,
        .institution = p->institution,
        .action = p->action,
        .args = p->args,
        .note = p->note,
        .opened_ns = p->opened_ns,
        .closes_ns = (uint64_t)p->closes * NS_PER_S,
        .from_ns = (uint64_t)p->from * NS_PER_S,
        .position = p->position,
        .ended_height = p->ended_height,
        .ended_ns = p->ended_ns,
        .clause = p->clause,
        .why = p->why,
        .needed = p->needed,
        .votes = arena_try(a, p->vote_count + 1, sizeof *ret->votes),
        .vote_count = p->vote_count,
        .trial = p->trial,
        .after = p->after,
        .waiting = p->after != 0 && p->after_state == PROPOSAL_OPEN && p->ended_height == 0,
        .current_value = p->current_value,
        .vetoed = p->vetoed,
    };
    for (size_t i = 0; i < p->vote_count && ret->votes != NULL; i++) {
        ret->votes[i] = (struct vote_shown){p->votes[i].institution, (enum vote)p->votes[i].ballot,
                                            p->votes[i].height};
    }
    return ret->votes != NULL && describe_rule(p, a, &ret->rule);
}

static uint64_t first_of(struct bytes token)
{
    struct cursor c = cursor_of(token);
    uint64_t number = cursor_u64(&c);
    return cursor_done(&c) ? number : 0;
}

static bool describe_draft(const struct ledger *l, const struct list_proposals_request *q,
                           struct arena *a, struct voting_rule *ret)
{
    struct ledger_proposal draft = {.action = q->draft_action,
                                    .args = q->draft_args,
                                    .closes = (int64_t)(q->draft_closes_ns / NS_PER_S)};
    govern_proposal_describe(l, a, &draft);
    return describe_rule(&draft, a, ret);
}

static bool only_proposes(const struct body *body)
{
    for (const struct event *e = body->events; e < body->events + body->event_count; e++) {
        if (!bytes_equal(e->contract, bytes_text(GOVERNANCE_CONTRACT)) ||
            !bytes_equal(e->action, bytes_text("propose"))) {
            return false;
        }
    }
    return true;
}

/* Leaves *ret empty unless the request says no more than its proposals, which everybody reads. */
static err find_request(const struct ledger *l, uint64_t position, struct arena *a,
                        struct bytes *ret, struct errtext *reterr)
{
    struct ledger_records found;
    struct block *block = NULL;
    struct buf stored;
    TRY(ledger_query_records(l, &(struct ledger_records_query){.from = position, .limit = 1}, a,
                             &found, reterr));
    if (found.count == 0) {
        return err_ok();
    }
    const struct record *record = &found.records[0].record;
    buf_init_in(&stored, a, STORED_BLOCK_BYTES_MAX);
    TRY(ledger_query_block(l, record->height, &stored, reterr));
    TRY(block_decode_stored(buf_bytes(&stored), a, &block, reterr));
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        struct envelope *envelope = NULL;
        uint8_t hash[32];
        block_request_hash(block, i, hash);
        if (memcmp(hash, record->request_hash, sizeof hash) == 0 && !block_is_stub(block, i) &&
            !failed(envelope_decode(block->envelopes[i], a, &envelope, NULL))) {
            *ret = only_proposes(&envelope->body) ? block->envelopes[i] : *ret;
            break;
        }
    }
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct list_proposals_request *q = request;
    const struct ledger_proposals_query query = {
        .number = q->number,
        .has_position = q->has_position,
        .position = q->position,
        .ended = q->ended,
        .from = first_of(q->page_token),
        .limit = q->page_size,
    };
    const bool is_draft = q->draft_action.size > 0;
    struct ledger_proposals found = {.count = 0};
    struct buf next;
    err e = is_draft ? err_ok() : ledger_query_proposals(n->ledger, &query, a, &found, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    struct list_proposals_reply r = {.proposal_count = found.count};
    r.proposals = arena_try(a, found.count + 1, sizeof *r.proposals);
    bool room =
        r.proposals != NULL && (!is_draft || describe_draft(n->ledger, q, a, &r.draft_rule));
    for (size_t i = 0; i < found.count && room; i++) {
        room = describe(&found.list[i], a, &r.proposals[i]);
    }
    if (!room) {
        *no = refusal_of(REASON_TOO_LARGE, "the proposals are too large; ask for a smaller page");
        return err_ok();
    }
    if (q->with_request && (q->number != 0 || q->has_position) && found.count == 1 &&
        failed(e = find_request(n->ledger, found.list[0].position, a, &r.request, reterr))) {
        return query_or_refuse(e, no, reterr);
    }
    buf_init(&next, 8);
    if (found.next != 0) {
        buf_put_u64(&next, found.next);
    }
    r.next_page_token = buf_bytes(&next);
    query_at(n, &r.at);
    list_proposals_reply_encode(&r, reply);
    buf_done(&next);
    return err_ok();
}

const struct query_kind PROPOSALS_KIND = {.path = METHOD_LIST_PROPOSALS,
                                          .decode = decode_list_proposals_request,
                                          .permit = query_everybody,
                                          .serve = serve};
