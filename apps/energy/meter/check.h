/* Whether readings are plausible, as the manager of a community would see it: all are looked at
 * once in order of time, before anybody uses them. */
#ifndef APPS_ENERGY_METER_CHECK_H
#define APPS_ENERGY_METER_CHECK_H

#include "apps/energy/meter/clock.h"
#include "apps/energy/meter/meter.h"
#include "apps/energy/meter/take.h"

/* What is remembered of a point while its readings pass. */
struct check_point {
    struct meter_point *point;
    bool judged, in_wh;
    struct clock_rows slots; /* where it has readings */
    uint32_t last;           /* quarter-hour of the last reading */
    uint32_t last_length;    /* its step by the file, in quarter-hours; 0: unknown */
    uint32_t distance;       /* the shortest to the one before */
    uint32_t alternating;    /* readings in a row with others' slots between them */
    uint32_t apart;          /* how far these are from each other */
    uint32_t alternations;   /* such distances in all */
    bool longer;             /* halves or hours beside quarter-hours */
    int64_t last_mwh, max_mwh;
    uint32_t run_begin, rises, most_rises; /* values that never fall */
    int64_t day_mwh, night_mwh;
    bool decimals; /* of a Wh */
};

struct check {
    const struct meter_options *options;
    struct findings *findings;
    struct civil_zone zone;     /* of people */
    struct check_point *points; /* owned */
    size_t count;
    uint32_t before; /* the slot before the present one that has readings */
    uint32_t step;   /* the shortest distance, in quarter-hours; 0: none yet */
};

void check_init(struct check *c, const struct meter_options *o, struct findings *f, size_t points);
void check_done(struct check *c);

/* Readings of one slot, one a point. */
void check_slot(struct check *c, uint32_t quarter, const struct record *records, size_t count);

/* After check_finish: the quarter-hours among which a reading is divided; 1 if it is not. */
uint32_t check_span(const struct check *c, const struct record *reading);

/* Tells what was found. */
void check_finish(struct check *c);

/* "2025-11-04 10:15" on the clocks of the zone. */
void check_time(const struct check *c, int64_t utc_s, char text[20]);

#endif
