#include "cli/common/record_scan.h"

#include "proto/chunks.h"

struct reader {
    struct session *session;
    struct record_scan *scan;
    struct chunks chunks;
    bool done;
    err e;
};

static void on_message(void *ctx, struct bytes message)
{
    struct reader *r = ctx;
    struct session *s = r->session;
    struct watch_reply *reply = NULL;
    arena_reset(&s->arena);
    if (!failed(r->e)) {
        r->e = chunks_watch_decode(&r->chunks, message, &s->arena, &reply, &s->why);
    }
    if (failed(r->e)) {
        return;
    }
    r->scan->hidden |= reply->contracts_filtered;
    r->scan->pruned |= reply->skipped_to > 0;
    for (size_t i = 0; i < reply->entry_count; i++) {
        r->scan->on_record(r->scan->ctx, &reply->entries[i]);
    }
}

static void on_done(void *ctx, const struct client_result *result)
{
    struct reader *r = ctx;
    r->done = true;
    if (result->refusal.reason == REASON_OTHERS_DATA) {
        r->scan->hidden = true;
    } else if (result->end != CLIENT_ANSWERED && !failed(r->e)) {
        r->e = err_fail(&r->session->why, result->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT,
                        "%s: %.300s", result->node, result->text);
    }
}

err record_scan_run(struct session *s, struct watch_request filter, struct record_scan *scan)
{
    struct reader r = {.session = s, .scan = scan, .e = err_ok()};
    filter.until_now = filter.chunks = true;
    chunks_init(&r.chunks);
    watch_request_encode(&filter, &s->request);
    client_start(s->client, &(struct client_call){.path = METHOD_WATCH,
                                                  .message = buf_bytes(&s->request),
                                                  .on_message = on_message,
                                                  .on_done = on_done,
                                                  .ctx = &r});
    while (!r.done) {
        client_turn(s->client, NS_PER_S);
    }
    buf_clear(&s->request);
    chunks_done(&r.chunks);
    return r.e;
}
