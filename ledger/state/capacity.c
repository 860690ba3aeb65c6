#include "ledger/state/capacity.h"

#include <stdio.h>

#include "ledger/state/revoked.h"
#include "ledger/state/state.h"
#include "ledger/state/timers.h"

#define RAISE "raise the feature level to 3 (`concordat upgrade status`)"
#define NEW_LEDGER "plan another ledger"

uint32_t capacity_timers(const struct ledger *l, uint64_t height)
{
    return level_at_least(l, height, LEVEL_3) ? LEVEL_3_TIMERS_MAX : TIMERS_WAITING_MAX;
}

void ledger_caches_trim(struct ledger *l)
{
    if (l->apply.phase == APPLY_IDLE) {
        parties_trim(&l->parties);
        contracts_trim(&l->contracts);
    }
}

static void keep_fullest(struct ledger_capacity *c, struct bytes holder, uint64_t used)
{
    if (used > c->used) {
        c->used = used;
        (void)snprintf(c->holder, sizeof(c->holder), "%.*s", (int)holder.size,
                       (const char *)holder.data);
    }
}

static struct ledger_capacity capacity(const char *name, uint64_t used, uint64_t limit,
                                       const char *remedy)
{
    return (struct ledger_capacity){.name = name, .remedy = remedy, .used = used, .limit = limit};
}

void ledger_capacities(const struct ledger *l, struct ledger_capacity ret[CAPACITY_KINDS])
{
    const bool raised = ledger_level(l) >= LEVEL_3;
    struct ledger_capacity *parties = &ret[CAPACITY_PARTIES];
    struct ledger_capacity *timers = &ret[CAPACITY_TIMERS];
    *parties = capacity("parties", 0, 0, raised ? NEW_LEDGER : RAISE);
    *timers = capacity("timers", 0, capacity_timers(l, next_height(l)),
                       raised ? "divide the work among several contracts" : RAISE);
    ret[CAPACITY_CONTRACTS] =
        capacity("contract_versions", l->contracts.count,
                 raised ? LEVEL_3_CONTRACTS_MAX : CONTRACTS_MAX, raised ? NEW_LEDGER : RAISE);
    ret[CAPACITY_GRANTS] = capacity("grants", l->grants.count, raised ? 0 : GRANTS_MAX, RAISE);
    ret[CAPACITY_CERTIFICATES] = capacity("revoked_certificates", l->revoked_most, REVOKED_MAX,
                                          "rotate the CA instead of revoking certificates");
    ret[CAPACITY_MEASURES] = capacity("measures", l->genesis->measure_count + l->measures.count,
                                      MEASURES_MAX, "reuse the existing measures");
    ret[CAPACITY_NODES] = capacity("node_ids", l->nodes.count, NODES_EVER_MAX,
                                   "prefer `concordat node update` to replacing nodes");
    ret[CAPACITY_INSTITUTIONS] =
        capacity("institutions_ever", l->institutions.count, INSTITUTIONS_EVER_MAX, NEW_LEDGER);

    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    for (size_t i = 0; i < count; i++) {
        keep_fullest(parties, all[i].name, parties_count(&l->parties, all[i].name).parties);
    }
    parties->limit = parties_share(&l->parties, bytes_text(parties->holder),
                                   raised ? LEVEL_3_PARTIES_MAX : PARTIES_MAX);
    timers->used = timers_most_waiting(l->kv, timers->holder);
}
