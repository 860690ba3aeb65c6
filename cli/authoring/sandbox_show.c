/* The state of a sandbox for people, or as JSON lines. */
#include "cli/authoring/sandbox.h"

#include <stdio.h>

#include "base/limits.h"
#include "base/require.h"
#include "base/scoped.h"
#include "rules/explain/explain_words.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/json.h"
#include "rules/tools/memory.h"

enum { LINE_BYTES_MAX = 64 << 20 };

/* As it is, or in words. */
static void put_value(const struct sandbox *s, struct bytes json, struct buf *out)
{
    const struct wording w = {s->language, s->program};
    struct arena arena;
    struct raw raw;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    if (s->json || json_parse(json, &arena, &raw) != NULL) {
        buf_put_bytes(out, json);
    } else {
        explain_put_value(&w, &raw, out);
    }
    arena_done(&arena);
}

static void print_line(const struct sandbox *s, struct buf *line)
{
    buf_put_text(line, s->json ? "}\n" : "\n");
    fwrite(line->data, 1, line->size, stdout);
    buf_done(line);
}

void sandbox_show_value(const struct sandbox *s, struct bytes json)
{
    struct buf line;
    buf_init(&line, LINE_BYTES_MAX);
    buf_put_text(&line, s->json ? "{\"value\":" : "");
    put_value(s, json, &line);
    print_line(s, &line);
}

const char *sandbox_words(const struct sandbox *s, struct bytes json, struct arena *a)
{
    struct buf text;
    buf_init_in(&text, a, LINE_BYTES_MAX);
    if (json.size > 0) {
        put_value(s, json, &text);
    }
    return text.size == 0 ? "" : arena_text(a, buf_bytes(&text));
}

/* A row or an account: name[keys] value. */
static void print_entry(const struct sandbox *s, bool row, struct bytes name, struct bytes key,
                        struct bytes value)
{
    SCOPED(buf) keys = buf_empty(LINE_BYTES_MAX);
    struct buf line;
    buf_init(&line, LINE_BYTES_MAX);
    require(!failed(rules_key_print(s->program, key, &keys)));
    if (s->json) {
        buf_printf(&line, "{\"%s\":\"%.*s\",\"key\":", row ? "table" : "account", BYTES_ARG(name));
    } else {
        buf_put_bytes(&line, name);
    }
    if (s->json || keys.size > 2) {
        put_value(s, buf_bytes(&keys), &line);
    }
    buf_put_text(&line, !s->json ? (row ? " " : ": ") : row ? ",\"row\":" : ",\"amount\":");
    put_value(s, value, &line);
    print_line(s, &line);
}

size_t sandbox_show_balances(const struct sandbox *s, struct bytes prefix)
{
    const struct memory *state = run_state(s->run);
    size_t count = 0;
    for (size_t i = 0; i < s->program->family_count; i++) {
        const struct family *f = s->program->families[i];
        const struct tree_node *n = tree_at_least(&state->accounts, f->prefix);
        for (; n != NULL && bytes_has_prefix(n->key, f->prefix); n = n->next) {
            if (!bytes_has_prefix(n->key, prefix)) {
                continue;
            }
            SCOPED(buf) amount = buf_empty(256);
            const struct value quanta = {.as.number = *(const int64_t *)n->value, .present = true};
            canon_put_value(&amount, s->program->env.registry, f->type, quanta);
            print_entry(s, false, f->name, n->key, buf_bytes(&amount));
            count++;
        }
    }
    return count;
}

struct listing {
    const struct sandbox *s;
    const struct table *table;
    struct bytes prefix;
    size_t count;
};

static bool print_row(void *to, struct bytes key, struct bytes row)
{
    struct listing *l = to;
    struct buf json;
    if (bytes_has_prefix(key, l->prefix)) {
        buf_init(&json, LINE_BYTES_MAX);
        require(!failed(rules_row_print(l->s->program, l->table->index, row, &json)));
        print_entry(l->s, true, l->table->name, key, buf_bytes(&json));
        buf_done(&json);
        l->count++;
    }
    return true;
}

size_t sandbox_show_rows(const struct sandbox *s, struct bytes prefix)
{
    const struct rules_store *store = &run_state(s->run)->store;
    struct listing l = {.s = s, .prefix = prefix};
    for (size_t i = 0; i < s->program->table_count; i++) {
        l.table = s->program->tables[i];
        store->scan(store->ctx, l.table->prefix, l.table->prefix, &l, print_row);
    }
    return l.count;
}

static void print_timer(const struct sandbox *s, const struct memory_timer *t)
{
    const struct event *e = program_event(s->program, t->event);
    const struct rules_registry *registry = s->program->env.registry;
    char time[SANDBOX_TIME_SIZE];
    struct arena arena;
    struct raw raw;
    struct buf args;
    struct buf line;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    buf_init_in(&args, &arena, LINE_BYTES_MAX);
    buf_init(&line, LINE_BYTES_MAX);
    struct value *values = arena_new(&arena, (size_t)e->arg_count + 1, sizeof *values);
    if (input_decode(t->args, &arena, &raw) &&
        input_validate(&raw, e->args, e->arg_count, registry, "", &arena, values) == NULL) {
        canon_put_fields(&args, registry, e->args, values, e->arg_count);
    } else {
        buf_put_text(&args, "null"); /* it will be rejected */
    }
    if (s->json) {
        (void)civil_time_print((struct civil_time){t->at.seconds, t->at.nanos}, time);
        buf_printf(&line, "{\"timer\":\"%.*s\",\"at\":\"%s\",\"args\":", BYTES_ARG(e->name), time);
    } else {
        sandbox_time(s, t->at, time);
        buf_printf(&line, "%s  %.*s ", time, BYTES_ARG(e->name));
    }
    put_value(s, buf_bytes(&args), &line);
    if (t->fired) {
        buf_printf(&line, "%s%llu%s", s->json ? ",\"refused\":" : " was refused; 'retry ",
                   (unsigned long long)t->refused, s->json ? "" : "' fires it again");
    }
    print_line(s, &line);
    arena_done(&arena);
}

size_t sandbox_show_timers(const struct sandbox *s)
{
    size_t count = 0;
    for (const struct tree_node *n = tree_first(&run_state(s->run)->timers); n != NULL;
         n = n->next) {
        const struct memory_timer *t = n->value;
        if (!t->fired || (t->refused != 0 && s->program->env.level >= 2)) {
            print_timer(s, t);
            count++;
        }
    }
    return count;
}

void sandbox_show_events(const struct sandbox *s)
{
    for (size_t i = 0; i < s->program->event_count; i++) {
        const struct rules_event_facts *e = &s->program->events[i]->facts;
        SCOPED(buf) text = buf_empty(LINE_BYTES_MAX);
        struct buf line;
        buf_init(&line, LINE_BYTES_MAX);
        buf_printf(&text, "%.*s by %s", BYTES_ARG(e->signature),
                   e->clock    ? "clock"
                   : e->anyone ? "anyone"
                               : "");
        for (size_t k = 0; k < e->signer_count; k++) {
            buf_printf(&text, "%s%.*s", k == 0 ? "" : ", ", BYTES_ARG(e->signers[k]));
        }
        if (s->json) {
            buf_put_text(&line, "{\"event\":");
            canon_put_string(&line, buf_bytes(&text));
        } else {
            explain_put_plain(buf_bytes(&text), &line);
        }
        print_line(s, &line);
    }
}
