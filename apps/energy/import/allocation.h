/* Compares the grid operator's allocation with the contract's shares, by member and day. */
#ifndef APPS_ENERGY_IMPORT_ALLOCATION_H
#define APPS_ENERGY_IMPORT_ALLOCATION_H

#include <jansson.h>

#include "apps/energy/import/expected_shares.h"

struct allocation_member;

/* All zero before the first slot. */
struct allocation {
    struct allocation_member *members; /* owned; one per point of the plan; NULL: none compared */
    size_t member_count;
    size_t differing; /* members */
    int32_t day;
    struct expected_key key; /* of that day */
    size_t hidden_days;      /* not compared, since their key cannot be read */
    bool skipped; /* the files have an allocation, but the contract's key is not known here */
};

/* Adds a slot, in order of time. values: all its readings, including those settled earlier.
 * Fails like expected_key_read. */
err allocation_add(struct allocation *a, const struct slots *slot, const struct slot_value *values,
                   size_t count) ERR_MUST_USE;

/* Ends the comparison and adds its result to the plan's notices. */
void allocation_finish(struct allocation *a, struct plan *p);

/* A new object. Requires a->members. */
json_t *allocation_json(const struct allocation *a, const struct plan *p);

void allocation_done(struct allocation *a);

#endif
