/* Recursion follows the AST, whose depth the parser limits. */
#include "rules/tools/quotients.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/builtin.h"
#include "rules/model/program.h"

struct search {
    const struct node **quotients; /* by slot: the division that its value comes from, or NULL */
    void *to;
    void (*on_quotient)(void *to, uint32_t token);
};

static bool is_arithmetic(enum node_kind kind)
{
    return kind == NODE_ADD || kind == NODE_SUBTRACT || kind == NODE_MULTIPLY ||
           kind == NODE_DIVIDE || kind == NODE_NEGATE;
}

/* The places in which the compiler refuses a quotient that is written out. */
static bool makes_amount(const struct node *n)
{
    return n->kind == NODE_ROUND || n->kind == NODE_CONVERT ||
           (is_arithmetic(n->kind) && n->type->kind != TYPE_INT);
}

static bool picks_argument(const struct node *call)
{
    const char *name = builtin_name(call->ref.builtin);
    return strcmp(name, "min") == 0 || strcmp(name, "max") == 0;
}

/* Reports what is below `n`. Returns the division that its own value comes from, or NULL. */
static const struct node *visit(const struct search *s, const struct node *n)
{
    if (n == NULL) {
        return NULL;
    }
    const struct node *item = NULL;
    for (uint32_t i = 0; i < n->count; i++) {
        const struct node *quotient = visit(s, n->items[i]);
        item = item != NULL ? item : quotient;
        if (n->kind == NODE_DEFINED) {
            s->quotients[n->order[i]] = quotient;
        }
    }
    const struct node *a = n->kind == NODE_CALL ? NULL : visit(s, n->a);
    const struct node *b = visit(s, n->b);
    const struct node *c = visit(s, n->c);
    const struct node *operand = a != NULL ? a : b;
    if (makes_amount(n)) {
        if (operand != NULL) {
            s->on_quotient(s->to, operand->token);
        }
        return NULL;
    }
    switch (n->kind) {
    case NODE_DIVIDE:
        return n;
    case NODE_SLOT:
        return s->quotients[n->slot];
    case NODE_DEFINED:
        return b;
    case NODE_CALL:
        return picks_argument(n) ? item : NULL;
    case NODE_MACRO:
        return n->ref.macro == MACRO_SUM ? c : NULL;
    case NODE_COND:
        return b != NULL ? b : c;
    default:
        return is_arithmetic(n->kind) ? operand : NULL;
    }
}

static void visit_block(const struct search *s, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *stmt = block->at[i];
        const struct node *quotient = visit(s, stmt->value);
        if (stmt->kind == STMT_LET) {
            s->quotients[stmt->slot] = quotient;
        }
        (void)visit(s, stmt->list);
        (void)visit(s, stmt->weight);
        for (uint32_t k = 0; k < stmt->arg_count; k++) {
            (void)visit(s, stmt->args[k]);
        }
        visit_block(s, stmt->body);
        visit_block(s, stmt->other);
    }
}

void rules_truncated_quotients(const struct rules_program *program, size_t index, void *to,
                               void (*on_quotient)(void *to, uint32_t token))
{
    require(index < program->event_count);
    const struct event *e = program->events[index];
    const struct search s = {mem_new((size_t)e->slot_count + 1, sizeof(struct node *)), to,
                             on_quotient};
    visit_block(&s, e->body);
    free((void *)s.quotients);
}
