/* Sends a command's events in order, in as few requests as the ledger's limits allow.
 *
 *   action and JSON arguments > typed event > request > signed and submitted, or kept for --out
 *
 * Reasons of failures are in the session's `why`. */
#ifndef CLI_COMMON_SENDER_H
#define CLI_COMMON_SENDER_H

#include <jansson.h>

#include "cli/common/unsigned.h"
#include "clients/core/request.h"

enum { SENDER_EVENTS_MAX = 200 };

struct typed_event {
    struct event event; /* its arguments are in the arena */
    struct rules_bound bound;
    const struct rules_event_facts *facts;
};

/* Returns the request's event for one that law_type_event has accepted. It shares its memory. */
struct event event_from_typed(const struct law *law, const struct law_event *typed);

/* Fails with INVALID if the contract has no such event, or the arguments do not fit it. */
err typed_event_make(struct law *law, const char *action, const json_t *args, struct arena *a,
                     struct typed_event *ret) ERR_MUST_USE;

/* Returns why an event was not accepted. */
struct bytes outcome_reason(const struct event_outcome *o);

struct sender {
    struct law *law; /* may change after sender_flush */
    const char *signer;
    struct unsigned_requests *unsent; /* if set, requests go there and need no key */
    uint32_t events_max;              /* in one request */
    bool atomic;
    err (*filter)(void *ctx, struct body *body); /* may remove events; may be NULL */
    err (*on_reply)(void *ctx, const struct submit_reply *reply);
    void *ctx;
    size_t requests; /* sent or kept so far */

    /* Private, and zero at first. */
    struct signers keys;
    struct arena arena;
    struct event events[SENDER_EVENTS_MAX];
    struct request_fill fill;
};

/* Optional: finds a missing key before any work is done. */
err sender_load_key(struct sender *s) ERR_MUST_USE;

/* Takes the reference to `args`. Sends the earlier events first if this one does not fit. */
err sender_add(struct sender *s, const char *action, json_t *args) ERR_MUST_USE;

err sender_flush(struct sender *s) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void sender_done(struct sender *s);

#endif
