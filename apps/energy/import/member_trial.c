#include "apps/energy/import/member_trial.h"

#include "apps/energy/import/member_list.h"
#include <stdarg.h>
#include <stdio.h>

#include "base/require.h"
#include "clients/core/row_fields.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

enum { ROW_TEXT_MAX = 4096 };

void member_trial_open(struct list_import *m, struct member_trial *ret)
{
    *ret = (struct member_trial){.import = m,
                                 .mirror = state_cache_new(m->session, m->law->programs[0]),
                                 .recorded = state_cache_new(m->session, m->law->programs[0])};
    /* It has a row for each quarter-hour, and only decides how a changed day is settled. */
    state_cache_omit(ret->mirror, "interval");
    arena_init(&ret->scratch, RULES_APPLY_ARENA_MAX);
}

err member_trial_row(struct member_trial *t, const struct import_row *row, bool *ret_accepted)
{
    struct list_import *m = t->import;
    struct rules_out out;
    arena_reset(&t->scratch);
    state_cache_set_signer(t->mirror, m->options.signers.items[0]);
    TRY(state_cache_try(t->mirror, m->law, &row->typed, &t->scratch, &out));
    *ret_accepted = out.end == RULES_ACCEPTED;
    if (*ret_accepted) {
        state_cache_apply(t->mirror, &out);
    } else {
        member_list_reject(m, row, &out);
    }
    return err_ok();
}

static err find_value(struct member_trial *t, const struct member_event *event,
                      const struct rules_out *out, const char **ret)
{
    const struct rules_program *program = t->import->law->programs[0];
    for (const struct rules_row_change *c = out->rows; c < out->rows + out->row_count; c++) {
        if (c->removed || event->table == NULL ||
            !bytes_equal(rules_program_table(program, c->table)->name, bytes_text(event->table))) {
            continue;
        }
        struct buf text;
        buf_init_in(&text, &t->scratch, ROW_TEXT_MAX);
        TRY(rules_row_print(program, c->table, c->row, &text));
        json_auto_t *fields = json_loadb((const char *)text.data, text.size, 0, NULL);
        const char *value = json_get_text_or_null(fields, event->field);
        *ret = value == NULL ? NULL : arena_text(&t->import->arena, bytes_text(value));
    }
    return err_ok();
}

static err evaluate(struct member_trial *t, struct member_event event, bool keep,
                    struct member_outcome *ret)
{
    struct list_import *m = t->import;
    struct rules_out out;
    *ret = (struct member_outcome){0};
    const err e = list_import_derive(m, event.at, event.name, event.args);
    if (err_is(e, ERR_INVALID)) {
        ret->malformed = true;
        return err_ok();
    }
    TRY(e);
    const struct import_row derived = m->rows[m->row_count - 1];
    arena_reset(&t->scratch);
    TRY(state_cache_try(t->mirror, m->law, &derived.typed, &t->scratch, &out));
    if (out.end != RULES_ACCEPTED && !event.quiet) {
        member_list_reject(m, &derived, &out);
    }
    ret->accepted = out.end == RULES_ACCEPTED;
    if (ret->accepted && keep) {
        state_cache_apply(t->mirror, &out);
    } else {
        (void)list_import_take_back(m);
    }
    return ret->accepted ? find_value(t, &event, &out, &ret->value) : err_ok();
}

err member_trial_add(struct member_trial *t, struct member_event event, struct member_outcome *ret)
{
    return evaluate(t, event, true, ret);
}

err member_trial_run(struct member_trial *t, struct member_event event, struct member_outcome *ret)
{
    return evaluate(t, event, false, ret);
}

err member_trial_send(struct member_trial *t, struct member_event event, bool *ret_accepted)
{
    struct member_outcome outcome;
    TRY(member_trial_add(t, event, &outcome));
    if (outcome.malformed) {
        find_fault(&t->import->findings, &event.at, bytes_of(NULL, 0), "%s",
                   t->import->session->why.text);
    }
    *ret_accepted = outcome.accepted;
    return err_ok();
}

/* ---- tables ---- */

struct collection {
    const struct rules_program *program;
    size_t table;
    json_t *rows;
    struct buf text;
    err failure;
};

static err collect_row(struct collection *c, struct bytes key, struct bytes row)
{
    buf_clear(&c->text);
    TRY(rules_key_print(c->program, key, &c->text));
    const size_t key_size = c->text.size;
    TRY(rules_row_print(c->program, c->table, row, &c->text));
    const char *text = (const char *)c->text.data;
    json_t *fields = json_loadb(text + key_size, c->text.size - key_size, JSON_ALLOW_NUL, NULL);
    require(fields != NULL);
    json_object_set_new(fields, "keys", json_loadb(text, key_size, 0, NULL));
    json_array_append_new(c->rows, fields);
    return err_ok();
}

static bool on_row(void *to, struct bytes key, struct bytes row)
{
    struct collection *c = to;
    c->failure = collect_row(c, key, row);
    return !failed(c->failure);
}

err member_trial_rows(struct member_trial *t, enum member_state state, json_t **ret,
                      const char *prefix, ...)
{
    struct state_cache *mirror = state == MEMBER_PLANNED ? t->mirror : t->recorded;
    const struct rules_store *store = state_cache_store(mirror);
    struct collection c = {.program = t->import->law->programs[0]};
    char text[ROW_TEXT_MAX];
    struct buf key;
    va_list args;
    va_start(args, prefix);
    (void)vsnprintf(text, sizeof text, prefix, args);
    va_end(args);
    arena_reset(&t->scratch);
    buf_init_in(&key, &t->scratch, ROW_TEXT_MAX);
    buf_init_in(&c.text, &t->scratch, ROW_TEXT_MAX);
    TRY(rules_row_prefix(c.program, bytes_text(text), &key, &c.table, &t->import->session->why));
    c.rows = json_array();
    store->scan(store->ctx, buf_bytes(&key), buf_bytes(&key), &c, on_row);
    const err e = failed(c.failure) ? c.failure : state_cache_failure(mirror);
    if (failed(e)) {
        json_decref(c.rows);
        return e;
    }
    *ret = c.rows;
    return err_ok();
}

const char *member_row_key(const json_t *row)
{
    const json_t *keys = json_object_get(row, "keys");
    return json_string_value(json_array_get(keys, json_array_size(keys) - 1));
}

int32_t member_row_day(const json_t *row)
{
    int32_t day = 0;
    const bool is_day = rules_day_parse(session_text(member_row_key(row)), &day);
    require(is_day);
    return day;
}

json_t *member_rows_on(const json_t *rows, int32_t day)
{
    size_t count = json_array_size(rows);
    while (count > 0 && member_row_day(json_array_get(rows, count - 1)) > day) {
        count--;
    }
    return count == 0 ? NULL : json_array_get(rows, count - 1);
}

err member_trial_parameter(struct member_trial *t, const struct rules_program *program,
                           const char *name, int32_t day, const char **ret)
{
    json_t *rows = NULL;
    *ret = NULL;
    if (!program_has_field(program, name, "value")) {
        return err_ok();
    }
    TRY(member_trial_rows(t, MEMBER_RECORDED, &rows, "%s", name));
    const json_t *row = member_rows_on(rows, day);
    if (row != NULL && member_row_day(row) >= rules_term_since(program, bytes_text(name), day)) {
        *ret = arena_text(&t->import->arena, session_text(json_get_text_or_null(row, "value")));
    }
    json_decref(rows);
    return err_ok();
}

err member_trial_check_complete(const struct member_trial *t)
{
    if (state_cache_filtered(t->recorded)) {
        return err_fail(&t->import->session->why, ERR_DENIED,
                        "this profile does not read all members; use that of %s", "the organiser");
    }
    return err_ok();
}

void member_trial_done(struct member_trial *t)
{
    arena_done(&t->scratch);
    state_cache_free(t->mirror);
    state_cache_free(t->recorded);
    *t = (struct member_trial){0};
}
