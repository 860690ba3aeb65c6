#include "rules/plain.h"

#include <stdio.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/builtin.h"

/* Which texts are too large to be compiled depends on these, and is recorded. */
static_assert(sizeof(struct node) == 256, "a node takes as much of the arena in every release");
static_assert((sizeof(struct stmt) + 15) / 16 == 28, "and so does a statement");

static bool is_plain(const struct node *n)
{
    const bool one_scale = n->factor_a <= 1 && n->factor_b <= 1;
    if (node_is_comparison(n->kind)) {
        const enum type_kind kind = n->a->type->kind;
        return kind == TYPE_DATE || (one_scale && (kind == TYPE_INT || kind == TYPE_AMOUNT));
    }
    if (n->kind == NODE_ADD || n->kind == NODE_SUBTRACT) {
        return one_scale && n->type->kind == TYPE_AMOUNT;
    }
    if (n->kind == NODE_CONVERT) {
        return one_scale && n->index != 0;
    }
    if (n->kind == NODE_CALL) {
        return builtin_is_free(n);
    }
    return n->kind == NODE_FIELD && n->a->kind == NODE_SLOT;
}

static void mark(struct node *n);

static void mark_all(struct node *const *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        mark(nodes[i]);
    }
}

/* Recursion follows the tree, whose depth the parser limits. */
static void mark(struct node *n)
{
    if (n == NULL) {
        return;
    }
    mark(n->a);
    mark(n->b);
    mark(n->c);
    mark_all(n->items, n->count);
    n->plain = is_plain(n);
    if (n->plain && n->kind == NODE_FIELD) {
        n->slot = n->a->slot;
    }
}

/* A clause has digits and points alone, so it needs no escapes. */
static void write_label(struct stmt *s)
{
    static_assert(RULES_CLAUSE_MAX == 8 && CONTRACT_BYTES_MAX < 1000000, "clause and line fit");
    char text[sizeof s->label.text + 1];
    const int size = snprintf(text, sizeof text, "\"%.*s\",%u,\"", (int)s->clause.size,
                              (const char *)s->clause.data, s->line);
    require(size > 0 && (size_t)size < sizeof text);
    memcpy(s->label.text, text, (size_t)size);
    s->label.size = (uint8_t)size;
}

/* Recursion follows the blocks, whose nesting the parser limits. */
static void mark_block(const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        struct stmt *s = block->at[i];
        write_label(s);
        mark(s->value);
        mark(s->list);
        mark(s->weight);
        mark_all(s->from.keys, s->from.key_count);
        mark_all(s->to.keys, s->to.key_count);
        mark_block(s->body);
        mark_block(s->other);
    }
}

void plain_mark(const struct event *e)
{
    mark(e->dated);
    mark_block(e->body);
}
