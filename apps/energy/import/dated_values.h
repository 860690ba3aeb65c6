/* Makes a dated value of a meter, such as its price or its taxes, agree with a member list.
 *
 * A value is an object of texts by the list's column names, without the blank ones. A row's cells
 * replace those of the recorded value, so a column that the list lacks changes nothing. They apply:
 *
 *     with a day            from that day, also in place of later values
 *     without               from the coming month, until a later value
 *                           or, if it is the first of a meter without readings, from its start
 *
 * Each month is compared with what the import's earlier events leave, and a difference is sent. */
#ifndef APPS_ENERGY_IMPORT_DATED_VALUES_H
#define APPS_ENERGY_IMPORT_DATED_VALUES_H

#include "apps/energy/import/member_trial.h"

/* What a meter's rows say. */
struct dated_meter {
    struct member_trial *trial;
    struct place at;
    const char *meter, *owner;
    const char *number; /* NULL: unknown */
    json_t *cells;      /* by column; null is blank */
    int32_t since;      /* NO_DAY: blank */
    int32_t first_day;  /* of the meter; NO_DAY: blank, or admitted before */
    bool is_new;        /* this import admits it */
};

struct dated_kind {
    const char *table;  /* whose keys are the meter and a day */
    const char *since;  /* the column that dates it */
    bool of_producers;  /* else of consuming meters */
    bool restores;      /* the import's earlier events overwrite it, which is undone */
    const char *shared; /* a column that the admission also applies, or NULL */
    /* Columns that count only while the producers sell or, for consuming meters, the community. */
    const char *for_one_seller[2];
    /* Fills `cells` from a row of that side, and reports wrong ones. */
    void (*read_row)(struct list_import *m, const struct import_row *row, const json_t *context,
                     json_t *cells);
    /* Fills `value` from the table's row that applies on the day, which may be NULL. */
    err (*read_value)(const struct dated_meter *meter, enum member_state state, int32_t day,
                      const json_t *row, json_t *value);
    /* Gives a value the form in which the contract would record it on that day. */
    err (*normalize)(const struct dated_meter *meter, int32_t day, json_t *value);
    /* Sets the name of the event that records the value, and its arguments but `meter`, `since` and
     * `reason`. Leaves the name NULL after reporting that there is none. */
    err (*make_event)(const struct dated_meter *meter, int32_t day, const json_t *value,
                      struct member_event *event);
    /* Reports what else is doubtful about a meter's rows. */
    err (*check)(const struct dated_meter *meter, const struct dated_kind *kind); /* optional */
};

/* Appends events to the import, and to `changes` (member_changes.h) one object for each changed
 * column. `context` goes to read_row. DENIED, TIMEOUT. */
err dated_values_plan(struct member_trial *t, const struct dated_kind *kind, const json_t *context,
                      json_t *changes) ERR_MUST_USE;

/* A new object: the meter's value on that day. DENIED, TIMEOUT. */
err dated_value_on(const struct dated_meter *meter, const struct dated_kind *kind,
                   enum member_state state, int32_t day, json_t **ret) ERR_MUST_USE;

/* Otherwise the community sells on that day. DENIED, TIMEOUT. */
err dated_values_producers_sell(struct member_trial *t, int32_t day, bool *ret) ERR_MUST_USE;

/* Copies a text, if `from` has one under that name. */
void dated_value_copy(const json_t *from, const char *name, json_t *to, const char *new_name);

#endif
