#include "ledger/governance/approval.h"

#include "base/require.h"
#include "ledger/governance/govern_deed.h"
#include "ledger/state/institutions.h"

/* `needed` is 0 for an event that no number of institutions' signatures decides. */
static struct deed_quorum quorum_of(const struct ledger *l, const struct event *event)
{
    struct deed d = {.l = (struct ledger *)(uintptr_t)l, /* nothing is changed */
                     .action = deed_action(event->action)};
    size_t count = 0;
    const struct action_form *forms = deed_action_forms(&count);
    for (const struct action_form *form = forms; form < forms + count; form++) {
        if (form->action == d.action && form->level <= ledger_level(l) &&
            (form->authority == BY_MAJORITY || form->authority == BY_CONTROL_BLOCK) &&
            bytes_equal(event->contract, bytes_text(GOVERNANCE_CONTRACT)) &&
            deed_arguments(&d, event->args)) {
            return deed_quorum(&d);
        }
    }
    return (struct deed_quorum){0};
}

/* NULL: the key is unknown or revoked. */
static const struct party *signer_of(const struct ledger *l, const struct signature *signature)
{
    const struct ledger_key *key = NULL;
    const struct party *party = parties_find_key(&l->parties, signature->key_id, &key);
    const uint64_t height = next_height(l);
    return party != NULL && party_key_known(key, height) && !party_key_revoked(key, height) ? party
                                                                                            : NULL;
}

static bool has_signed(const struct ledger *l, const struct envelope *e, struct bytes institution)
{
    for (uint32_t i = 0; i < e->signature_count; i++) {
        const struct party *party = signer_of(l, &e->signatures[i]);
        if (party != NULL && party->kind == PARTY_GOVERNANCE &&
            bytes_equal(bytes_text(party->institution), institution)) {
            return true;
        }
    }
    return false;
}

struct approval govern_approval(const struct ledger *l, const struct envelope *e, struct arena *a)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(l, &count);
    bool signs[INSTITUTIONS_MAX] = {false};
    size_t signatures = 0;
    require(count <= INSTITUTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        signs[i] = has_signed(l, e, all[i].name);
        signatures += signs[i];
    }
    struct deed_quorum hardest = {0};
    int64_t most_missing = INT64_MIN;
    for (uint32_t k = 0; k < e->body.event_count; k++) {
        const struct deed_quorum q = quorum_of(l, &e->body.events[k]);
        const int64_t missing =
            (int64_t)q.needed - (int64_t)signatures + (q.but.size > 0 && has_signed(l, e, q.but));
        if (q.needed > 0 && missing > most_missing) {
            hardest = q;
            most_missing = missing;
        }
    }
    if (hardest.needed == 0) {
        return (struct approval){0};
    }
    struct approval r = {.needed = hardest.needed,
                         .signed_by = arena_new(a, count, sizeof *r.signed_by),
                         .may_sign = arena_new(a, count, sizeof *r.may_sign)};
    for (size_t i = 0; i < count; i++) {
        if (!bytes_equal(all[i].name, hardest.but)) {
            *(signs[i] ? &r.signed_by[r.signed_count++] : &r.may_sign[r.may_sign_count++]) =
                all[i].name;
        }
    }
    for (uint32_t i = 0; i < e->signature_count; i++) {
        r.invalid += signer_of(l, &e->signatures[i]) == NULL;
    }
    return r;
}
