#include "apps/common/lists/list_import.h"

#include <stdlib.h>

#include "apps/common/lists/list_meters.h"
#include "apps/formats/list/events.h"
#include "base/require.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"

enum { IMPORT_ARENA = 1 << 30, ARGS_TOTAL_MAX = IMPORT_ARENA / 4 };

struct search {
    struct list list;
    struct list_options options;
    const struct rules_program *program;
    struct list_schema *candidates;
    size_t count;
    bool incomplete;                /* accept a header that lacks required columns */
    const struct list_schema *best; /* for the last row scored; NULL after a tie */
};

static bool admits(struct list_import *m, struct bytes event)
{
    const struct event_row *places = NULL;
    const struct event_argument *args = NULL;
    const size_t count = event_rows(m->law->programs[0], event, &m->arena, &places);
    const size_t arg_count = event_arguments(m->law->programs[0], event, &m->arena, &args);
    bool found = false;
    for (size_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < places[i].key_count; k++) {
            for (size_t a = 0; a < arg_count; a++) {
                found |= bytes_equal(args[a].name, places[i].keys[k]) &&
                         bytes_equal(args[a].type, bytes_text("party"));
            }
        }
    }
    return found;
}

static size_t score_header(void *ctx, const struct row *row)
{
    struct search *s = ctx;
    size_t best = 0;
    for (size_t i = 0; i < s->count; i++) {
        struct list_mapping mapping;
        list_map(row, &s->candidates[i], &s->options, &mapping);
        const size_t score = (2 * mapping.matched) - mapping.aliased;
        if ((mapping.missing == 0 || s->incomplete) && score >= best) {
            s->best = score > best ? &s->candidates[i] : NULL;
            best = score;
        }
    }
    return best;
}

static err find_event(struct list_import *m, bool members, struct search *s)
{
    const char *wanted = m->options.event;
    const size_t count = rules_program_facts(s->program)->event_count;
    const char *names = "";
    const char *signatures = "";
    s->candidates = arena_new(&m->arena, count + 1, sizeof *s->candidates);
    for (size_t i = 0; i < count; i++) {
        const struct rules_event_facts *e = rules_program_event(s->program, i);
        const char *name = arena_text(&m->arena, e->name);
        if (e->clock) {
            continue;
        }
        names = arena_printf(&m->arena, "%s %s", names, name);
        if (wanted != NULL ? strcmp(name, wanted) == 0 : members && admits(m, e->name)) {
            signatures = arena_printf(&m->arena, "%s%s%s", signatures, s->count == 0 ? "" : "; ",
                                      arena_text(&m->arena, e->signature));
            s->candidates[s->count++] = list_schema_of(s->program, e->name, &m->arena);
        }
    }
    if (s->count == 0) {
        return err_fail(&m->session->why, ERR_INVALID, "give --event with an event of %s:%s",
                        m->law->name, names);
    }
    s->incomplete = wanted != NULL;
    if (!list_find_header(&s->list, score_header, s)) {
        find_fault(&m->findings, &(struct place){.file = m->path}, bytes_of(NULL, 0),
                   "no header was found; it needs a column 'Member number', or the arguments of %s",
                   signatures);
        findings_suggest(&m->findings, "column", NULL);
        findings_suggest(&m->findings, "arg", NULL);
    } else if (score_header(s, &s->list.header) > 0 && s->best == NULL) {
        find_fault(&m->findings, LIST_AT(&s->list, &s->list.header), bytes_of(NULL, 0),
                   "these columns fit several events; choose one with --event: %s", signatures);
    } else {
        m->facts = s->best->event;
    }
    return err_ok();
}

static err type_row(struct list_import *m, struct import_row *row)
{
    SCOPED(arena) scratch = arena_empty(SESSION_ARENA);
    SCOPED_FREE char *json = json_dumps(row->args, JSON_COMPACT);
    if (!row->derived) {
        row->typed.action = m->event;
    }
    row->typed.json = session_text(json);
    err e = state_cache_type_event(m->law, &row->typed, &scratch);
    if (!failed(e) && m->path != NULL && !row->derived) {
        e = law_refuse_thousands(&row->typed, &m->session->why);
    }
    if (!failed(e) && !row->derived) {
        m->facts = row->typed.facts; /* the version in force on its legal date names the signers */
    }
    if (!failed(e)) {
        m->args_size += row->typed.args.size;
        row->typed.args = arena_copy(&m->arena, row->typed.args);
    }
    row->typed.json = bytes_of(NULL, 0);
    return e;
}

static err type_rows(struct list_import *m)
{
    m->rows = arena_new(&m->arena, json_array_size(m->events) + 1, sizeof *m->rows);
    JSON_EACH (event, m->events) {
        struct import_row row = {
            .at = {.file = m->path, .line = (uint64_t)json_get_int(event, "line")},
            .args = json_object_get(event, "args"),
            .extra = json_object_get(event, "extra")};
        const err e = type_row(m, &row);
        if (err_is(e, ERR_INVALID)) {
            list_import_reject(m, &row, bytes_text(""), bytes_text(m->session->why.text));
            continue;
        }
        TRY(e);
        m->rows[m->row_count++] = row;
        if (m->args_size > ARGS_TOTAL_MAX) {
            find_fault(&m->findings, &row.at, bytes_of(NULL, 0),
                       "the list is too large; split it before this row");
            break;
        }
    }
    return err_ok();
}

/* Without a recognized header, the first of the widest rows is taken for it. */
static const struct row *likely_header(const struct list *l)
{
    const struct row *header = &l->header;
    size_t widest = 0;
    for (size_t i = 0; l->header.count == 0 && i < l->count && i <= LIST_TITLE_ROWS_MAX; i++) {
        size_t width = 0;
        for (uint32_t k = 0; k < l->rows[i].count; k++) {
            width += list_text(&l->rows[i], k).size > 0;
        }
        if (width > widest) {
            header = &l->rows[i];
        }
        if (width > widest) {
            widest = width;
        }
    }
    return header;
}

static json_t *heading_json(struct list_import *m, const struct row *header, uint32_t column)
{
    json_t *text = column < header->count
                       ? json_string(arena_text(&m->arena, list_text(header, column)))
                       : NULL;
    return text != NULL ? text : json_string("");
}

static json_t *mapping_json(struct list_import *m, const struct search *s)
{
    const struct row *header = likely_header(&s->list);
    struct list_mapping mapping;
    json_t *headings = json_array();
    json_t *columns = json_object();
    list_map(header, &s->candidates[0], &s->options, &mapping);
    for (uint32_t i = 0; i < header->count; i++) {
        json_array_append_new(headings, heading_json(m, header, i));
    }
    for (const struct list_field *f = mapping.fields; f < mapping.fields + mapping.count; f++) {
        if (f->constant == NULL) {
            json_object_set_new(columns, arena_text(&m->arena, f->field.name),
                                heading_json(m, header, f->column));
        }
    }
    return json_pack("{so so}", "headings", headings, "columns", columns);
}

static err convert(struct list_import *m, bool members, struct search *s)
{
    if (list_read(m->path, &m->findings, &s->list)) {
        TRY(find_event(m, members, s));
        if (!members && m->options.write_unsigned) {
            m->mapping = mapping_json(m, s);
        }
    }
    if (m->facts == NULL) {
        return err_ok();
    }
    m->event = m->facts->name;
    m->argument_count = event_arguments(s->program, m->event, &m->arena, &m->arguments);
    m->admits = admits(m, m->event);
    m->by_state = members && m->admits;
    m->events = list_events(&s->list, s->best, &s->options);
    if (m->findings.fault_count <= 0) {
        TRY(list_meters_use_recorded_names(m));
    }
    return m->findings.fault_count > 0 ? err_ok() : type_rows(m);
}

err list_import_read(struct law *law, const struct list_import_options *options, bool members,
                     struct list_import *ret)
{
    struct list_notation notation = {0};
    *ret = (struct list_import){.session = law->session,
                                .law = law,
                                .options = *options,
                                .path = options->path,
                                .taken = json_array()};
    arena_init(&ret->arena, IMPORT_ARENA);
    TRY(list_import_notation(options, &notation.dates, &notation.decimal, &law->session->why));
    struct search s = {.program = law->programs[0],
                       .options = {.columns = options->columns.items,
                                   .constants = options->constants.items,
                                   .left_out = options->left_out.items,
                                   .reads_all = !members,
                                   .notation = notation,
                                   .member_dates = options->member_dates,
                                   .split = options->split}};
    const err e = convert(ret, members, &s);
    if (members && ret->findings.fault_count > 0) {
        member_list_explain_eegfaktura(&s.list);
    }
    list_done(&s.list);
    return e;
}

void list_import_begin(struct law *law, const struct list_import_options *options,
                       const char *event, struct list_import *ret)
{
    *ret =
        (struct list_import){.session = law->session,
                             .law = law,
                             .options = *options,
                             .event = bytes_text(event),
                             .facts = rules_program_event_find(law->programs[0], bytes_text(event)),
                             .by_state = true};
    arena_init(&ret->arena, IMPORT_ARENA);
}

static void append_row(struct list_import *m, const struct import_row *row)
{
    if (m->row_count >= m->row_capacity) {
        m->row_capacity = (2 * m->row_count) + 1;
        struct import_row *rows = arena_new(&m->arena, m->row_capacity, sizeof *row);
        m->rows = m->row_count == 0 ? rows : memcpy(rows, m->rows, m->row_count * sizeof *row);
    }
    m->rows[m->row_count++] = *row;
}

err list_import_replace(struct list_import *m, struct import_row *row, const char *name,
                        const char *text)
{
    json_set_text(row->args, name, text);
    row->typed = (struct law_event){0};
    return type_row(m, row);
}

err list_import_omit(struct list_import *m, struct import_row *row, const char *name)
{
    json_object_del(row->args, name);
    row->typed = (struct law_event){0};
    return type_row(m, row);
}

err list_import_put(struct list_import *m, struct import_row *row, const char *name,
                    const char *value)
{
    json_set_text(row->args, name, value);
    row->typed = (struct law_event){0};
    return type_row(m, row);
}

err list_import_add(struct list_import *m, const char *label, int32_t legal_day, json_t *args)
{
    struct import_row row = {.at = {.file = arena_text(&m->arena, bytes_text(label))},
                             .args = args,
                             .typed = {.has_legal = true, .legal = legal_day}};
    const err e = type_row(m, &row);
    json_decref(args);
    row.args = NULL;
    TRY(e);
    if (m->args_size > ARGS_TOTAL_MAX) {
        return err_fail(&m->session->why, ERR_LIMIT,
                        "too much data for one import; split it before %s", label);
    }
    append_row(m, &row);
    return err_ok();
}

err list_import_derive(struct list_import *m, struct place at, const char *event, json_t *args)
{
    struct import_row row = {
        .at = at, .args = args, .derived = true, .typed = {.action = bytes_text(event)}};
    const err e = type_row(m, &row);
    json_decref(args);
    row.args = NULL;
    TRY(e);
    append_row(m, &row);
    m->derived++;
    return err_ok();
}

struct law_event list_import_take_back(struct list_import *m)
{
    require(m->derived > 0);
    m->derived--;
    return m->rows[--m->row_count].typed;
}

bool list_import_names_meters(const struct law *law)
{
    const struct rules_event_facts *admit =
        rules_program_event_find(law->programs[0], bytes_text("admit"));
    return admit != NULL && list_schema_names_meters(admit);
}

/* A member list names people by number, but other lists need the party. */
static void hint_at_party_names(struct list_import *m, const struct import_row *row)
{
    for (size_t i = 0; i < m->argument_count; i++) {
        const struct event_argument *argument = &m->arguments[i];
        const char *value = json_string_value(
            json_object_getn(row->args, (const char *)argument->name.data, argument->name.size));
        if (bytes_equal(argument->type, bytes_text("party")) && value != NULL && value[0] != '\0' &&
            value[strspn(value, "0123456789")] == '\0') {
            find_warning(&m->findings, &row->at, bytes_text(value),
                         "if this is a member number, write the party's full name, such as %s.m1 "
                         "for member 1",
                         m->law->name);
        }
    }
}

void list_import_reject(struct list_import *m, const struct import_row *row, struct bytes clause,
                        struct bytes why)
{
    const char *reason = arena_text(&m->arena, why);
    hint_at_party_names(m, row);
    if (clause.size == 0) {
        find_fault(&m->findings, &row->at, bytes_of(NULL, 0), "%s", reason);
    } else {
        find_fault(&m->findings, &row->at, bytes_of(NULL, 0), "clause %s: %s",
                   arena_text(&m->arena, clause), reason);
    }
}

void list_import_done(struct list_import *m)
{
    json_decref(m->events);
    json_decref(m->taken);
    json_decref(m->mapping);
    findings_done(&m->findings);
    arena_done(&m->arena);
    *m = (struct list_import){0};
}
