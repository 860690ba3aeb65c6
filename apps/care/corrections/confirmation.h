/* Finds, by dry runs, what a second officer can confirm now, and sends it. */
#ifndef APPS_CARE_CORRECTIONS_CONFIRMATION_H
#define APPS_CARE_CORRECTIONS_CONFIRMATION_H

#include "apps/care/corrections/casebook.h"

enum confirmation_action {
    ACTION_CONFIRM,
    ACTION_DROP,    /* proposals are dropped, and paper claims withdrawn */
    ACTION_PROPOSE, /* all hours of the paper claims that have no proposal are allowed */
};

struct confirmation {
    /* Set by the caller. */
    struct casebook *book;
    enum confirmation_action action;
    unsigned kinds;     /* a bit for each entry_kind that is selected */
    const char *reason; /* of ACTION_PROPOSE, or NULL */

    struct entries ready;      /* the contract accepts them, in this order */
    struct entries blocked;    /* each with its obstacle */
    struct entries unproposed; /* paper claims */
    bool recalculation_due;    /* once `ready` is confirmed */
    /* Set by confirmation_submit. */
    struct entries rejected;
    struct entries overpaid;
};

/* Reads or rereads the claims, and fills the lists. */
err confirmation_find(struct confirmation *c) ERR_MUST_USE;

/* Applies the action to `ready`. */
err confirmation_submit(struct confirmation *c) ERR_MUST_USE;

void confirmation_done(struct confirmation *c);

#endif
