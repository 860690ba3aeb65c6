/* A paused contract's rows stay readable, but they may hold the very amounts for which it was
 * paused. So nothing that goes out to a bank or a customer is made from them. */
#ifndef APPS_COMMON_PAUSED_H
#define APPS_COMMON_PAUSED_H

#include "clients/core/session_ask.h"

/* DENIED with the reason PAUSED, as a node would refuse a request to it. TIMEOUT. */
err paused_check(struct session *s, const char *contract) ERR_MUST_USE;

#endif
