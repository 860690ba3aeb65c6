/* Target: explanation inputs from another node's snapshot. The first byte selects a record; the
 * rest is XORed into its true inputs and may extend them. The checksum is always valid. */
#include <stdlib.h>

#include "base/crc32c.h"
#include "base/require.h"
#include "ledger/tables/families.h"
#include "tests/unit/ledger/world.h"

static const struct action ACTIONS[] = {
    {"test.bank", "open", "{\"who\":\"anna\"}"},
    {"test.bank", "open", "{\"who\":\"ben\"}"},
    {"test.bank", "pay", "{\"giver\":\"anna\",\"taker\":\"ben\",\"amount\":\"4 EUR\"}"},
    {"test.bank", "call", "{\"who\":\"anna\",\"n\":1,\"note\":\"first\"}"},
    {"test.bank", "forget", "{\"who\":\"anna\",\"n\":1}"},
    {"test.clock", "wake", "{\"name\":\"egg\",\"after\":\"90s\"}"},
};
enum { RECORDS = sizeof ACTIONS / sizeof *ACTIONS + 1 }; /* the timer comes last */

static struct world world;
static struct buf inputs[RECORDS];
static struct ledger_explanation truth[RECORDS];

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void finish(void)
{
    world_close(&world);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules",
                                            "tests/unit/ledger/clock.rules"};
    world_open(&world, CONTRACTS, 2);
    (void)atexit(finish);
    for (size_t i = 0; i + 1 < RECORDS; i++) {
        const struct plan plan = {.actions = {ACTIONS[i]},
                                  .signers = {KEY_TELLER},
                                  .on_behalf = "teller",
                                  .id = (uint8_t)i};
        (void)world_do(&world, &plan);
    }
    world.time_ns += UINT64_C(600000000000);
    (void)world_apply(&world, NULL, 0);
    for (size_t i = 0; i < RECORDS; i++) {
        const uint8_t key[8] = {[7] = (uint8_t)i};
        buf_init_in(&inputs[i], &world.arena, INPUTS_BYTES_MAX);
        require(!failed(kv_get(world.kv, FAMILY_INPUTS, bytes_of(key, 8), &inputs[i], NULL)));
        require(!failed(ledger_explain(world.ledger, i, &world.arena, &truth[i], NULL)));
        inputs[i].size -= sizeof(uint32_t);
    }
    return 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t key[8] = {[7] = (uint8_t)(size == 0 ? 0 : data[0] % RECORDS)};
    const struct buf *own = &inputs[key[7]];
    struct kv_batch *b = kv_batch_new();
    struct ledger_explanation x;
    struct errtext why;
    struct arena a;
    struct buf value;
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    buf_init_in(&value, &a, INPUTS_BYTES_MAX);
    for (size_t i = 0; i < own->size || i + 1 < size; i++) {
        buf_put_u8(&value, (uint8_t)((i < own->size ? own->data[i] : 0) ^
                                     (i + 1 < size ? data[i + 1] : 0)));
    }
    buf_put_u32(&value, crc32c(0, value.data, value.size));
    kv_batch_delete(b, world.kv, FAMILY_INPUTS, bytes_of(key, 8));
    kv_batch_put(b, world.kv, FAMILY_INPUTS, bytes_of(key, 8), buf_bytes(&value));
    require(!failed(kv_commit(world.kv, b, false, &why)));
    kv_batch_free(b);
    const err e = ledger_explain(world.ledger, key[7], &a, &x, &why);
    require(failed(e) || bytes_equal(x.trace_json, truth[key[7]].trace_json));
    arena_done(&a);
    return 0;
}
