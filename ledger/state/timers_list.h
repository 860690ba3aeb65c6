/* The timers of contracts as the last finished block left them, for those who ask. Loop only. */
#ifndef LEDGER_STATE_TIMERS_LIST_H
#define LEDGER_STATE_TIMERS_LIST_H

#include "base/limits.h"
#include "ledger/ledger.h"
#include "rules/rules.h"

/* How many refused timers are kept. Costs nothing. */
struct ledger_timers_refused {
    uint64_t count, contracts;
    char contract[NAME_BYTES_MAX + 1]; /* the first of these by name */
};
const struct ledger_timers_refused *ledger_timers_refused(const struct ledger *l);

struct ledger_timer {
    struct bytes contract, event;
    struct bytes args_json; /* empty: the version of its legal date takes no such arguments */
    struct rules_time at;
    int32_t legal;
    uint64_t scheduled; /* position of the record that scheduled it */
    bool refused;
    struct ledger_outcome outcome; /* of the refusal */
};

struct ledger_timers_query {
    struct bytes contract; /* empty: of all */
    bool refused;          /* only those */
    struct bytes token;
    uint32_t limit;
};

struct ledger_timers {
    struct ledger_timer *list;
    size_t count;
    struct bytes token; /* empty: that was all. A page that is not the last may be short */
    uint64_t waiting;   /* of the contract that was asked for, on all pages */
};

/* Refused ones by contract and position, then those that wait, in the order in which they fire. In
 * the arena. NOT_FOUND: no such contract; INVALID: the token; LIMIT, CORRUPT, IO. */
err ledger_query_timers(const struct ledger *l, const struct ledger_timers_query *query,
                        struct arena *a, struct ledger_timers *ret,
                        struct errtext *reterr) ERR_MUST_USE;

#endif
