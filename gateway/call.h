/* One HTTP request on its way to the node and back. It lives as long as its exchange. Loop thread
 * only. */
#ifndef GATEWAY_CALL_H
#define GATEWAY_CALL_H

#include "crypto/tilepath.h"
#include "gateway/gateway.h"
#include "proto/descriptor.h"

enum call_form {
    CALL_UNARY,  /* Connect: the bare message */
    CALL_FRAMES, /* Connect: each message behind a flag and its size */
    CALL_EVENTS, /* server-sent events */
};

struct call {
    LIST_ENTRY(call) link; /* in gateway->streams, if counted */
    struct gateway *gateway;
    struct web_exchange *exchange;
    const struct descriptor_method *method; /* NULL: none was found, or it is a page */
    const char *job_name;                   /* static; NULL unless the call is for a job */
    enum call_form form;
    bool json;
    char address[ADDRESS_TEXT_SIZE]; /* the caller's; the exchange forgets a proxy's header */
    const char *origin;              /* the origin that CORS allows, or NULL */
    const char *allow;               /* the HTTP methods that the path accepts */
    struct caller *caller;           /* once it is admitted; NULL: a token has no limits */
    struct upstream *upstream;
    const struct failover_node *via; /* NULL: the call is for this gateway's own node */
    struct token *token;             /* the bearer token, held during the call, or NULL */
    struct job_queue_task *task;
    char *session;        /* owned; NULL: none */
    char *party;          /* owned: who opens a session, or is checked as a manager */
    uint64_t deadline_ns; /* 0: none */
    struct upstream_call *upstream_call;
    struct watch *watch;   /* owned; of Ledger.Watch */
    struct json_t *status; /* owned; of GET /status, while the node is asked */
    struct loop_timer beat;
    struct public_task *public_task;
    struct rate_limit_session opening; /* the session that it opens */
    bool is_public;                    /* a public job, of which nothing is logged */
    bool compresses;                   /* its response holds no secret, and the client takes gzip */
    bool counted, responded, ended;
};

struct call *call_new(struct gateway *g, struct web_exchange *x);
void call_free(struct call *c);

/* Forwards the encoded request, and responds later. last_id is the Last-Event-ID header, or
 * empty. */
void call_start(struct call *c, struct bytes request, struct bytes last_id);

/* Probes the node with a call that needs no credentials, and reports whether it answers. */
void call_start_health(struct call *c);
bool call_reached_node(const struct grpc_result *result);

/* Fetches the checkpoint or a tile from the node, which decides whether the caller may read it. */
void call_start_tree(struct call *c, const struct tile_path *which);

/* Sends a request to the node and sets c->upstream_call. Fails with FULL, LIMIT or TIMEOUT, which
 * call_end_unsent reports to the client. */
err call_ask(struct call *c, struct grpc_client_request request, bool low_priority) ERR_MUST_USE;
void call_end_unsent(struct call *c, err e);

/* Ends the call, if it is still open, because the gateway is stopping. */
void call_end_draining(struct call *c);

#endif
