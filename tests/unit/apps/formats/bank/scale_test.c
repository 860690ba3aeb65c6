/* scale_test [COUNT]: an import of that many lines or orders takes linear time. Each test limits
 * its CPU time for one of them. One call of `bank import` takes up to 200000. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

#include "apps/formats/bank/statement.h"
#include "tests/unit/apps/formats/bank/office.h"

enum { CENTS = 3000, DAY = 20700 };

/* Without a sanitizer, the slowest test takes about 50. */
#ifdef __SANITIZE_ADDRESS__
enum { MICROSECONDS_PER_ITEM_MAX = 1500 };
#else
enum { MICROSECONDS_PER_ITEM_MAX = 250 };
#endif

#define PRINT(array, ...) ((void)snprintf((array), sizeof(array), __VA_ARGS__))

static size_t count = 30000;
static struct office office;
static struct findings findings;
static struct camt camt;
static struct sepa_holder *holders;
static const char **names;
static struct arena arena;
static clock_t started;

static int begin(void **state)
{
    arena_init(&arena, 1 << 30);
    office_init(&office, 2 * count);
    camt_init(&camt, "", &findings);
    holders = arena_new(&arena, count, sizeof *holders);
    names = (const char **)arena_new(&arena, count, sizeof *names);
    for (size_t i = 0; i < count; i++) {
        names[i] = holders[i].party = arena_printf(&arena, "m%zu", i);
        PRINT(holders[i].mandate, "M-%zu", i);
    }
    office.contracts[0] = (struct match_contract){.holders = holders,
                                                  .holder_count = count,
                                                  .known = names,
                                                  .known_count = count,
                                                  .holders_pay = true};
    office.is_quiet = true;
    started = clock();
    return 0;
}

static int finish(void **state)
{
    const double seconds = (double)(clock() - started) / CLOCKS_PER_SEC;
    printf("%.2f s of CPU time\n", seconds);
    office_done(&office);
    camt_done(&camt);
    arena_done(&arena);
    return seconds * 1e6 > (double)count * MICROSECONDS_PER_ITEM_MAX;
}

/* One batch, of which every `rejected`-th order is rejected, unless that is 0. */
static void order_debits(size_t rejected)
{
    for (size_t i = 0; i < count; i++) {
        const bool is_rejected = rejected != 0 && i % rejected == 0;
        (void)office_order(&office,
                           (struct match_order){.batch = "DD1",
                                                .id = arena_printf(&arena, "DD1-%zu", i + 1),
                                                .who = names[i],
                                                .holder = names[i],
                                                .no = (uint32_t)i + 1,
                                                .cents = CENTS,
                                                .due = DAY,
                                                .state = is_rejected ? MATCH_WITHDRAWN : MATCH_OPEN,
                                                .rejection = is_rejected ? "AM04" : NULL});
    }
}

static void add_entry(int32_t day, struct camt_payment p)
{
    struct camt_entry e = {.day = day};
    PRINT(e.bank_ref, "REF%08zu", camt.entry_count % (count / 2));
    assert_true(statement_add_single(&camt, NULL, e, &p));
}

static void add_batch(size_t orders)
{
    add_entry(DAY, (struct camt_payment){.cents = (int64_t)orders * CENTS, .batch = "DD1"});
}

static struct camt_payment transfer_of(size_t who)
{
    struct camt_payment p = {.cents = CENTS};
    PRINT(p.text, "%s", names[who]);
    return p;
}

static struct camt_payment return_of(size_t who)
{
    struct camt_payment p = {.cents = -CENTS - 300, .charges = 300, .returned = true};
    PRINT(p.mandate, "%s", holders[who].mandate);
    return p;
}

/* Joins the entries from `first` on to one itemized entry. */
static void itemize(size_t first)
{
    for (; camt.entry_count > first + 1; camt.entry_count--) {
        camt.entries[first].cents += camt.entries[camt.entry_count - 1].cents;
        camt.entries[first].count++;
    }
}

static void import(struct office_request request, size_t waiting)
{
    camt_finish(&camt);
    assert_int_equal(findings.fault_count, 0);
    assert_true(office_import(&office, &camt, request));
    assert_int_equal(office.result.waiting_count, waiting);
    camt_done(&camt);
    camt_init(&camt, "", &findings);
}

static void import_table(size_t waiting)
{
    assert_true(
        statement_add(&camt, (struct camt_statement){.format = CAMT_TABLE, .source = "table"}));
    import((struct office_request){0}, waiting);
}

static void many_rejected_orders_are_taken_back(void **state)
{
    order_debits(2);
    office.skips_fees = true;
    for (size_t i = 0; i < count; i += 2) {
        add_entry(DAY, return_of(i));
    }
    import_table(count / 2);
    add_batch(count - 1);
    for (size_t i = 0; i < count; i += 2) {
        add_entry(DAY, return_of(i));
    }
    import_table(1);
}

static void many_lines_wait_beside_a_large_batch(void **state)
{
    order_debits(1000);
    for (size_t i = 0; i < count; i++) {
        add_entry(DAY, (struct camt_payment){.cents = CENTS + 1, .ordered = i % 2 == 0});
    }
    import_table(count);
}

static void one_line_has_many_returns_with_fees(void **state)
{
    enum { WORDS = 50 };
    struct match_word words[WORDS];
    order_debits(0);
    add_batch(count);
    for (size_t i = 1; i < count; i++) {
        add_entry(DAY, return_of(i));
    }
    itemize(1);
    import_table(count - 1);
    for (size_t i = 0; i < WORDS; i++) {
        words[i] = (struct match_word){.ref = arena_printf(&arena, "REF00000001#%zuf", i + 1)};
    }
    import((struct office_request){.words = words, .word_count = WORDS}, count - 1 - WORDS);
}

static void an_itemized_line_is_assigned_as_a_batch_and_undone(void **state)
{
    struct match_word word = {.ref = "REF00000000", .to = "DD1"};
    order_debits(0);
    for (size_t i = 0; i < count; i++) {
        add_entry(DAY, (struct camt_payment){.cents = CENTS});
    }
    itemize(0);
    import_table(count);
    import((struct office_request){.words = &word, .word_count = 1}, 0);
    word = (struct match_word){.ref = word.ref, .undo = true};
    import((struct office_request){.words = &word, .word_count = 1}, 1);
}

static void many_bookings_of_one_amount_have_no_line(void **state)
{
    for (size_t i = 0; i < count; i++) {
        const char *ref = arena_printf(&arena, "typed%zu", i);
        (void)office_book(
            &office,
            (struct match_booking){.ref = ref, .who = names[i / 2], .cents = CENTS, .day = DAY},
            NULL);
        add_entry(DAY, transfer_of(i));
    }
    import_table(count / 2);
}

static void a_notification_describes_many_equal_lines(void **state)
{
    for (size_t i = 0; i < count / 2; i++) {
        add_entry(DAY, (struct camt_payment){.cents = CENTS});
    }
    assert_true(
        statement_add(&camt, (struct camt_statement){.format = CAMT_TABLE, .source = "table"}));
    for (size_t i = 0; i < count / 2; i++) {
        add_entry(DAY, transfer_of(i));
    }
    assert_true(statement_add(
        &camt, (struct camt_statement){.first = count / 2, .format = CAMT_054, .partial = true}));
    import((struct office_request){0}, 0);
}

enum { DAILY = 10 };

/* With `days_before` 1, each opens on the closing day of the one before. */
static void add_daily_statements(size_t from, size_t to, int32_t days_before)
{
    for (size_t day = from; day < to; day++) {
        const size_t first = camt.entry_count;
        for (size_t i = 0; i < DAILY; i++) {
            add_entry(DAY + (int32_t)day, transfer_of((day * DAILY) + i));
        }
        assert_true(statement_add(
            &camt, (struct camt_statement){.opening = (int64_t)day * DAILY * CENTS,
                                           .closing = (int64_t)(day + 1) * DAILY * CENTS,
                                           .opening_day = DAY + (int32_t)day - days_before,
                                           .closing_day = DAY + (int32_t)day,
                                           .first = first,
                                           .has_balances = true}));
    }
}

static void daily_statements_come_late_and_again(void **state)
{
    const size_t days = count / DAILY;
    add_daily_statements(days / 2, days, 0);
    import((struct office_request){0}, 0);
    add_daily_statements(0, days, 0);
    import((struct office_request){0}, 0);
    add_daily_statements(0, days, 0);
    import((struct office_request){.replace_from = DAY}, 0);
    assert_int_equal(office.line_count, days * DAILY);
    assert_int_equal(office.state.gap, 0);
}

static void daily_statements_that_share_days_are_given_twice(void **state)
{
    const size_t days = count / DAILY / 2;
    add_daily_statements(0, days, 1);
    add_daily_statements(0, days, 1);
    import((struct office_request){0}, 0);
    assert_int_equal(office.line_count, days * DAILY);
}

int main(int argument_count, char **arguments)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(many_rejected_orders_are_taken_back, begin, finish),
        cmocka_unit_test_setup_teardown(many_lines_wait_beside_a_large_batch, begin, finish),
        cmocka_unit_test_setup_teardown(one_line_has_many_returns_with_fees, begin, finish),
        cmocka_unit_test_setup_teardown(an_itemized_line_is_assigned_as_a_batch_and_undone, begin,
                                        finish),
        cmocka_unit_test_setup_teardown(many_bookings_of_one_amount_have_no_line, begin, finish),
        cmocka_unit_test_setup_teardown(a_notification_describes_many_equal_lines, begin, finish),
        cmocka_unit_test_setup_teardown(daily_statements_come_late_and_again, begin, finish),
        cmocka_unit_test_setup_teardown(daily_statements_that_share_days_are_given_twice, begin,
                                        finish),
    };
    count = argument_count > 1 ? strtoul(arguments[1], NULL, 10) : count;
    return cmocka_run_group_tests(tests, NULL, NULL);
}
