/* Plans a contract's next retention floors, and agrees to them. Reasons of failures are in the
 * session's `why`. */
#ifndef APPS_COMMON_RETENTION_FLOORS_H
#define APPS_COMMON_RETENTION_FLOORS_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

enum { FLOOR_KINDS_MAX = 16, FLOOR_KIND_SIZE = 128 };

/* Days are the first that is retained, or NO_DAY. */
struct floor {
    char kind[FLOOR_KIND_SIZE];
    int32_t present;
    int32_t proposed; /* never before `present`; equal to it if the floor is not to rise */
};

/* In the order of the contract's kinds, in which they must be raised. */
struct floors {
    struct floor at[FLOOR_KINDS_MAX];
    size_t count;
};

/* Reads the present floors, and proposes no change. */
err floors_read(const struct law *law, struct floors *ret) ERR_MUST_USE;

/* Proposes `limit` if the contract allows it, or else the latest 1 January before it that it does
 * allow. */
void floors_propose(const struct law *law, int32_t limit, uint64_t now_ns, struct floors *floors);

/* NULL if there is no such kind. */
const struct floor *floors_find(const struct floors *floors, const char *kind);

/* The parties that decide on a floor, each once, as a new array. */
json_t *floors_deciders(const struct law *law);

/* The same for a version that need not be deployed. */
json_t *floors_deciders_in(const struct rules_program *program);

struct floor_request {
    struct law *law;
    bool dry_run;
    bool must_not_rise; /* agree only as long as somebody else has not */
};

/* Agrees to the proposed floor for each of the profile's deciders. Appends the others who have not
 * agreed, and updates `present`, in a dry run to what it would be.
 * CONFLICT: the contract rejects the floor. */
err floors_agree(const struct floor_request *request, struct floor *floor,
                 json_t *missing) ERR_MUST_USE;

#endif
