/* The same blocks give the same bytes: after a restart, after a crash, in slices, on another node;
 * one that is killed within a block comes back to the whole block before it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "base/hex.h"
#include "ledger/apply/rebuild.h"
#include "ledger/tables/accounts.h"
#include "ledger/tables/families.h"
#include "storage/dir.h"
#include "world.h"

static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules",
                                        "tests/unit/ledger/clock.rules"};
enum { BLOCKS = 12 };
#define GOLDEN_STATE "88d29861cc846c47bad283ff45140e038aa791f24906e9074d474921ff452de9"
#define GOLDEN_DIGEST "ace4c11ae18627e5883b1dfe2cd67692be3afc908cc0c209df001f5e9f930eba"

static int up(void **state)
{
    static struct world w;
    world_open(&w, CONTRACTS, 2);
    *state = &w;
    return 0;
}

/* Accounts are written late, as in a ledger of a million postings. */
static int up_late(void **state)
{
    (void)up(state);
    struct world *w = *state;
    w->accounts_lag = 6;
    world_restart(w);
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* A block of some of everything; the same one for the same number on the same state. */
static struct bytes busy_block(struct world *w, uint8_t number)
{
    static const char *const NAMES[] = {"anna", "bert", "carl", "dora"};
    struct bytes envelopes[4];
    for (uint8_t i = 0; i < 4; i++) {
        struct plan plan = {.signers = {KEY_TELLER},
                            .on_behalf = "teller",
                            .id = (uint8_t)(number * 4 + i),
                            .atomic = i == 2};
        const char *giver = NAMES[(number + i) % 4];
        const char *taker = NAMES[(number * 3 + i + 1) % 4];
        plan.actions[0] = (struct action){"test.bank", "open",
                                          arena_printf(&w->arena, "{\"who\":\"%s\"}", giver)};
        plan.actions[1] = (struct action){
            "test.bank", "pay",
            arena_printf(&w->arena, "{\"giver\":\"%s\",\"taker\":\"%s\",\"amount\":\"%u.0%u EUR\"}",
                         giver, taker, number % 5, i)};
        plan.actions[2] =
            (struct action){"test.bank", "call",
                            arena_printf(&w->arena, "{\"who\":\"%s\",\"n\":%u,\"note\":\"%u\"}",
                                         giver, number % 5, number)};
        plan.actions[3] =
            (struct action){"test.clock", "wake",
                            arena_printf(&w->arena, "{\"name\":\"%s\",\"after\":\"61s\"}", giver)};
        if (i == 2) {
            plan.actions[0] = plan.actions[2];
        }
        envelopes[i] = world_envelope(w, &plan);
    }
    envelopes[3] = envelopes[number % 4]; /* a duplicate, mostly */
    w->time_ns += number * UINT64_C(20000000000);
    return world_block(w, envelopes, 4);
}

static void digest_of(struct world *w, uint8_t ret[32])
{
    struct errtext why;
    assert_false(failed(ledger_state_digest(w->ledger, ret, &why)));
}

static void same(struct world *a, struct world *b)
{
    struct ledger_head x = ledger_head(a->ledger);
    struct ledger_head y = ledger_head(b->ledger);
    assert_int_equal(x.height, y.height);
    assert_int_equal(x.position, y.position);
    assert_memory_equal(x.digest, y.digest, 32);
    assert_memory_equal(x.block_hash, y.block_hash, 32);
    uint8_t s[32];
    uint8_t t[32];
    digest_of(a, s);
    digest_of(b, t);
    assert_memory_equal(s, t, 32);
}

/* Applies a block one event at a time, its signatures taken as verified. */
static void apply_in_slices(struct world *w, struct bytes block)
{
    const bool verified[4] = {true, true, true, true};
    struct ledger_input input = {w->raft_index + 1, block, verified};
    struct errtext why;
    assert_false(failed(ledger_apply_begin(w->ledger, &input, &why)));
    while (!ledger_apply_step(w->ledger, 1)) {
    }
    w->head = ledger_apply_finish(w->ledger)->head;
    w->time_ns = w->head.time_ns;
    w->raft_index++;
}

static void two_nodes_reach_the_same_bytes(void **state)
{
    struct world *w = *state;
    struct world slow;
    struct world restless;
    world_twin(&slow, w);
    world_twin(&restless, w);
    same(w, &slow);
    for (uint8_t i = 0; i < BLOCKS; i++) {
        struct bytes block = busy_block(w, i);
        world_apply_block(w, block);
        apply_in_slices(&slow, block);
        world_apply_block(&restless, block);
        if (i % 3 == 2) {
            world_restart(&restless);
        }
        if (i % 4 == 3) {
            world_crash(&restless);
        }
        same(w, &slow);
        same(w, &restless);
    }
    assert_true(w->head.position > BLOCKS * 8);
    world_close(&slow);
    world_close(&restless);
}

/* The bytes of the state are a format: whoever changes them writes new versions and this test. */
static void the_state_of_these_blocks_is_golden(void **state)
{
    struct world *w = *state;
    for (uint8_t i = 0; i < BLOCKS; i++) {
        world_apply_block(w, busy_block(w, i));
    }
    uint8_t digest[32];
    char text[65];
    digest_of(w, digest);
    hex_encode(bytes_of(digest, sizeof(digest)), text);
    assert_string_equal(text, GOLDEN_STATE);
    hex_encode(bytes_of(w->head.digest, sizeof(w->head.digest)), text);
    assert_string_equal(text, GOLDEN_DIGEST);
}

static void a_crash_within_a_block_leaves_the_block_before(void **state)
{
    struct world *w = *state;
    struct world whole;
    world_twin(&whole, w);
    for (uint8_t i = 0; i < 3; i++) {
        struct bytes block = busy_block(w, i);
        world_apply_block(w, block);
        world_apply_block(&whole, block);
    }
    struct bytes block = busy_block(w, 3);
    world_apply_block(&whole, block);
    for (int steps = 0; steps < 12; steps++) {
        struct ledger_input input = {w->raft_index + 1, block, NULL};
        struct errtext why;
        assert_false(failed(ledger_apply_begin(w->ledger, &input, &why)));
        for (int i = 0; i < steps; i++) {
            (void)ledger_apply_step(w->ledger, 1);
        }
        world_crash(w);
        assert_int_equal(w->head.height, 3);
        assert_int_equal(w->raft_index, 3);
    }
    world_apply_block(w, block);
    same(w, &whole);
    world_close(&whole);
}

/* Opens the same state on a disk that takes nothing more. */
static void freeze(struct world *w)
{
    struct errtext why;
    struct ledger_options options = {.map_seed = {1, 2}};
    struct kv_options o = {.read_only = true};
    ledger_kv_families(&o);
    ledger_close(w->ledger);
    kv_close(w->kv);
    assert_false(failed(kv_open(w->dir, &o, &w->kv, &why)));
    assert_false(failed(ledger_open(w->kv, buf_bytes(&w->genesis), &options, &w->ledger, &why)));
}

static void a_block_that_is_not_stored_is_not_seen(void **state)
{
    struct world *w = *state;
    struct ledger_place place = {bytes_text("test.bank"), bytes_text("purse[anna]")};
    struct ledger_balance before;
    struct ledger_balance after;
    struct ledger_trial trial;
    struct ledger_trial later;
    struct errtext why;
    world_apply_block(w, busy_block(w, 0));
    struct bytes block = busy_block(w, 4);
    struct ledger_input input = {w->raft_index + 1, block, NULL};
    freeze(w);
    assert_false(failed(ledger_query_balance(w->ledger, &place, &w->arena, &before, &why)));
    assert_false(failed(ledger_query_trial(w->ledger, &w->arena, &trial, &why)));
    assert_false(failed(ledger_apply_begin(w->ledger, &input, &why)));
    while (!ledger_apply_step(w->ledger, 1)) {
    }
    assert_null(ledger_apply_finish(w->ledger));
    assert_false(failed(ledger_query_balance(w->ledger, &place, &w->arena, &after, &why)));
    assert_int_equal(after.postings, before.postings);
    assert_int_equal(after.quanta, before.quanta);
    assert_false(failed(ledger_query_trial(w->ledger, &w->arena, &later, &why)));
    assert_int_equal(later.count, 1);
    assert_int_equal(later.lines[0].credits, trial.lines[0].credits);
    assert_int_equal(later.lines[0].accounts, trial.lines[0].accounts);
}

static err reopen(struct world *w, struct bytes genesis, struct errtext *why)
{
    struct ledger_options options = {.map_seed = {1, 2}};
    struct ledger *other = NULL;
    err e = ledger_open(w->kv, genesis, &options, &other, why);
    ledger_close(other);
    return e;
}

static void a_state_of_another_ledger_is_refused(void **state)
{
    struct world *w = *state;
    struct world other;
    world_open(&other, CONTRACTS, 1);
    struct errtext why;
    err e = reopen(w, buf_bytes(&other.genesis), &why);
    assert_int_equal(e.code, ERR_CONFLICT);
    world_close(&other);
    assert_false(failed(reopen(w, buf_bytes(&w->genesis), &why)));
    e = reopen(w, bytes_text("no genesis"), &why);
    assert_true(failed(e));
}

/* Such a state is sound: it must not be replaced as a damaged one is. */
static void a_state_of_another_format_is_left_alone(void **state)
{
    struct world *w = *state;
    struct errtext why;
    struct buf value;
    struct kv_batch *batch = kv_batch_new();
    buf_init(&value, 256);
    assert_false(failed(kv_get(w->kv, FAMILY_META, bytes_text("head"), &value, &why)));
    value.data[0]--;
    kv_batch_put(batch, w->kv, FAMILY_META, bytes_text("head"), buf_bytes(&value));
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    assert_int_equal(reopen(w, buf_bytes(&w->genesis), &why).code, ERR_UNSUPPORTED);
    assert_string_equal(why.text, "the state has format 4 and this release knows 5: start the "
                                  "release that wrote it");
    value.data[0] += 4;
    kv_batch_clear(batch);
    kv_batch_put(batch, w->kv, FAMILY_META, bytes_text("head"), buf_bytes(&value));
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    assert_int_equal(reopen(w, buf_bytes(&w->genesis), &why).code, ERR_UNSUPPORTED);
    assert_string_equal(why.text, "the state: written by a newer release (format 8, this one knows "
                                  "7): start that release");
    kv_batch_free(batch);
    buf_done(&value);
}

static void an_account_that_was_tampered_with_is_found(void **state)
{
    struct world *w = *state;
    world_apply_block(w, busy_block(w, 0));
    struct ledger_place place = {bytes_text("test.bank"), bytes_text("purse[anna]")};
    struct ledger_balance balance;
    struct errtext why;
    assert_false(failed(ledger_query_balance(w->ledger, &place, &w->arena, &balance, &why)));
    struct buf value;
    buf_init(&value, 256);
    assert_false(failed(kv_get(w->kv, FAMILY_ACCOUNTS, balance.key, &value, &why)));
    value.data[8] ^= 1; /* the lowest octet of the balance */
    struct kv_batch *batch = kv_batch_new();
    kv_batch_put(batch, w->kv, FAMILY_ACCOUNTS, balance.key, buf_bytes(&value));
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    err e = reopen(w, buf_bytes(&w->genesis), &why);
    assert_int_equal(e.code, ERR_CORRUPT);
    assert_string_equal(why.text, "the accounts of test.bank in EUR do not sum to zero");
    value.size--;
    kv_batch_clear(batch);
    kv_batch_put(batch, w->kv, FAMILY_ACCOUNTS, balance.key, buf_bytes(&value));
    assert_false(failed(kv_commit(w->kv, batch, false, &why)));
    assert_int_equal(reopen(w, buf_bytes(&w->genesis), &why).code, ERR_CORRUPT);
    kv_batch_free(batch);
    buf_done(&value);
}

/* ---- made again from its blocks ---- */

static bool until_stopped(void *ctx, uint64_t done, uint64_t all)
{
    uint32_t *left = ctx;
    assert_true(done <= all);
    return --*left > 0;
}

/* Exchanges the store of a world for an empty one of the newest layout. */
static void empty_store(struct world *w)
{
    struct kv_options o = {.layout = KV_LAYOUT_LAST};
    struct errtext why;
    ledger_kv_families(&o);
    ledger_close(w->ledger);
    kv_close(w->kv);
    w->ledger = NULL;
    assert_false(failed(dir_remove(w->dir, &why)));
    assert_false(failed(dir_make(w->dir, &why)));
    assert_false(failed(kv_open(w->dir, &o, &w->kv, &why)));
}

static void first_octet_change(struct kv *kv, size_t family, struct bytes key)
{
    struct errtext why;
    struct buf value;
    struct kv_batch *batch = kv_batch_new();
    buf_init(&value, 1 << 20);
    assert_false(failed(kv_get(kv, family, key, &value, &why)));
    value.data[0] ^= 2;
    kv_batch_put(batch, kv, family, key, buf_bytes(&value));
    assert_false(failed(kv_commit(kv, batch, false, &why)));
    kv_batch_free(batch);
    buf_done(&value);
}

/* Stopped after each few blocks, in another layout: entry by entry the same, and it goes on. */
static void a_state_is_made_again_in_another_layout(void **state)
{
    struct world *w = *state;
    struct world other;
    struct errtext why;
    uint32_t left = 0;
    const struct ledger_options options = {.map_seed = {1, 2}, .accounts_lag = 6};
    const struct rebuild_progress watch = {until_stopped, &left};
    world_twin(&other, w);
    for (uint8_t i = 0; i < BLOCKS; i++) {
        if (i == 5) {
            assert_true(ledger_apply_void(w->ledger, ++w->raft_index));
        }
        world_apply_block(w, busy_block(w, i));
    }
    empty_store(&other);
    uint32_t stops = 0;
    err e = {ERR_AGAIN};
    for (; err_is(e, ERR_AGAIN); stops++) {
        left = 1 + stops % 3;
        e = rebuild_apply(w->kv, other.kv, &options, &watch, &why);
    }
    assert_false(failed(e));
    assert_true(stops > 3);
    assert_false(failed(rebuild_compare(w->kv, other.kv, &why)));
    assert_false(failed(rebuild_carry(w->kv, other.kv, &why)));
    other.accounts_lag = 6;
    other.ledger = NULL;
    world_restart(&other);
    assert_int_equal(kv_layout(w->kv), KV_LAYOUT_FIRST);
    assert_int_equal(kv_layout(other.kv), KV_LAYOUT_LAST);
    assert_int_equal(ledger_applied_index(other.ledger), ledger_applied_index(w->ledger));
    assert_int_equal(ledger_void_blocks(other.ledger).count, 1);
    same(w, &other);
    struct bytes block = busy_block(w, BLOCKS);
    world_apply_block(w, block);
    world_apply_block(&other, block);
    same(w, &other);
    first_octet_change(other.kv, FAMILY_META, bytes_text("head"));
    assert_int_equal(rebuild_compare(w->kv, other.kv, &why).code, ERR_CONFLICT);
    assert_non_null(strstr(why.text, "the fact head is another one"));
    world_close(&other);
}

/* What is there from other blocks is of no use, and neither is a block that is none. */
static void a_state_is_not_made_again_from_anything(void **state)
{
    struct world *w = *state;
    struct world other;
    struct errtext why;
    uint32_t left = 100;
    const struct ledger_options options = {.map_seed = {1, 2}};
    const struct rebuild_progress watch = {until_stopped, &left};
    static const uint8_t second[8] = {0, 0, 0, 0, 0, 0, 0, 2};
    world_twin(&other, w);
    world_apply_block(&other, busy_block(w, 2));
    world_apply_block(w, busy_block(w, 1));
    assert_int_equal(rebuild_apply(w->kv, other.kv, &options, &watch, &why).code, ERR_CONFLICT);
    world_apply_block(w, busy_block(w, 2));
    empty_store(&other);
    first_octet_change(w->kv, FAMILY_BLOCKS, bytes_of(second, sizeof(second)));
    assert_int_equal(rebuild_apply(w->kv, other.kv, &options, &watch, &why).code, ERR_CORRUPT);
    assert_non_null(strstr(why.text, "block 2 "));
    other.ledger = NULL;
    world_close(&other);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, up, down)
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(two_nodes_reach_the_same_bytes, up_late, down),
        cmocka_unit_test_setup_teardown(the_state_of_these_blocks_is_golden, up_late, down),
        T(a_crash_within_a_block_leaves_the_block_before),
        T(a_block_that_is_not_stored_is_not_seen),
        T(a_state_of_another_ledger_is_refused),
        T(a_state_of_another_format_is_left_alone),
        T(an_account_that_was_tampered_with_is_found),
        cmocka_unit_test_setup_teardown(a_state_is_made_again_in_another_layout, up_late, down),
        T(a_state_is_not_made_again_from_anything),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
