/* Named schedules as price files state them: a price and a band for each quarter-hour. */
#ifndef APPS_ENERGY_PRICES_SCHEDULE_H
#define APPS_ENERGY_PRICES_SCHEDULE_H

#include "base/arena.h"
#include "input/figures.h"
#include "input/findings.h"
#include "rules/model/civil.h"

enum {
    SCHEDULE_SLOT_S = 900,
    /* The contract's limits. */
    SCHEDULE_SLOTS_MAX = 100,
    SCHEDULE_NAME_MAX = 32,
    BAND_NAME_MAX = 40,
    MONTH_BANDS_MAX = 6,
    /* These bound the memory of an import. */
    SCHEDULES_MAX = 32,
    SCHEDULE_DAYS_MAX = 7400,     /* twenty years */
    SCHEDULE_DAY_FIRST = 10957,   /* 2000-01-01 */
    SCHEDULE_DAY_LAST = 47481,    /* 2099-12-31 */
    SCHEDULE_CLOCK_TEXT_SIZE = 8, /* "24:00" */
};

/* A day in the community's time zone. */
struct local_day {
    int32_t day;
    int64_t midnight_s;
    size_t slot_count; /* 92, 96 or 100 */
};

struct price_slot {
    const char *band; /* NULL: no price is stated */
    int64_t price;    /* in the unit of figures.h */
};

struct price_day {
    struct local_day local;
    struct place at; /* of the first row that gave it a price */
    struct price_slot slots[SCHEDULE_SLOTS_MAX];
};

struct schedule {
    const char *name;
    struct price_day **days; /* ascending */
    size_t day_count;
};

struct schedules {
    struct civil_zone zone;
    struct findings *findings;
    struct arena *arena;
    struct schedule items[SCHEDULES_MAX];
    size_t count;
};

/* A row's price for one quarter-hour. The texts must outlive the schedules. */
struct stated_price {
    struct place at;
    const char *schedule;
    int64_t start_s;
    struct price_slot slot;
};

/* False after an error: another price is stated for that time, or a limit is reached. */
bool schedules_set(struct schedules *s, const struct stated_price *p);

/* The day must be from SCHEDULE_DAY_FIRST to SCHEDULE_DAY_LAST. */
struct local_day local_day_of(struct civil_zone zone, int32_t day);

/* The day of an instant, or NO_DAY outside that range. */
int32_t local_day_at(struct civil_zone zone, int64_t utc_s);

/* Minutes that the clock shows when a slot begins; 1440 for `slot_count`. */
int32_t local_day_minute(struct civil_zone zone, const struct local_day *d, size_t slot);

/* The same as "13:45". */
const char *local_day_clock(struct civil_zone zone, const struct local_day *d, size_t slot,
                            char ret[SCHEDULE_CLOCK_TEXT_SIZE]);

bool price_slots_equal(struct price_slot a, struct price_slot b);

/* The first day of the following month. */
int32_t month_after(int32_t day);

#endif
