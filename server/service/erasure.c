/* Archive.Erasure: what was erased, and this node's word that it is off its disk. */
#include "crypto/erasure.h"

#include "ledger/state/erasures.h"
#include "server/parts.h"
#include "server/service/query.h"

QUERY_DECODE(erasure_request)

/* Those that had the content when it was erased: the same list on every node. */
static err nodes_name(const struct node *n, uint64_t height, struct arena *a,
                      struct erasure_certificate *c, struct errtext *reterr)
{
    size_t count = 0;
    const struct ledger_node *rows = ledger_nodes_ever(n->ledger, &count);
    for (size_t i = 0; i < count && c->node_count < NODES_MAX; i++) {
        const struct ledger_node *row = &rows[i];
        const struct heads_name name = {ledger_origin(n->ledger), row->institution, row->id};
        const bool left = row->wish == LEDGER_WISH_REMOVED && row->changed_height < height;
        if (row->added_height < height && !left) {
            struct heads_key *key = arena_new(a, 1, sizeof *key);
            TRY(heads_key_make(&name, row->head_key.data, key, reterr));
            c->nodes[c->node_count++].name = bytes_text(key->witness.name);
        }
    }
    return err_ok();
}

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
    struct erasure_certificate c = {.position = erasure.position,
                                    .events = erasure.events,
                                    .decided_position = erasure.decided_position,
                                    .decided_s = erasure.decided_ns / NS_PER_S};
    memcpy(c.ledger_id, ledger_id(n->ledger), sizeof c.ledger_id);
    memcpy(c.request_hash, erasure.request_hash, sizeof c.request_hash);
    TRY(nodes_name(n, erasure.decided_height, a, &c, reterr));
    buf_init_in(&text, a, NOTE_BYTES_MAX);
    buf_init_in(&signature, a, NOTE_BYTES_MAX);
    erasure_text_put(&c, &text);
    const uint64_t since_s = purged_since(&n->purge.done, erasure.decided_height);
    if (since_s != 0 && n->heads.able) {
        note_sign(&n->heads.own.witness, n->heads.key, buf_bytes(&text), since_s, &signature);
    }
    struct erasure_reply r = {.text = buf_bytes(&text), .signature = buf_bytes(&signature)};
    query_at(n, &r.at);
    erasure_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind ERASURE_KIND = {.path = METHOD_ERASURE,
                                        .decode = decode_erasure_request,
                                        .permit = query_everybody,
                                        .serve = serve};
