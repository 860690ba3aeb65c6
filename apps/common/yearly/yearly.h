/* One institution's yearly run, or its preview (docs/how-to/govern/prune-history.md).
 *
 *   holds > floors > agreements > overpayments > rows > files > parties > history
 *
 * Each step works from the ledger and the directory as it finds them, so a run can be interrupted
 * and repeated. What another institution must do first is a *wait*. A *problem* is a failure that
 * concerns one contract; the others go on. Reasons of failures are in the session's `why`. */
#ifndef APPS_COMMON_YEARLY_YEARLY_H
#define APPS_COMMON_YEARLY_YEARLY_H

#include "apps/common/retention/hold_register.h"
#include "apps/common/yearly/survey.h"
#include "cli/common/command.h"

/* What a run has found out about a contract. */
struct yearly_contract {
    struct surveyed *is;
    struct floors floors; /* in a preview, `present` is what it would become */
    json_t *report;       /* part of the run's; NULL unless it is selected */
    int64_t unshared;     /* its own legal holds that are not in the register */
    bool count_is_hidden; /* so it counts as having one */
    bool reads_register;  /* otherwise the run leaves it alone */
    bool waits_for_holds; /* one could be overlooked, so nothing is deleted */
    bool would_be_swept;  /* in a preview */
    json_t *sweeper;      /* the party who has deleted its rows, or NULL */
    json_t *in_use;       /* set of the people whom its lists still need */
};

struct yearly {
    const struct given *given;
    struct session *session;
    const struct survey *survey;
    struct hold_register *holds; /* found */
    uint64_t now_ns;
    bool is_preview;
    /* Set by yearly_perform. */
    struct yearly_contract *contracts; /* as in the survey */
    bool register_has_holds;
    json_t *held;   /* set of the people whom the profile sees held in any contract's own table */
    json_t *erased; /* set of the people whom it has erased from a list */
    json_t *report;
};

/* Sets `report` to a new object, also after a failure: TIMEOUT, or one that concerns all steps. */
err yearly_perform(struct yearly *y) ERR_MUST_USE;

/* ---- the steps, each in a file of its name ---- */

err holds_step_copy(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;
err holds_step_count(struct yearly *y) ERR_MUST_USE;
err holds_step_check(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

/* No party is closed unless the register knows every hold of the ledger. Tells what waits. */
err holds_step_check_closing(struct yearly *y, bool *ret_waits) ERR_MUST_USE;

/* Proposes the floors of a survey once, so that the run agrees to those of its preview. */
void floors_step_propose(const struct given *g, const struct survey *survey, int32_t limit,
                         uint64_t now_ns);
err floors_step(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

/* Also for a contract that is not selected, since an admitted funder has no role. */
err agreements_step(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

err overpayments_step(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

err rows_step(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

/* After all contracts' rows_step, and before that of its readers. */
err rows_step_finish(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

/* After that of the contracts that it reads. */
err files_step(struct yearly *y, struct yearly_contract *c) ERR_MUST_USE;

/* Whether the run closes parties. It needs no role in a contract for that. */
bool parties_step_is_wanted(const struct given *g, const struct profile *profile);
err parties_step(struct yearly *y) ERR_MUST_USE;

err history_step(struct yearly *y) ERR_MUST_USE;

/* ---- for the steps ---- */

/* Whether this contract needs no old row of those that it reads, which the user may have said. */
bool yearly_ignores_reader(const struct given *g, const struct surveyed *reader);

/* Adds to the report's list "waits", "problems" or "notes". Contracts share an item with the same
 * text. `c` may be NULL. */
void yearly_tell(struct yearly *y, const char *list, const struct yearly_contract *c,
                 const char *format, ...) __attribute__((format(printf, 4, 5)));

/* Turns a failure into a problem, unless the ledger does not answer, which ends the run. */
err yearly_note_problem(struct yearly *y, const struct yearly_contract *c, err e) ERR_MUST_USE;

/* "a, b and c", in the session's arena. */
const char *yearly_join(struct yearly *y, const json_t *names);

/* The earliest and the latest of a contract's present floors. */
struct retention_floors yearly_floors(const struct floors *floors);

/* "YYYY-MM-DD", or null for NO_DAY. */
json_t *yearly_day_json(int32_t day);

#endif
