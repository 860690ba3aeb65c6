/* Guards against silently filtered results. With read access control on, a node gives another
 * institution's officer only a client's view, and lists and watches may not indicate this
 * (docs/reference/permissions.md). Such a node's status is therefore checked before the call and
 * again after its data, since the setting can change in between. Data is delivered only once the
 * node confirms that access control is off. Runs on the channel's thread. */
#ifndef CLIENTS_CORE_HOME_NODE_H
#define CLIENTS_CORE_HOME_NODE_H

#include "net/grpc_client.h"

struct home {
    char institution[NAME_BYTES_MAX + 1]; /* of the officer; empty: every node will do */
    bool needed;                          /* a node was left, and none has served since */
};

/* Whether calls of this method are guarded. */
bool home_guards(const struct home *home, const char *path);

/* As grpc_client_call; a call that finds closed books away from home ends with UNAVAILABLE. All
 * that the arguments point to stays until on_end. Of a unary call, *ret_call is kept the one to
 * cancel. */
err home_call(struct home *home, struct grpc_channel *channel,
              const struct grpc_client_request *request, struct grpc_client_call **ret_call,
              struct errtext *reterr) ERR_MUST_USE;

/* Why an attempt has failed, with the remedy if only a node at home can help. */
void home_explain(const struct home *home, const char *path, const char *why, char *ret,
                  size_t size);

#endif
