#include "gateway/job_queue.h"

#include <stdlib.h>

#include <jansson.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/require.h"
#include "gateway/http/limits.h"
#include "gateway/invitations.h"
#include "gateway/job_profiles.h"
#include "gateway/jobs/process.h"
#include "gateway/jobs/signature.h"
#include "gateway/managers.h"
#include "gateway/response.h"
#include "gateway/security_events.h"
#include "proto/methods.h"

enum task_state { TASK_WAITING, TASK_ASKING, TASK_RUNNING };

struct job_queue_task {
    struct pool_job job; /* first */
    TAILQ_ENTRY(job_queue_task) link;
    struct job_queue *queue;
    struct call *call; /* NULL once the call is over and the command is being killed */
    enum task_state state;
    struct loop_timer deadline;
    char *party, *profile, *session; /* owned */
    struct job_process work;         /* from here on the worker's, while it runs */
    struct job_signature signature;
    struct invitation_grant *grant; /* owned; NULL for other jobs */
    bool needs_signature, forged, is_small_upload;
    struct buf answer;
    err outcome;
    struct errtext why;
};

struct job_queue {
    struct gateway *gateway;
    struct job_profiles rights;
    struct pool *pool;
    TAILQ_HEAD(, job_queue_task) tasks;
    struct loop_task advance;
};

/* ---- authorization ---- */

bool job_queue_offers(const struct job_queue *d, const struct job *job)
{
    return d != NULL && job != NULL &&
           (!job_needs_directory(job) || d->gateway->settings->directory != NULL) &&
           (!job_uses_registrar(job) || d->rights.registrar != NULL) &&
           (job->callers != JOB_INVITERS || d->gateway->settings->invitations.count > 0);
}

/* Returns why the caller may not run the job, or NULL if the caller may. */
static const char *objection(const struct job_queue *d, const struct job *job,
                             struct rate_limit_session who)
{
    if (who.auditor) {
        return "is not for an auditor's session; use the command";
    }
    if (job->callers == JOB_STAFF) {
        return "is for the institution's staff, with a token and without a session";
    }
    if (job_uses_registrar(job) && (strcmp(who.party, "ledger") == 0 ||
                                    strncmp(who.party, "ledger.", strlen("ledger.")) == 0)) {
        return "is not for institutions and officers; use the command";
    }
    const bool is_for_managers = job->callers == JOB_MANAGERS || job->callers == JOB_INVITERS;
    return is_for_managers && !managers_include(d->gateway, who.party)
               ? "is for the parties in this gateway's `managers`, and for this institution's "
                 "signers of a contract after GET /manager/CONTRACT"
               : NULL;
}

/* Parsing a file can take a job's whole time and memory, so these get only a share of the queue.
 * party: NULL for a token. */
static bool is_small_upload(const struct job_queue *d, const struct job *job, const char *party)
{
    return job->callers == JOB_ANYBODY && job_takes(job, JOB_FILE) && party != NULL &&
           !managers_include(d->gateway, party);
}

bool job_queue_takes_files(const struct job_queue *d, const struct job *job,
                           const struct bytes *session, bool token)
{
    struct rate_limit_session who;
    if (!job_queue_offers(d, job) || !job_takes(job, JOB_FILE)) {
        return false;
    }
    return session == NULL
               ? token
               : rate_limit_find_session(&d->gateway->callers, *session, &who) &&
                     objection(d, job, who) == NULL && !is_small_upload(d, job, who.party);
}

bool job_queue_admit(struct call *c, const struct job *job)
{
    const struct gateway *g = c->gateway;
    struct rate_limit_session who;
    if (c->via != NULL && job_uses_registrar(job)) {
        response_refuse(c, 0, REASON_BUSY, "%s needs this gateway's own node; try later",
                        job->name);
    } else if (c->session == NULL && c->token == NULL) {
        response_refuse(c, 401, REASON_DENIED, "the desk needs a session or a token; sign in");
    } else if (c->session == NULL) {
        if (job_uses_registrar(job)) {
            response_refuse(c, 0, REASON_DENIED, "%s is for a person's own session", job->name);
        }
    } else if (!rate_limit_find_session(&g->callers, bytes_text(c->session), &who)) {
        response_refuse(c, 0, REASON_SESSION_ENDED,
                        "that session was not opened through this gateway; open another one here");
    } else if (objection(g->jobs, job, who) != NULL) {
        response_refuse(c, 0, REASON_DENIED, "%s %s", job->name, objection(g->jobs, job, who));
    }
    return !c->ended;
}

/* ---- the life of a task ---- */

static void task_free(struct job_queue_task *t)
{
    struct job_queue *d = t->queue;
    TAILQ_REMOVE(&d->tasks, t, link);
    loop_post(d->gateway->loop, &d->advance);
    invitations_settle(d->gateway, t->grant, t->work.registrar_started, buf_bytes(&t->answer));
    buf_done(&t->work.body);
    buf_done(&t->answer);
    free(t->party);
    free(t->profile);
    free(t->session);
    free(t);
}

void job_queue_leave(struct job_queue_task *task)
{
    if (task == NULL) {
        return;
    }
    loop_timer_stop(task->queue->gateway->loop, &task->deadline);
    task->call->task = NULL;
    task->call = NULL;
    if (task->state == TASK_RUNNING) {
        atomic_store(&task->work.unwanted, true);
    } else {
        task_free(task);
    }
}

static void on_deadline(struct loop_timer *timer)
{
    struct job_queue_task *t = timer->ctx;
    response_fail(t->call, GRPC_DEADLINE_EXCEEDED,
                  "the job was not done in its time; ask for less, or for more time with "
                  "connect-timeout-ms");
    job_queue_leave(t);
}

static void run(struct pool_job *job)
{
    struct job_queue_task *t = (struct job_queue_task *)job;
    t->forged = t->needs_signature && !job_signature_verify(&t->signature, t->work.order.job,
                                                            t->session, buf_bytes(&t->work.body));
    if (!t->forged) {
        t->outcome = job_process_run(&t->work, &t->answer, &t->why);
    }
}

static void note_security(const struct call *c, const struct job *job)
{
    for (const struct job_input *input = job->inputs; input->name != NULL; input++) {
        if ((input->flags & JOB_RETURNED) != 0) {
            security_note(c, SECURITY_LIST_DOWNLOAD, bytes_text(""));
        }
    }
}

static void tell(struct call *c, const struct job_queue_task *t)
{
    if (t->forged) {
        response_refuse(c, 0, REASON_BAD_SIGNATURE,
                        "concordat-signature does not verify; sign this job's name, session and "
                        "body with the key that opened the session");
    } else if (!failed(t->outcome)) {
        note_security(c, t->work.order.job);
        response_job(c, buf_bytes(&t->answer));
    } else if (err_is(t->outcome, ERR_INVALID)) {
        response_refuse(c, 0, REASON_MALFORMED, "%s", t->why.text);
    } else if (err_is(t->outcome, ERR_LIMIT)) {
        response_refuse(c, 413, REASON_TOO_LARGE, "%s", t->why.text);
    } else {
        log_error("desk: %s: %s", t->work.order.job->name, t->why.text);
        response_fail(c, GRPC_INTERNAL, t->why.text);
    }
}

static void on_done(struct pool_job *job)
{
    struct job_queue_task *t = (struct job_queue_task *)job;
    if (t->call != NULL) {
        tell(t->call, t);
        job_queue_leave(t);
    }
    task_free(t);
}

static void ask(struct job_queue_task *t, const char *path, struct bytes message,
                void (*on_end)(void *ctx, const struct grpc_result *result))
{
    const struct grpc_client_request q = {
        .path = path, .message = message, .on_end = on_end, .ctx = t};
    const err e = call_ask(t->call, q, false);
    if (failed(e)) {
        call_end_unsent(t->call, e);
        job_queue_leave(t);
    }
}

static bool is_granted(struct job_queue_task *t, const struct grpc_result *result)
{
    t->call->upstream_call = NULL;
    if (result->status != GRPC_OK) {
        response_result(t->call, result);
        job_queue_leave(t);
    }
    return result->status == GRPC_OK;
}

static void launch(struct job_queue_task *t)
{
    log_debug("desk: %s starts", t->work.order.job->name);
    t->state = TASK_RUNNING;
    require(!failed(pool_submit(t->queue->pool, &t->job)));
}

static void on_vouched(void *ctx, const struct grpc_result *result)
{
    if (is_granted(ctx, result)) {
        launch(ctx);
    }
}

static void on_level(void *ctx, const struct grpc_result *result)
{
    if (is_granted(ctx, result)) {
        ask(ctx, METHOD_NODES, bytes_text(""), on_vouched);
    }
}

struct load {
    size_t all, small_uploads;
};

static struct load count_tasks(const struct job_queue *d, bool with_waiting)
{
    struct load load = {0};
    for (const struct job_queue_task *t = TAILQ_FIRST(&d->tasks); t != NULL;
         t = TAILQ_NEXT(t, link)) {
        if (with_waiting || t->state != TASK_WAITING) {
            load.all++;
            load.small_uploads += t->is_small_upload;
        }
    }
    return load;
}

static bool may_start(const struct job_queue_task *t)
{
    const struct load running = count_tasks(t->queue, false);
    return t->state == TASK_WAITING && running.all < JOB_RUNNING_MAX &&
           (!t->is_small_upload || running.small_uploads < JOB_SMALL_RUNNING_MAX);
}

/* A node that is behind has not heard of a key that was revoked, and the registrar signs at any
 * node. So a read that needs the majority comes first, and the session is checked after it. */
static void advance(struct loop_task *task)
{
    static const char FIRST_PAGE[] = "\x08\x01"; /* ListContractsRequest{page_size: 1} */
    const struct job_queue *d = task->ctx;
    for (struct job_queue_task *t = TAILQ_FIRST(&d->tasks), *next; t != NULL; t = next) {
        next = TAILQ_NEXT(t, link);
        if (!may_start(t)) {
            continue;
        }
        t->state = TASK_ASKING;
        if (t->work.registrar != NULL) {
            ask(t, METHOD_LIST_CONTRACTS, bytes_text(FIRST_PAGE), on_level);
        } else if (t->session == NULL &&
                   (t->call->via != NULL || job_is_status(t->work.order.job))) {
            launch(t); /* the command shows the token's certificate to the node itself */
        } else {
            ask(t, METHOD_NODES, bytes_text(""), on_vouched);
        }
    }
}

static bool has_room(struct call *c, const char *party, bool is_small)
{
    const struct load load = count_tasks(c->gateway->jobs, true);
    size_t own = 0;
    for (const struct job_queue_task *t = TAILQ_FIRST(&c->gateway->jobs->tasks); t != NULL;
         t = TAILQ_NEXT(t, link)) {
        own += party != NULL && t->party != NULL && strcmp(t->party, party) == 0;
    }
    if (own >= JOB_TASKS_OF_PARTY_MAX) {
        response_refuse(c, 0, REASON_BUSY, "a party may have %d jobs under way; wait for one",
                        JOB_TASKS_OF_PARTY_MAX);
    } else if (load.all >= JOB_TASKS_MAX) {
        response_refuse(c, 0, REASON_BUSY,
                        "%d jobs are under way here; try later, or another gateway", JOB_TASKS_MAX);
    } else if (is_small && load.small_uploads >= JOB_SMALL_TASKS_MAX) {
        response_refuse(c, 0, REASON_BUSY,
                        "%d uploads are under way here; try later, or another gateway",
                        JOB_SMALL_TASKS_MAX);
    }
    return !c->ended;
}

/* False if it has refused the call. */
static bool take_signature(struct call *c, const struct job *job,
                           const struct rate_limit_session *who, struct job_signature *ret)
{
    struct bytes text;
    memcpy(ret->public_key, who->public_key, sizeof ret->public_key);
    if (c->session == NULL || !web_header(c->exchange, WEB_SIGNATURE, &text) ||
        failed(hex_decode(text, ret->value, sizeof ret->value))) {
        response_refuse(c, 403, REASON_UNSIGNED,
                        "at this gateway, %s needs a session and its party's signature in the "
                        "header concordat-signature; use the web UI or the command",
                        job->name);
    }
    return !c->ended;
}

void job_queue_start(struct call *c, const struct job *job)
{
    struct gateway *g = c->gateway;
    struct job_queue *d = g->jobs;
    struct rate_limit_session who = {.party = NULL};
    require(c->session == NULL ||
            rate_limit_find_session(&g->callers, bytes_text(c->session), &who));
    const bool invites = job->callers == JOB_INVITERS && job_takes(job, JOB_KEY);
    const bool needs_signature = invites || job_needs_signature(job);
    struct job_signature signature = {.value = {0}};
    const bool is_small = is_small_upload(d, job, who.party);
    if (!has_room(c, who.party, is_small) ||
        (needs_signature && !take_signature(c, job, &who, &signature))) {
        return;
    }
    struct job_queue_task *t = mem_new(1, sizeof *t);
    t->needs_signature = needs_signature;
    t->is_small_upload = is_small;
    t->signature = signature;
    t->session = c->session != NULL ? mem_text(c->session) : NULL;
    t->job = (struct pool_job){.run = run, .done = on_done};
    t->queue = d;
    t->call = c;
    t->party = who.party != NULL ? mem_text(who.party) : NULL;
    t->work.order = (struct job_arguments){.job = job,
                                           .program = d->rights.program,
                                           .party = t->party,
                                           .officer = d->rights.officer,
                                           .presentations = g->settings->presentations,
                                           .folder = -1};
    t->work.directory = g->settings->directory;
    if (c->session != NULL) {
        t->work.profile = t->profile = job_profiles_of_person(&d->rights, t->party, c->via);
        t->work.session = t->session;
    } else if (job_is_status(job)) {
        t->work.profile = t->profile = job_profiles_of_status(&d->rights, &c->token->files);
    } else {
        t->work.profile = t->profile = job_profiles_of_token(&d->rights, &c->token->files);
    }
    if (job->callers == JOB_INVITERS) {
        t->work.registrar = d->rights.registrar;
        t->grant = invitations_grant(c, t->party, invites);
        t->work.order.granted = t->grant->options;
    }
    atomic_init(&t->work.unwanted, false);
    web_take_body(c->exchange, &t->work.body);
    buf_init(&t->answer, JOB_ANSWER_BYTES_MAX);
    c->task = t;
    TAILQ_INSERT_TAIL(&d->tasks, t, link);
    loop_timer_init(&t->deadline, on_deadline, t);
    loop_timer_start(g->loop, &t->deadline, c->deadline_ns - loop_now_ns(g->loop), 0);
    loop_post(g->loop, &d->advance);
}

/* ---- the queue ---- */

err job_queue_new(struct gateway *g, struct job_queue **ret, struct errtext *reterr)
{
    const struct settings *s = g->settings;
    *ret = NULL;
    if (s->desk == NULL || s->profile == NULL) {
        return s->registrar == NULL && s->manager_count == 0
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID,
                              "`registrar` and `managers` need the job runner: give `profile` and "
                              "`desk`");
    }
    TRY(s->directory == NULL ? err_ok() : directory_open(s->directory, reterr));
    struct job_queue *d = mem_new(1, sizeof *d);
    d->gateway = g;
    TAILQ_INIT(&d->tasks);
    loop_task_init(&d->advance, advance, d);
    err e = job_profiles_open(&d->rights, s, &g->network, reterr);
    if (!failed(e)) {
        const struct grpc_channel_options node = {
            .loop = g->loop, .expect_node = true, .pool = g->pool};
        e = failover_open(&g->failover, s, &g->network, d->rights.authorities, node, reterr);
    }
    e = failed(e) ? e : pool_new(g->loop, JOB_RUNNING_MAX, JOB_TASKS_MAX, &d->pool, reterr);
    if (failed(e)) {
        job_queue_free(d);
        return e;
    }
    *ret = d;
    return e;
}

void job_queue_free(struct job_queue *d)
{
    if (d == NULL) {
        return;
    }
    pool_free(d->pool);
    require(TAILQ_EMPTY(&d->tasks));
    loop_unpost(d->gateway->loop, &d->advance);
    job_profiles_close(&d->rights);
    free(d);
}
