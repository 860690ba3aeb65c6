#include "server/request/person_quota.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/require.h"
#include "ledger/state/contracts.h"
#include "server/parts.h"

#define DAY_NS (UINT64_C(86400) * NS_PER_S)

struct usage {
    uint64_t bytes, rejections; /* today */
    uint64_t undecided;         /* events in flight, each of which may yet be rejected */
    bool exempt;                /* found out today, on reaching a limit */
};

void person_quotas_init(struct person_quotas *q, uint64_t seed0, uint64_t seed1)
{
    *q = (struct person_quotas){0};
    map_init(&q->by_party, seed0, seed1);
}

void person_quotas_done(struct person_quotas *q)
{
    struct bytes party;
    void *usage = NULL;
    for (size_t at = 0; map_next(&q->by_party, &at, &party, &usage);) {
        free(usage);
    }
    map_done(&q->by_party);
}

static void begin_day(struct person_quotas *q, uint64_t day)
{
    struct bytes party;
    void *value = NULL;
    q->day = day;
    for (size_t at = 0; map_next(&q->by_party, &at, &party, &value);) {
        struct usage *usage = value;
        *usage = (struct usage){.undecided = usage->undecided};
        if (usage->undecided == 0) {
            free(map_remove(&q->by_party, party));
            at--;
        }
    }
}

static struct usage *usage_of(struct node *n, struct bytes party)
{
    struct person_quotas *q = &n->quotas;
    const uint64_t today = clock_wall_ns(&n->clock) / DAY_NS;
    if (today != q->day) {
        begin_day(q, today);
    }
    struct usage *usage = map_get(&q->by_party, party);
    if (usage == NULL) {
        usage = mem_new(1, sizeof *usage);
        (void)map_put(&q->by_party, party, usage);
    }
    return usage;
}

/* Any version counts, so that a predecessor can finish work and a successor can begin. */
static bool is_in_a_header(const struct ledger *l, struct bytes party)
{
    struct arena a;
    size_t count = 0;
    bool found = false;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    const struct ledger_contract *all = ledger_contracts(l, &a, &count);
    for (size_t i = 0; i < count && !found; i++) {
        const struct contract_names *holders = &ledger_contract_entry(l, &all[i])->holders;
        for (size_t k = 0; k < holders->count && !found; k++) {
            found = bytes_equal(holders->list[k], party);
        }
    }
    arena_done(&a);
    return found;
}

static struct refusal used_up(struct node *n, struct bytes party, uint64_t limit, const char *unit)
{
    const int size = (int)party.size;
    const char *name = (const char *)party.data;
    alarm_raise(n, ALARM_PERSON_QUOTA, n->id, "party '%.*s' has reached its daily quota of %llu %s",
                size, name, (unsigned long long)limit, unit);
    struct refusal no = refusal_of(REASON_RATE_LIMITED,
                                   "party '%.*s' has reached its daily quota of %llu %s; it begins "
                                   "again at 00:00 UTC, or ask your institution",
                                   size, name, (unsigned long long)limit, unit);
    no.retry = RETRY_NEVER; /* clients would otherwise retry until their deadline */
    return no;
}

bool person_quota_charge(struct node *n, struct inflight *r, struct refusal *ret)
{
    const uint64_t mib = n->config.person_quota_mib;
    const struct bytes party = inflight_party(r);
    require(r->quota_events == 0);
    if (mib == 0 || name_party_reserved(party) || config_is_service_party(&n->config, party)) {
        return true;
    }
    struct usage *usage = usage_of(n, party);
    const uint64_t rejections_max = mib * QUOTA_REJECTIONS_PER_MIB;
    const bool too_large = usage->bytes + r->envelope_size > mib << 20;
    if (!usage->exempt && (too_large || usage->rejections + usage->undecided >= rejections_max)) {
        usage->exempt = is_in_a_header(n->ledger, party);
        if (!usage->exempt) {
            *ret =
                too_large ? used_up(n, party, mib, "MiB")
                : usage->rejections >= rejections_max
                    ? used_up(n, party, rejections_max, "rejected events")
                    : refusal_of(REASON_RATE_LIMITED, "too many events of this party are waiting");
            return false;
        }
    }
    r->quota_events = (uint64_t)r->cost.events;
    usage->bytes += r->envelope_size;
    usage->undecided += r->quota_events;
    return true;
}

void person_quota_settle(struct node *n, struct inflight *r, const struct ledger_answer *answer)
{
    if (r->quota_events == 0) {
        return;
    }
    struct usage *usage = usage_of(n, inflight_party(r));
    require(usage->undecided >= r->quota_events);
    usage->undecided -= r->quota_events;
    r->quota_events = 0;
    for (size_t i = 0; answer != NULL && i < answer->outcome_count; i++) {
        usage->rejections += answer->outcomes[i].end != LEDGER_ACCEPTED;
    }
}
