#include "gateway/public_queue.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/sign.h"
#include "gateway/http/limits.h"
#include "gateway/job_profiles.h"
#include "gateway/jobs/process.h"
#include "gateway/response.h"

enum {
    RUNNING_MAX = 2,              /* half of what signed-in users get */
    TASKS_MAX = 32,               /* that run or wait: a few seconds of work */
    MESSAGE_BYTES_MAX = 16 << 20, /* of a result or response; the largest is an election's roll */
};

#define WARNING_INTERVAL_NS (10 * NS_PER_S) /* strangers must not fill the log */

struct public_queue {
    struct gateway *gateway;
    struct job_profiles rights;
    char *profile;        /* owned */
    struct buf party_key; /* PEM */
    struct pool *pool;
    struct rate_limit addresses;
    struct loop_timer sweep;
    uint64_t next_warning_ns;
};

struct public_task {
    struct pool_job pooled; /* first */
    struct public_queue *queue;
    const struct public_job *job;
    struct call *call; /* NULL once the call is over and the command is being killed */
    struct loop_timer deadline;
    struct buf body;
    struct job_process work; /* from here on the worker's, while it runs */
    struct buf result;
    err outcome;
    struct errtext why;
};

static void task_free(struct public_task *t)
{
    buf_done(&t->body);
    buf_done(&t->work.body);
    buf_done(&t->result);
    free(t);
}

void public_queue_leave(struct public_task *task)
{
    if (task == NULL) {
        return;
    }
    loop_timer_stop(task->queue->gateway->loop, &task->deadline);
    task->call->public_task = NULL;
    task->call = NULL;
    atomic_store(&task->work.unwanted, true);
}

static void on_deadline(struct loop_timer *timer)
{
    struct public_task *t = timer->ctx;
    response_fail(t->call, GRPC_DEADLINE_EXCEEDED, "the job timed out; retry later");
    public_queue_leave(t);
}

static struct public_run run_of(const struct public_task *t)
{
    return (struct public_run){t->queue->gateway, t->job, buf_bytes(&t->body),
                               buf_bytes(&t->result)};
}

static void work(struct pool_job *pooled)
{
    struct public_task *t = (struct public_task *)pooled;
    t->outcome = job_process_run(&t->work, &t->result, &t->why);
}

static void fail(const struct public_task *t, const char *why)
{
    const struct gateway *g = t->queue->gateway;
    const uint64_t now_ns = loop_now_ns(g->loop);
    if (now_ns >= t->queue->next_warning_ns) {
        log_warn("public job %s, as %s: %s", t->job->name, g->settings->public_party, why);
        t->queue->next_warning_ns = now_ns + WARNING_INTERVAL_NS;
    }
    response_fail(t->call, GRPC_UNAVAILABLE,
                  "this gateway got no answer from the ledger; its log has the reason");
}

static void respond(struct public_task *t)
{
    const struct public_run run = run_of(t);
    struct buf response;
    buf_init(&response, MESSAGE_BYTES_MAX);
    if (failed(t->outcome) || failed(t->job->finish(&run, &response, &t->why))) {
        fail(t, t->why.text);
    } else if (response.overflow) {
        fail(t, "the response is too large");
    } else {
        response_page(t->call, buf_bytes(&response));
    }
    buf_done(&response);
}

static void on_done(struct pool_job *pooled)
{
    struct public_task *t = (struct public_task *)pooled;
    if (t->call != NULL) {
        respond(t);
        public_queue_leave(t);
    }
    task_free(t);
}

/* Returns false if it has ended the call. */
static bool admit(struct public_queue *q, struct call *c)
{
    const struct gateway *g = q->gateway;
    struct caller *caller = rate_limit_find(&q->addresses, bytes_text(""), c->address);
    if (g->draining) {
        call_end_draining(c);
    } else if (rate_limit_admit(caller, false, loop_now_ns(g->loop)) != RATE_LIMIT_ADMITTED) {
        response_refuse(c, 0, REASON_RATE_LIMITED,
                        "an address may start %u public jobs a second here; slow down",
                        g->settings->public_jobs_per_s);
    } else {
        c->caller = caller;
    }
    return !c->ended;
}

static struct public_task *task_new(struct public_queue *q, struct call *c,
                                    const struct public_job *job)
{
    struct public_task *t = mem_new(1, sizeof *t);
    t->pooled = (struct pool_job){.run = work, .done = on_done};
    t->queue = q;
    t->job = job;
    t->call = c;
    t->work.order = (struct job_arguments){.job = job->command,
                                           .program = q->rights.program,
                                           .party = q->gateway->settings->public_party,
                                           .folder = -1};
    t->work.profile = q->profile;
    t->work.party_key = buf_bytes(&q->party_key);
    atomic_init(&t->work.unwanted, false);
    web_take_body(c->exchange, &t->body);
    buf_init(&t->work.body, MESSAGE_BYTES_MAX);
    buf_init(&t->result, MESSAGE_BYTES_MAX);
    loop_timer_init(&t->deadline, on_deadline, t);
    return t;
}

void public_queue_start(struct call *c, const struct public_job *job)
{
    struct public_queue *q = c->gateway->public_queue;
    struct loop *loop = c->gateway->loop;
    require(q != NULL);
    if (!admit(q, c)) {
        return;
    }
    struct public_task *t = task_new(q, c, job);
    const struct public_run run = run_of(t);
    if (failed(job->prepare(&run, &t->work.body, &t->why))) {
        response_refuse(c, 0, REASON_MALFORMED, "%s", t->why.text);
        task_free(t);
    } else if (failed(pool_submit(q->pool, &t->pooled))) {
        response_refuse(c, 0, REASON_BUSY, "%d public jobs are under way here; retry later",
                        TASKS_MAX);
        task_free(t);
    } else {
        c->public_task = t;
        loop_timer_start(loop, &t->deadline, c->deadline_ns - loop_now_ns(loop), 0);
    }
}

static void on_sweep(struct loop_timer *timer)
{
    struct public_queue *q = timer->ctx;
    rate_limit_sweep(&q->addresses, loop_now_ns(q->gateway->loop));
}

static err open_queue(struct public_queue *q, struct errtext *reterr)
{
    const struct gateway *g = q->gateway;
    const struct settings *s = g->settings;
    struct sign_key *key = NULL;
    TRY(job_profiles_open(&q->rights, s, &g->network, reterr));
    if (!name_party_valid(bytes_text(s->public_party))) {
        return err_fail(reterr, ERR_INVALID, "public_party: '%.64s' is not a party name",
                        s->public_party);
    }
    err e = keyfile_read_secret(s->public_party_key, &q->party_key, reterr);
    if (!failed(e)) {
        e = sign_key_from_pem(buf_bytes(&q->party_key), bytes_of(NULL, 0), &key, reterr);
    }
    sign_key_free(key);
    TRY(failed(e) ? err_wrapf(reterr, e, "public_party_key") : e);
    q->profile = job_profiles_of_public(&q->rights);
    TRY(pool_new(g->loop, RUNNING_MAX, TASKS_MAX, &q->pool, reterr));
    loop_timer_start(g->loop, &q->sweep, CALLERS_SWEEP_NS, CALLERS_SWEEP_NS);
    return err_ok();
}

err public_queue_new(struct gateway *g, struct public_queue **ret, struct errtext *reterr)
{
    const struct settings *s = g->settings;
    const struct rate_limit_options limit = {.calls_per_s = s->public_jobs_per_s};
    *ret = NULL;
    if (s->public_party == NULL) {
        return s->ballots.count == 0
                   ? err_ok()
                   : err_fail(reterr, ERR_INVALID, "`ballots` needs `public_party`");
    }
    if (s->public_party_key == NULL || s->desk == NULL || s->profile == NULL) {
        return err_fail(reterr, ERR_INVALID,
                        "`public_party` needs `public_party_key`, `profile` and `desk`");
    }
    struct public_queue *q = mem_new(1, sizeof *q);
    q->gateway = g;
    buf_init(&q->party_key, KEYFILE_BYTES_MAX);
    rate_limit_init(&q->addresses, limit, limit);
    loop_timer_init(&q->sweep, on_sweep, q);
    const err e = open_queue(q, reterr);
    if (failed(e)) {
        public_queue_free(q);
        return e;
    }
    *ret = q;
    return e;
}

void public_queue_free(struct public_queue *q)
{
    if (q == NULL) {
        return;
    }
    pool_free(q->pool);
    loop_timer_stop(q->gateway->loop, &q->sweep);
    rate_limit_done(&q->addresses);
    keyfile_wipe(&q->party_key);
    free(q->profile);
    job_profiles_close(&q->rights);
    free(q);
}
