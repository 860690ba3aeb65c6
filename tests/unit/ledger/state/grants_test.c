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
#include "ledger/tables/families.h"
#include "ledger/tables/range.h"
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
    struct bytes key;
    struct bytes value;
    struct kv_iter *it = range_open(w->kv, FAMILY_META, bytes_text("grant/"), bytes_of(NULL, 0));
    while (kv_iter_next(it, &key, &value)) {
        count++;
    }
    range_close(it);
    return count;
}

static bool granted(const struct world *w, const char *holder, bool institution, uint64_t days)
{
    const struct ledger_grant_query q = {bytes_text(holder), institution, bytes_text("ledger"),
                                         bytes_text("blocks")};
    return ledger_granted(w->ledger, &q, w->time_ns + days * 86400 * NS_PER_SECOND);
}

static void assert_lasts(const struct world *w, uint64_t days)
{
    const uint64_t over_ns = w->time_ns + (days + 1) * 86400 * NS_PER_SECOND;
    assert_true(granted(w, "ledger.social", false, days) && granted(w, "social", true, days));
    assert_false(granted(w, "ledger.social", false, days + 1));
    assert_false(granted(w, "social", true, days + 1));
    assert_false(granted(w, "teller", false, 0) || granted(w, "ville", true, 0));
    assert_true(ledger_party_has_grant(w->ledger, bytes_text("ledger.social"), w->time_ns));
    assert_false(ledger_party_has_grant(w->ledger, bytes_text("ledger.social"), over_ns));
}

static void test_a_grant_lasts_until_its_day(void **state)
{
    struct world *w = *state;
    assert_grant(w, "ledger", "blocks", 2, "");
    assert_lasts(w, 2);
    assert_grant(w, "ledger", "blocks", 1, "");
    assert_lasts(w, 1);
    assert_grant(w, "ledger", "blocks", 5, ""); /* in its place */
    assert_int_equal(count_of(w), 1);
    assert_grant(w, "ledger", "blocks", -1, ""); /* ends it */
    assert_int_equal(count_of(w), 0);
    assert_false(granted(w, "social", true, 0));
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
    assert_grant(w, "ledger", "blocks", 2, "");
    world_restart(w);
    assert_lasts(w, 2);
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

static void test_level_3_answers_the_same(void **state)
{
    assert_grant(*state, "ledger", "blocks", 9, "");
    council_raise(*state, 3);
    assert_lasts(*state, 9);
    (void)world_apply(*state, NULL, 0);
    assert_lasts(*state, 9);
    test_a_grant_lasts_until_its_day(state);
    test_a_restart_knows_them(state);
}

/* Lets the teller read one of many tables; returns the reason of a rejection. */
static const char *grant_table(struct world *w, unsigned table)
{
    struct buf args;
    buf_init(&args, 1024);
    rules_args_put_text(&args, "contract", bytes_text("wide"));
    rules_args_put_text(&args, "party", bytes_text("teller"));
    rules_args_put_text(&args, "place", bytes_text(arena_printf(&w->arena, "t%u", table)));
    rules_args_put_text(&args, "until", bytes_text("2026-12-31"));
    const struct plan plan = council_majority("sight_grant", council_args(w, &args));
    return world_text(w, world_do(w, &plan).text);
}

static bool reads_table(const struct world *w, const char *institution, const char *table)
{
    const struct ledger_grant_query q = {bytes_text(institution), true, bytes_text("wide"),
                                         bytes_text(table)};
    return ledger_granted(w->ledger, &q, w->time_ns);
}

static void test_level_3_has_no_limit_and_follows_a_party(void **state)
{
    struct world *w = *state;
    struct buf text;
    buf_init_in(&text, &w->arena, CONTRACT_BYTES_MAX);
    buf_put_text(&text, "rules 1 contract wide version 1 effective 2026-01-01\n");
    for (unsigned i = 0; i <= GRANTS_MAX; i++) {
        buf_printf(&text, "table t%u [k: int] { v: int }\n", i);
    }
    assert_string_equal(council_decide(w, "contract_deploy", world_args_text(w, buf_bytes(&text))),
                        "");
    for (unsigned i = 0; i < GRANTS_MAX; i++) {
        assert_string_equal(grant_table(w, i), "");
    }
    world_restart(w);
    assert_string_equal(grant_table(w, 0), "");
    assert_string_equal(grant_table(w, GRANTS_MAX), "there are 1024 grants; end one first");
    council_raise(w, 3);
    assert_string_equal(grant_table(w, GRANTS_MAX), "");
    assert_true(reads_table(w, "social", "t7") && reads_table(w, "social", "t1024"));
    assert_false(reads_table(w, "social", "t") || reads_table(w, "ville", "t7"));
    buf_clear(&text);
    rules_args_put_text(&text, "institution", bytes_text("ville"));
    rules_args_put_text(&text, "party", bytes_text("teller"));
    assert_string_equal(council_decide(w, "name_assign", buf_bytes(&text)), "");
    assert_true(reads_table(w, "ville", "t7") && !reads_table(w, "social", "t7"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_grant_lasts_until_its_day, up, down),
        cmocka_unit_test_setup_teardown(test_refusals, up, down),
        cmocka_unit_test_setup_teardown(test_a_restart_knows_them, up, down),
        cmocka_unit_test_setup_teardown(test_what_is_over_goes, up, down),
        cmocka_unit_test_setup_teardown(test_level_3_answers_the_same, up, down),
        cmocka_unit_test_setup_teardown(test_level_3_has_no_limit_and_follows_a_party, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
