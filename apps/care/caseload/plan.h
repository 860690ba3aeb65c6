/* The events that make the ledger state what a caseload states. They depend only on the two, so a
 * repeated import plans nothing, and an interrupted one plans the rest.
 *
 * A file does not say how old it is. So what is new is sent; a change of what is recorded needs a
 * reason; and a change that seems to undo a later one is held back unless the user insists. */
#ifndef APPS_CARE_CASELOAD_PLAN_H
#define APPS_CARE_CASELOAD_PLAN_H

#include "apps/care/caseload/caseload.h"
#include "apps/care/caseload/recorded.h"
#include "cli/common/option_values.h"

struct planned_event {
    enum scheme_part part;
    const char *action;
    json_t *args;                     /* owned */
    const struct case_record *client; /* her events follow each other, and may depend on that */
    uint64_t line;
    bool may_exist; /* a mandate that another issuer may have attested, unseen by this funder */
    bool is_dropped;
    struct law_event typed;
};

struct plan_totals {
    size_t clients, budgets, agreements, mandates;
    size_t new_budgets, new_agreements, new_mandates;
    int64_t granted, spent; /* cents, of the file's budgets after the import */
};

struct case_plan {
    /* Set by the caller. */
    const struct caseload *file;
    struct recorded *recorded; /* planned wordings are added to it */
    struct findings *findings;
    const char *funder;
    bool serves_city;           /* it is an office that reviews jointly with another party */
    const char *reason;         /* or NULL */
    const json_t *stored_names; /* by party: those that the funder may read */
    const struct option_values *same_people; /* who may have another name, or "*" */
    bool only_new, overwrite;
    int32_t today;
    int64_t longest_years;

    struct planned_event *events; /* owned */
    size_t count;
    struct plan_totals totals;
    json_t *changes;   /* [{line, what, id, fields: [{field, old, new}], held_back?: why}] */
    json_t *moves;     /* [{client, funder, last_day, agreements: [{id, caregiver}]}] */
    json_t *unmanaged; /* ids in full of agreements that the funder does not read */
    size_t held_back;
    bool has_doubts; /* something is held back, and not because of only_new */
    bool needs_reason, affects_claims;
    struct buf salts; /* CSV rows that open the commitments of the events */
    struct arena arena;
};

/* With an error in the findings, nothing may be sent. Free the plan either way. */
void case_plan_make(struct case_plan *p);

/* Accepts an all-zero struct. */
void case_plan_done(struct case_plan *p);

/* ---- for the planners ---- */

#define PLAN_AT(p, record) (&(struct place){.file = (p)->file->path, .line = (record)->line})

/* `rows` has the client's recorded budgets by id, or is NULL. */
void case_plan_budgets(struct case_plan *p, const struct case_record *client, json_t *rows);

void case_plan_agreement(struct case_plan *p, const struct case_record *agreement);
void case_plan_move(struct case_plan *p, const struct case_record *client);
void case_plan_mandate(struct case_plan *p, const struct case_record *mandate);

/* The last day that the budget paid before it came here, by the file or else by the ledger;
 * CIVIL_DAY_MIN if there is none. It may lie after the budget's end. */
int64_t case_plan_paid_through(const struct case_plan *p, const struct case_record *budget);

/* Takes the reference to args. The result is valid until the next call. */
struct planned_event *case_plan_add(struct case_plan *p, const struct case_record *record,
                                    enum scheme_part part, const char *action, json_t *args);

/* Appends a field to an array if its texts differ; "" is no value. Returns whether they do. */
bool case_plan_compare(json_t *fields, const char *field, const char *old, const char *new);

struct change {
    const char *what, *id;
    json_t *fields;    /* from case_plan_compare; case_plan_change takes the reference */
    const char *doubt; /* why it seems to undo something, or NULL */
    bool is_addition;  /* it replaces nothing, and so needs no reason */
};

/* Reports a change, if it has any field. Returns whether its events are to be added. */
bool case_plan_change(struct case_plan *p, const struct case_record *record, struct change change);

/* How far the plan has come. */
struct plan_mark {
    size_t events, changes;
    bool needs_reason, affects_claims;
};

struct plan_mark case_plan_mark(const struct case_plan *p);

/* Drops the events since the mark, and shows their changes as held back. */
void case_plan_hold_back(struct case_plan *p, struct plan_mark mark, const char *why);

/* A new salted commitment to the rows of the record's client, in hexadecimal, for the agreement
 * or mandate with that id. */
const char *case_plan_commit(struct case_plan *p, const struct case_record *record, const char *id);

#endif
