/* The arithmetic of a community's books. Days are small numbers. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/energy/billing/payments.h"
#include "apps/energy/books/books.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))
#define LINES(list) .lines = (list), .line_count = COUNT(list)

enum { TEN = 100000, TWENTY = 200000, TODAY = 100 };

static const struct invoice_line FIRST[] = {{.item = ITEM_ENERGY, .net = 1003, .rate = TWENTY},
                                            {.item = ITEM_FIXED_FEE, .net = 200}};
static const struct invoice_line OTHER_RATE[] = {
    {.item = ITEM_ENERGY, .net = 1003, .rate = TEN},
    {.item = ITEM_FIXED_FEE, .net = 200},
    {.item = ITEM_ENERGY, .net = -1003, .rate = TWENTY, .billed_before = true},
    {.item = ITEM_FIXED_FEE, .net = -200, .billed_before = true}};
static const struct invoice_line SECOND[] = {{.item = ITEM_ENERGY, .net = 500, .rate = TEN}};
static const struct invoice_line SUPPLIED[] = {{.item = ITEM_ENERGY, .net = 400, .reverse = true},
                                               {.item = ITEM_ENERGY, .net = 100, .rate = TEN}};

/* clang-format off */
static const struct invoice INVOICES[] = {
    {.buyer.party = "ann", .number = "1", .issued = 10, .due = 24, .net = 1203, .tax = 201,
     LINES(FIRST)},
    {.buyer.party = "ann", .number = "2", .issued = 40, .due = 54, .tax = -101, .corrects = "1",
     LINES(OTHER_RATE)},
    {.buyer.party = "ann", .number = "3", .issued = 90, .due = 104, .net = 500, .tax = 50,
     LINES(SECOND)},
    {.seller.party = "farm", .self_billed = true, .number = "S1", .issued = 10, .due = 24,
     .net = 500, .tax = 10, LINES(SUPPLIED)},
};
static const struct journal_payment PAYMENTS[] = {
    {.party = "ann", .reference = "a", .day = 30, .cents = 1404, .undone = true},
    {.party = "ann", .reference = "b", .day = 35, .cents = -1404, .undone = true, .reversal = true},
    {.party = "farm", .reference = "c", .day = 36, .cents = -510},
    {.party = "office", .role = ROLE_COMMUNITY, .reference = "d", .day = 50, .cents = -791},
    {.party = "office", .role = ROLE_COMMUNITY, .reference = "e", .day = 51, .cents = 5000},
    {.party = "tax", .role = ROLE_TAX_OFFICE, .reference = "f", .day = 60, .cents = -90},
};
static const struct journal_adjustment ADJUSTMENTS[] = {
    {.party = "ann", .reason = "old", .kind = ENTRY_OPENING, .day = 5, .due = NO_DAY, .owed = 300},
    {.party = "ann", .reason = "lost", .kind = ENTRY_WRITE_OFF, .day = 70, .due = NO_DAY,
     .owed = -330, .tax = -30, .rate = TEN},
    {.party = "farm", .reason = "late", .kind = ENTRY_PURCHASE, .day = 80, .due = 94,
     .owed = -220, .tax = -20, .rate = TEN},
    {.party = "farm", .reason = "gift", .kind = ENTRY_DONATION, .day = 81, .due = NO_DAY,
     .owed = 220},
};
/* clang-format on */

static struct arena arena;
static struct books_party parties[2];
static struct books books;

static int begin(void **state)
{
    const struct journal journal = {
        INVOICES,        PAYMENTS,           ADJUSTMENTS, COUNT(INVOICES),
        COUNT(PAYMENTS), COUNT(ADJUSTMENTS), NULL,        0};
    arena_init(&arena, 1 << 26);
    books = (struct books){.today = TODAY,
                           .entries = journal_entries(&journal, &arena),
                           .parties = parties,
                           .party_count = COUNT(parties)};
    for (size_t i = 0; i < COUNT(parties); i++) {
        struct books_party *p = &parties[i];
        *p = (struct books_party){
            .party = i == 0 ? "ann" : "farm", .reminded = NO_DAY, .pay_by = NO_DAY};
        p->entries.list = arena_new(&arena, books.entries.count, sizeof *p->entries.list);
        for (size_t k = 0; k < books.entries.count; k++) {
            if (strcmp(books.entries.list[k].party, p->party) == 0) {
                p->entries.list[p->entries.count++] = books.entries.list[k];
            }
        }
    }
    return 0;
}

static int end(void **state)
{
    arena_done(&arena);
    return 0;
}

static struct books_report report(int32_t first, int32_t last)
{
    return books_report(&books, (struct books_range){first, last}, &arena);
}

static const char *vat_text(struct books_report r)
{
    const char *text = "";
    for (size_t i = 0; i < r.vat_count; i++) {
        const struct books_vat *v = &r.vat[i];
        text = arena_printf(&arena, "%s%s%s %d: %d %d; ", text, v->purchases ? "in" : "out",
                            v->reverse ? " reverse" : "", (int)(v->rate / 10000), (int)v->net,
                            (int)v->tax);
    }
    return text;
}

static void vat_is_totalled_by_side_and_rate(void **state)
{
    assert_string_equal(vat_text(report(NO_DAY, 39)),
                        "out 20: 1003 201; out 0: 200 0; in 10: 100 10; in reverse 0: 400 0; ");
    assert_string_equal(vat_text(report(40, 40)),
                        "out 20: -1003 -201; out 10: 1003 100; out 0: 0 0; ");
    assert_string_equal(vat_text(report(41, 89)), "out 10: -300 -30; in 10: 200 20; ");
    const struct books_flow due = report(41, TODAY).vat_due;
    assert_memory_equal(&due, (&(struct books_flow){90, 0, 90, 0}), sizeof due);
}

static void each_kind_has_its_account(void **state)
{
    const int64_t expected[JOURNAL_ACCOUNTS] = {
        [JOURNAL_BANK] = 3609,     [JOURNAL_MEMBERS] = 1823,    [JOURNAL_SALES] = -1503,
        [JOURNAL_FEES] = -200,     [JOURNAL_PURCHASES] = 700,   [JOURNAL_OUTPUT_VAT] = -120,
        [JOURNAL_INPUT_VAT] = 30,  [JOURNAL_VAT_PAID] = 90,     [JOURNAL_EXPENSES] = 791,
        [JOURNAL_OPENING] = -300,  [JOURNAL_OWN_MONEY] = -5000, [JOURNAL_BAD_DEBTS] = 300,
        [JOURNAL_DONATIONS] = -220};
    const struct books_report r = report(NO_DAY, TODAY);
    assert_memory_equal(r.accounts, expected, sizeof expected);
}

static void the_oldest_debt_is_paid_first(void **state)
{
    static const struct {
        int32_t day;
        struct books_amount amount;
    } CASES[] = {{4, {0, 0}},        {5, {300, 300}},    {24, {1704, 300}},
                 {25, {1704, 1704}}, {30, {300, 300}},   {35, {1704, 1704}},
                 {70, {1273, 1273}}, {90, {1823, 1273}}, {TODAY + 50, {1823, 1273}}};
    for (size_t i = 0; i < COUNT(CASES); i++) {
        const struct books_amount amount = books_amount(parties[0].entries, CASES[i].day, TODAY);
        assert_int_equal(amount.owed, CASES[i].amount.owed);
        assert_int_equal(amount.overdue, CASES[i].amount.overdue);
    }
    assert_int_equal(books_amount(parties[1].entries, 30, TODAY).overdue, 0);
    assert_int_equal(books_oldest_debt(parties[0].entries), 10);
    assert_int_equal(books_oldest_debt(parties[1].entries), NO_DAY);
}

static void what_is_being_collected_is_not_requested(void **state)
{
    static const struct {
        int64_t collected;
        int32_t reminded;
        struct books_request request;
    } CASES[] = {{0, 9, {1273, 550, NO_DAY}},
                 {1000, 95, {273, 550, 109}},
                 {1300, 95, {0, 523, NO_DAY}},
                 {2000, 95, {0, 0, NO_DAY}}};
    for (size_t i = 0; i < COUNT(CASES); i++) {
        struct books_party ann = parties[0];
        ann.being_collected = CASES[i].collected;
        ann.reminded = CASES[i].reminded;
        ann.pay_by = ann.reminded + 14;
        const struct books_request request = books_request(&ann, TODAY);
        assert_int_equal(request.overdue, CASES[i].request.overdue);
        assert_int_equal(request.not_due, CASES[i].request.not_due);
        assert_int_equal(request.pay_by, CASES[i].request.pay_by);
    }
}

static void adjacent_ranges_add_up(void **state)
{
    const struct books_report whole = report(NO_DAY, TODAY);
    for (int32_t day = 5; day < TODAY; day++) {
        const struct books_report a = report(NO_DAY, day);
        const struct books_report b = report(day + 1, TODAY);
        assert_int_equal(a.entries.count + b.entries.count, whole.entries.count);
        for (size_t i = 0; i < JOURNAL_ACCOUNTS; i++) {
            assert_int_equal(a.accounts[i] + b.accounts[i], whole.accounts[i]);
        }
        assert_int_equal(a.bank.closing, b.bank.opening);
        assert_int_equal(a.vat_due.closing, b.vat_due.opening);
        assert_memory_equal(&a.balances[0].closing, &b.balances[0].opening,
                            sizeof(struct books_amount));
    }
}

static void a_return_is_told_from_its_payment(void **state)
{
    struct journal_payment list[] = {
        {.party = "ann", .reference = "1", .day = 1, .cents = -50, .undone = true},
        {.party = "ann", .reference = "2", .day = 1, .cents = 50, .undone = true, .ordered = true},
        {.party = "office", .reference = "3#u1", .day = 2, .cents = 50, .undone = true},
        {.party = "office", .reference = "3", .day = 2, .cents = -50, .undone = true},
        {.party = "office", .reference = "4", .day = 2, .cents = 50},
        {.party = "zoe", .reference = "5", .undone_by = "7", .day = 1, .cents = 9, .undone = true},
        {.party = "zoe", .reference = "6", .undone_by = "8", .day = 2, .cents = -9, .undone = true},
        {.party = "zoe", .reference = "7", .day = 3, .cents = -9, .undone = true},
        {.party = "zoe", .reference = "8", .day = 4, .cents = 9, .undone = true}};
    const char *reversals = "";
    payments_find_reversals((struct payments){list, COUNT(list)});
    for (size_t i = 0; i < COUNT(list); i++) {
        if (list[i].reversal) {
            reversals = arena_printf(&arena, "%s%s;", reversals, list[i].reference);
        }
    }
    assert_string_equal(reversals, "1;3#u1;7;8;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vat_is_totalled_by_side_and_rate),
        cmocka_unit_test(each_kind_has_its_account),
        cmocka_unit_test(the_oldest_debt_is_paid_first),
        cmocka_unit_test(what_is_being_collected_is_not_requested),
        cmocka_unit_test(adjacent_ranges_add_up),
        cmocka_unit_test(a_return_is_told_from_its_payment),
    };
    return cmocka_run_group_tests(tests, begin, end);
}
