/* Nodes and clients verify the attestations and recovery documents that they are sent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "clients/core/json_bytes.h"
#include "clients/core/recovery_link.h"
#include "crypto/erasure.h"
#include "crypto/policy.h"
#include "ledger/state/recovery.h"
#include "ledger/tables/families.h"
#include "ledger/trust/attestations.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/confirmations.h"
#include "ledger/trust/trust_list.h"
#include "rules/rules.h"
#include "world.h"

static int up(void **state)
{
    static const char *const CONTRACTS[] = {"contracts/transfer.rules"};
    static struct world w;
    world_open_at(&w, 2, CONTRACTS, 1);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static struct plan governed(const char *action, struct bytes args, size_t signers)
{
    return (struct plan){.actions = {{"ledger", action, NULL, args}},
                         .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL, KEY_GOVERN_ENERGIE},
                         .signer_count = signers,
                         .on_behalf = "ledger.ville",
                         .id = 1};
}

static struct bytes flipped(struct world *w, struct bytes wire, size_t index)
{
    struct buf copy;
    buf_init_in(&copy, &w->arena, wire.size);
    buf_put_bytes(&copy, wire);
    copy.data[index] ^= 1;
    return buf_bytes(&copy);
}

static void a_link_needs_a_majority_and_every_byte(void **state)
{
    struct world *w = *state;
    struct attestations all = {0};
    struct attestations loaded;
    struct buf file;
    const struct plan plan = governed("key_add", world_args_key(w, "ledger.ville", KEY_SPARE), 1);
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    const struct bytes head = world_head(w, true, 2);
    attestations_offer(&all, w->ledger, world_head(w, true, 1));
    attestations_offer(&all, w->ledger, world_head(w, false, 3));
    for (size_t i = 0; i < head.size; i++) {
        attestations_offer(&all, w->ledger, flipped(w, head, i));
    }
    assert_true(attestations_lack_link(&all, 1));
    attestations_offer(&all, w->ledger, head);
    assert_false(attestations_lack_link(&all, 1));

    buf_init_in(&file, &w->arena, ATTESTATIONS_BYTES_MAX);
    attestations_encode(&all, &file);
    assert_true(failed(attestations_decode(flipped(w, buf_bytes(&file), 99), &loaded, NULL)));
    assert_false(failed(attestations_decode(buf_bytes(&file), &loaded, NULL)));
    assert_true(bytes_equal(attestations_find(&loaded, ATTESTATION_LINK, 1)->note, head));
    attestations_done(&loaded);
    attestations_done(&all);
}

static struct ledger_erasure erase_payment(struct world *w)
{
    const struct plan pay = {
        .actions = {{"transfer.roquefort", "pay",
                     "{\"debtor\":\"lea\",\"creditor\":\"tom\",\"amount\":\"1 EUR\"}"}},
        .signers = {KEY_PMO},
        .on_behalf = "pmo.roquefort"};
    struct ledger_erasure erasure;
    struct buf args;
    buf_init_in(&args, &w->arena, ARGS_BYTES_MAX);
    rules_args_put_int(&args, "position", (int64_t)world_do(w, &pay).position);
    const struct plan erase = governed("erase", buf_bytes(&args), 2);
    assert_int_equal(world_do(w, &erase).end, LEDGER_ACCEPTED);
    assert_false(failed(ledger_query_erasure(w->ledger, 0, &erasure, NULL)));
    return erasure;
}

static struct bytes confirmation(struct world *w, const struct ledger_erasure *e, unsigned node)
{
    struct buf note;
    buf_init_in(&note, &w->arena, NOTE_BYTES_MAX);
    confirmations_text(w->ledger, e, &note);
    const struct bytes text = arena_copy(&w->arena, buf_bytes(&note));
    buf_put_u8(&note, '\n');
    world_cosign(w, node, text, 1, &note);
    return buf_bytes(&note);
}

static void valid_confirmations_are_merged(void **state)
{
    struct world *w = *state;
    struct attestations all = {0};
    const struct ledger_erasure erasure = erase_payment(w);
    struct ledger_erasure other = erasure;
    other.events++;
    const struct bytes third = confirmation(w, &erasure, 3);
    attestations_offer(&all, w->ledger, confirmation(w, &erasure, 1));
    attestations_offer(&all, w->ledger, confirmation(w, &other, 2));
    attestations_offer(&all, w->ledger, flipped(w, third, third.size - 20));
    assert_int_equal(all.list[0].missing, 2 | 4);
    attestations_offer(&all, w->ledger, third);
    attestations_offer(&all, w->ledger, confirmation(w, &erasure, 2));
    assert_int_equal(all.list[0].missing, 0);
    attestations_done(&all);
}

static void a_confirmation_outlives_a_key_added_after_the_decision(void **state)
{
    struct world *w = *state;
    struct attestations all = {0};
    struct erasure_certificate certificate;
    struct policy *policy = NULL;
    const struct ledger_erasure erasure = erase_payment(w);
    for (uint32_t i = 0; i < 3; i++) { /* the third key revokes the first */
        uint8_t key[SIGN_PUBLIC_SIZE];
        struct buf args;
        buf_init_in(&args, &w->arena, ARGS_BYTES_MAX);
        sign_key_public(w->keys[KEY_SPARE + i], key);
        rules_args_put_int(&args, "node", 1);
        rules_args_put_octets(&args, "next_head_key", bytes_of(key, sizeof key));
        struct plan plan = governed("node_update", buf_bytes(&args), 2);
        plan.serial = i + 1;
        assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    }
    struct sign_key *original = w->heads[0];
    w->heads[0] = w->keys[KEY_SPARE];
    attestations_offer(&all, w->ledger, confirmation(w, &erasure, 1));
    w->heads[0] = original;
    const struct bytes note = attestations_find(&all, ATTESTATION_ERASURE, 0)->note;
    assert_false(failed(policy_parse(world_policy(w, w->head.position), &w->arena, &policy, NULL)));
    assert_false(failed(erasure_check(policy, note, &certificate, NULL)));
    assert_int_equal(certificate.nodes[0].confirmed_s, 1);
    attestations_done(&all);
}

static void old_revocations_are_sent_without_their_additions(void **state)
{
    struct world *w = *state;
    struct buf positions;
    buf_init_in(&positions, &w->arena, 4096);
    for (uint32_t i = 0; i < 40; i++) {
        struct plan plan = governed(i % 2 == 0 ? "key_add" : "key_revoke",
                                    world_args_key(w, "ledger.ville", KEY_SPARE + i / 2), 1);
        plan.serial = i + 1;
        assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    }
    assert_false(failed(chain_key_changes(w->ledger, 40, &positions, NULL)));
    assert_int_equal(positions.size, 20 * sizeof(uint64_t));
    assert_int_equal(positions.data[7], 1);
    assert_int_equal(chain_revocations(w->ledger, 40), 20);
    assert_int_equal(chain_revocations(w->ledger, 3), 1);
}

static void a_snapshot_cannot_restore_an_erased_trace(void **state)
{
    static const uint8_t KEY[8];
    struct world *w = *state;
    struct kv_batch *b = kv_batch_new();
    struct buf value;
    buf_init_in(&value, &w->arena, 64);
    (void)erase_payment(w);
    kv_batch_put(b, w->kv, FAMILY_TRACES, bytes_of(KEY, 8), bytes_text("lea"));
    assert_false(failed(kv_commit(w->kv, b, false, NULL)));
    kv_batch_free(b);
    assert_false(failed(ledger_adopt(w->kv, NULL)));
    assert_int_equal(kv_get(w->kv, FAMILY_TRACES, bytes_of(KEY, 8), &value, NULL).code,
                     ERR_NOT_FOUND);
}

static struct bytes document(struct world *w, uint32_t epoch, size_t signers)
{
    static const char *const NAMES[] = {"ville", "energie", "ville"};
    struct recovery r = {.epoch = epoch, .height = 7, .node_count = 3};
    uint8_t keys[3][SIGN_PUBLIC_SIZE];
    struct buf args;
    for (size_t i = 0; i < 3; i++) {
        sign_key_public(w->keys[KEY_SPARE + i], keys[i]);
        r.nodes[i] = (struct ledger_node){.institution = bytes_text(NAMES[i]),
                                          .head_key = bytes_of(keys[i], SIGN_PUBLIC_SIZE)};
    }
    buf_init_in(&args, &w->arena, ARGS_BYTES_MAX);
    recovery_args(&r, &args);
    const struct plan plan = governed("recover", buf_bytes(&args), signers);
    return world_envelope(w, &plan);
}

static void a_recovery_needs_a_majority_of_valid_keys(void **state)
{
    struct world *w = *state;
    struct trust_anchor anchor = {
        .ledger_id = ledger_id(w->ledger), .epoch = 1, .key_changes = json_array()};
    const struct bytes good = document(w, 2, 2);
    struct genesis *g = NULL;
    struct errtext why;
    uint8_t key[SIGN_PUBLIC_SIZE];
    buf_init_in(&anchor.trust_list, &w->arena, POLICY_BYTES_MAX);
    assert_false(failed(genesis_decode(buf_bytes(&w->genesis), &w->arena, &g, &why)));
    assert_false(
        failed(ledger_trust_list_of_genesis(g, anchor.ledger_id, &anchor.trust_list, &why)));
    assert_true(failed(recovery_link_follow(&anchor, g, document(w, 2, 1), &why)));
    for (size_t i = 0; i < good.size; i++) {
        assert_true(failed(recovery_link_follow(&anchor, g, flipped(w, good, i), &why)));
    }
    for (int restored = 0; restored < 2; restored++) {
        sign_key_public(w->keys[restored ? KEY_SPARE : KEY_GOVERN_VILLE], key);
        json_array_append_new(anchor.key_changes,
                              json_pack("{s:i,s:s,s:s,s:o}", "height", 3, "action",
                                        restored ? "keys_restore" : "key_revoke", "institution",
                                        "ville", "key", show_hex(bytes_of(key, sizeof key))));
        assert_true(err_is(recovery_link_follow(&anchor, g, good, &why), ERR_DENIED));
        json_array_clear(anchor.key_changes);
    }
    assert_false(failed(recovery_link_follow(&anchor, g, good, &why)));
    assert_int_equal(anchor.height, 7);
    assert_true(err_is(recovery_link_follow(&anchor, g, good, &why), ERR_DENIED));
    assert_false(failed(recovery_link_follow(&anchor, g, document(w, 5, 2), &why)));
    assert_int_equal(anchor.epoch, 5);
    json_decref(anchor.key_changes);
}

static void a_recovery_needs_three_of_four_institutions(void **state)
{
    struct world *w = *state;
    struct trust_anchor anchor = {
        .ledger_id = ledger_id(w->ledger), .epoch = 1, .key_changes = json_array()};
    struct genesis *g = NULL;
    struct errtext why;
    buf_init_in(&anchor.trust_list, &w->arena, POLICY_BYTES_MAX);
    assert_false(failed(genesis_decode(buf_bytes(&w->genesis), &w->arena, &g, &why)));
    assert_false(
        failed(ledger_trust_list_of_genesis(g, anchor.ledger_id, &anchor.trust_list, &why)));
    buf_printf(&anchor.trust_list, "# authority water %064d\n", 0);
    assert_true(err_is(recovery_link_follow(&anchor, g, document(w, 2, 2), &why), ERR_DENIED));
    assert_non_null(strstr(why.text, "only 2 of 4"));
    assert_false(failed(recovery_link_follow(&anchor, g, document(w, 2, 3), &why)));
    assert_non_null(strstr(world_text(w, buf_bytes(&anchor.trust_list)), "group majority 3 "));
    json_decref(anchor.key_changes);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_link_needs_a_majority_and_every_byte, up, down),
        cmocka_unit_test_setup_teardown(valid_confirmations_are_merged, up, down),
        cmocka_unit_test_setup_teardown(a_confirmation_outlives_a_key_added_after_the_decision, up,
                                        down),
        cmocka_unit_test_setup_teardown(old_revocations_are_sent_without_their_additions, up, down),
        cmocka_unit_test_setup_teardown(a_snapshot_cannot_restore_an_erased_trace, up, down),
        cmocka_unit_test_setup_teardown(a_recovery_needs_a_majority_of_valid_keys, up, down),
        cmocka_unit_test_setup_teardown(a_recovery_needs_three_of_four_institutions, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
