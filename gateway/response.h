/* Writes responses in the protocol of the call: Connect or server-sent events. A response has a
 * reason code only if the node gave one or the request was never forwarded: for Submit, a reason
 * means that the request was not recorded. Loop thread only. */
#ifndef GATEWAY_RESPONSE_H
#define GATEWAY_RESPONSE_H

#include "gateway/call.h"
#include "proto/reason.h"

/* Writes one message of a stream; `id` is its event id, or "". Returns false if there is no room
 * for it now. If the message cannot be encoded, the call is ended. */
bool response_message(struct call *c, struct bytes message, const char *id);

/* Sends a keepalive on a quiet event stream. */
void response_keepalive(struct call *c);

/* All functions below end the call, and cancel its request to the node. */

void response_result(struct call *c, const struct grpc_result *result);

/* Refuses a request that was not forwarded. `http` overrides the reason's HTTP status unless it is
 * 0. */
void response_refuse(struct call *c, unsigned http, enum reason reason, const char *fmt, ...)
    ERR_PRINTF(4, 5);

/* Ends the call without a reason code. GRPC_OK ends a stream normally. */
void response_fail(struct call *c, enum grpc_status status, const char *text);

void response_page(struct call *c, struct bytes json);

/* Sends a job's result. */
void response_job(struct call *c, struct bytes json);

/* A file of the site, or 304. */
void response_file(struct call *c, const struct site_file *f);

/* The node's response to a GET of the checkpoint or a tile, with its HTTP status. */
void response_tree(struct call *c, const struct grpc_result *result, bool tile);

void response_preflight(struct call *c);

#endif
