/* Sending: how many are under way, how long a silent node is waited for, and what progress says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/clock.h"
#include "base/progress.h"
#include "cli/common/pipeline.h"

#define MS(n) ((uint64_t)(n) * NS_PER_MS)

static void answers(struct sending_pace *p, size_t count, uint64_t took_ns)
{
    for (size_t i = 0; i < count; i++) {
        sending_pace_answer(p, took_ns);
    }
}

static void more_are_under_way_while_answers_are_quick(void **state)
{
    (void)state;
    struct sending_pace p;
    sending_pace_begin(&p);
    assert_int_equal(p.window, 2);
    answers(&p, 1, MS(20));
    assert_int_equal(p.window, 2); /* a whole window must have been quick */
    answers(&p, 1, MS(20));
    assert_int_equal(p.window, 3);
    answers(&p, 3, MS(20));
    assert_int_equal(p.window, 4);
    answers(&p, 1000, MS(20));
    assert_int_equal(p.window, SENDING_WINDOW_MAX);
}

static void ordinary_answers_change_nothing(void **state)
{
    (void)state;
    struct sending_pace p;
    sending_pace_begin(&p);
    answers(&p, 2, MS(20));
    answers(&p, 1000, MS(1000));
    assert_int_equal(p.window, 3);
}

static void fewer_are_under_way_when_answers_are_slow(void **state)
{
    (void)state;
    struct sending_pace p;
    sending_pace_begin(&p);
    answers(&p, 1000, MS(20));
    answers(&p, 3, MS(2500));
    assert_int_equal(p.window, SENDING_WINDOW_MAX - 3);
    answers(&p, 1000, MS(2500));
    assert_int_equal(p.window, SENDING_WINDOW_MIN);
    answers(&p, 1, MS(10001)); /* with two of these the ledger would give up on the second */
    assert_int_equal(p.window, 1);
    answers(&p, 1, MS(3000));
    assert_int_equal(p.window, 1);
    answers(&p, 1, MS(1900));
    assert_int_equal(p.window, SENDING_WINDOW_MIN);
}

static void a_busy_node_halves_the_window(void **state)
{
    (void)state;
    struct sending_pace p;
    sending_pace_begin(&p);
    answers(&p, 1000, MS(20));
    static const size_t WANT[] = {4, 2, 1, 1};
    for (size_t i = 0; i < sizeof WANT / sizeof *WANT; i++) {
        sending_pace_busy(&p);
        assert_int_equal(p.window, WANT[i]);
    }
    answers(&p, 1, MS(20));
    assert_int_equal(p.window, 2);
}

static void patience_follows_the_slowest_answers(void **state)
{
    (void)state;
    struct sending_pace p;
    sending_pace_begin(&p);
    assert_true(sending_pace_silence(&p) == SENDING_SILENCE_MIN_NS);
    answers(&p, 1, MS(20));
    assert_true(sending_pace_silence(&p) == SENDING_SILENCE_MIN_NS);
    answers(&p, 1, MS(8000));
    assert_true(sending_pace_silence(&p) == MS(32000));
    answers(&p, 1, MS(20));
    assert_true(sending_pace_silence(&p) == MS(30000)); /* forgotten by and by */
    answers(&p, 1, MS(25000));
    assert_true(sending_pace_silence(&p) == SENDING_SILENCE_MAX_NS);
    answers(&p, 1000, MS(20));
    assert_true(sending_pace_silence(&p) == SENDING_SILENCE_MIN_NS);
}

static void progress_tells_percent_rate_and_time_left(void **state)
{
    (void)state;
    char line[PROGRESS_LINE_SIZE];
    struct progress p = {.unit = "readings", .total = 100000};
    progress_line(&p, 0, 0, "", line);
    assert_string_equal(line, "  0 %  0 of 100000 readings");
    progress_line(&p, 10 * NS_PER_S, 37000, ", sent again 2", line);
    assert_string_equal(line, " 37 %  37000 of 100000 readings, 3700/s, 17 s left, sent again 2");
    progress_line(&p, 20 * NS_PER_S, 99999, "", line); /* a new mark; 100 % only at the end */
    assert_string_equal(line, " 99 %  99999 of 100000 readings, 5000/s, 0 s left");
    progress_line(&p, 21 * NS_PER_S, 100000, "", line);
    assert_string_equal(line, "100 %  100000 of 100000 readings, 4762/s");
}

static void the_rate_follows_a_ledger_that_gets_slower(void **state)
{
    (void)state;
    char line[PROGRESS_LINE_SIZE];
    struct progress p = {.unit = "rows", .total = 1000000};
    progress_line(&p, 15 * NS_PER_S, 150000, "", line);
    progress_line(&p, 30 * NS_PER_S, 151500, "", line);
    progress_line(&p, 45 * NS_PER_S, 153000, "", line);
    assert_string_equal(line, " 15 %  153000 of 1000000 rows, 100/s, 2 h 21 min left");
    p = (struct progress){.unit = "files"};
    progress_line(&p, 2 * NS_PER_S, 4, "", line);
    assert_string_equal(line, "4 files, 2/s");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(more_are_under_way_while_answers_are_quick),
        cmocka_unit_test(ordinary_answers_change_nothing),
        cmocka_unit_test(fewer_are_under_way_when_answers_are_slow),
        cmocka_unit_test(a_busy_node_halves_the_window),
        cmocka_unit_test(patience_follows_the_slowest_answers),
        cmocka_unit_test(progress_tells_percent_rate_and_time_left),
        cmocka_unit_test(the_rate_follows_a_ledger_that_gets_slower),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
