/* A finding keeps its format, arguments and options. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "input/findings.h"

static void arguments_are_kept_as_printed(void **state)
{
    static const char *const EXPECTED[] = {"a: %s", "", "02", "18446744073709551615", "1.500", "%"};
    struct findings f = {0};
    (void)state;
    find_fault(&f, NULL, bytes_text(""), "'%.*s'%s at %02d: %llu, %.3f %%", 5, "a: %s; b", "", 2,
               (unsigned long long)UINT64_MAX, 1.5);
    const struct message *m = &f.faults[0].message;
    assert_string_equal(m->text, "'a: %s' at 02: 18446744073709551615, 1.500 %");
    assert_string_equal(m->format, "'%s'%s at %s: %s, %s %s");
    assert_int_equal(m->argument_count, 6);
    for (size_t i = 0; i < m->argument_count; i++) {
        assert_string_equal(m->arguments[i], EXPECTED[i]);
    }
    findings_done(&f);
}

static void long_text_is_cut_but_keeps_later_arguments(void **state)
{
    struct findings f = {0};
    (void)state;
    find_fault(&f, NULL, bytes_text(""), "%1000s %s", "first", "second");
    const struct message *m = &f.faults[0].message;
    assert_int_equal(strlen(m->text), FINDING_TEXT_MAX - 1);
    assert_int_equal(strlen(m->arguments[0]), FINDING_TEXT_MAX - 1);
    assert_string_equal(m->arguments[1], "second");
    findings_done(&f);
}

static void repeated_and_omitted_findings_add_no_option(void **state)
{
    struct findings f = {0};
    (void)state;
    for (int i = 0; i < 2 * (FINDINGS_MAX + 1); i++) {
        find_fault(&f, NULL, bytes_text(""), "kind %d", i / 2);
        findings_suggest(&f, "leave-out", "c01");
    }
    assert_int_equal(f.omitted_faults, 2);
    for (size_t i = 0; i < FINDINGS_MAX; i++) {
        assert_int_equal(f.faults[i].count, 2);
        assert_int_equal(f.faults[i].message.option_count, 1);
        assert_string_equal(f.faults[i].message.options[0].value, "c01");
    }
    findings_done(&f);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(arguments_are_kept_as_printed),
        cmocka_unit_test(long_text_is_cut_but_keeps_later_arguments),
        cmocka_unit_test(repeated_and_omitted_findings_add_no_option),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
