#include "cli/backup/snapshot_trust.h"

#include "base/scoped.h"
#include "clients/core/recovery_link.h"
#include "crypto/policy.h"
#include "crypto/proof.h"
#include "crypto/snapshot_note.h"
#include "ledger/state/history.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/trust/attestations.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/trust_list.h"
#include "proto/genesis.h"
#include "verify/trust_list.h"

enum {
    POLICY_ARENA = 1 << 20,
    GENESIS_ARENA = 64 * GENESIS_BYTES_MAX,
    DOCUMENT_ARENA = 64 << 20,
};

struct trust_walk {
    struct buf genesis_bytes;
    struct arena arena; /* of the genesis */
    struct genesis *genesis;
    uint8_t ledger_id[32];
    struct trust_anchor anchor; /* what is verified so far */
    /* Untrusted: */
    struct kv *state;
    struct ledger *ledger;
    struct attestations attestations;
    struct buf next, positions, record, receipt;
};

err snapshot_trust_policy(struct bytes policy, struct bytes note, struct errtext *reterr)
{
    struct snapshot_note snapshot;
    struct policy *parsed = NULL;
    SCOPED(arena) a = arena_empty(POLICY_ARENA);
    TRY(policy_parse(policy, &a, &parsed, reterr));
    return snapshot_note_verify(parsed, note, &snapshot, reterr);
}

static err start_at_genesis(struct trust_walk *w, struct errtext *reterr)
{
    TRY(stored_genesis(w->state, &w->genesis_bytes, reterr));
    genesis_ledger_id(buf_bytes(&w->genesis_bytes), w->ledger_id);
    TRY(genesis_decode(buf_bytes(&w->genesis_bytes), &w->arena, &w->genesis, reterr));
    return ledger_trust_list_of_genesis(w->genesis, w->ledger_id, &w->anchor.trust_list, reterr);
}

/* Builds in w->receipt what a node would send to a client for that record. */
static err build_receipt(struct trust_walk *w, const struct attestation *link, uint64_t position,
                         struct ledger_record *ret, struct errtext *reterr)
{
    struct proof proof = {.note = link->note, .index = position};
    struct merkle_proof path;
    buf_clear(&w->record);
    buf_clear(&w->receipt);
    TRY(history_trust_record(w->state, position, &w->record, ret, reterr));
    TRY(ledger_tree_inclusion(w->ledger, position, link->head_size, &path, reterr));
    proof.extra = ret->bytes;
    proof.path_count = path.count;
    memcpy(proof.path, path.hashes, path.count * sizeof *proof.path);
    proof_print(&proof, &w->receipt);
    return err_ok();
}

/* Governance keys sign recovery documents, so their changes are followed too. */
static err follow_key_changes(struct trust_walk *w, const struct attestation *link,
                              struct errtext *reterr)
{
    buf_clear(&w->positions);
    TRY(chain_block_key_changes(w->ledger, link->key, &w->positions, reterr));
    for (struct cursor c = cursor_of(buf_bytes(&w->positions)); cursor_left(&c) > 0;) {
        struct ledger_record record;
        TRY(build_receipt(w, link, cursor_u64(&c), &record, reterr));
        struct key_change change = {.receipt = buf_bytes(&w->receipt),
                                    .effects = record.effects_json};
        struct cursor seal = cursor_of(record.seal);
        cursor_copy(&seal, change.seal, sizeof change.seal);
        TRY(recovery_link_key_change(&w->anchor, &change, reterr));
    }
    return err_ok();
}

/* Verifies the next trust list as a client would. */
static err follow_link(struct trust_walk *w, const struct attestation *link, struct errtext *reterr)
{
    struct ledger_record record;
    uint64_t position = 0;
    buf_clear(&w->next);
    TRY(ledger_trust_list(w->ledger, link->key, &w->next, reterr));
    TRY(ledger_trust_list_record(w->ledger, link->key, &position, reterr));
    TRY(build_receipt(w, link, position, &record, reterr));
    const struct verify_trust_list known = {w->anchor.height, buf_bytes(&w->anchor.trust_list)};
    const struct verify_trust_list next = {link->key, buf_bytes(&w->next)};
    TRY(verify_trust_list(&known, w->ledger_id, &next, buf_bytes(&w->receipt), reterr));
    if (chain_epoch_after(w->ledger, w->anchor.epoch).number != 0) {
        TRY(follow_key_changes(w, link, reterr));
    }
    w->anchor.height = next.height;
    buf_clear(&w->anchor.trust_list);
    buf_put_bytes(&w->anchor.trust_list, next.text);
    return err_ok();
}

static err follow_recovery(struct trust_walk *w, uint64_t height, struct errtext *reterr)
{
    struct bytes document;
    SCOPED(arena) a = arena_empty(DOCUMENT_ARENA);
    TRY(chain_recovery_document(w->ledger, height, &a, &document, reterr));
    return recovery_link_follow(&w->anchor, w->genesis, document, reterr);
}

/* Stops at the first trust list that accepts the note. Going on would prove no more: whoever holds
 * a majority of its keys could also forge a history without the later changes. */
static err walk(struct trust_walk *w, const char *dir, struct bytes note, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    const struct ledger_options options = {0};
    TRY(start_at_genesis(w, reterr));
    if (!failed(snapshot_trust_policy(buf_bytes(&w->anchor.trust_list), note, reterr))) {
        return err_ok();
    }
    TRY(attestations_read(&files, dir, &w->attestations, reterr));
    TRY(ledger_open(w->state, buf_bytes(&w->genesis_bytes), &options, &w->ledger, reterr));
    while (failed(snapshot_trust_policy(buf_bytes(&w->anchor.trust_list), note, reterr))) {
        const uint64_t change =
            ledger_trust_list_changes(w->ledger, w->anchor.height, UINT64_MAX).first;
        const struct attestation *link =
            change == 0 ? NULL : attestations_find(&w->attestations, ATTESTATION_LINK, change);
        const uint64_t recovery = chain_epoch_after(w->ledger, w->anchor.epoch).height;
        if (recovery != 0 && (link == NULL || change >= recovery)) {
            TRY(follow_recovery(w, recovery, reterr));
        } else if (link == NULL || link->head_size > ledger_head(w->ledger).position) {
            return (err){ERR_DENIED}; /* reterr names the missing signers */
        } else {
            TRY(follow_link(w, link, reterr));
        }
    }
    return err_ok();
}

err snapshot_trust_chain(struct kv *state, const char *dir, struct bytes note,
                         struct errtext *reterr)
{
    struct trust_walk w = {.state = state};
    w.anchor =
        (struct trust_anchor){.ledger_id = w.ledger_id, .epoch = 1, .key_changes = json_array()};
    arena_init(&w.arena, GENESIS_ARENA);
    buf_init(&w.genesis_bytes, GENESIS_BYTES_MAX);
    buf_init(&w.anchor.trust_list, POLICY_BYTES_MAX);
    buf_init(&w.next, POLICY_BYTES_MAX);
    buf_init(&w.positions, ROW_BYTES_MAX);
    buf_init(&w.record, ROW_BYTES_MAX);
    buf_init(&w.receipt, PROOF_BYTES_MAX);
    const err e = walk(&w, dir, note, reterr);
    ledger_close(w.ledger);
    attestations_done(&w.attestations);
    buf_done(&w.receipt);
    buf_done(&w.record);
    buf_done(&w.positions);
    buf_done(&w.next);
    buf_done(&w.anchor.trust_list);
    buf_done(&w.genesis_bytes);
    arena_done(&w.arena);
    json_decref(w.anchor.key_changes);
    return e;
}
