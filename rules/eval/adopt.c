#include "rules/eval/adopt.h"

#include <string.h>

#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/json.h"

/* One effect, read from left to right. What does not fit ends the machine with a fault. */
struct effect {
    struct machine *m;
    const struct raw *parts;
    size_t left;
};

static void expect(struct machine *m, bool fact)
{
    if (!fact) {
        machine_fault(m, RULES_FAULT_FORM);
    }
}

static const struct raw *take(struct effect *e, enum raw_kind kind)
{
    expect(e->m, e->left > 0 && e->parts->kind == kind);
    e->left--;
    return e->parts++;
}

static struct value value_of(struct machine *m, const struct raw *raw, const struct type *type)
{
    struct value v = {0};
    expect(m, input_validate_one(raw, type, m->p->env.registry, "", m->arena, &v) == NULL);
    return v;
}

static void take_keys(struct effect *e, const struct field *keys, uint32_t count, struct value *ret)
{
    const struct raw *list = take(e, RAW_LIST);
    expect(e->m, list->as.list.count == count);
    for (uint32_t i = 0; i < count; i++) {
        ret[i] = value_of(e->m, &list->as.list.items[i], keys[i].type);
    }
}

static void take_fields(struct effect *e, const struct field *fields, uint32_t count,
                        struct value *ret)
{
    const struct raw *record = take(e, RAW_RECORD);
    struct machine *m = e->m;
    expect(m, input_validate(record, fields, count, m->p->env.registry, "", m->arena, ret) == NULL);
}

static struct account_entry *take_account(struct effect *e)
{
    struct value keys[RULES_KEYS_MAX];
    const struct family *f = program_family(e->m->p, take(e, RAW_TEXT)->as.text);
    expect(e->m, f != NULL);
    take_keys(e, f->keys, f->key_count, keys);
    return overlay_account(e->m, f, keys);
}

/* ---- the kinds ---- */

static void adopt_posting(struct effect *e, enum rules_posting_kind kind)
{
    struct account_entry *first = take_account(e);
    struct account_entry *last = kind == RULES_TRANSFER ? take_account(e) : first;
    const struct type *type = first->family->type;
    const int128 quanta = value_of(e->m, take(e, RAW_TEXT), type).as.number;
    expect(e->m, quanta > 0 && quanta <= INT64_MAX);
    expect(e->m, bytes_equal(type->measure->name, last->family->type->measure->name));
    effect_post(e->m, e->m->line, kind == RULES_ISSUE ? NULL : first,
                kind == RULES_RETIRE ? NULL : last, (int64_t)quanta);
}

static void adopt_schedule(struct effect *e)
{
    struct machine *m = e->m;
    struct timer_due due = {.event = program_event(m->p, take(e, RAW_TEXT)->as.text)};
    expect(m, due.event != NULL);
    struct value *args = arena_new(m->arena, (size_t)due.event->arg_count + 1, sizeof *args);
    take_fields(e, due.event->args, due.event->arg_count, args);
    expect(m, civil_time_parse(take(e, RAW_TEXT)->as.text, &due.at) == NUM_OK);
    expect(m, civil_day_parse(take(e, RAW_TEXT)->as.text, &due.legal) == NUM_OK);
    effect_schedule(m, m->line, &due, args);
}

static void adopt_row(struct effect *e, bool removed)
{
    struct machine *m = e->m;
    const struct table *t = program_table(m->p, take(e, RAW_TEXT)->as.text);
    expect(m, t != NULL && !t->uses);
    struct value *row = arena_new(m->arena, t->row->field_count, sizeof *row);
    take_keys(e, t->row->fields, t->key_count, row);
    if (!removed) {
        take_fields(e, t->row->fields + t->key_count, t->row->field_count - t->key_count,
                    row + t->key_count);
    }
    struct row_entry *entry = overlay_row(m, t, row);
    if (removed && entry->now == NULL) {
        return; /* on another state than the event met */
    }
    entry->now = removed ? NULL : row;
    entry->line = m->line;
    effect_row(m, entry, &(struct row_effect){0});
}

static bool is(struct bytes kind, const char *name)
{
    return bytes_equal(kind, bytes_text(name));
}

static void adopt_one(struct machine *m, const struct raw *list)
{
    expect(m, list->kind == RAW_LIST);
    struct effect e = {m, list->as.list.items, list->as.list.count};
    const struct bytes kind = take(&e, RAW_TEXT)->as.text;
    const bool row = is(kind, "put") || is(kind, "del");
    if (!row) {
        m->clause = take(&e, RAW_TEXT)->as.text;
        expect(m, m->clause.size <= NAME_BYTES_MAX);
    }
    m->line = (uint32_t)take(&e, RAW_INT)->as.number;
    if (row) {
        adopt_row(&e, is(kind, "del"));
    } else if (is(kind, "schedule")) {
        adopt_schedule(&e);
    } else if (is(kind, "transfer")) {
        adopt_posting(&e, RULES_TRANSFER);
    } else if (is(kind, "issue") || is(kind, "retire")) {
        adopt_posting(&e, is(kind, "issue") ? RULES_ISSUE : RULES_RETIRE);
    } else {
        expect(m, is(kind, "emit")); /* it changes nothing */
    }
}

/* Input may be written in several ways, and is put in order. So each effect is written again: only
 * if it stands in the text like that were the values read as they had been. */
static void adopt_all(struct machine *m, struct bytes text)
{
    struct raw all;
    expect(m, json_parse(text, m->arena, &all) == NULL && all.kind == RAW_LIST);
    for (size_t i = 0; i < all.as.list.count; i++) {
        buf_clear(&m->effects);
        m->first_effect = true;
        adopt_one(m, &all.as.list.items[i]);
        if (m->effects.size > 0) {
            const uint8_t *at = memmem(text.data, text.size, m->effects.data, m->effects.size);
            expect(m, at != NULL);
            text = bytes_of(at, text.size - (size_t)(at - text.data));
        }
    }
}

static bool no_row(void *ctx, struct bytes key, struct bytes *ret_row)
{
    return false;
}

static int64_t no_balance(void *ctx, struct bytes account)
{
    return 0;
}

bool rules_adopt(const struct rules_program *program, const struct rules_store *store,
                 struct arena *arena, struct rules_out *out)
{
    static const struct rules_store EMPTY = {.get = no_row, .balance = no_balance};
    require(program != NULL);
    require(out != NULL);
    struct machine *m = arena_new(arena, 1, sizeof *m); /* it changes after setjmp */
    machine_init(m, program, store != NULL ? store : &EMPTY, arena);
    if (setjmp(m->stop) != 0) {
        return false;
    }
    adopt_all(m, out->effects);
    machine_effects(m, out);
    return true;
}

/* Recursion follows the statements, whose nesting the parser limits. */
static bool removes_wider(const struct block *b, const struct rules_program *newest)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        const struct stmt *s = b->at[i];
        const struct table *t = s->kind == STMT_REMOVE ? s->to.ref.table : NULL;
        if ((t != NULL && program_table(newest, t->name)->row->field_count > t->row->field_count) ||
            removes_wider(s->body, newest) || removes_wider(s->other, newest)) {
            return true;
        }
    }
    return false;
}

bool rules_adoptable(const struct rules_program *program, struct bytes event,
                     const struct rules_program *newest)
{
    const struct event *e = program_event(program, event);
    return e != NULL && !removes_wider(e->body, newest);
}
