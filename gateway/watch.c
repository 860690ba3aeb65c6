#include "gateway/watch.h"

#include <stdlib.h>

#include "base/hex.h"
#include "base/mem.h"
#include "gateway/http/limits.h"
#include "gateway/response.h"
#include "proto/methods.h"
#include "proto/record.h"
#include "proto/wire.h"

/* Of ledger.proto. All other fields pass as they are, also those of a newer release. */
enum { REQUEST_FROM = 1, REQUEST_UNTIL_NOW = 3, REQUEST_DIGEST = 4, REQUEST_OFFSET = 11 };
enum { REPLY_ENTRY = 1, REPLY_NEXT = 2, REPLY_SIZE = 3, REPLY_DIGEST = 5 };
enum { REPLY_CHUNK = 7, REPLY_OFFSET = 8 };
enum { ENTRY_POSITION = 1, ENTRY_RECORD = 2 };

enum {
    DIGEST_SIZE = 32,
    PART_BYTES = WEB_OWN_BYTES / 3, /* of entries at once: as JSON they still fit WEB_OWN_BYTES */
    ID_SIZE = 20 + 1 + 2 * DIGEST_SIZE + 1,
};

struct position {
    uint64_t next;
    bool has_digest; /* of the record before next */
    uint8_t digest[DIGEST_SIZE];
    uint64_t offset; /* bytes of the next entry's effects that were written as chunks */
};

/* A message from the node that the reader has not fully received. */
struct ahead {
    STAILQ_ENTRY(ahead) link;
    size_t size;
    uint8_t data[];
};

struct watch {
    struct call *call;
    struct buf request; /* without its position */
    struct position at; /* of what was written */
    bool until_now;
    uint64_t until;  /* the ledger's size in the first message; 0: none has come */
    uint64_t losses; /* of the upstream, at the beginning */
    STAILQ_HEAD(, ahead) ahead;
    size_t ahead_bytes, ahead_max;
    struct loop_timer timer; /* while paused */
};

/* The last field of that number; all zero if there is none. */
static struct wire_field field_of(struct bytes message, uint32_t number)
{
    struct cursor c = cursor_of(message);
    struct wire_field found = {.number = 0};
    for (struct wire_field f; wire_next(&c, &f);) {
        found = f.number == number ? f : found;
    }
    return found;
}

/* ---- writing ---- */

/* Advances the position past a part of a reply. `last` is the part's last entry, or empty; `whole`
 * says whether the part ends the reply. */
static void move_behind(struct position *at, struct bytes reply, struct bytes last, bool whole)
{
    const uint64_t behind = field_of(last, ENTRY_POSITION).value + 1;
    const uint64_t next = whole ? field_of(reply, REPLY_NEXT).value : behind;
    const struct bytes digest = field_of(reply, REPLY_DIGEST).bytes;
    const size_t chunk_size = field_of(reply, REPLY_CHUNK).bytes.size;
    struct record record;
    if (whole && digest.size == DIGEST_SIZE) {
        memcpy(at->digest, digest.data, DIGEST_SIZE);
        at->has_digest = true;
    } else if (next != at->next) {
        at->has_digest = last.size > 0 && next == behind &&
                         !failed(record_decode(field_of(last, ENTRY_RECORD).bytes, &record, NULL));
        if (at->has_digest) {
            memcpy(at->digest, record.digest, DIGEST_SIZE);
        }
    }
    at->next = next;
    at->offset = chunk_size > 0 ? field_of(reply, REPLY_OFFSET).value + chunk_size : 0;
}

/* Copies the next few unsent entries of a reply. Returns whether they are its last. */
static bool cut_part(struct bytes reply, struct position *at, struct buf *ret)
{
    struct cursor c = cursor_of(reply);
    struct bytes last = {NULL, 0};
    size_t taken = 0;
    size_t begin = 0;
    bool whole = true;
    for (struct wire_field f; wire_next(&c, &f); begin = c.at) {
        if (f.number == REPLY_NEXT || f.number == REPLY_DIGEST) {
            continue;
        }
        if (f.number == REPLY_ENTRY) {
            if (!whole || field_of(f.bytes, ENTRY_POSITION).value < at->next) {
                continue;
            }
            if (taken > 0 && taken + f.bytes.size > PART_BYTES) {
                whole = false;
                continue;
            }
            taken += f.bytes.size;
            last = f.bytes;
        }
        buf_put(ret, reply.data + begin, c.at - begin);
    }
    move_behind(at, reply, last, whole);
    wire_put_uint(ret, REPLY_NEXT, at->next);
    if (at->has_digest) {
        wire_put_bytes(ret, REPLY_DIGEST, bytes_of(at->digest, DIGEST_SIZE));
    }
    return whole;
}

static void print_id(const struct position *at, char ret[ID_SIZE])
{
    char digest[2 * DIGEST_SIZE + 1] = "";
    if (at->has_digest) {
        hex_encode(bytes_of(at->digest, DIGEST_SIZE), digest);
    }
    snprintf(ret, ID_SIZE, "%llu%s%s", (unsigned long long)at->next, at->has_digest ? "-" : "",
             digest);
}

static bool parse_id(struct bytes id, struct position *ret)
{
    const size_t size = id.size;
    const struct bytes number = web_text_take(&id, '-');
    ret->offset = 0;
    ret->has_digest = number.size < size;
    return web_text_number(number, &ret->next) &&
           (!ret->has_digest || !failed(hex_decode(id, ret->digest, DIGEST_SIZE)));
}

/* Writes as much of the reply as fits. Returns whether that was all of it. */
static bool write_reply(struct watch *w, struct bytes reply)
{
    struct buf part;
    bool whole = false;
    buf_init(&part, reply.size + 2 * (size_t)DIGEST_SIZE);
    while (!whole && !w->call->ended && web_queued(w->call->exchange) <= PART_BYTES) {
        struct position at = w->at;
        char id[ID_SIZE];
        buf_clear(&part);
        const bool last = cut_part(reply, &at, &part);
        print_id(&at, id);
        if (!response_message(w->call, buf_bytes(&part), id)) {
            break;
        }
        w->at = at;
        whole = last;
    }
    buf_done(&part);
    return whole;
}

/* ---- running and pausing ---- */

static void drop_first(struct watch *w)
{
    struct ahead *first = STAILQ_FIRST(&w->ahead);
    STAILQ_REMOVE_HEAD(&w->ahead, link);
    w->ahead_bytes -= sizeof *first + first->size;
    w->call->gateway->ahead_bytes -= sizeof *first + first->size;
    free(first);
}

static void drop_all(struct watch *w)
{
    while (!STAILQ_EMPTY(&w->ahead)) {
        drop_first(w);
    }
}

static void start_timer(struct watch *w, uint64_t after_ns)
{
    loop_timer_start(w->call->gateway->loop, &w->timer, after_ns, 0);
}

static void pause_watch(struct watch *w)
{
    upstream_cancel(w->call->upstream_call);
    w->call->upstream_call = NULL;
    start_timer(w, WATCH_AHEAD_NS);
}

static void on_message(void *ctx, struct grpc_client_call *grpc, struct bytes reply)
{
    struct watch *w = ctx;
    struct gateway *g = w->call->gateway;
    const bool first = STAILQ_EMPTY(&w->ahead);
    const size_t size = sizeof(struct ahead) + reply.size;
    w->until = w->until != 0 ? w->until : field_of(reply, REPLY_SIZE).value;
    if ((first && write_reply(w, reply)) || w->call->ended) {
        return;
    }
    if ((!first && w->ahead_bytes + size > w->ahead_max) ||
        g->ahead_bytes + size > WATCH_AHEAD_SHARED_BYTES) {
        pause_watch(w);
        return;
    }
    struct ahead *kept = mem_resize(NULL, size, 1);
    kept->size = reply.size;
    if (reply.size > 0) {
        memcpy(kept->data, reply.data, reply.size);
    }
    STAILQ_INSERT_TAIL(&w->ahead, kept, link);
    w->ahead_bytes += size;
    g->ahead_bytes += size;
    if (first) {
        start_timer(w, WATCH_AHEAD_NS);
    }
}

/* If the reader is not ready for the end of the stream, the resumed watch reaches it again. */
static void on_end(void *ctx, const struct grpc_result *result)
{
    struct watch *w = ctx;
    w->call->upstream_call = NULL;
    if (STAILQ_EMPTY(&w->ahead) || !result->from_server) {
        drop_all(w);
        response_result(w->call, result);
    }
}

static err ask(struct watch *w, bool low_priority)
{
    const size_t size = w->request.size;
    wire_put_uint(&w->request, REQUEST_FROM, w->at.next);
    if (w->at.has_digest) {
        wire_put_bytes(&w->request, REQUEST_DIGEST, bytes_of(w->at.digest, DIGEST_SIZE));
    }
    if (w->at.offset > 0) {
        wire_put_uint(&w->request, REQUEST_OFFSET, w->at.offset);
    }
    const struct grpc_client_request request = {.path = METHOD_WATCH,
                                                .message = buf_bytes(&w->request),
                                                .on_message = on_message,
                                                .on_end = on_end,
                                                .ctx = w};
    const err e = call_ask(w->call, request, low_priority);
    w->request.size = size;
    return e;
}

/* After a pause, when nothing waits for the reader any more. */
static void go_on(struct watch *w)
{
    struct call *c = w->call;
    if (w->until_now && w->at.next >= w->until) {
        response_fail(c, GRPC_OK, "");
        return;
    }
    /* A node that has started again may have other records: a reader must notice the break. */
    if (upstream_losses(c->upstream) != w->losses && (!w->at.has_digest || w->at.offset > 0)) {
        response_fail(c, GRPC_UNAVAILABLE, "the gateway lost the connection to its node; retry");
        return;
    }
    const err e = ask(w, true);
    if (err_is(e, ERR_FULL)) {
        start_timer(w, WATCH_RETRY_NS);
    } else if (failed(e)) {
        call_end_unsent(c, e);
    }
}

static void on_timer(struct loop_timer *timer)
{
    struct watch *w = timer->ctx;
    struct call *c = w->call;
    if (!STAILQ_EMPTY(&w->ahead)) {
        drop_all(w);
        w->ahead_max = WATCH_AHEAD_BYTES_MIN;
        upstream_cancel(c->upstream_call);
        c->upstream_call = NULL;
    }
    if (!c->ended && c->upstream_call == NULL && web_queued(c->exchange) == 0) {
        go_on(w);
    }
}

void watch_drained(struct watch *w)
{
    const struct call *c = w->call;
    const bool had_some = !STAILQ_EMPTY(&w->ahead);
    for (struct ahead *first; (first = STAILQ_FIRST(&w->ahead)) != NULL; drop_first(w)) {
        if (!write_reply(w, bytes_of(first->data, first->size))) {
            return;
        }
    }
    loop_timer_stop(c->gateway->loop, &w->timer);
    if (c->ended || c->upstream_call != NULL) {
        return;
    }
    if (had_some && w->ahead_max < WATCH_AHEAD_BYTES_MAX) {
        w->ahead_max *= 4;
    }
    if (web_queued(c->exchange) == 0) {
        go_on(w);
    }
}

/* ---- life ---- */

/* Takes the position out of the request. */
static bool read_request(struct watch *w, struct bytes request)
{
    struct cursor c = cursor_of(request);
    size_t begin = 0;
    for (struct wire_field f; wire_next(&c, &f); begin = c.at) {
        if (f.number == REQUEST_FROM && f.type == WIRE_VARINT) {
            w->at.next = f.value;
        } else if (f.number == REQUEST_OFFSET && f.type == WIRE_VARINT) {
            w->at.offset = f.value;
        } else if (f.number == REQUEST_DIGEST && f.bytes.size == DIGEST_SIZE) {
            memcpy(w->at.digest, f.bytes.data, DIGEST_SIZE);
            w->at.has_digest = true;
        } else if (f.number == REQUEST_DIGEST && f.type == WIRE_BYTES && f.bytes.size == 0) {
            w->at.has_digest = false;
        } else if (f.number == REQUEST_FROM || f.number == REQUEST_DIGEST) {
            return false;
        } else {
            w->until_now = f.number == REQUEST_UNTIL_NOW ? f.value != 0 : w->until_now;
            buf_put(&w->request, request.data + begin, c.at - begin);
        }
    }
    return cursor_done(&c);
}

void watch_start(struct call *c, struct bytes request, struct bytes last_id)
{
    struct watch *w = mem_new(1, sizeof *w);
    c->watch = w;
    w->call = c;
    w->losses = upstream_losses(c->upstream);
    w->ahead_max = WATCH_AHEAD_BYTES_MIN;
    STAILQ_INIT(&w->ahead);
    buf_init(&w->request, request.size + 2 * (size_t)DIGEST_SIZE);
    loop_timer_init(&w->timer, on_timer, w);
    if (!read_request(w, request)) {
        response_refuse(c, 0, REASON_BAD_REQUEST,
                        "this is no WatchRequest, or its digest has not 32 bytes");
    } else if (last_id.size > 0 && !parse_id(last_id, &w->at)) {
        response_refuse(c, 0, REASON_MALFORMED,
                        "Last-Event-ID: give the id of an event as it came, or a position");
    } else {
        const err e = ask(w, false);
        if (failed(e)) {
            call_end_unsent(c, e);
        }
    }
}

void watch_free(struct watch *w)
{
    if (w != NULL) {
        drop_all(w);
        loop_timer_stop(w->call->gateway->loop, &w->timer);
        buf_done(&w->request);
        free(w);
    }
}
