#include "ledger/apply/retry.h"

#include "base/require.h"
#include "ledger/query/origin.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"

/* Clients name the signers only from feature level 2 on, so an empty list matches any. */
static bool same_signers(const struct body *a, const struct body *b)
{
    bool same = a->signer_count == b->signer_count;
    for (uint32_t i = 0; same && i < a->signer_count; i++) {
        same = bytes_equal(a->signers[i], b->signers[i]);
    }
    return same || a->signer_count == 0 || b->signer_count == 0;
}

/* The legal date is not compared: the contract derives it from the arguments, the state or the
 * clock, and a client only repeats it. */
static bool same_events(const struct body *a, const struct body *b)
{
    bool same = a->event_count == b->event_count && a->atomic == b->atomic;
    for (uint32_t i = 0; same && i < a->event_count; i++) {
        same = bytes_equal(a->events[i].contract, b->events[i].contract) &&
               bytes_equal(a->events[i].action, b->events[i].action) &&
               bytes_equal(a->events[i].args, b->events[i].args);
    }
    return same;
}

err ledger_match_retry(struct ledger *l, struct bytes envelope, struct arena *a,
                       struct ledger_answer *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    /* At time 0 nothing has expired: a late retry still gets its result. */
    const struct request_input input = {.wire = envelope, .height = ledger_head(l).height + 1};
    struct ledger_refusal refusal;
    struct request retry;
    if (request_decode(l, &input, a, &retry, &refusal) != REASON_NONE) {
        return err_fail(reterr, ERR_NOT_FOUND, "%s", refusal.text);
    }
    const struct body *body = &retry.envelope->body;
    struct ledger_request_id id = {.party = body->on_behalf};
    struct request_entry entry;
    memcpy(id.id, body->request_id, sizeof id.id);
    TRY(request_entry_load(l, &id, &entry, reterr));

    /* Authenticate first, or anyone could test guesses at another party's arguments. */
    if (request_check(l, &input, &retry, &refusal) != REASON_NONE || !request_verify(l, &retry)) {
        return err_fail(reterr, ERR_NOT_FOUND, "the retry is not validly signed");
    }
    TRY(request_entry_check(l, &entry, reterr));
    const struct ledger_records_query query = {.from = entry.position, .limit = 1};
    struct ledger_records found;
    const struct origin *first = NULL;
    TRY(ledger_query_records(l, &query, a, &found, reterr));
    if (found.count != 1) {
        return err_fail(reterr, ERR_CORRUPT, "record %llu is missing",
                        (unsigned long long)entry.position);
    }
    TRY(origin_find(l, &found.records[0].record, a, &first, reterr));
    if (first->stub != NULL || !same_events(&first->envelope->body, body) ||
        !same_signers(&first->envelope->body, body)) {
        return err_fail(reterr, ERR_NOT_FOUND, "the recorded request differs, or was erased");
    }
    return answer_load(l, &entry, a, ret, reterr);
}
