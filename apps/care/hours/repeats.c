#include "apps/care/hours/repeats.h"

#include <stdlib.h>

#include "apps/care/corrections/tasks.h"
#include "base/mem.h"

struct repeats {
    const struct hours_requests *requests;
    const struct plan_options *options;
    struct findings *findings;
};

static bool is_held(const struct case_claim *claim)
{
    return strcmp(claim->status, "held") == 0;
}

static struct bytes claim_name(const struct period *p)
{
    return bytes_text(p->recorded->id);
}

/* ---- what is tried ---- */

/* What officers have decided or proposed stands. */
static bool may_file_again(const struct period *p)
{
    const struct case_claim *old = p->recorded;
    return old->paid == 0 && !old->is_reviewed && old->draft == NULL &&
           (is_held(old) || strcmp(old->status, "rejected") == 0);
}

/* Whether an officer has put more into the waiting correction than a file can say. */
static bool is_drafted_by_hand(const struct period *p)
{
    const struct case_claim *old = p->recorded;
    for (size_t i = 0; i < p->day_count; i++) {
        const struct case_day *drafted = case_day_find(&old->draft->days, p->days[i]->day);
        const struct case_day *decided = case_day_find(&old->days, p->days[i]->day);
        if (drafted == NULL) {
            continue;
        }
        const bool is_exception = drafted->despite_fault || drafted->despite_hours;
        const bool lifts_limit = decided != NULL && decided->has_limit && !drafted->has_limit;
        if (lifts_limit || (is_exception && drafted->minutes > period_exception(p, p->days[i]))) {
            return true;
        }
    }
    return strcmp(old->draft->budget, old->budget) != 0;
}

static bool has_cut_day(const struct case_claim *claim)
{
    for (size_t i = 0; i < claim->days.count; i++) {
        const struct case_day *d = &claim->days.items[i];
        if (d->minutes < d->filed && d->code[0] != '\0') {
            return true;
        }
    }
    return false;
}

static bool may_correct(const struct repeats *r, const struct period *p)
{
    const struct case_claim *old = p->recorded;
    if (p->role != ROLE_OFFICER || is_held(old) || strcmp(old->status, "objected") == 0 ||
        (p->repeats_draft && is_drafted_by_hand(p))) {
        return false;
    }
    if (!p->repeats_claim) {
        return true;
    }
    for (size_t i = 0; i < p->day_count; i++) {
        if (!period_undoes_refusal(p, p->days[i])) {
            continue;
        }
        if (r->options->corrects && old->is_reviewed && has_cut_day(old)) {
            find_warning(
                r->findings, &p->days[i]->at, claim_name(p),
                "a review has refused hours of this day, so the claim is not judged "
                "again; to correct its other days, enter only the hours that were allowed");
        }
        return false;
    }
    return r->options->corrects || old->paid < old->claimed;
}

/* The period as it would be sent; unchanged if there is nothing to try. */
static err make_trial(const struct repeats *r, const struct period *p, struct period *ret)
{
    const struct case_claim *old = p->recorded;
    *ret = *p;
    if (may_file_again(p) && (is_held(old) || r->options->replaces || p->role != ROLE_OFFICER)) {
        period_file_again(ret);
    } else if (may_correct(r, p)) {
        ret->action = PERIOD_CORRECT;
        return cases_next_correction(r->requests->cases, old, &ret->no);
    }
    return err_ok();
}

/* ---- filing again ---- */

/* Other claims may hold it for a week's hours by now, which is no reason to file it again. */
static bool is_decided_otherwise(const struct case_claim *old, const struct case_claim *now)
{
    if (now->paid + now->waiting != old->waiting || now->is_late != old->is_late) {
        return true;
    }
    return is_held(old) &&
           (now->shortfall != old->shortfall || (now->is_doubted && !old->is_doubted));
}

static void decide_filing(const struct repeats *r, struct period *p, const struct period *trial)
{
    const struct case_claim *old = p->recorded;
    const struct case_claim *now = &trial->decision;
    const struct place *at = &p->days[0]->at;
    if (now->status == NULL) {
        return;
    }
    const bool is_due = is_decided_otherwise(old, now) && (old->is_late || !now->is_late);
    if (is_due && r->options->replaces) {
        period_file_again(p);
    } else if (is_due) {
        p->is_outdated = true;
        find_warning(r->findings, at, claim_name(p),
                     "these hours would be decided otherwise now; give --replace to file them "
                     "again");
        findings_suggest(r->findings, "replace", NULL);
    } else if (now->is_late && r->options->replaces) {
        find_warning(r->findings, at, claim_name(p),
                     "this claim is late with these dates, and is not filed again");
    }
}

/* ---- corrections ---- */

/* Less is left to `care recalculate`, which also knows when days belong to another budget. */
static bool pays_more(const struct period *p, const struct period *trial)
{
    const struct case_claim *old = p->recorded;
    if (trial->draft_after == FIGURE_UNKNOWN || trial->draft_after == 0) {
        return false;
    }
    const bool stays_short = old->shortfall > 0 && trial->draft_after < trial->cent_minutes / 60;
    if (stays_short && p->budget != NULL && !p->budget->pays_in_part) {
        return false;
    }
    /* Minutes that count are paid by a recalculation, once the budget has money again. */
    const bool counts_more = trial->cent_minutes > case_days_cent_minutes(&old->days);
    return trial->draft_after > old->paid || (trial->draft_after == old->paid && counts_more);
}

/* Whether the correction that waits already does what the file asks for. */
static bool draft_stands(const struct period *p, const struct period *trial)
{
    const struct case_draft *draft = p->recorded->draft;
    if (draft == NULL || !(p->repeats_draft || draft->is_recalculated)) {
        return false;
    }
    if (trial->draft_after == FIGURE_UNKNOWN) {
        return true;
    }
    return draft->is_recalculated ? trial->draft_after <= draft->after
                                  : trial->draft_after == draft->after;
}

static void decide_correction(const struct repeats *r, struct period *p, const struct period *trial)
{
    const struct case_claim *old = p->recorded;
    const struct place *at = &p->days[0]->at;
    const bool is_due = !p->repeats_claim || pays_more(p, trial);
    const bool has_wrong_draft = old->draft != NULL && !old->draft->is_recalculated;
    if (draft_stands(p, trial)) {
        p->has_draft = p->repeats_draft;
    } else if (is_due && r->options->corrects) {
        p->action = PERIOD_CORRECT;
        p->no = trial->no;
    } else if (has_wrong_draft && r->options->corrects) {
        p->action = PERIOD_DROP;
    } else if (has_wrong_draft) {
        p->action = PERIOD_CHANGED;
        find_left_out(
            r->findings, at, claim_name(p),
            "a correction with other hours or another amount waits for this claim; if the "
            "file is right, give --correct --reason TEXT");
        findings_suggest(r->findings, "correct", NULL);
    } else if (is_due) {
        find_warning(r->findings, at, claim_name(p),
                     "more is due for these hours now; to propose a correction, give --correct "
                     "--reason TEXT");
        findings_suggest(r->findings, "correct", NULL);
    } else if (trial->draft_after != FIGURE_UNKNOWN && trial->draft_after < old->paid) {
        find_warning(r->findings, at, claim_name(p),
                     "a correction would pay less for the same hours, and is not proposed; after a "
                     "changed fact, recalculate the claims");
    }
}

static void decide(const struct repeats *r, struct period *p, const struct period *trial)
{
    const struct case_claim *old = p->recorded;
    if (may_file_again(p) && old->is_late && !is_held(old) && !r->options->replaces) {
        find_warning(
            r->findings, &p->days[0]->at, claim_name(p),
            "this claim was rejected as late; if its dates were wrong, give the right ones "
            "and --replace");
        findings_suggest(r->findings, "replace", NULL);
    } else if (period_is_filed(trial)) {
        decide_filing(r, p, trial);
    } else if (p->role == ROLE_OFFICER) {
        decide_correction(r, p, trial);
    }
}

/* The trials are a plan of their own, so that no other period sees their effects. One that the
 * contract refuses has no outcome, and is no fault of the file. */
static err try_and_decide(const struct repeats *r, struct hours_plan *trials,
                          struct findings *refusals)
{
    const struct hours_plan *plan = r->requests->plan;
    for (size_t i = 0; i < plan->count; i++) {
        if (period_is_repeated(&plan->periods[i])) {
            TRY(make_trial(r, &plan->periods[i], &trials->periods[trials->count++]));
        }
    }
    struct hours_requests requests = *r->requests;
    requests.plan = trials;
    requests.findings = refusals;
    requests.reason = TRIAL_REASON;
    requests.allows_after_death = true;
    TRY(hours_requests_try(&requests));
    const struct period *trial = trials->periods;
    for (size_t i = 0; i < plan->count; i++) {
        if (period_is_repeated(&plan->periods[i])) {
            decide(r, &plan->periods[i], trial++);
        }
    }
    return err_ok();
}

err hours_repeats_decide(const struct hours_requests *r, const struct plan_options *options)
{
    const struct repeats repeats = {.requests = r, .options = options, .findings = r->findings};
    struct hours_plan trials = {.periods = mem_new(r->plan->count + 1, sizeof *trials.periods)};
    struct findings refusals = {0};
    const err e = try_and_decide(&repeats, &trials, &refusals);
    findings_done(&refusals);
    hours_plan_done(&trials);
    return e;
}
