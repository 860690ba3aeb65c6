/* The agreements, budgets, timesheets and claims that the signer of an hours file may read.
 * Everything lives in one arena. Money is in cents. */
#ifndef APPS_CARE_HOURS_CASES_H
#define APPS_CARE_HOURS_CASES_H

#include "apps/care/caseload/numbering.h"
#include "apps/care/scheme.h"
#include "base/map.h"
#include "clients/core/row_fields.h"

enum { CARE_KINDS_MAX = 8, CLAIM_DAYS_MAX = 62 }; /* as in the contracts */

struct agreement_version {
    struct agreement_version *earlier;
    int32_t from, until;
    const char *caregiver;
    int64_t rate; /* FIGURE_UNKNOWN if the agreement is not readable */
    const char *kinds[CARE_KINDS_MAX];
    size_t kind_count;
    bool may_top_up; /* from the client's own money; also true if it is not readable */
};

struct case_budget {
    struct case_budget *next; /* of the same holder */
    const char *id, *holder;
    int32_t from, before;
    int32_t paid_through; /* before it, or the one that it follows, came here; or NO_DAY */
    bool reviews_hours;   /* instead of cutting those above the agreement */
    bool pays_in_part;    /* if it is short for a claim */
};

/* What the file that is imported says of a recorded day. */
enum day_in_file { DAY_NOT_NAMED, DAY_STATED, DAY_REMOVED };

struct case_day {
    int32_t day;
    int64_t filed, minutes, rate; /* minutes: those that count; rate: as asked */
    int64_t allowed;              /* those that would count if there were money for them */
    int64_t price;                /* the rate that the budget pays */
    const char *code;             /* why they were cut, or "" */
    bool despite_fault;           /* a code other than R11 and R19 was known when it was decided */
    bool despite_hours;           /* R11 was */
    bool despite_rate;            /* R09 was */
    bool has_limit;               /* officers have limited its minutes */
    json_t *kinds;                /* minutes by kind of care; NULL if they are not recorded */
    enum day_in_file in_file;
};

struct case_days {
    struct case_day *items; /* NULL until they are loaded */
    size_t count;
};

/* A correction that waits for a second officer. Only officers read it. */
struct case_draft {
    const char *budget;
    int64_t after;
    bool is_recalculated;
    const json_t *kinds;   /* the contract's list of parts, or NULL */
    struct case_days days; /* loaded with those of its claim */
};

struct case_claim {
    struct case_claim *next; /* of the same agreement */
    struct case_claim *next_waiting;
    const char *id, *holder, *budget, *status;
    int32_t from, before;
    int64_t no, attempt;
    int64_t claimed, paid, waiting; /* paid: from the budget and own money */
    int64_t own;                    /* the part of `paid` that is own money */
    int64_t proposed;               /* what a first officer would have the budget add */
    int64_t proposal;               /* of a paper claim that waits: the number of its proposal */
    bool is_reviewed, is_proposed;
    bool is_paper;            /* known only to officers, and only of recorded claims */
    int32_t received;         /* of such a paper claim */
    struct case_draft *draft; /* or NULL */
    struct case_days days;
    /* By its reasons, which are loaded with its days. */
    int64_t shortfall; /* what the budget lacked (R14) */
    bool is_late, is_doubted, was_held;
};

struct case_sheet {
    struct case_sheet *next; /* the one before it, of the same agreement */
    int32_t from, before;
    const char *caregiver;
    int32_t last_handover;
    int64_t revision;
    bool is_returned, is_claimed;
    struct case_days days;
};

struct case_agreement {
    struct case_agreement *next; /* of the same holder */
    const char *id;
    struct case_holder *holder;
    struct agreement_version *wordings; /* the latest first; never NULL */
    struct case_claim *claims;
    struct case_sheet *sheets;
    int64_t highest_no; /* of the readable claims, and of those that the import adds */
};

struct case_holder {
    const char *party;
    struct case_agreement *agreements;
    struct case_budget *budgets;
};

struct cases {
    struct scheme *scheme;
    struct arena *arena;
    const char *signer;
    const char *funder;         /* whose serving officer the signer is, or NULL */
    struct numbering numbering; /* of that funder; otherwise all zero */
    json_t *names;              /* owned; of clients and caregivers, by party */
    int32_t today;
    struct map holders, agreements, budgets; /* by party or id */
    struct case_claim *waiting_papers;       /* that await their confirmation before the import */
    json_t *papers;                          /* in `held`: the day of receipt of each paper claim */
    struct map drafts;                       /* by claim */
    json_t *held;                            /* owned; keeps what the structs refer to */
};

/* Loads holders, agreements and budgets. Call cases_done also after a failure. */
err cases_load(struct scheme *scheme, const char *signer, struct arena *a,
               struct cases *ret) ERR_MUST_USE;

/* Returns the party's name in the stored people list, or NULL. */
const char *cases_name_of(const struct cases *c, const char *party);

/* Adds an agreement that the signer cannot read. */
struct case_agreement *cases_assume_agreement(struct cases *c, const char *id,
                                              struct case_holder *holder);

/* Adds the timesheets and claims of the known agreements. */
err cases_load_claims(struct cases *c) ERR_MUST_USE;

/* Loads the claim's days, their kinds of care and its reasons, once. */
err cases_load_days(struct cases *c, struct case_claim *claim) ERR_MUST_USE;

err cases_next_correction(struct cases *c, const struct case_claim *claim,
                          int64_t *ret_no) ERR_MUST_USE;

/* Calls on_row for the readable rows of a table of the care contract; `key` is their first, or
 * NULL. */
err cases_scan(struct cases *c, const char *table, const char *key, void *ctx,
               void (*on_row)(void *ctx, struct table_row *row)) ERR_MUST_USE;

/* Reads the fields of a row of `claim`, but not its key. */
void case_claim_read(struct table_row *row, struct arena *a, struct case_claim *claim);

/* Adds a row of `reason` with that code. */
void case_claim_add_reason(struct case_claim *claim, const char *code, struct table_row *row);

/* Whether it covers its period: it is neither rejected nor withdrawn. */
bool case_claim_is_alive(const struct case_claim *claim);

bool case_claim_awaits_confirmation(const struct case_claim *claim);

/* As in the contract, days before the first wording are judged by it. */
const struct agreement_version *case_wording_on(const struct case_agreement *a, int32_t day);

/* NULL if there is none. */
const struct case_day *case_day_find(const struct case_days *days, int32_t day);

/* What a budget owes for the days, as the sum of their minutes times their prices. */
int64_t case_days_cent_minutes(const struct case_days *days);

void cases_done(struct cases *c);

#endif
