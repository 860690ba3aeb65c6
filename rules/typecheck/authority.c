/* Rules A1 and A2 of section 8.1 for events that anyone may sign: before the first effect a
 * condition must relate the signer to something, and a debited account that the input names must be
 * related to the signer. A lint: it finds the forgotten check, it does not prove the right one. */
#include "rules/typecheck/check.h"

#include "base/require.h"

/* Of which arguments, and of the signer, a value is made. A row is the contract's own, whoever
 * names it: with 'stored' what only looks one up does not count. */
static uint64_t made_of(struct checker *k, const struct node *n, bool stored)
{
    if (n == NULL) {
        return 0;
    }
    if (n->kind == NODE_DEFINED) {
        return made_of(k, n->b, stored); /* an argument that it ignores says nothing */
    }
    uint64_t m = 0;
    if (n->kind == NODE_SLOT || n->kind == NODE_HAS_SLOT) {
        m |= stored ? k->slots[n->slot].sources : k->slots[n->slot].mentions;
    }
    m |= made_of(k, n->a, stored) | made_of(k, n->b, stored) | made_of(k, n->c, stored);
    bool looked_up =
        n->kind == NODE_ROW || n->kind == NODE_SEEK || n->kind == NODE_SCAN || n->kind == NODE_PAGE;
    for (uint32_t i = 0; i < n->count && !(stored && looked_up); i++) {
        m |= made_of(k, n->items[i], stored);
    }
    return m;
}

static bool is_open_event(const struct checker *k)
{
    return k->event != NULL && k->event->signed_by == SIGNED_BY_ANYONE;
}

void authority_bind(struct checker *k, uint32_t slot, const struct node *value)
{
    if (!is_open_event(k)) {
        return;
    }
    k->slots[slot] = (struct slot_facts){made_of(k, value, false), made_of(k, value, true)};
}

void authority_assume(struct checker *k, const struct node *n)
{
    if (!is_open_event(k)) {
        return;
    }
    while (n->kind == NODE_AND) {
        authority_assume(k, n->b);
        n = n->a;
    }
    if (n->kind == NODE_DEFINED) {
        authority_assume(k, n->b);
        return;
    }
    if (n->kind == NODE_NE) {
        return; /* to differ from somebody is no standing */
    }
    uint64_t m = made_of(k, n, false);
    if ((m & SLOT_WHO) != 0) {
        k->established |= m;
    }
}

void authority_effect(struct checker *k, uint32_t token)
{
    require(k->event != NULL);
    if (k->event->signed_by == SIGNED_BY_ANYONE && (k->established & SLOT_WHO) == 0) {
        compile_fail(k->c, token,
                     "anyone may sign this event: a require about '%.*s' must come "
                     "before this line",
                     BYTES_ARG(k->event->who));
    }
}

void authority_debit(struct checker *k, const struct place *from)
{
    require(k->event != NULL);
    require(from->kind == PLACE_ACCOUNT);
    if (k->event->signed_by != SIGNED_BY_ANYONE) {
        return;
    }
    for (uint32_t i = 0; i < from->key_count; i++) {
        if (from->ref.family->keys[i].type->kind != TYPE_PARTY) {
            continue;
        }
        /* Also what the input only chooses from a list: then it says whose account it is. */
        uint64_t open = made_of(k, from->keys[i], true) & ~(k->established | SLOT_WHO);
        if (open != 0) {
            compile_fail(k->c, from->keys[i]->token,
                         "'%.*s' comes from the input: a require must "
                         "relate it to '%.*s' before it is debited",
                         BYTES_ARG(k->event->args[__builtin_ctzll(open)].name),
                         BYTES_ARG(k->event->who));
        }
    }
}
