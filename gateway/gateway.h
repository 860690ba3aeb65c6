/* The parts of a gateway, and its life.
 *
 *      web (HTTP) > route (what is asked, by whom, within its limits) > call > uplink > node
 *      web        < answer (Connect, events)  < watch (a slow reader is a position) <
 *                   route > site (the pages), desk > work (the command, in a process) > node
 *
 * It decides nothing about rights: a call reaches the node with the session that it has, over a
 * connection without a certificate, or with the certificate of the token that it has. */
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
    struct pool *pool; /* looks the node's name up */
    struct tls_ctx *tls;
    struct web *web;
    struct site *site; /* NULL: no pages */
    struct network network;
    struct buf policy;         /* of the pages: a text */
    struct buf public_profile; /* empty: there is none */
    struct job_queue *jobs;    /* NULL: there is none */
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

/* Reads the files that the settings name; neither listens nor connects. gateway_close follows in
 * any case. The settings outlive it. */
err gateway_open(struct gateway *g, const struct settings *settings,
                 struct errtext *reterr) ERR_MUST_USE;

/* Serves until SIGTERM or SIGINT. IO, INVALID: it cannot listen. */
err gateway_run(struct gateway *g, struct errtext *reterr) ERR_MUST_USE;

void gateway_close(struct gateway *g);

#endif
