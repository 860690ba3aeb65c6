/* What the keys of a line assign, and what they leave to a person. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/story.h"

#define ALONE(entry) CAMT(17, 31, 0, entry)
#define DEBITS "17 30 BATCH001 " DETAILS(BATCH("DD1"))
#define COLLECTED "BATCH001#1 c01 1000 DD1-1;BATCH001#2 c02 2000 DD1-2;"
#define TAKE_BACK(day) #day " -10 RETURN01 " ONE(ID("DD1-1") RETURNED)
#define FROM(more) "17 10 CREDIT01 " ONE(more)

static void assert_names(const char *who)
{
    assert_int_equal(waiting()->named_count, 1);
    assert_string_equal(waiting()->named[0], who);
}

/* ---- transfers ---- */

static void transfers_of_members_are_not_guessed(void **state)
{
    static const struct {
        const char *entry, *who, *why;
    } CASES[] = {
        {FROM(DEBTOR(ANN)), .who = "c01"},
        {FROM(DEBTOR(ANN) TEXT("instead of DD1-1")), .who = "c01"},
        {FROM(DEBTOR(ANN) TEXT("for DD1")), .who = "c01"},
        {FROM(DEBTOR(BOB) TEXT("P02, July")), .who = "p02"},
        {FROM(DEBTOR(ZOE) TEXT("for c03.")), .who = "c03"},
        {FROM(DEBTOR(ZOE) TEXT("mandate m-2")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0006")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("Rechnung Nr.re 2027/0006, danke")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("RE20270006")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0005+RE-2027-0006")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-00 05")), .who = "c02"},
        {FROM(DEBTOR(BOB) TEXT("RE-2027-0006")), .who = "c02"},
        {FROM(DEBTOR(ZOE) TEXT("solar.au/roof/12")), .who = "c03"},
        {FROM(DEBTOR(ZOE) TEXT("HOME")), .who = "home"},
        {FROM(DEBTOR(ZOE) TEXT("2027-0006")), .why = "its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE 2027-01-05")), .why = "its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-00051")), .why = "its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("PRE-2027-0006")), .why = "its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("solar.au/roof/1")), .why = "its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0005 RE-2027-0105")), .why = "its text names several"},
        {FROM(DEBTOR(ANN) TEXT("RE-2027-0005")), .why = "its text names c02, but"},
        {FROM(DEBTOR(ZOE) TEXT("home insurance")), .why = "its account is not in the list"},
        {FROM(DEBTOR(ZOE) TEXT("c01 and c02")), .why = "its text names several"},
        {FROM(DEBTOR(BOB)), .why = "several in the list have this account"},
        {FROM(DEBTOR(ANN) TEXT("c03")), .why = "its text names c03, but the account"},
        {FROM(MANDATE("M-9") DEBTOR(ZOE)), .why = "no open order"},
        {"17 -10 DEBIT001 " ONE(CREDITOR(ANN)), .why = "no open order"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin(state);
        const char *told = import(ALONE(CASES[i].entry));
        if (CASES[i].who != NULL && office_total(&office, CASES[i].who) != 1000) {
            fail_msg("case %zu: %s", i, told);
        }
        if (CASES[i].why != NULL) {
            assert_contains(waiting()->why, CASES[i].why);
        }
        assert_int_equal(office.orders[DD1_1].state, MATCH_OPEN);
    }
}

static void a_creditor_reference_names_its_party(void **state)
{
    static const char *const KNOWN[] = {"539007547034"};
    office.contracts[0].known = KNOWN;
    office.contracts[0].known_count = 1;
    assert_import(ALONE(FROM(TEXT("RF18 5390 0754 7034"))), "CREDIT01 539007547034 1000;");
}

static void shortened_numbers_and_names_only_suggest(void **state)
{
    static const char *const CASES[][2] = {
        {FROM(DEBTOR(ZOE) TEXT("2027-0005")), "c02"},
        {FROM(DEBTOR(ZOE) TEXT("RE 2027-5")), "c02"},
        {FROM(TAG(RltdPties, TAG(Dbtr, TAG(Nm, "ARBOR, Ann")))), "c01"},
        {FROM(TAG(RltdPties, TAG(Dbtr, TAG(Nm, "A. Arbor")))), "c01"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin(state);
        assert_import(ALONE(CASES[i][0]), "left CREDIT01 1000;");
        assert_string_equal(waiting()->suggestion, CASES[i][1]);
        assert_names(CASES[i][1]);
    }
}

static void a_name_may_stand_in_the_text_of_a_table(void **state)
{
    assert_import(CSV("17.08.26;9;;VIR SEPA MME ANN ARBOR ENERGIE\n"), "left 260817C900-1 900;");
    assert_string_equal(waiting()->suggestion, "c01");
    assert_names("c01");
}

static void a_payment_for_several_names_them_all(void **state)
{
    static const char *const ENTRIES[] = {
        "17 17 CREDIT01 " ONE(DEBTOR(ZOE) TEXT("RE-2027-0005 RE-2027-0105")),
        "17 17 CREDIT01 " ONE(DEBTOR(ZOE) TEXT("RE-2027-0005 + 0105")),
        "17 17 CREDIT01 " ONE(DEBTOR(ZOE) TEXT("RE-2027-0005/105")),
        "17 17 CREDIT01 " ONE(DEBTOR(ZOE) TEXT("c02 and c03"))};
    for (size_t i = 0; i < sizeof ENTRIES / sizeof *ENTRIES; i++) {
        begin(state);
        assert_import(ALONE(ENTRIES[i]), "left CREDIT01 1700;");
        assert_null(waiting()->suggestion);
        assert_int_equal(waiting()->named_count, 2);
        assert_string_equal(waiting()->named[0], "c02");
        assert_string_equal(waiting()->named[1], "c03");
    }
    begin(state);
    assert_import(ALONE(FROM(DEBTOR(ZOE) TEXT("RE-2027-0005 of 0105"))), "CREDIT01 c02 1000;");
}

static void money_that_went_out_is_not_suggested_as_a_debt(void **state)
{
    assert_import(ALONE("17 -40 DEBIT001 " ONE(CREDITOR(ANN))), "left DEBIT001 -4000;");
    assert_null(waiting()->suggestion);
    assert_names("c01");
}

static void an_account_pays_its_only_unpaid_bill_once(void **state)
{
    static const struct match_document BILL = {
        .number = "2026-17", .who = "b17", .holder = "c01", .cents = 1000};
    office.contracts[0].holders_pay = false;
    office.contracts[0].documents = &BILL;
    office.contracts[0].document_count = 1;
    assert_import(CAMT(2, 4, 0, "2 9 CREDIT01 " ONE(DEBTOR(ANN)), "3 10 CREDIT02 " ONE(DEBTOR(ANN)),
                       "4 10 CREDIT03 " ONE(DEBTOR(ANN))),
                  "CREDIT02 b17 1000;left CREDIT01 900;left CREDIT03 1000;");
}

static void money_from_an_own_account_is_unrelated(void **state)
{
    office.own_iban = ZOE;
    assert_import(CAMT(17, 19, 0, FROM(DEBTOR(ZOE)), "18 -4 DEBIT001 " ONE(CREDITOR(ZOE)),
                       "19 5 CREDIT02 " ONE(DEBTOR(ZOE) TEXT("from c03"))),
                  "CREDIT01 unrelated 1000;DEBIT001 unrelated -400;left CREDIT02 500;");
}

static void a_fee_needs_an_option(void **state)
{
    assert_import(ALONE("17 -1 CHARGE01 " CODE("IDDT", "CHRG") ONE(ID("DD1-2"))),
                  "left CHARGE01 -100;");
    office.fees = "home";
    assert_import(NULL, "CHARGE01 home -100;");
    office.fees = NULL;
    office.skips_fees = true;
    assert_import(CAMT(31, 31, -1, "31 -2 CHARGE02 " CODE("IDDT", "CHRG")),
                  "CHARGE02 unrelated -200;");
}

static void payments_that_cancel_out_still_wait(void **state)
{
    assert_import(ALONE("17 5 MIXED001 " DETAILS(DETAIL(IN("5") TEXT("c01")) DETAIL(IN("2"))
                                                     DETAIL(OUT("2")))),
                  "MIXED001#1 c01 500;left MIXED001#2 200;left MIXED001#3 -200;");
    assign("MIXED001#2", "c02");
    assert_import(NULL, "MIXED001#2 c02 200;left MIXED001#3 -200;");
}

/* ---- orders ---- */

static void an_order_is_found_by_its_id_or_account(void **state)
{
    static const char *const CASES[][2] = {
        {FROM(ID("dd1-1")), "CREDIT01 c01 1000 DD1-1;"},
        {FROM(MANDATE("m-1")), "CREDIT01 c01 1000 DD1-1;"},
        {FROM(TEXT("debit DD1-1")), "CREDIT01 c01 1000 DD1-1;"},
        {"17 -7 PAYOUT01 " ONE(CREDITOR(BOB)), "PAYOUT01 p02 -700 CT1-1;"},
        {FROM(ID("DD1-2")), "left CREDIT01 1000;"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin(state);
        assert_import(ALONE(CASES[i][0]), CASES[i][1]);
    }
    assert_names("c02");
}

static void equal_open_orders_are_a_question(void **state)
{
    (void)add_order("DD2", "c01", 1000, AUGUST(20));
    assert_import(ALONE(FROM(MANDATE("M-1"))), "left CREDIT01 1000;");
    assert_string_equal(waiting()->suggestion, "DD1-1");
    assert_names("c01");
}

static void a_row_that_may_be_a_debit_or_a_transfer_waits(void **state)
{
    assert_import(CSV("17.08.26;10;" ANN), "left 260817C1000-1 1000;");
    assert_string_equal(waiting()->suggestion, "DD1-1");
}

static void an_order_that_is_not_open_is_her_own_payment(void **state)
{
    office.orders[DD1_1].state = MATCH_WITHDRAWN;
    assert_import(CAMT(17, 19, 0, FROM(ID("DD1-1")), "18 20 CREDIT02 " ONE(ID("DD1-2")),
                       "19 20 CREDIT03 " ONE(ID("DD1-2"))),
                  "CREDIT01 c01 1000;CREDIT02 c02 2000 DD1-2;left CREDIT03 2000;");
    assign("CREDIT03", "DD1-2");
    assert_import(CAMT(20, 20, 50, TAKE_BACK(20)),
                  "CREDIT03 c02 2000;RETURN01 c01 -1000 returns CREDIT01 AM04;");
}

static void the_id_of_an_order_before_the_floor_may_be_that_of_a_deleted_one(void **state)
{
    office.floor = AUGUST(18);
    assert_import(
        CAMT(20, 21, 0, "20 10 SOMEBODY " ONE(ID("DD1-1")), "21 10 HERDEBIT " ONE(MANDATE("M-1"))),
        "HERDEBIT c01 1000 DD1-1;left SOMEBODY 1000;");
}

/* ---- batches ---- */

static void a_batch_is_found_however_it_is_shown(void **state)
{
    static const char *const SHOWN[] = {
        DEBITS,
        "17 30 BATCH001 " DETAILS(DETAIL(ID("dd1-1") IN("10")) DETAIL(ID("DD1-2") IN("20"))),
        "17 30 BATCH001 " DETAILS(DETAIL(MANDATE("M-1") IN("10")) DETAIL(MANDATE("m-2") IN("20"))),
        "17 30 BATCH001 " TAG(AddtlNtryInf, "REMISE /PREF/DD1/"),
        "17 30 BATCH001 " ONE(TAG(Refs, TAG(MsgId, "DD1"))),
        "17 30 BATCH001 " CODE("IDDT", "ESDD"),
    };
    for (size_t i = 0; i < sizeof SHOWN / sizeof *SHOWN; i++) {
        begin(state);
        assert_import(ALONE(SHOWN[i]), COLLECTED);
        for (size_t k = 0; k < sizeof SHOWN / sizeof *SHOWN; k++) {
            assert_import(ALONE(SHOWN[k]), "");
        }
    }
}

static void a_total_alone_is_no_proof(void **state)
{
    assert_import(ALONE("17 30 BATCH001"), "left BATCH001 3000;");
    assert_string_equal(waiting()->suggestion, "DD1");
    begin(state);
    assert_import(ALONE("28 30 BATCH001 " CODE("IDDT", "ESDD")), "left BATCH001 3000;");
    begin(state);
    (void)add_order("DD2", "c03", 3000, AUGUST(27));
    assert_import(ALONE("17 30 BATCH001 " CODE("IDDT", "ESDD")), "left BATCH001 3000;");
}

static void a_smaller_batch_waits_for_the_withdrawal(void **state)
{
    assert_import(ALONE("17 20 BATCH001 " DETAILS(BATCH("DD1"))), "left BATCH001 2000;");
    office.orders[DD1_1].state = MATCH_WITHDRAWN;
    assert_import(NULL, "BATCH001#2 c02 2000 DD1-2;");
}

static void a_batch_may_have_its_withdrawn_orders(void **state)
{
    office.orders[DD1_1].state = MATCH_WITHDRAWN;
    assert_import(ALONE(DEBITS), "BATCH001#1 c01 1000;BATCH001#2 c02 2000 DD1-2;");
}

static void a_file_that_was_sent_twice_waits(void **state)
{
    assert_import(CAMT(17, 18, 0, DEBITS, "18 30 BATCH002 " DETAILS(BATCH("DD1"))),
                  COLLECTED "left BATCH002 3000;");
    assign("BATCH002", "DD1");
    assert_import(NULL, "BATCH002#1 c01 1000;BATCH002#2 c02 2000;");
}

/* ---- rejected orders ---- */

#define CANCELLED "BATCH001#1 rejected 1000;RETURN01 rejected -1000;"

static void a_net_batch_lacks_its_rejected_orders(void **state)
{
    reject(DD1_1, "AM04");
    assert_import(ALONE("17 20 BATCH001 " CODE("IDDT", "ESDD")), "BATCH001#2 c02 2000 DD1-2;");
}

static void a_wholly_rejected_batch_needs_no_id(void **state)
{
    reject(DD1_1, "AM04");
    reject(DD1_2, "AM04");
    assert_import(CAMT(17, 17, 0, "17 10 BATCH001 " CODE("IDDT", "ESDD")), "left BATCH001 1000;");
    assert_import(CAMT(18, 18, 10, TAKE_BACK(18)), CANCELLED);
}

static void a_gross_batch_and_its_take_back_wait_for_each_other(void **state)
{
    reject(DD1_1, "AM04");
    assert_import(CAMT(17, 17, 0, DEBITS), "BATCH001#2 c02 2000 DD1-2;left BATCH001#f 1000;");
    assert_names("c01");
    assert_import(CAMT(18, 18, 30, TAKE_BACK(18)), CANCELLED);

    begin(state);
    reject(DD1_1, "AM04");
    assert_import(CAMT(16, 16, 0, "16 -10 RETURN01 " ONE(MANDATE("M-1") RETURNED)),
                  "left RETURN01 -1000;");
    assert_names("c01");
    assert_import(CAMT(17, 17, -10, DEBITS), "BATCH001#2 c02 2000 DD1-2;" CANCELLED);
}

static void a_take_back_does_not_return_her_own_transfer(void **state)
{
    reject(DD1_1, "AM04");
    assert_import(CAMT(15, 17, 0, "15 10 CREDIT01 " ONE(DEBTOR(ANN)),
                       "16 -10 RETURN01 " ONE(ID("DD1-1")), DEBITS),
                  "CREDIT01 c01 1000;BATCH001#2 c02 2000 DD1-2;" CANCELLED);
}

static void a_bank_may_treat_rejected_orders_differently(void **state)
{
    (void)add_order("DD1", "c03", 400, AUGUST_17);
    (void)add_order("DD1", "home", 500, AUGUST_17);
    reject(DD1_1, "AM04");
    reject(DD1_2 + 1, "AC04");
    reject(DD1_2 + 2, "AC04");
    office.fees = "home";
    assert_import(CAMT(17, 18, 0, "17 35 BATCH001 " DETAILS(BATCH("DD1")),
                       "18 -13 RETURN01 " ONE(ID("DD1-1") RETURNED)),
                  "BATCH001#2 c02 2000 DD1-2;" CANCELLED
                  "RETURN01#f home -300;left BATCH001#f 500;");
    assert_import(CAMT(19, 19, 22, "19 -5 RETURN02 " ONE(ID("DD1-4"))),
                  "BATCH001#4 rejected 500;RETURN02 rejected -500;");
}

static void a_rejected_transfer_is_taken_back_too(void **state)
{
    (void)add_order("CT2", "c01", -400, AUGUST_17);
    reject((size_t)(add_order("CT2", "c02", -500, AUGUST_17) - office.orders), "AC04");
    office.fees = "home";
    assert_import(CAMT(17, 17, 9, "17 -9 BATCH001 " DETAILS(BATCH("CT2"))),
                  "BATCH001#1 c01 -400 CT2-1;left BATCH001#f -500;");
    assert_import(CAMT(18, 18, 0, "18 5 RETURN01 " ONE(ID("CT2-2"))),
                  "BATCH001#2 rejected -500;RETURN01 rejected 500;");
}

static void the_credit_of_a_rejected_order_is_not_its_replacement(void **state)
{
    reject(DD1_1, "AM04");
    (void)add_order("DD2", "c01", 1000, AUGUST(24));
    assert_import(
        CAMT(17, 18, 0, FROM(MANDATE("M-1")), "18 -10 RETURN01 " ONE(MANDATE("M-1") RETURNED)),
        "CREDIT01 rejected 1000;RETURN01 rejected -1000;");
    assert_import(CAMT(24, 26, 0, "24 10 CREDIT02 " ONE(MANDATE("M-1")),
                       "26 -10 RETURN02 " ONE(MANDATE("M-1") RETURNED)),
                  "CREDIT02 c01 1000 DD2-1;RETURN02 c01 -1000 returns CREDIT02 AM04;");
}

/* ---- several contracts ---- */

static void begin_two(void)
{
    static const char *const KNOWN[] = {"c01", "w01"};
    static const struct match_document INVOICE = {
        .number = "W-2026-0001", .who = "c01", .cents = 1000};
    begin(NULL);
    office.order_count = 0;
    office.contract_count = 2;
    office.contracts[1] = office.contracts[0];
    office.contracts[1].name = "wind";
    office.contracts[1].known = KNOWN;
    office.contracts[1].known_count = 2;
    office.contracts[1].documents = &INVOICE;
    office.contracts[1].document_count = 1;
}

static void the_strongest_key_chooses_the_contract(void **state)
{
    static const char *const CASES[][2] = {
        {FROM(ID("WD1-1")), "CREDIT01 wind/c01 1000 WD1-1;"},
        {FROM(MANDATE("M-1")), "CREDIT01 wind/c01 1000 WD1-1;"},
        {FROM(DEBTOR(ANN) TEXT("c01 W-2026-0001")), "CREDIT01 wind/c01 1000;"},
        {FROM(TEXT("w01")), "CREDIT01 wind/w01 1000;"},
        {FROM(TEXT("c03")), "CREDIT01 solar/c03 1000;"},
        {FROM(DEBTOR(ANN)), "left CREDIT01 1000;"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin_two();
        (void)add_order("WD1", "wind/c01", 1000, AUGUST_17);
        assert_import(ALONE(CASES[i][0]), CASES[i][1]);
    }
    assert_contains(waiting()->why, "it fits both solar/c01 and wind/c01");
    assert_names("c01");
}

static void a_contract_whose_tables_name_the_payer_comes_first(void **state)
{
    static const struct map NOBODY;
    begin_two();
    office.contracts[0].recorded = &NOBODY;
    assert_import(ALONE(FROM(DEBTOR(ANN))), "CREDIT01 wind/c01 1000;");
    assign("CREDIT01", "solar/c01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 solar/c01 1000;");
}

static void a_share_in_an_absent_contract_is_left_alone(void **state)
{
    struct match_word word = {.ref = "CREDIT01", .to = "c01"};
    const char *file = ALONE(
        "17 10 CREDIT01 " DETAILS(DETAIL(IN("4") DEBTOR(ANN) TEXT("W-2026-0001")) DETAIL(IN("6"))));
    begin_two();
    assert_import(file, "CREDIT01#1 wind/c01 400;left CREDIT01#2 600;");
    assert_true(office_import_text(&office, file, (struct office_request){.has_only_first = true}));
    assert_int_equal(office.result.steps, 0);
    assert_int_equal(waiting()->cents, 600);
    assert_false(office_import(
        &office, NULL,
        (struct office_request){.words = &word, .word_count = 1, .has_only_first = true}));
    assert_contains(office.result.failure, "add --with wind");
}

static void a_booking_of_an_absent_contract_is_not_repeated(void **state)
{
    static const struct match_booking BOOKINGS[] = {
        {.ref = "CREDIT01", .who = "wind/c01", .cents = 1000, .day = AUGUST_17},
        {.ref = "260817C1000-89-1", .who = "wind/c01", .cents = 1000, .day = AUGUST_17},
        {.ref = "OTHERREF",
         .who = "wind/c01",
         .cents = 1000,
         .day = AUGUST_17,
         .account = MATCH_THIS_ACCOUNT}};
    for (size_t i = 0; i < sizeof BOOKINGS / sizeof *BOOKINGS; i++) {
        begin_two();
        (void)office_book(&office, BOOKINGS[i], NULL);
        assert_true(office_import_text(&office, ALONE(FROM(DEBTOR(ANN))),
                                       (struct office_request){.has_only_first = true}));
        assert_contains(waiting()->why, "which is booked for wind/c01");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(transfers_of_members_are_not_guessed, begin),
        cmocka_unit_test_setup(a_creditor_reference_names_its_party, begin),
        cmocka_unit_test_setup(shortened_numbers_and_names_only_suggest, begin),
        cmocka_unit_test_setup(a_name_may_stand_in_the_text_of_a_table, begin),
        cmocka_unit_test_setup(a_payment_for_several_names_them_all, begin),
        cmocka_unit_test_setup(money_that_went_out_is_not_suggested_as_a_debt, begin),
        cmocka_unit_test_setup(an_account_pays_its_only_unpaid_bill_once, begin),
        cmocka_unit_test_setup(money_from_an_own_account_is_unrelated, begin),
        cmocka_unit_test_setup(a_fee_needs_an_option, begin),
        cmocka_unit_test_setup(payments_that_cancel_out_still_wait, begin),
        cmocka_unit_test_setup(an_order_is_found_by_its_id_or_account, begin),
        cmocka_unit_test_setup(equal_open_orders_are_a_question, begin),
        cmocka_unit_test_setup(a_row_that_may_be_a_debit_or_a_transfer_waits, begin),
        cmocka_unit_test_setup(an_order_that_is_not_open_is_her_own_payment, begin),
        cmocka_unit_test_setup(the_id_of_an_order_before_the_floor_may_be_that_of_a_deleted_one,
                               begin),
        cmocka_unit_test_setup(a_batch_is_found_however_it_is_shown, begin),
        cmocka_unit_test_setup(a_total_alone_is_no_proof, begin),
        cmocka_unit_test_setup(a_smaller_batch_waits_for_the_withdrawal, begin),
        cmocka_unit_test_setup(a_batch_may_have_its_withdrawn_orders, begin),
        cmocka_unit_test_setup(a_file_that_was_sent_twice_waits, begin),
        cmocka_unit_test_setup(a_net_batch_lacks_its_rejected_orders, begin),
        cmocka_unit_test_setup(a_wholly_rejected_batch_needs_no_id, begin),
        cmocka_unit_test_setup(a_gross_batch_and_its_take_back_wait_for_each_other, begin),
        cmocka_unit_test_setup(a_take_back_does_not_return_her_own_transfer, begin),
        cmocka_unit_test_setup(a_bank_may_treat_rejected_orders_differently, begin),
        cmocka_unit_test_setup(a_rejected_transfer_is_taken_back_too, begin),
        cmocka_unit_test_setup(the_credit_of_a_rejected_order_is_not_its_replacement, begin),
        cmocka_unit_test_setup(the_strongest_key_chooses_the_contract, begin),
        cmocka_unit_test_setup(a_contract_whose_tables_name_the_payer_comes_first, begin),
        cmocka_unit_test_setup(a_share_in_an_absent_contract_is_left_alone, begin),
        cmocka_unit_test_setup(a_booking_of_an_absent_contract_is_not_repeated, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
