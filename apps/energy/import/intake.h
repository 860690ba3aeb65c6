/* What a contract wants of meter readings, read from its text: which events take them, in which
 * arguments, whose meters may stand there, where a reading is kept, and what counts corrections.
 * Nothing depends on names that a contract chose, but for INTAKE_MARK.
 *
 * Glossary
 *   intake  an event with a timestamp that takes the energy of meters
 *   inlet   where readings go: a list of records with one party and one energy, or the event's own
 *           party and energy (then it is an event for each meter)
 *   roster  a table that the event checks the meters against
 *   record  the table in which the event keeps each reading */
#ifndef APPS_ENERGY_IMPORT_INTAKE_H
#define APPS_ENERGY_IMPORT_INTAKE_H

#include "rules/host/event_shape.h"
#include "rules/rules.h"

enum { INTAKE_INLETS_MAX = 2, INTAKE_ROSTERS_MAX = 2 };

/* The optional bool by which a record of a list, and its row, mark a substitute for a reading. */
#define INTAKE_MARK "substitute"

enum intake_side { INTAKE_EITHER, INTAKE_USED, INTAKE_MADE };

/* Rows of a table that name meters. On which days they count: apps/energy/import/intake_days.h. */
struct intake_roster {
    struct bytes place; /* "point[made]", as rules_row_prefix reads it; empty: none */
    uint32_t meter;     /* number of the key with the meter */
};

enum intake_key { INTAKE_START, INTAKE_METER, INTAKE_WORD };

struct intake_record {
    struct bytes table; /* empty: none was found */
    uint32_t key_count;
    enum intake_key keys[INTAKE_KEYS_MAX];
    struct bytes words[INTAKE_KEYS_MAX]; /* of INTAKE_WORD */
    struct bytes energy;                 /* field; empty: the amount itself is not kept */
    bool marks;                          /* its rows have INTAKE_MARK */
};

struct intake_inlet {
    struct bytes list;          /* argument; empty: the event's own arguments */
    struct bytes meter, energy; /* fields of its records, or arguments */
    uint32_t max;               /* meters that it holds */
    bool whole;                 /* as many readings are asked for as the contract has meters */
    bool marks;                 /* its records have INTAKE_MARK */
    enum intake_side side;
    struct intake_roster rosters[INTAKE_ROSTERS_MAX]; /* a meter stands in one of them */
    struct intake_record record;
};

struct node;

struct intake {
    struct bytes event, start; /* start: the argument with the slot's time */
    struct bytes zone;         /* of the legal date: "Europe/Paris"; empty: none */
    struct bytes number;       /* the int that must be the next one of the slot; empty: none */
    const struct node *next;   /* what it must be equal to; private */
    bool corrects;             /* only slots that are settled already */
    bool by_quarter_hour;      /* it requires that the 15 minutes from its start are over */
    struct intake_inlet inlets[INTAKE_INLETS_MAX];
    size_t inlet_count;
    const struct event_argument *others; /* further arguments */
    size_t other_count;
};

/* All intakes of a program, in its order; the array lies in the arena, its texts there or in the
 * program. Which of two lists takes what was made: a community has fewer producers than members, so
 * it is the one that holds fewer; a lone inlet takes what was made if the event issues its energy.
 * INTAKE_EITHER: the text does not say. */
size_t intake_find(const struct rules_program *program, struct arena *a, const struct intake **ret);

/* Whether `by` can correct what `first` settled: it counts, and has the same lists. */
bool intake_may_correct(const struct intake *first, const struct intake *by);

/* The number that the next event of a slot must have, from the state. Returns false if it cannot be
 * computed there (no `number`, or a fault). The arena needs RULES_APPLY_ARENA_MAX. */
bool intake_number(const struct rules_program *program, const struct intake *in, int64_t start_s,
                   const struct rules_store *store, struct arena *a, int64_t *ret);

#endif
