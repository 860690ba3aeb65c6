#include "server/access/access_log.h"

#include <stdlib.h>

#include "base/log.h"
#include "base/mem.h"
#include "crypto/random.h"
#include "ledger/state/history.h"
#include "ledger/state/level.h"
#include "ledger/state/settings.h"
#include "server/parts.h"

/* The log names parties, so it does not outlast the ledger's history. */
static uint64_t kept_days(const struct node *n)
{
    const uint64_t history = n->ledger == NULL ? 0 : ledger_history_days(n->ledger);
    return history != 0 && history < n->config.looks_days ? history : n->config.looks_days;
}

static void begin(struct node *n)
{
    struct access_log *l = &n->access_log;
    if (l->begun) {
        return;
    }
    const uint64_t seed[2] = {random_u64(), random_u64()};
    access_log_dedup_init(&l->trails, n->clock, seed);
    l->store = (struct access_log_store){.files = fileops_system(),
                                         .data = n->config.data,
                                         .kept_ns = kept_days(n) * ACCESS_LOG_DAY_NS,
                                         .bytes_max = (uint64_t)n->config.looks_mib << 20};
    l->forget_ns = loop_now_ns(n->loop) + ACCESS_LOG_REPEAT_NS;
    l->begun = true;
}

static void tell_failure(struct access_log *l, const struct errtext *why)
{
    if (!l->failing) {
        log_error("cannot maintain the access log; check the disk: %s", why->text);
    }
    l->failing = true;
}

/* Returns false if the job was not queued; the caller then still owns it. */
static bool submit(struct node *n, struct pool_job *job, size_t jobs_max)
{
    struct access_log *l = &n->access_log;
    struct errtext why;
    if (l->pool == NULL && failed(pool_new(n->loop, 1, ACCESS_LOG_JOBS_MAX, &l->pool, &why))) {
        tell_failure(l, &why);
        return false;
    }
    return pool_busy(l->pool) < jobs_max && !failed(pool_submit(l->pool, job));
}

/* ---- writing ---- */

struct writing {
    struct pool_job job; /* first */
    struct access_log *log;
    struct buf notes; /* owned; if empty, the job only removes old files */
    uint64_t now_ns, kept_ns;
    err written, trimmed;
    struct errtext why;
};

static void write_run(struct pool_job *job)
{
    struct writing *w = (struct writing *)job;
    struct access_log_store *s = &w->log->store;
    const uint64_t file = s->file;
    s->kept_ns = w->kept_ns;
    if (w->notes.size > 0) {
        w->written = access_log_store_append(s, buf_bytes(&w->notes), &w->why);
    }
    if (w->notes.size == 0 || s->file != file) {
        w->trimmed = access_log_store_trim(s, w->now_ns, &w->why);
    }
}

static void write_done(struct pool_job *job)
{
    struct writing *w = (struct writing *)job;
    struct access_log *l = w->log;
    l->trails.lost = l->trails.lost || failed(w->written);
    if (failed(w->written) || failed(w->trimmed)) {
        tell_failure(l, &w->why);
    } else if (w->notes.size > 0) {
        l->failing = false;
    }
    buf_done(&w->notes);
    free(w);
}

/* Returns true if a job has taken ownership of the entries. */
static bool write_start(struct node *n, struct buf notes)
{
    struct writing *w = mem_new(1, sizeof *w);
    *w = (struct writing){.job = {.run = write_run, .done = write_done},
                          .log = &n->access_log,
                          .notes = notes,
                          .now_ns = clocks_earliest(n),
                          .kept_ns = kept_days(n) * ACCESS_LOG_DAY_NS};
    if (!submit(n, &w->job, ACCESS_LOG_JOBS_MAX)) {
        free(w);
        return false;
    }
    return true;
}

/* Reads go on while the disk is low, and must not use up the space of governance. Beyond a quarter
 * of it, entries wait in memory, and those that do not fit there are marked as lost. */
static bool may_write(struct node *n, size_t size)
{
    struct access_log *l = &n->access_log;
    const uint64_t share = ((uint64_t)(n->config.disk_low_mib - n->config.disk_stop_mib) << 20) / 4;
    if (n->disk_level == DISK_ROOM) {
        l->written_while_low = 0;
        return true;
    }
    if (l->written_while_low + size > share && !n->draining) {
        tell_failure(l, &(struct errtext){"free space is below disk_low_mib"});
        return false;
    }
    l->written_while_low += size;
    return true;
}

static void flush(struct node *n)
{
    struct access_log_dedup *t = &n->access_log.trails;
    if (t->lost && t->notes.size + ACCESS_ENTRY_BYTES_MAX <= ACCESS_LOG_WAITING_BYTES_MAX) {
        const struct look lost = {.time_ns = clock_wall_ns(&n->clock),
                                  .kind = bytes_text(ACCESS_LOST)};
        struct access_log_form form;
        access_log_store_form(&lost, &form);
        access_log_store_note(bytes_text(""), &form, &t->notes);
        access_log_dedup_forget(t); /* The trails count the lost entries as logged. */
        t->lost = false;
    }
    if (t->notes.size > 0 && may_write(n, t->notes.size) && write_start(n, t->notes)) {
        buf_init(&t->notes, ACCESS_LOG_WAITING_BYTES_MAX);
    }
}

struct trail *access_log_trail(struct node *n, const struct access_log_dedup_name *name)
{
    if (n->config.looks_days == 0) {
        return NULL;
    }
    begin(n);
    if (n->access_log.trails.notes.size > ACCESS_LOG_WAITING_BYTES_MAX / 4) {
        flush(n);
    }
    return access_log_dedup_find(&n->access_log.trails, name);
}

void access_log_tick(struct node *n)
{
    struct access_log *l = &n->access_log;
    const uint64_t now_ns = loop_now_ns(n->loop);
    if (n->config.looks_days == 0 || ledger_level(n->ledger) < LEVEL_2) {
        return;
    }
    begin(n);
    flush(n);
    if (now_ns >= l->forget_ns) {
        access_log_dedup_forget(&l->trails);
        l->forget_ns = now_ns + ACCESS_LOG_REPEAT_NS;
    }
    if (now_ns >= l->trim_ns && write_start(n, (struct buf){.size = 0})) {
        l->trim_ns = now_ns + ACCESS_LOG_REPEAT_NS;
    }
}

void access_log_close(struct node *n)
{
    struct access_log *l = &n->access_log;
    if (l->pool != NULL) {
        pool_drain(l->pool);
    }
    flush(n);
    pool_free(l->pool);
    access_log_dedup_done(&l->trails);
    *l = (struct access_log){.begun = false};
}

/* ---- Persons.Looks ---- */

struct asking {
    struct pool_job job; /* first */
    struct node *node;
    struct grpc_call_ref ref;
    struct arena arena; /* of query and reply */
    struct access_log_query query;
    struct looks_reply reply;
    bool open_books;
    err e;
    struct errtext why;
};

static void ask_run(struct pool_job *job)
{
    struct asking *a = (struct asking *)job;
    a->e =
        access_log_store_read(&a->node->access_log.store, &a->query, &a->arena, &a->reply, &a->why);
}

static void ask_answer(struct asking *a, struct grpc_call *call)
{
    struct buf reply;
    if (err_is(a->e, ERR_IO)) {
        refusal_send_broken(call, &a->why);
        return;
    }
    if (failed(a->e)) {
        const struct refusal no = refusal_of(
            err_is(a->e, ERR_AGAIN) ? REASON_BUSY : REASON_BAD_REQUEST, "%s", a->why.text);
        refusal_send(call, &no);
        return;
    }
    a->reply.kept_days = (uint32_t)kept_days(a->node);
    a->reply.open_books = a->open_books;
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    looks_reply_encode(&a->reply, &reply);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

static void ask_done(struct pool_job *job)
{
    struct asking *a = (struct asking *)job;
    struct grpc_call *call = grpc_server_find(a->node->grpc, a->ref);
    if (call != NULL) {
        ask_answer(a, call);
    }
    arena_done(&a->arena);
    free(a);
}

/* Half of the thread's queue is kept for writing. */
static err ask_start(struct asking *a, const struct session_token *who, struct bytes message)
{
    struct node *n = a->node;
    struct looks_request *q = NULL;
    TRY(looks_request_decode(message, &a->arena, &q, &a->why));
    a->query = (struct access_log_query){arena_copy(&a->arena, bytes_text(who->party)),
                                         q->page_token, clock_wall_ns(&n->clock)};
    begin(n);
    flush(n);
    return submit(n, &a->job, ACCESS_LOG_JOBS_MAX / 2)
               ? err_ok()
               : err_fail(&a->why, ERR_AGAIN, "too many concurrent access log queries; try later");
}

void access_log_call(struct grpc_call *call, struct bytes message)
{
    const struct principal who = principal_of(call);
    struct refusal no =
        refusal_of(REASON_DENIED, "only the person concerned may read the access log: use a "
                                  "person's profile (`concordat party write-profile`)");
    if (who.token.kind != TOKEN_PERSON || principal_session_ended(&who, &no)) {
        refusal_send(call, &no);
        return;
    }
    struct asking *a = mem_new(1, sizeof *a);
    *a = (struct asking){.job = {.run = ask_run, .done = ask_done},
                         .node = who.node,
                         .ref = grpc_call_ref_of(call),
                         .open_books = !ledger_closed_books(who.node->ledger)};
    arena_init(&a->arena, ACCESS_LOG_ARENA_MAX);
    const err e = ask_start(a, &who.token, message);
    if (failed(e)) {
        a->e = e;
        ask_done(&a->job);
    }
}
