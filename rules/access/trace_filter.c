#include "rules/access/trace_filter.h"

#include <string.h>

#include "base/limits.h"
#include "base/tree.h"
#include "rules/model/json.h"
#include "rules/model/program.h"

struct flow {
    struct rules_secrets *secrets;
    bool *slots;
    struct tree tallies; /* the hidden ones, by name */
    bool *lines;
    uint32_t line_count;
    size_t spread; /* tables, families and tallies that have become hidden */
};

static bool is_secret(struct flow *f, const struct node *n);

static bool any_secret(struct flow *f, struct node *const *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (is_secret(f, nodes[i])) {
            return true;
        }
    }
    return false;
}

static bool reads_secret(const struct flow *f, const struct node *n)
{
    switch (n->kind) {
    case NODE_SLOT:
    case NODE_HAS_SLOT:
        return f->slots[n->slot];
    case NODE_ROW:
    case NODE_SEEK:
    case NODE_SCAN:
    case NODE_PAGE:
    case NODE_IN_TABLE:
        return f->secrets->tables[n->ref.table->index];
    case NODE_TERM:
        return n->ref.term->changes != NULL && f->secrets->tables[n->ref.term->changes->index];
    case NODE_BALANCE:
        return f->secrets->families[n->ref.family->index];
    case NODE_TALLY:
        return tree_find(&f->tallies, n->ref.tally->name) != NULL;
    default:
        return false;
    }
}

static bool is_secret(struct flow *f, const struct node *n)
{
    if (n == NULL) {
        return false;
    }
    if (reads_secret(f, n) || is_secret(f, n->a) || any_secret(f, n->items, n->count)) {
        return true;
    }
    /* These bind slots, which may have been used before, to the operands just checked. */
    if (n->kind == NODE_MACRO) {
        f->slots[n->slot] = false;
    }
    for (uint32_t i = 0; n->kind == NODE_DEFINED && i < n->count; i++) {
        f->slots[n->order[i]] = false;
    }
    return is_secret(f, n->b) || is_secret(f, n->c);
}

static void hide_place(struct flow *f, const struct place *p)
{
    if (p->kind == PLACE_TALLY) {
        if (tree_find(&f->tallies, p->ref.tally->name) == NULL) {
            tree_add(&f->tallies, p->ref.tally->name, 1, true);
            f->spread++;
        }
    } else if (p->kind != PLACE_NONE) {
        bool *hidden = p->kind == PLACE_ACCOUNT ? &f->secrets->families[p->ref.family->index]
                                                : &f->secrets->tables[p->ref.table->index];
        f->spread += !*hidden;
        *hidden = true;
    }
}

static void bind_slots(struct flow *f, const struct stmt *s, bool hidden)
{
    if (s->kind == STMT_LET || s->kind == STMT_FOR || s->kind == STMT_APPORTION) {
        f->slots[s->slot] = hidden;
    }
    if (s->kind == STMT_APPORTION || s->kind == STMT_CLEAR) {
        f->slots[s->share_slot] = hidden;
    }
    if (s->kind == STMT_CLEAR) {
        f->slots[s->price_slot] = f->slots[s->sides[0].slot] = f->slots[s->sides[1].slot] = hidden;
    }
}

static bool uses_secret(struct flow *f, const struct stmt *s)
{
    bind_slots(f, s, false);
    for (size_t i = 0; i < sizeof s->sides / sizeof *s->sides; i++) {
        const struct side *side = &s->sides[i];
        if (is_secret(f, side->list) || is_secret(f, side->quantity) || is_secret(f, side->price)) {
            return true;
        }
    }
    return is_secret(f, s->value) || is_secret(f, s->list) || is_secret(f, s->weight) ||
           is_secret(f, s->when) || any_secret(f, s->args, s->arg_count) ||
           any_secret(f, s->from.keys, s->from.key_count) ||
           any_secret(f, s->to.keys, s->to.key_count);
}

static void follow_block(struct flow *f, const struct block *block, bool under_secret)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        const bool hidden = under_secret || uses_secret(f, s);
        size_t spread = 0;
        if (hidden) {
            f->lines[s->line] = true;
            hide_place(f, &s->from);
            hide_place(f, &s->to);
        }
        do { /* A loop's next iteration reads what this one writes. */
            spread = f->spread;
            bind_slots(f, s, hidden);
            follow_block(f, s->body, hidden);
            bind_slots(f, s, hidden);
            follow_block(f, s->other, hidden);
        } while (s->kind != STMT_IF && spread != f->spread);
    }
}

static struct flow flow_of(const struct rules_program *program, struct rules_secrets *secrets,
                           struct arena *a)
{
    return (struct flow){.secrets = secrets,
                         .tallies.arena = a,
                         .line_count = program->tokens[program->token_count - 1].line + 1};
}

static void follow_event(struct flow *f, const struct event *event, struct arena *a)
{
    f->slots = arena_new(a, event->slot_count + 1, sizeof *f->slots);
    f->lines = arena_new(a, f->line_count, sizeof *f->lines);
    for (uint32_t i = 0; i < event->arg_count; i++) {
        f->slots[i] = f->secrets->arguments[i];
    }
    if (event->signed_by == SIGNED_BY_ANYONE) {
        f->slots[event->who_slot] = f->secrets->signer;
    }
    f->lines[0] = is_secret(f, event->dated);
    follow_block(f, event->body, false);
}

/* An entry is [clause, line, kind, values...]. */
static void put_entry(const struct flow *f, struct bytes entry, struct arena *a, struct buf *out)
{
    const char *comma = out->overflow || out->data[out->size - 1] == '[' ? "" : ",";
    struct raw raw;
    if (json_parse(entry, a, &raw) != NULL || raw.kind != RAW_LIST || raw.as.list.count < 4) {
        return;
    }
    const struct raw *parts = raw.as.list.items;
    const int64_t line = parts[1].as.number;
    if (line >= 0 && line < f->line_count && !f->lines[line]) {
        buf_put_text(out, comma);
        buf_put_bytes(out, entry);
    } else if (bytes_equal(parts[2].as.text, bytes_text("require")) && !parts[3].as.truth) {
        buf_printf(out, "%s[\"%.*s\",%lld,\"require\",false]", comma, (int)parts[0].as.text.size,
                   (const char *)parts[0].as.text.data, (long long)line);
    }
}

bool rules_trace_filter(const struct rules_program *program, struct bytes event, struct bytes trace,
                        struct rules_secrets *secrets, struct buf *out)
{
    const struct event *declared = program_event(program, event);
    struct arena arena;
    struct arena scratch;
    struct flow f = flow_of(program, secrets, &arena);
    bool complete = true;
    arena_init(&arena, RULES_APPLY_ARENA_MAX);
    arena_init(&scratch, RULES_APPLY_ARENA_MAX);
    buf_put_u8(out, '[');
    if (declared != NULL && trace.size > 0) {
        struct bytes rest = bytes_of(trace.data + 1, trace.size - 1);
        follow_event(&f, declared, &arena);
        complete = memchr(f.lines, 1, f.line_count) == NULL;
        for (struct bytes entry = json_next_item(&rest); entry.size > 0;
             entry = json_next_item(&rest)) {
            put_entry(&f, entry, &scratch, out);
            arena_reset(&scratch);
        }
    }
    buf_put_u8(out, ']');
    arena_done(&scratch);
    arena_done(&arena);
    return complete;
}

bool rules_trace_hides_line(const struct rules_program *program, struct bytes event, uint32_t line,
                            struct rules_secrets *secrets)
{
    const struct event *declared = program_event(program, event);
    struct arena arena;
    struct flow f = flow_of(program, secrets, &arena);
    if (declared == NULL || line >= f.line_count) {
        return false;
    }
    arena_init(&arena, RULES_APPLY_ARENA_MAX);
    follow_event(&f, declared, &arena);
    const bool hidden = f.lines[line];
    arena_done(&arena);
    return hidden;
}
