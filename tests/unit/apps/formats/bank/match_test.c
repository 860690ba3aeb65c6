/* What statements book, against books that keep the steps. Whatever is imported is imported twice,
 * and the second time must book nothing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "tests/unit/apps/formats/bank/match_books.h"

#define FILE_OF(closing, entries) DOCUMENT(STATEMENT(closing, entries))
#define ALONE(amount, day, ref, more) FILE_OF(amount, ENTRY(amount, day, ref, more))
#define DEBITS ALONE(IN("30"), "17", "BATCH001", DETAILS(BATCH("DD1")))
#define COLLECTED "BATCH001#1 c01 1000 DD1;BATCH001#2 c02 2000 DD1;"
#define CHARGES(amount) TAG(Chrgs, AMOUNT(amount))

static void a_batch_is_found_however_it_is_shown(void **state)
{
    static const char *const SHOWN[] = {
        DEBITS,
        ALONE(IN("30"), "17", "BATCH001",
              DETAILS(DETAIL(ID("dd1-1") IN("10")) DETAIL(ID("DD1-2") IN("20")))),
        ALONE(IN("30"), "17", "BATCH001",
              DETAILS(DETAIL(MANDATE("M-1") IN("10")) DETAIL(MANDATE("m-2") IN("20")))),
        ALONE(IN("30"), "17", "BATCH001", TAG(AddtlNtryInf, "REMISE /PREF/DD1/")),
        ALONE(IN("30"), "17", "BATCH001", ONE(TAG(Refs, TAG(MsgId, "DD1")))),
        ALONE(IN("30"), "17", "BATCH001", CODE("IDDT", "ESDD")),
    };
    for (size_t i = 0; i < sizeof SHOWN / sizeof *SHOWN; i++) {
        begin(state);
        import(SHOWN[i], COLLECTED);
        for (size_t k = 0; k < sizeof SHOWN / sizeof *SHOWN; k++) {
            import(SHOWN[k], "");
        }
    }
}

static void a_possible_debit_names_its_order(void **state)
{
    const char *result = import_once("Date,Amount,Description\n2026-08-17,10.00,c01\n");
    assert_non_null(strstr(result, "[debit of DD1-1]"));
}

static void a_sum_alone_is_no_proof(void **state)
{
    import(ALONE(IN("30"), "17", "BATCH001", DETAILS(BATCH("OTHER"))),
           "left BATCH001: it has the sum of the batch DD1");
    import(ALONE(IN("30"), "31", "BATCH001", CODE("IDDT", "ESDD")), "left BATCH001: no open order");
    import(ALONE(IN("30"), "17", "BATCH001", ""), "left BATCH001: it has the sum of the batch DD1");
    say("BATCH001", "DD1");
    import(ALONE(IN("30"), "17", "BATCH001", ""), COLLECTED);
}

static void a_smaller_batch_waits_for_the_withdrawal(void **state)
{
    const char *xml = ALONE(IN("20"), "17", "BATCH001", DETAILS(BATCH("DD1")));
    import(xml, "left BATCH001: the batch DD1 was over 30.00; withdraw");
    books.orders[1].state = MATCH_WITHDRAWN;
    import(xml, "BATCH001#2 c02 2000 DD1;");
    import(ALONE(IN("10"), "18", "SINGLE01", ONE(ID("DD1-1"))), "SINGLE01 c01 1000;");
}

static void an_interrupted_batch_goes_on(void **state)
{
    books.bookings[books.count++] =
        (struct match_booking){.ref = "BATCH001#1", .who = "c01", .cents = 1000, .day = AUGUST_17};
    books.orders[1].state = MATCH_BOOKED;
    books.orders[1].ref = "BATCH001#1";
    import(DEBITS, "BATCH001#2 c02 2000 DD1;");
}

static void a_file_that_was_sent_twice_is_told(void **state)
{
    const char *again = ALONE(IN("30"), "18", "BATCH002", DETAILS(BATCH("DD1")));
    import(DEBITS, COLLECTED);
    import(ALONE(IN("10"), "18", "SINGLE01", ONE(ID("DD1-1"))),
           "left SINGLE01: the order DD1-1 of c01 is booked already");
    import(again, "left BATCH002: the batch DD1 is booked already");
    say("BATCH002", "DD1");
    import(again, "BATCH002#1 c01 1000;BATCH002#2 c02 2000;");
    import(again, "");
}

static void returns_undo_and_fees_are_borne(void **state)
{
    const char *back = ALONE(OUT("13"), "20", "RETURN01", ONE(ID("DD1-1") RETURNED));
    import(back, "left RETURN01: it returns the order DD1-1, which no statement has shown");
    import(DEBITS, COLLECTED);
    import(ALONE(OUT("9"), "20", "RETURN00", ONE(ID("DD1-1"))),
           "left RETURN00: it returns another amount");
    import(back, "RETURN01 c01 -1000 undoes BATCH001#1;left RETURN01#f: a fee");
    say("RETURN01#f", "c01");
    import(back, "RETURN01#f c01 -300;");
    import(ALONE(OUT("10"), "21", "RETURN02", ONE(ID("DD1-1"))),
           "left RETURN02: it returns the order DD1-1 of c01, which is returned already");
    books.fees = "home";
    import(ALONE(OUT("1"), "21", "CHARGE01", CODE("IDDT", "CHRG") ONE(ID("DD1-2"))),
           "CHARGE01 home -100;");
    import(ALONE(OUT("20"), "21", "RETURN03", ONE(MANDATE("M-2") RETURNED)),
           "RETURN03 c02 -2000 undoes BATCH001#2;");
    import(ALONE(IN("5"), "21", "RETURN04", ONE(CREDITOR(ANN) RETURNED)),
           "left RETURN04: a return of no booked order");
}

static void a_return_may_stand_before_its_transfer(void **state)
{
    books.fees = "home";
    import(FILE_OF(OUT("0.50"),
                   ENTRY(IN("6.50"), "17", "RETURN01", ONE(ID("CT1-1") RETURNED CHARGES("0.50")))
                       ENTRY(OUT("7"), "17", "BYHAND01", ONE(CREDITOR(BOB)))),
           "BYHAND01 p02 -700 CT1;RETURN01 p02 700 undoes BYHAND01;RETURN01#f home -50;");
}

#define CREDIT(amount, more) ALONE(IN(amount), "20", "RETURN01", more)
#define DEBIT(amount, more) ALONE(OUT(amount), "20", "RETURN01", more)
#define ORIGINAL(amount) TAG(AmtDtls, TAG(InstdAmt, AMOUNT(amount)))
#define SWIFT_CREDIT(amount, type, more)                                                           \
    MT940(amount, ":61:2608200820C" amount type "NONREF//RETURN01\n" more "\n")
#define ROW(cells) "date;amount;text;type;charges\n2026-08-20;" cells "\n"

/* The payout of 7 EUR and both direct debits are booked. */
static void begin_booked(void)
{
    begin(NULL);
    books.fees = "home";
    import(ALONE(OUT("7"), "17", "PAYOUT01", ONE(ID("CT1-1"))), "PAYOUT01 p02 -700 CT1;");
    import(DEBITS, COLLECTED);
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
        const char *told = import_once(FILES[i]);
        if (books.count != 3 || strstr(told, "does not state a return") == NULL) {
            fail_msg("file %zu: %s", i, told);
        }
    }
}

static void proven_returns_are_booked_once(void **state)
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
        {ROW("-13.00;EREF+DD1-1;Ruecklastschrift;"), "c01", 300},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin_booked();
        const char *told = import_once(CASES[i].file);
        if (total(CASES[i].who) != 0 || total("home") != -CASES[i].fee) {
            fail_msg("file %zu: %s", i, told);
        }
        import(CASES[i].file, "");
    }
}

static void a_return_keeps_its_reason(void **state)
{
    static const char *const CASES[][3] = {
        {ROW("-10.00;REJET DD1-1 MD06;debit;"), "MD06"},
        {ROW("-10.00;DD1-1;Rejet AC04;"), "AC04"},
        {ROW("-10.00;DD1-1 AM04;Rejet;"), "AM04"},
        {ROW("-10.00;DD1-1 (RR01);Rejet;"), "RR01"},
        {ROW("-10.00;DD1-1 MS03 AC04;Rejet;"), "AC04"},
        {DEBIT("10", TAG(AddtlNtryInf, "REJET DD1-1 MD06")), "MD06"},
        {ROW("-30.00;DD1;AM04;"), "AM04", "DD1"},
        {ROW("-30.00;DD1;AC04;"), "MS03", "DD1"}, /* a whole batch puts nobody on hold */
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin_booked();
        char ref[64];
        if (sscanf(import_once(CASES[i][0]), "left %63[^:]", ref) == 1) {
            say(ref, CASES[i][2] != NULL ? CASES[i][2] : "DD1-1");
        }
        for (int round = 0; round < 2; round++) { /* an earlier release may have lost it */
            books.orders[1].return_code = NULL;
            (void)import_once(CASES[i][0]);
            assert_non_null(books.orders[1].return_code);
            assert_string_equal(books.orders[1].return_code, CASES[i][1]);
            books.word.ref = NULL;
        }
    }
}

static void a_payees_full_amount_that_quotes_her_order_waits(void **state)
{
    begin_booked();
    const char *result = import_once("date;amount;text;iban\n2026-08-20;7.00;p02 CT1-1;" BOB "\n");
    assert_non_null(strstr(result, "its text quotes the order CT1-1"));
    result = import_once("date;amount;text;iban\n2026-08-20;2.00;p02 CT1-1;" BOB "\n");
    assert_null(strstr(result, "its text quotes the order"));
}

static void a_possible_return_is_answered_each_way(void **state)
{
    const char *xml = CREDIT("2", ONE(ID("CT1-1") RETURNED ORIGINAL("7")));
    begin_booked();
    say("RETURN01", NULL);
    import(xml, "");
    say("RETURN01", "p02");
    import(xml, "RETURN01 p02 200;");
    import(xml, "");

    /* Release 0.3.0 made the same bookings without asking. */
    begin_booked();
    say("RETURN01", "CT1-1");
    import(xml, "RETURN01 p02 700 undoes PAYOUT01;RETURN01#f home -500;");
    import(xml, "");
    import(ROW("2.00;EREF+CT1-1;;"), "");
    say("RETURN01#f", "p02");
    import(xml, "RETURN01#fu1 home 500 undoes RETURN01#f;RETURN01#fr1 p02 -500;");
    import(xml, "");
}

static void a_mistaken_return_is_corrected(void **state)
{
    const char *xml = CREDIT("2", ONE(ID("CT1-1")));
    begin_booked();
    const char *question = import_once(xml);
    assert_non_null(strstr(question, "=p02'"));
    assert_non_null(strstr(strstr(question, "=p02'"), "=CT1-1'"));
    assert_non_null(strstr(question, "a fee of 5.00"));
    say("RETURN01", "CT1-1");
    import(xml, "RETURN01 p02 700 undoes PAYOUT01;RETURN01#f home -500;");
    say("RETURN01", "CT1-1");
    import(xml, "");
    say("RETURN01", "c01");
    import(xml, "left RETURN01: it is booked as a return for p02");
    say("RETURN01", "p02");
    import(xml, "RETURN01#fu1 home 500 undoes RETURN01#f;RETURN01#fr1 p02 -500;");
    assert_int_equal(total("p02"), -700 + 200);
    assert_int_equal(total("home"), 0);

    say("RETURN02", "c01");
    import(ALONE(OUT("13"), "21", "RETURN02", ONE(RETURNED ORIGINAL("10"))),
           "RETURN02 c01 -1000 undoes BATCH001#1;RETURN02#f home -300;");
}

static void no_assignment_is_ignored(void **state)
{
    const char *refund = CREDIT("2", ONE(ID("CT1-1")));
    begin_booked();
    say("RETURN01", "p02");
    import(refund, "RETURN01 p02 200;");
    say("RETURN01", "CT1-1");
    import(refund, "left RETURN01: it is already booked in another way");
    say("BATCH001", "c01");
    import(DEBITS, "left BATCH001: it is already booked in another way");
    say("BATCH001", "CT1");
    import(DEBITS, "left BATCH001: it is already booked in another way");
    say("BATCH001", "DD1");
    import(DEBITS, "");
}

#define WITH_IDS(rows) "Date;Amount;End-to-end ID\n" rows
#define PAYOUT(id) "17.08.2026;-7;" id "\n"

static void another_order_is_another_payment(void **state)
{
    static const char *const FILES[] = {
        WITH_IDS(PAYOUT("CT2-1")),
        WITH_IDS(PAYOUT("CT1-1") PAYOUT("CT2-1")),
        WITH_IDS(PAYOUT("ct2-1") PAYOUT("CT1-1")),
        WITH_IDS(PAYOUT("CT1-1")) "\f" WITH_IDS(PAYOUT("CT2-1")),
    };
    const size_t count = sizeof FILES / sizeof *FILES;
    for (size_t i = 0; i < count; i++) {
        begin(state);
        books.orders[1] = books.orders[0];
        books.orders[1].batch = "CT2";
        books.orders[1].id = "CT2-1";
        import(WITH_IDS(PAYOUT("CT1-1")), "260817D700-00e3b0-1@ p02 -700 CT1;");
        import(FILES[i], "260817D700-00e3b0-2@ p02 -700 CT2;");
        for (size_t k = 0; k < count; k++) {
            import(FILES[k], "");
        }
    }
    import(WITH_IDS("20.08.2026;7;CT1-1"),
           "260820C700-00e3b0-1@ p02 700 undoes 260817D700-00e3b0-1@;");
    import(WITH_IDS("20.08.2026;7;CT2-1"), "left 260820C700-00e3b0-2@: 260820C700-00e3b0-1@ has");
    books.word = (struct match_word){.ref = "260820C700-00e3b0-2@", .distinct = true};
    import(WITH_IDS("20.08.2026;7;CT2-1"),
           "260820C700-00e3b0-2@ p02 700 undoes 260817D700-00e3b0-2@;");
}

static void a_batch_is_returned_only_in_full(void **state)
{
    const char *xml = DEBIT("30", TAG(RvslInd, "true") DETAILS(BATCH("DD1")));
    begin_booked();
    import(SWIFT_CREDIT("0,01", "NTRF", ":86:KREF+CT1"),
           "left RETURN01: it refers to the batch CT1");
    say("RETURN01", "DD1");
    import(DEBIT("29", ""), "left RETURN01: it refers to the batch DD1");
    import(xml, "left RETURN01: it may return the whole batch DD1");
    say("RETURN01", "DD1");
    import(xml, "RETURN01#1 c01 -1000 undoes BATCH001#1;RETURN01#2 c02 -2000 undoes BATCH001#2;");
    import(xml, "");

    /* As if the import had been interrupted before its last step. */
    books.count--;
    books.bookings[2].undone = false;
    import(xml, "RETURN01#2 c02 -2000 undoes BATCH001#2;");
}

static void transfers_of_members_are_not_guessed(void **state)
{
#define FROM(more) ALONE(IN("10"), "17", "CREDIT01", ONE(more))
    static const char *const CASES[][2] = {
        {FROM(DEBTOR(ANN)), "CREDIT01 c01 1000;"}, /* and her direct debit stays open */
        {FROM(DEBTOR(ANN) TEXT("instead of DD1-1")), "CREDIT01 c01 1000;"},
        {FROM(DEBTOR(ANN) TEXT("for DD1")), "CREDIT01 c01 1000;"},
        {FROM(DEBTOR(BOB) TEXT("P02, July")), "CREDIT01 p02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("for c03.")), "CREDIT01 c03 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("mandate m-2")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0006")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("Rechnung Nr.re 2027/0006, danke")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("RE20270006")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0005+RE-2027-0006")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("2027-0005")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("RE 2027-5")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-00 05")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(BOB) TEXT("RE-2027-0006")), "CREDIT01 c02 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("solar.au/roof/12")), "CREDIT01 c03 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("2027-0006")), "left CREDIT01: its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE 2027-01-05")), "left CREDIT01: its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-00051")), "left CREDIT01: its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("PRE-2027-0006")), "left CREDIT01: its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("solar.au/roof/1")), "left CREDIT01: its account is not"},
        {FROM(DEBTOR(ZOE) TEXT("RE-2027-0005 RE-2027-0105")),
         "left CREDIT01: its text names several"},
        {FROM(DEBTOR(ANN) TEXT("RE-2027-0005")), "left CREDIT01: its text names c02, but"},
        {FROM(DEBTOR(ZOE) TEXT("HOME")), "CREDIT01 home 1000;"},
        {FROM(DEBTOR(ZOE) TEXT("home insurance")), "left CREDIT01: its account is not in the list"},
        {FROM(DEBTOR(ZOE) TEXT("c01 and c02")), "left CREDIT01: its text names several"},
        {FROM(DEBTOR(BOB)), "left CREDIT01: several in the list have this account"},
        {FROM(DEBTOR(ANN) TEXT("c03")), "left CREDIT01: its text names c03, but the account"},
        {FROM(ID("DD7-1") MANDATE("M-1") DEBTOR(ANN)), "left CREDIT01: no open order"},
        {ALONE(OUT("10"), "17", "DEBIT001", ONE(CREDITOR(ANN))), "left DEBIT001: no open order"},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        begin(state);
        import(CASES[i][0], CASES[i][1]);
    }
}

static void a_person_assigns_skips_and_corrects(void **state)
{
    const char *xml = FROM(DEBTOR(ZOE));
    say("CREDIT01", NULL);
    import(xml, "");
    say("CREDIT01", "c01");
    import(xml, "CREDIT01 c01 1000;");
    say("CREDIT01", "c02");
    import(xml, "CREDIT01#u1 c01 -1000 undoes CREDIT01;CREDIT01#r1 c02 1000;");
    say("CREDIT01", "c01");
    import(xml, "CREDIT01#u2 c02 -1000 undoes CREDIT01#r1;CREDIT01#r2 c01 1000;");
    import(xml, "");
}

static void an_unmatched_debit_names_the_orders_of_its_amount(void **state)
{
    const char *xml = FROM(MANDATE("M-9"));
    books.orders[1].holder = "gone";
    import(xml, "left CREDIT01: it has the amount of an open order: DD1-1 (c01, 2026-08-17); if it "
                "is that order, give --assign 'CREDIT01=DD1-1'");
    say("CREDIT01", "c01");
    import(xml, "CREDIT01 c01 1000 DD1;");

    /* Two bills of one payer. */
    begin(state);
    books.orders[2].holder = "c01";
    books.orders[2].cents = 1000;
    books.orders[1].due += 60;
    import(FROM(MANDATE("M-1")), "left CREDIT01: it has the amount of an open order: DD1-2 (c02, "
                                 "2026-08-17), DD1-1 (c01, 2026-10-16); if it is that order, give "
                                 "--assign 'CREDIT01=ORDER'");
}

static void undo(const char *ref)
{
    books.word = (struct match_word){.ref = ref, .undo = true};
}

static void a_payment_turns_out_to_be_an_order(void **state)
{
    struct match_share shares[] = {{"c01", 400}, {"c02", 600}};
    const char *xml = FROM(DEBTOR(ANN));
    import(xml, "CREDIT01 c01 1000;");
    say("CREDIT01", "DD1-2");
    import(xml, "left CREDIT01: it is already booked in another way");
    say("CREDIT01", "DD1-1");
    import(xml, "CREDIT01#u1 c01 -1000 undoes CREDIT01;CREDIT01#r1 c01 1000 DD1;");
    import(xml, "");
    undo("CREDIT01");
    import(xml, "left CREDIT01: an order, a batch");
    import(DEBIT("10", ONE(ID("DD1-1") RETURNED)), "RETURN01 c01 -1000 undoes CREDIT01#r1;");
    import(xml, "");

    begin(state);
    import(xml, "CREDIT01 c01 1000;");
    undo("CREDIT01");
    import(xml, "CREDIT01#u1 c01 -1000 undoes CREDIT01;");
    say("CREDIT01", "DD1-1");
    import(xml, "CREDIT01#r1 c01 1000 DD1;");

    begin(state);
    books.word = (struct match_word){.ref = "CREDIT01", .shares = shares, .share_count = 2};
    import(xml, "CREDIT01#s1 c01 400;CREDIT01#s2 c02 600;");
    say("CREDIT01", "DD1-2");
    import(xml, "left CREDIT01: it is split");
    say("CREDIT01", "DD1-1");
    import(xml, "CREDIT01#v1 c01 -400 undoes CREDIT01#s1;CREDIT01#v2 c02 -600 undoes "
                "CREDIT01#s2;CREDIT01#s3 c01 1000 DD1;");

    begin(state);
    say("RETURN01", "c03");
    import(DEBIT("7", ""), "RETURN01 c03 -700;");
    say("RETURN01", "CT1");
    import(DEBIT("7", ""), "RETURN01#u1 c03 700 undoes RETURN01;RETURN01#r1 p02 -700 CT1;");
}

static void an_entry_before_the_floor_is_not_taken_for_a_later_order(void **state)
{
    const char *xml = FILE_OF(IN("20"), ENTRY(IN("10"), "16", "OLDDEBIT", ONE(MANDATE("M-1")))
                                            ENTRY(IN("10"), "17", "NEWDEBIT", ONE(MANDATE("M-1"))));
    books.floor = AUGUST_17;
    import(xml, "NEWDEBIT c01 1000 DD1;expired OLDDEBIT;");
    say("OLDDEBIT", "c01");
    import(xml, "left OLDDEBIT: it lies before the retention floor");
}

static void the_id_of_an_order_before_the_floor_may_be_that_of_a_deleted_one(void **state)
{
    books.floor = AUGUST_17 + 1;
    import(FILE_OF(IN("10"), ENTRY(IN("10"), "20", "SOMEBODY", ONE(ID("DD1-1")))), "left SOMEBODY");
    import(FILE_OF(IN("10"), ENTRY(IN("10"), "21", "HERDEBIT", ONE(MANDATE("M-1")))),
           "HERDEBIT c01 1000 DD1;");
}

static void her_own_payment_is_compared_with_an_order_that_is_due(void **state)
{
    import(FILE_OF(IN("10"), ENTRY(IN("10"), "16", "TOOEARLY", ONE(DEBTOR(ANN)))),
           "TOOEARLY c01 1000;");
    assert_null(books.like_order);
    begin(state);
    import(FILE_OF(IN("10"), ENTRY(IN("10"), "17", "ONTHEDAY", ONE(DEBTOR(ANN)))),
           "ONTHEDAY c01 1000;");
    assert_ptr_equal(books.like_order, &books.orders[1]);
}

static void references_that_are_missing_or_used_again(void **state)
{
#define ANNS(amount, day, ref) ENTRY(IN(amount), day, ref, ONE(DEBTOR(ANN)))
    import(DOCUMENT(STATEMENT(IN("10"), ANNS("5", "03", "") ANNS("5", "03", ""))
                        STATEMENT(IN("10"), ANNS("5", "03", "") ANNS("5", "03", ""))),
           "260803C500-89-1 c01 500;260803C500-89-2 c01 500;");
    import(FILE_OF(IN("10"), ANNS("5", "03", "LATER001") ANNS("5", "03", "LATER002")), "");
    import(FILE_OF(IN("6"), ANNS("6", "04", "USED0001")), "USED0001 c01 600;");
    import(FILE_OF(IN("7"), ANNS("7", "05", "USED0001")), "260805C700-89-1 c01 700;");
    import(FILE_OF(IN("6"), ANNS("6", "31", "USED0001")), "260831C600-89-1 c01 600;");
    import(FILE_OF(IN("6"), ANNS("6", "06", "USED0001")),
           "left 260806C600-89-1: the bank's reference and this amount are booked on another day");
    import(FILE_OF(IN("6"), ANNS("6", "04", "")), "");
    import(FILE_OF(IN("9"), ANNS("9", "04", "USED0001")),
           "left 260804C900-89-1: this reference is booked with another amount");
    import(FILE_OF(IN("2"), ANNS("1", "10", "DAILY001") ANNS("1", "11", "DAILY001")),
           "DAILY001 c01 100;260811C100-89-1 c01 100;");
    import(FILE_OF(IN("1"), ANNS("1", "11", "DAILY001")), "");
}

static void what_was_entered_by_hand_counts_once(void **state)
{
    books.bookings[0] =
        (struct match_booking){.ref = "CREDIT01", .who = "c01", .cents = 100, .day = AUGUST_17 + 3};
    books.bookings[1] =
        (struct match_booking){.ref = "typed", .who = "c01", .cents = 200, .day = AUGUST_17 + 3};
    books.count = 2;
    import(FILE_OF(IN("3"), ANNS("1", "17", "CREDIT01") ANNS("2", "17", "CREDIT02")),
           "left CREDIT02: the same amount of c01 is booked already, as typed");
}

/* Every pair of files, in one import and in two. Only a notification may cause a question, and a
 * table of one day after bookings that another table may have made. */
static void count_once(const char *const *files, size_t count, int64_t c01, int64_t c02)
{
    for (size_t i = 0; i < 2 * count * count; i++) {
        const char *first = files[i / 2 / count];
        const char *second = files[i / 2 % count];
        begin(NULL);
        if (i % 2 == 0) {
            (void)import_once(first);
        } else {
            second = arena_printf(&books.arena, "%s\f%s", first, second);
        }
        const bool may_ask = strstr(second, "Ntfctn") != NULL ||
                             (i % 2 == 0 && first != second && strstr(second, CSV("")) != NULL &&
                              strncmp(books.bookings[0].ref, "260817C", 7) == 0);
        const char *told = import_once(second);
        (void)import_once(first);
        if (total("c01") != c01 || total("c02") != c02 || (strstr(told, "left ") && !may_ask)) {
            fail_msg("pair %zu: %s", i, told);
        }
    }
}

static void entries_count_once_in_any_two_formats(void **state)
{
#define THREE(a, b, c)                                                                             \
    ANNS("5", "17", a) ENTRY(IN("5"), "17", b, ONE(TEXT("c02"))) ANNS("5", "17", c)
#define LINE(ref, text) ":61:2608170817C5,NTRFNONREF" ref "\n:86:" text "\n"
    static const char *const TRANSFERS[] = {
        FILE_OF(IN("15"), THREE("CREDIT01", "CREDIT02", "CREDIT03")),
        FILE_OF(IN("15"), THREE("", "", "")),
        TAG(Document,
            TAG(BkToCstmrAcctRpt, TAG(Rpt, ACCOUNT(OWN) BALANCE("PRCD", IN("0"), "17")
                                               BALANCE("CLBD", IN("15"), "17") THREE("", "", "")))),
        NOTICE("1", THREE("CREDIT01", "CREDIT02", "CREDIT03")),
        NOTICE("2", THREE("", "", "")),
        MT940("15,", LINE("", "c01") LINE("", "c01") LINE("", "c02")),
        MT940("15,", LINE("//90000001", "c02") LINE("//90000002", "c01") LINE("//90000003", "c01")),
        CSV("17.08.26;5;;c02\n17.08.26;5;" ANN "\n17.08.26;5;" ANN),
    };
    static const char *const BATCHES[] = {
        DEBITS,
        MT940("30,", ":61:260817C30,NDDTNONREF\n:86:192?20KREF+DD1\n"),
        NOTICE("1", ENTRY(IN("10"), "17", "SINGLE01", ONE(ID("DD1-1")))
                        ENTRY(IN("20"), "17", "SINGLE02", ONE(ID("DD1-2")))),
        CSV("17.08.26;10;;EREF+DD1-1\n17.08.26;20;;EREF+DD1-2"),
        CSV("17.08.26;30;;Sammler DD1"),
    };
    count_once(TRANSFERS, sizeof TRANSFERS / sizeof *TRANSFERS, 1000, 500);
    count_once(BATCHES, sizeof BATCHES / sizeof *BATCHES, 1000, 2000);
}

static void equal_payments_of_one_day_all_count(void **state)
{
#define PAGE(from, to)                                                                             \
    DOCUMENT(TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN(from), "17") BALANCE("CLBD", IN(to), "17")  \
                           ANNS("5", "17", "")))
    import(PAGE("0", "5"), "260817C500-89-1 c01 500;");
    import(PAGE("5", "10"), "left 260817C500-89-2: 260817C500-89-1 has the same day");
    import(PAGE("5", "10") "\f" PAGE("0", "5") "\f" PAGE("5", "10"), "260817C500-89-2 c01 500;");
    import(PAGE("5", "10"), "");
    import(CSV("17.08.26;5;" ANN "\n17.08.26;5;" ANN "\n17.08.26;5;" ANN),
           "260817C500-89e3b0-3 c01 500;");
    import(NOTICE("1", ENTRY(IN("5"), "17", "CREDIT08", ONE(TEXT("c03")))), "CREDIT08 c03 500;");
    import(NOTICE("2", ANNS("5", "17", "CREDIT09")), "left CREDIT09: 260817C500-89-1 has the same");
    books.word = (struct match_word){.ref = "CREDIT09", .distinct = true};
    import(NOTICE("2", ANNS("5", "17", "CREDIT09")), "CREDIT09 c01 500;");
}

static void undecidable_entries_are_not_booked(void **state)
{
    say("CREDIT01", "c03");
    import(ALONE(IN("5"), "17", "CREDIT01", ""), "CREDIT01 c03 500;");
    import(CSV("17.08.26;5;;a"), "");
    import(CSV("17.08.26;5;;a\n17.08.26;5;;b"), "left 260817C500-003e23-1: CREDIT01 has the same");
    import(CSV("17.08.26;5;" ANN), "left 260817C500-89e3b0-1: CREDIT01 has the same");
    import(MT940("5,", ":61:260819C5,NTRF//VALUE001\n:86:c03\n"),
           "left VALUE001@: the same amount");
    import(CSV("17.08.26;10;" ANN), "left 260817C1000-89e3b0-1: the file does not say");
    say("260817C1000-89e3b0-1", "DD1-1");
    import(CSV("17.08.26;10;" ANN), "260817C1000-89e3b0-1 c01 1000 DD1;");
}

#define BY_VALUE "Valutadatum;Betrag;IBAN\n14.08.26;5;" ANN

static void a_later_booking_date_is_a_possible_duplicate(void **state)
{
    static const char *const FIRST[] = {BY_VALUE,
                                        MT940("5,", ":61:260814C5,NTRF//VALUE001\n:86:c01\n")};
    for (size_t i = 0; i < sizeof FIRST / sizeof *FIRST; i++) {
        begin(state);
        (void)import_once(FIRST[i]);
        import(FIRST[i], "");
        import(PAGE("0", "5"), "left 260817C500-89-1: the same amount is booked");
        import(CSV("17.08.26;5"), "left 260817C500-00e3b0-1: the same amount is booked");
        import(NOTICE("1", ENTRY(IN("5"), "16", "CREDIT02", ONE(TEXT("c02")))),
               "CREDIT02 c02 500;");
        import(CSV("20.08.26;5;" ANN), "260820C500-89e3b0-1 c01 500;");
        books.word = (struct match_word){.ref = "260817C500-89-1", .distinct = true};
        import(PAGE("0", "5"), "260817C500-89-1 c01 500;");
    }
    begin(state);
    import(FILE_OF(IN("5"), ANNS("5", "14", "CREDIT01")), "CREDIT01 c01 500;");
    import(PAGE("5", "10"), "260817C500-89-1 c01 500;");
}

static void a_split_or_reassigned_payment_is_found_under_its_value_date(void **state)
{
    struct match_share shares[] = {{"c01", 200}, {"c02", 300}};
    const char *xml = FILE_OF(IN("5"), ANNS("5", "17", "CREDIT01"));
    books.word = (struct match_word){.ref = "CREDIT01", .shares = shares, .share_count = 2};
    import(arena_printf(&books.arena, "%s\f%s", xml, BY_VALUE),
           "CREDIT01#s1 c01 200;CREDIT01#s2 c02 300;left 260814C500-89e3b0-1@");
    import(BY_VALUE, "left 260814C500-89e3b0-1@: the same amount is booked");
    begin(state);
    import(BY_VALUE, "260814C500-89e3b0-1@ c01 500;");
    say("260814C500-89e3b0-1", "c02");
    (void)import_once(BY_VALUE);
    assert_int_equal(total("c02"), 500);
    import(xml, "left CREDIT01: the same amount is booked");
}

static void a_payment_is_split_and_joined_again(void **state)
{
    struct match_share shares[] = {{"c01", 400}, {"c02", 500}};
    const struct match_word split = {.ref = "CREDIT01", .shares = shares, .share_count = 2};
    const char *xml = FROM(DEBTOR(ANN));
    books.word = split;
    import(xml, "left CREDIT01: the shares add up to 9.00, but the payment is 10.00");
    import(xml, "CREDIT01 c01 1000;");
    shares[1].cents = 600;
    books.word = split;
    import(xml, "CREDIT01#u1 c01 -1000 undoes CREDIT01;CREDIT01#s1 c01 400;CREDIT01#s2 c02 600;");
    import(CSV("17.08.26;10;" ANN), "");
    say("CREDIT01", "c03");
    import(xml, "CREDIT01#v1 c01 -400 undoes CREDIT01#s1;CREDIT01#v2 c02 -600 undoes "
                "CREDIT01#s2;CREDIT01#s3 c03 1000;");
    begin(state);
    books.word = split;
    import(FROM(ID("DD1-1")), "left CREDIT01: an order");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_batch_is_found_however_it_is_shown, begin),
        cmocka_unit_test_setup(entries_count_once_in_any_two_formats, begin),
        cmocka_unit_test_setup(equal_payments_of_one_day_all_count, begin),
        cmocka_unit_test_setup(undecidable_entries_are_not_booked, begin),
        cmocka_unit_test_setup(a_payment_is_split_and_joined_again, begin),
        cmocka_unit_test_setup(a_later_booking_date_is_a_possible_duplicate, begin),
        cmocka_unit_test_setup(a_split_or_reassigned_payment_is_found_under_its_value_date, begin),
        cmocka_unit_test_setup(a_sum_alone_is_no_proof, begin),
        cmocka_unit_test_setup(a_smaller_batch_waits_for_the_withdrawal, begin),
        cmocka_unit_test_setup(an_interrupted_batch_goes_on, begin),
        cmocka_unit_test_setup(a_file_that_was_sent_twice_is_told, begin),
        cmocka_unit_test_setup(returns_undo_and_fees_are_borne, begin),
        cmocka_unit_test_setup(a_return_may_stand_before_its_transfer, begin),
        cmocka_unit_test_setup(a_possible_debit_names_its_order, begin),
        cmocka_unit_test(unproven_returns_are_questions),
        cmocka_unit_test(proven_returns_are_booked_once),
        cmocka_unit_test(a_return_keeps_its_reason),
        cmocka_unit_test(a_payees_full_amount_that_quotes_her_order_waits),
        cmocka_unit_test(a_possible_return_is_answered_each_way),
        cmocka_unit_test(a_mistaken_return_is_corrected),
        cmocka_unit_test(no_assignment_is_ignored),
        cmocka_unit_test(another_order_is_another_payment),
        cmocka_unit_test(a_batch_is_returned_only_in_full),
        cmocka_unit_test_setup(transfers_of_members_are_not_guessed, begin),
        cmocka_unit_test_setup(a_person_assigns_skips_and_corrects, begin),
        cmocka_unit_test_setup(an_unmatched_debit_names_the_orders_of_its_amount, begin),
        cmocka_unit_test_setup(a_payment_turns_out_to_be_an_order, begin),
        cmocka_unit_test_setup(an_entry_before_the_floor_is_not_taken_for_a_later_order, begin),
        cmocka_unit_test_setup(her_own_payment_is_compared_with_an_order_that_is_due, begin),
        cmocka_unit_test_setup(the_id_of_an_order_before_the_floor_may_be_that_of_a_deleted_one,
                               begin),
        cmocka_unit_test_setup(what_was_entered_by_hand_counts_once, begin),
        cmocka_unit_test_setup(references_that_are_missing_or_used_again, begin)};
    int failures = cmocka_run_group_tests(tests, NULL, NULL);
    arena_done(&books.arena);
    return failures;
}
