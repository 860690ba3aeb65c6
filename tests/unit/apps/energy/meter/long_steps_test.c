/* Half-hours and hours are divided into quarter-hours, and a missing reading stays missing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"

#define STATED "Start;End;c01 (Wh);c01_shared (Wh)\n"
#define SPAN(from, until, cells) "2026-06-09 " from ";2026-06-09 " until ";" cells "\n"
#define PLAIN "Start;c01 (Wh)\n"
#define ROW(time, wh) "2026-06-09 " time ";" wh "\n"
#define TWICE(line) line line
#define TEN "c01 10000/-\n"
#define TWENTY "c01 20000/-\n"

static const struct meter_options QUARTERS = {.slots = METER_SLOTS_QUARTERS};

static const char HALVES[] = PLAIN ROW("10:00", "20") ROW("10:30", "20") ROW("11:00", "20")
    ROW("11:30", "20") ROW("12:00", "20");

static void a_reading_and_its_share_are_divided_without_loss(void **state)
{
    assert_true(
        try_gives(try_shares(STATED SPAN("10:00", "11:00", "80.003;40.001"), NULL, QUARTERS),
                  "c01 20003/10001\nc01 20000/10000\nc01 20000/10000\nc01 20000/10000\n", ""));
}

static void regular_rows_show_their_step(void **state)
{
    assert_true(
        try_gives(try_shares(HALVES, NULL, QUARTERS), TWICE(TWICE(TWICE(TEN))) TWICE(TEN), ""));
}

static void a_missing_half_hour_stays_missing(void **state)
{
    char text[512];
    snprintf(text, sizeof text, "%s%s", HALVES, ROW("13:00", "40") ROW("13:30", "40"));
    assert_true(try_gives(try_shares(text, NULL, QUARTERS),
                          TWICE(TWICE(TWICE(TEN))) TWICE(TEN) TWICE(TWICE(TWENTY)),
                          "without a reading"));
}

static void missing_quarter_hours_are_not_filled(void **state)
{
    const char *text =
        PLAIN ROW("10:00", "20") ROW("10:15", "20") ROW("10:30", "20") ROW("11:00", "20")
            ROW("11:30", "20") ROW("11:45", "20") ROW("12:00", "20") ROW("12:15", "20");
    assert_true(try_gives(try_shares(text, NULL, QUARTERS), TWICE(TWICE(TWICE(TWENTY))),
                          "2 slots without a reading"));
}

static void a_few_rows_need_their_step(void **state)
{
    const char *text = PLAIN ROW("10:00", "20") ROW("10:30", "20");
    struct meter_options o = QUARTERS;
    assert_true(try_gives(try_shares(text, NULL, o), "", "give --step 15, 30 or 60"));
    o.step_s = 900;
    assert_true(try_gives(try_shares(text, NULL, o), TWICE(TWENTY), ""));
    o.step_s = 1800;
    assert_true(try_gives(try_shares(text, NULL, o), TWICE(TWICE(TEN)), ""));
}

static void regular_blanks_need_an_answer(void **state)
{
    const char *text = PLAIN ROW("10:00", "20") ROW("10:15", "") ROW("10:30", "20") ROW("10:45", "")
        ROW("11:00", "20") ROW("11:15", "") ROW("11:30", "20") ROW("11:45", "");
    struct meter_options o = QUARTERS;
    assert_true(try_gives(try_shares(text, NULL, o), "", "--steps split"));
    o.sizes_are_right = true;
    assert_true(try_gives(try_shares(text, NULL, o), TWICE(TWICE(TWENTY)), ""));
    o.split_steps = true;
    assert_true(try_gives(try_shares(text, NULL, o), TWICE(TWICE(TWICE(TEN))), ""));
}

static void a_reading_within_another_is_refused(void **state)
{
    assert_true(try_gives(try_shares(STATED SPAN("10:00", "11:00", "80;"),
                                     STATED SPAN("10:45", "11:00", "20;"), QUARTERS),
                          "", "two readings for one slot"));
}

static void only_undivided_slots_need_one_step(void **state)
{
    char quarters[512] = "Start;c02 (Wh)\n";
    for (int i = 0; i < 10; i++) {
        snprintf(strchr(quarters, '\0'), 32, "2026-06-09 %d:%02d;20\n", 10 + i / 4, i % 4 * 15);
    }
    struct meter_options o = {.slots = METER_SLOTS_ALIKE};
    assert_non_null(strstr(try_shares(HALVES, quarters, o), "FAULT"));
    o.slots = METER_SLOTS_AS_READ;
    assert_null(strstr(try_shares(HALVES, quarters, o), "FAULT"));
    assert_true(try_gives(try_shares(HALVES, quarters, QUARTERS),
                          TWICE(TWICE(TWICE(TEN "c02 20000/-\n"))) TWICE(TEN "c02 20000/-\n"), ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_reading_and_its_share_are_divided_without_loss),
        cmocka_unit_test(regular_rows_show_their_step),
        cmocka_unit_test(a_missing_half_hour_stays_missing),
        cmocka_unit_test(missing_quarter_hours_are_not_filled),
        cmocka_unit_test(a_few_rows_need_their_step),
        cmocka_unit_test(regular_blanks_need_an_answer),
        cmocka_unit_test(a_reading_within_another_is_refused),
        cmocka_unit_test(only_undivided_slots_need_one_step),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
