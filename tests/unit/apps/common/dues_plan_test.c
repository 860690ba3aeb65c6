/* How amounts with due dates become payments. Today is Wednesday, 10 March 2027. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/common/dues/dues_plan.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define DEBT(list) .parts = (list), .count = COUNT(list)

enum { TODAY = 20887, SATURDAY = TODAY + 3 };

static const struct dues_means DEBIT = {
    .method = PAYMENT_DEBIT, .not_before = NO_DAY, .failed_day = NO_DAY};
static const struct dues_means TRANSFER = {
    .method = PAYMENT_TRANSFER, .not_before = NO_DAY, .failed_day = NO_DAY};

/* Each payment as cents, method, days from today, "!" if overdue, and the reason's number. */
static void expect(struct dues_debt debt, struct dues_means means, const char *wanted)
{
    static const char *const METHODS[] = {"unknown", "debit", "transfer", "payout", "carried"};
    struct arena a;
    struct dues_case c = {0};
    const char *text = "";
    arena_init(&a, 1 << 20);
    dues_plan(&c, &debt, &means, TODAY, &a);
    for (const struct payment *p = c.payments; p < c.payments + c.count; p++) {
        text =
            arena_printf(&a, "%s%lld %s%s%s%s;", text, (long long)p->cents, METHODS[p->method],
                         p->day == NO_DAY ? "" : arena_printf(&a, " +%d", p->day - TODAY),
                         p->overdue ? "!" : "", p->reason == PAYMENT_RETURNED ? " returned" : "");
    }
    assert_string_equal(text, wanted);
    arena_done(&a);
}

static void one_debit_takes_an_account_on_its_latest_day(void **state)
{
    const struct dues_part parts[] = {
        {100, TODAY - 20, true}, {1346, TODAY + 1, false}, {102, SATURDAY, false}};
    expect((struct dues_debt){DEBT(parts), .in_one_debit = true}, DEBIT, "1548 debit +5;");
    expect((struct dues_debt){DEBT(parts), .in_one_debit = true}, TRANSFER,
           "100 transfer!;1346 transfer +1;102 transfer +3;");
}

static void a_debit_that_a_bank_cannot_meet_has_no_day(void **state)
{
    const struct dues_part parts[] = {{500, TODAY, false}, {600, TODAY + 30, false}};
    expect((struct dues_debt){DEBT(parts)}, DEBIT, "500 debit;600 debit +30;");
    expect((struct dues_debt){DEBT(parts)}, TRANSFER, "500 transfer +0;600 transfer +30;");
}

static void the_next_file_takes_arrears_with_its_own_instalment(void **state)
{
    const struct dues_part parts[] = {{500, TODAY - 27, true}, {600, TODAY + 1, false}};
    expect((struct dues_debt){DEBT(parts)}, DEBIT, "1100 debit +1;");
}

static void overdue_transfers_are_one_with_the_reminders_deadline(void **state)
{
    const struct dues_part parts[] = {{500, TODAY - 40, true}, {600, TODAY - 9, true}};
    expect((struct dues_debt){DEBT(parts), .pay_by = TODAY + 7}, TRANSFER, "1100 transfer +7!;");
    expect((struct dues_debt){DEBT(parts), .pay_by = TODAY - 1}, TRANSFER, "1100 transfer!;");
}

static void a_small_debit_waits_for_the_next(void **state)
{
    const struct dues_part parts[] = {
        {200, TODAY + 2, false}, {900, TODAY + 30, false}, {300, TODAY + 61, false}};
    expect((struct dues_debt){DEBT(parts), .smallest_debit = 500}, DEBIT,
           "1100 debit +30;300 carried;");
    expect((struct dues_debt){DEBT(parts), .smallest_debit = 500}, TRANSFER,
           "200 transfer +2;900 transfer +30;300 transfer +61;");
}

static void only_the_debt_that_came_back_is_called_returned(void **state)
{
    const struct dues_part parts[] = {{500, TODAY - 9, true}, {600, TODAY + 30, false}};
    struct dues_means again = DEBIT;
    again.failed_day = TODAY - 9;
    expect((struct dues_debt){DEBT(parts)}, again, "500 debit! returned;600 debit +30;");
}

static void a_debit_before_the_due_date_is_called_returned_too(void **state)
{
    const struct dues_part parts[] = {{500, TODAY + 2, false}, {600, TODAY + 30, false}};
    struct dues_debt account = {DEBT(parts), .in_one_debit = true, .billed = TODAY - 12};
    struct dues_means again = DEBIT;
    again.failed_day = TODAY - 9;
    expect(account, again, "1100 debit +30 returned;");
    account.billed = TODAY - 8; /* the debt that came back is gone, as by a credit note */
    expect(account, again, "1100 debit +30;");
}

static void no_day_is_promised_while_an_account_waits(void **state)
{
    const struct dues_part parts[] = {{500, TODAY + 2, false}, {600, TODAY + 30, false}};
    struct dues_means waiting = DEBIT;
    waiting.not_before = TODAY + 8;
    expect((struct dues_debt){DEBT(parts)}, waiting, "500 debit;600 debit +30;");
}

static void she_transfers_what_a_debit_would_collect_too_late(void **state)
{
    const struct dues_part parts[] = {
        {400, TODAY - 9, true}, {500, TODAY, false}, {600, TODAY + 30, false}};
    struct dues_debt tax = {DEBT(parts), .costs_if_late = true, .pay_by = TODAY + 5};
    struct dues_means again = DEBIT;
    again.failed_day = TODAY - 9;
    expect(tax, again, "400 transfer +5! returned;500 transfer +0;600 debit +30;");
    tax.smallest_debit = 901; /* so little is not charged for */
    expect(tax, DEBIT, "1500 debit +30;");
}

static void a_first_debit_is_never_too_late(void **state)
{
    const struct dues_part parts[] = {{400, TODAY - 9, true}, {600, TODAY + 30, false}};
    const struct dues_debt tax = {DEBT(parts), .costs_if_late = true, .arrears_untried = true};
    expect(tax, DEBIT, "400 debit!;600 debit +30;");
}

static void she_transfers_what_falls_due_while_her_account_waits(void **state)
{
    const struct dues_part parts[] = {{500, TODAY + 2, false}, {600, TODAY + 30, false}};
    const struct dues_debt tax = {DEBT(parts), .costs_if_late = true};
    struct dues_means waiting = DEBIT;
    waiting.not_before = TODAY + 8;
    expect(tax, waiting, "500 transfer +2;600 debit +30;");
    waiting.not_before = DUES_UNKNOWN_DAY; /* a pause may end tomorrow */
    expect(tax, waiting, "500 debit;600 debit;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_debit_takes_an_account_on_its_latest_day),
        cmocka_unit_test(a_debit_that_a_bank_cannot_meet_has_no_day),
        cmocka_unit_test(the_next_file_takes_arrears_with_its_own_instalment),
        cmocka_unit_test(overdue_transfers_are_one_with_the_reminders_deadline),
        cmocka_unit_test(a_small_debit_waits_for_the_next),
        cmocka_unit_test(only_the_debt_that_came_back_is_called_returned),
        cmocka_unit_test(a_debit_before_the_due_date_is_called_returned_too),
        cmocka_unit_test(no_day_is_promised_while_an_account_waits),
        cmocka_unit_test(she_transfers_what_a_debit_would_collect_too_late),
        cmocka_unit_test(a_first_debit_is_never_too_late),
        cmocka_unit_test(she_transfers_what_falls_due_while_her_account_waits),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
