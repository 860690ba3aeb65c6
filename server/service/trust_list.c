/* Operator.Charter proves the current trust list (ledger/trust/trust_list.h) to a caller that has
 * an earlier one.
 *
 *   the caller's trust list --> the newest tree head that it accepts --> the last change
 *     below that --> its record's receipt
 *
 * If the caller's trust list does not accept the newest tree head, the reply uses the link of the
 * next change (ledger/trust/attestations.h), or the next recovery document. The caller asks
 * again. */
#include "server/service/trust_list.h"

#include <string.h>

#include "base/cursor.h"
#include "ledger/state/history.h"
#include "ledger/state/institutions.h"
#include "ledger/state/tree.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/trust_list.h"
#include "server/heads/attest.h"
#include "server/parts.h"
#include "server/service/query.h"
#include "server/service/receipts.h"

static err decode(struct bytes wire, struct arena *a, void **ret, bool *ret_local,
                  struct errtext *reterr)
{
    struct charter_request *q;
    TRY(charter_request_decode(wire, a, &q, reterr));
    *ret = q;
    *ret_local = true; /* what is proved needs no majority now */
    return err_ok();
}

/* A tree head that covers a change and that the trust list of block `known` accepts; size 0:
 * none. */
static struct receipts_head find_head(const struct node *n, uint64_t known, uint64_t change,
                                      struct arena *a)
{
    const struct bytes notes[] = {buf_bytes(&n->heads.newest),
                                  attest_note(n, ATTESTATION_LINK, change)};
    struct policy *policy = NULL;
    struct errtext why;
    struct buf trust_list;
    uint64_t needed = 0;
    buf_init_in(&trust_list, a, POLICY_BYTES_MAX);
    const bool readable = change != 0 &&
                          !failed(ledger_size_at(n->ledger, change, &needed, &why)) &&
                          !failed(ledger_trust_list(n->ledger, known, &trust_list, &why)) &&
                          !failed(heads_policy_read(buf_bytes(&trust_list), a, &policy, &why));
    for (size_t i = 0; i < 2 && readable; i++) {
        const uint64_t size = attestations_head_size(notes[i]);
        if (size >= needed && size <= ledger_head(n->ledger).position &&
            heads_convinces(policy, notes[i])) {
            return (struct receipts_head){size, notes[i]};
        }
    }
    return (struct receipts_head){.size = 0};
}

/* The last change after that block of which a tree of that size has the record. */
static err last_change(const struct node *n, uint64_t after, uint64_t size, uint64_t *ret,
                       struct errtext *reterr)
{
    uint64_t covered = UINT64_MAX;
    *ret = ledger_head(n->ledger).height;
    for (*ret = ledger_trust_list_changes(n->ledger, after, *ret).last; *ret != 0;
         *ret = ledger_trust_list_changes(n->ledger, after, *ret - 1).last) {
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

/* Fills in the trust list of block r->height and its receipt under that tree head. */
static err put_proof(struct node *n, const struct receipts_head *head, struct charter_reply *r,
                     struct arena *a, struct errtext *reterr)
{
    uint64_t position = 0;
    struct buf trust_list;
    struct buf receipt;
    buf_init_in(&trust_list, a, POLICY_BYTES_MAX);
    buf_init_in(&receipt, a, PROOF_BYTES_MAX);
    TRY(ledger_trust_list_record(n->ledger, r->height, &position, reterr));
    TRY(ledger_trust_list(n->ledger, r->height, &trust_list, reterr));
    TRY(receipts_put(n, position, head, a, &receipt, reterr));
    r->trust_list = buf_bytes(&trust_list);
    r->receipt = buf_bytes(&receipt);
    return err_ok();
}

/* Fills in the reply with what that checkpoint proves. */
static err prove(struct node *n, const struct receipts_head *head, uint64_t known,
                 struct charter_reply *r, struct arena *a, struct errtext *reterr)
{
    TRY(last_change(n, known, head->size, &r->height, reterr));
    if (r->height == 0) {
        return err_ok();
    }
    TRY(put_proof(n, head, r, a, reterr));
    r->more = ledger_trust_list_changes(n->ledger, r->height, UINT64_MAX).last != 0;
    if (!r->more) {
        put_authorities(n, a, r);
    }
    return err_ok();
}

/* Proves the governance key changes up to a block that the tree head covers. */
static err prove_key_changes(struct node *n, const struct receipts_head *head, uint64_t height,
                             struct charter_reply *r, struct arena *a, struct errtext *reterr)
{
    struct buf positions;
    buf_init_in(&positions, a, GRPC_MESSAGE_BYTES_MAX);
    TRY(chain_key_changes(n->ledger, height, &positions, reterr));
    r->key_changes = arena_new(a, positions.size / sizeof(uint64_t) + 1, sizeof *r->key_changes);
    for (struct cursor c = cursor_of(buf_bytes(&positions)); cursor_left(&c) > 0;) {
        const uint64_t position = cursor_u64(&c);
        struct key_change *change = &r->key_changes[r->key_change_count++];
        struct ledger_record record;
        struct buf receipt;
        struct buf value;
        buf_init_in(&receipt, a, PROOF_BYTES_MAX);
        buf_init_in(&value, a, ROW_BYTES_MAX);
        TRY(receipts_put(n, position, head, a, &receipt, reterr));
        TRY(history_trust_record(n->kv, position, &value, &record, reterr));
        struct cursor seal = cursor_of(record.seal);
        cursor_copy(&seal, change->seal, sizeof change->seal);
        change->receipt = buf_bytes(&receipt);
        change->effects = record.effects_json;
    }
    return err_ok();
}

/* Where the caller stands in this ledger's history. */
struct standing {
    uint64_t trust_list; /* the block whose keys it trusts */
    uint64_t change;     /* the next one in its epoch; 0: none */
    uint64_t recovery;   /* the block that ended its epoch; 0: none, or it cannot follow one */
    bool lost;           /* that recovery has discarded the block that it knows */
};

static struct standing standing_of(const struct ledger *l, const struct charter_request *q)
{
    struct standing s = {.trust_list = q->known_height};
    if (q->known_epoch != 0) {
        const struct chain_epoch own = chain_epoch_after(l, q->known_epoch - 1);
        s.recovery = chain_epoch_after(l, q->known_epoch).height;
        s.lost = own.number != q->known_epoch || (s.recovery != 0 && s.trust_list >= s.recovery);
        s.trust_list = own.height > s.trust_list ? own.height : s.trust_list;
    }
    const uint64_t until = s.recovery == 0 ? UINT64_MAX : s.recovery - 1;
    s.change = s.lost ? 0 : ledger_trust_list_changes(l, q->known_height, until).first;
    return s;
}

/* For a caller that gets no later trust list: the key changes up to its own. */
static err prove_known_keys(struct node *n, const struct standing *s, struct charter_reply *r,
                            struct arena *a, struct errtext *reterr)
{
    const struct receipts_head head = find_head(n, s->trust_list, s->lost ? 0 : s->trust_list, a);
    return head.size == 0 ? err_ok() : prove_key_changes(n, &head, s->trust_list, r, a, reterr);
}

static err refuse(const struct node *n, const struct standing *s, struct refusal *no,
                  struct errtext *reterr)
{
    uint64_t size = 0;
    TRY(ledger_size_at(n->ledger, s->change, &size, reterr));
    if (n->heads.newest_size < size || n->heads.newest_size > ledger_head(n->ledger).position) {
        *no = refusal_of(
            REASON_NOT_COSIGNED,
            "no signed tree head covers the newest charter yet, that of block %llu; retry",
            (unsigned long long)s->change);
    } else {
        *no = refusal_of(REASON_NOT_FOUND,
                         "this node has no later tree head that a majority of the keys in the "
                         "charter of block %llu has signed; ask another node",
                         (unsigned long long)s->trust_list);
    }
    return err_ok();
}

static err serve(struct node *n, const void *request, struct arena *a, struct buf *reply,
                 struct refusal *no, struct errtext *reterr)
{
    const struct charter_request *q = request;
    const struct standing s = standing_of(n->ledger, q);
    const struct receipts_head head = find_head(n, s.trust_list, s.change, a);
    struct charter_reply r = {.height = 0};
    if (head.size > 0) {
        const err e = prove(n, &head, q->known_height, &r, a, reterr);
        if (err_is(e, ERR_UNSUPPORTED) || err_is(e, ERR_NOT_FOUND)) {
            return refuse(n, &s, no, reterr);
        }
        TRY(e);
        if (!r.more && q->known_epoch != 0) {
            TRY(prove_key_changes(n, &head, r.height, &r, a, reterr));
        }
    } else if (s.recovery != 0) {
        r.height = s.recovery;
        r.more = true;
        TRY(chain_recovery_document(n->ledger, s.recovery, a, &r.recovery, reterr));
        TRY(prove_known_keys(n, &s, &r, a, reterr));
    } else if (s.change != 0) {
        return refuse(n, &s, no, reterr);
    } else if (q->known_epoch != 0) {
        TRY(prove_known_keys(n, &s, &r, a, reterr));
    }
    query_at(n, &r.at);
    charter_reply_encode(&r, reply);
    return err_ok();
}

const struct query_kind TRUST_LIST_KIND = {
    .path = METHOD_CHARTER,
    .decode = decode,
    .permit = query_everybody,
    .serve = serve,
};

/* Skips no change, because any trust list may be the one whose keys signed the peer's snapshot. */
void trust_list_on_request(struct node *n, uint64_t from, struct bytes frame)
{
    uint64_t known = 0;
    struct errtext why;
    struct arena a;
    if (!frame_trust_list_request_read(frame, &known) || heads_too_many(n, from)) {
        return;
    }
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    struct charter_reply r = {.height =
                                  ledger_trust_list_changes(n->ledger, known, UINT64_MAX).first};
    const struct receipts_head head = find_head(n, known, r.height, &a);
    if (head.size > 0 && !failed(put_proof(n, &head, &r, &a, &why))) {
        struct buf reply;
        buf_init_in(&reply, &a, PEER_FRAME_BYTES_MAX);
        buf_put_u8(&reply, TRUST_LIST_FRAME_VERSION);
        buf_put_u64(&reply, r.height);
        buf_put_sized(&reply, r.trust_list);
        buf_put_sized(&reply, r.receipt);
        const struct bytes part = buf_bytes(&reply);
        const err e = peer_send(n->links, from, FRAME_TRUST_LIST, &part, 1);
        (void)e; /* the peer asks again */
    }
    arena_done(&a);
}
