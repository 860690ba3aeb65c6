#include "apps/care/caseload/paid_days.h"

#include <string.h>

static bool begins_in_paid_days(const struct budget_span *later, const struct budget_span *ended)
{
    return ended->last < later->first && later->first <= ended->paid_through;
}

/* As `follows` in contracts/src/care.rules, which bars the paid days by itself. */
static bool follows(struct budget_spans all, const struct budget_span *later,
                    const struct budget_span *ended)
{
    if (!ended->is_granted || !begins_in_paid_days(later, ended)) {
        return false;
    }
    if (strcmp(later->law, ended->law) == 0) {
        return true;
    }
    for (const struct budget_span *other = all.items; other < all.items + all.count; other++) {
        const bool succeeds =
            strcmp(other->law, ended->law) == 0 && begins_in_paid_days(other, ended);
        const bool ran_beside = strcmp(other->law, later->law) == 0 &&
                                other->first <= ended->last && ended->last <= other->last;
        if (other->is_granted && (succeeds || ran_beside)) {
            return false;
        }
    }
    return true;
}

struct paid_twice paid_days_find(struct budget_spans all, const struct budget_span *budget,
                                 const char *law)
{
    const struct budget_span *const end = all.items + all.count;
    int64_t barred =
        budget->paid_through >= budget->first ? budget->paid_through : budget->first - 1;
    for (const struct budget_span *other = all.items; other < end; other++) {
        if (other->paid_through > barred && follows(all, budget, other)) {
            barred = other->paid_through;
        }
    }
    struct paid_twice found = {.through = barred};
    for (const struct budget_span *other = all.items; other < end; other++) {
        const int64_t through =
            other->paid_through < budget->last ? other->paid_through : budget->last;
        if (through > found.through && through >= other->first &&
            (law == NULL || strcmp(other->law, law) == 0)) {
            found = (struct paid_twice){other, through};
        }
    }
    return found;
}
