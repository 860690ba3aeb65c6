/* Recursion follows the blocks, whose depth the parser limits. */
#include "rules/access/policy_leaks.h"

#include "base/scoped.h"
#include "rules/access/policy_model.h"
#include "rules/access/rights.h"

/* What one party of the header reads; the arrays are by family. */
struct sight {
    const struct rules_viewer *viewer;
    bool *lost, *whole;
};

static bool is_opened(const struct rules_policy *policy, const struct rules_subject *family,
                      struct bytes party)
{
    const struct policy_target *target = policy_find_target(policy, family);
    for (size_t i = 0; target != NULL && i < policy->facts.route_count; i++) {
        const struct rules_route *route = &policy->rules[i]->route;
        if (policy->rules[i]->target == target &&
            (route->kind == RULES_ROUTE_PUBLIC ||
             (route->kind == RULES_ROUTE_HEADER && bytes_equal(route->party, party)))) {
            return true;
        }
    }
    return false;
}

/* An account that refers to a party is hers to read. */
static bool names_party(const struct place *account, struct bytes party)
{
    for (uint32_t i = 0; i < account->key_count; i++) {
        const struct node *key = account->keys[i];
        if (account->ref.family->keys[i].type->kind == TYPE_PARTY && key->kind == NODE_LITERAL &&
            bytes_equal(key->constant.as.text, party)) {
            return true;
        }
    }
    return false;
}

static bool reads(const struct sight *s, const struct place *account)
{
    return s->whole[account->ref.family->index] || names_party(account, s->viewer->party);
}

static err check_side(const struct sight *s, const struct place *hidden, const struct place *other,
                      struct errtext *reterr)
{
    if (!s->lost[hidden->ref.family->index] || reads(s, hidden) || !reads(s, other)) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "'only' takes the account %.*s from %.*s, who still reads %.*s, and a transfer "
                    "between them shows both; restrict %.*s too, or allow %.*s to %.*s",
                    BYTES_ARG(hidden->name), BYTES_ARG(s->viewer->name), BYTES_ARG(other->name),
                    BYTES_ARG(other->name), BYTES_ARG(hidden->name), BYTES_ARG(s->viewer->name));
}

static err check_block(const struct sight *s, const struct block *block, struct errtext *reterr)
{
    for (size_t i = 0; block != NULL && i < block->count; i++) {
        const struct stmt *one = block->at[i];
        if (one->kind == STMT_TRANSFER) {
            TRY(check_side(s, &one->from, &one->to, reterr));
            TRY(check_side(s, &one->to, &one->from, reterr));
        }
        TRY(check_block(s, one->body, reterr));
        TRY(check_block(s, one->other, reterr));
    }
    return err_ok();
}

/* Whether its keys can tell whose or which case a posting is. The words of an enumeration are in
 * the contract, and the reader of the other side knows the amount anyway. */
static bool identifies(const struct family *family)
{
    for (uint32_t i = 0; i < family->key_count; i++) {
        if (family->keys[i].type->words == NULL) {
            return true;
        }
    }
    return false;
}

static err check_viewer(const struct rules_policy *policy, struct sight *s, struct errtext *reterr)
{
    const struct rules_program *p = policy->program;
    bool loses_any = false;
    for (size_t i = 0; i < p->family_count; i++) {
        const struct rules_subject family = {.kind = RULES_SUBJECT_ACCOUNT,
                                             .name = p->families[i]->name};
        s->lost[i] =
            identifies(p->families[i]) && rules_policy_removes(policy, &family, s->viewer->party);
        s->whole[i] = s->viewer->families[i] || is_opened(policy, &family, s->viewer->party);
        loses_any = loses_any || s->lost[i];
    }
    for (size_t i = 0; loses_any && i < p->event_count; i++) {
        TRY(check_block(s, p->events[i]->body, reterr));
    }
    return err_ok();
}

static bool restricts_accounts(const struct rules_policy *policy)
{
    for (size_t i = 0; i < policy->target_count; i++) {
        if (policy->targets[i]->only && policy->targets[i]->kind == RULES_SUBJECT_ACCOUNT) {
            return true;
        }
    }
    return false;
}

err rules_policy_leaks_check(const struct rules_policy *policy, struct errtext *reterr)
{
    const struct rules_program *p = policy->program;
    if (!restricts_accounts(policy)) {
        return err_ok();
    }
    SCOPED(arena) a = arena_empty(2 * RULES_RIGHTS_ARENA_MAX); /* a policy adds tables */
    const struct rules_rights rights = rules_rights_under(p, bytes_text(""), policy, &a);
    struct sight s = {.lost = arena_new(&a, p->family_count, sizeof(bool)),
                      .whole = arena_new(&a, p->family_count, sizeof(bool))};
    for (size_t i = 0; i < rights.viewer_count; i++) {
        s.viewer = &rights.viewers[i];
        TRY(check_viewer(policy, &s, reterr));
    }
    return err_ok();
}
