/* Institutions at level 2: what each changes by itself, and how others join and leave. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "crypto/cert.h"
#include "ledger/state/institutions.h"
#include "proto/genesis.h"
#include "rules/rules.h"
#include "world.h"

/* A ledger that was founded at level 2. */
static int up(void **state)
{
    static struct world first;
    static struct world w;
    struct world of = {0};
    struct genesis *g = NULL;
    world_open(&first, NULL, 0);
    assert_false(failed(genesis_decode(buf_bytes(&first.genesis), &first.arena, &g, NULL)));
    g->level = 2;
    g->draft = true;
    buf_init(&of.genesis, GENESIS_BYTES_MAX);
    genesis_encode(g, &of.genesis);
    world_twin(&w, &of);
    buf_done(&of.genesis);
    world_close(&first);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static struct ledger_outcome act(struct world *w, const char *action, struct bytes args,
                                 enum world_key signer)
{
    static uint32_t serial;
    serial++;
    struct plan plan = {.signers = {signer},
                        .on_behalf =
                            signer == KEY_OFFICER_VILLE ? "ledger.ville.anne" : "ledger.ville",
                        .id = 1,
                        .serial = serial};
    plan.actions[0] = (struct action){"ledger", action, NULL, args};
    return world_do(w, &plan);
}

/* Clause NULL: accepted. */
static void assert_clause(struct world *w, struct ledger_outcome o, const char *clause)
{
    assert_string_equal(world_text(w, o.clause), clause == NULL ? "" : clause);
    assert_int_equal(o.end, clause == NULL ? LEDGER_ACCEPTED : LEDGER_REJECTED);
}

/* ---- authorities ---- */

static struct bytes authority(struct world *w)
{
    struct cert_key *key = cert_key_generate();
    struct cert *ca = NULL;
    struct buf der;
    assert_false(failed(cert_make_ca("ville", key, 1000000000, 3000000000, &ca)));
    buf_init(&der, CERT_BYTES_MAX);
    cert_der(ca, &der);
    struct bytes kept = arena_copy(&w->arena, buf_bytes(&der));
    buf_done(&der);
    cert_free(ca);
    cert_key_free(key);
    return kept;
}

static void assert_authority(struct world *w, const char *action, struct bytes der,
                             const char *clause)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_octets(&args, "certificate", der);
    assert_clause(w, act(w, action, arena_copy(&w->arena, buf_bytes(&args)), KEY_GOVERN_VILLE),
                  clause);
    buf_done(&args);
}

static const struct ledger_institution *ville(struct world *w)
{
    size_t count = 0;
    const struct ledger_institution *all = ledger_institutions(w->ledger, &count);
    assert_int_equal(count, 3);
    assert_string_equal(world_text(w, all[2].name), "ville");
    return &all[2];
}

static void the_next_authority_follows(void **state)
{
    struct world *w = *state;
    const struct bytes first = arena_copy(&w->arena, ville(w)->certificates[0]);
    const struct bytes next = authority(w);
    assert_int_equal(ledger_institutions_height(w->ledger), 0);
    assert_authority(w, "authority_end", first, "10.5");
    assert_authority(w, "authority_add", bytes_text("a certificate"), "10.1");
    assert_authority(w, "authority_add", next, NULL);
    assert_int_equal(ledger_institutions_height(w->ledger), w->head.height);
    assert_int_equal(ville(w)->certificate_count, 2);
    assert_true(bytes_equal(ville(w)->certificates[1], next));
    assert_authority(w, "authority_add", next, "10.2");
    assert_authority(w, "authority_end", authority(w), "10.4");
    assert_authority(w, "authority_end", first, NULL);
    assert_authority(w, "authority_end", first, "10.4");
    assert_authority(w, "authority_end", next, "10.5");
    world_restart(w);
    assert_int_equal(ville(w)->certificate_count, 1);
    assert_true(bytes_equal(ville(w)->certificates[0], next));
    assert_int_equal(ville(w)->authority_count, 2);
    assert_int_equal(ville(w)->authorities[0].certificate.size, 0);
    assert_true(ledger_institutions_height(w->ledger) > 0);
}

static void an_ended_authority_never_returns(void **state)
{
    struct world *w = *state;
    const struct bytes stolen = authority(w);
    assert_authority(w, "authority_add", stolen, NULL);
    assert_authority(w, "authority_end", stolen, NULL);
    assert_authority(w, "authority_add", stolen, "10.2");
    for (size_t i = ville(w)->certificate_count; i < CA_CERTS_MAX; i++) {
        assert_authority(w, "authority_add", authority(w), NULL);
    }
    assert_authority(w, "authority_add", authority(w), "10.3");
}

/* However often it is exchanged, there is a next one. */
static void there_is_always_a_next_authority(void **state)
{
    struct world *w = *state;
    struct bytes last = arena_copy(&w->arena, ville(w)->certificates[0]);
    for (int i = 0; i < AUTHORITIES_KEPT_MAX + 3; i++) {
        const struct bytes next = authority(w);
        assert_authority(w, "authority_add", next, NULL);
        assert_authority(w, "authority_end", last, NULL);
        last = next;
    }
    assert_int_equal(ville(w)->authority_count, AUTHORITIES_KEPT_MAX);
    world_restart(w);
    assert_int_equal(ville(w)->authority_count, AUTHORITIES_KEPT_MAX);
    assert_true(bytes_equal(ville(w)->certificates[0], last));
}

static void an_officer_changes_no_authority(void **state)
{
    struct world *w = *state;
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_octets(&args, "certificate", authority(w));
    assert_clause(w, act(w, "authority_add", buf_bytes(&args), KEY_OFFICER_VILLE), "3.5");
    buf_done(&args);
    assert_int_equal(ledger_institutions_height(w->ledger), 0);
}

static void level_1_knows_no_authorities(void **state)
{
    static struct world w;
    (void)state;
    world_open(&w, NULL, 0);
    assert_authority(&w, "authority_add", authority(&w), "0.1");
    assert_clause(
        &w,
        act(&w, "party_add", world_args_key(&w, "ledger.ville.eva", KEY_SPARE), KEY_GOVERN_VILLE),
        "2.2");
    world_close(&w);
}

/* ---- officers and keys ---- */

static void an_institution_registers_its_officers(void **state)
{
    struct world *w = *state;
    struct bytes eva = world_args_key(w, "ledger.ville.eva", KEY_SPARE);
    assert_clause(w, act(w, "party_add", eva, KEY_OFFICER_VILLE), "3.5");
    static const char *const NAMES[] = {"ledger.social.eva", "ledger.ville.", "ledger.ville",
                                        "ledger.ville.-a", "ledger"};
    for (size_t i = 0; i < sizeof NAMES / sizeof *NAMES; i++) {
        assert_clause(w,
                      act(w, "party_add", world_args_key(w, NAMES[i], KEY_SPARE), KEY_GOVERN_VILLE),
                      "2.2");
    }
    assert_clause(w, act(w, "party_add", eva, KEY_GOVERN_VILLE), NULL);
    assert_clause(w, act(w, "party_add", eva, KEY_GOVERN_VILLE), "2.1");
    struct plan plan = {.signers = {KEY_SPARE}, .on_behalf = "ledger.ville.eva", .id = 2};
    plan.actions[0] =
        (struct action){"ledger", "party_add", NULL, world_args_key(w, "meters", KEY_SPARE + 1)};
    assert_clause(w, world_do(w, &plan), NULL);
}

static struct bytes numbered_key(struct world *w, uint32_t number)
{
    uint8_t key[32] = {1, (uint8_t)(number >> 8), (uint8_t)number};
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "party", bytes_text("pmo.roquefort"));
    rules_args_put_octets(&args, "key", bytes_of(key, sizeof key));
    struct bytes kept = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return kept;
}

/* Only keys that count are limited to a few. */
static void keys_rotate_for_decades(void **state)
{
    struct world *w = *state;
    uint32_t number = 1; /* it has one */
    for (; number < PARTY_KEYS_MAX; number++) {
        assert_clause(w, act(w, "key_add", numbered_key(w, number), KEY_OFFICER_VILLE), NULL);
    }
    assert_clause(w, act(w, "key_add", numbered_key(w, number), KEY_OFFICER_VILLE), "3.3");
    for (; number < PARTY_KEYS_EVER_MAX; number++) {
        assert_clause(w, act(w, "key_revoke", numbered_key(w, number - 1), KEY_OFFICER_VILLE),
                      NULL);
        assert_clause(w, act(w, "key_add", numbered_key(w, number), KEY_OFFICER_VILLE), NULL);
    }
    assert_clause(w, act(w, "key_revoke", numbered_key(w, number - 1), KEY_OFFICER_VILLE), NULL);
    assert_clause(w, act(w, "key_add", numbered_key(w, number), KEY_OFFICER_VILLE), "3.3");
    world_restart(w);
    struct ledger_party party;
    assert_true(ledger_party_find(w->ledger, bytes_text("pmo.roquefort"), &party));
    assert_int_equal(party.key_count, PARTY_KEYS_EVER_MAX);
}

/* ---- joining and leaving ---- */

/* Signed by ville, social, sigra and energie in this order. */
static struct ledger_outcome decide(struct world *w, const char *action, struct bytes args,
                                    size_t signers)
{
    static uint32_t serial;
    serial++;
    struct plan plan = {
        .signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL, KEY_SPARE, KEY_GOVERN_ENERGIE},
        .signer_count = signers,
        .on_behalf = "ledger.ville",
        .id = 3,
        .serial = serial};
    plan.actions[0] = (struct action){"ledger", action, NULL, args};
    return world_do(w, &plan);
}

static struct bytes newcomer(struct world *w, const char *name, struct bytes der,
                             enum world_key key)
{
    uint8_t public[SIGN_PUBLIC_SIZE];
    struct buf args;
    sign_key_public(w->keys[key], public);
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text(name));
    rules_args_put_octets(&args, "certificate", der);
    rules_args_put_octets(&args, "key", bytes_of(public, sizeof public));
    struct bytes kept = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return kept;
}

static struct bytes named(struct world *w, const char *name)
{
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text(name));
    struct bytes kept = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return kept;
}

static struct bytes new_node(struct world *w, const char *institution)
{
    static const uint8_t HEAD[32] = {7};
    struct buf args;
    buf_init(&args, ARGS_BYTES_MAX);
    rules_args_put_text(&args, "institution", bytes_text(institution));
    rules_args_put_text(&args, "name", bytes_text("four"));
    rules_args_put_text(&args, "peer", bytes_text("127.0.0.1:7004"));
    rules_args_put_text(&args, "client", bytes_text("127.0.0.1:8004"));
    rules_args_put_octets(&args, "transport_key", bytes_text("transport key 4"));
    rules_args_put_octets(&args, "head_key", bytes_of(HEAD, sizeof HEAD));
    struct bytes kept = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return kept;
}

static size_t members(struct world *w)
{
    size_t count = 0;
    (void)ledger_institutions(w->ledger, &count);
    return count;
}

static void who_joins_needs_a_name_of_its_own(void **state)
{
    struct world *w = *state;
    const struct bytes ca = authority(w);
    static const struct {
        const char *name, *clause;
    } CASES[] = {{"Sigra", "11.1"}, {"majority", "11.1"}, {"ville", "11.2"}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        const struct bytes args = newcomer(w, CASES[i].name, ca, KEY_SPARE);
        assert_clause(w, decide(w, "institution_add", args, 2), CASES[i].clause);
    }
    const struct bytes good = newcomer(w, "sigra", ca, KEY_SPARE);
    const struct bytes no_ca = newcomer(w, "sigra", bytes_text("ca"), KEY_SPARE);
    const struct bytes taken = newcomer(w, "sigra", ca, KEY_PMO);
    assert_clause(w, decide(w, "institution_add", no_ca, 2), "10.1");
    assert_clause(w, decide(w, "institution_add", taken, 2), "3.4");
    assert_clause(w, decide(w, "institution_add", good, 1), "0.2");
    assert_int_equal(members(w), 3);
}

static void institutions_join_and_leave(void **state)
{
    struct world *w = *state;
    const struct bytes sigra = newcomer(w, "sigra", authority(w), KEY_SPARE);
    assert_clause(w, decide(w, "institution_remove", named(w, "sigra"), 2), "11.5");
    assert_clause(w, decide(w, "institution_remove", named(w, "ville"), 2), "11.6");
    assert_clause(w, decide(w, "institution_add", sigra, 2), NULL);
    assert_int_equal(members(w), 4);
    const struct bytes fifth = newcomer(w, "quint", authority(w), KEY_SPARE + 1);
    const struct bytes sixth = newcomer(w, "sext", authority(w), KEY_SPARE + 2);
    assert_clause(w, decide(w, "institution_add", fifth, 2), "0.2"); /* three of four */
    assert_clause(w, decide(w, "institution_add", fifth, 3), NULL);
    assert_clause(w, decide(w, "institution_add", sixth, 3), "11.4"); /* three have a node */
    assert_clause(w, decide(w, "institution_remove", named(w, "ville"), 3), "11.7");
    assert_clause(w, decide(w, "node_add", new_node(w, "sigra"), 3), NULL);
    assert_clause(w, decide(w, "institution_remove", named(w, "sigra"), 3), "11.7");
    assert_clause(w, decide(w, "institution_remove", named(w, "quint"), 3), NULL);
    assert_clause(w, decide(w, "node_add", new_node(w, "quint"), 3), "5.1");
    assert_clause(w, decide(w, "institution_add", fifth, 3), "11.2");
    struct plan late = {.signers = {KEY_SPARE + 1}, .on_behalf = "ledger.quint", .id = 4};
    late.actions[0] =
        (struct action){"ledger", "party_add", NULL, world_args_key(w, "late", KEY_SPARE + 2)};
    assert_clause(w, world_do(w, &late), "0.2");
    world_restart(w);
    size_t ever = 0;
    const struct ledger_institution *all = ledger_institutions_ever(w->ledger, &ever);
    assert_int_equal(members(w), 4);
    assert_int_equal(ever, 5);
    assert_string_equal(world_text(w, all[1].name), "sigra");
    assert_string_equal(world_text(w, all[4].name), "quint");
    assert_int_equal(all[4].certificate_count, 0);
    assert_true(all[4].left_height > all[4].joined_height);
}

/* Four of six have to sign heads, and four have a node. */
static void the_nodes_that_sign_heads_stay(void **state)
{
    struct world *w = *state;
    struct buf args;
    const struct bytes sigra = newcomer(w, "sigra", authority(w), KEY_SPARE);
    const struct bytes fifth = newcomer(w, "quint", authority(w), KEY_SPARE + 1);
    const struct bytes sixth = newcomer(w, "sext", authority(w), KEY_SPARE + 2);
    buf_init(&args, 256);
    rules_args_put_int(&args, "node", 4);
    assert_clause(w, decide(w, "institution_add", sigra, 2), NULL);
    assert_clause(w, decide(w, "node_add", new_node(w, "sigra"), 3), NULL);
    assert_clause(w, decide(w, "institution_add", fifth, 3), NULL);
    assert_clause(w, decide(w, "institution_add", sixth, 3), NULL);
    assert_clause(w, decide(w, "node_remove", buf_bytes(&args), 4), "11.4");
    assert_clause(w, decide(w, "institution_remove", named(w, "sext"), 4), NULL);
    assert_clause(w, decide(w, "node_remove", buf_bytes(&args), 4), NULL);
    buf_done(&args);
}

/* Heads of each time were signed by a majority of those who took part then. */
static void the_newest_policy_holds_for_all_heads(void **state)
{
    struct world *w = *state;
    const struct bytes sigra = newcomer(w, "sigra", authority(w), KEY_SPARE);
    assert_clause(w, decide(w, "institution_add", named(w, "sigra"), 2), "0.1"); /* a record */
    const uint64_t size = w->head.position;
    const struct bytes old = world_policy(w, size);
    const struct bytes two_of_three = world_head(w, true, 2);
    assert_clause(w, decide(w, "institution_add", sigra, 2), NULL);
    const struct bytes two_of_four = world_head(w, true, 2);
    const struct bytes three_of_four = world_head(w, true, 3);
    const struct bytes joined = world_policy(w, w->head.position);
    assert_true(world_believes(w, joined, two_of_three));
    assert_false(world_believes(w, joined, two_of_four));
    assert_true(world_believes(w, joined, three_of_four));
    assert_clause(w, decide(w, "institution_remove", named(w, "sigra"), 3), NULL);
    const struct bytes two_again = world_head(w, true, 2);
    const struct bytes left = world_policy(w, w->head.position);
    assert_true(world_believes(w, left, two_again));
    assert_true(world_believes(w, left, two_of_three));
    assert_false(world_believes(w, left, two_of_four));
    assert_true(world_believes(w, left, three_of_four));
    assert_true(bytes_equal(world_policy(w, size), old));
    world_restart(w);
    assert_true(bytes_equal(world_policy(w, w->head.position), left));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_next_authority_follows, up, down),
        cmocka_unit_test_setup_teardown(an_ended_authority_never_returns, up, down),
        cmocka_unit_test_setup_teardown(there_is_always_a_next_authority, up, down),
        cmocka_unit_test_setup_teardown(an_officer_changes_no_authority, up, down),
        cmocka_unit_test(level_1_knows_no_authorities),
        cmocka_unit_test_setup_teardown(an_institution_registers_its_officers, up, down),
        cmocka_unit_test_setup_teardown(keys_rotate_for_decades, up, down),
        cmocka_unit_test_setup_teardown(who_joins_needs_a_name_of_its_own, up, down),
        cmocka_unit_test_setup_teardown(institutions_join_and_leave, up, down),
        cmocka_unit_test_setup_teardown(the_nodes_that_sign_heads_stay, up, down),
        cmocka_unit_test_setup_teardown(the_newest_policy_holds_for_all_heads, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
