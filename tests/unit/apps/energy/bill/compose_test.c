/* Documents, sums and notices, from lines as a ledger has them. */
#include "tests/unit/apps/energy/bill/sample.h"

#define NOTICES(one, ...) check_notices(one, (const enum bill_remark[]){__VA_ARGS__, BILL_REMARKS})

static void check_notices(const struct bill_member *one, const enum bill_remark *wanted)
{
    for (size_t i = 0; i < one->notice_count; i++) {
        assert_int_equal(one->notices[i].remark, wanted[i]);
    }
    assert_int_equal(wanted[one->notice_count], BILL_REMARKS);
}

static void each_seller_has_its_document(void **state)
{
    struct bill_month m;
    const struct bill_member *a = sample_month(&m, 120230000);
    bill_compose(&m);
    assert_int_equal(a->bought_count, 3);
    assert_int_equal(a->bought_gross, 2837);
    assert_int_equal(a->notice_count, 0);
    for (size_t i = 0; i < a->bought_count; i++) {
        assert_int_equal(a->bought[i]->title, BILL_INVOICE);
        assert_int_equal(a->bought[i]->missing, 0);
        assert_int_equal(a->bought[i]->seller->sold_count, 1);
    }
    assert_int_equal(a->bought[0]->issue.number, 7);
    assert_int_equal(bill_member(&m, "p1")->sold_net, 1563);
    assert_int_equal(bill_share(&a->energy[BILL_USED].sum), 559); /* 180.345 of 322.5 kWh */
    bill_done(&m);
}

static void a_cent_too_many_is_seen(void **state)
{
    static const int64_t CASES[][4] = {/* net, tax, gross, holds */
                                       {1300, 260, 1560, true},
                                       {1301, 260, 1561, false},
                                       {1300, 261, 1561, false},
                                       {1300, 260, 1561, false}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct bill_month m;
        const int64_t *c = CASES[i];
        const struct bill_member *a = sample_month(&m, 120230000);
        sample_document(&m, sample_line("p3", 1, 100000000, c[0], c[1]), 1, c[2]);
        bill_add_supply(&m, &(struct bill_supply){"p3", "a", 100000000});
        bill_compose(&m);
        assert_int_equal(a->notices[0].remark != BILL_WRONG, c[3]);
        assert_int_equal(a->bought_gross, 2837 + c[2]); /* the ledger's amount all the same */
        bill_done(&m);
    }
}

static void half_a_cent_goes_up(void **state)
{
    struct bill_line line = sample_line("p1", 1, 500000, 7, 1); /* 0.065 EUR */
    assert_true(bill_net_holds(&line));
    line.energy--;
    assert_false(bill_net_holds(&line));
}

static void a_correction_is_said_until_its_note_is_there(void **state)
{
    struct bill_month m;
    const struct bill_member *a = sample_month(&m, 100000000);
    bill_compose(&m);
    NOTICES(a, BILL_CHANGED);
    NOTICES(bill_member(&m, "p1"), BILL_CHANGED, BILL_NO_DAYS);
    NOTICES(bill_member(&m, "p2"), BILL_NO_DAYS);
    bill_done(&m);

    a = sample_month(&m, 100000000);
    sample_document(&m, sample_line("p1", 2, 100000000, 1300, 260), 8, -316);
    const struct bill_line same = sample_line("p2", 2, 60115000, 721, 0);
    bill_add_line(&m, &same);
    bill_compose(&m);
    assert_int_equal(a->notice_count, 0);
    assert_int_equal(a->bought_count, 4); /* none for what has not changed */
    const struct bill_document *note = a->bought[3];
    assert_int_equal(note->title, BILL_CREDIT_NOTE);
    assert_int_equal(note->energy, -20230000);
    assert_int_equal(note->net, -263);
    assert_int_equal(note->tax, -53);
    assert_int_equal(a->bought_gross, 2521);
    bill_done(&m);
}

static void what_was_taken_back_is_not_taken_back_twice(void **state)
{
    struct bill_month m;
    const struct bill_member *a = sample_month(&m, 150000000);
    bill_add_revision(&m, &(struct bill_key){"a", "p1", 0, 2});
    sample_document(&m, sample_line("p1", 3, 150000000, 1950, 390), 9, 2340);
    bill_compose(&m);
    assert_int_equal(a->notice_count, 0);
    assert_int_equal(a->bought[3]->issue.gross, -1876);
    assert_int_equal(a->bought[4]->title, BILL_DEBIT_NOTE);
    assert_int_equal(a->bought[4]->undone_count, 0);
    bill_done(&m);
}

static void energy_without_a_document_is_said(void **state)
{
    struct bill_month m;
    struct bill_member *a = sample_month(&m, 120230000);
    bill_add_supply(&m, &(struct bill_supply){"p3", "a", 5000});
    a->energy[BILL_USED].days[3].local += 5000;
    bill_compose(&m);
    NOTICES(a, BILL_UNBILLED);
    assert_int_equal(a->notices[0].first, 5000);
    bill_done(&m);

    for (int closed = 0; closed < 2; closed++) {
        bill_init(&m, JULY);
        m.closed = closed;
        bill_add_supply(&m, &(struct bill_supply){"p1", "a", 5000});
        bill_compose(&m);
        NOTICES(bill_member(&m, "a"), closed ? BILL_UNBILLED : BILL_OPEN, BILL_NO_DAYS);
        bill_done(&m);
    }
}

static void energy_that_is_not_seen_is_not_called_right(void **state)
{
    struct bill_month m;
    bill_init(&m, JULY);
    sample_document(&m, sample_line("p1", 1, 120230000, 1563, 313), 7, 1876);
    bill_compose(&m);
    NOTICES(bill_member(&m, "a"), BILL_UNCOMPARED, BILL_NO_DAYS);
    bill_done(&m);
}

static void days_say_what_they_lack(void **state)
{
    struct bill_month m;
    struct bill_member *a = sample_month(&m, 120230000);
    a->energy[BILL_USED].days[4] = (struct bill_day){0};
    a->energy[BILL_USED].days[5].gaps = 2;
    a->energy[BILL_USED].days[6].substitutes = 3;
    bill_compose(&m);
    NOTICES(a, BILL_SUBSTITUTES, BILL_GAPS, BILL_FEW_DAYS);
    assert_int_equal(a->notices[0].first, 3);
    assert_int_equal(a->notices[1].first, 29);
    bill_done(&m);
}

static void an_invoice_says_what_it_lacks(void **state)
{
    struct bill_month m;
    struct bill_member *a = sample_month(&m, 120230000);
    struct bill_line reverse = sample_line("p3", 1, 100000000, 1300, 0);
    reverse.reverse = true;
    bill_add_line(&m, &reverse);
    a->person.address = "";
    bill_member(&m, "p1")->person.vat = "FR00000000000";
    bill_member(&m, "p2")->person.note = "";
    bill_compose(&m);
    const uint32_t all = 1U << BILL_BUYER_ADDRESS;
    assert_int_equal(a->bought[0]->missing, all | 1U << BILL_SELLER_REGISTRATION);
    assert_int_equal(a->bought[1]->missing, all | 1U << BILL_EXEMPTION);
    assert_int_equal(a->bought[2]->missing, all | 1U << BILL_NUMBER | 1U << BILL_SELLER_NAME |
                                                1U << BILL_SELLER_ADDRESS | 1U << BILL_SELLER_VAT |
                                                1U << BILL_BUYER_VAT);
    assert_int_equal(a->bought[3]->missing, all);
    bill_done(&m);
}

/* Another month is billed on the same day, and this one in two parts. */
static void postings_are_this_months_by_their_sum(void **state)
{
    struct bill_month m;
    struct bill_member *a = sample_month(&m, 120230000);
    struct bill_move moves[] = {{1, ISSUED, BILL_BILLED, NULL, -999, &moves[1]},
                                {2, ISSUED, BILL_BILLED, NULL, -1876, &moves[2]},
                                {3, ISSUED, BILL_RECEIVED, NULL, 500, &moves[3]},
                                {4, ISSUED, BILL_BILLED, NULL, -961, &moves[4]},
                                {5, ISSUED + 1, BILL_BILLED, NULL, -2837, NULL}};
    const enum bill_cause wanted[] = {BILL_BILLED, BILL_THIS_MONTH, BILL_RECEIVED, BILL_THIS_MONTH,
                                      BILL_BILLED};
    a->accounts[a->account_count++] = (struct bill_account){.debts = true, .moves = moves};
    bill_compose(&m);
    for (size_t i = 0; i < sizeof moves / sizeof *moves; i++) {
        assert_int_equal(moves[i].cause, wanted[i]);
    }
    bill_done(&m);
}

static void months_have_their_days(void **state)
{
    static const int32_t CASES[][2] = {{JULY, 31}, {JULY - 30, 30}, {20485, 28}, {21215, 29}};
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct bill_month m;
        bill_init(&m, CASES[i][0]);
        assert_int_equal(m.day_count, CASES[i][1]);
        bill_done(&m);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_seller_has_its_document),
        cmocka_unit_test(a_cent_too_many_is_seen),
        cmocka_unit_test(half_a_cent_goes_up),
        cmocka_unit_test(a_correction_is_said_until_its_note_is_there),
        cmocka_unit_test(what_was_taken_back_is_not_taken_back_twice),
        cmocka_unit_test(energy_without_a_document_is_said),
        cmocka_unit_test(energy_that_is_not_seen_is_not_called_right),
        cmocka_unit_test(days_say_what_they_lack),
        cmocka_unit_test(an_invoice_says_what_it_lacks),
        cmocka_unit_test(postings_are_this_months_by_their_sum),
        cmocka_unit_test(months_have_their_days),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
