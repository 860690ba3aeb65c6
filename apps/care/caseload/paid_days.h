/* Days that one budget of a client paid before it came here, and that another would pay again. */
#ifndef APPS_CARE_CASELOAD_PAID_DAYS_H
#define APPS_CARE_CASELOAD_PAID_DAYS_H

#include <stddef.h>
#include <stdint.h>

struct budget_span {
    const char *id, *law;
    int64_t first, last;
    int64_t paid_through; /* CIVIL_DAY_MIN: no day; it may lie after `last` */
    bool is_granted;      /* its amount is above zero */
};

struct budget_spans {
    struct budget_span *items;
    size_t count;
};

struct paid_twice {
    const struct budget_span *by; /* NULL: there is no such day */
    int64_t through;
};

/* The last such day that the contract lets `budget` pay. `all` are the client's, and include it.
 * Only budgets under `law` count, unless that is NULL. */
struct paid_twice paid_days_find(struct budget_spans all, const struct budget_span *budget,
                                 const char *law);

#endif
