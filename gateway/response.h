/* Writes responses in the protocol of the call: Connect or server-sent events. A response has a
 * reason code only if the node gave one or the request was never forwarded: for Submit, a reason
 * means that the request was not recorded. Loop thread only. */
#ifndef GATEWAY_RESPONSE_H
#define GATEWAY_RESPONSE_H

#include "gateway/call.h"
#include "proto/reason.h"

/* One message of a stream; id: of its event, or "". False: there is no room for it now. If it
 * cannot be written at all, the call has ended. */
bool response_message(struct call *c, struct bytes message, const char *id);

/* Shows that a quiet stream of events is alive. */
void response_beat(struct call *c);

/* All of the following end the call, and give up what it still asks of the node. */

void response_result(struct call *c, const struct grpc_result *result);

/* Of what was not passed on. http: 0, or another status than the reason's. */
void response_refuse(struct call *c, unsigned http, enum reason reason, const char *fmt, ...)
    ERR_PRINTF(4, 5);

/* Without a reason; GRPC_OK ends a stream well. */
void response_fail(struct call *c, enum grpc_status status, const char *text);

void response_page(struct call *c, struct bytes json);

/* What a job of the desk has made. */
void response_work(struct call *c, struct bytes json);

/* A file of the site, or 304. */
void response_file(struct call *c, const struct site_file *f);

/* The node's response to a GET of the checkpoint or a tile, with its HTTP status. */
void response_tree(struct call *c, const struct grpc_result *result, bool tile);

void response_preflight(struct call *c);

#endif
