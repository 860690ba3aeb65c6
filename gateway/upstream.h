/* A pool of channels to the node for one client certificate, or for none, opened on demand. Calls
 * per channel are limited so that cancelling all of them does not trigger the node's flood
 * protection. Streams use separate channels to avoid head-of-line blocking. Loop thread only. */
#ifndef GATEWAY_UPSTREAM_H
#define GATEWAY_UPSTREAM_H

#include "net/grpc_client.h"

struct upstream;
struct upstream_call;

/* Takes a reference of options->tls; the texts outlive the uplink. name: for the log, copied. */
struct upstream *upstream_new(const struct grpc_channel_options *options, const char *name,
                              size_t channels_max);

/* After all its calls have ended or were given up. Accepts NULL. */
void upstream_free(struct upstream *u);

/* As grpc_client_call. patient: it leaves the last places to others. FULL: there is no place at
 * present; LIMIT: the message is too large. */
err upstream_call(struct upstream *u, const struct grpc_client_request *request, bool patient,
                  struct upstream_call **ret_call) ERR_MUST_USE;

/* Before its on_end; no callback follows. Accepts NULL. */
void upstream_give_up(struct upstream_call *call);

/* Takes a reference, for new channels. */
void upstream_set_tls(struct upstream *u, struct tls_ctx *tls);

/* Whether a channel has failed since the last call. */
bool upstream_take_loss(struct upstream *u);

/* Whether a channel in use has failed, and none has connected since. */
bool upstream_is_away(const struct upstream *u);

/* How often a channel for streams was lost: while this stays the same, so does the node. */
uint64_t upstream_losses(const struct upstream *u);

#endif
