/* Records per hour over the last day, for Operator.Status. They are counted from the ledger, so
 * they include hours in which this node was down. Loop thread only. */
#ifndef SERVER_SERVICE_HOURLY_COUNTS_H
#define SERVER_SERVICE_HOURLY_COUNTS_H

#include <stdint.h>

struct arena;
struct ledger;
struct status_reply;

enum { HOURS_REPORTED = 24 };

/* A cache of the record position at which each hour begins. An all-zero struct is empty. */
struct hours {
    struct hour_start {
        uint64_t from_ns, position;
    } known[HOURS_REPORTED];
};

/* Adds the counts to a status reply, in the arena. Adds none if a record cannot be read. */
void hourly_counts_report(struct hours *h, const struct ledger *l, struct arena *a,
                          struct status_reply *r);

#endif
