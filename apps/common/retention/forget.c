#include "apps/common/retention/forget.h"
#include "apps/common/up_to_date.h"

#include <stdlib.h>

#include "apps/common/retention/retention.h"
#include "apps/common/up_to_date.h"
#include "base/progress.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/sender.h"
#include "cli/common/show.h"
#include "cli/common/submission.h"
#include "clients/core/rows.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"
#include "rules/tools/retention.h"

#define CLAUSE_OF_SIGNERS "0.2"

enum {
    ROUNDS_MAX = 100, /* an event may remove only part of a case, or wait for another one */
    BATCH_ARENA = 64 << 20,
};

/* One table in one round. */
struct pass {
    const struct forget_request *request;
    struct session *session;
    struct rules_forgetter forgetter;
    const struct rules_table_facts *table;
    char repair[UPGRADE_COMMAND_SIZE];
    struct progress progress;
    json_t *previous; /* the arguments of the last row */
    size_t cases, recent, accepted;
    json_t *kept; /* reason: {reason, count, examples} */
    /* The batch. */
    struct arena arena;
    struct request_fill fill;
    struct event events[SIMULATE_DETAILS_MAX];
    const char *places[SIMULATE_DETAILS_MAX];
};

/* Returns the reason's group. */
static json_t *keep(struct pass *p, const char *place, struct bytes reason)
{
    const char *key = arena_text(&p->arena, reason);
    json_t *group = json_object_get(p->kept, key);
    if (group == NULL) {
        group = json_pack("{so si s[]}", "reason", show_text(reason), "count", 0, "examples");
        json_object_set_new(p->kept, key, group);
    }
    json_t *count = json_object_get(group, "count");
    json_integer_set(count, json_integer_value(count) + 1);
    if (json_integer_value(count) <= FORGET_EXAMPLES_MAX) {
        json_array_append_new(json_object_get(group, "examples"), json_string(place));
    }
    return group;
}

static void keep_for_upgrade(struct pass *p, const char *place, const char *obstacle)
{
    const char *reason = arena_printf(&p->arena, "%s %s", obstacle, p->repair);
    json_object_set_new(keep(p, place, bytes_text(reason)), "needs_upgrade", json_true());
}

/* Whether an earlier version has rejected a signer who has a role today. */
static bool is_before_handover(const struct pass *p, const struct event_outcome *o)
{
    const struct rules_program *today = law_today(p->request->law);
    return o->contract_version != (uint64_t)rules_program_facts(today)->version &&
           rules_declares_party(today, bytes_text(p->request->signer)) &&
           (bytes_equal(o->clause, bytes_text(CLAUSE_OF_SIGNERS)) ||
            bytes_equal(o->text, bytes_text(FORGET_NOT_CUSTODIAN)));
}

/* ---- batches ---- */

/* Moves an accepted event to the front of the batch. */
static void take_outcome(struct pass *p, uint32_t index, const struct event_outcome *o,
                         uint32_t *accepted)
{
    if (o->end != END_ACCEPTED && is_before_handover(p, o)) {
        keep_for_upgrade(
            p, p->places[index],
            arena_printf(
                &p->arena,
                "the version of its date is from before the handover; name the new holder in%s",
                retention_has_template(p->request->law) ? " the --settings of" : ""));
        return;
    }
    if (o->end != END_ACCEPTED) {
        keep(p, p->places[index], outcome_reason(o));
        return;
    }
    p->events[*accepted] = p->events[index];
    p->places[(*accepted)++] = p->places[index];
}

static err try_events(struct pass *p, uint32_t first, uint32_t count, uint32_t *accepted)
{
    const struct body body =
        submission_body(p->session, bytes_text(p->request->signer), p->events + first, count);
    struct simulate_reply *r = NULL;
    uint32_t index = first;
    TRY(submission_try(p->session, &body, NULL, &r));
    for (size_t i = 0; i < r->event_count && index < first + count; i++) {
        if (!r->events[i].timer) {
            take_outcome(p, index++, &r->events[i].outcome, accepted);
        }
    }
    return index == first + count
               ? err_ok()
               : err_fail(&p->session->why, ERR_INVALID, "the dry run is incomplete");
}

static err try_one_by_one(struct pass *p, uint32_t *accepted)
{
    for (uint32_t i = 0; i < p->fill.events; i++) {
        const err e = try_events(p, i, 1, accepted);
        if (session_is_hidden(p->session, e)) {
            keep(p, p->places[i], bytes_text("for a reason that this profile may not read"));
        } else {
            TRY(e);
        }
    }
    return err_ok();
}

/* A node refuses the whole dry run if one rejection rests on hidden rows, such as the legal hold of
 * another custodian. */
static err try_batch(struct pass *p)
{
    uint32_t accepted = 0;
    const err e = try_events(p, 0, p->fill.events, &accepted);
    TRY(session_is_hidden(p->session, e) ? try_one_by_one(p, &accepted) : e);
    p->fill.events = accepted;
    return err_ok();
}

static err submit_batch(struct pass *p)
{
    const struct body body =
        submission_body(p->session, bytes_text(p->request->signer), p->events, p->fill.events);
    struct submit_reply *r = NULL;
    uint32_t accepted = 0;
    TRY(submission_send(p->session, &body, p->request->keys, &p->session->arena, &r));
    for (uint32_t i = 0; i < r->outcome_count && i < body.event_count; i++) {
        take_outcome(p, i, &r->outcomes[i], &accepted);
    }
    p->fill.events = accepted;
    return err_ok();
}

static err flush(struct pass *p)
{
    arena_reset(&p->session->arena);
    if (p->fill.events != 0) {
        TRY(try_batch(p));
    }
    if (p->fill.events != 0 && p->request->keys != NULL) {
        TRY(submit_batch(p));
    }
    p->accepted += p->fill.events;
    p->fill = (struct request_fill){0};
    arena_reset(&p->arena);
    return err_ok();
}

/* Judged by the bound, because each case is typed only once it has room. */
static bool is_full(const struct pass *p)
{
    struct request_fill next = p->fill;
    return next.events == SIMULATE_DETAILS_MAX ||
           (next.events > 0 &&
            (next.steps + p->forgetter.event->bound.steps > SIMULATE_STEPS_MAX ||
             !request_fill_add(&next, &p->events[0], &p->forgetter.event->bound)));
}

/* ---- rows ---- */

/* A row whose dates are all after the floor cannot have expired. A day's margin covers any zone. */
static bool is_recent(const struct pass *p, const struct table_row *row)
{
    const size_t keys = p->table->key_count;
    char floor[CIVIL_DATE_TEXT_MAX];
    const size_t size = civil_day_print(p->request->floor, floor);
    bool dated = false;
    for (size_t i = 0; i < keys + p->table->field_count; i++) {
        const struct bytes name =
            rules_date_column(law_today(p->request->law), p->forgetter.table, i);
        const json_t *value =
            i < keys ? json_array_get(row->keys, i)
                     : json_object_getn(row->fields, (const char *)name.data, name.size);
        if (name.size > 0 && json_is_string(value)) {
            if (strncmp(json_string_value(value), floor, size) <= 0) {
                return false;
            }
            dated = true;
        }
    }
    return dated;
}

static const char *dump(struct pass *p, const json_t *value)
{
    SCOPED_FREE char *text = json_dumps(value, JSON_COMPACT);
    require(text != NULL);
    const char *copy = arena_text(&p->arena, bytes_text(text));
    return copy;
}

/* Why the version that governs a case's date must not forget it; NULL if it may. */
static const char *obstacle_of(struct pass *p, const struct rules_program *version)
{
    const struct forget_request *r = p->request;
    if (!retention_is_supported(version)) { /* it would accept the forgotten case again */
        return "a version without retention governs its date; replace it with";
    }
    if (r->hold_register != NULL && !retention_reads(version, r->hold_register)) {
        return arena_printf(&p->arena,
                            "%s has legal holds, which the version of its date does not read; "
                            "replace it with",
                            r->hold_register);
    }
    return NULL;
}

static err add_case(struct pass *p, const json_t *keys)
{
    json_auto_t *arguments = json_object();
    for (size_t i = 0; i < json_array_size(keys); i++) {
        json_object_set(arguments, arena_text(&p->arena, p->forgetter.arguments[i]),
                        json_array_get(keys, i));
    }
    const char *place =
        arena_printf(&p->arena, "%s%s", arena_text(&p->arena, p->table->name), dump(p, keys));
    struct law_event e = {.action = p->forgetter.event->name,
                          .json = bytes_text(dump(p, arguments))};
    const err typed = state_cache_type_event(p->request->law, &e, &p->arena);
    const char *obstacle = e.program == NULL ? NULL : obstacle_of(p, e.program);
    if (obstacle != NULL && !err_is(typed, ERR_TIMEOUT)) {
        keep_for_upgrade(p, place, obstacle);
        return err_ok();
    }
    TRY(typed);
    if (e.dated_by_row && !e.has_legal) { /* a node would refuse the dry run of the whole batch */
        keep(p, place, bytes_text("its date is in a row that this profile may not read"));
        return err_ok();
    }
    const uint32_t index = p->fill.events;
    p->places[index] = place;
    p->events[index] = event_from_typed(p->request->law, &e);
    if (!request_fill_add(&p->fill, &p->events[index], &e.bound)) {
        keep(p, place, bytes_text("its request was full; run this again"));
    }
    return err_ok();
}

/* Rows that share the event's keys are one case. */
static err take_row(struct pass *p, const struct table_row *row)
{
    json_t *keys = json_array();
    for (size_t i = 0; i < p->forgetter.event->arg_count; i++) {
        json_array_append(keys, json_array_get(row->keys, i));
    }
    const bool same_case = json_equal(keys, p->previous);
    json_decref(p->previous);
    p->previous = keys;
    if (same_case) {
        return err_ok();
    }
    progress_show(&p->progress, ++p->cases, "");
    if (is_recent(p, row)) {
        p->recent++;
        return err_ok();
    }
    if (is_full(p)) {
        TRY(flush(p));
    }
    return add_case(p, keys);
}

static err run_pass(struct pass *p)
{
    const struct rows_query query = {.request = {.contract = bytes_text(p->request->law->name),
                                                 .place = p->table->name,
                                                 .page_size = PAGE_SIZE_MAX},
                                     .view = ROWS_OPTIONAL};
    struct rows rows;
    err e = err_ok();
    TRY(upgrade_command(p->request->law, p->request->hold_register, p->repair));
    rows_open(&rows, p->session, &query);
    while (!failed(e) && rows_next(&rows)) {
        e = take_row(p, &rows.row);
    }
    const err read = rows_close(&rows);
    TRY(e);
    TRY(read);
    return flush(p);
}

/* ---- rounds ---- */

/* A case counts as forgotten when a later round no longer finds it. */
static void report(struct pass *p, json_t *table)
{
    json_t *retained = json_object_get(json_object_get(p->kept, FORGET_NOT_EXPIRED), "count");
    const json_int_t old = (json_int_t)(p->cases - p->recent);
    json_t *kept = json_array();
    if (json_object_get(table, "old") == NULL) {
        json_set_int(table, "old", old);
    }
    const json_int_t gone = json_get_int(table, "old") - old;
    json_set_int(table, "forgotten", (gone > 0 ? gone : 0) + (json_int_t)p->accepted);
    json_set_int(table, "retained", (json_int_t)p->recent + json_integer_value(retained));
    json_object_del(p->kept, FORGET_NOT_EXPIRED);
    for (void *at = json_object_iter(p->kept); at != NULL;
         at = json_object_iter_next(p->kept, at)) {
        json_array_append(kept, json_object_iter_value(at));
    }
    json_object_set_new(table, "kept", kept);
}

static err run_round(const struct forget_request *request, json_t *tables, size_t *ret_accepted)
{
    const struct rules_program *program = law_today(request->law);
    size_t count = 0;
    err e = err_ok();
    *ret_accepted = 0;
    for (size_t i = 0; i < rules_program_facts(program)->event_count && !failed(e); i++) {
        struct pass p = {.request = request, .session = request->law->session};
        struct rules_sweeper sweeper;
        if (!rules_forgetter(program, i, &p.forgetter) ||
            (request->skips_swept && rules_sweeper(program, p.forgetter.table, &sweeper))) {
            continue;
        }
        p.table = rules_program_table(program, p.forgetter.table);
        if (count == json_array_size(tables)) {
            json_array_append_new(tables, json_pack("{so}", "table", show_text(p.table->name)));
        }
        json_t *table = json_array_get(tables, count++);
        p.kept = json_object();
        arena_init(&p.arena, BATCH_ARENA);
        progress_begin(&p.progress, json_get_text_or_null(table, "table"), 0, request->silent);
        e = run_pass(&p);
        progress_end(&p.progress, p.cases, "");
        report(&p, table);
        *ret_accepted += p.accepted;
        arena_done(&p.arena);
        json_decref(p.kept);
        json_decref(p.previous);
    }
    return e;
}

err forget_expired(const struct forget_request *request, json_t *tables)
{
    size_t accepted = 0;
    size_t rounds = 0;
    require(json_array_size(tables) == 0);
    do {
        TRY(run_round(request, tables, &accepted));
    } while (request->keys != NULL && accepted > 0 && ++rounds < ROUNDS_MAX);
    for (size_t i = 0; i < json_array_size(tables); i++) {
        json_object_del(json_array_get(tables, i), "old");
    }
    if (rounds == ROUNDS_MAX) {
        return err_fail(&request->law->session->why, ERR_INVALID,
                        "%s still accepts events after %d rounds; it is safe to run this again",
                        request->law->name, ROUNDS_MAX);
    }
    return err_ok();
}
