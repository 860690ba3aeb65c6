#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/clock.h"
#include "server/clock/peer_clock.h"

/* Adds a sample and returns the estimate, all in rounded seconds. */
static uint64_t sample(struct peer_clock *clock, uint64_t sample_s, uint64_t now_s)
{
    peer_clock_sample(clock, sample_s * NS_PER_S, now_s * NS_PER_S);
    return (peer_clock_read(clock, now_s * NS_PER_S) + NS_PER_S / 2) / NS_PER_S;
}

static void delayed_samples_are_ignored(void **state)
{
    struct peer_clock clock = {0};
    assert_int_equal(sample(&clock, 1000, 0), 1000);
    for (uint64_t i = 1; i <= 6; i++) {
        assert_int_equal(sample(&clock, 1000 + i, 5 * i), 1000 + 5 * i);
    }
}

static void steps_are_followed(void **state)
{
    struct peer_clock clock = {0};
    assert_int_equal(sample(&clock, 1000, 0), 1000);
    assert_int_equal(sample(&clock, 5000, 1), 5000);
    assert_int_equal(sample(&clock, 1002, 2), 1002);
    peer_clock_interrupt(&clock);
    assert_int_equal(sample(&clock, 1030, 60), 1030);
}

static void drift_is_followed(void **state)
{
    struct peer_clock clock = {0};
    for (uint64_t i = 0; i < 10; i++) {
        assert_int_equal(sample(&clock, 1000 + 99 * i, 100 * i), 1000 + 99 * i);
    }
}

static void the_estimate_saturates(void **state)
{
    struct peer_clock clock = {0};
    peer_clock_sample(&clock, UINT64_MAX, 1);
    assert_int_equal(peer_clock_read(&clock, NS_PER_S), UINT64_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(delayed_samples_are_ignored),
        cmocka_unit_test(steps_are_followed),
        cmocka_unit_test(drift_is_followed),
        cmocka_unit_test(the_estimate_saturates),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
