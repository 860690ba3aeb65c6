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
enum take_remark { TAKE_ESTIMATED, TAKE_BLANK, TAKE_ROUNDED, TAKE_REMARKS };

struct take_entry {
    char *id, *name; /* owned */
    enum meter_side side;
    bool judged; /* in a table whose unit may be wrong: sizes are looked at */
    bool in_wh;  /* in Wh or W: kWh under that heading are too small */
};

/* A slot that a point has twice, to be found in the files again. */
struct take_wanted {
    uint32_t quarter, point;
};

struct take {
    const struct meter_options *options;
    struct findings *findings;
    struct sorter *sorter;
    struct sorter *allocations;
    struct mapping_proposal *proposal;  /* owned; see meter_proposal */
    char *layouts[MAPPING_LAYOUTS_MAX]; /* owned; see meter_layout_at */
    size_t layout_count;
    struct take_entry *points; /* owned */
    size_t point_count;
    struct map by_id; /* letter of the side and id in capitals: number of the point + 1 */
    struct map known; /* the same key, '?' for both sides: struct meter_known */
    uint16_t file;
    bool judged, in_wh; /* of the file being read */
    uint64_t count, remarks[TAKE_REMARKS];
    uint64_t blank_rows;              /* of wide tables: without any reading */
    char left_out[TAKE_LEFT_OUT_MAX]; /* headings of columns that are not read */
    /* When each file was made, where a later delivery corrects an earlier one; else 0. */
    int64_t *made_s; /* owned; METER_FILES_MAX */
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

/* Whether an id is c01 or p01: a letter for the side, then digits. */
bool take_own_id(struct bytes id);

/* One reading. start_s: the slot's start; step_s: its length, 900, 1800 or 3600, or 0 where it does
 * not matter. Faults: off the quarter-hours, the future, before 2000, another length. The same
 * point and slot twice is found later. estimated: the grid operator's substitute for a reading. */
void take_reading(struct take *t, uint32_t point, int64_t start_s, int64_t step_s, int64_t mwh,
                  bool estimated, const struct place *at);

/* The grid operator's allocation for a reading of the same file. For a consumer, mwh is what the
 * community covered; for a producer, the surplus that the community did not use. */
void take_allocation(struct take *t, uint32_t point, int64_t start_s, int64_t mwh);

void take_remark(struct take *t, enum take_remark remark);

/* Whether --leave-out names this heading. */
bool take_is_left_out(const struct take *t, struct bytes heading);

/* A column that is not read; where there are many, "..." stands for the last ones. */
void take_left_out(struct take *t, struct bytes heading);

/* This file was made then (Unix seconds): its readings replace those of earlier deliveries that say
 * when they were made. Without this, a slot that two files have is a fault. */
void take_made(struct take *t, int64_t made_s);

#endif
