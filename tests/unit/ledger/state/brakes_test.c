/* The emergency brake of level 5: pausing, resuming with a grace period, and cancelling timers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/apply/simulate.h"
#include "ledger/query/backtest.h"
#include "ledger/state/brakes.h"
#include "ledger/state/timer_growth.h"

#define SECOND UINT64_C(1000000000)
#define HOUR (3600 * SECOND)
#define DAY (24 * HOUR)

/* The ledger starts on 15 July at 10:00. */
static const char OFFICE[] =
    "rules 1 contract office version 1 effective 2026-01-01\n"
    "measure EUR to 0.01\n"
    "party teller = \"teller\"\n"
    "table paid [no: int] { on_day: date }\n"
    "table notice [no: int] { pay_by: date }\n"
    "table reply [who: party] { good: bool }\n"
    "account outside: EUR overdraft unlimited\n"
    "account fines: EUR\n"
    "account refunds: EUR\n"
    "account fees: EUR\n"
    "account share [no: int]: EUR\n"
    "define today(): date = day(now, \"UTC\")\n"
    "on bill(no: int, due: timestamp) signed by teller dated today() {\n"
    "  schedule remind(no: no) at due\n}\n"
    "on pay(no: int) signed by teller dated today() { set paid[no] = { on_day: today() } }\n"
    "on remind(no: int) signed by clock dated today() {\n"
    "  if !(no in paid) {\n"
    "    transfer 5 EUR from outside to fines\n"
    "    set notice[no] = { pay_by: add_days(today(), 14) }\n  }\n}\n"
    "on object(since: timestamp, until: timestamp) signed by teller dated today() {\n"
    "  clause 2 \"Only in time\"\n"
    "  require since <= now && now <= until else \"not in time\"\n}\n"
    "on claim(no: int, until: timestamp) signed by anyone as me dated today() {\n"
    "  clause 3 \"A late claim is recorded, but not paid\"\n"
    "  require me == teller else \"who?\"\n"
    "  set paid[no] = { on_day: today() }\n"
    "  if now <= until { transfer 9 EUR from outside to refunds }\n"
    "  if now <= until { transfer 7 EUR from outside to share[1] }\n}\n"
    "on ask(until: timestamp) signed by anyone as me dated today() {\n"
    "  clause 4 \"A question\"\n"
    "  require me == teller else \"who?\"\n"
    "  set reply[me] = { good: now <= until }\n}\n"
    "on begin() signed by teller dated today() { schedule charge() at now + duration(\"24h\") }\n"
    "on charge() signed by clock {\n"
    "  transfer 1 EUR from outside to fees\n"
    "  for i in [1, 2, 3, 4, 5] { transfer 1 EUR from outside to share[i] }\n"
    "  schedule charge() at now + duration(\"24h\")\n}\n"
    "on seed() signed by teller dated today() { schedule breed() at now + duration(\"1h\") }\n"
    "on breed() signed by clock {\n"
    "  for i in [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12] {\n"
    "    schedule breed() at now + duration(\"1h\")\n  }\n}\n";

static const char OTHER[] = "rules 1 contract other version 1 effective 2026-01-01\n"
                            "party teller = \"teller\"\n"
                            "uses paid [no: int] { on_day: date } from office\n"
                            "on ping() signed by teller dated day(now, \"UTC\") { }\n";

static struct world w;

static int up(void **state)
{
    (void)state;
    world_open_at(&w, 4, NULL, 0);
    assert_string_equal(
        council_decide(&w, "contract_deploy", world_args_text(&w, bytes_text(OFFICE))), "");
    assert_string_equal(
        council_decide(&w, "contract_deploy", world_args_text(&w, bytes_text(OTHER))), "");
    council_raise(&w, 5);
    return 0;
}

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

static struct plan plan_of(const char *contract, const char *event, const char *json)
{
    static uint32_t serial;
    serial++;
    return (struct plan){.actions = {{contract, event, json}},
                         .signers = {KEY_TELLER},
                         .on_behalf = "teller",
                         .serial = serial};
}

static struct ledger_outcome outcome_of(const char *event, const char *json)
{
    const struct plan plan = plan_of("office", event, json);
    return world_do(&w, &plan);
}

/* The clause that rejects it, or "". */
static const char *submit(const char *event, const char *json)
{
    return world_text(&w, outcome_of(event, json).clause);
}

static struct bytes args_of(const char *contract, const char *event, int64_t grace_s)
{
    struct buf args;
    buf_init(&args, 1024);
    rules_args_put_text(&args, "contract", bytes_text(contract));
    if (event != NULL) {
        rules_args_put_text(&args, "event", bytes_text(event));
    }
    if (grace_s != -1) {
        rules_args_put_int(&args, "grace", grace_s);
    }
    return council_args(&w, &args);
}

/* As an idle leader does. Returns how many timers fired. */
static uint64_t pass(uint64_t ns)
{
    uint64_t fired = 0;
    w.time_ns += ns;
    while (ledger_timer_next_ns(w.ledger) <= w.time_ns + SECOND) {
        fired += world_apply(&w, NULL, 0)->timers;
    }
    return fired;
}

static const char *pause_office(void)
{
    return council_decide(&w, "contract_pause", args_of("office", NULL, -1));
}

static void resume(int64_t grace_s)
{
    assert_string_equal(council_decide(&w, "contract_resume", args_of("office", NULL, grace_s)),
                        "");
    (void)pass(0);
}

static struct ledger_timers timers(void)
{
    const struct ledger_timers_query query = {.contract = bytes_text("office")};
    struct ledger_timers page;
    assert_false(failed(ledger_query_timers(w.ledger, &query, &w.arena, &page, NULL)));
    return page;
}

static const char *row(const char *place)
{
    const struct ledger_rows_query query = {.place = {bytes_text("office"), bytes_text(place)}};
    struct ledger_rows rows;
    assert_false(failed(ledger_query_rows(w.ledger, &query, &w.arena, &rows, NULL)));
    return rows.count == 0 ? "" : world_text(&w, rows.json[0]);
}

static bool is_explained(uint64_t position)
{
    struct ledger_explanation explanation;
    return !failed(ledger_explain(w.ledger, position, &w.arena, &explanation, NULL));
}

static void test_a_paused_contract_records_nothing(void **state)
{
    (void)state;
    assert_string_equal(submit("begin", "{}"), "");
    assert_string_equal(pause_office(), "");
    world_restart(&w);
    const struct plan plan = plan_of("office", "pay", "{\"no\":1}");
    const struct bytes request = world_envelope(&w, &plan);
    assert_int_equal(world_admit(&w, request).refusal.reason, REASON_PAUSED);
    assert_int_equal(world_apply(&w, &request, 1)->applied[0].reason, REASON_PAUSED);

    const struct ledger_simulation_query dry = {.envelope = request, .now_ns = w.time_ns};
    struct ledger_simulation simulation;
    struct ledger_refusal refusal;
    assert_false(ledger_simulate(w.ledger, &dry, &w.arena, &simulation, &refusal));
    assert_int_equal(refusal.reason, REASON_PAUSED);

    assert_int_equal(pass(3 * DAY), 0);
    assert_int_equal(world_apply(&w, NULL, 0)->timers, 0);
    const struct plan ping = plan_of("other", "ping", "{}");
    assert_int_equal(world_do(&w, &ping).end, LEDGER_ACCEPTED); /* although it is linked */

    resume(0);
    assert_string_equal(world_balance(&w, "office", "fees"), "3.00 EUR");
    assert_int_equal(world_apply(&w, &request, 1)->applied[0].reason, REASON_NONE);
}

static void test_mistakes_are_rejected(void **state)
{
    (void)state;
    assert_string_equal(council_decide(&w, "contract_pause", args_of("ofice", NULL, -1)), "35.1");
    assert_string_equal(council_decide(&w, "contract_pause", args_of("ledger", NULL, -1)), "35.1");
    assert_string_equal(council_decide(&w, "contract_resume", args_of("office", NULL, -1)), "35.3");
    assert_string_equal(council_decide(&w, "timer_cancel", args_of("office", "", -1)), "35.5");
    struct plan alone = council_majority("contract_pause", args_of("office", NULL, -1));
    alone.signer_count = 1;
    assert_string_equal(world_text(&w, world_do(&w, &alone).clause), "0.2");
    assert_string_equal(pause_office(), "");
    assert_string_equal(pause_office(), "35.2");
    assert_string_equal(council_decide(&w, "contract_resume", args_of("office", NULL, -2)), "35.4");
}

static void test_level_4_has_no_brake(void **state)
{
    (void)state;
    world_open_at(&w, 4, NULL, 0);
    assert_string_equal(pause_office(), "0.1");
}

static void test_nobody_is_fined_for_a_pause(void **state)
{
    (void)state;
    assert_string_equal(submit("bill", "{\"no\":1,\"due\":\"2026-07-17T00:00:00Z\"}"), "");
    assert_string_equal(submit("bill", "{\"no\":2,\"due\":\"2026-07-16T00:00:00Z\"}"), "");
    assert_string_equal(submit("bill", "{\"no\":3,\"due\":\"2026-09-30T00:00:00Z\"}"), "");
    assert_string_equal(pause_office(), "");
    (void)pass(20 * DAY);
    resume(-1); /* on 4 August, with grace until the 24th */
    world_restart(&w);
    const struct ledger_timers waiting = timers();
    assert_int_equal(ledger_brake(w.ledger, bytes_text("office")).swept, 2);
    assert_string_equal(world_text(&w, waiting.list[0].args_json), "{\"no\":2}");

    /* A bill that is sent again has a deadline in the pause too. */
    assert_string_equal(submit("bill", "{\"no\":4,\"due\":\"2026-07-20T00:00:00Z\"}"), "");
    assert_int_equal(pass(19 * DAY), 0);
    assert_string_equal(submit("pay", "{\"no\":4}"), "");
    assert_string_equal(submit("pay", "{\"no\":1}"), "");
    assert_non_null(strstr(row("paid[1]"), "2026-08-23"));
    assert_int_equal(pass(DAY + HOUR), 3);
    assert_string_equal(world_balance(&w, "office", "fines"), "5.00 EUR");
    assert_non_null(strstr(row("notice[2]"), "2026-09-07")); /* her 14 days are whole */
    assert_true(is_explained(w.head.position - 3));
}

static const char *object(const char *since, const char *until)
{
    return submit("object", arena_printf(&w.arena,
                                         "{\"since\":\"2026-07-%s:00:00Z\","
                                         "\"until\":\"2026-07-%s:00:00Z\"}",
                                         since, until));
}

static void test_nobody_loses_a_right_to_a_pause(void **state)
{
    (void)state;
    assert_string_equal(pause_office(), "");
    (void)pass(4 * DAY);
    resume(-1);
    assert_string_equal(object("01T00", "16T00"), "");
    assert_true(is_explained(w.head.position - 1));
    assert_string_equal(object("01T00", "15T09"), "2"); /* it was over before the pause */
    assert_string_equal(object("17T00", "18T00"), "2");
    (void)pass(2 * DAY);
    assert_string_equal(object("17T00", "18T00"), ""); /* a window inside the pause comes again */

    assert_string_equal(submit("claim", "{\"no\":1,\"until\":\"2026-07-16T00:00:00Z\"}"), "");
    assert_string_equal(world_balance(&w, "office", "refunds"), "9.00 EUR");
    assert_string_equal(submit("claim", "{\"no\":2,\"until\":\"2026-12-31T00:00:00Z\"}"), "");
    assert_non_null(strstr(row("paid[2]"), "2026-07-21")); /* time made no difference */
    assert_string_equal(submit("ask", "{\"until\":\"2026-07-16T00:00:00Z\"}"), "");
    assert_non_null(strstr(row("reply"), "false")); /* a question is answered for the present */

    (void)pass(2 * DAY + HOUR);
    assert_string_equal(object("01T00", "16T00"), "2");
}

static void test_a_second_pause_keeps_the_first_ones_grace(void **state)
{
    (void)state;
    assert_string_equal(pause_office(), "");
    (void)pass(4 * DAY);
    resume(-1);
    assert_string_equal(pause_office(), "");
    (void)pass(HOUR);
    resume(60);
    (void)pass(3 * DAY);
    assert_string_equal(object("01T00", "16T00"), "");
}

static void test_multiplying_timers_are_noticed_and_cancelled(void **state)
{
    (void)state;
    assert_string_equal(submit("begin", "{}"), "");
    assert_string_equal(submit("seed", "{}"), "");
    assert_int_equal(pass(HOUR), 1);
    assert_null(ledger_timers_multiplying(w.ledger));
    assert_int_equal(pass(HOUR), 12);
    assert_string_equal(ledger_timers_multiplying(w.ledger)->event, "breed");
    assert_int_equal(pass(HOUR), 144);
    assert_int_equal(timers().waiting, 1729);

    assert_string_equal(council_decide(&w, "timer_cancel", args_of("office", "breed", -1)), "");
    w.time_ns += HOUR;
    assert_int_equal(world_apply(&w, NULL, 0)->timers, 1); /* a slice, and none of the contract */
    world_restart(&w);
    const struct plan plan = plan_of("office", "pay", "{\"no\":1}");
    assert_int_equal(world_admit(&w, world_envelope(&w, &plan)).refusal.reason, REASON_PAUSED);
    assert_int_equal(pass(0), 1);
    assert_int_equal(ledger_brake(w.ledger, bytes_text("office")).swept, 1728);
    assert_string_equal(world_text(&w, timers().list[0].event), "charge");
    assert_int_equal(timers().waiting, 1);
    assert_int_equal(world_do(&w, &plan).end, LEDGER_ACCEPTED);
}

static void test_a_resume_waits_for_a_cancellation(void **state)
{
    (void)state;
    assert_string_equal(submit("begin", "{}"), "");
    assert_string_equal(submit("seed", "{}"), "");
    (void)pass(3 * HOUR);
    assert_string_equal(pause_office(), "");
    w.time_ns += DAY;
    assert_string_equal(council_decide(&w, "timer_cancel", args_of("office", "breed", -1)), "");
    resume(3600);
    assert_null(ledger_timers_multiplying(w.ledger));
    assert_int_equal(timers().waiting, 1);
    assert_string_equal(world_balance(&w, "office", "fees"), "0.00 EUR");
    assert_int_equal(pass(HOUR), 1);
}

/* Its own text gives the ledger's balances only if the backtest follows the brake. */
static void test_a_backtest_follows_the_brake(void **state)
{
    (void)state;
    assert_string_equal(submit("begin", "{}"), "");
    assert_string_equal(submit("seed", "{}"), "");
    assert_string_equal(pause_office(), "");
    (void)pass(4 * DAY);
    assert_string_equal(council_decide(&w, "timer_cancel", args_of("office", "breed", -1)), "");
    resume(-1);
    assert_string_equal(submit("claim", "{\"no\":1,\"until\":\"2026-07-16T00:00:00Z\"}"), "");
    (void)pass(20 * DAY);

    const char *next = arena_printf(&w.arena,
                                    "rules 1 contract office version 2 effective 2026-09-01 "
                                    "replaces 1%s",
                                    strchr(OFFICE, '\n'));
    const struct ledger_backtest_query query = {bytes_text(next), bytes_text("2026-07")};
    struct ledger_backtest *backtest = NULL;
    struct ledger_backtest_result result;
    assert_false(failed(ledger_backtest_new(w.ledger, &query, &backtest, NULL)));
    for (bool more = true; more;) {
        assert_false(failed(ledger_backtest_step(backtest, w.ledger, &more, NULL)));
    }
    assert_false(failed(ledger_backtest_report(backtest, w.ledger, &w.arena, &result, NULL)));
    ledger_backtest_free(backtest);
    assert_int_equal(result.count, 1);
    assert_int_equal(result.groups[0].quanta, 0);
}

static void test_a_vote_pauses(void **state)
{
    (void)state;
    const struct ask ask = {
        .action = "contract_pause", .args = args_of("office", NULL, -1), .closes = 3600};
    struct plan propose = council_propose(&w, 1U << 30, &ask);
    propose.signers[0] = KEY_GOVERN_VILLE;
    propose.on_behalf = "ledger.ville";
    assert_int_equal(world_do(&w, &propose).end, LEDGER_ACCEPTED);
    assert_false(ledger_brake(w.ledger, bytes_text("office")).paused);
    struct plan vote = council_vote(&w, 1U << 30, 1, "yes");
    vote.signers[0] = KEY_GOVERN_SOCIAL;
    vote.on_behalf = "ledger.social";
    assert_int_equal(world_do(&w, &vote).end, LEDGER_ACCEPTED);
    assert_true(ledger_brake(w.ledger, bytes_text("office")).paused);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_paused_contract_records_nothing, up, down),
        cmocka_unit_test_setup_teardown(test_mistakes_are_rejected, up, down),
        cmocka_unit_test_teardown(test_level_4_has_no_brake, down),
        cmocka_unit_test_setup_teardown(test_nobody_is_fined_for_a_pause, up, down),
        cmocka_unit_test_setup_teardown(test_nobody_loses_a_right_to_a_pause, up, down),
        cmocka_unit_test_setup_teardown(test_a_second_pause_keeps_the_first_ones_grace, up, down),
        cmocka_unit_test_setup_teardown(test_multiplying_timers_are_noticed_and_cancelled, up,
                                        down),
        cmocka_unit_test_setup_teardown(test_a_resume_waits_for_a_cancellation, up, down),
        cmocka_unit_test_setup_teardown(test_a_backtest_follows_the_brake, up, down),
        cmocka_unit_test_setup_teardown(test_a_vote_pauses, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
