/* A cluster of the pure rules, whose nodes exchange reports ten times a second. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "base/clock.h"
#include "server/clock/ledger_time.h"

#define SECOND ((int64_t)NS_PER_S)
#define HOUR (3600 * SECOND)
#define DAY (24 * HOUR)
#define MONTH (30 * DAY)
#define YEAR (365 * DAY)
#define START (57 * YEAR)
#define TICK (SECOND / 10)

enum { A, B, C, D, E, SIZE_MAXIMUM };

static struct cluster {
    size_t size;
    struct time_member members[SIZE_MAXIMUM];
    int64_t true_ns, head_ns;
    struct machine {
        struct ledger_time time;
        int64_t offset_ns; /* of its wall clock */
        int64_t uptime_ns, drift_ppm;
        bool up, stuck, suspended, old_release;
        uint32_t deaf_to; /* by bit */
    } machines[SIZE_MAXIMUM];
} cluster;

static struct time_reading reading_of(const struct machine *m)
{
    return (struct time_reading){.now_ns = (uint64_t)m->uptime_ns,
                                 .clock_ns = (uint64_t)(cluster.true_ns + m->offset_ns),
                                 .head_ns = (uint64_t)cluster.head_ns};
}

static void start(size_t i)
{
    struct machine *m = &cluster.machines[i];
    const struct time_reading reading = reading_of(m);
    ledger_time_init(&m->time, i + 1, &reading);
    ledger_time_members(&m->time, cluster.members, cluster.size);
    ledger_time_advance(&m->time, &reading);
    m->up = true;
}

static void stop(size_t i)
{
    cluster.machines[i].up = false;
    for (size_t k = 0; k < cluster.size; k++) {
        ledger_time_disconnect(&cluster.machines[k].time, i + 1);
    }
}

static bool runs(const struct machine *m)
{
    return m->up && !m->suspended;
}

static void tell(size_t from, struct machine *to)
{
    const struct time_report report = ledger_time_report(&cluster.machines[from].time);
    const struct time_reading reading = reading_of(to);
    if (cluster.machines[from].old_release) {
        ledger_time_hear_clock(&to->time, from + 1, report.clock_ns, reading.now_ns);
    } else {
        ledger_time_hear_report(&to->time, from + 1, &report, reading.now_ns);
    }
    ledger_time_advance(&to->time, &reading);
}

static void tick(int64_t by_ns)
{
    cluster.true_ns += by_ns;
    for (size_t i = 0; i < cluster.size; i++) {
        struct machine *m = &cluster.machines[i];
        m->offset_ns -= m->stuck || m->suspended ? by_ns : 0;
        m->uptime_ns += m->suspended ? 0 : by_ns + by_ns / 1000000 * m->drift_ppm;
        const struct time_reading reading = reading_of(m);
        if (runs(m)) {
            ledger_time_advance(&m->time, &reading);
        }
    }
    for (size_t from = 0; from < cluster.size; from++) {
        for (size_t to = 0; to < cluster.size && runs(&cluster.machines[from]); to++) {
            struct machine *m = &cluster.machines[to];
            if (to != from && runs(m) && (m->deaf_to >> from & 1) == 0) {
                tell(from, m);
            }
        }
    }
}

static void run(int64_t for_ns)
{
    for (; for_ns > 0; for_ns -= TICK) {
        tick(TICK);
    }
}

/* A letter for each node's institution; a capital one is a standby. No node runs yet. */
static void found(const char *institutions)
{
    cluster = (struct cluster){.size = strlen(institutions), .true_ns = START, .head_ns = START};
    for (size_t i = 0; i < cluster.size; i++) {
        const char letter = institutions[i];
        cluster.members[i] =
            (struct time_member){i + 1, (uint32_t)((letter | 0x20) - 'a'), letter >= 'a'};
    }
}

static void found_and_start(const char *institutions)
{
    found(institutions);
    for (size_t i = 0; i < cluster.size; i++) {
        start(i);
    }
    run(SECOND);
}

static void set_clock(size_t i, int64_t offset_ns)
{
    cluster.machines[i].offset_ns = offset_ns;
}

static void set_clocks(int64_t offset_ns)
{
    for (size_t i = 0; i < cluster.size; i++) {
        set_clock(i, offset_ns);
    }
}

static const struct time_verdict *verdict(size_t i)
{
    return &cluster.machines[i].time.verdict;
}

/* What that node would stamp as leader, relative to the true time. */
static int64_t stamp(size_t i)
{
    return (int64_t)verdict(i)->stamp_ns - cluster.true_ns;
}

static int64_t justified(size_t i)
{
    return (int64_t)verdict(i)->justified_ns - cluster.true_ns;
}

#define assert_near(value, wanted, within)                                                         \
    assert_in_range((value) - (wanted) + (within), 0, 2 * (within))

/* Whichever node leads. */
#define assert_all_stamp(wanted)                                                                   \
    for (size_t node = 0; node < cluster.size; node++) {                                           \
        assert_near(cluster.machines[node].up ? stamp(node) : (wanted), wanted, SECOND);           \
    }

static bool confirm(size_t i, int64_t offset_ns)
{
    return ledger_time_confirm(&cluster.machines[i].time, (uint64_t)(cluster.true_ns + offset_ns));
}

/* The cluster was off for a month, and the clock of C has not moved meanwhile. */
static void start_contested(void)
{
    found("abc");
    cluster.true_ns += MONTH;
    set_clock(C, -MONTH);
    for (size_t i = 0; i < cluster.size; i++) {
        start(i);
    }
    run(10 * SECOND);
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
    assert_true(stamp(A) < -MONTH + HOUR);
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
    assert_all_stamp(0);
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

/* Its only follower cannot tell it from a liar, and commits must go on. */
static void a_leader_stamps_what_its_quorum_accepts(void **state)
{
    (void)state;
    found_and_start("abc");
    cluster.head_ns -= MONTH;
    stop(B);
    stop(C);
    set_clock(C, -YEAR);
    start(C);
    run(4 * SECOND);
    assert_false(verdict(A)->waits);
    assert_near(stamp(A), justified(C), (int64_t)CLOCK_LEAD_NS_MAX + SECOND);
    assert_true(confirm(C, 0));
    run(SECOND);
    assert_all_stamp(0);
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
    assert_all_stamp(0);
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
    assert_near(stamp(A), -MONTH, SECOND);
    assert_false(confirm(A, 301 * SECOND));
    assert_false(confirm(A, -MONTH));
    assert_true(confirm(A, 299 * SECOND));
    run(60 * SECOND);
    assert_all_stamp(-MONTH);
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
    assert_all_stamp(-MONTH);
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
    assert_all_stamp(0);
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

static void older_releases_are_followed_but_do_not_vouch(void **state)
{
    (void)state;
    found("abc");
    cluster.machines[B].old_release = cluster.machines[C].old_release = true;
    for (size_t i = 0; i < cluster.size; i++) {
        start(i);
    }
    set_clock(B, YEAR);
    set_clock(C, YEAR);
    run(10 * SECOND);
    assert_near(stamp(A), 0, SECOND);
    assert_near(justified(A), YEAR, SECOND);
    set_clock(A, YEAR);
    run(TICK);
    assert_near(stamp(A), YEAR, SECOND);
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
        cmocka_unit_test(a_leader_stamps_what_its_quorum_accepts),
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
        cmocka_unit_test(older_releases_are_followed_but_do_not_vouch),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
