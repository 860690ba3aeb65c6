/* The gateway's components, and their startup and shutdown.
 *
 *      web (HTTP) > route (path, caller, rate limit) > call > upstream > node
 *      web        < response (Connect, events) < watch (backpressure) <
 *                   route > site (the web UI), or job_queue > jobs/process (a command) > node
 *
 * The node enforces access control. A call reaches it either with the caller's session, over a
 * connection without a certificate, or with the certificate of the caller's bearer token. */
#ifndef GATEWAY_GATEWAY_H
#define GATEWAY_GATEWAY_H

#include <sys/queue.h>

#include "base/security_log.h"
#include "crypto/sha256.h"
#include "gateway/failover.h"
#include "gateway/http/web.h"
#include "gateway/issuer.h"
#include "gateway/metrics.h"
#include "gateway/network.h"
#include "gateway/node_trust.h"
#include "gateway/rate_limit.h"
#include "gateway/settings.h"
#include "gateway/site.h"
#include "gateway/tokens.h"

struct gateway {
    const struct settings *settings;
    struct loop *loop;
    struct pool *pool; /* resolves the node's host name */
    struct tls_ctx *tls;
    struct web *web;
    struct site *site; /* NULL without a web UI */
    struct network network;
    struct buf policy;         /* the web UI's Content-Security-Policy */
    struct buf public_profile; /* empty: there is none */
    struct job_queue *jobs;    /* NULL without a job runner */
    struct failover failover;
    struct node_trust *trust;
    struct tokens tokens;
    struct settings reloaded; /* by SIGHUP, for the tokens alone */
    struct rate_limit callers;
    struct security_log security_log;
    struct map managers; /* party > owned uint64_t: when its check expires */
    struct map inviters; /* party > owned uint64_t; see invitations.c */
    LIST_HEAD(, call) streams;
    size_t stream_count;
    struct issuer issuer;
    struct public_queue *public_queue; /* NULL: there are no public jobs */
    size_t ahead_bytes;                /* of all watches */
    struct monitor *monitor;           /* NULL until it runs */
    struct metrics metrics;
    struct loop_timer sweep, refresh;
    struct loop_signal *signals[3];
    bool draining;
};

/* Reads the files that the settings name, but neither listens nor connects. The settings must
 * outlive the gateway. Call gateway_close also after a failure. */
err gateway_open(struct gateway *g, const struct settings *settings,
                 struct errtext *reterr) ERR_MUST_USE;

/* Serves until SIGTERM or SIGINT. Fails with IO or INVALID if it cannot listen. */
err gateway_run(struct gateway *g, struct errtext *reterr) ERR_MUST_USE;

void gateway_close(struct gateway *g);

#endif
