#include "cli/authoring/schema_show.h"

#include "base/limits.h"
#include "base/require.h"
#include "cli/common/show.h"
#include "input/json_access.h"
#include "rules/explain/placeholders.h"
#include "rules/model/canon.h"

static const char *const KINDS[] = {
    [SCHEMA_BOOL] = "bool",         [SCHEMA_INT] = "int",       [SCHEMA_STRING] = "string",
    [SCHEMA_BYTES] = "bytes",       [SCHEMA_DATE] = "date",     [SCHEMA_TIMESTAMP] = "timestamp",
    [SCHEMA_DURATION] = "duration", [SCHEMA_PARTY] = "party",   [SCHEMA_AMOUNT] = "amount",
    [SCHEMA_LIST] = "list",         [SCHEMA_RECORD] = "record",
};

static const struct {
    const char *name, *words;
} SIGNERS[] = {
    [SCHEMA_BY_PARTIES] = {"parties", ""},
    [SCHEMA_BY_ANYONE] = {"anyone", "one party, if the clauses admit it"},
    [SCHEMA_BY_CLOCK] = {"clock", "nobody: the ledger does it in time"},
    [SCHEMA_BY_OFFICER] = {"officer", "an officer or a governance key of an institution"},
    [SCHEMA_BY_INSTITUTION] = {"institution", "a governance key of an institution"},
    [SCHEMA_BY_MAJORITY] = {"majority", "governance keys of a majority of institutions"},
    [SCHEMA_BY_VOTE] = {"vote", "nobody: it is proposed, and institutions vote on it"},
    [SCHEMA_BY_CONTROL_BLOCK] = {"decree",
                                 "governance keys of a majority, in a request of its own"},
};

static const char *const DATED[] = {
    [SCHEMA_DATED_TODAY] = "today",
    [SCHEMA_DATED_ARGUMENT] = "argument",
    [SCHEMA_DATED_DAY_OF_ARGUMENT] = "day_of_argument",
    [SCHEMA_DATED_ROW] = "row",
    [SCHEMA_DATED_EXPRESSION] = "expression",
    [SCHEMA_DATED_INHERITED] = "inherited",
};

/* ---- for people ---- */

void schema_put_type(struct buf *out, const struct schema_type *t)
{
    if (t->kind == SCHEMA_AMOUNT || t->kind == SCHEMA_RECORD) {
        buf_put_bytes(out, t->kind == SCHEMA_AMOUNT ? t->measure : t->record);
    } else if (t->kind == SCHEMA_LIST) {
        buf_put_text(out, "list<");
        schema_put_type(out, t->item);
        if (t->ascending_by.size > 0) {
            buf_printf(out, " by %.*s", BYTES_ARG(t->ascending_by));
        }
        buf_printf(out, ", max %u>", t->max_items);
    } else if (t->word_count > 0) {
        for (size_t i = 0; i < t->word_count; i++) {
            buf_put_text(out, i == 0 ? "" : " | ");
            canon_put_string(out, t->words[i]);
        }
    } else if ((t->kind == SCHEMA_STRING || t->kind == SCHEMA_BYTES) &&
               t->max_bytes < ARGS_BYTES_MAX) {
        buf_printf(out, "%s(%s%u)", KINDS[t->kind], t->min_bytes > 0 ? "exactly " : "",
                   t->max_bytes);
    } else {
        buf_put_text(out, KINDS[t->kind]);
    }
}

void schema_put_signers(struct buf *out, const struct schema_signers *s)
{
    buf_put_text(out, SIGNERS[s->kind].words);
    for (size_t i = 0; i < s->party_count; i++) {
        buf_printf(out, "%s%.*s", i == 0 ? "" : " and ", BYTES_ARG(s->parties[i]));
    }
}

void schema_put_legal_date(struct buf *out, const struct schema_legal_date *d)
{
    switch (d->kind) {
    case SCHEMA_DATED_TODAY:
        buf_put_text(out, "today");
        break;
    case SCHEMA_DATED_ARGUMENT:
    case SCHEMA_DATED_DAY_OF_ARGUMENT:
        buf_printf(out, "by its argument %.*s", BYTES_ARG(d->argument));
        break;
    case SCHEMA_DATED_ROW:
    case SCHEMA_DATED_EXPRESSION:
        buf_printf(out, "by %.*s", BYTES_ARG(d->expression));
        break;
    case SCHEMA_DATED_INHERITED:
        buf_put_text(out, "as the event that schedules it");
        break;
    }
    if (d->zone.size > 0) {
        buf_printf(out, " (%.*s)", BYTES_ARG(d->zone));
    }
}

void schema_put_heading(struct buf *out, const struct contract_info *c)
{
    char day[11];
    rules_day_print(c->effective_date, day);
    buf_printf(out, "%.*s, version %llu", BYTES_ARG(c->name), (unsigned long long)c->version);
    if (c->text_size > 0) {
        buf_printf(out, ", from %s", day);
    }
}

static size_t widest(struct schema_fields fields, size_t least)
{
    for (size_t i = 0; i < fields.count; i++) {
        if (fields.at[i].name.size > least) {
            least = fields.at[i].name.size;
        }
    }
    return least;
}

static void put_fields(struct buf *out, struct schema_fields fields, size_t width, const char *note)
{
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_field *f = &fields.at[i];
        buf_printf(out, "    %-*.*s  ", (int)width, BYTES_ARG(f->name));
        schema_put_type(out, &f->type);
        buf_printf(out, "%s\n", f->optional ? ", optional" : note);
    }
}

enum { NAME_WIDTH = 14 };

static bool look_up_term(const void *schema, struct bytes name, struct buf *json)
{
    const struct schema_reply *s = schema;
    const int32_t effective = s->contract.effective_date;
    const int32_t day = s->today > effective ? s->today : effective;
    struct bytes value = {0};
    for (size_t i = 0; i < s->term_count; i++) {
        const struct schema_term *t = &s->terms[i];
        for (size_t k = 0; !t->parameter && bytes_equal(t->name, name) && k < t->value_count; k++) {
            const struct schema_term_value *v = &t->values[k];
            if (!v->has_from_date || v->from_date <= day) {
                value = v->json;
            }
        }
    }
    buf_put_bytes(json, value);
    return value.size > 0;
}

static void put_event(struct buf *out, const struct schema_reply *s, const struct schema_event *e)
{
    buf_printf(out, "\nevent %.*s", BYTES_ARG(e->name));
    if (e->clause_count == 0 && e->title.size > 0) {
        buf_printf(out, "\n  %.*s", BYTES_ARG(e->title));
    }
    for (size_t i = 0; i < e->clause_count; i++) {
        buf_printf(out, "\n  clause %.*s: ", BYTES_ARG(e->clauses[i].number));
        rules_fill_with(e->clauses[i].title, look_up_term, s, RULES_ENGLISH, out);
    }
    buf_put_text(out, "\n  signed by ");
    schema_put_signers(out, &e->signers);
    buf_put_text(out, "\n  dated ");
    schema_put_legal_date(out, &e->legal_date);
    buf_put_text(out, "\n");
    put_fields(out, e->arguments, widest(e->arguments, NAME_WIDTH), "");
}

static void put_table(struct buf *out, const struct schema_table *t)
{
    const size_t width = widest(t->keys, widest(t->fields, NAME_WIDTH));
    buf_printf(out, "\ntable %.*s", BYTES_ARG(t->name));
    if (t->max_rows > 0) {
        buf_printf(out, ", max %u", t->max_rows);
    }
    if (t->owner.size > 0) {
        buf_printf(out, ", of %.*s", BYTES_ARG(t->owner));
    }
    buf_put_text(out, "\n");
    put_fields(out, t->keys, width, ", key");
    put_fields(out, t->fields, width, "");
}

static void put_term(struct buf *out, const struct schema_term *t)
{
    buf_printf(out, "\n%s %.*s: ", t->parameter ? "parameter" : "term", BYTES_ARG(t->name));
    schema_put_type(out, &t->type);
    for (size_t i = 0; i < t->value_count; i++) {
        buf_printf(out, "\n    %.*s", BYTES_ARG(t->values[i].json));
        if (t->values[i].has_from_date) {
            char day[11];
            rules_day_print(t->values[i].from_date, day);
            buf_printf(out, " from %s", day);
        }
    }
    buf_put_text(out, "\n");
}

static void put_measure(struct buf *out, const struct schema_measure *m)
{
    char quantum[NUM_TEXT_MAX];
    const size_t size = num_print_decimal(1, m->step, m->decimals, quantum);
    buf_printf(out, "measure %.*s to %.*s", BYTES_ARG(m->name), (int)size, quantum);
    for (size_t i = 1; i < m->unit_count; i++) {
        buf_printf(out, "%s%.*s", i == 1 ? "; also given in " : ", ", BYTES_ARG(m->units[i].name));
    }
    buf_put_text(out, "\n");
}

void schema_put_tables(struct buf *out, const struct schema_reply *s)
{
    schema_put_heading(out, &s->contract);
    buf_put_text(out, "\n");
    rules_fill_with(s->contract.title, look_up_term, s, RULES_ENGLISH, out);
    buf_put_text(out, s->contract.title.size > 0 ? "\n" : "");
    buf_put_text(out, s->measure_count > 0 ? "\n" : "");
    for (size_t i = 0; i < s->measure_count; i++) {
        put_measure(out, &s->measures[i]);
    }
    for (size_t i = 0; i < s->event_count; i++) {
        put_event(out, s, &s->events[i]);
    }
    for (size_t i = 0; i < s->record_count; i++) {
        buf_printf(out, "\nrecord %.*s\n", BYTES_ARG(s->records[i].name));
        put_fields(out, s->records[i].fields, widest(s->records[i].fields, NAME_WIDTH), "");
    }
    for (size_t i = 0; i < s->table_count; i++) {
        put_table(out, &s->tables[i]);
    }
    for (size_t i = 0; i < s->family_count; i++) {
        const struct schema_family *f = &s->families[i];
        buf_printf(out, "\naccount %.*s: %.*s, overdraft %.*s\n", BYTES_ARG(f->name),
                   BYTES_ARG(f->measure), BYTES_ARG(f->overdraft));
        put_fields(out, f->keys, widest(f->keys, NAME_WIDTH), ", key");
    }
    for (size_t i = 0; i < s->term_count; i++) {
        put_term(out, &s->terms[i]);
    }
}

/* ---- for programs ---- */

static void set_text(json_t *object, const char *name, struct bytes text)
{
    if (text.size > 0) {
        json_object_set_new(object, name, show_text(text));
    }
}

static json_t *day_json(int32_t day)
{
    char text[11];
    rules_day_print(day, text);
    return json_string(text);
}

static json_t *texts_json(const struct bytes *texts, size_t count)
{
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(list, show_text(texts[i]));
    }
    return list;
}

static json_t *type_json(const struct schema_type *t)
{
    json_t *j = json_pack("{s:s}", "kind", KINDS[t->kind]);
    if (t->kind == SCHEMA_STRING || t->kind == SCHEMA_BYTES || t->kind == SCHEMA_PARTY) {
        json_set_int(j, "min_bytes", t->min_bytes);
        json_set_int(j, "max_bytes", t->max_bytes);
    }
    if (t->word_count > 0) {
        json_object_set_new(j, "words", texts_json(t->words, t->word_count));
    }
    if (t->kind == SCHEMA_LIST) {
        json_object_set_new(j, "item", type_json(t->item));
        json_set_int(j, "max_items", t->max_items);
    }
    set_text(j, "measure", t->measure);
    set_text(j, "record", t->record);
    set_text(j, "ascending_by", t->ascending_by);
    return j;
}

static json_t *fields_json(struct schema_fields fields)
{
    json_t *list = json_array();
    for (size_t i = 0; i < fields.count; i++) {
        const struct schema_field *f = &fields.at[i];
        json_array_append_new(list, json_pack("{s:o,s:o,s:b}", "name", show_text(f->name), "type",
                                              type_json(&f->type), "optional", (int)f->optional));
    }
    return list;
}

static json_t *legal_date_json(const struct schema_legal_date *d)
{
    json_t *j = json_pack("{s:s}", "kind", DATED[d->kind]);
    set_text(j, "expression", d->expression);
    set_text(j, "argument", d->argument);
    set_text(j, "zone", d->zone);
    if (d->zone.size > 0) {
        json_set_int(j, "utc_offset_s", d->utc_offset_s);
        json_object_set_new(j, "summer_time", json_boolean(d->summer_time));
    }
    set_text(j, "table", d->table);
    if (d->kind == SCHEMA_DATED_ROW) {
        json_object_set_new(j, "keys", texts_json(d->keys, d->key_count));
    }
    set_text(j, "field", d->field);
    return j;
}

static json_t *event_json(const struct schema_event *e)
{
    json_t *clauses = json_array();
    for (size_t i = 0; i < e->clause_count; i++) {
        const struct schema_clause *c = &e->clauses[i];
        json_array_append_new(clauses, json_pack("{s:o,s:o}", "number", show_text(c->number),
                                                 "title", show_text(c->title)));
    }
    return json_pack("{s:o,s:o,s:o,s:{s:s,s:o},s:o,s:o}", "name", show_text(e->name), "title",
                     show_text(e->title), "arguments", fields_json(e->arguments), "signers", "kind",
                     SIGNERS[e->signers.kind].name, "parties",
                     texts_json(e->signers.parties, e->signers.party_count), "legal_date",
                     legal_date_json(&e->legal_date), "clauses", clauses);
}

static json_t *table_json(const struct schema_table *t)
{
    json_t *j =
        json_pack("{s:o,s:o,s:o,s:I}", "name", show_text(t->name), "keys", fields_json(t->keys),
                  "fields", fields_json(t->fields), "max_rows", (json_int_t)t->max_rows);
    set_text(j, "owner", t->owner);
    return j;
}

static json_t *family_json(const struct schema_family *f)
{
    return json_pack("{s:o,s:o,s:o,s:o}", "name", show_text(f->name), "keys", fields_json(f->keys),
                     "measure", show_text(f->measure), "overdraft", show_text(f->overdraft));
}

static json_t *term_json(const struct schema_term *t)
{
    json_t *values = json_array();
    for (size_t i = 0; i < t->value_count; i++) {
        const struct schema_term_value *v = &t->values[i];
        json_t *value = json_loadb((const char *)v->json.data, v->json.size,
                                   JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
        require(value != NULL);
        json_t *j = json_pack("{s:o}", "value", value);
        if (v->has_from_date) {
            json_object_set_new(j, "from_date", day_json(v->from_date));
        }
        json_array_append_new(values, j);
    }
    return json_pack("{s:o,s:o,s:o,s:b}", "name", show_text(t->name), "type", type_json(&t->type),
                     "values", values, "parameter", (int)t->parameter);
}

static json_t *record_json(const struct schema_record *r)
{
    return json_pack("{s:o,s:o}", "name", show_text(r->name), "fields", fields_json(r->fields));
}

static json_t *measure_json(const struct schema_measure *m)
{
    json_t *units = json_array();
    for (size_t i = 0; i < m->unit_count; i++) {
        const struct schema_unit *u = &m->units[i];
        json_array_append_new(units, json_pack("{s:o,s:I,s:I}", "name", show_text(u->name),
                                               "numerator", (json_int_t)u->numerator, "denominator",
                                               (json_int_t)u->denominator));
    }
    return json_pack("{s:o,s:I,s:I,s:o}", "name", show_text(m->name), "step", (json_int_t)m->step,
                     "decimals", (json_int_t)m->decimals, "units", units);
}

static json_t *contract_json(const struct contract_info *c)
{
    json_t *j = json_pack("{s:o,s:I,s:o}", "name", show_text(c->name), "version",
                          (json_int_t)c->version, "title", show_text(c->title));
    if (c->text_size > 0) {
        json_object_set_new(j, "effective_date", day_json(c->effective_date));
        json_set_int(j, "replaces", (json_int_t)c->replaces);
        json_object_set_new(j, "text_hash", show_hex(bytes_of(c->text_hash, 32)));
        json_object_set_new(j, "code_hash", show_hex(bytes_of(c->code_hash, 32)));
    }
    return j;
}

json_t *schema_json(const struct schema_reply *s)
{
    json_t *j =
        json_pack("{s:o,s:[],s:[],s:[],s:[],s:[],s:[]}", "contract", contract_json(&s->contract),
                  "events", "tables", "families", "terms", "records", "measures");
    for (size_t i = 0; i < s->event_count; i++) {
        json_array_append_new(json_object_get(j, "events"), event_json(&s->events[i]));
    }
    for (size_t i = 0; i < s->table_count; i++) {
        json_array_append_new(json_object_get(j, "tables"), table_json(&s->tables[i]));
    }
    for (size_t i = 0; i < s->family_count; i++) {
        json_array_append_new(json_object_get(j, "families"), family_json(&s->families[i]));
    }
    for (size_t i = 0; i < s->term_count; i++) {
        json_array_append_new(json_object_get(j, "terms"), term_json(&s->terms[i]));
    }
    for (size_t i = 0; i < s->record_count; i++) {
        json_array_append_new(json_object_get(j, "records"), record_json(&s->records[i]));
    }
    for (size_t i = 0; i < s->measure_count; i++) {
        json_array_append_new(json_object_get(j, "measures"), measure_json(&s->measures[i]));
    }
    return j;
}
