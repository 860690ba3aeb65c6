/* Settings: what institutions agree on besides contracts and nodes, and that no value keeps them
 * from deciding on the next one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/state/settings.h"
#include "ledger/state/tree.h"
#include "rules/rules.h"

static uint32_t serial; /* of requests */

static int up(void **state)
{
    static struct world w;
    council_open(&w, 5);
    serial = 0;
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* Signed by so many institutions. */
static struct ledger_outcome change(struct world *w, const char *name, const char *value,
                                    size_t signers)
{
    struct buf args;
    serial++;
    struct plan plan = {.on_behalf = council_name(5, 0), .id = 7, .serial = serial};
    static char party[80];
    (void)snprintf(party, sizeof(party), "ledger.%s", council_name(5, 0));
    plan.on_behalf = party;
    for (size_t i = 0; i < signers; i++) {
        plan.signers[plan.signer_count++] = council_key(5, i);
    }
    buf_init(&args, 1024);
    rules_args_put_text(&args, "name", bytes_text(name));
    rules_args_put_text(&args, "value", bytes_text(value));
    plan.actions[0] =
        (struct action){"ledger", "setting_change", NULL, arena_copy(&w->arena, buf_bytes(&args))};
    buf_done(&args);
    return world_do(w, &plan);
}

static void assert_change(struct world *w, const char *name, const char *value, size_t signers,
                          const char *clause)
{
    struct ledger_outcome o = change(w, name, value, signers);
    assert_string_equal(world_text(w, o.clause), clause);
    assert_int_equal(o.end, clause[0] == '\0' ? LEDGER_ACCEPTED : LEDGER_REJECTED);
}

static struct ledger_setting shown(struct world *w, const char *name)
{
    const struct ledger_setting *all = ledger_settings(w->ledger, &w->arena);
    size_t i = 0;
    while (i < SETTINGS_COUNT && !bytes_equal(all[i].name, bytes_text(name))) {
        i++;
    }
    assert_true(i < SETTINGS_COUNT);
    return all[i];
}

static void test_counts_from_the_next_block_on(void **state)
{
    struct world *w = *state;
    const uint64_t before = ledger_head_interval_ns(w->ledger);
    assert_int_equal(shown(w, "head_interval_ms").height, 0);
    assert_change(w, "head_interval_ms", "250", 3, "");
    assert_int_not_equal(before, 250000000);
    assert_int_equal(ledger_head_interval_ns(w->ledger), 250000000);
    assert_int_equal(shown(w, "head_interval_ms").height, w->head.height);
    assert_change(w, "public_reading", "true", 3, "");
    assert_true(ledger_public_reading(w->ledger));
    world_restart(w);
    assert_int_equal(ledger_head_interval_ns(w->ledger), 250000000);
    assert_true(ledger_public_reading(w->ledger));
    assert_string_equal(world_text(w, shown(w, "public_reading").value), "true");
}

static void test_refuses_with_the_reason(void **state)
{
    struct world *w = *state;
    assert_change(w, "events_max", "2", 2, "0.2");
    assert_change(w, "colour", "2", 3, "24.1");
    assert_change(w, "events_max", "0", 3, "24.2");
    assert_change(w, "events_max", "4097", 3, "24.2");
    assert_change(w, "events_max", "12x", 3, "24.2");
    assert_change(w, "events_max", "4096", 3, "24.3");
    assert_change(w, "public_reading", "yes", 3, "24.2");
    assert_change(w, "agree_contract_deploy", "everybody", 3, "24.2");
}

/* Three of five agree to a change of settings, but to none that lowers what four must agree to. */
static void test_threshold_guards_itself(void **state)
{
    struct world *w = *state;
    assert_change(w, "agree_contract_deploy", "two_thirds", 3, "");
    assert_change(w, "agree_contract_deploy", "majority", 3, "0.2");
    assert_change(w, "events_max", "100", 3, "");
    assert_change(w, "agree_contract_deploy", "majority", 4, "");
}

/* Every number at its least: the largest contract can still be put on the ledger. */
static void test_no_value_ends_decisions(void **state)
{
    static const char *const NAMES[] = {"body_bytes_max", "events_max", "request_steps_max",
                                        "request_effects_max", "request_bytes_max"};
    struct world *w = *state;
    for (size_t i = 0; i < sizeof(NAMES) / sizeof(NAMES[0]); i++) {
        uint64_t least = 0;
        struct ledger_outcome o = change(w, NAMES[i], "0", 3);
        char number[24];
        const char *from = strstr(world_text(w, o.text), "from ");
        assert_non_null(from);
        least = strtoull(from + 5, NULL, 10);
        (void)snprintf(number, sizeof(number), "%llu", (unsigned long long)least);
        assert_change(w, NAMES[i], number, 3, "");
    }
    char *text = arena_new(&w->arena, ARGS_BYTES_MAX, 1);
    struct bytes args = council_contract(w, 1);
    size_t at = 0;
    bool more = false;
    struct rules_arg small;
    assert_false(failed(rules_args_next(args, &at, &small, &more)));
    const size_t size = ARGS_BYTES_MAX - 4096; /* blank lines at its end */
    memcpy(text, small.bytes.data, small.bytes.size);
    memset(text + small.bytes.size, '\n', size - small.bytes.size);
    struct buf large;
    buf_init(&large, ARGS_BYTES_MAX);
    rules_args_put_text(&large, "text", bytes_of(text, size));
    struct ask ask = {.action = "contract_deploy",
                      .args = arena_copy(&w->arena, buf_bytes(&large)),
                      .closes = 3600};
    buf_done(&large);
    struct plan plan = council_propose(w, ++serial, &ask);
    static char party[80];
    (void)snprintf(party, sizeof(party), "ledger.%s", council_name(5, 0));
    plan.on_behalf = party;
    plan.signers[0] = council_key(5, 0);
    plan.signers[1] = council_key(5, 1);
    plan.signers[2] = council_key(5, 2);
    plan.signer_count = 3;
    struct ledger_outcome o = world_do(w, &plan);
    assert_string_equal(world_text(w, o.text), "");
    assert_int_equal(o.end, LEDGER_ACCEPTED);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_EXECUTED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_counts_from_the_next_block_on, up, down),
        cmocka_unit_test_setup_teardown(test_refuses_with_the_reason, up, down),
        cmocka_unit_test_setup_teardown(test_threshold_guards_itself, up, down),
        cmocka_unit_test_setup_teardown(test_no_value_ends_decisions, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
