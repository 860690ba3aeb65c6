#include "cli/backup/recovery_loss.h"

#include <string.h>

#include "ledger/state/history.h"
#include "ledger/state/stored.h"
#include "ledger/state/stub.h"
#include "proto/block.h"
#include "proto/envelope.h"

struct losses {
    const struct recovery_source *from, *to;
    struct arena blocks, answers; /* of one block, of one question */
    void *ctx;
    void (*on_loss)(void *ctx, const struct recovery_loss *loss);
};

/* The first answer that a ledger has for a request; NULL: none. PRUNED: it had one. */
static err answer_of(struct losses *l, const struct recovery_source *s, const struct envelope *v,
                     const struct ledger_answer **ret, struct errtext *reterr)
{
    struct ledger_request_id id = {.party = v->body.on_behalf};
    struct ledger_request_state *state = arena_new(&l->answers, 1, sizeof(*state));
    memcpy(id.id, v->body.request_id, sizeof(id.id));
    TRY(ledger_query_request(s->ledger, &id, &l->answers, state, reterr));
    *ret = state->found == LEDGER_FOUND_ANSWER ? &state->answer : NULL;
    return err_ok();
}

/* Of an erased request, what its stub keeps. NULL: it is void. */
static const struct envelope *envelope_at(const struct block *b, uint32_t index, struct arena *a)
{
    if (block_is_stub(b, index)) {
        const struct stub *stub = stub_decode(b->envelopes[index], a);
        return stub == NULL || stub->reason != REASON_NONE ? NULL : &stub->envelope;
    }
    struct envelope *v = NULL;
    return failed(envelope_decode(b->envelopes[index], a, &v, NULL)) ? NULL : v;
}

static err envelope_weigh(struct losses *l, const struct block *b, uint32_t index,
                          struct errtext *reterr)
{
    const struct ledger_answer *had = NULL;
    const struct ledger_answer *has = NULL;
    arena_reset(&l->answers);
    const struct envelope *v = envelope_at(b, index, &l->answers);
    if (v == NULL) {
        return err_ok();
    }
    const err first = answer_of(l, l->from, v, &had, reterr);
    if (!err_is(first, ERR_PRUNED)) {
        TRY(first);
    }
    if (had == NULL || had->height != b->height || had->outcome_count == 0) {
        return err_ok(); /* a copy, or void */
    }
    const err kept = answer_of(l, l->to, v, &has, reterr);
    if (has != NULL || err_is(kept, ERR_PRUNED)) {
        return err_ok();
    }
    TRY(kept);
    struct recovery_loss loss = {
        .party = v->body.on_behalf,
        .height = b->height,
        .time_ns = b->time_ns,
        .contract = had->outcomes[0].contract,
        .action = had->outcomes[0].action,
        .event_count = v->body.event_count,
        .committed = had->outcomes[had->outcome_count - 1].position < l->from->applied,
        .erased = block_is_stub(b, index),
    };
    memcpy(loss.request_id, v->body.request_id, sizeof(loss.request_id));
    l->on_loss(l->ctx, &loss);
    return err_ok();
}

static err block_weigh(struct losses *l, uint64_t height, struct buf *wire, struct errtext *reterr)
{
    struct block *b = NULL;
    buf_clear(wire);
    arena_reset(&l->blocks);
    TRY(stored_block(l->from->kv, height, wire, reterr));
    TRY(block_decode_stored(buf_bytes(wire), &l->blocks, &b, reterr));
    for (uint32_t i = 0; i < b->envelope_count; i++) {
        TRY(envelope_weigh(l, b, i, reterr));
    }
    return err_ok();
}

err recovery_loss_each(const struct recovery_source *from, const struct recovery_source *to,
                       void *ctx, void (*on_loss)(void *ctx, const struct recovery_loss *loss),
                       struct errtext *reterr)
{
    struct losses l = {.from = from, .to = to, .ctx = ctx, .on_loss = on_loss};
    uint64_t height = 0;
    struct buf wire;
    TRY(recovery_source_fork(from, to, &height, reterr));
    if (height < ledger_history(from->ledger)->cut.height) {
        return err_fail(
            reterr, ERR_PRUNED,
            "%s ends before the history that %s retains, so its losses cannot be listed", to->name,
            from->name);
    }
    arena_init(&l.blocks, BLOCK_ARENA_MAX);
    arena_init(&l.answers, LEDGER_QUERY_ARENA_MAX + ENVELOPE_ARENA_MAX +
                               EVENTS_MAX * sizeof(struct stub_record));
    buf_init(&wire, STORED_BLOCK_BYTES_MAX);
    err e = err_ok();
    while (!failed(e) && height < from->head.height) {
        e = block_weigh(&l, ++height, &wire, reterr);
    }
    buf_done(&wire);
    arena_done(&l.blocks);
    arena_done(&l.answers);
    return e;
}
