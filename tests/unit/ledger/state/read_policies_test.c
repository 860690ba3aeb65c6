/* Read policies and strict reads in the replicated state. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/state/read_policies.h"
#include "ledger/state/settings.h"
#include "rules/rules.h"

#define TINY "test.tiny"

static struct world w;

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

static struct bytes deployment(uint64_t version, const char *policy)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "policy", bytes_text(policy));
    buf_put_bytes(&args, council_contract(&w, version));
    return council_args(&w, &args);
}

static struct bytes policy_args(int64_t version, const char *policy)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "contract", bytes_text(TINY));
    rules_args_put_text(&args, "policy", bytes_text(policy));
    rules_args_put_int(&args, "version", version);
    return council_args(&w, &args);
}

static const char *change(const char *name, const char *value)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "name", bytes_text(name));
    rules_args_put_text(&args, "value", bytes_text(value));
    return council_decide(&w, "setting_change", council_args(&w, &args));
}

static void assert_policy(const char *name, uint64_t version, const char *text, uint64_t revision)
{
    struct ledger_read_policy p;
    assert_false(
        failed(ledger_read_policy(w.ledger, bytes_text(name), version, &w.arena, &p, NULL)));
    assert_string_equal(world_text(&w, p.text), text);
    assert_int_equal(p.revision, revision);
    assert_int_equal(ledger_read_policy_revision(w.ledger, bytes_text(name), version), revision);
}

static void test_a_policy_belongs_to_one_version(void **state)
{
    (void)state;
    world_open_at(&w, 3, NULL, 0);
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(1, "one")), "");
    assert_policy(TINY, 0, "one", 1);
    assert_string_equal(council_decide(&w, "contract_deploy", council_contract(&w, 2)), "");
    assert_policy(TINY, 0, "", 0);
    assert_string_equal(council_decide(&w, "policy_set", policy_args(2, "two")), "");
    world_restart(&w);
    assert_policy(TINY, 1, "one", 1);
    assert_policy(TINY, 2, "two", 1);
    assert_string_equal(council_decide(&w, "policy_set", policy_args(2, "")), "");
    assert_policy(TINY, 2, "", 2);

    char *large = arena_new(&w.arena, READ_POLICY_BYTES_MAX + 2, 1);
    memset(large, 'x', READ_POLICY_BYTES_MAX + 1);
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(3, large)), "31.2");
    assert_string_equal(council_decide(&w, "policy_set", policy_args(3, "x")), "31.1");
    assert_string_equal(council_decide(&w, "policy_set", policy_args(0, "x")), "31.1");
    assert_string_equal(council_decide(&w, "policy_set", policy_args(2, large + 1)), "");
    assert_policy(TINY, 2, large + 1, 3);
}

static void test_a_voted_policy_is_visible_after_its_block(void **state)
{
    (void)state;
    world_open_at(&w, 3, NULL, 0);
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(1, "old")), "");
    struct plan plan =
        council_propose(&w, 1, &(struct ask){"policy_set", policy_args(1, "new"), 99});
    plan.on_behalf = "ledger.energie";
    assert_int_equal(world_do(&w, &plan).end, LEDGER_ACCEPTED);
    plan = council_vote(&w, 2, 1, "yes");
    plan.on_behalf = "ledger.ville";
    plan.signers[0] = KEY_GOVERN_VILLE;
    const struct bytes vote = world_envelope(&w, &plan);
    const struct ledger_input input = {.block = world_block(&w, &vote, 1), .raft_index = 99};
    assert_false(failed(ledger_apply_begin(w.ledger, &input, NULL)));
    assert_true(ledger_apply_step(w.ledger, EVENTS_MAX));
    assert_policy(TINY, 1, "old", 1);
    assert_non_null(ledger_apply_finish(w.ledger));
    assert_policy(TINY, 1, "new", 2);
}

#define CLOSED(version) "access 2 for version " version "\nonly \"closed\" on table seen\n"

static void test_a_version_keeps_its_policy_from_level_6(void **state)
{
    (void)state;
    world_open_at(&w, 6, NULL, 0);
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(1, CLOSED("1"))), "");
    assert_string_equal(council_decide(&w, "contract_deploy", council_contract(&w, 2)), "");
    world_restart(&w);
    assert_policy(TINY, 2, CLOSED("2"), 1);
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(3, "")), "");
    assert_policy(TINY, 3, CLOSED("3"), 1);

    const char *unfit = "access 2 for version 3\nonly \"closed\" on table other\n";
    assert_string_equal(council_decide(&w, "policy_set", policy_args(3, unfit)), "");
    assert_string_equal(council_decide(&w, "contract_deploy", council_contract(&w, 4)), "31.3");
    const char *open = "access 1 for version 4\n";
    assert_string_equal(council_decide(&w, "contract_deploy", deployment(4, open)), "");
    assert_policy(TINY, 4, open, 1);
}

static void test_a_policy_of_the_same_block_is_not_skipped(void **state)
{
    (void)state;
    world_open_at(&w, 6, NULL, 0);
    struct plan plan = council_majority("contract_deploy", deployment(1, CLOSED("1")));
    plan.actions[1] = plan.actions[0];
    plan.actions[1].args = council_contract(&w, 2);
    assert_int_equal(world_do(&w, &plan).end, LEDGER_ACCEPTED);
    assert_policy(TINY, 0, CLOSED("1"), 1);
}

/* A fund with one more line in its event, and a policy. */
static const char *deploy_fund(const char *statement, const char *policy)
{
    struct buf args;
    buf_init(&args, DEPLOY_ARGS_BYTES_MAX);
    rules_args_put_text(&args, "policy", bytes_text(policy));
    rules_args_put_text(
        &args, "text",
        bytes_text(arena_printf(&w.arena,
                                "rules 1\ncontract test.fund version 1 effective 2026-07-01\n"
                                "measure EUR to 0.01\nparty teller = \"teller\"\n"
                                "account budget: EUR\naccount credit [who: party]: EUR\n"
                                "on give(who: party, n: int) signed by teller\n"
                                "  dated day(now, \"UTC\") {\n  clause 1 \"A voucher\"\n"
                                "  transfer 1 EUR from budget to credit[who]\n%s\n}\n",
                                statement)));
    return council_decide(&w, "contract_deploy", council_args(&w, &args));
}

#define ONLY "access 2 for version 1\nonly \"closed\" on account credit"
#define TRUNCATES "let part = n / 30 transfer 300 EUR * part from budget to credit[who]"

static void test_level_6_refuses_a_leak_and_a_lost_remainder(void **state)
{
    (void)state;
    world_open_at(&w, 6, NULL, 0);
    assert_string_equal(deploy_fund("", ONLY), "31.4");
    assert_string_equal(deploy_fund(TRUNCATES, ""), "1.1");
    assert_string_equal(deploy_fund("", ONLY ", budget"), "");
    world_close(&w);
    world_open_at(&w, 5, NULL, 0);
    assert_string_equal(deploy_fund(TRUNCATES, ONLY), "");
}

static void test_a_contract_has_512_kib_from_level_6(void **state)
{
    (void)state;
    enum { PADDING = CONTRACT_BYTES_MAX - 400 };
    world_open_at(&w, 6, NULL, 0);
    char *blank = memset(arena_new(&w.arena, CONTRACT_BYTES_MAX + 1, 1), '\n', CONTRACT_BYTES_MAX);
    assert_string_equal(deploy_fund(blank, ""), "1.1");
    assert_string_equal(deploy_fund(blank + CONTRACT_BYTES_MAX - PADDING, ""), "");
    world_restart(&w);
    world_close(&w);

    world_open_at(&w, 5, NULL, 0);
    const struct bytes args =
        bytes_of(arena_new(&w.arena, ARGS_BYTES_MAX + 1, 1), ARGS_BYTES_MAX + 1);
    const struct plan plan = council_majority("contract_deploy", args);
    assert_string_equal(world_admit(&w, world_envelope(&w, &plan)).refusal.text,
                        "body.events[0].args: longer than 262144 bytes");
}

static void test_level_6_names_todays_commands(void **state)
{
    (void)state;
    struct buf args;
    world_open_at(&w, 6, NULL, 0);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "name", bytes_text("unknown"));
    rules_args_put_text(&args, "value", bytes_text("1"));
    const struct plan plan = council_majority("setting_change", council_args(&w, &args));
    assert_string_equal(
        world_text(&w, world_do(&w, &plan).text),
        "args.name: there is no such setting; `concordat ledger list-settings` shows all");
}

static void test_level_2_rejects_as_before(void **state)
{
    (void)state;
    world_open_at(&w, 2, NULL, 0);
    const struct plan plan = council_majority("contract_deploy", deployment(1, "one"));
    assert_string_equal(world_text(&w, world_do(&w, &plan).text), "args.policy: not declared");
    assert_string_equal(council_decide(&w, "policy_set", policy_args(1, "x")), "0.1");
    assert_string_equal(change("strict_reads", "true"), "24.1");
    assert_int_equal(ledger_settings_count(w.ledger), 17); /* as 0.2.0 lists them */
}

static void test_strict_reads_by_vote(void **state)
{
    (void)state;
    world_open_at(&w, 3, NULL, 0);
    assert_false(ledger_strict_reads(w.ledger));
    assert_string_equal(change("closed_books", "false"), "");
    assert_string_equal(change("strict_reads", "true"), "");
    world_restart(&w);
    assert_true(ledger_strict_reads(w.ledger));
    assert_true(ledger_closed_books(w.ledger));
    assert_string_equal(change("closed_books", "false"), "24.5");
}

static void test_genesis(void **state)
{
    (void)state;
    static struct world first;
    struct genesis *g = NULL;
    world_open(&first, NULL, 0);
    const struct bytes wire = arena_copy(&first.arena, buf_bytes(&first.genesis));
    assert_false(failed(genesis_decode(wire, &first.arena, &g, NULL)));
    struct bytes texts[] = {world_file(&first, "tests/unit/ledger/bank.rules"),
                            world_file(&first, "tests/unit/ledger/clock.rules")};
    const bool ordered = bytes_compare(texts[0], texts[1]) < 0;
    struct bytes descending[] = {texts[ordered], texts[!ordered]};
    g->level = 3;
    g->strict_reads = true;
    g->contracts = descending;
    g->contract_count = 2;
    g->policies[ordered] = bytes_text("of the bank");
    genesis_sort(g);
    buf_clear(&first.genesis);
    genesis_encode(g, &first.genesis);
    world_twin(&w, &first);
    world_close(&first);
    assert_policy("test.bank", 0, "of the bank", 1);
    world_restart(&w);
    assert_policy("test.bank", 0, "of the bank", 1);
    assert_policy("test.clock", 0, "", 0);
    assert_true(ledger_strict_reads(w.ledger));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_a_policy_belongs_to_one_version, down),
        cmocka_unit_test_teardown(test_a_voted_policy_is_visible_after_its_block, down),
        cmocka_unit_test_teardown(test_a_version_keeps_its_policy_from_level_6, down),
        cmocka_unit_test_teardown(test_a_policy_of_the_same_block_is_not_skipped, down),
        cmocka_unit_test_teardown(test_level_6_refuses_a_leak_and_a_lost_remainder, down),
        cmocka_unit_test_teardown(test_a_contract_has_512_kib_from_level_6, down),
        cmocka_unit_test_teardown(test_level_6_names_todays_commands, down),
        cmocka_unit_test_teardown(test_level_2_rejects_as_before, down),
        cmocka_unit_test_teardown(test_strict_reads_by_vote, down),
        cmocka_unit_test_teardown(test_genesis, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
