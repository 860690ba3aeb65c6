/* Statements as banks write them give the same payments, or a message. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "apps/formats/bank/downloads.h"
#include "input/text_encoding.h"
#include "rules/model/civil.h"
#include "tests/unit/apps/formats/bank/statement.h"
#include "tests/unit/findings_print.h"

#define FILE_OF(closing, entries) DOCUMENT(STATEMENT(closing, entries))
#define FIVE(more) FILE_OF(IN("5"), ENTRY(IN("5.00"), "17", "REF00001", more))
#define BOOKED(amount) TAG(AmtDtls, TAG(TxAmt, AMOUNT(amount)))

struct example {
    const char *xml, *told;
};

/* Its reference, or else its day. */
static void tell_name(const struct camt_entry *e, struct buf *out)
{
    const struct civil_date d = civil_day_split(e->day);
    if (e->ref[0] != '\0') {
        buf_put_text(out, e->ref);
    } else {
        buf_printf(out, "%02d%02d%02d", d.year % 100, d.month, d.day);
    }
}

/* Each payment as "REF CENTS id iban text flags;", then the findings. */
static void tell(const struct camt *c, struct buf *out)
{
    for (size_t i = 0; i < c->entry_count && c->findings->fault_count == 0; i++) {
        const struct camt_entry *e = &c->entries[i];
        for (const struct camt_payment *p = c->payments + e->first;
             p < c->payments + e->first + e->count; p++) {
            const char *const WORDS[] = {p->end_to_end,
                                         p->batch,
                                         p->iban,
                                         p->name,
                                         p->text,
                                         p->returned ? "returned" : "",
                                         p->fee ? "fee" : ""};
            tell_name(e, out);
            buf_printf(out, " %lld", (long long)p->cents);
            for (size_t k = 0; k < sizeof WORDS / sizeof *WORDS; k++) {
                buf_printf(out, "%s%s", WORDS[k][0] == '\0' ? "" : " ", WORDS[k]);
            }
            buf_put_text(out, ";");
        }
    }
    findings_print(c->findings, "", out);
    buf_put_u8(out, 0);
}

static void run(const struct example *examples, size_t count, bool faulty, bool exact)
{
    for (size_t i = 0; i < count; i++) {
        struct findings f = {0};
        struct camt c;
        struct buf out;
        buf_init(&out, 1 << 16);
        camt_init(&c, OWN, &f);
        read_bytes(&c, examples[i].xml, strlen(examples[i].xml));
        camt_finish(&c);
        tell(&c, &out);
        const char *told = (const char *)out.data;
        if ((f.fault_count > 0) != faulty ||
            (exact ? strcmp(told, examples[i].told) != 0 : !strstr(told, examples[i].told))) {
            fail_msg("example %zu: '%s', not '%s'", i, told, examples[i].told);
        }
        buf_done(&out);
        findings_done(&f);
        camt_done(&c);
    }
}

#define WITH_STATUS(status) "Date;Amount;Status\n2026-08-17;5.00;" status "\n"

static void no_status_of_a_table_books_money_silently(void **state)
{
    static const struct example PENDING[] = {
        {WITH_STATUS("Processing"), ""},       {WITH_STATUS("En cours"), ""},
        {WITH_STATUS("Rejeté"), ""},           {WITH_STATUS("Rejetée"), ""},
        {WITH_STATUS("Non comptabilisé"), ""}, {WITH_STATUS("Non exécuté"), ""},
        {WITH_STATUS("not booked"), ""},       {WITH_STATUS("Nicht gebucht"), ""},
        {WITH_STATUS("In Bearbeitung"), ""},   {WITH_STATUS("In afwachting"), ""}};
    static const struct example UNKNOWN[] = {{WITH_STATUS("Frozen"), "unknown status"}};
    run(PENDING, sizeof PENDING / sizeof *PENDING, false, true);
    run(UNKNOWN, sizeof UNKNOWN / sizeof *UNKNOWN, true, false);
}

static void the_reason_in_a_type_may_be_in_lower_case(void **state)
{
    static const char TABLE[] = "Date;Amount;Type;Status\n2026-08-17;-5.00;Rejet ac04;Booked\n";
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    read_bytes(&c, TABLE, strlen(TABLE));
    assert_string_equal(c.payments[0].reason, "AC04");
    findings_done(&f);
    camt_done(&c);
}

static void files_are_read_however_they_are_saved(void **state)
{
    static const struct example EXAMPLES[] = {
        {FIVE(""), "REF00001 500;"},
        {"\xef\xbb\xbf\r\n<?xml version='1.0'?>\r\n" FIVE(""), "REF00001 500;"},
        {TAG(Envelope, TAG(Head, "") TAG(Body, FIVE(""))), "REF00001 500;"},
        {"<n:Document xmlns:n='x'><n:BkToCstmrStmt>" STATEMENT(
             IN("0"), "") "</n:BkToCstmrStmt></n:Document>",
         ""},
        {"<?xml version='1.0' encoding='ISO-8859-15'?>" FIVE(ONE(TEXT("\xe9t\xe9"))),
         "REF00001 500 \xc3\xa9t\xc3\xa9;"},
        {FILE_OF(IN("5"), TAG(Ntry, IN("\n 5.00000 ") TAG(Sts, "\n" TAG(Cd, "BOOK") "\n")
                                        TAG(BookgDt, TAG(DtTm, "2026-08-17T00:30:00+02:00")))),
         "260817 500;"},
        {FILE_OF(IN("0"), TAG(Ntry, IN("5") TAG(Sts, "PDNG") ONE(ID("X")))), ""},
        {DOCUMENT(TAG(Stmt,
                      ACCOUNT(OWN) BALANCE("PRCD", OUT("2"), "01") BALANCE("CLAV", IN("9"), "31")
                          BALANCE("ITBD", IN("3"), "31") ENTRY(IN("5"), "17", "REF00001", ""))),
         "REF00001 500;"},
    };
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, true);
}

static void payments_add_up_to_their_entry(void **state)
{
    static const struct example EXAMPLES[] = {
        {FIVE(ONE(ID("NOTPROVIDED") DEBTOR(ANN) CREDITOR(OWN) TEXT("a") TEXT("b"))),
         "REF00001 500 " ANN " a b;"},
        {FIVE(ONE(TAG(RltdPties, TAG(Dbtr, TAG(Pty, TAG(Nm, "Ann")))) TAG(AddtlTxInf, "a"))),
         "REF00001 500 Ann a;"},
        {FIVE(DETAILS(BATCH("B"))), "REF00001 500 B;"},
        {FIVE(DETAILS(BATCH("B") DETAIL(ID("B-1") BOOKED("2")) DETAIL(ID("B-2") IN("3")))),
         "REF00001 200 B-1 B;REF00001 300 B-2 B;"},
        {FIVE(DETAILS(DETAIL(ID("B-1") IN("7")) DETAIL(ID("B-2") OUT("2")))),
         "REF00001 700 B-1;REF00001 -200 B-2;"},
        /* Details that are not all, or have no amounts. */
        {FIVE(DETAILS(BATCH("B") DETAIL(ID("B-1") IN("1")) DETAIL(ID("B-2") IN("3")))),
         "REF00001 500 B;"},
        {FIVE(DETAILS(BATCH("B") DETAIL(ID("B-1") IN("5")) DETAIL(ID("B-2")))), "REF00001 500 B;"},
        {FIVE(TAG(Chrgs, AMOUNT("0.20"))
                  DETAILS(DETAIL(ID("B-1") IN("2.20")) DETAIL(ID("B-2") IN("3")))),
         "REF00001 220 B-1;REF00001 300 B-2;REF00001 -20 fee;"},
        /* Some banks keep the roles in a return, others turn them round. */
        {FILE_OF(OUT("5"), ENTRY(OUT("5"), "17", "REF00001", ONE(DEBTOR(ANN) RETURNED))),
         "REF00001 -500 " ANN " returned;"},
        {FILE_OF(OUT("5"), ENTRY(OUT("5"), "17", "REF00001",
                                 TAG(RvslInd, "true") ONE(DEBTOR(OWN) CREDITOR(ANN)))),
         "REF00001 -500 " ANN " returned;"},
        {FILE_OF(OUT("5"),
                 ENTRY(OUT("5"), "17", "REF00001", TAG(BkTxCd, TAG(Prtry, TAG(Cd, "NCHG+808"))))),
         "REF00001 -500 fee;"},
    };
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, true);
}

/* XML Schema has two spellings for each value of a boolean. */
static void a_reversal_is_read_in_both_spellings(void **state)
{
    static const struct example EXAMPLES[] = {
        {FIVE(TAG(RvslInd, "true")), "REF00001 500 returned;"},
        {FIVE(TAG(RvslInd, "1")), "REF00001 500 returned;"},
        {FIVE(TAG(RvslInd, "false")), "REF00001 500;"},
        {FIVE(TAG(RvslInd, "0")), "REF00001 500;"},
    };
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, true);
}

static void references_tell_entries_apart(void **state)
{
#define TWO(first, second, day)                                                                    \
    FILE_OF(IN("10"), ENTRY(IN("5"), "17", first, "") ENTRY(IN("5"), day, second, ""))
    static const struct example EXAMPLES[] = {
        {TWO("NONREF", "", "17"), "260817 500;260817 500;"},
        {TWO("REF00001", "REF00001", "17"), "260817 500;260817 500;"},
        {TWO("1", "000000000", "18"), "260817 500;260818 500;"},
        {TWO("REF 1#234", "123456789012345678901234567890", "17"),
         "REF_1_234 500;123456789012345678901234567890 500;"},
        {FILE_OF(IN("5"), ENTRY(IN("5"), "17", "", ONE(DEBTOR(ANN)))), "260817 500 " ANN ";"},
        {FILE_OF(IN("5"), ENTRY(IN("5"), "17", "", ONE(TAG(Refs, TAG(AcctSvcrRef, "REF00007"))))),
         "REF00007 500;"},
    };
    static const struct example LONG[] = {
        {TWO("12345678901234567890123456789012341", "12345678901234567890123456789012342", "17"),
         " 500;12345678901234567~"}};
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, true);
    run(LONG, 1, false, false);
}

static void what_cannot_be_trusted_is_refused(void **state)
{
    static const struct example EXAMPLES[] = {
        {FILE_OF(IN("6"), ENTRY(IN("5"), "17", "", "")), "lead to 5.00, but it closes with 6.00"},
        {DOCUMENT(TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN("0"), "01"))), "no closing balance"},
        {DOCUMENT(TAG(Stmt, ACCOUNT(ANN))), "'" ANN "': a statement of another account than " OWN},
        {DOCUMENT(TAG(Stmt, "")), "there is no statement"},
        {FILE_OF(IN("5"), ENTRY(IN("5,00"), "17", "", "")), "'5,00': an amount to the cent"},
        {FILE_OF(IN("5"), ENTRY(IN("5.001"), "17", "", "")), "an amount to the cent"},
        {FILE_OF(IN("5"), ENTRY(OUT("-5"), "17", "", "")), "an amount to the cent"},
        {FILE_OF(IN("5"), ENTRY("<Amt Ccy='CHF'>5</Amt>", "17", "", "")), "not in euros"},
        {FILE_OF(IN("5"), ENTRY(AMOUNT("5"), "17", "", "")), "lacks its amount, direction"},
        {FILE_OF(IN("5"), ENTRY(IN("5"), "32", "", "")), "'2026-08-32': a day is expected"},
        {"<Document><BkToCstmrStmt>" STATEMENT(IN("0"), ""), "damaged"},
        {"<!DOCTYPE d [<!ENTITY e 'x'>]>" FIVE(""), "entities"},
        {TAG(Document, TAG(BkToCstmrAcctRpt, "")), "there is no statement"},
        {TAG(Document, TAG(CstmrDrctDbtInitn, "")), "an order (pain.008)"},
        {TAG(html, ""), "XML, but no statement"},
        {":20:STARTUMS\n:25:1/2\n", "another account"},
        {"", "not camt or MT940"},
        {"PK\3\4", "a ZIP archive that cannot be read"},
    };
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, true, false);
}

static void another_account_is_left_out(void **state)
{
#define DAY(day, amount)                                                                           \
    TAG(Stmt, ACCOUNT(OWN) BALANCE("OPBD", IN(amount), day) BALANCE("CLBD", IN(amount), day))
    static const struct example EXAMPLES[] = {
        {DOCUMENT(TAG(Stmt, ACCOUNT(ANN) ENTRY(IN("?"), "17", "", "")) DAY("01", "1")),
         "another account; left out"},
    };
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, false);
}

static void mt940_dialects_are_read(void **state)
{
#define CREDIT ":61:2608170817CR5,NTRFNONREF//REF00001\n"
#define OF_ACCOUNT(account)                                                                        \
    ":20:S\n:25:" account "\n:60M:D260801EUR2,5\n" CREDIT ":62M:C260831EUR2,50"
    static const struct example EXAMPLES[] = {
        {MT940("5,", CREDIT ":86:July\r\nc01\r\n"), "REF00001 500 July c01;"},
        {MT940("5,", CREDIT ":86:at 12\n:20:05\n"), "REF00001 500 at 12 :20:05;"},
        {MT940("5,",
               CREDIT ":86:166?00GUTSCHRIFT?20EREF+B-1?21SVWZ+Strom Juli und Juni c0?2\n21?31" ANN
                      "?32M\xfcller\n"),
         "REF00001 500 B-1 " ANN " M\xc3\xbcller Strom Juli und Juni c01;"},
        {MT940("5,", CREDIT ":86:/EREF/B-1//CNTP/" BOB "/ABNANL2A/Bob///RE\nMI/USTD//c02/\n"),
         "REF00001 500 B-1 " BOB " Bob c02;"},
        {MT940("5,", CREDIT ":86:166?20EREF+X?21c0  \n1\n"), "REF00001 500 X c01;"},
        {MT940("5,", CREDIT ":86:192?20KREF+DD1\n"), "REF00001 500 DD1;"},
        {MT940("0,", CREDIT ":61:260818RC4,NRTI//REF00002\n:61:260818D1,00NCHG//REF00003\n"),
         "REF00002 -400 returned;REF00003 -100 fee;"},
        {MT940("5,", ":61:2701021231C5,NTRF\n"), "261231 500;"},
        {MT940("5,", ":61:2512310102C5,NTRF\n"), "260102 500;"},
        {MT940("5,", ":61:260230C5,NTRF\n"), "260228 500;"},
        {"{1:F01}{2:O940}{4:\n" MT940("5,", CREDIT) "}", "REF00001 500;"},
        {OF_ACCOUNT("20041/0500013M026EUR") "\n:86:a note", "REF00001 500;"},
    };
    static const struct example FAULTS[] = {
        {OF_ACCOUNT("20042/0500013M026"), "another account"},
        {MT940("6,", CREDIT), "lead to 5.00, but it closes with 6.00"},
        {MT940("5,", ":61:260817C5,001NTRF\n"), ":61: is missing or invalid"},
        {MT940("5,", ":61:261317C5,NTRF\n"), ":61: is missing or invalid"},
        {":20:S\n:25:" OWN "\n:60F:C260801EUR0,\n" CREDIT, "no closing balance"},
        {":20:S\n:25:" OWN "\n" CREDIT, "no opening balance"},
        {":20:S\n:25:" OWN "\n:60F:C260801CHF0,\n", "not in euros"},
    };
    char text[10000];
    snprintf(text, sizeof text, MT940("5,", CREDIT ":86:%09000d\n"), 0);
    run(EXAMPLES, sizeof EXAMPLES / sizeof *EXAMPLES, false, false);
    run(FAULTS, sizeof FAULTS / sizeof *FAULTS, true, false);
    run(&(struct example){text, "longer than 4096 bytes"}, 1, true, false);
}

static void tables_are_read_or_the_ambiguity_is_named(void **state)
{
    static const char *const SAME[] = {
        CSV("17.08.26;-1.250,00;;a"),
        CSV("17.08.26;-1\u00a0250,00;;a"),
        "Konto, Giro\nSaldo;5,00\n\n" CSV("17.08.2026;1250,00-;;a\n;;;\n"),
        "Text,Amount (EUR),Date\r\na,\"(1,250.00)\",8/17/2026\r\n",
        "Date;Libell\xe9;D\xe9"
        "bit euros;Cr\xe9"
        "dit euros\n17/08/2026;a;1 250,00 \x80;",
        "Datum\tAf Bij\tBedrag (EUR)\tMededelingen\n20260817\tAf\t1250\ta",
        "date|amount|text|status\n2026-08-17T00:30:00+02:00|-1250|a|\n2026-08-18|7|b|Pending",
    };
    static const struct example NOTICES[] = {
        {CSV("17.08.26;5;;a\nSumme;5"), "'Summe': this row is not a payment"},
    };
    static const struct example FAULTS[] = {
        {CSV("03/08/2026;5"), "--dates dmy"},
        {CSV("17.08.26;1.250"), "'1.250': an amount"},
        {CSV("17.08.26;5 CHF"), "an amount in euros"},
        {CSV("17.08.26;"), "exactly one amount"},
        {CSV("32.08.26;5;;total"), "a day is expected"},
        {CSV(";5"), "a day is expected"},
        {"date,amount\n2026-08-17,5,50", "more cells than the header"},
        {"date;amount;x\n2026-08-17;5;S", "--column direction=3"},
        {"date;amount;amount\n2026-08-17;5;6", "--column amount=NUMBER"},
        {"date;amount;currency\n2026-08-17;5;USD", "not in euros"},
        {"date;amount;own iban\n2026-08-17;5;" ANN, "another account"},
        {"when;sum\n2026-08-17;5", "--column date=HEADING"},
    };
    for (size_t i = 0; i < sizeof SAME / sizeof *SAME; i++) {
        run(&(struct example){SAME[i], "260817 -125000 a;"}, 1, false, true);
    }
    run(NOTICES, sizeof NOTICES / sizeof *NOTICES, false, false);
    run(FAULTS, sizeof FAULTS / sizeof *FAULTS, true, false);
}

#define WITH_BALANCES(first, second, third)                                                        \
    "date;amount;balance\n17.08.26;" first "\n18.08.26;" second "\n19.08.26;" third "\n"

static void a_table_agrees_with_its_balances(void **state)
{
    static const struct example AGREE[] = {
        {WITH_BALANCES("5;105", "7;112", "-2;110"), ""},
        {WITH_BALANCES("-2;110", "7;112", "5;105"), ""},
        {WITH_BALANCES("7;112", "5;105", "-2;110"), ""},
        {WITH_BALANCES("5;105", "7;", "-2;110"), ""},
        {WITH_BALANCES("-2;110", "7;", "5;105"), ""},
    };
    static const struct example CONTRADICT[] = {
        {WITH_BALANCES("5;105", "140;242", "-2;240"), "do not follow"},
        {WITH_BALANCES("5;105", "7;", "-2;120"), "do not follow"},
    };
    run(AGREE, sizeof AGREE / sizeof *AGREE, false, false);
    run(CONTRADICT, sizeof CONTRADICT / sizeof *CONTRADICT, true, false);
}

static void a_returned_row_has_its_original_amount(void **state)
{
    static const char TABLE[] = "Buchungstag;Buchungstext;Lastschrift Ursprungsbetrag;Betrag\n"
                                "09.12.27;LS RUECKBELASTUNG;40,00;-43,00\n";
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    read_bytes(&c, TABLE, strlen(TABLE));
    assert_int_equal(c.payments[0].cents, -4300);
    assert_int_equal(c.payments[0].instructed, 4000);
    findings_done(&f);
    camt_done(&c);
}

static void further_columns_continue_the_text(void **state)
{
    run(&(struct example){"Date;Libelle;Detail de l'ecriture;Montant\n17.08.26;a;IBAN+" ANN
                          " c01;5",
                          "260817 500 a IBAN+" ANN " c01;"},
        1, false, true);
}

static void debits_of_both_signs_are_refused(void **state)
{
    static const struct example FAULTS[] = {
        {"date;debit;credit\n17.08.26;5;\n18.08.26;-5;", "with and without a minus sign"},
        {"date;amount;direction\n17.08.26;-5;D\n18.08.26;5;D", "with and without a minus sign"},
    };
    run(FAULTS, sizeof FAULTS / sizeof *FAULTS, true, false);
}

static void an_unknown_debit_column_is_not_dropped(void **state)
{
    run(&(struct example){"date;credit;withdrawn\n17.08.26;0,00;5,00", "exactly one amount"}, 1,
        true, false);
}

static void cancelled_rows_are_not_payments(void **state)
{
    run(&(struct example){"date;amount;text;status\n17.08.26;5;a\n17.08.26;6;;Storniert\n"
                          "17.08.26;7;;Annul\u00e9\n17.08.26;8;;Canceled",
                          "260817 500 a;"},
        1, false, true);
}

static bool covers(const char *xml, int32_t day_of_august)
{
    struct findings f = {0};
    struct camt c;
    camt_init(&c, OWN, &f);
    read_bytes(&c, xml, strlen(xml));
    camt_finish(&c);
    assert_int_equal(c.statement_count, 1);
    struct hmac salt;
    struct download *d = NULL;
    const int32_t day = AUGUST_17 - 17 + day_of_august;
    hmac_init(&salt, bytes_text("salt"));
    assert_int_equal(downloads_make(&c, &salt, &c.names, &d), 1);
    const bool covered = d->first <= day && day <= d->last;
    findings_done(&f);
    camt_done(&c);
    return covered;
}

/* Some banks date the opening balance on the last day of the previous statement. */
static void the_opening_day_is_covered_only_if_it_has_an_entry(void **state)
{
    assert_false(covers(FIVE(""), 1));
    assert_true(covers(FILE_OF(IN("5"), ENTRY(IN("5.00"), "01", "REF00001", "")), 1));
    assert_true(covers(FIVE(""), 2));
    assert_true(covers(FIVE(""), 31));
    assert_false(covers(FIVE(""), 32));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(files_are_read_however_they_are_saved),
        cmocka_unit_test(no_status_of_a_table_books_money_silently),
        cmocka_unit_test(the_reason_in_a_type_may_be_in_lower_case),
        cmocka_unit_test(payments_add_up_to_their_entry),
        cmocka_unit_test(a_reversal_is_read_in_both_spellings),
        cmocka_unit_test(references_tell_entries_apart),
        cmocka_unit_test(what_cannot_be_trusted_is_refused),
        cmocka_unit_test(mt940_dialects_are_read),
        cmocka_unit_test(a_table_agrees_with_its_balances),
        cmocka_unit_test(a_returned_row_has_its_original_amount),
        cmocka_unit_test(further_columns_continue_the_text),
        cmocka_unit_test(debits_of_both_signs_are_refused),
        cmocka_unit_test(an_unknown_debit_column_is_not_dropped),
        cmocka_unit_test(cancelled_rows_are_not_payments),
        cmocka_unit_test(tables_are_read_or_the_ambiguity_is_named),
        cmocka_unit_test(the_opening_day_is_covered_only_if_it_has_an_entry),
        cmocka_unit_test(another_account_is_left_out)};
    text_encoding_set("windows-1252"); /* for the files that are not UTF-8 */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
