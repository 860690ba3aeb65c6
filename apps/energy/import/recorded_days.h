/* One day of the community template, as the ledger has recorded it: each meter's energy, share and
 * substitutes by quarter-hour. Works with every version of the template.
 *
 * A meter's day is in one of three tables:
 *
 *   reading     a row for each quarter-hour, from `metering` and `correct`
 *   day_curve   one row of lists, from `metering_day`, `allocate_day` and `settle_day`
 *   curve       one row of text, from `allocate`
 *
 * Rows of `reading` that wait for `settle_day` override the meter's `day_curve`. On a day with the
 * grid operator's shares they never join it, and count only for a meter without a curve. */
#ifndef APPS_ENERGY_IMPORT_RECORDED_DAYS_H
#define APPS_ENERGY_IMPORT_RECORDED_DAYS_H

#include "apps/energy/meter/curve.h"
#include "base/map.h"
#include "clients/core/contract_fetch.h"

enum recorded_table { RECORDED_IN_READING, RECORDED_IN_DAY_CURVE, RECORDED_IN_CURVE };

struct recorded_meter {
    const char *name;
    bool produces;
    enum recorded_table table;
    struct curve_slot slots[CURVE_SLOTS_MAX]; /* from local midnight; a gap is CURVE_NONE in both */
    bool substitutes[CURVE_SLOTS_MAX];        /* `curve` has no marks; `daily` has their number */
};

struct recorded_day {
    int32_t day;
    int64_t midnight_s;
    size_t slot_count;      /* 92, 96 or 100 */
    bool has_curves;        /* it is in `recorded` */
    int64_t events;         /* how many `metering_day` events it has had */
    bool has_quarter_hours; /* it has rows of `interval` */
    bool is_allocated;      /* it is billed from the grid operator's shares */
    bool is_unsettled;      /* its shares are not final before `settle_day` is done */
    bool is_collecting;     /* that is still moving rows of `reading` into the curves */
    /* After recorded_day_read_meters; ascending by name. */
    struct recorded_meter **meters;
    size_t meter_count;

    /* Private. */
    struct law *law;
    struct arena arena;
    struct map by_name;
};

/* Reads the day's state, but no meters. The law outlives *ret; call recorded_day_done in any case.
 * The reason of a failure is in the session. DENIED: also if the profile may read only some of the
 * rows. INVALID: not a contract of the community template, or a malformed row. TIMEOUT. */
err recorded_day_open(struct law *law, int32_t day, struct recorded_day *ret) ERR_MUST_USE;

/* The same without asking the ledger: the day is taken to have nothing. INVALID. */
err recorded_day_open_empty(struct law *law, int32_t day, struct recorded_day *ret) ERR_MUST_USE;

/* Reads the meters, once. Fails like recorded_day_open. */
err recorded_day_read_meters(struct recorded_day *d) ERR_MUST_USE;

/* NULL if the day has nothing of that meter. */
const struct recorded_meter *recorded_day_find(const struct recorded_day *d, const char *name);

/* Whether they have the same energy, shares and marks. `b` may be NULL, which has only gaps. */
bool recorded_meter_equal(const struct recorded_meter *a, const struct recorded_meter *b);

/* Accepts an all-zero struct. */
void recorded_day_done(struct recorded_day *d);

#endif
