/* What `concordat status` and a gateway agree on for GET /status (docs/reference/http-api.md). */
#ifndef CLIENTS_CORE_GATEWAY_STATUS_H
#define CLIENTS_CORE_GATEWAY_STATUS_H

#define GATEWAY_STATUS_PATH "/status"
#define GATEWAY_STATUS_PURPOSE "concordat/gateway-status/v1" /* crypto/cert_proof.h */

enum {
    GATEWAY_STATUS_NODE_MS = 1000, /* for which a gateway awaits its node */
    GATEWAY_STATUS_TIMEOUT_S = 2,  /* for which the command awaits all gateways */
};

#endif
