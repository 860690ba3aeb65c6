/* Each line of a statement is recorded once, whatever files show it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/columns.h"
#include "tests/unit/apps/formats/bank/story.h"

#define ROW(day, amount, text) day ".08.26;" amount ";;" text "\n"
#define BY(who) ONE(TEXT(who))
#define PART(amount, who) DETAIL(IN(amount) TEXT(who))

static void assert_recorded(const char *files, size_t count)
{
    assert_string_not_equal(import(files), "conflict");
    assert_int_equal(office.result.recorded, count);
}

static void assert_conflict(const char *files, enum line_conflict_kind kind, int day)
{
    assert_import(files, "conflict");
    assert_int_equal(office.result.conflict, kind);
    assert_int_equal(office.result.conflict_day, AUGUST(day));
}

static void assert_totals(int64_t c01, int64_t c02)
{
    assert_int_equal(office_total(&office, "c01"), c01);
    assert_int_equal(office_total(&office, "c02"), c02);
}

/* ---- counting ---- */

static void equal_rows_are_counted(void **state)
{
    assert_import(CSV(ROW("03", "5", "c01") ROW("03", "5", "c01")),
                  "260803C500-1 c01 500;260803C500-2 c01 500;");
    assert_import(CSV(ROW("03", "5", "c01") ROW("03", "5", "c01") ROW("03", "5", "c01")),
                  "260803C500-3 c01 500;");
    assert_import(CSV(ROW("03", "5", "c01")), "");
}

static void a_daily_statement_may_have_earlier_and_later_value_dates(void **state)
{
    assert_recorded(SWIFT(3, 4, 0, "4 5 REF00001 c01"), 1);
    assert_recorded(SWIFT(4, 5, 5, "5 5 REF00002 c02"), 1);
    assert_recorded(SWIFT(5, 6, 10, "3 7 REF00003 c01", "10 1 REF00004 c02"), 2);
    assert_recorded(SWIFT(6, 7, 18, "7 2 REF00005 c02"), 1);
    assert_totals(1200, 800);
}

static void another_source_may_date_the_first_line_before_its_file(void **state)
{
    assert_recorded(CSV(ROW("10", "5", "c01") ROW("12", "7", "c02")), 2);
    assert_conflict(CAMT(10, 20, 5, "12 7 - " BY("c02")), LINE_NO_SEAM, 11);
    replace_from(AUGUST(10));
    (void)import(CAMT(3, 20, 0, "9 5 - " BY("c01"), "12 7 - " BY("c02")));
    assert_int_equal(office.result.unknown, 1);
}

static void overlapping_files_may_come_in_any_order(void **state)
{
    const char *const files[] = {CAMT(2, 4, 0, "2 5 - " BY("c01"), "4 5 - " BY("c02")),
                                 CAMT(4, 6, 5, "4 5 - " BY("c02"), "6 5 - " BY("c01")),
                                 CAMT(6, 8, 10, "6 5 - " BY("c01"), "8 7 - " BY("c02"))};
    static const char *const ORDERS[] = {"012", "021", "102", "120", "201", "210"};
    for (size_t i = 0; i < sizeof ORDERS / sizeof *ORDERS; i++) {
        for (int together = 0; together < 2; together++) {
            const char *all = files[ORDERS[i][0] - '0'];
            begin(state);
            for (const char *at = ORDERS[i] + 1; *at != '\0'; at++) {
                (void)import(together ? NULL : all);
                all = together ? both(all, files[*at - '0']) : files[*at - '0'];
            }
            (void)import(all);
            assert_totals(1000, 1200);
            assert_int_equal(office.state.gap, 0);
            assert_int_equal(office.state.opening.cents, 0);
            assert_int_equal(office.state.closing.cents, 2200);
        }
    }
}

static void rewritten_texts_and_references_are_known(void **state)
{
    assert_recorded(CAMT(3, 3, 0, "3 5 PENDING1 " BY("c01"), "3 5 PENDING2 " BY("c02")), 2);
    assert_import(CAMT(3, 4, 0, "3 5 FINAL001 " BY("SEPA c02"), "3 5 FINAL002 " BY("SEPA c01"),
                       "4 6 PENDING1 " BY("c01")),
                  "260804C600-1 c01 600;");
}

static void a_rewritten_text_may_identify_a_waiting_line(void **state)
{
    assert_import(CAMT(3, 3, 0, "3 5 CREDIT01 " BY("pending")), "left CREDIT01 500;");
    assert_import(CAMT(3, 3, 0, "3 5 CREDIT02 " BY("c01")), "CREDIT01 c01 500;");
}

static void a_digest_ignores_case_spacing_and_accents(void **state)
{
    assert_recorded(CSV(ROW("03", "5", "caf\u00e9 1-2")), 1);
    assert_recorded(CSV(ROW("03", "5", "CAFE\u0301  12") ROW("03", "5", "other")), 1);
}

static void the_new_row_is_found_by_all_of_its_texts(void **state)
{
#define DETAILED(rows) "Date;Libelle;Detail de l'ecriture;Montant\n" rows
#define TRANSFER(who) "03.08.26;VIR SEPA;" who ";5\n"
    const char *const cases[][2] = {
        {DETAILED(TRANSFER("c01")), DETAILED(TRANSFER("c02") TRANSFER("c01"))},
        {DETAILED(TRANSFER("c01")), DETAILED(TRANSFER("c01") TRANSFER("c02"))},
        {CAMT(17, 17, 0, "17 5 - " DETAILS(BATCH("DD2"))),
         CAMT(17, 17, 0, "17 5 - " DETAILS(BATCH("DD3")), "17 5 - " DETAILS(BATCH("DD2")))},
        {CAMT(17, 17, 0, "17 5 - " DETAILS(BATCH("DD2"))),
         CAMT(17, 17, 0, "17 5 - " DETAILS(BATCH("DD2")), "17 5 - " DETAILS(BATCH("DD3")))}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        begin(state);
        (void)add_order("DD2", "c01", 500, AUGUST_17);
        (void)add_order("DD3", "c02", 500, AUGUST_17);
        assert_recorded(cases[i][0], 1);
        assert_recorded(cases[i][1], 1);
        assert_totals(500, 500);
    }
}

static void equal_itemized_lines_keep_their_own_payments(void **state)
{
#define FIRST "3 10 CREDIT01 " DETAILS(PART("5", "c01") PART("5", "thanks"))
#define SECOND "3 10 CREDIT02 " DETAILS(PART("5", "c02") PART("5", "c02"))
    assert_recorded(CAMT(3, 3, 0, FIRST, SECOND), 2);
    assert_import(CAMT(3, 3, 0, SECOND, FIRST), "left CREDIT01#2 500;");

    begin(state);
    assert_recorded(CAMT(3, 3, 0, FIRST), 1);
    assert_conflict(CAMT(3, 3, 0, SECOND, FIRST), LINE_DAY_DIFFERS, 3);
    replace_from(AUGUST(3));
    assert_recorded(CAMT(3, 3, 0, SECOND, FIRST), 2);
    assert_totals(500, 1000);
}

static void another_salt_knows_the_lines(void **state)
{
    const char *file = CAMT(3, 4, 0, "3 5 - " BY("c01"), "4 5 - " BY("c02"));
    assert_recorded(file, 2);
    office.salt = "other";
    assert_import(file, "");
}

static void a_used_reference_names_no_other_line(void **state)
{
    assert_import(CAMT(2, 2, 0, "2 5 REUSED01 " BY("c01")), "REUSED01 c01 500;");
    assert_import(CAMT(30, 30, 5, "30 5 REUSED01 " BY("c01")), "260830C500-1 c01 500;");
    assert_import(CAMT(31, 31, 10, "31 5 SHORT " BY("c01")), "260831C500-1 c01 500;");
}

/* ---- parts of days ---- */

static void the_last_day_may_be_incomplete(void **state)
{
    const char *morning = CAMT(3, 4, 0, "3 5 - " BY("c01"), "4 6 - " BY("c01"));
    assert_recorded(morning, 2);
    assert_recorded(CAMT(3, 4, 0, "3 5 - " BY("c01"), "4 6 - " BY("c01"), "4 6 - " BY("c02")), 1);
    assert_recorded(morning, 0);
    assert_totals(1100, 600);
    assert_int_equal(office.state.closing.cents, 1700);
    assert_int_equal(office.state.gap, 0);
}

static void the_first_day_may_be_incomplete(void **state)
{
    const char *later = CSV(ROW("03", "6", "c02") ROW("04", "7", "c02"));
    assert_recorded(later, 2);
    assert_recorded(CSV(ROW("03", "5", "c01") ROW("03", "6", "c02")), 1);
    assert_recorded(later, 0);
    assert_totals(500, 1300);
}

static void other_rows_on_the_first_day_need_proof(void **state)
{
    assert_recorded(CSV(ROW("02", "1", "c01") ROW("03", "5", "c01")), 2);
    assert_conflict(CSV(ROW("03", "5", "c02") ROW("04", "7", "c02")), LINE_PART_OF_DAY, 3);
    assert_conflict(CSV(ROW("03", "6", "c02")), LINE_PART_OF_DAY, 3);
    assert_recorded(CSV(ROW("02", "1", "c01") ROW("03", "5", "c01") ROW("03", "5", "c02")), 1);
    assert_totals(600, 500);
}

static void a_further_statement_continues_its_day(void **state)
{
    const char *const pages[] = {CAMT(3, 3, 0, "3 5 - " BY("c01")),
                                 CAMT(3, 3, 5, "3 5 - " BY("c01")),
                                 CAMT(3, 4, 10, "3 6 - " BY("c02"), "4 7 - " BY("c02"))};
    for (size_t i = 0; i < 3; i++) {
        assert_recorded(pages[i], i < 2 ? 1 : 2);
    }
    for (size_t i = 0; i < 3; i++) {
        assert_recorded(pages[i], 0);
    }
    assert_int_equal(office.state.gap, 0);

    begin(state);
    assert_recorded(both(both(pages[2], pages[1]), both(pages[0], pages[1])), 4);
    assert_totals(1000, 1300);
}

static void a_balance_that_repeats_proves_nothing(void **state)
{
    const char *cancelling = CAMT(3, 3, 0, "3 5 - " BY("c01"), "3 -5 - " BY("rent"));
    assert_recorded(cancelling, 2);
    assert_recorded(cancelling, 0);

    /* The bank has dated a later payment back to the 2nd. */
    begin(state);
    assert_recorded(SWIFT(1, 3, 0, "3 5 - c01"), 1);
    assert_recorded(SWIFT(2, 4, 5, "3 5 - c01"), 0);
    assert_int_equal(office.state.gap, 500);
}

static void statements_with_value_dates_are_read_together(void **state)
{
    const char *all = both(both(SWIFT(3, 3, 0, "3 5 - c01"), SWIFT(4, 4, 5, "4 6 - c01")),
                           SWIFT(5, 5, 11, "3 7 - c02", "5 8 - c02"));
    assert_recorded(all, 4);
    assert_recorded(both(all, all), 0);
    assert_int_equal(office.state.gap, 0);
}

/* ---- conflicts and gaps ---- */

static void a_file_that_lacks_a_line_records_nothing(void **state)
{
    assert_recorded(CSV(ROW("02", "1", "c01") ROW("03", "-5", "rent")), 2);
    assert_conflict(CSV(ROW("02", "1", "c01") ROW("04", "7", "c02")), LINE_DAY_DIFFERS, 3);
    assert_int_equal(office.result.replace_from, AUGUST(3));
    assert_conflict(CSV(ROW("02", "1", "c01") ROW("03", "7", "c02")), LINE_DAY_DIFFERS, 3);
}

static void more_rows_need_texts_that_show_the_new_one(void **state)
{
    assert_recorded(CAMT(3, 3, 0, "3 5 - " BY("c01")), 1);
    assert_conflict(CAMT(3, 3, 0, "3 5 - " BY("SEPA c01"), "3 5 - " BY("c02")), LINE_DAY_DIFFERS,
                    3);
}

static void a_missing_statement_is_a_gap_until_it_is_imported(void **state)
{
    assert_recorded(CAMT(2, 2, 500, "2 5 - " BY("c01")), 1);
    assert_false(lines_has_gap(&office.state));
    assert_recorded(CAMT(20, 20, 545, "20 6 - " BY("c01")), 1);
    assert_int_equal(office.state.gap, 4000);
    assert_recorded(CAMT(31, 31, 551, "31 1 - " BY("c01")), 1);
    assert_true(lines_has_gap(&office.state));
    assert_recorded(CAMT(15, 15, 535, "15 10 - " BY("c02")), 1);
    assert_int_equal(office.state.gap, 3000);
    assert_recorded(CAMT(3, 3, 505, "3 30 - " BY("c02")), 1);
    assert_int_equal(office.state.gap, 0);
}

static void an_earlier_statement_may_open_a_gap(void **state)
{
    assert_recorded(CAMT(20, 20, 45, "20 6 - " BY("c01")), 1);
    assert_recorded(CAMT(2, 2, 0, "2 5 - " BY("c01")), 1);
    assert_int_equal(office.state.gap, 4000);
    office.state.skipped_gap = 4000;
    assert_false(lines_has_gap(&office.state));
    assert_recorded(CAMT(25, 25, 52, "25 1 - " BY("c01")), 1);
    assert_true(lines_has_gap(&office.state));
}

/* ---- sources ---- */

#define EARLY_ROWS ROW("02", "1", "c01") ROW("08", "2", "c01")
#define EARLY_ENTRIES "2 1 - " BY("c01"), "8 2 - " BY("c01")

static void equal_balances_are_a_seam(void **state)
{
    assert_recorded(CAMT(2, 10, 0, EARLY_ENTRIES), 2);
    assert_conflict(SWIFT(11, 12, 4, "12 5 - c02"), LINE_NO_SEAM, 12);
    assert_recorded(SWIFT(10, 12, 3, "12 5 - c02"), 1);
    assert_string_equal(office.state.source, "MT940");
    assert_int_equal(office.state.closing.cents, 800);
    assert_int_equal(office.state.gap, 0);
}

static void without_balances_a_week_of_equal_sums_is_a_seam(void **state)
{
    assert_recorded(CSV(EARLY_ROWS ROW("15", "40", "c02")), 3);
    assert_conflict(CAMT(16, 21, 3, "17 40 - " BY("c02")), LINE_NO_SEAM, 17);
    assert_conflict(CAMT(12, 21, 3, "17 40 - " BY("c02")), LINE_NO_SEAM, 13);
    assert_recorded(CAMT(3, 21, 1, "8 2 - " BY("c01"), "15 40 - " BY("c02"), "17 5 - " BY("c02")),
                    1);
    assert_totals(300, 4500);
}

static void a_line_that_moves_after_the_seam_is_a_conflict(void **state)
{
    const char *statement = CAMT(3, 21, 1, "8 2 - " BY("c01"), "17 40 - " BY("c02"));
    assert_recorded(CSV(EARLY_ROWS ROW("15", "40", "c02")), 3);
    assert_conflict(statement, LINE_DAY_DIFFERS, 15);
    replace_from(office.result.replace_from);
    assert_string_not_equal(import(statement), "conflict");
    assert_totals(300, 4000);
}

static void rows_before_the_seam_are_only_compared(void **state)
{
    assert_recorded(CSV(EARLY_ROWS ROW("20", "3", "c01")), 3);
    assert_recorded(CAMT(3, 22, 1, "4 9 - " BY("c02"), "9 2 - " BY("c01"), "20 3 - " BY("c01"),
                         "22 4 - " BY("c01")),
                    1);
    assert_int_equal(office.result.unknown, 1);
    assert_totals(1000, 0);
}

static void another_source_of_known_days_is_only_compared(void **state)
{
    assert_recorded(CAMT(2, 10, 0, EARLY_ENTRIES), 2);
    assert_recorded(CSV(ROW("04", "1", "c01") ROW("05", "9", "c02") ROW("07", "2", "c01")), 0);
    assert_int_equal(office.result.unknown, 1);
    assert_string_equal(office.state.source, "camt");
}

static void a_table_may_complete_the_last_day_of_a_statement(void **state)
{
    assert_recorded(CAMT(2, 15, 0, EARLY_ENTRIES), 2);
    assert_recorded(CSV(EARLY_ROWS ROW("15", "5", "c02")), 1);
    assert_int_equal(office.state.gap, 0);
}

static void a_table_may_fill_a_gap(void **state)
{
    for (int replaces = 0; replaces < 2; replaces++) {
        begin(state);
        assert_recorded(both(CAMT(2, 10, 0, EARLY_ENTRIES), CAMT(15, 15, 8)), 2);
        assert_int_equal(office.state.gap, 500);
        replace_from(replaces ? AUGUST(9) : 0);
        assert_recorded(CSV(EARLY_ROWS ROW("12", "5", "c02")), 1);
        assert_int_equal(office.state.gap, 0);
    }
}

/* ---- replacing ---- */

static void replacing_strikes_only_what_the_file_lacks(void **state)
{
    assert_recorded(
        CSV(EARLY_ROWS ROW("09", "5", "c02") ROW("10", "6", "c02") ROW("20", "7", "c02")), 5);
    replace_from(AUGUST(8));
    assert_import(CSV(EARLY_ROWS ROW("10", "6", "c02") ROW("11", "5", "c02")),
                  "undo 260809C500-1;260811C500-1 c02 500;");
    assert_int_equal(office.result.struck, 1);
    assert_totals(300, 1800);
}

static void a_struck_line_keeps_its_name(void **state)
{
    assert_recorded(CAMT(3, 3, 0, "3 5 CREDIT01 " BY("c01")), 1);
    replace_from(AUGUST(3));
    assert_import(CAMT(3, 3, 0, "3 6 CREDIT01 " BY("c01")), "undo CREDIT01;260803C600-1 c01 600;");
    assert_int_equal(office.state.closing.cents, 600);
    assert_int_equal(office.state.gap, 0);
}

static void another_source_replaces_all_later_days(void **state)
{
    assert_recorded(CAMT(2, 20, 0, EARLY_ENTRIES, "20 7 - " BY("c02")), 3);
    replace_from(AUGUST(5));
    assert_import(SWIFT(4, 10, 1, "7 2 - c01"),
                  "undo 260808C200-1;undo 260820C700-1;260807C200-1 c01 200;");
    assert_int_equal(office.state.closing.day, AUGUST(10));
    assert_int_equal(office.state.gap, 0);
}

static void replacing_the_former_source_begins_on_the_given_day(void **state)
{
    const char *table = CSV(ROW("04", "1", "c01") ROW("08", "2", "c01") ROW("20", "3", "c01")
                                ROW("22", "4", "c01"));
    assert_recorded(CAMT(2, 20, 0, EARLY_ENTRIES, "20 3 - " BY("c01")), 3);
    assert_recorded(table, 1);
    replace_from(AUGUST(1));
    assert_recorded(table, 1);
    assert_totals(1000, 0);
}

static bool import_dated(const char *order, int32_t first_wrong_day)
{
    static const char TABLE[] = "Date;Amount;Text\n03/08/2026;5;c01\n10/08/2026;6;c02\n";
    struct findings f = {0};
    struct columns columns = {.dates =
                                  strcmp(order, "mdy") == 0 ? METER_DATES_MDY : METER_DATES_DMY};
    struct camt c;
    camt_init(&c, OWN, &f);
    c.columns = &columns;
    read_bytes(&c, TABLE, strlen(TABLE));
    camt_finish(&c);
    assert_int_equal(f.fault_count, 0);
    const bool is_done =
        office_import(&office, &c, (struct office_request){.replace_from = first_wrong_day});
    camt_done(&c);
    findings_done(&f);
    return is_done;
}

static void a_corrected_order_of_day_and_month_books_nothing_twice(void **state)
{
    assert_true(import_dated("mdy", 0));
    const int32_t march_8 = office.lines[0].day;
    assert_true(import_dated("dmy", 0));
    assert_int_equal(office.result.unknown, 2);
    assert_totals(500, 600);
    assert_true(import_dated("dmy", march_8));
    assert_int_equal(office.result.struck, 2);
    assert_int_equal(office.lines[2].day, AUGUST(3));
    assert_totals(500, 600);
}

/* ---- the retention floor ---- */

static void rows_before_the_floor_are_only_counted(void **state)
{
    office.floor = AUGUST(5);
    assert_import(CAMT(2, 10, 0, EARLY_ENTRIES), "260808C200-1 c01 200;");
    assert_int_equal(office.result.expired, 1);
    assert_int_equal(office.state.opening.cents, 100);
    assert_int_equal(office.state.gap, 0);
    assert_recorded(CAMT(2, 4, 0, "2 1 - " BY("c01")), 0);
}

static void a_seam_lies_after_the_floor(void **state)
{
    office.floor = AUGUST(15);
    assert_recorded(CAMT(1, 25, 0, "2 1 - " BY("c01"), "13 2 - " BY("c01"), "25 3 - " BY("c01")),
                    1);
    assert_recorded(CSV(ROW("02", "1", "c01") ROW("13", "2", "c01") ROW("25", "3", "c01")
                            ROW("27", "4", "c01")),
                    1);
    assert_totals(700, 0);
}

static void a_line_that_has_waited_is_booked_on_the_floor(void **state)
{
    assert_import(CAMT(2, 2, 0, "2 5 CREDIT01"), "left CREDIT01 500;");
    office.floor = AUGUST(20);
    assign("CREDIT01", "c01");
    assert_import(NULL, "CREDIT01 c01 500;");
    assert_int_equal(office_share(&office, "CREDIT01")->booking.day, AUGUST(20));
}

/* ---- notifications ---- */

#define LUMP "3 11 LUMP0001"
#define SINGLES                                                                                    \
    ENTRY(IN("5"), "03", "SINGLE01", BY("c01")) ENTRY(IN("6"), "03", "SINGLE02", BY("c02"))
#define ITEMIZED ENTRY(IN("11"), "03", "NOTICE01", DETAILS(PART("5", "c01") PART("6", "c02")))

static void a_notification_itemizes_a_line_and_records_nothing(void **state)
{
    static const char *const NOTICES[] = {NOTICE("1", ITEMIZED), NOTICE("1", SINGLES)};
    for (size_t i = 0; i < 2 * sizeof NOTICES / sizeof *NOTICES; i++) {
        const char *notice = NOTICES[i / 2];
        begin(state);
        assert_import(notice, "");
        assert_true(office.result.unknown > 0);
        if (i % 2 == 0) {
            assert_import(CAMT(3, 3, 0, LUMP), "left LUMP0001 1100;");
        }
        assert_import(i % 2 == 0 ? notice : both(notice, CAMT(3, 3, 0, LUMP)),
                      "LUMP0001#1 c01 500;LUMP0001#2 c02 600;");
        assert_int_equal(office.result.unknown, 0);
    }
}

static void a_notification_does_not_describe_another_payment(void **state)
{
    assert_import(CAMT(2, 2, 0, "2 5 CREDIT01"), "left CREDIT01 500;");
    assert_import(NOTICE("1", ENTRY(IN("5"), "03", "SINGLE01", BY("c01"))), "left CREDIT01 500;");
    assert_int_equal(office.result.unknown, 1);
    assert_import(both(CAMT(3, 3, 5, LUMP), NOTICE("1", SINGLES)),
                  "LUMP0001#1 c01 500;LUMP0001#2 c02 600;left CREDIT01 500;");

    begin(state);
    assert_import(CAMT(3, 3, 0, "3 5 CREDIT01 " ONE(DEBTOR(ZOE))), "left CREDIT01 500;");
    assert_import(NOTICE("1", ENTRY(IN("5"), "03", "SINGLE01", ONE(DEBTOR(ANN)))),
                  "left CREDIT01 500;");
}

static void among_equal_lines_a_notification_needs_the_reference(void **state)
{
    assert_recorded(CAMT(3, 3, 0, "3 5 CREDIT01", "3 5 CREDIT02"), 2);
    (void)import(NOTICE("1", ENTRY(IN("5"), "03", "SINGLE01", BY("c01"))));
    assert_int_equal(office.result.waiting_count, 2);
    assert_import(NOTICE("1", ENTRY(IN("5"), "03", "CREDIT02", BY("c01"))),
                  "CREDIT02 c01 500;left CREDIT01 500;");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(equal_rows_are_counted, begin),
        cmocka_unit_test_setup(a_daily_statement_may_have_earlier_and_later_value_dates, begin),
        cmocka_unit_test_setup(another_source_may_date_the_first_line_before_its_file, begin),
        cmocka_unit_test_setup(overlapping_files_may_come_in_any_order, begin),
        cmocka_unit_test_setup(rewritten_texts_and_references_are_known, begin),
        cmocka_unit_test_setup(a_rewritten_text_may_identify_a_waiting_line, begin),
        cmocka_unit_test_setup(a_digest_ignores_case_spacing_and_accents, begin),
        cmocka_unit_test_setup(the_new_row_is_found_by_all_of_its_texts, begin),
        cmocka_unit_test_setup(equal_itemized_lines_keep_their_own_payments, begin),
        cmocka_unit_test_setup(another_salt_knows_the_lines, begin),
        cmocka_unit_test_setup(a_used_reference_names_no_other_line, begin),
        cmocka_unit_test_setup(the_last_day_may_be_incomplete, begin),
        cmocka_unit_test_setup(the_first_day_may_be_incomplete, begin),
        cmocka_unit_test_setup(other_rows_on_the_first_day_need_proof, begin),
        cmocka_unit_test_setup(a_further_statement_continues_its_day, begin),
        cmocka_unit_test_setup(a_balance_that_repeats_proves_nothing, begin),
        cmocka_unit_test_setup(statements_with_value_dates_are_read_together, begin),
        cmocka_unit_test_setup(a_file_that_lacks_a_line_records_nothing, begin),
        cmocka_unit_test_setup(more_rows_need_texts_that_show_the_new_one, begin),
        cmocka_unit_test_setup(a_missing_statement_is_a_gap_until_it_is_imported, begin),
        cmocka_unit_test_setup(an_earlier_statement_may_open_a_gap, begin),
        cmocka_unit_test_setup(equal_balances_are_a_seam, begin),
        cmocka_unit_test_setup(without_balances_a_week_of_equal_sums_is_a_seam, begin),
        cmocka_unit_test_setup(a_line_that_moves_after_the_seam_is_a_conflict, begin),
        cmocka_unit_test_setup(rows_before_the_seam_are_only_compared, begin),
        cmocka_unit_test_setup(another_source_of_known_days_is_only_compared, begin),
        cmocka_unit_test_setup(a_table_may_complete_the_last_day_of_a_statement, begin),
        cmocka_unit_test_setup(a_table_may_fill_a_gap, begin),
        cmocka_unit_test_setup(replacing_strikes_only_what_the_file_lacks, begin),
        cmocka_unit_test_setup(a_struck_line_keeps_its_name, begin),
        cmocka_unit_test_setup(another_source_replaces_all_later_days, begin),
        cmocka_unit_test_setup(replacing_the_former_source_begins_on_the_given_day, begin),
        cmocka_unit_test_setup(a_corrected_order_of_day_and_month_books_nothing_twice, begin),
        cmocka_unit_test_setup(rows_before_the_floor_are_only_counted, begin),
        cmocka_unit_test_setup(a_seam_lies_after_the_floor, begin),
        cmocka_unit_test_setup(a_line_that_has_waited_is_booked_on_the_floor, begin),
        cmocka_unit_test_setup(a_notification_itemizes_a_line_and_records_nothing, begin),
        cmocka_unit_test_setup(a_notification_does_not_describe_another_payment, begin),
        cmocka_unit_test_setup(among_equal_lines_a_notification_needs_the_reference, begin),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
