#include "apps/care/corrections/tasks.h"

#include <stdlib.h>
#include <string.h>

#include "apps/common/retention/retention.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "cli/common/unsigned.h"
#include "input/json_access.h"

#define RECALCULATE "recalculate"
#define BELOW_FLOOR "this lies before the retention floor"

enum {
    /* A dry run shows the effects of only so many events, and due timers count among them. */
    BATCH_EVENTS_MAX = SIMULATE_DETAILS_MAX / 2,
    BATCH_ARENA_MAX = 64 << 20,
};

/* The next request. */
struct batch {
    struct tasks *tasks;
    size_t first, count; /* of the tasks */
    size_t count_max;
    int32_t floor; /* in a dry run; see hides_effects */
    struct arena arena;
    struct event events[BATCH_EVENTS_MAX];
    struct body body;
    task_result *on_result;
    void *ctx;
    struct signers keys;
    struct unsigned_requests unsent;
};

struct task *tasks_add(struct tasks *tasks, struct entry *entry)
{
    if (tasks->count == tasks->capacity) {
        tasks->capacity = (2 * tasks->capacity) + 64;
        tasks->items = mem_resize(tasks->items, tasks->capacity, sizeof *tasks->items);
    }
    tasks->items[tasks->count] = (struct task){.entry = entry};
    return &tasks->items[tasks->count++];
}

void task_add_step(struct tasks *tasks, struct task *task, const char *event, json_t *arguments)
{
    require(task->step_count < TASK_STEPS_MAX);
    json_auto_t *all = arguments == NULL ? json_object() : arguments;
    json_set_text(all, "id", task->entry->claim->id);
    SCOPED_FREE char *text = json_dumps(all, JSON_COMPACT);
    require(text != NULL);
    task->steps[task->step_count++] = (struct task_step){
        .event = event, .arguments = arena_text(&tasks->book->arena, bytes_text(text))};
}

void task_add_recalculation(struct tasks *tasks, struct task *task, const char *reason)
{
    task_add_step(tasks, task, RECALCULATE,
                  json_pack("{so}", "grounds", show_text(bytes_text(reason))));
}

void tasks_done(struct tasks *tasks)
{
    free(tasks->items);
    *tasks = (struct tasks){.book = tasks->book};
}

/* ---- effects: ["emit",clause,line,name,{...}] and ["put",line,table,[keys],{...}] ---- */

static bool has_word(const json_t *effect, size_t index, const char *word)
{
    const char *text = json_string_value(json_array_get(effect, index));
    return text != NULL && strcmp(text, word) == 0;
}

const json_t *step_emitted(const struct task_step *step, const char *name)
{
    JSON_EACH (effect, step->effects) {
        if (has_word(effect, 0, "emit") && has_word(effect, 3, name)) {
            return json_array_get(effect, 4);
        }
    }
    return NULL;
}

const json_t *step_next_row(const struct task_step *step, const char *table, size_t *at)
{
    while (*at < json_array_size(step->effects)) {
        const json_t *effect = json_array_get(step->effects, (*at)++);
        if (has_word(effect, 0, "put") && has_word(effect, 2, table)) {
            return json_array_get(effect, 4);
        }
    }
    return NULL;
}

int64_t step_money(const json_t *fields, const char *name)
{
    int64_t cents = 0;
    return entry_money_parse(json_get_text_or_null(fields, name), &cents) ? cents : 0;
}

struct entry *task_recalculated(struct casebook *book, const struct task *task,
                                const struct task_step *step)
{
    const struct care_claim *claim = task->entry->claim;
    const json_t *found = step_emitted(step, "recalculated");
    require(found != NULL); /* tasks_try has checked it */
    const struct bytes budget = session_text(json_get_text_or_null(found, "budget"));
    struct entry *entry = casebook_entry(book, claim, KIND_RECALCULATION);
    size_t at = 0;
    entry->before = step_money(found, "before");
    entry->after = step_money(found, "after");
    entry->causes = entry_causes_parse(json_object_get(found, "causes"));
    entry->more_minutes = json_get_int(found, "more_minutes");
    if (!bytes_equal(budget, bytes_text(claim->budget))) {
        entry->kind = KIND_MOVE;
        entry->to_budget = arena_text(&book->arena, budget);
        entry->is_split = step_next_row(step, "split", &at) != NULL;
        entry->moved = entry->is_split ? step_money(found, "moved") : claim->paid;
    }
    return entry;
}

/* ---- requests ---- */

/* The version of a claim's period decides its review. */
static bool is_dated_by_claim(const char *event)
{
    return strcmp(event, "propose") == 0 || strcmp(event, "confirm") == 0 ||
           strcmp(event, "withdraw") == 0;
}

/* Leaves `fill` as it is if the task does not fit. */
static err add_task(struct batch *b, const struct task *task, struct request_fill *fill,
                    bool *ret_fits)
{
    struct law *law = b->tasks->book->law;
    struct request_fill with_task = *fill;
    *ret_fits = fill->events + task->step_count <= BATCH_EVENTS_MAX;
    for (size_t i = 0; i < task->step_count && *ret_fits; i++) {
        struct law_event typed = {.action = bytes_text(task->steps[i].event),
                                  .json = bytes_text(task->steps[i].arguments),
                                  .has_legal = is_dated_by_claim(task->steps[i].event),
                                  .legal = task->entry->claim->from};
        TRY(law_type_event(law, &typed, &b->arena));
        struct event *event = &b->events[with_task.events];
        *event = event_from_typed(law, &typed);
        *ret_fits = request_fill_add(&with_task, event, &typed.bound);
    }
    if (*ret_fits) {
        *fill = with_task;
    }
    return err_ok();
}

static bool begins_client(const struct tasks *tasks, size_t index)
{
    return index == tasks->count || strcmp(tasks->items[index].entry->claim->client,
                                           tasks->items[index - 1].entry->claim->client) != 0;
}

/* Before the retention floor, a contract asks the secret register of legal holds. If it accepts
 * the event, a dry run shows no effects, also of the request's later events. */
static bool hides_effects(const struct batch *b, const struct task *task)
{
    return task->entry->claim->from < b->floor;
}

static err fill_batch(struct batch *b)
{
    struct casebook *book = b->tasks->book;
    struct request_fill fill = {0};
    size_t count = 0;
    size_t whole_count = 0; /* up to the last complete client */
    uint32_t whole_events = 0;
    bool fits = true;
    arena_reset(&b->arena);
    while (fits && count < b->count_max && b->first + count < b->tasks->count) {
        TRY(add_task(b, &b->tasks->items[b->first + count], &fill, &fits));
        count += fits;
        if (fits && begins_client(b->tasks, b->first + count)) {
            whole_count = count;
            whole_events = fill.events;
        }
        fits = fits && !hides_effects(b, &b->tasks->items[b->first + count - 1]);
    }
    if (count == 0) {
        return err_fail(&book->session->why, ERR_LIMIT, "the events for claim %s fit no request",
                        b->tasks->items[b->first].entry->claim->id);
    }
    b->count = whole_count > 0 ? whole_count : count;
    b->body = submission_body(book->session, bytes_text(book->officer), b->events,
                              whole_count > 0 ? whole_events : fill.events);
    return err_ok();
}

static struct task_step *step_at(const struct batch *b, size_t event)
{
    require(event < b->body.event_count);
    struct task *task = &b->tasks->items[b->first];
    for (; event >= task->step_count; task++) {
        event -= task->step_count;
    }
    return &task->steps[event];
}

static const char *rejection_of(const struct batch *b, const struct event_outcome *o)
{
    return o->end == END_ACCEPTED ? NULL : arena_text(&b->tasks->book->arena, outcome_reason(o));
}

static void finish_batch(struct batch *b)
{
    for (size_t i = 0; i < b->count; i++) {
        b->on_result(b->ctx, &b->tasks->items[b->first + i]);
    }
    b->first += b->count;
}

static err run_batches(struct batch *b, err (*run)(struct batch *b), const char *unit)
{
    struct session *s = b->tasks->book->session;
    struct progress progress;
    err e = err_ok();
    b->count_max = BATCH_EVENTS_MAX;
    arena_init(&b->arena, BATCH_ARENA_MAX);
    progress_begin(&progress, unit, b->tasks->count, s->given->json);
    while (b->first < b->tasks->count && !failed(e)) {
        arena_reset(&s->arena);
        e = fill_batch(b);
        e = failed(e) ? e : run(b);
        progress_show(&progress, b->first, "");
    }
    progress_end(&progress, b->first, "");
    arena_done(&b->arena);
    tasks_done(b->tasks);
    return e;
}

/* ---- dry runs ---- */

/* False if the answer lacks the result of a recalculation. `kept` owns the effects. */
static bool take_results(struct batch *b, const struct simulate_reply *reply, json_t *kept)
{
    size_t event = 0;
    for (size_t i = 0; i < reply->event_count && event < b->body.event_count; i++) {
        if (reply->events[i].timer) {
            continue;
        }
        struct task_step *step = step_at(b, event++);
        json_t *effects = show_parsed(reply->events[i].effects);
        json_array_append_new(kept, effects);
        step->effects = effects;
        step->rejection = rejection_of(b, &reply->events[i].outcome);
        if (step->rejection != NULL || strcmp(step->event, RECALCULATE) != 0 ||
            step_emitted(step, "recalculated") != NULL) {
            continue;
        }
        const struct task *last = &b->tasks->items[b->first + b->count - 1];
        if (!hides_effects(b, last) || event + last->step_count <= b->body.event_count) {
            return false;
        }
        step->rejection = BELOW_FLOOR; /* as without a hold, which the list must not reveal */
    }
    return event == b->body.event_count;
}

static err try_batch(struct batch *b)
{
    struct casebook *book = b->tasks->book;
    struct session *s = book->session;
    struct simulate_reply *reply = NULL;
    const err e = submission_try(s, &b->body, NULL, &reply);
    const bool is_too_much =
        s->refusal.reason == REASON_TOO_COSTLY || s->refusal.reason == REASON_TOO_LARGE;
    if (failed(e) && (!is_too_much || b->count == 1)) {
        return e;
    }
    json_auto_t *effects = json_array();
    const bool complete = !failed(e) && take_results(b, reply, effects);
    if (complete) {
        finish_batch(b);
    }
    if (!complete && b->count == 1) {
        return err_fail(&s->why, ERR_DENIED,
                        "%s may not read the recalculation of claim %s; %s needs the read policy "
                        "of its template",
                        book->officer, b->tasks->items[b->first].entry->claim->id, book->law->name);
    }
    b->count_max = complete ? b->count_max + 1 : b->count / 2;
    return err_ok();
}

err tasks_try(struct tasks *tasks, task_result *on_result, void *ctx)
{
    struct retention_floors floors;
    const err e = retention_read_floors(tasks->book->law, NULL, &floors);
    if (failed(e)) {
        tasks_done(tasks);
        return e;
    }
    struct batch b = {.tasks = tasks, .floor = floors.latest, .on_result = on_result, .ctx = ctx};
    return run_batches(&b, try_batch, "claims checked");
}

/* ---- submitting ---- */

static err write_batch(struct batch *b)
{
    TRY(unsigned_add(&b->unsent, b->tasks->book->law, &b->body));
    finish_batch(b);
    return err_ok();
}

static err submit_batch(struct batch *b)
{
    struct casebook *book = b->tasks->book;
    struct session *s = book->session;
    struct submit_reply *reply = NULL;
    if (b->keys.count == 0) {
        TRY(signers_add_party(&b->keys, &s->profile, book->officer, &s->why));
    }
    const err e = submission_send(s, &b->body, &b->keys, &s->arena, &reply);
    if (failed(e)) {
        return err_wrapf(&s->why, e, "stopped after %zu of %zu claims, and is safe to repeat",
                         b->first, b->tasks->count);
    }
    for (size_t i = 0; i < b->body.event_count; i++) {
        step_at(b, i)->rejection =
            i < reply->outcome_count ? rejection_of(b, &reply->outcomes[i]) : "no outcome";
    }
    finish_batch(b);
    return err_ok();
}

static void note_rejection(void *ctx, const struct task *task)
{
    const char *rejection = task->steps[task->step_count - 1].rejection;
    (void)ctx;
    if (rejection != NULL) {
        entry_reject(task->entry, rejection);
    }
}

err tasks_submit(struct tasks *tasks)
{
    struct session *s = tasks->book->session;
    struct batch b = {.tasks = tasks, .floor = NO_DAY, .on_result = note_rejection};
    const bool writes = unsigned_path(s->given) != NULL;
    err e = run_batches(&b, writes ? write_batch : submit_batch, "claims submitted");
    if (!failed(e)) {
        e = unsigned_write(&b.unsent, s);
    }
    unsigned_done(&b.unsent);
    signers_done(&b.keys);
    return e;
}
