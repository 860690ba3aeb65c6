/* The planted bugs of institutions that decide together. */
#include "ledger/governance/govern_deed.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/institutions.h"
#include "ledger/state/parties.h"
#include "ledger/state/settings.h"
#include "tests/sim/product/bugs.h"

WRAP(void, govern_vote, struct deed *d);
WRAP(struct deed_quorum, deed_quorum, const struct deed *d);
WRAP(void, govern_apply, struct ledger *l, const struct request *request, const struct event *event,
     struct arena *a, struct rules_out *ret);
WRAP(const struct ledger_institution *, ledger_institutions, const struct ledger *l,
     size_t *ret_count);
WRAP(err, settings_load, struct ledger *l, struct errtext *reterr);
WRAP(enum reason, request_check, const struct ledger *l, const struct request_input *input,
     struct request *request, struct ledger_refusal *refusal);

/* The vote that is being counted was given before: it counts as one more. */
static bool counts_twice;

static bool has_agreed(const struct deed *d)
{
    struct ledger_proposal p = {.vote_count = 0};
    bool agreed = false;
    if (d->numbers[ARG_PROPOSAL] > 0) {
        (void)proposal_get(d->l, (uint64_t)d->numbers[ARG_PROPOSAL], &d->l->apply.event_arena, &p);
    }
    for (size_t i = 0; i < p.vote_count; i++) {
        agreed = agreed || (p.votes[i].ballot == BALLOT_YES &&
                            bytes_equal(p.votes[i].institution, bytes_text(d->institution)));
    }
    return agreed && bytes_equal(d->args[ARG_VOTE], bytes_text("yes"));
}

void __wrap_govern_vote(struct deed *d)
{
    counts_twice = bugs_is(BUG_VOTES_TWICE) && has_agreed(d);
    __real_govern_vote(d);
    counts_twice = false;
}

struct deed_quorum __wrap_deed_quorum(const struct deed *d)
{
    struct deed_quorum q = __real_deed_quorum(d);
    q.needed -= counts_twice;
    return q;
}

/* An action of institutions is being decided, and those that have left take part. */
static bool left_vote;

void __wrap_govern_apply(struct ledger *l, const struct request *request, const struct event *event,
                         struct arena *a, struct rules_out *ret)
{
    left_vote = bugs_is(BUG_LEFT_VOTES);
    __real_govern_apply(l, request, event, a, ret);
    left_vote = false;
}

const struct ledger_institution *__wrap_ledger_institutions(const struct ledger *l,
                                                            size_t *ret_count)
{
    const struct ledger_institution *all = __real_ledger_institutions(l, ret_count);
    if (left_vote) {
        all = ledger_institutions_ever(l, ret_count);
        *ret_count = *ret_count < INSTITUTIONS_MAX ? *ret_count : INSTITUTIONS_MAX;
    }
    return all;
}

err __wrap_settings_load(struct ledger *l, struct errtext *reterr)
{
    return bugs_is(BUG_SETTINGS_FORGOTTEN) ? err_ok() : __real_settings_load(l, reterr);
}

/* As if none of its keys were revoked. */
enum reason __wrap_request_check(const struct ledger *l, const struct request_input *input,
                                 struct request *request, struct ledger_refusal *refusal)
{
    const struct envelope *e = request->envelope;
    struct ledger_key *keys[SIGNATURES_MAX] = {NULL};
    uint64_t revoked[SIGNATURES_MAX] = {0};
    for (uint32_t i = 0; i < e->signature_count && bugs_is(BUG_REVOKED_COUNTS); i++) {
        const struct ledger_key *key = NULL;
        if (parties_find_key(&l->parties, e->signatures[i].key_id, &key) != NULL) {
            keys[i] = (struct ledger_key *)(uintptr_t)key;
            revoked[i] = key->revoked_height;
            keys[i]->revoked_height = 0;
        }
    }
    const enum reason reason = __real_request_check(l, input, request, refusal);
    for (uint32_t i = 0; i < SIGNATURES_MAX; i++) {
        if (keys[i] != NULL) {
            keys[i]->revoked_height = revoked[i];
        }
    }
    return reason;
}
