/* Meter files: the bytes that grid operators, spreadsheets and people save become readings, those
 * of an exchanged meter and its successor under one point. Nothing here knows a ledger.
 *
 *   files > text, workbook or document > a format > points, instants, energy > sorted > plausible?
 *                                                               shares > paired with readings
 *
 * Glossary
 *   reading   the energy of one point in one slot, whole mWh
 *   slot      named by the UTC instant of its start, which is a quarter-hour
 *   share     the part of a reading that the grid operator allocates to the community
 *   rest      a reading less its share: a consumer's supply from the grid, a producer's surplus
 *   point     a meter and a direction: what it consumes, or what it produces
 *   finding   what people are told: a fault, with place and remedy, or a notice
 *
 * Rules: a doubt is a fault, and with a fault there are no readings; a blank is no zero; a column
 * that is not read is told. Files are read several times and readings are sorted in pieces on disk,
 * so memory does not grow with the files. One thread. */
#ifndef APPS_ENERGY_METER_METER_H
#define APPS_ENERGY_METER_METER_H

#include <stdint.h>

#include "apps/energy/meter/mapping.h"
#include "apps/formats/table/notation.h"
#include "base/buf.h"
#include "base/err.h"
#include "input/findings.h"

enum {
    METER_POINTS_MAX = 4096, /* of one call */
    METER_FILES_MAX = 4096,
    METER_QUARTER_S = 900,
};

enum meter_stamped { METER_STAMPED_ASK, METER_STAMPED_START, METER_STAMPED_END };

/* What a value of a file is. */
enum meter_amount { METER_METERED, METER_SHARED, METER_REST, METER_AMOUNTS };

/* Whether the consumption in a Spanish file includes the self-consumed energy beside it. */
enum meter_consumption { METER_CONSUMPTION_ASK, METER_CONSUMPTION_NET, METER_CONSUMPTION_GROSS };

/* What becomes of half-hours and hours. */
enum meter_slots {
    METER_SLOTS_ALIKE,    /* each is one slot, so all points need the same step */
    METER_SLOTS_AS_READ,  /* each is one slot, whatever steps the other points have */
    METER_SLOTS_QUARTERS, /* each is divided evenly, so a slot without a reading is missing */
};

/* Shell patterns for the names of files. */
struct meter_patterns {
    const char *const *items;
    size_t count;
};

/* A meter that somebody outside the files knows: the organiser's list, or the contract. */
struct meter_known {
    const char *id;       /* as the files write it; letter case does not count */
    enum meter_side side; /* ASK: both directions, each as the file says */
    const char *point;    /* its name in the output; NULL: as without this entry */
    size_t decimals;      /* zeros that a member list has behind the id, as in "...001.0" */
};

struct meter_options {
    const char *unit; /* "kWh", for values whose heading names none; NULL: ask */
    const char *zone; /* "Europe/Paris", "UTC", "+01:00": of times without an offset; NULL: the
                         format's, else usual_zone */
    const char *usual_zone; /* of the contract; NULL: Central European time */
    enum meter_stamped stamped;
    enum meter_dates dates;
    enum meter_decimal decimal;
    const char *meter;    /* the id of a file that names none; NULL: ask */
    int64_t step_s;       /* of the rows, where they do not tell; 0: ask */
    bool sizes_are_right; /* do not judge whether amounts are plausible */
    enum meter_slots slots;
    bool split_steps; /* a reading that regular blanks follow is divided among their slots too */
    const char *const *left_out; /* headings of columns that are not meant */
    size_t left_out_count;
    uint64_t now_s;                  /* nothing ends later */
    const struct meter_known *known; /* outlive the meter */
    size_t known_count;
    const char *columns[MAPPING_FIELDS]; /* headings, or numbers from 1; NULL: not mapped */
    struct meter_patterns shared_files, rest_files; /* what they call readings are these amounts */
    enum meter_consumption consumption;             /* ASK: self-consumed energy is not read */
};

/* Checks the texts of options: INVALID with the remedy. */
err meter_options_check(const struct meter_options *o, struct errtext *reterr) ERR_MUST_USE;

struct meter_point {
    const char *name; /* c01; cES99...: direction and id; or the name in the list */
    const char *id;   /* as the file writes it */
    bool produces;
    uint64_t count; /* of readings */
    int64_t sum_mwh;
    int64_t first_s, last_s;  /* slots */
    uint64_t gaps;            /* slots without a reading between them */
    uint64_t unusable_shares; /* stated, but not given with any reading; a notice says why */
};

struct meter_reading {
    int64_t start_s;
    uint32_t point; /* index; points are in order of their names' octets */
    int64_t mwh;
    uint32_t span;  /* the quarter-hours of the divided reading that it is part of; or 1 */
    bool estimated; /* the file marks it as a substitute for a reading */
    /* The grid operator's allocation: the part of mwh that came from, or went to, the community. */
    bool has_allocation;
    int64_t allocated_mwh;
};

struct meter;

/* Reads all files as one table. "-" is standard input. The caller frees *ret, also when there are
 * faults: meter_faults says whether there are readings at all. INVALID: an option.
 * IO: temporary files (reterr). */
err meter_open(const char *const *files, size_t count, const struct meter_options *options,
               struct meter **ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts NULL. */
void meter_free(struct meter *m);

/* Groups of faults; 0: the readings may be used. */
size_t meter_faults(const struct meter *m);

/* Valid until meter_free. */
const struct findings *meter_findings(const struct meter *m);

/* Appends a line a point: readings, first and last slot, sum. */
void meter_tell_points(const struct meter *m, const char *prefix, struct buf *out);

size_t meter_point_count(const struct meter *m);
const struct meter_point *meter_point_at(const struct meter *m, size_t index);
uint64_t meter_reading_count(const struct meter *m);

/* Rows of wide tables without any reading, and the headings of columns that are not read. */
uint64_t meter_blank_rows(const struct meter *m);
const char *meter_left_out(const struct meter *m);

/* A column mapping for the first table that no format knows, or NULL. */
const struct mapping_proposal *meter_proposal(const struct meter *m);

/* Describes each kind of table that was read, and the questions that it leaves open; NULL after the
 * last. Mapping files store these texts, so they must not change. */
const char *meter_layout_at(const struct meter *m, size_t index);

/* The length of a slot in seconds. Unless readings are divided into quarter-hours, that is the
 * shortest distance of two of one point; 0: there are no two. */
int64_t meter_step_s(const struct meter *m);

/* The readings in order of time, then point; false after the last one, which also goes back to the
 * first. Only without faults. */
bool meter_next(struct meter *m, struct meter_reading *ret);

/* The next call of meter_next gives the first reading. */
void meter_rewind(struct meter *m);

#endif
