/* Turns amounts with due dates into payments. It reads nothing. */
#ifndef APPS_COMMON_DUES_DUES_PLAN_H
#define APPS_COMMON_DUES_DUES_PLAN_H

#include "apps/common/dues/dues.h"

struct dues_part {
    int64_t cents; /* above zero */
    int32_t due;   /* or NO_DAY */
    bool overdue;
};

/* What a party owes apart from open orders. */
struct dues_debt {
    const struct dues_part *parts; /* by due date */
    size_t count;
    bool in_one_debit;      /* the contract collects it all at once, due or not */
    int32_t billed;         /* with in_one_debit: since when its oldest part can be collected */
    bool costs_if_late;     /* the contract charges by the calendar, whoever has a mandate */
    bool arrears_untried;   /* its overdue part awaits its first debit, which is never late */
    int64_t smallest_debit; /* less waits */
    int32_t pay_by;         /* the next deadline for what is overdue, or NO_DAY */
};

/* Does nothing for an amount of zero. */
void dues_append(struct dues_case *c, struct payment p, struct arena *a);

/* Appends what `open` has beyond the payments so far, as carried. */
void dues_carry_rest(struct dues_case *c, enum payment_reason reason, struct arena *a);

/* The sum of its payments. */
int64_t dues_planned(const struct dues_case *c);

/* The earliest day on which an export would collect some of it. */
int32_t dues_first_debit_day(const struct dues_debt *debt, int32_t today);

/* Appends the payments, and adds to `overdue`. */
void dues_plan(struct dues_case *c, const struct dues_debt *debt, const struct dues_means *means,
               int32_t today, struct arena *a);

#endif
