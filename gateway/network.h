/* The ledger and its gateways, as a profile names them (clients/core/profile.h). Its certificate
 * and keys are never looked at. Read once; any thread. */
#ifndef GATEWAY_NETWORK_H
#define GATEWAY_NETWORK_H

#include "base/buf.h"
#include "gateway/settings.h"
#include "net/url.h"

enum { NETWORK_NODES_MAX = 16 };

struct network {
    struct json_t *profile; /* owned; NULL: the settings name none */
    struct json_t *shown;   /* owned: the nodes that have a gateway, ours first, for browsers */
    char origins[NETWORK_NODES_MAX]
                [URL_ORIGIN_SIZE]; /* of those gateways, as a browser writes them */
    size_t origin_count;
};

/* Fails with IO or INVALID. Call network_done also after a failure. */
err network_read(const struct settings *s, struct network *ret,
                 struct errtext *reterr) ERR_MUST_USE;

void network_done(struct network *n);

struct profile;

/* Makes a profile without credentials for the gateway's node, which points into both arguments.
 * Returns false if the settings name no profile, so that the ledger is unknown. */
bool network_node_profile(const struct settings *s, const struct network *n, struct profile *ret);

/* Appends the web UI's Content-Security-Policy, with a NUL. */
void network_put_policy(const struct network *n, const struct settings *s, struct buf *b);

/* The institutions that run the profile's nodes, with or without a gateway: a new JSON array. */
struct json_t *network_hosts(const struct network *n);

/* Appends the public part of the profile as JSON, with the members of `more`, which it frees. */
void network_put_public(const struct network *n, struct json_t *more, struct buf *b);

/* Reads a profile's JSON, which may begin with a byte order mark. Fails with IO or INVALID. */
err network_load(const char *path, struct json_t **ret, struct errtext *reterr) ERR_MUST_USE;

#endif
