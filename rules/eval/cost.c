/* The walk that bounds an event before it ever runs: steps, effects, bytes, arena (section 12). */
#include "rules/eval/cost.h"

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/builtin.h"
#include "rules/model/compile.h"

/* The octets of an entry of effects or trace besides its values (12.2); what else an entry needs
 * stands beside it below. */
enum { ENTRY_BYTES = 40 };

/* ---- saturating arithmetic ---- */

static int64_t plus(int64_t a, int64_t b)
{
    int64_t r = 0;
    return __builtin_add_overflow(a, b, &r) ? INT64_MAX : r;
}

static int64_t times(int64_t a, int64_t b)
{
    int64_t r = 0;
    return __builtin_mul_overflow(a, b, &r) ? INT64_MAX : r;
}

static int64_t larger(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static void add(struct rules_bound *to, struct rules_bound b)
{
    to->steps = plus(to->steps, b.steps);
    to->effects = plus(to->effects, b.effects);
    to->bytes = plus(to->bytes, b.bytes);
    to->arena = plus(to->arena, b.arena);
}

static struct rules_bound scaled(struct rules_bound b, int64_t n)
{
    return (struct rules_bound){times(b.steps, n), times(b.effects, n), times(b.bytes, n),
                                times(b.arena, n)};
}

/* The larger branch, component by component. */
static struct rules_bound either(struct rules_bound a, struct rules_bound b)
{
    return (struct rules_bound){larger(a.steps, b.steps), larger(a.effects, b.effects),
                                larger(a.bytes, b.bytes), larger(a.arena, b.arena)};
}

/* ---- types ---- */

static int64_t fields_json(const struct rules_registry *r, const struct field *fields,
                           uint32_t count)
{
    int64_t size = 2;
    for (uint32_t i = 0; i < count; i++) {
        size = plus(size, plus((int64_t)fields[i].name.size + 4, cost_json(r, fields[i].type)));
    }
    return size;
}

static int64_t suffix_size(const struct rules_registry *r, const struct type *t)
{
    if (t->measure != NULL) {
        return 1 + (int64_t)t->measure->name.size;
    }
    struct buf text;
    buf_init(&text, 4096);
    unit_print_suffix(r, &t->unit, &text);
    int64_t size = (int64_t)text.size;
    buf_done(&text);
    return size;
}

/* Recursion follows the type, whose nesting the parser limits. */
int64_t cost_json(const struct rules_registry *r, const struct type *t)
{
    switch (t->kind) {
    case TYPE_BOOL:
        return 5;
    case TYPE_INT:
        return 20;
    case TYPE_DATE:
        return 12;
    case TYPE_TIMESTAMP:
        return 32;
    case TYPE_DURATION:
        return 24;
    case TYPE_PARTY:
        return 66;
    case TYPE_STRING:
        return 2 + 6 * (int64_t)t->size_max;
    case TYPE_BYTES:
        return 2 + 2 * (int64_t)t->size_max;
    case TYPE_AMOUNT:
        return 64 + suffix_size(r, t);
    case TYPE_RATIO:
        return 96 + suffix_size(r, t);
    case TYPE_RECORD:
        return fields_json(r, t->fields, t->field_count);
    case TYPE_LIST:
        if (t->item == NULL) {
            return 2;
        }
        return plus(2, times((int64_t)t->list_max, plus(cost_json(r, t->item), 1)));
    }
    return 0;
}

int64_t cost_size(const struct type *t)
{
    int64_t size = 16;
    switch (t->kind) {
    case TYPE_STRING:
    case TYPE_BYTES:
        return 16 + (int64_t)t->size_max;
    case TYPE_PARTY:
        return 80;
    case TYPE_RECORD:
        for (uint32_t i = 0; i < t->field_count; i++) {
            size = plus(size, cost_size(t->fields[i].type));
        }
        return size;
    case TYPE_LIST:
        return t->item == NULL ? 16 : plus(16, times((int64_t)t->list_max, cost_size(t->item)));
    case TYPE_BOOL:
    case TYPE_INT:
    case TYPE_DATE:
    case TYPE_DURATION:
    case TYPE_TIMESTAMP:
    case TYPE_AMOUNT:
    case TYPE_RATIO:
        return 16;
    }
    return 16;
}

/* What long texts in a key take besides: they stand in the overlay and in what asks the store. */
static int64_t keys_size(const struct field *keys, uint32_t count)
{
    int64_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        int64_t most = type_is_text(keys[i].type) ? (int64_t)keys[i].type->size_max : 0;
        size += 4 * larger(0, most - RULES_PARTY_MAX);
    }
    return size;
}

/* ---- expressions ---- */

static struct rules_bound cost_expr(const struct rules_registry *r, const struct node *n);

static struct rules_bound cost_items(const struct rules_registry *r, struct node *const *items,
                                     uint32_t count)
{
    struct rules_bound b = {0};
    for (uint32_t i = 0; i < count; i++) {
        add(&b, cost_expr(r, items[i]));
    }
    return b;
}

static int64_t compare_steps(const struct type *a, const struct type *b)
{
    if (type_is_text(a)) {
        return cost_text(a->size_max < b->size_max ? a->size_max : b->size_max);
    }
    if (a->kind == TYPE_LIST) {
        return COST_LIST_PAIR * (int64_t)(a->list_max < b->list_max ? a->list_max : b->list_max);
    }
    return 0;
}

/* The steps of a call besides its node and arguments. */
static int64_t call_steps(const struct node *n)
{
    size_t sizes[BUILTIN_SIZES] = {0};
    for (uint32_t i = 0; i < n->count && i < BUILTIN_SIZES; i++) {
        const struct type *t = n->items[i]->type;
        sizes[i] = t->kind == TYPE_LIST ? t->list_max : t->size_max;
    }
    return n->ref.builtin->steps(n, sizes);
}

static struct rules_bound cost_macro(const struct rules_registry *r, const struct node *n)
{
    struct rules_bound each = {.steps = 1};
    if (n->b != NULL) {
        add(&each, cost_expr(r, n->b));
    }
    if (n->c != NULL) {
        add(&each, cost_expr(r, n->c));
    }
    struct rules_bound b = scaled(each, (int64_t)n->a->type->list_max);
    if (n->ref.macro == MACRO_MAP || n->ref.macro == MACRO_FILTER) {
        b.arena = plus(b.arena, cost_size(n->type));
    } else if (n->ref.macro == MACRO_SORT) {
        b.steps = plus(b.steps, cost_sort(n->c->type, n->type->list_max));
        b.arena = plus(b.arena, plus(cost_size(n->type), 64 * (int64_t)n->type->list_max));
    }
    return b;
}

static struct rules_bound cost_read(const struct node *n)
{
    struct rules_bound b = {.steps = COST_ROW};
    if (n->kind == NODE_SCAN) {
        b.steps = COST_ROW * (int64_t)n->ref.table->max;
    }
    if (n->kind == NODE_BALANCE) {
        b.arena = keys_size(n->ref.family->keys, n->ref.family->key_count);
    } else {
        b.arena =
            plus(cost_size(n->type), keys_size(n->ref.table->row->fields, n->ref.table->key_count));
    }
    return b;
}

/* The keys that are given bound a range, which the overlay keeps; they may exceed the table's. */
static struct rules_bound cost_page(const struct node *n)
{
    struct rules_bound b = {.steps = COST_ROW * (int64_t)n->type->list_max,
                            .arena = cost_size(n->type)};
    for (uint32_t i = 0; i < n->count; i++) {
        b.arena = plus(b.arena, keys_size(&(struct field){.type = n->items[i]->type}, 1));
    }
    return b;
}

static struct rules_bound cost_concatenation(const struct node *n)
{
    struct rules_bound b = {0};
    if (n->type->kind == TYPE_LIST) {
        b.steps = (int64_t)n->type->list_max;
        b.arena = cost_size(n->type);
    } else if (type_is_text(n->type)) {
        b.steps = (int64_t)(n->a->type->size_max / COST_TEXT + n->b->type->size_max / COST_TEXT);
        b.arena = cost_size(n->type);
    }
    return b;
}

/* What a node costs besides its step and its operands; most cost nothing more. */
static struct rules_bound cost_own(const struct rules_registry *r, const struct node *n)
{
    struct rules_bound b = {0};
    enum node_kind kind = n->kind;
    if (kind == NODE_TERM) {
        const struct table *changes = n->ref.term->changes;
        b.steps = (n->a != NULL ? COST_LOOK_UP : 0) + (changes != NULL ? COST_ROW : 0);
        b.arena = changes != NULL ? cost_size(changes->row) : 0;
    } else if (kind == NODE_ROW || kind == NODE_SEEK || kind == NODE_SCAN || kind == NODE_BALANCE) {
        b = cost_read(n);
    } else if (kind == NODE_PAGE) {
        b = cost_page(n);
    } else if (kind == NODE_TALLY) {
        b.steps = COST_LOOK_UP;
        b.arena = keys_size(n->ref.tally->keys, n->ref.tally->key_count);
    } else if (kind == NODE_IN_TABLE) {
        const struct type *row = n->ref.table->row;
        b.steps = COST_ROW;
        b.arena = plus(cost_size(row), keys_size(row->fields, row->key_count));
    } else if (kind == NODE_IN_LIST) {
        b.steps = times((int64_t)n->b->type->list_max,
                        type_is_text(n->a->type) ? cost_text(n->a->type->size_max) : 1);
    } else if (kind == NODE_ADD) {
        b = cost_concatenation(n);
    } else if (node_is_comparison(kind)) {
        b.steps = compare_steps(n->a->type, n->b->type);
    } else if (kind == NODE_LIST || kind == NODE_RECORD) {
        b.arena = cost_size(n->type);
    } else if (kind == NODE_ROUND) {
        b.steps = 1;
        b.bytes = ENTRY_BYTES + 14 + cost_json(r, n->a->type) + cost_json(r, n->type);
    } else if (kind == NODE_CALL) {
        b.steps = call_steps(n);
        b.arena = type_is_text(n->type) ? cost_size(n->type) : 0;
    }
    return b;
}

static struct rules_bound cost_expr(const struct rules_registry *r, const struct node *n)
{
    struct rules_bound b = {.steps = 1};
    if (n->kind == NODE_HAS_ROW) {
        return cost_expr(r, n->a); /* the two are one node */
    }
    if (n->kind == NODE_COND) {
        add(&b, cost_expr(r, n->a));
        add(&b, either(cost_expr(r, n->b), cost_expr(r, n->c)));
        return b;
    }
    if (n->a != NULL) {
        add(&b, cost_expr(r, n->a));
    }
    if (n->kind == NODE_MACRO) {
        add(&b, cost_macro(r, n));
        return b;
    }
    if (n->b != NULL) {
        add(&b, cost_expr(r, n->b));
    }
    add(&b, cost_items(r, n->items, n->count));
    add(&b, cost_own(r, n));
    return b;
}

/* ---- statements ---- */

static struct rules_bound cost_block(const struct rules_registry *r, const struct block *block);

static struct rules_bound cost_place(const struct rules_registry *r, const struct place *p)
{
    struct rules_bound b = cost_items(r, p->keys, p->key_count);
    b.steps = plus(b.steps, 1);
    if (p->kind == PLACE_ACCOUNT) {
        b.arena = plus(b.arena, keys_size(p->ref.family->keys, p->key_count));
    } else if (p->kind == PLACE_TALLY) {
        b.arena = plus(b.arena, keys_size(p->ref.tally->keys, p->key_count));
    } else {
        b.arena = plus(b.arena, keys_size(p->ref.table->row->fields, p->key_count));
    }
    return b;
}

static int64_t keys_json(const struct rules_registry *r, const struct field *keys, uint32_t count)
{
    int64_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        size = plus(size, cost_json(r, keys[i].type) + 1);
    }
    return size;
}

/* The entry of a require: the greatest pair of sides among its compared conjuncts. */
static int64_t sides_json(const struct rules_registry *r, const struct node *n)
{
    int64_t most = 0;
    while (n->kind == NODE_AND) {
        most = larger(most, sides_json(r, n->b));
        n = n->a;
    }
    if (node_is_comparison(n->kind) && n->a->type->kind != TYPE_LIST) {
        int64_t pair = cost_json(r, n->a->type) + cost_json(r, n->b->type) + 2;
        most = larger(most, pair);
    }
    return most;
}

static struct rules_bound cost_posting(const struct rules_registry *r, const struct stmt *s)
{
    const struct place *places[2] = {s->kind == STMT_ISSUE ? NULL : &s->from,
                                     s->kind == STMT_RETIRE ? NULL : &s->to};
    struct rules_bound b = {.steps = COST_POSTING, .effects = 1, .bytes = ENTRY_BYTES, .arena = 64};
    add(&b, cost_expr(r, s->value));
    for (size_t i = 0; i < 2; i++) {
        if (places[i] != NULL) {
            const struct family *f = places[i]->ref.family;
            add(&b, cost_place(r, places[i]));
            b.bytes += (int64_t)f->name.size + 6 + keys_json(r, f->keys, f->key_count);
        }
    }
    b.bytes += cost_json(r, s->value->type);
    return b;
}

static struct rules_bound cost_row_write(const struct rules_registry *r, const struct stmt *s)
{
    const struct table *t = s->to.ref.table;
    const struct type *row = t->row;
    struct rules_bound b = {
        .steps = COST_EFFECT, .effects = 1, .bytes = ENTRY_BYTES, .arena = cost_size(row)};
    b.bytes = plus(b.bytes, (int64_t)t->name.size + 4 + keys_json(r, row->fields, t->key_count));
    b.bytes =
        plus(b.bytes, fields_json(r, row->fields + t->key_count, row->field_count - t->key_count));
    add(&b, cost_place(r, &s->to));
    if (s->kind != STMT_REMOVE) {
        add(&b, cost_expr(r, s->value));
    }
    return b;
}

static struct rules_bound cost_schedule(const struct rules_registry *r, const struct stmt *s)
{
    const struct event *h = s->event;
    struct rules_bound b = {.steps = COST_EFFECT, .effects = 1, .bytes = ENTRY_BYTES, .arena = 128};
    add(&b, cost_items(r, s->args, s->arg_count));
    add(&b, cost_expr(r, s->when));
    if (h->dated != NULL) {
        add(&b, cost_expr(r, h->dated));
        b.arena = plus(b.arena, 32 * ((int64_t)h->slot_count + 1)); /* its frame */
    }
    b.bytes = plus(b.bytes, (int64_t)h->name.size + 60);
    for (uint32_t i = 0; i < h->arg_count; i++) {
        b.bytes =
            plus(b.bytes, plus((int64_t)h->args[i].name.size + 4, cost_json(r, h->args[i].type)));
    }
    return b;
}

static struct rules_bound cost_apportion(const struct rules_registry *r, const struct stmt *s)
{
    int64_t n = (int64_t)s->list->type->list_max;
    int64_t total = cost_json(r, s->value->type);
    int64_t weight = cost_json(r, s->weight->type);
    struct rules_bound b = {.steps = COST_APPORTION + cost_sorted(s->list->type->list_max)};
    b.bytes = ENTRY_BYTES + 6 + total + n * (2 + total + weight);
    b.arena = 32 * n;
    add(&b, cost_expr(r, s->value));
    add(&b, cost_expr(r, s->list));
    add(&b, scaled(cost_expr(r, s->weight), n));
    add(&b, scaled(cost_block(r, s->body), n));
    return b;
}

static struct rules_bound cost_clear(const struct rules_registry *r, const struct stmt *s)
{
    struct rules_bound b = {.steps = COST_CLEAR, .bytes = ENTRY_BYTES + 8};
    b.bytes += cost_json(r, s->sides[0].price->type);
    for (size_t i = 0; i < 2; i++) {
        const struct side *side = &s->sides[i];
        int64_t n = (int64_t)side->list->type->list_max;
        struct rules_bound order = cost_expr(r, side->quantity);
        add(&order, cost_expr(r, side->price));
        add(&b, cost_expr(r, side->list));
        add(&b, scaled(order, n));
        add(&b, scaled(cost_block(r, i == 0 ? s->body : s->other), n));
        b.steps = plus(b.steps, cost_sorted(side->list->type->list_max));
        b.bytes = plus(b.bytes, 2 + n * (1 + cost_json(r, side->quantity->type)));
        b.arena = plus(b.arena, 64 * n);
    }
    return b;
}

static struct rules_bound cost_if(const struct rules_registry *r, const struct stmt *s)
{
    struct rules_bound b = cost_expr(r, s->value);
    struct rules_bound other = {0};
    if (s->other != NULL) {
        other = cost_block(r, s->other);
    }
    add(&b, either(cost_block(r, s->body), other));
    b.bytes = plus(b.bytes, ENTRY_BYTES + 6);
    return b;
}

static struct rules_bound cost_for(const struct rules_registry *r, const struct stmt *s)
{
    struct rules_bound each = cost_block(r, s->body);
    each.steps = plus(each.steps, 1);
    struct rules_bound b = cost_expr(r, s->value);
    add(&b, scaled(each, (int64_t)s->value->type->list_max));
    b.bytes = plus(b.bytes, ENTRY_BYTES + 8);
    return b;
}

static struct rules_bound cost_add(const struct rules_registry *r, const struct stmt *s)
{
    if (s->to.kind != PLACE_TALLY) {
        return cost_row_write(r, s);
    }
    struct rules_bound b = {.steps = COST_TALLY_ADD, .arena = 64};
    add(&b, cost_expr(r, s->value));
    add(&b, cost_place(r, &s->to));
    return b;
}

static struct rules_bound cost_told(const struct rules_registry *r, const struct stmt *s)
{
    struct rules_bound b = cost_expr(r, s->value);
    if (s->kind == STMT_LET) {
        b.bytes = plus(b.bytes, ENTRY_BYTES + (int64_t)s->name.size + 3);
        b.bytes = plus(b.bytes, cost_json(r, s->value->type));
    } else if (s->kind == STMT_REQUIRE) {
        b.bytes = plus(b.bytes, ENTRY_BYTES + 24 + sides_json(r, s->value));
    } else {
        require(s->kind == STMT_EMIT);
        b.steps = plus(b.steps, COST_EFFECT);
        b.effects = plus(b.effects, 1);
        b.bytes = plus(b.bytes, ENTRY_BYTES + (int64_t)s->name.size);
        b.bytes = plus(b.bytes, cost_json(r, s->value->type));
    }
    return b;
}

static struct rules_bound cost_statement(const struct rules_registry *r, const struct stmt *s)
{
    switch (s->kind) {
    case STMT_CLAUSE:
    case STMT_TALLY:
        return (struct rules_bound){0};
    case STMT_LET:
    case STMT_REQUIRE:
    case STMT_EMIT:
        return cost_told(r, s);
    case STMT_IF:
        return cost_if(r, s);
    case STMT_FOR:
        return cost_for(r, s);
    case STMT_APPORTION:
        return cost_apportion(r, s);
    case STMT_CLEAR:
        return cost_clear(r, s);
    case STMT_TRANSFER:
    case STMT_ISSUE:
    case STMT_RETIRE:
        return cost_posting(r, s);
    case STMT_SET:
    case STMT_REMOVE:
        return cost_row_write(r, s);
    case STMT_ADD:
        return cost_add(r, s);
    case STMT_SCHEDULE:
        return cost_schedule(r, s);
    }
    return (struct rules_bound){0};
}

static struct rules_bound cost_block(const struct rules_registry *r, const struct block *block)
{
    struct rules_bound b = {0};
    for (size_t i = 0; i < block->count; i++) {
        add(&b, cost_statement(r, block->at[i]));
        b.steps = plus(b.steps, 1);
    }
    return b;
}

struct rules_bound cost_event(const struct compile *c, const struct event *e)
{
    require(e->body != NULL);
    const struct rules_registry *r = c->env->registry;
    struct rules_bound b = {.bytes = 4};
    if (e->dated != NULL) {
        add(&b, cost_expr(r, e->dated));
    }
    add(&b, cost_block(r, e->body));
    return b;
}

struct rules_bound cost_step(const struct compile *c, const struct step *s)
{
    const struct rules_registry *r = c->env->registry;
    struct rules_bound b = cost_items(r, s->args, s->arg_count);
    if (s->kind == STEP_GIVEN) {
        add(&b, cost_place(r, &s->place));
    }
    if (s->value != NULL) {
        add(&b, cost_expr(r, s->value));
    }
    return b;
}
