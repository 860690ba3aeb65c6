/* A timer that is refused is kept, fired again at most once to success, or given up. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "council.h"
#include "ledger/apply/simulate.h"
#include "ledger/query/backtest.h"
#include "ledger/state/timers_list.h"

#define BONUS "test.bonus"
#define assert_text(b, text) assert_string_equal(world_text(w, b), text)

static const char *const TEXTS[] = {"tests/unit/ledger/bonus.rules"};
static const uint64_t DAY_NS = UINT64_C(86400000000000);

static int up(void **state)
{
    static struct world w;
    world_open_at(&w, 2, TEXTS, 1);
    *state = &w;
    return 0;
}

static int down(void **state)
{
    world_close(*state);
    return 0;
}

static uint32_t serial(const struct world *w)
{
    return (uint32_t)w->head.height + 1;
}

static uint64_t tell(struct world *w, const char *event, const char *json)
{
    const struct plan plan = {.actions = {{BONUS, event, json}},
                              .signers = {KEY_TELLER},
                              .on_behalf = "teller",
                              .serial = serial(w)};
    const struct ledger_outcome o = world_do(w, &plan);
    assert_int_equal(o.end, LEDGER_ACCEPTED);
    return o.position;
}

static struct bytes args_of(struct world *w, uint64_t position)
{
    struct buf args;
    buf_init_in(&args, &w->arena, 256);
    rules_args_put_text(&args, "contract", bytes_text(BONUS));
    rules_args_put_int(&args, "position", (int64_t)position);
    return buf_bytes(&args);
}

static struct plan retry_plan(struct world *w, uint64_t position)
{
    return (struct plan){.actions = {{"ledger", "timer_retry", .args = args_of(w, position)}},
                         .signers = {KEY_OFFICER_SOCIAL},
                         .on_behalf = "ledger.social.anne",
                         .serial = serial(w)};
}

static struct ledger_outcome retry(struct world *w, uint64_t position)
{
    const struct plan plan = retry_plan(w, position);
    return world_do(w, &plan);
}

static struct ledger_timers list(struct world *w, struct ledger_timers_query query)
{
    struct ledger_timers timers;
    struct errtext why;
    assert_false(failed(ledger_query_timers(w->ledger, &query, &w->arena, &timers, &why)));
    return timers;
}

/* The position of the oldest refusal. */
static uint64_t refusal(struct world *w)
{
    const struct ledger_timers timers = list(w, (struct ledger_timers_query){.refused = true});
    assert_true(timers.count > 0);
    return timers.list[0].outcome.position;
}

static uint64_t kept(const struct world *w)
{
    return ledger_timers_refused(w->ledger)->count;
}

/* 4.00 EUR are there, and 5.00 are promised. */
static void run_short(struct world *w)
{
    (void)tell(w, "fill", "{\"amount\":\"4 EUR\"}");
    (void)tell(w, "promise", "{\"name\":\"july\",\"whom\":[\"ann\",\"bob\"]}");
    w->time_ns += DAY_NS;
    assert_int_equal(world_apply(w, NULL, 0)->rejected, 1);
}

static void it_is_paid_once_there_is_money_and_only_once(void **state)
{
    struct world *w = *state;
    run_short(w);
    world_restart(w);
    assert_int_equal(kept(w), 1);
    assert_int_equal(ledger_timer_next_ns(w->ledger), UINT64_MAX);
    const struct ledger_timer first = list(w, (struct ledger_timers_query){.limit = 0}).list[0];
    assert_text(first.args_json, "{\"name\":\"july\",\"whom\":[\"ann\",\"bob\"]}");
    assert_text(first.outcome.text, "budget would stand at -1.00 EUR");
    assert_int_equal(retry(w, first.outcome.position).end, LEDGER_ACCEPTED);
    assert_int_equal(world_apply(w, NULL, 0)->rejected, 1);
    assert_text(retry(w, first.outcome.position).clause, "30.1");

    (void)tell(w, "fill", "{\"amount\":\"6 EUR\"}");
    const uint64_t second = refusal(w);
    struct plan twice = retry_plan(w, second);
    twice.actions[1] = twice.actions[0];
    const struct bytes envelope = world_envelope(w, &twice);
    assert_text(world_apply(w, &envelope, 1)->applied[0].answer.outcomes[1].clause, "30.1");
    world_crash(w);
    const struct ledger_result *r = world_apply(w, NULL, 0);
    const uint64_t fired = r->position_first;
    assert_int_equal(r->timers, 1);
    assert_text(retry(w, second).clause, "30.1");
    assert_text(retry(w, fired).clause, "30.1");
    assert_int_equal(world_apply(w, NULL, 0)->timers, 0);
    assert_string_equal(world_balance(w, BONUS, "bonus[ann]"), "2.50 EUR");
    assert_string_equal(world_balance(w, BONUS, "bonus[bob]"), "2.50 EUR");
    assert_int_equal(kept(w), 0);

    struct ledger_explanation x;
    struct errtext why;
    assert_false(failed(ledger_explain(w->ledger, fired, &w->arena, &x, &why)));
    assert_true(x.recomputed);
    assert_int_equal(x.record.record.schedule_position, first.scheduled);
    assert_int_equal(x.record.record.legal_date, first.legal);
    assert_non_null(
        strstr(world_text(w, x.record.effects_json), "\"at\":\"2026-07-15T10:01:02Z\""));
}

static void level_1_keeps_nothing(void **state)
{
    struct world first;
    struct world *w = &first;
    (void)state;
    world_open(w, TEXTS, 1);
    run_short(w);
    assert_int_equal(list(w, (struct ledger_timers_query){.limit = 0}).count, 0);
    assert_text(retry(w, 2).text, "event: 'timer_retry' is not declared");
    world_close(w);
}

static void who_runs_the_contract_fires_and_a_majority_gives_up(void **state)
{
    struct world *w = *state;
    run_short(w);
    struct plan plan = retry_plan(w, refusal(w));
    plan.signers[0] = KEY_OFFICER_VILLE;
    plan.on_behalf = "ledger.ville.anne";
    assert_text(world_do(w, &plan).clause, "30.2");
    plan.signers[0] = KEY_TELLER;
    plan.on_behalf = "teller";
    plan.serial = serial(w);
    assert_text(world_do(w, &plan).clause, "0.2");
    plan.actions[0].name = "timer_abandon";
    plan.signers[0] = KEY_GOVERN_SOCIAL;
    plan.on_behalf = "ledger.social";
    plan.serial = serial(w);
    assert_text(world_do(w, &plan).clause, "0.2");

    const uint64_t position = refusal(w);
    plan = council_propose(w, serial(w), &(struct ask){"timer_abandon", args_of(w, position), 999});
    plan.signers[0] = KEY_GOVERN_SOCIAL;
    plan.on_behalf = "ledger.social";
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    assert_int_equal(list(w, (struct ledger_timers_query){.limit = 0}).count, 1);
    plan = council_vote(w, serial(w), 1, "yes");
    plan.signers[0] = KEY_GOVERN_VILLE;
    plan.on_behalf = "ledger.ville";
    assert_int_equal(world_do(w, &plan).end, LEDGER_ACCEPTED);
    assert_int_equal(kept(w), 0);
    assert_text(retry(w, position).clause, "30.1");
}

static void a_dry_run_tells_what_it_would_bring(void **state)
{
    struct world *w = *state;
    struct ledger_simulation s;
    struct ledger_refusal no;
    run_short(w);
    for (int filled = 0; filled < 2; filled++) {
        const struct plan plan = retry_plan(w, refusal(w));
        const struct ledger_simulation_query q = {.envelope = world_envelope(w, &plan),
                                                  .now_ns = w->time_ns + 1};
        assert_true(ledger_simulate(w->ledger, &q, &w->arena, &s, &no));
        assert_int_equal(s.count, 2);
        assert_true(s.events[1].timer);
        assert_int_equal(s.accepted, filled);
        (void)tell(w, "fill", "{\"amount\":\"1 EUR\"}");
    }
    assert_int_equal(kept(w), 1);
    assert_string_equal(world_balance(w, BONUS, "bonus[ann]"), "0.00 EUR");
}

/* The same text, tried on that month, must come to the same balances. */
static void a_trial_of_a_text_fires_it_again_too(void **state)
{
    struct world *w = *state;
    struct ledger_backtest *p = NULL;
    struct ledger_backtest_result r;
    struct errtext why;
    (void)tell(w, "promise",
               "{\"name\":\"all\",\"whom\":[\"a\",\"b\",\"c\",\"d\",\"e\",\"f\",\"g\",\"h\",\"i\","
               "\"j\",\"k\",\"l\"]}");
    w->time_ns += DAY_NS;
    (void)tell(w, "fill", "{\"amount\":\"30 EUR\"}");
    assert_int_equal(retry(w, refusal(w)).end, LEDGER_ACCEPTED);
    w->time_ns += 30 * DAY_NS;
    assert_int_equal(world_apply(w, NULL, 0)->accepted, 1);
    const struct ledger_backtest_query q = {world_file(w, TEXTS[0]), bytes_text("2026-07")};
    assert_false(failed(ledger_backtest_new(w->ledger, &q, &p, &why)));
    for (bool more = true; more;) {
        assert_false(failed(ledger_backtest_step(p, w->ledger, &more, &why)));
    }
    assert_false(failed(ledger_backtest_report(p, w->ledger, &w->arena, &r, &why)));
    assert_int_equal(r.count, 1);
    assert_int_equal(r.groups[0].accounts, 12);
    assert_int_equal(r.groups[0].quanta, 0);
    ledger_backtest_free(p);
}

/* What a line of `rules run` prints, or why it is malformed. */
static const char *line(struct world *w, struct rules_run *run, const char *text)
{
    struct buf out;
    struct errtext why;
    buf_init_in(&out, &w->arena, 4096);
    const err e = rules_run_line(run, bytes_text(text), &out, &why);
    return world_text(w, failed(e) ? bytes_text(why.text) : buf_bytes(&out));
}

static void without_a_ledger_a_line_fires_it_again(void **state)
{
    struct world *w = *state;
    struct ledger_contract contract;
    assert_true(ledger_contract_find(w->ledger, bytes_text(BONUS), 0, &contract));
    struct rules_run *run = rules_run_new(contract.program);
    (void)line(w, run, "{\"given\":\"budget\",\"amount\":\"4 EUR\"}");
    (void)line(w, run,
               "{\"event\":\"promise\",\"by\":[\"teller\"],\"now\":\"2026-09-03T09:00:00Z\","
               "\"args\":{\"name\":\"july\",\"whom\":[\"ann\",\"bob\"]}}");
    assert_non_null(strstr(line(w, run, "{\"tick\":\"2026-09-05T00:00:00Z\"}"), "rejected"));
    assert_non_null(strstr(line(w, run, "{\"retry\":2}"), "rejected"));
    (void)line(w, run, "{\"given\":\"budget\",\"amount\":\"6 EUR\"}");
    assert_non_null(strstr(line(w, run, "{\"retry\":3}"), "[\"bob\"],\"2.50 EUR\""));
    for (int n = 0; n <= 4; n++) {
        const char *again = arena_printf(&w->arena, "{\"retry\":%d}", n);
        assert_non_null(strstr(line(w, run, again), "not fired since"));
    }
    rules_run_free(run);
}

/* A thousand timers that end in a fault. */
static void fail_thousand(struct world *w)
{
    struct buf json;
    buf_init_in(&json, &w->arena, 4096);
    buf_put_text(&json, "{\"count\":[0");
    for (int i = 1; i < 1000; i++) {
        buf_put_text(&json, ",0");
    }
    buf_put(&json, "]}", 3);
    (void)tell(w, "promise_many", (const char *)json.data);
    w->time_ns += DAY_NS;
    while (world_apply(w, NULL, 0)->faults > 0) {
    }
}

static void faults_are_kept_too_and_the_oldest_goes_at_the_limit(void **state)
{
    struct world *w = *state;
    for (int i = 0; i < TIMERS_REFUSED_MAX / 1000; i++) {
        fail_thousand(w);
        world_restart(w); /* the database sheds what was removed */
    }
    const uint64_t oldest = refusal(w);
    assert_int_equal(kept(w), TIMERS_REFUSED_MAX);
    run_short(w);
    assert_int_equal(kept(w), TIMERS_REFUSED_MAX);
    assert_int_equal(refusal(w), oldest + 1);

    (void)tell(w, "promise", "{\"name\":\"later\",\"whom\":[]}");
    size_t counts[2] = {0, 0};
    struct ledger_timers_query query = {.contract = bytes_text(BONUS)};
    do {
        const struct ledger_timers page = list(w, query);
        for (size_t i = 0; i < page.count; i++) {
            counts[page.list[i].refused]++;
        }
        query.token = page.token;
    } while (query.token.size > 0);
    assert_int_equal(counts[false], 1);
    assert_int_equal(counts[true], TIMERS_REFUSED_MAX);

    (void)tell(w, "allow", "{\"name\":\"door\"}");
    assert_int_equal(retry(w, oldest + 1).end, LEDGER_ACCEPTED);
    assert_int_equal(world_apply(w, NULL, 0)->accepted, 1);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, up, down)
    const struct CMUnitTest tests[] = {
        T(it_is_paid_once_there_is_money_and_only_once),
        cmocka_unit_test(level_1_keeps_nothing),
        T(who_runs_the_contract_fires_and_a_majority_gives_up),
        T(a_dry_run_tells_what_it_would_bring),
        T(a_trial_of_a_text_fires_it_again_too),
        T(without_a_ledger_a_line_fires_it_again),
        T(faults_are_kept_too_and_the_oldest_goes_at_the_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
