#include "gateway/gateway.h"

#include <signal.h>
#include <sys/resource.h>

#include <jansson.h>

#include "gateway/branding.h"
#include "gateway/call.h"
#include "gateway/http/limits.h"
#include "gateway/invitations.h"
#include "gateway/job_queue.h"
#include "gateway/jobs/process.h"
#include "gateway/jobs/sandbox.h"
#include "gateway/managers.h"
#include "gateway/monitor.h"
#include "gateway/public_queue.h"
#include "gateway/response.h"
#include "gateway/route.h"
#include "gateway/security_events.h"
#include "gateway/tls_files.h"
#include "net/grpc.h"

enum { OWN_FILES = 64 };

static err make_own_tls(const struct settings *s, struct tls_ctx **ret, struct errtext *reterr)
{
    const struct tls_options o = {.server = true, .alpn = web_alpn, .need = TLS_CERT_UNASKED};
    return tls_files_load(o, s->certificate, s->private_key, ret, reterr);
}

static err open_tokens(struct gateway *g, struct errtext *reterr)
{
    const struct settings *s = g->settings;
    /* Any name: a successor of the node may have taken over its address. */
    const struct grpc_channel_options node = {.loop = g->loop,
                                              .address = s->node_address,
                                              .expect_node = true,
                                              .institution = s->institution,
                                              .pool = g->pool};
    const err e = tokens_open(&g->tokens, &node, g->trust, reterr);
    return failed(e) ? err_wrapf(reterr, e, "%s", s->authority)
                     : tokens_load(&g->tokens, s, reterr);
}

static void on_refresh(struct loop_timer *timer)
{
    struct gateway *g = timer->ctx;
    tokens_poll(&g->tokens);
    security_renew_limits(&g->security_log);
}

static void on_sweep(struct loop_timer *timer)
{
    struct gateway *g = timer->ctx;
    rate_limit_sweep(&g->callers, loop_now_ns(g->loop));
}

/* What the web UI must do. */
static json_t *sign_in_json(const struct settings *s)
{
    return json_pack("{sb sI}", "require_passkey", s->require_passkey, "sign_out_s",
                     (json_int_t)s->sign_out_s);
}

/* What the web UI needs to show several ledgers as one site. */
static json_t *shared_site_json(const struct gateway *g)
{
    const struct settings *s = g->settings;
    json_t *paths = s->site_path_count > 0 ? json_array() : NULL;
    for (size_t i = 0; i < s->site_path_count; i++) {
        json_array_append_new(paths, json_string(s->site_paths[i]));
    }
    return json_pack("{so* ss* so}", "site_paths", paths, "site_root", s->site_root, "hosts",
                     network_hosts(&g->network));
}

static err open_pages(struct gateway *g, struct errtext *reterr)
{
    buf_init(&g->policy, WEB_HEAD_BYTES_MAX);
    buf_init(&g->public_profile, SITE_FILE_BYTES_MAX);
    TRY(network_read(g->settings, &g->network, reterr));
    network_put_policy(&g->network, g->settings, &g->policy);
    TRY(job_queue_new(g, &g->jobs, reterr));
    TRY(issuer_open(&g->issuer, g->settings, &g->network, reterr));
    TRY(public_queue_new(g, &g->public_queue, reterr));
    if (g->network.profile != NULL) {
        json_t *jobs = json_array();
        public_table_list(g, jobs);
        for (size_t i = 0; job_table_at(i) != NULL; i++) {
            if (job_queue_offers(g->jobs, job_table_at(i))) {
                json_array_append_new(jobs, json_string(job_table_at(i)->name));
            }
        }
        json_t *more =
            json_pack("{so so* so* so* so*}", "desk", jobs, "branding", branding_json(g->settings),
                      "sign_in", sign_in_json(g->settings), "failover",
                      failover_names(&g->failover), "siblings", failover_siblings(&g->failover));
        if (settings_share_site(g->settings)) {
            json_object_update_new(more, shared_site_json(g));
        }
        network_put_public(&g->network, more, &g->public_profile);
    }
    return g->settings->pages == NULL
               ? err_ok()
               : site_read(g->settings->pages, g->settings->presentations, &g->site, reterr);
}

err gateway_open(struct gateway *g, const struct settings *settings, struct errtext *reterr)
{
    *g = (struct gateway){.settings = settings};
    g->security_log.lines_per_s = settings->security_log_per_s;
    rate_limit_init(
        &g->callers,
        (struct rate_limit_options){settings->person_calls_per_s, settings->person_streams},
        (struct rate_limit_options){settings->address_calls_per_s, settings->address_streams});
    managers_init(g);
    invitations_init(g);
    loop_timer_init(&g->sweep, on_sweep, g);
    loop_timer_init(&g->refresh, on_refresh, g);
    TRY(loop_new(&g->loop, reterr));
    TRY(pool_new(g->loop, 1, LISTENER_BACKLOG, &g->pool, reterr));
    if (settings->certificate != NULL) {
        TRY(make_own_tls(settings, &g->tls, reterr));
    }
    TRY(open_pages(g, reterr));
    TRY(g->site == NULL ? err_ok() : branding_open(settings, g->site, reterr));
    g->trust = node_trust_new(g->loop, settings, &g->network);
    return open_tokens(g, reterr);
}

static void renew_certificate(struct gateway *g)
{
    struct tls_ctx *fresh = NULL;
    struct errtext why;
    if (g->tls == NULL) {
        log_info("SIGHUP: there is no certificate to read again");
    } else if (failed(make_own_tls(g->settings, &fresh, &why))) {
        log_error("the certificate stays as it is: %s", why.text);
    } else {
        web_set_tls(g->web, fresh);
        tls_ctx_free(g->tls);
        g->tls = fresh;
        log_info("the certificate was read again");
    }
}

static void renew_pages(struct gateway *g)
{
    struct site *fresh = NULL;
    struct errtext why;
    if (g->site == NULL) {
        return;
    }
    if (failed(site_read(g->settings->pages, g->settings->presentations, &fresh, &why)) ||
        failed(branding_open(g->settings, fresh, &why))) {
        site_free(fresh);
        log_error("the pages stay as they are: %s", why.text);
    } else {
        site_free(g->site);
        g->site = fresh;
        log_info("the pages were read again");
    }
}

/* Also when the configuration has become invalid, a deleted token must stop working. */
static void reload_tokens(struct gateway *g)
{
    struct settings fresh;
    struct errtext why;
    if (failed(gateway_settings_load(g->settings->path, &fresh, &why))) {
        log_error("keeping the previous list of token files: %s", why.text);
        settings_done(&fresh);
    } else {
        settings_done(&g->reloaded);
        g->reloaded = fresh;
    }
    if (failed(
            tokens_load(&g->tokens, g->reloaded.path != NULL ? &g->reloaded : g->settings, &why))) {
        log_error("a token is disabled: %s", why.text);
    }
    /* The client reconnects, which succeeds if only its certificate has changed. */
    for (struct call *c = LIST_FIRST(&g->streams); c != NULL; c = LIST_NEXT(c, link)) {
        if (!c->ended && c->token != NULL && c->token->withdrawn) {
            response_refuse(c, 0, REASON_DRAINING, "this token was changed or revoked");
        }
    }
    log_info("reloaded %zu tokens", g->tokens.count);
}

static void on_signal(void *ctx, int number)
{
    struct gateway *g = ctx;
    if (g->draining) {
        return;
    }
    if (number == SIGHUP) {
        reload_tokens(g);
        renew_pages(g);
        branding_store(g->settings, &g->network);
        renew_certificate(g);
        monitor_check(g->monitor);
        return;
    }
    log_info("stopping");
    g->draining = true;
    web_drain(g->web);
    for (struct call *c = LIST_FIRST(&g->streams); c != NULL; c = LIST_NEXT(c, link)) {
        call_end_draining(c);
    }
}

/* Returns how many client connections leave enough file descriptors to reach the node. */
static size_t fit_connections(const struct settings *s, size_t tokens)
{
    const size_t own = OWN_FILES + 2 * (UPSTREAM_ANONYMOUS_CHANNELS_MAX +
                                        s->token_count * UPSTREAM_CHANNELS_MAX + tokens);
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0) {
        return s->connections_max;
    }
    if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max}) == 0) {
        files.rlim_cur = files.rlim_max;
    }
    if (files.rlim_cur >= own + s->connections_max) {
        return s->connections_max;
    }
    const size_t left = files.rlim_cur > 2 * own ? files.rlim_cur - own : files.rlim_cur / 2;
    log_warn("this process may open %llu files: %zu connections at once instead of %u; raise the "
             "hard limit (LimitNOFILE= of systemd, ulimit -Hn)",
             (unsigned long long)files.rlim_cur, left, s->connections_max);
    return left;
}

err gateway_run(struct gateway *g, struct errtext *reterr)
{
    static const int SIGNALS[] = {SIGTERM, SIGINT, SIGHUP};
    const struct settings *s = g->settings;
    const struct web_options o = {.loop = g->loop,
                                  .address = s->listen,
                                  .tls = g->tls,
                                  .proxies = &s->trusted_proxies,
                                  .events = &route_events,
                                  .ctx = g,
                                  .conns_max = fit_connections(s, g->tokens.count),
                                  .conns_per_address_max = s->address_connections,
                                  .request_ns = s->request_s * NS_PER_S,
                                  .stall_ns = s->stall_s * NS_PER_S};
    TRY(web_new(&o, &g->web, reterr));
    branding_store(s, &g->network);
    TRY(monitor_new(g, &g->monitor, reterr));
    metrics_listen(g);
    if (g->jobs != NULL) {
        job_process_sweep();
    }
    if (g->jobs != NULL && !sandbox_available()) {
        log_warn("Landlock is unavailable, so a faulty job could read this gateway's keys; use "
                 "Linux 5.13 or later with `landlock` in lsm=, or set `desk: none`");
    }
    for (size_t i = 0; i < sizeof SIGNALS / sizeof *SIGNALS; i++) {
        g->signals[i] = loop_signal_new(g->loop, SIGNALS[i], on_signal, g);
    }
    loop_timer_start(g->loop, &g->sweep, CALLERS_SWEEP_NS, CALLERS_SWEEP_NS);
    loop_timer_start(g->loop, &g->refresh, NS_PER_S, NS_PER_S);
    log_info("listening on %s://%.*s:%u for the node %s/%s at %s",
             g->tls != NULL ? "https" : "http", (int)(strrchr(s->listen, ':') - s->listen),
             s->listen, web_port(g->web), s->institution, s->node, s->node_address);
    if (g->site != NULL && g->network.profile == NULL) {
        log_warn("the pages find no ledger: name a `profile` in the settings, or `pages: none`");
    }
    loop_run(g->loop);
    return err_ok();
}

void gateway_close(struct gateway *g)
{
    metrics_close(&g->metrics);
    monitor_free(g->monitor);
    web_free(g->web);
    public_queue_free(g->public_queue);
    issuer_close(&g->issuer);
    job_queue_free(g->jobs);
    failover_close(&g->failover);
    tokens_close(&g->tokens);
    settings_done(&g->reloaded);
    for (size_t i = 0; i < sizeof g->signals / sizeof *g->signals; i++) {
        loop_signal_free(g->signals[i]);
    }
    managers_done(g);
    invitations_done(g);
    rate_limit_done(&g->callers);
    site_free(g->site);
    node_trust_free(g->trust);
    network_done(&g->network);
    buf_done(&g->policy);
    buf_done(&g->public_profile);
    tls_ctx_free(g->tls);
    pool_free(g->pool);
    loop_free(g->loop);
}
