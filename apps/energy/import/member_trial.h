/* Evaluates the events that follow from a member list before any is sent, as if the list's
 * admissions were recorded. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_TRIAL_H
#define APPS_ENERGY_IMPORT_MEMBER_TRIAL_H

#include "apps/common/lists/list_import.h"
#include "apps/energy/invoice/journal.h"

struct member_trial {
    struct list_import *import;
    struct mirror *mirror;
    struct arena scratch;
};

struct member_event {
    struct place at; /* of the row that it follows from */
    const char *name;
    json_t *args;              /* each function below takes this reference */
    const char *table, *field; /* what it writes; see struct member_outcome */
    bool quiet;                /* a rejection is not a fault of the list */
};

struct member_outcome {
    bool accepted;
    bool malformed;    /* an argument has not its type; the caller reports which cell that is */
    const char *value; /* of the field, in the ledger's notation; NULL if its row is unchanged */
};

/* After member_list_compare. The caller frees *ret either way. DENIED, TIMEOUT. */
err member_trial_open(struct list_import *m, struct member_trial *ret) ERR_MUST_USE;

/* Only evaluates the event. DENIED, TIMEOUT. */
err member_trial_run(struct member_trial *t, struct member_event event,
                     struct member_outcome *ret) ERR_MUST_USE;

/* If it is accepted, also appends it to the import, and later trials see the rows that it sets.
 * Pointers to rows become invalid. */
err member_trial_add(struct member_trial *t, struct member_event event,
                     struct member_outcome *ret) ERR_MUST_USE;

void member_trial_done(struct member_trial *t);

#endif
