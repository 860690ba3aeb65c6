/* A pool of channels to the node for one client certificate, or for none, opened on demand. Calls
 * per channel are limited so that cancelling all of them does not trigger the node's flood
 * protection. Streams use separate channels to avoid head-of-line blocking. Loop thread only. */
#ifndef GATEWAY_UPSTREAM_H
#define GATEWAY_UPSTREAM_H

#include "net/grpc_client.h"

struct upstream;
struct upstream_call;

/* Takes a reference to options->tls. The strings in `options` must outlive the pool. `name` is for
 * the log, and is copied. */
struct upstream *upstream_new(const struct grpc_channel_options *options, const char *name,
                              size_t channels_max);

/* All calls must have ended or been cancelled. Accepts NULL. */
void upstream_free(struct upstream *u);

/* As grpc_client_call. A `low_priority` call leaves the last slots of a channel to others. Fails
 * with FULL if no slot is free, or with LIMIT if the message is too large. */
err upstream_call(struct upstream *u, const struct grpc_client_request *request, bool low_priority,
                  struct upstream_call **ret_call) ERR_MUST_USE;

/* Cancels a call before its on_end; no callback follows. Accepts NULL. */
void upstream_cancel(struct upstream_call *call);

/* Takes a reference, for new channels. */
void upstream_set_tls(struct upstream *u, struct tls_ctx *tls);

/* Whether a channel has failed since the last call. */
bool upstream_take_loss(struct upstream *u);

/* Whether a channel in use has failed, and none has connected since. */
bool upstream_is_away(const struct upstream *u);

/* Returns how often a channel for streams was lost. While this stays the same, the node has not
 * restarted. */
uint64_t upstream_losses(const struct upstream *u);

#endif
