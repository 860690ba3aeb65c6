/* Steps of 1, 3, 5 and 10 minutes make quarter-hours. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"

#define R63 "Identifiant PRM;Grandeur metier;Unite;Horodate;Valeur;Pas\n"
#define PRM "30009999000001"
#define ROW(amount, time, watts) PRM ";" amount ";W;2026-06-09 " time ":00;" watts ";PT5M\n"
#define QUARTER(amount, a, b, c)                                                                   \
    ROW(amount, "10:05", a) ROW(amount, "10:10", b) ROW(amount, "10:15", c)

static const struct meter_options NONE = {0};

/* Rows from 10:00 for half an hour. */
static const char *half_hour(const char *unit, int step, int value)
{
    char text[2048];
    snprintf(text, sizeof text, "Start;c01 (%s)\n", unit);
    for (int minute = 0; minute <= 30 - step; minute += step) {
        snprintf(strchr(text, '\0'), 48, "2026-06-09 10:%02d;%d\n", minute, value);
    }
    return try_shares(text, NULL, NONE);
}

static void only_the_sum_is_rounded(void **state)
{
    assert_true(try_gives(try_shares(R63 QUARTER("CONS", "1", "1", "1"), NULL, NONE),
                          "c" PRM " 250/-\n", ""));
    assert_true(try_gives(try_shares(R63 QUARTER("CONS", "1", "1", "0"), NULL, NONE),
                          "c" PRM " 167/-\n", "rounded"));
}

static void rows_show_their_step(void **state)
{
    assert_true(try_gives(half_hour("Wh", 1, 2), "c01 30000/-\nc01 30000/-\n", ""));
    assert_true(try_gives(half_hour("Wh", 3, 7), "c01 35000/-\nc01 35000/-\n", ""));
    assert_true(try_gives(half_hour("W", 5, 100), "c01 25000/-\nc01 25000/-\n", "5 minutes"));
}

static void unusual_steps_are_refused(void **state)
{
    assert_true(try_gives(half_hour("Wh", 2, 20), "", "all rows are 2 minutes apart"));
}

static void a_step_of_ten_minutes_is_halved_without_loss(void **state)
{
    const char *text = "Start;c01 (Wh)\n2026-06-09 10:00;20\n2026-06-09 10:10;30.001\n"
                       "2026-06-09 10:20;40\n";
    assert_true(try_gives(try_shares(text, NULL, NONE), "c01 35001/-\nc01 55000/-\n", ""));
    assert_true(try_gives(half_hour("W", 10, 100), "c01 25000/-\nc01 25000/-\n", "10 minutes"));
}

static void a_quarter_hour_without_a_step_is_missing(void **state)
{
    const char *text = R63 QUARTER("CONS", "4", "4", "4") ROW("CONS", "10:20", "4")
        ROW("CONS", "10:25", "") ROW("CONS", "10:30", "4");
    assert_true(try_gives(try_shares(text, NULL, NONE), "c" PRM " 1000/-\n",
                          "1 quarter-hours lack one of their steps"));
}

static void a_quarter_hour_may_span_two_files(void **state)
{
    assert_true(try_gives(try_shares(R63 ROW("CONS", "10:15", "4"),
                                     R63 ROW("CONS", "10:05", "4") ROW("CONS", "10:10", "4"), NONE),
                          "c" PRM " 1000/-\n", ""));
}

static void a_step_twice_is_refused(void **state)
{
    assert_true(try_gives(
        try_shares(R63 QUARTER("CONS", "4", "4", "4") ROW("CONS", "10:15", "8"), NULL, NONE), "",
        "two readings for one slot"));
}

static void shares_are_added_up_too(void **state)
{
    assert_true(
        try_gives(try_shares(R63 QUARTER("CONS", "8", "8", "8") QUARTER("AUTOCONS", "0", "4", "8"),
                             NULL, NONE),
                  "c" PRM " 2000/1000\n", ""));
}

/* Four hours from 23:00 UTC, in Paris time without offsets. The clocks change at 01:00 UTC. The
 * power is 4 W times the number of the quarter-hour. */
static void check_night(const char *day, int hours_before, int hours_after, int step, bool ends)
{
    static char text[1 << 14];
    char expected[1024] = "";
    snprintf(text, sizeof text, "%s;p01 (W)\n", ends ? "Fin" : "Début");
    for (int minute = 0; minute < 240; minute += step) {
        const int stamp = minute + (ends ? step : 0);
        const int local = stamp - 60 + 60 * (stamp < 120 ? hours_before : hours_after);
        snprintf(strchr(text, '\0'), 48, "%s %02d:%02d;%d\n", day, local / 60, local % 60,
                 4 * (minute / 15));
    }
    for (int quarter = 0; quarter < 16; quarter++) {
        snprintf(strchr(expected, '\0'), 32, "p01 %d/-\n", 1000 * quarter);
    }
    const char *result = try_shares(text, NULL, NONE);
    assert_true(try_gives(result, expected, ""));
    assert_null(strstr(result, "without a reading"));
}

static void the_clocks_change(void **state)
{
    for (int step = 1; step <= 5; step += 2) {
        for (int ends = 0; ends < 2; ends++) {
            check_night("2026-03-29", 1, 2, step, ends);
            check_night("2026-10-25", 2, 1, step, ends);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_sum_is_rounded),
        cmocka_unit_test(rows_show_their_step),
        cmocka_unit_test(unusual_steps_are_refused),
        cmocka_unit_test(a_step_of_ten_minutes_is_halved_without_loss),
        cmocka_unit_test(a_quarter_hour_without_a_step_is_missing),
        cmocka_unit_test(a_quarter_hour_may_span_two_files),
        cmocka_unit_test(a_step_twice_is_refused),
        cmocka_unit_test(shares_are_added_up_too),
        cmocka_unit_test(the_clocks_change),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
