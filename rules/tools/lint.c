/* Executes each event symbolically (rules/tools/implication.h). Recursion follows the AST, whose
 * depth the parser limits. */
#include "rules/tools/lint.h"

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "rules/model/builtin.h"
#include "rules/model/span.h"
#include "rules/tools/implication.h"

struct walk {
    const struct rules_program *p;
    struct claims claims;
    const struct known *known;
    struct claim **slots;
    uint64_t *editions; /* of the rows of each table, of its removals, of each family */
    size_t edition_count;
    const struct node *use; /* the outermost use of a definition that is being walked, or NULL */
    struct bytes inside;    /* the name of the innermost */
    const struct event *event;
    uint32_t loops;       /* around the statement that is being walked */
    uint32_t reschedules; /* of its own event, on every path to here */
    struct tree told;
    void *to;
    void (*on_risk)(void *to, const struct rules_lint_finding *risk);
};

static uint64_t *writes_of(struct walk *w, const struct table *t)
{
    return &w->editions[t->index];
}

static uint64_t *removals_of(struct walk *w, const struct table *t)
{
    return &w->editions[w->p->table_count + t->index];
}

static uint64_t *postings_of(struct walk *w, const struct family *f)
{
    return &w->editions[2 * w->p->table_count + f->index];
}

static void assume(struct walk *w, struct claim *claim)
{
    for (uint32_t i = 0; claim->kind == CLAIM_AND && i < claim->count && --w->claims.fuel > 0;
         i++) {
        assume(w, claim->parts[i]);
    }
    if (claim->kind != CLAIM_AND) {
        w->known = known_add(&w->claims, w->known, claim);
    }
}

static bool follows(struct walk *w, struct claim *goal)
{
    return implication_holds(&w->claims, w->known, goal);
}

static bool is_first(struct walk *w, struct bytes mark)
{
    const bool first = tree_find(&w->told, mark) == NULL;
    if (first) {
        (void)tree_add(&w->told, mark, 1, true);
    }
    return first;
}

/* A risk in a definition is reported at the first use that has it. */
static void report(struct walk *w, enum rules_lint_kind kind, struct span span)
{
    const uint32_t line = w->p->tokens[span.first].line;
    struct buf text;
    buf_init(&text, (size_t)2 * CONTRACT_BYTES_MAX);
    buf_put_u8(&text, (uint8_t)kind);
    buf_put_u32(&text, line);
    const size_t head = text.size;
    span_print(w->p, span, &text);
    if (is_first(w, buf_bytes(&text))) {
        const struct rules_lint_finding risk = {
            kind, w->use == NULL ? line : w->p->tokens[w->use->token].line,
            bytes_of(text.data + head, text.size - head), w->inside};
        w->on_risk(w->to, &risk);
    }
    buf_done(&text);
}

/* A row is reported where it is first needed, however it is written there. */
static void report_row(struct walk *w, const struct claim *there, uint32_t token)
{
    uint8_t mark[1 + sizeof(uintptr_t)] = {UINT8_MAX};
    there = claim_make(&w->claims, (struct claim){.kind = there->kind,
                                                  .ref = there->ref,
                                                  .parts = there->parts,
                                                  .count = there->count});
    const uintptr_t address = (uintptr_t)there;
    memcpy(mark + 1, &address, sizeof address);
    if (there == w->claims.anything || is_first(w, bytes_of(mark, sizeof mark))) {
        report(w, RULES_LINT_ROW, span_place(w->p, token));
    }
}

/* ---- rows ---- */

struct keys {
    struct claim *at[RULES_KEYS_MAX + 1];
    uint32_t count;
};

static struct claim *value_of(struct walk *w, const struct node *n);

static struct keys keys_of(struct walk *w, struct node *const *nodes, uint32_t count)
{
    struct keys keys = {.count = count};
    require(count <= RULES_KEYS_MAX);
    for (uint32_t i = 0; i < count; i++) {
        keys.at[i] = value_of(w, nodes[i]);
    }
    return keys;
}

static struct claim *keyed(struct walk *w, enum claim_kind kind, const void *ref, uint64_t edition,
                           struct keys *keys)
{
    const struct claim shape = {
        .kind = kind, .ref = ref, .number = edition, .parts = keys->at, .count = keys->count};
    return claim_make(&w->claims, shape);
}

/* With both editions of the table: see CLAIM_HAS. */
static struct claim *of_table(struct walk *w, enum claim_kind kind, const struct table *t,
                              struct keys keys)
{
    struct keys none = {.count = 0};
    keys.at[keys.count++] = keyed(w, CLAIM_OTHER, w, *removals_of(w, t), &none);
    return keyed(w, kind, t, *writes_of(w, t), &keys);
}

static struct claim *has_row(struct walk *w, const struct table *t, const struct keys *keys)
{
    return t->key_count == 0 ? claim_true(&w->claims) : of_table(w, CLAIM_HAS, t, *keys);
}

static struct claim *field_of(struct walk *w, struct claim *record, uint32_t index)
{
    const struct claim shape = {.kind = CLAIM_FIELD, .number = index, .parts = &record, .count = 1};
    return claim_make(&w->claims, shape);
}

/* Of a ROW or SEEK node. */
static struct claim *is_there(struct walk *w, const struct node *n, struct keys *keys)
{
    const struct table *t = n->ref.table;
    return n->kind == NODE_ROW ? has_row(w, t, keys) : of_table(w, CLAIM_HAS_ANY, t, *keys);
}

static struct claim *read_row(struct walk *w, const struct node *n)
{
    const struct table *t = n->ref.table;
    struct keys keys = keys_of(w, n->items, n->count);
    struct claim *there = is_there(w, n, &keys);
    if (!follows(w, there) && (n->kind == NODE_ROW || !follows(w, has_row(w, t, &keys)))) {
        report_row(w, there, n->token);
    }
    assume(w, there); /* else the event has ended */
    if (n->kind == NODE_ROW) {
        return keyed(w, CLAIM_ROW, t, *writes_of(w, t), &keys);
    }
    struct claim *row = keyed(w, CLAIM_OTHER, t, *writes_of(w, t), &keys);
    keys.at[keys.count - 1] = field_of(w, row, keys.count - 1);
    assume(w, has_row(w, t, &keys));
    return row;
}

/* ---- lists ---- */

/* A row of a scan was there: under its own keys, and under those of the scan. */
static void assume_scanned(struct walk *w, const struct claim *scan, struct claim *row)
{
    const struct table *t = scan->ref;
    const uint32_t given = scan->count - 1;
    struct keys keys = {.count = t->key_count + 1};
    for (uint32_t i = 0; i < t->key_count; i++) {
        keys.at[i] = field_of(w, row, i);
    }
    keys.at[t->key_count] = scan->parts[given];
    assume(w, keyed(w, CLAIM_HAS, t, scan->number, &keys));
    for (uint32_t i = 0; i < given; i++) {
        keys.at[i] = scan->parts[i];
        assume(w, keyed(w, CLAIM_HAS, t, scan->number, &keys));
    }
}

/* Any item, and what is known of it. */
static struct claim *item_of(struct walk *w, struct claim *list)
{
    struct claims *c = &w->claims;
    struct claim *item = NULL;
    if (list->kind == CLAIM_SELECT && list->parts[1]->kind == CLAIM_UNKNOWN) {
        struct claim *from = item_of(w, list->parts[0]);
        assume(w, claim_replace(c, list->parts[2], list->parts[1], from));
        item = claim_replace(c, list->parts[3], list->parts[1], from);
    } else {
        item = claim_unknown(c);
    }
    if (list->kind == CLAIM_SCAN) {
        assume_scanned(w, list, item);
    }
    assume(w, claim_of(c, CLAIM_IN, item, list));
    return item;
}

static struct claim *of_all(struct walk *w, struct claim *list, struct claim *item,
                            struct claim *condition)
{
    struct keys parts = {{list, item, condition}, 3};
    return keyed(w, CLAIM_ALL, NULL, 0, &parts);
}

/* Some of the items of a list or scan, as if a filter with an unknown condition had chosen them. */
static struct claim *first_value(struct walk *w, const struct node *n)
{
    struct claims *c = &w->claims;
    struct claim *list = n->kind == NODE_FIRST ? value_of(w, n->a)
                                               : of_table(w, CLAIM_SCAN, n->ref.table,
                                                          keys_of(w, n->items, n->index));
    if (n->kind == NODE_PAGE) {
        (void)keys_of(w, n->items + n->index, n->count - n->index); /* they may read rows */
    }
    struct claim *item = claim_unknown(c);
    struct keys parts = {{list, item, claim_unknown(c), item}, 4};
    return keyed(w, CLAIM_SELECT, NULL, 0, &parts);
}

static struct claim *macro_value(struct walk *w, const struct node *n)
{
    struct claims *c = &w->claims;
    struct claim *list = value_of(w, n->a);
    const struct known *before = w->known;
    struct claim *item = item_of(w, list);
    w->slots[n->slot] = item;
    struct claim *condition = n->b == NULL ? claim_true(c) : value_of(w, n->b);
    assume(w, condition);
    struct claim *value = n->c == NULL ? item : value_of(w, n->c);
    w->known = before;
    if (n->ref.macro == MACRO_ALL) {
        return of_all(w, list, item, condition);
    }
    if (n->ref.macro == MACRO_EXISTS) {
        return claim_not(c, of_all(w, list, item, claim_not(c, condition)));
    }
    if (n->type->kind != TYPE_LIST) {
        return claim_unknown(c);
    }
    struct keys parts = {{list, item, condition, n->ref.macro == MACRO_MAP ? value : item}, 4};
    return keyed(w, CLAIM_SELECT, NULL, 0, &parts);
}

/* ---- expressions ---- */

/* What is evaluated only if the condition holds. */
static struct claim *value_if(struct walk *w, struct claim *condition, const struct node *n)
{
    const struct known *before = w->known;
    assume(w, condition);
    struct claim *value = value_of(w, n);
    w->known = before;
    return value;
}

static struct claim *logic_value(struct walk *w, const struct node *n)
{
    struct claims *c = &w->claims;
    struct claim *a = value_of(w, n->a);
    struct claim *not_a = claim_not(c, a);
    if (n->kind == NODE_NOT) {
        return not_a;
    }
    if (n->kind == NODE_OR) {
        return claim_implies(c, not_a, value_if(w, not_a, n->b));
    }
    struct claim *b = value_if(w, a, n->b);
    if (n->kind == NODE_AND) {
        return claim_of(c, CLAIM_AND, a, b);
    }
    struct keys choice = {{a, b, value_if(w, not_a, n->c)}, 3};
    return n->type->kind != TYPE_BOOL ? keyed(w, CLAIM_OTHER, NULL, NODE_COND, &choice)
                                      : claim_of(c, CLAIM_AND, claim_implies(c, a, b),
                                                 claim_implies(c, not_a, choice.at[2]));
}

static struct claim *comparison_value(struct walk *w, const struct node *n)
{
    struct claims *c = &w->claims;
    struct keys sides = {.count = 2};
    sides.at[0] = value_of(w, n->a);
    sides.at[1] = value_of(w, n->b);
    const bool turned = n->kind == NODE_GE || n->kind == NODE_LT;
    struct claim *plain = n->kind == NODE_EQ || n->kind == NODE_NE
                              ? keyed(w, CLAIM_OTHER, NULL, NODE_EQ, &sides)
                              : claim_of(c, CLAIM_AT_MOST, sides.at[turned], sides.at[!turned]);
    const bool opposite = n->kind == NODE_NE || n->kind == NODE_LT || n->kind == NODE_GT;
    return opposite ? claim_not(c, plain) : plain;
}

static struct claim *defined_value(struct walk *w, const struct node *n)
{
    const struct node *outer = w->use;
    for (uint32_t i = 0; i < n->count; i++) {
        w->slots[n->order[i]] = value_of(w, n->items[i]);
    }
    const struct bytes around = w->inside;
    w->use = outer != NULL ? outer : n;
    w->inside = n->ref.definition->name;
    struct claim *value = value_of(w, n->b);
    w->use = outer;
    w->inside = around;
    return value;
}

/* Sets what distinguishes a node from others of its kind, besides its operands. Returns false if it
 * equals no other node. */
static bool shape_of(struct walk *w, const struct node *n, struct claim *shape)
{
    shape->number = n->kind;
    if (n->kind == NODE_CALL) {
        const char *name = builtin_name(n->ref.builtin);
        const bool several = n->count > 1;
        shape->kind = several && strcmp(name, "min") == 0   ? CLAIM_MIN
                      : several && strcmp(name, "max") == 0 ? CLAIM_MAX
                                                            : CLAIM_OTHER;
        shape->ref = n->ref.builtin;
        shape->number = (uint64_t)(uint32_t)n->zone.offset_s << 32 |
                        (uint32_t)n->zone.history << 16 | n->choice << 1 | n->zone.summer;
    } else if (n->kind == NODE_TERM) {
        const struct table *changes = n->ref.term->changes;
        shape->ref = n->ref.term;
        shape->number = changes == NULL ? 0 : *writes_of(w, changes);
    } else if (n->kind == NODE_BALANCE) {
        shape->ref = n->ref.family;
        shape->number = *postings_of(w, n->ref.family);
    } else if (n->kind == NODE_ROUND) {
        shape->ref = n->type->measure;
        shape->number |= (uint64_t)n->mode << 8;
    } else if (n->kind == NODE_HAS_FIELD || n->kind == NODE_HAS_SLOT) {
        shape->number |= (uint64_t)(n->kind == NODE_HAS_SLOT ? n->slot : n->index) << 8;
    } else if (n->kind == NODE_IN_LIST) {
        *shape = (struct claim){.kind = CLAIM_IN, .parts = shape->parts, .count = shape->count};
    }
    return n->kind != NODE_TALLY && n->kind != NODE_RECORD;
}

static struct claim *other_value(struct walk *w, const struct node *n)
{
    /* a call and a balance have all their operands among the items */
    const bool items_alone = n->kind == NODE_CALL || n->kind == NODE_BALANCE;
    const struct node *const operands[] = {n->a, n->b, n->c};
    struct claim shape = {.kind = CLAIM_OTHER};
    shape.parts = arena_new(w->claims.arena, (size_t)n->count + 3, sizeof(struct claim *));
    for (size_t i = 0; i < 3 && !items_alone && n->kind != NODE_HAS_SLOT; i++) {
        if (operands[i] != NULL) {
            shape.parts[shape.count++] = value_of(w, operands[i]);
        }
    }
    for (uint32_t i = 0; i < n->count && n->kind != NODE_HAS_SLOT; i++) {
        shape.parts[shape.count++] = value_of(w, n->items[i]);
    }
    return shape_of(w, n, &shape) ? claim_make(&w->claims, shape) : claim_unknown(&w->claims);
}

static struct claim *table_value(struct walk *w, const struct node *n)
{
    if (n->kind == NODE_HAS_ROW) {
        struct keys keys = keys_of(w, n->a->items, n->a->count);
        return is_there(w, n->a, &keys);
    }
    if (n->kind == NODE_IN_TABLE) {
        struct keys keys = keys_of(w, &n->a, 1);
        return has_row(w, n->ref.table, &keys);
    }
    return n->kind == NODE_SCAN
               ? of_table(w, CLAIM_SCAN, n->ref.table, keys_of(w, n->items, n->count))
               : read_row(w, n);
}

static struct claim *value_of(struct walk *w, const struct node *n)
{
    const enum node_kind kind = n->kind;
    if (kind == NODE_LITERAL) {
        return claim_literal(&w->claims, n->type, n->constant);
    }
    if (kind == NODE_SLOT) {
        return w->slots[n->slot];
    }
    if (kind == NODE_CONVERT || kind == NODE_FIELD) {
        struct claim *a = value_of(w, n->a);
        return kind == NODE_FIELD ? field_of(w, a, n->index) : a;
    }
    if (kind == NODE_ROW || kind == NODE_SEEK || kind == NODE_SCAN || kind == NODE_HAS_ROW ||
        kind == NODE_IN_TABLE) {
        return table_value(w, n);
    }
    if (kind == NODE_NOT || kind == NODE_AND || kind == NODE_OR || kind == NODE_COND) {
        return logic_value(w, n);
    }
    if (node_is_comparison(kind)) {
        return comparison_value(w, n);
    }
    if (kind == NODE_MACRO) {
        return macro_value(w, n);
    }
    if (kind == NODE_PAGE || kind == NODE_FIRST) {
        return first_value(w, n);
    }
    return kind == NODE_DEFINED ? defined_value(w, n) : other_value(w, n);
}

/* ---- effects ---- */

/* `add` begins a row only if it can give all its fields a value. */
static bool add_begins(const struct table *t)
{
    for (uint32_t i = t->key_count; i < t->row->field_count; i++) {
        const struct field *f = &t->row->fields[i];
        if (!f->optional && f->type->kind != TYPE_INT && f->type->kind != TYPE_AMOUNT) {
            return false;
        }
    }
    return true;
}

static void renew_row(struct walk *w, const struct stmt *s)
{
    *writes_of(w, s->to.ref.table) = claims_fresh(&w->claims);
    if (s->kind == STMT_REMOVE) {
        *removals_of(w, s->to.ref.table) = claims_fresh(&w->claims);
    }
}

static void write_row(struct walk *w, const struct stmt *s)
{
    const struct table *t = s->to.ref.table;
    struct keys keys = keys_of(w, s->to.keys, s->to.key_count);
    if (s->kind == STMT_REMOVE) {
        renew_row(w, s);
        return;
    }
    (void)value_of(w, s->value);
    const bool begins = s->to.kind == PLACE_ROW || (s->kind == STMT_ADD && add_begins(t));
    const bool bounded = t->max > 0 && (t->key_count > 1 || t->walked);
    struct claim *there = has_row(w, t, &keys);
    if (!begins && !follows(w, there)) {
        report_row(w, there, s->to.token);
    } else if (begins && bounded && !follows(w, there)) {
        report(w, RULES_LINT_FULL, (struct span){s->to.token, s->to.token + 1});
    }
    renew_row(w, s);
    assume(w, has_row(w, t, &keys));
}

static bool is_covered(struct walk *w, struct claim *amount, struct claim *balance)
{
    struct claims *c = &w->claims;
    if (c->fuel <= 0) {
        return false;
    }
    if (amount == balance || amount == claim_zero(c) ||
        follows(w, claim_of(c, CLAIM_CAME_IN, amount, balance)) ||
        follows(w, claim_of(c, CLAIM_AT_MOST, amount, balance)) ||
        follows(w, claim_not(c, claim_of(c, CLAIM_AT_MOST, balance, amount)))) {
        return true;
    }
    const bool any = amount->kind == CLAIM_MIN;
    for (uint32_t i = 0; (any || amount->kind == CLAIM_MAX) && i < amount->count; i++) {
        if (is_covered(w, amount->parts[i], balance) == any) {
            return any;
        }
    }
    return amount->kind == CLAIM_MAX;
}

static struct claim *balance_of(struct walk *w, const struct place *place, struct keys *keys)
{
    return keyed(w, CLAIM_OTHER, place->ref.family, *postings_of(w, place->ref.family), keys);
}

static void renew_accounts(struct walk *w, const struct stmt *s)
{
    if (s->from.kind == PLACE_ACCOUNT) {
        *postings_of(w, s->from.ref.family) = claims_fresh(&w->claims);
    }
    if (s->to.kind == PLACE_ACCOUNT) {
        *postings_of(w, s->to.ref.family) = claims_fresh(&w->claims);
    }
}

/* Also the statements that only evaluate: let, emit, schedule, add to a tally. */
static void post(struct walk *w, const struct stmt *s)
{
    struct claim *amount = s->value == NULL ? NULL : value_of(w, s->value);
    struct keys from = keys_of(w, s->from.keys, s->from.key_count);
    struct keys to = keys_of(w, s->to.keys, s->to.key_count);
    for (uint32_t i = 0; i < s->arg_count; i++) {
        (void)value_of(w, s->args[i]);
    }
    if (s->when != NULL) {
        (void)value_of(w, s->when);
    }
    if (s->kind == STMT_SCHEDULE && s->event == w->event &&
        (w->reschedules++ > 0 || w->loops > 0)) {
        report(w, RULES_LINT_MULTIPLY, (struct span){s->name_token, s->name_token + 1});
    }
    if (amount == NULL) {
        return;
    }
    if (s->from.kind == PLACE_ACCOUNT && !s->from.ref.family->unlimited &&
        !is_covered(w, amount, balance_of(w, &s->from, &from))) {
        report(w, RULES_LINT_MONEY, span_place(w->p, s->from.token));
    }
    renew_accounts(w, s);
    if (s->to.kind == PLACE_ACCOUNT) { /* what came in can go out: clause 0.4 judges net effects */
        assume(w, claim_of(&w->claims, CLAIM_CAME_IN, amount, balance_of(w, &s->to, &to)));
    }
}

/* ---- statements ---- */

static void walk_block(struct walk *w, const struct block *block);

static bool writes_row(const struct stmt *s)
{
    return s->to.kind == PLACE_ROW || s->to.kind == PLACE_FIELD;
}

/* Before and after a loop: what its body changes is as some pass has left it. */
static void renew_all(struct walk *w, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *s = block->at[i];
        if (writes_row(s)) {
            renew_row(w, s);
        }
        renew_accounts(w, s);
        renew_all(w, s->body);
        renew_all(w, s->other);
    }
}

/* What the block adds to what is known, which stays as it was. */
static struct claim *walk_branch(struct walk *w, struct claim *condition, const struct block *block)
{
    const struct known *before = w->known;
    const uint32_t reschedules = w->reschedules;
    assume(w, condition);
    walk_block(w, block);
    w->reschedules = reschedules;
    struct claim *learnt = known_since(&w->claims, w->known, before);
    w->known = before;
    return learnt;
}

static void walk_if(struct walk *w, const struct stmt *s)
{
    struct claims *c = &w->claims;
    const size_t size = w->edition_count * sizeof *w->editions;
    struct claim *condition = value_of(w, s->value);
    uint64_t *first = w->editions;
    uint64_t *second = mem_copy(first, size);
    struct claim *yes = walk_branch(w, condition, s->body);
    w->editions = second;
    struct claim *no = walk_branch(w, claim_not(c, condition), s->other);
    w->editions = first;
    for (size_t i = 0; i < w->edition_count; i++) {
        first[i] = first[i] == second[i] ? first[i] : claims_fresh(c);
    }
    free(second);
    assume(w, claim_implies(c, claim_not(c, yes), no));
}

/* The operands that are evaluated for each item before any block runs. */
static void walk_each(struct walk *w, struct claim *list, uint32_t slot, const struct node *a,
                      const struct node *b)
{
    const struct known *before = w->known;
    w->slots[slot] = item_of(w, list);
    (void)value_of(w, a);
    if (b != NULL) {
        (void)value_of(w, b);
    }
    w->known = before;
}

/* What holds if the body has run for every item. */
static struct claim *walk_loop(struct walk *w, struct claim *list, uint32_t slot,
                               const struct block *body)
{
    const struct known *before = w->known;
    renew_all(w, body);
    struct claim *item = item_of(w, list);
    w->slots[slot] = item;
    w->loops++;
    struct claim *learnt = walk_branch(w, claim_true(&w->claims), body);
    w->loops--;
    w->known = before;
    renew_all(w, body);
    return of_all(w, list, item, learnt);
}

static void walk_clear(struct walk *w, const struct stmt *s)
{
    struct claim *lists[2];
    for (size_t i = 0; i < 2; i++) {
        lists[i] = value_of(w, s->sides[i].list);
    }
    for (size_t i = 0; i < 2; i++) {
        walk_each(w, lists[i], s->sides[i].slot, s->sides[i].quantity, s->sides[i].price);
    }
    for (size_t i = 0; i < 2; i++) {
        w->slots[s->share_slot] = claim_unknown(&w->claims);
        (void)walk_loop(w, lists[i], s->sides[i].slot, i == 0 ? s->body : s->other);
    }
}

static void walk_statement(struct walk *w, const struct stmt *s)
{
    if (s->kind == STMT_LET) {
        w->slots[s->slot] = value_of(w, s->value);
    } else if (s->kind == STMT_REQUIRE) {
        struct claim *condition = value_of(w, s->value);
        if (!follows(w, condition)) {
            report(w, RULES_LINT_REQUIRE, span_condition(w->p, s->token));
        }
        assume(w, condition);
    } else if (s->kind == STMT_IF) {
        walk_if(w, s);
    } else if (s->kind == STMT_FOR) {
        assume(w, walk_loop(w, value_of(w, s->value), s->slot, s->body));
    } else if (s->kind == STMT_APPORTION) {
        (void)value_of(w, s->value);
        struct claim *list = value_of(w, s->list);
        walk_each(w, list, s->slot, s->weight, NULL);
        w->slots[s->share_slot] = claim_unknown(&w->claims);
        assume(w, walk_loop(w, list, s->slot, s->body));
    } else if (s->kind == STMT_CLEAR) {
        walk_clear(w, s);
    } else if (writes_row(s)) {
        write_row(w, s);
    } else {
        post(w, s);
    }
}

static void walk_block(struct walk *w, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        walk_statement(w, block->at[i]);
    }
}

void rules_lint(const struct rules_program *program, size_t index, void *to,
                void (*on_risk)(void *to, const struct rules_lint_finding *risk))
{
    require(index < program->event_count);
    require(on_risk != NULL);
    const struct event *e = program->events[index];
    struct arena arena;
    struct walk w = {.p = program, .told = {.arena = &arena}, .to = to, .on_risk = on_risk};
    w.event = e;
    w.inside = bytes_text("");
    arena_init(&arena, CLAIMS_ARENA_MAX);
    claims_init(&w.claims, &arena);
    w.edition_count = 2 * program->table_count + program->family_count + 1;
    w.editions = arena_new(&arena, w.edition_count, sizeof *w.editions);
    w.slots = arena_new(&arena, (size_t)e->slot_count + 1, sizeof(struct claim *));
    for (uint32_t i = 0; i < e->slot_count; i++) {
        w.slots[i] = claim_unknown(&w.claims);
    }
    if (e->dated != NULL) {
        (void)value_of(&w, e->dated);
    }
    walk_block(&w, e->body);
    arena_done(&arena);
}
