/* Who may upload files to jobs: the parties in the setting `managers`, and parties of this
 * institution that a deployed contract names as signers.
 *
 * The size limit of a request is chosen from its head, before the node can be asked. So a signer
 * first calls GET /manager/CONTRACT, and the gateway caches the result. Loop thread only. */
#ifndef GATEWAY_MANAGERS_H
#define GATEWAY_MANAGERS_H

#include "gateway/call.h"

void managers_init(struct gateway *g);

/* Accepts an all-zero gateway. */
void managers_done(struct gateway *g);

bool managers_include(const struct gateway *g, const char *party);

/* Asks the node about the party of the call's session, and responds {"manager": BOOL}. */
void managers_check(struct call *c, struct bytes contract);

#endif
