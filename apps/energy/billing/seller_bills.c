#include "apps/energy/billing/seller_bills.h"

#include <stdio.h>

#include "apps/common/people/contacts.h"
#include "apps/energy/bill/text.h"
#include "apps/energy/billing/invoice_archive.h"
#include "apps/energy/billing/invoice_files.h"
#include "apps/energy/billing/line_details.h"
#include "apps/energy/billing/own_days.h"
#include "apps/energy/billing/reading_issues.h"
#include "apps/energy/billing/seller_output.h"
#include "apps/energy/billing/seller_payment.h"
#include "apps/formats/list/meter_names.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/text/name_list.h"
#include "base/require.h"
#include "cli/common/show.h"

const struct notice_text NOTICE_TEXTS[NOTICES] = {
    {"open", "not billed yet; close the period"},
    {"open",
     "billed only in part, because the closing was interrupted or rejected; until you close "
     "the period again, that part is not archived and requests no payment"},
    {"corrected", "the amounts have changed since they were billed; close the period again"},
    {"unsettled", "days of the period are not settled yet; run `concordat community settle`"},
    {"gaps", "readings are missing on some days"},
    {"substitutes", "some readings are estimated or provisional"},
    {"outside", "readings outside the membership are billed; import the meter files again"},
    {"uncompared", "this profile cannot check whether the documents are up to date"},
};

/* ---- invoices ---- */

/* Outside France, 13 digits may be the whole number. */
static char *printed_number(const struct output *o, const char *id)
{
    const struct contact community = contact_clean(o->arena, &o->community);
    const bool lacks_zero =
        meter_number_lacks_zero(id) && strcmp(contact_country(o->arena, &community), "FR") == 0;
    return arena_text(o->arena, bytes_text(lacks_zero ? arena_printf(o->arena, "0%s", id) : id));
}

/* `community import members` has reported any errors in the list. */
static err read_numbers(struct output *o)
{
    const char *path = o->options->people;
    struct findings unused = {0};
    if (path == NULL) {
        return err_ok();
    }
    TRY(meter_aliases_read(o->seller->law, NULL, &o->aliases));
    (void)member_points_read(path, o->seller->law->name, true, &o->points, &unused);
    meter_aliases_apply(&o->aliases, &o->points);
    for (size_t i = 0; i < o->points.count; i++) {
        (void)map_put(&o->numbers, bytes_text(o->points.known[i].point),
                      printed_number(o, o->points.known[i].id));
    }
    findings_done(&unused);
    return err_ok();
}

/* The list may by now have the meter only in the row of its next holder. */
static const char *meter_number(const struct output *o, const struct seller_member *owner,
                                const char *name)
{
    const char *number = name == NULL ? NULL : map_get(&o->numbers, bytes_text(name));
    for (size_t i = 0; name != NULL && number == NULL && i < o->points.count; i++) {
        const struct meter_known *k = &o->points.known[i];
        if (meter_names_match(meter_aliases_listed(&o->aliases, name), owner->party,
                              k->side == METER_PRODUCES, k->id)) {
            number = printed_number(o, k->id);
        }
    }
    return number == NULL ? name : number;
}

static struct invoice_line *set_lines(const struct output *o, const struct seller_document *d,
                                      struct invoice *in)
{
    struct invoice_line *lines = document_rows_restate(d, o->arena, in);
    line_details_set(o->seller, d, in, lines);
    for (struct invoice_line *l = lines; l < lines + in->line_count; l++) {
        if (l->first == in->first && l->last == in->last) {
            l->first = l->last = 0;
        }
    }
    return lines;
}

static struct bill_day energy_between(const struct seller *s, const struct seller_meter *m,
                                      int32_t first, int32_t last)
{
    struct bill_day sum = {0};
    for (int32_t n = 0; n < s->period.months; n++) {
        if (seller_month(s->period, n) >= first && seller_month(s->period, n) <= last) {
            sum.read = sum.read || m->months[n].read;
            sum.energy += m->months[n].energy;
            sum.local += m->months[n].local;
        }
    }
    return sum;
}

/* Whether no later closing or draft of its period follows. */
static bool is_latest(const struct seller_document *d)
{
    const struct seller_document *x = seller_payment_last(d)->next;
    while (x != NULL && x->invoice.first != d->invoice.first) {
        x = x->next;
    }
    return x == NULL || d->invoice.draft;
}

/* The readings are today's, so they are left out once they differ from what was billed. Returns
 * whether they agree. */
static bool set_usage(const struct output *o, const struct seller_document *d, struct invoice *in)
{
    const struct seller_member *one = seller_party(o->seller, d->who);
    size_t count = 0;
    int64_t difference = 0;
    for (const struct seller_meter *m = one->meters; m != NULL; m = m->next) {
        count++;
    }
    struct invoice_usage *usage = arena_new(o->arena, count + 1, sizeof *usage);
    for (const struct seller_meter *m = one->meters; m != NULL; m = m->next) {
        const struct bill_day sum = energy_between(o->seller, m, in->first, in->last);
        if (m->made == in->self_billed && sum.read) {
            usage[in->usage_count++] = (struct invoice_usage){
                .meter = meter_number(o, one, m->name), .total = sum.energy, .local = sum.local};
            difference += sum.local;
        }
    }
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        difference -= l->item == ITEM_ENERGY && !l->billed_before ? l->quantity : 0;
    }
    /* Where producers sell, no one document has all her energy. */
    const bool agree = one->suppliers != NULL || one->sells ? is_latest(d) : difference == 0;
    in->usage = usage;
    if (!agree || in->passes_through) {
        in->usage_count = 0;
    }
    return agree;
}

/* Her consuming meters of the document's period. */
static const char *delivery_points(const struct output *o, const struct seller_member *buyer,
                                   const struct invoice *in)
{
    const char *all = NULL;
    for (const struct seller_meter *m = buyer->meters; m != NULL; m = m->next) {
        int32_t day = in->first;
        while (day <= in->last && !seller_meter_takes_part(m, day)) {
            day++;
        }
        if (!m->made && (day <= in->last || m->issues[READING_OUTSIDE].count > 0)) {
            const char *number = meter_number(o, buyer, m->name);
            all = all == NULL ? number : arena_printf(o->arena, "%s, %s", all, number);
        }
    }
    return all;
}

/* All but the payment. */
static struct invoice make_invoice(const struct output *o, const struct seller_document *d)
{
    const struct seller_member *recipient = seller_party(o->seller, d->who);
    const struct seller_member *meter_owner = recipient;
    const struct contact contact = contacts_find(o->people, d->who, o->arena);
    struct invoice in = d->invoice;
    in.seller = in.self_billed ? contact : o->community;
    in.buyer = in.self_billed ? o->community : contact;
    if (d->producer != NULL) {
        meter_owner = seller_party(o->seller, d->producer);
        in.seller = contacts_find(o->people, d->producer, o->arena);
        in.agent = &o->community;
        in.delivered_to = delivery_points(o, recipient, &in);
    }
    struct invoice_line *lines = set_lines(o, d, &in);
    if (set_usage(o, d, &in)) {
        own_days_set(recipient, &in, lines);
    }
    for (struct invoice_line *l = lines; l < lines + in.line_count; l++) {
        l->meter = meter_number(o, meter_owner, l->meter);
    }
    return in;
}

/* Adds the documents that begin with `first` and are paid together, and returns the next one. */
static const struct seller_document *add_closing(struct output *o, struct statement *st,
                                                 const struct seller_document *first)
{
    const struct seller_document *last =
        first->producer == NULL ? first : seller_payment_last(first);
    struct invoice *invoices = &o->invoices[o->invoice_count];
    /* Before the floor, the end of a closing may be forgotten. */
    const bool unfinished = !first->invoice.draft && !last->ends_closing &&
                            first->invoice.first >= o->seller->floors.earliest;
    size_t count = 0;
    st->notices[NOTICE_UNFINISHED] |= unfinished;
    for (const struct seller_document *d = first; d != last->next; d = d->next) {
        st->notices[d->previous == NULL ? NOTICE_OPEN : NOTICE_CORRECTED] |= d->invoice.draft;
        if (!d->invoice.draft || o->options->draft) {
            require(o->invoice_count + count < o->seller->document_count);
            struct invoice *in = &invoices[count++];
            *in = make_invoice(o, d);
            in->unfinished = unfinished;
            st->net[in->self_billed] += in->net;
            st->gross[in->self_billed] += in->net + in->tax;
        }
    }
    o->invoice_count += count;
    st->count += count;
    if (!first->invoice.draft && first->producer == NULL) {
        seller_payment_set(st->member, first, invoices);
    } else if (!first->invoice.draft && !unfinished) {
        seller_payment_set_joint(st->member, last, invoices, count);
    }
    return last->next;
}

static void add_sales(struct output *o, struct statement *st)
{
    const struct seller_period period = o->seller->period;
    struct sales sales = {.producer = st->contact,
                          .community = o->community,
                          .first = period.first,
                          .last = seller_month(period, period.months) - 1,
                          .copies = o->copies + o->copy_count,
                          .own = st->gross[BILL_USED] - st->gross[BILL_MADE]};
    for (const struct seller_document *d = st->member->sales; d != NULL; d = d->next_sale) {
        st->notices[d->previous == NULL ? NOTICE_OPEN : NOTICE_CORRECTED] |= d->invoice.draft;
        if (!d->invoice.draft || o->options->draft) {
            struct invoice *copy = &o->copies[o->copy_count++];
            *copy = make_invoice(o, d);
            copy->sellers_copy = true;
            sales_add(&sales.totals, copy, o->arena);
            sales.gross += copy->net + copy->tax;
            sales.has_draft = sales.has_draft || copy->draft;
            sales.count++;
        }
    }
    if (sales.count > 0) {
        o->sales[o->sales_count] = sales;
        st->sales = &o->sales[o->sales_count++];
    }
}

/* A profile that cannot draft still sees that she has traded, and that nothing is issued. */
static bool awaits_documents(const struct seller_member *one)
{
    return one->uncompared && one->documents == NULL && one->sales == NULL &&
           (one->sells || one->has_hidden_supplier);
}

static void add_statement(struct output *o, const struct seller_member *one, struct contact contact)
{
    struct statement st = {
        .member = one,
        .contact = contact,
        .invoices = o->invoices + o->invoice_count,
        .notices = {[NOTICE_OPEN] = awaits_documents(one),
                    [NOTICE_UNSETTLED] = o->seller->unsettled_days > 0,
                    [NOTICE_GAPS] = one->issues[READING_GAPS] && !one->uncompared,
                    [NOTICE_SUBSTITUTES] = one->issues[READING_SUBSTITUTES],
                    [NOTICE_OUTSIDE] = one->issues[READING_OUTSIDE] && !one->uncompared,
                    [NOTICE_UNCOMPARED] = one->uncompared}};
    for (const struct seller_document *d = one->documents; d != NULL;) {
        d = add_closing(o, &st, d);
    }
    add_sales(o, &st);
    st.notices[NOTICE_OPEN] &= !st.notices[NOTICE_UNFINISHED];
    for (const struct seller_meter *m = one->meters; m != NULL; m = m->next) {
        const struct bill_day sum = energy_between(o->seller, m, INT32_MIN, INT32_MAX);
        st.energy[m->made].read |= sum.read;
        st.energy[m->made].energy += sum.energy;
        st.energy[m->made].local += sum.local;
    }
    if (one->documents != NULL || one->sales != NULL || st.energy[BILL_USED].read ||
        st.energy[BILL_MADE].read || one->issues[READING_GAPS]) {
        o->statements[o->count++] = st;
    }
}

/* ---- the terminal ---- */

static const char *kwh(struct arena *a, const struct bill_day *e)
{
    return e->read ? locale_digits(a, bill_whole(e->local) / 1000, 3, 3) : "-";
}

static const char *eur(struct arena *a, int64_t cents)
{
    return locale_digits(a, cents, EUR_DECIMALS, EUR_DECIMALS);
}

static void print_table(const struct output *o)
{
    struct arena *a = o->arena;
    int width = (int)strlen("PARTY");
    for (size_t i = 0; i < o->count; i++) {
        const int size = (int)strlen(o->statements[i].member->party);
        if (size > width) {
            width = size;
        }
    }
    printf("%-*s %11s %11s %13s %13s %12s  NAME\n", width, "PARTY", "BOUGHT KWH", "SOLD KWH",
           "INVOICED EUR", "CREDITED EUR", "BALANCE EUR");
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        const char *name = st->contact.name == NULL ? "" : st->contact.name;
        printf("%-*s %11s %11s %13s %13s %12s  %.*s\n", width, st->member->party,
               kwh(a, &st->energy[BILL_USED]), kwh(a, &st->energy[BILL_MADE]),
               eur(a, st->gross[BILL_USED]),
               eur(a, st->gross[BILL_MADE] + (st->sales == NULL ? 0 : st->sales->gross)),
               eur(a, st->member->balance), (int)strcspn(name, "\n"), name);
    }
}

/* Whether she lacks documents that the office means to send. */
static bool is_left_out(const struct output *o, const struct statement *st, enum notice notice)
{
    if (!o->issues_documents || o->options->draft) {
        return false;
    }
    bool is_due = notice == NOTICE_UNFINISHED;
    for (const struct seller_document *d = st->member->documents; d != NULL; d = d->next) {
        is_due |= notice == NOTICE_OPEN && d->invoice.draft && d->previous == NULL &&
                  d->invoice.last < o->seller->today;
    }
    return is_due;
}

/* A period that is closed despite its readings has been excused. */
static bool needs_action(const struct output *o, enum notice notice)
{
    return notice == NOTICE_UNFINISHED || notice == NOTICE_UNSETTLED ||
           (notice == NOTICE_CORRECTED && !o->options->draft);
}

static void report_notice(const struct output *o, enum notice notice)
{
    struct name_list left_out = {0};
    struct name_list others = {0};
    const char *text = NOTICE_TEXTS[notice].text;
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        if (st->notices[notice]) {
            name_list_add(is_left_out(o, st, notice) ? &left_out : &others, st->member->party,
                          o->arena);
        }
    }
    if (left_out.count > 0) {
        report_error("%s: %s", name_list_text(&left_out, o->arena), text);
    }
    if (others.count > 0 && needs_action(o, notice)) {
        report_warning("%s: %s", name_list_text(&others, o->arena), text);
    } else if (others.count > 0) {
        report_note("%s: %s", name_list_text(&others, o->arena), text);
    }
}

static void report_readings(const struct output *o)
{
    json_auto_t *all = json_array();
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        if (!st->member->uncompared) {
            reading_issues_append(st->member, all);
        }
    }
    reading_issues_print(all, report_warning);
}

static int check(const struct output *o)
{
    const char *contract = o->seller->law->name;
    for (size_t i = 0; i < o->options->members.count; i++) {
        const char *party = o->options->members.items[i];
        if (map_get(&o->seller->parties, bytes_text(party)) == NULL) {
            return complain(EXIT_REFUSED, "%s has nothing of '%s' for %s: is that its party?",
                            contract, party, o->period);
        }
    }
    bool any = false;
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        any = any || st->member->documents != NULL || st->member->sales != NULL ||
              st->energy[BILL_USED].read || st->energy[BILL_MADE].read;
    }
    if (!any) {
        return complain(EXIT_REFUSED, "%s has no energy and no bill of %s that this profile sees",
                        contract, o->period);
    }
    if (o->options->draft && !o->options->json) {
        report_readings(o);
    }
    for (enum notice n = 0; n < NOTICES; n++) {
        report_notice(o, n);
    }
    return EXIT_DONE;
}

static int write_invoices(struct output *o, struct issuing *issuing,
                          const struct payments *payments)
{
    err e = invoice_archive_plan(issuing, o->invoices, o->invoice_count, o->arena, &o->plans);
    for (size_t i = 0; i < o->copy_count && !failed(e); i++) {
        e = invoice_archive_restore(issuing, &o->copies[i], o->arena, &o->copy_plans[i]);
    }
    if (failed(e)) {
        return complain_err(e, &o->seller->law->session->why);
    }
    const struct invoice_run run = {.period = o->period,
                                    .invoices = o->invoices,
                                    .count = o->invoice_count,
                                    .issuing = issuing,
                                    .plans = o->plans,
                                    .payments = payments->list,
                                    .payment_count = payments->count,
                                    .sales = o->sales,
                                    .sales_count = o->sales_count};
    return invoice_files_write(o->options, &run);
}

int seller_bills_show(const struct bill_options *options, struct seller *s, struct issuing *issuing,
                      const struct payments *payments)
{
    const struct people *people = &issuing->list.people;
    struct arena *a = &s->arena;
    size_t copies = 1;
    for (size_t i = 0; i < s->member_count; i++) {
        copies += s->members[i]->sale_count;
    }
    struct output o = {.options = options,
                       .people = people,
                       .issues_documents = issuing->archive.as_issuer && issuing->request.writes,
                       .sales = arena_new(a, s->member_count + 1, sizeof(struct sales)),
                       .copies = arena_new(a, copies, sizeof(struct invoice)),
                       .copy_plans = arena_new(a, copies, sizeof(struct issuing_plan)),
                       .seller = s,
                       .arena = a,
                       .period = seller_period_text(a, s->period),
                       .community = contacts_find(people, s->organiser, a),
                       .invoices = arena_new(a, s->document_count + 1, sizeof(struct invoice)),
                       .statements = arena_new(a, s->member_count + 1, sizeof(struct statement))};
    const err e = read_numbers(&o);
    for (size_t i = 0; i < s->member_count && !failed(e); i++) {
        add_statement(&o, s->members[i], contacts_find(people, s->members[i]->party, a));
    }
    map_done(&o.numbers);
    points_done(&o.points);
    meter_aliases_done(&o.aliases);
    if (!options->json) {
        show_plain_output();
    }
    int code = failed(e) ? complain_err(e, &s->law->session->why) : check(&o);
    if (code == EXIT_DONE) {
        code = write_invoices(&o, issuing, payments);
    }
    for (size_t i = 0; code == EXIT_DONE && options->json && i < o.count; i++) {
        show_json_line(seller_json(&o, &o.statements[i]));
    }
    if (code == EXIT_DONE && !options->json && !bill_options_write_files(options)) {
        print_table(&o);
    }
    invoice_archive_done(o.plans, o.invoice_count);
    invoice_archive_done(o.copy_plans, o.copy_count);
    return code;
}
