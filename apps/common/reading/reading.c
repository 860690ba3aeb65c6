#include "apps/common/reading/reading.h"

#include <stdlib.h>

#include "apps/common/reading/parts.h"
#include "apps/common/schedule/schedule.h"
#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/template/modules.h"
#include "cli/template/provenance.h"
#include "input/json_access.h"
#include "rules/model/canon.h"
#include "rules/model/span.h"
#include "rules/tools/event_summary.h"
#include "rules/tools/retention.h"

/* ---- roles and settings ---- */

static json_t *roles_json(const struct reading_subject *c)
{
    json_t *roles = json_array();
    for (size_t i = 0; i < c->program->party_count; i++) {
        const struct party *p = c->program->parties[i];
        json_array_append_new(roles, json_pack("{s:o,s:s,s:o}", "name", show_text(p->name), "label",
                                               reading_label(c, "parties", p->name), "value",
                                               show_text(p->text)));
    }
    return roles;
}

/* Its values from that day on: "€8.00; from 1 March 2028: €9.00". */
static const char *term_text(const struct reading_subject *c, const struct term *t, int32_t since)
{
    const char *all = "";
    const struct term_value *first = t->values;
    while (first + 1 < t->values + t->count && first[1].from <= since) {
        first++;
    }
    for (const struct term_value *v = first; v < t->values + t->count; v++) {
        SCOPED(buf) canonical = buf_empty(CONTRACT_BYTES_MAX);
        canon_put_value(&canonical, c->program->env.registry, t->type, v->value);
        json_auto_t *value = show_parsed(buf_bytes(&canonical));
        const char *text = reading_value(c, t->name, t->type, value);
        if (v->from > since) {
            text = SAID(c->locale, SCHEDULE_CHANGE, locale_day(c->locale, v->from), text);
        }
        all = arena_printf(c->locale->arena, "%s%s%s", all, v == first ? "" : "; ", text);
    }
    return t->changes != NULL ? SAID(c->locale, READING_INITIALLY, all) : all;
}

static json_t *settings_json(const struct reading_subject *c)
{
    json_t *settings = json_array();
    for (size_t i = 0; i < c->program->term_count; i++) {
        const struct term *t = c->program->terms[i];
        json_array_append_new(settings, json_pack("{s:o,s:s,s:s,s:s}", "name", show_text(t->name),
                                                  "label", reading_label(c, "terms", t->name),
                                                  "value", term_text(c, t, c->effective), "history",
                                                  term_text(c, t, CIVIL_DAY_MIN)));
    }
    return settings;
}

/* The rendered text has one signer where the template has two roles with the same party. */
static json_t *warnings_json(const struct reading_subject *c)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct provenance origin;
    json_t *warnings = json_array();
    const char *labels = NULL;
    template_provenance(c->program->facts.text, &a, &origin);
    const char *names = origin.status == PROVENANCE_VERIFIED ? origin.rendered.merged_signers : "";
    while (*names != '\0') {
        const struct bytes name = bytes_of(names, strcspn(names, ","));
        const char *label = SAID(c->locale, READING_QUOTED, reading_label(c, "event", name));
        labels = labels == NULL ? label : arena_printf(c->locale->arena, "%s, %s", labels, label);
        names += name.size + strspn(names + name.size, ", ");
    }
    if (labels != NULL) {
        reading_add_once(warnings, SAID(c->locale, READING_MERGED, labels));
    }
    return warnings;
}

/* ---- clauses and actions ---- */

/* A deployed text does not say which module a line came from, so an event belongs to the annex of
 * the shared module that declares its name. NULL: the contract's own. */
static const char *annex_of(const struct reading_subject *c, struct bytes event)
{
    static const char *const ANNEXES[] = {"bank", "retention"};
    const char *opening = arena_printf(c->locale->arena, "on %.*s(", BYTES_ARG(event));
    for (size_t i = 0; i < sizeof ANNEXES / sizeof *ANNEXES; i++) {
        for (const struct delivered_module *m = MODULES; m->name != NULL; m++) {
            if (bytes_has_prefix(bytes_text(m->name), bytes_text(ANNEXES[i])) &&
                memmem(m->text.data, m->text.size, opening, strlen(opening)) != NULL) {
                return ANNEXES[i];
            }
        }
    }
    return rules_is_retention_event(event) ? "retention" : NULL;
}

/* Keeps the array in numerical order: 2, 2.1, 2.10, 10. */
static void insert_by_number(json_t *list, const char *key, json_t *item)
{
    size_t at = json_array_size(list);
    while (at > 0 && strverscmp(json_get_text(json_array_get(list, at - 1), key),
                                json_get_text(item, key)) > 0) {
        at--;
    }
    json_array_insert_new(list, at, item);
}

static const char *role_of(const struct reading_subject *c, struct bytes party)
{
    for (size_t i = 0; i < c->program->party_count; i++) {
        if (bytes_equal(c->program->parties[i]->text, party)) {
            return reading_label(c, "parties", c->program->parties[i]->name);
        }
    }
    return arena_text(c->locale->arena, party);
}

static const char *joined(const struct reading_subject *c, const char *list,
                          const struct translation *word, const char *item)
{
    return list == NULL ? item : SAID(c->locale, word, list, item);
}

static const char *signers_text(const struct reading_subject *c, const struct event *e,
                                const struct rules_event_summary *summary)
{
    const char *list = NULL;
    for (uint32_t i = 0; e->signed_by == SIGNED_BY_PARTIES && i < e->signer_count; i++) {
        const struct token *t = &c->program->tokens[e->signer_tokens[i]];
        list = joined(c, list, READING_AND,
                      t->kind == TOKEN_NAME ? reading_label(c, "parties", t->text)
                                            : role_of(c, e->signers[i]));
    }
    for (const struct rules_text_list *p = summary->one_of; p != NULL; p = p->next) {
        list = joined(c, list, READING_OR, role_of(c, p->text));
    }
    if (list != NULL) {
        return SAID(c->locale, e->facts.signer_count > 1 ? READING_BY_ALL : READING_BY_ONE, list);
    }
    return locale_word(c->locale, e->signed_by == SIGNED_BY_CLOCK ? READING_BY_CLOCK
                                  : summary->reasons != NULL      ? READING_BY_CHECKED
                                                                  : READING_BY_ANYBODY);
}

/* The many events that delete expired rows are one action for each kind of signer. */
static bool repeats_deletion(const json_t *actions, const json_t *action)
{
    JSON_EACH (other, actions) {
        if (strcmp(json_get_text(other, "label"), json_get_text(action, "label")) == 0 &&
            strcmp(json_get_text(other, "signers"), json_get_text(action, "signers")) == 0 &&
            json_equal(json_object_get(other, "refusals"), json_object_get(action, "refusals"))) {
            return true;
        }
    }
    return false;
}

static void add_event(const struct reading_subject *c, size_t index, json_t *clauses,
                      json_t *actions)
{
    const struct event *e = c->program->events[index];
    const struct rules_event_summary s = rules_event_summary(c->program, index, c->locale->arena);
    const char *annex = annex_of(c, e->name);
    const bool deletes = rules_is_retention_event(e->name);
    json_t *refusals = json_array();
    for (const struct rules_text_list *n = s.clauses; n != NULL; n = n->next) {
        insert_by_number(clauses, "number",
                         json_pack("{s:o,s:s,s:s?}", "number", show_text(n->text), "title",
                                   reading_phrase(c, span_clause_title(c->program, n->text)),
                                   "annex", annex));
    }
    for (const struct rules_text_list *r = s.reasons; r != NULL; r = r->next) {
        reading_add_once(refusals, reading_phrase(c, r->text));
    }
    json_t *action = json_pack(
        "{s:o,s:s,s:o,s:s,s:o,s:s?}", "name", show_text(e->name), "label",
        deletes ? locale_word(c->locale, READING_DELETION) : reading_label(c, "event", e->name),
        "clause", s.clauses == NULL ? json_null() : show_text(s.clauses->text), "signers",
        signers_text(c, e, &s), "refusals", refusals, "annex", annex);
    if (deletes && repeats_deletion(actions, action)) {
        json_decref(action);
    } else {
        insert_by_number(actions, "clause", action);
    }
}

/* ---- retention ---- */

static void add_table_notes(const struct reading_subject *c, const json_t *table, json_t *starts,
                            json_t *notes)
{
    const char *fate = json_get_text(table, "fate");
    const json_t *remover = json_array_get(json_object_get(table, "removed_by"), 0);
    const char *forever = json_get_text(table, "kept_forever");
    const char *until = json_get_text(table, "kept_until");
    const char *start = json_get_text(remover, "period_starts");
    const char *clause = json_get_text(remover, "clause");
    if (start[0] != '\0' && json_object_get(starts, clause) == NULL) {
        json_set_text(starts, clause, SAID(c->locale, SCHEDULE_STARTS, start));
    }
    if (json_get_bool(table, "names_parties") &&
        (strcmp(fate, "stays") == 0 || strcmp(fate, "removed") == 0)) {
        const char *why = forever[0] != '\0' ? SAID(c->locale, SCHEDULE_FOREVER, forever)
                          : until[0] != '\0' ? SAID(c->locale, SCHEDULE_UNTIL, until)
                                             : locale_word(c->locale, READING_NO_REASON);
        reading_add_once(notes,
                         SAID(c->locale, READING_NO_PERIOD, json_get_text(table, "table"), why));
    }
}

/* Also tells each clause that deletes rows when their period starts. */
static json_t *retention_json(const struct reading_subject *c, json_t *clauses)
{
    json_auto_t *schedule = schedule_of_version(c->program, &c->labels, c->locale, c->day);
    const json_t *kinds = json_object_get(schedule, "kinds");
    const json_t *tables = json_object_get(schedule, "tables");
    json_t *periods = json_array();
    json_t *notes = json_array();
    json_t *unlimited = json_array();
    json_auto_t *starts = json_object();
    JSON_EACH (kind, kinds) {
        const json_t *years = json_object_get(kind, "years");
        json_array_append_new(
            periods, json_pack("{s:s,s:s,s:s}", "name", json_get_text(kind, "kind"), "label",
                               json_get_text(kind, "label"), "value",
                               json_is_null(years)
                                   ? locale_word(c->locale, SCHEDULE_NOT_STATED)
                                   : reading_count(c->locale, json_integer_value(years), "years")));
    }
    if (json_array_size(kinds) == 0) {
        reading_add_once(notes, locale_word(c->locale, READING_KEEPS_ALL));
    }
    for (size_t i = 0; json_array_size(kinds) > 0 && i < json_array_size(tables); i++) {
        add_table_notes(c, json_array_get(tables, i), starts, unlimited);
    }
    if (json_array_size(unlimited) > 0) {
        reading_add_once(notes, locale_word(c->locale, READING_SOME_UNLIMITED));
    }
    JSON_EACH (clause, clauses) {
        json_t *start = json_object_get(starts, json_get_text(clause, "number"));
        json_object_set(clause, "note", start != NULL ? start : json_null());
    }
    return json_pack("{s:o,s:o,s:o}", "periods", periods, "notes", notes, "tables", unlimited);
}

/* ---- the whole ---- */

static err describe(const struct reading_request *request, const struct rules_program *program,
                    json_t *reading, struct errtext *reterr)
{
    const struct rules_facts *f = &program->facts;
    const int32_t effective = request->program->facts.effective; /* both versions, on one day */
    struct reading_subject c = {program,
                                &request->locale,
                                {NULL, NULL},
                                request->day > effective ? request->day : effective,
                                effective};
    const err e = labels_read_with_delivered(request->presentation, program, &c.labels, reterr);
    if (failed(e)) {
        labels_done(&c.labels);
        return e;
    }
    char day[11];
    json_t *clauses = json_array();
    json_t *actions = json_array();
    rules_day_print(f->effective, day);
    for (size_t i = 0; i < program->event_count; i++) {
        add_event(&c, i, clauses, actions);
    }
    json_t *retention = retention_json(&c, clauses);
    json_object_update_new(
        reading,
        json_pack("{s:o,s:s,s:I,s:s,s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:n}", "contract",
                  show_text(f->contract), "title", reading_phrase(&c, f->title), "version",
                  (json_int_t)f->version, "effective", day, "language", locale_tag(c.locale),
                  "roles", roles_json(&c), "settings", settings_json(&c), "clauses", clauses,
                  "actions", actions, "retention", retention, "example",
                  program == request->program ? reading_example(&c) : json_array(), "changes"));
    if (program == request->program) {
        json_object_set_new(reading, "warnings", warnings_json(&c));
        json_object_set_new(reading, "scope",
                            request->earlier != NULL ? reading_scope(&c) : json_array());
    }
    labels_done(&c.labels);
    return err_ok();
}

err reading_make(const struct reading_request *request, json_t *reading, struct errtext *reterr)
{
    TRY(describe(request, request->program, reading, reterr));
    if (request->earlier == NULL) {
        return err_ok();
    }
    json_auto_t *before = json_object();
    TRY(describe(request, request->earlier, before, reterr));
    json_object_set_new(reading, "changes",
                        reading_changes(before, request->earlier->facts.text, reading,
                                        request->program->facts.text, &request->locale));
    return err_ok();
}
