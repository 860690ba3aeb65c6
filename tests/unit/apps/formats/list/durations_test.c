/* An integer that counts time is converted exactly from the stated unit, or refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/energy/meter/try.h"
#include "tests/unit/apps/formats/list/sample.h"

/* The argument's value in the last row, or the first error. The list's second column has it. */
static const char *read_last(const char *argument, const char *above, const char *heading,
                             const char *rows)
{
    static char result[FINDING_TEXT_MAX];
    char text[512];
    char pair[128];
    struct findings f = {0};
    (void)snprintf(text, sizeof text, "%smeter;%s\n%s\n", above, heading, rows);
    (void)snprintf(pair, sizeof pair, "%s=%.*s", argument, (int)strcspn(heading, ";"), heading);
    char *path = try_file("list.csv", text);
    const struct list_options options = {.columns = (const char *[]){pair, NULL}};
    json_t *events = sample_events(path, bytes_text("admit"), &options, &f);
    json_t *args = json_object_get(json_array_get(events, json_array_size(events) - 1), "args");
    char *value = json_dumps(json_object_get(args, argument), JSON_ENCODE_ANY);
    (void)snprintf(result, sizeof result, "%s",
                   f.fault_count > 0 ? f.faults[0].message.text
                   : value == NULL   ? ""
                                     : value);
    free(value);
    try_remove(path);
    json_decref(events);
    findings_done(&f);
    return result;
}

/* Argument, title, heading, rows, and the value or part of the error. */
static void check_all(const char *const (*cases)[5], size_t count, bool refused)
{
    for (size_t i = 0; i < count; i++) {
        const char *const *c = cases[i];
        const char *got = read_last(c[0], c[1], c[2], c[3]);
        if (refused ? strstr(got, c[4]) == NULL : strcmp(got, c[4]) != 0) {
            fail_msg("%s%s with %s gives: %s", c[1], c[2], c[3], got);
        }
    }
}

static void stated_units_are_converted(void **state)
{
    static const char *const CASES[][5] = {
        {"minutes", "", "Uren", "a;3", "180"},
        {"minutes", "", "Arbeitsstunden", "a;2,5", "150"},
        {"minutes", "", "Durée (h)", "a;0.75", "45"},
        {"minutes", "", "Hours per day", "a;2", "120"},
        {"minutes", "", "Uren/dag", "a;2", "120"},
        {"minutes", "", "Duur (uu:mm)", "a;2:30", "150"},
        {"minutes", "", "Duur", "a;2:30:00", "150"},
        {"minutes", "", "minutes", "a;2u30", "150"},
        {"minutes", "", "minutes", "a;2 h 5 min", "125"},
        {"minutes", "", "minutes", "a;1,5 uur", "90"},
        {"minutes", "", "Uren", "a;45 min", "45"},
        {"minutes", "", "Uren", "a;1,75\nb;1,30", "78"},
        {"minutes", "", "Uren (decimaal)", "a;1,30", "78"},
        {"minutes", "", "Duration (h.mm)", "a;1.30", "90"},
        {"minutes", "", "Hours", "a;1.33333333333333", "80"},
        {"minutes", "Durées en heures\n", "Durée", "a;2", "120"},
        {"minutes", ";Stunden\n", "Dauer", "a;2", "120"},
        {"minutes", "", "Duur", ";uren\na;2", "120"},
        {"minutes", "", "Aantal;Eenheid", "a;30;min\nb;2;uur", "120"},
        {"max_days", "", "Weken", "a;2", "14"},
        {"months", "", "Laufzeit in Jahren", "a;1,5", "18"},
        {"every", "", "Interval (min)", "a;5", "300"},
    };
    check_all(CASES, sizeof CASES / sizeof *CASES, false);
}

static void right_numbers_stay(void **state)
{
    static const char *const CASES[][5] = {
        {"minutes", "", "Duur", "a;90", "90"},
        {"minutes", "", "Zorguren (in minuten)", "a;90", "90"},
        {"minutes", "", "Care that day", "a;90", "90"},
        {"minutes", "Uren februari\n", "Duur", "a;90", "90"},
        {"minutes", "Cliënten en uren\n", "Duur", "a;90", "90"},
        {"minutes", "Visits (week 7)\n", "Duur", "a;90", "90"},
        {"minutes", "Budget in hours\n", "minutes", "a;90", "90"},
        {"minutes", "", "minutes;rate;Unit", "a;90;;hour", "90"},
        {"year", "", "Months", "a;2027", "2027"},
    };
    check_all(CASES, sizeof CASES / sizeof *CASES, false);
}

static void doubts_are_refused(void **state)
{
    static const char *const CASES[][5] = {
        {"minutes", "", "Uren", "a;1,5\nb;1,30", "decimal hours"},
        {"minutes", "", "Uren", "a;2.3", "decimal hours"},
        {"minutes", "", "h.mm", "a;1.75", "decimal hours"},
        {"minutes", "", "Uren", "a;1,67", "no whole number of minutes"},
        {"minutes", "", "Uren", "a;0:00:30", "no whole number of minutes"},
        {"minutes", "", "minutes", "a;2:30", "different ways"},
        {"minutes", "", "minutes", ";uren\na;2", "different ways"},
        {"minutes", "", "Uren en minuten", "a;2", "different ways"},
        {"minutes", "", "minutes", "a;2 visits", "unknown"},
        {"minutes", "", "Aantal;Eenheid", "a;1;uur\nb;2;dagdeel", "unknown"},
        {"max_days", "", "Months", "a;1", "no whole number of days"},
    };
    check_all(CASES, sizeof CASES / sizeof *CASES, true);
}

/* -1 if the cell is refused. */
static json_int_t minutes_of_number(const char *number, struct number_format format)
{
    struct findings f = {0};
    const struct list list = {.path = "list.xlsx", .findings = &f};
    const struct cell cell = {.text = bytes_text(number), .number = true, .format = &format};
    const struct list_notation n = {.duration.wanted = TIME_MINUTES};
    json_t *value =
        list_value(&list, &(struct row){0}, &cell, &(struct list_argument){.kind = CELL_INT}, &n);
    const json_int_t minutes = value == NULL ? -1 : json_integer_value(value);
    json_decref(value);
    findings_done(&f);
    return minutes;
}

static void a_workbook_cell_is_read_as_it_is_shown(void **state)
{
    const struct number_format time = {.time = true};
    assert_int_equal(minutes_of_number("0.10416666666666667", time), 150);
    assert_int_equal(minutes_of_number("6.9444444444444447E-4", time), 1);
    assert_int_equal(minutes_of_number("0.125", time), 180);
    assert_int_equal(minutes_of_number("1", time), 1440);
    assert_int_equal(minutes_of_number("46433", time), -1);
    assert_int_equal(minutes_of_number("2", (struct number_format){.text = " h"}), 120);
}

static void a_repeated_key_names_both_lines(void **state)
{
    struct findings f = {0};
    char *path = try_file("list.csv", "who;no\na;1\nb;1\na;2\na;1\n");
    json_decref(sample_events(path, bytes_text("plan"), &(struct list_options){0}, &f));
    assert_int_equal(f.fault_count, 1);
    assert_int_equal(f.faults[0].first.line, 5);
    assert_non_null(strstr(f.faults[0].message.text, "line 2 has the same 'no'"));
    try_remove(path);
    findings_done(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stated_units_are_converted),
        cmocka_unit_test(right_numbers_stay),
        cmocka_unit_test(doubts_are_refused),
        cmocka_unit_test(a_workbook_cell_is_read_as_it_is_shown),
        cmocka_unit_test(a_repeated_key_names_both_lines),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
