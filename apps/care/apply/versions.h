/* The contract versions that a scheme lacks: versions.c renders them, deployment.c sends them. */
#ifndef APPS_CARE_APPLY_VERSIONS_H
#define APPS_CARE_APPLY_VERSIONS_H

#include "apps/care/apply/run.h"

/* In the run's arena. */
struct planned_version {
    const char *contract;
    const char *what;        /* "deploy X" or "upgrade X to version N from DAY" */
    const char *differences; /* each line follows a line feed */
    struct bytes text, policy;
    bool follows_planned; /* it replaces the previous element */
    struct planned_version *next;
};

/* In the order of deployment. It changes nothing. Fails with INVALID if the templates refuse the
 * settings. */
err versions_plan(struct run *r, struct planned_version **ret) ERR_MUST_USE;

/* Writes them to the file of --out, or proposes those that the ledger takes now. */
err deployment_apply(struct run *r, const struct planned_version *first) ERR_MUST_USE;

#endif
