/* GET /status: the gateway's release and whether it reaches its node. The institution's staff also
 * get the state of its credentials, its directory's backup and the mail service. These are facts
 * only; `concordat status` evaluates them. Loop thread only. */
#ifndef GATEWAY_STATUS_H
#define GATEWAY_STATUS_H

#include "gateway/call.h"

/* Ends the call, once the node has answered or failed to. */
void gateway_status_start(struct call *c);

#endif
