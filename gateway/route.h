/* From a request of HTTP to a call: what is asked, in which form, by whom, and whether that is
 * within the limits. Loop only. */
#ifndef GATEWAY_ROUTE_H
#define GATEWAY_ROUTE_H

#include "gateway/http/web.h"

/* Their ctx is the struct gateway. */
extern const struct web_events route_events;

#endif
