#include "gateway/monitor.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "gateway/credentials.h"

#define PERIOD_NS (UINT64_C(300) * NS_PER_S)
#define RETRY_NS (UINT64_C(30) * NS_PER_S)

struct monitor {
    struct pool_job job; /* first */
    struct gateway *gateway;
    struct pool *pool;
    struct loop_timer timer;
    json_t *findings;
    bool running, again;
    atomic_bool stop;
    struct credentials_check check; /* the worker's while it runs */
};

static bool contains(const json_t *findings, const json_t *finding)
{
    for (size_t i = 0; i < json_array_size(findings); i++) {
        if (json_equal(json_array_get(findings, i), finding)) {
            return true;
        }
    }
    return false;
}

size_t monitor_log_problems(const json_t *findings, const json_t *before)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(findings); i++) {
        const json_t *f = json_array_get(findings, i);
        if (diagnosis_is(f, DIAGNOSIS_PROBLEM) && !contains(before, f)) {
            log_warn("%s: %s; %s", diagnosis_text(f, "part"), diagnosis_text(f, "text"),
                     diagnosis_text(f, "remedy"));
            count++;
        }
    }
    return count;
}

/* A reload may have changed the tokens, and nothing else. */
static void run(struct pool_job *job) /* worker */
{
    struct monitor *m = (struct monitor *)job;
    const struct gateway *g = m->gateway;
    struct settings settings = *g->settings;
    struct settings on_disk;
    struct errtext why;
    if (!failed(gateway_settings_load(settings.path, &on_disk, &why))) {
        memcpy(settings.tokens, on_disk.tokens, sizeof settings.tokens);
        settings.token_count = on_disk.token_count;
        settings.token_dir = on_disk.token_dir;
    }
    m->check = (struct credentials_check){&settings, &g->network, json_array(), true, &m->stop};
    credentials_check(&m->check);
    m->check.settings = NULL;
    settings_done(&on_disk);
}

static void on_done(struct pool_job *job)
{
    struct monitor *m = (struct monitor *)job;
    (void)monitor_log_problems(m->check.findings, m->findings);
    json_decref(m->findings);
    m->findings = m->check.findings;
    m->check.findings = NULL;
    m->running = false;
    if (!atomic_load(&m->stop)) {
        const uint64_t pause_ns = m->again ? 0 : m->check.asks_node ? PERIOD_NS : RETRY_NS;
        loop_timer_start(m->gateway->loop, &m->timer, pause_ns, 0);
    }
}

void monitor_check(struct monitor *m)
{
    m->again = m->running;
    if (!m->running) {
        loop_timer_stop(m->gateway->loop, &m->timer);
        m->running = true;
        require(!failed(pool_submit(m->pool, &m->job)));
    }
}

static void on_timer(struct loop_timer *timer)
{
    monitor_check(timer->ctx);
}

err monitor_new(struct gateway *g, struct monitor **ret, struct errtext *reterr)
{
    struct monitor *m = mem_new(1, sizeof *m);
    *ret = m;
    m->job = (struct pool_job){.run = run, .done = on_done};
    m->gateway = g;
    atomic_init(&m->stop, false);
    loop_timer_init(&m->timer, on_timer, m);
    TRY(pool_new(g->loop, 1, 2, &m->pool, reterr));
    monitor_check(m);
    return err_ok();
}

void monitor_free(struct monitor *m)
{
    if (m == NULL) {
        return;
    }
    atomic_store(&m->stop, true);
    pool_free(m->pool);
    loop_timer_stop(m->gateway->loop, &m->timer);
    json_decref(m->check.findings);
    json_decref(m->findings);
    free(m);
}

const json_t *monitor_findings(const struct monitor *m)
{
    return m->findings;
}
