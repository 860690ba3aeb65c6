/* Records per hour over the last day, for Operator.Status. They are counted from the ledger, so
 * they include hours in which this node was down. Loop thread only. */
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
