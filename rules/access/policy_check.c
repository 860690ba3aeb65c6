#include "rules/access/policy_check.h"

#include "base/limits.h"
#include "base/require.h"
#include "rules/eval/cost.h"

static bool names_parties(const struct type *t)
{
    return t->kind == TYPE_PARTY ||
           (t->kind == TYPE_LIST && t->item != NULL && t->item->kind == TYPE_PARTY);
}

/* ---- subjects ---- */

/* Emitted events are not declared, so their type is the union of all `emit` statements. */
struct emitted {
    struct bytes name;
    bool found;
    struct field fields[RULES_FIELDS_MAX]; /* a NULL type: not available to policies */
    uint32_t count;
};

static const struct type *common_type(struct checker *k, const struct type *a, const struct type *b)
{
    if (a == NULL || type_equal(a, b)) {
        return a;
    }
    if (a->kind != b->kind || !type_is_text(a)) {
        return NULL;
    }
    struct type *wider = check_new_type(k, a->kind);
    wider->size_max = a->size_max > b->size_max ? a->size_max : b->size_max;
    return wider;
}

static void merge_field(struct checker *k, struct emitted *e, struct field f)
{
    const uint32_t i =
        policy_field(&(struct type){.fields = e->fields, .field_count = e->count}, f.name);
    if (i < e->count) {
        e->fields[i].type = common_type(k, e->fields[i].type, f.type);
    } else if (i < RULES_FIELDS_MAX) {
        const bool nested = f.type->kind == TYPE_RECORD || f.type->kind == TYPE_LIST;
        f.type = !nested || names_parties(f.type) ? f.type : NULL;
        e->fields[e->count++] = f;
    }
}

/* The parser limits the nesting of blocks. */
static void find_emits(struct checker *k, const struct block *b, struct emitted *e)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        const struct stmt *s = b->at[i];
        if (s->kind == STMT_EMIT && bytes_equal(s->name, e->name)) {
            e->found = true;
            for (uint32_t f = 0; f < s->value->type->field_count; f++) {
                merge_field(k, e, s->value->type->fields[f]);
            }
        }
        find_emits(k, s->body, e);
        find_emits(k, s->other, e);
    }
}

static struct type *record_of(struct checker *k, struct bytes name, const struct field *fields,
                              uint32_t count)
{
    struct type *t = check_new_type(k, TYPE_RECORD);
    t->name = name;
    t->fields = fields;
    t->field_count = count;
    return t;
}

static const struct type *emitted_type(struct checker *k, struct bytes name)
{
    struct emitted *e = compile_new(k->c, 1, ITEM_SIZE(*e));
    e->name = name;
    for (size_t i = 0; i < k->p->event_count; i++) {
        find_emits(k, k->p->events[i]->body, e);
    }
    uint32_t count = 0;
    for (uint32_t i = 0; i < e->count; i++) {
        if (e->fields[i].type != NULL) {
            e->fields[count++] = e->fields[i];
        }
    }
    return e->found ? record_of(k, name, e->fields, count) : NULL;
}

static void resolve_target(struct checker *k, struct policy_target *t, uint32_t token)
{
    static const char *const NOUNS[] = {"table", "account", "emitted event", "event"};
    const struct table *table = program_table(k->p, t->name);
    const struct family *family = program_family(k->p, t->name);
    const struct event *event = program_event(k->p, t->name);
    if (t->kind == RULES_SUBJECT_TABLE && table != NULL) {
        if (table->uses) {
            compile_fail(k->c, token,
                         "'%.*s' belongs to %.*s; a policy opens only its own contract's data",
                         BYTES_ARG(t->name), BYTES_ARG(table->owner));
        }
        t->type = table->row;
        t->prefix = table->prefix;
    } else if (t->kind == RULES_SUBJECT_ACCOUNT && family != NULL) {
        struct type *keys = record_of(k, t->name, family->keys, family->key_count);
        keys->key_count = family->key_count;
        t->type = keys;
        t->prefix = family->prefix;
    } else if (t->kind == RULES_SUBJECT_ARGUMENT && event != NULL) {
        t->type = record_of(k, t->name, event->args, event->arg_count);
    } else if (t->kind == RULES_SUBJECT_EMIT) {
        t->type = emitted_type(k, t->name);
    }
    if (t->type == NULL) {
        compile_fail(k->c, token, "%.*s has no %s '%.*s'%s", BYTES_ARG(k->p->facts.contract),
                     NOUNS[t->kind], BYTES_ARG(t->name),
                     table != NULL    ? "; write 'table' before a table"
                     : family != NULL ? "; write 'account' before an account"
                                      : "");
    }
}

struct policy_target *policy_check_subject(struct policy_checker *pc,
                                           const struct rules_subject *subject, uint32_t token)
{
    struct compile *c = pc->k.c;
    struct policy_target *t = policy_find_target(pc->policy, subject);
    if (t == NULL) {
        t = compile_new(c, 1, ITEM_SIZE(*t));
        t->kind = subject->kind;
        t->name = subject->name;
        resolve_target(&pc->k, t, token);
        t->used = compile_new(c, (size_t)t->type->field_count + 1, ITEM_SIZE(*t->used));
        compile_push(c, &pc->targets, t);
        pc->policy->targets = (struct policy_target **)pc->targets.at;
        pc->policy->target_count = pc->targets.count;
    }
    if (subject->argument.size > 0 &&
        policy_field(t->type, subject->argument) == t->type->field_count) {
        compile_fail(c, token, "%.*s has no argument '%.*s'", BYTES_ARG(t->name),
                     BYTES_ARG(subject->argument));
    }
    return t;
}

/* ---- expressions ---- */

static bool is_slot(const struct node *n, uint32_t slot)
{
    return n->kind == NODE_SLOT && n->slot == slot;
}

/* What an expression reads. */
struct survey {
    struct policy_checker *pc;
    struct policy_expr expr;
    bool *used; /* by field of `this`, or NULL */
    bool reads_reader;
};

/* The parser and the checker limit the depth of the tree. */
static void survey_node(struct survey *s, const struct node *n)
{
    if (n == NULL) {
        return;
    }
    if ((n->kind == NODE_FIELD || n->kind == NODE_HAS_FIELD) && is_slot(n->a, POLICY_SLOT_THIS)) {
        s->expr.reads_item = true;
        s->expr.reads_fields |= n->index >= n->a->type->key_count;
        if (s->used != NULL) {
            s->used[n->index] = true;
        }
        return;
    }
    if (is_slot(n, POLICY_SLOT_THIS)) { /* only the fields in `used` are decoded */
        compile_fail(s->pc->k.c, n->token, "'this' needs a field here, as in this.id");
    }
    s->reads_reader |= is_slot(n, POLICY_SLOT_READER);
    if (n->kind == NODE_ROW || n->kind == NODE_SEEK || n->kind == NODE_SCAN ||
        n->kind == NODE_IN_TABLE) {
        s->pc->statement->lookups[n->ref.table->index] = true;
        s->expr.reads_imports |= n->ref.table->index >= s->pc->policy->first_import;
    }
    survey_node(s, n->a);
    survey_node(s, n->b);
    survey_node(s, n->c);
    for (uint32_t i = 0; i < n->count; i++) {
        survey_node(s, n->items[i]);
    }
}

static struct survey survey(struct policy_checker *pc, struct node *n,
                            const struct policy_target *target)
{
    struct survey s = {.pc = pc, .expr.node = n, .used = target != NULL ? target->used : NULL};
    survey_node(&s, n);
    const struct rules_bound b = cost_step(pc->k.c, &(struct step){.kind = STEP_THEN, .value = n});
    if (b.steps > RULES_POLICY_STEPS_MAX) {
        compile_fail(pc->k.c, n->token,
                     "this expression may need %lld steps, and the limit is %d; look up one row "
                     "instead of scanning a table",
                     (long long)b.steps, RULES_POLICY_STEPS_MAX);
    }
    if (b.arena > RULES_POLICY_ARENA_MAX || b.bytes > RULES_POLICY_ARENA_MAX) {
        compile_fail(pc->k.c, n->token,
                     "this expression may need more than %d bytes of memory; read smaller rows",
                     RULES_POLICY_ARENA_MAX);
    }
    s.expr.steps = b.steps;
    if (pc->k.slot_count > pc->policy->slot_count) {
        pc->policy->slot_count = pc->k.slot_count;
    }
    return s;
}

static void open_scope(struct checker *k, const struct type *item, uint32_t token)
{
    k->mode = CHECK_BODY;
    k->locals = NULL;
    k->facts = NULL;
    k->slot_count = 0;
    const struct local *l = check_bind(k, bytes_text("this"), token, item);
    require(l->slot == POLICY_SLOT_THIS);
}

void policy_check_mandate(struct policy_checker *pc, struct node *condition)
{
    const struct table *mandates = pc->policy->mandates;
    open_scope(&pc->k, mandates->row, condition->token);
    pc->policy->in_force = survey(pc, check_condition(&pc->k, condition), NULL).expr;
    pc->policy->in_force.reads_imports |= mandates->index >= pc->policy->first_import;
    pc->statement->lookups[mandates->index] = true;
}

/* ---- routes ---- */

/* A field of the item, or of the row that a chain of lookups leads to. */
struct path {
    struct bytes field;
    size_t hop_count;
    const struct table *tables[RULES_POLICY_HOPS_MAX];
    struct bytes keys[RULES_POLICY_HOPS_MAX][RULES_KEYS_MAX];
};

/* Looks through definitions. `bound` maps their argument slots to the expressions passed. */
static const struct node *inline_definitions(const struct node *n, const struct node **bound)
{
    for (;;) {
        if (n->kind == NODE_SLOT && bound[n->slot] != NULL) {
            n = bound[n->slot];
            continue;
        }
        if (n->kind != NODE_DEFINED) {
            return n;
        }
        for (uint32_t i = 0; i < n->count; i++) {
            if (!is_slot(n->items[i], n->order[i])) {
                bound[n->order[i]] = n->items[i];
            }
        }
        n = n->b;
    }
}

static bool same_row(const struct path *a, const struct path *b)
{
    bool same = a->hop_count == b->hop_count;
    for (size_t i = 0; same && i < a->hop_count; i++) {
        same = a->tables[i] == b->tables[i];
        for (uint32_t k = 0; same && k < a->tables[i]->key_count; k++) {
            same = bytes_equal(a->keys[i][k], b->keys[i][k]);
        }
    }
    return same;
}

/* `depth` counts the lookups that follow this one. */
static bool find_path(const struct node *n, const struct node **bound, size_t depth,
                      struct path *ret)
{
    n = inline_definitions(n, bound);
    if (n->kind != NODE_FIELD) {
        return false;
    }
    const struct node *row = inline_definitions(n->a, bound);
    *ret = (struct path){0};
    if (!is_slot(row, POLICY_SLOT_THIS)) {
        if (row->kind != NODE_ROW || row->count == 0 || depth == RULES_POLICY_HOPS_MAX ||
            (row->ref.table->uses && depth > 0)) {
            return false;
        }
        for (uint32_t i = 0; i < row->count; i++) {
            struct path key;
            if (!find_path(row->items[i], bound, depth + 1, &key) ||
                (i > 0 && !same_row(ret, &key))) {
                return false;
            }
            if (i == 0) {
                *ret = key;
            }
            ret->keys[ret->hop_count][i] = key.field;
        }
        ret->tables[ret->hop_count++] = row->ref.table;
    }
    ret->field = row->type->fields[n->index].name;
    return true;
}

static enum rules_route_kind plan_route(struct policy_checker *pc, struct policy_rule *r)
{
    const struct node *party = r->party.node;
    if (party == NULL || !r->party.reads_item) {
        if (r->condition.node != NULL) {
            return r->condition.reads_item ? RULES_ROUTE_SCAN : RULES_ROUTE_UNIFORM;
        }
        if (party == NULL) {
            return RULES_ROUTE_PUBLIC;
        }
        if (party->kind != NODE_LITERAL || party->type->kind != TYPE_PARTY) {
            return RULES_ROUTE_UNIFORM;
        }
        r->route.party = party->constant.as.text;
        return RULES_ROUTE_HEADER;
    }
    struct path *path = compile_new(pc->k.c, 1, ITEM_SIZE(*path));
    const struct node **bound = compile_new(pc->k.c, pc->k.slot_count, ITEM_SIZE(struct node *));
    if (!find_path(party, bound, 0, path)) {
        return RULES_ROUTE_SCAN;
    }
    r->route.party = path->field;
    r->route.hop_count = path->hop_count;
    for (size_t i = 0; i < path->hop_count; i++) {
        const struct table *t = path->tables[i];
        r->route.hops[i] = (struct rules_hop){t->owner, t->name, path->keys[i], t->key_count};
    }
    return path->hop_count == 0 ? RULES_ROUTE_FIELD : RULES_ROUTE_LOOKUP;
}

/* ---- rules ---- */

static void charge(struct policy_checker *pc, struct policy_target *target,
                   const struct policy_rule *r, uint32_t token)
{
    target->steps += r->party.steps + r->condition.steps;
    if (r->party.node != NULL && r->route.representatives) {
        const struct type *t = r->party.node->type;
        const int64_t parties = t->kind == TYPE_LIST ? t->list_max : 1;
        target->steps += parties * (COST_ROW + pc->policy->in_force.steps);
    }
    if (target->steps > RULES_POLICY_STEPS_MAX) {
        compile_fail(pc->k.c, token,
                     "the rules for '%.*s' may need %lld steps together, and the limit is %d",
                     BYTES_ARG(target->name), (long long)target->steps, RULES_POLICY_STEPS_MAX);
    }
}

static struct policy_expr guard_of(struct policy_checker *pc, const struct node *condition)
{
    for (const struct node *n = condition; n != NULL; n = n->kind == NODE_AND ? n->a : NULL) {
        struct survey s = {.pc = pc, .expr.node = n};
        survey_node(&s, n);
        if (!s.expr.reads_item) {
            return s.expr;
        }
    }
    return (struct policy_expr){0};
}

void policy_check_rule(struct policy_checker *pc, const struct rules_subject *subject,
                       const struct policy_reader_syntax *reader)
{
    struct checker *k = &pc->k;
    if (pc->rules.count == RULES_POLICY_RULES_MAX) {
        compile_fail(k->c, reader->token, "a policy has at most %d pairs of subject and reader",
                     RULES_POLICY_RULES_MAX);
    }
    struct policy_target *target = policy_check_subject(pc, subject, reader->token);
    struct policy_rule *r = compile_new(k->c, 1, ITEM_SIZE(*r));
    r->route.subject = *subject;
    r->route.representatives = reader->representatives;
    r->target = target;
    r->anyone = reader->variable.size > 0;
    open_scope(k, target->type, reader->token);
    if (r->anyone) {
        (void)check_bind(k, reader->variable, reader->token, check_new_type(k, TYPE_PARTY));
    }
    if (reader->condition != NULL) {
        const struct survey s = survey(pc, check_condition(k, reader->condition), target);
        if (r->anyone && !s.reads_reader) {
            compile_fail(k->c, reader->token,
                         "the condition does not mention '%.*s', so it would admit everybody; "
                         "write 'everybody if' if that is intended",
                         BYTES_ARG(reader->variable));
        }
        r->condition = s.expr;
        r->guard = guard_of(pc, s.expr.node);
        presence_assume(k, r->condition.node, true);
    }
    if (reader->party != NULL) {
        struct node *party = check_expr(k, reader->party, NULL);
        check_party(k, party);
        if (!names_parties(party->type)) {
            compile_fail(k->c, reader->token,
                         "a reader is a party or a list of parties, not %s; for a condition, "
                         "write 'anyone as who if'",
                         check_type_text(k, party->type));
        }
        r->party = survey(pc, party, target).expr;
    }
    charge(pc, target, r, reader->token);
    r->route.kind = plan_route(pc, r);
    compile_push(k->c, &pc->rules, r);
    pc->policy->rules = (struct policy_rule **)pc->rules.at;
    pc->policy->facts.route_count = pc->rules.count;
}
