/* One return with a fee, as two statement formats show it under different references. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/life_cycle_office.h"

enum { FEE = 300, DAY = 19 };
enum format { CAMT_STATEMENT, CAMT_NOTICE, MT940_FILE, TABLE_BY_BOOKING, TABLE_BY_VALUE, FORMATS };

static const int64_t DEBITS[ORDERS] = {1200, 2400, 3600, 4800};

#define DAILY(before, day, closing, entry)                                                         \
    DOCUMENT(TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN("1000"), before)                            \
                           BALANCE("CLBD", IN(closing), day) entry))
#define WHOLE_BATCH                                                                                \
    DAILY("16", "17", "1120", ENTRY(IN("120"), "17", "BATCH001", DETAILS(BATCH("B1"))))
#define REJECTION REPORT("B1", "", BLOCK("B1", ORDER_LINE("B1-2", "RJCT", REASON("AC04"))))
#define RETURN_ENTRY(ref) ENTRY(OUT("%d"), "%d", ref, ONE(ID("B1-2") RETURNED))

/* The return of Bob's 24 EUR. The text is valid until the next begin(). */
static const char *bobs_return(enum format format, int day, int euros)
{
    struct arena *arena = &office.arena;
    switch (format) {
    case CAMT_STATEMENT:
        return arena_printf(arena, DAILY("%d", "%d", "%d", RETURN_ENTRY("RETURN01")), day - 1,
                            1000 - euros, day, euros, day);
    case CAMT_NOTICE:
        return arena_printf(arena, NOTICE("1", RETURN_ENTRY("NOTICE01")), euros, day);
    case MT940_FILE:
        return arena_printf(arena,
                            ":20:S\n:25:" OWN "\n:28C:1\n:60F:C2608%dEUR1000,\n"
                            ":61:2608%dD%d,NRTINONREF//MT000001\n:86:109?20EREF+B1-2\n"
                            ":62F:C2608%dEUR%d,\n-",
                            day - 1, day, euros, day, 1000 - euros);
    default:
        return arena_printf(arena, "%s;amount;iban;text;type\n2026-08-%d;-%d;" BOB ";B1-2;retour\n",
                            format == TABLE_BY_BOOKING ? "booking date" : "date", day, euros);
    }
}

/* A space separates imports. `r` is the rejection, `b` the batch, and 1 and 2 show the return. */
static void import_in_order(const char *order, const char *first, const char *second)
{
    const char *const texts[] = {REJECTION, WHOLE_BATCH, first, second};
    static const char LETTERS[] = "rb12";
    for (const char *at = order; *at != '\0'; at += *at != '\0') {
        const char *files = "";
        for (; *at != '\0' && *at != ' '; at++) {
            const char *file = texts[strchr(LETTERS, *at) - LETTERS];
            files = arena_printf(&office.arena, "%s%s\f", files, file);
        }
        import(files);
    }
}

/* The user decides on the first fee that waits, whichever statement's it is. */
static void assign_a_waiting_fee(void)
{
    const json_t *entries = json_object_get(json_array_get(office.kept, 0), "entries");
    const json_t *payments = json_object_get(json_array_get(entries, 0), "payments");
    const json_t *open = json_object_get(json_array_get(payments, 0), "open");
    for (size_t i = 0; i < json_array_size(open); i++) {
        const char *ref = json_string_value(json_object_get(json_array_get(open, i), "ref"));
        if (strstr(ref, "#f") != NULL) {
            office.word = (struct match_word){.ref = copy(ref), .to = "office"};
        }
    }
    import(NULL);
}

enum fee_policy { BOOKED_AT_ONCE, BOOKED_LATER, ASSIGNED, FEE_POLICIES };

static void try_all_orders(enum format first, enum format second, int second_day,
                           enum fee_policy policy)
{
    static const char *const ARRIVALS[] = {
        "r b 1 2", "r b 12", "r 1 b 2", "r 1 2 b", "r 12 b", "r 1 21 b",
        "r 1 2b",  "rb12",   "b r 1 2", "b 1 2",   "b 12",   "1 2 b",
    };
    for (size_t i = 0; i < sizeof ARRIVALS / sizeof *ARRIVALS; i++) {
        begin(DEBITS);
        const char *one = bobs_return(first, DAY, 27);
        const char *other = bobs_return(second, second_day, 27);
        office.asks_about_fees = policy != BOOKED_AT_ONCE;
        import_in_order(ARRIVALS[i], one, other);
        if (policy == ASSIGNED) {
            assign_a_waiting_fee();
        }
        office.asks_about_fees = false;
        import(NULL);
        const int64_t fees_without_files = total("office");
        import_in_order("2 1 21", one, other);
        if (fees_without_files != -FEE || total("office") != -FEE || total("bob") != 0) {
            fail_msg("formats %d and %d, day %d, policy %d, '%s': fees of %lld, then %lld; "
                     "Bob has %lld",
                     first, second, second_day, policy, ARRIVALS[i], (long long)fees_without_files,
                     (long long)total("office"), (long long)total("bob"));
        }
    }
}

static void the_fee_is_booked_once_in_any_formats_and_order(void **state)
{
    for (enum format first = CAMT_STATEMENT; first < FORMATS; first++) {
        for (enum format second = CAMT_STATEMENT; second < FORMATS; second++) {
            for (enum fee_policy policy = 0; policy < FEE_POLICIES && first != second; policy++) {
                try_all_orders(first, second, DAY, policy);
                try_all_orders(first, second, DAY + 1, policy);
            }
        }
    }
}

static void an_equal_fee_needs_no_decision(void **state)
{
    begin(DEBITS);
    import_in_order("r b 1 2", bobs_return(CAMT_NOTICE, DAY, 27),
                    bobs_return(CAMT_STATEMENT, DAY, 27));
    assert_int_equal(office.steps + office.left, 0);
}

static void a_different_fee_waits_for_the_user(void **state)
{
    begin(DEBITS);
    import_in_order("r b 1 2", bobs_return(CAMT_NOTICE, DAY, 25),
                    bobs_return(CAMT_STATEMENT, DAY, 27));
    assert_int_equal(total("office"), -100);
    assert_int_equal(office.left, 1);
    office.word = (struct match_word){.ref = "RETURN01#f", .distinct = true};
    import(NULL);
    assert_int_equal(total("office"), -100 - FEE);
    assert_int_equal(office.left, 0);
}

#define FEE_APART                                                                                  \
    NOTICE("1", ENTRY(OUT("24"), "19", "NOTICE01", ONE(ID("B1-2") RETURNED))                       \
                    ENTRY(OUT("3"), "19", "NOTICE02", CODE("MDOP", "CHRG")))

static void a_fee_that_was_an_entry_of_its_own_is_not_booked_again(void **state)
{
    static const char *const ARRIVALS[] = {"r b 1 2", "r 1 2 b", "r b 21", "b 21"};
    for (size_t i = 0; i < sizeof ARRIVALS / sizeof *ARRIVALS; i++) {
        begin(DEBITS);
        const char *together = bobs_return(CAMT_STATEMENT, DAY, 27);
        import_in_order(ARRIVALS[i], FEE_APART, together);
        assert_int_equal(total("office"), -FEE);
        office.word = (struct match_word){.ref = "RETURN01#f"};
        import(together);
        assert_int_equal(total("office"), -FEE);
        assert_int_equal(office.left_of_files, 0);
        assert_int_equal(office.skipped_cents, 0); /* the ledger has that money */
    }
}

static void skip_as_duplicate(const char *ref, const char *file)
{
    office.word = (struct match_word){.ref = ref};
    import(file);
}

static void a_skipped_duplicate_of_a_return_is_not_missing_from_the_books(void **state)
{
    for (int apart_first = 0; apart_first < 2; apart_first++) {
        begin(DEBITS);
        const char *together = bobs_return(CAMT_STATEMENT, DAY, 27);
        if (apart_first) {
            import_in_order("b 1 2", FEE_APART, together);
            skip_as_duplicate("RETURN01", together);
        } else {
            import_in_order("b 1 2", together, FEE_APART);
            /* The totals agree only once both entries are skipped. */
            office.decisions[office.decision_count++] =
                (struct match_decision){.ref = "NOTICE02", .cents = -FEE, .day = AUGUST_17 + 2};
            skip_as_duplicate("NOTICE01", FEE_APART);
        }
        assert_int_equal(total("office"), -FEE);
        assert_int_equal(office.left, 0);
        assert_int_equal(office.skipped_cents, 0);
    }
}

#define WITH_CHARGES(amount)                                                                       \
    "booking date;amount;iban;type;charges\n2026-08-19;" amount ";" BOB ";retour;3\n"

/* The reference that the import has made up for a table's row. */
static const char *first_kept_ref(void)
{
    const json_t *entries = json_object_get(json_array_get(office.kept, 0), "entries");
    return copy(json_string_value(json_object_get(json_array_get(entries, 0), "ref")));
}

static void stated_charges_lead_to_the_order_of_a_return_without_an_id(void **state)
{
    static const char *const ARRIVALS[] = {"r b 1", "r 1 b", "b 1", "r b 2 1", "r b 1 2"};
    for (size_t i = 0; i < sizeof ARRIVALS / sizeof *ARRIVALS; i++) {
        begin(DEBITS);
        import_in_order(ARRIVALS[i], WITH_CHARGES("-27"), bobs_return(CAMT_STATEMENT, DAY, 27));
        assert_int_equal(total("office"), -FEE);
        assert_int_equal(total("bob"), 0);
        assert_int_equal(office.left, 0);
    }
}

static void orders_that_differ_by_the_charges_are_not_guessed(void **state)
{
    begin(DEBITS);
    office.orders[3] = (struct match_order)OPEN_ORDER("B2", 1, "bob", 2400 + FEE);
    import(NOTICE("2", ENTRY(IN("24"), "17", "FIRST001", ONE(ID("B1-2")))
                           ENTRY(IN("27"), "18", "SECOND01", ONE(ID("B2-1")))));
    import(WITH_CHARGES("-27"));
    assert_int_equal(office.steps, 0);
    office.word = (struct match_word){.ref = first_kept_ref(), .to = "bob"};
    import(NULL);
    assert_int_equal(office.steps, 0); /* the party does not say which order it is */
    office.word = (struct match_word){.ref = first_kept_ref(), .to = "B1-2"};
    import(NULL);
    assert_int_equal(total("bob"), 2400 + FEE);
    assert_int_equal(total("office"), -FEE);
}

#define WITHOUT_ID(day) "booking date;amount;iban;text;type\n2026-08-" day ";-24;" BOB ";;retour\n"

static void a_take_back_without_an_id_counts_once(void **state)
{
    begin(DEBITS);
    import_in_order("r b 1 2", bobs_return(CAMT_NOTICE, DAY, 24), WITHOUT_ID("20"));
    assert_int_equal(office.steps + office.left, 0);
}

static void it_does_not_undo_the_replacement_of_its_order(void **state)
{
    begin(DEBITS);
    import_in_order("r b 1", bobs_return(CAMT_NOTICE, DAY, 24), NULL);
    /* The last order makes room for Bob's second one. */
    office.orders[3] = (struct match_order)OPEN_ORDER("B2", 1, "bob", 2400);
    import(NOTICE("2", ENTRY(IN("24"), "26", "SECOND01", ONE(ID("B2-1")))));
    import(WITHOUT_ID("19"));
    assert_int_equal(total("bob"), 2400);
    assert_int_equal(office.left, 1);

    office.word = (struct match_word){.ref = first_kept_ref(), .to = "B1-2"};
    import(NULL);
    import(WITHOUT_ID("19"));
    assert_int_equal(total("bob"), 2400);
    assert_int_equal(office.left, 0);
}

/* It spans the day on which the other format shows Bob's return, but has it a day later. */
#define DATED_LATER                                                                                \
    "booking date;amount;iban;text;type\n2026-08-19;5;" ANN ";;overboeking\n"                      \
    "2026-08-20;-24;" BOB ";;retour\n"
#define OVER_TWO_DAYS                                                                              \
    DAILY("18", "20", "976", ENTRY(OUT("24"), "19", "RETURN01", ONE(ID("B1-2") RETURNED)))

static void book_two_equal_debits(void)
{
    begin(DEBITS);
    office.orders[3] = (struct match_order)OPEN_ORDER("B2", 1, "bob", 2400);
    import(NOTICE("2", ENTRY(IN("24"), "17", "FIRST001", ONE(ID("B1-2")))
                           ENTRY(IN("24"), "18", "SECOND01", ONE(ID("B2-1")))));
}

static void a_return_on_another_day_does_not_undo_an_equal_order(void **state)
{
    static const char *const ARRIVALS[] = {"1 2", "2 1", "12", "21"};
    for (size_t i = 0; i < sizeof ARRIVALS / sizeof *ARRIVALS; i++) {
        book_two_equal_debits();
        import_in_order(ARRIVALS[i], OVER_TWO_DAYS, DATED_LATER);
        assert_int_equal(total("bob"), 2400);
        assert_int_equal(office.left, 1);

        office.word = (struct match_word){.ref = first_kept_ref()};
        import(NULL);
        import_in_order("1 2 21", OVER_TWO_DAYS, DATED_LATER);
        assert_int_equal(total("bob"), 2400);
        assert_int_equal(office.left, 0);
    }
}

static void it_does_if_the_user_says_that_they_are_two(void **state)
{
    book_two_equal_debits();
    import_in_order("1 2", OVER_TWO_DAYS, DATED_LATER);
    office.word = (struct match_word){.ref = first_kept_ref(), .distinct = true};
    import(NULL);
    import_in_order("1 2 21", OVER_TWO_DAYS, DATED_LATER);
    assert_int_equal(total("bob"), 0);
    assert_int_equal(office.left, 0);
}

static void a_notification_of_it_waits_too(void **state)
{
    book_two_equal_debits();
    import(DATED_LATER);
    import(bobs_return(CAMT_NOTICE, DAY, 24));
    assert_int_equal(total("bob"), 2400);
    assert_int_equal(office.left, 1);
}

static void it_stays_a_duplicate_once_the_other_order_is_returned(void **state)
{
    book_two_equal_debits();
    import_in_order("1 2", OVER_TWO_DAYS, DATED_LATER);
    skip_as_duplicate(first_kept_ref(), DATED_LATER);
    import(WITHOUT_ID("28"));
    import(DATED_LATER);
    assert_int_equal(total("bob"), 0);
    assert_int_equal(office.left, 0);
    assert_int_equal(office.skipped_cents, 0); /* the ledger has that money */
}

static void returns_on_successive_statements_need_no_decision(void **state)
{
    book_two_equal_debits();
    import(bobs_return(CAMT_STATEMENT, DAY, 24));
    import(WITHOUT_ID("20"));
    assert_int_equal(total("bob"), 0);
    assert_int_equal(office.left, 0);
}

/* Otherwise the user's --assign would book the whole entry on top of its fee. */
static void a_second_take_back_waits_together_with_its_fee(void **state)
{
    begin(DEBITS);
    const char *later = bobs_return(CAMT_STATEMENT, DAY + 8, 27);
    import_in_order("r b 1 2", bobs_return(CAMT_NOTICE, DAY, 27), later);
    assert_int_equal(office.left, 1);
    office.word = (struct match_word){.ref = "RETURN01", .to = "bob"};
    import(later);
    assert_int_equal(total("office"), -FEE);
    assert_int_equal(total("bob"), -2700);
}

/* The changelog's remedy for a fee that an earlier release has booked twice. */
static void a_second_fee_can_be_taken_out(void **state)
{
    begin(DEBITS);
    const char *second = bobs_return(CAMT_STATEMENT, DAY, 27);
    import_in_order("r b 1", bobs_return(CAMT_NOTICE, DAY, 27), NULL);
    office.bookings[office.booking_count++] = (struct match_booking){
        .ref = "RETURN01#f", .who = "office", .cents = -FEE, .day = AUGUST_17 + 2};
    office.word = (struct match_word){.ref = "RETURN01#f", .undo = true};
    import(NULL);
    import(second);
    assert_int_equal(total("office"), -FEE);
    assert_int_equal(office.left, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_fee_is_booked_once_in_any_formats_and_order),
        cmocka_unit_test(an_equal_fee_needs_no_decision),
        cmocka_unit_test(a_different_fee_waits_for_the_user),
        cmocka_unit_test(a_fee_that_was_an_entry_of_its_own_is_not_booked_again),
        cmocka_unit_test(a_skipped_duplicate_of_a_return_is_not_missing_from_the_books),
        cmocka_unit_test(stated_charges_lead_to_the_order_of_a_return_without_an_id),
        cmocka_unit_test(orders_that_differ_by_the_charges_are_not_guessed),
        cmocka_unit_test(a_take_back_without_an_id_counts_once),
        cmocka_unit_test(it_does_not_undo_the_replacement_of_its_order),
        cmocka_unit_test(a_return_on_another_day_does_not_undo_an_equal_order),
        cmocka_unit_test(it_does_if_the_user_says_that_they_are_two),
        cmocka_unit_test(a_notification_of_it_waits_too),
        cmocka_unit_test(it_stays_a_duplicate_once_the_other_order_is_returned),
        cmocka_unit_test(returns_on_successive_statements_need_no_decision),
        cmocka_unit_test(a_second_take_back_waits_together_with_its_fee),
        cmocka_unit_test(a_second_fee_can_be_taken_out),
    };
    return cmocka_run_group_tests(tests, NULL, finish);
}
