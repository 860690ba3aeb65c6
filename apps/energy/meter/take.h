/* Where every format puts what it found: points, readings, findings. */
#ifndef APPS_ENERGY_METER_TAKE_H
#define APPS_ENERGY_METER_TAKE_H

#include "apps/energy/meter/meter.h"
#include "apps/energy/meter/sorter.h"
#include "apps/formats/table/decimal.h"
#include "base/map.h"
#include "input/findings.h"

#define TAKE_NO_POINT UINT32_MAX
#define TAKE_FIRST_S INT64_C(946684800) /* 2000-01-01: nothing is older */

enum { TAKE_LEFT_OUT_MAX = 208 };

/* Counted, and told in one notice each. */
enum take_remark { TAKE_ESTIMATED, TAKE_BLANK, TAKE_ROUNDED, TAKE_INCOMPLETE, TAKE_REMARKS };

struct take_entry {
    char *id, *name; /* owned */
    enum meter_side side;
    bool metered; /* it has had a reading, whose table decided the next two */
    bool judged;  /* in a table whose unit may be wrong: sizes are looked at */
    bool in_wh;   /* in Wh or W: kWh under that heading are too small */
};

/* A slot that a point has twice, to be found in the files again. */
struct take_wanted {
    uint32_t quarter, point;
};

struct take_file {
    int64_t made_s; /* see take_made; 0: the file does not say */
    bool has_readings;
};

/* One number of a file. */
struct take_value {
    uint32_t point;
    enum meter_amount amount;
    int64_t start_s;
    int64_t step_s; /* 0: unknown, and a quarter-hour or longer */
    int64_t mwh;
    bool is_power;  /* only of a short step: mwh is its mean power in mW */
    bool estimated; /* the grid operator's substitute for a reading */
};

struct take {
    const struct meter_options *options;
    struct findings *findings;
    struct sorter *readings, *shares;   /* owned; shares also has the rests */
    struct sorter *short_steps;         /* owned; of all amounts, until they are added up */
    struct mapping_proposal *proposal;  /* owned; see meter_proposal */
    char *layouts[MAPPING_LAYOUTS_MAX]; /* owned; see meter_layout_at */
    size_t layout_count;
    struct take_entry *points; /* owned */
    size_t point_count;
    struct map by_id; /* letter of the side and id in capitals: number of the point + 1 */
    struct map known; /* the same key, '?' for both sides: struct meter_known */
    uint16_t file;
    bool judged, in_wh;       /* of the file being read */
    enum meter_amount amount; /* of what that file calls readings, by the options */
    uint64_t value_count;
    uint64_t count, remarks[TAKE_REMARKS]; /* of readings */
    uint64_t blank_rows;                   /* of wide tables: without any reading */
    char left_out[TAKE_LEFT_OUT_MAX];      /* headings of columns that are not read */
    struct take_file *files;               /* owned; METER_FILES_MAX */
    /* Not NULL: nothing is taken, and these are told with their places. */
    const struct take_wanted *wanted;
    size_t wanted_count;
    struct findings *twice; /* where */
};

void take_init(struct take *t, const struct meter_options *o, struct findings *f);
void take_done(struct take *t);

/* The number of a point, made at its first mention. ASK: the direction is that of c01 and p01, or
 * is looked up in what is known of the meter; else it is a fault. TAKE_NO_POINT after a fault. */
uint32_t take_point(struct take *t, struct bytes id, enum meter_side side, const struct place *at);

/* A point as our own files name it: "cES9999..." is what the meter ES9999... consumes. Takes the
 * letter off and gives the side; c01, and what is known by its whole name, stay as they are. */
struct bytes take_printed(const struct take *t, struct bytes name, enum meter_side *side);

/* Whether the contract or the list of points has this id. */
bool take_knows(const struct take *t, struct bytes id);

/* The direction in which they have this id; ASK if they have both, or neither. */
enum meter_side take_known_side(const struct take *t, struct bytes id);

/* Whether an id is c01 or p01: a letter for the side, then digits. */
bool take_own_id(struct bytes id);

/* The direction that the letter of such an id gives. */
enum meter_side take_own_side(struct bytes id);

/* Whether steps of this length are added up to quarter-hours: 1, 3, 5 and 10 minutes. */
static inline bool take_is_short_step(int64_t step_s)
{
    return step_s == 60 || step_s == 180 || step_s == 300 || step_s == 600;
}

/* Whether a reading may be this long: 15, 30 or 60 minutes. */
static inline bool take_is_slot_step(int64_t step_s)
{
    return step_s == METER_QUARTER_S || step_s == 1800 || step_s == 3600;
}

/* Faults: a step of another length, a start at which no such step begins, the future, before 2000.
 * The same point and slot twice is found later. */
void take_value(struct take *t, struct take_value v, const struct place *at);

/* Keeps a valid reading, share or rest of a quarter-hour or longer. */
void take_record(struct take *t, struct record r);

void take_remark(struct take *t, enum take_remark remark);

/* Whether --leave-out names this heading. */
bool take_is_left_out(const struct take *t, struct bytes heading);

/* A column that is not read; where there are many, "..." stands for the last ones. */
void take_left_out(struct take *t, struct bytes heading);

/* This file was made then (Unix seconds): its readings replace those of earlier deliveries that say
 * when they were made. Without this, a slot that two files have is a fault. */
void take_made(struct take *t, int64_t made_s);

/* Whether the files of both records say when they were made, and a's is the later one. */
bool take_is_later(const struct take *t, const struct record *a, const struct record *b);

#endif
