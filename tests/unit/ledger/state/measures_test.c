/* Measures that institutions add: contracts from then on count in them, and what is there goes on
 * as it was, after a restart and on another node too. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/query/backtest.h"
#include "ledger/state/measures.h"
#include "rules/rules.h"

static uint32_t serial; /* of requests */

static int up(void **state)
{
    static struct world w;
    council_open(&w, 3);
    serial = 0;
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* ---- requests ---- */

static struct bytes line_args(struct world *w, const char *line)
{
    struct buf args;
    buf_init(&args, 1024);
    rules_args_put_text(&args, "line", bytes_text(line));
    struct bytes copy = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return copy;
}

/* Of energie, and of so many others. */
static struct plan decision(size_t signers)
{
    serial++;
    struct plan plan = {.on_behalf = "ledger.energie", .id = 7, .serial = serial};
    for (size_t i = 0; i < signers; i++) {
        plan.signers[plan.signer_count++] = council_key(3, i);
    }
    return plan;
}

static struct ledger_outcome add(struct world *w, const char *line, size_t signers)
{
    struct plan plan = decision(signers);
    plan.actions[0] = (struct action){"ledger", "measure_add", NULL, line_args(w, line)};
    return world_do(w, &plan);
}

static void assert_added(struct world *w, const char *line)
{
    struct ledger_outcome o = add(w, line, 2);
    assert_string_equal(world_text(w, o.text), "");
    assert_int_equal(o.end, LEDGER_ACCEPTED);
}

static struct ledger_outcome deploy(struct world *w, const char *text)
{
    struct plan plan = decision(2);
    plan.actions[0] =
        (struct action){"ledger", "contract_deploy", NULL, world_args_text(w, bytes_text(text))};
    return world_do(w, &plan);
}

static void assert_deployed(struct world *w, const char *text)
{
    struct ledger_outcome o = deploy(w, text);
    assert_string_equal(world_text(w, o.text), "");
    assert_int_equal(o.end, LEDGER_ACCEPTED);
}

static struct ledger_outcome give(struct world *w, const char *contract, const char *amount)
{
    const char *json = arena_printf(&w->arena, "{\"who\":\"anna\",\"amount\":\"%s\"}", amount);
    serial++;
    struct plan plan = {.signers = {KEY_TELLER}, .on_behalf = "teller", .serial = serial};
    plan.actions[0] = (struct action){contract, "give", json};
    return world_do(w, &plan);
}

/* ---- contracts ---- */

/* One that keeps accounts in that measure. `more` stands behind its measures. */
static const char *purse(struct world *w, const char *name, unsigned version, const char *measure,
                         const char *more)
{
    const char *replaces = version == 1 ? "" : arena_printf(&w->arena, " replaces %u", version - 1);
    return arena_printf(
        &w->arena,
        "rules 1\ncontract %s version %u effective 2026-07-01%s\n"
        "measure %s to 0.01\n%s\nparty teller = \"teller\"\n"
        "account purse [who: party]: %s\n"
        "on give(who: party, amount: %s) signed by teller dated day(now, \"UTC\") {\n"
        "  clause 1 \"Who comes is given something\"\n"
        "  issue amount into purse[who]\n}\n",
        name, version, replaces, measure, more, measure, measure);
}

/* ---- tests ---- */

static void test_refuses_with_the_way_that_works(void **state)
{
    static const struct {
        const char *line, *clause, *why;
    } BAD[] = {
        {"", "26.1", "as 'measure CHF to 0.01'"},
        {"measure CHF", "26.1", "as 'measure CHF to 0.01'"},
        {"measure CHF to 0", "26.1", "0 is no quantum"},
        {"measure chf to 0.01", "26.1", "three to eight capital letters"},
        {"measure CHF/kWh to 0.01", "26.1", "CHF/kWh is no unit"},
        {"measure  CHF to 0.01", "26.1", "one line"},
        {"measure CHF to 0.01 // francs", "26.1", "one line"},
        {"measure CHF to 0.01\nmeasure GBP to 0.01", "26.1", "one line"},
        {"measure EUR to 0.001", "26.2", "there is 'measure EUR to 0.01' already"},
        {"measure Eur to 0.01", "26.2", "Eur and EUR differ in capitals alone"},
        {"measure KWH to 1", "26.2", "KWH and kWh differ in capitals alone"},
        {"measure kWh to 1", "26.2", "there is 'measure Wh to 0.001' already"},
        {"measure EUR to 0.01", "26.2", "choose another name"},
    };
    struct world *w = *state;
    struct ledger_outcome few = add(w, "measure CHF to 0.01", 1);
    assert_string_equal(world_text(w, few.clause), "0.2");
    for (size_t i = 0; i < sizeof(BAD) / sizeof(BAD[0]); i++) {
        struct ledger_outcome o = add(w, BAD[i].line, 2);
        assert_string_equal(world_text(w, o.clause), BAD[i].clause);
        if (strstr(world_text(w, o.text), BAD[i].why) == NULL) {
            fail_msg("'%s': %s", BAD[i].line, world_text(w, o.text));
        }
    }
    size_t count = 0;
    (void)ledger_measures(w->ledger, &w->arena, &count);
    assert_int_equal(count, 5);
    assert_added(w, "measure CHF to 0.05");
    struct ledger_outcome again = add(w, "measure CHF to 0.01", 2);
    assert_string_equal(world_text(w, again.clause), "26.2");
}

static void test_there_is_an_end(void **state)
{
    struct world *w = *state;
    size_t count = 5;
    while (count < MEASURES_MAX) {
        struct plan plan = decision(2);
        for (size_t i = 0; i < WORLD_ACTIONS_MAX && count < MEASURES_MAX; i++, count++) {
            const char *line = arena_printf(&w->arena, "measure Q%c%c to 0.01",
                                            'A' + (char)(count / 26), 'A' + (char)(count % 26));
            plan.actions[i] = (struct action){"ledger", "measure_add", NULL, line_args(w, line)};
        }
        (void)world_do(w, &plan);
    }
    size_t there = 0;
    (void)ledger_measures(w->ledger, &w->arena, &there);
    assert_int_equal(there, MEASURES_MAX);
    struct ledger_outcome o = add(w, "measure CHF to 0.01", 2);
    assert_string_equal(world_text(w, o.clause), "26.3");
    assert_non_null(strstr(world_text(w, o.text), "concordat setting list"));
    world_restart(w);
    (void)ledger_measures(w->ledger, &w->arena, &there);
    assert_int_equal(there, MEASURES_MAX);
}

/* The same blocks on another node give the same state, byte for byte. */
static void assert_replays(struct world *w)
{
    struct world twin;
    struct errtext why;
    uint8_t a[32];
    uint8_t b[32];
    struct buf block;
    world_twin(&twin, w);
    buf_init(&block, BLOCK_BYTES_MAX);
    for (uint64_t height = 1; height <= w->head.height; height++) {
        buf_clear(&block);
        assert_false(failed(ledger_query_block(w->ledger, height, &block, &why)));
        (void)world_apply_block(&twin, buf_bytes(&block));
    }
    buf_done(&block);
    assert_false(failed(ledger_state_digest(w->ledger, a, &why)));
    assert_false(failed(ledger_state_digest(twin.ledger, b, &why)));
    assert_memory_equal(a, b, sizeof(a));
    world_close(&twin);
}

/* AUD comes before EUR by name, and CHF is a record of a contract that is there already. */
static void test_old_contracts_go_on_unchanged(void **state)
{
    struct world *w = *state;
    const char *record = "record CHF { note: string(8) }\ntable seen [who: party] { what: CHF }";
    assert_deployed(w, purse(w, "test.old", 1, "EUR", record));
    struct ledger_outcome early = deploy(w, purse(w, "test.new", 1, "CHF", ""));
    assert_string_equal(world_text(w, early.clause), "1.1");
    assert_added(w, "measure AUD to 0.01");
    assert_added(w, "measure CHF to 0.01");
    assert_deployed(w, purse(w, "test.new", 1, "CHF", ""));
    assert_int_equal(give(w, "test.new", "5.00 CHF").end, LEDGER_ACCEPTED);
    assert_int_equal(give(w, "test.old", "2.00 EUR").end, LEDGER_ACCEPTED);
    world_restart(w);
    assert_int_equal(give(w, "test.old", "2.00 EUR").end, LEDGER_ACCEPTED);
    assert_string_equal(world_balance(w, "test.new", "purse[anna]"), "5.00 CHF");
    assert_string_equal(world_balance(w, "test.old", "purse[anna]"), "4.00 EUR");
    /* Its next version is compiled with all measures, and keeps its accounts all the same. */
    struct ledger_outcome named = deploy(w, purse(w, "test.old", 2, "EUR", record));
    assert_non_null(strstr(world_text(w, named.text), "CHF is a unit"));
    assert_deployed(w, purse(w, "test.new", 2, "CHF", "measure AUD to 0.01"));
    assert_replays(w);
}

/* A successor whose measures are numbered otherwise would not fit the accounts that are there. */
static void test_a_next_version_fits(void **state)
{
    struct world *w = *state;
    assert_deployed(w, purse(w, "test.old", 1, "EUR", ""));
    assert_added(w, "measure AUD to 0.01");
    assert_deployed(w, purse(w, "test.old", 2, "EUR", "measure AUD to 0.01"));
    assert_int_equal(give(w, "test.old", "2.00 EUR").end, LEDGER_ACCEPTED);
    assert_replays(w);
}

/* Nothing is there before enough have agreed; in the same block it does not count yet. */
static void test_counts_from_the_next_block_on(void **state)
{
    struct world *w = *state;
    size_t count = 0;
    struct ask ask = {"measure_add", line_args(w, "measure CHF to 0.01"), 3600};
    struct plan plan = council_propose(w, ++serial, &ask);
    plan.on_behalf = "ledger.energie";
    plan.signers[0] = council_key(3, 0);
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    (void)ledger_measures(w->ledger, &w->arena, &count);
    assert_int_equal(count, 5);
    struct plan both[2] = {council_vote(w, ++serial, 1, "yes"), decision(2)};
    both[0].on_behalf = "ledger.social";
    both[0].signers[0] = council_key(3, 1);
    both[1].actions[0] =
        (struct action){"ledger", "contract_deploy", NULL,
                        world_args_text(w, bytes_text(purse(w, "test.new", 1, "CHF", "")))};
    const struct bytes envelopes[] = {world_envelope(w, &both[0]), world_envelope(w, &both[1])};
    const struct ledger_result *r = world_apply(w, envelopes, 2);
    assert_int_equal(r->applied[0].answer.outcomes[0].end, LEDGER_ACCEPTED);
    assert_string_equal(world_text(w, r->applied[1].answer.outcomes[0].clause), "1.1");
    const struct ledger_measure *all = ledger_measures(w->ledger, &w->arena, &count);
    assert_int_equal(count, 6);
    assert_string_equal(world_text(w, all[5].line), "measure CHF to 0.01");
    assert_int_equal(all[5].height, w->head.height);
    assert_deployed(w, purse(w, "test.new", 1, "CHF", ""));
    assert_replays(w);
}

/* What a contract in the new measure would have changed. */
static void test_trials_know_it(void **state)
{
    struct world *w = *state;
    struct ledger_backtest *p = NULL;
    struct errtext why = {{0}};
    assert_added(w, "measure CHF to 0.01");
    assert_deployed(w, purse(w, "test.new", 1, "CHF", ""));
    assert_int_equal(give(w, "test.new", "5.00 CHF").end, LEDGER_ACCEPTED);
    w->time_ns += UINT64_C(20) * 86400 * 1000000000;
    (void)world_apply(w, NULL, 0);
    const struct ledger_backtest_query q = {bytes_text(purse(w, "test.new", 2, "CHF", "")),
                                            bytes_text("2026-07")};
    err e = ledger_backtest_new(w->ledger, &q, &p, &why);
    assert_string_equal(why.text, "");
    assert_false(failed(e));
    ledger_backtest_free(p);
}

static void test_the_first_level_has_no_such_action(void **state)
{
    struct world w;
    (void)state;
    world_open_texts(&w, NULL, 0);
    struct ledger_outcome o = add(&w, "measure CHF to 0.01", 2);
    assert_string_equal(world_text(&w, o.text), "event: 'measure_add' is not declared");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_refuses_with_the_way_that_works, up, down),
        cmocka_unit_test_setup_teardown(test_there_is_an_end, up, down),
        cmocka_unit_test_setup_teardown(test_old_contracts_go_on_unchanged, up, down),
        cmocka_unit_test_setup_teardown(test_a_next_version_fits, up, down),
        cmocka_unit_test_setup_teardown(test_counts_from_the_next_block_on, up, down),
        cmocka_unit_test_setup_teardown(test_trials_know_it, up, down),
        cmocka_unit_test(test_the_first_level_has_no_such_action),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
