/* Submits or tries one request and waits for the answer. Replies are in the given arena, and
 * reasons of failures in the session's `why`. For many requests in flight, see pipeline.h. */
#ifndef CLI_COMMON_SUBMISSION_H
#define CLI_COMMON_SUBMISSION_H

#include "clients/core/request.h"
#include "clients/core/session_ask.h"

/* With a random id and salt. The events stay the caller's. */
struct body submission_body(const struct session *s, struct bytes owner, struct event *events,
                            uint32_t count);

err submission_send(struct session *s, const struct body *body, const struct signers *signers,
                    struct arena *a, struct submit_reply **ret) ERR_MUST_USE;

/* Signed by the body's owner, and by the other signers that the event names, if it is given. The
 * reply is in the session's arena. */
err submission_try(struct session *s, const struct body *body,
                   const struct rules_event_facts *event, struct simulate_reply **ret) ERR_MUST_USE;

/* Whether the profile reads all that the party reads; having the party's key does not prove
 * that. */
err submission_reads_as(struct session *s, struct bytes contract, struct bytes party,
                        bool *ret) ERR_MUST_USE;

#endif
