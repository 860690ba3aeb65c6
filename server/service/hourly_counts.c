#include "server/service/hourly_counts.h"

#include "base/arena.h"
#include "base/clock.h"
#include "base/require.h"
#include "ledger/state/tree.h"
#include "proto/service.h"

#define HOUR_NS (UINT64_C(3600) * NS_PER_S)

static err start_of(struct hours *h, const struct ledger *l, uint64_t from_ns, uint64_t *ret,
                    struct errtext *reterr)
{
    struct hour_start *known = &h->known[from_ns / HOUR_NS % HOURS_REPORTED];
    /* A node that lags, or fixes its state, has still to get records of earlier hours. */
    const bool final = from_ns <= ledger_head(l).time_ns;
    if (final && known->from_ns == from_ns) {
        *ret = known->position;
        return err_ok();
    }
    TRY(ledger_size_before(l, from_ns, ret, reterr));
    if (final) {
        *known = (struct hour_start){from_ns, *ret};
    }
    return err_ok();
}

void hourly_counts_report(struct hours *h, const struct ledger *l, struct arena *a,
                          struct status_reply *r)
{
    require(h != NULL);
    require(r != NULL);
    const uint64_t now = (r->clock_ns > r->at.time_ns ? r->clock_ns : r->at.time_ns) / HOUR_NS;
    const uint64_t first = now < HOURS_REPORTED ? 0 : now + 1 - HOURS_REPORTED;
    struct hour_status *hours = arena_new(a, HOURS_REPORTED, sizeof *hours);
    struct errtext why;
    uint64_t end = r->at.size;
    for (size_t i = HOURS_REPORTED; i-- > 0;) {
        const uint64_t from_ns = (first + i) * HOUR_NS;
        uint64_t start = 0;
        if (failed(start_of(h, l, from_ns, &start, &why))) {
            return; /* the rest of the status is wanted all the more */
        }
        hours[i] = (struct hour_status){from_ns, end - start};
        end = start;
    }
    r->hours = hours;
    r->hour_count = HOURS_REPORTED;
}
