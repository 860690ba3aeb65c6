/* Checks and submits the events of a plan. A client's events share a request wherever they fit.
 * What a contract rejects goes to the plan's findings, at its line. */
#ifndef APPS_CARE_CASELOAD_SEND_H
#define APPS_CARE_CASELOAD_SEND_H

#include "apps/care/caseload/plan.h"

/* Type-checks all events, and has a node evaluate them without recording any. Drops the mandates
 * that exist already. Fails with TIMEOUT. */
err case_send_check(struct case_plan *p, struct scheme *scheme) ERR_MUST_USE;

struct send_result {
    size_t requests, accepted, rejected;
};

/* After case_send_check. With `write_unsigned`, the requests go to the file of --out. INVALID
 * without the funder's key; DENIED, TIMEOUT, IO. */
err case_send_events(struct case_plan *p, struct scheme *scheme, bool write_unsigned,
                     struct send_result *ret) ERR_MUST_USE;

#endif
