/* Prints an order with all that the writer can write: pain_sample pain.008.001.08; or, for "days",
 * the weekdays of two centuries on which TARGET is closed. */
#include <stdio.h>

#include "apps/formats/bank/pain.h"
#include "rules/model/civil.h"

static int print_closed_days(void)
{
    char text[CIVIL_DATE_TEXT_MAX];
    for (int32_t day = 10957; day < 84006; day++) { /* 2000 to 2199 */
        if (civil_day_weekday(day) <= 5 && sepa_business_day(day) != day) {
            civil_day_print(day, text);
            puts(text);
        }
    }
    return 0;
}

int main(int argc, char **argv)
{
    if (argc != 2 || strcmp(argv[1], "days") == 0) {
        return argc != 2 ? 2 : print_closed_days();
    }
    struct sepa_holder own = {.name = "Energie Roquefort",
                              .iban = "FR1420041010050500013M02606",
                              .creditor = "DE98ZZZ09999999999",
                              .street = "1 rue Haute",
                              .postcode = "12250",
                              .city = "Roquefort",
                              .country = "FR"};
    struct sepa_holder plain = {.iban = "DE89370400440532013000", .mandate = "M-1"};
    struct sepa_holder abroad = {.name = "Kiosk",
                                 .iban = "CH9300762011623852957",
                                 .bic = "TESTCHZZXXX",
                                 .street = "Weg 1",
                                 .postcode = "8000",
                                 .city = "Zurich",
                                 .country = "CH",
                                 .mandate = "12345678901234567890123456789012345",
                                 .signed_day = 20000};
    char long_text[400] = {0};
    memset(long_text, 'x', sizeof long_text - 1);
    sepa_text("B\xc3\xa4"
              "ckerei <M\xc3\xbcller> & S\xc3\xb6hne",
              plain.name, sizeof plain.name);
    const struct pain_payment payments[] = {
        {"B-1", 1, &plain, "\xc3\xa9t\xc3\xa9 <2026> & \"co\"", {0}},
        {"B-2", SEPA_CENTS_MAX, &abroad, long_text, {true, "DE79ZZZ01234567890", "Old Name"}},
        {"B-3", 1250, &plain, "\xe2\x82\xac", {.creditor_name = "Old Name"}}};
    struct pain_batch b = {.collects = strncmp(argv[1], "pain.008", 8) == 0,
                           .id = "B",
                           .made_s = 1786000000,
                           .due = 20682,
                           .own = &own,
                           .payments = payments,
                           .count = 3};
    struct buf out;
    b.edition = strcmp(argv[1], pain_name(PAIN_2009, b.collects)) == 0 ? PAIN_2009 : PAIN_2019;
    buf_init(&out, 1 << 20);
    pain_write(&b, &out);
    fwrite(out.data, 1, out.size, stdout);
    buf_done(&out);
    return 0;
}
