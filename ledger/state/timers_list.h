/* Queries on the contracts' timers, as of the last finished block. A "refused" timer is one that
 * was rejected or ended in a fault. Use this module only on the event loop. */
#ifndef LEDGER_STATE_TIMERS_LIST_H
#define LEDGER_STATE_TIMERS_LIST_H

#include "base/limits.h"
#include "ledger/ledger.h"
#include "rules/rules.h"

/* The number of refused timers that are kept. Reading it needs no disk access. */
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
    struct bytes contract; /* empty for all contracts */
    bool refused;          /* list only refused timers */
    struct bytes token;
    uint32_t limit;
};

struct ledger_timers {
    struct ledger_timer *list;
    size_t count;
    struct bytes token; /* empty on the last page; any page may be short */
    uint64_t waiting;   /* of the contract that was asked for, on all pages */
};

/* Lists the refused timers by contract and position, then the waiting ones in firing order. The
 * result is in the arena. Fails with NOT_FOUND for an unknown contract, with INVALID for a bad
 * token, or with LIMIT, CORRUPT or IO. */
err ledger_query_timers(const struct ledger *l, const struct ledger_timers_query *query,
                        struct arena *a, struct ledger_timers *ret,
                        struct errtext *reterr) ERR_MUST_USE;

#endif
