/* The ledger's days when its zone changes: none comes twice, none is left out, and what was decided
 * keeps the day that it had. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/state/days.h"
#include "ledger/state/settings.h"
#include "rules/rules.h"

enum { HOUR = 3600, JULY_15 = 20649 };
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

/* The next block comes at that hour and minute of 15 July 2026, UTC, or of a later day. */
static void at(struct world *w, uint64_t hour, uint64_t minute)
{
    const uint64_t midnight = WORLD_START_NS / NS_PER_SECOND / 86400 * 86400;
    w->time_ns = (midnight + hour * HOUR + minute * 60 - 1) * NS_PER_SECOND;
}

static struct ledger_outcome ask(struct world *w, const char *action, struct bytes args)
{
    serial++;
    struct plan plan = {.on_behalf = "ledger.energie",
                        .serial = serial,
                        .signers = {council_key(3, 0), council_key(3, 1)},
                        .signer_count = 2};
    plan.actions[0] = (struct action){"ledger", action, NULL, args};
    return world_do(w, &plan);
}

static struct ledger_outcome change(struct world *w, const char *zone)
{
    struct buf args;
    buf_init(&args, 1024);
    rules_args_put_text(&args, "name", bytes_text("zone"));
    rules_args_put_text(&args, "value", bytes_text(zone));
    const struct bytes copy = arena_copy(&w->arena, buf_bytes(&args));
    buf_done(&args);
    return ask(w, "setting_change", copy);
}

static void assert_change(struct world *w, const char *zone, const char *clause)
{
    assert_string_equal(world_text(w, change(w, zone).clause), clause);
}

static int32_t recorded(struct world *w, uint64_t position)
{
    const struct ledger_records_query q = {.from = position, .limit = 1};
    struct ledger_records r;
    struct errtext why;
    assert_false(failed(ledger_query_records(w->ledger, &q, &w->arena, &r, &why)));
    assert_int_equal(r.count, 1);
    return r.records[0].record.legal_date - JULY_15;
}

/* Days since 15 July: the legal date of a request that names none. */
static int32_t today(struct world *w)
{
    return recorded(w, ask(w, "contract_deploy", council_contract(w, 1)).position);
}

static void test_refuses_with_the_way_that_works(void **state)
{
    struct world *w = *state;
    struct ledger_outcome o = change(w, "europe/paris");
    assert_string_equal(world_text(w, o.clause), "24.2");
    assert_non_null(strstr(world_text(w, o.text), "Europe/Paris, Europe/Vienna"));
    assert_change(w, "Europe/Riga", "24.2");
    assert_change(w, "", "24.2");
    assert_change(w, "Europe/Paris", "24.3");
    o = change(w, "+13:30");
    assert_string_equal(world_text(w, o.clause), "24.4");
    assert_non_null(strstr(world_text(w, o.text), "first change to a zone between them"));
    assert_string_equal(world_text(w, ledger_zone(w->ledger)), "Europe/Paris");
    assert_change(w, "+08:00", "");
    assert_change(w, "+13:30", "");
    assert_string_equal(world_text(w, ledger_zone(w->ledger)), "+13:30");
}

static void test_level_3_accepts_every_zone(void **state)
{
    struct world *w = *state;
    const char *longest = "America/Argentina/ComodRivadavia";
    assert_change(w, longest, "24.2");
    council_raise(w, 3);
    assert_change(w, longest, "");
    world_restart(w);
    at(w, 26, 59);
    assert_int_equal(today(w), 0);
    at(w, 27, 0);
    assert_int_equal(today(w), 1);
}

static void test_is_shown_with_the_settings(void **state)
{
    struct world *w = *state;
    assert_change(w, "UTC", "");
    world_restart(w);
    const struct ledger_setting *all = ledger_settings(w->ledger, &w->arena);
    assert_string_equal(world_text(w, all[SETTING_ZONE].name), "zone");
    assert_string_equal(world_text(w, all[SETTING_ZONE].value), "UTC");
    assert_int_equal(all[SETTING_ZONE].height, w->head.height);
}

/* At half past midnight in Paris it is 22:30 of the day before in UTC. */
static void test_no_day_comes_twice(void **state)
{
    struct world *w = *state;
    at(w, 21, 59);
    assert_int_equal(today(w), 0);
    at(w, 22, 30);
    assert_int_equal(recorded(w, change(w, "UTC").position), 1);
    at(w, 22, 31);
    assert_int_equal(today(w), 1);
    world_restart(w);
    at(w, 23, 59);
    assert_int_equal(today(w), 1);
    at(w, 24, 30);
    assert_int_equal(today(w), 1);
    at(w, 47, 59);
    assert_int_equal(today(w), 1);
    at(w, 48, 0);
    assert_int_equal(today(w), 2);
}

/* The next day begins early, and lasts half a day at least. */
static void test_no_day_is_left_out(void **state)
{
    struct world *w = *state;
    at(w, 21, 58);
    assert_int_equal(recorded(w, change(w, "+13:00").position), 0);
    at(w, 21, 59);
    assert_int_equal(today(w), 1);
    at(w, 34, 59);
    assert_int_equal(today(w), 1);
    at(w, 35, 0);
    assert_int_equal(today(w), 2);
}

/* Whatever is decided, and whenever. */
static void test_days_follow_one_another(void **state)
{
    static const char *const ZONES[] = {"UTC",    "Europe/Paris", "+11:00", "-11:00",
                                        "+13:00", "-05:30",       "+05:30", "Europe/Rome"};
    struct world *w = *state;
    uint32_t random = 1;
    int32_t last = today(w);
    for (size_t i = 0; i < 400; i++) {
        random = random * 1664525 + 1013904223;
        const int32_t day = recorded(w, change(w, ZONES[random >> 29]).position);
        assert_in_range(day - last, 0, 1);
        const int32_t next = today(w); /* a second later */
        assert_in_range(next - day, 0, 1);
        last = next;
        w->time_ns += (random >> 8) % (11 * HOUR) * NS_PER_SECOND;
    }
}

/* An event without a date is of the day that the ledger had then. */
static void test_the_past_keeps_its_days(void **state)
{
    static const char TEXT[] =
        "rules 1\ncontract test.day version 1 effective 2026-07-16\n"
        "party teller = \"teller\"\n"
        "table seen [who: party] { times: int }\n"
        "on look(who: party) signed by teller dated day(now, \"Europe/Paris\") {\n"
        "  clause 1 \"Who comes is noted\"\n"
        "  set seen[who] = { times: 1 }\n}\n";
    struct world *w = *state;
    struct plan look = {.signers = {KEY_TELLER}, .on_behalf = "teller"};
    look.actions[0] = (struct action){"test.day", "look", "{\"who\":\"anna\"}"};
    assert_int_equal(ask(w, "contract_deploy", world_args_text(w, bytes_text(TEXT))).end,
                     LEDGER_ACCEPTED);
    at(w, 22, 30);
    look.serial = ++serial;
    const struct ledger_outcome o = world_do(w, &look);
    assert_string_equal(world_text(w, o.text), ""); /* in Paris it is in force */
    assert_int_equal(o.end, LEDGER_ACCEPTED);
    const uint64_t position = o.position;
    assert_change(w, "UTC", "");
    world_restart(w);
    struct ledger_explanation told;
    struct errtext why = {{0}};
    err e = ledger_explain(w->ledger, position, &w->arena, &told, &why);
    if (failed(e)) {
        fail_msg("%s", why.text);
    }
    assert_true(told.recomputed);
    assert_int_equal(recorded(w, position), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_refuses_with_the_way_that_works, up, down),
        cmocka_unit_test_setup_teardown(test_level_3_accepts_every_zone, up, down),
        cmocka_unit_test_setup_teardown(test_is_shown_with_the_settings, up, down),
        cmocka_unit_test_setup_teardown(test_no_day_comes_twice, up, down),
        cmocka_unit_test_setup_teardown(test_no_day_is_left_out, up, down),
        cmocka_unit_test_setup_teardown(test_days_follow_one_another, up, down),
        cmocka_unit_test_setup_teardown(test_the_past_keeps_its_days, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
