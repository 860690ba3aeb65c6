#include "ledger/state/timer_growth.h"

#include <string.h>

#include "ledger/state/state.h"

/* A contract may split one task into several, and each of those once more. */
enum { GENERATIONS_MIN = 2, SCHEDULED_MIN = 100 };

static bool doubles(const struct timer_lineage *lineage)
{
    return lineage->scheduled >= 2 * lineage->fired;
}

const struct timer_lineage *ledger_timers_multiplying(const struct ledger *l)
{
    for (size_t i = 0; i < TIMER_LINEAGES_MAX; i++) {
        const struct timer_lineage *lineage = &l->timer_growth.lineages[i];
        if (lineage->generations >= GENERATIONS_MIN && lineage->scheduled >= SCHEDULED_MIN) {
            return lineage;
        }
    }
    return NULL;
}

static struct timer_lineage *find(struct timer_growth *g, struct bytes contract, struct bytes event)
{
    for (size_t i = 0; i < TIMER_LINEAGES_MAX; i++) {
        struct timer_lineage *lineage = &g->lineages[i];
        if (bytes_equal(bytes_text(lineage->contract), contract) &&
            bytes_equal(bytes_text(lineage->event), event)) {
            return lineage;
        }
    }
    return NULL;
}

/* Takes the place of the lineage that has scheduled least. */
static struct timer_lineage *begin(struct timer_growth *g, const struct timer *timer)
{
    struct timer_lineage *least = &g->lineages[0];
    for (size_t i = 1; i < TIMER_LINEAGES_MAX; i++) {
        least = g->lineages[i].scheduled < least->scheduled ? &g->lineages[i] : least;
    }
    *least = (struct timer_lineage){.fired = 0};
    memcpy(least->contract, timer->contract.data, timer->contract.size);
    memcpy(least->event, timer->event.data, timer->event.size);
    return least;
}

void timer_growth_record(struct timer_growth *g, const struct timer *timer,
                         const struct rules_out *out, uint64_t position)
{
    uint64_t offspring = 0;
    for (size_t i = 0; i < out->schedule_count; i++) {
        offspring += bytes_equal(out->schedules[i].event, timer->event);
    }
    struct timer_lineage *lineage = find(g, timer->contract, timer->event);
    if (lineage == NULL && offspring < 2) {
        return;
    }
    lineage = lineage == NULL ? begin(g, timer) : lineage;
    lineage->fired++;
    lineage->scheduled += offspring;
    if (timer->position >= lineage->generation_position) {
        lineage->generations++;
        lineage->generation_position = position;
    }
    if (!doubles(lineage)) {
        *lineage = (struct timer_lineage){.fired = 0};
    }
}

void timer_growth_forget(struct timer_growth *g, struct bytes contract)
{
    for (size_t i = 0; i < TIMER_LINEAGES_MAX; i++) {
        if (bytes_equal(bytes_text(g->lineages[i].contract), contract)) {
            g->lineages[i] = (struct timer_lineage){.fired = 0};
        }
    }
}
