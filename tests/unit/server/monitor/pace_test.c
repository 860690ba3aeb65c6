/* How late heartbeats were: beyond what the leader allowed itself, and never across an election. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/clock.h"
#include "server/monitor/pace.h"

enum { LEADER = 2, TERM = 5 };

static void hear(struct pace *p, uint64_t term, uint64_t at_ms, uint64_t within_ms)
{
    pace_heard(p, LEADER, term, at_ms * NS_PER_MS, within_ms * NS_PER_MS);
}

static void late_is_beyond_what_was_allowed_last(void **state)
{
    (void)state;
    struct pace p = {0};
    hear(&p, TERM, 1000, 200);
    hear(&p, TERM, 1200, 100); /* it was calm, and has something to say now */
    assert_int_equal(pace_minute(&p.heartbeat), 0);
    hear(&p, TERM, 1330, 100);
    assert_int_equal(pace_minute(&p.heartbeat), 30000);
    hear(&p, TERM + 1, 9000, 100);
    assert_int_equal(pace_minute(&p.heartbeat), 30000);
}

static void a_minute_is_forgotten_but_not_the_worst(void **state)
{
    (void)state;
    struct pace p = {0};
    pace_note(&p.stall, 70);
    for (int i = 1; i < PACE_SECONDS; i++) {
        pace_second(&p);
        pace_note(&p.stall, 5);
        assert_int_equal(pace_minute(&p.stall), 70);
    }
    pace_second(&p);
    assert_int_equal(pace_minute(&p.stall), 5);
    assert_int_equal(p.stall.ever, 70);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(late_is_beyond_what_was_allowed_last),
        cmocka_unit_test(a_minute_is_forgotten_but_not_the_worst),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
