/* concordat invoice write: a period of a contract, for households and for the accountant. */
#include "apps/energy/commands.h"

#include <stdio.h>
#include <strings.h>

#include "apps/common/letters/doc_tables.h"
#include "apps/common/people/contacts.h"
#include "apps/energy/billing/bill_fetch.h"
#include "apps/energy/billing/bill_files.h"
#include "apps/energy/billing/bill_invoices.h"
#include "apps/energy/billing/bill_json.h"
#include "apps/energy/billing/doc_invoices.h"
#include "apps/energy/billing/invoice_checks.h"
#include "apps/energy/billing/seller_bills.h"
#include "apps/energy/billing/stale_periods.h"
#include "apps/energy/cmd_bill.h"
#include "apps/formats/text/name_list.h"
#include "cli/common/i18n.h"
#include "cli/common/law.h"
#include "cli/common/show.h"
#include "input/plain_text.h"
#include "rules/model/civil.h"

enum { TEXTS_MAX = 1 << 30 };

static const struct option OPTIONS[] = {
    {"member", "PARTY", "only this member's bill; default: all that the profile may read", true},
    {"number", "NUMBER", "instead of PERIOD: only this document of the table doc_head", false},
    {"people", "FILE", "people list (CSV or .xlsx); default: the organiser's stored list", false},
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
    {"strict", NULL,
     "write nothing and exit with 1 unless the bills are final and have\n"
     "all legally required details",
     false},
    PRESENTATION_OPTION,
    ISSUING_OPTIONS,
    ISSUING_LOCAL_OPTION,
    SESSION_OPTIONS,
    {NULL, NULL, NULL, false},
};

struct billing {
    const struct given *given;
    struct seller_period period;
    struct bill_month month;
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
                                 .people = given_value(g, "people"),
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
                                 .strict = given_has(g, "strict"),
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
        .people = b->options.people,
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

/* ---- what the manager is told ---- */

static const struct bill_notice *notice_of(const struct bill_member *one, enum bill_remark remark)
{
    for (size_t i = 0; i < one->notice_count && one->wanted; i++) {
        if (one->notices[i].remark == remark) {
            return &one->notices[i];
        }
    }
    return NULL;
}

/* Returns a bit for each remark that was made. */
static uint32_t tell_notices(struct billing *b)
{
    const struct locale english = {RULES_ENGLISH, &b->texts};
    uint32_t made = 0;
    for (uint32_t remark = 0; remark < BILL_REMARKS; remark++) {
        const struct bill_notice *first = NULL;
        struct name_list parties = {0};
        bool alike = true;
        for (size_t i = 0; i < b->month.member_count; i++) {
            const struct bill_notice *n = notice_of(b->month.members[i], (enum bill_remark)remark);
            if (n != NULL) {
                if (first == NULL) {
                    first = n;
                }
                alike = alike && n->first == first->first && n->second == first->second;
                name_list_add(&parties, plain_text(&b->texts, b->month.members[i]->party),
                              &b->texts);
            }
        }
        if (first != NULL) {
            made |= 1U << remark;
            complain(EXIT_DONE, "%s%s: %s", name_list_text(&parties, &b->texts),
                     alike ? "" : " (figures of the first)", bill_text_notice(&english, first));
        }
    }
    return made;
}

/* Whether it is for this party to fix, in a document that is shown. */
static bool lacks(const struct bill_member *one, enum bill_mention mention)
{
    const bool buyer = mention >= BILL_BUYER_NAME;
    for (size_t i = 0; i < (buyer ? one->bought_count : one->sold_count); i++) {
        const struct bill_document *d = buyer ? one->bought[i] : one->sold[i];
        if ((d->missing >> mention & 1) != 0 && (d->payer->wanted || d->seller->wanted)) {
            return true;
        }
    }
    return false;
}

/* Returns whether anything is missing. */
static bool tell_missing(struct billing *b)
{
    const bool listed = b->options.people != NULL;
    bool any = false;
    for (uint32_t k = 0; k < BILL_MENTIONS; k++) {
        const enum bill_mention mention = (enum bill_mention)k;
        struct name_list parties = {0};
        for (size_t i = 0; i < b->month.member_count; i++) {
            if (lacks(b->month.members[i], mention)) {
                name_list_add(&parties, plain_text(&b->texts, b->month.members[i]->party),
                              &b->texts);
            }
        }
        any = any || parties.count > 0;
        if (parties.count > 0 && (listed || mention < BILL_SELLER_NAME)) {
            invoice_checks_print_missing(mention, name_list_text(&parties, &b->texts));
        }
    }
    if (any && !listed) {
        complain(EXIT_DONE, "missing for a lawful invoice: names and addresses: --people FILE");
    }
    return any;
}

static const char *figure(struct arena *a, bool known, int64_t count, unsigned decimals)
{
    return known ? locale_digits(a, count, decimals, decimals) : "-";
}

static void print_member(struct arena *a, const struct bill_member *one)
{
    const struct bill_day *used = &one->energy[BILL_USED].sum;
    const struct bill_day *made = &one->energy[BILL_MADE].sum;
    const int64_t share = bill_share(used->read ? used : made);
    printf("%-18s %11s %11s %7s %10s %10s %11s  %.*s\n", one->party,
           figure(a, used->read, bill_whole(used->energy) / 1000, 3),
           figure(a, made->read, bill_whole(made->energy) / 1000, 3),
           figure(a, share != FIGURE_UNKNOWN, share, 1),
           figure(a, one->bought_count > 0, one->bought_gross, EUR_DECIMALS),
           figure(a, one->sold_count > 0, one->sold_net, EUR_DECIMALS),
           figure(a, true, bill_credit(one) - bill_owed(one), EUR_DECIMALS),
           (int)strcspn(one->person.name, "\n"), one->person.name);
}

static void print_members(struct billing *b)
{
    const struct locale locale = {b->options.language, &b->texts};
    if (!b->given->json) {
        printf("%-18s %11s %11s %7s %10s %10s %11s  %s\n", "PARTY", "USED KWH", "MADE KWH",
               "LOCAL %", "BOUGHT EUR", "SOLD EUR", "BALANCE EUR", "NAME");
    }
    for (size_t i = 0; i < b->month.member_count; i++) {
        const struct bill_member *one = b->month.members[i];
        if (one->wanted && b->given->json) {
            show_json_line(bill_json(&locale, &b->month, one));
        } else if (one->wanted) {
            print_member(&b->texts, one);
        }
        arena_reset(&b->texts);
    }
}

/* ---- the command ---- */

/* Who has nothing in the month gets no bill. By name, an account that is not empty is enough. */
static int choose(struct billing *b)
{
    const bool named = given_value(b->given, "member") != NULL;
    const char *const *said = b->given->arguments;
    size_t count = 0;
    for (size_t i = 0; i < b->month.member_count; i++) {
        struct bill_member *one = b->month.members[i];
        bool any = one->bought_count + one->sold_count > 0;
        for (size_t side = 0; side < BILL_SIDES; side++) {
            any = any || one->energy[side].sum.read || one->energy[side].shared != 0;
        }
        for (size_t k = 0; named && k < one->account_count; k++) {
            any = any || one->accounts[k].balance != 0 || one->accounts[k].moves != NULL;
        }
        if (named && one->wanted && !any) {
            return complain(EXIT_REFUSED, "%s has nothing of '%s' for %s: is that its party?",
                            said[0], one->party, said[1]);
        }
        one->wanted = one->wanted && any;
        count += one->wanted;
    }
    return count > 0 ? EXIT_DONE
                     : complain(EXIT_REFUSED,
                                "%s has no energy and no bill of %s that this "
                                "profile sees",
                                said[0], said[1]);
}

static int present(struct billing *b, const struct bill_invoices *purchases)
{
    const uint32_t not_final = 1U << BILL_WRONG | 1U << BILL_OPEN | 1U << BILL_CHANGED |
                               1U << BILL_REPRICED | 1U << BILL_UNBILLED;
    struct errtext why;
    const struct bill_options *options = &b->options;
    const bool invoices = bill_options_need_invoices(options);
    if (!invoices && (options->issued_since != NULL || options->accounts.count > 0)) {
        return complain(EXIT_USAGE,
                        "for this contract, --issued-since needs --pdf, --mail or --xml, "
                        "and --account needs --journal");
    }
    const uint32_t remarks = tell_notices(b);
    bool missing = false;
    if (options->strict || !invoices) { /* invoices report their own missing details */
        missing = tell_missing(b);
    }
    missing = missing || b->issuing.notices[ISSUING_UNCONFIRMED].count > 0;
    if (options->strict && (missing || (remarks & not_final) != 0)) {
        return complain(EXIT_REFUSED, "these bills are not ready to be sent: nothing is written");
    }
    if (!b->given->json) {
        show_plain_output();
    }
    const int code = bill_invoices_write(purchases, options, &b->payments);
    /* A wrong amount fails the command, but its files are still written for inspection. */
    const bool only_wrong = code == EXIT_REFUSED && !bill_options_for_sending(options);
    if (code != EXIT_DONE && !only_wrong) {
        return code;
    }
    b->month.letterhead = b->issuing.letterhead;
    const err e = bill_files_write(options, &b->month, &why);
    if (failed(e)) {
        return complain_err(e, &why);
    }
    if (b->given->json || !bill_options_write_files(options)) {
        print_members(b);
    }
    return (remarks & 1U << BILL_WRONG) != 0 ? EXIT_REFUSED : EXIT_DONE;
}

static err read_payments(struct billing *b, struct law *law, struct seller_period period)
{
    const struct payment_query query = {.first = period.first,
                                        .end = seller_month(period, period.months),
                                        .options = &b->options,
                                        .people = &b->issuing.list.people};
    return payments_read(law, &query, &b->month, &b->payments);
}

static err read_seller(struct billing *b, struct law *law, struct seller *seller)
{
    TRY(seller_open(law, b->period, &b->options, seller));
    TRY(seller_read(seller));
    if (b->options.draft && !seller->partial) {
        TRY(seller_check_settled(seller));
    }
    if (failed(seller_check_retained(seller))) {
        complain(EXIT_DONE, "warning: %s; only held and unpaid ones remain of this period",
                 law->session->why.text);
    }
    return read_payments(b, law, seller->period);
}

static int bill_as_seller(struct billing *b, struct law *law, err *ret)
{
    struct seller seller;
    *ret = read_seller(b, law, &seller);
    if (!failed(*ret) && seller.period.months != b->period.months && !b->given->json) {
        complain(EXIT_DONE, "%s was billed as part of %s, which is shown", b->given->arguments[1],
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

static int bill_month(struct billing *b, struct law *law, err *ret)
{
    const struct given *g = b->given;
    struct bill_month *m = &b->month;
    if (b->period.months != 1 || given_has(g, "draft")) {
        return complain(EXIT_USAGE, "quarters, years and --draft need a contract from the template "
                                    "`community`; a month is written 2026-07");
    }
    for (size_t i = 0; given_each(g, "member", i) != NULL; i++) {
        bill_member(m, given_each(g, "member", i))->wanted = true;
    }
    *ret = bill_fetch(law, &b->options, m);
    if (!failed(*ret) && b->options.journal != NULL) {
        *ret = read_payments(b, law, b->period);
    }
    if (failed(*ret)) {
        return EXIT_DONE;
    }
    for (size_t i = 0; i < m->member_count; i++) {
        const struct contact contact =
            contacts_find(&b->issuing.list.people, m->members[i]->party, &m->arena);
        m->members[i]->person = *bill_invoices_person(&contact, &m->arena);
    }
    bill_compose(m);
    int code = choose(b);
    if (code == EXIT_DONE) {
        struct bill_invoices purchases;
        *ret = bill_invoices_make(m, &b->issuing, &purchases);
        if (!failed(*ret)) {
            code = present(b, &purchases);
        }
        bill_invoices_done(&purchases);
    }
    return code;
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
    if (!failed(e)) {
        code = open_issuing(b, &law);
    }
    if (!failed(e) && code == EXIT_DONE) {
        code = doc_tables_exist(&law)  ? bill_from_tables(b, &law, &e)
               : seller_supports(&law) ? bill_as_seller(b, &law, &e)
                                       : bill_month(b, &law, &e);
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
    bill_init(&b.month, b.period.first);
    b.options = cmd_bill_options(g);
    b.options.language = language;
    arena_init(&b.texts, TEXTS_MAX);
    const int code = make_bills(&b);
    arena_done(&b.texts);
    bill_done(&b.month);
    return code;
}

const struct command INVOICE_WRITE = {
    "invoice write",
    "CONTRACT PERIOD",
    1,
    2,
    "Write a period's invoices, credit notes and journal\n\n"
    "CONTRACT is an energy community, or any that has the table doc_head. PERIOD is a\n"
    "month (2026-07); except for the solar templates, also a quarter (2026-Q3) or a\n"
    "year. Amounts come from the ledger, names from the people list. Without an output\n"
    "option, prints one line (or JSON object) per member or document. Reports missing\n"
    "details and whether the period is not yet billed or was corrected since. Exits\n"
    "with 1 if a ledger amount does not match the quantities behind it.\n\n"
    "A complete invoice is archived when it is first written. Reprints keep its details,\n"
    "whatever the list says by then; --reissue corrects a wrong address.",
    OPTIONS,
    "  concordat invoice write solar.roq 2026-07\n"
    "  concordat invoice write solar.roq 2026-Q3 --draft --pdf draft.pdf\n"
    "  concordat invoice write solar.roq 2026-07 --lang fr --out bills --strict\n"
    "  concordat invoice write solar.roq 2026-07 --member solar.roq.m1 --reissue --out corrected\n"
    "  concordat invoice write heat.nord 2026 --presentation heat.ui.json --out invoices\n",
    run_bill};
