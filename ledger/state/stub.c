#include "ledger/state/stub.h"

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/record.h"
#include "rules/eval/adopt.h"

void stub_encode(const struct stub *stub, struct buf *ret)
{
    require(stub != NULL);
    const struct envelope *e = &stub->envelope;
    buf_put(ret, stub->hash, sizeof(stub->hash));
    buf_put_u32(ret, stub->size);
    buf_put_u32(ret, (uint32_t)stub->reason);
    buf_put_sized(ret, e->body.on_behalf);
    buf_put(ret, e->body.request_id, REQUEST_ID_SIZE);
    if (stub->reason != REASON_NONE) {
        return;
    }
    buf_put_u8(ret, (uint8_t)e->signature_count);
    for (uint32_t i = 0; i < e->signature_count; i++) {
        buf_put(ret, e->signatures[i].key_id, sizeof(e->signatures[i].key_id));
    }
    buf_put(ret, stub->timer_salt, sizeof(stub->timer_salt));
    buf_put_u64(ret, (uint64_t)stub->cost.steps);
    buf_put_u64(ret, (uint64_t)stub->cost.effects);
    buf_put_u64(ret, (uint64_t)stub->cost.bytes);
    buf_put_u32(ret, e->body.event_count);
    for (uint32_t i = 0; i < e->body.event_count; i++) {
        buf_put(ret, stub->records[i].seal, sizeof(stub->records[i].seal));
        buf_put_sized(ret, stub->records[i].stored);
    }
}

/* One that can be added to others without overflow. */
static int64_t bound_read(struct cursor *c)
{
    const uint64_t bound = cursor_u64(c);
    if (bound > INT64_MAX / 2) {
        cursor_fail(c);
    }
    return (int64_t)bound;
}

static bool recorded_read(struct cursor *c, struct arena *a, struct stub *stub)
{
    struct envelope *e = &stub->envelope;
    e->signature_count = cursor_u8(c);
    if (e->signature_count > SIGNATURES_MAX) {
        return false;
    }
    for (uint32_t i = 0; i < e->signature_count; i++) {
        cursor_copy(c, e->signatures[i].key_id, sizeof(e->signatures[i].key_id));
    }
    cursor_copy(c, stub->timer_salt, sizeof(stub->timer_salt));
    stub->cost.steps = bound_read(c);
    stub->cost.effects = bound_read(c);
    stub->cost.bytes = bound_read(c);
    const uint32_t count = cursor_u32(c);
    stub->cost.events = e->body.event_count = count;
    stub->records =
        count == 0 || count > EVENTS_MAX ? NULL : arena_try(a, count, sizeof(*stub->records));
    for (uint32_t i = 0; stub->records != NULL && i < count; i++) {
        struct stub_record *r = &stub->records[i];
        cursor_copy(c, r->seal, sizeof(r->seal));
        r->stored = cursor_sized(c, STUBS_BYTES_MAX);
        if (failed(record_read(r->stored, &r->is)) || r->is.record.kind != RECORD_EVENT) {
            return false;
        }
    }
    return stub->records != NULL;
}

const struct stub *stub_decode(struct bytes wire, struct arena *a)
{
    struct cursor c = cursor_of(wire);
    struct stub *stub = arena_try(a, 1, sizeof(*stub));
    if (stub == NULL) {
        return NULL;
    }
    cursor_copy(&c, stub->hash, sizeof(stub->hash));
    stub->size = cursor_u32(&c);
    stub->reason = (enum reason)cursor_u32(&c);
    stub->envelope.body.on_behalf = cursor_sized(&c, NAME_BYTES_MAX);
    cursor_copy(&c, stub->envelope.body.request_id, REQUEST_ID_SIZE);
    const bool sound = stub->reason != REASON_NONE || recorded_read(&c, a, stub);
    return sound && cursor_done(&c) ? stub : NULL;
}

const struct rules_program *stub_program(const struct ledger *l, const struct record *record)
{
    const struct ledger_contract *contract =
        contracts_find(&l->contracts, record->contract, record->contract_version, record->height);
    return contract == NULL || record->contract_version == 0 ? NULL : contract->program;
}

static enum rules_fault fault_of(struct bytes name)
{
    enum rules_fault fault = RULES_FAULT_CIVIL;
    while (fault != RULES_FAULT_NONE && !bytes_equal(name, bytes_text(rules_fault_name(fault)))) {
        fault--;
    }
    return fault;
}

static_assert((int)LEDGER_ACCEPTED == (int)RULES_ACCEPTED && (int)LEDGER_FAULT == (int)RULES_FAULT,
              "ends are copied");

bool stub_adopt(const struct ledger *l, const struct ledger_record *record,
                const struct rules_store *store, struct arena *a, struct rules_out *ret)
{
    const struct ledger_outcome *o = &record->outcome;
    const struct rules_program *program = stub_program(l, &record->record);
    *ret = (struct rules_out){
        .end = (enum rules_end)o->end,
        .version = (int64_t)o->contract_version,
        .clause = o->clause,
        .line = o->line,
        .why = o->text,
        .fault = fault_of(o->kind),
        .has_legal = record->record.has_legal_date,
        .legal = record->record.legal_date,
        .outcome = record->outcome_json,
        .effects = record->effects_json,
    };
    if (ret->end != RULES_ACCEPTED ||
        (program != NULL && rules_program_event_find(program, o->action) != NULL &&
         rules_adopt(program, store, a, ret))) {
        return true;
    }
    ret->effects = bytes_text("[]");
    return false;
}
