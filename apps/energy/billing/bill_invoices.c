#include "apps/energy/billing/bill_invoices.h"

#include "apps/common/archive/series.h"
#include "apps/common/people/contacts.h"
#include "apps/energy/billing/invoice_archive.h"
#include "apps/energy/billing/invoice_files.h"
#include "apps/energy/billing/seller.h"
#include "apps/energy/invoice/profile.h"
#include "base/require.h"

/* ---- documents ---- */

/* Early contract versions recorded only sums. Their documents, and the notes that reverse them,
 * cannot be split by VAT rate. */
static bool is_itemized(const struct bill_document *d)
{
    for (size_t i = 0; i < d->undone_count; i++) {
        if (d->undone[i].rate == FIGURE_UNKNOWN) {
            return false;
        }
    }
    return (d->missing & (1U << BILL_NUMBER | 1U << BILL_PRICES)) == 0 && d->issue.earlier == 0;
}

static struct contact contact_of(const struct bill_invoices *c, const struct bill_member *member)
{
    struct contact contact =
        contacts_find(&c->issuing->list.people, member->party, &c->month->arena);
    contact.party = member->party;
    return contact;
}

static struct invoice_line convert_line(const struct bill_invoices *c, const struct bill_line *from)
{
    static const enum invoice_item ITEMS[] = {[BILL_LOCAL] = ITEM_ENERGY,
                                              [BILL_FEE] = ITEM_ENERGY_FEE,
                                              [BILL_EXCISE] = ITEM_EXCISE,
                                              [BILL_SURPLUS] = ITEM_SURPLUS};
    struct invoice_line line = {.item = ITEMS[from->kind],
                                .net = from->net,
                                .tax = from->tax,
                                .rate = from->rate,
                                .reverse = from->reverse};
    if (from->source != NULL) {
        line.producer = bill_name(bill_member_find(c->month, from->source));
    }
    if (from->energy != FIGURE_UNKNOWN && from->price != FIGURE_UNKNOWN) {
        line.quantity = from->energy;
        line.price = from->price;
    }
    return line;
}

static void set_lines(const struct bill_invoices *c, const struct bill_document *d,
                      struct invoice *in)
{
    struct invoice_line *lines =
        arena_new(&c->month->arena, d->line_count + d->undone_count, sizeof *lines);
    for (size_t i = 0; i < d->line_count; i++) {
        lines[in->line_count++] = convert_line(c, &d->lines[i]);
    }
    for (size_t i = 0; i < d->undone_count; i++) {
        struct invoice_line line = convert_line(c, &d->undone[i]);
        line.billed_before = true;
        line.quantity = -line.quantity;
        line.net = -line.net;
        line.tax = -line.tax;
        lines[in->line_count++] = line;
    }
    in->lines = lines;
}

static struct invoice convert_document(const struct bill_invoices *c, const struct bill_document *d)
{
    struct bill_month *month = c->month;
    const struct bill_issue *issue = &d->issue;
    const char *seller = d->seller->party;
    const struct serial serial = {month->contract, seller, issue->number};
    struct invoice in = {
        .seller = contact_of(c, d->seller),
        .buyer = contact_of(c, d->payer),
        .agent = &c->organiser,
        .number = series_number(&month->arena, serial),
        .short_number = series_archive_name(&month->arena, serial),
        .issued = issue->issued,
        .due = issue->due,
        .first = month->period,
        .last = month->period + month->day_count - 1,
        .net = d->net,
        .tax = d->tax,
        .tax_by_line = true,
        .miscalculated = d->wrong,
        .keeps_credit = true,
        /* Not the number: it names the seller, whom `bank import` could take for the payer. */
        .reference = d->payer->party,
        .contract = month->contract};
    in.new_number =
        series_new_number(&month->arena, serial, invoice_country(&month->arena, &in, &in.seller));
    if (issue->cites != 0) {
        const char *of = issue->cites_of != NULL ? issue->cites_of : seller;
        in.corrects =
            series_number(&month->arena, (struct serial){month->contract, of, issue->cites});
    }
    set_lines(c, d, &in);
    require(d->wrong || invoice_adds_up(&month->arena, &in));
    return in;
}

/* ---- what each invoice requests ---- */

/* What other months have charged the buyer since. Within a day, earlier months come first. */
static int64_t charged_later(const struct bill_member *buyer, const struct invoice *in)
{
    int64_t cents = 0;
    for (const struct bill_charge *c = buyer->other_charges; c != NULL; c = c->next) {
        if (c->issued > in->issued || (c->issued == in->issued && c->period > in->first)) {
            cents += c->gross;
        }
    }
    return cents;
}

/* Payments, credits and pending debits cover the oldest invoices first, so the remaining debt
 * belongs to the newest. The invoices are in order of issue. */
static void allocate_debt(const struct bill_member *buyer, int64_t debt, struct invoice *invoices,
                          size_t count)
{
    int64_t requested = 0;
    for (size_t i = count; i > 0; i--) {
        struct invoice *in = &invoices[i - 1];
        const int64_t gross = in->net + in->tax;
        if (gross <= 0) {
            continue;
        }
        const int64_t unpaid = debt - requested - charged_later(buyer, in);
        if (unpaid <= 0) {
            in->carried = gross;
        } else if (unpaid < gross) {
            in->carried = gross - unpaid;
        }
        require(invoice_payable(in) >= 0);
        require(invoice_payable(in) <= gross);
        requested += invoice_payable(in);
    }
    require(requested == 0 || requested <= debt);
}

/* Moves the last invoice before those of later days: a seller may bill late. */
static void order_by_issue(struct invoice *invoices, size_t count)
{
    for (size_t i = count - 1; i > 0 && invoices[i - 1].issued > invoices[i].issued; i--) {
        const struct invoice later = invoices[i - 1];
        invoices[i - 1] = invoices[i];
        invoices[i] = later;
    }
}

/* False if a document is not itemized. */
static bool add_purchases(struct bill_invoices *c, const struct bill_member *buyer)
{
    struct invoice *invoices = c->invoices + c->count;
    size_t count = 0;
    for (size_t i = 0; i < buyer->bought_count; i++) {
        const struct bill_document *d = buyer->bought[i];
        if (!is_itemized(d)) {
            return false;
        }
        if (d->line_count + d->undone_count > 0) {
            invoices[count] = convert_document(c, d);
            (void)map_put(&c->documents, bytes_text(invoices[count++].short_number),
                          &c->month->documents[d - c->month->documents]);
            order_by_issue(invoices, count);
        }
    }
    int64_t debt = bill_owed(buyer) - buyer->asked;
    if (buyer == c->month->organiser) {
        debt = 0; /* it would pay into its own bank account */
    }
    allocate_debt(buyer, debt, invoices, count);
    c->count += count;
    require(c->count <= c->month->document_count);
    return true;
}

/* ---- the archive ---- */

static const char *known(const char *text)
{
    return text == NULL ? "" : text;
}

struct bill_person *bill_invoices_person(const struct contact *contact, struct arena *a)
{
    struct bill_person *person = arena_new(a, 1, sizeof *person);
    const char *street = contact_join_lines(a, known(contact->street), "\n");
    const char *lines =
        arena_printf(a, "%s\n%s %s", street, known(contact->postcode), known(contact->city));
    *person =
        (struct bill_person){.name = known(contact->name),
                             .address = street[0] == '\0' ? "" : contact_join_lines(a, lines, "\n"),
                             .country = known(contact->country),
                             .vat = known(contact->vat),
                             .registration = known(contact->registration),
                             .iban = known(contact->iban),
                             .note = known(contact->note),
                             .has_language = contact->has_language,
                             .language = contact->language,
                             .mandate = contact->mandate,
                             .creditor = contact->creditor};
    return person;
}

static void update_document(struct bill_invoices *c, size_t index)
{
    const struct invoice *in = &c->invoices[index];
    struct bill_document *d = map_get(&c->documents, bytes_text(in->short_number));
    require(d != NULL);
    struct arena *a = &c->month->arena;
    d->series =
        arena_text(a, bytes_of(in->number, (size_t)(strrchr(in->number, '/') - in->number)));
    for (int language = 0; language < RULES_LANGUAGES; language++) {
        d->terms[language] =
            profile_printed_notes(&(struct locale){(enum rules_language)language, a}, in);
    }
    d->replaced_on = in->replaced_on;
    d->no_payment = in->no_payment;
    d->newly_issued = c->plans[index].action == ISSUING_ISSUE;
    if (in->archived) {
        d->payer_details = bill_invoices_person(&in->buyer, &c->month->arena);
        d->seller_details = bill_invoices_person(&in->seller, &c->month->arena);
        d->organiser_details = bill_invoices_person(in->agent, &c->month->arena);
        d->missing = 0;
    }
}

/* For the summary of the HTML bill, which is as of today. */
static err note_next_debit(struct issuing *run, struct bill_member *member, struct arena *a)
{
    struct dues_case dues;
    TRY(invoice_archive_read_dues(run, member->party, a, &dues));
    for (size_t i = 0; i < dues.count; i++) {
        const struct payment *p = &dues.payments[i];
        if (p->ordered || p->cents < 0 ||
            (p->method != PAYMENT_DEBIT && p->reason != PAYMENT_MINIMUM)) {
            continue;
        }
        for (int language = 0; language < RULES_LANGUAGES; language++) {
            const struct document d = {.locale = {(enum rules_language)language, a}};
            member->next_debit[language] = payment_sentence(&d, p);
        }
    }
    return err_ok();
}

err bill_invoices_make(struct bill_month *month, struct issuing *issuing, struct bill_invoices *ret)
{
    *ret = (struct bill_invoices){
        .month = month,
        .issuing = issuing,
        .invoices = arena_new(&month->arena, month->document_count + 1, sizeof(struct invoice)),
        .itemized = true};
    if (month->organiser == NULL) {
        return err_ok();
    }
    ret->organiser = contact_of(ret, month->organiser);
    for (size_t i = 0; i < month->member_count; i++) {
        if (month->members[i]->wanted && !add_purchases(ret, month->members[i])) {
            ret->itemized = false;
        }
    }
    TRY(invoice_archive_plan(issuing, ret->invoices, ret->count, &month->arena, &ret->plans));
    for (size_t i = 0; i < ret->count; i++) {
        update_document(ret, i);
    }
    for (size_t i = 0; i < month->member_count; i++) {
        struct bill_member *member = month->members[i];
        if (member->wanted && bill_owed(member) > member->asked) {
            TRY(note_next_debit(issuing, member, &month->arena));
        }
    }
    return err_ok();
}

int bill_invoices_write(const struct bill_invoices *c, const struct bill_options *options,
                        const struct payments *payments)
{
    struct bill_month *month = c->month;
    const struct invoice_run run = {
        .period = seller_period_text(&month->arena, (struct seller_period){month->period, 1}),
        .only_pdf_in_out = true,
        .invoices = c->invoices,
        .count = c->count,
        .issuing = c->issuing,
        .plans = c->plans,
        .payments = payments->list,
        .payment_count = payments->count};
    if (!bill_options_need_invoices(options)) { /* an HTML bill contains its invoices */
        const err e = invoice_files_issue(&run);
        return failed(e) ? complain_err(e, &c->issuing->request.law->session->why) : EXIT_DONE;
    }
    if (month->organiser == NULL) {
        return complain(EXIT_USAGE,
                        "%s has no party `organiser` to issue invoices; use --html or --xlsx",
                        month->contract);
    }
    if (!c->itemized) {
        return complain(EXIT_USAGE,
                        "the version of %s that first billed %s recorded no invoice numbers "
                        "or VAT rates; use --html or --xlsx",
                        month->contract, run.period);
    }
    /* bill_files.c writes the pages and tables of these contracts. */
    struct bill_options outputs = *options;
    outputs.html = NULL;
    outputs.xlsx = NULL;
    outputs.csv = NULL;
    if (options->pdf == NULL) {
        outputs.out = NULL;
    }
    return invoice_files_write(&outputs, &run);
}

void bill_invoices_done(struct bill_invoices *c)
{
    invoice_archive_done(c->plans, c->count);
    map_done(&c->documents);
}
