#include "apps/energy/billing/invoice_files.h"

#include <stdio.h>

#include "apps/common/letters/document_output.h"
#include "apps/common/letters/letter_queue.h"
#include "apps/energy/billing/left_out.h"
#include "apps/energy/invoice/letter.h"
#include "apps/energy/invoice/register.h"
#include "apps/formats/document/html.h"
#include "apps/formats/text/csv.h"
#include "apps/formats/text/xlsx.h"
#include "base/scoped.h"
#include "cli/common/command.h"
#include "rules/model/civil.h"

enum { FILE_BYTES_MAX = 1 << 30 };

struct writing {
    const struct bill_options *options;
    const struct invoice_run *run;
    const struct left_out *left_out;
    struct locale locale; /* of the tables */
    struct journal journal;
    struct journal_chart chart;
    struct document_output *output;
    struct buf content;
    struct errtext *why;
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
    }
    return output_stem(a, arena_printf(a, "%s-%s-%s", period, invoice_recipient(in)->party, id));
}

const char *invoice_sales_stem(struct arena *a, const char *period, const struct sales *sales)
{
    return output_stem(a, arena_printf(a, "%s-%s-sales", period, sales->producer.party));
}

static err save(struct writing *w, const char *path)
{
    return output_save(path, &w->content, w->options->people, w->why);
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

/* Uses the locale's arena, and leaves it empty. */
static err queue_invoice(struct letter_queue *queue, const struct invoice_run *run, size_t index,
                         struct locale locale)
{
    const struct invoice *in = &run->invoices[index];
    struct queued_letter letter = {.documents = arena_new(locale.arena, 1, sizeof(struct document)),
                                   .count = 1,
                                   .stem = invoice_file_stem(locale.arena, run->period, in)};
    if (run->issuing != NULL && !in->draft) {
        letter.plan = &run->plans[index];
        locale.language = letter.plan->language;
    }
    make_letter(run, in, &locale, letter.documents);
    return letter_queue_add(queue, &letter);
}

/* Her own file has the overview and the copies that were issued since that day. */
static err queue_sales(struct letter_queue *queue, const struct writing *w,
                       const struct sales *sales, int32_t since, struct locale locale)
{
    const struct invoice_run *run = w->run;
    struct arena *a = locale.arena;
    struct document *all = arena_new(a, sales->count + 1, sizeof *all);
    size_t count = 1;
    sales_letter(sales, &locale, &all[0]);
    document_set_letterhead(&all[0], letterhead_of(run), false);
    for (size_t i = 0; i < sales->count; i++) {
        struct invoice copy = sales->copies[i];
        copy.buyer.has_language = false;
        if (copy.issued >= since && !left_out_has(w->left_out, &copy)) {
            invoice_letter(&copy, &all[0].locale, &all[count++]);
        }
    }
    if (count == 1) {
        return err_ok();
    }
    const struct queued_letter letter = {
        .documents = all, .count = count, .stem = invoice_sales_stem(a, run->period, sales)};
    return letter_queue_add(queue, &letter);
}

/* Writes the HTML page and the e-invoice beside the files of the output. */
static err on_written(void *writing, const struct queued_letter *letter)
{
    struct writing *w = writing;
    const struct document *d = letter->documents;
    struct arena *a = d->locale.arena;
    const char *folder = w->options->out;
    const char *xml = w->options->xml;
    const bool is_overview = letter->count > 1;
    if (folder != NULL && !w->run->only_pdf_in_out) {
        document_html_begin(d, &w->content);
        for (size_t i = 0; i < letter->count; i++) {
            document_html_add(&letter->documents[i], &w->content);
        }
        document_html_end(&w->content);
        TRY(save(w, arena_printf(a, "%s/%s.html", folder, letter->stem)));
    }
    if (xml != NULL && !is_overview) {
        const char *path = arena_printf(a, "%s/%s.xml", xml, letter->stem);
        TRY(output_keep_previous(path, d->factur_x, w->why));
        buf_put_bytes(&w->content, d->factur_x);
        TRY(save(w, path));
    }
    return err_ok();
}

static err write_documents(struct writing *w, int32_t since)
{
    const struct invoice_run *run = w->run;
    struct letter_queue *queue =
        letter_queue_new(&(struct letter_queue_options){.run = run->issuing,
                                                        .output = w->output,
                                                        .why = w->why,
                                                        .unit = "documents",
                                                        .on_written = on_written,
                                                        .ctx = w});
    struct arena arena;
    const struct locale locale = {w->options->language, &arena};
    err e = err_ok();
    arena_init(&arena, FILE_BYTES_MAX);
    for (size_t i = 0; i < run->count && !failed(e); i++) {
        if (run->invoices[i].issued >= since && !left_out_has(w->left_out, &run->invoices[i])) {
            e = queue_invoice(queue, run, i, locale);
        }
    }
    for (size_t i = 0; i < run->sales_count && !failed(e); i++) {
        e = queue_sales(queue, w, &run->sales[i], since, locale);
    }
    arena_done(&arena);
    return letter_queue_finish(queue, e);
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
            TRY(xlsx_put(&w->locale, sheets, count, &w->content, w->why));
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
        return err_fail(w->why, ERR_INVALID,
                        "--issued-since %s: expected a date such as 2026-07-01", since);
    }
    for (size_t i = 0; i < options->accounts.count; i++) {
        TRY(journal_chart_set(&w->chart, options->accounts.items[i], w->locale.arena, w->why));
    }
    TRY(output_open(&paths, &w->output, w->why));
    TRY(output_make_folder(options->xml, w->why));
    TRY(write_documents(w, first));
    TRY(output_finish(w->output));
    if (!options->json) {
        const size_t count = output_count(w->output);
        printf("%zu document%s\n", count, count == 1 ? "" : "s");
        output_print(w->output);
    }
    announce(w, options->xml);
    return write_tables(w);
}

static int write_files(const struct bill_options *options, const struct invoice_run *run,
                       const struct left_out *left_out)
{
    struct arena arena;
    struct errtext own_why = {0};
    struct writing w = {.options = options,
                        .why = run->issuing == NULL ? &own_why
                                                    : &run->issuing->request.law->session->why,
                        .run = run,
                        .left_out = left_out,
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
    return failed(e) ? complain_err(e, w.why) : EXIT_DONE;
}

static bool has_draft(const struct invoice_run *run)
{
    bool found = false;
    for (size_t i = 0; i < run->count; i++) {
        found |= run->invoices[i].draft;
    }
    for (size_t i = 0; i < run->sales_count; i++) {
        found |= run->sales[i].has_draft;
    }
    return found;
}

int invoice_files_write(const struct bill_options *options, const struct invoice_run *run)
{
    if (bill_options_for_sending(options) && has_draft(run)) {
        return complain(EXIT_REFUSED, "drafts cannot be sent: close the period first");
    }
    struct left_out left_out;
    left_out_find(options, run, &left_out);
    const bool is_all = left_out.numbers.count > 0 && left_out.numbers.count == run->count;
    const int code =
        is_all ? complain(EXIT_REFUSED, "these bills are not ready to be sent: nothing is written")
               : write_files(options, run, &left_out);
    left_out_done(&left_out);
    return code;
}
