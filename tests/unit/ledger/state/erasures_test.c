/* Erasure: the content goes from every family, all else stays, and the ledger computed again from
 * its stubs is the same to the byte. CONCORDAT_STEPS: how long the random history is. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/query/backtest.h"
#include "ledger/state/erasures.h"
#include "ledger/tables/families.h"
#include "proto/block.h"
#include "rules/rules.h"
#include "world.h"

#define SECRET "very.private"
#define assert_ok(e) assert_string_equal(failed(e) ? why.text : "ok", "ok")

static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules",
                                        "tests/unit/ledger/clock.rules"};
static struct errtext why;
static uint32_t serial; /* of requests */

static int up(void **state)
{
    static struct world w;
    world_open_at(&w, 2, CONTRACTS, 2);
    *state = &w;
    return 0;
}

static int up_at_level_6(void **state)
{
    static struct world w;
    world_open_at(&w, 6, CONTRACTS, 2);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* ---- requests ---- */

static uint32_t serial_next(void)
{
    return ++serial;
}

static struct plan of_teller(const char *contract, const char *name, const char *json)
{
    return (struct plan){
        {{contract, name, json}}, {KEY_TELLER}, .on_behalf = "teller", .serial = serial_next()};
}

static uint64_t enter(struct world *w, const char *contract, const char *name, const char *json)
{
    const struct plan plan = of_teller(contract, name, json);
    return world_do(w, &plan).position;
}

static struct plan of_majority(const char *action, struct bytes args)
{
    return (struct plan){{{"ledger", action, NULL, args}},
                         {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                         2,
                         "ledger.ville",
                         .serial = serial_next()};
}

static struct bytes number_args(struct world *w, const char *name, uint64_t number)
{
    struct buf args;
    buf_init_in(&args, &w->arena, 64);
    rules_args_put_int(&args, name, (int64_t)number);
    return buf_bytes(&args);
}

/* The clause that rejects it; "": it is erased. */
static const char *erase(struct world *w, uint64_t position)
{
    const struct plan plan = of_majority("erase", number_args(w, "position", position));
    return world_text(w, world_do(w, &plan).clause);
}

static void deploy(struct world *w, const char *text)
{
    const struct plan plan = of_majority("contract_deploy", world_args_text(w, bytes_text(text)));
    assert_string_equal(world_text(w, world_do(w, &plan).text), "");
}

/* ---- looking ---- */

static size_t values_with(const struct world *w, struct bytes text)
{
    size_t count = 0;
    for (size_t family = 0; family < FAMILIES_COUNT; family++) {
        struct kv_iter *it = kv_iter_open(w->kv, &(struct kv_range){.family = family});
        struct bytes key;
        struct bytes value;
        while (kv_iter_next(it, &key, &value)) {
            count += memmem(value.data, value.size, text.data, text.size) != NULL;
        }
        assert_ok(kv_iter_close(it, &why));
    }
    return count;
}

static struct buf block_at(struct world *w, uint64_t height)
{
    struct buf block;
    buf_init_in(&block, &w->arena, STORED_BLOCK_BYTES_MAX);
    assert_ok(ledger_query_block(w->ledger, height, &block, &why));
    return block;
}

static bool adopt(struct world *twin, struct buf block)
{
    const struct ledger_input input = {++twin->raft_index, buf_bytes(&block), .stored = true};
    const struct ledger_result *result = NULL;
    return !failed(ledger_block_apply(twin->ledger, &input, &result, &why));
}

static uint64_t undecided(const struct world *w)
{
    uint64_t height = 0;
    assert_ok(ledger_stub_undecided(w->ledger, &height, &why));
    return height;
}

static void assert_computed_again(struct world *w)
{
    struct world twin;
    uint8_t digests[2][32];
    world_twin(&twin, w);
    for (uint64_t height = 1; height <= w->head.height; height++) {
        assert_true(adopt(&twin, block_at(w, height)));
    }
    assert_ok(ledger_state_digest(w->ledger, digests[0], &why));
    assert_ok(ledger_state_digest(twin.ledger, digests[1], &why));
    assert_memory_equal(digests[0], digests[1], 32);
    assert_int_equal(undecided(&twin), 0);
    world_close(&twin);
}

/* As an export does. */
static void assert_seals_open(struct world *w)
{
    uint64_t position = 0;
    for (uint64_t height = 1; height <= w->head.height; height++) {
        struct ledger_revelation block;
        struct ledger_revealed r;
        uint8_t hash[32];
        bool more = true;
        assert_ok(ledger_reveal(w->ledger, height, position, &w->arena, &block, &why));
        while (!failed(ledger_reveal_next(&block, &w->arena, &r, &more, &why)) && more) {
            record_sealed_hash(r.seal, r.record.effects_json, hash);
            assert_memory_equal(hash, r.record.record.effects_hash, 32);
        }
        position = block.position;
    }
    assert_int_equal(position, w->head.position);
}

/* ---- cases ---- */

static void test_the_content_goes_with_all_copies(void **state)
{
    struct world *w = *state;
    struct plan plan = of_teller("test.bank", "split", "{\"who\":\"" SECRET "\",\"parts\":1}");
    struct ledger_explanation told;
    struct ledger_erasure erasure;
    struct envelope *sent = NULL;
    plan.id = 0x17; /* and so a salt that nothing else has */
    plan.actions[1] = (struct action){"test.clock", "wake", "{\"name\":\"a\",\"after\":\"3600s\"}"};
    const struct bytes wire = world_envelope(w, &plan);
    assert_ok(envelope_decode(wire, &w->arena, &sent, &why));
    (void)world_apply(w, (struct bytes[]){wire, wire}, 2);
    (void)world_apply(w, &wire, 1);
    assert_int_equal(values_with(w, bytes_text(SECRET)), 2);
    assert_int_equal(ledger_query_erasure(w->ledger, 0, &erasure, &why).code, ERR_NOT_FOUND);
    assert_string_equal(erase(w, 1), "");
    world_restart(w);
    assert_int_equal(values_with(w, bytes_text(SECRET)), 0);
    assert_int_equal(values_with(w, bytes_of(sent->body.salt, 32)), 0);
    assert_int_equal(values_with(w, bytes_of(sent->signatures[0].value, 64)), 0);
    assert_int_equal(ledger_erased_height(w->ledger), 3);
    assert_ok(ledger_query_erasure(w->ledger, 0, &erasure, &why));
    assert_true(erasure.events == 2 && erasure.lowest == 1 && erasure.highest == 2);
    assert_int_equal(world_admit(w, wire).end, LEDGER_ADMIT_ANSWERED); /* it does not come back */
    assert_int_equal(ledger_explain(w->ledger, 0, &w->arena, &told, &why).code, ERR_NOT_FOUND);
    assert_non_null(strstr(why.text, "was erased"));
    w->time_ns += UINT64_C(3600000000000);
    assert_int_equal(world_apply(w, NULL, 0)->timers, 1);
    assert_ok(ledger_explain(w->ledger, 3, &w->arena, &told, &why));
    assert_string_equal(erase(w, 0), "29.3");
    assert_string_equal(erase(w, 2), "29.2");
    assert_string_equal(erase(w, 3), "29.2");
    assert_string_equal(erase(w, w->head.position), "29.1");
    assert_computed_again(w);
}

static void test_one_institution_erases_nothing(void **state)
{
    struct world *w = *state;
    const uint64_t position = enter(w, "test.bank", "open", "{\"who\":\"a\"}");
    struct plan plan = of_majority("erase", number_args(w, "position", position));
    plan.signer_count = 1;
    assert_string_equal(world_text(w, world_do(w, &plan).clause), "0.2");
    assert_int_equal(ledger_erased_height(w->ledger), 0);
}

/* A leader that proposes a stub, and a source that shows one too early or another one. */
static void test_a_stub_needs_its_decision(void **state)
{
    struct world *w = *state;
    struct world twin;
    assert_string_equal(erase(w, enter(w, "test.bank", "open", "{\"who\":\"a\"}")), "");
    struct buf block = block_at(w, 1);
    const struct ledger_input logged = {1, buf_bytes(&block)};
    world_twin(&twin, w);
    assert_true(failed(ledger_apply_begin(twin.ledger, &logged, &why)));
    assert_true(adopt(&twin, block));
    assert_int_equal(undecided(&twin), 1);
    world_close(&twin);
    const size_t step = getenv("CONCORDAT_STEPS") != NULL ? 1 : 37;
    for (size_t at = BLOCK_HEADER_SIZE; at < block.size; at += step) {
        block.data[at] ^= 1;
        world_twin(&twin, w);
        const bool taken = adopt(&twin, block) && adopt(&twin, block_at(w, 2));
        const struct ledger_head head = ledger_head(twin.ledger);
        assert_false(taken && memcmp(head.root, w->head.root, 32) == 0);
        world_close(&twin);
        block.data[at] ^= 1;
    }
}

#define WIDE(version, field)                                                                       \
    "rules 1\ncontract test.wide version " version "\nparty teller = \"teller\"\n"                 \
    "table t [k: int] { v: int" field " }\n"                                                       \
    "on write(v: int, d: date) signed by teller dated d { set t[1] = { v: v } }\n"                 \
    "on anew(d: date) signed by teller dated d { remove t[1]\nset t[1] = { v: 0 } }\n"

static void test_fields_of_a_newer_version_stay(void **state)
{
    struct world *w = *state;
    struct plan plans[] = {of_teller("test.wide", "write", "{\"v\":7,\"d\":\"2026-02-01\"}"),
                           of_teller("test.wide", "anew", "{\"d\":\"2026-02-01\"}")};
    deploy(w, WIDE("1 effective 2026-01-01", ""));
    deploy(w, WIDE("2 effective 2026-07-01 replaces 1",
                   ", more?: int") "on both(d: date) signed by teller dated d { set t[1] = { v: 1, "
                                   "more: 2 } }\n");
    (void)enter(w, "test.wide", "both", "{\"d\":\"2026-07-15\"}");
    for (size_t i = 0; i < 2; i++) {
        plans[i].actions[0].has_legal = true;
        assert_true(rules_day_parse(bytes_text("2026-02-01"), &plans[i].actions[0].legal));
        const struct ledger_outcome o = world_do(w, &plans[i]);
        assert_true(o.end == LEDGER_ACCEPTED && o.contract_version == 1);
        assert_string_equal(erase(w, o.position), i == 0 ? "" : "29.5");
        assert_computed_again(w);
    }
}

static void test_the_stubs_of_a_block_are_bounded(void **state)
{
    struct world *w = *state;
    struct bytes wires[2];
    deploy(w, "rules 1\ncontract test.loud version 1 effective 2026-01-01\n"
              "party teller = \"teller\"\n"
              "on say(text: string(3000)) signed by teller dated day(now, \"Europe/Paris\") {\n"

              "let all = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15]\n"
              "for i in all { for k in all { emit said { text: text } } } }\n");
    for (size_t i = 0; i < 2; i++) {
        const struct plan plan =
            of_teller("test.loud", "say", arena_printf(&w->arena, "{\"text\":\"%03000d\"}", 1));
        wires[i] = world_envelope(w, &plan);
    }
    assert_int_equal(world_apply(w, wires, 2)->accepted, 2);
    assert_string_equal(erase(w, 2), "");
    assert_string_equal(erase(w, 1), "29.4");
    assert_computed_again(w);
}

/* The text in force, tried on its own month, changes no balance. */
static void test_a_trial_counts_what_was_erased(void **state)
{
    struct world *w = *state;
    struct ledger_backtest *p = NULL;
    struct ledger_backtest_result result;
    for (int i = 0; i < BACKTEST_GROUP_MIN; i++) {
        const char *args = arena_printf(&w->arena, "{\"who\":\"p%d\"}", i);
        assert_string_equal(erase(w, enter(w, "test.bank", "open", args)), "");
    }
    w->time_ns += UINT64_C(30) * 86400 * 1000000000;
    (void)world_apply(w, NULL, 0);
    const char *text = strstr(world_text(w, world_file(w, CONTRACTS[0])), "\n\"A bank");
    const char *head = "rules 1\ncontract test.bank version 2 effective 2026-09-01 replaces 1";
    const struct ledger_backtest_query query = {
        bytes_text(arena_printf(&w->arena, "%s%s", head, text)), bytes_text("2026-07")};
    assert_ok(ledger_backtest_new(w->ledger, &query, &p, &why));
    for (bool more = true; more;) {
        assert_ok(ledger_backtest_step(p, w->ledger, &more, &why));
    }
    assert_ok(ledger_backtest_report(p, w->ledger, &w->arena, &result, &why));
    assert_true(result.count == 1 && result.groups[0].quanta == 0);
    ledger_backtest_free(p);
}

/* ---- a random history, which begins at level 1 ---- */

static uint64_t draw(uint64_t below)
{
    static uint64_t seed = 1;
    seed = seed * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (seed >> 33) % below;
}

static struct action random_action(struct world *w)
{
    struct arena *a = &w->arena;
    const int who = (int)draw(9);
    const int n = (int)draw(4);
    const struct action all[] = {
        {"test.bank", "open", arena_printf(a, "{\"who\":\"p%d\"}", who * (1 + (int)draw(9)))},
        {"test.bank", "pay",
         arena_printf(a, "{\"giver\":\"p%d\",\"taker\":\"p%d\",\"amount\":\"1.50 EUR\"}", who, n)},
        {"test.bank", "call",
         arena_printf(a, "{\"who\":\"p%d\",\"n\":%d,\"note\":\"\\\"\\n%u\"}", who, n, serial)},
        {"test.bank", "forget", arena_printf(a, "{\"who\":\"p%d\",\"n\":%d}", who, n)},
        {"test.bank", "split", arena_printf(a, "{\"who\":\"p%d\",\"parts\":%d}", who, n)},
        {"test.clock", "wake", arena_printf(a, "{\"name\":\"n%d\",\"after\":\"6%ds\"}", n, who)},
        {"test.none", "nothing", NULL},
    };
    return all[draw(sizeof all / sizeof *all)];
}

static struct bytes random_request(struct world *w)
{
    const bool erases = draw(3) == 0;
    struct plan plan = erases ? of_majority("erase", bytes_of(NULL, 0)) : of_teller("", "", "");
    plan.atomic = !erases && draw(4) == 0;
    for (uint64_t i = 0, count = 1 + draw(3); i < count; i++) {
        const struct bytes args = number_args(w, "position", draw(w->head.position + 1));
        plan.actions[i] =
            erases ? (struct action){"ledger", "erase", NULL, args} : random_action(w);
    }
    return world_envelope(w, &plan);
}

static void raise_level(struct world *w)
{
    const struct plan plan = of_majority("level_raise", number_args(w, "level", 2));
    const struct bytes wire = world_envelope(w, &plan);
    struct buf is_control;
    buf_init_in(&is_control, &w->arena, BLOCK_BYTES_MAX);
    buf_put_bytes(&is_control, world_block(w, &wire, 1));
    is_control.data[1] = BLOCK_VERSION_CONTROL;
    assert_int_equal(ledger_erased_height(w->ledger), 0);
    (void)world_apply_block(w, buf_bytes(&is_control));
}

static void test_a_random_history(void **state)
{
    const char *wanted = getenv("CONCORDAT_STEPS");
    const uint64_t steps = wanted == NULL ? 400 : strtoull(wanted, NULL, 10);
    struct ledger_sections *known = ledger_sections_new();
    struct ledger_facts facts[2];
    struct ledger_erasures all;
    struct world w;
    world_open(&w, CONTRACTS, 2);
    struct bytes wires[] = {random_request(&w), random_request(&w), random_request(&w)};
    for (uint64_t step = 1; step <= steps; step++) {
        wires[draw(3)] = random_request(&w); /* the others come again, and are void */
        wires[draw(3)] = random_request(&w);
        (void)world_apply(&w, wires, 3);
        if (step == steps / 4) {
            raise_level(&w);
        }
        if (step % 100 == 0) { /* what is remembered of old blocks holds no more */
            world_restart(&w);
            assert_ok(ledger_examine_with(w.kv, NULL, known, &facts[0], &why));
            assert_ok(ledger_examine(w.kv, &facts[1], &why));
            assert_memory_equal(facts[0].state_digest, facts[1].state_digest, 32);
        }
    }
    assert_ok(erasures_since(w.kv, 0, &all, &why));
    print_message("%zu requests were erased\n", all.count);
    assert_true(all.count > steps / 8 && all.list[0].height < steps / 4);
    assert_ok(erasures_purge(w.kv, 0, &why));
    assert_computed_again(&w);
    assert_seals_open(&w);
    free(all.list);
    ledger_sections_free(known);
    world_close(&w);
}

static const char *erase_list(struct world *w, const char *positions)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "positions", bytes_text(positions));
    return council_decide(w, "erase_list", council_args(w, &args));
}

static void test_one_decision_erases_a_list(void **state)
{
    enum { REQUESTS = 150 };
    static const char *const MALFORMED[] = {"", ",", "1,", "2,1", "1,1", "-1", "1 2", "x"};
    struct world *w = *state;
    const char *all = "0";
    for (unsigned i = 0; i < REQUESTS; i++) {
        struct plan plan = of_teller("test.bank", "split", "{\"who\":\"" SECRET "\",\"parts\":1}");
        plan.actions[1] = plan.actions[0];
        (void)world_do(w, &plan);
    }
    for (unsigned i = 1; i < 2 * (REQUESTS - 1); i++) { /* both records of all but the last */
        all = arena_printf(&w->arena, "%s,%u", all, i);
    }
    assert_string_equal(erase_list(w, all), "0.1");
    council_raise(w, 3);
    for (size_t i = 0; i < sizeof(MALFORMED) / sizeof(*MALFORMED); i++) {
        assert_string_equal(erase_list(w, MALFORMED[i]), "32.1");
    }
    assert_string_equal(erase_list(w, "0,9999"), "29.1");
    assert_string_equal(erase_list(w, "0,300"), "29.2");
    assert_string_equal(erase(w, 4), "");
    assert_int_equal(values_with(w, bytes_text(SECRET)), REQUESTS - 1);
    assert_string_equal(erase_list(w, all), "");
    assert_string_equal(erase(w, 296), ""); /* overtakes the list, whose timer is then rejected */
    world_restart(w);
    assert_int_equal(world_apply(w, NULL, 0)->timers, RULES_TIMERS_MAX);
    assert_int_equal(world_apply(w, NULL, 0)->timers, REQUESTS - 2 - 2 * RULES_TIMERS_MAX);
    assert_int_equal(values_with(w, bytes_text(SECRET)), 1);
    assert_string_equal(erase_list(w, all), "29.3");
    assert_seals_open(w);
    assert_computed_again(w);
}

static void test_a_legal_hold_defers_what_concerns_her(void **state)
{
    struct world *w = *state;
    deploy(w, world_text(w, world_file(w, "tests/unit/ledger/holds.rules")));
    const uint64_t hers =
        enter(w, "test.holds", "file", "{\"id\":\"c\\\"1\",\"under\":\"b1\",\"holder\":\"ann\"}");
    const uint64_t his =
        enter(w, "test.holds", "file", "{\"id\":\"c2\",\"under\":\"b2\",\"holder\":\"bob\"}");
    const uint64_t by_number =
        enter(w, "test.holds", "correct", "{\"id\":\"c\\\"1\",\"minutes\":5}");
    const uint64_t his_by_number =
        enter(w, "test.holds", "correct", "{\"id\":\"c2\",\"minutes\":5}");
    (void)enter(w, "test.holds", "place", "{\"who\":\"ann\"}");
    assert_string_equal(erase(w, hers), "29.8");
    assert_string_equal(erase(w, by_number), "29.8");
    assert_string_equal(erase(w, his), "");

    /* The teller is named in no effect, but has sent the request. */
    (void)enter(w, "test.holds", "place", "{\"who\":\"teller\"}");
    assert_string_equal(erase(w, his_by_number), "29.8");
    (void)enter(w, "test.holds", "lift", "{\"who\":\"teller\"}");
    assert_string_equal(erase(w, his_by_number), "");

    (void)enter(w, "test.holds", "lift", "{\"who\":\"ann\"}");
    assert_string_equal(erase(w, hers), "");
    assert_string_equal(erase(w, by_number), "");
    assert_computed_again(w); /* which defers the same erasures, with the stubs in place */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_the_content_goes_with_all_copies, up, down),
        cmocka_unit_test_setup_teardown(test_one_institution_erases_nothing, up, down),
        cmocka_unit_test_setup_teardown(test_a_stub_needs_its_decision, up, down),
        cmocka_unit_test_setup_teardown(test_fields_of_a_newer_version_stay, up, down),
        cmocka_unit_test_setup_teardown(test_the_stubs_of_a_block_are_bounded, up, down),
        cmocka_unit_test_setup_teardown(test_a_trial_counts_what_was_erased, up, down),
        cmocka_unit_test_setup_teardown(test_one_decision_erases_a_list, up, down),
        cmocka_unit_test_setup_teardown(test_a_legal_hold_defers_what_concerns_her, up_at_level_6,
                                        down),
        cmocka_unit_test(test_a_random_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
