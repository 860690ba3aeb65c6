/* What a gateway writes to its security log (base/security_log.h). Unlike its node, it knows the
 * caller's address. Nothing is written for a public job. */
#ifndef GATEWAY_SECURITY_EVENTS_H
#define GATEWAY_SECURITY_EVENTS_H

#include "base/security_log.h"
#include "gateway/call.h"

/* Call it once a second. */
void security_renew_limits(struct security_log *log);

/* `about` may be empty. */
void security_note(const struct call *c, enum security_event event, struct bytes about);

/* Call it for every error, with the name of its reason. Only denials are logged. */
void security_note_error(const struct call *c, struct bytes reason);

#endif
