#include "apps/energy/import/intake.h"

#include <string.h>

#include "base/clock.h"
#include "base/limits.h"
#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/builtin.h"
#include "rules/model/canon.h"
#include "rules/model/civil.h"

/* One event under examination. Slots are numbered once for an event, so what a slot holds does not
 * depend on where one looks. */
struct search {
    const struct rules_program *p;
    const struct event *e;
    struct arena *a;
    struct intake *in;
    const struct field *lists[INTAKE_INLETS_MAX]; /* argument of each inlet; NULL: none */
    const struct node **lets;                     /* of each slot: its value */
    struct intake_inlet **items; /* of each slot: the inlet whose records go through it */
    uint32_t start;              /* slot of the timestamp */
};

/* ---- arguments ---- */

static bool is_energy(const struct rules_program *p, const struct type *t)
{
    struct unit wh;
    return t->kind == TYPE_AMOUNT && unit_find(p->env.registry, bytes_text("Wh"), &wh) &&
           dim_equal(&wh.dim, &t->unit.dim);
}

/* The one required field of a kind; false: none, or several. */
static bool only(const struct rules_program *p, const struct field *fields, uint32_t count,
                 enum type_kind kind, struct bytes *ret)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool match =
            kind == TYPE_AMOUNT ? is_energy(p, fields[i].type) : fields[i].type->kind == kind;
        if (match && !fields[i].optional) {
            *ret = fields[i].name;
            found++;
        }
    }
    return found == 1;
}

/* A meter is a party, or a text where there is none. */
static bool only_meter(const struct rules_program *p, const struct field *fields, uint32_t count,
                       struct bytes *ret)
{
    return only(p, fields, count, TYPE_PARTY, ret) || only(p, fields, count, TYPE_STRING, ret);
}

static bool has_mark(const struct type *record)
{
    for (uint32_t i = 0; i < record->field_count; i++) {
        const struct field *f = &record->fields[i];
        if (bytes_equal(f->name, bytes_text(INTAKE_MARK))) {
            return f->optional && f->type->kind == TYPE_BOOL;
        }
    }
    return false;
}

static bool take_list(struct search *s, const struct field *arg)
{
    const struct type *item = arg->type->kind == TYPE_LIST ? arg->type->item : NULL;
    struct intake_inlet inlet = {.list = arg->name, .max = arg->type->list_max};
    uint32_t required = 0;
    for (uint32_t i = 0; item != NULL && i < item->field_count; i++) {
        required += !item->fields[i].optional;
    }
    if (required != 2 || arg->optional || s->in->inlet_count == INTAKE_INLETS_MAX ||
        !only_meter(s->p, item->fields, item->field_count, &inlet.meter) ||
        !only(s->p, item->fields, item->field_count, TYPE_AMOUNT, &inlet.energy)) {
        return false;
    }
    inlet.marks = has_mark(item);
    s->lists[s->in->inlet_count] = arg;
    s->in->inlets[s->in->inlet_count++] = inlet;
    return true;
}

/* An event with a meter and an energy of its own is one for each meter, whatever lists it has. */
static bool take_arguments(struct search *s)
{
    const struct event *e = s->e;
    struct intake_inlet own = {.max = 1};
    if (e->signed_by == SIGNED_BY_CLOCK ||
        !only(s->p, e->args, e->arg_count, TYPE_TIMESTAMP, &s->in->start)) {
        return false;
    }
    if (only(s->p, e->args, e->arg_count, TYPE_PARTY, &own.meter) &&
        only(s->p, e->args, e->arg_count, TYPE_AMOUNT, &own.energy)) {
        s->in->inlets[s->in->inlet_count++] = own;
        return true;
    }
    for (uint32_t i = 0; i < e->arg_count; i++) {
        (void)take_list(s, &e->args[i]);
    }
    return s->in->inlet_count > 0;
}

/* ---- expressions ---- */

static bool is_slot(const struct node *n, uint32_t slot)
{
    return n->kind == NODE_SLOT && n->slot == slot;
}

static bool is_argument(const struct search *s, const struct node *n, struct bytes name)
{
    return n->kind == NODE_SLOT && n->slot < s->e->arg_count &&
           bytes_equal(s->e->args[n->slot].name, name);
}

/* What a name stands for, through `let`s and arguments of definitions. */
static const struct node *resolve(const struct search *s, const struct node *n)
{
    while (n->kind == NODE_SLOT && s->lets[n->slot] != NULL) {
        n = s->lets[n->slot];
    }
    return n;
}

/* The same, and into the body of a definition. */
static const struct node *unfold(struct search *s, const struct node *n)
{
    for (n = resolve(s, n); n->kind == NODE_DEFINED; n = resolve(s, n->b)) {
        for (uint32_t i = 0; i < n->count; i++) {
            if (!is_slot(n->items[i], n->order[i])) {
                s->lets[n->order[i]] = n->items[i];
            }
        }
    }
    return n;
}

/* The inlet of `r.meter` (or `r.energy`), where r goes through its list, or of the event's own
 * argument; NULL: it is something else. */
static struct intake_inlet *inlet_of(const struct search *s, const struct node *n, bool energy)
{
    struct intake_inlet *own = &s->in->inlets[0];
    n = resolve(s, n->kind == NODE_CONVERT ? n->a : n);
    if (own->list.size == 0) {
        return is_argument(s, n, energy ? own->energy : own->meter) ? own : NULL;
    }
    if (n->kind != NODE_FIELD || n->a->kind != NODE_SLOT || s->items[n->a->slot] == NULL) {
        return NULL;
    }
    struct intake_inlet *inlet = s->items[n->a->slot];
    struct bytes name = n->a->type->fields[n->index].name;
    return bytes_equal(name, energy ? inlet->energy : inlet->meter) ? inlet : NULL;
}

/* The inlet whose list this is, or NULL. */
static struct intake_inlet *inlet_of_list(const struct search *s, const struct node *n)
{
    for (size_t i = 0; i < s->in->inlet_count; i++) {
        if (s->lists[i] != NULL && is_argument(s, n, s->lists[i]->name)) {
            return &s->in->inlets[i];
        }
    }
    return NULL;
}

/* ---- rosters ---- */

/* "point[\"made\"]": the table and its keys, which must be literal texts. False: they are not. */
static bool place_text(struct search *s, const struct table *t, struct node *const *keys,
                       uint32_t count, struct bytes *ret)
{
    struct buf text;
    buf_init_in(&text, s->a, RULES_KEYS_MAX * (2 * RULES_TEXT_MAX + 8));
    buf_put_bytes(&text, t->name);
    for (uint32_t i = 0; i < count; i++) {
        const struct node *key = resolve(s, keys[i]);
        if (key->kind != NODE_LITERAL || !type_is_text(key->type)) {
            return false;
        }
        buf_put_text(&text, i == 0 ? "[" : ", ");
        canon_put_string(&text, key->constant.as.text);
    }
    buf_put_text(&text, count == 0 ? "" : "]");
    *ret = buf_bytes(&text);
    return !text.overflow;
}

/* `rows.exists(p, p.meter == r.meter)`, rows being a scan or a part of one. */
static struct intake_inlet *roster_of_exists(struct search *s, const struct node *n,
                                             struct intake_roster *ret)
{
    const struct node *rows = unfold(s, n->a);
    if (rows->kind == NODE_MACRO && rows->ref.macro == MACRO_FILTER) {
        rows = unfold(s, rows->a);
    }
    if (rows->kind != NODE_SCAN || n->b->kind != NODE_EQ) {
        return NULL;
    }
    bool left = n->b->a->kind == NODE_FIELD && is_slot(n->b->a->a, n->slot);
    const struct node *own = left ? n->b->a : n->b->b;
    ret->meter = rows->count;
    return own->kind == NODE_FIELD && is_slot(own->a, n->slot) && own->index == rows->count &&
                   place_text(s, rows->ref.table, rows->items, rows->count, &ret->place)
               ? inlet_of(s, left ? n->b->b : n->b->a, false)
               : NULL;
}

/* That, `r.meter in producer` or `has(point["made", r.meter])`: the inlet whose meters it checks,
 * or NULL. */
static struct intake_inlet *roster_of(struct search *s, const struct node *n,
                                      struct intake_roster *ret)
{
    n = unfold(s, n);
    if (n->kind == NODE_MACRO && n->ref.macro == MACRO_EXISTS) {
        return roster_of_exists(s, n, ret);
    }
    bool has = n->kind == NODE_HAS_ROW && n->a->kind == NODE_ROW && n->a->count > 0;
    if (!has && n->kind != NODE_IN_TABLE) {
        return NULL;
    }
    struct node *const *keys = has ? n->a->items : &n->a;
    ret->meter = has ? n->a->count - 1 : 0;
    return place_text(s, has ? n->a->ref.table : n->ref.table, keys, ret->meter, &ret->place)
               ? inlet_of(s, keys[ret->meter], false)
               : NULL;
}

/* One roster, or one on each side of `||`. */
static void take_rosters(struct search *s, const struct node *n)
{
    struct intake_roster found[INTAKE_ROSTERS_MAX] = {{.meter = 0}};
    bool either = n->kind == NODE_OR;
    struct intake_inlet *inlet = roster_of(s, either ? n->a : n, &found[0]);
    if (inlet != NULL && (!either || roster_of(s, n->b, &found[1]) == inlet)) {
        memcpy(inlet->rosters, found, sizeof found);
    }
}

static bool is_size(const struct node *n)
{
    return n->kind == NODE_CALL && strcmp(n->ref.builtin->name, "size") == 0;
}

/* `start in interval`, `has(slot[start])`, `size(used[start]) > 0` */
static bool begins_with_start(const struct search *s, const struct node *n)
{
    if (n->kind == NODE_IN_TABLE) {
        return is_slot(n->a, s->start);
    }
    if (n->kind == NODE_GT && is_size(n->a) && n->b->kind == NODE_LITERAL) {
        const struct node *rows = n->a->items[0];
        return rows->kind == NODE_SCAN && rows->count == 1 && is_slot(rows->items[0], s->start);
    }
    return n->kind == NODE_HAS_ROW && n->a->count == 1 && is_slot(n->a->items[0], s->start);
}

/* Whether the state and the start are all that a value depends on. */
static bool of_start(const struct node *n, uint32_t start)
{
    bool known = n == NULL || n->kind != NODE_SLOT || n->slot == start;
    for (uint32_t i = 0; known && n != NULL && i < n->count; i++) {
        known = of_start(n->items[i], start);
    }
    return known && (n == NULL || (n->kind != NODE_MACRO && of_start(n->a, start) &&
                                   of_start(n->b, start) && of_start(n->c, start)));
}

/* `no == size(revision[start]) + 1` */
static void take_number(struct search *s, const struct node *number, const struct node *next)
{
    if (number->kind == NODE_SLOT && number->slot < s->e->arg_count &&
        number->type->kind == TYPE_INT && !s->e->args[number->slot].optional &&
        of_start(next, s->start)) {
        s->in->number = s->e->args[number->slot].name;
        s->in->next = next;
    }
}

/* `size(made) == size(makers)`, also `... + size(former_makers)` */
static void take_size(struct search *s, const struct node *a, const struct node *b)
{
    bool sizes = b->kind == NODE_ADD ? is_size(b->a) && is_size(b->b) : is_size(b);
    if (sizes && is_size(a) && inlet_of_list(s, a->items[0]) != NULL) {
        inlet_of_list(s, a->items[0])->whole = true;
    }
}

/* `start + duration("15m") <= now` */
static bool awaits_quarter_hour(const struct search *s, const struct node *n)
{
    if (n->kind != NODE_LE || n->b->kind != NODE_NOW || n->a->kind != NODE_ADD ||
        !is_slot(resolve(s, n->a->a), s->start)) {
        return false;
    }
    const struct node *length = n->a->b;
    if (length->kind != NODE_CALL || strcmp(length->ref.builtin->name, "duration") != 0) {
        return false;
    }
    const struct node *text = length->items[0];
    int64_t nanos = 0;
    return text->kind == NODE_LITERAL && type_is_text(text->type) &&
           civil_duration_parse(text->constant.as.text, &nanos) == NUM_OK &&
           nanos == 15 * 60 * (int64_t)NS_PER_S;
}

/* A condition that must hold; what stands under `!` says nothing for sure. */
static void take_condition(struct search *s, const struct node *n)
{
    if (n->kind == NODE_DEFINED) {
        n = unfold(s, n);
    }
    if (n->kind == NODE_AND) {
        take_condition(s, n->a);
        take_condition(s, n->b);
    } else if (begins_with_start(s, n)) {
        s->in->corrects = true;
    } else if (awaits_quarter_hour(s, n)) {
        s->in->by_quarter_hour = true;
    } else if (n->kind == NODE_MACRO && n->ref.macro == MACRO_ALL) {
        s->items[n->slot] = inlet_of_list(s, n->a);
        take_condition(s, n->b);
    } else if (n->kind == NODE_EQ) {
        bool left = n->a->kind == NODE_SLOT;
        take_size(s, n->a, n->b);
        take_size(s, n->b, n->a);
        take_number(s, left ? n->a : n->b, left ? n->b : n->a);
    } else {
        take_rosters(s, n);
    }
}

/* ---- records ---- */

/* `set reading[start, "made", r.meter] = { energy: r.energy }` */
static void take_set(struct search *s, const struct stmt *set)
{
    const struct place *to = &set->to;
    struct intake_record record = {.table = to->name, .key_count = to->key_count};
    struct intake_inlet *inlet = NULL;
    bool start = false;
    if (to->kind != PLACE_ROW || set->value->kind != NODE_RECORD ||
        to->key_count > INTAKE_KEYS_MAX) {
        return;
    }
    for (uint32_t i = 0; i < to->key_count; i++) {
        const struct node *key = to->keys[i];
        struct intake_inlet *of = inlet_of(s, key, false);
        if (is_slot(key, s->start)) {
            record.keys[i] = INTAKE_START;
            start = true;
        } else if (of != NULL && inlet == NULL) {
            record.keys[i] = INTAKE_METER;
            inlet = of;
        } else if (key->kind == NODE_LITERAL && type_is_text(key->type)) {
            record.keys[i] = INTAKE_WORD;
            record.words[i] = key->constant.as.text;
        } else {
            return;
        }
    }
    for (uint32_t i = 0; i < set->value->count; i++) {
        if (inlet_of(s, set->value->items[i], true) != NULL) {
            record.energy = set->value->names[i];
        }
    }
    if (start && inlet != NULL &&
        (inlet->record.table.size == 0 ||
         (inlet->record.energy.size == 0 && record.energy.size > 0))) {
        record.marks = has_mark(program_table(s->p, to->name)->row);
        inlet->record = record;
    }
}

/* Depth is that of the text's blocks, which the parser limits. */
static void walk(struct search *s, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *at = block->at[i];
        if (at->kind == STMT_LET) {
            s->lets[at->slot] = at->value;
        } else if (at->kind == STMT_REQUIRE) {
            take_condition(s, at->value);
        } else if (at->kind == STMT_FOR) {
            s->items[at->slot] = inlet_of_list(s, at->value);
        } else if (at->kind == STMT_APPORTION) {
            s->items[at->slot] = inlet_of_list(s, at->list);
        } else if (at->kind == STMT_SET) {
            take_set(s, at);
        } else if (at->kind == STMT_ISSUE && s->in->inlet_count == 1 &&
                   inlet_of(s, at->value, true) != NULL) {
            s->in->inlets[0].side = INTAKE_MADE;
        }
        walk(s, at->body);
        walk(s, at->other);
    }
}

/* ---- events ---- */

static void take_sides(struct intake *in)
{
    struct intake_inlet *a = &in->inlets[0];
    struct intake_inlet *b = &in->inlets[1];
    if (in->inlet_count == 1) {
        if (a->side == INTAKE_EITHER) {
            a->side = INTAKE_USED;
        }
    } else if (a->max != b->max) {
        a->side = a->max < b->max ? INTAKE_MADE : INTAKE_USED;
        b->side = a->max < b->max ? INTAKE_USED : INTAKE_MADE;
    }
}

static void take_zone(struct search *s)
{
    const struct node *dated = s->e->dated == NULL ? NULL : unfold(s, s->e->dated);
    if (dated != NULL && dated->kind == NODE_CALL && dated->count == 2 &&
        is_slot(dated->items[0], s->start) && dated->items[1]->kind == NODE_LITERAL) {
        s->in->zone = dated->items[1]->constant.as.text;
    }
}

static bool is_taken(const struct intake *in, struct bytes name)
{
    bool taken = bytes_equal(name, in->start) || bytes_equal(name, in->number);
    for (size_t i = 0; i < in->inlet_count; i++) {
        const struct intake_inlet *inlet = &in->inlets[i];
        taken |= inlet->list.size > 0
                     ? bytes_equal(name, inlet->list)
                     : bytes_equal(name, inlet->meter) || bytes_equal(name, inlet->energy);
    }
    return taken;
}

static void take_others(struct search *s)
{
    const struct event_argument *all;
    size_t count = event_arguments(s->p, s->e->name, s->a, &all);
    struct event_argument *others = arena_new(s->a, count + 1, sizeof *others);
    for (size_t i = 0; i < count; i++) {
        if (!is_taken(s->in, all[i].name)) {
            others[s->in->other_count++] = all[i];
        }
    }
    s->in->others = others;
}

static bool examine(const struct rules_program *p, const struct event *e, struct arena *a,
                    struct intake *ret)
{
    struct search s = {.p = p, .e = e, .a = a, .in = ret};
    *ret = (struct intake){.event = e->name};
    if (!take_arguments(&s)) {
        return false;
    }
    while (!bytes_equal(e->args[s.start].name, ret->start)) {
        s.start++;
    }
    s.lets = arena_new(a, (size_t)e->slot_count + 1, sizeof(struct node *));
    s.items = arena_new(a, (size_t)e->slot_count + 1, sizeof(struct intake_inlet *));
    walk(&s, e->body);
    take_sides(ret);
    take_zone(&s);
    take_others(&s);
    return true;
}

size_t intake_find(const struct rules_program *program, struct arena *a, const struct intake **ret)
{
    require(program != NULL);
    require(ret != NULL);
    struct intake *list = arena_new(a, program->event_count + 1, sizeof *list);
    size_t count = 0;
    for (size_t i = 0; i < program->event_count; i++) {
        count += examine(program, program->events[i], a, &list[count]);
    }
    *ret = list;
    return count;
}

bool intake_may_correct(const struct intake *first, const struct intake *by)
{
    return by->number.size > 0 && by->inlet_count == first->inlet_count &&
           (by == first || by->corrects) &&
           (by->inlets[0].list.size == 0) == (first->inlets[0].list.size == 0);
}

bool intake_number(const struct rules_program *program, const struct intake *in, int64_t start_s,
                   const struct rules_store *store, struct arena *a, int64_t *ret)
{
    const struct event *e = program_event(program, in->event);
    if (in->next == NULL || e == NULL) {
        return false;
    }
    struct machine *m = arena_new(a, 1, sizeof *m);
    machine_init(m, program, store, a);
    m->frame = arena_new(a, (size_t)e->slot_count + 1, sizeof *m->frame);
    for (uint32_t i = 0; i < e->arg_count; i++) {
        if (bytes_equal(e->args[i].name, in->start)) {
            m->frame[i] = (struct value){.as.time = {.seconds = start_s}, .present = true};
        }
    }
    if (setjmp(m->stop) != 0) {
        return false;
    }
    *ret = (int64_t)eval(m, in->next).as.number;
    return true;
}
