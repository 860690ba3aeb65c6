/* Evaluates the events that follow from a member list before any is sent, as if the import's
 * earlier events were recorded, and reads the tables with or without those events. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_TRIAL_H
#define APPS_ENERGY_IMPORT_MEMBER_TRIAL_H

#include "apps/common/lists/list_import.h"
#include "apps/energy/invoice/journal.h"

struct member_trial {
    struct list_import *import;
    struct state_cache *mirror;   /* the state after the import's events */
    struct state_cache *recorded; /* the state before them */
    struct arena scratch;
};

struct member_event {
    struct place at; /* of the row that it follows from */
    const char *name;
    json_t *args;              /* each function below takes this reference */
    const char *table, *field; /* what it writes, or NULL; see struct member_outcome */
    bool quiet;                /* a rejection is not reported as an error in the list */
};

struct member_outcome {
    bool accepted;
    bool malformed;    /* an argument has the wrong type; the caller reports the cell */
    const char *value; /* of the field, in the ledger's notation; NULL if its row is unchanged */
};

void member_trial_open(struct list_import *m, struct member_trial *ret);

/* Evaluates a row that is already in the import. Later trials see its effects, and a rejection is
 * reported as an error in the list. Fails with DENIED or TIMEOUT. */
err member_trial_row(struct member_trial *t, const struct import_row *row,
                     bool *ret_accepted) ERR_MUST_USE;

/* Evaluates the event without adding it to the import. Fails with DENIED or TIMEOUT. */
err member_trial_run(struct member_trial *t, struct member_event event,
                     struct member_outcome *ret) ERR_MUST_USE;

/* If it is accepted, also appends it to the import, and later trials see the rows that it sets.
 * Pointers to rows become invalid. */
err member_trial_add(struct member_trial *t, struct member_event event,
                     struct member_outcome *ret) ERR_MUST_USE;

/* Like member_trial_add, for arguments that were checked. A malformed argument is also reported as
 * an error in the list. */
err member_trial_send(struct member_trial *t, struct member_event event,
                      bool *ret_accepted) ERR_MUST_USE;

enum member_state { MEMBER_RECORDED, MEMBER_PLANNED };

/* Returns a new array of the rows under a prefix such as `tariff["roof"]`, in key order. Each has
 * its fields, and its keys in the array "keys". Fails with DENIED or TIMEOUT. */
err member_trial_rows(struct member_trial *t, enum member_state state, json_t **ret,
                      const char *prefix, ...) ERR_PRINTF(4, 5) ERR_MUST_USE;

/* The last key of such a row, as a text and as a day. */
const char *member_row_key(const json_t *row);
int32_t member_row_day(const json_t *row);

/* Of such rows whose last key is a day, the latest that is not after `day`; or NULL. */
json_t *member_rows_on(const json_t *rows, int32_t day);

/* Gets the value that an event has given a parameter for that day, in the import's arena. *ret is
 * NULL if the value in the text of `program`, the version in force, applies. Fails with DENIED or
 * TIMEOUT. */
err member_trial_parameter(struct member_trial *t, const struct rules_program *program,
                           const char *name, int32_t day, const char **ret) ERR_MUST_USE;

/* Fails with DENIED if rows that were read are hidden from the profile. */
err member_trial_check_complete(const struct member_trial *t) ERR_MUST_USE;

void member_trial_done(struct member_trial *t);

#endif
