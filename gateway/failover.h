/* With `job_failover`, the paths under /via/NODE/ reach another node of the profile while this
 * gateway's own is down. A browser opens a session there, and its jobs still run here, so their
 * files stay in this institution. That node then says who the caller is.
 *
 * A sibling is a node of this institution that has no gateway, as a host's second voter. Each node
 * keeps its own access log, so the same paths always let a person read a sibling's. Loop thread
 * only. */
#ifndef GATEWAY_FAILOVER_H
#define GATEWAY_FAILOVER_H

#include "gateway/network.h"
#include "gateway/upstream.h"

#define FAILOVER_PREFIX "/via/"

struct failover_node {
    const char *name, *institution, *address; /* in the network's profile */
    struct upstream *upstream;                /* without a client certificate */
    bool is_sibling;
};

struct failover {
    struct failover_node nodes[NETWORK_NODES_MAX];
    size_t count;
    bool takes_jobs; /* else it has only siblings */
};

/* `cas` is a JSON array of the CA files' paths. The address and TLS context in `options` are filled
 * in for each node. Fails with IO or INVALID. Call failover_close also after a failure. */
err failover_open(struct failover *f, const struct settings *s, const struct network *n,
                  const struct json_t *cas, struct grpc_channel_options options,
                  struct errtext *reterr) ERR_MUST_USE;

void failover_close(struct failover *f);

/* Removes /via/NODE from the start of a request's target, and returns that node. Returns NULL, and
 * leaves the target alone, if it names none. */
const struct failover_node *failover_take(const struct failover *f, struct bytes *target);

/* Whether the node may be called now. `method` is a gRPC path, or "" for any other request. */
bool failover_admits(const struct failover *f, const struct failover_node *node, const char *method,
                     bool own_is_away);

/* The nodes for jobs and their institutions, for /profile.json; NULL if there are none. */
struct json_t *failover_names(const struct failover *f);

/* The siblings' names, likewise. */
struct json_t *failover_siblings(const struct failover *f);

#endif
