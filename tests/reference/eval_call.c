/* Calls of built-in functions, and the macros over lists. */
#include "tests/reference/names.h"

#include "rules/eval/cost.h"
#include "rules/model/order.h"
#include "tests/reference/builtin.h"
#include "tests/reference/eval.h"

enum { CALL_ARGS_INLINE = 8 };

struct value eval_call(struct machine *m, const struct node *n)
{
    struct value few[CALL_ARGS_INLINE];
    struct value *args = few;
    if (n->count > CALL_ARGS_INLINE) {
        args = arena_new(m->arena, n->count, sizeof *args);
    }
    size_t sizes[BUILTIN_SIZES] = {0};
    for (uint32_t i = 0; i < n->count; i++) {
        const struct type *t = n->items[i]->type;
        args[i] = eval(m, n->items[i]);
        if (i < BUILTIN_SIZES && (t->kind == TYPE_LIST || type_is_text(t))) {
            sizes[i] = t->kind == TYPE_LIST ? args[i].as.list.count : args[i].as.text.size;
        }
    }
    machine_charge(m, n->ref.builtin->steps(n, sizes));
    struct value v = {.present = true};
    const enum rules_fault fault = reference_builtin(m->p, m->arena, n, args, &v);
    if (fault != RULES_FAULT_NONE) {
        machine_fault(m, fault);
    }
    return v;
}

/* ---- macros ---- */

static void add_to_sum(struct machine *m, const struct type *t, int128 v, int128 *sum)
{
    if (t->kind == TYPE_INT) {
        int64_t narrow = 0;
        machine_check(m, num_int_add((int64_t)*sum, (int64_t)v, &narrow));
        *sum = narrow;
    } else {
        machine_check(m, num_add(*sum, v, sum));
    }
}

/* all, exists: stop as soon as the value is decided. */
static struct value eval_quantifier(struct machine *m, const struct node *n, struct value list)
{
    bool wanted = n->ref.macro == MACRO_EXISTS;
    for (size_t i = 0; i < list.as.list.count; i++) {
        machine_charge(m, 1);
        m->frame[n->slot] = list.as.list.items[i];
        if (eval(m, n->b).as.truth == wanted) {
            return (struct value){.as.truth = wanted, .present = true};
        }
    }
    return (struct value){.as.truth = !wanted, .present = true};
}

struct sorting {
    const struct type *type;
    const struct value *keys;
};

/* Equal keys stay as they stood. */
static bool sorts_before(const void *ctx, uint32_t a, uint32_t b)
{
    const struct sorting *s = ctx;
    int order = value_compare(s->type, s->keys[a], s->keys[b]);
    return order < 0 || (order == 0 && a < b);
}

static struct value eval_sort(struct machine *m, const struct node *n, struct value list)
{
    size_t count = list.as.list.count;
    struct value *keys = arena_new(m->arena, count + 1, sizeof *keys);
    struct value *items = arena_new(m->arena, count + 1, sizeof *items);
    for (size_t i = 0; i < count; i++) {
        machine_charge(m, 1);
        m->frame[n->slot] = list.as.list.items[i];
        keys[i] = eval(m, n->c);
    }
    machine_charge(m, cost_sort(n->c->type, count));
    const struct sorting by = {n->c->type, keys};
    struct order order = {arena_new(m->arena, count + 1, sizeof(uint32_t)), count, &by,
                          sorts_before};
    order_build(&order);
    for (size_t i = 0; i < count; i++) {
        items[i] = list.as.list.items[order_pop(&order)];
    }
    return (struct value){.as.list = {items, count}, .present = true};
}

struct value eval_macro(struct machine *m, const struct node *n)
{
    struct value list = eval(m, n->a);
    if (n->ref.macro == MACRO_SORT) {
        return eval_sort(m, n, list);
    }
    if (n->ref.macro == MACRO_ALL || n->ref.macro == MACRO_EXISTS) {
        return eval_quantifier(m, n, list);
    }
    bool makes_list = n->ref.macro == MACRO_MAP || n->ref.macro == MACRO_FILTER;
    struct value *items = NULL;
    size_t count = 0;
    int128 sum = 0;
    if (makes_list) {
        items = arena_new(m->arena, list.as.list.count + 1, sizeof *items);
    }
    for (size_t i = 0; i < list.as.list.count; i++) {
        machine_charge(m, 1);
        m->frame[n->slot] = list.as.list.items[i];
        if (n->b != NULL && !eval(m, n->b).as.truth) {
            continue;
        }
        if (n->ref.macro == MACRO_SUM) {
            add_to_sum(m, n->type, eval(m, n->c).as.number, &sum);
        } else if (n->ref.macro == MACRO_MAP) {
            items[count] = eval(m, n->c);
        } else if (makes_list) {
            items[count] = list.as.list.items[i];
        }
        count++;
    }
    struct value v = {.present = true};
    if (makes_list) {
        v.as.list.items = items;
        v.as.list.count = count;
    } else if (n->ref.macro == MACRO_SUM) {
        v.as.number = sum;
    } else {
        v.as.truth = count == 1; /* exists_one */
    }
    return v;
}
