/* The events that make the ledger state what a caseload states. They depend only on the two, so a
 * repeated import plans nothing, and an interrupted one plans the rest.
 *
 * A file says how things are from now on. A change needs a reason if it reaches days that are
 * decided, which means claimed or paid, or if it undoes a later change. A reason never chooses the
 * day from which a change applies. */
#ifndef APPS_CARE_CASELOAD_PLAN_H
#define APPS_CARE_CASELOAD_PLAN_H

#include "apps/care/caseload/caseload.h"
#include "apps/care/caseload/claimed.h"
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

/* The last day of a budget, agreement or representative that the file lacks. */
struct case_end {
    const char *name;
    int32_t last_day;
};

struct case_plan {
    /* Set by the caller. */
    const struct caseload *file;
    struct recorded *recorded; /* planned wordings are added to it */
    struct claimed claimed;    /* the plan frees it */
    const struct numbering *numbering;
    struct findings *findings;
    const char *funder;
    bool serves_city;           /* it is an office that reviews jointly with another party */
    const char *reason;         /* or NULL */
    const json_t *stored_names; /* by party: those that the funder may read */
    const struct option_values *same_people; /* who may have another name, or "*" */
    const struct case_end *ends;
    size_t end_count;
    bool has_terms_from;
    int32_t terms_from; /* the first day of changed terms whose row gives none */
    int32_t today;
    int64_t longest_years;

    struct planned_event *events; /* owned */
    size_t count;
    struct plan_totals totals;
    json_t *changes;   /* [{line, what, id, client?, fields: [{field, old, new}], past?: how}] */
    json_t *moves;     /* [{client, funder, last_day, agreements: [{id, caregiver}]}] */
    json_t *unmanaged; /* ids in full of agreements that the funder does not read */
    /* Of the client who is being planned: the days that her budgets paid before they came here, and
     * those of their claims. */
    struct days opened_days, claimed_days;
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

/* Comes before her other events. `agreements` has her recorded ones by id, or is NULL. */
void case_plan_omitted(struct case_plan *p, const struct case_record *client, json_t *budgets,
                       json_t *agreements);

void case_plan_agreement(struct case_plan *p, const struct case_record *agreement);
void case_plan_move(struct case_plan *p, const struct case_record *client);
void case_plan_mandate(struct case_plan *p, const struct case_record *mandate);

/* Ends the attestation `was` after that day. */
void case_plan_shorten_mandate(struct case_plan *p, const struct case_record *m, const json_t *was,
                               int32_t last);

/* The days that a recorded budget paid before it came here. */
struct days case_plan_opened_days(const json_t *budget);

/* The decided days of a recorded budget or agreement of the client who is being planned. */
struct days case_plan_budget_decided(const struct case_plan *p, const json_t *budget);
struct days case_plan_agreement_decided(const struct case_plan *p, const char *id);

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
    json_t *fields;      /* from case_plan_compare; case_plan_change takes the reference */
    struct days days;    /* that it reaches */
    struct days decided; /* of its subject */
    const char *doubt;   /* why it needs a reason even on other days, or NULL */
};

bool change_needs_reason(const struct change *change);

/* Reports a change, if it has any field, and returns whether it has. */
bool case_plan_change(struct case_plan *p, const struct case_record *record, struct change change);

/* A new salted commitment to the rows of the record's client, in hexadecimal, for the agreement
 * or mandate with that id. */
const char *case_plan_commit(struct case_plan *p, const struct case_record *record, const char *id);

#endif
