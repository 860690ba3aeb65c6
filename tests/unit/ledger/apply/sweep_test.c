/* Pruning deletes history and nothing else: a second node restarts or crashes after every block and
 * keeps the same state, and a ledger that is never pruned keeps the same balances. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/query/history_check.h"
#include "ledger/state/history.h"
#include "ledger/state/names.h"
#include "ledger/state/tree.h"
#include "ledger/tables/families.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/trust_list.h"
#include "rules/rules.h"

#define DAY_NS (UINT64_C(86400) * 1000000000)
#define BANK "test.bank"
#define MARKED_KEY KEY_SPARE

enum { DAY_S = 86400, NOTICE_S = 14 * DAY_S + 60, HOLDERS = 150 };

static struct world w, twin;
static bool twin_restarts;
static uint32_t serial;
static uint64_t proposals;

static int up(void **state)
{
    static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};
    (void)state;
    world_open_at(&w, 4, CONTRACTS, 1);
    world_twin(&twin, &w);
    twin_restarts = false;
    proposals = 0;
    return 0;
}

static int up_at_level_6(void **state)
{
    static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};
    (void)state;
    world_open_at(&w, 6, CONTRACTS, 1);
    world_twin(&twin, &w);
    twin_restarts = false;
    proposals = 0;
    return 0;
}

static int down(void **state)
{
    (void)state;
    world_close(&w);
    world_close(&twin);
    return 0;
}

/* ---- requests ---- */

static void assert_same_state(void)
{
    uint8_t mine[32];
    uint8_t theirs[32];
    assert_false(failed(ledger_state_digest(w.ledger, mine, NULL)));
    assert_false(failed(ledger_state_digest(twin.ledger, theirs, NULL)));
    assert_memory_equal(mine, theirs, sizeof mine);
}

static const struct ledger_result *apply(const struct bytes *envelopes, size_t count)
{
    const struct bytes block = world_block(&w, envelopes, count);
    (void)world_apply_block(&twin, block);
    const struct ledger_result *result = world_apply_block(&w, block);
    if (twin_restarts) {
        (twin.head.height % 2 == 0 ? world_restart : world_crash)(&twin);
        assert_same_state();
    }
    return result;
}

/* The rejecting clause, or "". */
static const char *decide(struct plan plan)
{
    plan.serial = ++serial;
    const struct bytes envelope = world_envelope(&w, &plan);
    const struct ledger_applied *applied = apply(&envelope, 1)->applied;
    assert_int_equal(applied->reason, REASON_NONE);
    return world_text(&w, applied->answer.outcomes[0].clause);
}

static struct plan teller(const char *action, const char *json)
{
    serial++;
    return (struct plan){.actions = {{BANK, action, json}},
                         .signers = {KEY_TELLER},
                         .on_behalf = "teller",
                         .serial = serial};
}

static struct plan payment(const char *giver, const char *taker, unsigned cents)
{
    return teller("pay",
                  arena_printf(&w.arena,
                               "{\"giver\":\"%s\",\"taker\":\"%s\",\"amount\":\"%u.%02u EUR\"}",
                               giver, taker, cents / 100, cents % 100));
}

static void open_account(const char *who)
{
    assert_string_equal(decide(teller("open", arena_printf(&w.arena, "{\"who\":\"%s\"}", who))),
                        "");
}

static struct plan signed_by(struct plan plan, enum world_key key, const char *party)
{
    plan.signers[0] = key;
    plan.signer_count = 1;
    plan.on_behalf = party;
    return plan;
}

static const char *officer(const char *action, const char *party, enum world_key key)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_text(&args, "party", bytes_text(party));
    const struct bytes closing = council_args(&w, &args);
    const bool closes = strcmp(action, "party_close") == 0;
    return decide(
        signed_by(council_majority(action, closes ? closing : world_args_key(&w, party, key)),
                  KEY_OFFICER_VILLE, "ledger.ville.anne"));
}

/* ---- votes ---- */

static void wait_days(uint64_t days)
{
    w.time_ns += days * DAY_NS;
    (void)apply(NULL, 0);
}

static const char *propose(const char *action, struct bytes args, int64_t closes)
{
    const struct ask ask = {.action = action, .args = args, .closes = closes};
    const char *clause =
        decide(signed_by(council_propose(&w, 0, &ask), KEY_GOVERN_VILLE, "ledger.ville"));
    proposals += clause[0] == '\0';
    return clause;
}

static void vote(enum world_key key, const char *party, const char *ballot)
{
    assert_string_equal(decide(signed_by(council_vote(&w, 0, proposals, ballot), key, party)), "");
}

static struct bytes period(const char *days)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_text(&args, "name", bytes_text("history_days"));
    rules_args_put_text(&args, "value", bytes_text(days));
    return council_args(&w, &args);
}

static void agree(const char *action, struct bytes args)
{
    assert_string_equal(propose(action, args, NOTICE_S), "");
    vote(KEY_GOVERN_SOCIAL, "ledger.social", "yes");
    assert_int_equal(council_show(&w, proposals).state, PROPOSAL_OPEN);
    wait_days(15);
    assert_int_equal(council_show(&w, proposals).state, PROPOSAL_EXECUTED);
}

static struct bytes cut_args(struct ledger_head at)
{
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_int(&args, "height", (int64_t)at.height);
    rules_args_put_int(&args, "position", (int64_t)at.position);
    rules_args_put_int(&args, "time", (int64_t)(at.time_ns / 1000000000));
    return council_args(&w, &args);
}

static bool sweeping(void)
{
    return ledger_history(w.ledger)->phase != HISTORY_IDLE;
}

static void prune(struct ledger_head at)
{
    agree("prune", cut_args(at));
    twin_restarts = true;
    while (sweeping()) {
        (void)apply(NULL, 0);
    }
    twin_restarts = false;
}

/* ---- reading ---- */

static size_t entries_with(const char *text)
{
    size_t count = 0;
    for (size_t family = 0; family < FAMILIES_COUNT; family++) {
        struct kv_iter *it = kv_iter_open(w.kv, &(struct kv_range){.family = family});
        struct bytes key;
        struct bytes value;
        while (kv_iter_next(it, &key, &value)) {
            count += memmem(key.data, key.size, text, strlen(text)) != NULL ||
                     (value.size > 0 && memmem(value.data, value.size, text, strlen(text)) != NULL);
        }
        assert_false(failed(kv_iter_close(it, NULL)));
    }
    return count;
}

static err statement(const char *place, uint64_t from, struct ledger_statement *ret)
{
    const struct ledger_statement_query query = {.place = {bytes_text(BANK), bytes_text(place)},
                                                 .from_position = from};
    struct errtext why;
    return ledger_query_statement(w.ledger, &query, &w.arena, ret, &why);
}

/* ---- tests ---- */

static void test_only_an_unopposed_vote_prunes(void **state)
{
    (void)state;
    open_account("ann");
    const struct ledger_head old = w.head;
    wait_days(20 * 365);
    assert_string_equal(propose("prune", cut_args(old), NOTICE_S), "34.1");
    assert_string_equal(decide(council_majority("setting_change", period("400"))), "24.6");
    assert_string_equal(propose("setting_change", period("399"), NOTICE_S), "24.2");
    assert_string_equal(propose("setting_change", period("400"), 13 * DAY_S), "20.2");
    agree("setting_change", period("400"));
    const struct ledger_head young = w.head;
    wait_days(399);
    assert_string_equal(propose("prune", cut_args(young), NOTICE_S), "34.5");
    struct ledger_head understated = young;
    understated.time_ns = old.time_ns;
    assert_string_equal(propose("prune", cut_args(understated), NOTICE_S), "34.4");
    assert_string_equal(decide(council_majority("prune", cut_args(old))), "20.1");
    assert_string_equal(propose("prune", cut_args(old), 13 * DAY_S), "20.2");

    assert_string_equal(propose("prune", cut_args(old), NOTICE_S), "");
    vote(KEY_GOVERN_SOCIAL, "ledger.social", "yes");
    vote(KEY_GOVERN_ENERGIE, "ledger.energie", "no");
    assert_int_equal(council_show(&w, proposals).state, PROPOSAL_REFUSED);

    assert_string_equal(propose("prune", cut_args(old), NOTICE_S), "");
    vote(KEY_GOVERN_SOCIAL, "ledger.social", "yes");
    assert_string_equal(decide(council_majority("setting_change", period("0"))), "");
    wait_days(15);
    assert_int_equal(council_show(&w, proposals).state, PROPOSAL_FAILED);
    assert_int_equal(ledger_history(w.ledger)->cut.height, 0);
}

static void test_a_longer_period_cannot_become_a_shorter_one_without_notice(void **state)
{
    (void)state;
    agree("setting_change", period("400"));
    assert_string_equal(propose("setting_change", period("500"), DAY_S), "");
    assert_string_equal(decide(council_majority("setting_change", period("900"))), "");
    vote(KEY_GOVERN_SOCIAL, "ledger.social", "yes");
    wait_days(2);
    assert_int_equal(council_show(&w, proposals).state, PROPOSAL_FAILED);
    assert_int_equal(ledger_history_days(w.ledger), 900);
}

static void test_an_old_request_is_not_applied_again(void **state)
{
    (void)state;
    agree("setting_change", period("400"));
    open_account("ann");
    open_account("bob");
    struct plan plan = payment("ann", "bob", 100);
    const struct bytes first = world_envelope(&w, &plan);
    (void)apply(&first, 1);
    plan.actions[0] = payment("ann", "bob", 200).actions[0];
    const struct bytes again[] = {first, world_envelope(&w, &plan)};
    const struct ledger_head old = w.head;
    wait_days(400);
    agree("prune", cut_args(old));
    for (bool more = true; more;) { /* in every phase, and afterwards */
        more = sweeping();
        assert_int_equal(world_admit(&w, again[0]).refusal.reason, REASON_DUPLICATE);
        assert_int_equal(world_admit(&w, again[1]).refusal.reason, REASON_REQUEST_ID_REUSED);
        const struct ledger_result *r = apply(again, 2);
        assert_int_equal(r->applied[0].reason, REASON_DUPLICATE);
        assert_int_equal(r->applied[1].reason, REASON_REQUEST_ID_REUSED);
    }
    assert_string_equal(world_balance(&w, BANK, "purse[bob]"), "11.00 EUR");
    struct buf args;
    buf_init(&args, 64);
    rules_args_put_int(&args, "position", (int64_t)old.position - 1);
    assert_string_equal(decide(council_majority("erase", council_args(&w, &args))), "29.7");
}

static void test_reads_are_refused_or_begin_at_the_opening(void **state)
{
    struct ledger_records records;
    struct ledger_statement s;
    struct ledger_proposals shown;
    struct merkle_hash root;
    struct errtext why;
    (void)state;
    agree("setting_change", period("400"));
    open_account("ann");
    open_account("bob");
    open_account("eve");
    for (unsigned i = 0; i < 40; i++) {
        assert_string_equal(decide(payment("ann", "bob", 1)), "");
    }
    const struct ledger_head old = w.head;
    wait_days(400);
    assert_string_equal(decide(payment("bob", "ann", 7)), "");
    prune(old);

    const struct ledger_records_query below = {.from = old.position - 1};
    const struct ledger_records_query oldest = {.from = old.position};
    assert_true(
        err_is(ledger_query_records(w.ledger, &below, &w.arena, &records, &why), ERR_PRUNED));
    assert_false(failed(ledger_query_records(w.ledger, &oldest, &w.arena, &records, &why)));
    assert_int_equal(records.records[0].record.position, old.position);
    assert_true(err_is(statement("purse[ann]", 1, &s), ERR_PRUNED));
    assert_false(failed(statement("purse[ann]", 0, &s)));
    assert_int_equal(s.pruned, 41);
    assert_int_equal(s.count, 1);
    assert_int_equal(s.postings[0].number, 42);
    assert_int_equal(s.postings[0].balance, 1000 - 40 + 7);
    assert_false(failed(statement("purse[eve]", 0, &s)));
    assert_int_equal(s.count, 0);
    assert_int_equal(s.balance.quanta, 1000);

    const struct ledger_proposals_query first = {.number = 1};
    const struct ledger_proposals_query all = {.ended = true};
    assert_true(
        err_is(ledger_query_proposals(w.ledger, &first, &w.arena, &shown, &why), ERR_PRUNED));
    assert_false(failed(ledger_query_proposals(w.ledger, &all, &w.arena, &shown, &why)));
    assert_int_equal(shown.count, 1);
    assert_false(failed(ledger_tree_root(twin.ledger, old.position, &root, &why)));
    assert_memory_equal(root.bytes, old.root, sizeof old.root);
    assert_false(failed(history_check(w.kv, &w.head, &why)));
}

static void test_a_closed_party_is_deleted_and_her_name_stays_reserved(void **state)
{
    struct ledger_party party;
    (void)state;
    agree("setting_change", period("400"));
    assert_string_equal(officer("party_add", "zq.marked", MARKED_KEY), "");
    assert_string_equal(officer("party_add", "returns", MARKED_KEY + 1), "");
    assert_string_equal(officer("party_add", "later", MARKED_KEY + 2), "");
    assert_string_equal(decide(signed_by(payment("a", "b", 1), MARKED_KEY, "zq.marked")), "0.2");
    assert_string_equal(officer("party_close", "zq.marked", 0), "");
    assert_string_equal(officer("party_close", "returns", 0), "");
    assert_string_equal(officer("party_close", "teller", 0), "3.2");
    assert_string_equal(officer("party_close", "nobody", 0), "3.1");
    const struct ledger_head old = w.head;
    assert_string_equal(officer("party_close", "later", 0), "");
    wait_days(400);
    assert_string_equal(officer("key_add", "returns", MARKED_KEY + 3), "");
    assert_true(entries_with("zq.marked") > 5);
    prune(old);

    assert_int_equal(entries_with("zq.marked"), 0);
    assert_false(ledger_party_find(w.ledger, bytes_text("zq.marked"), &party));
    assert_true(ledger_party_find(w.ledger, bytes_text("returns"), &party));
    assert_true(ledger_party_find(w.ledger, bytes_text("later"), &party));
    assert_string_equal(officer("party_add", "zq.marked", MARKED_KEY + 4), "2.5");
    assert_string_equal(officer("party_add", "another", MARKED_KEY), "");
    assert_same_state();
}

static void test_a_name_without_a_key_is_concealed_and_keeps_its_owner(void **state)
{
    bool reserved = false;
    (void)state;
    agree("setting_change", period("400"));
    open_account("zq.payer");
    const char *owner =
        arena_text(&w.arena, bytes_text(names_owner(w.ledger, bytes_text("zq.payer"))));
    assert_string_not_equal(owner, "");
    const struct ledger_head old = w.head;
    wait_days(400);
    open_account("zq.later");
    assert_int_equal(entries_with(NAME_PREFIX "zq."), 2);
    prune(old);
    world_restart(&w);
    assert_int_equal(entries_with(NAME_PREFIX "zq."), 1);
    assert_string_equal(names_owner(w.ledger, bytes_text("zq.payer")), owner);
    assert_false(failed(names_reserved(w.ledger, bytes_text("zq.payer"), &reserved, NULL)));
    assert_true(reserved);
    assert_same_state();
}

static void test_the_chain_of_trust_is_kept(void **state)
{
    struct buf before;
    struct buf after;
    uint64_t trust_list[2];
    (void)state;
    agree("setting_change", period("400"));
    struct plan plan = council_majority("key_add", world_args_key(&w, "ledger.ville", MARKED_KEY));
    assert_string_equal(decide(signed_by(plan, KEY_GOVERN_VILLE, "ledger.ville")), "");
    const uint64_t change = w.head.height;
    buf_init_in(&before, &w.arena, 256);
    buf_init_in(&after, &w.arena, 256);
    assert_false(failed(chain_key_changes(w.ledger, change, &before, NULL)));
    assert_false(failed(ledger_trust_list_record(w.ledger, change, &trust_list[0], NULL)));
    for (int year = 0; year < 2; year++) {
        open_account(year == 0 ? "ann" : "bob");
        const struct ledger_head old = w.head;
        wait_days(400);
        prune(old);
        buf_clear(&after);
        assert_false(failed(chain_key_changes(twin.ledger, change, &after, NULL)));
        assert_false(failed(ledger_trust_list_record(twin.ledger, change, &trust_list[1], NULL)));
        assert_true(before.size > 0 && bytes_equal(buf_bytes(&before), buf_bytes(&after)));
        assert_int_equal(trust_list[0], trust_list[1]);
    }
}

static unsigned next_random(uint64_t *seed, unsigned below)
{
    *seed = *seed * 6364136223846793005U + 1442695040888963407U;
    return (unsigned)(*seed >> 33) % below;
}

static const char *holder(unsigned i)
{
    return arena_printf(&w.arena, "h%u", i);
}

/* Half of the payments empty an account, so that sweeps delete some which are then used again. */
static void pay_at_random(uint64_t *seed, unsigned cents[HOLDERS], size_t count)
{
    struct bytes *envelopes = arena_new(&w.arena, count, sizeof *envelopes);
    for (size_t i = 0; i < count; i++) {
        unsigned giver = next_random(seed, HOLDERS);
        while (cents[giver] == 0) {
            giver = (giver + 1) % HOLDERS;
        }
        const unsigned taker = (giver + 1 + next_random(seed, HOLDERS - 1)) % HOLDERS;
        const unsigned amount = i % 2 == 0 ? cents[giver] : 1 + next_random(seed, cents[giver]);
        const struct plan plan = payment(holder(giver), holder(taker), amount);
        envelopes[i] = world_envelope(&w, &plan);
        cents[giver] -= amount;
        cents[taker] += amount;
    }
    assert_int_equal(apply(envelopes, count)->rejected, 0);
}

static void assert_balances(const unsigned cents[HOLDERS])
{
    for (unsigned i = 0; i < HOLDERS; i++) {
        struct ledger_statement s;
        assert_false(failed(statement(arena_printf(&w.arena, "purse[h%u]", i), 0, &s)));
        assert_int_equal(s.balance.quanta, cents[i]);
        assert_int_equal(s.pruned + s.count, s.balance.postings);
        assert_true(s.count == 0 || s.postings[s.count - 1].balance == cents[i]);
    }
}

/* PRUNE_SEED chooses another run. */
static void test_payments_go_on_during_the_sweep(void **state)
{
    const char *given = getenv("PRUNE_SEED");
    uint64_t seed = given == NULL ? 1 : strtoull(given, NULL, 10);
    unsigned cents[HOLDERS];
    struct ledger_sections *sections = ledger_sections_new();
    (void)state;
    agree("setting_change", period("400"));
    for (unsigned i = 0; i < HOLDERS; i++) {
        open_account(holder(i));
        cents[i] = 1000;
    }
    for (int year = 0; year < 3; year++) {
        for (int i = 0; i < 8; i++) {
            pay_at_random(&seed, cents, 1 + next_random(&seed, 60));
        }
        const struct ledger_head old = w.head;
        wait_days(400);
        agree("prune", cut_args(old));
        twin_restarts = true;
        while (sweeping()) {
            pay_at_random(&seed, cents, 1 + next_random(&seed, 20));
            assert_balances(cents);
        }
        twin_restarts = false;
        struct ledger_facts cached;
        struct ledger_facts whole;
        assert_false(failed(ledger_examine_with(w.kv, NULL, sections, &cached, NULL)));
        assert_false(failed(ledger_examine(w.kv, &whole, NULL)));
        assert_memory_equal(cached.state_digest, whole.state_digest, 32);
        assert_false(failed(history_check(w.kv, &w.head, NULL)));
    }
    ledger_sections_free(sections);
}

static void deploy_holds(void)
{
    const struct bytes text = world_file(&w, "tests/unit/ledger/holds.rules");
    assert_string_equal(decide(council_majority("contract_deploy", world_args_text(&w, text))), "");
}

static void change_hold(const char *action, const char *who)
{
    struct plan plan = teller(action, arena_printf(&w.arena, "{\"who\":\"%s\"}", who));
    plan.actions[0].contract = "test.holds";
    assert_string_equal(decide(plan), "");
}

static void test_a_legal_hold_keeps_her_year_and_all_later_ones(void **state)
{
    (void)state;
    deploy_holds();
    agree("setting_change", period("400"));
    open_account("bob");
    const struct ledger_head earlier_year = w.head;
    wait_days(366);
    const struct ledger_head before_her = w.head;
    open_account("ann");
    const struct ledger_head end = w.head;
    wait_days(401);
    change_hold("place", "ann");
    prune(end);
    assert_int_equal(ledger_history(w.ledger)->deleted.height, earlier_year.height);
    assert_true(earlier_year.height < before_her.height);
    prune(end);
    assert_int_equal(ledger_history(w.ledger)->cut.height, earlier_year.height);
    change_hold("lift", "ann");
    change_hold("place", "nobody");
    prune(end);
    assert_int_equal(ledger_history(w.ledger)->deleted.height, end.height);
}

static void test_a_hold_counts_until_the_cut_is_made(void **state)
{
    enum { SEVERAL_SLICES = 800 };
    (void)state;
    deploy_holds();
    agree("setting_change", period("400"));
    open_account("ann");
    for (int i = 0; i < SEVERAL_SLICES; i++) {
        open_account(arena_printf(&w.arena, "other%d", i));
    }
    const struct ledger_head end = w.head;
    wait_days(401);
    change_hold("place", "nobody");
    agree("prune", cut_args(end));
    (void)apply(NULL, 0); /* the search passes her record */
    assert_int_equal(ledger_history(w.ledger)->phase, HISTORY_HOLDS);
    change_hold("place", "ann");
    while (sweeping()) {
        (void)apply(NULL, 0);
    }
    assert_int_equal(ledger_history(w.ledger)->cut.height, 0);
    assert_same_state();
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, up, down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_only_an_unopposed_vote_prunes),
        TEST(test_a_longer_period_cannot_become_a_shorter_one_without_notice),
        TEST(test_an_old_request_is_not_applied_again),
        TEST(test_reads_are_refused_or_begin_at_the_opening),
        TEST(test_a_closed_party_is_deleted_and_her_name_stays_reserved),
        TEST(test_a_name_without_a_key_is_concealed_and_keeps_its_owner),
        TEST(test_the_chain_of_trust_is_kept),
        TEST(test_payments_go_on_during_the_sweep),
        cmocka_unit_test_setup_teardown(test_a_legal_hold_keeps_her_year_and_all_later_ones,
                                        up_at_level_6, down),
        cmocka_unit_test_setup_teardown(test_a_hold_counts_until_the_cut_is_made, up_at_level_6,
                                        down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
