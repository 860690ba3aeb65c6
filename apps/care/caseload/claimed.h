/* The days for which a funder's budgets and agreements have claims. A change of a caseload that
 * reaches them needs a reason. */
#ifndef APPS_CARE_CASELOAD_CLAIMED_H
#define APPS_CARE_CASELOAD_CLAIMED_H

#include "base/arena.h"
#include "base/err.h"
#include "base/map.h"

struct law;

/* From `first` up to the day before `before`. An all-zero struct has no day. */
struct days {
    int64_t first, before;
};

bool days_exist(struct days days);

struct days days_shared(struct days one, struct days other);

/* Both, and the days between them. */
struct days days_joined(struct days one, struct days other);

/* The days that a period gains or loses when its first day, or its `before`, moves. */
struct days days_between(int64_t one, int64_t other);

/* For each id, the days from its first claim to its last. An all-zero struct has no claim. */
struct claimed {
    struct map budgets, agreements;
    struct arena arena;
};

/* Leaves out rejected and withdrawn claims. Free *ret either way. Fails with DENIED, TIMEOUT or
 * INVALID. */
err claimed_read(const struct law *care, struct claimed *ret) ERR_MUST_USE;

struct days claimed_from_budget(const struct claimed *c, const char *id);
struct days claimed_under_agreement(const struct claimed *c, const char *id);

void claimed_done(struct claimed *c);

#endif
