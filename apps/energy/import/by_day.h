/* The day that a pass of an import is in, for a community that records days as curves.
 *
 * Quarter-hours stay the units of the import, so they are compared, counted and reported alike
 * whichever event records them. Those of a day that is sent `as_curves` are laid over its recorded
 * curves, and the meters that have changed go into one request. */
#ifndef APPS_ENERGY_IMPORT_BY_DAY_H
#define APPS_ENERGY_IMPORT_BY_DAY_H

#include "apps/energy/import/day_event.h"
#include "apps/energy/import/settled.h"
#include "apps/energy/import/slots.h"

/* All zero but `plan` before the first day. */
struct by_day {
    const struct plan *plan;
    int32_t day;
    struct recorded_day recorded;        /* with its meters if it has curves */
    const struct rules_program *program; /* that governs the day */
    bool is_known;                       /* false: another contract, or rows are hidden */
    bool as_curves;                      /* the day is sent with `metering_day` */

    /* Private. */
    bool is_open, has_warned;
    struct recorded_meter **curves[INTAKE_INLETS_MAX]; /* by inlet and roster; NULL: untouched */
    struct settled_reading *readings;                  /* of one slot */
};

/* The events of one request. */
struct day_request {
    struct law_event parts[DAY_EVENT_PARTS_MAX];
    size_t part_count;
};

/* Reads what the ledger has of that day, unless it is the current one. Hidden rows cause a
 * warning, and the day is not sent as curves: they would replace readings unseen.
 * TIMEOUT, INVALID. */
err by_day_enter(struct by_day *d, int32_t day) ERR_MUST_USE;

/* The same without asking the ledger, for a day that the first pass has found empty. */
err by_day_enter_empty(struct by_day *d, int32_t day) ERR_MUST_USE;

/* Whether by_day_settled has the day's readings. If not, they are in settled.h's tables. */
bool by_day_has_settled(const struct by_day *d);

/* What a slot of the day has in an inlet, ascending by party; valid until the next call. */
size_t by_day_settled(struct by_day *d, const struct plan_inlet *inlet, int64_t start_s,
                      const struct settled_reading **ret);

/* Lays a slot's values over the day's curves. */
void by_day_put(struct by_day *d, int64_t start_s, const struct slot_value *values, size_t count);

/* The day's event without its arguments. */
struct law_event by_day_event(const struct by_day *d);

/* The events for the meters that have changed, numbered from `number`; arguments are in the arena.
 * Fails with LIMIT if they do not fit in a request. */
err by_day_request(struct by_day *d, int64_t number, struct arena *arena,
                   struct day_request *ret) ERR_MUST_USE;

/* Forgets the day. Accepts an all-zero struct. */
void by_day_leave(struct by_day *d);

#endif
