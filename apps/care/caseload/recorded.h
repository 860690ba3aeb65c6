/* The cases that a funder reads in the ledger. Rows are JSON, with their keys among the fields. */
#ifndef APPS_CARE_CASELOAD_RECORDED_H
#define APPS_CARE_CASELOAD_RECORDED_H

#include <jansson.h>

#include "apps/care/caseload/columns.h"
#include "apps/care/scheme.h"

struct recorded {
    /* By id: the row, with `awarded`, `opening`, and the cents of `granted` and `spent`. */
    json_t *budgets;
    /* By id: {wordings: [oldest first], corrections: [], approvals: []}. */
    json_t *agreements;
    json_t *mandates; /* by holder: an array of attestations */
    json_t *deaths;   /* by holder: the row, if this funder has noted it */
    json_t *referred; /* by holder: the set of funders to which she is referred */
    json_t *admitted; /* the set of funders that work alone, also former ones */
    json_t *parties;  /* the set of all people in these rows */
};

/* Free *ret either way. Fails with DENIED, TIMEOUT or INVALID. */
err recorded_read(struct scheme *scheme, struct recorded *ret) ERR_MUST_USE;

/* Adds the cents of `avail` to the budgets. */
err recorded_read_left(struct scheme *scheme, struct recorded *r) ERR_MUST_USE;

/* Whether it has this person, budget or agreement; `recorded` is a struct recorded. */
bool recorded_has(const void *recorded, enum case_subject subject, const char *name);

/* Whether several funders manage one of `agreements`. */
bool recorded_is_shared(const json_t *agreement);

/* The set of those whom the budgets, agreements and mandates name, as a new object. */
json_t *recorded_people(const struct recorded *r);

/* CIVIL_DAY_MAX without that field, as for an open end. */
int32_t recorded_day(const json_t *row, const char *field);

/* 0 without that field. */
int64_t recorded_cents(const json_t *row, const char *field);

/* Accepts an all-zero struct. */
void recorded_done(struct recorded *r);

#endif
