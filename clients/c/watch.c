/* A watch. Its connection is its own and is read only when nothing is left to hand out, so
 * a slow program holds one turn of messages, and the node waits. A stream that ends is restarted
 * behind the last entry.
 *
 *   stream --> inbox --> reply --> entry --the next call--> place --> checkpoint */
#include <stdlib.h>
#include <time.h>

#include "base/mem.h"
#include "clients/c/checkpoint.h"
#include "clients/c/effect_names.h"
#include "clients/c/errors.h"
#include "clients/c/ledger.h"
#include "clients/c/records.h"
#include "proto/chunks.h"
#include "proto/service.h"

enum { ACTIONS_MAX = 64, TEXTS_ARENA = 1 << 20, INBOX_BYTES_MAX = 64 << 20 };
#define PAUSE_NS (UINT64_C(100) * NS_PER_MS) /* between two streams */
#define PROGRESS_NS NS_PER_S /* how often progress past records that are left out is saved */

/* Programs that were built with earlier releases have zeroed two pointers there. */
static_assert(sizeof(struct concordat_watch_options) ==
                  offsetof(struct concordat_watch_options, skip_pruned) + 2 * sizeof(void *),
              "the size of concordat_watch_options is part of the ABI");

enum stream { STREAM_NONE, STREAM_OPEN, STREAM_OVER };

struct concordat_watch {
    struct concordat_ledger *ledger;
    struct connection connection;
    struct arena texts;
    char *checkpoint; /* owned, or NULL */
    struct watch_request request;
    struct buf sent; /* the request of the stream */
    enum stream stream;
    enum client_end end;    /* OVER */
    struct errtext why;     /* OVER */
    size_t lost;            /* streams since a node last served this watch */
    uint64_t not_before_ns; /* of the next stream */
    bool knows_size;
    uint64_t size;       /* until_now: of the ledger when the watch began */
    uint64_t first;      /* the position at which it began */
    const char *warning; /* in texts, or NULL */
    bool ended, filtered;
    bool broken;        /* the stream has to be abandoned */
    struct buf inbox;   /* messages, each behind its size */
    struct arena arena; /* of the reply */
    struct chunks chunks;
    struct watch_reply *reply;
    size_t at;                /* its next entry */
    struct watch_place place; /* behind all that was handed out */
    size_t handed, every;     /* entries since the place was saved, and between two saves */
    bool moved;               /* since the place was saved */
    uint64_t saved_ns;
    struct owned_record record;
    struct concordat_entry entry; /* without a record: there is no current one */
    struct effect_names names;
};

/* ---- streams ---- */

static void on_message(void *ctx, struct bytes message)
{
    struct concordat_watch *w = ctx;
    w->connection.setbacks = (struct setbacks){0};
    buf_put(&w->inbox, &message.size, sizeof message.size);
    buf_put_bytes(&w->inbox, message);
}

static void on_done(void *ctx, const struct client_result *r)
{
    struct concordat_watch *w = ctx;
    w->stream = STREAM_OVER;
    w->end = r->end;
    if (r->end == CLIENT_REFUSED) {
        (void)err_fail(&w->why, ERR_DENIED, "refused by %s: %s: %.300s", r->node, r->reason,
                       r->text);
    } else {
        (void)err_fail(&w->why, ERR_TIMEOUT, "no node answers; the last one said: %.380s", r->text);
    }
}

static void start(struct concordat_watch *w)
{
    const struct watch_place *p = &w->place;
    w->request.from_position = p->next;
    w->request.digest = bytes_of(p->digest, p->has_digest ? sizeof p->digest : 0);
    buf_clear(&w->sent);
    watch_request_encode(&w->request, &w->sent);
    const struct client_call call = {.path = METHOD_WATCH,
                                     .message = buf_bytes(&w->sent),
                                     .on_message = on_message,
                                     .on_done = on_done,
                                     .ctx = w};
    w->stream = STREAM_OPEN;
    client_start(w->connection.s.client, &call);
}

/* Forgets the stream and what it has brought. */
static bool abandon(struct concordat_watch *w, struct concordat_error **error)
{
    w->reply = NULL;
    if (!connection_renew(&w->connection, error)) {
        w->broken = true;
        return false;
    }
    buf_clear(&w->inbox);
    w->stream = STREAM_NONE;
    w->broken = false;
    return true;
}

/* Nodes below revision 2 accept such a position. */
static bool fail_beyond_the_end(struct concordat_watch *w, struct concordat_error **error)
{
    const struct error_facts facts = {.kind = CONCORDAT_REFUSED,
                                      .remedy = "watch from an earlier position",
                                      .reason = "BAD_REQUEST"};
    w->knows_size = false;
    return error_set(error, &facts,
                     "from_position: %llu is beyond the end of the ledger, which has %llu records",
                     (unsigned long long)w->first, (unsigned long long)w->size);
}

/* The time limit runs from the first stream that is lost, and every node is tried. */
static bool settle(struct concordat_watch *w, struct concordat_error **error)
{
    struct connection *c = &w->connection;
    w->stream = STREAM_NONE;
    const bool complete = w->end == CLIENT_ANSWERED && w->request.until_now;
    if (complete && w->place.next == w->first && w->first > w->size) {
        return fail_beyond_the_end(w, error);
    }
    w->ended = complete && w->place.next >= w->size;
    if (w->ended) {
        return true;
    }
    if (w->end == CLIENT_ANSWERED) {
        client_rotate(c->s.client);
        c->setbacks.end = CLIENT_UNKNOWN;
    }
    if (w->lost++ == 0) {
        c->until_ns = connection_now_ns() + w->ledger->timeout_ns;
    }
    const bool all_tried = w->lost >= c->s.profile.node_count;
    const bool refused =
        w->end == CLIENT_REFUSED && (all_tried || !connection_refused(c, REASON_OTHERS_DATA));
    w->not_before_ns = all_tried ? connection_now_ns() + PAUSE_NS : 0;
    if (refused || (all_tried && connection_is_hopeless(c))) {
        c->s.why = w->why;
        connection_fail(c, CONNECTION_READS, error);
        w->lost = 0;
    }
    return *error == NULL;
}

/* A node ends a stream at what it has applied, which may be less than what the program has just
 * been answered. Any read tells how much is committed. */
static err ask_size(struct concordat_watch *w)
{
    struct session *s = &w->connection.s;
    struct list_contracts_reply *r = NULL;
    struct bytes answer;
    list_contracts_request_encode(&(struct list_contracts_request){.page_size = 1}, &s->request);
    TRY(connection_ask(&w->connection, METHOD_LIST_CONTRACTS, &answer));
    TRY(list_contracts_reply_decode(answer, &s->arena, &r, &s->why));
    w->size = r->at.size;
    w->knows_size = true;
    return err_ok();
}

/* Lets the stream go on for a while. */
static bool turn(struct concordat_watch *w, uint64_t wait_ns, struct concordat_error **error)
{
    const uint64_t now_ns = connection_now_ns();
    if (w->stream == STREAM_OVER) {
        return settle(w, error);
    }
    if (w->stream == STREAM_NONE && now_ns < w->not_before_ns) {
        const uint64_t left_ns = w->not_before_ns - now_ns;
        nanosleep(&(struct timespec){.tv_nsec = (long)(left_ns < wait_ns ? left_ns : wait_ns)},
                  NULL);
        return true;
    }
    if (w->stream == STREAM_NONE) {
        if (w->lost == 0) {
            connection_begin(&w->connection, w->ledger->timeout_ns);
        }
        if (w->request.until_now && !w->knows_size && failed(ask_size(w))) {
            return connection_fail(&w->connection, CONNECTION_READS, error);
        }
        connection_discover(&w->connection);
        start(w);
    }
    client_turn(w->connection.s.client, wait_ns);
    return true;
}

/* ---- messages ---- */

static bool fail_unread(struct concordat_watch *w, const struct errtext *why,
                        struct concordat_error **error)
{
    return abandon(w, error) &&
           ERROR_SET(error, CONCORDAT_ERROR, "install the libconcordat of the nodes' release",
                     "what a node sends cannot be read: %s", why->text);
}

static bool take_message(struct concordat_watch *w, struct concordat_error **error)
{
    struct errtext why = {"too much at once"};
    size_t size = 0;
    if (w->inbox.overflow) {
        return fail_unread(w, &why, error);
    }
    memcpy(&size, w->inbox.data, sizeof size);
    arena_reset(&w->arena);
    const err e = chunks_watch_decode(&w->chunks, bytes_of(w->inbox.data + sizeof size, size),
                                      &w->arena, &w->reply, &why);
    if (failed(e)) {
        return err_is(e, ERR_AGAIN) ? abandon(w, error) : fail_unread(w, &why, error);
    }
    w->filtered = w->filtered || w->reply->filtered;
    if (w->request.skip_pruned && w->reply->skipped_to > w->place.next) {
        w->warning =
            arena_printf(&w->texts, "records before position %llu were pruned, and skipped",
                         (unsigned long long)w->reply->skipped_to);
    }
    buf_consume(&w->inbox, sizeof size + size);
    w->at = 0;
    w->lost = 0;
    return true;
}

static void move_to(struct concordat_watch *w, uint64_t next, struct bytes digest)
{
    w->place.next = next;
    w->place.has_digest = digest.size == sizeof w->place.digest;
    if (w->place.has_digest) {
        memcpy(w->place.digest, digest.data, digest.size);
    }
    w->moved = true;
}

static bool take_entry(struct concordat_watch *w, struct concordat_error **error)
{
    const struct watch_entry *e = &w->reply->entries[w->at++];
    struct record record;
    struct errtext why;
    if (failed(record_decode(e->record, &record, &why))) {
        return fail_unread(w, &why, error);
    }
    records_show(&record, &w->record);
    w->entry = (struct concordat_entry){.record = &w->record.shown,
                                        .action = arena_text(&w->arena, e->action),
                                        .end = (enum concordat_end)e->end,
                                        .outcome = arena_text(&w->arena, e->outcome),
                                        .effects = arena_text(&w->arena, e->effects),
                                        .sifted = e->filtered,
                                        .party = arena_text(&w->arena, e->party),
                                        .request_sifted = e->request_filtered,
                                        .erased = e->erased};
    w->entry.request_id = e->request_id.size == CONCORDAT_ID_SIZE ? e->request_id.data : NULL;
    w->entry.args = e->args.size > 0 ? arena_text(&w->arena, e->args) : "{}";
    move_to(w, record.position + 1, bytes_of(record.digest, sizeof record.digest));
    w->handed++;
    return true;
}

static void end_message(struct concordat_watch *w)
{
    const struct watch_reply *r = w->reply;
    if (r->next_position > w->place.next ||
        (r->next_position == w->place.next && !w->place.has_digest && r->digest.size > 0)) {
        move_to(w, r->next_position, r->digest);
    }
    w->reply = NULL;
}

static bool save(struct concordat_watch *w, struct concordat_error **error)
{
    if (w->checkpoint != NULL &&
        !checkpoint_save(w->checkpoint, w->connection.s.profile.ledger_id, &w->place, error)) {
        return false;
    }
    w->handed = 0;
    w->moved = false;
    w->saved_ns = connection_now_ns();
    return true;
}

const struct concordat_entry *concordat_watch_next(struct concordat_watch *watch, int wait_ms,
                                                   struct concordat_error **error)
{
    struct concordat_watch *w = watch;
    if (!error_unless_given(error, w, "watch")) {
        return NULL;
    }
    w->entry.record = NULL;
    if ((w->handed >= w->every && !save(w, error)) || (w->broken && !abandon(w, error))) {
        return NULL;
    }
    const uint64_t until_ns =
        wait_ms < 0 ? UINT64_MAX : connection_now_ns() + (uint64_t)wait_ms * NS_PER_MS;
    for (bool turned = false; *error == NULL;) {
        const uint64_t now_ns = connection_now_ns();
        const uint64_t left_ns = until_ns > now_ns ? until_ns - now_ns : 0;
        if (w->reply != NULL && w->at < w->reply->entry_count) {
            return take_entry(w, error) ? &w->entry : NULL;
        }
        if (w->reply != NULL) {
            end_message(w);
        } else if (w->inbox.size > 0) {
            take_message(w, error);
        } else if (w->moved && (w->ended || now_ns - w->saved_ns >= PROGRESS_NS)) {
            save(w, error);
        } else if (w->ended || (turned && left_ns == 0)) {
            break;
        } else {
            turned = turn(w, left_ns < NS_PER_S ? left_ns : NS_PER_S, error);
        }
    }
    return NULL;
}

const char *concordat_watch_named_effects(struct concordat_watch *watch,
                                          struct concordat_error **error)
{
    if (!error_unless_given(error, watch, "watch")) {
        return NULL;
    }
    if (watch->entry.record == NULL) {
        (void)ERROR_MISUSE(error, "the watch has no current entry: call concordat_watch_next");
        return NULL;
    }
    return effect_names_json(&watch->names, watch->ledger, &watch->entry, error);
}

/* ---- its life ---- */

static bool has_event(const struct law *law, struct bytes action)
{
    for (size_t v = 0; v < law->count; v++) {
        for (size_t i = 0; i < rules_program_facts(law->programs[v])->event_count; i++) {
            if (bytes_equal(rules_program_event(law->programs[v], i)->name, action)) {
                return true;
            }
        }
    }
    return false;
}

/* Gives a misspelt name its own kind of error. */
static bool check_names(struct concordat_watch *w, const char *contract,
                        struct concordat_error **error)
{
    struct connection *c = &w->connection;
    const struct rules_program *oldest = NULL;
    struct law law;
    if (w->request.contract.size == 0 || strcmp(contract, "ledger") == 0) {
        return true;
    }
    connection_begin(c, w->ledger->timeout_ns);
    if (failed(law_load(&c->s, contract, &law))) {
        return connection_refused(c, REASON_NOT_FOUND)
                   ? ERROR_SET(error, CONCORDAT_UNKNOWN_CONTRACT,
                               "`concordat contract list` shows all",
                               "the ledger has no contract '%s'", contract)
                   : connection_fail(c, CONNECTION_READS, error);
    }
    for (size_t i = 0; *error == NULL && i < w->request.action_count; i++) {
        const struct bytes action = w->request.actions[i];
        if (!has_event(&law, action) && failed(law_in_force(&law, INT32_MIN, &oldest))) {
            connection_fail(c, CONNECTION_READS, error);
        } else if (!has_event(&law, action)) {
            (void)ERROR_SET(error, CONCORDAT_BAD_ARGUMENT, "`concordat contract schema` shows all",
                            "no version of %s has an event '%.*s'", contract, (int)action.size,
                            (const char *)action.data);
        }
    }
    law_done(&law);
    return *error == NULL;
}

static int compare_texts(const void *a, const void *b)
{
    return bytes_compare(*(const struct bytes *)a, *(const struct bytes *)b);
}

static bool take_options(struct concordat_watch *w, const struct concordat_watch_options *o,
                         struct concordat_error **error)
{
    struct bytes *actions = arena_new(&w->texts, ACTIONS_MAX, sizeof *actions);
    const char *contract = o->contract == NULL ? "" : o->contract;
    size_t count = 0;
    if (!error_unless_zero(error, o->reserved, sizeof o->reserved) ||
        !error_unless_text(error, contract, "contract")) {
        return false;
    }
    for (; o->actions != NULL && o->actions[count] != NULL; count++) {
        if (count == ACTIONS_MAX) {
            return ERROR_MISUSE(error, "a list of at most %d actions ends with NULL", ACTIONS_MAX);
        }
        if (!error_unless_text(error, o->actions[count], "an action")) {
            return false;
        }
        actions[count] = arena_copy(&w->texts, bytes_text(o->actions[count]));
    }
    if (o->from_position > INT64_MAX) {
        return ERROR_MISUSE(error, "from_position is beyond every ledger");
    }
    if (o->digest != NULL && o->from_position == 0) {
        return ERROR_MISUSE(error, "digest needs from_position: that of its record, plus 1");
    }
    qsort(actions, count, sizeof *actions, compare_texts);
    w->request = (struct watch_request){.contract = arena_copy(&w->texts, bytes_text(contract)),
                                        .until_now = o->until_now,
                                        .actions = actions,
                                        .action_count = count,
                                        .skip_pruned = o->skip_pruned,
                                        .chunks = true,
                                        .requests = true};
    w->every = o->checkpoint_every > 0 ? o->checkpoint_every : 1;
    move_to(w, o->from_position, bytes_of(o->digest, o->digest == NULL ? 0 : CONCORDAT_HASH_SIZE));
    w->checkpoint = o->checkpoint == NULL ? NULL : ledger_whole_path(o->checkpoint);
    return true;
}

static bool resume(struct concordat_watch *w, struct concordat_error **error)
{
    checkpoint_filter(&w->request, w->place.filter);
    struct watch_place saved = w->place;
    if (w->checkpoint != NULL &&
        !checkpoint_load(w->checkpoint, w->connection.s.profile.ledger_id, &saved, error)) {
        return false;
    }
    if (memcmp(saved.filter, w->place.filter, sizeof saved.filter) != 0) {
        return ERROR_SET(error, CONCORDAT_ERROR, "give each filter its own checkpoint",
                         "%s was written by a watch with another filter, up to position %llu",
                         w->checkpoint, (unsigned long long)saved.next);
    }
    move_to(w, saved.next, bytes_of(saved.digest, saved.has_digest ? sizeof saved.digest : 0));
    w->first = saved.next;
    return save(w, error);
}

struct concordat_watch *concordat_watch_new(struct concordat_ledger *ledger,
                                            const struct concordat_watch_options *options,
                                            struct concordat_error **error)
{
    static const struct concordat_watch_options NONE;
    if (!error_unless_given(error, ledger, "ledger")) {
        return NULL;
    }
    const struct connection *other = &ledger->connection;
    struct concordat_watch *w = mem_new(1, sizeof *w);
    w->ledger = ledger;
    arena_init(&w->texts, TEXTS_ARENA);
    arena_init(&w->arena, SESSION_ARENA);
    buf_init(&w->sent, GRPC_MESSAGE_BYTES_MAX);
    buf_init(&w->inbox, INBOX_BYTES_MAX);
    chunks_init(&w->chunks);
    if (!take_options(w, options == NULL ? &NONE : options, error) ||
        !connection_open(&w->connection, other->s.profile.path, other->signer, error) ||
        !check_names(w, options == NULL ? NULL : options->contract, error) || !resume(w, error)) {
        concordat_watch_free(w);
        return NULL;
    }
    return w;
}

bool concordat_watch_ended(const struct concordat_watch *watch)
{
    return watch != NULL && watch->ended;
}

bool concordat_watch_sifted(const struct concordat_watch *watch)
{
    return watch != NULL && watch->filtered;
}

const char *concordat_watch_warning(const struct concordat_watch *watch)
{
    return watch == NULL ? NULL : watch->warning;
}

void concordat_watch_free(struct concordat_watch *watch)
{
    if (watch == NULL) {
        return;
    }
    connection_close(&watch->connection);
    free(watch->checkpoint);
    arena_done(&watch->texts);
    arena_done(&watch->arena);
    buf_done(&watch->sent);
    buf_done(&watch->inbox);
    chunks_done(&watch->chunks);
    effect_names_done(&watch->names);
    free(watch);
}
