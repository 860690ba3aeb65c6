#include "apps/energy/import/member_trial.h"

#include "clients/core/state_cache.h"

enum { ROW_TEXT_MAX = 4096 };

err member_trial_open(struct list_import *m, struct member_trial *ret)
{
    *ret =
        (struct member_trial){.import = m, .mirror = mirror_new(m->session, m->law->programs[0])};
    arena_init(&ret->scratch, RULES_APPLY_ARENA_MAX);
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count; row++) {
        if (row->there || row->derived) {
            continue;
        }
        struct rules_out out;
        arena_reset(&ret->scratch);
        TRY(mirror_try(ret->mirror, m->law, &row->typed, &ret->scratch, &out));
        if (out.end == RULES_ACCEPTED) {
            mirror_assume(ret->mirror, &out);
        }
    }
    return err_ok();
}

static err find_value(struct member_trial *t, const struct member_event *event,
                      const struct rules_out *out, const char **ret)
{
    const struct rules_program *program = t->import->law->programs[0];
    for (const struct rules_row_change *c = out->rows; c < out->rows + out->row_count; c++) {
        if (c->removed ||
            !bytes_equal(rules_program_table(program, c->table)->name, bytes_text(event->table))) {
            continue;
        }
        struct buf text;
        buf_init_in(&text, &t->scratch, ROW_TEXT_MAX);
        TRY(rules_row_print(program, c->table, c->row, &text));
        json_t *fields = json_loadb((const char *)text.data, text.size, 0, NULL);
        const char *value = json_string_value(json_object_get(fields, event->field));
        *ret = value == NULL ? NULL : arena_text(&t->import->arena, bytes_text(value));
        json_decref(fields);
    }
    return err_ok();
}

static err evaluate(struct member_trial *t, struct member_event event, bool keep,
                    struct member_outcome *ret)
{
    struct list_import *m = t->import;
    const struct import_row origin = {.at = event.at};
    struct rules_out out;
    *ret = (struct member_outcome){0};
    const err e = list_import_derive(m, event.at, event.name, event.args);
    if (err_is(e, ERR_INVALID)) {
        ret->malformed = true;
        return err_ok();
    }
    TRY(e);
    arena_reset(&t->scratch);
    TRY(mirror_try(t->mirror, m->law, &m->rows[m->row_count - 1].typed, &t->scratch, &out));
    ret->accepted = out.end == RULES_ACCEPTED;
    if (ret->accepted && keep) {
        mirror_assume(t->mirror, &out);
    } else {
        (void)list_import_take_back(m);
    }
    if (ret->accepted) {
        return find_value(t, &event, &out, &ret->value);
    }
    if (!event.quiet) {
        list_import_reject(m, &origin, out.clause, out.why);
    }
    return err_ok();
}

err member_trial_add(struct member_trial *t, struct member_event event, struct member_outcome *ret)
{
    return evaluate(t, event, true, ret);
}

err member_trial_run(struct member_trial *t, struct member_event event, struct member_outcome *ret)
{
    return evaluate(t, event, false, ret);
}

void member_trial_done(struct member_trial *t)
{
    arena_done(&t->scratch);
    mirror_free(t->mirror);
    *t = (struct member_trial){0};
}
