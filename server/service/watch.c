/* Ledger.Watch: the records from any position, as they come. A watcher is a cursor; a slow reader
 * holds a position, not memory. That is also true of a large record, which is read again for each
 * of its chunks. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/contracts.h"
#include "ledger/state/history.h"
#include "ledger/state/recovery.h"
#include "proto/service.h"
#include "server/access/secrets.h"
#include "server/parts.h"
#include "server/service/indexed.h"
#include "server/service/watch.h"
#include "server/service/watch_entry.h"
#include "server/service/watch_filter.h"

enum {
    WATCH_BATCH = 64,        /* records asked of the ledger at once: a fraction of a slice */
    WATCH_BATCH_ALONE = 256, /* the same while nobody writes */
    /* A batch of large records would hold up heartbeats: checking, naming and logging cost by the
     * byte. So a step also ends after this much JSON, which takes some milliseconds. */
    STEP_BYTES = 256 << 10,
    BLOCK_BYTES_PER_STEP_BYTE = 16, /* a block is only read and decoded */
    QUIET_MAX = 10000, /* records of others between two messages: the watcher hears how far it is */
    CHUNK_BYTES = GRPC_MESSAGE_BYTES_MAX / 2,
    UNSPLIT_BYTES_MAX = GRPC_MESSAGE_BYTES_MAX / 4 * 3, /* by watch_entry_size; the rest fits */
};

struct watcher {
    struct read_wait wait; /* first */
    struct buf request;    /* not empty: kept while the node catches up, to be validated again */
    struct watcher *next, **prev;
    struct grpc_call_ref ref;
    uint64_t from, until; /* until: UINT64_MAX: for ever */
    struct watch_filter filter;
    uint64_t told;       /* next_position of the last message */
    uint64_t quiet_from; /* `from` after the last message */
    bool first_sent;
    bool doubts;     /* the caller's digest is not verified yet */
    bool has_digest; /* of the record before `told` */
    uint8_t digest[32];
    bool filtered, contracts_filtered; /* since the last message */
    bool chunks, requests, named_effects, omit_effects, skip_pruned;
    uint64_t skipped_to;
    size_t step_bytes; /* of the records that the current step has worked on */
    bool hides_next;   /* the step has stopped where the caller may not know of a record */
    struct origin_cursor origins; /* released after each page */
    uint64_t offset;              /* bytes of the next entry's effects that the caller has */
    struct principal who;
    struct indexed_read indexed;
};

static void watcher_free(struct watcher *w)
{
    *w->prev = w->next;
    if (w->next != NULL) {
        w->next->prev = w->prev;
    }
    reads_cancel(w->who.node, &w->wait);
    buf_done(&w->request);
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

/* Counts the request towards the step. *ret is NULL for a timer. */
static err find_origin(struct watcher *w, const struct record *record, const struct origin **ret,
                       struct errtext *reterr)
{
    const struct ledger_revelation *block = &w->origins.block;
    const bool has_block = block->decoded != NULL && block->height == record->height;
    TRY(origin_cursor_find(&w->origins, w->who.node->ledger, record, ret, reterr));
    if (*ret != NULL && !has_block) {
        w->step_bytes += block->block.size / BLOCK_BYTES_PER_STEP_BYTE;
    }
    if (*ret != NULL && (*ret)->stub == NULL) {
        w->step_bytes += (*ret)->envelope->body.events[record->index].args.size;
    }
    return err_ok();
}

/* Reduces the entry to what the watcher may read, and adds the parts that it asked for. */
static err complete_entry(struct watcher *w, const struct ledger_record *r, bool whole,
                          struct arena *a, struct watch_entry *entry, bool *ret_wanted,
                          struct errtext *reterr)
{
    const struct origin *origin = NULL;
    const bool readable = whole || access_may_read_record(&w->who, r, a, &entry->effects);
    if (!readable) {
        entry->effects = bytes_text("[]");
    }
    /* Readable governance records are whole. */
    entry->filtered = !whole && (entry->kind != RECORD_GOVERNANCE || !readable);
    const bool matches =
        (readable || w->requests) && watch_filter_effects(&w->filter, &w->who, entry);
    w->step_bytes += r->outcome_json.size + r->effects_json.size;
    if (matches && w->requests) {
        TRY(find_origin(w, &r->record, &origin, reterr));
    }
    *ret_wanted =
        matches && (readable || (origin != NULL &&
                                 principal_reads_as(&w->who, origin->envelope->body.on_behalf)));
    if (w->omit_effects) {
        entry->effects = bytes_text("[]");
    }
    if (*ret_wanted && (!whole || entry->end != END_ACCEPTED)) {
        entry->outcome = secrets_outcome(&w->who, r, a);
    }
    if (*ret_wanted && origin != NULL) {
        watch_entry_add_request(entry, &w->who, origin, a);
    }
    if (*ret_wanted && w->named_effects) {
        watch_entry_add_names(entry, w->who.node->ledger, a);
    }
    return err_ok();
}

/* What the watcher sees and wants of the records before `end`. */
static err take_seen(struct watcher *w, const struct ledger_records *found, uint64_t end,
                     struct arena *a, struct watch_reply *reply, struct errtext *reterr)
{
    size_t size = 0;
    const bool all = access_may_read_all(&w->who);
    const struct ledger_record *judged = NULL;
    bool whole = all; /* decided once for a run of the same event */
    reply->entries = arena_new(a, found->count, sizeof *reply->entries);
    w->step_bytes = 0;
    w->hides_next = w->indexed.used; /* the next candidate may be hidden */
    for (size_t i = 0; i < found->count && found->records[i].record.position < end; i++) {
        struct watch_entry *entry = &reply->entries[reply->entry_count];
        const struct ledger_record *r = &found->records[i];
        if (w->step_bytes >= STEP_BYTES) {
            reply->next_position = r->record.position;
            w->hides_next = true; /* a hidden record may have filled the step */
            break;
        }
        fill_entry(r, entry);
        if (!watch_filter_event(&w->filter, entry)) {
            continue;
        }
        if (!all && (judged == NULL || !bytes_equal(r->record.contract, judged->record.contract) ||
                     !bytes_equal(r->outcome.action, judged->outcome.action))) {
            whole = access_may_read_decision(&w->who, r->record.contract, r->outcome.action);
            judged = r;
        }
        w->filtered = w->filtered || !whole;
        /* Anybody can record a rejection of an undeclared event, which nobody reads whole. */
        w->contracts_filtered |= !whole && entry->end == END_ACCEPTED &&
                                 !bytes_equal(entry->contract, bytes_text(GOVERNANCE_CONTRACT));
        bool wanted = false;
        TRY(complete_entry(w, r, whole, a, entry, &wanted, reterr));
        if (!wanted) {
            continue;
        }
        size += watch_entry_size(entry);
        if (reply->entry_count > 0 && size > CHUNK_BYTES) { /* so a large entry is sent alone */
            reply->next_position = entry->position;
            break;
        }
        reply->entry_count++;
    }
    access_note_entries(&w->who, ACCESS_RECORDS, reply->entries, reply->entry_count);
    return err_ok();
}

/* Reduces a reply with one large entry to the next part of its effects. */
static void cut_chunk(const struct watcher *w, struct watch_reply *reply)
{
    struct watch_entry *entry = reply->entries;
    if (!w->chunks || reply->entry_count != 1 || watch_entry_size(entry) <= UNSPLIT_BYTES_MAX) {
        return;
    }
    const size_t offset = w->offset < entry->effects.size ? (size_t)w->offset : 0;
    reply->effects_size = entry->effects.size;
    reply->effects_offset = offset;
    entry->effects = bytes_of(entry->effects.data + offset, entry->effects.size - offset);
    if (entry->effects.size > CHUNK_BYTES) {
        reply->effects_chunk = bytes_of(entry->effects.data, CHUNK_BYTES);
        reply->next_position = entry->position;
        reply->entry_count = 0;
    }
}

/* From the page if it is there, otherwise from the ledger. */
static err find_record(const struct node *n, const struct ledger_records *page, uint64_t position,
                       struct arena *a, const struct record **ret, struct errtext *reterr)
{
    const struct ledger_records_query query = {.from = position, .limit = 1};
    struct ledger_records found;
    for (size_t i = page->count; i-- > 0;) {
        if (page->records[i].record.position == position) {
            *ret = &page->records[i].record;
            return err_ok();
        }
    }
    const struct history_cut *cut = &ledger_history(n->ledger)->cut;
    if (position + 1 == cut->position) { /* only its digest is asked for, and that is kept */
        struct record *last = arena_new(a, 1, sizeof *last);
        last->salted = true;
        memcpy(last->digest, cut->digest, sizeof last->digest);
        *ret = last;
        return err_ok();
    }
    TRY(ledger_query_records(n->ledger, &query, a, &found, reterr));
    if (found.count != 1) {
        return err_fail(reterr, ERR_CORRUPT, "record %llu is missing",
                        (unsigned long long)position);
    }
    *ret = &found.records[0].record;
    return err_ok();
}

/* Digests of level 1 are not salted: two in a row would confirm a guess at a hidden record. Among
 * such records a restricted caller's next_position stays behind its last entry until it reaches
 * the end of the ledger, whose digest every read reports. */
static err add_digest(const struct watcher *w, const struct ledger_records *page, struct arena *a,
                      struct watch_reply *reply, struct errtext *reterr)
{
    const uint64_t next = reply->next_position;
    const struct record *record = NULL;
    reply->digest = bytes_of(w->digest, w->has_digest ? sizeof w->digest : 0);
    if (next == 0 || next > reply->size || (next == w->told && w->has_digest)) {
        return err_ok();
    }
    TRY(find_record(w->who.node, page, next - 1, a, &record, reterr));
    if (!record->salted && next != reply->size && next != w->until &&
        !access_may_read_all(&w->who)) {
        if (reply->entry_count == 0) {
            reply->next_position = w->told;
            return err_ok();
        }
        reply->next_position = reply->entries[reply->entry_count - 1].position + 1;
        TRY(find_record(w->who.node, page, reply->next_position - 1, a, &record, reterr));
    }
    reply->digest = bytes_of(record->digest, sizeof record->digest);
    return err_ok();
}

/* Ends the call, and the watcher with it; false. */
static bool end_refused(struct watcher *w, struct grpc_call *call, struct refusal no)
{
    refusal_send(call, &no);
    watcher_free(w);
    return false;
}

static bool end_broken(struct watcher *w, struct grpc_call *call, const struct errtext *why)
{
    refusal_send_broken(call, why);
    watcher_free(w);
    return false;
}

/* Only in epoch 2 is there one other history, which parts where the epoch began. Later, the watcher
 * may have read an epoch that was abandoned, and of which this ledger has no trace. */
static struct refusal refusal_replaced(const struct watcher *w)
{
    const struct ledger_epoch epoch = ledger_epoch(w->who.node->ledger);
    if (epoch.number != 2 || w->from <= epoch.size) {
        return refusal_of(REASON_RECORDS_REPLACED,
                          "record %llu is not the one that you have seen, and earlier ones may "
                          "differ too (the ledger is in epoch %u); read again after the last "
                          "record whose digest is accepted, or from the start",
                          (unsigned long long)(w->from - 1), epoch.number);
    }
    return refusal_of(REASON_RECORDS_REPLACED,
                      "record %llu is not the one that you have seen: the ledger was recovered "
                      "without it; epoch %u began with %llu records, so read again from there",
                      (unsigned long long)(w->from - 1), epoch.number,
                      (unsigned long long)epoch.size);
}

/* Whether the ledger still has the record that this watcher has seen last. After a recovery from a
 * poorer disk others may stand there. False: it waits for that record, or the call is over. */
static bool cursor_holds(struct node *n, struct watcher *w, struct grpc_call *call)
{
    const struct ledger_records none = {.count = 0};
    const struct record *record = NULL;
    struct errtext why;
    struct arena a;
    if (w->from > ledger_head(n->ledger).position) {
        return false; /* the node has gone back to a snapshot since the request was validated */
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    err e = find_record(n, &none, w->from - 1, &a, &record, &why);
    w->doubts = failed(e) || memcmp(record->digest, w->digest, sizeof w->digest) != 0;
    arena_done(&a);
    if (failed(e)) {
        return end_broken(w, call, &why); /* which says nothing of the record */
    }
    return !w->doubts || end_refused(w, call, refusal_replaced(w));
}

/* Moves the cursor to `next` if the reply is sent. False: no room, or the call is over. */
static bool send_reply(struct watcher *w, struct grpc_call *call, const struct watch_reply *reply,
                       uint64_t next)
{
    struct buf message;
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    watch_reply_encode(reply, &message);
    const bool fits = !message.overflow;
    const bool sent = fits && !failed(grpc_call_send(call, buf_bytes(&message)));
    buf_done(&message);
    if (!fits) {
        return end_refused(w, call,
                           refusal_of(REASON_TOO_LARGE,
                                      "record %llu is over %d bytes with its effects; upgrade the "
                                      "client, or set `chunks` in the request",
                                      (unsigned long long)reply->entries[0].position,
                                      GRPC_MESSAGE_BYTES_MAX));
    }
    if (sent) {
        w->from = w->quiet_from = next;
        w->told = reply->next_position;
        w->offset = reply->entry_count > 0 ? 0 : reply->effects_offset + reply->effects_chunk.size;
        w->first_sent = true;
        w->filtered = w->contracts_filtered = false;
        w->has_digest = reply->digest.size > 0;
        memmove(w->digest, reply->digest.data, reply->digest.size);
    }
    return sent;
}

/* Whether a reply that only reports progress can be left out. None comes between two chunks. */
static bool is_quiet(const struct watcher *w, const struct watch_reply *reply, uint64_t end)
{
    return reply->entry_count == 0 && reply->next_position < end &&
           (w->offset > 0 || w->hides_next ||
            (w->first_sent && reply->next_position - w->quiet_from < QUIET_MAX));
}

static bool send_page(struct watcher *w, struct grpc_call *call, uint64_t end, struct arena *a)
{
    struct node *n = w->who.node;
    const struct watch_names *contracts = &w->filter.contracts;
    const struct ledger_records_query query = {
        w->from, n->lane.alone ? WATCH_BATCH_ALONE : WATCH_BATCH,
        contracts->count == 1 ? contracts->items[0] : bytes_of(NULL, 0)};
    struct watch_reply reply = {.size = ledger_head(n->ledger).position,
                                .revision = READ_REVISION,
                                .skipped_to = w->skipped_to};
    struct ledger_records found;
    struct errtext why;
    if (failed(indexed_records(&w->indexed, &query, a, &found, &why))) {
        return end_broken(w, call, &why);
    }
    n->index.examined += found.count;
    reply.next_position = found.next < end ? found.next : end;
    if (reply.next_position < w->from) {
        reply.next_position = w->from; /* it asked for what is not recorded here yet */
    }
    const err e = take_seen(w, &found, end, a, &reply, &why);
    origin_cursor_release(&w->origins);
    if (failed(e)) {
        return end_broken(w, call, &why);
    }
    if (is_quiet(w, &reply, end)) {
        w->from = reply.next_position;
        return true;
    }
    if (w->hides_next && reply.next_position < end) {
        reply.next_position = reply.entries[reply.entry_count - 1].position + 1;
    }
    cut_chunk(w, &reply);
    const uint64_t next = reply.next_position;
    if (failed(add_digest(w, &found, a, &reply, &why))) {
        return end_broken(w, call, &why);
    }
    reply.filtered = w->filtered || watch_filter_filtered(&w->filter, &w->who, true, a);
    reply.contracts_filtered =
        w->contracts_filtered ||
        (reply.filtered && watch_filter_filtered(&w->filter, &w->who, false, a));
    return send_reply(w, call, &reply, next);
}

/* Only rejections can name a contract before it is deployed. */
static bool all_deployed_after(const struct ledger *l, const struct watch_names *names,
                               uint64_t height)
{
    struct arena a;
    size_t count = 0;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const struct ledger_contract *all = ledger_contracts(l, &a, &count);
    bool after = names->count > 0;
    for (size_t i = 0; after && i < names->count; i++) {
        after = !bytes_equal(names->items[i], bytes_text(GOVERNANCE_CONTRACT));
        for (size_t k = 0; after && k < count; k++) {
            after = all[k].height > height || !bytes_equal(all[k].name, names->items[i]);
        }
    }
    arena_done(&a);
    return after;
}

/* Whether a recovery can have lost the record that this watcher has seen last. After epoch 2 that
 * is so for any record, as refusal_replaced explains. */
static bool may_be_replaced(const struct watcher *w)
{
    const struct ledger_epoch epoch = ledger_epoch(w->who.node->ledger);
    return w->doubts && (epoch.number > 2 || (epoch.number == 2 && w->from > epoch.size));
}

/* A cursor never passes pruned records unnoticed. False: the call is over. */
static bool cursor_retained(struct node *n, struct watcher *w, struct grpc_call *call)
{
    const struct history_cut *cut = &ledger_history(n->ledger)->cut;
    struct errtext why;
    if (!failed(history_check_position(n->ledger, w->from, &why))) {
        return true;
    }
    const bool misses = !all_deployed_after(n->ledger, &w->filter.contracts, cut->height);
    if (misses && !w->skip_pruned) {
        return end_refused(w, call, refusal_of(REASON_PRUNED, "%s", why.text));
    }
    if (may_be_replaced(w)) {
        return end_refused(w, call,
                           refusal_of(REASON_RECORDS_REPLACED,
                                      "a recovery may have lost records that you have seen: record "
                                      "%llu was pruned, so its digest cannot be checked; compare "
                                      "your data with the ledger, then watch without the digest",
                                      (unsigned long long)(w->from - 1)));
    }
    w->skipped_to = misses ? cut->position : 0;
    w->from = w->quiet_from = w->told = cut->position;
    w->offset = 0;
    w->doubts = false;
    w->has_digest = true;
    memcpy(w->digest, cut->digest, sizeof w->digest);
    return true;
}

/* Sends what fits one message; false: nothing more now, or the call is over. */
static bool send_some(struct node *n, struct watcher *w, struct grpc_call *call)
{
    struct ledger_head head = ledger_head(n->ledger);
    uint64_t end = w->until < head.position ? w->until : head.position;
    struct refusal no;
    struct arena a;
    if (!cursor_retained(n, w, call) || (w->doubts && !cursor_holds(n, w, call))) {
        return false;
    }
    if (w->from >= end && w->first_sent) {
        return false;
    }
    if (!watch_filter_permit(&w->filter, &w->who, &no)) { /* rights may end while it runs */
        return end_refused(w, call, no);
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const bool more = send_page(w, call, end, &a);
    arena_done(&a);
    return more;
}

/* Sends while there is something, room and time; false: the time was over first, the task goes on.
 * A watcher of a rare contract reads through the whole ledger, and fills no room with that. */
static bool advance(struct node *n, struct watcher *w, struct grpc_call *call)
{
    const struct grpc_call_ref ref = w->ref;
    struct refusal no;
    if (principal_session_ended(&w->who, &no)) {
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
    if (call != NULL && w->first_sent && w->from >= w->until) {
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
        more = call != NULL && w->request.size == 0 && !advance(n, w, call);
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
    w->from = w->told = q->from_position;
    w->chunks = q->chunks;
    w->requests = q->requests;
    w->named_effects = q->named_effects;
    w->omit_effects = q->omit_effects;
    w->skip_pruned = q->skip_pruned;
    w->offset = q->chunks ? q->effects_offset : 0;
    w->until = q->until_now ? ledger_head(ledger).position : UINT64_MAX;
    w->doubts = w->has_digest = q->digest.size > 0 && q->from_position > 0;
    if (w->doubts) {
        memcpy(w->digest, q->digest.data, sizeof w->digest);
    }
    TRY(watch_filter_init(&w->filter, q, ledger, reterr));
    w->indexed = (struct indexed_read){.who = &w->who,
                                       .records = {.contracts = w->filter.contracts.items,
                                                   .contract_count = w->filter.contracts.count,
                                                   .actions = w->filter.actions.items,
                                                   .action_count = w->filter.actions.count}};
    return watch_filter_check_names(&w->filter, ledger, a, reterr);
}

/* Reads the request into the watcher; REASON_NONE if it is valid. *ret_missing: the refusal is for
 * a name or position that this node may just not have applied yet. */
static struct refusal validate(struct watcher *w, struct bytes message, bool *ret_missing)
{
    const uint64_t size = ledger_head(w->who.node->ledger).position;
    struct errtext why;
    struct arena a;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    err e = watcher_read(w, message, &a, &why);
    arena_done(&a);
    if (failed(e)) {
        *ret_missing = err_is(e, ERR_NOT_FOUND);
        return refusal_of(*ret_missing ? REASON_NOT_FOUND : REASON_BAD_REQUEST, "%s", why.text);
    }
    *ret_missing = w->from > size && (w->doubts || w->until != UINT64_MAX);
    if (!*ret_missing) {
        return (struct refusal){.reason = REASON_NONE};
    }
    return w->doubts ? refusal_replaced(w)
                     : refusal_of(REASON_BAD_REQUEST,
                                  "from_position: %llu is beyond the end of the ledger, which has "
                                  "%llu records",
                                  (unsigned long long)w->from, (unsigned long long)size);
}

/* Without a quorum a valid watch is served from what this node has. */
static void caught_up(struct read_wait *wait, const struct refusal *refusal)
{
    struct watcher *w = (struct watcher *)wait;
    struct grpc_call *call = grpc_server_find(w->who.node->grpc, w->ref);
    bool missing = false;
    require(call != NULL); /* watch_cancel takes the wait back */
    watch_filter_done(&w->filter);
    const struct refusal no = validate(w, buf_bytes(&w->request), &missing);
    buf_clear(&w->request);
    if (no.reason != REASON_NONE) {
        (void)end_refused(w, call, missing && refusal != NULL ? *refusal : no);
    } else {
        watch_wake(w->who.node);
    }
}

void watch_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct watcher *w = mem_new(1, sizeof *w);
    bool missing = false;
    *w = (struct watcher){.wait.on_ready = caught_up,
                          .next = n->watchers,
                          .prev = &n->watchers,
                          .ref = grpc_call_ref_of(call),
                          .who = principal_of(call)};
    if (w->next != NULL) {
        w->next->prev = &w->next;
    }
    n->watchers = w;
    buf_init(&w->request, QUERY_BYTES_MAX);
    grpc_call_set_user(call, w);
    const struct refusal no = validate(w, message, &missing);
    if (missing || (no.reason == REASON_NONE && w->until != UINT64_MAX)) {
        buf_put_bytes(&w->request, message);
        reads_begin(n, &w->wait);
    } else if (no.reason != REASON_NONE) {
        (void)end_refused(w, call, no);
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
    while (w != NULL && w->who.token.kind == TOKEN_NONE) {
        w = w->next;
    }
    if (w != NULL) {
        watch_wake(n);
    }
}
