#include "server/access/candidates.h"

#include <string.h>

#include "base/tree.h"
#include "ledger/query/successors.h"
#include "ledger/state/contracts.h"
#include "ledger/state/grants.h"
#include "ledger/state/outcome.h"
#include "rules/access/subjects.h"
#include "server/access/contract_view.h"
#include "server/parts.h"

enum {
    VALUES_MAX = 2048, /* each costs a seek per page; decades of monthly claims fit */
    SEARCH_BYTES_MAX = 8 << 20,
};

/* The trees are sets. */
struct search {
    const struct principal *who;
    struct arena arena;
    struct tree own;     /* the caller's parties */
    struct tree holders; /* the same, and those it may represent in the current contract */
    struct tree routes;  /* followed in the current contract */
    struct tree values;  /* the result */
    struct tree terms;   /* of subjects, for records */
    struct bytes *keys;  /* scratch; VALUES_MAX */
    bool scan;           /* given up */
};

static bool set_add(struct search *s, struct tree *set, struct bytes text)
{
    s->scan = s->scan || set->count == VALUES_MAX || s->arena.used > SEARCH_BYTES_MAX;
    set->arena = &s->arena;
    return !s->scan && tree_find(set, text) == NULL && tree_add(set, text, 1, true) != NULL;
}

static void add_value(struct search *s, struct tree *set, struct bytes value)
{
    (void)set_add(s, set, value);
}

static void add_all(struct search *s, struct tree *set, const struct tree *from)
{
    for (const struct tree_node *n = tree_first(from); n != NULL; n = n->next) {
        add_value(s, set, n->key);
    }
}

static void search_init(struct search *s, const struct principal *who)
{
    struct bytes parties[IDENTITY_PARTIES_MAX];
    *s = (struct search){.who = who};
    arena_init(&s->arena, LEDGER_QUERY_ARENA_MAX);
    s->keys = arena_room(&s->arena, VALUES_MAX, sizeof *s->keys);
    for (size_t i = principal_parties(who, parties); i > 0; i--) {
        add_value(s, &s->own, parties[i - 1]);
    }
    add_all(s, &s->values, &s->own);
}

static enum candidates_end search_end(struct search *s)
{
    arena_done(&s->arena);
    return s->scan ? CANDIDATES_SCAN : CANDIDATES_FOUND;
}

/* Whatever looks a row up contains all its keys, so one that the index holds is enough. The last
 * one tends to be the most selective. `component` chooses one instead, unless it is SIZE_MAX. */
static void add_key(struct search *s, const struct rules_program *program, struct bytes key,
                    size_t component, struct tree *to)
{
    struct bytes chosen = bytes_of(NULL, 0);
    struct bytes value;
    struct buf json;
    buf_init(&json, ROW_BYTES_MAX);
    s->scan = failed(rules_key_print(program, key, &json)) || s->scan;
    struct bytes rest = buf_bytes(&json);
    for (size_t i = 0; json_next_text(&rest, &value); i++) {
        if (component == SIZE_MAX ? party_index_holds(value) : i == component) {
            chosen = value;
        }
    }
    s->scan = s->scan || chosen.data == NULL;
    add_value(s, to, chosen);
    buf_done(&json);
}

struct collector {
    struct search *search;
    struct tree *to;
};

static void collect(void *ctx, struct bytes party)
{
    const struct collector *c = ctx;
    add_value(c->search, c->to, party);
}

/* The table of successors is not stored, so the index does not have it. */
static void add_predecessors(struct search *s, const struct tree *holders, struct tree *to)
{
    const struct node *node = s->who->node;
    for (const struct tree_node *n = tree_first(holders); n != NULL; n = n->next) {
        successors_each_former(node->ledger, access_today(node), n->key, &(struct collector){s, to},
                               collect);
    }
}

/* Adds a key of each row of the table that contains one of the values. */
static void add_keys(struct search *s, const struct rules_hop *hop, const struct tree *values,
                     size_t component, struct tree *to)
{
    struct ledger_contract owner;
    struct arena found;
    struct index_matches rows = {.keys = s->keys, .limit = VALUES_MAX, .arena = &found};
    if (bytes_equal(hop->contract, bytes_text(SUCCESSORS_CONTRACT))) {
        add_predecessors(s, values, to);
        return;
    }
    if (!ledger_contract_find(s->who->node->ledger, hop->contract, 0, &owner)) {
        return; /* It has no rows. */
    }
    const struct bytes prefix = rules_declared_find(owner.program, hop->table).prefix;
    arena_init(&found, SEARCH_BYTES_MAX);
    for (const struct tree_node *n = tree_first(values); n != NULL && !s->scan; n = n->next) {
        s->scan = !row_lookup(s->who->node->ledger, prefix, n->key,
                              &(struct kv_range){.reverse = false}, &rows) ||
                  rows.count == rows.limit;
    }
    for (size_t i = 0; i < rows.count && !s->scan; i++) {
        add_key(s, owner.program, rows.keys[i], component, to);
    }
    arena_done(&found);
}

/* Many subjects share one chain of lookups. */
static bool is_new_route(struct search *s, const struct rules_route *route)
{
    struct buf name;
    buf_init(&name, ROW_BYTES_MAX);
    buf_put_u8(&name, route->representatives);
    for (size_t i = 0; i < route->hop_count; i++) {
        buf_put_sized(&name, route->hops[i].contract);
        buf_put_sized(&name, route->hops[i].table);
    }
    const bool added = set_add(s, &s->routes, buf_bytes(&name));
    buf_done(&name);
    return added;
}

static void follow_route(struct search *s, const struct rules_policy_facts *facts,
                         const struct rules_route *route)
{
    if ((route->kind != RULES_ROUTE_FIELD && route->kind != RULES_ROUTE_LOOKUP) ||
        !is_new_route(s, route)) {
        return;
    }
    if (route->representatives && s->holders.count == 0) {
        const struct rules_hop mandates = {facts->mandate_contract, facts->mandate_table, NULL, 0};
        add_all(s, &s->holders, &s->own);
        add_keys(s, &mandates, &s->own, 1 - facts->agent_key, &s->holders);
    }
    struct tree values = route->representatives ? s->holders : s->own;
    for (size_t i = route->hop_count; i > 0; i--) {
        struct tree keys = {.count = 0};
        add_keys(s, &route->hops[i - 1], &values, SIZE_MAX, &keys);
        values = keys;
    }
    add_all(s, &s->values, &values);
}

static size_t route_count(const struct contract_view *v)
{
    return v->book.policy == NULL ? 0 : rules_policy_facts(v->book.policy)->route_count;
}

enum candidates_end candidates_rows(const struct principal *who, const struct ledger_place *place,
                                    const struct kv_range *range, struct index_matches *matches)
{
    struct contract_view v;
    struct rules_subject table;
    struct search s;
    if (!principal_lists_parties(who) || !view_open_table(who, place, &v, &table) ||
        view_reach(&v, &table) > RULES_REACH_INDEXED) {
        return CANDIDATES_SCAN;
    }
    if (!row_lookup_ready(who->node->ledger)) {
        return CANDIDATES_NOT_YET;
    }
    search_init(&s, who);
    for (size_t i = 0; i < route_count(&v); i++) {
        const struct rules_route *route = rules_policy_route(v.book.policy, i);
        if (route->subject.kind == table.kind && bytes_equal(route->subject.name, table.name)) {
            follow_route(&s, rules_policy_facts(v.book.policy), route);
        }
    }
    const struct bytes prefix = rules_declared_find(v.book.program, table.name).prefix;
    for (const struct tree_node *n = tree_first(&s.values); n != NULL && !s.scan; n = n->next) {
        s.scan = !row_lookup(who->node->ledger, prefix, n->key, range, matches);
    }
    return search_end(&s);
}

/* ---- records ---- */

static void add_term(struct search *s, struct bytes scope, struct bytes text)
{
    const uint64_t term = party_index_term(scope, text);
    (void)set_add(s, &s->terms, bytes_of(&term, sizeof term));
}

static void add_subject(struct search *s, const struct contract_view *v,
                        enum rules_subject_kind kind, struct bytes name)
{
    if (view_reach(v, &(struct rules_subject){.kind = kind, .name = name}) > RULES_REACH_INDEXED) {
        add_term(s, v->contract.name, name);
    }
}

static void add_contract(struct search *s, struct bytes name)
{
    struct contract_view v;
    if (bytes_equal(name, bytes_text(GOVERNANCE_CONTRACT))) {
        add_term(s, name, bytes_text(PARTY_INDEX_PUBLIC));
        if (s->who->officer) {
            add_value(s, &s->values, bytes_text(s->who->institution));
        }
    }
    if (s->scan || !view_open(s->who, name, &v)) {
        return;
    }
    if (principal_has_grant(s->who, name, bytes_text(GRANT_WHOLE))) {
        add_term(s, name, bytes_text(""));
        return;
    }
    const struct rules_program *program = v.book.program;
    for (size_t i = 0; i < rules_program_facts(v.contract.program)->event_count; i++) {
        if (rules_filter_allows_event(&v.book, i, &v.who)) {
            add_term(s, name, rules_program_event(v.contract.program, i)->name);
        }
    }
    for (size_t i = 0; i < rules_program_facts(program)->table_count; i++) {
        add_subject(s, &v, RULES_SUBJECT_TABLE, rules_program_table(program, i)->name);
    }
    for (size_t i = 0; i < rules_program_facts(program)->family_count; i++) {
        add_subject(s, &v, RULES_SUBJECT_ACCOUNT, rules_program_family(program, i)->name);
    }
    s->holders = s->routes = (struct tree){.count = 0};
    for (size_t i = 0; i < route_count(&v); i++) {
        const struct rules_route *route = rules_policy_route(v.book.policy, i);
        if (route->subject.kind == RULES_SUBJECT_EMIT) {
            add_subject(s, &v, RULES_SUBJECT_EMIT, route->subject.name);
        }
        if (route->subject.kind != RULES_SUBJECT_ARGUMENT) { /* which alone shows no record */
            follow_route(s, rules_policy_facts(v.book.policy), route);
        }
    }
}

static void add_all_contracts(struct search *s)
{
    size_t count = 0;
    const struct ledger_contract *all = ledger_contracts(s->who->node->ledger, &s->arena, &count);
    add_contract(s, bytes_text(GOVERNANCE_CONTRACT));
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !bytes_equal(all[i].name, all[i - 1].name)) {
            add_contract(s, all[i].name);
        }
    }
}

static void add_readable(struct search *s, const struct wanted_records *wanted)
{
    if (wanted->contract_count == 0) {
        add_all_contracts(s);
    }
    for (size_t i = 0; i < wanted->contract_count; i++) {
        add_contract(s, wanted->contracts[i]);
    }
    for (const struct tree_node *n = tree_first(&s->values); n != NULL; n = n->next) {
        s->scan = s->scan || !party_index_holds(n->key);
        add_term(s, bytes_text(""), n->key);
    }
}

/* A caller who reads an event whole also reads its tables, so that caller's candidates are most of
 * the contract's records, at a seek per table and page. A person's are few, unlike an action's. The
 * index has no terms for governance actions. */
static bool actions_are_fewer(const struct principal *who, const struct wanted_records *wanted)
{
    if (wanted->contract_count != 1 ||
        bytes_equal(wanted->contracts[0], bytes_text(GOVERNANCE_CONTRACT))) {
        return false;
    }
    for (size_t i = 0; i < wanted->action_count; i++) {
        if (access_may_read_decision(who, wanted->contracts[0], wanted->actions[i])) {
            return true;
        }
    }
    return false;
}

enum candidates_end candidates_records(const struct principal *who,
                                       const struct wanted_records *wanted, uint64_t from,
                                       struct index_matches *matches)
{
    struct search s;
    if (!principal_lists_parties(who)) {
        return CANDIDATES_SCAN;
    }
    if (!party_index_ready(who->node) || !row_lookup_ready(who->node->ledger)) {
        return CANDIDATES_NOT_YET;
    }
    search_init(&s, who);
    if (actions_are_fewer(who, wanted)) {
        for (size_t i = 0; i < wanted->action_count; i++) {
            add_term(&s, wanted->contracts[0], wanted->actions[i]);
        }
    } else {
        add_readable(&s, wanted);
    }
    for (const struct tree_node *n = tree_first(&s.terms); n != NULL && !s.scan; n = n->next) {
        uint64_t term = 0;
        memcpy(&term, n->key.data, sizeof term);
        s.scan = !party_index_records(who->node, term, from, matches);
    }
    return search_end(&s);
}
