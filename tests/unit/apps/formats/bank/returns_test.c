/* A return makes a whole order due again, so it needs proof and the right order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/story.h"

#define ALONE(amount, more) DOCUMENT(STATEMENT(amount, ENTRY(amount, "20", "RETURN01", more)))
#define CREDIT(amount, more) ALONE(IN(amount), more)
#define DEBIT(amount, more) ALONE(OUT(amount), more)
#define CHARGES(amount) TAG(Chrgs, AMOUNT(amount))
#define ORIGINAL(amount) TAG(AmtDtls, TAG(InstdAmt, AMOUNT(amount)))
#define SWIFT_CREDIT(amount, type, more)                                                           \
    MT940(amount, ":61:2608200820C" amount type "NONREF//RETURN01\n" more "\n")
#define ROW(cells) "date;amount;text;type;charges\n2026-08-20;" cells "\n"

static void book(const char *ref, struct match_order *o)
{
    (void)office_book(
        &office,
        (struct match_booking){.ref = ref, .who = o->who, .cents = o->cents, .day = o->due}, o);
}

/* Without lines, so that a return may come in any format. */
static void begin_booked(void)
{
    begin(NULL);
    office.fees = "home";
    book("PAYOUT01", &office.orders[CT1_1]);
    book("BATCH001#1", &office.orders[DD1_1]);
    book("BATCH001#2", &office.orders[DD1_2]);
}

static void unproven_returns_are_questions(void **state)
{
    static const char *const FILES[] = {
        CREDIT("0.01", ONE(ID("CT1-1") DEBTOR(ZOE))),
        CREDIT("6", ONE(ID("CT1-1") DEBTOR(BOB))),
        CREDIT("6", ONE(ID("CT1-1") CHARGES("1"))),
        CREDIT("6", ONE(ID("CT1-1") RETURNED)),
        CREDIT("6", ONE(ID("CT1-1") RETURNED CHARGES("0.99"))),
        CREDIT("6", ONE(CREDITOR(BOB) RETURNED ORIGINAL("7"))),
        CREDIT("6", TAG(RvslInd, "true") ONE(ID("CT1-1"))),
        SWIFT_CREDIT("6,", "NTRF", ":86:166?20EREF+CT1-1"),
        SWIFT_CREDIT("6,", "NTRF", "/CHGS/EUR1,/\n:86:/RTRN/AC04/EREF/CT1-1"),
        SWIFT_CREDIT("6,", "NRTI", ":86:EREF+CT1-1 /CHGS/EUR1,/ COAM+1,00"),
        ROW("0.01;EREF+CT1-1;transfer;"),
        ROW("6.00;/RTRN/AC04 CT1-1;transfer;1.00"),
        ROW("6.00;EREF+CT1-1;return;"),
        DEBIT("13", ONE(ID("DD1-1"))),
        DEBIT("13", CODE("IDDT", "CHRG") ONE(ID("DD1-1") RETURNED)),
        DEBIT("25.01", ONE(ID("DD1-1") RETURNED)),
        ROW("-13.00;/RTRN/AM04/EREF/DD1-1;debit;3.00"),
        ROW("-30.00;DD1-1 DD1-2;return;"),
    };
    for (size_t i = 0; i < sizeof FILES / sizeof *FILES; i++) {
        begin_booked();
        const char *told = import(FILES[i]);
        if (strncmp(told, "left ", 5) != 0 ||
            strstr(waiting()->why, "does not state a return") == NULL) {
            fail_msg("file %zu: %s", i, told);
        }
    }
}

static void proven_returns_are_booked_with_their_fee(void **state)
{
    static const struct {
        const char *file, *who;
        int64_t fee;
    } CASES[] = {
        {CREDIT("7", ONE(ID("CT1-1"))), "p02", 0},
        {CREDIT("6", ONE(ID("CT1-1") RETURNED CHARGES("0.40") CHARGES("0.60"))), "p02", 100},
        {CREDIT("6", CODE("ICDT", "RRTN") CHARGES("1") ONE(ID("CT1-1"))), "p02", 100},
        {CREDIT("6", ONE(ID("CT1-1") RETURNED TAG(Chrgs, TAG(TtlChrgsAndTaxAmt, "1")))), "p02",
         100},
        {SWIFT_CREDIT("7,", "NTRF", ":86:/RTRN/AC04/IBAN/" BOB), "p02", 0},
        {SWIFT_CREDIT("6,", "NTRF", "/OCMT/EUR7,//CHGS/EUR1,/\n:86:159?20EREF+CT1-1"), "p02", 100},
        {ROW("7.00;EREF+CT1-1;;"), "p02", 0},
        {ROW("6,00;EREF+CT1-1;return;-1,00"), "p02", 100},
        {DEBIT("25", ONE(ID("DD1-1") RETURNED)), "c01", 1500},
        {DEBIT("30", ONE(ID("DD1-1") RETURNED CHARGES("20"))), "c01", 2000},
        {DEBIT("30", ONE(MANDATE("M-1") RETURNED ORIGINAL("10"))), "c01", 2000},
        {DEBIT("13", ONE(MANDATE("M-1") RETURNED CHARGES("3"))), "c01", 300},
        {DEBIT("10", ONE(MANDATE("M-1"))), "c01", 0},
        {ROW("-13.00;EREF+DD1-1;Ruecklastschrift;"), "c01", 300},
        {ROW("-10.00;c01;return;"), "c01", 0},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin_booked();
        const char *told = import(CASES[i].file);
        if (office_total(&office, CASES[i].who) != 0 ||
            office_total(&office, "home") != -CASES[i].fee) {
            fail_msg("file %zu: %s", i, told);
        }
    }
}

static void a_return_keeps_its_reason(void **state)
{
    static const char *const CASES[][2] = {
        {ROW("-10.00;REJET DD1-1 MD06;debit;"), "MD06"},
        {ROW("-10.00;DD1-1;Rejet AC04;"), "AC04"},
        {ROW("-10.00;DD1-1 AM04;Rejet;"), "AM04"},
        {ROW("-10.00;DD1-1 (RR01);Rejet;"), "RR01"},
        {ROW("-10.00;DD1-1 MS03 AC04;Rejet;"), "AC04"},
        {DEBIT("10", TAG(AddtlNtryInf, "REJET DD1-1 MD06")), "MD06"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin_booked();
        assert_contains(import(CASES[i][0]), "returns BATCH001#1");
        assert_string_equal(office_share(&office, "BATCH001#1")->booking.return_code, CASES[i][1]);
    }
}

static void a_return_waits_for_its_order_and_its_fee_for_an_option(void **state)
{
    assert_import(CAMT(20, 20, 30, "20 -13 RETURN01 " ONE(ID("DD1-1") RETURNED)),
                  "left RETURN01 -1300;");
    assert_string_equal(waiting()->named[0], "c01");
    assert_import(CAMT(17, 17, 0, "17 30 BATCH001 " DETAILS(BATCH("DD1"))),
                  "BATCH001#1 c01 1000 DD1-1;BATCH001#2 c02 2000 DD1-2;"
                  "RETURN01 c01 -1000 returns BATCH001#1 AM04;left RETURN01#f -300;");
    office.fees = "home";
    assert_import(NULL, "RETURN01#f home -300;");
}

static void a_return_may_stand_before_its_transfer(void **state)
{
    assert_import(
        CAMT(16, 17, 0, "16 7 RETURN01 " ONE(ID("CT1-1")), "17 -7 BYHAND01 " ONE(CREDITOR(BOB))),
        "BYHAND01 p02 -700 CT1-1;RETURN01 p02 700 returns BYHAND01;");
}

static void an_order_is_returned_once_and_in_full(void **state)
{
    begin_booked();
    assert_import(CAMT(20, 22, 0, "20 -9 RETURN00 " ONE(ID("DD1-1") RETURNED),
                       "21 -10 RETURN01 " ONE(ID("DD1-1")), "22 -10 RETURN02 " ONE(ID("DD1-1"))),
                  "RETURN01 c01 -1000 returns BATCH001#1;left RETURN00 -900;left RETURN02 -1000;");
}

static void the_original_amount_chooses_the_order(void **state)
{
    begin_booked();
    book("EARLIER1", add_order("DD0", "c01", 1300, AUGUST(10)));
    assert_import("Buchungstag;Buchungstext;Verwendungszweck;Mandatsreferenz;Lastschrift "
                  "Ursprungsbetrag;Betrag\n"
                  "20.08.26;LS RUECKBELASTUNG;;M-1;10,00;-13,00\n",
                  "260820D1300-1 c01 -1000 returns BATCH001#1;260820D1300-1#f home -300;");
}

static void a_near_amount_only_suggests_and_names_the_debtor(void **state)
{
    begin_booked();
    assert_import(DEBIT("13", ONE(MANDATE("M-1") RETURNED)), "left RETURN01 -1300;");
    assert_string_equal(waiting()->suggestion, "DD1-1");
    assert_string_equal(waiting()->named[0], "c01");
}

static void a_debit_that_quotes_an_order_suggests_its_return(void **state)
{
    begin_booked();
    assert_import(CSV("20.08.26;-13;;DD1-1 MD06\n"), "left 260820D1300-1 -1300;");
    assert_string_equal(waiting()->suggestion, "DD1-1");
}

static void a_table_may_have_a_column_for_the_reason(void **state)
{
    begin_booked();
    assert_import("Datum;Bedrag;Transactiereferentie;Reden retour\n"
                  "2026-08-20;-13,00;DD1-1;AC04 Rekening opgeheven\n",
                  "260820D1300-1 c01 -1000 returns BATCH001#1 AC04;260820D1300-1#f home -300;");
}

static void equal_debits_are_interchangeable(void **state)
{
    begin_booked();
    book("EARLIER1", add_order("DD0", "c01", 1000, AUGUST(10)));
    assert_import(
        CAMT(20, 21, 0, "20 -10 RETURN01 " ONE(MANDATE("M-1") RETURNED),
             "21 -10 RETURN02 " ONE(ID("DD1-1") RETURNED)),
        "RETURN01 c01 -1000 returns BATCH001#1 AM04;RETURN02 c01 -1000 returns EARLIER1 AM04;");
    assign("RETURN02", "DD1-1");
    assert_import(NULL, "");
}

static void a_later_equal_debit_may_take_the_place_of_a_returned_one(void **state)
{
    begin_booked();
    assert_contains(import(CAMT(20, 20, 0, "20 -10 RETURN01 " ONE(MANDATE("M-1") RETURNED))),
                    "returns BATCH001#1");
    book("LATER001", add_order("DD2", "c01", 1000, AUGUST(19)));
    assert_import(CAMT(21, 21, -10, "21 -10 RETURN02 " ONE(ID("DD1-1") RETURNED)),
                  "RETURN02 c01 -1000 returns LATER001 AM04;");
}

static void a_return_and_an_equal_take_back_may_change_places(void **state)
{
    begin_booked();
    reject((size_t)(add_order("DD2", "c01", 1000, AUGUST(27)) - office.orders), "AM04");
    assign("CREDIT01", "DD2-1");
    assert_import(CAMT(20, 28, 0, "20 -10 RETURN01 " ONE(MANDATE("M-1")), "27 10 CREDIT01",
                       "28 -10 RETURN02 " ONE(ID("DD2-1"))),
                  "CREDIT01 c01 1000;RETURN01 c01 -1000 returns CREDIT01 AM04;RETURN02 c01 -1000 "
                  "returns BATCH001#1;");
}

static void equal_transfers_are_a_question(void **state)
{
    begin_booked();
    book("EARLIER1", add_order("CT0", "p02", -700, AUGUST(10)));
    assert_import(CREDIT("7", ONE(CREDITOR(BOB) RETURNED)), "left RETURN01 700;");
    assign("RETURN01", "p02");
    assert_contains(import(NULL), "name the order");
    assign("RETURN01", "CT0-1");
    assert_import(NULL, "RETURN01 p02 700 returns EARLIER1 AM04;");
}

static void a_whole_batch_is_returned_only_by_a_word_and_holds_nobody(void **state)
{
    begin_booked();
    assert_import(CAMT(20, 21, 0,
                       "20 -31 RETURN01 " ONE(TAG(Refs, TAG(MsgId, "DD1"))
                                                  TAG(RtrInf, TAG(Rsn, TAG(Cd, "AC04")))),
                       "21 -29 RETURN02"),
                  "left RETURN01 -3100;left RETURN02 -2900;");
    assign("RETURN02", "DD1");
    assert_contains(import(NULL), "it does not return all");
    assign("RETURN01", "DD1");
    assert_import(
        NULL,
        "RETURN01#1 c01 -1000 returns BATCH001#1 MS03;RETURN01#2 c02 -2000 returns BATCH001#2 MS03;"
        "RETURN01#f home -100;left RETURN02 -2900;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(unproven_returns_are_questions, begin),
        cmocka_unit_test_setup(proven_returns_are_booked_with_their_fee, begin),
        cmocka_unit_test_setup(a_return_keeps_its_reason, begin),
        cmocka_unit_test_setup(a_return_waits_for_its_order_and_its_fee_for_an_option, begin),
        cmocka_unit_test_setup(a_return_may_stand_before_its_transfer, begin),
        cmocka_unit_test_setup(an_order_is_returned_once_and_in_full, begin),
        cmocka_unit_test_setup(the_original_amount_chooses_the_order, begin),
        cmocka_unit_test_setup(a_near_amount_only_suggests_and_names_the_debtor, begin),
        cmocka_unit_test_setup(a_debit_that_quotes_an_order_suggests_its_return, begin),
        cmocka_unit_test_setup(a_table_may_have_a_column_for_the_reason, begin),
        cmocka_unit_test_setup(equal_debits_are_interchangeable, begin),
        cmocka_unit_test_setup(a_later_equal_debit_may_take_the_place_of_a_returned_one, begin),
        cmocka_unit_test_setup(a_return_and_an_equal_take_back_may_change_places, begin),
        cmocka_unit_test_setup(equal_transfers_are_a_question, begin),
        cmocka_unit_test_setup(a_whole_batch_is_returned_only_by_a_word_and_holds_nobody, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
