/* The way of a request: admission, signatures, queue, answer; on a follower: to the leader. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/log.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/utf8.h"
#include "crypto/random.h"
#include "ledger/apply/retry.h"
#include "proto/block.h"
#include "proto/envelope.h"
#include "proto/service.h"
#include "server/credentials.h"
#include "server/disk.h"
#include "server/disk_erasure.h"
#include "server/frames.h"
#include "server/heads/attest.h"
#include "server/host.h"
#include "server/members/levels.h"
#include "server/parts.h"
#include "server/request/builder.h"
#include "server/request/ignored.h"
#include "server/request/sequence.h"
#include "server/request/submit.h"
#include "server/service/answers.h"
#include "server/service/receipts.h"

/* ---- answers ---- */

static void answer_call(struct node *n, const struct waiter *w, const struct ledger_request_id *id,
                        const struct ledger_answer *a, bool duplicate)
{
    if (w->sequence != NULL) {
        sequence_settle(n, w, a, duplicate);
        return;
    }
    struct grpc_call *call = grpc_server_find(n->grpc, w->call);
    if (call == NULL) {
        return;
    }
    if (!duplicate) {
        security_note_request(call, id->party, a);
    }
    if (w->cosigned) {
        receipts_wait(n, call, id, a, duplicate);
        return;
    }
    struct arena arena;
    struct buf reply;
    arena_init(&arena, GRPC_MESSAGE_BYTES_MAX);
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    services_answer(a, duplicate, bytes_of(NULL, 0), &arena, &reply);
    require(!reply.overflow);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
    arena_done(&arena);
}

static void refuse_peer(struct node *n, uint64_t peer, uint64_t token, const struct refusal *r)
{
    struct buf head;
    buf_init(&head, 16);
    buf_put_u64(&head, token);
    buf_put_u16(&head, (uint16_t)r->reason);
    buf_put_u8(&head, (uint8_t)r->retry);
    struct bytes parts[] = {buf_bytes(&head), bytes_text(r->text)};
    err e = peer_send(n->links, peer, FRAME_REFUSED, parts, 2);
    (void)e; /* The other node then answers UNKNOWN, which is true. */
    buf_done(&head);
}

void submit_refuse_waiter(struct node *n, const struct waiter *w, const struct refusal *r)
{
    if (w->peer != 0) {
        refuse_peer(n, w->peer, w->token, r);
        return;
    }
    if (w->sequence != NULL) {
        sequence_settle(n, w, NULL, false);
        return;
    }
    struct grpc_call *call = grpc_server_find(n->grpc, w->call);
    if (call != NULL) {
        refusal_send(call, r);
    }
}

/* `recorded` is NULL unless the request was recorded now. */
static void take_out(struct node *n, struct inflight *r, const struct ledger_answer *recorded)
{
    person_quota_settle(n, r, recorded);
    queue_release(&n->queue, r);
    inflight_take(&n->inflight, r);
}

/* Events can be compared only once this node has applied the other request of the same id. Until
 * then, a client that asks for the comparison is told to retry. */
static struct refusal postpone_match(const struct waiter *w, const struct refusal *r)
{
    return w->match_events && r->reason == REASON_REQUEST_ID_REUSED
               ? refusal_of(REASON_BUSY, "another request of this id is being recorded")
               : *r;
}

void submit_refuse(struct node *n, struct inflight *r, const struct refusal *refusal)
{
    take_out(n, r, NULL);
    for (struct waiter *w = r->waiters; w != NULL; w = w->next) {
        const struct refusal no = postpone_match(w, refusal);
        submit_refuse_waiter(n, w, &no);
    }
    inflight_free(r);
}

void submit_answer(struct node *n, struct inflight *r, const struct ledger_answer *a,
                   bool duplicate)
{
    struct ledger_request_id id = {.party = inflight_party(r)};
    memcpy(id.id, inflight_id(r), sizeof id.id);
    if (!duplicate) {
        const uint64_t now_ns = clock_monotonic_ns(&n->clock); /* loop time omits this apply */
        recent_note_commit(&n->recent, clock_wall_ns(&n->clock),
                           now_ns > r->since_ns ? now_ns - r->since_ns : 0);
    }
    take_out(n, r, duplicate ? NULL : a);
    for (struct waiter *w = r->waiters; w != NULL; w = w->next) {
        if (w->peer == 0) {
            answer_call(n, w, &id, a, duplicate);
        }
    }
    inflight_free(r);
}

static struct refusal unknown_outcome(const char *why)
{
    return refusal_of(REASON_UNKNOWN_OUTCOME,
                      "%s; send the same request again, or ask GetOutcome with its id", why);
}

/* ---- admission ---- */

static void enqueue(struct node *n, struct inflight *r)
{
    inflight_move(r, INFLIGHT_QUEUED);
    queue_add(&n->queue, r);
    loop_post(n->loop, &n->pump_task);
}

/* A request whose signatures a worker has. It stays in the table until the verdict is in. */
struct request_check {
    struct node *node;
    struct inflight *request;
};

/* After the signatures, so that a forged erasure sets no space aside. */
static bool has_space(struct node *n, const struct inflight *r, struct refusal *ret)
{
    return !r->governance || disk_erasure_admit(n, bytes_of(r->envelope, r->envelope_size), ret);
}

bool submit_verified(struct node *n, struct inflight *r, bool valid)
{
    struct refusal no;
    require(r->state == INFLIGHT_VERIFYING);
    if (!valid) {
        no = refusal_of(REASON_BAD_SIGNATURE, "a signature does not verify");
    } else if (n->role != CONSENSUS_LEADER) {
        no = refusal_of(REASON_NO_LEADER, "this node lost leadership; retry");
    } else if (has_space(n, r, &no) && person_quota_charge(n, r, &no)) {
        enqueue(n, r);
        return true;
    }
    submit_refuse(n, r, &no);
    return false;
}

static void request_checked(struct verify_job *job)
{
    struct request_check *check = job->ctx;
    (void)submit_verified(check->node, check->request, job->items[0].valid);
    free(check);
    verify_job_free(job);
}

static bool start_check(struct node *n, struct inflight *r, const struct ledger_admission *a)
{
    struct verify_job *job = verify_job_new(n->verify, 1);
    struct request_check *check = mem_new(1, sizeof *check);
    *check = (struct request_check){n, r};
    verify_job_set(job, 0, a);
    job->on_done = request_checked;
    job->ctx = check;
    if (failed(verify_submit(job))) {
        free(check);
        verify_job_free(job);
        return false;
    }
    return true;
}

/* Hands the request to the leader, once: the leader never forwards again. */
static bool forward(struct node *n, struct inflight *r, uint64_t leader)
{
    struct buf head;
    buf_init(&head, 8);
    buf_put_u64(&head, r->token);
    struct bytes parts[] = {buf_bytes(&head), bytes_of(r->envelope, r->envelope_size)};
    err e = peer_send(n->links, leader, FRAME_FORWARD, parts, 2);
    buf_done(&head);
    r->forwarded_to = leader;
    r->term = n->term;
    return !failed(e);
}

/* A node that forwards a request again has given up the first time: it waits once. */
static void add_waiter(struct node *n, struct inflight *r, struct waiter w)
{
    for (struct waiter *old = r->waiters; old != NULL && w.peer != 0; old = old->next) {
        if (old->peer == w.peer) {
            old->token = w.token;
            return;
        }
    }
    struct waiter *added = inflight_wait(r, w);
    struct grpc_call *call = w.peer == 0 ? grpc_server_find(n->grpc, w.call) : NULL;
    if (call != NULL) {
        grpc_call_set_user(call, added);
    }
}

/* Whose share of the table it takes: the client's identity, or the node that forwards. Persons
 * without a certificate have one share together. */
static struct bytes source_of(struct node *n, struct waiter w, char room[INFLIGHT_SOURCE_NAME_MAX])
{
    struct grpc_call *call = w.peer == 0 ? grpc_server_find(n->grpc, w.call) : NULL;
    const struct tls_peer *peer = call == NULL ? NULL : grpc_call_peer(call);
    int size =
        peer == NULL
            ? snprintf(room, INFLIGHT_SOURCE_NAME_MAX, "/%llu", (unsigned long long)w.peer)
            : snprintf(room, INFLIGHT_SOURCE_NAME_MAX, "%s/%d/%s", peer->identity.institution,
                       (int)peer->identity.kind, peer->identity.name);
    require(size > 0 && size < INFLIGHT_SOURCE_NAME_MAX);
    return bytes_of((const uint8_t *)room, (size_t)size);
}

/* Only a governance key or an officer makes a request governance, not its contract alone: what any
 * party may send must not overtake, nor pass a disk that is low. */
static bool is_governance(const struct ledger_admission *a)
{
    static const char PREFIX[] = "ledger.";
    return a->governance && a->on_behalf.size > sizeof PREFIX - 1 &&
           memcmp(a->on_behalf.data, PREFIX, sizeof PREFIX - 1) == 0;
}

static bool has_share(const struct node *n, const struct inflight_new *new, struct refusal *ret)
{
    if (!inflight_has_share(&n->inflight, new->source, new->envelope.size)) {
        *ret = refusal_of(REASON_RATE_LIMITED, "%u requests of this client are waiting already",
                          INFLIGHT_SOURCE_MAX);
        return false;
    }
    if (!queue_has_share(&n->queue, new->party)) {
        *ret = refusal_of(REASON_RATE_LIMITED, "%u requests of party '%.*s' are waiting already",
                          INFLIGHT_PARTY_MAX, (int)new->party.size, (const char *)new->party.data);
        return false;
    }
    return true;
}

struct inflight *submit_track(struct node *n, const struct ledger_admission *a,
                              struct bytes envelope, struct waiter w, struct refusal *ret)
{
    char room[INFLIGHT_SOURCE_NAME_MAX];
    struct inflight_new new = {
        .source = source_of(n, w, room),
        .governance = is_governance(a),
        .is_control = a->is_control,
        .party = a->on_behalf,
        .envelope = envelope,
        .request_id = a->request_id,
        .request_hash = a->request_hash,
        .cost = a->cost,
        .state = n->role == CONSENSUS_LEADER ? INFLIGHT_VERIFYING : INFLIGHT_FORWARDED,
        .now_ns = loop_now_ns(n->loop),
    };
    if (!has_share(n, &new, ret)) {
        return NULL;
    }
    struct inflight *r = inflight_add(&n->inflight, &new);
    if (r == NULL) {
        *ret = refusal_of(REASON_BUSY, "%zu requests are waiting already", n->inflight.count);
    }
    return r;
}

/* A request that was admitted: to the workers when this node leads, else to the leader. */
static bool take_on(struct node *n, const struct ledger_admission *a, struct bytes envelope,
                    struct waiter w, struct refusal *ret)
{
    bool leads = n->role == CONSENSUS_LEADER;
    if (leads && a->governance &&
        !(members_admit(n, envelope, ret) && attest_admit(n, envelope, ret) &&
          levels_admit(n, a, ret))) {
        return false;
    }
    uint64_t leader = leads || w.peer != 0 ? 0 : host_leader(n);
    if (!leads && (leader == 0 || leader == n->id)) {
        *ret = refusal_of(REASON_NO_LEADER, "there is no leader at present; try again");
        return false;
    }
    struct inflight *r = submit_track(n, a, envelope, w, ret);
    if (r == NULL) {
        return false;
    }
    bool taken = leads ? start_check(n, r, a) : forward(n, r, leader);
    if (!taken) {
        inflight_take(&n->inflight, r);
        inflight_free(r);
        *ret = leads ? refusal_of(REASON_BUSY, "too many signatures are waiting")
                     : refusal_of(REASON_NO_LEADER, "the leader cannot be reached; try again");
        return false;
    }
    r->changes_nodes = leads && a->governance && members_is_change(n, envelope);
    add_waiter(n, r, w);
    return true;
}

/* May these bytes share the fate of a request that is on its way? Not while its signatures are
 * unproved, unless the bytes are the same: a forged request must not have the true one refused. */
static bool may_join(const struct inflight *r, const struct ledger_admission *a,
                     struct bytes envelope, struct refusal *ret)
{
    bool proved = r->state == INFLIGHT_QUEUED || r->state == INFLIGHT_PROPOSED;
    if (!proved && !bytes_equal(envelope, bytes_of(r->envelope, r->envelope_size))) {
        *ret = refusal_of(REASON_BUSY, "another request of this id is being verified");
        return false;
    }
    if (memcmp(r->request_hash, a->request_hash, 32) != 0) {
        *ret =
            refusal_of(REASON_REQUEST_ID_REUSED, "this request id is being used for another body");
        return false;
    }
    return true;
}

/* The request of this admission that is on its way, or NULL. One that has expired since it was
 * proposed may still be recorded: then EXPIRED would be a false answer. So would PAUSED, if the
 * contract is resumed first. */
static struct inflight *under_way(const struct node *n, const struct ledger_admission *a)
{
    bool expired = a->end == LEDGER_ADMIT_REFUSED &&
                   (a->refusal.reason == REASON_EXPIRED || a->refusal.reason == REASON_PAUSED);
    if ((a->end != LEDGER_ADMIT_OK && !expired) || a->on_behalf.size == 0) {
        return NULL;
    }
    struct inflight *r = inflight_find(&n->inflight, a->on_behalf, a->request_id);
    bool same = r != NULL && memcmp(r->request_hash, a->request_hash, 32) == 0;
    return expired && !same ? NULL : r;
}

/* Answers it or takes it on; false: why not. */
static bool admit(struct node *n, struct bytes envelope, struct waiter w,
                  const struct ledger_admission *a, struct refusal *no)
{
    struct inflight *r = under_way(n, a);
    if (r != NULL && may_join(r, a, envelope, no)) {
        add_waiter(n, r, w);
        return true;
    }
    if (r != NULL) {
        *no = postpone_match(&w, no);
        return false;
    }
    if (a->end == LEDGER_ADMIT_REFUSED) {
        *no = refusal_of(a->refusal.reason, "%s", a->refusal.text);
        return false;
    }
    if (a->end == LEDGER_ADMIT_ANSWERED) {
        /* A node that forwarded it has answered from its own ledger, or will when it gets there. */
        if (w.peer == 0) {
            struct ledger_request_id id = {.party = a->on_behalf};
            memcpy(id.id, a->request_id, sizeof id.id);
            answer_call(n, &w, &id, &a->answer, true);
        }
        return true;
    }
    const bool governance = is_governance(a);
    if (a->governance && !governance && !a->key_change && n->config.person_quota_mib > 0) {
        /* Its rejection would be a record of governance: public, and never erased. */
        *no = refusal_of(REASON_DENIED, "only an officer or a governance key submits to the "
                                        "contract 'ledger'; ask your institution");
        return false;
    }
    return !(n->role == CONSENSUS_LEADER && disk_refuses(n, governance, no)) &&
           !lies_refuse(n, governance, no) && take_on(n, a, envelope, w, no);
}

/* Replaces the refusal of a retry that was signed again with the recorded result. */
static void match_retry(struct node *n, struct bytes envelope, struct arena *a,
                        struct ledger_admission *admission)
{
    const enum reason reason = admission->refusal.reason;
    struct errtext why = {""};
    if (admission->end != LEDGER_ADMIT_REFUSED ||
        (reason != REASON_REQUEST_ID_REUSED && reason != REASON_EXPIRED)) {
        return;
    }
    const err e = ledger_match_retry(n->ledger, envelope, a, &admission->answer, &why);
    if (!failed(e)) {
        admission->end = LEDGER_ADMIT_ANSWERED;
    } else if (!err_is(e, ERR_NOT_FOUND) && !err_is(e, ERR_PRUNED)) {
        admission->refusal.reason = REASON_UNKNOWN_OUTCOME;
        (void)snprintf(admission->refusal.text, sizeof admission->refusal.text,
                       "cannot read the recorded request of this id: %.150s", why.text);
    }
}

void submit_validate(struct node *n, struct bytes envelope, struct waiter w, bool whole)
{
    struct arena a;
    struct ledger_admission admission;
    struct refusal no;
    if (n->draining || n->failing[0] != '\0') {
        no = refusal_of(REASON_DRAINING, "this node is stopping; ask another one");
        submit_refuse_waiter(n, &w, &no);
        return;
    }
    if (n->progress.blocked && n->role != CONSENSUS_LEADER) {
        no =
            refusal_of(REASON_NO_LEADER, "this node cannot %s; ask another one", n->progress.cause);
        submit_refuse_waiter(n, &w, &no);
        return;
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    /* Expiry is judged by the ledger's own time: a copy that is committed already and not applied
     * here must not be told that it never can be. */
    ledger_admit(n->ledger, envelope, ledger_head(n->ledger).time_ns, &a, &admission);
    if (w.match_events) {
        match_retry(n, envelope, &a, &admission);
    }
    if (!admit(n, envelope, w, &admission, &no) && (whole || !refusal_may_be_stale(no.reason) ||
                                                    !deferred_refusals_add(n, envelope, w, &no))) {
        submit_refuse_waiter(n, &w, &no);
    }
    arena_done(&a);
}

/* Whether an institution adds an authority by it, and does nothing else. */
static bool adds_authority(struct bytes envelope)
{
    struct envelope *read = NULL;
    struct arena a;
    arena_init(&a, ENVELOPE_ARENA_MAX + ARENA_SLACK);
    bool adds = !failed(envelope_decode(envelope, &a, &read, NULL)) &&
                bytes_has_prefix(read->body.on_behalf, bytes_text("ledger.")) &&
                read->body.event_count == 1 &&
                bytes_equal(read->body.events[0].contract, bytes_text("ledger")) &&
                bytes_equal(read->body.events[0].action, bytes_text("authority_add"));
    arena_done(&a);
    return adds;
}

void submit_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct arena a;
    struct submit_request *request;
    struct errtext why;
    arena_init(&a, message.size * 4 + (1 << 20)); /* what proto/service.h may need */
    err e = submit_request_decode(message, &a, &request, &why);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_MALFORMED, "%s", why.text);
        refusal_send(call, &no);
    } else if (grpc_call_peer(call) != NULL && grpc_call_peer(call)->expiry_forgiven &&
               !adds_authority(request->envelope)) {
        struct refusal no = refusal_of(REASON_DENIED, "%s", CREDENTIALS_LATE);
        refusal_send(call, &no);
    } else {
        submit_validate(n, request->envelope,
                        (struct waiter){.call = grpc_call_ref_of(call),
                                        .cosigned = request->wait == WAIT_COSIGNED,
                                        .match_events = request->match_events},
                        false);
    }
    arena_done(&a);
}

void submit_cancel(struct grpc_call *call)
{
    struct waiter *w = grpc_call_user(call);
    if (w != NULL && w->request == NULL) {
        w->forget(w);
    } else if (w != NULL) {
        inflight_forget(w);
    }
}

void submit_forwarded(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_forward f;
    if (!frame_forward_read(frame, &f)) {
        host_frame_refused(n, from, "a forward without an envelope");
        return;
    }
    submit_validate(n, f.envelope, (struct waiter){.peer = from, .token = f.token}, false);
}

/* At most so many bytes, and no half character at the end. */
static int shown_size(struct bytes text, size_t most)
{
    size_t size = text.size < most ? text.size : most;
    while (size < text.size && size > 0 && (text.data[size] & 0xc0) == 0x80) {
        size--;
    }
    return (int)size;
}

void submit_refused(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_refused f;
    if (!frame_refused_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed refusal");
        return;
    }
    abandoned_on_answer(&n->abandoned, f.token);
    struct inflight *r = inflight_find_token(&n->inflight, f.token);
    if (r == NULL || r->forwarded_to != from) {
        return;
    }
    struct refusal no =
        refusal_of(f.reason, "%.*s", shown_size(f.text, 400), (const char *)f.text.data);
    no.retry = f.retry;
    ignored_refused(n, r, f.reason);
    submit_refuse(n, r, &no);
}

/* ---- ends ---- */

static void end_unknown(struct node *n, struct inflight *r, const char *why)
{
    struct refusal no = unknown_outcome(why);
    abandoned_add(&n->abandoned, r, loop_now_ns(n->loop));
    submit_refuse(n, r, &no);
}

void submit_settle(struct node *n, const struct ledger_result *result)
{
    ignored_applied(n, result);
    for (size_t i = 0; i < result->applied_count; i++) {
        const struct ledger_applied *a = &result->applied[i];
        struct inflight *r = a->on_behalf.size == 0
                                 ? NULL
                                 : inflight_find(&n->inflight, a->on_behalf, a->request_id);
        if (r == NULL || memcmp(r->request_hash, a->request_hash, 32) != 0 ||
            r->state == INFLIGHT_VERIFYING || r->state == INFLIGHT_QUEUED || a->unsigned_copy) {
            continue;
        }
        if (a->reason == REASON_KEY_REVOKED) {
            /* Who waits may have signed with another key: that copy can still be recorded. */
            end_unknown(n, r, "a copy that a revoked key had signed was void");
            continue;
        }
        if (a->reason == REASON_PAUSED) {
            /* This may be an old copy, and the contract resumed since. A retry finds out. */
            end_unknown(n, r, "a copy was void because its contract was paused");
            continue;
        }
        if (a->reason != REASON_NONE && a->answer.outcome_count == 0) {
            struct refusal no =
                refusal_of(a->reason, "the request was void in block %llu: %s",
                           (unsigned long long)result->head.height, reason_name(a->reason));
            submit_refuse(n, r, &no);
            continue;
        }
        submit_answer(n, r, &a->answer, a->reason != REASON_NONE);
    }
}

/* Ends all requests of which `lost` is true. QUEUED ones were never proposed: REFUSED is the truth
 * for them; for the others only UNKNOWN is. */
static void end_where(struct node *n,
                      bool (*lost)(const struct node *n, const struct inflight *r, uint64_t arg),
                      uint64_t arg, const char *why)
{
    for (struct inflight *r = n->inflight.oldest, *next; r != NULL; r = next) {
        next = r->next;
        if (r->state == INFLIGHT_VERIFYING || !lost(n, r, arg)) {
            continue;
        }
        if (r->state != INFLIGHT_QUEUED) {
            end_unknown(n, r, why);
            continue;
        }
        struct refusal no = refusal_of(REASON_NO_LEADER, "%s; it was not proposed", why);
        submit_refuse(n, r, &no);
    }
}

/* A FORWARDED one is another node's business while that node's term lasts. */
static bool lost_with_leadership(const struct node *n, const struct inflight *r, uint64_t arg)
{
    bool leads = n->role == CONSENSUS_LEADER;
    (void)arg;
    switch (r->state) {
    case INFLIGHT_VERIFYING:
        return false;
    case INFLIGHT_QUEUED:
        return !leads;
    case INFLIGHT_PROPOSED:
        return !leads || r->term != n->term;
    case INFLIGHT_FORWARDED:
        return r->term != n->term;
    }
    return true;
}

void submit_leadership_lost(struct node *n)
{
    if (n->role != CONSENSUS_LEADER) {
        queue_clear(&n->queue);
    }
    end_where(n, lost_with_leadership, 0, "the leader changed");
}

static bool lost_with_state(const struct node *n, const struct inflight *r, uint64_t arg)
{
    (void)n;
    (void)arg;
    return r->state == INFLIGHT_PROPOSED || r->state == INFLIGHT_FORWARDED;
}

void submit_state_replaced(struct node *n)
{
    end_where(n, lost_with_state, 0, "this node went on from a checkpoint");
}

static bool lost_with_link(const struct node *n, const struct inflight *r, uint64_t peer)
{
    (void)n;
    return r->state == INFLIGHT_FORWARDED && r->forwarded_to == peer;
}

void submit_link_lost(struct node *n, uint64_t peer)
{
    end_where(n, lost_with_link, peer, "the link to the leader broke");
}

static bool waited_too_long(const struct node *n, const struct inflight *r, uint64_t arg)
{
    (void)arg;
    return r->state != INFLIGHT_QUEUED && loop_now_ns(n->loop) - r->since_ns > SUBMIT_TIMEOUT_NS;
}

void submit_sweep(struct node *n)
{
    ignored_second(n);
    end_where(n, waited_too_long, 0, "no majority answered in time");
    if (n->progress.blocked && n->role != CONSENSUS_LEADER) {
        end_where(n, lost_with_state, 0, "this node's disk does not respond");
    }
}

void submit_init(struct node *n)
{
    uint64_t seeds[2];
    random_bytes(seeds, sizeof seeds);
    inflight_init(&n->inflight, seeds[0], seeds[1]);
    /* A refusal that was on its way when this node stopped must not fit a request of its next
     * life. */
    n->inflight.token_last = random_u64() >> 1;
    queue_init(&n->queue, seeds[1], seeds[0]);
    person_quotas_init(&n->quotas, seeds[0], seeds[1]);
    builder_init(n);
    ignored_init(n);
    buf_init(&n->block, BLOCK_BYTES_MAX);
}

void submit_done(struct node *n)
{
    queue_done(&n->queue);
    inflight_done(&n->inflight);
    sequences_done(n);
    ignored_done(n);
    person_quotas_done(&n->quotas);
    buf_done(&n->block);
}
