/* concordat invoice write: a period of a contract, for households and for the accountant. */
#include "apps/energy/commands.h"

#include <stdio.h>

#include "apps/common/letters/doc_tables.h"
#include "apps/energy/billing/doc_invoices.h"
#include "apps/energy/billing/seller_bills.h"
#include "apps/energy/billing/stale_periods.h"
#include "apps/energy/cmd_bill.h"
#include "apps/energy/import/community.h"
#include "cli/common/i18n.h"
#include "cli/common/law.h"

static const struct option OPTIONS[] = {
    {"member", "PARTY", "only this member's bill; default: all that the profile may read", true},
    {"number", "NUMBER", "instead of PERIOD: only this document of the table doc_head", false},
    {"lang", "LANGUAGE", "language if the list gives none: en, fr, nl or de; default: LANG", false},
    {"as-issued", NULL, "despite --lang, keep issued documents in their language", false},
    {"out", "DIR", "write each bill and the tables to this directory", false},
    {"html", "FILE", "write all bills to one printable HTML file", false},
    {"xlsx", "FILE", "write a workbook for accounting", false},
    {"csv", "FILE", "write the line items of all documents", false},
    {"pdf", "FILE", "write all invoices to one PDF file for printing", false},
    {"mail", "DIR", "write one e-mail (.eml) per invoice to this directory", false},
    {"xml", "DIR", "write the EN 16931 e-invoices to this directory", false},
    {"issued-since", "DATE", "skip invoices issued before this day; tables stay complete", false},
    {"journal", "FILE", "write a double-entry journal (CSV)", false},
    {"account", "NAME=NUMBER", "number of a journal account, such as sales=4000", true},
    {"draft", NULL, "add the documents that `community close` would issue now", false},
    PRESENTATION_OPTION,
    ISSUING_OPTIONS,
    ISSUING_LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct billing {
    const struct given *given;
    struct seller_period period;
    struct issuing issuing;
    struct arena texts;
    struct bill_options options;
    struct payments payments;
};

/* ---- what was given ---- */

struct bill_options cmd_bill_options(const struct given *g)
{
    return (struct bill_options){.members = given_all(g, "member"),
                                 .accounts = given_all(g, "account"),
                                 .out = given_value(g, "out"),
                                 .mail = given_value(g, "mail"),
                                 .xml = given_value(g, "xml"),
                                 .html = given_value(g, "html"),
                                 .xlsx = given_value(g, "xlsx"),
                                 .csv = given_value(g, "csv"),
                                 .pdf = given_value(g, "pdf"),
                                 .journal = given_value(g, "journal"),
                                 .issued_since = given_value(g, "issued-since"),
                                 .draft = given_has(g, "draft"),
                                 .reissue = given_has(g, "reissue"),
                                 .local = given_has(g, "local"),
                                 .json = g->json};
}

static int open_issuing(struct billing *b, struct law *law)
{
    const struct given *g = b->given;
    const struct issuing_request request = {
        .law = law,
        .role = doc_tables_exist(law) ? doc_issuer_role(law, &b->texts) : "organiser",
        .selector = "--member",
        .directory = given_value(g, "directory"),
        .language = b->options.language,
        .translate = given_has(g, "lang") && !given_has(g, "as-issued"),
        .writes = bill_options_write_documents(&b->options),
        .reissue = given_has(g, "reissue"),
        .local = b->options.local,
        .unsigned_seals = given_has(g, "unsigned")};
    const int code = issuing_open(&request, &b->issuing);
    if (b->issuing.list.found) {
        b->options.people = b->issuing.list.path;
    }
    return code;
}

/* ---- the command ---- */

static err read_payments(struct billing *b, struct law *law, struct seller_period period)
{
    const struct payment_query query = {.first = period.first,
                                        .end = seller_month(period, period.months),
                                        .options = &b->options,
                                        .people = &b->issuing.list.people};
    return payments_read(law, &query, &b->texts, &b->payments);
}

static err read_seller(struct billing *b, struct law *law, struct seller *seller)
{
    TRY(seller_open(law, b->period, &b->options, seller));
    TRY(seller_read(seller));
    if (b->options.draft && !seller->partial) {
        TRY(seller_check_settled(seller));
    }
    if (failed(seller_check_retained(seller))) {
        report_note("%s; only held and unpaid ones remain of this period", law->session->why.text);
    }
    return read_payments(b, law, seller->period);
}

static int bill_as_seller(struct billing *b, struct law *law, err *ret)
{
    struct seller seller;
    *ret = read_seller(b, law, &seller);
    if (!failed(*ret) && seller.period.months != b->period.months && !b->given->json) {
        report_note("%s was billed as part of %s, which is shown", b->given->arguments[1],
                    seller_period_text(&b->texts, seller.period));
    }
    if (!failed(*ret) && seller.partial && !given_has(b->given, "member")) {
        session_note_filtered(
            "bills of other members are missing; the organiser's profile reads all");
    }
    const int code = failed(*ret)
                         ? EXIT_DONE
                         : seller_bills_show(&b->options, &seller, &b->issuing, &b->payments);
    b->period = seller.period;
    seller_done(&seller);
    return code;
}

static int bill_from_tables(struct billing *b, struct law *law, err *ret)
{
    const struct doc_invoices_request request = {&b->options,
                                                 b->period,
                                                 given_value(b->given, "number"),
                                                 given_value(b->given, "presentation"),
                                                 &b->issuing,
                                                 &b->payments};
    *ret = request.number == NULL ? read_payments(b, law, b->period) : err_ok();
    return failed(*ret) ? EXIT_DONE : doc_invoices_show(law, &request);
}

static int make_bills(struct billing *b)
{
    struct law law = {0};
    struct session s;
    int code = session_open(b->given, &s);
    if (code != EXIT_DONE) {
        return code;
    }
    err e = law_load(&s, b->given->arguments[0], &law);
    if (!failed(e) && given_has(b->given, "number") && !doc_tables_exist(&law)) {
        e = err_fail(&s.why, ERR_INVALID, "%s has no table doc_head; give a PERIOD", law.name);
    }
    if (!failed(e) && !doc_tables_exist(&law) && !community_is_template(&law)) {
        e = community_refuse_other(&law);
    }
    if (!failed(e)) {
        code = open_issuing(b, &law);
    }
    if (!failed(e) && code == EXIT_DONE) {
        code = doc_tables_exist(&law) ? bill_from_tables(b, &law, &e) : bill_as_seller(b, &law, &e);
        e = failed(e) ? e : issuing_finish(&b->issuing);
    }
    /* The invoices state balances. Their own period is checked above. */
    if (!failed(e) && code != EXIT_USAGE && b->issuing.archive.as_issuer &&
        !b->issuing.folder.in_job && !b->options.local) {
        (void)fflush(stdout);
        stale_periods_warn(&law, &b->period);
    }
    issuing_done(&b->issuing);
    law_done(&law);
    return session_finish(&s, e, code);
}

static int run_bill(const struct given *g)
{
    struct billing b = {.given = g};
    if ((g->argument_count == 2) == given_has(g, "number")) {
        return complain(EXIT_USAGE,
                        "usage: concordat invoice write CONTRACT PERIOD, or --number NUMBER");
    }
    if (g->argument_count == 2 && !seller_period_parse(g->arguments[1], &b.period)) {
        return complain(EXIT_USAGE,
                        "a month is written 2026-07, not '%s'; a quarter 2026-Q3, a year 2026",
                        g->arguments[1]);
    }
    enum rules_language language;
    if (!reader_language(given_value(g, "lang"), &language)) {
        return complain(EXIT_USAGE, "--lang is en, fr, nl or de");
    }
    b.options = cmd_bill_options(g);
    b.options.language = language;
    arena_init(&b.texts, BILL_ARENA_MAX);
    const int code = make_bills(&b);
    arena_done(&b.texts);
    return code;
}

const struct command INVOICE_WRITE = {
    "invoice write",
    "CONTRACT PERIOD",
    1,
    2,
    "Write a period's invoices, credit notes and journal\n\n"
    "CONTRACT is an energy community, or any that has the table doc_head. PERIOD is a\n"
    "month (2026-07), a quarter (2026-Q3) or a year. Amounts come from the ledger, names\n"
    "from the stored people list. Without an output option, prints one line (or JSON\n"
    "object) per member or document. A member whose documents lack a legal or bank\n"
    "detail, do not add up or are not closed yet is left out, and the exit code is 1.\n\n"
    "An invoice is archived when it is first written. Reprints keep its details,\n"
    "whatever the list says by then; --reissue corrects a wrong address.",
    OPTIONS,
    "  concordat invoice write solar.roq 2026-07\n"
    "  concordat invoice write solar.roq 2026-Q3 --draft --pdf draft.pdf\n"
    "  concordat invoice write solar.roq 2026-07 --lang fr --out bills\n"
    "  concordat invoice write solar.roq 2026-07 --member solar.roq.m1 --reissue --out corrected\n"
    "  concordat invoice write heat.nord 2026 --presentation heat.ui.json --out invoices\n",
    run_bill};
