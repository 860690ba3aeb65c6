/* The evaluator of expressions: one walk over the typed tree, charging as it goes (5, 12.1). */
#include "rules/eval/eval.h"

#include <string.h>

#include "base/require.h"
#include "rules/eval/cost.h"
#include "rules/model/canon.h"
#include "rules/model/direct.h"

static union datum of_number(int128 number)
{
    return (union datum){.number = number};
}

static union datum of_truth(bool truth)
{
    return (union datum){.truth = truth};
}

static struct value value_of(union datum datum)
{
    return (struct value){datum, true};
}

/* ---- arithmetic ---- */

APART static int128 multiply_wide(struct machine *m, int128 a, int128 b)
{
    int128 product = 0;
    machine_check(m, num_mul(a, b, &product));
    return product;
}

static inline int128 multiply(struct machine *m, int128 a, int128 b)
{
    bool narrow = a == (int64_t)a && b == (int64_t)b;
    return narrow ? (int128)(int64_t)a * (int64_t)b : multiply_wide(m, a, b);
}

static inline int128 scaled(struct machine *m, int128 v, int128 factor)
{
    return factor > 1 ? multiply_wide(m, v, factor) : v;
}

/* Into a place, or as an `int`: 64 bits. */
static inline union datum narrowed(struct machine *m, int128 v)
{
    if (v != (int64_t)v) {
        machine_fault(m, RULES_FAULT_OVERFLOW);
    }
    return of_number(v);
}

APART static union datum concatenate(struct machine *m, const struct node *n, union datum a,
                                     union datum b)
{
    if (n->type->kind == TYPE_LIST) {
        size_t count = a.list.count + b.list.count;
        machine_charge(m, (int64_t)count);
        struct value *items = arena_new(m->arena, count + 1, sizeof *items);
        if (a.list.count > 0) {
            memcpy(items, a.list.items, a.list.count * sizeof *items);
        }
        if (b.list.count > 0) {
            memcpy(items + a.list.count, b.list.items, b.list.count * sizeof *items);
        }
        return (union datum){.list = {items, count}};
    }
    struct bytes x = a.text;
    struct bytes y = b.text;
    machine_charge(m, (int64_t)(x.size / COST_TEXT + y.size / COST_TEXT));
    uint8_t *text = arena_new(m->arena, x.size + y.size + 1, 1);
    if (x.size > 0) {
        memcpy(text, x.data, x.size);
    }
    if (y.size > 0) {
        memcpy(text + x.size, y.data, y.size);
    }
    return (union datum){.text = bytes_of(text, x.size + y.size)};
}

/* Sums with an instant or a duration. */
APART static union datum eval_time_sum(struct machine *m, const struct node *n, union datum a,
                                       union datum b)
{
    bool add = n->kind == NODE_ADD;
    enum type_kind ka = n->a->type->kind;
    enum type_kind kb = n->b->type->kind;
    if (ka == TYPE_TIMESTAMP && kb == TYPE_TIMESTAMP) {
        int64_t nanos = 0;
        machine_check(m, civil_time_sub(a.time, b.time, &nanos));
        return of_number(nanos);
    }
    if (ka == TYPE_DURATION && kb == TYPE_DURATION) {
        int64_t nanos = 0;
        int64_t x = (int64_t)a.number;
        int64_t y = (int64_t)b.number;
        machine_check(m, add ? num_int_add(x, y, &nanos) : num_int_sub(x, y, &nanos));
        return of_number(nanos);
    }
    union datum instant = ka == TYPE_TIMESTAMP ? a : b;
    union datum delta = ka == TYPE_TIMESTAMP ? b : a;
    int128 nanos = add ? delta.number : -delta.number;
    union datum v = {.number = 0};
    machine_check(m, civil_time_add(instant.time, nanos, &v.time));
    return v;
}

static inline int128 add_numbers(struct machine *m, bool add, int128 a, int128 b)
{
    int128 sum = 0;
    if (add ? __builtin_add_overflow(a, b, &sum) : __builtin_sub_overflow(a, b, &sum)) {
        machine_fault(m, RULES_FAULT_OVERFLOW);
    }
    return sum;
}

static union datum eval_sum(struct machine *m, const struct node *n)
{
    union datum a = eval_datum(m, n->a);
    union datum b = eval_datum(m, n->b);
    bool add = n->kind == NODE_ADD;
    if (n->type->kind == TYPE_AMOUNT) {
        int128 x = scaled(m, a.number, n->factor_a);
        return of_number(add_numbers(m, add, x, scaled(m, b.number, n->factor_b)));
    }
    if (n->type->kind == TYPE_INT) {
        return narrowed(m, add_numbers(m, add, a.number, b.number));
    }
    if (n->type->kind == TYPE_TIMESTAMP || n->type->kind == TYPE_DURATION) {
        return eval_time_sum(m, n, a, b);
    }
    return concatenate(m, n, a, b);
}

static union datum of_ratio(struct machine *m, struct num_ratio ratio)
{
    struct num_ratio *kept = arena_new(m->arena, 1, sizeof *kept);
    *kept = ratio;
    return (union datum){.ratio = kept};
}

static union datum eval_int_product(struct machine *m, const struct node *n, int64_t a, int64_t b)
{
    if (n->kind == NODE_MULTIPLY) {
        return narrowed(m, (int128)a * b);
    }
    int64_t v = 0;
    if (n->kind == NODE_DIVIDE) {
        machine_check(m, num_int_div(a, b, &v));
    } else {
        machine_check(m, num_int_mod(a, b, &v));
    }
    return of_number(v);
}

static union datum eval_product(struct machine *m, const struct node *n)
{
    union datum a = eval_datum(m, n->a);
    union datum b = eval_datum(m, n->b);
    if (n->type->kind == TYPE_INT) {
        return eval_int_product(m, n, (int64_t)a.number, (int64_t)b.number);
    }
    struct num_ratio r = {0};
    if (n->kind == NODE_DIVIDE) {
        if (n->a->type->kind == TYPE_RATIO) {
            machine_check(m, num_ratio_div(*a.ratio, b.number, &r));
        } else {
            machine_check(m, num_ratio_make(a.number, b.number, &r));
        }
        return of_ratio(m, r);
    }
    if (n->type->kind == TYPE_RATIO) {
        bool first = n->a->type->kind == TYPE_RATIO;
        machine_check(m, num_ratio_mul(first ? *a.ratio : *b.ratio,
                                       first ? b.number : a.number, &r));
        return of_ratio(m, r);
    }
    return of_number(multiply(m, a.number, b.number));
}

static union datum eval_negate(struct machine *m, const struct node *n)
{
    union datum a = eval_datum(m, n->a);
    if (n->type->kind == TYPE_AMOUNT) {
        int128 v = 0;
        machine_check(m, num_neg(a.number, &v));
        return of_number(v);
    }
    int64_t v = 0;
    machine_check(m, num_int_neg((int64_t)a.number, &v));
    return of_number(v);
}

static union datum eval_convert(struct machine *m, const struct node *n)
{
    int128 v = scaled(m, eval_datum(m, n->a).number, n->factor_a);
    return n->index != 0 ? narrowed(m, v) : of_number(v);
}

static void trace_exact(struct machine *m, const struct node *n, union datum exact)
{
    if (n->exact_unit.size > 0) {
        struct direct d = direct_begin(&m->trace);
        direct_mark(&d, '"');
        direct_int(&d, exact.number);
        direct_bytes(&d, bytes_of(n->exact_unit.text, n->exact_unit.size));
        if (direct_end(&m->trace, d)) {
            return;
        }
    }
    canon_put_datum(&m->trace, m->p->env.registry, n->a->type, exact);
}

static union datum eval_round(struct machine *m, const struct node *n)
{
    union datum a = eval_datum(m, n->a);
    machine_charge(m, 1);
    struct num_ratio exact = {0};
    if (n->a->type->kind == TYPE_RATIO) {
        exact = *a.ratio;
    } else {
        exact = (struct num_ratio){a.number, 1};
    }
    int64_t rounded = 0;
    machine_check(m, num_round(exact, n->factor, n->mode, &rounded));
    union datum v = of_number(rounded);
    trace_begin(m, "round");
    trace_exact(m, n, a);
    buf_put_u8(&m->trace, ',');
    canon_put_datum(&m->trace, m->p->env.registry, n->type, v);
    buf_put_u8(&m->trace, ',');
    canon_put_name(&m->trace, bytes_text(num_mode_name(n->mode)));
    trace_end(m);
    return v;
}

/* ---- comparison ---- */

static inline bool holds(enum node_kind kind, int order)
{
    enum { BELOW = 1, EQUAL = 2, ABOVE = 4 };
    static const uint8_t when[] = {
        [NODE_EQ] = EQUAL,         [NODE_NE] = BELOW | ABOVE, [NODE_LT] = BELOW,
        [NODE_LE] = BELOW | EQUAL, [NODE_GT] = ABOVE,         [NODE_GE] = ABOVE | EQUAL,
    };
    return (when[kind] & (order < 0 ? BELOW : order == 0 ? EQUAL : ABOVE)) != 0;
}

APART static bool compare_others(struct machine *m, const struct node *n, union datum a,
                                 union datum b)
{
    const struct type *t = n->a->type;
    if (type_is_text(t)) {
        machine_charge(m, cost_text(a.text.size < b.text.size ? a.text.size : b.text.size));
        return holds(n->kind, bytes_compare(a.text, b.text));
    }
    if (t->kind == TYPE_LIST) {
        size_t x = a.list.count;
        size_t y = b.list.count;
        machine_charge(m, COST_LIST_PAIR * (int64_t)(x < y ? x : y));
        const struct type *list = t->item != NULL ? t : n->b->type;
        bool equal = (x == 0 && y == 0) || (x == y && value_equal(list, value_of(a), value_of(b)));
        return equal == (n->kind == NODE_EQ);
    }
    return holds(n->kind, value_compare(t, value_of(a), value_of(b)));
}

/* The operands of a comparison that are evaluated already. */
static inline bool compare(struct machine *m, const struct node *n, union datum a, union datum b)
{
    enum type_kind kind = n->a->type->kind;
    if (kind == TYPE_INT || kind == TYPE_AMOUNT) {
        a.number = scaled(m, a.number, n->factor_a);
        b.number = scaled(m, b.number, n->factor_b);
    } else if (kind != TYPE_DATE) {
        return compare_others(m, n, a, b);
    }
    return holds(n->kind, (a.number > b.number) - (a.number < b.number));
}

bool eval_conjuncts(struct machine *m, const struct node *n, struct conjunct *ret)
{
    if (n->kind == NODE_AND) {
        machine_charge(m, 1);
        return eval_conjuncts(m, n->a, ret) && eval_conjuncts(m, n->b, ret);
    }
    bool held = false;
    if (node_is_comparison(n->kind)) {
        machine_charge(m, 1);
        eval_into(m, n->a, &ret->left);
        eval_into(m, n->b, &ret->right);
        held = compare(m, n, ret->left.as, ret->right.as);
    } else {
        held = eval_datum(m, n).truth;
    }
    if (!held) {
        ret->failed = n;
        return false;
    }
    ret->index++;
    return true;
}

static union datum eval_in_list(struct machine *m, const struct node *n)
{
    union datum x = eval_datum(m, n->a);
    union datum list = eval_datum(m, n->b);
    int64_t each = type_is_text(n->a->type) ? cost_text(x.text.size) : 1;
    machine_charge(m, (int64_t)list.list.count * each);
    for (size_t i = 0; i < list.list.count; i++) {
        if (value_equal(n->a->type, value_of(x), list.list.items[i])) {
            return of_truth(true);
        }
    }
    return of_truth(false);
}

/* ---- reads ---- */

static inline void eval_keys(struct machine *m, const struct node *n, struct value *keys)
{
    eval_all(m, n->items, n->count, keys);
}

/* The row that a ROW or SEEK node finds, or NULL. */
static const struct value *find_row(struct machine *m, const struct node *n, struct value *keys)
{
    eval_keys(m, n, keys);
    machine_charge(m, COST_ROW);
    struct row_entry *e = n->kind == NODE_ROW ? overlay_row(m, n->ref.table, keys)
                                              : overlay_seek(m, n->ref.table, keys);
    return e == NULL ? NULL : e->now;
}

static union datum eval_row(struct machine *m, const struct node *n)
{
    struct value keys[RULES_KEYS_MAX];
    const struct value *row = find_row(m, n, keys);
    if (row == NULL) {
        machine_miss(m, n->ref.table, keys, n->kind == NODE_SEEK);
    }
    return (union datum){.fields = row};
}

static union datum eval_scan(struct machine *m, const struct node *n)
{
    struct value keys[RULES_KEYS_MAX];
    eval_keys(m, n, keys);
    union datum rows = overlay_scan(m, n->ref.table, keys, n->count).as;
    machine_charge(m, COST_ROW * (int64_t)rows.list.count);
    return rows;
}

static union datum eval_page(struct machine *m, const struct node *n)
{
    struct value keys[2 * RULES_KEYS_MAX];
    eval_keys(m, n, keys);
    union datum rows = overlay_page(m, n, keys);
    machine_charge(m, COST_ROW * (int64_t)rows.list.count);
    return rows;
}

static union datum eval_first(struct machine *m, const struct node *n)
{
    union datum items = eval_datum(m, n->a);
    if (items.list.count > n->type->list_max) {
        items.list.count = n->type->list_max;
    }
    return items;
}

static union datum eval_in_table(struct machine *m, const struct node *n)
{
    struct value key[1] = {eval(m, n->a)};
    machine_charge(m, COST_ROW);
    return of_truth(overlay_row(m, n->ref.table, key)->now != NULL);
}

APART struct tally_entry *eval_any_tally(struct machine *m, const struct tally *t,
                                         struct node *const *nodes)
{
    struct value keys[RULES_KEYS_MAX];
    eval_all(m, nodes, t->key_count, keys);
    return overlay_tally(m, t, keys);
}

static union datum eval_tally(struct machine *m, const struct node *n)
{
    const int64_t sum = eval_tally_entry(m, n->ref.tally, n->items)->sum;
    machine_charge(m, COST_LOOK_UP);
    return of_number(sum);
}

static union datum eval_balance(struct machine *m, const struct node *n)
{
    struct value keys[RULES_KEYS_MAX];
    eval_keys(m, n, keys);
    machine_charge(m, COST_ROW);
    return of_number(overlay_account(m, n->ref.family, keys)->now);
}

struct value eval_term_on(struct machine *m, const struct term *t, int32_t day)
{
    const struct term_value *written = NULL;
    for (size_t i = 0; i < t->count && t->values[i].from <= day; i++) {
        written = &t->values[i];
    }
    const struct value since = value_of(of_number(day));
    const struct row_entry *set = t->changes == NULL ? NULL : overlay_seek(m, t->changes, &since);
    if (set != NULL && (written == NULL || set->now[0].as.number >= written->from)) {
        return set->now[1];
    }
    if (written == NULL) {
        machine_fault(m, RULES_FAULT_TERM);
    }
    return written->value;
}

static union datum eval_term(struct machine *m, const struct node *n)
{
    int32_t day = m->legal;
    if (n->a != NULL) {
        day = (int32_t)eval_datum(m, n->a).number;
        machine_charge(m, COST_LOOK_UP);
    }
    machine_charge(m, n->ref.term->changes != NULL ? COST_ROW : 0);
    return eval_term_on(m, n->ref.term, day).as;
}

static union datum eval_defined(struct machine *m, const struct node *n)
{
    for (uint32_t i = 0; i < n->count; i++) {
        eval_into(m, n->items[i], &m->frame[n->order[i]]);
    }
    return eval_datum(m, n->b);
}

static union datum eval_item(struct machine *m, const struct node *n)
{
    union datum list = eval_datum(m, n->a);
    int128 index = eval_datum(m, n->b).number;
    if (index < 0 || index >= (int128)list.list.count) {
        machine_fault(m, RULES_FAULT_ITEM);
    }
    return list.list.items[(size_t)index].as;
}

_Noreturn void eval_absent(struct machine *m)
{
    require(m->in_test); /* elsewhere the checker has seen to it */
    machine_fault(m, RULES_FAULT_ROW);
}

static union datum eval_field(struct machine *m, const struct node *n)
{
    return eval_present(m, &eval_datum(m, n->a).fields[n->index]);
}

/* ---- makers ---- */

static union datum eval_list(struct machine *m, const struct node *n)
{
    struct value *items = arena_room(m->arena, (size_t)n->count + 1, sizeof *items);
    for (uint32_t i = 0; i < n->count; i++) {
        eval_into(m, n->items[i], &items[i]);
    }
    return (union datum){.list = {items, n->count}};
}

static union datum eval_record(struct machine *m, const struct node *n)
{
    struct value *fields = arena_new(m->arena, (size_t)n->type->field_count + 1, sizeof *fields);
    for (uint32_t i = 0; i < n->count; i++) {
        eval_into(m, n->items[i], &fields[n->order[i]]);
    }
    return (union datum){.fields = fields};
}

/* ---- leaves and logic ---- */

static union datum eval_now(struct machine *m, const struct node *n)
{
    return (union datum){.time = m->now};
}

static union datum eval_has_row(struct machine *m, const struct node *n)
{
    struct value keys[RULES_KEYS_MAX];
    return of_truth(find_row(m, n->a, keys) != NULL);
}

static union datum eval_has_field(struct machine *m, const struct node *n)
{
    return of_truth(eval_datum(m, n->a).fields[n->index].present);
}

static union datum eval_has_slot(struct machine *m, const struct node *n)
{
    return of_truth(m->frame[n->slot].present);
}

static union datum eval_not(struct machine *m, const struct node *n)
{
    return of_truth(!eval_datum(m, n->a).truth);
}

static union datum eval_comparison(struct machine *m, const struct node *n)
{
    union datum a = eval_datum(m, n->a);
    union datum b = eval_datum(m, n->b);
    return of_truth(compare(m, n, a, b));
}

static union datum eval_and(struct machine *m, const struct node *n)
{
    return eval_datum(m, n->a).truth ? eval_datum(m, n->b) : of_truth(false);
}

static union datum eval_or(struct machine *m, const struct node *n)
{
    return eval_datum(m, n->a).truth ? of_truth(true) : eval_datum(m, n->b);
}

static union datum eval_choice(struct machine *m, const struct node *n)
{
    return eval_datum(m, eval_datum(m, n->a).truth ? n->b : n->c);
}

/* ---- plain nodes (specialize.h) ---- */

#define PLAIN_COMPARISON(name, holds)                                                              \
    static union datum name(struct machine *m, const struct node *n)                               \
    {                                                                                              \
        const int128 a = eval_datum(m, n->a).number;                                               \
        const int128 b = eval_datum(m, n->b).number;                                               \
        return of_truth(holds);                                                                    \
    }

PLAIN_COMPARISON(plain_eq, a == b)
PLAIN_COMPARISON(plain_ne, a != b)
PLAIN_COMPARISON(plain_lt, a < b)
PLAIN_COMPARISON(plain_le, a <= b)
PLAIN_COMPARISON(plain_gt, a > b)
PLAIN_COMPARISON(plain_ge, a >= b)

static union datum plain_same_text(struct machine *m, const struct node *n)
{
    const struct bytes a = eval_datum(m, n->a).text;
    const struct bytes b = eval_datum(m, n->b).text;
    machine_charge(m, cost_text(a.size < b.size ? a.size : b.size));
    return of_truth(bytes_equal(a, b) == (n->kind == NODE_EQ));
}

/* An `int` has 64 bits; an amount has 128 until it goes into a place. */
static inline union datum of_type(struct machine *m, const struct node *n, int128 v)
{
    return v == (int64_t)v || n->type->kind == TYPE_AMOUNT ? of_number(v) : narrowed(m, v);
}

static union datum plain_add(struct machine *m, const struct node *n)
{
    int128 a = eval_datum(m, n->a).number;
    return of_type(m, n, add_numbers(m, true, a, eval_datum(m, n->b).number));
}

static union datum plain_subtract(struct machine *m, const struct node *n)
{
    int128 a = eval_datum(m, n->a).number;
    return of_type(m, n, add_numbers(m, false, a, eval_datum(m, n->b).number));
}

APART static union datum product_of(struct machine *m, const struct node *n, int128 a, int128 b)
{
    return of_type(m, n, multiply(m, a, b));
}

static union datum plain_multiply(struct machine *m, const struct node *n)
{
    const int128 a = eval_datum(m, n->a).number;
    const int128 b = eval_datum(m, n->b).number;
    int64_t product = 0;
    if (a != (int64_t)a || b != (int64_t)b ||
        __builtin_mul_overflow((int64_t)a, (int64_t)b, &product)) {
        return product_of(m, n, a, b);
    }
    return of_number(product);
}

ALWAYS int32_t eval_day(struct machine *m, const struct node *n)
{
    return (int32_t)eval_datum(m, n).number;
}

static union datum plain_monday(struct machine *m, const struct node *n)
{
    const int32_t day = eval_day(m, n->items[0]);
    return of_number(day + 1 - civil_day_weekday(day)); /* the first day of all is a Monday */
}

static union datum plain_days(struct machine *m, const struct node *n)
{
    const int32_t from = eval_day(m, n->items[0]);
    return of_number(eval_day(m, n->items[1]) - from);
}

static union datum plain_add_days(struct machine *m, const struct node *n)
{
    int32_t day = eval_day(m, n->items[0]);
    machine_check(m, civil_day_add(day, (int64_t)eval_datum(m, n->items[1]).number, &day));
    return of_number(day);
}

static union datum plain_narrow(struct machine *m, const struct node *n)
{
    return narrowed(m, eval_datum(m, n->a).number);
}

/* ---- the walk ---- */

static union datum eval_unmarked(struct machine *m, const struct node *n)
{
    if (n->kind == NODE_SLOT) {
        return m->frame[n->slot].as;
    }
    require(n->kind != NODE_NAME);
    return n->kind == NODE_LITERAL ? n->constant.as : eval_walkers[n->kind](m, n);
}

/* The kinds that only the parser makes have no entry, nor has what eval_datum does itself. */
union datum (*const eval_walkers[WALK_COUNT])(struct machine *m, const struct node *n) = {
    [WALK_UNMARKED] = eval_unmarked,
    [NODE_NOW] = eval_now,
    [NODE_TERM] = eval_term,
    [NODE_FIELD] = eval_field,
    [NODE_ITEM] = eval_item,
    [NODE_ROW] = eval_row,
    [NODE_SEEK] = eval_row,
    [NODE_SCAN] = eval_scan,
    [NODE_PAGE] = eval_page,
    [NODE_TALLY] = eval_tally,
    [NODE_BALANCE] = eval_balance,
    [NODE_HAS_ROW] = eval_has_row,
    [NODE_HAS_FIELD] = eval_has_field,
    [NODE_HAS_SLOT] = eval_has_slot,
    [NODE_IN_TABLE] = eval_in_table,
    [NODE_IN_LIST] = eval_in_list,
    [NODE_NOT] = eval_not,
    [NODE_NEGATE] = eval_negate,
    [NODE_ADD] = eval_sum,
    [NODE_SUBTRACT] = eval_sum,
    [NODE_MULTIPLY] = eval_product,
    [NODE_DIVIDE] = eval_product,
    [NODE_MODULO] = eval_product,
    [NODE_EQ] = eval_comparison,
    [NODE_NE] = eval_comparison,
    [NODE_LT] = eval_comparison,
    [NODE_LE] = eval_comparison,
    [NODE_GT] = eval_comparison,
    [NODE_GE] = eval_comparison,
    [NODE_AND] = eval_and,
    [NODE_OR] = eval_or,
    [NODE_COND] = eval_choice,
    [NODE_LIST] = eval_list,
    [NODE_RECORD] = eval_record,
    [NODE_ROUND] = eval_round,
    [NODE_CALL] = eval_call,
    [NODE_MACRO] = eval_macro,
    [NODE_FIRST] = eval_first,
    [NODE_CONVERT] = eval_convert,
    [NODE_DEFINED] = eval_defined,
    [WALK_ADD] = plain_add,
    [WALK_SUBTRACT] = plain_subtract,
    [WALK_MULTIPLY] = plain_multiply,
    [WALK_EQ] = plain_eq,
    [WALK_NE] = plain_ne,
    [WALK_LT] = plain_lt,
    [WALK_LE] = plain_le,
    [WALK_GT] = plain_gt,
    [WALK_GE] = plain_ge,
    [WALK_SAME_TEXT] = plain_same_text,
    [WALK_NARROW] = plain_narrow,
    [WALK_FREE_CALL] = eval_free_call,
    [WALK_MONDAY] = plain_monday,
    [WALK_DAYS] = plain_days,
    [WALK_ADD_DAYS] = plain_add_days,
};
