#include "apps/energy/billing/invoice_files.h"

#include <stdio.h>

#include "apps/common/letters/document_output.h"
#include "apps/energy/billing/invoice_checks.h"
#include "apps/energy/invoice/letter.h"
#include "apps/energy/invoice/register.h"
#include "apps/formats/document/html.h"
#include "apps/formats/document/pdf.h"
#include "apps/formats/text/csv.h"
#include "apps/formats/text/xlsx.h"
#include "cli/common/command.h"
#include "rules/model/civil.h"

enum { FILE_BYTES_MAX = 1 << 30 };

struct writing {
    const struct bill_options *options;
    const struct invoice_run *run;
    struct locale locale; /* its arena is reset after each invoice */
    struct journal journal;
    struct journal_chart chart;
    struct document_output *output;
    struct buf content;
    struct errtext why;
};

const char *invoice_file_stem(struct arena *a, const char *period, const struct invoice *in)
{
    char first[CIVIL_DATE_TEXT_MAX];
    civil_day_print(in->first, first);
    const char *kind = in->self_billed ? "credit" : "invoice";
    const char *id = in->number;
    if (in->passes_through) {
        kind = in->seller.party;
    }
    if (in->draft) {
        id = arena_printf(a, "draft-%s-%.7s", kind, first);
    } else if (in->short_number != NULL) {
        id = in->short_number;
    }
    return output_stem(a, arena_printf(a, "%s-%s-%s", period, invoice_recipient(in)->party, id));
}

const char *invoice_sales_stem(struct arena *a, const char *period, const struct sales *sales)
{
    return output_stem(a, arena_printf(a, "%s-%s-sales", period, sales->producer.party));
}

static err save(struct writing *w, const char *path)
{
    return output_save(path, &w->content, w->options->people, &w->why);
}

static void announce(const struct writing *w, const char *path)
{
    if (path != NULL && !w->options->json) {
        printf("written: %s\n", path);
    }
}

static const struct letterhead *letterhead_of(const struct invoice_run *run)
{
    return run->issuing == NULL ? &LETTERHEAD_PLAIN : run->issuing->letterhead;
}

/* The invoice of a producer or supplier is hers, although the organiser writes it. */
static void make_letter(const struct invoice_run *run, const struct invoice *in,
                        const struct locale *locale, struct document *ret)
{
    invoice_letter(in, locale, ret);
    const bool from_issuer =
        run->issuing != NULL && strcmp(ret->sender.party, run->issuing->issuer) == 0;
    document_set_letterhead(ret, letterhead_of(run), !from_issuer || invoice_is_third_party(in));
}

static err compose(const struct invoice_run *run, size_t index, struct locale locale,
                   struct document *ret, struct errtext *reterr)
{
    const struct invoice *in = &run->invoices[index];
    if (run->issuing == NULL || in->draft) {
        make_letter(run, in, &locale, ret);
        return err_ok();
    }
    locale.language = run->plans[index].language;
    make_letter(run, in, &locale, ret);
    return issuing_complete(run->issuing, &run->plans[index], ret, reterr);
}

err invoice_files_issue(const struct invoice_run *run, struct errtext *reterr)
{
    struct arena arena;
    struct document d;
    err e = err_ok();
    arena_init(&arena, FILE_BYTES_MAX);
    for (size_t i = 0; i < run->count && !failed(e); i++) {
        if (run->plans[i].action == ISSUING_ISSUE) {
            e = compose(run, i, (struct locale){.arena = &arena}, &d, reterr);
            arena_reset(&arena);
        }
    }
    arena_done(&arena);
    return e;
}

static err write_invoice(struct writing *w, size_t index)
{
    const struct invoice *in = &w->run->invoices[index];
    struct arena *a = w->locale.arena;
    const char *folder = w->options->out;
    const char *xml = w->options->xml;
    const char *stem = invoice_file_stem(a, w->run->period, in);
    struct document d;
    TRY(compose(w->run, index, w->locale, &d, &w->why));
    TRY(output_add(w->output, &d, stem));
    if (folder != NULL && !w->run->only_pdf_in_out) {
        document_html_begin(&d, &w->content);
        document_html_add(&d, &w->content);
        document_html_end(&w->content);
        TRY(save(w, arena_printf(a, "%s/%s.html", folder, stem)));
    }
    if (xml != NULL) {
        const char *path = arena_printf(a, "%s/%s.xml", xml, stem);
        TRY(output_keep_previous(path, d.factur_x, &w->why));
        buf_put_bytes(&w->content, d.factur_x);
        TRY(save(w, path));
    }
    arena_reset(a);
    return err_ok();
}

/* As one PDF, in the locale's arena. */
static err bind_pdf(struct writing *w, const struct document *all, size_t count, struct bytes *ret)
{
    const struct pdf_writer *writer = NULL;
    TRY(pdf_load(&writer, &w->why));
    struct pdf *pdf = writer->create();
    for (size_t i = 0; i < count; i++) {
        (void)writer->add(pdf, &all[i]); /* the originals report a missing font */
    }
    const err e = writer->finish(pdf, &w->content, &w->why);
    writer->destroy(pdf);
    *ret = arena_copy(w->locale.arena, buf_bytes(&w->content));
    buf_clear(&w->content);
    return e;
}

/* Her own file has the overview and the copies that were issued since that day. */
static err write_sales(struct writing *w, const struct sales *sales, int32_t since)
{
    struct arena *a = w->locale.arena;
    const char *folder = w->options->out;
    const char *stem = invoice_sales_stem(a, w->run->period, sales);
    struct document *all = arena_new(a, sales->count + 1, sizeof *all);
    size_t count = 1;
    sales_letter(sales, &w->locale, &all[0]);
    document_set_letterhead(&all[0], letterhead_of(w->run), false);
    for (size_t i = 0; i < sales->count; i++) {
        struct invoice copy = sales->copies[i];
        copy.buyer.has_language = false;
        if (copy.issued >= since) {
            invoice_letter(&copy, &all[0].locale, &all[count++]);
        }
    }
    if (count == 1) {
        return err_ok();
    }
    if (folder != NULL || w->options->mail != NULL) {
        TRY(bind_pdf(w, all, count, &all[0].pdf));
    }
    TRY(output_add(w->output, &all[0], stem));
    if (folder != NULL) {
        document_html_begin(&all[0], &w->content);
        for (size_t i = 0; i < count; i++) {
            document_html_add(&all[i], &w->content);
        }
        document_html_end(&w->content);
        TRY(save(w, arena_printf(a, "%s/%s.html", folder, stem)));
    }
    arena_reset(a);
    return err_ok();
}

/* Several sheets are a workbook. The tables in --out cover the whole period, so the invoices of
 * some members do not replace them. */
static err write_table(struct writing *w, const char *path, const char *suffix,
                       const struct sheet *sheets, size_t count)
{
    const bool in_folder = w->options->members.count == 0 && !w->run->only_pdf_in_out;
    const char *folder = in_folder ? w->options->out : NULL;
    const char *const paths[] = {
        path, folder == NULL
                  ? NULL
                  : arena_printf(w->locale.arena, "%s/%s%s", folder, w->run->period, suffix)};
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        if (paths[i] == NULL) {
            continue;
        }
        if (count > 1) {
            TRY(xlsx_put(&w->locale, sheets, count, &w->content, &w->why));
        } else {
            csv_put(&w->locale, sheets, &w->content);
        }
        TRY(save(w, paths[i]));
        announce(w, paths[i]);
    }
    return err_ok();
}

static err write_tables(struct writing *w)
{
    const struct invoice_run *run = w->run;
    const struct sheet lines = register_lines(run->invoices, run->count, &w->locale);
    const struct sheet journal =
        journal_sheet(journal_entries(&w->journal, w->locale.arena), &w->chart, &w->locale);
    const struct sheet all[] = {register_documents(run->invoices, run->count, &w->locale), lines,
                                journal};
    TRY(write_table(w, w->options->xlsx, ".xlsx", all, sizeof all / sizeof *all));
    TRY(write_table(w, w->options->csv, ".csv", &lines, 1));
    return write_table(w, w->options->journal, "-journal.csv", &journal, 1);
}

static err write_all(struct writing *w)
{
    const struct bill_options *options = w->options;
    const struct output_paths paths = {.folder = options->out,
                                       .pdf = options->pdf,
                                       .html = options->html,
                                       .mail = options->mail,
                                       .inputs = {options->people}};
    const char *since = options->issued_since;
    int32_t first = NO_DAY;
    if (since != NULL && civil_day_parse(bytes_text(since), &first) != NUM_OK) {
        return err_fail(&w->why, ERR_INVALID,
                        "--issued-since %s: expected a date such as 2026-07-01", since);
    }
    for (size_t i = 0; i < options->accounts.count; i++) {
        TRY(journal_chart_set(&w->chart, options->accounts.items[i], w->locale.arena, &w->why));
    }
    TRY(output_open(&paths, &w->output, &w->why));
    TRY(output_make_folder(options->xml, &w->why));
    for (size_t i = 0; i < w->run->count; i++) {
        if (w->run->invoices[i].issued >= first) {
            TRY(write_invoice(w, i));
        }
    }
    for (size_t i = 0; i < w->run->sales_count; i++) {
        TRY(write_sales(w, &w->run->sales[i], first));
    }
    TRY(output_finish(w->output));
    if (!options->json) {
        const size_t count = output_count(w->output);
        printf("%zu document%s\n", count, count == 1 ? "" : "s");
        output_print(w->output);
    }
    announce(w, options->xml);
    return write_tables(w);
}

int invoice_files_write(const struct bill_options *options, const struct invoice_run *run)
{
    struct invoice_problems found =
        invoice_checks_report(run->invoices, run->count, options->people != NULL);
    for (size_t i = 0; i < run->sales_count; i++) {
        found.draft = found.draft || run->sales[i].has_draft;
    }
    const bool to_send = bill_options_for_sending(options);
    if ((to_send && (found.draft || found.wrong || found.incomplete)) ||
        (options->strict && found.lost_number) || (options->xml != NULL && found.no_country)) {
        if (found.draft) {
            complain(EXIT_DONE, "drafts cannot be sent: close the period first");
        }
        return complain(EXIT_REFUSED, "these bills are not ready to be sent: nothing is written");
    }
    if (options->xml != NULL) {
        invoice_checks_report_gaps(run->invoices, run->count);
    }
    struct arena arena;
    struct writing w = {.options = options,
                        .run = run,
                        .locale = {options->language, &arena},
                        .journal = {.invoices = run->invoices,
                                    .invoice_count = run->count,
                                    .payments = run->payments,
                                    .payment_count = run->payment_count}};
    arena_init(&arena, SIZE_MAX / 2);
    buf_init(&w.content, FILE_BYTES_MAX);
    const err e = bill_options_write_files(options) ? write_all(&w) : err_ok();
    output_free(w.output);
    buf_done(&w.content);
    arena_done(&arena);
    if (failed(e)) {
        return complain_err(e, &w.why);
    }
    return found.wrong ? EXIT_REFUSED : EXIT_DONE;
}
