/* Query.RowsBatch: reads each request in turn exactly as Query.Rows does. */
#include "proto/wire.h"
#include "server/parts.h"
#include "server/service/query.h"

enum {
    REQUESTS_MAX = 32,
    REPLIES_FIELD = 1,
    ENOUGH_BYTES = 1 << 20, /* after so many, the remaining replies stay empty */
};

struct rows_batch {
    const struct rows_batch_request *q;
    const struct principal *who;
    size_t next;
    struct buf replies;
    void *current;      /* the request that ROWS_KIND is reading, or NULL */
    struct arena arena; /* of that request */
};

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct rows_batch_request *q;
    TRY(rows_batch_request_decode(wire, a, &q, reterr));
    if (q->request_count > REQUESTS_MAX) {
        return err_fail(reterr, ERR_LIMIT, "requests: at most %d in one call", REQUESTS_MAX);
    }
    struct rows_batch *b = arena_new(a, 1, sizeof *b);
    b->q = q;
    buf_init(&b->replies, GRPC_MESSAGE_BYTES_MAX);
    arena_init(&b->arena, LEDGER_QUERY_ARENA_MAX);
    *ret = b;
    *ret_local = q->local;
    return err_ok();
}

static void permit(const struct principal *who, void *request, struct refusal *no)
{
    struct rows_batch *b = request;
    (void)no;
    b->who = who;
}

/* Returns false if the request is malformed or refused. */
static bool begin_request(struct rows_batch *b)
{
    struct refusal no = {.reason = REASON_NONE};
    struct errtext why;
    struct buf wire;
    bool local;
    buf_init_in(&wire, &b->arena, ROWS_KIND.bytes_max);
    rows_request_encode(&b->q->requests[b->next], &wire);
    if (wire.overflow ||
        failed(ROWS_KIND.decode(buf_bytes(&wire), &b->arena, &b->current, &local, &why))) {
        return false;
    }
    ROWS_KIND.permit(b->who, b->current, &no);
    return no.reason == REASON_NONE;
}

static void release_request(struct node *n, struct rows_batch *b)
{
    if (b->current != NULL) {
        ROWS_KIND.done(n, b->current);
    }
    b->current = NULL;
    arena_reset(&b->arena);
}

/* Leaves `reply` empty if the request turns out to be refused. */
static err read_piece(struct node *n, struct rows_batch *b, struct buf *reply, bool *ret_more,
                      struct errtext *reterr)
{
    struct refusal no = {.reason = REASON_NONE};
    const err e = ROWS_KIND.piece(n, b->current, &b->arena, ret_more, reterr);
    if (failed(e)) {
        *ret_more = false;
        return query_or_refuse(e, &no, reterr);
    }
    return *ret_more ? err_ok() : ROWS_KIND.serve(n, b->current, &b->arena, reply, &no, reterr);
}

static err piece(struct node *n, void *request, struct arena *a, bool *ret_more,
                 struct errtext *reterr)
{
    struct rows_batch *b = request;
    struct buf reply;
    bool unfinished = false;
    err e = err_ok();
    (void)a;
    *ret_more = b->next < b->q->request_count;
    if (!*ret_more) {
        return e;
    }
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX - 2 * ENOUGH_BYTES);
    if (b->current != NULL || (b->replies.size < ENOUGH_BYTES && begin_request(b))) {
        e = read_piece(n, b, &reply, &unfinished, reterr);
    }
    if (!unfinished) {
        wire_put_bytes(&b->replies, REPLIES_FIELD,
                       reply.overflow ? bytes_text("") : buf_bytes(&reply));
        release_request(n, b);
        b->next++;
    }
    buf_done(&reply);
    return e;
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct rows_batch *b = request;
    (void)n;
    (void)a;
    (void)no;
    (void)reterr;
    buf_put_bytes(reply, buf_bytes(&b->replies));
    return err_ok();
}

static void done(struct node *n, void *request)
{
    struct rows_batch *b = request;
    release_request(n, b);
    arena_done(&b->arena);
    buf_done(&b->replies);
}

const struct query_kind ROWS_BATCH_KIND = {.path = METHOD_ROWS_BATCH,
                                           .bytes_max = (size_t)REQUESTS_MAX * QUERY_BYTES_MAX,
                                           .decode = decode,
                                           .permit = permit,
                                           .serve = serve,
                                           .piece = piece,
                                           .done = done};
