/* `rules run` with a way back, for contracts_kinds.py: what would an event do at this point?
 *
 *   contracts_probe CONTRACT
 *
 * It prints one line with the declarations of the text and its tests as lines of `rules run`. Then
 * it reads lines:
 *   (      go on with a copy of the state
 *   [      go on with the empty state
 *   )      go back to the state before the last ( or [
 *   other  a line of `rules run`; its results are printed, then an empty line */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/tools/memory.h"
#include "tests/vectors/test_files.h"

enum { DEPTH_MAX = 8, OUT_BYTES_MAX = 256 << 20 };

/* ---- the text ---- */

static void put_fields(struct buf *out, const struct rules_program *p, const struct field *fields,
                       uint32_t count)
{
    buf_put_text(out, "{");
    for (uint32_t i = 0; i < count; i++) {
        struct buf type;
        buf_init(&type, CONTRACT_BYTES_MAX);
        type_print(fields[i].type, p->env.registry, &type);
        buf_printf(out, "%s\"%.*s\":", i > 0 ? "," : "", BYTES_ARG(fields[i].name));
        canon_put_string(out, buf_bytes(&type));
        buf_done(&type);
    }
    buf_put_text(out, "}");
}

static void put_head(struct buf *out, const struct rules_program *p, size_t index,
                     struct bytes name, uint32_t token)
{
    buf_printf(out, "%s\"%.*s\":{\"line\":%u,", index > 0 ? "," : "", BYTES_ARG(name),
               p->tokens[token].line);
}

static void put_declarations(struct buf *out, const struct rules_program *p)
{
    static const char *const SIGNED[] = {"parties", "anyone", "clock"};
    buf_put_text(out, "\"events\":{");
    for (size_t i = 0; i < p->event_count; i++) {
        const struct event *e = p->events[i];
        put_head(out, p, i, e->name, e->token);
        buf_printf(out, "\"signed\":\"%s\",\"args\":", SIGNED[e->signed_by]);
        put_fields(out, p, e->args, e->arg_count);
        buf_put_text(out, "}");
    }
    buf_put_text(out, "},\"tables\":{");
    for (size_t i = 0; i < p->table_count; i++) {
        const struct table *t = p->tables[i];
        put_head(out, p, i, t->name, t->token);
        buf_printf(out, "\"max\":%u,\"keys\":", t->max);
        put_fields(out, p, t->row->fields, t->key_count);
        buf_put_text(out, "}");
    }
    buf_put_text(out, "},\"families\":{");
    for (size_t i = 0; i < p->family_count; i++) {
        const struct family *f = p->families[i];
        put_head(out, p, i, f->name, f->token);
        buf_printf(out, "\"unlimited\":%d,\"overdraft\":\"", f->unlimited);
        rules_amount_print(f->facts.measure, f->overdraft, out);
        buf_put_text(out, "\",\"keys\":");
        put_fields(out, p, f->keys, f->key_count);
        buf_put_text(out, "}");
    }
    buf_put_text(out, "}");
}

/* ---- its tests ---- */

static void put_given(struct buf *out, struct machine *m, const struct step *s)
{
    const struct rules_registry *registry = m->p->env.registry;
    const struct place *place = &s->place;
    struct value keys[RULES_KEYS_MAX];
    for (uint32_t i = 0; i < place->key_count; i++) {
        keys[i] = eval(m, place->keys[i]);
    }
    struct value value = eval(m, s->value);
    buf_printf(out, "{\"given\":\"%.*s\",\"key\":", BYTES_ARG(place->name));
    if (place->kind == PLACE_ROW) {
        const struct type *row = place->ref.table->row;
        canon_put_keys(out, registry, row->fields, keys, place->key_count);
        buf_put_text(out, ",\"row\":");
        canon_put_fields(out, registry, row->fields + row->key_count, value.as.fields,
                         row->field_count - row->key_count);
    } else {
        canon_put_keys(out, registry, place->ref.family->keys, keys, place->key_count);
        buf_put_text(out, ",\"amount\":");
        canon_put_value(out, registry, place->ref.family->type, value);
    }
    buf_put_text(out, "},");
}

static void put_when(struct buf *out, struct machine *m, const struct step *s)
{
    const struct event *e = s->event;
    struct value *args = arena_new(m->arena, (size_t)e->arg_count + 1, sizeof *args);
    for (uint32_t i = 0; i < s->arg_count; i++) {
        args[s->arg_order[i]] = eval(m, s->args[i]);
    }
    if (s->value != NULL) {
        m->now = eval(m, s->value).as.time;
    }
    buf_printf(out, "{\"event\":\"%.*s\",\"by\":[", BYTES_ARG(e->name));
    for (uint32_t i = 0; i < s->by_count; i++) {
        buf_put_text(out, i > 0 ? "," : "");
        canon_put_string(out, s->by[i]);
    }
    buf_put_text(out, "],\"now\":");
    canon_put_time(out, m->now);
    buf_put_text(out, ",\"args\":");
    canon_put_fields(out, m->p->env.registry, e->args, args, e->arg_count);
    buf_put_text(out, "},");
}

/* The steps of a test, ended by a tick. A step that reads the state cannot be told beforehand. */
static void put_test(struct buf *out, const struct rules_program *p, const struct test *test)
{
    struct memory empty;
    struct arena arena;
    memory_init(&empty);
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    struct machine *m = arena_new(&arena, 1, sizeof *m);
    machine_init(m, p, &empty.store, &arena);
    m->in_test = true;
    m->now = (struct civil_time){(int64_t)test->first * 86400 + 43200, 0};
    m->frame = arena_new(&arena, (size_t)test->slot_count + 1, sizeof *m->frame);
    if (setjmp(m->stop) != 0) {
        die("test \"%.*s\": a given, when or wait reads the state", BYTES_ARG(test->name));
    }
    for (size_t i = 0; i < test->count; i++) {
        const struct step *s = test->steps[i];
        if (s->kind == STEP_GIVEN) {
            put_given(out, m, s);
        } else if (s->kind == STEP_WHEN) {
            put_when(out, m, s);
        } else if (s->kind == STEP_WAIT) {
            m->now = eval(m, s->value).as.time;
            buf_put_text(out, "{\"tick\":");
            canon_put_time(out, m->now);
            buf_put_text(out, "},");
        }
    }
    buf_put_text(out, "{\"tick\":");
    canon_put_time(out, m->now);
    buf_put_text(out, "}");
    arena_done(&arena);
    memory_done(&empty);
}

/* Adds the tests, and lowers *earliest to the first day of each. */
static void put_tests(struct buf *out, const struct rules_program *p, int32_t *earliest)
{
    for (size_t i = 0; i < p->test_count; i++) {
        buf_put_text(out, out->data[out->size - 1] == ']' ? ",[" : "[");
        put_test(out, p, p->tests[i]);
        buf_put_text(out, "]");
        *earliest = p->tests[i]->first < *earliest ? p->tests[i]->first : *earliest;
    }
}

/* Returns the first day of the contract or of any test. */
static int32_t put_text(struct buf *out, const struct rules_program *p, const char *path)
{
    struct compiled_tests tests = test_files_compile(path, p);
    int32_t earliest = p->facts.effective;
    buf_put_text(out, "{");
    put_declarations(out, p);
    buf_put_text(out, ",\"tests\":[");
    put_tests(out, p, &earliest);
    for (size_t i = 0; i < tests.count; i++) {
        put_tests(out, tests.files[i], &earliest);
    }
    buf_put_text(out, "]}\n");
    test_files_free(&tests);
    return earliest;
}

/* ---- states ---- */

/* Timers keep their order, before any later one of the same time; they point into `from`. */
static void copy_state(const struct memory *from, struct memory *to)
{
    enum { TIME_SIZE = 12 };
    struct buf key;
    buf_init(&key, 64);
    for (const struct tree_node *n = tree_first(&from->rows); n != NULL; n = n->next) {
        struct bytes row;
        if (from->store.get(from->store.ctx, n->key, &row)) {
            memory_put(to, n->key, row);
        }
    }
    for (const struct tree_node *n = tree_first(&from->accounts); n != NULL; n = n->next) {
        require(memory_add(to, n->key, *(const int64_t *)n->value));
    }
    for (const struct tree_node *n = tree_first(&from->timers); n != NULL; n = n->next) {
        const struct memory_timer *timer = n->value;
        if (!timer->fired) {
            buf_clear(&key);
            buf_put_bytes(&key, bytes_of(n->key.data, TIME_SIZE));
            buf_put_u64(&key, 0);
            buf_put_u32(&key, (uint32_t)to->waiting++);
            memcpy(tree_add(&to->timers, buf_bytes(&key), sizeof *timer, true)->value, timer,
                   sizeof *timer);
        }
    }
    buf_done(&key);
}

static void say(struct buf *out)
{
    require(!out->overflow);
    require(fwrite(out->data, 1, out->size, stdout) == out->size);
    require(fflush(stdout) == 0);
    buf_clear(out);
}

static void serve(const struct rules_program *p, struct buf *out)
{
    struct rules_run *runs[DEPTH_MAX];
    size_t depth = 0;
    char *line = NULL;
    size_t room = 0;
    for (ssize_t size; (size = getline(&line, &room, stdin)) > 0;) {
        struct errtext why;
        if (line[0] == '(' || line[0] == '[') {
            require(depth < DEPTH_MAX && (depth > 0 || line[0] == '['));
            runs[depth] = rules_run_new(p);
            if (line[0] == '(') {
                copy_state(run_state(runs[depth - 1]), run_state(runs[depth]));
            }
            depth++;
            continue;
        }
        require(depth > 0);
        if (line[0] == ')') {
            rules_run_free(runs[--depth]);
            continue;
        }
        if (failed(rules_run_line(runs[depth - 1], bytes_of(line, (size_t)size - 1), out, &why))) {
            die("%s: %s", why.text, line);
        }
        buf_put_text(out, "\n");
        say(out);
    }
    while (depth > 0) {
        rules_run_free(runs[--depth]);
    }
    free(line);
}

int main(int argc, char **argv)
{
    FILE *f = argc == 2 ? fopen(argv[1], "rb") : NULL;
    if (f == NULL) {
        (void)fprintf(stderr, "usage: contracts_probe CONTRACT\n");
        return 2;
    }
    char *text = mem_new(CONTRACT_BYTES_MAX, 1);
    size_t size = fread(text, 1, CONTRACT_BYTES_MAX, f);
    require(fclose(f) == 0);
    struct rules_registry *registry = rules_registry_default();
    struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *p = NULL;
    struct rules_diag diag;
    if (failed(rules_compile(&env, bytes_of(text, size), &p, &diag))) {
        die("%s:%u: %s", argv[1], diag.line, diag.message);
    }
    struct buf out;
    buf_init(&out, OUT_BYTES_MAX);
    p->facts.effective = put_text(&out, p, argv[1]);
    say(&out);
    serve(p, &out);
    buf_done(&out);
    rules_program_free(p);
    rules_registry_free(registry);
    free(text);
    return 0;
}
