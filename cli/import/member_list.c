#include "cli/import/member_list.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/limits.h"
#include "base/mem.h"
#include "cli/common/meter_options.h"
#include "formats/meter/file.h"

enum { MEMBERS_ARENA = 256 << 20, TOLD_MAX = 1 << 20 };

#define TEXT(b) (int)(b).size, (const char *)(b).data

/* ---- the list ---- */

static bool take_row(void *ctx, const struct row *row)
{
    struct member_list *m = ctx;
    const char **cells = arena_new(&m->arena, MEMBER_LIST_COLUMNS_MAX, sizeof *cells);
    for (size_t i = 0; i < MEMBER_LIST_COLUMNS_MAX; i++) {
        cells[i] = i < row->count ? arena_text(&m->arena, row->cells[i].text) : "";
    }
    if (m->column_count == 0) {
        m->column_count =
            row->count < MEMBER_LIST_COLUMNS_MAX ? row->count : MEMBER_LIST_COLUMNS_MAX;
        while (m->column_count > 1 && cells[m->column_count - 1][0] == '\0') {
            m->column_count--;
        }
        memcpy(m->headings, cells, sizeof m->headings);
        return true;
    }
    if (m->row_count % 256 == 0) {
        m->rows = mem_resize(m->rows, m->row_count + 256, sizeof *m->rows);
    }
    m->rows[m->row_count++] = (struct member_list_row){.line = row->line, .cells = cells};
    return m->row_count < MEMBER_LIST_MAX;
}

static bool read_list(struct member_list *m)
{
    struct findings findings = {0};
    struct table table;
    struct buf told;
    buf_init(&told, TOLD_MAX);
    file_rows(m->file, &table, &findings, take_row, m);
    findings_print(&findings, "concordat: ", &told);
    meter_say(&told);
    m->faults += findings.fault_count;
    findings_done(&findings);
    buf_done(&told);
    return m->faults == 0;
}

/* ---- the event ---- */

static bool is_word(const char *text, const char *const *words)
{
    while (*words != NULL && strcasecmp(text, *words) != 0) {
        words++;
    }
    return *words != NULL;
}

/* Finds the argument of each column; what people call a meter may stand for the party that is
 * left. */
static bool match_columns(struct member_list *m)
{
    static const char *const METERS[] = {"meter", "member", "point", NULL};
    static const char *const IDS[] = {"id", "name", NULL};
    size_t meter = SIZE_MAX;
    bool good = true;
    for (size_t c = 0; c < m->column_count; c++) {
        m->argument_of[c] = -1;
        for (size_t i = 0; i < m->argument_count; i++) {
            struct bytes name = m->arguments[i].name;
            if (strlen(m->headings[c]) == name.size &&
                strncasecmp(m->headings[c], (const char *)name.data, name.size) == 0) {
                m->argument_of[c] = (int32_t)i;
            }
        }
        if (m->argument_of[c] < 0 && is_word(m->headings[c], METERS) && meter == SIZE_MAX) {
            meter = c;
        } else if (m->argument_of[c] < 0 && !is_word(m->headings[c], IDS)) {
            good = false;
        }
    }
    for (size_t i = 0; i < m->argument_count && good; i++) {
        bool given = m->arguments[i].optional;
        for (size_t c = 0; c < m->column_count; c++) {
            given |= m->argument_of[c] == (int32_t)i;
        }
        if (!given && meter != SIZE_MAX && m->argument_of[meter] < 0 &&
            bytes_equal(m->arguments[i].type, bytes_text("party"))) {
            m->argument_of[meter] = (int32_t)i;
            given = true;
        }
        good = given;
    }
    return good && (meter == SIZE_MAX || m->argument_of[meter] >= 0);
}

/* Whether the event writes a row that a party names. */
static bool admits(struct member_list *m, struct bytes event)
{
    const struct intake_place *places;
    size_t count = intake_places(m->law->programs[0], event, &m->arena, &places);
    for (size_t i = 0; i < count; i++) {
        for (uint32_t k = 0; k < places[i].key_count; k++) {
            for (size_t a = 0; a < m->argument_count; a++) {
                if (bytes_equal(m->arguments[a].name, places[i].keys[k]) &&
                    bytes_equal(m->arguments[a].type, bytes_text("party"))) {
                    return true;
                }
            }
        }
    }
    return false;
}

/* The one event whose arguments the columns are, and that writes a row which they name. */
static err find_event(struct member_list *m)
{
    const struct rules_program *p = m->law->programs[0];
    const char *wanted = given_value(m->session->given, "event");
    struct bytes found = {NULL, 0};
    struct buf signatures;
    size_t count = 0;
    buf_init_in(&signatures, &m->arena, 1 << 16);
    for (size_t i = 0; i < rules_program_facts(p)->event_count; i++) {
        const struct rules_event_facts *e = rules_program_event(p, i);
        m->argument_count = intake_arguments(p, e->name, &m->arena, &m->arguments);
        if (e->clock || (wanted != NULL && !bytes_equal(e->name, bytes_text(wanted))) ||
            !admits(m, e->name)) {
            continue;
        }
        buf_printf(&signatures, "%s%.*s", signatures.size == 0 ? "" : "; ", TEXT(e->signature));
        if (match_columns(m)) {
            found = e->name;
            count++;
        }
    }
    if (count != 1) {
        return err_fail(&m->session->why, ERR_INVALID,
                        "%s: %s event of %s takes these columns%s; the first line names arguments "
                        "of one of: %.*s",
                        m->file, count == 0 ? "no" : "more than one", m->law->name,
                        count == 0 ? "" : ", --event NAME says which",
                        TEXT(buf_bytes(&signatures)));
    }
    m->event = found;
    m->argument_count = intake_arguments(p, found, &m->arena, &m->arguments);
    (void)match_columns(m);
    return err_ok();
}

/* ---- rows ---- */

/* "0,12", "0,12 EUR/kWh" and "0,12 €/kWh" are 0.12 EUR/kWh. */
static char *amount_text(struct member_list *m, char *text, struct bytes type)
{
    static const char EURO[] = "\xe2\x82\xac";
    size_t size = strspn(text, "0123456789.,");
    char *comma = memchr(text, ',', size);
    char *euro = strstr(text + size, EURO);
    if (comma != NULL && memchr(text, '.', size) == NULL) {
        *comma = '.';
    }
    if (size > 0 && text[size] == '\0') {
        return arena_printf(&m->arena, "%s %.*s", text, TEXT(type));
    }
    return euro == NULL ? text
                        : arena_printf(&m->arena, "%.*sEUR%s", (int)(euro - text), text,
                                       euro + sizeof EURO - 1);
}

/* Parties are written small; numbers and truths are JSON. */
static json_t *value_of(struct member_list *m, const char *cell, struct bytes type)
{
    static const char *const PLAIN[] = {"bool", "int", "list<"};
    char *text = arena_printf(&m->arena, "%s", cell);
    for (size_t i = 0; i < sizeof PLAIN / sizeof *PLAIN; i++) {
        if (bytes_has_prefix(type, bytes_text(PLAIN[i]))) {
            json_t *value = json_loads(text, JSON_DECODE_ANY, NULL);
            return value == NULL ? json_string(text) : value;
        }
    }
    if (bytes_equal(type, bytes_text("party"))) {
        for (char *c = text; *c != '\0'; c++) {
            *c = (char)tolower((unsigned char)*c);
        }
    }
    bool amount = type.size > 0 && isupper(type.data[0]);
    return json_string(amount ? amount_text(m, text, type) : text);
}

static json_t *arguments_of(struct member_list *m, const struct member_list_row *row)
{
    json_t *object = json_object();
    for (size_t c = 0; c < m->column_count; c++) {
        if (m->argument_of[c] >= 0 && row->cells[c][0] != '\0') {
            const struct intake_other *a = &m->arguments[m->argument_of[c]];
            json_object_setn_new(object, (const char *)a->name.data, a->name.size,
                                 value_of(m, row->cells[c], a->type));
        }
    }
    return object;
}

static void say_fault(struct member_list *m, const struct member_list_row *row, const char *clause,
                      const char *why)
{
    m->faults++;
    complain(EXIT_USAGE, "%s:%llu: %s%s%s%s", m->file, (unsigned long long)row->line,
             clause[0] == '\0' ? "" : "clause ", clause, clause[0] == '\0' ? "" : ": ", why);
}

/* Whether a field would only get the time of now instead of that of the first admission. */
static bool is_clock(const json_t *arguments, const json_t *value, const json_t *old)
{
    const char *text = json_string_value(value);
    const char *before = json_string_value(old);
    int32_t day = 0;
    int32_t was = 0;
    int32_t today = (int32_t)(clock_system().wall_ns(NULL) / NS_PER_S / 86400);
    const char *name;
    json_t *given;
    json_object_foreach((json_t *)arguments, name, given)
    {
        if (json_equal(given, (json_t *)value)) {
            return false;
        }
    }
    return text != NULL && before != NULL && strlen(text) >= 10 && strlen(before) >= 10 &&
           rules_day_parse(bytes_of(text, 10), &day) &&
           rules_day_parse(bytes_of(before, 10), &was) && day >= today - 1 && day <= today + 1;
}

static json_t *row_json(const struct rules_program *p, size_t table, struct bytes row)
{
    struct buf json;
    buf_init(&json, 1 << 20);
    json_t *object = failed(rules_row_print(p, table, row, &json))
                         ? NULL
                         : json_loadb((const char *)json.data, json.size, 0, NULL);
    buf_done(&json);
    return object;
}

/* Whether an accepted event would leave the state as it is. */
static bool changes_nothing(struct member_list *m, const struct rules_out *out,
                            const json_t *arguments)
{
    const struct rules_store *store = mirror_store(m->mirror);
    bool same = out->posting_count + out->schedule_count + out->emit_count == 0;
    for (size_t i = 0; i < out->row_count && same; i++) {
        const struct rules_row_change *c = &out->rows[i];
        struct bytes before;
        same = !c->removed && store->get(store->ctx, c->key, &before);
        json_t *old = same ? row_json(m->law->programs[0], c->table, before) : NULL;
        json_t *new = same ? row_json(m->law->programs[0], c->table, c->row) : NULL;
        const char *name;
        json_t *value;
        json_object_foreach(new, name, value)
        {
            const json_t *was = json_object_get(old, name);
            same = same && (json_equal(value, was) || is_clock(arguments, value, was));
        }
        same = same && json_object_size(old) == json_object_size(new);
        json_decref(old);
        json_decref(new);
    }
    return same;
}

/* Whether a row that the arguments name is there, with what they say. */
static bool is_there(struct member_list *m, json_t *arguments)
{
    const struct rules_program *p = m->law->programs[0];
    const struct rules_store *store = mirror_store(m->mirror);
    const struct intake_place *places;
    size_t count = intake_places(p, m->event, &m->arena, &places);
    bool there = false;
    for (size_t i = 0; i < count && !there; i++) {
        struct buf text;
        struct buf key;
        struct bytes row;
        size_t table;
        buf_init_in(&text, &m->arena, 1 << 16);
        buf_init_in(&key, &m->arena, 1 << 16);
        buf_put_bytes(&text, places[i].table);
        for (uint32_t k = 0; k < places[i].key_count; k++) {
            const char *name = arena_text(&m->arena, places[i].keys[k]);
            const char *value = json_string_value(json_object_get(arguments, name));
            buf_printf(&text, "%s\"%s\"", k == 0 ? "[" : ", ", value == NULL ? "" : value);
        }
        buf_put_text(&text, "]");
        if (failed(rules_row_prefix(p, buf_bytes(&text), &key, &table, &m->session->why)) ||
            !store->get(store->ctx, buf_bytes(&key), &row)) {
            continue;
        }
        json_t *fields = row_json(p, table, row);
        const char *name;
        json_t *value;
        there = true;
        json_object_foreach(fields, name, value)
        {
            json_t *given = json_object_get(arguments, name);
            there = there && (given == NULL || json_equal(given, value));
        }
        json_decref(fields);
    }
    return there;
}

static bool lacks_more_than_days(const struct member_list *m, const json_t *arguments)
{
    bool lacks = false;
    for (size_t i = 0; i < m->argument_count; i++) {
        const struct intake_other *a = &m->arguments[i];
        lacks |= !bytes_equal(a->type, bytes_text("date")) &&
                 json_object_getn(arguments, (const char *)a->name.data, a->name.size) == NULL;
    }
    return lacks;
}

/* In a table of those that consume, p01 would be a mistake, if an argument that makes it a producer
 * is left out. */
static bool is_astray(struct member_list *m, const struct rules_out *out, const json_t *arguments)
{
    const struct intake *list;
    const char *name;
    json_t *value;
    bool produces = false;
    bool used = false;
    json_object_foreach((json_t *)arguments, name, value)
    {
        const char *text = json_string_value(value);
        const char *dot = text == NULL ? NULL : strrchr(text, '.');
        text = dot == NULL ? text : dot + 1; /* without a community's prefix: hill.p01 */
        produces |= text != NULL && text[0] == 'p' && take_own_id(bytes_text(text));
    }
    produces = produces && lacks_more_than_days(m, arguments);
    size_t count = produces ? intake_find(m->law->programs[0], &m->arena, &list) : 0;
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < list[i].inlet_count; k++) {
            const struct intake_inlet *in = &list[i].inlets[k];
            for (size_t r = 0; r < out->row_count; r++) {
                used |=
                    in->side == INTAKE_USED &&
                    bytes_equal(in->rosters[0].place,
                                rules_program_table(m->law->programs[0], out->rows[r].table)->name);
            }
        }
    }
    return used;
}

static void note_parties(struct member_list *m, const struct member_list_row *row,
                         const json_t *arguments)
{
    for (size_t i = 0; i < m->argument_count; i++) {
        const struct intake_other *a = &m->arguments[i];
        const char *name = json_string_value(
            json_object_getn(arguments, (const char *)a->name.data, a->name.size));
        if (name != NULL && bytes_equal(a->type, bytes_text("party")) &&
            json_object_get(m->parties, name) == NULL) {
            json_object_set_new(m->parties, name, json_integer((json_int_t)row->line));
        }
    }
}

static err judge_row(struct member_list *m, struct member_list_row *row)
{
    json_t *arguments = arguments_of(m, row);
    char *json = json_dumps(arguments, JSON_COMPACT);
    struct law_event typed = {.action = m->event, .json = bytes_text(json)};
    struct arena a;
    struct rules_out out;
    err e = mirror_type_event(m->law, &typed, &m->arena);
    arena_init(&a, RULES_APPLY_ARENA_MAX);
    if (err_is(e, ERR_INVALID)) {
        say_fault(m, row, "", m->session->why.text);
        e = err_ok();
    } else if (!failed(e)) {
        law_warn_thousands(&typed, m->file, row->line);
        e = mirror_try(m->mirror, m->law, &typed, &a, &out);
        bool accepted = !failed(e) && out.end == RULES_ACCEPTED;
        row->there =
            !failed(e) && (accepted ? changes_nothing(m, &out, arguments) : is_there(m, arguments));
        if (!failed(e) && !accepted && !row->there) {
            say_fault(m, row, arena_text(&a, out.clause), arena_text(&a, out.why));
        } else if (accepted && !row->there && is_astray(m, &out, arguments)) {
            say_fault(m, row, "",
                      "a point that produces would be admitted among those that consume; fill in "
                      "what the contract wants of producers");
        }
        m->there += row->there;
        if (accepted && !row->there) {
            note_parties(m, row, arguments);
        }
    }
    row->event = (struct event){.contract = bytes_text(m->law->name),
                                .action = m->event,
                                .args = typed.args,
                                .has_legal_date = typed.has_legal,
                                .legal_date = typed.legal};
    row->bound = typed.bound;
    arena_done(&a);
    free(json);
    json_decref(arguments);
    return e;
}

err member_list_read(struct member_list *m, struct session *s, struct law *law, const char *file)
{
    *m = (struct member_list){.session = s, .law = law, .file = file};
    arena_init(&m->arena, MEMBERS_ARENA);
    m->parties = json_object();
    m->taken = json_array();
    m->mirror = mirror_new(s, law->programs[0]);
    if (!read_list(m)) {
        return err_ok();
    }
    TRY(find_event(m));
    for (size_t i = 0; i < m->row_count; i++) {
        TRY(judge_row(m, &m->rows[i]));
    }
    if (mirror_sifted(m->mirror)) {
        session_note_sifted("existing members may be taken for new ones; use the profile of the "
                            "party that admits members");
    }
    return err_ok();
}

void member_list_done(struct member_list *m)
{
    mirror_free(m->mirror);
    json_decref(m->parties);
    json_decref(m->taken);
    free(m->rows);
    arena_done(&m->arena);
    *m = (struct member_list){0};
}
