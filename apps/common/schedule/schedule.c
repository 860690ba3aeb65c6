#include "apps/common/schedule/schedule.h"

#include "apps/common/letters/labels.h"
#include "cli/common/show.h"
#include "cli/governance/version_list.h"
#include "clients/core/contract_fetch.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/retention.h"
#include "rules/tools/table_end.h"

/* One contract, as it is in force today. */
struct subject {
    struct session *session;
    const struct locale *locale;
    const struct contract_versions *versions;
    const struct rules_program *program;
    struct labels labels;
    int32_t day; /* today, or the day on which the program takes effect */
};

static json_t *text_or_null(struct bytes text)
{
    return text.size == 0 ? json_null() : show_text(text);
}

static json_t *day_json(const struct subject *c, int32_t day)
{
    return json_string(setting_day(day, c->locale->arena));
}

static json_t *phrase_json(const struct subject *c, struct bytes source)
{
    const char *text = labels_phrase_filled(&c->labels, c->locale, source, c->program, c->day);
    return text_or_null(bytes_text(text));
}

/* ---- versions ---- */

/* Before the contract begins, its earliest version. */
static err load_in_force(struct session *s, const struct contract_versions *versions, int32_t day,
                         struct law *ret)
{
    const struct version_history *h = &versions->history;
    const int32_t first = version_next_date(h, INT32_MIN);
    const struct deployed_version *v = version_in_force(h, h->count, day > first ? day : first);
    arena_reset(&s->arena);
    return law_load_version(s, versions->name, (uint64_t)v->number, ret);
}

/* A row is forgotten under the version of its own date, so one without a floor keeps its rows. */
static err add_ungoverned(const struct subject *c, json_t *contract)
{
    const struct version_history *h = &c->versions->history;
    json_object_set_new(contract, "kept_before", json_null());
    for (int32_t day = version_next_date(h, INT32_MIN); version_next_date(h, day) <= h->today;
         day = version_next_date(h, day)) {
        struct law law;
        TRY(load_in_force(c->session, c->versions, day, &law));
        if (rules_retention_kinds(law.programs[0]).count == 0) {
            json_object_set_new(contract, "kept_before", day_json(c, version_next_date(h, day)));
        }
        law_done(&law);
    }
    return err_ok();
}

/* ---- periods ---- */

/* NULL if the text does not state the period: events may change a parameter. */
static const struct term *period_term(const struct rules_program *p, struct bytes kind,
                                      struct arena *a)
{
    const struct term *t =
        program_term(p, bytes_text(arena_printf(a, "keep_%.*s_years", BYTES_ARG(kind))));
    if (t == NULL) {
        t = program_term(p, bytes_text("keep_years"));
    }
    return t != NULL && t->changes == NULL && t->type->kind == TYPE_INT ? t : NULL;
}

static json_t *years_on(const struct rules_program *p, const struct term *t, int32_t day)
{
    return t == NULL || t->values[0].from > day ? json_null()
                                                : json_integer(rules_term_number(p, t->name, day));
}

/* Notes the years from that day on, if they differ from those before. */
static void note_years(const struct subject *c, json_t *kind, int32_t day, json_t *years)
{
    json_t *changes = json_object_get(kind, "changes");
    const json_t *last = json_array_size(changes) == 0
                             ? kind
                             : json_array_get(changes, json_array_size(changes) - 1);
    if (!json_equal(json_object_get(last, "years"), years)) {
        json_array_append_new(changes,
                              json_pack("{s:o,s:O}", "from", day_json(c, day), "years", years));
    }
    json_decref(years);
}

/* The changes while a version is in force, which is from `day` on. */
static void note_changes(const struct subject *c, const struct rules_program *p, int32_t day,
                         json_t *kind)
{
    const int32_t until = version_next_date(&c->versions->history, day);
    const char *name = json_get_text_or_null(kind, "kind");
    const struct term *t = period_term(p, bytes_text(name), c->locale->arena);
    note_years(c, kind, day, years_on(p, t, day));
    for (size_t i = 0; t != NULL && i < t->count; i++) {
        if (t->values[i].from > day && t->values[i].from < until) {
            note_years(c, kind, t->values[i].from, years_on(p, t, t->values[i].from));
        }
    }
}

static err add_changes(const struct subject *c, int32_t first_day, json_t *kinds)
{
    const struct version_history *h = &c->versions->history;
    for (int32_t day = first_day; day != INT32_MAX; day = version_next_date(h, day)) {
        struct law law = {0};
        if (day != first_day) {
            TRY(load_in_force(c->session, c->versions, day, &law));
        }
        for (size_t i = 0; i < json_array_size(kinds); i++) {
            note_changes(c, day == first_day ? c->program : law.programs[0], day,
                         json_array_get(kinds, i));
        }
        law_done(&law);
    }
    return err_ok();
}

static void on_floor(void *kinds, struct table_row *row)
{
    JSON_EACH (kind, kinds) {
        if (strcmp(json_get_text_or_null(kind, "kind"), field_text(row, "kind")) == 0) {
            json_set_text(kind, "floor", field_text(row, "before"));
        }
    }
}

/* A read policy need not publish the floors, and a hidden one must not look like none. */
static err add_floors(const struct subject *c, json_t *contract)
{
    struct law latest; /* only it can decode every row */
    struct rows rows;
    TRY(law_load_version(c->session, c->versions->name, 0, &latest));
    const struct table_scan scan = {
        latest.programs[0], RULES_FLOOR_TABLE, NULL,
        ROWS_OPTIONAL,      on_floor,          json_object_get(contract, "kinds")};
    const err e = rows_for_each(c->session, &scan, false, &rows);
    law_done(&latest);
    json_object_set_new(contract, "floors_hidden",
                        json_boolean(rows.partial || rows.ledger_size == 0));
    return e;
}

static json_t *kinds_json(const struct subject *c)
{
    const struct rules_retention_kinds kinds = rules_retention_kinds(c->program);
    struct arena *a = c->locale->arena;
    json_t *list = json_array();
    for (size_t i = 0; i < kinds.count; i++) {
        const char *kind = arena_text(a, kinds.words[i]);
        const char *label =
            labels_find(&c->labels, c->locale, arena_printf(a, "choice.kind.%s", kind));
        json_array_append_new(
            list,
            json_pack("{s:s,s:s,s:o,s:[],s:n}", "kind", kind, "label", label != NULL ? label : kind,
                      "years",
                      years_on(c->program, period_term(c->program, kinds.words[i], a), c->day),
                      "changes", "floor"));
    }
    return list;
}

/* ---- tables ---- */

/* A presentation may give the reason that the source lacks, which needs no new version. */
static json_t *reason_json(const struct subject *c, struct bytes source, const char *how,
                           size_t table)
{
    const char *key =
        arena_printf(c->locale->arena, "%s.%.*s", how, BYTES_ARG(c->program->tables[table]->name));
    const char *label = labels_find(&c->labels, c->locale, key);
    return source.size == 0 && label != NULL ? json_string(label) : phrase_json(c, source);
}

static json_t *table_json(const struct subject *c, size_t index)
{
    static const char *const FATES[] = {[RULES_TABLE_EXPIRES] = "expires",
                                        [RULES_TABLE_CURSOR] = "cursor",
                                        [RULES_TABLE_REMOVED] = "removed",
                                        [RULES_TABLE_STAYS] = "stays"};
    const struct rules_table_end end = rules_table_end(c->program, index, c->locale->arena);
    json_t *removers = json_array();
    for (const struct rules_remover *r = end.removers; r < end.removers + end.remover_count; r++) {
        json_array_append_new(
            removers, json_pack("{s:o,s:o,s:o,s:o,s:o}", "event", show_text(r->event), "clause",
                                show_text(r->clause), "title", phrase_json(c, r->title), "kind",
                                text_or_null(r->kind), "period_starts", phrase_json(c, r->start)));
    }
    return json_pack(
        "{s:o,s:b,s:s,s:o,s:o,s:o}", "table", show_text(c->program->tables[index]->name),
        "names_parties", (int)rules_table_is_personal(c->program, index), "fate", FATES[end.fate],
        "removed_by", removers, "kept_forever",
        end.fate == RULES_TABLE_EXPIRES ? json_null()
                                        : reason_json(c, end.forever, "kept_forever", index),
        "kept_until",
        end.fate == RULES_TABLE_STAYS ? json_null()
                                      : reason_json(c, end.until, "kept_until", index));
}

/* ---- contracts ---- */

static json_t *deciders_json(const struct rules_program *p)
{
    const struct rules_event_facts *e = rules_program_event_find(p, bytes_text("raise_floor"));
    json_t *parties = json_array();
    for (size_t i = 0; e != NULL && i < e->signer_count; i++) {
        json_array_append_new(parties, show_text(e->signers[i]));
    }
    return parties;
}

static json_t *version_json(const struct subject *c)
{
    const struct rules_facts *f = &c->program->facts;
    const struct table *holds = program_table(c->program, bytes_text("on_hold"));
    json_t *tables = json_array();
    for (size_t i = 0; i < f->table_count; i++) {
        if (!c->program->tables[i]->uses) {
            json_array_append_new(tables, table_json(c, i));
        }
    }
    return json_pack("{s:o,s:o,s:I,s:o,s:o,s:o,s:o,s:o,s:b,s:n,s:o}", "contract",
                     show_text(f->contract), "title", phrase_json(c, f->title), "version",
                     (json_int_t)f->version, "effective", day_json(c, f->effective), "hash",
                     show_hex(bytes_of(f->text_hash, RULES_HASH_SIZE)), "deciders",
                     deciders_json(c->program), "register",
                     holds != NULL && holds->uses ? show_text(holds->owner) : json_null(), "kinds",
                     kinds_json(c), "floors_hidden", 0, "kept_before", "tables", tables);
}

json_t *schedule_of_version(const struct rules_program *program, const struct labels *labels,
                            const struct locale *locale, int32_t day)
{
    return version_json(
        &(struct subject){.locale = locale, .program = program, .labels = *labels, .day = day});
}

static err describe(const struct subject *c, json_t *contracts)
{
    json_t *contract = version_json(c);
    json_t *kinds = json_object_get(contract, "kinds");
    json_array_append_new(contracts, contract);
    if (json_array_size(kinds) == 0) {
        return err_ok();
    }
    TRY(add_changes(c, c->day, kinds));
    TRY(add_ungoverned(c, contract));
    return add_floors(c, contract);
}

static err add_contract(struct session *s, const struct schedule_request *request,
                        const struct contract_versions *versions, json_t *contracts)
{
    struct law law;
    TRY(load_in_force(s, versions, versions->history.today, &law));
    const int32_t today = versions->history.today;
    const int32_t effective = law.programs[0]->facts.effective;
    struct subject c = {s,
                        &request->locale,
                        versions,
                        law.programs[0],
                        {NULL, NULL},
                        effective > today ? effective : today};
    err e = labels_read_with_delivered(request->presentation, c.program, &c.labels, &s->why);
    e = failed(e) ? e : describe(&c, contracts);
    labels_done(&c.labels);
    law_done(&law);
    return e;
}

static err add_contracts(struct session *s, const struct schedule_request *request,
                         json_t *contracts)
{
    struct version_list deployed;
    TRY(version_list_fetch(s, request->locale.arena, &deployed));
    for (size_t i = 0; i < request->contract_count; i++) {
        const struct contract_versions *c =
            version_list_find(&deployed, bytes_text(request->contracts[i]));
        if (c == NULL) {
            return err_fail(&s->why, ERR_INVALID,
                            "there is no contract %s; `concordat contract list` shows the names",
                            request->contracts[i]);
        }
        TRY(add_contract(s, request, c, contracts));
    }
    for (const struct contract_versions *c = deployed.first;
         request->contract_count == 0 && c != NULL; c = c->next) {
        TRY(add_contract(s, request, c, contracts));
    }
    return err_ok();
}

/* ---- the ledger ---- */

static err ask_history_days(struct session *s, uint64_t *ret)
{
    struct history_reply *reply = NULL;
    struct bytes answer;
    history_request_encode(&(struct history_request){0}, &s->request);
    TRY(session_ask(s, METHOD_HISTORY, &answer));
    TRY(history_reply_decode(answer, &s->arena, &reply, &s->why));
    *ret = reply->history_days;
    return err_ok();
}

/* Whether rows that name a party stay although nobody has said why. */
static bool keeps_names(const json_t *contract)
{
    const json_t *tables = json_object_get(contract, "tables");
    JSON_EACH (t, tables) {
        const char *fate = json_get_text_or_null(t, "fate");
        if (json_get_bool(t, "names_parties") &&
            (strcmp(fate, "stays") == 0 || strcmp(fate, "removed") == 0) &&
            json_is_null(json_object_get(t, "kept_forever")) &&
            json_is_null(json_object_get(t, "kept_until"))) {
            return true;
        }
    }
    return false;
}

/* Null if there is no period, or one is not stated. */
static json_t *longest_years(const json_t *contracts)
{
    json_int_t longest = 0;
    for (size_t i = 0; i < json_array_size(contracts); i++) {
        const json_t *kinds = json_object_get(json_array_get(contracts, i), "kinds");
        for (size_t k = 0; k < json_array_size(kinds); k++) {
            const json_t *years = json_object_get(json_array_get(kinds, k), "years");
            if (json_is_null(years)) {
                return json_null();
            }
            if (json_integer_value(years) > longest) {
                longest = json_integer_value(years);
            }
            longest = longest < 1 ? 1 : longest; /* no floor comes nearer than a year */
        }
    }
    return longest == 0 ? json_null() : json_integer(longest);
}

err schedule_read(struct session *s, const struct schedule_request *request, json_t *schedule)
{
    json_t *contracts = json_array();
    json_t *unlimited = json_array();
    uint64_t history_days = 0;
    int32_t today = 0;
    json_object_set_new(schedule, "contracts", contracts);
    json_object_set_new(schedule, "names_without_period", unlimited);
    TRY(add_contracts(s, request, contracts));
    TRY(law_ledger_day(s, &today));
    TRY(ask_history_days(s, &history_days));
    JSON_EACH (contract, contracts) {
        if (keeps_names(contract)) {
            json_array_append(unlimited, json_object_get(contract, "contract"));
        }
    }
    json_object_update_new(
        schedule,
        json_pack("{s:s,s:o,s:b,s:o,s:o}", "date", setting_day(today, request->locale.arena),
                  "ledger", show_hex(bytes_of(s->profile.ledger_id, sizeof s->profile.ledger_id)),
                  "all_contracts", (int)(request->contract_count == 0), "history_days",
                  history_days == 0 ? json_null() : json_integer((json_int_t)history_days),
                  "longest_years", longest_years(contracts)));
    return err_ok();
}
