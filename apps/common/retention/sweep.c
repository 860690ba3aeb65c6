#include "apps/common/retention/sweep.h"

#include <stdlib.h>

#include "apps/common/retention/hold_events.h"
#include "apps/common/retention/offline.h"
#include "base/mem.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/tools/retention.h"

#define PASS_REPLACED "another pass has begun"

enum {
    EVENTS_PER_REQUEST_MAX = 256,
    STEPS_PER_REQUEST_MAX = REQUEST_STEPS_MAX / 5, /* so that others do not wait for seconds */
    PASSES_MAX = 1000, /* of a table; each may remove only a dozen rows of a large case */
    RESTARTS_MAX = 3,  /* after another institution's pass has replaced ours */
    NAMES_ARENA = 1 << 20,
};

/* A row of `retention_sweep`. */
struct pass {
    bool exists, deletes, done;
    int32_t before, governed_from;
    int64_t pages, due, open, waiting, unfinished, older;
};

struct swept_table {
    const char *name, *action, *kind;
    struct rules_bound bound;
    int32_t before;
    struct pass last;
    int64_t due;            /* in all passes */
    int64_t deleted_before; /* by its last pass, before this command resumed that */
    int64_t changes;        /* the sweep's, when its last pass ended */
    int64_t in_part;        /* rows that an earlier pass left unfinished, and whose rest stays */
    size_t passes, restarts;
    bool was_resumed; /* its last pass began before this command, so it may have missed rows */
    json_t *fault;
};

struct sweep {
    const struct sweep_request *request;
    struct session *session;
    struct signers keys;
    struct arena names;
    struct swept_table *tables; /* in the order of their events, which has dependent rows first */
    size_t count;
    int64_t changes; /* cases that went, wholly or in part */
};

bool sweep_is_supported(const struct rules_program *program)
{
    struct rules_sweeper sweeper;
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        if (rules_sweeper(program, i, &sweeper)) {
            return true;
        }
    }
    return false;
}

/* Returns their number. The caller frees *ret. */
static size_t list_tables(const struct rules_program *program, struct arena *names,
                          struct swept_table **ret)
{
    const struct rules_facts *facts = rules_program_facts(program);
    size_t count = 0;
    *ret = mem_new(facts->table_count + 1, sizeof **ret);
    for (size_t i = 0; i < facts->event_count; i++) {
        struct rules_forgetter forgetter;
        struct rules_sweeper sweeper;
        if (rules_forgetter(program, i, &forgetter) &&
            rules_sweeper(program, forgetter.table, &sweeper)) {
            (*ret)[count++] = (struct swept_table){
                .name = arena_text(names, rules_program_table(program, forgetter.table)->name),
                .action = arena_text(names, sweeper.event->name),
                .kind = arena_text(names, sweeper.kind),
                .bound = sweeper.event->bound};
        }
    }
    return count;
}

static json_t *arguments_of(const char *kind, const struct pass *pass, bool restart)
{
    char before[CIVIL_DATE_TEXT_MAX];
    char governed_from[CIVIL_DATE_TEXT_MAX];
    civil_day_print(pass->before, before);
    civil_day_print(pass->governed_from, governed_from);
    return json_pack("{ss ss sb ss sb}", "kind", kind, "before", before, "deletes", pass->deletes,
                     "governed_from", governed_from, "restart", restart);
}

bool sweep_allows(const struct law *law, const char *party, uint64_t now_ns)
{
    const struct pass count = {.before = CIVIL_DAY_MIN, .governed_from = CIVIL_DAY_MIN};
    SCOPED_FREE struct swept_table *tables = NULL;
    struct offline offline;
    SCOPED(arena) names = arena_empty(NAMES_ARENA);
    offline_init(&offline, law_today(law), now_ns);
    const bool allows = list_tables(law_today(law), &names, &tables) > 0 &&
                        offline_accepts(&offline, tables[0].action, json_pack("[s]", party),
                                        arguments_of(tables[0].kind, &count, true));
    offline_done(&offline);
    return allows;
}

/* ---- the public rows ---- */

static void on_pass(void *pass, struct table_row *row)
{
    *(struct pass *)pass = (struct pass){.exists = true,
                                         .deletes = field_true(row, "deletes"),
                                         .done = field_true(row, "done"),
                                         .before = field_day(row, "before"),
                                         .governed_from = field_day(row, "governed_from"),
                                         .pages = field_int(row, "pages"),
                                         .due = field_int(row, "due"),
                                         .open = field_int(row, "open"),
                                         .waiting = field_int(row, "waiting"),
                                         .unfinished = field_int(row, "unfinished"),
                                         .older = field_int(row, "older")};
}

static err read_pass(const struct law *law, const char *table, struct pass *ret)
{
    const struct table_scan scan = {law->programs[0], "retention_sweep", table,
                                    ROWS_VISIBLE,     on_pass,           ret};
    struct rows rows;
    *ret = (struct pass){.exists = false};
    return rows_for_each(law->session, &scan, false, &rows);
}

static bool is_same_token(const struct pass *a, const struct pass *b)
{
    return a->exists && a->deletes == b->deletes && a->before == b->before &&
           a->governed_from == b->governed_from;
}

/* A preview may have replaced the pass that deleted. It proves as much if it found nothing due. */
static bool leaves_nothing_due(const struct pass *pass, int32_t before)
{
    return pass->exists && pass->done && pass->before >= before &&
           (pass->deletes ? pass->unfinished == 0 : pass->due == 0);
}

err sweep_read_outcome(const struct law *law, int32_t before, const json_t *tables,
                       struct sweep_outcome *ret)
{
    SCOPED_FREE struct swept_table *all = NULL;
    SCOPED(arena) names = arena_empty(NAMES_ARENA);
    const size_t count = list_tables(law_today(law), &names, &all);
    err e = err_ok();
    *ret = (struct sweep_outcome){.is_complete = count > 0};
    for (size_t i = 0; i < count && !failed(e); i++) {
        struct pass pass;
        e = read_pass(law, all[i].name, &pass);
        ret->is_complete = ret->is_complete && leaves_nothing_due(&pass, before);
        ret->open += json_object_get(tables, all[i].name) != NULL ? pass.open + pass.older : 0;
    }
    return e;
}

/* ---- a pass ---- */

/* Returns how many of the wanted events fit into a request. */
static uint32_t fit_events(const struct swept_table *t, const struct event *event, uint32_t wanted)
{
    struct request_fill fill = {0};
    while (fill.events < wanted &&
           (fill.events == 0 || fill.steps + t->bound.steps <= STEPS_PER_REQUEST_MAX) &&
           request_fill_add(&fill, event, &t->bound)) {
    }
    return fill.events;
}

static void note_failure(struct swept_table *t, const struct submit_reply *reply)
{
    for (size_t i = 0; i < reply->outcome_count && t->fault == NULL; i++) {
        const struct event_outcome *o = &reply->outcomes[i];
        const struct bytes reason = outcome_reason(o);
        if (o->end != END_ACCEPTED && !bytes_equal(reason, bytes_text(PASS_REPLACED))) {
            t->fault = json_pack("{so so sI}", "reason", show_text(reason), "clause",
                                 show_text(o->clause), "position", (json_int_t)o->position);
        }
    }
}

static err send_events(struct sweep *s, struct swept_table *t, const struct pass *wanted,
                       bool restart, uint32_t most)
{
    const struct sweep_request *r = s->request;
    struct arena *a = &s->session->arena;
    struct event events[EVENTS_PER_REQUEST_MAX];
    struct submit_reply *reply = NULL;
    require(most <= EVENTS_PER_REQUEST_MAX);
    require(!restart || most == 1);
    arena_reset(a);
    const struct hold_event event = {r->law, r->signer, t->action,
                                     arguments_of(t->kind, wanted, restart)};
    TRY(hold_event_type(&event, a, &events[0]));
    const uint32_t count = fit_events(t, &events[0], most);
    for (uint32_t i = 1; i < count; i++) {
        events[i] = events[0];
    }
    const struct body body = submission_body(s->session, bytes_text(r->signer), events, count);
    TRY(submission_send(s->session, &body, &s->keys, a, &reply));
    note_failure(t, reply);
    return err_ok();
}

/* Requests double in size, so that most events have a page to examine, however large the table. */
static err send_pass(struct sweep *s, struct swept_table *t, struct progress *progress)
{
    const struct sweep_request *r = s->request;
    const struct pass wanted = {
        .deletes = r->deletes, .before = t->before, .governed_from = r->governed_from};
    TRY(read_pass(r->law, t->name, &t->last));
    t->was_resumed = is_same_token(&t->last, &wanted) && !t->last.done;
    t->deleted_before = t->was_resumed && r->deletes ? t->last.due : 0;
    bool restart = !t->was_resumed;
    for (uint32_t events = 1; t->restarts <= RESTARTS_MAX;) {
        TRY(send_events(s, t, &wanted, restart, restart ? 1 : events));
        TRY(read_pass(r->law, t->name, &t->last));
        restart = !is_same_token(&t->last, &wanted);
        if (restart) { /* its counts are not ours */
            t->last = (struct pass){.exists = false};
            t->deleted_before = 0;
        }
        if (t->fault != NULL || t->last.done) {
            break;
        }
        progress_show(progress, (size_t)t->last.pages, "");
        t->restarts += restart;
        if (events < EVENTS_PER_REQUEST_MAX) {
            events = 2 * events;
        }
    }
    return err_ok();
}

static err run_pass(struct sweep *s, struct swept_table *t)
{
    struct progress progress;
    progress_begin(&progress,
                   arena_printf(&s->names, "pages of %s/%s", s->request->law->name, t->name), 0,
                   s->request->silent);
    const int64_t unfinished = t->last.unfinished;
    const err e = send_pass(s, t, &progress);
    progress_end(&progress, (size_t)t->last.pages, "");
    TRY(e);
    t->passes++;
    /* It is less if another institution has restarted the same pass. */
    t->due += t->last.due >= t->deleted_before ? t->last.due - t->deleted_before : t->last.due;
    const int64_t left = unfinished - t->last.unfinished - t->last.due;
    t->in_part += left > 0 ? left : 0;
    s->changes += s->request->deletes ? t->last.due + t->last.unfinished : 0;
    t->changes = s->changes;
    return err_ok();
}

/* ---- a sweep ---- */

static bool has_stopped(const struct swept_table *t)
{
    return t->before == NO_DAY || t->fault != NULL || t->restarts > RESTARTS_MAX ||
           t->passes == PASSES_MAX;
}

/* Any deletion in another table may have released a row, or have made one, such as a count. */
static bool needs_pass(const struct sweep *s, const struct swept_table *t)
{
    if (has_stopped(t) || (t->passes > 0 && !s->request->deletes)) {
        return false;
    }
    return t->passes == 0 || t->was_resumed || t->changes != s->changes || t->last.unfinished > 0 ||
           (t->last.waiting > 0 && t->last.due > 0);
}

static err run_passes(struct sweep *s)
{
    TRY(signers_add_party(&s->keys, &s->session->profile, s->request->signer, &s->session->why));
    for (bool has_passed = true; has_passed;) {
        has_passed = false;
        for (struct swept_table *t = s->tables; t < s->tables + s->count; t++) {
            while (needs_pass(s, t)) {
                TRY(run_pass(s, t));
                has_passed = true;
            }
        }
    }
    return err_ok();
}

static json_t *table_json(const struct swept_table *t)
{
    char before[CIVIL_DATE_TEXT_MAX];
    civil_day_print(t->before, before);
    json_t *table =
        json_pack("{ss ss sI sI sI sI sI sO*}", "table", t->name, "before", before, "due",
                  (json_int_t)t->due, "in_part", (json_int_t)t->in_part + t->last.unfinished,
                  "open", (json_int_t)t->last.open, "waiting", (json_int_t)t->last.waiting, "older",
                  (json_int_t)t->last.older, "fault", t->fault);
    if (t->restarts > RESTARTS_MAX) {
        json_object_set_new(table, "contested", json_true());
    }
    if (t->passes == PASSES_MAX && t->fault == NULL) {
        json_object_set_new(table, "fault", json_pack("{ss}", "reason", "its passes do not end"));
    }
    return table;
}

static void continue_table(struct swept_table *t, const json_t *earlier)
{
    t->passes = 1;
    t->due = json_get_int(earlier, "due");
    t->in_part = json_get_int(earlier, "in_part");
    t->last.open = json_get_int(earlier, "open");
    t->last.waiting = json_get_int(earlier, "waiting");
    t->last.older = json_get_int(earlier, "older");
    t->fault = json_incref(json_object_get(earlier, "fault"));
    t->restarts = json_get_bool(earlier, "contested") ? RESTARTS_MAX + 1 : 0;
    t->was_resumed = t->last.waiting > 0;
}

err sweep_contract(const struct sweep_request *request, json_t *tables)
{
    struct sweep s = {.request = request, .session = request->law->session};
    arena_init(&s.names, SESSION_ARENA);
    s.count = list_tables(law_today(request->law), &s.names, &s.tables);
    for (struct swept_table *t = s.tables; t < s.tables + s.count; t++) {
        const struct floor *floor = floors_find(request->floors, t->kind);
        t->before = floor == NULL ? NO_DAY : request->deletes ? floor->present : floor->proposed;
        JSON_EACH (earlier, tables) {
            if (strcmp(json_get_text_or_null(earlier, "table"), t->name) == 0) {
                continue_table(t, earlier);
            }
        }
    }
    json_array_clear(tables);
    const err e = run_passes(&s);
    for (const struct swept_table *t = s.tables; t < s.tables + s.count; t++) {
        if (t->passes > 0) {
            json_array_append_new(tables, table_json(t));
        }
        json_decref(t->fault);
    }
    signers_done(&s.keys);
    arena_done(&s.names);
    free(s.tables);
    return e;
}
