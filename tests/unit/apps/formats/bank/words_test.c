/* What a person decides about a line, and how it is undone. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/story.h"

#define UNKNOWN "17 10 CREDIT01 " ONE(DEBTOR(ZOE))
#define DEBITS "17 30 BATCH001 " DETAILS(BATCH("DD1"))
#define COLLECTED "BATCH001#1 c01 1000 DD1-1;BATCH001#2 c02 2000 DD1-2;"
#define OBJECTION TAG(RtrInf, TAG(Rsn, TAG(Cd, "MD06")))
#define CANCELLED "BATCH001#1 rejected 1000;RETURN01 rejected -1000;"

static void a_line_is_assigned_skipped_and_undone(void **state)
{
    assert_import(CAMT(17, 17, 0, UNKNOWN), "left CREDIT01 1000;");
    skip_line("CREDIT01");
    assert_import(NULL, "CREDIT01 unrelated 1000;");
    assign("CREDIT01", "c01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 c01 1000;");
    assign("CREDIT01#r1", "c02");
    assert_import(NULL, "undo CREDIT01#r1;CREDIT01 c02 1000;");
    undo("CREDIT01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r2 undecided 1000;left CREDIT01 1000;");
    assert_int_equal(office_total(&office, "c01"), 0);
    assert_int_equal(office_total(&office, "c02"), 0);
}

static void keys_leave_an_undone_line_alone(void **state)
{
    const char *file = CAMT(17, 17, 0, "17 10 CREDIT01 " ONE(DEBTOR(ANN)));
    assert_import(file, "CREDIT01 c01 1000;");
    undo("CREDIT01");
    assert_contains(import(NULL), "left CREDIT01 1000;");
    assert_import(file, "left CREDIT01 1000;");
    assert_string_equal(waiting()->named[0], "c01");
}

static void a_payment_is_split_and_joined_again(void **state)
{
    struct match_share shares[] = {{"c01", 400}, {"c02", 500}};
    const struct match_word split = {.ref = "CREDIT01", .shares = shares, .share_count = 2};
    say(split);
    assert_contains(import(CAMT(17, 17, 0, UNKNOWN)),
                    "the shares add up to 9.00, but it is for 10.00");
    shares[1].cents = 600;
    say(split);
    assert_import(CAMT(17, 17, 0, UNKNOWN), "CREDIT01 c01 400;CREDIT01#r1 c02 600;");
    assign("CREDIT01", "c01");
    assert_import(NULL, "undo CREDIT01#r1;undo CREDIT01;CREDIT01#r2 c01 1000;");
}

static void an_impossible_word_stores_nothing(void **state)
{
    static const char *const CASES[][3] = {{"CREDIT02", "c01", "no line has the reference"},
                                           {"CREDIT01#2", "c01", "no line has the reference"},
                                           {"CREDIT01#f", "c01", "no line has the reference"},
                                           {"CREDIT01", "DD1-2", "is for 20.00"},
                                           {"CREDIT01", "DD1", "has another total"},
                                           {"CREDIT01", "CT1", "does not return all"}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        assign(CASES[i][0], CASES[i][1]);
        assert_contains(import(CAMT(17, 17, 0, UNKNOWN)), CASES[i][2]);
    }
}

static void a_party_gets_the_order_that_the_bank_shows(void **state)
{
    assign("CREDIT01", "c01");
    assign("DEBIT001", "p02");
    assert_import(CAMT(17, 17, 0, "17 10 CREDIT01 " ONE(MANDATE("M-9")), "17 -7 DEBIT001"),
                  "CREDIT01 c01 1000 DD1-1;DEBIT001 p02 -700 CT1-1;");
}

static void an_order_that_was_booked_by_mistake_is_open_again(void **state)
{
    assign("CREDIT01", "DD1-1");
    assert_import(CAMT(17, 17, 0, UNKNOWN, DEBITS), "CREDIT01 c01 1000 DD1-1;left BATCH001 3000;");
    assign("CREDIT01", "c03");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 c03 1000;" COLLECTED);
}

static void a_batch_takes_an_order_that_has_become_open_since(void **state)
{
    assign("CREDIT01", "DD1-1");
    assign("BATCH001", "DD1");
    assert_contains(import(CAMT(17, 17, 0, UNKNOWN, "17 30 BATCH001")), "BATCH001#1 c01 1000;");
    assign("CREDIT01", "c03");
    assign("BATCH001", "DD1");
    assert_contains(import(NULL), "BATCH001#1r1 c01 1000 DD1-1;");
    assert_int_equal(office_total(&office, "c01"), 1000);
}

static void a_batch_takes_back_a_share_whose_order_was_withdrawn_since(void **state)
{
    assert_import(CAMT(17, 17, 0, DEBITS), COLLECTED);
    assign("BATCH001#2", "c03");
    (void)import(NULL);
    office.orders[DD1_2].state = MATCH_WITHDRAWN;
    assign("BATCH001", "DD1");
    (void)import(NULL);
    assert_int_equal(office_total(&office, "c02"), 2000);
    assert_int_equal(office_total(&office, "c03"), 0);
}

static void a_transfer_that_was_taken_for_her_order_frees_it(void **state)
{
    assign("CREDIT01", "DD1-1");
    (void)import(CAMT(17, 17, 0, UNKNOWN));
    assign("CREDIT01", "c01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 c01 1000;");
    assert_int_equal(office.orders[DD1_1].state, MATCH_OPEN);
}

static void parts_are_decided_alone(void **state)
{
    assert_import(CAMT(17, 18, 0, DEBITS,
                       "18 9 CREDIT01 " DETAILS(DETAIL(IN("4") TEXT("c01")) DETAIL(IN("5")))),
                  COLLECTED "CREDIT01#1 c01 400;left CREDIT01#2 500;");
    assign("CREDIT01#1", "c02");
    assert_import(NULL, "undo CREDIT01#1;CREDIT01#1r1 c02 400;left CREDIT01#2 500;");
    skip_line("CREDIT01#2");
    undo("BATCH001#2");
    assert_import(NULL, "CREDIT01#2 unrelated 500;undo BATCH001#2;BATCH001#2r1 undecided 2000;left "
                        "BATCH001#2 2000;");
    assert_int_equal(office.orders[DD1_1].state, MATCH_BOOKED);
    assert_int_equal(office.orders[DD1_2].state, MATCH_OPEN);
}

static void an_itemized_line_is_decided_as_a_whole(void **state)
{
    const char *file =
        CAMT(17, 17, 0, "17 30 BATCH001 " DETAILS(DETAIL(IN("20")) DETAIL(IN("10"))));
    assert_import(file, "left BATCH001#1 2000;left BATCH001#2 1000;");
    assign("BATCH001", "DD1");
    assert_import(file, "BATCH001 c01 1000 DD1-1;BATCH001#r1 c02 2000 DD1-2;");
}

/* ---- returns ---- */

static void the_fee_in_a_return_is_decided_alone(void **state)
{
    assign("RETURN01#f", "c01");
    assert_import(CAMT(17, 20, 0, DEBITS, "20 -13 RETURN01 " ONE(ID("DD1-1") RETURNED)),
                  COLLECTED "RETURN01 c01 -1000 returns BATCH001#1 AM04;RETURN01#f c01 -300;");
    assign("RETURN01", "DD1-1");
    assert_import(NULL, "");
}

static void a_return_may_be_decided_with_the_file_of_its_order(void **state)
{
    static const char *const TARGETS[] = {"DD1-1", "c01"};
    for (size_t i = 0; i < sizeof TARGETS / sizeof *TARGETS; i++) {
        begin(state);
        assign("RETURN01", TARGETS[i]);
        assert_import(CAMT(17, 20, 0, DEBITS, "20 -10 RETURN01 " ONE(OBJECTION)),
                      COLLECTED "RETURN01 c01 -1000 returns BATCH001#1 MD06;");
    }
}

static void keys_do_not_forestall_a_word(void **state)
{
    (void)add_order("DD1", "c03", 1000, AUGUST_17);
    assign("RETURN01", "DD1-3");
    assert_import(CAMT(17, 20, 0, "17 40 BATCH001 " DETAILS(BATCH("DD1")),
                       "20 -10 RETURN01 " ONE(MANDATE("M-1") OBJECTION)),
                  COLLECTED
                  "BATCH001#3 c03 1000 DD1-3;RETURN01 c03 -1000 returns BATCH001#3 MD06;");
}

static void one_word_moves_a_return_with_its_reason(void **state)
{
    static const char *const TARGETS[] = {"DD1-3", "c03"};
    for (size_t i = 0; i < sizeof TARGETS / sizeof *TARGETS; i++) {
        begin(state);
        office.fees = "home";
        (void)add_order("DD1", "c03", 1000, AUGUST_17);
        assign("RETURN01", "DD1-1");
        assert_contains(import(CAMT(17, 20, 0, "17 40 BATCH001 " DETAILS(BATCH("DD1")),
                                    "20 -13 RETURN01 " ONE(OBJECTION))),
                        "returns BATCH001#1 MD06");
        office_forget_details(&office);
        assign("RETURN01", TARGETS[i]);
        assert_import(NULL, "undo RETURN01#f;undo RETURN01;RETURN01#r1 c03 -1000 returns "
                            "BATCH001#3 MD06;RETURN01#fr1 home -300;");
        assert_false(office_share(&office, "BATCH001#1")->booking.undone);
    }
}

static void a_return_is_undone_with_its_order_and_keeps_its_debtor(void **state)
{
    static const char *const RETURNS[][2] = {
        {"20 -13 RETURN01 " ONE(ID("DD1-1") OBJECTION), "RETURN01"},
        {"20 -17 RETURN01 " DETAILS(DETAIL(OUT("4") TAG(BkTxCd, TAG(Prtry, TAG(Cd, "NCHG"))))
                                        DETAIL(OUT("13") ID("DD1-1") OBJECTION)),
         "RETURN01#2"}};
    for (size_t i = 0; i < sizeof RETURNS / sizeof *RETURNS; i++) {
        begin(state);
        office.fees = "home";
        assert_contains(import(CAMT(17, 20, 0, DEBITS, RETURNS[i][0])), "returns BATCH001#1 MD06");
        const int64_t fees = office_total(&office, "home");
        skip_line("BATCH001");
        assert_contains(import(NULL), "undo BATCH001#1;");
        assert_string_equal(waiting()->name, RETURNS[i][1]);
        assert_string_equal(waiting()->named[0], "c01");
        assign("BATCH001", "DD1");
        assert_contains(import(NULL), "returns BATCH001#1r1 MD06;");
        assert_int_equal(office_total(&office, "c01"), 0);
        assert_int_equal(office_total(&office, "home"), fees);
    }
}

static void an_objection_needs_an_order_to_hold(void **state)
{
    const char *file = CAMT(20, 20, 0, "20 -12 RETURN01 " ONE(OBJECTION));
    assign("RETURN01", "c01");
    assert_contains(import(file), "its reason MD06 ends the debits of c01");
    assign("RETURN01", "c03");
    assert_import(file, "RETURN01 c03 -1200;");
}

/* ---- rejected orders ---- */

static void a_gross_batch_without_keys_still_awaits_its_take_back(void **state)
{
    reject(DD1_1, "AM04");
    assign("BATCH001", "DD1");
    assert_import(CAMT(17, 17, 0, "17 30 BATCH001"),
                  "BATCH001#2 c02 2000 DD1-2;left BATCH001#f 1000;");
    assert_string_equal(waiting()->named[0], "c01");
    office_forget_details(&office);
    assert_import(CAMT(18, 18, 30, "18 -10 RETURN01 " ONE(ID("DD1-1"))), CANCELLED);
}

static void a_take_back_without_keys_is_assigned_to_its_order(void **state)
{
    reject(DD1_1, "AM04");
    assign("RETURN01", "DD1-1");
    assign("BATCH001", "DD1");
    assert_import(CAMT(17, 18, 0, "17 30 BATCH001", "18 -10 RETURN01"),
                  "BATCH001#2 c02 2000 DD1-2;" CANCELLED);
}

static void a_rejected_order_may_be_executed_after_all(void **state)
{
    reject(DD1_1, "AM04");
    assign("BATCH001", "DD1");
    assign("BATCH001#f", "c01");
    assert_import(CAMT(17, 17, 0, DEBITS), "BATCH001#2 c02 2000 DD1-2;BATCH001#f c01 1000;");
}

static void a_batch_of_only_rejected_orders_is_a_payment_and_a_return(void **state)
{
    reject((size_t)(add_order("DD2", "c03", 500, AUGUST_17) - office.orders), "AC04");
    assign("BATCH002", "DD2");
    assert_import(CAMT(17, 18, 0, "17 5 BATCH002", "18 -5 RETURN01 " ONE(ID("DD2-1"))),
                  "BATCH002#1 c03 500;RETURN01 c03 -500 returns BATCH002#1 AC04;");
}

static void the_two_lines_of_a_rejected_order_are_undone_together(void **state)
{
    reject(DD1_1, "AM04");
    assert_contains(import(CAMT(17, 18, 0, DEBITS, "18 -10 RETURN01 " ONE(ID("DD1-1")))),
                    CANCELLED);
    assign("RETURN01", "home");
    assert_import(NULL,
                  "undo RETURN01;undo BATCH001#1;RETURN01#r1 home -1000;left BATCH001#1 1000;");
    assert_string_equal(waiting()->named[0], "c01");
}

static void a_replaced_take_back_finds_its_credit_again(void **state)
{
    reject(DD1_1, "AM04");
    assert_contains(import(CAMT(17, 18, 0, DEBITS, "18 -10 RETURN01 " ONE(ID("DD1-1")))),
                    CANCELLED);
    replace_from(AUGUST(18));
    assert_import(
        SWIFT(17, 19, 30, "19 -10 RETURN02 EREF+DD1-1"),
        "undo RETURN01;undo BATCH001#1;BATCH001#1r1 rejected 1000;RETURN02 rejected -1000;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_line_is_assigned_skipped_and_undone, begin),
        cmocka_unit_test_setup(keys_leave_an_undone_line_alone, begin),
        cmocka_unit_test_setup(a_payment_is_split_and_joined_again, begin),
        cmocka_unit_test_setup(an_impossible_word_stores_nothing, begin),
        cmocka_unit_test_setup(a_party_gets_the_order_that_the_bank_shows, begin),
        cmocka_unit_test_setup(an_order_that_was_booked_by_mistake_is_open_again, begin),
        cmocka_unit_test_setup(a_batch_takes_an_order_that_has_become_open_since, begin),
        cmocka_unit_test_setup(a_batch_takes_back_a_share_whose_order_was_withdrawn_since, begin),
        cmocka_unit_test_setup(a_transfer_that_was_taken_for_her_order_frees_it, begin),
        cmocka_unit_test_setup(parts_are_decided_alone, begin),
        cmocka_unit_test_setup(an_itemized_line_is_decided_as_a_whole, begin),
        cmocka_unit_test_setup(the_fee_in_a_return_is_decided_alone, begin),
        cmocka_unit_test_setup(a_return_may_be_decided_with_the_file_of_its_order, begin),
        cmocka_unit_test_setup(keys_do_not_forestall_a_word, begin),
        cmocka_unit_test_setup(one_word_moves_a_return_with_its_reason, begin),
        cmocka_unit_test_setup(a_return_is_undone_with_its_order_and_keeps_its_debtor, begin),
        cmocka_unit_test_setup(an_objection_needs_an_order_to_hold, begin),
        cmocka_unit_test_setup(a_gross_batch_without_keys_still_awaits_its_take_back, begin),
        cmocka_unit_test_setup(a_take_back_without_keys_is_assigned_to_its_order, begin),
        cmocka_unit_test_setup(a_rejected_order_may_be_executed_after_all, begin),
        cmocka_unit_test_setup(a_batch_of_only_rejected_orders_is_a_payment_and_a_return, begin),
        cmocka_unit_test_setup(the_two_lines_of_a_rejected_order_are_undone_together, begin),
        cmocka_unit_test_setup(a_replaced_take_back_finds_its_credit_again, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
