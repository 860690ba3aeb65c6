/* Numbers as files write them, to the mWh. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/table/decimal.h"

static void numbers_become_mwh(void **state)
{
    static const struct {
        const char *text;
        int64_t unit, mwh;
        bool rounded;
    } cases[] = {
        {"0.235", 1000000, 235000, false},
        {"235", 1000, 235000, false},
        {"12.5000", 1000, 12500, false},
        {"0.0000005", 1000000, 1, true},
        {"0.0000004", 1000000, 0, true},
        {"0.0000014999", 1000000, 1, true},
        {"1.5E-02", 1000000, 15000, false},
        {"2e2", 1000, 200000, false},
        {"-900", 1000, 900000, false},
        {"999999999999999.999", 1000, INT64_C(999999999999999999), false},
        {"0.100000000000000000000", 1000, 100, false},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct decimal d;
        int64_t mwh = -1;
        bool rounded = false;
        assert_true(decimal_parse(bytes_text(cases[i].text), &d));
        assert_true(decimal_to_mwh(d, cases[i].unit, &mwh, &rounded));
        assert_int_equal(mwh, cases[i].mwh);
        assert_int_equal(rounded, cases[i].rounded);
    }
}

static void other_texts_are_no_numbers(void **state)
{
    static const char *const cases[] = {
        "",   ".",  "-",    "1,5",    "1.2.3", "1 2",     "x",
        "1e", "e5", "0x1f", "1e1234", "1e+",   "1.5 kWh", "1234567890123456789"};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct decimal d;
        assert_false(decimal_parse(bytes_text(cases[i]), &d));
    }
}

static void a_sheet_means_fifteen_digits(void **state)
{
    struct decimal d;
    int64_t mwh;
    bool rounded = false;
    (void)state;
    assert_true(decimal_parse(bytes_text("0.20000000000000001"), &d));
    assert_true(decimal_to_mwh(decimal_of_sheet(d), 1000000, &mwh, &rounded));
    assert_int_equal(mwh, 200000);
    assert_false(rounded);
    assert_true(decimal_parse(bytes_text("0.44699499999999998"), &d));
    assert_true(decimal_to_mwh(decimal_of_sheet(d), 1000000, &mwh, &rounded));
    assert_int_equal(mwh, 446995);
    assert_false(rounded);
}

static void units_are_found_in_any_letter_case(void **state)
{
    (void)state;
    assert_string_equal(unit_read(bytes_text("KWH"))->name, "kWh");
    assert_true(unit_read(bytes_text("kw"))->power);
    assert_null(unit_read(bytes_text("kWh/h")));
    assert_null(unit_read(bytes_text("")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_become_mwh),
        cmocka_unit_test(other_texts_are_no_numbers),
        cmocka_unit_test(a_sheet_means_fifteen_digits),
        cmocka_unit_test(units_are_found_in_any_letter_case),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
