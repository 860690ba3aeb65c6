#include "apps/care/hours/lateness.h"

/* The contract then takes the handover from the timesheet. */
static bool has_sheet(const struct period *p)
{
    const struct case_sheet *s = p->agreement->sheets;
    while (s != NULL && s->from > p->from) {
        s = s->next;
    }
    return s != NULL && p->before <= s->before;
}

static bool is_late_by_default(const struct hours_requests *r, const struct period *p)
{
    bool has_received = r->received != NO_DAY;
    bool has_handover = r->handed_over != NO_DAY || has_sheet(p);
    for (size_t i = 0; i < p->day_count; i++) {
        has_received |= p->days[i]->received != NO_DAY;
        has_handover |= p->days[i]->handed_over != NO_DAY;
    }
    return !has_received && ((period_has_reason(p, "R03") && !has_handover) ||
                             (period_has_reason(p, "R04") && p->role == ROLE_OFFICER));
}

static void check_late_period(const struct hours_requests *r, struct period *p)
{
    const struct place *at = &p->days[0]->at;
    const struct bytes id = bytes_text(p->agreement->id);
    if (is_late_by_default(r, p) && !case_claim_is_alive(&p->decision)) {
        p->is_refused = true;
        find_fault(r->findings, at, id,
                   "this claim would be rejected as late, because today stands in for its dates; "
                   "give --received DATE, even if that is today, or --handed-over-on DATE");
    } else if (is_late_by_default(r, p)) {
        find_warning(r->findings, at, id,
                     "this claim is held as late, because today stands in for its dates; if they "
                     "were earlier, give --received DATE or --handed-over-on DATE, with --replace");
    }
    if (p->role == ROLE_HOLDER && period_has_reason(p, "R03") &&
        civil_day_month(p->before) != p->before) {
        find_note(r->findings, at, id,
                  "the term for this part of a month runs from the part's last day; for a paper "
                  "claim that an officer enters, it runs from the end of the month");
    }
}

void lateness_check(const struct hours_requests *r)
{
    for (size_t i = 0; i < r->plan->count; i++) {
        struct period *p = &r->plan->periods[i];
        if (period_is_filed(p) && !p->is_refused && p->decision.status != NULL &&
            p->decision.is_late) {
            check_late_period(r, p);
        }
    }
}
