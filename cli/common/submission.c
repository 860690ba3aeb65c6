#include "cli/common/submission.h"

#include "crypto/random.h"
#include "proto/methods.h"

struct body submission_body(const struct session *s, struct bytes owner, struct event *events,
                            uint32_t count)
{
    struct body body = {.on_behalf = owner, .events = events, .event_count = count};
    memcpy(body.ledger_id, s->profile.ledger_id, sizeof body.ledger_id);
    random_bytes(body.request_id, sizeof body.request_id);
    random_bytes(body.salt, sizeof body.salt);
    return body;
}

err submission_send(struct session *s, const struct body *body, const struct signers *signers,
                    struct arena *a, struct submit_reply **ret)
{
    struct bytes answer = {0};
    struct buf wire;
    buf_init_in(&wire, a, GRPC_MESSAGE_BYTES_MAX);
    request_sign(body, signers, &wire);
    submit_request_encode(&(struct submit_request){.envelope = buf_bytes(&wire)}, &s->request);
    TRY(session_ask_into(s, METHOD_SUBMIT, a, &answer));
    return submit_reply_decode(answer, a, ret, &s->why);
}

err submission_try(struct session *s, const struct body *body,
                   const struct rules_event_facts *event, struct simulate_reply **ret)
{
    struct assumed_signer signers[SIGNATURES_MAX] = {{body->on_behalf}};
    struct simulate_request q = {.signers = signers, .signer_count = 1};
    struct bytes answer = {0};
    struct buf encoded;
    for (; event != NULL && q.signer_count < event->signer_count && q.signer_count < SIGNATURES_MAX;
         q.signer_count++) {
        signers[q.signer_count].party = event->signers[q.signer_count];
    }
    buf_init_in(&encoded, &s->arena, GRPC_MESSAGE_BYTES_MAX);
    body_encode(body, &encoded);
    q.body = buf_bytes(&encoded);
    simulate_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_SIMULATE, &answer));
    return simulate_reply_decode(answer, &s->arena, ret, &s->why);
}

/* A node tries a request only for those who read as its signer. It checks that before it looks for
 * the event, so one that does not exist serves for any contract, and reads nobody's data. */
err submission_reads_as(struct session *s, struct bytes contract, struct bytes party, bool *ret)
{
    struct event event = {
        .contract = contract, .action = bytes_text("no_such_event"), .args = bytes_text("")};
    struct simulate_reply *reply = NULL;
    const struct body body = submission_body(s, party, &event, 1);
    const err e = submission_try(s, &body, NULL, &reply);
    *ret = !session_is_hidden(s, e);
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}
