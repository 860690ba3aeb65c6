/* Account numbers, identifiers, texts and days as people type them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/sepa.h"
#include "rules/model/civil.h"

static void numbers_are_read_or_refused(void **state)
{
    static const struct {
        const char *(*read)(const char *, char[SEPA_ID_SIZE]);
        const char *text, *value, *fault;
    } CASES[] = {
        {iban_parse, "DE89370400440532013000", "DE89370400440532013000", NULL},
        {iban_parse, "fr14 2004 1010 0505 0001 3m02 606", "FR1420041010050500013M02606", NULL},
        {iban_parse,
         "IBAN: NL91\xc2\xa0"
         "ABNA-0417.1643 00",
         "NL91ABNA0417164300", NULL},
        {iban_parse, "AT61 1904 3002 3457 3201", "AT611904300234573201", NULL},
        {iban_parse, "DE89370400440532013001", NULL, "check digits"},
        {iban_parse, "DE89370400440532031000", NULL, "check digits"},
        {iban_parse, "DE8937040044053201300", NULL, "too short"},
        {iban_parse, "DE89370400440532013000 DE89370400440532013000", NULL, "too long"},
        {iban_parse, "TR330006100519786457841326", NULL, "no country of SEPA"},
        {iban_parse, "0532013000", NULL, "no IBAN"},
        {iban_parse, "-", NULL, "no IBAN"},
        {sepa_creditor, "DE98ZZZ09999999999", "DE98ZZZ09999999999", NULL},
        {sepa_creditor, "de98 abc 09999999999", "DE98ABC09999999999", NULL},
        {sepa_creditor, "DE97ZZZ09999999999", NULL, "check digits"},
        {sepa_creditor, "DE98ZZZ", NULL, "no creditor"},
        {sepa_bic, "coba de ff xxx", "COBADEFFXXX", NULL},
        {sepa_bic, "ABNANL2A", "ABNANL2A", NULL},
        {sepa_bic, "ABNANL2", NULL, "no BIC"},
        {sepa_bic, "37040044", NULL, "no BIC"},
        {sepa_mandate, "2026/m-007", "2026/m-007", NULL},
        {sepa_mandate, "12345678901234567890123456789012345", "12345678901234567890123456789012345",
         NULL},
        {sepa_mandate, "123456789012345678901234567890123456", NULL, "at most 35"},
        {sepa_mandate, "M_7", NULL, "at most 35"},
        {sepa_mandate, "M//7", NULL, "no //"},
        {sepa_mandate, "M7/", NULL, "no /"},
        {sepa_mandate, "1,23457E+11", NULL, "spreadsheet"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        char value[SEPA_ID_SIZE];
        const char *fault = CASES[i].read(CASES[i].text, value);
        if (CASES[i].fault == NULL) {
            assert_null(fault);
            assert_string_equal(value, CASES[i].value);
        } else {
            assert_non_null(fault);
            assert_non_null(strstr(fault, CASES[i].fault));
        }
    }
    assert_true(iban_in_eea("NO9386011117947"));
    assert_false(iban_in_eea("CH9300762011623852957"));
}

static void texts_come_into_the_character_set(void **state)
{
    static const char *const CASES[][2] = {
        {" Chlo\xc3\xa9  d\xe2\x80\x99\xc5\x92uf ", "Chloe d'OEuf"},
        {"Stra\xc3\x9f"
         "e \xc3\x96l & Co",
         "Strasse Ol + Co"},
        {"\xc5\x81ukasz \xc5\xbdi\xc5\xbek\xc4\x81", "Lukasz Zizka"},
        {"Rene\xcc\x81"
         "e",
         "Renee"},
        {"a<b>\n\"c\"", "a b c"},
        {"\xd0\x98\xd0\xb2\xf0\x9f\x98\x80\xc3", ""},
        {"1234567890123456789 1", "1234567890123456789"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        char text[21];
        sepa_text(CASES[i][0], text, sizeof text);
        assert_string_equal(text, CASES[i][1]);
    }
    char amount[SEPA_AMOUNT_SIZE];
    assert_string_equal(sepa_amount(-5, amount), "-0.05");
    assert_string_equal(sepa_amount(INT64_MIN, amount), "-92233720368547758.08");
}

static void names_are_complete_or_reported(void **state)
{
    static const struct {
        const char *name, *expected;
        bool complete;
    } CASES[] = {
        {"Nguyễn Thị Hồng", "Nguyen Thi Hong", true},
        {"Nguye\u0302\u0303n Thi\u0323", "Nguyen Thi", true},
        {"Đặng Phương", "Dang Phuong", true},
        {"Ọláṣubọ\u1dc4 Ɗanjuma", "Olasubo Danjuma", true},
        {"Məmmədov Lǚ Țiriac", "Mammadov Lu Tiriac", true},
        {"GROẞ ǅemal Soﬁe", "GROSS Dzemal Sofie", true},
        {"O\u02bcNeil\u2011Mül\u00adler", "O'Neil-Muller", true},
        {"12345678901234567890 ", "12345678901234567890", true},
        {"1234567890123456789ß", "1234567890123456789s", false},
        {"Anna Иванова", "Anna", false},
        {"M\ufffdller", "M ller", false},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        char text[21];
        assert_int_equal(sepa_text(CASES[i].name, text, sizeof text), CASES[i].complete);
        assert_string_equal(text, CASES[i].expected);
    }
}

static void days_off_move_on(void **state)
{
    static const char *const CASES[][2] = {
        {"2026-07-14", "2026-07-14"}, {"2026-08-15", "2026-08-17"}, {"2026-04-03", "2026-04-07"},
        {"2027-03-26", "2027-03-30"}, {"2026-05-01", "2026-05-04"}, {"2025-12-25", "2025-12-29"},
        {"2026-12-31", "2026-12-31"}, {"2027-01-01", "2027-01-04"}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        int32_t day = 0;
        char text[CIVIL_DATE_TEXT_MAX];
        assert_int_equal(civil_day_parse(bytes_text(CASES[i][0]), &day), NUM_OK);
        civil_day_print(sepa_business_day(day), text);
        assert_string_equal(text, CASES[i][1]);
    }
}

static void creditor_references_have_check_digits(void **state)
{
    char reference[SEPA_ID_SIZE];
    assert_true(sepa_reference("5390-0754/7034", reference));
    assert_string_equal(reference, "RF18539007547034");
    assert_true(sepa_reference("123456789012345678901", reference));
    assert_false(sepa_reference("1234567890123456789012", reference));
    assert_false(sepa_reference("--", reference));
}

static void reasons_hold_an_account_a_direction_or_a_mandate(void **state)
{
    static const struct {
        const char *code;
        enum sepa_hold hold;
    } CASES[] = {
        {"AC04", SEPA_HOLD_ACCOUNT}, {"MD07", SEPA_HOLD_ACCOUNT}, {"AC06", SEPA_HOLD_DIRECTION},
        {"MD06", SEPA_HOLD_MANDATE}, {"MS02", SEPA_HOLD_MANDATE}, {"SL01", SEPA_HOLD_MANDATE},
        {"SL12", SEPA_HOLD_MANDATE}, {"AM04", SEPA_HOLD_NONE},    {"MS03", SEPA_HOLD_NONE},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assert_int_equal(sepa_hold_of(CASES[i].code), CASES[i].hold);
        assert_int_equal(sepa_final_return(CASES[i].code) == NULL, CASES[i].hold == SEPA_HOLD_NONE);
    }
    assert_int_equal(sepa_hold_of(NULL), SEPA_HOLD_NONE);
}

static void a_mandate_lasts_36_months(void **state)
{
    static const char *const CASES[][2] = {
        {"2027-02-15", "2030-02-15"}, {"2028-02-29", "2031-02-28"}, {"9998-01-01", "9999-12-31"}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        int32_t day = 0;
        char text[CIVIL_DATE_TEXT_MAX];
        assert_int_equal(civil_day_parse(bytes_text(CASES[i][0]), &day), NUM_OK);
        civil_day_print(sepa_mandate_last_day(day), text);
        assert_string_equal(text, CASES[i][1]);
    }
}

static void a_business_code_makes_no_other_creditor(void **state)
{
    assert_true(sepa_same_creditor("DE98ZZZ09999999999", "DE98ABC09999999999"));
    assert_false(sepa_same_creditor("DE98ZZZ09999999999", "DE79ZZZ01234567890"));
    assert_false(sepa_same_creditor("DE98ZZZ09999999999", ""));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_are_read_or_refused),
        cmocka_unit_test(texts_come_into_the_character_set),
        cmocka_unit_test(creditor_references_have_check_digits),
        cmocka_unit_test(names_are_complete_or_reported),
        cmocka_unit_test(reasons_hold_an_account_a_direction_or_a_mandate),
        cmocka_unit_test(a_mandate_lasts_36_months),
        cmocka_unit_test(a_business_code_makes_no_other_creditor),
        cmocka_unit_test(days_off_move_on)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
