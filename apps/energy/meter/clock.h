/* The times of one sequence of rows: of a whole wide table, or of one meter of a long one. They are
 * all seen before the first is read, because only together they tell how long a step is, whether
 * they are starts or ends, and which of two equal local times comes first.
 *
 * Times are kept as one bit a quarter-hour, so a year takes 4 KiB whatever the order of the
 * rows. */
#ifndef APPS_ENERGY_METER_CLOCK_H
#define APPS_ENERGY_METER_CLOCK_H

#include "apps/energy/meter/zone.h"

enum { NIGHT_STAMPS_MAX = 128 }; /* two hours of minutes, and their ends */

/* The rows of a night in which the clock goes back. Minutes from the hour that is there twice:
 * 0 (02:00) to 60 (03:00, which matters to ends alone). */
struct night {
    int64_t hour_s; /* local time of the hour that is there twice */
    uint8_t stamps[NIGHT_STAMPS_MAX];
    bool later[NIGHT_STAMPS_MAX]; /* of the second hour */
    uint8_t count, next;
    bool unclear;
};

struct clock_rows {
    int64_t begin;  /* quarter-hour of the first bit, a multiple of 64 */
    uint64_t *bits; /* owned */
    size_t words;
    int64_t last_s;
    uint64_t forward, backward; /* rows that follow a smaller, a greater time */
    uint64_t near[15];          /* of those, the ones that are so many minutes from it */
    struct night *nights;       /* owned */
    size_t night_count;
};

/* Accepts an all-zero struct. */
void clock_done(struct clock_rows *c);

/* A row's time: as the wall clock shows it (local), or UTC. */
void clock_see(struct clock_rows *c, int64_t s, bool local, struct civil_zone zone);

/* Decides each doubled time. False: in some night it cannot be told; *ret_s is that hour. */
bool clock_settle(struct clock_rows *c, bool ends, int64_t *ret_s);

/* Whether the next row, at this doubled time, is of the second hour. In the order of clock_see. */
bool clock_later(struct clock_rows *c, int64_t s, struct civil_zone zone);

/* The step of the row at s, in seconds; 0: the rows do not tell. */
int64_t clock_step(const struct clock_rows *c, int64_t s, bool ends);

/* How far all rows are from each other, in seconds; 0: not all as far, or fewer than three. */
int64_t clock_apart(const struct clock_rows *c);

/* The step of nearly all rows, in seconds; 0: there is none. */
int64_t clock_common_step(const struct clock_rows *c);

/* How far most rows are from the one before, in seconds, if that is less than a quarter-hour; else
 * 0. The other functions see only the rows at full quarter-hours. */
int64_t clock_short_step(const struct clock_rows *c);

/* Whether the row at s is one of several in a row that are this step apart: the step changed, and
 * no row is missing. */
bool clock_repeats(const struct clock_rows *c, int64_t s, int64_t step_s);

/* Whether most rows, and more than a few, are this step apart from the next one. */
bool clock_is_regular(const struct clock_rows *c, int64_t step_s);

/* Whether there is a row at s. */
bool clock_has(const struct clock_rows *c, int64_t s);

/* How many whole days there are when times are starts (00:00 to 23:45), and when they are ends. */
void clock_days(const struct clock_rows *c, int64_t step_s, struct civil_zone zone, bool local,
                uint64_t *ret_starts, uint64_t *ret_ends);

/* The instant of the next row, at this local time; it calls clock_later. Returns false if the clock
 * skipped that time. */
bool clock_instant(struct clock_rows *c, int64_t local_s, bool ends, struct civil_zone zone,
                   int64_t *ret_s);

#endif
