#include "cli/common/replaced_values.h"

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "cli/common/show.h"
#include "clients/core/contract_fetch.h"
#include "clients/core/rows.h"
#include "rules/explain/placeholders.h"
#include "rules/model/canon.h"
#include "rules/model/program.h"

enum { SCRATCH_BYTES_MAX = 1 << 28 };
enum { PUT_KIND, PUT_LINE, PUT_TABLE, PUT_KEYS, PUT_FIELDS }; /* the items of an effect */

/* One row that the dry run has written. */
struct write {
    const struct rules_program *program;
    const struct event *event;
    const struct table *table;
    const json_t *keys, *fields;
    struct arena *arena;
};

/* A text as it is, and anything else as JSON. */
static const char *plain(const json_t *value, struct arena *a)
{
    SCOPED_FREE char *dumped = json_dumps(value, JSON_ENCODE_ANY);
    const char *text = json_is_string(value) ? json_string_value(value) : dumped;
    const char *kept = arena_printf(a, "%s", text == NULL ? "" : text);
    return kept;
}

/* Others wrote the text, so its control characters must not reach the terminal. */
static const char *shown(const json_t *value, struct arena *a)
{
    char *text = arena_printf(a, "%s", value == NULL ? "not set" : plain(value, a));
    struct buf amount;
    for (char *c = text; *c != '\0'; c++) {
        if ((unsigned char)*c < ' ') {
            *c = (char)' ';
        }
    }
    buf_init_in(&amount, a, strlen(text) + 1);
    return rules_put_short_amount(bytes_text(text), RULES_ENGLISH, &amount)
               ? arena_text(a, buf_bytes(&amount))
               : text;
}

/* A row of such a table applies from the date in its last key until the next row. */
static bool is_dated(const struct table *t)
{
    const struct field *last = t->key_count == 0 ? NULL : &t->row->fields[t->key_count - 1];
    return last != NULL && last->type->kind == TYPE_DATE &&
           (bytes_equal(last->name, bytes_text("since")) ||
            bytes_equal(last->name, bytes_text("from")));
}

static const char *last_key(const json_t *keys, struct arena *a)
{
    return plain(json_array_get(keys, json_array_size(keys) - 1), a);
}

/* Counters and states that the contract keeps for itself are not what the signer decides. */
static bool is_decided(const struct write *w, const struct field *f)
{
    bool is_asked = false;
    for (uint32_t i = 0; i < w->event->arg_count; i++) {
        is_asked = is_asked || bytes_equal(w->event->args[i].name, f->name);
    }
    return is_asked || w->table->parameter || (is_dated(w->table) && f->type->kind == TYPE_AMOUNT);
}

/* A parameter has the value in the contract's text, unless a stored row begins later. */
static void prefer_voted(const struct write *w, const char *stored_since, json_t **fields)
{
    const struct term *term = w->table->parameter ? program_term(w->program, w->table->name) : NULL;
    for (size_t i = 0; term != NULL && i < term->count; i++) {
        char from[11] = "";
        if (term->values[i].from != CIVIL_DAY_MIN) {
            rules_day_print(term->values[i].from, from);
        }
        if (strcmp(from, last_key(w->keys, w->arena)) <= 0 &&
            (stored_since == NULL || strcmp(from, stored_since) > 0)) {
            struct buf value;
            buf_init_in(&value, w->arena, CONTRACT_BYTES_MAX);
            canon_put_value(&value, w->program->env.registry, term->type, term->values[i].value);
            json_decref(*fields);
            *fields = json_pack("{s:o}", "value", show_parsed(buf_bytes(&value)));
        }
    }
}

/* The fields of the row with these keys or, in a dated table, of the one that would apply on that
 * day. The caller owns them, also after a failure; NULL: there is none. */
static err fields_before(struct session *s, const struct write *w, json_t **ret)
{
    const bool dated = is_dated(w->table);
    const size_t key_count = w->table->key_count - dated;
    struct bytes *keys = arena_new(w->arena, key_count + 1, sizeof *keys);
    for (size_t i = 0; i < key_count; i++) {
        keys[i] = bytes_text(plain(json_array_get(w->keys, i), w->arena));
    }
    const struct rows_query query = {.request = {.contract = w->program->facts.contract,
                                                 .place = w->table->name,
                                                 .keys = keys,
                                                 .key_count = key_count},
                                     .view = ROWS_VISIBLE};
    const char *start = dated ? last_key(w->keys, w->arena) : NULL;
    const char *since = NULL;
    struct rows rows;
    rows_open(&rows, s, &query);
    while (rows_next(&rows) && (!dated || strcmp(last_key(rows.row.keys, w->arena), start) <= 0)) {
        since = last_key(rows.row.keys, w->arena);
        json_decref(*ret);
        *ret = json_deep_copy(rows.row.fields);
    }
    TRY(rows_close(&rows));
    prefer_voted(w, since, ret);
    return err_ok();
}

static void print_change(const struct write *w, const char *field, const json_t *before)
{
    const char *place = arena_text(w->arena, w->table->name);
    for (size_t i = 0; i < json_array_size(w->keys); i++) {
        place = arena_printf(w->arena, "%s/%s", place, shown(json_array_get(w->keys, i), w->arena));
    }
    report_note("%s: %s changes from %s to %s", place, field, shown(before, w->arena),
                shown(json_object_get(w->fields, field), w->arena));
}

static err show_write(struct session *s, const struct write *w)
{
    const struct type *row = w->table->row;
    json_auto_t *before = NULL;
    bool is_fetched = false;
    err e = err_ok();
    for (uint32_t i = row->key_count; i < row->field_count && !failed(e); i++) {
        if (!is_decided(w, &row->fields[i])) {
            continue;
        }
        if (!is_fetched) {
            e = fields_before(s, w, &before);
        }
        is_fetched = true;
        const char *name = arena_text(w->arena, row->fields[i].name);
        const json_t *old = json_object_get(before, name);
        const json_t *new = json_object_get(w->fields, name);
        /* A field that is filled in for the first time replaces nothing, unless it is a rate. */
        const bool replaces =
            old != NULL ? !json_equal(old, new) : new != NULL &&is_dated(w->table);
        if (!failed(e) && replaces) {
            print_change(w, name, old);
        }
    }
    return e;
}

static err show_event(struct session *s, const struct simulated *tried, struct arena *a)
{
    struct law law;
    TRY(law_load_version(s, arena_text(a, tried->outcome.contract), tried->outcome.contract_version,
                         &law));
    json_auto_t *effects = show_parsed(tried->effects);
    struct write w = {.program = law.programs[0],
                      .event = program_event(law.programs[0], tried->outcome.action),
                      .arena = a};
    err e = err_ok();
    for (size_t i = 0; w.event != NULL && i < json_array_size(effects) && !failed(e); i++) {
        const json_t *effect = json_array_get(effects, i);
        if (strcmp(plain(json_array_get(effect, PUT_KIND), a), "put") != 0) {
            continue;
        }
        w.table = program_table(w.program, bytes_text(plain(json_array_get(effect, PUT_TABLE), a)));
        w.keys = json_array_get(effect, PUT_KEYS);
        w.fields = json_array_get(effect, PUT_FIELDS);
        if (w.table != NULL) {
            e = show_write(s, &w);
        }
    }
    law_done(&law);
    return e;
}

static err show_request(struct session *s, const struct simulate_request *q, struct arena *a)
{
    struct simulate_reply *reply = NULL;
    struct bytes answer;
    buf_clear(&s->request);
    simulate_request_encode(q, &s->request);
    TRY(session_ask_into(s, METHOD_SIMULATE, a, &answer));
    TRY(simulate_reply_decode(answer, a, &reply, &s->why));
    for (size_t i = 0; i < reply->event_count; i++) {
        if (!reply->events[i].timer && reply->events[i].effects.size > 0) {
            TRY(show_event(s, &reply->events[i], a));
        }
    }
    return reply->accepted ? err_ok()
                           : err_fail(&s->why, ERR_INVALID, "its dry run is not accepted");
}

void replaced_values_show(struct session *s, struct bytes body, const struct bytes *signers,
                          size_t signer_count)
{
    SCOPED(arena) a = arena_empty(SCRATCH_BYTES_MAX);
    struct assumed_signer *assumed = arena_new(&a, signer_count + 1, sizeof *assumed);
    for (size_t i = 0; i < signer_count; i++) {
        assumed[i].party = signers[i];
    }
    const struct simulate_request q = {
        .body = body, .signers = assumed, .signer_count = signer_count};
    if (failed(show_request(s, &q, &a))) {
        report_warning("cannot tell which values it replaces: %s", s->why.text);
    }
}
