/* Evaluates a read policy with the contract language's evaluator. */
#include "rules/access/policy_model.h"

#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/input.h"

enum { SECONDS_PER_DAY = 86400 };

/* A machine that is set up on first use and caches rows from one expression to the next. */
struct evaluator {
    struct arena arena;
    struct machine *machine;
};

/* The state of one call. */
struct decision {
    const struct rules_policy *policy;
    const struct rules_policy_reader *reader;
    const struct policy_target *target;
    struct arena arena;
    const struct value *item; /* NULL: none, or it does not decode */
    bool has_fields;          /* false for a deleted row */
    bool imports_checked, imports_valid;
    /* Two, so that the parties of a rule stay valid while conditions are evaluated for them. */
    struct evaluator parties, conditions;
};

static void decision_init(struct decision *d, const struct rules_policy *policy,
                          const struct rules_policy_reader *reader)
{
    require(policy != NULL);
    *d = (struct decision){.policy = policy, .reader = reader};
    arena_init(&d->arena, (size_t)RULES_APPLY_ARENA_MAX);
    arena_init(&d->parties.arena, (size_t)RULES_APPLY_ARENA_MAX);
    arena_init(&d->conditions.arena, (size_t)RULES_APPLY_ARENA_MAX);
}

static void decision_done(struct decision *d)
{
    arena_done(&d->arena);
    arena_done(&d->parties.arena);
    arena_done(&d->conditions.arena);
}

/* ---- items ---- */

static bool decode_value(struct decision *d, const struct raw *raw, uint32_t field,
                         struct value *values)
{
    return !d->target->used[field] ||
           input_valid(raw, d->target->type->fields[field].type, d->policy->program->env.registry,
                       &d->arena, &values[field]);
}

static bool decode_keys(struct decision *d, const struct rules_item *item, struct value *values)
{
    const struct type *type = d->target->type;
    if (type->key_count == 0) {
        return true;
    }
    if (item->keys != NULL) {
        bool valid = item->keys->kind == RAW_LIST && item->keys->as.list.count == type->key_count;
        for (uint32_t i = 0; valid && i < type->key_count; i++) {
            valid = decode_value(d, &item->keys->as.list.items[i], i, values);
        }
        return valid;
    }
    const struct bytes prefix = d->target->prefix;
    if (!bytes_has_prefix(item->key, prefix)) {
        return false;
    }
    struct cursor c =
        cursor_of(bytes_of(item->key.data + prefix.size, item->key.size - prefix.size));
    for (uint32_t i = 0; i < type->key_count; i++) {
        if (!canon_read_key(&c, type->fields[i].type, &d->arena, &values[i])) {
            return false;
        }
    }
    return cursor_done(&c);
}

static bool decode_record(struct decision *d, const struct raw *record, struct value *values)
{
    const struct type *type = d->target->type;
    bool valid = record->kind == RAW_RECORD;
    for (size_t i = 0; valid && i < record->as.record.count; i++) {
        const struct raw_field *f = &record->as.record.fields[i];
        const uint32_t field = policy_field(type, f->name);
        if (field >= type->key_count && field < type->field_count) {
            valid = !values[field].present && decode_value(d, &f->value, field, values);
        }
    }
    return valid;
}

static bool decode_fields(struct decision *d, const struct rules_item *item, struct value *values)
{
    if (item->fields != NULL) {
        return decode_record(d, item->fields, values);
    }
    if (item->stored.size == 0) {
        return false;
    }
    if (d->target->kind == RULES_SUBJECT_TABLE) {
        struct cursor c = cursor_of(item->stored);
        return canon_read_row(&c, d->target->type, d->target->type, &d->arena, values);
    }
    struct raw record;
    return input_decode(arena_copy(&d->arena, item->stored), &d->arena, &record) &&
           decode_record(d, &record, values);
}

static void decode_item(struct decision *d, const struct rules_item *item)
{
    d->target = policy_find_target(d->policy, &item->subject);
    if (d->target == NULL) {
        return;
    }
    const struct type *type = d->target->type;
    struct value *values = arena_new(&d->arena, (size_t)type->field_count + 1, sizeof *values);
    if (!decode_keys(d, item, values)) {
        return;
    }
    d->item = values;
    d->has_fields = decode_fields(d, item, values);
}

/* ---- expressions ---- */

/* The ledger checks a contract's `uses` against their owners, but it never compiles a policy. */
static bool imports_valid(struct decision *d)
{
    const struct rules_policy_facts *facts = &d->policy->facts;
    const struct rules_store *store = d->reader->store;
    if (d->imports_checked) {
        return d->imports_valid;
    }
    d->imports_checked = true;
    for (size_t i = 0; store->owner != NULL && i < facts->import_count; i++) {
        const struct rules_program *owner = store->owner(store->ctx, facts->imports[i]);
        struct errtext why;
        if (owner == NULL || failed(rules_policy_uses_check(d->policy, owner, &why))) {
            return false;
        }
    }
    d->imports_valid = true;
    return true;
}

/* May invalidate the evaluator's earlier results. */
static struct machine *machine_of(const struct decision *d, struct evaluator *e)
{
    if (e->machine == NULL || e->arena.used > RULES_POLICY_ARENA_MAX) {
        arena_reset(&e->arena);
        struct machine *m = arena_new(&e->arena, 1, sizeof *m);
        machine_init(m, d->policy->program, d->reader->store, &e->arena);
        m->in_test = true; /* an absent field is a fault, not a bug */
        m->now = (struct civil_time){d->reader->now.seconds, d->reader->now.nanos};
        m->has_legal = true;
        m->legal = (int32_t)(d->reader->now.seconds / SECONDS_PER_DAY);
        m->frame = arena_new(&e->arena, d->policy->slot_count, sizeof *m->frame);
        e->machine = m;
    }
    return e->machine;
}

/* False on a fault. */
static bool try_eval(struct machine *m, const struct node *n, struct value *ret)
{
    if (setjmp(m->stop) != 0) {
        return false;
    }
    eval_into(m, n, ret);
    return true;
}

static struct value party_value(struct bytes party)
{
    return (struct value){.as.text = party, .present = true};
}

static bool evaluate(struct decision *d, struct evaluator *with, const struct policy_expr *e,
                     struct bytes reader, struct value *ret)
{
    if ((e->reads_item && d->item == NULL) || (e->reads_fields && !d->has_fields) ||
        (e->reads_imports && !imports_valid(d))) {
        return false;
    }
    struct machine *m = machine_of(d, with);
    m->frame[POLICY_SLOT_THIS] = (struct value){.as.fields = d->item, .present = true};
    m->frame[POLICY_SLOT_READER] = party_value(reader);
    return try_eval(m, e->node, ret);
}

static bool holds(struct decision *d, const struct policy_expr *condition, struct bytes reader)
{
    struct value v;
    return condition->node == NULL ||
           (evaluate(d, &d->conditions, condition, reader, &v) && v.as.truth);
}

/* The parties that a rule names, valid until the next call. */
static size_t parties_of(struct decision *d, const struct policy_rule *r, const struct value **ret)
{
    struct value *v = arena_new(&d->arena, 1, sizeof *v);
    if (!evaluate(d, &d->parties, &r->party, (struct bytes){0}, v)) {
        return 0;
    }
    const bool list = r->party.node->type->kind == TYPE_LIST;
    *ret = list ? v->as.list.items : v;
    return list ? v->as.list.count : 1;
}

/* ---- readers ---- */

static bool owns(const struct rules_policy_reader *reader, struct bytes party)
{
    for (size_t i = 0; i < reader->party_count; i++) {
        if (bytes_equal(reader->parties[i], party)) {
            return true;
        }
    }
    return reader->owns != NULL && reader->owns(reader->ctx, party);
}

static bool represents(struct decision *d, struct bytes holder)
{
    const struct rules_policy *p = d->policy;
    if (p->mandates == NULL || (p->in_force.reads_imports && !imports_valid(d))) {
        return false;
    }
    holder = arena_copy(&d->arena, holder); /* the row cache recognizes keys by address */
    for (size_t i = 0; i < d->reader->party_count; i++) {
        struct machine *m = machine_of(d, &d->conditions);
        struct value keys[2];
        struct value in_force;
        keys[p->facts.agent_key] = party_value(d->reader->parties[i]);
        keys[1 - p->facts.agent_key] = party_value(holder);
        const struct value *row = overlay_row(m, p->mandates, keys)->now;
        m->frame[POLICY_SLOT_THIS] = (struct value){.as.fields = row, .present = true};
        if (row != NULL && try_eval(m, p->in_force.node, &in_force) && in_force.as.truth) {
            return true;
        }
    }
    return false;
}

enum match { MATCH_NONE, MATCH_MANDATE, MATCH_DIRECT };

/* Whether the rule names the reader, whatever its condition. Sets *ret_holder for MATCH_MANDATE. */
static enum match match_party(struct decision *d, const struct policy_rule *r,
                              struct bytes *ret_holder)
{
    if (r->party.node == NULL) {
        return r->anyone && d->reader->party_count == 0 ? MATCH_NONE : MATCH_DIRECT;
    }
    const struct value *parties = NULL;
    const size_t count = parties_of(d, r, &parties);
    for (size_t i = 0; i < count; i++) {
        if (owns(d->reader, parties[i].as.text)) {
            return MATCH_DIRECT;
        }
    }
    for (size_t i = 0; r->route.representatives && i < count; i++) {
        if (represents(d, parties[i].as.text)) {
            *ret_holder = arena_copy(&d->arena, parties[i].as.text);
            return MATCH_MANDATE;
        }
    }
    return MATCH_NONE;
}

static bool meets(struct decision *d, const struct policy_rule *r, const struct policy_expr *e)
{
    for (size_t i = 0; r->anyone && i < d->reader->party_count; i++) {
        if (holds(d, e, d->reader->parties[i])) {
            return true;
        }
    }
    return !r->anyone && holds(d, e, (struct bytes){0});
}

static bool covers(const struct decision *d, const struct policy_rule *r, struct bytes argument)
{
    const struct bytes opened = r->route.subject.argument;
    return r->target == d->target && (opened.size == 0 || bytes_equal(opened, argument));
}

static bool is_indexed(const struct policy_rule *r)
{
    return r->route.kind == RULES_ROUTE_FIELD || r->route.kind == RULES_ROUTE_LOOKUP;
}

bool rules_policy_allows(const struct rules_policy *policy, const struct rules_item *item,
                         const struct rules_policy_reader *reader, struct buf *ret_represented)
{
    struct decision d;
    decision_init(&d, policy, reader);
    decode_item(&d, item);
    enum match best = MATCH_NONE;
    struct bytes represented = {0};
    for (size_t i = 0; i < policy->facts.route_count && best != MATCH_DIRECT; i++) {
        const struct policy_rule *r = policy->rules[i];
        struct bytes holder = {0};
        const enum match match =
            covers(&d, r, item->subject.argument) ? match_party(&d, r, &holder) : MATCH_NONE;
        if (match > best && meets(&d, r, &r->condition)) {
            best = match;
            represented = holder;
        }
    }
    if (best == MATCH_MANDATE && ret_represented != NULL) {
        buf_put_bytes(ret_represented, represented);
    }
    decision_done(&d);
    return best != MATCH_NONE;
}

/* Evaluates the parts of a rule that do not depend on the item. */
static enum rules_reach reach_of(struct decision *d, const struct policy_rule *r)
{
    struct bytes holder;
    const bool named = r->party.reads_item ? d->reader->party_count > 0 || d->reader->owns != NULL
                                           : match_party(d, r, &holder) != MATCH_NONE;
    if (!named || !meets(d, r, &r->guard)) {
        return RULES_REACH_NONE;
    }
    if (is_indexed(r)) {
        return RULES_REACH_INDEXED;
    }
    return r->route.kind == RULES_ROUTE_SCAN ? RULES_REACH_SCAN : RULES_REACH_ALL;
}

enum rules_reach rules_policy_reach(const struct rules_policy *policy,
                                    const struct rules_subject *subject,
                                    const struct rules_policy_reader *reader)
{
    struct decision d;
    decision_init(&d, policy, reader);
    d.target = policy_find_target(policy, subject);
    enum rules_reach widest = RULES_REACH_NONE;
    for (size_t i = 0; i < policy->facts.route_count && widest != RULES_REACH_ALL; i++) {
        if (covers(&d, policy->rules[i], subject->argument)) {
            const enum rules_reach reach = reach_of(&d, policy->rules[i]);
            widest = reach > widest ? reach : widest;
        }
    }
    decision_done(&d);
    return widest;
}

bool rules_policy_removes(const struct rules_policy *policy, const struct rules_subject *subject,
                          struct bytes party)
{
    const struct policy_target *target = policy_find_target(policy, subject);
    if (target == NULL || !target->only) {
        return false;
    }
    for (size_t i = 0; i < policy->facts.route_count; i++) {
        const struct rules_route *route = &policy->rules[i]->route;
        if (policy->rules[i]->target == target &&
            (route->kind == RULES_ROUTE_PUBLIC ||
             (route->kind == RULES_ROUTE_HEADER && bytes_equal(route->party, party)))) {
            return false;
        }
    }
    return true;
}

bool rules_policy_hides(const struct rules_policy *policy, const struct rules_subject *subject)
{
    const struct policy_target *target = policy_find_target(policy, subject);
    return target != NULL && target->secret;
}

bool rules_policy_represents(const struct rules_policy *policy,
                             const struct rules_policy_reader *reader, struct bytes holder)
{
    struct decision d;
    decision_init(&d, policy, reader);
    const bool found = represents(&d, holder);
    decision_done(&d);
    return found;
}

/* ---- for the access log ---- */

static bool starts_route(const struct decision *d, const struct policy_rule *r,
                         struct bytes argument)
{
    return is_indexed(r) && (argument.size == 0 ? r->target == d->target : covers(d, r, argument));
}

void rules_policy_parties(const struct rules_policy *policy, const struct rules_item *item,
                          const struct rules_policy_reader *reader, void *ctx,
                          void (*on_party)(void *ctx, struct bytes party))
{
    struct decision d;
    if (rules_policy_hides(policy, &item->subject)) {
        return;
    }
    decision_init(&d, policy, reader);
    decode_item(&d, item);
    for (size_t i = 0; i < policy->facts.route_count; i++) {
        const struct policy_rule *r = policy->rules[i];
        const struct value *parties = NULL;
        const size_t count =
            starts_route(&d, r, item->subject.argument) ? parties_of(&d, r, &parties) : 0;
        for (size_t k = 0; k < count; k++) {
            on_party(ctx, parties[k].as.text);
        }
    }
    decision_done(&d);
}
