/* Groups days into the periods of timesheets and claims, and decides what each one needs. */
#ifndef APPS_CARE_HOURS_PLAN_H
#define APPS_CARE_HOURS_PLAN_H

#include "apps/care/hours/match.h"
#include "cli/common/option_values.h"

enum { MONTH_DAYS_MAX = 31 };

/* What the signer is to an agreement. */
enum hours_role { ROLE_CAREGIVER, ROLE_HOLDER, ROLE_OFFICER };

enum period_action {
    PERIOD_UNCHANGED,
    PERIOD_CHANGED, /* but nothing is sent; a notice says what would be needed */
    PERIOD_HAND_OVER,
    PERIOD_FILE,
    PERIOD_REPLACE, /* withdraws the recorded claim, and files again */
    PERIOD_CORRECT,
    PERIOD_DROP, /* the correction that waits, since the claim is right as it is */
};

struct period {
    struct case_agreement *agreement;
    enum hours_role role;
    int32_t from, before;
    const struct case_budget *budget; /* NULL for a caregiver */
    struct case_claim *recorded;      /* the claim that has these days already, or NULL */
    const struct care_day *days[CLAIM_DAYS_MAX];
    size_t day_count; /* with the kept ones; if it is 0, days[0] only has a place in the file */
    enum period_action action;
    bool repeats_claim, repeats_draft; /* it has the hours of that claim, or of its correction */
    bool is_outdated;    /* its claim would be decided otherwise, and is not filed again */
    int64_t no, attempt; /* of the new claim; for a correction, `no` is its own */

    /* From the dry run, and then from the ledger. */
    struct case_claim decision; /* its status is NULL if there is none, or it is not readable */
    const char *reasons;        /* their codes, or NULL */
    bool has_draft;             /* a correction waits, */
    int64_t draft_after;        /* and makes this amount due; FIGURE_UNKNOWN if it is not ours */
    int64_t cent_minutes;       /* of the corrected days; see case_days_cent_minutes */
    bool is_estate, is_refused;
};

struct plan_options {
    bool replaces, corrects;
    struct option_values corrected_again; /* ids of claims whose correction the file may undo */
};

struct hours_plan {
    struct period *periods; /* owned; by holder and agreement */
    size_t count;
    size_t days_left_out;
    const uint64_t *other_funder_lines; /* as in struct care_days */
    size_t strange_count;
    size_t sheets_too_recent; /* for the report; see waiting.h */
};

/* After cases_load_claims. Errors in the file go to the findings. Call hours_plan_done also after a
 * failure. */
err hours_plan_make(struct cases *c, struct care_days days, const struct plan_options *options,
                    struct findings *f, struct hours_plan *ret) ERR_MUST_USE;

/* The period of a recorded claim, or NULL. */
const struct period *hours_plan_find(const struct hours_plan *plan, const struct case_claim *claim);

/* Whether its hours are recorded already; see repeats.h. */
bool period_is_repeated(const struct period *p);

/* Makes it the next attempt of its recorded claim, which is withdrawn if it is held. */
void period_file_again(struct period *p);

/* Whether a correction would pay minutes of this day that a decision has refused. */
bool period_undoes_refusal(const struct period *p, const struct care_day *d);

/* Of its decision. */
bool period_has_reason(const struct period *p, const char *code);

/* Whether it needs a request. */
bool period_is_sent(const struct period *p);

/* Whether it makes a new claim. */
bool period_is_filed(const struct period *p);

/* The claim as it stands after the import, or NULL. */
const struct case_claim *period_claim(const struct period *p);

/* What the client's own money may add to a held claim, once it is confirmed. Officers do not read
 * how much she has. */
int64_t period_own_at_most(const struct period *p);

/* The minutes of a day that officers have allowed against the rules, which a correction keeps. */
int64_t period_exception(const struct period *p, const struct care_day *d);

void hours_plan_done(struct hours_plan *plan);

#endif
