/* Compares price files with the ledger, and plans the events that make them agree.
 *
 *   schedule_changes.c   set_schedule, for each month that differs
 *   pair_changes.c       set_pair_price and set_time_price
 *
 * Each event is evaluated locally first, so an error in any file means that nothing is sent. */
#ifndef APPS_ENERGY_IMPORT_PRICE_CHANGES_H
#define APPS_ENERGY_IMPORT_PRICE_CHANGES_H

#include "apps/energy/import/member_trial.h"
#include "apps/energy/meter/points.h"
#include "apps/energy/prices/price_files.h"

#define SCHEDULE_EVENT "set_schedule"

/* Days whose amounts may change, so that they are settled and billed again. */
struct repriced {
    int32_t first, last;
    const struct repriced *next;
};

struct price_changes {
    struct member_trial *trial; /* its import gets the events and the findings */
    const char *reason;         /* NULL: past days must not change */
    int32_t today;
    int32_t earliest; /* the first month that can have these prices */

    /* Arrays that the caller owns; see docs/reference/price-files.md. */
    json_t *schedules, *pairs;
    const struct repriced *repriced;
};

/* DENIED, TIMEOUT. */
err schedule_changes_plan(struct price_changes *c, const struct schedules *stated) ERR_MUST_USE;

/* `numbers` may be empty. DENIED, TIMEOUT. */
err pair_changes_plan(struct price_changes *c, const struct pair_rows *stated,
                      const struct points_list *numbers) ERR_MUST_USE;

static inline void price_changes_reprice(struct price_changes *c, int32_t first, int32_t last)
{
    struct repriced *days = arena_new(&c->trial->import->arena, 1, sizeof *days);
    *days = (struct repriced){.first = first, .last = last, .next = c->repriced};
    c->repriced = days;
}

#endif
