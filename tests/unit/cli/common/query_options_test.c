/* Days and times of --since and --until as the bounds of a statement. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cli/common/query_options.h"

#define SECONDS(s) (UINT64_C(s) * NS_PER_S)

static void days_begin_and_end_at_midnight_of_the_zone(void **state)
{
    static const struct option SINCE = {"since", "DAY", "", false};
    static const struct option UNTIL = {"until", "DAY", "", false};
    static const struct {
        const char *zone, *text;
        uint64_t from_ns, until_ns;
    } CASES[] = {
        {"UTC", "2026-07-01", SECONDS(1782864000), SECONDS(1782950400)},
        {"Europe/Paris", "2026-07-01", SECONDS(1782856800), SECONDS(1782943200)},
        {"Europe/Paris", "2026-03-29", SECONDS(1774738800), SECONDS(1774821600)}, /* 23 hours */
        {"Europe/Paris", "2026-10-25", SECONDS(1792879200), SECONDS(1792969200)}, /* 25 hours */
        {"Europe/Paris", "2026-07-01T02:00:00.5+02:00", SECONDS(1782864000) + NS_PER_S / 2,
         SECONDS(1782864000) + NS_PER_S / 2},
        {"Europe/Paris", "0001-01-01", 1, 1},
        {"Europe/Paris", "1970-01-01T00:00:00Z", 1, 1},
        {"Europe/Paris", "9999-12-31", UINT64_MAX, UINT64_MAX},
    };
    static struct given g = {.value_count = 2, .values = {{&SINCE, ""}, {&UNTIL, ""}}};
    (void)state;
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct civil_zone zone;
        uint64_t from_ns = 0;
        uint64_t until_ns = 0;
        g.values[0].value = g.values[1].value = CASES[i].text;
        assert_int_equal(civil_zone_parse(bytes_text(CASES[i].zone), &zone), NUM_OK);
        assert_true(reading_times(&g, zone, &from_ns, &until_ns));
        assert_int_equal(from_ns, CASES[i].from_ns);
        assert_int_equal(until_ns, CASES[i].until_ns);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(days_begin_and_end_at_midnight_of_the_zone)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
