/* Tables that each have a part of one day. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/match_books.h"

#define ROW(day, iban, text) day ".08.26;5;" iban ";" text "\n"
#define FIRST ROW("17", ANN, "July")

/* Any two of these are different payments of one day and amount. */
static const char *const ROWS[] = {FIRST, ROW("17", ANN, "August"), ROW("17", "", "c01"),
                                   ROW("17", "", "thanks"), ROW("17", ZOE, "gift")};
/* The morning's table may begin a day earlier, and the afternoon's may end a day later. */
static const char *const OTHER_DAYS[] = {"", "16.08.26;1;;c03\n", "18.08.26;2;;c03\n"};
enum { ROW_COUNT = sizeof ROWS / sizeof *ROWS, DAY_COUNT = sizeof OTHER_DAYS / sizeof *OTHER_DAYS };

static void a_second_payment_is_never_taken_for_the_first(void **state)
{
    for (size_t i = 0; i < (size_t)2 * (ROW_COUNT - 1) * DAY_COUNT; i++) {
        begin(state);
        const char *row = ROWS[1 + (i / 2 / DAY_COUNT)];
        const char *second =
            arena_printf(&books.arena, CSV("%s%s"), row, OTHER_DAYS[i / 2 % DAY_COUNT]);
        if (i % 2 == 0) {
            (void)import_once(CSV(FIRST));
        } else {
            second = arena_printf(&books.arena, "%s\f%s", CSV(FIRST), second);
        }
        const char *told = import_once(second);
        if (total("c01") != 1000 && strstr(told, "left 260817C500-") == NULL) {
            fail_msg("case %zu: %s", i, told);
        }
    }
}

static void the_whole_day_answers_the_question(void **state)
{
    (void)import_once(CSV(FIRST));
    import(CSV(ROW("17", ANN, "August")), "left 260817C500-89");
    (void)import_once(CSV(FIRST ROW("17", ANN, "August")));
    assert_int_equal(total("c01"), 1000);
    import(CSV(ROW("17", ANN, "August")), "");
}

static void the_user_answers_the_question(void **state)
{
    char ref[CAMT_REF_SIZE];
    (void)import_once(CSV(FIRST));
    const char *second = CSV(ROW("17", "", "thanks"));
    assert_int_equal(sscanf(import_once(second), "left %30[^:]", ref), 1);
    say(ref, NULL);
    import(second, "");
    say(ref, "c02");
    (void)import_once(second);
    assert_int_equal(total("c01"), 500);
    assert_int_equal(total("c02"), 500);
}

static void a_day_between_others_is_whole(void **state)
{
    (void)import_once(CSV(FIRST));
    const char *told =
        import_once(CSV("16.08.26;1;;c03\n" ROW("17", ANN, "reworded") "18.08.26;2;;c03\n"));
    assert_null(strstr(told, "left "));
    assert_int_equal(total("c01"), 500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_second_payment_is_never_taken_for_the_first),
        cmocka_unit_test_setup(the_whole_day_answers_the_question, begin),
        cmocka_unit_test_setup(the_user_answers_the_question, begin),
        cmocka_unit_test_setup(a_day_between_others_is_whole, begin)};
    const int failures = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&books.arena);
    return failures;
}
