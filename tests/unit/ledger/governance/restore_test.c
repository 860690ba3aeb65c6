/* An institution that has lost its keys gets a new one from the others, unless it objects. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "rules/rules.h"

enum { WEEK = 7 * 86400, LOST = 2 };

static uint32_t serial;

static int up(void **state)
{
    static struct world w;
    council_open(&w, 3);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static struct plan by(struct plan plan, size_t institution, enum world_key key)
{
    static char party[3][80];
    (void)snprintf(party[institution], sizeof(party[0]), "ledger.%s", council_name(3, institution));
    plan.signers[0] = key;
    plan.on_behalf = party[institution];
    return plan;
}

/* The first institution proposes a key for the last one. */
static struct ledger_outcome propose(struct world *w, int64_t closes)
{
    struct buf args;
    struct bytes key = world_args_key(w, "x", KEY_SPARE + 3);
    struct rules_arg one = {0};
    size_t at = 0;
    bool more = true;
    while (more && one.kind != RULES_ARG_OCTETS) {
        assert_false(failed(rules_args_next(key, &at, &one, &more)));
    }
    buf_init(&args, 1024);
    rules_args_put_text(&args, "institution", bytes_text(council_name(3, LOST)));
    rules_args_put_octets(&args, "key", one.bytes);
    struct ask ask = {.action = "keys_restore",
                      .args = arena_copy(&w->arena, buf_bytes(&args)),
                      .closes = closes};
    buf_done(&args);
    struct plan plan = by(council_propose(w, ++serial, &ask), 0, council_key(3, 0));
    return world_do(w, &plan);
}

static struct ledger_outcome vote(struct world *w, size_t institution, enum world_key key,
                                  const char *ballot)
{
    struct plan plan = by(council_vote(w, ++serial, 1, ballot), institution, key);
    return world_do(w, &plan);
}

static void test_new_key_after_a_week(void **state)
{
    struct world *w = *state;
    assert_string_equal(world_text(w, propose(w, WEEK / 2).clause), "20.2");
    assert_int_equal(propose(w, WEEK + 60).end, LEDGER_ACCEPTED);
    assert_int_equal(vote(w, 1, council_key(3, 1), "yes").end, LEDGER_ACCEPTED);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_OPEN); /* agreed, and it waits */
    w->time_ns += (uint64_t)(WEEK + 60) * 1000000000;
    (void)world_apply(w, NULL, 0);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_EXECUTED);
    struct plan old = by(council_withdraw(w, ++serial, 1), LOST, council_key(3, LOST));
    assert_int_equal(world_admit(w, world_envelope(w, &old)).refusal.reason, REASON_KEY_REVOKED);
    struct plan now = by(council_withdraw(w, ++serial, 1), LOST, KEY_SPARE + 3);
    assert_string_equal(world_text(w, world_do(w, &now).clause), "21.2"); /* it may speak again */
}

static void test_it_can_object(void **state)
{
    struct world *w = *state;
    assert_int_equal(propose(w, WEEK + 60).end, LEDGER_ACCEPTED);
    assert_int_equal(vote(w, 1, council_key(3, 1), "yes").end, LEDGER_ACCEPTED);
    assert_int_equal(vote(w, LOST, council_key(3, LOST), "no").end, LEDGER_ACCEPTED);
    assert_int_equal(council_show(w, 1).state, PROPOSAL_REFUSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_new_key_after_a_week, up, down),
        cmocka_unit_test_setup_teardown(test_it_can_object, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
