/* The holds that a contract keeps in its own table `legal_hold`, and the events that change holds.
 * Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_HOLD_EVENTS_H
#define APPS_COMMON_RETENTION_HOLD_EVENTS_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

struct hold_event {
    struct law *law;
    const char *signer; /* whose key the profile has */
    const char *action;
    json_t *arguments; /* each function below frees them */
};

struct event;

/* For a request of several events. Its arguments are in the arena. */
err hold_event_type(const struct hold_event *from, struct arena *a, struct event *ret) ERR_MUST_USE;

/* Submits it. `ret_position` may be NULL. CONFLICT, with the contract's reason: it was rejected. */
err hold_event_submit(struct hold_event event, uint64_t *ret_position) ERR_MUST_USE;

/* Whether it would be accepted. Nothing is recorded. */
err hold_event_try(struct hold_event event, bool *ret_accepted) ERR_MUST_USE;

/* Loads each contract in turn, until a call fails. Resets the session's arena. */
err hold_each_contract(struct session *s, void *ctx,
                       err (*on_contract)(void *ctx, struct law *law)) ERR_MUST_USE;

/* A new array of the parties of today's header whose keys the profile has. */
json_t *hold_header_signers(const struct law *law);

/* Appends the profile's parties that may place holds in the contract, in its header or not. */
err hold_find_placers(struct law *law, json_t *placers) ERR_MUST_USE;

/* Appends {who, by, since, shared, signer} for each readable row of `legal_hold` that the profile
 * can lift: `signer` placed it, or has taken over from the party that did. */
err hold_list_own(struct law *law, json_t *holds) ERR_MUST_USE;

/* `lift_hold` or `share_hold` for an item of that list, which must outlive the event. */
struct hold_event hold_event_for(struct law *law, const char *action, const json_t *hold);

#endif
