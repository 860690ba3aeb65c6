/* What status reports (pain.002) mean for the three orders of a batch. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/status_match.h"
#include "tests/unit/apps/formats/bank/statement.h"

enum { ORDERS = 4 };

#define GROUP(status) TAG(GrpSts, status)
#define STATUS(status) TAG(PmtInfSts, status)
#define TOTALS(count, sum) TAG(OrgnlNbOfTxs, count) TAG(OrgnlCtrlSum, sum)
#define TALLY(count, status) TAG(NbOfTxsPerSts, TAG(DtldNbOfTxs, count) TAG(DtldSts, status))
#define ORDERED(currency, amount)                                                                  \
    TAG(OrgnlTxRef, TAG(Amt, "<InstdAmt Ccy='" currency "'>" amount "</InstdAmt>"))
#define CLOSED ORDER_LINE("DD1-2", "RJCT", REASON("AC04"))
#define PARTLY(lines) REPORT("DD1", GROUP("PART"), BLOCK("DD1", STATUS("PART") lines))
#define ALL(code) "DD1-1 " code ";DD1-2 " code ";DD1-3 " code ";rejected;"

static int32_t floor_day;

static const char *apply(const char *xml, enum match_state second)
{
    static const char *const KINDS[] = {"progress", "rejected", "payee",
                                        "foreign",  "expired",  "unclear"};
    static char text[256];
    struct match_order orders[ORDERS] = {
        OPEN_ORDER("CT1", 1, "dan", -700), OPEN_ORDER("DD1", 1, "ann", 1200),
        OPEN_ORDER("DD1", 2, "bob", 2400), OPEN_ORDER("DD1", 3, "cat", 3600)};
    struct findings f = {0};
    struct camt c;
    struct status_match s;
    int size = 0;
    text[0] = '\0';
    orders[2].state = second;
    camt_init(&c, OWN, &f);
    for (const char *at = xml; *at != '\0'; at += *at != '\0') { /* a form feed separates files */
        read_bytes(&c, at, strcspn(at, "\f"));
        at += strcspn(at, "\f");
    }
    assert_int_equal(f.fault_count, 0);
    status_match_run(&c, orders, ORDERS, floor_day, &s);
    for (const struct match_order *o = orders; o < orders + ORDERS; o++) {
        if (o->rejection != NULL) {
            size +=
                snprintf(text + size, sizeof text - (size_t)size, "%s %s;", o->id, o->rejection);
        }
    }
    for (size_t i = 0; i < s.note_count; i++) {
        size += snprintf(text + size, sizeof text - (size_t)size, "%s;", KINDS[s.notes[i].kind]);
    }
    status_match_done(&s);
    camt_done(&c);
    findings_done(&f);
    return text;
}

static void check_all(const char *const (*cases)[2], size_t count, enum match_state second)
{
    for (size_t i = 0; i < count; i++) {
        const char *result = apply(cases[i][0], second);
        if (strcmp(result, cases[i][1]) != 0) {
            fail_msg("case %zu: '%s', not '%s'", i, result, cases[i][1]);
        }
    }
}
#define CHECK_ALL(cases, second) check_all((cases), sizeof(cases) / sizeof *(cases), (second))

static void lines_reject_their_orders_in_any_state(void **state)
{
    static const char *const CASES[][2] = {
        {PARTLY(CLOSED), "DD1-2 AC04;"},
        {PARTLY(ORDER_LINE("DD1-1", "ACCP", "") CLOSED ORDER_LINE("DD1-3", "PDNG", "")),
         "DD1-2 AC04;"},
        {PARTLY(ORDER_LINE("dd1-2", "rjct", REASON("ac04") ORDERED("EUR", "24.000"))),
         "DD1-2 AC04;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", REASON("NARR") REASON("AC04"))), "DD1-2 AC04;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", "")), "DD1-2 MS03;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", TAG(StsRsnInf, TAG(Rsn, TAG(Prtry, "AC04"))))),
         "DD1-2 MS03;"},
        {REPORT("DD1", TOTALS("1", "24"), BLOCK("DD1", TOTALS("1", "24") CLOSED)), "DD1-2 AC04;"},
        {REPORT("DD1", TOTALS("1", "24") GROUP("RJCT"), BLOCK("DD1", CLOSED)), "DD1-2 AC04;"},
        {REPORT("NOTPROVIDED", "", BLOCK("4711", CLOSED)), "DD1-2 AC04;"},
        {REPORT("4711", "",
                BLOCK("DD1", CLOSED) BLOCK("CT1", ORDER_LINE("CT1-1", "RJCT", REASON("AC01")))),
         "CT1-1 AC01;DD1-2 AC04;"},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
    CHECK_ALL(CASES, MATCH_BOOKED);
    CHECK_ALL(CASES, MATCH_WITHDRAWN);
}

static void a_file_is_rejected_as_a_whole(void **state)
{
    static const char *const CASES[][2] = {
        {REPORT("DD1", GROUP("RJCT") REASON("FF01"), ""), ALL("FF01")},
        {REPORT("DD1", TOTALS("3", "72.00") GROUP("RJCT"), BLOCK("4711", "")), ALL("MS03")},
        {REPORT("DD1", TOTALS("0", "0.00") GROUP("RJCT"), ""), ALL("MS03")},
        {REPORT("DD1", GROUP("ACCP"), BLOCK("DD1", STATUS("RJCT") REASON("DT01"))), ALL("DT01")},
        {REPORT("DD1", "", BLOCK("DD1", STATUS("RJCT") TAG(TxInfAndSts, ORDERED("EUR", "72")))),
         ALL("MS03")},
        {REPORT("DD1", GROUP("RJCT") REASON("FF01"), BLOCK("DD1", STATUS("RJCT") CLOSED)),
         "DD1-1 FF01;DD1-2 AC04;DD1-3 FF01;rejected;"},
        /* It is the sender's account that is closed. */
        {REPORT("DD1", GROUP("RJCT") REASON("AC04"), BLOCK("DD1", ORDER_LINE("DD1-1", "RJCT", ""))),
         ALL("MS03")},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
}

static void a_reissued_file_is_told_from_its_original(void **state)
{
    static const char *const CASES[][2] = {
        {REPORT("DD1", TOTALS("2", "48") GROUP("RJCT"), ""), "DD1-1 MS03;DD1-3 MS03;rejected;"},
        {REPORT("DD1", TOTALS("3", "72") GROUP("RJCT"), ""), "unclear;"},
    };
    CHECK_ALL(CASES, MATCH_WITHDRAWN);
}

static void other_statuses_reject_nothing(void **state)
{
    static const char *const CASES[][2] = {
        {REPORT("DD1", GROUP("ACTC"), ""), "progress;"},
        {REPORT("DD1", "", BLOCK("DD1", STATUS("PDNG"))), "progress;"},
        {REPORT("DD1", "", BLOCK("DD1", STATUS("ACCP") TAG(TxInfAndSts, ORDERED("EUR", "72")))),
         "progress;"},
        {REPORT("CT1", GROUP("RCVC"), BLOCK("1", ORDER_LINE("NOTPROVIDED", "RCVC", ""))),
         "progress;"},
        {REPORT("CT1", GROUP("RVCM"), BLOCK("CT1", ORDER_LINE("CT1-1", "RVMC", ""))), "payee;"},
        {REPORT("CT1", GROUP("RVCM"), BLOCK("1", ORDER_LINE("NOTPROVIDED", "RVNM", ""))), "payee;"},
        {REPORT("CT1", GROUP("RVCM"), ""), "payee;"},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
}

static void what_is_in_doubt_is_reported_and_rejects_nothing(void **state)
{
    static const char *const CASES[][2] = {
        {REPORT("DD9", GROUP("RJCT"), ""), "foreign;"},
        {REPORT("DD9", "", BLOCK("DD9", ORDER_LINE("DD9-1", "RJCT", ""))), "foreign;"},
        {REPORT("DD1", GROUP("RJCT") REASON("DU01"), ""), "unclear;"},
        {REPORT("DD1", TOTALS("3", "71") GROUP("RJCT"), ""), "unclear;"},
        {REPORT("DD1", GROUP("RJCT"), BLOCK("DD1", STATUS("ACCP"))), "unclear;"},
        {REPORT("DD1", GROUP("RJCT"), BLOCK("DD1", ORDER_LINE("DD1-1", "ACCP", ""))), "unclear;"},
        {REPORT("DD1", GROUP("RJCT"), BLOCK("CT1", "")), "unclear;"},
        {REPORT("DD1", GROUP("XXXX"), ""), "unclear;"},
        {REPORT("DD1", "", ""), "unclear;"},
        {PARTLY(""), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-1", "ACCP", "")), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-9", "RJCT", "")), "unclear;"},
        {PARTLY(ORDER_LINE("NOTPROVIDED", "RJCT", "")), "unclear;"},
        {PARTLY(ORDER_LINE("CT1-1", "RJCT", "")), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-2", "", REASON("AC04"))), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", REASON("AM05"))), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", ORDERED("EUR", "42.00"))), "unclear;"},
        {PARTLY(ORDER_LINE("DD1-2", "RJCT", ORDERED("CHF", "24.00"))), "unclear;"},
        {PARTLY(TALLY("2", "RJCT") CLOSED), "DD1-2 AC04;unclear;"},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
}

static void a_duplicate_code_anywhere_stops_the_report(void **state)
{
    static const char *const CASES[][2] = {
        {REPORT("DD1", GROUP("RJCT") REASON("DU01"), BLOCK("DD1", STATUS("RJCT") REASON("NARR"))),
         "unclear;"},
        {REPORT("DD1", GROUP("RJCT") REASON("DU01"), BLOCK("DD1", CLOSED)), "unclear;"},
        {REPORT("DD1", GROUP("RJCT") REASON("FF01") REASON("DU01"), ""), "unclear;"},
        {REPORT("DD1", GROUP("RJCT") TAG(StsRsnInf, TAG(Rsn, TAG(Prtry, "AM05"))), ""), "unclear;"},
        {REPORT("DD1", GROUP("RJCT") TAG(StsRsnInf, TAG(AddtlInf, "Fehler: du01.")), ""),
         "unclear;"},
        {REPORT("DD1", GROUP("RJCT") REASON("FF01"),
                BLOCK("DD1", ORDER_LINE("DD1-3", "RJCT", REASON("DU04")))),
         "unclear;"},
        {PARTLY(CLOSED ORDER_LINE("DD1-3", "RJCT", REASON("AM05"))), "unclear;"},
        {REPORT("DD1", GROUP("RJCT") TAG(StsRsnInf, TAG(AddtlInf, "DUPLEX")), ""), ALL("MS03")},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
}

#define FILE_AT(time, status, more) REPORT_AT(time, "DD1", GROUP(status) more, "") "\f"
#define LINE_AT(time, line) REPORT_AT(time, "DD1", "", BLOCK("DD1", line)) "\f"

static void only_an_older_acceptance_lets_a_rejection_stand(void **state)
{
    static const char *const CASES[][2] = {
        {FILE_AT("09:00:00", "RJCT", "") FILE_AT("08:00:00", "ACTC", ""), ALL("MS03") "progress;"},
        {FILE_AT("08:00:00Z", "RJCT", "") FILE_AT("09:00:00+02:00", "ACTC", ""),
         ALL("MS03") "progress;"},
        {FILE_AT("08:00:00", "RJCT", "") FILE_AT("09:00:00", "ACTC", ""), "unclear;"},
        {FILE_AT("08:00:00", "RJCT", "") FILE_AT("08:00:00", "PDNG", ""), "unclear;"},
        {FILE_AT("09:00:00", "RJCT", "") FILE_AT("08:00:00", "ACSC", ""), "unclear;"},
        {FILE_AT("09:00:00", "RJCT", "") REPORT("DD1", GROUP("ACTC"), ""), "unclear;"},
        {FILE_AT("08:00:00", "RJCT", "")
             REPORT_AT("09:00:00", "DD1", GROUP("PART"), BLOCK("DD1", CLOSED)),
         "DD1-2 AC04;unclear;"},
        {LINE_AT("08:00:00", CLOSED) FILE_AT("09:00:00", "ACSC", ""), "DD1-2 AC04;progress;"},
        {LINE_AT("08:00:00", CLOSED) LINE_AT("09:00:00", ORDER_LINE("DD1-2", "ACCP", "")),
         "unclear;"},
        {FILE_AT("08:00:00", "RJCT", "") FILE_AT("09:00:00", "RJCT", REASON("DU01")),
         ALL("MS03") "progress;"},
        {FILE_AT("09:00:00", "RJCT", "") FILE_AT("08:00:00", "RJCT", REASON("DU01")), "unclear;"},
        {PARTLY(CLOSED ORDER_LINE("DD1-2", "ACCP", "")), "unclear;"},
        {REPORT("DD1", GROUP("ACSC"), BLOCK("DD1", STATUS("RJCT"))), "unclear;"},
        {REPORT("DD1", GROUP("ACCP") GROUP("RJCT"), ""), "unclear;"},
    };
    CHECK_ALL(CASES, MATCH_OPEN);
}

static void a_withdrawn_order_is_accepted_only_by_its_own_line(void **state)
{
    static const char *const CASES[][2] = {
        {FILE_AT("08:00:00", "ACSC", ""), "progress;"}, /* the file went without it */
        {LINE_AT("08:00:00", ORDER_LINE("DD1-2", "ACSC", "")), "unclear;"},
    };
    CHECK_ALL(CASES, MATCH_WITHDRAWN);
}

static void a_german_return_has_its_reason_in_the_text_key(void **state)
{
    static const char *const CASES[][2] = {
        {MT940("0,",
               ":61:260817D1,NRTINONREF\r\n:86:109?20EREF+DD1-1?34902\r\n:61:260817C1,NTRF\r\n"),
         "AC04"},
        {MT940("1,", ":61:260817C1,NTRFNONREF\r\n:86:159?20EREF+CT1-1?34901\r\n"), "AC01"},
        {MT940("1,", ":61:260817C1,NTRFNONREF\r\n:86:166?20no return?34902\r\n"), ""},
    };
    for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
        struct findings f = {0};
        struct camt c;
        camt_init(&c, OWN, &f);
        read_bytes(&c, CASES[i][0], strlen(CASES[i][0]));
        assert_int_equal(f.fault_count, 0);
        assert_string_equal(c.payments[0].reason, CASES[i][1]);
        camt_done(&c);
        findings_done(&f);
    }
}

static void nothing_is_applied_before_the_retention_floor(void **state)
{
    static const char *const CASES[][2] = {
        {PARTLY(CLOSED), "unclear;"}, /* its orders are still open */
        {REPORT("DD260817-1-3FA9C1", GROUP("RJCT"), ""), "expired;"},
        {REPORT("DD260818-1-3FA9C1", GROUP("RJCT"), ""), "foreign;"},
        {REPORT("BANK7", GROUP("PART"),
                BLOCK("BANK7", STATUS("PART") ORDER_LINE("ct260817-1-3fa9c1-2", "RJCT", ""))),
         "expired;"},
    };
    floor_day = AUGUST_17 + 1;
    CHECK_ALL(CASES, MATCH_OPEN);
    floor_day = 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(lines_reject_their_orders_in_any_state),
        cmocka_unit_test(a_file_is_rejected_as_a_whole),
        cmocka_unit_test(a_reissued_file_is_told_from_its_original),
        cmocka_unit_test(nothing_is_applied_before_the_retention_floor),
        cmocka_unit_test(other_statuses_reject_nothing),
        cmocka_unit_test(what_is_in_doubt_is_reported_and_rejects_nothing),
        cmocka_unit_test(a_duplicate_code_anywhere_stops_the_report),
        cmocka_unit_test(only_an_older_acceptance_lets_a_rejection_stand),
        cmocka_unit_test(a_withdrawn_order_is_accepted_only_by_its_own_line),
        cmocka_unit_test(a_german_return_has_its_reason_in_the_text_key),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
