#include "apps/common/lists/list_history.h"

#include "proto/chunks.h"

struct history_reader {
    struct list_import *import;
    const struct law_parties *parties;
    struct list_history *history;
    struct chunks chunks;
    bool done;
    err e;
};

static void add_entry(struct history_reader *r, const struct watch_entry *entry)
{
    const bool accepted = entry->end == END_ACCEPTED;
    r->history->hidden |= accepted && entry->request_sifted;
    r->history->erased |= accepted && entry->erased;
    for (size_t i = 0; i < r->parties->count; i++) {
        if (bytes_equal(entry->party, r->parties->names[i]) &&
            (accepted || map_get(&r->history->requests, entry->request_id) == NULL)) {
            struct past_request *past = arena_new(&r->import->arena, 1, sizeof *past);
            *past = (struct past_request){accepted, entry->time_ns};
            (void)map_put(&r->history->requests, entry->request_id, past);
        }
    }
}

static void on_message(void *ctx, struct bytes message)
{
    struct history_reader *r = ctx;
    struct session *s = r->import->session;
    struct watch_reply *reply = NULL;
    arena_reset(&s->arena);
    if (!failed(r->e)) {
        r->e = chunks_watch_decode(&r->chunks, message, &s->arena, &reply, &s->why);
    }
    if (failed(r->e)) {
        return;
    }
    r->history->hidden |= reply->contracts_sifted || reply->revision < READ_REVISION_REQUESTS;
    r->history->pruned |= reply->skipped_to > 0;
    for (size_t i = 0; i < reply->entry_count; i++) {
        add_entry(r, &reply->entries[i]);
    }
}

static void on_done(void *ctx, const struct client_result *result)
{
    struct history_reader *r = ctx;
    r->done = true;
    if (result->refusal.reason == REASON_OTHERS_DATA) {
        r->history->hidden = true;
    } else if (result->end != CLIENT_ANSWERED && !failed(r->e)) {
        r->e = err_fail(&r->import->session->why,
                        result->end == CLIENT_REFUSED ? ERR_DENIED : ERR_TIMEOUT, "%s: %.300s",
                        result->node, result->text);
    }
}

err list_history_read(struct list_import *m, const struct law_parties *parties,
                      struct list_history *ret)
{
    struct session *s = m->session;
    struct history_reader r = {.import = m, .parties = parties, .history = ret, .e = err_ok()};
    const struct watch_request q = {.contract = bytes_text(m->law->name),
                                    .actions = &m->event,
                                    .action_count = 1,
                                    .until_now = true,
                                    .chunks = true,
                                    .requests = true,
                                    .skip_pruned = true};
    *ret = (struct list_history){.hidden = false};
    map_init(&ret->requests, 0, 0);
    chunks_init(&r.chunks);
    watch_request_encode(&q, &s->request);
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
