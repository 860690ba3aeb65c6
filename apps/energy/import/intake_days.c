#include "apps/energy/import/intake_days.h"

#include <string.h>

#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/builtin.h"

/* What a value depends on, besides the state. */
enum { ON_DAY = 1, ON_METER = 2, ON_OTHER = 4 };

struct slot {
    const struct node *let; /* its value, if that depends on the day at most */
    uint8_t depends;
    bool item; /* holds a reading of the inlet */
    bool needed;
};

struct condition {
    const struct node *node;
    const struct condition *next;
};

struct intake_days {
    const struct rules_program *p;
    const struct event *e;
    struct arena *a;
    struct slot *slots;
    uint32_t start;            /* slot */
    uint32_t inlet;            /* slot of the list, or of the event's own meter */
    const struct type *record; /* of the list; NULL: there is none */
    uint32_t meter;            /* field of the record */
    const struct condition *conditions;
};

/* ---- finding ---- */

static bool is_slot(const struct node *n, uint32_t slot)
{
    return n->kind == NODE_SLOT && n->slot == slot;
}

/* Recursion follows the tree, whose depth the compiler limits. */
static unsigned depends(struct intake_days *d, const struct node *n)
{
    if (n == NULL) {
        return 0;
    }
    if (n->kind == NODE_SLOT || n->kind == NODE_HAS_SLOT) {
        return d->slots[n->slot].depends;
    }
    if (n->kind == NODE_NOW || n->kind == NODE_TALLY) {
        return ON_OTHER;
    }
    if (n->kind == NODE_FIELD && n->a->kind == NODE_SLOT && d->slots[n->a->slot].item) {
        return n->index == d->meter ? ON_METER : ON_OTHER;
    }
    if (n->kind == NODE_CALL && strcmp(n->ref.builtin->name, "day") == 0 &&
        is_slot(n->items[0], d->start)) {
        return ON_DAY;
    }
    unsigned all = 0;
    for (uint32_t i = 0; i < n->count; i++) {
        if (n->kind != NODE_DEFINED) {
            all |= depends(d, n->items[i]);
        } else if (!is_slot(n->items[i], n->order[i])) {
            d->slots[n->order[i]].depends = (uint8_t)depends(d, n->items[i]);
            all |= d->slots[n->order[i]].depends;
        }
    }
    if (n->kind == NODE_MACRO) {
        d->slots[n->slot].depends = 0;
    }
    return all | depends(d, n->a) | depends(d, n->b) | depends(d, n->c);
}

/* Marks the `let`s that a value is made of. */
static void need(struct intake_days *d, const struct node *n)
{
    if (n == NULL) {
        return;
    }
    if (n->kind == NODE_SLOT) {
        d->slots[n->slot].needed = true;
    }
    for (uint32_t i = 0; i < n->count; i++) {
        need(d, n->items[i]);
    }
    need(d, n->a);
    need(d, n->b);
    need(d, n->c);
}

static void take_condition(struct intake_days *d, const struct node *n)
{
    if (n->kind == NODE_AND) {
        take_condition(d, n->a);
        take_condition(d, n->b);
    } else if (n->kind == NODE_MACRO && n->ref.macro == MACRO_ALL && is_slot(n->a, d->inlet)) {
        d->slots[n->slot].item = true;
        take_condition(d, n->b);
    } else if (depends(d, n) == (ON_DAY | ON_METER)) {
        struct condition *c = arena_new(d->a, 1, sizeof *c);
        *c = (struct condition){n, d->conditions};
        d->conditions = c;
        need(d, n);
    }
}

/* What stands under an `if` need not hold. */
static void walk(struct intake_days *d, const struct block *block)
{
    for (size_t i = 0; i < block->count; i++) {
        const struct stmt *at = block->at[i];
        if (at->kind == STMT_LET) {
            unsigned on = depends(d, at->value);
            if ((on | ON_DAY) == ON_DAY) {
                d->slots[at->slot] = (struct slot){.let = at->value, .depends = (uint8_t)on};
            }
        } else if (at->kind == STMT_REQUIRE) {
            take_condition(d, at->value);
        } else if (at->kind == STMT_FOR && is_slot(at->value, d->inlet)) {
            d->slots[at->slot].item = true;
            walk(d, at->body);
        }
    }
}

static uint32_t field_named(const struct field *fields, uint32_t count, struct bytes name)
{
    uint32_t i = 0;
    while (i < count && !bytes_equal(fields[i].name, name)) {
        i++;
    }
    require(i < count);
    return i;
}

struct intake_days *intake_days_find(const struct rules_program *program, const struct intake *in,
                                     size_t inlet, struct arena *a)
{
    const struct event *e = program_event(program, in->event);
    require(e != NULL);
    require(inlet < in->inlet_count);
    const struct intake_inlet *of = &in->inlets[inlet];
    struct intake_days *d = arena_new(a, 1, sizeof *d);
    *d = (struct intake_days){.p = program, .e = e, .a = a};
    d->slots = arena_new(a, (size_t)e->slot_count + 1, sizeof *d->slots);
    for (uint32_t i = 0; i < e->slot_count; i++) {
        d->slots[i].depends = ON_OTHER;
    }
    d->start = field_named(e->args, e->arg_count, in->start);
    d->inlet = field_named(e->args, e->arg_count, of->list.size > 0 ? of->list : of->meter);
    if (of->list.size > 0) {
        d->record = e->args[d->inlet].type->item;
        d->meter = field_named(d->record->fields, d->record->field_count, of->meter);
    } else {
        d->slots[d->inlet].depends = ON_METER;
    }
    walk(d, e->body);
    for (uint32_t i = e->slot_count; i > 0; i--) { /* a `let` is made of earlier ones */
        need(d, d->slots[i - 1].needed ? d->slots[i - 1].let : NULL);
    }
    return d->conditions == NULL ? NULL : d;
}

/* ---- asking ---- */

static bool evaluate_lets(const struct intake_days *d, struct machine *m)
{
    if (setjmp(m->stop) != 0) {
        return false;
    }
    for (uint32_t i = 0; i < d->e->slot_count; i++) {
        if (d->slots[i].needed && d->slots[i].let != NULL) {
            m->frame[i] = eval(m, d->slots[i].let);
        }
    }
    return true;
}

static bool holds(struct machine *m, const struct node *condition)
{
    if (setjmp(m->stop) != 0) {
        return true;
    }
    return eval(m, condition).as.truth;
}

static void put_meter(const struct intake_days *d, struct machine *m, struct bytes name)
{
    struct value meter = {.as.text = name, .present = true};
    if (d->record == NULL) {
        m->frame[d->inlet] = meter;
        return;
    }
    struct value *fields = arena_new(m->arena, d->record->field_count, sizeof *fields);
    fields[d->meter] = meter;
    for (uint32_t i = 0; i < d->e->slot_count; i++) {
        if (d->slots[i].item) {
            m->frame[i] = (struct value){.as.fields = fields, .present = true};
        }
    }
}

/* NULL: a value that the conditions need cannot be computed. */
static struct machine *begin(const struct intake_days *d, const struct intake_day *day,
                             struct arena *a)
{
    arena_reset(a);
    struct machine *m = arena_new(a, 1, sizeof *m);
    machine_init(m, d->p, day->store, a);
    m->has_legal = true;
    m->legal = day->day;
    m->frame = arena_new(a, (size_t)d->e->slot_count + 1, sizeof *m->frame);
    m->frame[d->start] = (struct value){.as.time = {.seconds = day->start_s}, .present = true};
    return evaluate_lets(d, m) ? m : NULL;
}

void intake_days_ask(const struct intake_days *d, const struct intake_day *day,
                     const struct bytes *meters, size_t count, struct arena *a, bool *ret)
{
    /* One event's bound on memory holds for as many meters as it takes. */
    const size_t at_once = d->record == NULL ? 1 : d->e->args[d->inlet].type->list_max;
    struct machine *m = NULL;
    for (size_t i = 0; i < count; i++) {
        if (at_once <= 1 || i % at_once == 0) {
            m = begin(d, day, a);
        }
        ret[i] = true;
        if (m == NULL) {
            continue;
        }
        put_meter(d, m, meters[i]);
        for (const struct condition *c = d->conditions; c != NULL && ret[i]; c = c->next) {
            ret[i] = holds(m, c->node);
        }
    }
}
