/* Reads the scheme's tables, and sends the events that change them, or says who must. */
#ifndef APPS_CARE_APPLY_CHANGE_H
#define APPS_CARE_APPLY_CHANGE_H

#include "apps/care/apply/run.h"

/* Adds a table's rows to an object, under their keys joined by "/". A contract or table that is not
 * deployed has none. Sets *ret_partial, which may be NULL, if the profile may not read them all. */
err change_read_table(struct run *r, enum care_contract contract, const char *table, json_t *rows,
                      bool *ret_partial) ERR_MUST_USE;

enum change_signers {
    SIGNERS_FUNDER,
    SIGNERS_OFFICE_AND_CITY,
    SIGNERS_WITH_AUDITOR,
    SIGNERS_COUNCIL_AND_COURT
};

/* One step of the plan: events of one kind, which travel in one request. */
struct change {
    const char *what;
    enum care_contract contract;
    const char *action;
    json_t *args; /* an object, or an array with one for each event; change_make frees it */
    enum change_signers by;
    const char *funder;    /* with SIGNERS_FUNDER */
    const char *waits_for; /* another step, or NULL */
    bool ends_something;   /* it needs --remove-missing */
};

struct changes {
    struct run *run;
    json_t *unsent;     /* the lines of request files, by the signers who are still missing */
    json_t *for_signer; /* the lines of --unsigned */
};

/* Sends it, keeps it for a request file, or only reports it. */
err change_make(struct changes *all, const struct change *c) ERR_MUST_USE;

/* Whether the profile has the key of one of its signers. */
err change_is_ours(struct run *r, const struct change *c, bool *ret) ERR_MUST_USE;

/* Signs and writes the request files. */
err changes_write(struct changes *all) ERR_MUST_USE;

#endif
