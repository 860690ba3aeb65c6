#include "apps/care/corrections/recalculation.h"

#include <stdlib.h>
#include <string.h>

#include "apps/care/corrections/tasks.h"
#include "base/mem.h"
#include "base/require.h"
#include "input/json_access.h"
#include "proto/methods.h"
#include "proto/service.h"

enum { MINUTES_PER_HOUR = 60 };

/* The result for one claim. */
struct finding {
    struct entry *entry;
    int64_t due; /* from a budget that has enough; 0 for a split */
    bool waits;  /* the same is proposed already */
};

struct search {
    struct recalculation *result;
    struct finding *findings; /* owned; in the order of confirmation */
    size_t count;
};

static struct entry *earlier_proposal(const struct care_claim *c)
{
    return c->split != NULL ? c->split : c->draft;
}

static bool is_manual(const struct entry *proposal)
{
    return proposal != NULL && proposal->kind == KIND_CORRECTION;
}

/* ---- dry runs ---- */

/* The contract's draft_due, which no event reports: the days' prices, rounded once. */
static int64_t due_of(const struct task_step *step)
{
    int64_t cent_minutes = 0;
    size_t at = 0;
    for (const json_t *day; (day = step_next_row(step, "draft_line", &at)) != NULL;) {
        const struct bytes rate = session_text(json_get_text_or_null(day, "rate"));
        char per_hour[64] = "";
        int64_t cents = 0;
        if (rate.size > strlen("/h") && rate.size < sizeof per_hour) {
            memcpy(per_hour, rate.data, rate.size - strlen("/h"));
        }
        if (entry_money_parse(per_hour, &cents)) {
            cent_minutes += cents * json_get_int(day, "minutes");
        }
    }
    return (cent_minutes + (MINUTES_PER_HOUR / 2)) / MINUTES_PER_HOUR;
}

/* The rest of what is due comes from own money. */
static void set_budget_part(struct finding *f, int64_t paid)
{
    struct entry *e = f->entry;
    entry_set_own(e, e->is_split || e->causes == 0 ? e->claim->own : e->after - paid);
}

static void take_result(void *ctx, const struct task *task)
{
    struct search *s = ctx;
    const struct care_claim *c = task->entry->claim;
    const struct task_step *last = &task->steps[task->step_count - 1];
    struct finding *f = &s->findings[s->count++];
    *f = (struct finding){.entry = task->entry};
    if (last->rejection != NULL) {
        entry_reject(f->entry, last->rejection);
        return;
    }
    f->entry = task_recalculated(s->result->book, task, last);
    f->due = due_of(last);
    f->waits = earlier_proposal(c) != NULL && entry_equals(f->entry, earlier_proposal(c));
    /* The contract would move the whole claim and cut it, although its days were paid in full. */
    const int64_t borne = step_money(step_emitted(last, "recalculated"), "moved");
    set_budget_part(f, f->entry->to_budget != NULL ? borne : f->due);
    if (f->entry->to_budget != NULL && !f->entry->is_split && borne < f->due && borne < c->paid) {
        f->entry->obstacle = OBSTACLE_BUDGET_SHORT;
    }
}

static err try_claims(struct search *s)
{
    struct casebook *book = s->result->book;
    struct tasks tasks = {.book = book};
    for (size_t i = 0; i < book->count; i++) {
        const struct care_claim *c = book->claims[i];
        if (!casebook_handles(book, c->budget)) {
            continue; /* another funder's, which she reads while it asks hers to take days over */
        }
        struct entry *entry = casebook_entry(book, c, KIND_RECALCULATION);
        if (c->is_open || is_manual(c->draft) || is_manual(c->split)) {
            entry->obstacle = c->is_open ? OBSTACLE_IN_REVIEW : OBSTACLE_CORRECTION_WAITS;
            entries_add(&s->result->not_judged, entry);
            continue;
        }
        struct task *task = tasks_add(&tasks, entry);
        if (earlier_proposal(c) != NULL) { /* so that the effects show every day of a new draft */
            task_add_step(&tasks, task, "drop_correction", NULL);
        }
        task_add_recalculation(&tasks, task, TRIAL_REASON);
    }
    s->findings = mem_new(tasks.count + 1, sizeof *s->findings);
    return tasks_try(&tasks, take_result, s);
}

/* ---- changes that depend on each other ----
 *
 * Each claim was judged as if no other changed. A change is put off if another one of the same
 * client, once confirmed, would alter it. */

static bool is_change(const struct finding *f)
{
    return f->entry->obstacle == OBSTACLE_NONE && f->entry->causes != 0;
}

static void put_off(struct finding *f, enum obstacle obstacle, const struct finding *first)
{
    f->entry->obstacle = obstacle;
    f->entry->detail = first->entry->claim->id;
}

static int32_t month_start(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    int32_t first = day;
    const size_t size = civil_day_print(day, text);
    text[size - 2] = '0';
    text[size - 1] = '1';
    return rules_day_parse(bytes_text(text), &first) ? first : day;
}

/* A cut for the month's hours is never taken back, so it waits for the claims that lose days. */
static bool frees_hours_for(const struct entry *other, const struct entry *e)
{
    return (e->causes & CAUSE_HOURS) != 0 && !other->is_split &&
           (other->causes & (CAUSE_AGREEMENT | CAUSE_BUDGET | CAUSE_DEATH)) != 0 &&
           strcmp(other->claim->agreement, e->claim->agreement) == 0 &&
           month_start(e->claim->from) <= other->claim->through &&
           other->claim->from <= e->claim->through;
}

/* From the last one back, so that of two that wait for each other the earlier one goes first. */
static void put_off_sharing_hours(struct finding *all, size_t count)
{
    for (struct finding *f = all + count; f-- > all;) {
        for (const struct finding *other = all; other < all + count && is_change(f); other++) {
            if (other != f && is_change(other) && frees_hours_for(other->entry, f->entry)) {
                put_off(f, OBSTACLE_SHARES_HOURS, other);
            }
        }
    }
}

/* What a change takes from the budget that pays it, if that has so much left. */
static int64_t taken_of(const struct finding *f, int64_t left)
{
    if (f->entry->is_split) {
        return f->entry->moved <= left ? f->entry->moved : 0;
    }
    const int64_t wanted = f->due - (f->entry->to_budget == NULL ? f->entry->claim->paid : 0);
    return wanted < left ? wanted : left;
}

static err read_left(struct casebook *book, const char *budget, int64_t *ret)
{
    struct session *s = book->session;
    const struct bytes key = bytes_text(budget);
    const struct balance_request request = {.account = {.contract = bytes_text(book->law->name),
                                                        .place = bytes_text("avail"),
                                                        .keys = &key,
                                                        .key_count = 1}};
    struct balance_reply *reply = NULL;
    struct bytes answer;
    arena_reset(&s->arena);
    balance_request_encode(&request, &s->request);
    TRY(session_ask(s, METHOD_BALANCE, &answer));
    TRY(balance_reply_decode(answer, &s->arena, &reply, &s->why));
    *ret = reply->quanta;
    return err_ok();
}

/* Follows one budget through the changes, in the order of confirmation. */
static void put_off_competing(struct finding *all, size_t count, const char *budget, int64_t today)
{
    const struct finding *previous = NULL;
    int64_t left = today;
    for (struct finding *f = all; f < all + count; f++) {
        const bool pays = is_change(f) && strcmp(entry_paying_budget(f->entry), budget) == 0;
        if (pays && f->entry->to_budget == NULL) { /* the budget may not reach */
            set_budget_part(f, f->entry->claim->paid + taken_of(f, today));
        }
        if (pays && taken_of(f, left) != taken_of(f, today)) {
            require(previous != NULL);
            put_off(f, OBSTACLE_COMPETES, previous);
        } else if (pays || (is_change(f) && strcmp(f->entry->claim->budget, budget) == 0)) {
            left += pays ? -taken_of(f, left) : f->entry->moved;
            previous = f;
        }
    }
}

/* She cannot read what another funder's budget has left; its officer's list then explains. */
static err check_client(struct casebook *book, struct finding *all, size_t count)
{
    json_auto_t *checked = json_object();
    err e = err_ok();
    put_off_sharing_hours(all, count);
    for (struct finding *f = all; f < all + count && !failed(e); f++) {
        const char *budget = entry_paying_budget(f->entry);
        int64_t left = 0;
        if (!is_change(f) || taken_of(f, INT64_MAX) <= 0 || !casebook_handles(book, budget) ||
            json_object_get(checked, budget) != NULL) {
            continue;
        }
        json_object_set_new(checked, budget, json_true());
        e = read_left(book, budget, &left);
        if (!failed(e)) {
            put_off_competing(all, count, budget, left);
        }
    }
    return e;
}

static err check_clients(struct search *s)
{
    for (size_t first = 0, end = 0; first < s->count; first = end) {
        const char *client = s->findings[first].entry->claim->client;
        while (end < s->count && strcmp(s->findings[end].entry->claim->client, client) == 0) {
            end++;
        }
        TRY(check_client(s->result->book, &s->findings[first], end - first));
    }
    return err_ok();
}

/* ---- the lists ---- */

/* An officer who is too close to a claim can neither judge nor drop its proposal. */
static bool leaves_stale_proposal(const struct entry *e)
{
    return earlier_proposal(e->claim) != NULL && e->obstacle != OBSTACLE_TOO_CLOSE;
}

static void sort_finding(struct recalculation *r, const struct finding *f)
{
    struct entry *e = f->entry;
    if (e->obstacle == OBSTACLE_BELOW_FLOOR) {
        r->below_floor++;
        return;
    }
    r->judged += e->obstacle == OBSTACLE_NONE;
    if (e->more_minutes > 0) {
        entries_add(&r->more_minutes, e);
    }
    if (is_change(f) && f->waits) {
        entry_set_own(earlier_proposal(e->claim), e->own_after);
    }
    if (is_change(f)) {
        e->proposal++; /* as the event will */
        entries_add(f->waits ? &r->waiting : &r->changes,
                    f->waits ? earlier_proposal(e->claim) : e);
        return;
    }
    if (e->obstacle != OBSTACLE_NONE) {
        entries_add(&r->not_judged, e);
    }
    if (leaves_stale_proposal(e)) {
        entries_add(&r->dropped, earlier_proposal(e->claim));
    }
}

static bool are_attempts(const struct care_claim *one, const struct care_claim *other)
{
    return one->paid + one->own + other->paid + other->own == 0 &&
           strcmp(one->agreement, other->agreement) == 0 &&
           strcmp(one->budget, other->budget) == 0 && one->from <= other->through &&
           other->from <= one->through;
}

/* Once one rejected attempt is corrected, the contract refuses the others (R05). A client's claims
 * are adjacent. */
static void mark_alternatives(const struct entries *list)
{
    for (size_t i = 0; i < list->count; i++) {
        struct entry *one = list->items[i];
        for (size_t k = i + 1;
             k < list->count && strcmp(list->items[k]->claim->client, one->claim->client) == 0;
             k++) {
            if (are_attempts(one->claim, list->items[k]->claim)) {
                one->alternative_to = list->items[k]->claim->id;
                list->items[k]->alternative_to = one->claim->id;
            }
        }
    }
}

err recalculation_find(struct casebook *book, struct recalculation *ret)
{
    struct search s = {.result = ret};
    *ret = (struct recalculation){.book = book};
    err e = try_claims(&s);
    if (!failed(e)) {
        e = check_clients(&s);
    }
    for (size_t i = 0; i < s.count && !failed(e); i++) {
        sort_finding(ret, &s.findings[i]);
    }
    mark_alternatives(&ret->more_minutes);
    free(s.findings);
    return e;
}

/* ---- submitting ---- */

err recalculation_submit(struct recalculation *r, const char *reason)
{
    struct tasks tasks = {.book = r->book};
    for (size_t i = 0; i < r->dropped.count; i++) {
        task_add_step(&tasks, tasks_add(&tasks, r->dropped.items[i]), "drop_correction", NULL);
    }
    for (size_t i = 0; i < r->changes.count; i++) {
        struct task *task = tasks_add(&tasks, r->changes.items[i]);
        if (task->entry->claim->split != NULL) {
            task_add_step(&tasks, task, "drop_correction", NULL);
        }
        task_add_recalculation(&tasks, task, reason);
    }
    const size_t not_judged = r->not_judged.count;
    TRY(tasks_submit(&tasks));
    entries_move_blocked(&r->dropped, &r->not_judged);
    entries_move_blocked(&r->changes, &r->not_judged);
    r->rejected = r->not_judged.count - not_judged;
    return err_ok();
}

void recalculation_done(struct recalculation *r)
{
    entries_done(&r->changes);
    entries_done(&r->waiting);
    entries_done(&r->dropped);
    entries_done(&r->more_minutes);
    entries_done(&r->not_judged);
}
