#include "apps/energy/billing/doc_invoices.h"

#include <stdio.h>

#include "apps/common/letters/doc_tables.h"
#include "apps/common/people/contacts.h"
#include "apps/energy/billing/invoice_archive.h"
#include "apps/energy/billing/invoice_files.h"
#include "cli/common/show.h"

static_assert((int)DOC_QUANTITY_DECIMALS == (int)KWH_DECIMALS, "lines count millionths of a unit");

enum { ARENA_MAX = 1 << 30 };

struct output {
    const struct doc_invoices_request *request;
    struct law *law;
    struct arena arena;
    struct labels labels;
    const char *period;
    struct doc_list heads;
    struct invoice *invoices; /* one for each head */
    struct issuing_plan *plans;
};

static const char *eur(struct output *o, int64_t cents)
{
    return locale_digits(&o->arena, cents, EUR_DECIMALS, EUR_DECIMALS);
}

/* ---- checks ---- */

/* Whichever way the contract rounds. */
static bool matches_price(const struct doc_line *l)
{
    const int128 cent = num_power10(DOC_QUANTITY_DECIMALS + PRICE_DECIMALS - EUR_DECIMALS);
    return !l->has_price ||
           num_abs(((int128)l->quantity * l->price) - (l->net * cent)) < (uint128)cent;
}

/* Returns what is wrong, or NULL. */
static const char *check_head(struct output *o, const struct doc_head *head)
{
    size_t number = 1;
    if (!head->has_net || head->line_count == 0) {
        return "an invoice needs `net` and at least one line";
    }
    if (strcmp(head->kind, "credit_note") == 0 && head->net + head->tax > 0) {
        return "the amounts of a credit note are negative";
    }
    if ((head->first == 0) != (head->last == 0) || head->first > head->last) {
        return "`first` and `last` are no period";
    }
    for (const struct doc_line *l = head->lines; l != NULL; l = l->next, number++) {
        if (!l->has_net || l->rate < 0 || !matches_price(l)) {
            return arena_printf(&o->arena, "line %zu %s", number,
                                !l->has_net   ? "has no `net`"
                                : l->rate < 0 ? "has a negative `rate`"
                                              : "has a `net` that is not quantity times price");
        }
    }
    return NULL;
}

/* VAT may be rounded for each rate or for each line. */
static const char *check_totals(struct output *o, struct invoice *in)
{
    const struct invoice_rates rates = invoice_rates(&o->arena, in);
    int64_t net = 0;
    int64_t tax = 0;
    in->tax_by_line = !invoice_adds_up(&o->arena, in);
    if (invoice_adds_up(&o->arena, in)) {
        return NULL;
    }
    for (size_t i = 0; i < rates.count; i++) {
        net += rates.list[i].net;
        tax += rates.list[i].tax;
    }
    return arena_printf(&o->arena,
                        "its lines add up to %s EUR and %s EUR of VAT, but it says %s and %s",
                        eur(o, net), eur(o, tax), eur(o, in->net), eur(o, in->tax));
}

/* ---- invoices ---- */

static void make_invoice(struct output *o, const struct doc_head *head, struct invoice *ret)
{
    const struct issuing *issuing = o->request->issuing;
    struct invoice_line *lines = arena_new(&o->arena, head->line_count + 1, sizeof *lines);
    *ret =
        (struct invoice){.seller = contacts_find(&issuing->list.people, issuing->issuer, &o->arena),
                         .buyer = contacts_find(&issuing->list.people, head->who, &o->arena),
                         .general = true,
                         .number = head->number,
                         .corrects = head->cites,
                         .issued = head->issued,
                         .due = head->due != 0 ? head->due : head->issued,
                         .first = head->first != 0 ? head->first : head->issued,
                         .last = head->last != 0 ? head->last : head->issued,
                         .lines = lines,
                         .net = head->net,
                         .tax = head->tax,
                         .carried = head->paid,
                         .reference = head->reference};
    for (const struct doc_line *l = head->lines; l != NULL; l = l->next) {
        lines[ret->line_count++] = (struct invoice_line){.item = ITEM_ENERGY,
                                                         .text = l->item,
                                                         .unit = l->unit,
                                                         .quantity = l->quantity,
                                                         .price = l->price,
                                                         .unpriced = !l->has_price,
                                                         .net = l->net,
                                                         .tax = invoice_tax_on(l->net, l->rate),
                                                         .rate = l->rate};
    }
}

/* In the language in which the document is printed, which its plan decides. */
static err name_lines(struct output *o, const struct doc_head *head, size_t index)
{
    struct invoice *in = &o->invoices[index];
    struct document letterhead;
    struct invoice_line *lines = arena_new(&o->arena, in->line_count, sizeof *lines);
    struct invoice_line *to = memcpy(lines, in->lines, in->line_count * sizeof *lines);
    document_init(&letterhead, &(struct locale){o->plans[index].language, &o->arena}, &in->seller,
                  &in->buyer);
    in->lines = lines;
    for (const struct doc_line *l = head->lines; l != NULL; l = l->next, to++) {
        const char *name = doc_line_name(l, &o->labels, &letterhead.locale);
        if (name == NULL && bill_options_write_documents(o->request->options)) {
            return err_fail(&o->law->session->why, ERR_INVALID,
                            "%s needs the label item.%s; name its file with --presentation",
                            head->number, l->item);
        }
        to->text = name == NULL ? l->item : name;
    }
    return err_ok();
}

static err read_invoices(struct output *o)
{
    const struct doc_invoices_request *r = o->request;
    const struct doc_query query = {
        .number = r->number,
        .first = r->number != NULL ? INT32_MIN : r->period.first,
        .end = r->number != NULL ? INT32_MAX : seller_month(r->period, r->period.months),
        .recipients = &r->options->members,
        .local = r->options->local};
    struct errtext *why = &o->law->session->why;
    size_t i = 0;
    TRY(labels_read(r->presentation, o->law->programs[0], &o->labels, why));
    TRY(doc_tables_read(o->law, &query, &o->arena, &o->heads));
    o->invoices = arena_new(&o->arena, o->heads.count + 1, sizeof *o->invoices);
    for (const struct doc_head *head = o->heads.first; head != NULL; head = head->next, i++) {
        const char *wrong = check_head(o, head);
        make_invoice(o, head, &o->invoices[i]);
        if (wrong == NULL) {
            wrong = check_totals(o, &o->invoices[i]);
        }
        if (wrong != NULL) {
            return err_fail(why, ERR_CONFLICT, "%s for %s: %s; nothing is written", head->number,
                            head->who, wrong);
        }
    }
    TRY(invoice_archive_plan(r->issuing, o->invoices, o->heads.count, &o->arena, &o->plans));
    i = 0;
    for (const struct doc_head *head = o->heads.first; head != NULL; head = head->next) {
        TRY(name_lines(o, head, i++));
    }
    return err_ok();
}

/* ---- the terminal ---- */

static void print_invoice(struct output *o, const struct invoice *in)
{
    const char *name = in->buyer.name == NULL ? "" : in->buyer.name;
    char issued[CIVIL_DATE_TEXT_MAX];
    char due[CIVIL_DATE_TEXT_MAX];
    civil_day_print(in->issued, issued);
    civil_day_print(in->due, due);
    if (!o->request->options->json) {
        printf("%-20s %-20s %10s %11s %11s %11s  %.*s\n", in->number, in->buyer.party, issued,
               eur(o, in->net), eur(o, in->tax), eur(o, invoice_payable(in)),
               (int)strcspn(name, "\n"), name);
        return;
    }
    show_json_line(
        json_pack("{ss ss ss ss ss? ss ss sI sI sI sI ss}", "contract", o->law->name, "number",
                  in->number, "kind", in->net + in->tax < 0 ? "credit_note" : "invoice", "party",
                  in->buyer.party, "cites", in->corrects, "issued", issued, "due", due, "net_cents",
                  (json_int_t)in->net, "vat_cents", (json_int_t)in->tax, "gross_cents",
                  (json_int_t)in->net + in->tax, "payable_cents", (json_int_t)invoice_payable(in),
                  "file", invoice_file_stem(&o->arena, o->period, in)));
}

static int show(struct output *o)
{
    const struct doc_invoices_request *r = o->request;
    const struct bill_options *options = r->options;
    const struct invoice_run run = {.period = o->period,
                                    .only_pdf_in_out = r->number != NULL,
                                    .invoices = o->invoices,
                                    .count = o->heads.count,
                                    .issuing = r->issuing,
                                    .plans = o->plans,
                                    .payments = r->payments->list,
                                    .payment_count = r->payments->count};
    if (run.count == 0 && (options->journal == NULL || run.payment_count == 0)) {
        return complain(EXIT_REFUSED,
                        r->number != NULL
                            ? "%s has no invoice %s that this profile sees"
                            : "%s has no invoice that this profile sees whose period ends in %s",
                        o->law->name, r->number != NULL ? r->number : o->period);
    }
    if (o->heads.partial && options->members.count == 0 && r->number == NULL) {
        session_note_filtered("the invoices of others are missing; " DOC_READERS_HINT);
    }
    if (options->journal != NULL && o->heads.has_letters) {
        report_note("the journal has no letters; if they grant or claim money, "
                    "its balances differ from `concordat account list`");
    }
    if (!options->json) {
        show_plain_output();
    }
    const int code = invoice_files_write(options, &run);
    if (code != EXIT_DONE || (!options->json && bill_options_write_files(options))) {
        return code;
    }
    if (!options->json) {
        printf("%-20s %-20s %10s %11s %11s %11s  NAME\n", "NUMBER", "PARTY", "ISSUED", "NET EUR",
               "VAT EUR", "TO PAY EUR");
    }
    for (size_t i = 0; i < run.count; i++) {
        print_invoice(o, &o->invoices[i]);
    }
    return EXIT_DONE;
}

int doc_invoices_show(struct law *law, const struct doc_invoices_request *request)
{
    if (request->options->draft) {
        return complain(EXIT_USAGE, "%s has no drafts; preview its event with `submit --dry-run`",
                        law->name);
    }
    struct output o = {.request = request, .law = law};
    arena_init(&o.arena, ARENA_MAX);
    o.period = request->number != NULL ? "invoice" : seller_period_text(&o.arena, request->period);
    const err e = read_invoices(&o);
    const int code = failed(e) ? complain_err(e, &law->session->why) : show(&o);
    invoice_archive_done(o.plans, o.heads.count);
    labels_done(&o.labels);
    arena_done(&o.arena);
    return code;
}
