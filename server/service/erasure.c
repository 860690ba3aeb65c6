/* Archive.Erasure: what was erased, and which nodes have confirmed that it left their disks. */
#include "ledger/trust/confirmations.h"
#include "server/heads/attest.h"
#include "server/parts.h"
#include "server/service/query.h"

QUERY_DECODE(erasure_request)

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct erasure_request *q = request;
    struct ledger_erasure erasure;
    struct buf text;
    struct buf signature;
    err e = ledger_query_erasure(n->ledger, q->position, &erasure, reterr);
    if (failed(e)) {
        return query_or_refuse(e, no, reterr);
    }
    buf_init_in(&text, a, NOTE_BYTES_MAX);
    buf_init_in(&signature, a, NOTE_BYTES_MAX);
    confirmations_text(n->ledger, &erasure, &text);
    attest_confirm(n, &erasure, &signature);
    struct erasure_reply r = {.text = buf_bytes(&text),
                              .signature = buf_bytes(&signature),
                              .certificate = attest_note(n, ATTESTATION_ERASURE, erasure.position)};
    query_at(n, &r.at);
    erasure_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind ERASURE_KIND = {.path = METHOD_ERASURE,
                                        .decode = decode_erasure_request,
                                        .permit = query_everybody,
                                        .serve = serve};
