/* The last day for Operator.Status: records by the hour, counted in the ledger itself, so that a
 * node also knows the hours in which it was away. Loop thread only. */
#ifndef SERVER_SERVICE_HOURLY_COUNTS_H
#define SERVER_SERVICE_HOURLY_COUNTS_H

#include <stdint.h>

struct arena;
struct ledger;
struct status_reply;

enum { HOURS_TOLD = 24 };

/* Where hours begin among the records; each is searched for once. All zero: none is known. */
struct hours {
    struct hour_start {
        uint64_t from_ns, position;
    } known[HOURS_TOLD];
};

/* Gives a status that is made its hours, in the arena; none if a record cannot be read. */
void hours_tell(struct hours *h, const struct ledger *l, struct arena *a, struct status_reply *r);

#endif
