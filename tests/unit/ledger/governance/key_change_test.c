/* Keys with attributes, and a party that changes her own (level 4). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "rules/rules.h"

enum { LETTER = KEY_SPARE, PHONE, LAPTOP, PAPER, NEXT_PAPER, MORE, NO_KEY = WORLD_KEYS };

static struct world w;

struct change {
    int key;
    const char *purpose, *label;
    int64_t lasts_s;
    int revoke; /* 0: none */
};

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

static void put_key(struct buf *args, const char *name, int key)
{
    uint8_t public[32];
    sign_key_public(w.keys[key], public);
    rules_args_put_octets(args, name, bytes_of(public, sizeof public));
}

static struct plan plan_of(int signer, const char *action, struct change c)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    if (signer == KEY_OFFICER_VILLE) {
        rules_args_put_text(&args, "party", bytes_text("lea"));
    }
    if (c.key != NO_KEY) {
        put_key(&args, "key", c.key);
    }
    if (c.purpose != NULL) {
        rules_args_put_text(&args, "purpose", bytes_text(c.purpose));
    }
    if (c.label != NULL) {
        rules_args_put_text(&args, "label", bytes_text(c.label));
    }
    if (c.lasts_s != 0) {
        rules_args_put_int(&args, "expires", council_now(&w) + c.lasts_s);
    }
    if (c.revoke != 0) {
        put_key(&args, "revoke", c.revoke);
    }
    struct plan plan = council_majority(action, council_args(&w, &args));
    plan.signers[0] = (enum world_key)signer;
    plan.signer_count = 1;
    plan.on_behalf = signer == KEY_OFFICER_VILLE ? "ledger.ville.anne" : "lea";
    return plan;
}

static const char *clause_of(int signer, const char *action, struct change c)
{
    const struct plan plan = plan_of(signer, action, c);
    return world_text(&w, world_do(&w, &plan).clause);
}

static const char *by_officer(const char *action, struct change c)
{
    return clause_of(KEY_OFFICER_VILLE, action, c);
}

static const char *by_lea(int signer, struct change c)
{
    return clause_of(signer, "key_change", c);
}

static enum reason refusal_of(const struct plan *plan)
{
    const struct ledger_admission a = world_admit(&w, world_envelope(&w, plan));
    return a.end == LEDGER_ADMIT_REFUSED ? a.refusal.reason : REASON_NONE;
}

/* NULL if she never had it. */
static const struct ledger_key *key_of(int key)
{
    static struct ledger_party lea; /* cppcheck takes its keys for a local array */
    uint8_t public[32];
    sign_key_public(w.keys[key], public);
    assert_true(ledger_party_find(w.ledger, bytes_text("lea"), &lea));
    for (size_t i = 0; i < lea.key_count; i++) {
        if (memcmp(lea.keys[i].public_key, public, sizeof public) == 0) {
            return &lea.keys[i];
        }
    }
    return NULL;
}

static bool is_valid(int key)
{
    return key_of(key) != NULL && ledger_key_valid(key_of(key), w.head.time_ns);
}

static void invite(void)
{
    world_open_at(&w, 4, NULL, 0);
    assert_string_equal(by_officer("party_add", (struct change){LETTER, "invitation", NULL, 60}),
                        "");
}

static void sign_up(void)
{
    invite();
    assert_string_equal(by_lea(LETTER, (struct change){PHONE, "passkey", "iphone"}), "");
}

static void test_level_3_knows_none_of_it(void **state)
{
    (void)state;
    world_open_at(&w, 3, NULL, 0);
    assert_string_equal(by_officer("party_add", (struct change){PHONE, "passkey"}), "0.1");
    assert_string_equal(by_officer("party_add", (struct change){PHONE}), "");
    assert_string_equal(by_lea(PHONE, (struct change){LAPTOP, "browser"}), "0.1");
}

static void test_an_invitation_works_once_even_within_a_block(void **state)
{
    (void)state;
    invite();
    const struct plan first = plan_of(LETTER, "key_change", (struct change){PHONE, "passkey"});
    const struct plan second = plan_of(LETTER, "key_change", (struct change){LAPTOP, "browser"});
    const struct bytes both[] = {world_envelope(&w, &first), world_envelope(&w, &second)};
    const struct ledger_result *result = world_apply(&w, both, 2);
    assert_string_equal(world_text(&w, result->applied[1].answer.outcomes[0].clause), "33.2");
    assert_true(is_valid(PHONE) && !is_valid(LETTER) && key_of(LAPTOP) == NULL);
    assert_int_equal(world_admit(&w, both[0]).end, LEDGER_ADMIT_ANSWERED);
}

static void test_an_invitation_signs_nothing_else(void **state)
{
    (void)state;
    invite();
    struct plan plan = plan_of(LETTER, "pay", (struct change){NO_KEY});
    plan.actions[0].contract = "shop";
    assert_int_equal(refusal_of(&plan), REASON_NOT_A_SIGNER);
    assert_string_equal(by_lea(LETTER, (struct change){NO_KEY, .revoke = LETTER}), "33.3");
    assert_string_equal(by_lea(LETTER, (struct change){PHONE, "invitation", NULL, 999}), "3.7");
    assert_true(is_valid(LETTER));
}

static void test_the_block_time_judges_expiry(void **state)
{
    (void)state;
    invite();
    const struct plan plan = plan_of(LETTER, "key_change", (struct change){PHONE, "passkey"});
    assert_int_equal(refusal_of(&plan), REASON_NONE);
    w.time_ns += 60 * UINT64_C(1000000000);
    const struct bytes envelope = world_envelope(&w, &plan);
    assert_int_equal(world_apply(&w, &envelope, 1)->applied[0].reason, REASON_KEY_REVOKED);
    assert_null(key_of(PHONE));
}

static void test_a_change_that_would_be_rejected_is_refused(void **state)
{
    (void)state;
    sign_up();
    const struct change wrong[] = {
        {LAPTOP},
        {LAPTOP, "browser", "Daan's laptop"},
        {LAPTOP, "browser", NULL, -5},
        {KEY_PMO, "browser"},
        {NO_KEY, .revoke = KEY_PMO},
        {NO_KEY, .revoke = LETTER},
        {NO_KEY, "paper", .revoke = PHONE},
    };
    const char *const clauses[] = {"3.7", "3.7", "3.7", "3.4", "4.1", "33.4", "0.1"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        const struct plan plan = plan_of(PHONE, "key_change", wrong[i]);
        assert_int_equal(refusal_of(&plan), REASON_CHANGE_REFUSED);
        assert_string_equal(by_lea(PHONE, wrong[i]), clauses[i]);
    }
    assert_true(is_valid(PHONE));
}

static void test_a_new_paper_code_revokes_the_last(void **state)
{
    (void)state;
    sign_up();
    assert_string_equal(by_lea(PHONE, (struct change){PAPER, "paper"}), "");
    assert_string_equal(by_lea(PAPER, (struct change){LAPTOP, "browser", "mac", 3600, PHONE}), "");
    assert_string_equal(by_lea(LAPTOP, (struct change){NEXT_PAPER, "paper"}), "");
    world_restart(&w);
    assert_true(is_valid(LAPTOP) && is_valid(NEXT_PAPER) && !is_valid(PAPER) && !is_valid(PHONE));
    assert_int_equal(key_of(LAPTOP)->attributes.purpose, KEY_PURPOSE_BROWSER);
    assert_string_equal(key_label_name(key_of(LAPTOP)->attributes.label), "mac");
    assert_in_range(key_of(LAPTOP)->attributes.expires_s - council_now(&w), 3590, 3600);
}

static void test_expired_and_replaced_keys_make_room(void **state)
{
    (void)state;
    sign_up();
    assert_string_equal(by_lea(PHONE, (struct change){PAPER, "paper"}), "");
    for (int i = 0; i < PARTY_KEYS_MAX - 2; i++) {
        assert_string_equal(by_lea(PHONE, (struct change){MORE + i, "browser", NULL, 100}), "");
    }
    assert_string_equal(by_lea(PHONE, (struct change){LAPTOP, "browser"}), "3.3");
    assert_string_equal(by_lea(PHONE, (struct change){NEXT_PAPER, "paper"}), "");
    w.time_ns += 100 * UINT64_C(1000000000);
    assert_string_equal(by_lea(PHONE, (struct change){LAPTOP, "browser"}), "");
}

static void test_an_older_key_gets_a_purpose_from_an_officer(void **state)
{
    (void)state;
    world_open_at(&w, 3, NULL, 0);
    assert_string_equal(by_officer("party_add", (struct change){PHONE}), "");
    council_raise(&w, 4);
    assert_string_equal(by_lea(PHONE, (struct change){LAPTOP, "browser"}), "33.1");
    assert_string_equal(by_officer("key_add", (struct change){PHONE}), "3.4");
    assert_string_equal(by_officer("key_add", (struct change){PHONE, "passkey"}), "");
    assert_string_equal(by_officer("key_add", (struct change){PHONE, "paper"}), "3.4");
    assert_string_equal(by_officer("key_add", (struct change){LETTER, "invitation"}), "3.7");
    assert_string_equal(by_lea(PHONE, (struct change){LAPTOP, "browser"}), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_level_3_knows_none_of_it, down),
        cmocka_unit_test_teardown(test_an_invitation_works_once_even_within_a_block, down),
        cmocka_unit_test_teardown(test_an_invitation_signs_nothing_else, down),
        cmocka_unit_test_teardown(test_the_block_time_judges_expiry, down),
        cmocka_unit_test_teardown(test_a_change_that_would_be_rejected_is_refused, down),
        cmocka_unit_test_teardown(test_a_new_paper_code_revokes_the_last, down),
        cmocka_unit_test_teardown(test_expired_and_replaced_keys_make_room, down),
        cmocka_unit_test_teardown(test_an_older_key_gets_a_purpose_from_an_officer, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
