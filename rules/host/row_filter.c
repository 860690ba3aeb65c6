#include "rules/host/row_filter.h"

#include <stdckdint.h>

#include "base/limits.h"
#include "base/utf8.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/input.h"

/* field_count if there is none. */
static uint32_t find_field(const struct type *row, struct bytes name)
{
    uint32_t i = 0;
    while (i < row->field_count && !bytes_equal(row->fields[i].name, name)) {
        i++;
    }
    return i;
}

static const struct type *compared_type(const struct field *field)
{
    return field->type->kind == TYPE_LIST ? field->type->item : field->type;
}

static bool tests_presence(const struct row_condition *c)
{
    return c->test == ROW_PRESENT || c->test == ROW_ABSENT;
}

static err check_count(const struct row_condition *c, struct errtext *reterr)
{
    const size_t most = c->test == ROW_ONE_OF ? ROW_CONDITION_VALUES_MAX : !tests_presence(c);
    if (c->test < ROW_ONE_OF || c->test > ROW_ABSENT) {
        return err_fail(reterr, ERR_INVALID, "name a test");
    }
    return c->count <= most && (c->count > 0 || most == 0)
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "this test takes %s%zu values, not %zu",
                          most > 1 ? "1 to " : "", most, c->count);
}

static err read_values(struct row_condition *c, const struct rules_program *program,
                       const struct type *t, struct arena *a, struct errtext *reterr)
{
    struct value *values = arena_new(a, c->count + 1, sizeof *values);
    for (size_t i = 0; i < c->count; i++) {
        const struct bytes text = c->texts[i];
        if (text.size > (size_t)2 * RULES_TEXT_MAX || !utf8_valid(text) ||
            !input_read_word(text, t, program->env.registry, a, &values[i])) {
            struct buf type;
            buf_init_in(&type, a, 4096);
            type_print(t, program->env.registry, &type);
            return err_fail(reterr, ERR_INVALID, "it is %.*s; '%.*s' is not", BYTES_ARG(type),
                            (int)(text.size < 80 ? text.size : 80), (const char *)text.data);
        }
    }
    c->values = values;
    return err_ok();
}

static err compile_condition(struct row_condition *c, const struct rules_program *program,
                             const struct table *table, struct arena *a, struct errtext *reterr)
{
    const uint32_t index = find_field(table->row, c->field);
    if (index == table->row->field_count) {
        return err_fail(reterr, ERR_INVALID, "the table '%.*s' has no such key or field",
                        BYTES_ARG(table->name));
    }
    TRY(check_count(c, reterr));
    const struct type *t = compared_type(&table->row->fields[index]);
    if (tests_presence(c)) {
        return err_ok();
    }
    if (t->kind == TYPE_RECORD || t->kind == TYPE_LIST || t->kind == TYPE_RATIO) {
        return err_fail(reterr, ERR_INVALID, "records and ratios can only be tested for presence");
    }
    if (c->test == ROW_ONE_OF && (t->kind == TYPE_STRING || t->kind == TYPE_PARTY)) {
        c->selectivity = t->word_count > 0 ? ROW_WORD : ROW_IDENTIFIER;
    }
    /* Too long a text is no mistake, only a search that finds nothing. */
    const struct type any_text = {.kind = TYPE_STRING, .size_max = RULES_TEXT_MAX};
    return read_values(c, program, t->kind == TYPE_STRING && t->word_count == 0 ? &any_text : t, a,
                       reterr);
}

static err check_sum(const struct row_filter *f, const struct table *t, struct errtext *reterr)
{
    const uint32_t index = find_field(t->row, f->sum);
    const struct type *type =
        index < t->key_count || index == t->row->field_count ? NULL : t->row->fields[index].type;
    if (type == NULL || (type->kind != TYPE_AMOUNT && type->kind != TYPE_INT)) {
        return err_fail(reterr, ERR_INVALID, "sum: name an amount or integer field of '%.*s'",
                        BYTES_ARG(t->name));
    }
    for (const struct row_condition *c = f->conditions; c < f->conditions + f->count; c++) {
        if (t->row->fields[find_field(t->row, c->field)].type->kind != TYPE_DATE) {
            return err_fail(reterr, ERR_INVALID, "sum: its conditions can only test dates");
        }
    }
    return err_ok();
}

err row_filter_compile(struct row_filter *f, const struct rules_program *program, size_t table,
                       struct arena *a, struct errtext *reterr)
{
    require(f->count <= ROW_CONDITIONS_MAX);
    require(table < program->table_count);
    for (struct row_condition *c = f->conditions; c < f->conditions + f->count; c++) {
        const err e = compile_condition(c, program, program->tables[table], a, reterr);
        if (failed(e)) {
            const int size = (int)(c->field.size < NAME_BYTES_MAX ? c->field.size : NAME_BYTES_MAX);
            return err_wrapf(reterr, e, "where '%.*s'", size, (const char *)c->field.data);
        }
    }
    return f->sum.size == 0 ? err_ok() : check_sum(f, program->tables[table], reterr);
}

static bool compares(const struct row_condition *c, const struct type *t, struct value v)
{
    for (size_t i = 0; i < c->count; i++) {
        const int order = value_compare(t, v, c->values[i]);
        const bool equal_counts = c->test != ROW_BELOW && c->test != ROW_ABOVE;
        if (order == 0  ? equal_counts
            : order < 0 ? c->test == ROW_BELOW || c->test == ROW_AT_MOST
                        : c->test == ROW_ABOVE || c->test == ROW_AT_LEAST) {
            return true;
        }
    }
    return false;
}

static bool condition_holds(const struct row_condition *c, const struct type *row,
                            const struct value *values)
{
    const uint32_t index = find_field(row, c->field);
    const bool present = index < row->field_count && values[index].present;
    if (tests_presence(c) || !present) {
        return present == (c->test != ROW_ABSENT);
    }
    const struct field *field = &row->fields[index];
    if (field->type->kind != TYPE_LIST) {
        return compares(c, field->type, values[index]);
    }
    for (size_t i = 0; i < values[index].as.list.count; i++) {
        if (compares(c, field->type->item, values[index].as.list.items[i])) {
            return true;
        }
    }
    return false;
}

static bool decode_row(const struct table *t, struct bytes key, struct bytes row, struct arena *a,
                       struct value *ret)
{
    struct cursor keys = cursor_of(key);
    struct cursor fields = cursor_of(row);
    bool sound = bytes_equal(cursor_bytes(&keys, t->prefix.size), t->prefix) &&
                 canon_read_row(&fields, t->row, t->row, a, ret);
    for (uint32_t i = 0; sound && i < t->key_count; i++) {
        sound = canon_read_key(&keys, t->row->fields[i].type, a, &ret[i]);
        ret[i].present = true;
    }
    return sound;
}

bool row_filter_holds(const struct row_filter *f, const struct rules_program *program, size_t table,
                      struct bytes key, struct bytes row)
{
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    struct arena a;
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    struct value *values = arena_new(&a, t->row->field_count, sizeof *values);
    const bool sound = decode_row(t, key, row, &a, values);
    bool holds = true;
    for (size_t i = 0; sound && holds && i < f->count; i++) {
        holds = condition_holds(&f->conditions[i], t->row, values);
    }
    arena_done(&a);
    return holds;
}

err row_filter_add(const struct row_filter *f, const struct rules_program *program, size_t table,
                   struct bytes row, int64_t *total, struct errtext *reterr)
{
    require(table < program->table_count);
    const struct type *t = program->tables[table]->row;
    const uint32_t index = find_field(t, f->sum);
    struct cursor fields = cursor_of(row);
    struct arena a;
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    struct value *values = arena_new(&a, t->field_count, sizeof *values);
    const bool sound = canon_read_row(&fields, t, t, &a, values);
    const int128 value =
        sound && index < t->field_count && values[index].present ? values[index].as.number : 0;
    arena_done(&a);
    if (!sound) {
        return err_fail(reterr, ERR_CORRUPT, "a stored row does not decode");
    }
    return ckd_add(total, *total, value)
               ? err_fail(reterr, ERR_INVALID, "sum: the total exceeds 64 bits")
               : err_ok();
}
