/* Grants: who may be let see what, until when, and that a node that restarts knows the same. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/state/days.h"
#include "ledger/state/grants.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

#define NS_PER_SECOND UINT64_C(1000000000)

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

static int32_t today(const struct world *w)
{
    return ledger_day(w->ledger, w->head.height + 1, w->time_ns);
}

/* days: from today. A clause: rejected by it. */
static void assert_grant(struct world *w, const char *contract, const char *place, int32_t days,
                         const char *clause)
{
    char day[CIVIL_DATE_TEXT_MAX];
    struct buf args;
    serial++;
    struct plan plan = {.on_behalf = "ledger.energie",
                        .id = 7,
                        .serial = serial,
                        .signers = {council_key(3, 0), council_key(3, 1)},
                        .signer_count = 2};
    (void)civil_day_print(today(w) + days, day);
    buf_init(&args, 1024);
    rules_args_put_text(&args, "contract", bytes_text(contract));
    rules_args_put_text(&args, "party", bytes_text("ledger.social"));
    rules_args_put_text(&args, "place", bytes_text(place));
    rules_args_put_text(&args, "until", bytes_text(day));
    plan.actions[0] =
        (struct action){"ledger", "sight_grant", NULL, arena_copy(&w->arena, buf_bytes(&args))};
    buf_done(&args);
    const struct ledger_outcome o = world_do(w, &plan);
    assert_string_equal(world_text(w, o.clause), clause);
}

static size_t count_of(const struct world *w)
{
    size_t count = 0;
    (void)ledger_grants(w->ledger, &count);
    return count;
}

static void test_a_grant_lasts_until_its_day(void **state)
{
    struct world *w = *state;
    size_t count = 0;
    assert_grant(w, "ledger", "blocks", 2, "");
    const struct ledger_grant *g = ledger_grants(w->ledger, &count);
    assert_int_equal(count, 1);
    const uint64_t day_ns = UINT64_C(86400) * NS_PER_SECOND;
    assert_true(ledger_grant_counts(w->ledger, g, w->time_ns));
    assert_true(ledger_grant_counts(w->ledger, g, w->time_ns + 2 * day_ns));
    assert_false(ledger_grant_counts(w->ledger, g, w->time_ns + 3 * day_ns));
    assert_grant(w, "ledger", "blocks", 5, ""); /* in its place */
    assert_int_equal(count_of(w), 1);
    assert_grant(w, "ledger", "blocks", -1, ""); /* ends it */
    assert_int_equal(count_of(w), 0);
    assert_grant(w, "ledger", "blocks", -1, "27.4");
}

static void test_refusals(void **state)
{
    struct world *w = *state;
    assert_grant(w, "no.contract", "*", 1, "27.2");
    assert_grant(w, "ledger", "proposals", 1, "27.3");
    assert_grant(w, "ledger", "blocks", GRANT_DAYS_MAX + 1, "27.4");
    assert_grant(w, "ledger", "blocks", GRANT_DAYS_MAX, "");
}

static void test_a_restart_knows_them(void **state)
{
    struct world *w = *state;
    size_t count = 0;
    assert_grant(w, "ledger", "blocks", 2, "");
    world_restart(w);
    const struct ledger_grant *g = ledger_grants(w->ledger, &count);
    assert_int_equal(count, 1);
    assert_true(bytes_equal(g->party, bytes_text("ledger.social")));
    assert_true(bytes_equal(g->place, bytes_text("blocks")));
    assert_int_equal(g->until, today(w) + 2);
}

/* What is over goes with the next one, from the state, too. */
static void test_what_is_over_goes(void **state)
{
    struct world *w = *state;
    assert_grant(w, "ledger", "blocks", 0, "");
    w->time_ns += UINT64_C(86400) * NS_PER_SECOND;
    assert_grant(w, "ledger", "blocks", -1, "27.4");
    assert_int_equal(count_of(w), 1);
    assert_grant(w, "ledger", "blocks", 1, "");
    assert_int_equal(count_of(w), 1);
    world_restart(w);
    assert_int_equal(count_of(w), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_grant_lasts_until_its_day, up, down),
        cmocka_unit_test_setup_teardown(test_refusals, up, down),
        cmocka_unit_test_setup_teardown(test_a_restart_knows_them, up, down),
        cmocka_unit_test_setup_teardown(test_what_is_over_goes, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
