/* Tries and sends the requests of a plan, one for each period. */
#ifndef APPS_CARE_HOURS_REQUESTS_H
#define APPS_CARE_HOURS_REQUESTS_H

#include "apps/care/hours/plan.h"

struct hours_requests {
    struct cases *cases;
    struct hours_plan *plan;
    struct findings *findings;
    int32_t received, handed_over; /* for days that state none; NO_DAY: the default */
    const char *reason;            /* of corrections */
    bool allows_after_death;
};

/* Notes each period's decision by dry runs, and moves on from claim numbers that are taken. What
 * the contract refuses goes to the findings, and those periods are not sent. */
err hours_requests_try(struct hours_requests *r) ERR_MUST_USE;

/* Writes the file of --out. */
err hours_requests_write(struct hours_requests *r) ERR_MUST_USE;

/* Signs and submits them, and replaces the predicted decisions by the recorded ones. */
err hours_requests_send(struct hours_requests *r) ERR_MUST_USE;

/* The id of the claim that the period makes or has, in the arena; NULL for none. */
const char *period_claim_id(const struct period *p, struct arena *a);

#endif
