#include "rules/eval/specialize.h"

#include <stdio.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/builtin.h"

static_assert((int)WALK_UNMARKED == (int)NODE_NAME, "no checked node is of this kind");
static_assert(WALK_GE - WALK_EQ == NODE_GE - NODE_EQ, "comparisons stand in one order");

static unsigned walk_of_comparison(const struct node *n, bool one_scale)
{
    const enum type_kind kind = n->a->type->kind;
    if (kind == TYPE_DATE || (one_scale && (kind == TYPE_INT || kind == TYPE_AMOUNT))) {
        return WALK_EQ + (n->kind - NODE_EQ);
    }
    const bool sameness = n->kind == NODE_EQ || n->kind == NODE_NE;
    if (sameness && kind == TYPE_STRING) {
        return WALK_SAME_TEXT;
    }
    return n->kind;
}

static unsigned walk_of(const struct node *n)
{
    const bool one_scale = n->factor_a <= 1 && n->factor_b <= 1;
    if (node_is_comparison(n->kind)) {
        return walk_of_comparison(n, one_scale);
    }
    if (n->kind == NODE_ADD || n->kind == NODE_SUBTRACT) {
        const bool plain = n->type->kind == TYPE_INT || (one_scale && n->type->kind == TYPE_AMOUNT);
        return !plain ? n->kind : n->kind == NODE_ADD ? WALK_ADD : WALK_SUBTRACT;
    }
    if (n->kind == NODE_MULTIPLY && (n->type->kind == TYPE_INT || n->type->kind == TYPE_AMOUNT)) {
        return WALK_MULTIPLY;
    }
    if (n->kind == NODE_CONVERT && one_scale && n->index != 0) {
        return WALK_NARROW;
    }
    if (n->kind == NODE_CALL) {
        return builtin_walk(n);
    }
    if (n->kind == NODE_FIELD && n->a->kind == NODE_SLOT) {
        return WALK_FIELD;
    }
    return n->kind;
}

/* What is rounded is mostly a product, whose unit is spelt out in the trace. */
static void write_exact_unit(const struct rules_registry *r, struct node *n)
{
    const struct type *exact = n->a->type;
    if (exact->kind != TYPE_AMOUNT || exact->measure != NULL) {
        return;
    }
    struct buf text;
    buf_init(&text, sizeof n->exact_unit.text);
    unit_print_suffix(r, &exact->unit, &text);
    buf_put_u8(&text, '"');
    if (!text.overflow) {
        memcpy(n->exact_unit.text, text.data, text.size);
        n->exact_unit.size = (uint8_t)text.size;
    }
    buf_done(&text);
}

static void mark(const struct rules_registry *r, struct node *n);

static void mark_all(const struct rules_registry *r, struct node *const *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        mark(r, nodes[i]);
    }
}

/* Recursion follows the tree, whose depth the parser limits. */
static void mark(const struct rules_registry *r, struct node *n)
{
    if (n == NULL) {
        return;
    }
    mark(r, n->a);
    mark(r, n->b);
    mark(r, n->c);
    mark_all(r, n->items, n->count);
    n->walk = (uint8_t)walk_of(n);
    if (n->walk == WALK_FIELD) {
        n->slot = n->a->slot;
    } else if (n->kind == NODE_ROUND) {
        write_exact_unit(r, n);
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
static void mark_block(const struct rules_registry *r, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        struct stmt *s = block->at[i];
        write_label(s);
        mark(r, s->value);
        mark(r, s->list);
        mark(r, s->weight);
        mark_all(r, s->from.keys, s->from.key_count);
        mark_all(r, s->to.keys, s->to.key_count);
        mark_block(r, s->body);
        mark_block(r, s->other);
    }
}

void specialize_event(const struct rules_registry *r, const struct event *e)
{
    mark(r, e->dated);
    mark_block(r, e->body);
}
