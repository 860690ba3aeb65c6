/* The CAs that the gateway accepts for its node: those of the `authority` file, and those that the
 * node proves from the genesis (clients/core/trust_refresh.h). Asking for the proof needs a profile
 * and a token's client certificate. Loop thread only. */
#ifndef GATEWAY_NODE_TRUST_H
#define GATEWAY_NODE_TRUST_H

#include "gateway/network.h"
#include "net/loop.h"
#include "net/tls.h"

struct node_trust;

/* The arguments must outlive it. */
struct node_trust *node_trust_new(struct loop *loop, const struct settings *s,
                                  const struct network *n);
/* Accepts NULL. */
void node_trust_free(struct node_trust *t);

/* Reads the `authority` file. The options are valid until the next call or event. Fails with IO or
 * NOT_FOUND. */
err node_trust_options(struct node_trust *t, struct tls_options *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* After a handshake failed on an unknown issuer, asks the node in the background to prove its CAs,
 * with this token's certificate. Returns whether an attempt has started. */
bool node_trust_learn(struct node_trust *t, const struct settings_token *token);

/* Whether the CAs have changed since the last call. */
bool node_trust_take_change(struct node_trust *t);

#endif
