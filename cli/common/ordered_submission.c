#include "cli/common/ordered_submission.h"

#include "base/require.h"
#include "base/scoped.h"
#include "proto/methods.h"

static size_t window(const struct ordered_submission *o)
{
    if (o->recorded == 0) {
        return 1;
    }
    return 2 * o->recorded < SEQUENCE_REQUESTS_MAX ? 2 * o->recorded : SEQUENCE_REQUESTS_MAX;
}

static void deliver(struct ordered_submission *o, struct submit_reply *replies, size_t count)
{
    require(count <= o->count);
    for (size_t i = 0; i < count; i++) {
        const bool is_own = o->queue[i].is_resent && replies[i].height > o->first_height;
        replies[i].duplicate = replies[i].duplicate && !is_own;
        o->on_reply(o->ctx, o->queue[i].tag, &replies[i]);
        o->bytes -= o->queue[i].envelope.size;
        buf_done(&o->queue[i].envelope);
    }
    o->count -= count;
    memmove(o->queue, o->queue + count, o->count * sizeof *o->queue);
    o->recorded = count;
}

static void mark_resent(struct ordered_submission *o, size_t from, size_t until)
{
    for (size_t i = from; i < until; i++) {
        o->queue[i].is_resent = true;
    }
}

/* Sends the session's message, which holds the first `count` requests. */
static err ask(struct ordered_submission *o, const char *method, size_t count, struct arena *a,
               struct bytes *ret)
{
    const uint64_t resent = client_resent(o->session->client);
    const err e = session_ask_into(o->session, method, a, ret);
    if (client_resent(o->session->client) != resent) {
        mark_resent(o, 0, count);
    }
    return e;
}

static err submit_first(struct ordered_submission *o, struct arena *a)
{
    struct session *s = o->session;
    const struct submit_request q = {.envelope = buf_bytes(&o->queue[0].envelope),
                                     .match_events = true};
    struct submit_reply *reply = NULL;
    struct bytes answer = {0};
    submit_request_encode(&q, &s->request);
    TRY(ask(o, METHOD_SUBMIT, 1, a, &answer));
    TRY(submit_reply_decode(answer, a, &reply, &s->why));
    deliver(o, reply, 1);
    return err_ok();
}

static err submit_sequence(struct ordered_submission *o, size_t count, struct arena *a)
{
    struct session *s = o->session;
    struct bytes envelopes[SEQUENCE_REQUESTS_MAX];
    struct submit_sequence_reply *r = NULL;
    struct bytes answer = {0};
    for (size_t i = 0; i < count; i++) {
        envelopes[i] = buf_bytes(&o->queue[i].envelope);
    }
    submit_sequence_request_encode(&(struct submit_sequence_request){envelopes, count},
                                   &s->request);
    TRY(ask(o, METHOD_SUBMIT_SEQUENCE, count, a, &answer));
    TRY(submit_sequence_reply_decode(answer, a, &r, &s->why));
    if (r->reply_count > count) {
        return err_fail(&s->why, ERR_INVALID, "the node sent %zu replies to %zu requests",
                        r->reply_count, count);
    }
    mark_resent(o, r->reply_count, count); /* those without a reply may still be recorded */
    deliver(o, r->replies, r->reply_count);
    return err_ok();
}

static err begin(struct ordered_submission *o, struct arena *a)
{
    struct session *s = o->session;
    struct status_reply *r = NULL;
    struct bytes answer = {0};
    status_request_encode(&(struct status_request){0}, &s->request);
    TRY(session_ask_into(s, METHOD_STATUS, a, &answer));
    TRY(status_reply_decode(answer, a, &r, &s->why));
    o->first_height = r->at.height;
    o->has_begun = true;
    return err_ok();
}

static err submit_some(struct ordered_submission *o)
{
    const size_t count = o->count < window(o) ? o->count : window(o);
    SCOPED(arena) a = arena_empty(SESSION_ARENA);
    if (!o->has_begun) {
        TRY(begin(o, &a));
    }
    return count == 1 ? submit_first(o, &a) : submit_sequence(o, count, &a);
}

err ordered_submission_add(struct ordered_submission *o, struct bytes envelope, void *tag)
{
    require(o->count < SEQUENCE_REQUESTS_MAX);
    struct queued_request *last = &o->queue[o->count++];
    last->tag = tag;
    buf_init(&last->envelope, GRPC_MESSAGE_BYTES_MAX);
    buf_put_bytes(&last->envelope, envelope);
    o->bytes += last->envelope.size;
    while (o->count >= window(o) || o->bytes >= BLOCK_BYTES_MAX) {
        TRY(submit_some(o));
    }
    return err_ok();
}

err ordered_submission_flush(struct ordered_submission *o)
{
    while (o->count > 0) {
        TRY(submit_some(o));
    }
    return err_ok();
}

void *ordered_submission_failed_at(const struct ordered_submission *o)
{
    return o->count == 0 ? NULL : o->queue[0].tag;
}

void ordered_submission_done(struct ordered_submission *o)
{
    for (size_t i = 0; i < o->count; i++) {
        buf_done(&o->queue[i].envelope);
    }
    o->count = o->bytes = 0;
}
