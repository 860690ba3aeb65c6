/* Tries or submits a few events for each of many entries, in as few requests as fit. Reasons of
 * failures are in the session's `why`.
 *
 * The events of one dry run see each other's effects. Claims affect each other only through their
 * client's budgets, hours and own money, so one client's tasks stay together if they fit. */
#ifndef APPS_CARE_CORRECTIONS_TASKS_H
#define APPS_CARE_CORRECTIONS_TASKS_H

#include "apps/care/corrections/casebook.h"

#define TRIAL_REASON "dry run" /* for events that need one, and are not recorded */

enum { TASK_STEPS_MAX = 3 };

struct task_step {
    const char *event, *arguments; /* the latter as JSON */
    /* Set for on_result. */
    const char *rejection; /* in the casebook's arena; NULL if the event was accepted */
    const json_t *effects; /* of a dry run, as far as the officer reads them; or NULL */
};

struct task {
    struct entry *entry;
    struct task_step steps[TASK_STEPS_MAX];
    size_t step_count;
};

/* The caller sets `book`; the rest starts as zero. */
struct tasks {
    struct casebook *book;
    struct task *items;
    size_t count, capacity;
};

/* The pointer is valid until the next call. */
struct task *tasks_add(struct tasks *tasks, struct entry *entry);

/* Adds an event with the claim's id and further arguments, which may be NULL. Takes their
 * reference. */
void task_add_step(struct tasks *tasks, struct task *task, const char *event, json_t *arguments);

void task_add_recalculation(struct tasks *tasks, struct task *task, const char *reason);

/* What an accepted dry run of `recalculate` has found, as a new entry. It has no causes if nothing
 * changes. */
struct entry *task_recalculated(struct casebook *book, const struct task *task,
                                const struct task_step *step);

/* The fields of the first event of that name that a step has emitted, or NULL. */
const json_t *step_emitted(const struct task_step *step, const char *name);

/* The fields of the next row that a step has written to that table, or NULL. *at starts as 0. */
const json_t *step_next_row(const struct task_step *step, const char *table, size_t *at);

/* An amount among such fields, or 0. */
int64_t step_money(const json_t *fields, const char *name);

typedef void task_result(void *ctx, const struct task *task);

/* Calls on_result once for each task, in order, and frees the tasks. */
err tasks_try(struct tasks *tasks, task_result *on_result, void *ctx) ERR_MUST_USE;

/* Gives an obstacle to each entry whose last step is rejected, and frees the tasks. With --out, it
 * writes the requests to that file instead. */
err tasks_submit(struct tasks *tasks) ERR_MUST_USE;

void tasks_done(struct tasks *tasks);

#endif
