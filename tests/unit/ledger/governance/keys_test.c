/* What level 3 corrects about keys and names, beside what level 2 decides. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <sodium.h>

#include "council.h"
#include "crypto/public_key.h"
#include "rules/rules.h"

static const uint8_t OFF_CURVE[32] = {2};
static struct world w;

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

static const char *act(enum world_key signer, const char *party, struct action action)
{
    struct plan plan = council_majority("", action.args);
    plan.actions[0] = action;
    plan.signers[0] = signer;
    plan.signer_count = 1;
    plan.on_behalf = party;
    return world_text(&w, world_do(&w, &plan).clause);
}

static const char *as_ville(const char *action, struct bytes args)
{
    return act(KEY_GOVERN_VILLE, "ledger.ville", (struct action){"ledger", action, NULL, args});
}

static const char *propose(const char *action, struct bytes args)
{
    const struct ask ask = {action, args, INT64_C(30) * 86400};
    return as_ville("propose", council_propose(&w, 1, &ask).actions[0].args);
}

static struct bytes invalid_key(const char *name, const char *value)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, name, bytes_text(value));
    rules_args_put_octets(&args, "key", bytes_of(OFF_CURVE, sizeof(OFF_CURVE)));
    return council_args(&w, &args);
}

/* Adding the point of order 2 negates both coordinates. */
static void add_torsion(uint8_t key[32])
{
    const int sign = ~key[31] & 0x80;
    int borrow = 0;
    key[31] &= 0x7f;
    for (int i = 0; i < 32; i++) {
        const int difference = (i == 0 ? 0xed : 0xff) - key[i] - borrow;
        key[i] = (uint8_t)difference;
        borrow = difference < 0;
    }
    key[31] = (uint8_t)((key[31] & 0x7f) | sign);
}

static void test_only_points_of_prime_order_are_valid(void **state)
{
    (void)state;
    world_open(&w, NULL, 0);
    assert_false(public_key_valid((uint8_t[32]){0}));
    assert_false(public_key_valid((uint8_t[32]){1}));
    assert_false(public_key_valid(OFF_CURVE));
    for (size_t i = 0; i < WORLD_KEYS; i++) {
        uint8_t key[32];
        sign_key_public(w.keys[i], key);
        add_torsion(key);
        assert_false(public_key_valid(key));
        add_torsion(key);
        assert_true(public_key_valid(key));
    }
}

/* The same definition in another library's arithmetic: 8 * P / 8 is encoded as P. */
static bool valid_by_libsodium(const uint8_t key[32])
{
    uint8_t point[32];
    uint8_t next[32];
    uint8_t eighth[32];
    assert_int_equal(crypto_core_ed25519_scalar_invert(eighth, (uint8_t[32]){8}), 0);
    memcpy(point, key, sizeof point);
    for (int i = 0; i < 3; i++) {
        if (crypto_core_ed25519_add(next, point, point) != 0) {
            return false;
        }
        memcpy(point, next, sizeof point);
    }
    return crypto_scalarmult_ed25519_noclamp(next, eighth, point) == 0 &&
           memcmp(next, key, sizeof next) == 0;
}

static bool compare_with_either_sign(uint8_t key[32])
{
    for (int i = 0; i < 2; i++) {
        key[31] ^= 0x80;
        assert_int_equal(public_key_valid(key), valid_by_libsodium(key));
    }
    return public_key_valid(key);
}

static void test_two_libraries_agree_on_valid_keys(void **state)
{
    static const char ORDER_8[] =
        "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05";
    uint8_t torsion[32];
    uint8_t key[32] = {1};
    size_t valid = 0;
    (void)state;
    world_open(&w, NULL, 0);
    assert_int_equal(sodium_hex2bin(torsion, 32, ORDER_8, 64, NULL, NULL, NULL), 0);
    for (int i = 0; i < 8; i++) {
        assert_int_equal(crypto_core_ed25519_add(key, key, torsion), 0);
        assert_false(compare_with_either_sign(key));
    }
    for (uint8_t low = 0; low < 32; low++) { /* around 0 and p, with all non-canonical ones */
        (void)compare_with_either_sign((uint8_t[32]){low});
        memset(key, 0xff, sizeof key);
        key[0] -= low;
        (void)compare_with_either_sign(key);
    }
    for (int i = 0; i < 1600; i++) { /* half are points, and an eighth of those are valid */
        (void)crypto_hash_sha256(key, key, sizeof key);
        valid += compare_with_either_sign(key);
    }
    assert_in_range(valid, 60, 140);
}

static void test_invalid_keys(void **state)
{
    (void)state;
    struct buf node;
    world_open_at(&w, 2, NULL, 0);
    assert_string_equal(as_ville("key_add", invalid_key("party", "ledger.ville")), "");
    council_raise(&w, 3);
    assert_string_equal(
        as_ville("key_revoke", world_args_key(&w, "ledger.ville", KEY_GOVERN_VILLE)), "4.3");
    assert_string_equal(as_ville("key_revoke", invalid_key("party", "ledger.ville")), "");
    assert_string_equal(as_ville("party_add", invalid_key("party", "eva")), "3.6");
    assert_string_equal(as_ville("key_add", invalid_key("party", "pmo.roquefort")), "3.6");
    assert_string_equal(propose("keys_restore", invalid_key("institution", "social")), "3.6");
    buf_init(&node, ARGS_BYTES_MAX);
    rules_args_put_int(&node, "node", 1);
    rules_args_put_octets(&node, "next_head_key", bytes_of(OFF_CURVE, sizeof(OFF_CURVE)));
    assert_string_equal(propose("node_update", council_args(&w, &node)), "3.6");
}

static void decide_by_three(const char *action, struct buf *args)
{
    struct plan plan = council_majority(action, council_args(&w, args));
    plan.signers[plan.signer_count++] = KEY_GOVERN_VILLE;
    assert_string_equal(world_text(&w, world_do(&w, &plan).text), "");
}

static void test_a_majority_revokes_keys_of_a_former_member(void **state)
{
    (void)state;
    struct buf args;
    struct ledger_party party;
    council_open(&w, 5);
    const struct bytes mill = world_args_key(&w, "mill", KEY_SPARE + 9);
    const struct bytes nord = world_args_key(&w, "ledger.nord", KEY_SPARE);
    assert_string_equal(
        act(KEY_SPARE, "ledger.nord", (struct action){"ledger", "party_add", NULL, mill}), "");
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_int(&args, "node", 4);
    decide_by_three("node_remove", &args);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text("nord"));
    decide_by_three("institution_remove", &args);
    assert_string_equal(propose("key_revoke", mill), "20.1");

    council_raise(&w, 3);
    assert_string_equal(council_decide(&w, "key_revoke", mill), "3.2"); /* two of four */
    assert_string_equal(propose("key_revoke", world_args_key(&w, "teller", KEY_TELLER)), "20.1");
    assert_string_equal(propose("key_revoke", mill), "");
    assert_true(ledger_party_find(w.ledger, bytes_text("mill"), &party));
    assert_int_equal(party.keys[0].revoked_height, 0);
    assert_string_equal(council_decide(&w, "vote", council_vote(&w, 1, 1, "yes").actions[0].args),
                        "");
    assert_true(ledger_party_find(w.ledger, bytes_text("mill"), &party));
    assert_int_equal(party.keys[0].revoked_height, w.head.height);
    buf_init(&args, ARGS_BYTES_MAX);
    buf_put_bytes(&args, nord);
    decide_by_three("key_revoke", &args);
}

static enum reason mill_signs(enum world_key key, unsigned number)
{
    struct plan plan = {.on_behalf = "mill", .signers = {key}, .signer_count = 1};
    plan.actions[0] = (struct action){"transfer.roquefort", "pay", NULL, bytes_text("")};
    plan.id = (uint8_t)number;
    return world_admit(&w, world_envelope(&w, &plan)).refusal.reason;
}

static void test_a_former_members_parties_sign_no_more(void **state)
{
    (void)state;
    struct buf args;
    council_open(&w, 5);
    const struct bytes mill = world_args_key(&w, "mill", KEY_SPARE + 9);
    assert_string_equal(
        act(KEY_SPARE, "ledger.nord", (struct action){"ledger", "party_add", NULL, mill}), "");
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_int(&args, "node", 4);
    decide_by_three("node_remove", &args);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text("nord"));
    decide_by_three("institution_remove", &args);
    for (uint32_t level = 3; level <= 5; level++) {
        council_raise(&w, level);
    }
    assert_int_equal(mill_signs(KEY_SPARE + 9, 1), REASON_NONE);

    council_raise(&w, 6);
    assert_int_equal(mill_signs(KEY_SPARE + 9, 2), REASON_KEY_REVOKED);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text("mill"));
    rules_args_put_text(&args, "institution", bytes_text("ville"));
    decide_by_three("name_assign", &args);
    assert_int_equal(mill_signs(KEY_SPARE + 9, 3), REASON_KEY_REVOKED);
    assert_string_equal(as_ville("key_add", world_args_key(&w, "mill", KEY_SPARE + 8)), "");
    assert_int_equal(mill_signs(KEY_SPARE + 8, 4), REASON_NONE);
}

/* Somebody enters a name by an `anyone` event; then the city tries to register it. */
static const char *note_and_register(enum world_key signer, const char *party, unsigned number)
{
    const char *name = arena_printf(&w.arena, "patient.%u", number);
    const char *json = arena_printf(&w.arena, "{\"holder\":\"%s\",\"author\":\"%s\"}", name, party);
    assert_string_equal(act(signer, party, (struct action){"test.notes", "note", json}), "");
    return as_ville("party_add", world_args_key(&w, name, KEY_SPARE + number));
}

static void test_a_header_party_reserves_names(void **state)
{
    (void)state;
    const char *text =
        "rules 1 contract test.notes version 1 effective 2026-01-01\n"
        "party office = \"teller\"\n"
        "table noted [holder: party] { author: party }\n"
        "on note(holder: party, author: party) signed by anyone as who dated day(now, \"UTC\") {\n"
        "  clause 1 \"A note\"\n"
        "  require who == office || who == author else \"not the author\"\n"
        "  set noted[holder] = { author: who }\n"
        "}\n";
    world_open_at(&w, 2, NULL, 0);
    const struct plan plan =
        council_majority("contract_deploy", world_args_text(&w, bytes_text(text)));
    assert_string_equal(world_text(&w, world_do(&w, &plan).text), "");
    assert_string_equal(note_and_register(KEY_TELLER, "teller", 1), "");
    council_raise(&w, 3);
    assert_string_equal(note_and_register(KEY_TELLER, "teller", 2), "2.4");
    assert_string_equal(note_and_register(KEY_ENEDIS, "enedis", 3), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_only_points_of_prime_order_are_valid, down),
        cmocka_unit_test_teardown(test_two_libraries_agree_on_valid_keys, down),
        cmocka_unit_test_teardown(test_invalid_keys, down),
        cmocka_unit_test_teardown(test_a_majority_revokes_keys_of_a_former_member, down),
        cmocka_unit_test_teardown(test_a_former_members_parties_sign_no_more, down),
        cmocka_unit_test_teardown(test_a_header_party_reserves_names, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
