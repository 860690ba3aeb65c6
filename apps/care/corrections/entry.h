/* One line of the lists of `care recalculate` and `care confirm`: a claim, what would change, and
 * what prevents it. Amounts are in cents. */
#ifndef APPS_CARE_CORRECTIONS_ENTRY_H
#define APPS_CARE_CORRECTIONS_ENTRY_H

#include <jansson.h>

#include "base/arena.h"

/* Minutes on those days of a claim that a timesheet covers. */
struct sheet_difference {
    const char *first_day; /* NULL if no day differs */
    int64_t claimed, handed_over;
};

/* The first day that a claim of another agreement also has, for the same client and caregiver. */
struct shared_day {
    const char *claim, *day; /* NULL if no day is shared */
};

/* The rows of `claim`, `filing` and `paper`, with the proposals that wait. */
struct care_claim {
    const char *id, *agreement, *budget;
    const char *client, *caregiver; /* "" if the officer reads no row that names her */
    int32_t from, through;
    int64_t claimed, paid, own;
    int64_t proposal; /* the number of its latest proposal */
    bool may_top_up;  /* from the client's own money */
    bool is_open;     /* held, or objected to */
    bool is_held, is_paper, is_estate;
    int64_t paper_minutes; /* as entered, of a held paper claim that was compared; otherwise 0 */
    struct sheet_difference sheet_difference;
    struct shared_day shared_day;
    struct entry *review, *draft, *split; /* or NULL */
    const struct care_claim *first_of_client,
        *next_of_client; /* also those that are not selected */
};

/* A recalculation proposes KIND_RECALCULATION or KIND_MOVE. What is entered by hand is a
 * KIND_CORRECTION, also if it moves days. */
enum entry_kind { KIND_PAPER, KIND_REVIEW, KIND_RECALCULATION, KIND_CORRECTION, KIND_MOVE, KINDS };

/* Bits, as the contract's event `recalculated` names them. */
enum entry_cause {
    CAUSE_RATE = 1,
    CAUSE_AGREEMENT = 2,
    CAUSE_HOURS = 4,
    CAUSE_BUDGET = 8,
    CAUSE_DEATH = 16,
    CAUSE_REVIEW = 32,
};

enum obstacle {
    OBSTACLE_NONE,
    OBSTACLE_IN_REVIEW,
    OBSTACLE_TOO_CLOSE,
    OBSTACLE_CORRECTION_WAITS,
    OBSTACLE_BUDGET_SHORT,
    OBSTACLE_COMPETES,
    OBSTACLE_SHARES_HOURS,
    OBSTACLE_BELOW_FLOOR,
    OBSTACLE_UNKNOWN_CAREGIVER,
    OBSTACLE_OWN_ENTRY,
    OBSTACLE_DECIDED_BEFORE,
    OBSTACLE_SAME_INSTITUTION,
    OBSTACLE_OTHER_FUNDER,
    OBSTACLE_STALE,
    OBSTACLE_STALE_CORRECTION,
    OBSTACLE_STALE_REVIEW,
    OBSTACLE_REPLACED,
    OBSTACLE_NO_PROPOSAL,
    OBSTACLE_NOT_DROPPABLE,
    OBSTACLE_REJECTED, /* for another reason, which `detail` has */
    OBSTACLES
};

struct entry {
    const struct care_claim *claim;
    enum entry_kind kind;
    int64_t before, after; /* what the caregiver is due for the claim */
    int64_t own_after; /* the part of `after` that is own money; that of `before` is the claim's */
    bool knows_own;    /* a dry run has shown it; otherwise it is the claim's too */
    int64_t moved;     /* what its budget gets back, because another one bears the days */
    const char *to_budget; /* NULL unless the days move to another budget */
    bool is_split;         /* only some of its days move */
    int64_t no;            /* of the correction */
    int64_t proposal;      /* the number that the second officer names */
    unsigned causes;
    const char *proposed_by, *reason; /* NULL unless it waits for a second officer */
    int64_t more_minutes;             /* that may now be due */
    const char *alternative_to;       /* an attempt for the same days that may deserve them too */
    int64_t overpaid;
    enum obstacle obstacle;
    const char *detail; /* the contract's reason, or the claim that comes first; or NULL */
};

/* Starts all zero. The entries are not owned. */
struct entries {
    struct entry **items;
    size_t count, capacity;
};

void entries_add(struct entries *list, struct entry *entry);
void entries_done(struct entries *list);

/* Moves those that have an obstacle to the end of another list. */
void entries_move_blocked(struct entries *list, struct entries *blocked);

const char *entry_kind_name(enum entry_kind kind);

/* From and to the contract's list of words. */
unsigned entry_causes_parse(const json_t *words);
json_t *entry_causes_json(unsigned causes);

/* Records why the contract has rejected an event for it. The text must outlive the entry. */
void entry_reject(struct entry *entry, const char *rejection);

/* For programs, for people, and what to do about it. */
const char *obstacle_code(enum obstacle obstacle);
const char *obstacle_why(const struct entry *entry, struct arena *a);
const char *obstacle_remedy(enum obstacle obstacle);

/* The budget that bears it afterwards, or its days that move. */
const char *entry_paying_budget(const struct entry *entry);

bool entry_is_review(const struct entry *entry);

/* A review that finds less due, after an objection to an entry or a flag, only records that. */
bool entry_needs_recalculation(const struct entry *entry);

/* What budgets pay more for the claim, or less. */
int64_t entry_budget_difference(const struct entry *entry);

/* Records own money's part. A review proposes only the budget's, so its total follows. */
void entry_set_own(struct entry *entry, int64_t own_after);

/* Whether own money is known to take part. */
bool entry_has_own(const struct entry *entry);

/* What own money may add to a review for which that is not known yet. */
int64_t entry_own_at_most(const struct entry *entry);

/* Whether both would book the same. */
bool entry_equals(const struct entry *one, const struct entry *other);

/* Paid days are cut because no budget covers them. A later grant would have made that a move. */
bool entry_lacks_budget(const struct entry *entry);

/* "1234.50 EUR". */
const char *entry_money(struct arena *a, int64_t cents);

/* A copy without line feeds and tabs, so that somebody's text cannot begin a line of a list. */
const char *entry_one_line(struct arena *a, const char *text);

/* False if the text, which may be NULL, is no such amount. */
bool entry_money_parse(const char *text, int64_t *ret_cents);

enum { LIST_CHECKSUM_SIZE = 13 };

struct list_totals {
    int64_t before, after, moved;
    int64_t control; /* all money that changes hands, and every move */
    char checksum
        [LIST_CHECKSUM_SIZE]; /* of each claim with its proposal and amounts, in any order */
};

struct list_totals entries_totals(const struct entries *list);

#endif
