/* Levels, and the decrees that raise them: no other block can, and to a build that does not know
 * them nothing changes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ledger/state/level.h"
#include "proto/block.h"
#include "proto/genesis.h"
#include "rules/rules.h"
#include "world.h"

static int up(void **state)
{
    static const char *const BANK[] = {"tests/unit/ledger/bank.rules"};
    static struct world w;
    world_open(&w, BANK, 1);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static struct plan raise_plan(struct world *w, uint8_t id, int64_t level, size_t signers)
{
    struct plan plan = {.signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                        .signer_count = signers,
                        .on_behalf = "ledger.ville",
                        .id = id};
    struct buf args;
    buf_init(&args, 256);
    rules_args_put_int(&args, "level", level);
    rules_args_put_bool(&args, "draft", true);
    plan.actions[0] =
        (struct action){"ledger", "level_raise", NULL, arena_copy(&w->arena, buf_bytes(&args))};
    buf_done(&args);
    return plan;
}

static struct bytes decree_of(struct world *w, struct bytes envelope)
{
    struct block block = {
        .is_control = true,
        .height = w->head.height + 1,
        .time_ns = w->time_ns + 1000000000,
        .envelopes = &envelope,
        .envelope_count = 1,
    };
    struct buf bytes;
    memcpy(block.previous, w->head.block_hash, sizeof(block.previous));
    buf_init(&bytes, BLOCK_BYTES_MAX);
    block_encode(&block, &bytes);
    struct bytes copy = arena_copy(&w->arena, buf_bytes(&bytes));
    buf_done(&bytes);
    return copy;
}

/* The decree is no block: nothing changes but what the log counts. */
static void assert_void(struct world *w, struct bytes envelope, const char *why)
{
    struct errtext text = {{0}};
    struct ledger_input input = {w->raft_index + 1, decree_of(w, envelope), NULL};
    uint32_t level = ledger_level(w->ledger);
    assert_true(failed(ledger_apply_begin(w->ledger, &input, &text)));
    assert_non_null(strstr(text.text, why));
    assert_int_equal(ledger_head(w->ledger).height, w->head.height);
    assert_int_equal(ledger_level(w->ledger), level);
}

static const struct ledger_result *raise(struct world *w, uint8_t id, int64_t level)
{
    struct plan plan = raise_plan(w, id, level, 2);
    return world_apply_block(w, decree_of(w, world_envelope(w, &plan)));
}

static void test_ordinary_block_raises_nothing(void **state)
{
    struct world *w = *state;
    struct plan plan = raise_plan(w, 1, 2, 2);
    struct ledger_outcome o = world_do(w, &plan);
    assert_int_equal(o.end, LEDGER_REJECTED);
    assert_string_equal(world_text(w, o.clause), "0.1");
    assert_string_equal(world_text(w, o.text), "event: 'level_raise' is not declared");
    assert_int_equal(ledger_level(w->ledger), 1);
}

static void test_decree_needs_its_threshold(void **state)
{
    struct world *w = *state;
    struct plan one = raise_plan(w, 2, 2, 1);
    struct plan old = raise_plan(w, 3, 1, 2);
    struct plan other = {.signers = {KEY_OFFICER_VILLE}, .on_behalf = "ledger.ville.anne", .id = 4};
    other.actions[0] =
        (struct action){"ledger", "party_add", NULL, world_args_key(w, "eva", KEY_SPARE)};
    assert_void(w, world_envelope(w, &one), "1 institutions; 2 are needed");
    assert_void(w, world_envelope(w, &old), "has that level already");
    assert_void(w, world_envelope(w, &other), "without an action of its kind");
    struct plan good = raise_plan(w, 5, 2, 2);
    struct bytes forged = world_envelope(w, &good);
    ((uint8_t *)(uintptr_t)forged.data)[forged.size - 1] ^= 1;
    assert_void(w, forged, "false signature");
    assert_false(world_admit(w, world_envelope(w, &good)).end != LEDGER_ADMIT_OK);
    assert_true(world_admit(w, world_envelope(w, &good)).is_control);
    struct ledger_admission no = world_admit(w, world_envelope(w, &one));
    assert_int_equal(no.end, LEDGER_ADMIT_REFUSED);
    assert_int_equal(no.refusal.reason, REASON_CHANGE_REFUSED);
}

static void test_decree_raises_from_the_next_block_on(void **state)
{
    struct world *w = *state;
    assert_int_equal(ledger_level_size(w->ledger, 2), UINT64_MAX);
    const struct ledger_result *r = raise(w, 6, 2);
    assert_int_equal(r->accepted, 1);
    assert_int_equal(ledger_level(w->ledger), 2);
    assert_int_equal(ledger_level_size(w->ledger, 2), w->head.position);
    assert_true(ledger_draft(w->ledger));
    struct plan same = raise_plan(w, 6, 2, 2);
    assert_void(w, world_envelope(w, &same), "answered already");
    struct plan again = raise_plan(w, 9, 2, 2);
    assert_void(w, world_envelope(w, &again), "has that level already");
    world_restart(w);
    assert_int_equal(ledger_level(w->ledger), 2);
    assert_int_equal(ledger_level_size(w->ledger, 2), w->head.position);
    struct plan plan = {.actions = {{"test.bank", "open", "{\"who\":\"anna\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 7};
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
}

/* ---- level 2: heads name their ledger ---- */

static void test_one_policy_for_heads_of_both_levels(void **state)
{
    struct world *w = *state;
    struct plan open = {.actions = {{"test.bank", "open", "{\"who\":\"anna\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 1};
    assert_int_equal(world_do(w, &open).end, LEDGER_ACCEPTED);
    const uint64_t size = w->head.position;
    const struct bytes old = world_policy(w, size);
    const struct bytes before = world_head(w, false, 2);
    assert_null(memmem(old.data, old.size, "ledger_id", 9));
    raise(w, 2, 2);
    const struct bytes first = world_head(w, true, 2); /* of the size from which they are named */
    const struct bytes unnamed = world_head(w, false, 2);
    open.id = 3;
    (void)world_do(w, &open);
    const struct bytes after = world_head(w, true, 2);
    const struct bytes now = world_policy(w, w->head.position);
    assert_true(world_believes(w, now, before));
    assert_true(world_believes(w, now, first));
    assert_true(world_believes(w, now, after));
    assert_false(world_believes(w, now, unnamed));
    assert_true(world_believes(w, old, after)); /* whoever kept the first policy goes on with it */
    assert_true(bytes_equal(world_policy(w, size), old));
}

static struct plan key_plan(struct world *w, uint8_t id, const char *action, const char *party,
                            enum world_key key, enum world_key signer)
{
    bool governs = signer != KEY_OFFICER_VILLE;
    struct plan plan = {
        .signers = {signer}, .on_behalf = governs ? "ledger.ville" : "ledger.ville.anne", .id = id};
    plan.actions[0] = (struct action){"ledger", action, NULL, world_args_key(w, party, key)};
    return plan;
}

static void assert_clause(struct world *w, const struct plan *plan, const char *clause)
{
    struct ledger_outcome o = world_do(w, plan);
    assert_int_equal(o.end, clause == NULL ? LEDGER_ACCEPTED : LEDGER_REJECTED);
    assert_string_equal(clause == NULL ? "" : clause, world_text(w, o.clause));
}

/* An officer leaves, a governance key was stolen. */
static void test_institutions_change_their_own_keys(void **state)
{
    struct world *w = *state;
    struct plan early =
        key_plan(w, 20, "key_add", "ledger.ville.anne", KEY_SPARE, KEY_GOVERN_VILLE);
    assert_clause(w, &early, "3.1");
    raise(w, 21, 2);
    struct plan add = key_plan(w, 22, "key_add", "ledger.ville.anne", KEY_SPARE, KEY_GOVERN_VILLE);
    assert_clause(w, &add, NULL);
    struct plan by_officer =
        key_plan(w, 23, "key_add", "ledger.ville", KEY_SPARE + 1, KEY_OFFICER_VILLE);
    assert_clause(w, &by_officer, "3.5");
    struct plan other =
        key_plan(w, 24, "key_add", "ledger.social", KEY_SPARE + 1, KEY_GOVERN_VILLE);
    assert_clause(w, &other, "3.2");
    struct plan last =
        key_plan(w, 25, "key_revoke", "ledger.ville", KEY_GOVERN_VILLE, KEY_GOVERN_VILLE);
    assert_clause(w, &last, "4.3");
    struct plan next = key_plan(w, 26, "key_add", "ledger.ville", KEY_SPARE + 1, KEY_GOVERN_VILLE);
    assert_clause(w, &next, NULL);
    struct plan ends =
        key_plan(w, 27, "key_revoke", "ledger.ville", KEY_GOVERN_VILLE, KEY_SPARE + 1);
    assert_clause(w, &ends, NULL);
    struct plan stolen =
        key_plan(w, 28, "key_add", "ledger.ville", KEY_SPARE + 2, KEY_GOVERN_VILLE);
    assert_int_equal(world_admit(w, world_envelope(w, &stolen)).refusal.reason, REASON_KEY_REVOKED);
}

/* What a block makes of one request. */
static enum reason entered(struct world *w, const struct plan *plan)
{
    struct bytes envelope = world_envelope(w, plan);
    enum reason asked = world_admit(w, envelope).refusal.reason;
    assert_int_equal(world_apply(w, &envelope, 1)->applied[0].reason, asked);
    return asked;
}

/* Whoever carries a request of two signers cannot have it rejected with one signature, nor with one
 * of his own. */
static void test_request_names_its_signers(void **state)
{
    struct world *w = *state;
    struct plan plan = {.actions = {{"test.bank", "open", "{\"who\":\"anna\"}"}},
                        .signers = {KEY_TELLER},
                        .on_behalf = "teller",
                        .id = 30,
                        .named = {"enedis", "teller"}};
    assert_int_equal(entered(w, &plan), REASON_MALFORMED); /* as to the first release */
    raise(w, 31, 2);
    assert_int_equal(entered(w, &plan), REASON_NOT_A_SIGNER);
    plan.signers[plan.signer_count++] = KEY_TELLER;
    plan.signers[plan.signer_count++] = KEY_ENEDIS;
    plan.signers[plan.signer_count++] = KEY_PMO;
    assert_int_equal(entered(w, &plan), REASON_NOT_A_SIGNER);
    plan.signer_count--;
    struct bytes whole = world_envelope(w, &plan);
    const struct ledger_result *r = world_apply(w, &whole, 1);
    assert_int_equal(r->applied[0].reason, REASON_NONE);
    assert_int_equal(r->accepted, 1);
    struct plan unordered = {.actions = {{"test.bank", "open", "{\"who\":\"bert\"}"}},
                             .signers = {KEY_TELLER},
                             .on_behalf = "teller",
                             .id = 32,
                             .named = {"teller", "enedis"}};
    assert_int_equal(entered(w, &unordered), REASON_MALFORMED);
}

static void test_unknown_level_is_seen(void **state)
{
    struct world *w = *state;
    struct errtext why;
    assert_false(ledger_outdated(w->ledger));
    raise(w, 8, 99);
    assert_true(ledger_outdated(w->ledger));
    assert_int_equal(ledger_level_check(w->ledger, &why).code, ERR_UNSUPPORTED);
    assert_non_null(strstr(why.text, "written by a newer release, at level 99"));
    assert_null(ledger_level_facts(99));
    world_restart(w);
    assert_true(ledger_outdated(w->ledger));
}

static void test_genesis_names_its_level(void **state)
{
    struct world *w = *state;
    struct world of = {0};
    struct world founded;
    struct genesis *g = NULL;
    assert_false(failed(genesis_decode(buf_bytes(&w->genesis), &w->arena, &g, NULL)));
    assert_int_equal(g->level, 1);
    g->level = 2;
    g->draft = true;
    buf_init(&of.genesis, GENESIS_BYTES_MAX);
    genesis_encode(g, &of.genesis);
    world_twin(&founded, &of);
    assert_int_equal(ledger_level(founded.ledger), 2);
    assert_int_equal(ledger_level_size(founded.ledger, 2), 0);
    assert_true(ledger_draft(founded.ledger));
    world_restart(&founded);
    assert_int_equal(ledger_level(founded.ledger), 2);
    buf_done(&of.genesis);
    world_close(&founded);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_ordinary_block_raises_nothing, up, down),
        cmocka_unit_test_setup_teardown(test_decree_needs_its_threshold, up, down),
        cmocka_unit_test_setup_teardown(test_decree_raises_from_the_next_block_on, up, down),
        cmocka_unit_test_setup_teardown(test_one_policy_for_heads_of_both_levels, up, down),
        cmocka_unit_test_setup_teardown(test_institutions_change_their_own_keys, up, down),
        cmocka_unit_test_setup_teardown(test_request_names_its_signers, up, down),
        cmocka_unit_test_setup_teardown(test_unknown_level_is_seen, up, down),
        cmocka_unit_test_setup_teardown(test_genesis_names_its_level, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
