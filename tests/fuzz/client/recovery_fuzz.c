/* Target: what a client is sent about a recovery. The input is tried as a key change, as a
 * document, and as the node list of a document that a majority has signed. */
#include <stdlib.h>

#include "base/require.h"
#include "clients/core/recovery_link.h"
#include "ledger/trust/trust_list.h"
#include "rules/rules.h"
#include "tests/unit/ledger/world.h"

static struct world world;

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void finish(void)
{
    world_close(&world);
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
    world_open_at(&world, 2, NULL, 0);
    (void)atexit(finish);
    return 0;
}

static struct bytes signed_document(struct bytes nodes)
{
    static const uint8_t BASE[32];
    struct buf args;
    buf_init_in(&args, &world.arena, ARGS_BYTES_MAX);
    rules_args_put_int(&args, "epoch", 2);
    rules_args_put_int(&args, "height", 1);
    rules_args_put_octets(&args, "base", bytes_of(BASE, sizeof BASE));
    rules_args_put_octets(&args, "nodes", nodes);
    const struct plan plan = {.actions = {{"ledger", "recover", NULL, buf_bytes(&args)}},
                              .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                              .signer_count = 2,
                              .on_behalf = "ledger.ville"};
    return world_envelope(&world, &plan);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct bytes input = bytes_of(data, size);
    const struct key_change change = {.receipt = input, .effects = input};
    struct trust_anchor anchor = {
        .ledger_id = ledger_id(world.ledger), .epoch = 1, .key_changes = json_array()};
    struct genesis *g = NULL;
    struct errtext why;
    arena_reset(&world.arena);
    buf_init_in(&anchor.trust_list, &world.arena, POLICY_BYTES_MAX);
    require(!failed(genesis_decode(buf_bytes(&world.genesis), &world.arena, &g, &why)));
    require(!failed(ledger_trust_list_of_genesis(g, anchor.ledger_id, &anchor.trust_list, &why)));
    require(failed(recovery_link_key_change(&anchor, &change, &why)));
    require(failed(recovery_link_follow(&anchor, g, input, &why)));
    const err e = recovery_link_follow(&anchor, g, signed_document(input), &why);
    require(anchor.epoch == (failed(e) ? 1U : 2U));
    json_decref(anchor.key_changes);
    return 0;
}
