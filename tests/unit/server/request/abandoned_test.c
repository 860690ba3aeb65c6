/* A request that was handed to a leader and given up is on its way until it cannot arrive. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "server/request/abandoned.h"
#include "server/request/inflight.h"

static const uint8_t ID[16] = {7};
static const uint64_t NOW = 1000;

static struct inflight given_up(uint64_t token, uint64_t to)
{
    static uint8_t key[4 + 1 + 16];
    memcpy(key, "anna", 4);
    memcpy(key + 5, ID, sizeof ID);
    return (struct inflight){.state = INFLIGHT_FORWARDED,
                             .token = token,
                             .forwarded_to = to,
                             .key = key,
                             .key_size = sizeof key};
}

static bool has(const struct abandoned_requests *a, uint64_t now)
{
    return abandoned_contains(a, bytes_text("anna"), ID, now);
}

static void test_until_it_cannot_arrive(void **state)
{
    static struct abandoned_requests a;
    static const uint8_t OTHER[16] = {8};
    struct inflight r = given_up(5, 2);
    (void)state;
    assert_false(has(&a, NOW));
    abandoned_add(&a, &r, NOW);
    assert_true(has(&a, NOW + PEER_SILENCE_NS - 1));
    assert_false(has(&a, NOW + PEER_SILENCE_NS));
    assert_false(abandoned_contains(&a, bytes_text("anna"), OTHER, NOW));
    assert_false(abandoned_contains(&a, bytes_text("ann"), ID, NOW));
    abandoned_on_answer(&a, 6);
    abandoned_on_reconnect(&a, 3);
    assert_true(has(&a, NOW));
    abandoned_on_answer(&a, 5);
    assert_false(has(&a, NOW));
    abandoned_add(&a, &r, NOW);
    abandoned_on_reconnect(&a, 2);
    assert_false(has(&a, NOW));
}

static void test_only_what_was_forwarded(void **state)
{
    static struct abandoned_requests a;
    struct inflight r = given_up(5, 2);
    (void)state;
    r.state = INFLIGHT_PROPOSED;
    abandoned_add(&a, &r, NOW);
    assert_false(has(&a, NOW));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_until_it_cannot_arrive),
        cmocka_unit_test(test_only_what_was_forwarded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
