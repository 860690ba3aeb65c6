/* What a node writes to its security log (base/security_log.h). Loop thread only. */
#ifndef SERVER_ACCESS_SECURITY_EVENTS_H
#define SERVER_ACCESS_SECURITY_EVENTS_H

#include "base/security_log.h"
#include "net/grpc.h"
#include "proto/reason.h"

struct ledger_answer;
struct node;

/* Call it once a second. */
void security_events_second(struct node *n);

/* Logs a sign-in, a failed sign-in or a sign-out. `reason` is NONE except for a failure. */
void security_note_session(const struct grpc_call *call, enum security_event event,
                           struct bytes party, const uint8_t *key, enum reason reason);

/* Call it for every refused call. Only denials are logged. */
void security_note_refusal(const struct grpc_call *call, enum reason reason);

/* Call it for every request that a call has had recorded. Only changes of keys are logged. */
void security_note_request(const struct grpc_call *call, struct bytes party,
                           const struct ledger_answer *answer);

#endif
