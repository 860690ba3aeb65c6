#include "rules/access/rights.h"

#include "base/require.h"
#include "rules/access/policy.h"
#include "rules/model/program.h"

/* What an event touches, and whom its text lets sign where anyone may. */
struct touched {
    const struct rules_program *program;
    const struct event *event;
    bool *tables, *families, *parties; /* by index in the program */
    bool negated;                      /* under a `!` */
};

static void touch_table(struct touched *t, const struct table *table)
{
    if (!table->uses) {
        t->tables[table->index] = true;
    }
}

/* `who == office`, and an item of `who in [office, city]`. */
static void name_party(struct touched *t, const struct node *who, const struct node *party)
{
    if (t->negated || t->event->signed_by != SIGNED_BY_ANYONE || who->kind != NODE_SLOT ||
        who->slot != t->event->who_slot || party->kind != NODE_LITERAL ||
        party->type->kind != TYPE_PARTY) {
        return;
    }
    for (size_t i = 0; i < t->program->party_count; i++) {
        t->parties[i] =
            t->parties[i] || bytes_equal(t->program->parties[i]->text, party->constant.as.text);
    }
}

/* ---- expressions ---- */

static void see_node(struct touched *t, const struct node *n);

static void see_nodes(struct touched *t, struct node *const *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        see_node(t, nodes[i]);
    }
}

static void see_node(struct touched *t, const struct node *n)
{
    if (n == NULL) {
        return;
    }
    switch (n->kind) {
    case NODE_ROW:
    case NODE_SEEK:
    case NODE_SCAN:
    case NODE_PAGE:
    case NODE_IN_TABLE:
        touch_table(t, n->ref.table);
        break;
    case NODE_TERM:
        if (n->ref.term->changes != NULL) {
            touch_table(t, n->ref.term->changes);
        }
        break;
    case NODE_EQ:
        name_party(t, n->a, n->b);
        name_party(t, n->b, n->a);
        break;
    case NODE_IN_LIST:
        for (uint32_t i = 0; i < n->b->count; i++) {
            name_party(t, n->a, n->b->items[i]);
        }
        break;
    case NODE_BALANCE:
        t->families[n->ref.family->index] = true;
        break;
    default:
        break;
    }
    const bool negated = t->negated;
    t->negated = negated != (n->kind == NODE_NOT);
    see_node(t, n->a);
    t->negated = negated;
    see_node(t, n->b);
    see_node(t, n->c);
    see_nodes(t, n->items, n->count);
}

/* ---- statements ---- */

static void see_place(struct touched *t, const struct place *p)
{
    switch (p->kind) {
    case PLACE_ROW:
    case PLACE_FIELD:
        touch_table(t, p->ref.table);
        break;
    case PLACE_ACCOUNT:
        t->families[p->ref.family->index] = true;
        break;
    case PLACE_TALLY:
    case PLACE_NONE:
        break;
    }
    see_nodes(t, p->keys, p->key_count);
}

static void see_block(struct touched *t, const struct block *b);

static void see_statement(struct touched *t, const struct stmt *s)
{
    see_node(t, s->value);
    see_node(t, s->list);
    see_node(t, s->weight);
    see_node(t, s->when);
    see_place(t, &s->from);
    see_place(t, &s->to);
    for (size_t i = 0; i < sizeof(s->sides) / sizeof(s->sides[0]); i++) {
        see_node(t, s->sides[i].list);
        see_node(t, s->sides[i].quantity);
        see_node(t, s->sides[i].price);
    }
    see_nodes(t, s->args, s->arg_count);
    see_block(t, s->body);
    see_block(t, s->other);
}

static void see_block(struct touched *t, const struct block *b)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        see_statement(t, b->at[i]);
    }
}

/* ---- parties ---- */

static struct touched touched_by(const struct rules_program *p, const struct event *event,
                                 struct arena *a)
{
    struct touched t = {.program = p,
                        .event = event,
                        .tables = arena_new(a, p->table_count + 1, sizeof(bool)),
                        .families = arena_new(a, p->family_count + 1, sizeof(bool)),
                        .parties = arena_new(a, p->party_count + 1, sizeof(bool))};
    see_block(&t, event->body);
    see_node(&t, event->dated);
    return t;
}

/* An event that anyone signs says in its clauses who may: it names them. */
static bool may_sign(const struct event *event, const struct touched *t, size_t party)
{
    const struct bytes text = t->program->parties[party]->text;
    size_t i = 0;
    while (event->signed_by == SIGNED_BY_PARTIES && i < event->signer_count &&
           !bytes_equal(event->signers[i], text)) {
        i++;
    }
    return event->signed_by == SIGNED_BY_PARTIES
               ? i < event->signer_count
               : event->signed_by == SIGNED_BY_ANYONE && t->parties[party];
}

static void join(bool *to, const bool *from, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        to[i] = to[i] || from[i];
    }
}

static bool holds_all(const bool *has, const bool *wanted, size_t count)
{
    size_t i = 0;
    while (i < count && (has[i] || !wanted[i])) {
        i++;
    }
    return i == count;
}

/* What a read policy takes from the parties of the header. */
struct removal {
    const struct rules_policy *policy; /* may be NULL */
    bool all;
};

static bool is_removed(const struct removal *r, enum rules_subject_kind kind, struct bytes name,
                       struct bytes party)
{
    const struct rules_subject subject = {.kind = kind, .name = name};
    return r->all || (r->policy != NULL && rules_policy_removes(r->policy, &subject, party));
}

static struct rules_viewer viewer_of(const struct rules_program *p, const struct touched *by,
                                     size_t party, const struct removal *removal, struct arena *a)
{
    const struct bytes text = p->parties[party]->text;
    bool *tables = arena_new(a, p->table_count + 1, sizeof(bool));
    bool *families = arena_new(a, p->family_count + 1, sizeof(bool));
    bool *events = arena_new(a, p->event_count + 1, sizeof(bool));
    for (size_t i = 0; i < p->event_count; i++) {
        if (may_sign(p->events[i], &by[i], party)) {
            join(tables, by[i].tables, p->table_count);
            join(families, by[i].families, p->family_count);
        }
    }
    for (size_t i = 0; i < p->table_count; i++) {
        tables[i] =
            tables[i] && !is_removed(removal, RULES_SUBJECT_TABLE, p->tables[i]->name, text);
    }
    for (size_t i = 0; i < p->family_count; i++) {
        families[i] =
            families[i] && !is_removed(removal, RULES_SUBJECT_ACCOUNT, p->families[i]->name, text);
    }
    for (size_t i = 0; i < p->event_count; i++) {
        events[i] = holds_all(tables, by[i].tables, p->table_count) &&
                    holds_all(families, by[i].families, p->family_count);
    }
    return (struct rules_viewer){.name = arena_copy(a, p->parties[party]->name),
                                 .party = arena_copy(a, text),
                                 .tables = tables,
                                 .families = families,
                                 .events = events};
}

/* ---- what refers to a party ---- */

static bool bears_party(const struct type *type)
{
    if (type->kind == TYPE_LIST) {
        return type->item != NULL && bears_party(type->item);
    }
    bool bears = type->kind == TYPE_PARTY;
    for (uint32_t i = 0; type->kind == TYPE_RECORD && i < type->field_count && !bears; i++) {
        bears = bears_party(type->fields[i].type);
    }
    return bears;
}

static bool family_bears_party(const struct family *family)
{
    uint32_t i = 0;
    while (i < family->key_count && family->keys[i].type->kind != TYPE_PARTY) {
        i++;
    }
    return i < family->key_count;
}

/* NULL if there is none. */
static const bool *secret_tables(const struct rules_program *p, struct bytes source,
                                 const struct rules_policy *policy, struct arena *a)
{
    const bool all = policy == NULL && rules_policy_language(source) >= RULES_POLICY_HIDING;
    bool *secret = NULL;
    for (size_t i = 0; i < p->table_count; i++) {
        const struct rules_subject table = {.kind = RULES_SUBJECT_TABLE,
                                            .name = p->tables[i]->name};
        if (!p->tables[i]->uses && (policy == NULL ? all : rules_policy_hides(policy, &table))) {
            secret = secret != NULL ? secret : arena_new(a, p->table_count, sizeof *secret);
            secret[i] = true;
        }
    }
    return secret;
}

static const bool *events_touching(const struct rules_program *p, const struct touched *by,
                                   const bool *tables, struct arena *a)
{
    bool *events = arena_new(a, p->event_count + 1, sizeof *events);
    for (size_t i = 0; i < p->event_count; i++) {
        for (size_t k = 0; k < p->table_count; k++) {
            events[i] = events[i] || (tables[k] && by[i].tables[k]);
        }
    }
    return events;
}

struct rules_rights rules_rights_of(const struct rules_program *program, struct arena *a)
{
    return rules_rights_under(program, bytes_text(""), NULL, a);
}

struct rules_rights rules_rights_under(const struct rules_program *program, struct bytes source,
                                       const struct rules_policy *policy, struct arena *a)
{
    require(program != NULL);
    const struct removal removal = {
        .policy = policy,
        .all = policy == NULL && rules_policy_language(source) >= RULES_POLICY_REMOVING,
    };
    struct rules_viewer *viewers = arena_new(a, program->party_count + 1, sizeof(*viewers));
    struct touched *by = arena_new(a, program->event_count + 1, sizeof(*by));
    bool *tables = arena_new(a, program->table_count + 1, sizeof(*tables));
    bool *families = arena_new(a, program->family_count + 1, sizeof(*families));
    for (size_t i = 0; i < program->event_count; i++) {
        by[i] = touched_by(program, program->events[i], a);
    }
    for (size_t i = 0; i < program->party_count; i++) {
        viewers[i] = viewer_of(program, by, i, &removal, a);
    }
    const bool *secret = secret_tables(program, source, policy, a);
    for (size_t i = 0; i < program->table_count; i++) {
        tables[i] = bears_party(program->tables[i]->row) && (secret == NULL || !secret[i]);
    }
    for (size_t i = 0; i < program->family_count; i++) {
        families[i] = family_bears_party(program->families[i]);
    }
    return (struct rules_rights){
        .viewers = viewers,
        .viewer_count = program->party_count,
        .table_has_party = tables,
        .family_has_party = families,
        .table_secret = secret,
        .event_secret = secret == NULL ? NULL : events_touching(program, by, secret, a)};
}
