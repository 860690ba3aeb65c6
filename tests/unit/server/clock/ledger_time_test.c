/* Ledger time under wrong clocks, restarts and lies. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/server/clock/time_cluster.h"

/* The cluster was off for a month, and the clock of C is off by so much. */
static void start_cold(const char *institutions, int64_t offset_ns)
{
    found(institutions);
    cluster.true_ns += MONTH;
    set_clock(C, offset_ns);
    for (size_t i = 0; i < cluster.size; i++) {
        start(i);
    }
    run_without_wrong_stamp();
}

/* The clock of C has not moved during that month. */
static void start_contested(void)
{
    start_cold("abc", -MONTH);
}

static void a_healthy_leader_stamps_its_own_clock(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clock(A, SECOND);
    set_clock(C, -SECOND / 2);
    for (int i = 0; i < 100; i++) {
        tick(TICK);
        assert_int_equal(stamp(A), SECOND);
        assert_false(verdict(A)->waits);
    }
}

static void no_subset_of_wrong_clocks_moves_time(void **state)
{
    (void)state;
    static const int64_t JUMPS[] = {YEAR, 10 * SECOND, -10 * SECOND, -YEAR, 200 * YEAR};
    for (size_t j = 0; j < sizeof JUMPS / sizeof *JUMPS; j++) {
        for (uint32_t wrong = 1; wrong < 31; wrong++) {
            found_and_start("abcde");
            for (size_t i = 0; i < cluster.size; i++) {
                set_clock(i, (wrong >> i & 1) != 0 ? JUMPS[j] : 0);
            }
            run(8 * SECOND);
            assert_all_stamp(0);
            assert_near(justified(A), 0, SECOND);
            assert_int_equal(verdict(A)->held_ns != 0,
                             JUMPS[j] > 0 && __builtin_popcount(wrong) >= 3);
            set_clocks(0);
            run(2 * TICK);
            assert_all_stamp(0);
            assert_int_equal(verdict(A)->held_ns, 0);
        }
    }
}

static void a_step_of_all_clocks_is_taken_at_once(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clocks(YEAR);
    run(2 * TICK);
    assert_all_stamp(YEAR);
    assert_false(verdict(A)->waits);
}

static void no_step_reaches_the_end_of_block_time(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clocks(200 * YEAR);
    run(5 * SECOND);
    assert_all_stamp(0);
}

static void a_stuck_clock_does_not_drag_time(void **state)
{
    (void)state;
    found_and_start("abc");
    stop(B);
    cluster.machines[C].stuck = true;
    run(HOUR / 4);
    assert_near(stamp(A), 0, (int64_t)CLOCK_AHEAD_NS_MAX);
    assert_near(stamp(C), 0, (int64_t)CLOCK_AHEAD_NS_MAX);
}

static void a_month_off_with_a_node_missing(void **state)
{
    (void)state;
    found("abc");
    cluster.true_ns += MONTH;
    start(A);
    run(10 * SECOND);
    assert_true(verdict(A)->waits);
    assert_false(verdict(A)->refuses); /* it lacks a quorum, not the time */
    start(B);
    for (int i = 0; i < 25; i++) {
        tick(TICK);
        assert_true(verdict(A)->waits || stamp(A) == 0);
    }
    assert_all_stamp(0);
    assert_false(verdict(A)->waits);
}

static void a_node_that_connects_late_can_still_object(void **state)
{
    (void)state;
    found("abc");
    set_clock(B, YEAR);
    set_clock(C, YEAR);
    start(B);
    start(C);
    run(SECOND);
    start(A);
    run(10 * SECOND);
    assert_all_refuse();
    assert_near(justified(B), 0, 2 * SECOND);
}

static void an_objection_outlives_its_node(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clock(B, YEAR);
    set_clock(C, YEAR);
    run(2 * SECOND);
    stop(A);
    run(60 * SECOND);
    assert_all_stamp(0);
    assert_false(confirm(B, 0));
    assert_true(confirm(B, YEAR));
    assert_true(confirm(C, YEAR));
    run(SECOND);
    assert_all_stamp(YEAR);
}

static void a_node_that_fell_silent_before_does_not_object(void **state)
{
    (void)state;
    found_and_start("abc");
    cluster.machines[C].suspended = true;
    set_clocks(YEAR);
    run(8 * SECOND);
    assert_near(stamp(A), YEAR, SECOND);
}

static void a_restart_with_a_wrong_clock_gets_the_time_back(void **state)
{
    (void)state;
    for (int64_t wrong = -YEAR; wrong <= YEAR; wrong += 2 * YEAR) {
        found_and_start("abc");
        cluster.head_ns -= MONTH;
        stop(C);
        set_clock(C, wrong);
        start(C);
        run(SECOND);
        assert_all_stamp(0);
    }
}

static void a_cold_start_goes_on_if_clocks_are_near_or_one_is_a_day_slow(void **state)
{
    (void)state;
    static const int64_t OFFSETS[] = {0, YEAR, -HOUR, -DAY};
    for (size_t i = 0; i < sizeof OFFSETS / sizeof *OFFSETS; i++) {
        start_cold("abc", OFFSETS[i]);
        assert_all_stamp(0);
    }
    start_cold("a", 0);
    assert_all_stamp(0);
    found("aabb");
    cluster.true_ns += MONTH;
    set_clock(A, -HOUR);
    for (size_t i = A; i <= D; i++) {
        start(i);
        run_without_wrong_stamp();
    }
    assert_all_stamp(0);
    found("ab");
    set_clock(B, 20 * SECOND);
    start(A);
    start(B);
    run(2 * TICK);
    assert_all_stamp(0);
}

static void a_disputed_cold_start_waits_for_the_clock_to_be_set(void **state)
{
    (void)state;
    static const struct {
        const char *institutions;
        int64_t offset_ns;
    } CASES[] = {{"abc", -2 * DAY}, {"abc", -YEAR}, {"aab", -HOUR}, {"aab", HOUR}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        start_cold(CASES[i].institutions, CASES[i].offset_ns);
        assert_all_refuse();
        set_clock(C, 0);
        run_without_wrong_stamp();
        assert_all_stamp(0);
    }
}

static void stopping_the_wrong_node_ends_a_disputed_cold_start(void **state)
{
    (void)state;
    start_contested();
    stop(C);
    run_without_wrong_stamp();
    assert_all_stamp(0);
}

static void officers_confirm_the_earlier_of_two_clocks(void **state)
{
    (void)state;
    start_cold("aab", YEAR);
    assert_true(confirm(A, 0));
    run(SECOND);
    assert_all_refuse();
    assert_true(confirm(C, 0));
    run(SECOND);
    assert_all_stamp(0);
}

static void a_quorum_of_one_institution_starts(void **state)
{
    (void)state;
    found("aab");
    cluster.true_ns += MONTH;
    start(A);
    start(B);
    run_without_wrong_stamp();
    assert_all_stamp(0);
}

/* A keeps running, B fails, and C returns to a ledger whose last block is a month old. */
static void return_for_the_quorum(size_t wrong, int64_t offset_ns)
{
    found_and_start("abc");
    cluster.head_ns -= MONTH;
    stop(B);
    stop(C);
    set_clock(wrong, offset_ns);
    start(C);
    run_without_wrong_stamp();
}

static void a_bare_majority_goes_on_with_one_wrong_clock(void **state)
{
    (void)state;
    static const int64_t OFFSETS[] = {-2 * 60 * SECOND, -HOUR, -DAY, HOUR, YEAR};
    for (size_t i = 0; i < sizeof OFFSETS / sizeof *OFFSETS; i++) {
        for (size_t wrong = A; wrong <= C; wrong += C - A) {
            return_for_the_quorum(wrong, OFFSETS[i]);
            assert_all_stamp(0);
            assert_near(justified(C), 0, SECOND);
        }
    }
}

/* Its only follower cannot tell the leader from a liar. */
static void a_bare_majority_waits_for_a_clock_that_is_over_a_day_slow(void **state)
{
    (void)state;
    return_for_the_quorum(C, -DAY - HOUR);
    assert_all_refuse();
    assert_true(confirm(C, 0));
    run(SECOND);
    assert_all_stamp(0);
}

static void one_of_two_hosts_restarts_with_an_old_clock(void **state)
{
    (void)state;
    found_and_start("aabb");
    cluster.head_ns -= MONTH;
    set_clock(D, -YEAR);
    for (size_t i = C; i <= D; i++) {
        stop(i);
        start(i);
    }
    run_without_wrong_stamp();
    assert_all_stamp(0);
}

static void suspend_for_the_quorum(int64_t for_ns)
{
    found_and_start("abc");
    cluster.machines[C].suspended = true;
    tick(for_ns);
    run(SECOND);
    stop(B);
    cluster.machines[C].suspended = false;
    run_without_wrong_stamp();
}

static void a_bare_majority_goes_on_after_a_suspension_of_up_to_a_day(void **state)
{
    (void)state;
    suspend_for_the_quorum(HOUR);
    assert_all_stamp(0);
    suspend_for_the_quorum(2 * DAY);
    assert_all_refuse();
}

static void nodes_that_start_do_not_believe_one_against_a_majority_of_clocks(void **state)
{
    (void)state;
    found_and_start("abc");
    cluster.machines[A].suspended = true;
    stop(B);
    stop(C);
    tick(HOUR);
    cluster.machines[A].suspended = false;
    start(B);
    start(C);
    run_without_wrong_stamp();
    assert_all_refuse();
}

/* A reports a clock and a time that are so far ahead of the time that B has. */
static void lie_to_b(int64_t by_ns)
{
    struct machine *m = &cluster.machines[B];
    const int64_t lead_ns = justified(B) + by_ns;
    cluster.machines[A].up = false;
    for (int i = 0; i < 100; i++) {
        const uint64_t said_ns = (uint64_t)(cluster.true_ns + lead_ns);
        const struct time_report lie = {said_ns, said_ns, 0};
        ledger_time_hear_report(&m->time, A + 1, &lie, (uint64_t)m->uptime_ns);
        tick(TICK);
    }
}

static void a_liar_gains_a_day_at_most_and_only_while_a_node_is_down(void **state)
{
    (void)state;
    found_and_start("abc");
    lie_to_b(20 * HOUR);
    assert_near(justified(B), 0, SECOND);
    stop(C);
    lie_to_b(20 * HOUR);
    assert_near(justified(B), 20 * HOUR, SECOND);
    lie_to_b(20 * HOUR);
    assert_near(justified(B), 20 * HOUR, SECOND);
}

static void a_suspended_machine_catches_up(void **state)
{
    (void)state;
    found_and_start("abc");
    cluster.machines[A].suspended = true;
    run(HOUR / 10);
    cluster.machines[A].suspended = false;
    run(SECOND);
    assert_all_stamp(0);
}

static void time_waits_at_the_last_block_for_clocks_that_were_set_back(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clocks(60 * SECOND);
    run(SECOND);
    cluster.head_ns = (int64_t)verdict(A)->stamp_ns;
    set_clocks(0);
    run(30 * SECOND);
    assert_all_stamp(30 * SECOND);
    run(40 * SECOND);
    assert_all_stamp(0);
}

static void a_step_without_a_block_is_taken_back(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clocks(YEAR);
    run(SECOND);
    set_clocks(0);
    run(SECOND);
    assert_all_stamp(0);
    assert_near(justified(B), YEAR, 2 * SECOND); /* a block may be under way */
    run(6 * SECOND);
    assert_near(justified(B), 0, SECOND);
}

static void drift_does_not_add_up_beside_a_wrong_clock(void **state)
{
    (void)state;
    found_and_start("abc");
    set_clock(C, -YEAR);
    cluster.machines[A].drift_ppm = -200;
    cluster.machines[B].drift_ppm = -100;
    cluster.machines[C].drift_ppm = -300;
    for (int64_t passed = 0; passed < DAY; passed += 4 * SECOND) {
        tick(4 * SECOND);
    }
    assert_all_stamp(0);
}

static void clocks_count_per_institution(void **state)
{
    (void)state;
    found("aabb");
    set_clock(A, 200 * DAY);
    set_clock(B, 200 * DAY);
    start(A);
    start(B);
    run(10 * SECOND);
    start(C);
    run(10 * SECOND);
    assert_all_refuse();
    assert_near(justified(A), 0, SECOND);
    assert_int_equal(verdict(A)->count, 2);
}

static void an_institution_without_a_voter_has_no_say(void **state)
{
    (void)state;
    found_and_start("abcD");
    set_clocks(YEAR);
    set_clock(D, 0);
    run(SECOND);
    assert_all_stamp(YEAR);
}

static void a_follower_behind_cut_links_follows_a_step(void **state)
{
    (void)state;
    found_and_start("abcde");
    for (size_t i = B; i <= E; i++) {
        cluster.machines[i].deaf_to = ~(UINT32_C(1) << A);
    }
    run(6 * SECOND);
    set_clocks(YEAR);
    run(3 * SECOND);
    assert_all_stamp(YEAR);
}

static void a_majority_confirms_a_contested_step(void **state)
{
    (void)state;
    start_contested();
    assert_all_refuse();
    assert_false(confirm(A, 301 * SECOND));
    assert_true(confirm(A, 299 * SECOND));
    run(60 * SECOND);
    assert_all_refuse();
    assert_true(confirm(B, 0));
    run(SECOND);
    assert_all_stamp(0);
    assert_int_equal(ledger_time_report(&cluster.machines[A].time).confirmed_ns, 0);
}

static void a_confirmation_expires(void **state)
{
    (void)state;
    start_contested();
    assert_true(confirm(A, 0));
    run((int64_t)CLOCK_CONFIRMATION_NS + SECOND);
    assert_true(confirm(B, 0));
    run(SECOND);
    assert_all_refuse();
}

static void a_confirmation_covers_no_later_jump(void **state)
{
    (void)state;
    start_contested();
    assert_true(confirm(A, 0));
    set_clock(A, YEAR);
    set_clock(B, YEAR);
    run(SECOND);
    assert_true(confirm(B, YEAR));
    run(SECOND);
    assert_near(justified(A), 0, SECOND);
    assert_near(justified(B), 0, SECOND);
}

static void a_liar_gains_nothing_from_reports_or_blocks(void **state)
{
    (void)state;
    found_and_start("abc");
    cluster.machines[A].up = false;
    for (int i = 0; i < 100; i++) {
        const struct time_report lie = {UINT64_MAX - (uint64_t)i, UINT64_MAX, UINT64_MAX};
        struct machine *m = &cluster.machines[B];
        ledger_time_hear_report(&m->time, A + 1, &lie, (uint64_t)m->uptime_ns);
        cluster.head_ns = (int64_t)verdict(B)->justified_ns + 59 * SECOND;
        tick(TICK);
    }
    assert_near(justified(B), 0, SECOND);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_healthy_leader_stamps_its_own_clock),
        cmocka_unit_test(no_subset_of_wrong_clocks_moves_time),
        cmocka_unit_test(a_step_of_all_clocks_is_taken_at_once),
        cmocka_unit_test(no_step_reaches_the_end_of_block_time),
        cmocka_unit_test(a_stuck_clock_does_not_drag_time),
        cmocka_unit_test(a_month_off_with_a_node_missing),
        cmocka_unit_test(a_node_that_connects_late_can_still_object),
        cmocka_unit_test(an_objection_outlives_its_node),
        cmocka_unit_test(a_node_that_fell_silent_before_does_not_object),
        cmocka_unit_test(a_restart_with_a_wrong_clock_gets_the_time_back),
        cmocka_unit_test(a_cold_start_goes_on_if_clocks_are_near_or_one_is_a_day_slow),
        cmocka_unit_test(a_disputed_cold_start_waits_for_the_clock_to_be_set),
        cmocka_unit_test(stopping_the_wrong_node_ends_a_disputed_cold_start),
        cmocka_unit_test(officers_confirm_the_earlier_of_two_clocks),
        cmocka_unit_test(a_quorum_of_one_institution_starts),
        cmocka_unit_test(a_bare_majority_goes_on_with_one_wrong_clock),
        cmocka_unit_test(a_bare_majority_waits_for_a_clock_that_is_over_a_day_slow),
        cmocka_unit_test(one_of_two_hosts_restarts_with_an_old_clock),
        cmocka_unit_test(a_bare_majority_goes_on_after_a_suspension_of_up_to_a_day),
        cmocka_unit_test(nodes_that_start_do_not_believe_one_against_a_majority_of_clocks),
        cmocka_unit_test(a_liar_gains_a_day_at_most_and_only_while_a_node_is_down),
        cmocka_unit_test(a_suspended_machine_catches_up),
        cmocka_unit_test(time_waits_at_the_last_block_for_clocks_that_were_set_back),
        cmocka_unit_test(a_step_without_a_block_is_taken_back),
        cmocka_unit_test(drift_does_not_add_up_beside_a_wrong_clock),
        cmocka_unit_test(clocks_count_per_institution),
        cmocka_unit_test(an_institution_without_a_voter_has_no_say),
        cmocka_unit_test(a_follower_behind_cut_links_follows_a_step),
        cmocka_unit_test(a_majority_confirms_a_contested_step),
        cmocka_unit_test(a_confirmation_expires),
        cmocka_unit_test(a_confirmation_covers_no_later_jump),
        cmocka_unit_test(a_liar_gains_nothing_from_reports_or_blocks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
