/* The limits that a ledger fills over time, and how full it is. Use this module only on the event
 * loop. */
#ifndef LEDGER_STATE_CAPACITY_H
#define LEDGER_STATE_CAPACITY_H

#include "base/limits.h"
#include "ledger/ledger.h"

/* From level 3 on; those of earlier levels are in base/limits.h. */
enum {
    LEVEL_3_PARTIES_MAX = 1 << 24,    /* 3 GB of state; one institution gets half */
    LEVEL_3_OFFICERS_RESERVED = 4096, /* per institution, even if its share is used up */
    LEVEL_3_TIMERS_MAX = 4000000,     /* waiting, per contract; as many failed ones are kept */
    LEVEL_3_CONTRACTS_MAX = 16384,    /* versions; each takes up to three memory mappings */
};

enum capacity_kind {
    CAPACITY_PARTIES,
    CAPACITY_TIMERS,
    CAPACITY_CONTRACTS,
    CAPACITY_GRANTS,
    CAPACITY_CERTIFICATES,
    CAPACITY_MEASURES,
    CAPACITY_NODES,
    CAPACITY_INSTITUTIONS,
    CAPACITY_KINDS,
};

struct ledger_capacity {
    const char *name;                /* label of the metrics; static */
    const char *remedy;              /* static */
    char holder[NAME_BYTES_MAX + 1]; /* the fullest institution or contract; "": the ledger */
    uint64_t used, limit;            /* the limit is 0 if this level has none */
};

void ledger_capacities(const struct ledger *l, struct ledger_capacity ret[CAPACITY_KINDS]);

static inline bool capacity_low(const struct ledger_capacity *c)
{
    return c->limit > 0 && c->used * 100 >= c->limit * 80;
}

/* Returns the limit on waiting timers per contract in the block of that height. */
uint32_t capacity_timers(const struct ledger *l, uint64_t height);

/* Empties caches that have outgrown their bound, which ends all views of parties. Every finished
 * block does it; a node also calls it periodically, because reads fill them too. */
void ledger_caches_trim(struct ledger *l);

#endif
