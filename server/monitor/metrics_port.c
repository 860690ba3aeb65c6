#include "server/monitor/metrics_port.h"

#include "base/log.h"
#include "net/address.h"
#include "net/http.h"
#include "server/parts.h"
#include "server/service/health.h"

static void metrics_get(void *ctx, const struct http_request *request, struct http_answer *ret)
{
    ret->type = "text/plain; version=0.0.4; charset=utf-8";
    metrics_write(ctx, &ret->body);
}

/* A page for monitors is a row here; ctx is the node. */
static const struct http_path PATHS[] = {
    {"/metrics", metrics_get},
    {"/livez", health_live_get},
    {"/readyz", health_ready_get},
};

err metrics_port_open(struct node *n, struct errtext *reterr)
{
    const struct http_server_options options = {
        .loop = n->loop,
        .address = n->config.metrics,
        .paths = PATHS,
        .path_count = sizeof PATHS / sizeof *PATHS,
        .ctx = n,
    };
    struct address address;
    struct errtext why;
    if (n->config.metrics == NULL) {
        return err_ok();
    }
    err e = address_parse(n->config.metrics, &address, reterr);
    if (failed(e)) {
        return err_wrapf(reterr, e, "metrics");
    }
    if (failed(http_server_new(&options, &n->metrics_port, &why))) {
        log_warn("no metrics: %s; give this node an address of its own (`metrics:`) and start it "
                 "again",
                 why.text);
    }
    return err_ok();
}

void metrics_port_close(struct node *n)
{
    http_server_free(n->metrics_port);
    n->metrics_port = NULL;
}
