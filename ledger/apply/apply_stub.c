/* A request that was erased, when the ledger is computed again: what its stub says was decided is
 * adopted. A stub that is not true gives other records than were signed, here or at its erasure. */
#include "ledger/apply/apply.h"

#include "ledger/state/stub.h"

enum reason apply_stub_load(struct ledger *l)
{
    struct apply *ap = &l->apply;
    const uint8_t *hash = ap->hashes[ap->envelope];
    const struct stub *stub = stub_decode(ap->block->envelopes[ap->envelope], &ap->envelope_arena);
    ap->request = (struct request){.stub = stub};
    memcpy(ap->request.hash, hash, sizeof(ap->request.hash));
    erasures_expect(l, hash);
    if (stub == NULL) {
        return REASON_MALFORMED;
    }
    ap->request.envelope = &stub->envelope;
    if (stub->reason != REASON_NONE) {
        return stub->reason;
    }
    request_entry_key(stub->envelope.body.on_behalf, stub->envelope.body.request_id, &l->key);
    if (tree_get(&ap->requests, buf_bytes(&l->key)) != NULL) {
        return REASON_REQUEST_ID_REUSED;
    }
    return ledger_cost_add(l, &ap->cost, &stub->cost) ? REASON_NONE : REASON_BLOCK_FULL;
}

void apply_stub_event(struct ledger *l)
{
    struct apply *ap = &l->apply;
    const struct stub *stub = ap->request.stub;
    const struct ledger_record *was = &stub->records[ap->event].is;
    const struct effects_of of = {was->record.contract, ap->head.position, stub->timer_salt, false};
    struct recording what = {
        .kind = RECORD_EVENT,
        .index = ap->event,
        .contract = was->record.contract,
        .action = was->outcome.action,
        .erased = &stub->records[ap->event],
    };
    struct rules_out out;
    memcpy(what.request_hash, stub->hash, sizeof(what.request_hash));
    memcpy(what.text_hash, was->record.text_hash, sizeof(what.text_hash));
    event_hash(stub->hash, ap->event, what.event_hash);
    arena_reset(&ap->event_arena);
    ap->noted = bytes_of(NULL, 0);
    const bool sound = stub_adopt(l, was, &l->store, &ap->event_arena, &out);
    effects_apply(l, &of, &out);
    record_write(l, &what, &out, &ap->result.applied[ap->envelope].answer.outcomes[ap->event]);
    if (sound && out.end == RULES_ACCEPTED) {
        apply_names(l, stub_program(l, &was->record), what.action, &out);
    }
}
