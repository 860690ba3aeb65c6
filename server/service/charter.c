/* Operator.Charter: who takes part, proved to whoever has an earlier charter
 * (ledger/trust/charter.h).
 *
 *   the charter that the caller has --> the newest checkpoint that it accepts --> the last change
 *     below that --> its record's receipt
 *
 * Where so many keys were exchanged since that the newest one is none of theirs, an older one is
 * taken, and the caller asks again with the charter that it got. */
#include <string.h>

#include "ledger/state/institutions.h"
#include "ledger/state/tree.h"
#include "ledger/trust/charter.h"
#include "server/parts.h"
#include "server/service/query.h"
#include "server/service/receipts.h"

enum { HEADS_TRIED_MAX = 16 }; /* some 0.3 ms each */

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct charter_request *q;
    TRY(charter_request_decode(wire, a, &q, reterr));
    *ret = q;
    *ret_local = true; /* what is proved needs no majority now */
    return err_ok();
}

/* The newest checkpoint, if it convinces, or one of the first of that size or more that do. size 0:
 * there is none. */
static err find_head(struct node *n, const struct policy *p, uint64_t size,
                     struct heads_stored *ret, struct errtext *reterr)
{
    ret->size = n->heads.newest_size;
    buf_put_bytes(&ret->note, buf_bytes(&n->heads.newest));
    for (int i = 0; i < HEADS_TRIED_MAX; i++) {
        if (heads_convinces(p, buf_bytes(&ret->note))) {
            return err_ok();
        }
        err e = heads_store_find(n->kv, i == 0 ? size : ret->size + 1, ret, reterr);
        if (failed(e)) {
            ret->size = 0;
            return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
        }
    }
    ret->size = 0;
    return err_ok();
}

/* The last change after that block of which a tree of that size has the record. */
static err last_change(const struct node *n, uint64_t after, uint64_t size, uint64_t *ret,
                       struct errtext *reterr)
{
    uint64_t covered = UINT64_MAX;
    *ret = ledger_head(n->ledger).height;
    for (*ret = ledger_charter_changes(n->ledger, after, *ret).last; *ret != 0;
         *ret = ledger_charter_changes(n->ledger, after, *ret - 1).last) {
        TRY(ledger_size_at(n->ledger, *ret, &covered, reterr));
        if (covered <= size) {
            break;
        }
    }
    return err_ok();
}

static void put_authorities(const struct node *n, struct arena *a, struct charter_reply *r)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(n->ledger, &count);
    r->authorities = arena_new(a, count * CA_CERTS_MAX + 1, sizeof *r->authorities);
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < all[i].authority_count; k++) {
            const struct ledger_authority *one = &all[i].authorities[k];
            if (one->ended_height == 0) {
                struct authority_shown *shown = &r->authorities[r->authority_count++];
                shown->certificate = one->certificate;
                shown->added_height = one->added_height;
                memcpy(shown->fingerprint, one->hash, sizeof one->hash);
            }
        }
    }
}

/* Fills in the reply with what that checkpoint proves. */
static err prove(struct node *n, const struct heads_stored *head, uint64_t known,
                 struct charter_reply *r, struct arena *a, struct errtext *reterr)
{
    const struct receipts_head under = {head->size, buf_bytes(&head->note)};
    uint64_t position = 0;
    struct buf charter;
    struct buf receipt;
    TRY(last_change(n, known, head->size, &r->height, reterr));
    if (r->height == 0) {
        return err_ok();
    }
    buf_init_in(&charter, a, POLICY_BYTES_MAX);
    buf_init_in(&receipt, a, PROOF_BYTES_MAX);
    TRY(ledger_charter_record(n->ledger, r->height, &position, reterr));
    TRY(ledger_charter(n->ledger, r->height, &charter, reterr));
    TRY(receipts_put(n, position, &under, a, &receipt, reterr));
    r->charter = buf_bytes(&charter);
    r->receipt = buf_bytes(&receipt);
    r->more = ledger_charter_changes(n->ledger, r->height, UINT64_MAX).last != 0;
    if (!r->more) {
        put_authorities(n, a, r);
    }
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct charter_request *q = request;
    const uint64_t now = ledger_head(n->ledger).height;
    const uint64_t first = ledger_charter_changes(n->ledger, q->known_height, now).first;
    struct charter_reply r = {.height = 0};
    struct heads_stored head = {.size = 0};
    struct policy *policy = NULL;
    struct buf known;
    uint64_t size = 0;
    query_at(n, &r.at);
    if (first == 0) {
        charter_reply_encode(&r, reply);
        return err_ok();
    }
    TRY(ledger_size_at(n->ledger, first, &size, reterr));
    if (n->heads.newest_size < size) {
        *no = refusal_of(
            REASON_NOT_COSIGNED,
            "no signed tree head covers the newest charter yet, that of block %llu; retry",
            (unsigned long long)first);
        return err_ok();
    }
    buf_init(&known, POLICY_BYTES_MAX);
    buf_init(&head.note, NOTE_BYTES_MAX);
    err e = ledger_charter(n->ledger, q->known_height, &known, reterr);
    e = failed(e) ? e : heads_policy_read(buf_bytes(&known), a, &policy, reterr);
    buf_done(&known);
    e = failed(e) ? e : find_head(n, policy, size, &head, reterr);
    e = failed(e) || head.size == 0 ? e : prove(n, &head, q->known_height, &r, a, reterr);
    buf_done(&head.note);
    if (!failed(e) && r.height != 0) {
        charter_reply_encode(&r, reply);
    } else if (!failed(e) || err_is(e, ERR_UNSUPPORTED) || err_is(e, ERR_NOT_FOUND)) {
        *no = refusal_of(REASON_NOT_FOUND,
                         "this node has no checkpoint that convinces who has the charter of block "
                         "%llu: a majority of the keys in it was exchanged before another one "
                         "was signed, or below level 2",
                         (unsigned long long)q->known_height);
        return err_ok();
    }
    return e;
}

const struct query_kind CHARTER_KIND = {
    .path = METHOD_CHARTER,
    .decode = decode,
    .permit = query_everybody,
    .serve = serve,
};
