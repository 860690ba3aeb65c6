/* Reads a table by the layout that a format gave it. All rows are seen once before the first is
 * read: only together they tell the decimal sign, the order of dates, whether times are starts or
 * ends, how long a step is, and which of two equal times in October comes first. */
#ifndef APPS_ENERGY_METER_TABULAR_H
#define APPS_ENERGY_METER_TABULAR_H

#include "apps/energy/meter/clock.h"
#include "apps/energy/meter/layout.h"
#include "apps/energy/meter/take.h"
#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

enum { HEAD_ROWS_MAX = 400, TABULAR_FACTS_MAX = 240, SERIES_MAX = 2 * METER_POINTS_MAX };

/* Rows that follow each other in time: all of a wide table, one meter's of a long one. */
struct series {
    struct clock_rows clock;
    uint32_t point;  /* of a long table's first value column; TAKE_NO_POINT: not known yet */
    bool asked;      /* and why not was told */
    int64_t step_s;  /* of nearly all rows; 0: they differ */
    bool is_regular; /* enough rows show that step */
    struct share_label label; /* what its direction column says, if its values are no readings */
};

/* A column whose cells may name another quantity than electricity. */
struct label_column {
    char heading[HEADING_MAX];
    bool announced; /* the heading says so */
    bool ignored;
    bool names; /* of people or places */
};

struct tabular {
    const struct table *table;
    struct layout *layout;
    struct take *take;
    struct findings quiet;       /* of the first pass: the second tells the same */
    struct label_column *labels; /* owned; one per column */
    size_t label_count;
    struct map harmless;      /* labels that name no other quantity */
    struct map volume_meters; /* IDs of meters that have a row in cubic metres */
    bool unit_assumed;        /* it is the default, or only a title states it */
    /* The last pair that was found to agree. */
    const struct number_format *agreed_format;
    const struct unit *agreed_unit;
    /* Seen. */
    struct signs signs, share_signs;
    struct series *series; /* owned; SERIES_MAX */
    size_t series_count;
    struct map by_key;
    const struct unit *cell_unit; /* of the first reading like "0,6 kWh", or NULL */
    bool bare_numbers;            /* some reading has no unit in its cell */
    uint64_t rows, fractions;
    bool has_unexplained_shares; /* see the layout */
    bool local;                  /* some time has no offset */
    bool doubtful;               /* a date like 04/11/2025 */
    /* Of numbered hours: which there are on the days with 23 and with 25. */
    uint32_t spring, autumn;
    bool autumn_twice, colon;
    bool closes; /* 00:00 follows 23:45 under the same date: it ends that day */
    /* Settled. */
    struct civil_zone zone;
    const char *zone_name;
    enum meter_dates dates;
    bool ends;
    char decimal, share_decimal;
    bool dry;             /* something is not known: nothing is taken, faults are still found */
    uint32_t steps;       /* seen: 1 quarter-hours, 2 halves, 4 hours */
    int64_t short_step_s; /* the last one seen; 0: none */
    uint64_t step_line;   /* where the step changed first */
    int64_t step_s;       /* the last one */
    uint32_t *points;     /* owned; of each value column of a wide table */
    bool *asked;          /* owned; whether they were looked up */
    char date_heading[HEADING_MAX]; /* folded: it may stand again between rows */
    uint32_t heading;               /* all of it, hashed */
};

/* Finds the format; false: none knows the table. *ret is the caller's either way. */
bool tabular_recognise(const struct table *t, const char *path, const struct take *take,
                       struct layout *ret);

/* Reads everything into `take`. facts: what was recognised, for people; untouched if the
 * table is not read. */
void tabular_read(const struct table *t, struct layout *l, struct take *take,
                  char facts[TABULAR_FACTS_MAX]);

/* ---- parts, for each other ---- */

/* A row's slot, or why there is none. */
enum slot_end {
    SLOT_GOOD,
    SLOT_BAD,    /* a fault was told */
    SLOT_UNREAL, /* in the hour that the clock leaps over: no reading can be there */
};
struct slot_time {
    int64_t start_s, step_s; /* step_s 0: not known */
};

/* The row's time as it stands there; minute: of a value in a table with a row a day, else -1. */
bool tabular_moment(const struct tabular *s, const struct row *row, int32_t minute,
                    struct moment *ret);

/* What the first pass learns of a row's time. */
void tabular_see_time(struct tabular *s, struct series *series, const struct row *row,
                      int32_t minute);

/* What the second pass makes of it. */
enum slot_end tabular_slot(struct tabular *s, struct series *series, const struct row *row,
                           int32_t minute, struct slot_time *ret);

/* Settles zone and dates before, clocks after the first pass. */
void tabular_settle_dates(struct tabular *s);
void tabular_settle_clocks(struct tabular *s);

/* Returns the series of a row. If there are too many series, reports an error and returns NULL. */
struct series *tabular_series(struct tabular *s, const struct row *row);

/* Removes columns of other quantities from the layout. False: nothing of the table is read, and a
 * finding says why. */
bool tabular_screen_head(struct tabular *s);

/* Returns false if the row is of another quantity, and a finding says so. */
bool tabular_screen_row(struct tabular *s, const struct row *row, struct findings *f);

/* Removes the unit from a reading like "0,6 kWh" and returns it; NULL if there is none. */
const struct unit *tabular_strip_unit(struct bytes *text);

/* The unit of energy that a title of a plain table states, or NULL. */
const struct unit *tabular_title_unit(struct tabular *s);

/* Completes the units of a plain table from cells and headings; reports those it cannot apply. */
void tabular_read_heading_units(struct tabular *s);

/* Once the units are settled, these report another unit or scale: in the titles and the sheet's
 * name, in a row without readings, and in or beside a reading's cell. */
void tabular_check_title_units(struct tabular *s);
void tabular_check_note_units(struct tabular *s, const struct row *row);
void tabular_check_cell_unit(struct tabular *s, const struct row *row, uint32_t column,
                             const struct unit *used);

/* Whether --leave-out names this heading. */
bool tabular_is_left_out(const struct tabular *s, const char *heading);

/* The second pass. */
void tabular_take(struct tabular *s);

/* Whether a row below the heading is one of readings: no sum, note or repeated heading. */
bool tabular_is_data(const struct tabular *s, const struct row *row);

/* Whether a row that is none of readings is the heading of another table. */
bool tabular_is_other_heading(const struct tabular *s, const struct row *row);

/* Cells up to the last one that has something. */
size_t tabular_width(const struct row *row);

/* A place in the table. */
struct place tabular_place(const struct tabular *s, const struct row *row, uint32_t column);

#endif
