/* Ledger.Watch: the records from any position, as they come. A watcher is a cursor; a slow reader
 * holds a position, not memory. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "ledger/recovery.h"
#include "proto/service.h"
#include "server/parts.h"
#include "server/service/watch.h"
#include "server/service/watch_filter.h"

enum {
    WATCH_BATCH = 64,        /* records asked of the ledger at once: a fraction of a slice */
    WATCH_BATCH_ALONE = 256, /* the same while nobody writes */
    QUIET_MAX = 10000, /* records of others between two messages: the watcher hears how far it is */
};

struct watcher {
    struct watcher *next, **prev;
    struct grpc_call_ref ref;
    uint64_t from, until; /* until: UINT64_MAX: for ever */
    struct watch_filter filter;
    uint64_t told; /* next_position of the last message */
    bool first_sent;
    bool doubts; /* the record before `from` must have this digest */
    uint8_t digest[32];
    struct sight who;
};

static void watcher_free(struct watcher *w)
{
    *w->prev = w->next;
    if (w->next != NULL) {
        w->next->prev = w->prev;
    }
    watch_filter_done(&w->filter);
    free(w);
}

static enum end end_of(enum ledger_end end)
{
    return end == LEDGER_ACCEPTED   ? END_ACCEPTED
           : end == LEDGER_REJECTED ? END_REJECTED
                                    : END_FAULT;
}

static void fill_entry(const struct ledger_record *r, struct watch_entry *ret)
{
    *ret = (struct watch_entry){
        .position = r->record.position,
        .record = r->bytes,
        .outcome = r->outcome_json,
        .effects = r->effects_json,
        .height = r->record.height,
        .time_ns = r->record.time_ns,
        .kind = r->record.kind,
        .event_index = r->record.index,
        .contract = r->record.contract,
        .action = r->outcome.action,
        .contract_version = r->record.contract_version,
        .end = end_of(r->outcome.end),
    };
    memcpy(ret->request_hash, r->record.request_hash, 32);
}

/* What the watcher sees and wants of the records before `end`. */
static void take_seen(const struct watcher *w, const struct ledger_records *found, uint64_t end,
                      struct arena *a, struct watch_reply *reply)
{
    const bool all = sight_all(&w->who);
    const struct ledger_record *judged = NULL;
    bool whole = all; /* decided once for a run of the same event */
    reply->entries = arena_new(a, found->count, sizeof *reply->entries);
    for (size_t i = 0; i < found->count && found->records[i].record.position < end; i++) {
        struct watch_entry *entry = &reply->entries[reply->entry_count];
        const struct ledger_record *r = &found->records[i];
        fill_entry(r, entry);
        if (!watch_filter_event(&w->filter, entry)) {
            continue;
        }
        if (!all && (judged == NULL || !bytes_equal(r->record.contract, judged->record.contract) ||
                     !bytes_equal(r->outcome.action, judged->outcome.action))) {
            whole = sight_decision(&w->who, r->record.contract, r->outcome.action);
            judged = r;
        }
        reply->entry_count += (whole || sight_record(&w->who, r, a, &entry->effects)) &&
                              watch_filter_effects(&w->filter, w->who.node->ledger, entry);
    }
    sight_note_entries(&w->who, LOOK_RECORDS, reply->entries, reply->entry_count);
}

/* The reply, with as many of its entries as fit one message; false: not even one does. */
static bool encode_reply(struct watch_reply *reply, struct buf *message)
{
    buf_init(message, GRPC_MESSAGE_BYTES_MAX);
    watch_reply_encode(reply, message);
    while (message->overflow && reply->entry_count > 1) {
        reply->entry_count /= 2;
        reply->next_position = reply->entries[reply->entry_count - 1].position + 1;
        buf_clear(message);
        watch_reply_encode(reply, message);
    }
    return !message->overflow;
}

static void end_too_large(struct watcher *w, struct grpc_call *call, uint64_t position)
{
    struct refusal no =
        refusal_of(REASON_TOO_LARGE,
                   "record %llu is over %d bytes with its effects; go on from the one after it",
                   (unsigned long long)position, GRPC_MESSAGE_BYTES_MAX);
    refusal_send(call, &no);
    watcher_free(w);
}

/* Ends the call, and the watcher with it; false. */
static bool end_refused(struct watcher *w, struct grpc_call *call, struct refusal no)
{
    refusal_send(call, &no);
    watcher_free(w);
    return false;
}

/* Whether the ledger still has the record that this watcher has seen last. After a recovery from a
 * poorer disk others may stand there. False: it waits for that record, or the call is over. */
static bool cursor_holds(struct node *n, struct watcher *w, struct grpc_call *call)
{
    const struct ledger_head head = ledger_head(n->ledger);
    const struct ledger_epoch epoch = ledger_epoch(n->ledger);
    const struct ledger_records_query query = {.from = w->from - 1, .limit = 1};
    struct ledger_records found;
    struct errtext why;
    struct arena a;
    if (w->from > head.position) {
        return w->until == UINT64_MAX
                   ? false
                   : end_refused(w, call,
                                 refusal_of(REASON_CATCHING_UP,
                                            "there are %llu records here, and you have seen %llu; "
                                            "epoch %u began with %llu",
                                            (unsigned long long)head.position,
                                            (unsigned long long)w->from, epoch.number,
                                            (unsigned long long)epoch.size));
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    err e = ledger_query_records(n->ledger, &query, &a, &found, &why);
    const bool same = !failed(e) && found.count == 1 &&
                      memcmp(found.records[0].record.digest, w->digest, sizeof w->digest) == 0;
    arena_done(&a);
    if (failed(e)) {
        refusal_send_broken(call, &why); /* which says nothing of the record */
        watcher_free(w);
        return false;
    }
    w->doubts = !same;
    return same ? true
                : end_refused(w, call,
                              refusal_of(REASON_RECORDS_REPLACED,
                                         "record %llu is not the one that you have seen: the "
                                         "ledger was recovered without it; epoch %u began with "
                                         "%llu records, so read again from there",
                                         (unsigned long long)(w->from - 1), epoch.number,
                                         (unsigned long long)epoch.size));
}

/* Sends what fits one message; false: nothing more now, or the call is over. */
static bool send_some(struct node *n, struct watcher *w, struct grpc_call *call)
{
    struct ledger_head head = ledger_head(n->ledger);
    uint64_t end = w->until < head.position ? w->until : head.position;
    struct ledger_records found;
    struct refusal no;
    struct errtext why;
    struct arena a;
    if (w->doubts && !cursor_holds(n, w, call)) {
        return false;
    }
    if (w->from >= end && (w->first_sent || w->until <= w->from)) {
        return false;
    }
    if (!watch_filter_permit(&w->filter, &w->who, &no)) { /* rights may end while it runs */
        return end_refused(w, call, no);
    }
    const struct watch_names *contracts = &w->filter.contracts;
    const struct ledger_records_query query = {
        w->from, n->lane.alone ? WATCH_BATCH_ALONE : WATCH_BATCH,
        contracts->count == 1 ? contracts->items[0] : bytes_of(NULL, 0)};
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    err e = ledger_query_records(n->ledger, &query, &a, &found, &why);
    if (failed(e)) {
        refusal_send_broken(call, &why);
        watcher_free(w);
        arena_done(&a);
        return false;
    }
    struct watch_reply reply = {.size = head.position, .revision = READ_REVISION};
    reply.next_position = found.next < end ? found.next : end;
    if (reply.next_position < w->from) {
        reply.next_position = w->from; /* it asked for what is not recorded here yet */
    }
    take_seen(w, &found, end, &a, &reply);
    if (reply.entry_count == 0 && w->first_sent && reply.next_position < end &&
        reply.next_position - w->told < QUIET_MAX) {
        w->from = reply.next_position;
        arena_done(&a);
        return true;
    }
    struct buf message;
    bool sent = false;
    if (!encode_reply(&reply, &message)) {
        end_too_large(w, call, reply.entries[0].position);
    } else if (!failed(grpc_call_send(call, buf_bytes(&message)))) {
        w->from = w->told = reply.next_position;
        w->first_sent = true;
        sent = true;
    }
    buf_done(&message);
    arena_done(&a);
    return sent;
}

/* Sends while there is something, room and time; false: the time was over first, the task goes on.
 * A watcher of a rare contract reads through the whole ledger, and fills no room with that. */
static bool advance(struct node *n, struct watcher *w, struct grpc_call *call)
{
    const struct grpc_call_ref ref = w->ref;
    struct refusal no;
    if (sight_ended(&w->who, &no)) {
        (void)end_refused(w, call, no);
        return true;
    }
    while (grpc_call_room(call) > 0 && send_some(n, w, call)) {
        if (lane_over(n)) {
            return false;
        }
    }
    /* An error ends the call, and the watcher with it. */
    call = grpc_server_find(n->grpc, ref);
    if (call != NULL && w->from >= w->until) {
        watcher_free(w);
        grpc_call_finish(call, GRPC_OK, NULL);
    }
    return true;
}

/* Makes this watcher the first one, those before it the last ones: their turn is over. */
static void rotate(struct node *n, struct watcher *first)
{
    if (first == NULL || first == n->watchers) {
        return;
    }
    struct watcher *last = first;
    while (last->next != NULL) {
        last = last->next;
    }
    last->next = n->watchers;
    last->next->prev = &last->next;
    *first->prev = NULL;
    n->watchers = first;
    first->prev = &n->watchers;
}

static void run_watchers(struct loop_task *task)
{
    struct node *n = task->ctx;
    bool more = false;
    if (!lane_enter(n, task, n->watchers != NULL)) {
        return;
    }
    for (struct watcher *w = n->watchers, *next; w != NULL && !more; w = next) {
        next = w->next;
        struct grpc_call *call = grpc_server_find(n->grpc, w->ref);
        more = call != NULL && !advance(n, w, call);
        if (more) {
            rotate(n, next);
        }
    }
    lane_leave(n, task, more);
}

void watch_init(struct node *n)
{
    loop_task_init(&n->watch_task, run_watchers, n);
}

static err watcher_read(struct watcher *w, struct bytes message, struct arena *a,
                        struct errtext *reterr)
{
    const struct ledger *ledger = w->who.node->ledger;
    struct watch_request *q;
    if (message.size > QUERY_BYTES_MAX) {
        return err_fail(reterr, ERR_LIMIT, "WatchRequest: at most %d bytes", QUERY_BYTES_MAX);
    }
    TRY(watch_request_decode(message, a, &q, reterr));
    if (q->contract.size > NAME_BYTES_MAX || (q->digest.size != 0 && q->digest.size != 32)) {
        return err_fail(reterr, ERR_INVALID,
                        "WatchRequest: a contract has at most 64 bytes, a digest 32");
    }
    w->from = q->from_position;
    w->until = q->until_now ? ledger_head(ledger).position : UINT64_MAX;
    w->doubts = q->digest.size > 0 && q->from_position > 0;
    if (w->doubts) {
        memcpy(w->digest, q->digest.data, sizeof w->digest);
    }
    return watch_filter_init(&w->filter, q, ledger, reterr);
}

void watch_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct watcher *w = mem_new(1, sizeof *w);
    struct errtext why;
    struct arena a;
    *w = (struct watcher){.next = n->watchers,
                          .prev = &n->watchers,
                          .ref = grpc_call_ref_of(call),
                          .who = sight_of(call)};
    if (w->next != NULL) {
        w->next->prev = &w->next;
    }
    n->watchers = w;
    arena_init(&a, 1 << 20);
    err e = watcher_read(w, message, &a, &why);
    arena_done(&a);
    if (failed(e)) {
        const enum reason reason = err_is(e, ERR_NOT_FOUND) ? REASON_NOT_FOUND : REASON_BAD_REQUEST;
        (void)end_refused(w, call, refusal_of(reason, "%s", why.text));
    } else {
        grpc_call_set_user(call, w);
    }
}

void watch_room(struct grpc_call *call)
{
    struct watcher *w = grpc_call_user(call);
    if (w != NULL) {
        watch_wake(grpc_call_server_ctx(call)); /* in its turn */
    }
}

void watch_cancel(struct grpc_call *call)
{
    struct watcher *w = grpc_call_user(call);
    if (w != NULL) {
        watcher_free(w);
    }
}

void watch_wake(struct node *n)
{
    loop_post(n->loop, &n->watch_task);
}

void watch_second(struct node *n)
{
    const struct watcher *w = n->watchers;
    while (w != NULL && w->who.pass.kind == PASS_NONE) {
        w = w->next;
    }
    if (w != NULL) {
        watch_wake(n);
    }
}
