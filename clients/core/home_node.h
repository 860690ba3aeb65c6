/* Guards against silently filtered results. With read access control on, a node gives another
 * institution's officer only a client's view, and lists and watches may not indicate this
 * (docs/reference/permissions.md). Such a node's status is therefore checked before the call and
 * again after its data, since the setting can change in between. Data is delivered only once the
 * node confirms that access control is off. Runs on the channel's thread. */
#ifndef CLIENTS_CORE_HOME_NODE_H
#define CLIENTS_CORE_HOME_NODE_H

#include "net/grpc_client.h"

struct home {
    char institution[NAME_BYTES_MAX + 1]; /* the officer's institution; empty: no call is guarded */
    bool needed;                          /* a node was rejected, and none has answered since */
};

/* Whether calls of this method are guarded. */
bool home_guards(const struct home *home, const char *path);

/* As grpc_client_call, but a guarded call ends with UNAVAILABLE if another institution's node has
 * access control on. The arguments must stay valid until on_end. For a unary call, *ret_call always
 * names the call to cancel. */
err home_call(struct home *home, struct grpc_channel *channel,
              const struct grpc_client_request *request, struct grpc_client_call **ret_call,
              struct errtext *reterr) ERR_MUST_USE;

/* Writes why an attempt failed, with the remedy if only a node of the officer's institution can
 * help. */
void home_explain(const struct home *home, const char *path, const char *why, char *ret,
                  size_t size);

#endif
