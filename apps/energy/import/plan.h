/* The plan of an import: which of a contract's events take which points of the files, and what is
 * wrong before a single reading is looked at.
 *
 *   text of the contract > intakes > inlets, each with its roster > points of the files > faults
 *
 * A point goes where the contract has its meter, with the direction that the files say. */
#ifndef APPS_ENERGY_IMPORT_PLAN_H
#define APPS_ENERGY_IMPORT_PLAN_H

#include "apps/common/lists/list_import_options.h"
#include "apps/energy/import/intake_days.h"
#include "apps/energy/import/roster.h"
#include "apps/energy/meter/meter.h"
#include "apps/energy/meter/points.h"
#include "cli/common/law.h"

enum { PLAN_INTAKES_MAX = 8, PLAN_TOLD_MAX = 1 << 20 };

/* What the user chooses. A text is NULL if it was not given. The struct does not own its texts. */
struct plan_options {
    const char *event, *start, *made, *used, *meter, *energy; /* override the contract's names */
    const char *signer;
    const char *shares;             /* ledger or operator */
    struct option_values arguments; /* NAME=VALUE, for every event */
    struct option_values left_out;  /* meters to ignore */
    struct option_values without;   /* members confirmed to have no readings */
    bool ignore_allocation;
    struct list_import_options days; /* for submitting the grid operator's shares */
};

struct plan_inlet {
    const struct intake *intake;
    const struct intake_inlet *in;
    struct roster roster;
    bool made;                /* takes what is produced */
    size_t points;            /* of the files */
    struct intake_days *days; /* NULL: its meters count on every day */
    int32_t first_day;        /* of the files */
    bool *marks;              /* by day from then; see plan_marks. NULL: on every day */
};

struct plan_point {
    struct plan_inlet *inlet; /* NULL: left out */
    const char *party;        /* its name in the contract */
    size_t member;            /* number in the inlet's roster */
    uint32_t meter;           /* number of the point in the files */
};

/* A member that the files lack altogether, and that --without does not name. See missing.h. */
struct plan_missing {
    const char *party;
    const struct plan_inlet *inlet;
    size_t member;    /* number in the inlet's roster */
    bool is_recorded; /* the ledger has a reading of it in some slot of the files */
    bool is_needed;   /* it counts in a slot that would be shared for the first time */
};

struct plan_messages {
    struct message *items; /* owned */
    size_t count;
};

struct plan {
    struct session *session;
    struct law *law;
    struct plan_options options;
    struct arena arena;
    struct intake *intakes; /* names that the command line gives are in them */
    size_t intake_count;
    struct plan_inlet inlets[PLAN_INTAKES_MAX * INTAKE_INLETS_MAX];
    size_t inlet_count;        /* of intakes that settle a slot first, in order of the text */
    struct plan_point *points; /* ascending by party */
    size_t point_count;
    const char *zone;          /* of the contract's days; "UTC" where its text says none */
    struct meter_known *known; /* meters of the rosters, for reading the files */
    size_t known_count;
    struct plan_missing *missing;
    size_t missing_count;
    int32_t missing_from, missing_through; /* the days of the files */
    struct plan_messages faults, notices;
    size_t fault_count;
    bool rejected; /* a fault is one for which the ledger would reject the readings: exit code 1 */
    bool untyped;  /* a fault is one of the arguments' types: exit code 2 in any case */
};

/* Finds the events and reads the rosters. Fails with INVALID if the contract takes no readings, or
 * it is not clear which event does. plan_done frees it in any case. */
err plan_open(struct session *s, struct law *law, const struct plan_options *options,
              struct plan *ret) ERR_MUST_USE;

/* Quarter-hours if every event that takes readings says so; otherwise the files' own step. */
enum meter_slots plan_slots(const struct plan *p);

/* Joins the meters of the rosters and of the organiser's list, which outlives the plan, into known:
 * an id that stands in a file without a direction has that of the contract. */
void plan_know(struct plan *p, const struct points_list *list);

/* Gives every point its place. Strangers become faults, unless they have nothing but zeros or
 * --leave-out names them. Asks on which days of the files each member counts: DENIED, TIMEOUT. */
err plan_points(struct plan *p, const struct meter *m) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void plan_done(struct plan *p);

/* A line for people, without prefix and line feed: a fault stops the import. The result is for
 * message_suggest. */
struct message *plan_fault(struct plan *p, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));
void plan_warning(struct plan *p, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
void plan_note(struct plan *p, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Writes them to standard error. */
void plan_write_messages(const struct plan_messages *list);

/* Whether a substitute on that day of the files is sent with its mark. */
bool plan_marks(const struct plan_inlet *inlet, int32_t day);

/* The contract's day of an instant. */
int32_t plan_day(const struct plan *p, int64_t start_s);

#endif
