/* Input is compiled as a test file with one test, so it has the semantics of a test.
 * Recursion follows types, whose depth the parser limits. */
#include "rules/tools/interactive.h"

#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/json.h"
#include "rules/syntax/confusables.h"
#include "rules/tools/memory.h"
#include "rules/tools/test_file.h"

/* ---- reading ---- */

static bool is_step(struct bytes text)
{
    static const char *const WORDS[] = {"given ", "when ", "then ", "wait "};
    for (size_t i = 0; i < sizeof WORDS / sizeof *WORDS; i++) {
        if (bytes_has_prefix(text, bytes_text(WORDS[i]))) {
            return true;
        }
    }
    return false;
}

/* An expression of any type stands in a step as the only item of a list. */
static err compile_typed(const struct rules_program *p, struct bytes text,
                         struct rules_program **ret, struct rules_diag *ret_diag,
                         struct errtext *reterr)
{
    struct buf whole;
    struct rules_diag diag;
    buf_init(&whole, CONTRACT_BYTES_MAX);
    buf_put_text(&whole, is_step(text) ? "test \"\" {\n" : "test \"\" { then size([(\n");
    buf_put_bytes(&whole, text);
    buf_put_text(&whole, is_step(text) ? "\n}\n" : "\n)]) > 0 }\n");
    err e = whole.overflow ? err_fail(reterr, ERR_INVALID, "this is too long") : err_ok();
    if (!failed(e) &&
        failed(rules_test_file_compile_at(p, p->env.level, buf_bytes(&whole), ret, &diag))) {
        const char *for_files = strstr(diag.message, FMT_HINT);
        const size_t size =
            for_files == NULL ? strlen(diag.message) : (size_t)(for_files - diag.message);
        e = err_fail(reterr, ERR_INVALID, "%.*s", (int)size, diag.message);
        *ret_diag = diag;
    }
    buf_done(&whole);
    return e;
}

/* NULL: brackets in the text have made something else of it. */
static const struct node *expression_of(const struct step *s)
{
    const struct node *size = s->value->kind == NODE_GT ? s->value->a : NULL;
    const struct node *list = size != NULL && size->kind == NODE_CALL ? size->items[0] : NULL;
    return list != NULL && list->kind == NODE_LIST && list->count == 1 ? list->items[0] : NULL;
}

static void put_given(struct machine *m, const struct step *s, struct buf *out)
{
    const struct rules_registry *r = m->p->env.registry;
    const bool row = s->place.kind == PLACE_ROW;
    struct value keys[RULES_KEYS_MAX];
    for (uint32_t i = 0; i < s->place.key_count; i++) {
        keys[i] = eval(m, s->place.keys[i]);
    }
    const struct value value = eval(m, s->value);
    buf_printf(out, "{\"given\":\"%.*s\",\"key\":", BYTES_ARG(s->place.name));
    canon_put_keys(out, r, row ? s->place.ref.table->row->fields : s->place.ref.family->keys, keys,
                   s->place.key_count);
    buf_put_text(out, row ? ",\"row\":" : ",\"amount\":");
    canon_put_value(out, r, row ? s->value->type : s->place.ref.family->type, value);
    buf_put_text(out, "}");
}

static void put_when(struct machine *m, const struct step *s, struct buf *out)
{
    const struct event *e = s->event;
    struct value *args = arena_new(m->arena, (size_t)e->arg_count + 1, sizeof *args);
    for (uint32_t i = 0; i < s->arg_count; i++) {
        args[s->arg_order[i]] = eval(m, s->args[i]);
    }
    canon_put_fields(out, m->p->env.registry, e->args, args, e->arg_count);
}

static void put_then(struct machine *m, const struct step *s, struct rules_interactive *ret,
                     struct buf *out)
{
    struct conjunct c = {0};
    ret->holds = eval_conjuncts(m, s->value, &c);
    if (!ret->holds && node_is_comparison(c.failed->kind) && c.failed->a->type->kind != TYPE_LIST) {
        buf_put_text(out, "[");
        canon_put_value(out, m->p->env.registry, c.failed->a->type, c.left);
        buf_put_text(out, ",");
        canon_put_value(out, m->p->env.registry, c.failed->b->type, c.right);
        buf_put_text(out, "]");
    }
}

static void evaluate(struct machine *m, const struct step *s, const struct node *expression,
                     struct rules_interactive *ret)
{
    static const enum rules_interactive_kind KINDS[] = {[STEP_GIVEN] = RULES_INTERACTIVE_GIVEN,
                                                        [STEP_WHEN] = RULES_INTERACTIVE_WHEN,
                                                        [STEP_THEN] = RULES_INTERACTIVE_THEN,
                                                        [STEP_WAIT] = RULES_INTERACTIVE_WAIT};
    struct buf *out = &m->effects;
    ret->kind = expression != NULL ? RULES_INTERACTIVE_VALUE : KINDS[s->kind];
    if (expression != NULL) {
        const struct value value = eval(m, expression);
        canon_put_value(out, m->p->env.registry, expression->type, value);
    } else if (s->kind == STEP_GIVEN) {
        put_given(m, s, out);
    } else if (s->kind == STEP_THEN) {
        put_then(m, s, ret, out);
    } else if (s->kind == STEP_WHEN) {
        put_when(m, s, out);
    } else {
        const struct civil_time at = eval(m, s->value).as.time;
        ret->moment = (struct rules_time){at.seconds, at.nanos};
    }
    ret->json = buf_bytes(out);
}

static err run_typed(struct machine *m, const struct step *s, const struct node *expression,
                     struct rules_interactive *ret, struct errtext *reterr)
{
    if (setjmp(m->stop) == 0) {
        evaluate(m, s, expression, ret);
        return m->effects.overflow ? err_fail(reterr, ERR_INVALID, "this is too long") : err_ok();
    }
    if (m->missing.size > 0) {
        return err_fail(reterr, ERR_INVALID, "there is no %.*s", BYTES_ARG(m->missing));
    }
    return err_fail(reterr, ERR_INVALID, "cannot be computed: %s",
                    m->fault == RULES_FAULT_ROW ? "a field is absent" : rules_fault_name(m->fault));
}

err rules_interactive_read(struct rules_run *run, struct bytes text, struct rules_time now,
                           struct arena *arena, struct rules_interactive *ret,
                           struct errtext *reterr)
{
    const struct rules_program *base = run_program(run);
    struct rules_program *p = NULL;
    *ret = (struct rules_interactive){0};
    TRY(compile_typed(base, text, &p, &ret->diag, reterr));
    const struct test *test = p->tests[0];
    const bool one = p->test_count == 1 && test->count == 1;
    const struct node *expression = one && !is_step(text) ? expression_of(test->steps[0]) : NULL;
    err e = err_fail(reterr, ERR_INVALID, "one step or one expression is expected on a line");
    if (one && (is_step(text) || expression != NULL)) {
        struct machine *m = arena_new(arena, 1, sizeof *m);
        machine_init(m, p, &run_state(run)->store, arena);
        m->in_test = true;
        m->now = (struct civil_time){now.seconds, now.nanos};
        m->frame = arena_new(arena, (size_t)test->slot_count + 1, sizeof *m->frame);
        *ret = (struct rules_interactive){.moment = now};
        e = run_typed(m, test->steps[0], expression, ret, reterr);
    }
    rules_program_free(p);
    return e;
}

/* ---- writing ---- */

static void put_literal(const struct rules_program *p, const struct type *t, struct value v,
                        struct buf *out);

static void put_fields(const struct rules_program *p, const struct field *fields,
                       const struct value *values, uint32_t count, struct buf *out)
{
    const char *between = "";
    for (uint32_t i = 0; i < count; i++) {
        if (values[i].present) {
            buf_printf(out, "%s%.*s: ", between, BYTES_ARG(fields[i].name));
            put_literal(p, fields[i].type, values[i], out);
            between = ", ";
        }
    }
}

/* What a contract may not show stands there as an escape. */
static void put_string(struct bytes text, bool octets, struct buf *out)
{
    buf_put_text(out, octets ? "b\"" : "\"");
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        const struct bytes rest = bytes_of(text.data + i, text.size - i);
        const size_t hidden =
            bytes_has_prefix(rest, bytes_text("\u00AD")) ? 2 : utf8_misleading(rest);
        if (octets || c < 0x20 || c == 0x7F) {
            buf_printf(out, "\\x%02x", c);
        } else if (hidden > 0) {
            unsigned point = c & (0x7FU >> hidden);
            for (size_t k = 1; k < hidden; k++) {
                point = point << 6 | (text.data[++i] & 0x3FU);
            }
            buf_printf(out, "\\u%04x", point);
        } else {
            buf_printf(out, "%s%c", c == '"' || c == '\\' ? "\\" : "", c);
        }
    }
    buf_put_text(out, "\"");
}

static void put_literal(const struct rules_program *p, const struct type *t, struct value v,
                        struct buf *out)
{
    if (t->kind == TYPE_AMOUNT) {
        measure_print(t->measure, v.as.number, out);
    } else if (type_is_text(t)) {
        put_string(v.as.text, t->kind == TYPE_BYTES, out);
    } else if (t->kind == TYPE_RECORD) {
        buf_printf(out, "%.*s{", BYTES_ARG(t->name));
        put_fields(p, t->fields, v.as.fields, t->field_count, out);
        buf_put_text(out, "}");
    } else if (t->kind == TYPE_LIST) {
        buf_put_text(out, "[");
        for (size_t i = 0; i < v.as.list.count; i++) {
            buf_put_text(out, i == 0 ? "" : ", ");
            put_literal(p, t->item, v.as.list.items[i], out);
        }
        buf_put_text(out, "]");
    } else if (t->kind == TYPE_BOOL || t->kind == TYPE_INT) {
        canon_put_value(out, p->env.registry, t, v);
    } else {
        type_print(t, p->env.registry, out); /* date("…") */
        buf_put_text(out, "(");
        canon_put_value(out, p->env.registry, t, v);
        buf_put_text(out, ")");
    }
}

static void put_place(const struct rules_program *p, struct bytes name, const struct field *fields,
                      const struct value *keys, uint32_t count, struct buf *out)
{
    buf_put_bytes(out, name);
    for (uint32_t i = 0; i < count; i++) {
        buf_put_text(out, i == 0 ? "[" : ", ");
        put_literal(p, fields[i].type, keys[i], out);
    }
    buf_put_text(out, count > 0 ? "]" : "");
}

static bool put_record(const struct rules_program *p, const struct raw *raw, const struct type *t,
                       struct arena *arena, struct buf *out)
{
    static const struct raw NONE = {.kind = RAW_RECORD};
    const struct field *fields = t->fields + t->key_count;
    const uint32_t count = t->field_count - t->key_count;
    struct value *values = arena_new(arena, (size_t)count + 1, sizeof *values);
    if (input_validate(raw == NULL ? &NONE : raw, fields, count, p->env.registry, "", arena,
                       values) != NULL) {
        return false;
    }
    put_fields(p, fields, values, count, out);
    return true;
}

static bool step_when(const struct rules_program *p, const struct raw *line, struct arena *arena,
                      struct buf *out)
{
    const struct event *e = program_event(p, json_member(line, "event")->as.text);
    const struct raw *by = json_member(line, "by");
    if (e == NULL || by == NULL || by->as.list.count == 0) {
        return false;
    }
    const struct type args = {.kind = TYPE_RECORD, .fields = e->args, .field_count = e->arg_count};
    buf_printf(out, "when %.*s(", BYTES_ARG(e->name));
    const bool valid = put_record(p, json_member(line, "args"), &args, arena, out);
    for (size_t i = 0; i < by->as.list.count; i++) {
        buf_put_text(out, i == 0 ? ") by " : ", ");
        put_string(by->as.list.items[i].as.text, false, out);
    }
    return valid;
}

static bool step_given(const struct rules_program *p, const struct raw *line, struct arena *arena,
                       struct buf *out)
{
    const struct bytes name = json_member(line, "given")->as.text;
    const struct table *t = program_table(p, name);
    const struct family *f = program_family(p, name);
    const struct field *fields = t != NULL ? t->row->fields : f->keys;
    const uint32_t count = t != NULL ? t->key_count : f->key_count;
    struct value values[RULES_KEYS_MAX + 1];
    bool valid = true;
    for (uint32_t i = 0; i < count && valid; i++) {
        valid = input_validate_one(&json_member(line, "key")->as.list.items[i], fields[i].type,
                                   p->env.registry, "", arena, &values[i]) == NULL;
    }
    if (!valid || (t == NULL && input_validate_one(json_member(line, "amount"), f->type,
                                                   p->env.registry, "", arena, &values[count]))) {
        return false;
    }
    buf_put_text(out, "given ");
    put_place(p, name, fields, values, count, out);
    buf_put_text(out, t != NULL ? " = { " : " = ");
    if (t == NULL) {
        put_literal(p, f->type, values[count], out);
        return true;
    }
    valid = put_record(p, json_member(line, "row"), t->row, arena, out);
    buf_put_text(out, " }");
    return valid;
}

bool rules_interactive_step(const struct rules_program *program, struct bytes line, struct buf *out)
{
    struct arena arena;
    struct raw raw;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    require(json_parse(line, &arena, &raw) == NULL);
    if (json_member(&raw, "event") == NULL && json_member(&raw, "given") == NULL) {
        arena_done(&arena);
        return false;
    }
    const bool said = json_member(&raw, "event") != NULL ? step_when(program, &raw, &arena, out)
                                                         : step_given(program, &raw, &arena, out);
    arena_done(&arena);
    return said;
}

bool rules_interactive_balance(const struct rules_program *program, struct bytes key,
                               int64_t quanta, struct buf *out)
{
    for (size_t i = 0; i < program->family_count; i++) {
        const struct family *f = program->families[i];
        if (!bytes_has_prefix(key, f->prefix)) {
            continue;
        }
        struct value keys[RULES_KEYS_MAX];
        struct arena arena;
        struct cursor c = cursor_of(bytes_of(key.data + f->prefix.size, key.size - f->prefix.size));
        arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
        for (uint32_t k = 0; k < f->key_count; k++) {
            require(canon_read_key(&c, f->keys[k].type, &arena, &keys[k]));
        }
        buf_put_text(out, "balance(");
        put_place(program, f->name, f->keys, keys, f->key_count, out);
        buf_put_text(out, ") == ");
        measure_print(f->type->measure, quanta, out);
        arena_done(&arena);
        return true;
    }
    return false;
}
