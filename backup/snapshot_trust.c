#include "backup/snapshot_trust.h"

#include "crypto/policy.h"
#include "crypto/proof.h"
#include "crypto/snapshot_note.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/trust/attestations.h"
#include "ledger/trust/charter.h"
#include "proto/genesis.h"
#include "verify/charter.h"

enum { POLICY_ARENA = 1 << 20, GENESIS_ARENA = 64 * GENESIS_BYTES_MAX };

struct trust_walk {
    struct buf genesis;
    uint8_t ledger_id[32];
    uint64_t height;    /* of the last verified charter */
    struct buf charter; /* its text */
    /* Untrusted: */
    struct ledger *ledger;
    struct attestations attestations;
    struct buf next, record, receipt;
};

err snapshot_trust_policy(struct bytes policy, struct bytes note, struct errtext *reterr)
{
    struct snapshot_note snapshot;
    struct policy *parsed = NULL;
    struct arena a;
    arena_init(&a, POLICY_ARENA);
    err e = policy_parse(policy, &a, &parsed, reterr);
    e = failed(e) ? e : snapshot_note_verify(parsed, note, &snapshot, reterr);
    arena_done(&a);
    return e;
}

static err start_at_genesis(struct trust_walk *w, struct kv *state, struct errtext *reterr)
{
    struct genesis *genesis = NULL;
    struct arena a;
    TRY(stored_genesis(state, &w->genesis, reterr));
    genesis_ledger_id(buf_bytes(&w->genesis), w->ledger_id);
    arena_init(&a, GENESIS_ARENA);
    err e = genesis_decode(buf_bytes(&w->genesis), &a, &genesis, reterr);
    e = failed(e) ? e : ledger_charter_founded(genesis, w->ledger_id, &w->charter, reterr);
    arena_done(&a);
    return e;
}

/* Builds the receipt that a node would send to a client, and verifies it as the client would. */
static err follow_link(struct trust_walk *w, struct kv *state, const struct attestation *link,
                       struct errtext *reterr)
{
    struct proof proof = {.note = link->note};
    struct ledger_record record;
    struct merkle_proof path;
    buf_clear(&w->next);
    buf_clear(&w->record);
    buf_clear(&w->receipt);
    TRY(ledger_charter(w->ledger, link->key, &w->next, reterr));
    TRY(ledger_charter_record(w->ledger, link->key, &proof.index, reterr));
    TRY(stored_record(state, proof.index, &w->record, &record, reterr));
    TRY(ledger_tree_inclusion(w->ledger, proof.index, link->head_size, &path, reterr));
    proof.extra = record.bytes;
    proof.path_count = path.count;
    memcpy(proof.path, path.hashes, path.count * sizeof *proof.path);
    proof_print(&proof, &w->receipt);
    const struct verify_charter known = {w->height, buf_bytes(&w->charter)};
    const struct verify_charter next = {link->key, buf_bytes(&w->next)};
    TRY(verify_charter(&known, w->ledger_id, &next, buf_bytes(&w->receipt), reterr));
    w->height = next.height;
    buf_clear(&w->charter);
    buf_put_bytes(&w->charter, next.text);
    return err_ok();
}

/* Stops at the first charter that accepts the note. Going on would prove no more: whoever holds a
 * majority of its keys could also forge a history without the later changes. */
static err walk(struct trust_walk *w, struct kv *state, const char *dir, struct bytes note,
                struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    const struct ledger_options options = {0};
    TRY(start_at_genesis(w, state, reterr));
    if (!failed(snapshot_trust_policy(buf_bytes(&w->charter), note, reterr))) {
        return err_ok();
    }
    TRY(attestations_read(&files, dir, &w->attestations, reterr));
    TRY(ledger_open(state, buf_bytes(&w->genesis), &options, &w->ledger, reterr));
    while (failed(snapshot_trust_policy(buf_bytes(&w->charter), note, reterr))) {
        const uint64_t change = ledger_charter_changes(w->ledger, w->height, UINT64_MAX).first;
        const struct attestation *link =
            change == 0 ? NULL : attestations_find(&w->attestations, ATTESTATION_LINK, change);
        if (link == NULL || link->head_size > ledger_head(w->ledger).position) {
            return (err){ERR_DENIED}; /* reterr names the missing signers */
        }
        TRY(follow_link(w, state, link, reterr));
    }
    return err_ok();
}

err snapshot_trust_chain(struct kv *state, const char *dir, struct bytes note,
                         struct errtext *reterr)
{
    struct trust_walk w = {.height = 0};
    buf_init(&w.genesis, GENESIS_BYTES_MAX);
    buf_init(&w.charter, POLICY_BYTES_MAX);
    buf_init(&w.next, POLICY_BYTES_MAX);
    buf_init(&w.record, ROW_BYTES_MAX);
    buf_init(&w.receipt, PROOF_BYTES_MAX);
    const err e = walk(&w, state, dir, note, reterr);
    ledger_close(w.ledger);
    attestations_done(&w.attestations);
    buf_done(&w.receipt);
    buf_done(&w.record);
    buf_done(&w.next);
    buf_done(&w.charter);
    buf_done(&w.genesis);
    return e;
}
