/* Recent elections and commit latencies: what is kept, and what is forgotten. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/clock.h"
#include "base/mem.h"
#include "proto/service.h"
#include "server/monitor/recent.h"

#define MINUTE(number) ((UINT64_C(1000000) + (number)) * 60 * NS_PER_S)

struct fixture {
    struct recent recent;
    struct arena arena;
};

static int set_up(void **state)
{
    struct fixture *f = mem_new(1, sizeof *f);
    arena_init(&f->arena, 1 << 20);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;
    arena_done(&f->arena);
    free(f);
    return 0;
}

static struct status_reply report_at(struct fixture *f, uint64_t wall_ns)
{
    struct status_reply r = {.clock_ns = wall_ns};
    recent_report(&f->recent, true, &f->arena, &r);
    return r;
}

static void the_newest_elections_are_kept(void **state)
{
    struct fixture *f = *state;
    for (uint64_t term = 1; term <= RECENT_ELECTIONS + 2; term++) {
        recent_note_leader(&f->recent, (struct recent_election){MINUTE(term), term, 1});
    }
    recent_note_leader(&f->recent, (struct recent_election){MINUTE(20), 4, 2});
    const struct status_reply r = report_at(f, MINUTE(20));
    assert_int_equal(r.election_count, RECENT_ELECTIONS);
    assert_int_equal(r.elections[0].term, RECENT_ELECTIONS + 2);
    assert_int_equal(r.elections[RECENT_ELECTIONS - 1].term, 3);
}

static void percentiles_span_the_minutes(void **state)
{
    struct fixture *f = *state;
    for (int i = 0; i < 98; i++) {
        recent_note_commit(&f->recent, MINUTE(0), 4 * NS_PER_MS);
    }
    recent_note_commit(&f->recent, MINUTE(59), NS_PER_S);
    recent_note_commit(&f->recent, MINUTE(59), NS_PER_S);
    const struct status_reply r = report_at(f, MINUTE(59));
    assert_in_range(r.commit_latency.p50_us, 4000, 5000);
    assert_int_equal(r.commit_latency.p99_us, 1000000);
    assert_int_equal(r.commit_minutes[0].requests, 98);
    assert_int_equal(r.commit_minutes[RECENT_MINUTES - 1].requests, 2);
}

static void an_hour_later_a_minute_is_forgotten(void **state)
{
    struct fixture *f = *state;
    recent_note_commit(&f->recent, MINUTE(0), NS_PER_S);
    assert_int_equal(report_at(f, MINUTE(60)).commit_latency.requests, 0);
    recent_note_commit(&f->recent, MINUTE(60), NS_PER_MS);
    assert_int_equal(report_at(f, MINUTE(60)).commit_latency.max_us, 1000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_newest_elections_are_kept, set_up, tear_down),
        cmocka_unit_test_setup_teardown(percentiles_span_the_minutes, set_up, tear_down),
        cmocka_unit_test_setup_teardown(an_hour_later_a_minute_is_forgotten, set_up, tear_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
