#include "ledger/apply/control_block.h"

#include "base/require.h"
#include "ledger/state/govern.h"
#include "ledger/state/record.h"

bool control_block_required(const struct body *body)
{
    require(body != NULL);
    return body->event_count == 1 &&
           bytes_equal(body->events[0].contract, bytes_text(GOVERNANCE_CONTRACT)) &&
           govern_needs_control_block(body->events[0].action);
}

/* Each request is answered once; a second copy would be void within the block. */
static err unanswered(const struct ledger *l, const struct body *body, struct errtext *reterr)
{
    struct ledger_request_id id = {.party = body->on_behalf};
    struct request_entry entry;
    memcpy(id.id, body->request_id, sizeof(id.id));
    err e = request_entry_load(l, &id, &entry, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    if (failed(e)) {
        die("state database: %s", reterr->text);
    }
    return err_fail(reterr, ERR_CONFLICT, "a decree whose request was answered already");
}

err control_block_validate(struct ledger *l, const struct block *block, bool verified,
                           struct arena *a, struct errtext *reterr)
{
    require(l != NULL);
    require(block->is_control);
    const struct request_input input = {block->envelopes[0], block->height, block->time_ns, NULL};
    struct request request;
    struct ledger_refusal no;
    struct errtext why = {{0}};
    if (request_decode(l, &input, a, &request, &no) != REASON_NONE ||
        request_check(l, &input, &request, &no) != REASON_NONE) {
        return err_fail(reterr, ERR_DENIED, "a decree that may not enter: %s", no.text);
    }
    if (!control_block_required(&request.envelope->body)) {
        return err_fail(reterr, ERR_INVALID, "a decree without an action of its kind");
    }
    if (recovery_asked(&request.envelope->body) && block->time_ns != l->head.time_ns + 1) {
        return err_fail(reterr, ERR_INVALID, "a recovery at another time than its base gives");
    }
    err e = unanswered(l, &request.envelope->body, &why);
    if (failed(e)) {
        return err_fail(reterr, e.code, "%s", why.text);
    }
    if (!verified && !request_verify(l, &request)) {
        return err_fail(reterr, ERR_DENIED, "a decree with a false signature");
    }
    return govern_would_accept(l, &request, reterr);
}
