/* The leader gathers requests under load, but neither on a slow link nor for a full block. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/clock.h"
#include "server/request/block_pace.h"

enum { REQUEST_BYTES = 300, SETTLED = 100 };

struct leader {
    struct block_pace pace;
    uint64_t term, index, now_ns;
};

static void propose(struct leader *l, bool lone)
{
    block_pace_proposed(&l->pace, (struct paced_block){l->term, ++l->index, l->now_ns, lone});
}

/* Enough blocks of this duration for the estimates to settle. */
static void run_blocks(struct leader *l, uint64_t ms, bool lone)
{
    for (int i = 0; i < SETTLED; i++) {
        propose(l, lone);
        block_pace_applied(&l->pace, l->index - 1, l->now_ns);
        l->now_ns += ms * NS_PER_MS;
        block_pace_applied(&l->pace, l->index, l->now_ns);
    }
}

/* Of a request that arrives directly after a proposal, rounded. */
static uint64_t wait_ms(struct leader l)
{
    propose(&l, false);
    return (block_pace_wait_ns(&l.pace, REQUEST_BYTES, l.now_ns) + NS_PER_MS / 2) / NS_PER_MS;
}

static void test_load_adds_to_the_wait(void **state)
{
    (void)state;
    struct leader l = {.term = 1};
    assert_int_equal(wait_ms(l), 0);
    run_blocks(&l, 1, true);
    assert_int_equal(wait_ms(l), 0);
    run_blocks(&l, 8, false);
    assert_int_equal(wait_ms(l), 7);
    struct leader next = l;
    propose(&next, false);
    assert_int_equal(block_pace_wait_ns(&next.pace, BLOCK_PACE_FULL_BYTES, l.now_ns), 0);
    assert_int_equal(block_pace_wait_ns(&next.pace, REQUEST_BYTES, l.now_ns + 7 * NS_PER_MS), 0);
    run_blocks(&l, 500, false);
    assert_int_equal(wait_ms(l), BLOCK_PACE_WAIT_NS_MAX / NS_PER_MS);
    run_blocks(&l, 1, false);
    assert_int_equal(wait_ms(l), 0);
}

static void test_slow_link_keeps_pipelining(void **state)
{
    (void)state;
    struct leader l = {.term = 1};
    run_blocks(&l, 40, false);
    assert_int_equal(wait_ms(l), 0);
    run_blocks(&l, 43, false);
    assert_int_equal(wait_ms(l), 3);
}

static void test_link_becomes_slow(void **state)
{
    (void)state;
    struct leader l = {.term = 1};
    run_blocks(&l, 1, true);
    run_blocks(&l, 40, true);
    assert_int_equal(wait_ms(l), 0);
}

static void test_new_term_forgets(void **state)
{
    (void)state;
    struct leader l = {.term = 1};
    run_blocks(&l, 1, true);
    run_blocks(&l, 8, false);
    l.term++;
    assert_int_equal(wait_ms(l), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_load_adds_to_the_wait),
        cmocka_unit_test(test_slow_link_keeps_pipelining),
        cmocka_unit_test(test_link_becomes_slow),
        cmocka_unit_test(test_new_term_forgets),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
