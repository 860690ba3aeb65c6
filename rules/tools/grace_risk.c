/* Follows `now` through each event, as a taint analysis does. Recursion follows the AST, whose
 * depth the parser limits. */
#include "rules/tools/grace_risk.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "rules/model/builtin.h"

/* What a value is computed from; a set of these. */
enum source {
    FROM_DATA = 1 << 0,         /* an argument, a row or a balance */
    FROM_CLOCK = 1 << 1,        /* it is a time or a day that moves with `now`, or contains one */
    FROM_STORED_CLOCK = 1 << 2, /* the same, but read from a row that this event has written */
    FROM_DEADLINE = 1 << 3,     /* whether the clock is before a time that is FROM_DATA */
    FROM_MOMENT = 1 << 4,       /* whether it equals one */
    FROM_CALENDAR = 1 << 5,     /* any other function of the clock: an hour, the day's price */
    CLOCKS = FROM_CLOCK | FROM_STORED_CLOCK,
};

enum { SHORTEST_MONTH_DAYS = 28 };

struct flow {
    unsigned sources;
    bool is_midnight;
    bool is_moved;     /* by a duration */
    bool is_ahead;     /* however late the clock is, this time or day is not in the past, */
    int128 days_ahead; /* and a day is at least so many after today */
};

/* An expression that the condition of an enclosing `if` has shown not to lie in the past. */
struct guard {
    const struct node *time;
    const struct guard *outer;
};

struct walk {
    const struct event *event;
    struct flow *slots;
    unsigned *tables;    /* the sources of what this event has written to each */
    unsigned tallies;    /* the same for all tallies together */
    size_t changes;      /* of those two */
    unsigned conditions; /* the sources that decide whether the current statement runs */
    const struct guard *guards;
    struct rules_grace_risk risk;
};

static struct flow flow_of(struct walk *w, const struct node *n);

/* ---- expressions ---- */

static bool is_call(const struct node *n, const char *name)
{
    return n->kind == NODE_CALL && strcmp(builtin_name(n->ref.builtin), name) == 0;
}

static bool is_time(const struct type *type)
{
    return type->kind == TYPE_DATE || type->kind == TYPE_TIMESTAMP;
}

static bool holds_time(const struct type *type)
{
    bool holds = is_time(type);
    if (type->kind == TYPE_LIST && type->item != NULL) {
        holds = holds_time(type->item);
    }
    for (uint32_t i = 0; type->kind == TYPE_RECORD && i < type->field_count; i++) {
        holds = holds || holds_time(type->fields[i].type);
    }
    return holds;
}

static unsigned without(unsigned sources, unsigned removed)
{
    return sources & ~removed;
}

/* To compute with the clock, or to look something up by it, is to consult a calendar. */
static unsigned as_calendar(unsigned sources)
{
    return (sources & CLOCKS) != 0 ? without(sources, CLOCKS) | FROM_CALENDAR : sources;
}

/* The clock in a record or a list is in its times, not in its other parts. */
static unsigned as_part(unsigned sources, const struct type *part)
{
    return holds_time(part) ? sources : without(sources, CLOCKS);
}

static unsigned sources_of(struct walk *w, const struct node *n)
{
    return n == NULL ? 0 : flow_of(w, n).sources;
}

static unsigned sources_of_all(struct walk *w, struct node *const *nodes, uint32_t count)
{
    unsigned sources = 0;
    for (uint32_t i = 0; i < count; i++) {
        sources |= sources_of(w, nodes[i]);
    }
    return sources;
}

/* Only a time from an argument or a row is a deadline. One in the text or in a term may as well be
 * the first day of a price, and a time of day may be where a night tariff begins. */
static unsigned comparison_sources(struct walk *w, const struct node *n)
{
    const struct flow left = flow_of(w, n->a);
    const struct flow right = flow_of(w, n->b);
    const unsigned a = without(left.sources, FROM_STORED_CLOCK);
    const unsigned b = without(right.sources, FROM_STORED_CLOCK);
    const unsigned other = (a & FROM_CLOCK) != 0 ? b : a;
    const bool at_midnight = left.is_midnight || right.is_midnight || n->a->type->kind == TYPE_DATE;
    const bool is_time_of_day = at_midnight && (left.is_moved || right.is_moved);
    if (((a | b) & FROM_CLOCK) == 0 || (other & (FROM_CLOCK | FROM_DATA)) != FROM_DATA ||
        is_time_of_day) {
        return as_calendar(a | b);
    }
    const bool is_equality = n->kind == NODE_EQ || n->kind == NODE_NE;
    return without(a | b, FROM_CLOCK) | (is_equality ? FROM_MOMENT : FROM_DEADLINE);
}

static unsigned macro_sources(struct walk *w, const struct node *n)
{
    const unsigned list = sources_of(w, n->a);
    w->slots[n->slot] = (struct flow){.sources = list};
    return as_part(list, n->type) | sources_of(w, n->b) | sources_of(w, n->c);
}

static bool is_further_ahead(struct flow a, struct flow b)
{
    return a.is_ahead && (!b.is_ahead || a.days_ahead > b.days_ahead);
}

static struct flow extreme_flow(struct walk *w, const struct node *n)
{
    struct flow extreme = flow_of(w, n->items[0]);
    unsigned sources = extreme.sources;
    for (uint32_t i = 1; i < n->count; i++) {
        const struct flow item = flow_of(w, n->items[i]);
        sources |= item.sources;
        if (is_call(n, "max") ? is_further_ahead(item, extreme) : is_further_ahead(extreme, item)) {
            extreme = item;
        }
    }
    extreme.sources = sources;
    return extreme;
}

/* A step that does not depend on the clock is taken not to be negative: if it were, the timer would
 * fail without a pause too. */
static struct flow shifted(struct flow from, const struct node *step, unsigned step_sources,
                           int days_per_step)
{
    const int128 steps = step->kind == NODE_LITERAL ? step->constant.as.number : 0;
    from.sources |= step_sources;
    from.days_ahead += steps * days_per_step;
    from.is_ahead = from.is_ahead && from.days_ahead >= 0 && (step_sources & FROM_CALENDAR) == 0;
    return from;
}

static struct flow call_flow(struct walk *w, const struct node *n)
{
    if (is_call(n, "min") || is_call(n, "max")) {
        return extreme_flow(w, n);
    }
    const struct flow first = flow_of(w, n->items[0]);
    const unsigned others = sources_of_all(w, n->items + 1, n->count - 1);
    if (is_call(n, "day")) {
        return first;
    }
    if (is_call(n, "midnight")) {
        return (struct flow){.sources = first.sources,
                             .is_midnight = true,
                             .is_ahead = first.is_ahead && first.days_ahead > 0};
    }
    if (is_call(n, "add_days") || is_call(n, "add_months")) {
        return shifted(first, n->items[1], others,
                       is_call(n, "add_days") ? 1 : SHORTEST_MONTH_DAYS);
    }
    return (struct flow){.sources = as_calendar(first.sources | others)};
}

static struct flow defined_flow(struct walk *w, const struct node *n)
{
    for (uint32_t i = 0; i < n->count; i++) {
        w->slots[n->order[i]] = flow_of(w, n->items[i]);
    }
    return flow_of(w, n->b);
}

static struct flow operator_flow(struct walk *w, const struct node *n)
{
    const struct flow a = n->a == NULL ? (struct flow){0} : flow_of(w, n->a);
    const unsigned others =
        sources_of(w, n->b) | sources_of(w, n->c) | sources_of_all(w, n->items, n->count);
    if (!holds_time(n->type)) {
        return (struct flow){.sources = as_calendar(a.sources | others)};
    }
    struct flow result = {.sources = a.sources | others, .is_midnight = a.is_midnight};
    if (n->kind == NODE_ADD) {
        result = shifted(a, n->b, others, 0);
    }
    result.is_moved =
        n->type->kind == TYPE_TIMESTAMP && (n->kind == NODE_ADD || n->kind == NODE_SUBTRACT);
    return result;
}

static struct flow computed_flow(struct walk *w, const struct node *n)
{
    if (node_is_comparison(n->kind)) {
        return (struct flow){.sources = comparison_sources(w, n)};
    }
    switch (n->kind) {
    case NODE_NOW:
        return (struct flow){.sources = FROM_CLOCK, .is_ahead = true};
    case NODE_SLOT:
        return w->slots[n->slot];
    case NODE_HAS_SLOT:
        return (struct flow){.sources = FROM_DATA};
    case NODE_CALL:
        return call_flow(w, n);
    case NODE_DEFINED:
        return defined_flow(w, n);
    case NODE_MACRO:
        return (struct flow){.sources = macro_sources(w, n)};
    case NODE_TERM:
        return (struct flow){.sources = as_calendar(sources_of(w, n->a))};
    case NODE_ROW:
    case NODE_SEEK:
    case NODE_SCAN:
    case NODE_PAGE:
        return (struct flow){.sources = FROM_DATA | w->tables[n->ref.table->index] |
                                        as_calendar(sources_of_all(w, n->items, n->count))};
    case NODE_IN_TABLE:
        return (struct flow){.sources = FROM_DATA |
                                        without(w->tables[n->ref.table->index], CLOCKS) |
                                        as_calendar(sources_of(w, n->a))};
    case NODE_BALANCE:
        return (struct flow){.sources =
                                 FROM_DATA | as_calendar(sources_of_all(w, n->items, n->count))};
    case NODE_TALLY:
        return (struct flow){.sources = FROM_DATA | as_part(w->tallies, n->type) |
                                        as_calendar(sources_of_all(w, n->items, n->count))};
    case NODE_FIELD:
    case NODE_HAS_FIELD:
    case NODE_HAS_ROW:
        return (struct flow){.sources = as_part(sources_of(w, n->a), n->type)};
    default:
        return operator_flow(w, n);
    }
}

/* Whether two expressions are written alike. Only those that can name a deadline are compared. */
static bool is_same(const struct node *a, const struct node *b)
{
    if (a->kind != b->kind || a->count != b->count) {
        return false;
    }
    if (a->kind == NODE_SLOT) {
        return a->slot == b->slot;
    }
    if (a->kind == NODE_FIELD) {
        return a->index == b->index && is_same(a->a, b->a);
    }
    bool same = (a->kind == NODE_DEFINED && a->ref.definition == b->ref.definition) ||
                (a->kind == NODE_ROW && a->ref.table == b->ref.table);
    for (uint32_t i = 0; same && i < a->count; i++) {
        same = is_same(a->items[i], b->items[i]);
    }
    return same;
}

static struct flow flow_of(struct walk *w, const struct node *n)
{
    struct flow flow = computed_flow(w, n);
    for (const struct guard *g = w->guards; g != NULL && !flow.is_ahead; g = g->outer) {
        if (is_same(g->time, n)) {
            flow = (struct flow){.sources = flow.sources, .is_ahead = true};
        }
    }
    return flow;
}

/* ---- statements ---- */

static void walk_block(struct walk *w, const struct block *block);

static void report(struct walk *w, enum rules_grace_risk_kind kind, const struct stmt *s)
{
    if (w->risk.kind == RULES_GRACE_SAFE) {
        w->risk = (struct rules_grace_risk){kind, w->event->name, s->line};
    }
}

/* An event that named parties sign keeps the present time whenever it is accepted then. */
static void walk_posting(struct walk *w, const struct stmt *s)
{
    const unsigned accounts = sources_of_all(w, s->from.keys, s->from.key_count) |
                              sources_of_all(w, s->to.keys, s->to.key_count);
    const unsigned sources = sources_of(w, s->value) | as_calendar(accounts) | w->conditions;
    if (w->event->signed_by != SIGNED_BY_PARTIES && (sources & FROM_CALENDAR) != 0) {
        report(w, RULES_GRACE_PRICE, s);
    }
}

/* A time goes only into the row's times, even if a calendar has rounded it to a working day. */
static unsigned stored_sources(struct walk *w, const struct node *value)
{
    const unsigned sources = sources_of(w, value);
    if ((sources & FROM_CALENDAR) != 0 && is_time(value->type)) {
        return FROM_STORED_CLOCK;
    }
    return (sources & FROM_CALENDAR) | ((sources & CLOCKS) != 0 ? FROM_STORED_CLOCK : 0);
}

static void walk_write(struct walk *w, const struct stmt *s)
{
    unsigned *written =
        s->to.kind == PLACE_TALLY ? &w->tallies : &w->tables[s->to.ref.table->index];
    unsigned kept = stored_sources(w, s->value) | (w->conditions & FROM_CALENDAR);
    for (uint32_t i = 0; i < s->to.key_count; i++) {
        kept |= stored_sources(w, s->to.keys[i]);
    }
    w->changes += without(kept, *written) != 0;
    *written |= kept;
}

/* A signed event that fails says so to its sender. A timer that fails ends its chain. */
static void walk_require(struct walk *w, const struct stmt *s)
{
    if (w->event->signed_by == SIGNED_BY_CLOCK &&
        without(sources_of(w, s->value), FROM_DATA) != 0) {
        report(w, RULES_GRACE_TIMER, s);
    }
}

/* So does one that has missed the only moment at which it goes on. */
static void walk_schedule(struct walk *w, const struct stmt *s)
{
    if (w->event->signed_by == SIGNED_BY_CLOCK &&
        (!flow_of(w, s->when).is_ahead || (w->conditions & FROM_MOMENT) != 0)) {
        report(w, RULES_GRACE_TIMER, s);
    }
}

/* Walks the block, knowing each `now <= X` or `X >= now` among the condition's conjuncts. */
static void walk_guarded(struct walk *w, const struct node *condition, const struct block *block)
{
    const struct guard *outer = w->guards;
    const struct node *last = condition->kind == NODE_AND ? condition->b : condition;
    const bool ascends = last->kind == NODE_LE || last->kind == NODE_LT;
    const bool descends = last->kind == NODE_GE || last->kind == NODE_GT;
    const struct guard guard = {ascends ? last->b : last->a, outer};
    if ((ascends || descends) && flow_of(w, ascends ? last->a : last->b).is_ahead) {
        w->guards = &guard;
    }
    if (condition->kind == NODE_AND) {
        walk_guarded(w, condition->a, block);
    } else {
        walk_block(w, block);
    }
    w->guards = outer;
}

static void walk_if(struct walk *w, const struct stmt *s)
{
    const unsigned outer = w->conditions;
    w->conditions |= sources_of(w, s->value);
    walk_guarded(w, s->value, s->body);
    walk_block(w, s->other);
    w->conditions = outer;
}

/* A pass can read what an earlier one has written, so the body is walked until nothing is new. */
static void walk_loop(struct walk *w, unsigned list, const struct block *body)
{
    const unsigned outer = w->conditions;
    size_t changes = 0;
    w->conditions |= without(list, CLOCKS);
    do {
        changes = w->changes;
        walk_block(w, body);
    } while (w->changes != changes);
    w->conditions = outer;
}

/* Binds the variable of a loop over the list. */
static unsigned bind_item(struct walk *w, uint32_t slot, const struct node *list)
{
    w->slots[slot] = (struct flow){.sources = sources_of(w, list)};
    return w->slots[slot].sources;
}

static void walk_apportion(struct walk *w, const struct stmt *s)
{
    const unsigned list = bind_item(w, s->slot, s->list);
    w->slots[s->share_slot] =
        (struct flow){.sources = sources_of(w, s->value) | sources_of(w, s->weight)};
    walk_loop(w, list, s->body);
}

static void walk_clear(struct walk *w, const struct stmt *s)
{
    unsigned orders = 0;
    for (size_t i = 0; i < 2; i++) {
        orders |= bind_item(w, s->sides[i].slot, s->sides[i].list);
        orders |= sources_of(w, s->sides[i].quantity) | sources_of(w, s->sides[i].price);
    }
    w->slots[s->share_slot] = w->slots[s->price_slot] = (struct flow){.sources = FROM_DATA};
    walk_loop(w, orders, s->body);
    walk_loop(w, orders, s->other);
}

static void walk_statement(struct walk *w, const struct stmt *s)
{
    switch (s->kind) {
    case STMT_LET:
        w->slots[s->slot] = flow_of(w, s->value);
        break;
    case STMT_IF:
        walk_if(w, s);
        break;
    case STMT_FOR:
        walk_loop(w, bind_item(w, s->slot, s->value), s->body);
        break;
    case STMT_APPORTION:
        walk_apportion(w, s);
        break;
    case STMT_CLEAR:
        walk_clear(w, s);
        break;
    case STMT_TRANSFER:
    case STMT_ISSUE:
    case STMT_RETIRE:
        walk_posting(w, s);
        break;
    case STMT_SET:
    case STMT_ADD:
    case STMT_REMOVE:
        walk_write(w, s);
        break;
    case STMT_REQUIRE:
        walk_require(w, s);
        break;
    case STMT_SCHEDULE:
        walk_schedule(w, s);
        break;
    case STMT_CLAUSE:
    case STMT_TALLY:
    case STMT_EMIT:
        break;
    }
}

static void walk_block(struct walk *w, const struct block *block)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        walk_statement(w, block->at[i]);
    }
}

static struct rules_grace_risk risk_of_event(const struct rules_program *p, const struct event *e)
{
    struct walk w = {.event = e,
                     .slots = mem_new((size_t)e->slot_count + 1, sizeof *w.slots),
                     .tables = mem_new(p->table_count + 1, sizeof *w.tables)};
    for (uint32_t i = 0; i < e->slot_count; i++) {
        w.slots[i].sources = FROM_DATA; /* arguments and the signer; the others are bound later */
    }
    walk_block(&w, e->body);
    free(w.slots);
    free(w.tables);
    return w.risk;
}

struct rules_grace_risk rules_grace_risk(const struct rules_program *program)
{
    require(program != NULL);
    struct rules_grace_risk risk = {.kind = RULES_GRACE_SAFE};
    for (size_t i = 0; i < program->event_count && risk.kind == RULES_GRACE_SAFE; i++) {
        risk = risk_of_event(program, program->events[i]);
    }
    return risk;
}
