/* From one trust list of a real ledger to the next, as a client sees it: proved, or refused with
 * the reason. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/hex.h"
#include "crypto/cert.h"
#include "crypto/proof.h"
#include "crypto/sha256.h"
#include "ledger/state/level.h"
#include "ledger/state/tree.h"
#include "ledger/trust/trust_list.h"
#include "proto/genesis.h"
#include "rules/rules.h"
#include "verify/trust_list.h"
#include "verify/verify.h"
#include "world.h"

/* A ledger that was founded at that level. */
static struct world *found(uint32_t level)
{
    static struct world w;
    world_open_at(&w, level, NULL, 0);
    return &w;
}

static int up(void **state)
{
    *state = found(2);
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

/* ---- changes ---- */

static void act(struct world *w, const char *action, const struct buf *args, size_t signers)
{
    static uint32_t serial;
    serial++;
    struct plan plan = {.signers = {KEY_GOVERN_VILLE, KEY_GOVERN_SOCIAL},
                        .signer_count = signers,
                        .on_behalf = "ledger.ville",
                        .id = 1,
                        .serial = serial};
    plan.actions[0] =
        (struct action){"ledger", action, NULL, arena_copy(&w->arena, buf_bytes(args))};
    const struct ledger_outcome o = world_do(w, &plan);
    assert_string_equal(world_text(w, o.clause), "");
}

/* Ville has another authority; gives the SHA-256 of it. */
static void add_authority(struct world *w, uint8_t ret[32])
{
    struct cert_key *key = cert_key_generate();
    struct cert *ca = NULL;
    struct buf der;
    struct buf args;
    buf_init(&der, CERT_BYTES_MAX);
    buf_init(&args, ARGS_BYTES_MAX);
    assert_false(failed(cert_make_ca("ville", key, 1000000000, 3000000000, &ca)));
    cert_der(ca, &der);
    sha256(der.data, der.size, ret);
    rules_args_put_octets(&args, "certificate", buf_bytes(&der));
    act(w, "authority_add", &args, 1);
    buf_done(&args);
    buf_done(&der);
    cert_free(ca);
    cert_key_free(key);
}

/* The node signs heads with another key from now on, and its old one counts no more. */
static void exchange_key(struct world *w, unsigned node)
{
    static uint8_t number = 200;
    for (int i = 0; i < 2; i++) {
        const uint8_t seed[SIGN_SEED_SIZE] = {++number};
        uint8_t public[SIGN_PUBLIC_SIZE];
        struct sign_key *key = sign_key_from_seed(seed);
        struct buf args;
        buf_init(&args, ARGS_BYTES_MAX);
        sign_key_public(key, public);
        rules_args_put_int(&args, "node", node);
        rules_args_put_octets(&args, "next_head_key", bytes_of(public, sizeof public));
        act(w, "node_update", &args, 2);
        buf_done(&args);
        if (i == 0) {
            sign_key_free(w->heads[node - 1]);
            w->heads[node - 1] = key;
        } else {
            sign_key_free(key); /* the one after it: it ends the old one */
        }
    }
}

/* ---- what is told ---- */

struct told {
    struct verify_trust_list trust_list;
    struct bytes receipt;
};

/* The present trust list, under a head that the first nodes have signed. */
static struct told tell(struct world *w, unsigned nodes)
{
    const uint64_t height = ledger_trust_list_changes(w->ledger, 0, UINT64_MAX).last;
    struct ledger_records_query q = {.limit = 1};
    struct ledger_records found;
    struct merkle_proof path;
    struct buf text;
    buf_init(&text, PROOF_BYTES_MAX);
    assert_false(failed(ledger_trust_list(w->ledger, height, &text, NULL)));
    struct told t = {.trust_list = {height, arena_copy(&w->arena, buf_bytes(&text))}};
    buf_clear(&text);
    assert_false(failed(ledger_trust_list_record(w->ledger, height, &q.from, NULL)));
    assert_false(failed(ledger_query_records(w->ledger, &q, &w->arena, &found, NULL)));
    assert_false(failed(ledger_tree_inclusion(w->ledger, q.from, w->head.position, &path, NULL)));
    struct proof proof = {.extra = found.records[0].bytes,
                          .index = q.from,
                          .path_count = path.count,
                          .note = world_head(w, ledger_level(w->ledger) > 1, nodes)};
    memcpy(proof.path, path.hashes, path.count * sizeof path.hashes[0]);
    proof_print(&proof, &text);
    t.receipt = arena_copy(&w->arena, buf_bytes(&text));
    buf_done(&text);
    return t;
}

/* What follows from the founding document. */
static struct verify_trust_list founded(struct world *w)
{
    struct genesis *g = NULL;
    struct buf text;
    buf_init(&text, POLICY_BYTES_MAX);
    assert_false(failed(genesis_decode(buf_bytes(&w->genesis), &w->arena, &g, NULL)));
    assert_false(failed(ledger_trust_list_of_genesis(g, ledger_id(w->ledger), &text, NULL)));
    const struct verify_trust_list c = {0, arena_copy(&w->arena, buf_bytes(&text))};
    buf_done(&text);
    return c;
}

/* words NULL: it is proved. */
static void judge(struct world *w, const struct verify_trust_list *known, const struct told *t,
                  const char *words)
{
    struct errtext why = {""};
    err e = verify_trust_list(known, ledger_id(w->ledger), &t->trust_list, t->receipt, &why);
    if (failed(e) != (words != NULL) || (words != NULL && strstr(why.text, words) == NULL)) {
        fail_msg("'%s', and not '%s'", why.text, words == NULL ? "" : words);
    }
}

static bool names(struct bytes trust_list, const uint8_t hash[32])
{
    struct verify_authority a;
    bool found = false;
    while (verify_trust_list_authority(&trust_list, &a)) {
        found = found || (bytes_equal(a.institution, bytes_text("ville")) &&
                          memcmp(a.hash, hash, sizeof a.hash) == 0);
    }
    return found;
}

/* ---- the tests ---- */

static void one_step_does_while_a_majority_of_keys_is_there(void **state)
{
    struct world *w = *state;
    const struct verify_trust_list first = founded(w);
    uint8_t hash[32];
    for (int i = 0; i < 3; i++) {
        add_authority(w, hash);
        assert_false(names(first.text, hash));
        const struct told t = tell(w, 2);
        judge(w, &first, &t, NULL);
        assert_true(names(t.trust_list.text, hash));
    }
    exchange_key(w, 1);
    const struct told t = tell(w, 3);
    judge(w, &first, &t, NULL);
}

static void a_chain_leads_over_exchanged_keys(void **state)
{
    struct world *w = *state;
    struct verify_trust_list known = founded(w);
    const struct verify_trust_list first = known;
    for (unsigned node = 1; node <= 3; node++) {
        exchange_key(w, node);
        const struct told t = tell(w, 3);
        judge(w, &known, &t, NULL);
        known = t.trust_list;
    }
    const struct told last = tell(w, 3);
    judge(w, &first, &last, "no log of the policy has signed"); /* with a gap */
}

static void a_ledger_says_the_same_after_a_restart(void **state)
{
    struct world *w = *state;
    uint8_t hash[32];
    add_authority(w, hash);
    exchange_key(w, 2);
    const struct told before = tell(w, 3);
    world_restart(w);
    const struct told after = tell(w, 3);
    assert_true(bytes_equal(before.trust_list.text, after.trust_list.text));
    add_authority(w, hash);
    const struct told next = tell(w, 3);
    judge(w, &before.trust_list, &next, NULL);
}

/* Whoever writes a trust list can seal it, and nobody else has signed that one. */
static void a_forged_trust_list_is_refused(void **state)
{
    struct world *w = *state;
    const struct verify_trust_list first = founded(w);
    uint8_t hash[32];
    char hex[65];
    struct buf text;
    add_authority(w, hash);
    struct told t = tell(w, 3);
    hex_encode(bytes_of(hash, sizeof hash), hex);
    buf_init(&text, POLICY_BYTES_MAX);
    buf_put_bytes(&text, t.trust_list.text);
    uint8_t *at = memmem(text.data, text.size, hex, 64);
    assert_non_null(at);
    at[0] = at[0] == '0' ? '1' : '0';
    t.trust_list.text = buf_bytes(&text);
    judge(w, &first, &t, "it was altered");
    text.size -= strlen("# sha256 \n") + 64;
    policy_seal(&text);
    t.trust_list.text = buf_bytes(&text);
    judge(w, &first, &t, "was altered: the ledger has");
    buf_done(&text);
}

static void what_is_old_is_refused(void **state)
{
    struct world *w = *state;
    const struct verify_trust_list first = founded(w);
    uint8_t hash[32];
    add_authority(w, hash);
    const struct told old = tell(w, 3);
    add_authority(w, hash);
    const struct told t = tell(w, 3);
    judge(w, &first, &old, NULL);
    judge(w, &t.trust_list, &old, "is known already");
    judge(w, &t.trust_list, &t, "is known already");
    const struct told later = {{t.trust_list.height + 1, old.trust_list.text}, old.receipt};
    judge(w, &t.trust_list, &later, "the proof is of block");
}

static void who_speaks_for_too_few_is_refused(void **state)
{
    struct world *w = *state;
    const struct verify_trust_list first = founded(w);
    uint8_t hash[32];
    add_authority(w, hash);
    const struct told t = tell(w, 1);
    judge(w, &first, &t, "too few have cosigned");
}

static void another_ledger_is_refused(void **state)
{
    struct world *w = *state;
    const struct verify_trust_list first = founded(w);
    uint8_t id[32] = {7};
    uint8_t hash[32];
    struct errtext why = {""};
    add_authority(w, hash);
    const struct told t = tell(w, 3);
    err e = verify_trust_list(&first, id, &t.trust_list, t.receipt, &why);
    assert_true(err_is(e, ERR_DENIED));
    assert_non_null(strstr(why.text, "of another ledger"));
}

/* Level 1 is what it was: its records name no text. */
static void level_1_has_no_trust_list(void **state)
{
    struct world *w = found(1);
    uint64_t position = 0;
    (void)state;
    exchange_key(w, 1);
    assert_true(err_is(ledger_trust_list_record(w->ledger, w->head.height, &position, NULL),
                       ERR_NOT_FOUND));
    world_close(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(one_step_does_while_a_majority_of_keys_is_there, up, down),
        cmocka_unit_test_setup_teardown(a_chain_leads_over_exchanged_keys, up, down),
        cmocka_unit_test_setup_teardown(a_ledger_says_the_same_after_a_restart, up, down),
        cmocka_unit_test_setup_teardown(a_forged_trust_list_is_refused, up, down),
        cmocka_unit_test_setup_teardown(what_is_old_is_refused, up, down),
        cmocka_unit_test_setup_teardown(who_speaks_for_too_few_is_refused, up, down),
        cmocka_unit_test_setup_teardown(another_ledger_is_refused, up, down),
        cmocka_unit_test(level_1_has_no_trust_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
