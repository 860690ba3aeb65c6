/* Recursion follows blocks and expressions, whose depth the compiler limits. */
#include "rules/tools/table_end.h"

#include "base/arena.h"
#include "base/require.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/syntax/tokenize.h"
#include "rules/tools/retention.h"

/* ---- the floor of an event ---- */

/* The literal in the first call of the definition `floor_of`; empty if there is none. */
static struct bytes kind_in_expression(const struct node *n)
{
    if (n == NULL) {
        return (struct bytes){0};
    }
    if (n->kind == NODE_DEFINED && bytes_equal(n->ref.definition->name, bytes_text("floor_of")) &&
        n->count == 1 && n->items[0]->kind == NODE_LITERAL &&
        n->items[0]->type->kind == TYPE_STRING) {
        return n->items[0]->constant.as.text;
    }
    const struct node *const operands[] = {n->a, n->b, n->c};
    struct bytes kind = {0};
    for (size_t i = 0; kind.size == 0 && i < sizeof operands / sizeof(struct node *); i++) {
        kind = kind_in_expression(operands[i]);
    }
    for (size_t i = 0; kind.size == 0 && n->items != NULL && i < n->count; i++) {
        kind = kind_in_expression(n->items[i]);
    }
    return kind;
}

static struct bytes kind_of_event(const struct rules_program *p, const struct event *e)
{
    const struct rules_retention_kinds kinds = rules_retention_kinds(p);
    struct bytes kind = kinds.count == 1 ? kinds.words[0] : (struct bytes){0};
    for (size_t i = 0; kind.size == 0 && kinds.count > 1 && i < e->body->count; i++) {
        const struct stmt *s = e->body->at[i];
        if (s->kind == STMT_LET || s->kind == STMT_REQUIRE) {
            kind = kind_in_expression(s->value);
        }
    }
    return kind;
}

/* ---- reasons ---- */

/* `comment` is `TABLE, TABLE "reason"`. Empty unless it names the table. */
static struct bytes reason_in(struct bytes comment, struct bytes table, struct arena *a)
{
    struct tokenized words;
    struct rules_diag diag;
    bool is_named = false;
    if (memmem(comment.data, comment.size, table.data, table.size) == NULL ||
        failed(tokenize(comment, a, &words, &diag))) {
        return (struct bytes){0};
    }
    const struct token *t = words.at;
    for (; t->kind == TOKEN_NAME || token_is(t, ","); t++) {
        is_named = is_named || bytes_equal(t->text, table);
    }
    return is_named && t->kind == TOKEN_STRING ? t->text : (struct bytes){0};
}

static struct bytes find_reason(struct bytes text, const char *opening, struct bytes table,
                                struct arena *a)
{
    const uint8_t *end = text.data + text.size;
    struct bytes reason = {0};
    for (const uint8_t *at = text.data; reason.size == 0;) {
        at = memmem(at, (size_t)(end - at), opening, strlen(opening));
        if (at == NULL) {
            break;
        }
        at += strlen(opening);
        const uint8_t *line_end = memchr(at, '\n', (size_t)(end - at));
        reason =
            reason_in(bytes_of(at, (size_t)((line_end == NULL ? end : line_end) - at)), table, a);
    }
    return reason;
}

/* ---- removers ---- */

static struct bytes title_of(const struct rules_program *p, const struct stmt *clause)
{
    const struct token *t = &p->tokens[clause->token];
    while (t->kind != TOKEN_STRING) {
        require(t->kind != TOKEN_END);
        t++;
    }
    return t->text;
}

/* Finds the first `remove` for the table. `clause` is the one in force at the block, or NULL. */
static bool find_removal(const struct rules_program *p, const struct block *block,
                         const struct stmt *clause, const struct table *table,
                         struct rules_remover *ret)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        clause = s->kind == STMT_CLAUSE ? s : clause;
        if (s->kind == STMT_REMOVE && s->to.ref.table == table) {
            *ret = (struct rules_remover){.clause = s->clause,
                                          .title = clause == NULL ? bytes_text("")
                                                                  : title_of(p, clause)};
            return true;
        }
        if (find_removal(p, s->body, clause, table, ret) ||
            find_removal(p, s->other, clause, table, ret)) {
            return true;
        }
    }
    return false;
}

static bool has_name(struct bytes name, const char *prefix, struct bytes rest)
{
    const size_t size = strlen(prefix);
    return bytes_has_prefix(name, bytes_text(prefix)) &&
           bytes_equal(bytes_of(name.data + size, name.size - size), rest);
}

static enum rules_table_fate fate_by(const struct event *e, const struct table *table)
{
    const size_t size = strlen("swept_");
    if (bytes_has_prefix(e->name, bytes_text("forget_"))) {
        return RULES_TABLE_EXPIRES;
    }
    return bytes_has_prefix(table->name, bytes_text("swept_")) &&
                   has_name(e->name, "sweep_",
                            bytes_of(table->name.data + size, table->name.size - size))
               ? RULES_TABLE_CURSOR
               : RULES_TABLE_REMOVED;
}

static struct rules_table_end find_removers(const struct rules_program *p,
                                            const struct table *table, struct arena *a)
{
    struct rules_remover *list = arena_new(a, p->event_count + 1, sizeof *list);
    struct rules_table_end end = {.fate = RULES_TABLE_STAYS, .removers = list};
    const bool has_floor = rules_retention_kinds(p).count > 0;
    for (size_t i = 0; i < p->event_count; i++) {
        const struct event *e = p->events[i];
        const enum rules_table_fate fate = has_floor ? fate_by(e, table) : RULES_TABLE_REMOVED;
        struct rules_remover found;
        if (fate > end.fate || !find_removal(p, e->body, NULL, table, &found)) {
            continue;
        }
        end.remover_count = fate < end.fate ? 0 : end.remover_count;
        end.fate = fate;
        found.event = e->name;
        if (fate == RULES_TABLE_EXPIRES) {
            const size_t size = strlen("forget_");
            found.kind = kind_of_event(p, e);
            found.start = find_reason(p->facts.text, "// Period starts: ",
                                      bytes_of(e->name.data + size, e->name.size - size), a);
        }
        const size_t at = has_name(e->name, "forget_", table->name) ? 0 : end.remover_count;
        memmove(list + at + 1, list + at, (end.remover_count++ - at) * sizeof *list);
        list[at] = found;
    }
    return end;
}

struct rules_table_end rules_table_end(const struct rules_program *program, size_t table,
                                       struct arena *a)
{
    require(table < program->table_count);
    const struct table *t = program->tables[table];
    require(!t->uses);
    struct rules_table_end end = find_removers(program, t, a);
    if (end.fate != RULES_TABLE_EXPIRES) {
        end.forever = find_reason(program->facts.text, "// Kept forever: ", t->name, a);
    }
    if (end.fate != RULES_TABLE_STAYS) {
        end.until = find_reason(program->facts.text, "// Kept until: ", t->name, a);
    }
    return end;
}
