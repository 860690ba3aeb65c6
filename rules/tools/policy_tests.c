#include "rules/tools/policy_tests.h"

#include "rules/access/filter.h"
#include "rules/access/owners.h"
#include "rules/access/policy_model.h"
#include "rules/model/compile.h"
#include "rules/model/input.h"
#include "rules/tools/test_run.h"

struct policy_test {
    const struct rules_policy *policy;
    struct rules_permissions book;
};

/* ---- inferred permissions ---- */

struct search {
    struct bytes party;
    bool found;
};

static bool is_party(const void *ctx, struct bytes party)
{
    const struct search *s = ctx;
    return bytes_equal(s->party, party);
}

static void find_party(void *ctx, struct bytes party)
{
    struct search *s = ctx;
    s->found |= is_party(s, party);
}

static bool no_grant(const void *ctx, struct bytes place)
{
    return false;
}

static bool emits(const struct block *b, struct bytes name)
{
    for (size_t i = 0; b != NULL && i < b->count; i++) {
        const struct stmt *s = b->at[i];
        if ((s->kind == STMT_EMIT && bytes_equal(s->name, name)) || emits(s->body, name) ||
            emits(s->other, name)) {
            return true;
        }
    }
    return false;
}

/* Several events can emit it. `reads` must hold for all, its negation for none. */
static bool sees_emitted(const struct rules_permissions *book, const struct policy_assertion *a,
                         const struct rules_reader *who)
{
    for (size_t i = 0; i < book->program->event_count; i++) {
        if (emits(book->program->events[i]->body, a->subject.name) &&
            rules_filter_allows_event(book, i, who) != a->reads) {
            return !a->reads;
        }
    }
    return a->reads;
}

static bool inferred(const struct rules_permissions *book, const struct policy_assertion *a,
                     const struct rules_item *item, struct arena *arena)
{
    struct search search = {.party = a->reader};
    const struct rules_reader who = {.owns = is_party, .granted = no_grant, .ctx = &search};
    const struct rules_owners owners = {find_party, &search, arena};
    switch (a->subject.kind) {
    case RULES_SUBJECT_TABLE:
        rules_owners_of_stored(book->program, item->key, &item->stored, &owners);
        return (search.found && !rules_filter_is_secret(book, &a->subject)) ||
               rules_filter_allows_table(book, a->step.place.ref.table->index, &who);
    case RULES_SUBJECT_ACCOUNT:
        rules_owners_of_key(book->program, item->key, &owners);
        return search.found ||
               rules_filter_allows_family(book, a->step.place.ref.family->index, &who);
    case RULES_SUBJECT_EMIT:
        return sees_emitted(book, a, &who);
    case RULES_SUBJECT_ARGUMENT:
        break;
    }
    return rules_filter_allows_event(book, program_event(book->program, a->subject.name)->index,
                                     &who);
}

/* ---- assertions ---- */

/* False if the item is a row that does not exist. */
static bool make_item(struct machine *m, const struct policy_assertion *a, struct rules_item *ret)
{
    const struct step *s = &a->step;
    const struct type *type = a->target->type;
    struct value *values = arena_new(m->arena, (size_t)type->field_count + 1, sizeof *values);
    struct buf encoded;
    buf_init_in(&encoded, m->arena, RULES_BYTES_MAX);
    *ret = (struct rules_item){.subject = a->subject};
    if (s->place.kind == PLACE_NONE) {
        for (uint32_t i = 0; i < s->arg_count; i++) {
            values[s->arg_order[i]] = eval(m, s->args[i]);
        }
        input_encode(&encoded, type->fields, values, type->field_count);
        ret->stored = buf_bytes(&encoded);
        return true;
    }
    eval_all(m, s->place.keys, s->place.key_count, values);
    buf_put_bytes(&encoded, a->target->prefix);
    canon_put_components(&encoded, type->fields, values, type->key_count);
    ret->key = buf_bytes(&encoded);
    return s->place.kind == PLACE_ACCOUNT || m->store->get(m->store->ctx, ret->key, &ret->stored);
}

static const char *check_assertion(const void *ctx, struct machine *m, const struct step *step)
{
    const struct policy_test *t = ctx;
    const struct policy_assertion *a = (const struct policy_assertion *)step;
    const struct rules_policy_reader reader = {.store = m->store,
                                               .now = {m->now.seconds, m->now.nanos},
                                               .parties = &a->reader,
                                               .party_count = 1};
    struct rules_item item;
    if (!make_item(m, a, &item)) { /* or a mistyped key would pass `does not read` */
        return arena_printf(m->arena, "the row %.*s does not exist; add it with 'given'",
                            BYTES_ARG(a->source));
    }
    machine_charge(m, a->target->steps);
    const bool by_contract = inferred(&t->book, a, &item, m->arena);
    if ((by_contract || rules_policy_allows(t->policy, &item, &reader, NULL)) == a->reads) {
        return NULL;
    }
    return arena_printf(
        m->arena, "%.*s %s %.*s%s", BYTES_ARG(a->reader), a->reads ? "does not read" : "reads",
        BYTES_ARG(a->source),
        by_contract ? " by the contract itself; 'only' can remove a header party's right" : "");
}

void rules_policy_test_run(const struct rules_policy *policy, size_t index, int64_t *steps,
                           struct rules_test_result *ret)
{
    require(policy != NULL);
    struct arena arena;
    arena_init(&arena, RULES_RIGHTS_ARENA_MAX);
    const struct rules_rights rights =
        rules_rights_under(policy->program, bytes_text(""), policy, &arena);
    const struct policy_test test = {policy, {.program = policy->program, .rights = &rights}};
    test_run_with(policy->program, index, &(struct test_assertions){check_assertion, &test}, steps,
                  ret);
    arena_done(&arena);
}
