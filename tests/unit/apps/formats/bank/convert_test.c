/* Bookings without a line, by hand or of release 0.6, are not booked again. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/story.h"

#define ANNS(day, ref) #day " 5 " ref " " ONE(DEBTOR(ANN))

static struct match_booking *book(const char *ref, const char *who, int64_t cents, int day)
{
    return &office_book(
                &office,
                (struct match_booking){.ref = ref, .who = who, .cents = cents, .day = AUGUST(day)},
                NULL)
                ->booking;
}

static void book_order(const char *ref, size_t index)
{
    struct match_order *o = &office.orders[index];
    (void)office_book(
        &office,
        (struct match_booking){.ref = ref, .who = o->who, .cents = o->cents, .day = o->due}, o);
}

static void link_to(const char *ref, const char *booking)
{
    say((struct match_word){.ref = ref, .to = booking, .names_booking = true});
}

/* ---- by hand ---- */

static void a_line_waits_for_an_equal_booking_of_its_party(void **state)
{
    (void)book("typed", "c01", 500, 10);
    assert_import(CAMT(17, 18, 0, ANNS(17, "CREDIT01"), "17 5 CREDIT02 " ONE(TEXT("c03")),
                       ANNS(18, "CREDIT03")),
                  "CREDIT02 c03 500;CREDIT03 c01 500;left CREDIT01 500;");
    assert_string_equal(waiting()->suggestion, "typed");
    link_to("CREDIT01", "typed");
    assert_import(NULL, "CREDIT01 entered 500;");
    link_to("CREDIT03", "typed");
    assert_contains(import(NULL), "typed");
    assert_int_equal(office_total(&office, "c01"), 1000);
}

static void a_booking_is_linked_once_and_only_with_its_amount(void **state)
{
    (void)book("typed", "c01", 500, 17);
    (void)book("other", "c01", 400, 17);
    assert_contains(import(CAMT(17, 18, 0, ANNS(17, "CREDIT01"), ANNS(18, "CREDIT02"))),
                    "left CREDIT01 500;left CREDIT02 500;");
    link_to("CREDIT01", "other");
    assert_contains(import(NULL), "other is for 4.00");
    link_to("CREDIT01", "typed");
    assert_import(NULL, "CREDIT01 entered 500;CREDIT02 c01 500;");
    link_to("CREDIT02", "typed");
    assert_contains(import(NULL), "belongs to a line already");
}

static void the_booking_of_a_struck_line_is_free_again(void **state)
{
    (void)book("typed", "c01", 500, 17);
    link_to("CREDIT01", "typed");
    assert_import(CAMT(17, 17, 0, ANNS(17, "CREDIT01")), "CREDIT01 entered 500;");
    replace_from(AUGUST(17));
    assert_import(CAMT(16, 18, 0, ANNS(18, "CREDIT02")), "undo CREDIT01;left CREDIT02 500;");
}

static void a_booking_without_a_line_is_corrected_and_taken_out(void **state)
{
    (void)book("typed", "c01", 500, 17);
    assign("typed", "c02");
    assert_import(NULL, "undo typed;typed#r1 c02 500;");
    undo("typed");
    assert_import(NULL, "undo typed#r1;");
    assert_import(CAMT(17, 17, 0, ANNS(17, "CREDIT01")), "CREDIT01 c01 500;");
}

/* ---- release 0.6 ---- */

static void a_booking_becomes_the_line_of_its_reference(void **state)
{
    (void)book("CREDIT01", "c03", 500, 17);
    (void)book("CREDIT02@", "c03", 500, 18);
    (void)book("CREDIT03", "c03", 500, 10);
    assert_import(CAMT(17, 19, 0, ANNS(17, "CREDIT01"), ANNS(18, "CREDIT02"), ANNS(19, "CREDIT03")),
                  "260819C500-1 c01 500;");
    assert_int_equal(office.result.recorded, 3);
    assign("CREDIT01", "c01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 c01 500;");
}

static void a_batch_that_was_booked_in_part_goes_on(void **state)
{
    book_order("BATCH001#1", DD1_1);
    assert_import(CAMT(17, 17, 0, "17 30 BATCH001 " DETAILS(BATCH("DD1"))),
                  "BATCH001#2 c02 2000 DD1-2;");
}

static void generated_references_are_counted(void **state)
{
#define ROW "17.08.26;5;" ANN "\n"
    (void)book("260817C500-89e3b0-1", "c01", 500, 17);
    (void)book("260817C500-89e3b0-2", "c03", 500, 17);
    assert_import(CSV(ROW ROW), "");
    assert_import(CSV(ROW ROW ROW), "260817C500-1 c01 500;");

    begin(state);
    (void)book("260817C500-89e3b0-1", "c03", 500, 17);
    assert_import(CSV(ROW ROW), "left 260817C500-1 500;left 260817C500-2 500;");
}

static void in_another_format_an_equal_line_waits(void **state)
{
    book("CREDIT01", "c03", 500, 17)->account = MATCH_THIS_ACCOUNT;
    book("CREDIT02", "c01", 500, 18)->account = MATCH_OTHER_ACCOUNT;
    assert_import(CSV("17.08.26;5;" ANN "\n18.08.26;5;" ANN),
                  "260818C500-1 c01 500;left 260817C500-1 500;");
    assert_string_equal(waiting()->suggestion, "CREDIT01");
}

static void what_was_skipped_or_taken_out_stays_aside(void **state)
{
    static const struct match_aside SKIPS[] = {
        {.ref = "CREDIT01", .kind = SHARE_UNRELATED, .cents = 500, .day = AUGUST_17}};
    office.skips = SKIPS;
    office.skip_count = 1;
    book("CREDIT02", "c01", 500, 18)->undone = true;
    book("CREDIT02#u1", "c01", -500, 18)->undone = true;
    assert_import(CAMT(17, 18, 0, ANNS(17, "CREDIT01"), ANNS(18, "CREDIT02")),
                  "CREDIT01 unrelated 500;CREDIT02#r1 unrelated 500;");
    assign("CREDIT01", "c01");
    assert_import(NULL, "undo CREDIT01;CREDIT01#r1 c01 500;");
}

static void a_return_that_did_not_name_its_booking_can_be_undone(void **state)
{
    book_order("BATCH001#1", DD1_1);
    office_share(&office, "BATCH001#1")->booking.undone = true;
    book("RETURN01", "c01", -1000, 20)->undone = true;
    undo("RETURN01");
    assert_import(NULL, "undo RETURN01;");
    assert_false(office_share(&office, "BATCH001#1")->booking.undone);
    assert_int_equal(office.orders[DD1_1].state, MATCH_BOOKED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_line_waits_for_an_equal_booking_of_its_party, begin),
        cmocka_unit_test_setup(a_booking_is_linked_once_and_only_with_its_amount, begin),
        cmocka_unit_test_setup(the_booking_of_a_struck_line_is_free_again, begin),
        cmocka_unit_test_setup(a_booking_without_a_line_is_corrected_and_taken_out, begin),
        cmocka_unit_test_setup(a_booking_becomes_the_line_of_its_reference, begin),
        cmocka_unit_test_setup(a_batch_that_was_booked_in_part_goes_on, begin),
        cmocka_unit_test_setup(generated_references_are_counted, begin),
        cmocka_unit_test_setup(in_another_format_an_equal_line_waits, begin),
        cmocka_unit_test_setup(what_was_skipped_or_taken_out_stays_aside, begin),
        cmocka_unit_test_setup(a_return_that_did_not_name_its_booking_can_be_undone, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
