#include "apps/care/corrections/confirmation.h"

#include <string.h>

#include "apps/care/corrections/shared_days.h"
#include "apps/care/corrections/tasks.h"
#include "apps/care/corrections/timesheets.h"
#include "cli/common/show.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"

/* ---- events ---- */

static void take_held_day(void *allow, struct table_row *row)
{
    if (strcmp(field_text(row, "state"), "held") == 0) {
        json_array_append_new(allow, json_pack("{ss sI}", "day", field_text(row, "day"), "minutes",
                                               (json_int_t)field_int(row, "minutes")));
    }
}

static err add_proposal(struct confirmation *c, struct tasks *tasks, struct task *task)
{
    json_t *allow = json_array();
    const err e = casebook_scan(c->book, "line", task->entry->claim->id, take_held_day, allow);
    task_add_step(tasks, task, "propose",
                  json_pack("{so so*}", "allow", allow, "grounds",
                            c->reason == NULL ? NULL : show_text(bytes_text(c->reason))));
    return e;
}

static void add_confirmation(struct tasks *tasks, struct task *task)
{
    struct arena *a = &tasks->book->arena;
    const struct entry *e = task->entry;
    const json_int_t proposal = e->proposal;
    if (entry_is_review(e)) {
        task_add_step(tasks, task, "confirm",
                      json_pack("{sI ss}", "proposal", proposal, "pay",
                                entry_money(a, entry_budget_difference(e))));
    } else if (e->is_split) {
        task_add_step(
            tasks, task, "confirm_split",
            json_pack("{sI ss}", "proposal", proposal, "amount", entry_money(a, e->moved)));
    } else {
        task_add_step(tasks, task, "confirm_correction",
                      json_pack("{sI sI ss}", "no", (json_int_t)e->no, "proposal", proposal,
                                "after", entry_money(a, e->after)));
    }
}

/* A task for each entry of `ready` that has no obstacle. After a confirmation, a dry run also asks
 * whether the claim is then right. */
static err plan_tasks(struct confirmation *c, bool is_trial, struct tasks *tasks)
{
    const bool recalculates = is_trial && c->action == ACTION_CONFIRM;
    err e = err_ok();
    *tasks = (struct tasks){.book = c->book};
    for (size_t i = 0; i < c->ready.count && !failed(e); i++) {
        struct entry *entry = c->ready.items[i];
        if (entry->obstacle != OBSTACLE_NONE) {
            continue;
        }
        struct task *task = tasks_add(tasks, entry);
        switch (c->action) {
        case ACTION_CONFIRM:
            add_confirmation(tasks, task);
            break;
        case ACTION_DROP:
            task_add_step(tasks, task, entry_is_review(entry) ? "withdraw" : "drop_correction",
                          NULL);
            break;
        case ACTION_PROPOSE:
            e = add_proposal(c, tasks, task);
            break;
        }
        if (recalculates && !entry->is_split) {
            task_add_recalculation(tasks, task, TRIAL_REASON);
        }
    }
    if (failed(e)) {
        tasks_done(tasks);
    }
    return e;
}

/* ---- what waits ---- */

static void add_waiting(struct confirmation *c, struct entry *e)
{
    if (e == NULL || (c->kinds & (1U << e->kind)) == 0) {
        return;
    }
    if (c->action == ACTION_DROP && e->kind == KIND_REVIEW) {
        e->obstacle = OBSTACLE_NOT_DROPPABLE;
    }
    if (c->action == ACTION_CONFIRM && !casebook_handles(c->book, entry_paying_budget(e))) {
        e->obstacle = OBSTACLE_OTHER_FUNDER;
    }
    entries_add(&c->ready, e);
}

static void list_claim(struct confirmation *c, const struct care_claim *claim)
{
    if (claim->is_paper && claim->is_held && claim->review == NULL) {
        struct entry *e = casebook_entry(c->book, claim, KIND_PAPER);
        if (c->action != ACTION_CONFIRM) {
            add_waiting(c, e);
        } else if ((c->kinds & (1U << KIND_PAPER)) != 0) {
            e->obstacle = OBSTACLE_NO_PROPOSAL;
            entries_add(&c->unproposed, e);
        }
    }
    if (c->action == ACTION_PROPOSE) {
        return;
    }
    add_waiting(c, claim->review);
    add_waiting(c, claim->draft); /* before a split, which would drop it */
    /* One event drops both. */
    if (c->action != ACTION_DROP || c->ready.count == 0 ||
        c->ready.items[c->ready.count - 1] != claim->draft) {
        add_waiting(c, claim->split);
    }
}

/* ---- the list, in order ---- */

struct trial {
    struct confirmation *confirmation;
    const struct entry *previous; /* the last accepted one */
};

static void block(struct trial *t, struct entry *e, const char *rejection)
{
    entry_reject(e, rejection);
    if (e->obstacle != OBSTACLE_STALE && e->obstacle != OBSTACLE_BUDGET_SHORT) {
        return;
    }
    if (e->kind == KIND_CORRECTION) {
        e->obstacle = OBSTACLE_STALE_CORRECTION;
    } else if (t->previous != NULL && strcmp(t->previous->claim->client, e->claim->client) == 0) {
        e->obstacle = OBSTACLE_COMPETES;
        e->detail = t->previous->claim->id;
    }
}

/* No proposal states own money's part, since the confirmation settles it. */
static void take_own_money(struct entry *e, const struct task_step *confirmed)
{
    size_t at = 0;
    const json_t *decided = step_emitted(confirmed, "decided");
    const json_t *correction = step_next_row(confirmed, "correction", &at);
    if (e->is_split) {
        entry_set_own(e, e->claim->own);
    } else if (entry_is_review(e) && decided != NULL) {
        entry_set_own(e, e->claim->own + step_money(decided, "own"));
    } else if (!entry_is_review(e) && correction != NULL) {
        entry_set_own(e, step_money(correction, "own"));
    }
}

static void take_trial(void *ctx, const struct task *task)
{
    struct trial *t = ctx;
    struct confirmation *c = t->confirmation;
    struct entry *e = task->entry;
    size_t at = 0;
    if (task->steps[0].rejection != NULL) {
        block(t, e, task->steps[0].rejection);
        return;
    }
    t->previous = e;
    if (!entry_is_review(e)) { /* a review only announces it, and nothing can be recovered yet */
        e->overpaid = step_money(step_emitted(&task->steps[0], "overpaid"), "amount");
    }
    if (c->action == ACTION_PROPOSE) {
        e->after = e->before + step_money(step_next_row(&task->steps[0], "claim", &at), "pay");
    } else if (c->action == ACTION_CONFIRM) {
        take_own_money(e, &task->steps[0]);
    }
    if (task->step_count == 1 || task->steps[1].rejection != NULL) {
        return;
    }
    if (task_recalculated(c->book, task, &task->steps[1])->causes != 0) {
        c->recalculation_due = true;
    }
}

static err try_in_order(struct confirmation *c)
{
    struct trial t = {.confirmation = c};
    struct tasks tasks;
    c->recalculation_due = false;
    TRY(plan_tasks(c, true, &tasks));
    return tasks_try(&tasks, take_trial, &t);
}

/* ---- what follows ---- */

static void take_shortage(void *short_claims, struct table_row *row)
{
    if (strcmp(field_text(row, "code"), "R14") == 0) {
        json_object_set_new(short_claims, field_text(row, "id"), json_true());
    }
}

struct freed_budgets {
    json_t *budgets, *short_claims;
    bool helps; /* one of them was short for a claim */
};

static void take_claim_budget(void *ctx, struct table_row *row)
{
    struct freed_budgets *f = ctx;
    f->helps = f->helps || (json_object_get(f->short_claims, field_text(row, "id")) != NULL &&
                            json_object_get(f->budgets, field_text(row, "budget")) != NULL);
}

/* After a split, each part is judged again. Money that a budget gets back may be due to a claim
 * that it has cut, also to one that is not selected. */
static err find_follow_up(struct confirmation *c)
{
    struct freed_budgets f = {.budgets = json_object(), .short_claims = json_object()};
    err e = err_ok();
    for (size_t i = 0; i < c->ready.count; i++) {
        const struct entry *entry = c->ready.items[i];
        c->recalculation_due =
            c->recalculation_due || entry->to_budget != NULL || entry_needs_recalculation(entry);
        if (entry_budget_difference(entry) < 0) {
            json_object_set_new(f.budgets, entry->claim->budget, json_true());
        }
    }
    for (size_t i = 0; i < c->blocked.count; i++) {
        const enum obstacle obstacle = c->blocked.items[i]->obstacle;
        c->recalculation_due =
            c->recalculation_due || obstacle == OBSTACLE_COMPETES || obstacle == OBSTACLE_STALE;
    }
    if (!c->recalculation_due && json_object_size(f.budgets) > 0) {
        e = casebook_scan(c->book, "reason", NULL, take_shortage, f.short_claims);
    }
    if (!failed(e) && json_object_size(f.short_claims) > 0) {
        e = casebook_scan(c->book, "claim", NULL, take_claim_budget, &f);
    }
    c->recalculation_due = c->recalculation_due || f.helps;
    json_decref(f.budgets);
    json_decref(f.short_claims);
    return e;
}

err confirmation_find(struct confirmation *c)
{
    confirmation_done(c);
    TRY(casebook_read(c->book));
    TRY(timesheets_compare(c->book));
    TRY(shared_days_find(c->book));
    for (size_t i = 0; i < c->book->count; i++) {
        list_claim(c, c->book->claims[i]);
    }
    TRY(try_in_order(c));
    entries_move_blocked(&c->ready, &c->blocked);
    return c->action == ACTION_CONFIRM ? find_follow_up(c) : err_ok();
}

/* ---- submitting ---- */

static void take_overpaid(void *amounts, struct table_row *row)
{
    json_set_int(amounts, field_text(row, "id"), field_money(row, "amount"));
}

/* The bank file may have gone out since the dry run. A review writes no such row. */
static err find_overpaid(struct confirmation *c)
{
    json_auto_t *amounts = json_object();
    const err e = casebook_scan(c->book, "overpaid", NULL, take_overpaid, amounts);
    for (size_t i = 0; i < c->ready.count && !failed(e); i++) {
        struct entry *entry = c->ready.items[i];
        if (!entry_is_review(entry) && entry->after < entry->before) {
            entry->overpaid = json_get_int(amounts, entry->claim->id);
        }
        if (entry->overpaid > 0) {
            entries_add(&c->overpaid, entry);
        }
    }
    return e;
}

err confirmation_submit(struct confirmation *c)
{
    struct tasks tasks;
    TRY(plan_tasks(c, false, &tasks));
    TRY(tasks_submit(&tasks));
    entries_move_blocked(&c->ready, &c->rejected);
    const bool is_booked =
        c->action == ACTION_CONFIRM && unsigned_path(c->book->session->given) == NULL;
    return is_booked ? find_overpaid(c) : err_ok();
}

void confirmation_done(struct confirmation *c)
{
    entries_done(&c->ready);
    entries_done(&c->blocked);
    entries_done(&c->unproposed);
    entries_done(&c->rejected);
    entries_done(&c->overpaid);
}
