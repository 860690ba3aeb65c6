/* Persons.Classify: how records, or their requests, relate to a party. One record per turn. */
#include <string.h>

#include "ledger/query/origin.h"
#include "ledger/state/history.h"
#include "proto/persons.h"
#include "server/access/involvement.h"
#include "server/parts.h"
#include "server/service/query.h"

struct classifying {
    struct classify_request *q;
    const struct principal *who;
    struct classify_reply reply;
    /* The request in progress: its unread records, and what the others have shown. */
    uint64_t next, end;
    bool own;
    struct involvement sum;
};

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct classifying *c = arena_new(a, 1, sizeof *c);
    TRY(classify_request_decode(wire, a, &c->q, reterr));
    if (c->q->record_count > CLASSIFY_RECORDS_MAX || c->q->party.size > NAME_BYTES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "a party name and at most %d records are expected",
                        CLASSIFY_RECORDS_MAX);
    }
    c->reply.relations = arena_new(a, CLASSIFY_RECORDS_MAX, sizeof *c->reply.relations);
    *ret = c;
    *ret_local = false;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct classifying *c = request;
    const struct bytes party = c->q->party;
    c->who = who;
    if (!access_may_read_all(who) && !principal_reads_as(who, party) &&
        !(who->officer && principal_has_registered(who, party))) {
        *no = refusal_of(REASON_OTHERS_DATA, "this needs the party's own key, or an officer's "
                                             "certificate of the institution that registered it");
    } else if (party.size > 0) {
        access_note_party(who, ACCESS_REQUEST, party);
    }
}

static err record_at(const struct ledger *l, uint64_t position, struct arena *a,
                     const struct ledger_record **ret, struct errtext *reterr)
{
    const struct ledger_records_query query = {.from = position, .limit = 1};
    struct ledger_records found = {.count = 0};
    if (position < ledger_head(l).position && position >= ledger_history(l)->cut.position) {
        TRY(ledger_query_records(l, &query, a, &found, reterr));
    }
    *ret = found.count == 1 ? found.records : NULL;
    return err_ok();
}

static void conclude(struct classifying *c, struct involvement found)
{
    c->reply.relations[c->reply.relation_count++] = !found.party   ? RELATION_UNRELATED
                                                    : found.shared ? RELATION_SHARED
                                                    : found.others ? RELATION_JOINT
                                                                   : RELATION_OWN;
}

static err begin(struct classifying *c, struct arena *a, struct errtext *reterr)
{
    const struct ledger *l = c->who->node->ledger;
    const struct record_ref *ref = &c->q->records[c->reply.relation_count];
    const struct ledger_record *r = NULL;
    const struct origin *origin = NULL;
    TRY(record_at(l, ref->position, a, &r, reterr));
    if (ref->position < ledger_history(l)->cut.position) {
        c->reply.relations[c->reply.relation_count++] = RELATION_ERASED;
        return err_ok();
    }
    if (r == NULL ||
        memcmp(r->record.request_hash, ref->request_hash, sizeof ref->request_hash) != 0) {
        conclude(c, (struct involvement){.party = false});
        return err_ok();
    }
    if (!c->q->requests || r->record.kind != RECORD_EVENT) {
        conclude(c, involvement_of(c->who, r, c->q->party));
        return err_ok();
    }
    TRY(origin_find(l, &r->record, a, &origin, reterr));
    if (origin->stub != NULL) {
        c->reply.relations[c->reply.relation_count++] = RELATION_ERASED;
        return err_ok();
    }
    c->next = ref->position - r->record.index;
    c->end = c->next + origin->envelope->body.event_count;
    c->own = bytes_equal(origin->envelope->body.on_behalf, c->q->party);
    c->sum = (struct involvement){.party = c->own};
    return err_ok();
}

static err advance(struct classifying *c, struct arena *a, struct errtext *reterr)
{
    const struct ledger_record *r = NULL;
    TRY(record_at(c->who->node->ledger, c->next++, a, &r, reterr));
    const struct involvement one =
        r != NULL ? involvement_of(c->who, r, c->q->party) : (struct involvement){.shared = true};
    c->sum.party |= one.party;
    c->sum.others |= one.others;
    /* An event that refers to nobody, such as a rejected one, belongs to its signer. */
    c->sum.shared |= one.shared || (!one.party && (one.others || !c->own));
    if (c->next == c->end || (c->sum.party && c->sum.shared)) {
        c->next = c->end;
        conclude(c, c->sum);
    }
    return err_ok();
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct classifying *c = request;
    struct arena scratch;
    err e = err_ok();
    (void)n;
    (void)a;
    arena_init(&scratch, LEDGER_QUERY_ARENA_MAX);
    if (c->reply.relation_count < c->q->record_count) {
        e = (c->next < c->end ? advance : begin)(c, &scratch, reterr);
    }
    arena_done(&scratch);
    *ret_more = c->reply.relation_count < c->q->record_count;
    return e;
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct classifying *c = request;
    (void)n;
    (void)a;
    (void)no;
    (void)reterr;
    classify_reply_encode(&c->reply, reply);
    return err_ok();
}

const struct query_kind CLASSIFY_KIND = {
    .path = METHOD_CLASSIFY, .decode = decode, .permit = permit, .piece = piece, .serve = serve};
