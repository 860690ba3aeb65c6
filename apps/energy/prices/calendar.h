/* A calendar: rows that give a band and a price to hours, weekdays, months or dates. */
#ifndef APPS_ENERGY_PRICES_CALENDAR_H
#define APPS_ENERGY_PRICES_CALENDAR_H

#include "apps/energy/prices/price_options.h"

enum {
    CALENDAR_ROWS_MAX = 10000, /* two for each day of ten years */
};

struct day_span {
    int32_t first, last;
    const struct day_span *next;
};

struct calendar_row {
    struct place at;
    const char *schedule;
    struct price_slot slot;
    bool has_hours;
    int32_t from_minute, to_minute; /* across midnight unless from < to */
    uint32_t weekdays, months;      /* bit 0 is Monday, or January */
    const struct day_span *dates;   /* NULL: any */
    int32_t valid_from, valid_until;
    struct calendar_row *next;
};

/* The rows of all files, since holidays may be in a file of their own. All zero: none. */
struct calendar {
    struct calendar_row *first, *last;
    size_t count;
};

/* For list_find_header. */
size_t calendar_score_header(const struct row *row);

/* Appends the rows of a list whose header was found. They are in the arena. */
void calendar_read(struct list *l, const struct price_options *o, struct arena *a,
                   struct calendar *to);

/* States the prices from `first` to `last`. Reports the first overlap or hole of each schedule. */
void calendar_expand(const struct calendar *c, int32_t first, int32_t last, struct schedules *to);

#endif
