/* Recursion follows the AST, whose depth the parser limits, and the schedules, each event once. */
#include "rules/tools/timer_chains.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/program.h"

/* ---- terms ---- */

static bool is_measured(const struct type *type)
{
    if (type->kind == TYPE_LIST && type->item != NULL) {
        return is_measured(type->item);
    }
    bool measured = type->kind == TYPE_AMOUNT || type->kind == TYPE_RATIO;
    for (uint32_t i = 0; type->kind == TYPE_RECORD && i < type->field_count; i++) {
        measured = measured || is_measured(type->fields[i].type);
    }
    return measured;
}

/* A term at the legal date that has a unit, or multiplies or divides an amount. A threshold in a
 * comparison is left out: a chain that follows one case, such as a bill, is meant to keep those. */
static const struct term *price_in(const struct node *n, bool scales_amount)
{
    if (n == NULL || node_is_comparison(n->kind)) {
        return NULL;
    }
    if (n->kind == NODE_TERM) {
        return n->a == NULL && (scales_amount || is_measured(n->type)) ? n->ref.term : NULL;
    }
    const bool scales =
        (n->kind == NODE_MULTIPLY || n->kind == NODE_DIVIDE) && is_measured(n->type);
    const struct node *const operands[] = {n->kind == NODE_CALL ? NULL : n->a, n->b, n->c};
    const struct term *term = NULL;
    for (size_t i = 0; term == NULL && i < sizeof operands / sizeof(struct node *); i++) {
        term = price_in(operands[i], scales);
    }
    for (uint32_t i = 0; term == NULL && i < n->count; i++) {
        term = price_in(n->items[i], false);
    }
    return term;
}

static const struct term *price_in_block(const struct block *block)
{
    const struct term *term = NULL;
    for (size_t i = 0; term == NULL && block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        term = price_in(s->value, false);
        for (uint32_t k = 0; term == NULL && k < s->arg_count; k++) {
            term = price_in(s->args[k], false);
        }
        term = term != NULL ? term : price_in_block(s->body);
        term = term != NULL ? term : price_in_block(s->other);
    }
    return term;
}

/* ---- chains ---- */

static bool inherits_date(const struct event *e)
{
    return e->signed_by == SIGNED_BY_CLOCK && e->dated == NULL;
}

/* Marks the timers to which the block passes its legal date, directly or through others. */
static void mark_heirs(const struct block *block, bool *heirs)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        if (s->kind == STMT_SCHEDULE && inherits_date(s->event) && !heirs[s->event->index]) {
            heirs[s->event->index] = true;
            mark_heirs(s->event->body, heirs);
        }
        mark_heirs(s->body, heirs);
        mark_heirs(s->other, heirs);
    }
}

/* Marks the timers to which `first` passes its legal date, if it is among them itself. */
static void mark_cycle(const struct rules_program *p, const struct event *first, bool *frozen)
{
    bool *heirs = mem_new(p->event_count, sizeof *heirs);
    mark_heirs(first->body, heirs);
    for (size_t i = 0; heirs[first->index] && i < p->event_count; i++) {
        frozen[i] = frozen[i] || heirs[i];
    }
    free(heirs);
}

void rules_stale_terms(const struct rules_program *program, void *to,
                       void (*on_term)(void *to, const struct rules_stale_term *stale))
{
    require(on_term != NULL);
    bool *frozen = mem_new(program->event_count + 1, sizeof *frozen);
    for (size_t i = 0; i < program->event_count; i++) {
        if (inherits_date(program->events[i])) {
            mark_cycle(program, program->events[i], frozen);
        }
    }
    for (size_t i = 0; i < program->event_count; i++) {
        const struct event *e = program->events[i];
        const struct term *term = frozen[i] ? price_in_block(e->body) : NULL;
        if (term != NULL) {
            on_term(to, &(struct rules_stale_term){e->name, term->name, e->token,
                                                   program->tokens[e->token].line});
        }
    }
    free(frozen);
}
