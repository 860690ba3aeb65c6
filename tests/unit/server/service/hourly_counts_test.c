/* The last day of Status, against the times of all records of a ledger that grows for two days. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/arena.h"
#include "base/clock.h"
#include "proto/service.h"
#include "server/service/hourly_counts.h"
#include "world.h"

#define HOUR_NS (UINT64_C(3600) * NS_PER_S)

static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};
enum { RECORDS = 150 };

static void compare(struct hours *h, const struct world *w, const uint64_t *times,
                    uint64_t clock_ns)
{
    struct arena a;
    struct status_reply r = {.at = {.time_ns = w->head.time_ns, .size = w->head.position},
                             .clock_ns = clock_ns};
    const uint64_t now = clock_ns > w->head.time_ns ? clock_ns : w->head.time_ns;
    arena_init(&a, 1 << 20);
    hourly_counts_report(h, w->ledger, &a, &r);
    assert_int_equal(r.hour_count, HOURS_REPORTED);
    for (size_t i = 0; i < HOURS_REPORTED; i++) {
        const uint64_t hour = now / HOUR_NS + 1 + i - HOURS_REPORTED;
        uint64_t records = 0;
        for (uint64_t k = 0; k < w->head.position; k++) {
            records += times[k] / HOUR_NS == hour;
        }
        assert_int_equal(r.hours[i].from_ns, hour * HOUR_NS);
        assert_int_equal(r.hours[i].records, records);
    }
    arena_done(&a);
}

static void each_record_in_its_hour(void **state)
{
    struct world w;
    struct hours h = {0};
    uint64_t times[RECORDS] = {0};
    (void)state;
    world_open(&w, CONTRACTS, 1);
    assert_int_equal(w.head.position, 0);
    compare(&h, &w, times, w.head.time_ns);
    for (size_t i = 0; i < RECORDS; i++) {
        const struct plan plan = {
            .signers = {KEY_TELLER},
            .on_behalf = "teller",
            .id = (uint8_t)i,
            .actions = {{"test.bank", "split", "{\"who\":\"anna\",\"parts\":3}"}}};
        const struct bytes envelope = world_envelope(&w, &plan);
        /* The block comes a second later: every fifth one on the stroke of an hour. */
        w.time_ns += i % 5 == 0 ? 2 * HOUR_NS - w.time_ns % HOUR_NS - NS_PER_S : i * NS_PER_S;
        (void)world_apply(&w, &envelope, 1);
        assert_int_equal(w.head.position, i + 1);
        times[i] = w.head.time_ns;
        compare(&h, &w, times, times[i]);
        compare(&h, &w, times, times[i] + 5 * HOUR_NS); /* a node that lags */
        compare(&h, &w, times, times[i] - 2 * HOUR_NS); /* the ledger's time is ahead */
    }
    assert_true(times[RECORDS - 1] - times[0] > 48 * HOUR_NS);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(each_record_in_its_hour)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
