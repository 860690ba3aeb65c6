/* Recoveries: the decree exchanges all nodes at once, follows from base and document alone, and is
 * a block only with its signatures and on its base. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ledger/state/recovery.h"
#include "rules/rules.h"
#include "world.h"

static int up(void **state)
{
    static const char *const BANK[] = {"tests/unit/ledger/bank.rules"};
    static struct world w;
    world_open(&w, BANK, 1);
    struct plan plan = {.actions = {{"test.bank", "open", "{\"who\":\"anna\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 1};
    assert_int_equal(world_do(&w, &plan).end, LEDGER_ACCEPTED);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* What goes on from the last block, with the names of the genesis' nodes and new keys. */
static struct recovery recovery_of(struct world *w, uint32_t epoch)
{
    static uint8_t keys[2][3][32];
    size_t count = 0;
    const struct ledger_node *old = ledger_nodes_ever(w->ledger, &count);
    struct recovery r = {.epoch = epoch, .height = w->head.height, .node_count = 3};
    memcpy(r.base, w->head.block_hash, sizeof(r.base));
    for (size_t i = 0; i < 3; i++) {
        memset(keys[0][i], (int)(64 + 3 * epoch + i), 32);
        memset(keys[1][i], (int)(128 + 3 * epoch + i), 32);
        r.nodes[i] = old[i];
        r.nodes[i].transport_key = bytes_of(keys[0][i], 32);
        r.nodes[i].head_key = bytes_of(keys[1][i], 32);
    }
    return r;
}

static struct bytes document_of(struct world *w, const struct recovery *r, uint8_t id,
                                size_t signers)
{
    struct plan plan = {.signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                        .signer_count = signers,
                        .on_behalf = "ledger.ville",
                        .id = id};
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    recovery_args(r, &args);
    plan.actions[0] =
        (struct action){"ledger", "recover", NULL, arena_copy(&w->arena, buf_bytes(&args))};
    buf_done(&args);
    return world_envelope(w, &plan);
}

static struct bytes block_of(struct world *w, struct bytes document)
{
    struct buf block;
    buf_init(&block, BLOCK_BYTES_MAX);
    recovery_block(w->ledger, document, &block);
    struct bytes copy = arena_copy(&w->arena, buf_bytes(&block));
    buf_done(&block);
    return copy;
}

static void assert_refused(struct world *w, const struct recovery *r, const char *why)
{
    struct errtext text = {{0}};
    const struct ledger_input input = {w->raft_index + 1, block_of(w, document_of(w, r, 90, 2)),
                                       NULL};
    assert_true(failed(ledger_apply_begin(w->ledger, &input, &text)));
    if (strstr(text.text, why) == NULL) {
        fail_msg("'%s' is not in: %s", why, text.text);
    }
    assert_int_equal(ledger_epoch(w->ledger).number, 1);
}

static void test_exchanges_all_nodes(void **state)
{
    struct world *w = *state;
    struct recovery r = recovery_of(w, 3);
    size_t count = 0;
    const uint64_t position = w->head.position;
    assert_int_equal(ledger_epoch(w->ledger).number, 1);
    assert_int_equal(world_apply_block(w, block_of(w, document_of(w, &r, 2, 2)))->accepted, 1);
    for (int restarts = 0; restarts < 2; restarts++) {
        const struct ledger_epoch epoch = ledger_epoch(w->ledger);
        assert_int_equal(epoch.number, 3);
        assert_int_equal(epoch.height, w->head.height);
        assert_int_equal(epoch.size, position);
        const struct ledger_node *nodes = ledger_nodes(w->ledger, &count);
        assert_int_equal(count, 3);
        assert_int_equal(nodes[0].id, 30001);
        assert_int_equal(nodes[2].id, 30003);
        assert_int_equal(nodes[2].wish, LEDGER_WISH_VOTER);
        assert_true(bytes_equal(nodes[2].head_key, r.nodes[2].head_key));
        assert_int_equal(ledger_node_find(w->ledger, 1)->wish, LEDGER_WISH_REMOVED);
        world_restart(w);
    }
    struct plan plan = {.actions = {{"test.bank", "open", "{\"who\":\"bert\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 3};
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
}

static void test_is_the_same_everywhere(void **state)
{
    struct world *w = *state;
    struct recovery r = recovery_of(w, 2);
    struct bytes document = document_of(w, &r, 2, 2);
    assert_true(bytes_equal(block_of(w, document), block_of(w, document)));
    struct body body;
    struct envelope *e = NULL;
    struct recovery read;
    assert_false(failed(envelope_decode(document, &w->arena, &e, NULL)));
    assert_false(failed(recovery_read(&e->body, &read, NULL)));
    assert_int_equal(read.epoch, 2);
    assert_int_equal(read.height, r.height);
    assert_memory_equal(read.base, r.base, 32);
    assert_int_equal(read.node_count, 3);
    assert_true(bytes_equal(read.nodes[1].client_address, r.nodes[1].client_address));
    struct plan other = {.actions = {{"test.bank", "open", "{\"who\":\"bert\"}"}},
                         .signers = {KEY_TELLER},
                         .on_behalf = "teller",
                         .id = 3};
    assert_false(failed(envelope_decode(world_envelope(w, &other), &w->arena, &e, NULL)));
    body = e->body;
    assert_true(failed(recovery_read(&body, &read, NULL)));
}

static void test_refuses_what_does_not_fit(void **state)
{
    struct world *w = *state;
    struct recovery r = recovery_of(w, 1);
    assert_refused(w, &r, "8.1");
    r = recovery_of(w, EPOCH_LIMIT + 1);
    assert_refused(w, &r, "8.1");
    r = recovery_of(w, 2);
    r.height--;
    assert_refused(w, &r, "8.2");
    r = recovery_of(w, 2);
    r.base[0] ^= 1;
    assert_refused(w, &r, "another one");
    r = recovery_of(w, 2);
    r.node_count = 2;
    assert_refused(w, &r, "8.3");
    r = recovery_of(w, 2);
    r.nodes[2].head_key = r.nodes[1].head_key;
    assert_refused(w, &r, "8.4");
    r = recovery_of(w, 2);
    r.nodes[1].institution = r.nodes[2].institution = r.nodes[0].institution;
    r.nodes[1].name = bytes_text("second");
    r.nodes[2].name = bytes_text("third");
    assert_refused(w, &r, "8.5");
    r = recovery_of(w, 2);
    r.nodes[1].head_key = ledger_node_find(w->ledger, 3)->head_key;
    assert_refused(w, &r, "5.6");
    r = recovery_of(w, 2);
    r.nodes[0].peer_address = bytes_text("nowhere");
    assert_refused(w, &r, "5.4");
}

static void test_needs_its_threshold_and_no_running_ledger(void **state)
{
    struct world *w = *state;
    struct errtext text = {{0}};
    struct recovery r = recovery_of(w, 2);
    const struct ledger_input input = {w->raft_index + 1, block_of(w, document_of(w, &r, 2, 1)),
                                       NULL};
    assert_true(failed(ledger_apply_begin(w->ledger, &input, &text)));
    assert_non_null(strstr(text.text, "1 institutions; 2 are needed"));
    struct ledger_admission no = world_admit(w, document_of(w, &r, 2, 2));
    assert_int_equal(no.end, LEDGER_ADMIT_REFUSED);
    assert_non_null(strstr(no.refusal.text, "recovery start"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_exchanges_all_nodes, up, down),
        cmocka_unit_test_setup_teardown(test_is_the_same_everywhere, up, down),
        cmocka_unit_test_setup_teardown(test_refuses_what_does_not_fit, up, down),
        cmocka_unit_test_setup_teardown(test_needs_its_threshold_and_no_running_ledger, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
