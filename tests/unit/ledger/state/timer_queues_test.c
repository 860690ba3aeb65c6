/* From level 3 on, due timers delay only their contract and those linked to it, and from level 5 on
 * they fire within a budget. CONCORDAT_STEPS: the length of the random history. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "council.h"
#include "ledger/state/timer_backlog.h"
#include "proto/block.h"

#define SECOND UINT64_C(1000000000)

/* c0 and c2 use c1, c3 uses c0, and c4 stands alone. */
enum { CONTRACTS = 5, BATCH = WORLD_ACTIONS_MAX };
static const int USES[CONTRACTS] = {1, -1, 1, 0, -1};
static const char *const NAMES[CONTRACTS] = {"c0", "c1", "c2", "c3", "c4"};

static struct world w;

static bool linked(int a, int b)
{
    return a == b || USES[a] == b || USES[b] == a;
}

static void deploy(int i)
{
    const char *uses =
        USES[i] < 0
            ? ""
            : arena_printf(&w.arena, "uses t%d [k: int] { v: int } from c%d\n", USES[i], USES[i]);
    const char *text = arena_printf(
        &w.arena,
        "rules 1 contract c%d version 1 effective 2026-01-01\n"
        "party teller = \"teller\"\n"
        "table t%d [k: int] { v: int }\n%s"
        "on wake(after: duration) signed by teller dated day(now, \"UTC\") {\n"
        "  clause 1 \"Set\"\n  schedule ring() at now + after\n}\n"
        "on toil() signed by teller dated day(now, \"UTC\") {\n"
        "  schedule grind() at now + duration(\"1h\")\n}\n"
        "on grind() signed by clock {\n  let l = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]\n"
        "  for a in l { for b in l { for c in l { for d in l { for e in l { } } } } }\n}\n"
        "on ring() signed by clock {\n  clause 2 \"Ring\"\n  set t%d[0] = { v: 1 }\n}\n",
        i, i, uses, i);
    const struct plan plan =
        council_majority("contract_deploy", world_args_text(&w, bytes_text(text)));
    assert_string_equal(world_text(&w, world_do(&w, &plan).text), "");
}

static int up(void **state)
{
    static const int ORDER[CONTRACTS] = {1, 0, 2, 3, 4};
    (void)state;
    world_open_at(&w, 2, NULL, 0);
    for (int i = 0; i < CONTRACTS; i++) {
        deploy(ORDER[i]);
    }
    return 0;
}

static int down(void **state)
{
    (void)state;
    world_close(&w);
    return 0;
}

/* BATCH timers. */
static struct bytes wake(int contract, unsigned seconds, bool atomic)
{
    static uint32_t serial;
    serial++;
    struct plan plan = {
        .signers = {KEY_TELLER}, .on_behalf = "teller", .serial = serial, .atomic = atomic};
    const char *json = arena_printf(&w.arena, "{\"after\":\"%us\"}", seconds);
    for (size_t i = 0; i < BATCH; i++) {
        plan.actions[i] = (struct action){NAMES[contract], "wake", json};
    }
    return world_envelope(&w, &plan);
}

static const char *submit(struct bytes envelope)
{
    return world_text(&w, world_apply(&w, &envelope, 1)->applied[0].answer.outcomes[0].clause);
}

static bool leader_holds(struct bytes envelope)
{
    struct timer_backlog backlog = {0};
    ledger_timer_backlog(w.ledger, w.time_ns + SECOND, &backlog);
    const bool holds = timer_backlog_delays_request(w.ledger, &backlog, envelope);
    timer_backlog_done(&backlog);
    return holds;
}

static void test_a_backlog_delays_only_linked_contracts(void **state)
{
    (void)state;
    for (int i = 0; i < 40; i++) {
        assert_string_equal(submit(wake(0, 100, false)), "");
    }
    assert_string_equal(submit(wake(3, 200, false)), "");
    assert_string_equal(submit(wake(4, 200, false)), "");
    w.time_ns += 300 * SECOND;
    assert_string_equal(submit(wake(2, 9000, false)), "0.6");

    council_raise(&w, 3);
    world_restart(&w);
    assert_true(leader_holds(wake(2, 9000, false))); /* the next block builds the queues */
    assert_int_equal(world_apply(&w, NULL, 0)->timers, RULES_TIMERS_MAX + BATCH); /* of c4 */
    world_restart(&w);
    for (int i = 0; i < CONTRACTS; i++) {
        const struct bytes request = wake(i, 9000, false);
        assert_int_equal(leader_holds(request), linked(0, i));
        assert_string_equal(submit(request), linked(0, i) ? "0.6" : "");
    }
}

static void brake(const char *action, int contract)
{
    struct buf args;
    buf_init(&args, 1024);
    rules_args_put_text(&args, "contract", bytes_text(NAMES[contract]));
    if (strcmp(action, "contract_resume") == 0) {
        rules_args_put_int(&args, "grace", 0);
    }
    assert_string_equal(council_decide(&w, action, council_args(&w, &args)), "");
}

static void test_the_leader_foresees_a_resume(void **state)
{
    (void)state;
    struct timer_backlog backlog = {0};
    council_raise(&w, 5);
    for (int i = 0; i < 40; i++) {
        assert_string_equal(submit(wake(0, 100, false)), "");
    }
    brake("contract_pause", 0);
    assert_false(ledger_timer_backlog_if_resumed(w.ledger, w.time_ns, &backlog));
    w.time_ns += 300 * SECOND;
    assert_true(ledger_timer_backlog_if_resumed(w.ledger, w.time_ns, &backlog));
    for (int i = 1; i < CONTRACTS; i++) {
        const struct bytes request = wake(i, 9000, false);
        assert_false(leader_holds(request));
        assert_int_equal(timer_backlog_delays_request(w.ledger, &backlog, request), linked(0, i));
    }
    timer_backlog_done(&backlog);
    brake("contract_resume", 0);
    assert_string_equal(submit(wake(1, 9000, false)), "0.6");
}

static struct bytes toil(int contract, size_t timers)
{
    static uint32_t serial = 1U << 20;
    serial++;
    struct plan plan = {.signers = {KEY_TELLER}, .on_behalf = "teller", .serial = serial};
    for (size_t i = 0; i < timers; i++) {
        plan.actions[i] = (struct action){NAMES[contract], "toil", "{}"};
    }
    return world_envelope(&w, &plan);
}

static void test_costly_timers_fire_alone_and_take_turns(void **state)
{
    (void)state;
    council_raise(&w, 5);
    for (int i = 0; i < 4; i++) {
        assert_string_equal(submit(toil(0, BATCH)), "");
    }
    assert_string_equal(submit(toil(4, 1)), "");
    w.time_ns += 7200 * SECOND;
    const struct bytes unrelated = toil(2, 1);
    assert_false(leader_holds(unrelated));
    assert_int_equal(world_apply(&w, &unrelated, 1)->timers, 0);
    for (int i = 0; i < BATCH; i++) {
        assert_int_equal(world_apply(&w, NULL, 0)->timers, 1);
    }
    assert_false(leader_holds(toil(4, 1))); /* its timer has had a turn */
    assert_true(leader_holds(toil(0, 1)));
}

static void test_a_request_fires_a_few_timers_itself(void **state)
{
    (void)state;
    council_raise(&w, 5);
    assert_string_equal(submit(toil(4, 2)), "");
    w.time_ns += 3600 * SECOND;
    const struct bytes request = toil(4, 1);
    assert_false(leader_holds(request));
    const struct ledger_result *r = world_apply(&w, &request, 1);
    assert_int_equal(r->timers, 2);
    assert_int_equal(r->applied[0].answer.outcomes[0].position, r->position_first + 2);
    assert_int_equal(r->applied[0].answer.outcomes[0].end, LEDGER_ACCEPTED);
}

static void test_an_erased_request_fires_the_same_timers(void **state)
{
    (void)state;
    struct world twin;
    struct buf args;
    uint8_t digests[2][32];
    council_raise(&w, 5);
    assert_string_equal(submit(wake(0, 100, false)), "");
    assert_string_equal(submit(wake(4, 100, false)), "");
    w.time_ns += 100 * SECOND;
    const struct bytes twice[] = {wake(2, 100, false), wake(4, 100, false)};
    const struct ledger_result *r = world_apply(&w, twice, 2);
    assert_int_equal(r->timers, BATCH); /* those of c4, between the two requests */
    buf_init(&args, 64);
    rules_args_put_int(&args, "position", (int64_t)r->applied[1].answer.outcomes[0].position);
    assert_string_equal(council_decide(&w, "erase", council_args(&w, &args)), "");

    world_twin(&twin, &w);
    for (uint64_t height = 1; height <= w.head.height; height++) {
        struct buf block;
        buf_init_in(&block, &w.arena, STORED_BLOCK_BYTES_MAX);
        assert_false(failed(ledger_query_block(w.ledger, height, &block, NULL)));
        const struct ledger_input input = {height, buf_bytes(&block), .stored = true};
        assert_false(failed(ledger_block_apply(twin.ledger, &input, &r, NULL)));
    }
    assert_false(failed(ledger_state_digest(w.ledger, digests[0], NULL)));
    assert_false(failed(ledger_state_digest(twin.ledger, digests[1], NULL)));
    assert_memory_equal(digests[0], digests[1], 32);
    world_close(&twin);
}

/* ---- against a plain list ---- */

struct model {
    struct waiting {
        int contract;
        uint64_t at_ns, position;
    } *list;
    size_t count;
    size_t overtakers, delayed, passed;
};

static void model_fire(struct model *m, uint64_t position)
{
    size_t at = 0;
    bool overtakes = false;
    while (at < m->count && m->list[at].position != position) {
        at++;
    }
    assert_true(at < m->count);
    const struct waiting fired = m->list[at];
    m->list[at] = m->list[--m->count];
    assert_true(fired.at_ns <= w.time_ns);
    for (const struct waiting *t = m->list; t < m->list + m->count; t++) {
        if (t->at_ns < fired.at_ns || (t->at_ns == fired.at_ns && t->position < position)) {
            assert_false(linked(t->contract, fired.contract));
            overtakes = true;
        }
    }
    m->overtakers += overtakes;
}

static void model_block(struct model *m, const struct ledger_result *r)
{
    for (uint64_t i = 0; i < r->timers; i++) {
        const struct ledger_records_query query = {.from = r->position_first + i, .limit = 1};
        struct ledger_records page;
        assert_false(failed(ledger_query_records(w.ledger, &query, &w.arena, &page, NULL)));
        model_fire(m, page.records[0].record.schedule_position);
    }
}

static void model_request(struct model *m, int contract, unsigned seconds, bool atomic)
{
    const struct bytes request = wake(contract, seconds, atomic);
    const bool held = leader_holds(request);
    const struct ledger_result *r = world_apply(&w, &request, 1);
    const struct ledger_outcome *outcomes = r->applied[0].answer.outcomes;
    bool delayed = false;
    bool backlog = false;
    model_block(m, r);
    for (const struct waiting *t = m->list; t < m->list + m->count; t++) {
        backlog = backlog || t->at_ns <= w.time_ns;
        delayed = delayed || (t->at_ns <= w.time_ns && linked(t->contract, contract));
    }
    assert_string_equal(world_text(&w, outcomes[0].clause), delayed ? "0.6" : "");
    assert_true(held || !delayed);
    m->delayed += delayed;
    m->passed += backlog && !delayed;
    for (size_t i = 0; i < BATCH && !delayed; i++) {
        m->list[m->count++] =
            (struct waiting){contract, w.time_ns + (seconds * SECOND), outcomes[i].position};
    }
}

static void random_history(uint32_t level)
{
    const char *asked = getenv("CONCORDAT_STEPS");
    const size_t steps = asked == NULL ? 500 : strtoul(asked, NULL, 10);
    struct model m = {.list = arena_new(&w.arena, steps * BATCH, sizeof(*m.list))};
    uint64_t random = 1;
    council_raise(&w, level);
    for (size_t step = 1; step <= steps; step++) {
        random = random * UINT64_C(6364136223846793005) + 1;
        model_request(&m, (int)((random >> 33) % CONTRACTS), 60 + (unsigned)(random >> 56),
                      step % 3 == 0);
        if (step % 170 == 0) {
            world_restart(&w);
        }
        w.time_ns += step % 42 == 0 ? 250 * SECOND : 0;
    }
    w.time_ns += 1000 * SECOND;
    while (ledger_timer_next_ns(w.ledger) != UINT64_MAX) {
        model_block(&m, world_apply(&w, NULL, 0));
    }
    assert_int_equal(m.count, 0);
    assert_true(m.overtakers > 0 && m.delayed > 0 && m.passed > 0);
}

static void test_a_random_history(void **state)
{
    (void)state;
    random_history(3);
}

static void test_a_random_history_within_the_budget(void **state)
{
    (void)state;
    random_history(5);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_a_backlog_delays_only_linked_contracts, up, down),
        cmocka_unit_test_setup_teardown(test_a_random_history, up, down),
        cmocka_unit_test_setup_teardown(test_costly_timers_fire_alone_and_take_turns, up, down),
        cmocka_unit_test_setup_teardown(test_a_request_fires_a_few_timers_itself, up, down),
        cmocka_unit_test_setup_teardown(test_the_leader_foresees_a_resume, up, down),
        cmocka_unit_test_setup_teardown(test_an_erased_request_fires_the_same_timers, up, down),
        cmocka_unit_test_setup_teardown(test_a_random_history_within_the_budget, up, down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
