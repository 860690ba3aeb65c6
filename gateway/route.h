/* Routes an HTTP request: finds its method or path, its encoding and its caller, and applies the
 * rate limits. Loop thread only. */
#ifndef GATEWAY_ROUTE_H
#define GATEWAY_ROUTE_H

#include "gateway/http/web.h"

/* Their ctx is the struct gateway. */
extern const struct web_events route_events;

#endif
