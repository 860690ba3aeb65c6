#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "rules/model/zones.h"

enum { DAY_S = 86400, DAY_1997 = 9862, DAY_2040 = 25567 };

static int64_t midnight(int32_t day, struct civil_zone zone)
{
    struct civil_time t;
    assert_int_equal(civil_day_midnight(day, zone, &t), NUM_OK);
    return t.seconds;
}

static void every_name_is_found_at_its_level(void **state)
{
    size_t at_level[4] = {0};
    for (size_t i = 0; zones_at(i) != NULL; i++) {
        assert_ptr_equal(zones_find(bytes_text(zones_at(i)->name)), zones_at(i));
        at_level[zones_at(i)->level]++;
    }
    assert_int_equal(at_level[1], 6);
    assert_int_equal(at_level[2], 38);
    assert_int_equal(at_level[3], 552);
    assert_null(zones_find(bytes_of("Asia/Dubai\0", 11)));
    assert_null(zones_find(bytes_of(NULL, 0)));
}

/* Includes zones that skip or repeat 00:00, and the day that Samoa left out. */
static void midnight_begins_the_day_in_every_zone(void **state)
{
    uint16_t checked = 0; /* histories are numbered in the order of their first use */
    for (size_t i = 0; zones_at(i) != NULL; i++) {
        const struct civil_zone zone = zones_at(i)->zone;
        struct civil_time t;
        assert_int_equal(civil_day_midnight(DAY_1997 - 1, zone, &t), NUM_CIVIL);
        assert_int_equal(zone_local(zone, midnight(CIVIL_DAY_MAX, zone)) / DAY_S, CIVIL_DAY_MAX);
        for (int32_t day = DAY_1997; day < DAY_2040 && zone.history > checked; day++) {
            const int64_t first = midnight(day, zone);
            if (zone_local(zone, first - 1) / DAY_S >= day ||
                zone_local(zone, first) / DAY_S < day) {
                fail_msg("%s, day %d", zones_at(i)->name, day);
            }
        }
        checked = zone.history > checked ? zone.history : checked;
    }
}

static void compare_with_libc(const char *name, int32_t until_day)
{
    const struct civil_zone zone = zones_find(bytes_text(name))->zone;
    assert_int_equal(setenv("TZ", name, 1), 0);
    tzset();
    for (time_t t = (time_t)DAY_1997 * DAY_S; t < (time_t)until_day * DAY_S;) {
        struct tm local;
        assert_non_null(localtime_r(&t, &local));
        if (zone_local(zone, t) - t != local.tm_gmtoff) {
            fail_msg("%s at %lld: the offset is %ld", name, (long long)t, local.tm_gmtoff);
        }
        /* Minute by minute in the hour before a change. */
        t += zone_local(zone, t + DAY_S) == t + DAY_S + local.tm_gmtoff ? DAY_S
             : zone_local(zone, t + 3600) == t + 3600 + local.tm_gmtoff ? 3600
                                                                        : 60;
    }
}

/* The machine's database may be of another version, so only settled years of unusual zones are
 * compared. After generating the table, set ALL_ZONES to compare everything up to 2100. */
static void offsets_agree_with_libc(void **state)
{
    static const char *const names[] = {
        "Africa/Casablanca", "America/New_York", "America/Nuuk",   "America/Santiago",
        "America/St_Johns",  "Asia/Jerusalem",   "Europe/Tallinn", "Australia/Lord_Howe",
        "Pacific/Apia",      "Pacific/Chatham",  "Asia/Kathmandu", "Antarctica/Troll"};
    if (access("/usr/share/zoneinfo/Pacific/Apia", R_OK) != 0) {
        puts("SKIP: no time zone database");
        skip();
    }
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        compare_with_libc(names[i], 20089); /* 2025 */
    }
    for (size_t i = 0; getenv("ALL_ZONES") != NULL && zones_at(i) != NULL; i++) {
        compare_with_libc(zones_at(i)->name, 47482);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_name_is_found_at_its_level),
        cmocka_unit_test(midnight_begins_the_day_in_every_zone),
        cmocka_unit_test(offsets_agree_with_libc),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
