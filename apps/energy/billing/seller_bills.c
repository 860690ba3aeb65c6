#include "apps/energy/billing/seller_bills.h"

#include <stdio.h>

#include "apps/common/people/contacts.h"
#include "apps/energy/bill/text.h"
#include "apps/energy/billing/invoice_archive.h"
#include "apps/energy/billing/invoice_files.h"
#include "apps/energy/billing/own_days.h"
#include "apps/energy/billing/reading_issues.h"
#include "apps/energy/billing/seller_payment.h"
#include "apps/energy/import/member_points.h"
#include "apps/formats/text/name_list.h"
#include "base/require.h"
#include "cli/common/show.h"

enum notice {
    NOTICE_OPEN,
    NOTICE_CORRECTED,
    NOTICE_GAPS,
    NOTICE_SUBSTITUTES,
    NOTICE_OUTSIDE,
    NOTICE_UNCOMPARED,
    NOTICES
};

static const struct {
    const char *code, *text;
} NOTICE_TEXTS[NOTICES] = {
    {"open", "not billed yet; close the period"},
    {"corrected", "the amounts have changed since they were billed; close the period again"},
    {"gaps", "readings are missing on some days"},
    {"substitutes", "some readings are estimated or provisional"},
    {"outside", "readings outside the membership are billed; import the meter files again"},
    {"uncompared", "this profile cannot check whether the documents are up to date"},
};

/* One party's part of the output. Arrays of two are by enum bill_side. */
struct statement {
    const struct seller_member *member;
    struct contact contact;
    const struct invoice *invoices;
    size_t count;
    struct bill_day energy[BILL_SIDES];
    int64_t net[BILL_SIDES], gross[BILL_SIDES];
    bool notices[NOTICES];
};

struct output {
    const struct bill_options *options;
    const struct seller *seller;
    struct arena *arena;
    const char *period;
    struct contact community;
    struct points_list points; /* the meters of the member list */
    struct map numbers;        /* their numbers by pseudonym */
    struct invoice *invoices;
    struct issuing_plan *plans; /* one for each invoice */
    struct statement *statements;
    size_t invoice_count, count;
};

/* ---- invoices ---- */

/* `community import members` has reported any errors in the list. */
static void read_numbers(struct output *o)
{
    const char *path = o->options->people;
    struct findings unused = {0};
    if (path != NULL) {
        (void)member_points_read(path, o->seller->law->name, true, &o->points, &unused);
    }
    for (size_t i = 0; i < o->points.count; i++) {
        (void)map_put(&o->numbers, bytes_text(o->points.known[i].point),
                      arena_text(o->arena, bytes_text(o->points.known[i].id)));
    }
    findings_done(&unused);
}

/* The list may by now have the meter only in the row of its next holder. */
static const char *meter_number(const struct output *o, const struct seller_member *owner,
                                const char *name)
{
    const char *number = name == NULL ? NULL : map_get(&o->numbers, bytes_text(name));
    for (size_t i = 0; name != NULL && number == NULL && i < o->points.count; i++) {
        const struct meter_known *k = &o->points.known[i];
        if (member_points_is_name(name, owner->party, k->side == METER_PRODUCES, k->id)) {
            number = arena_text(o->arena, bytes_text(k->id));
        }
    }
    return number == NULL ? name : number;
}

static struct invoice_line *set_lines(const struct output *o, const struct seller_document *d,
                                      struct invoice *in)
{
    const size_t before = d->previous == NULL ? 0 : d->previous->line_count;
    struct invoice_line *lines = arena_new(o->arena, d->line_count + before + 1, sizeof *lines);
    for (size_t i = 0; i < d->line_count; i++) {
        lines[in->line_count++] = d->lines[i];
    }
    for (size_t i = 0; i < before; i++) {
        struct invoice_line *l = &lines[in->line_count++];
        *l = d->previous->lines[i];
        l->billed_before = true;
        l->quantity = -l->quantity;
        l->net = -l->net;
    }
    for (struct invoice_line *l = lines; l < lines + in->line_count; l++) {
        if (l->first == in->first && l->last == in->last) {
            l->first = l->last = 0;
        }
    }
    in->lines = lines;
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

/* The readings are today's, so they are left out once they differ from the document's lines.
 * Returns whether they agree. */
static bool set_usage(const struct output *o, const struct seller_member *one, struct invoice *in)
{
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
    in->usage = usage;
    in->usage_count = difference == 0 ? in->usage_count : 0;
    return difference == 0;
}

static void add_statement(struct output *o, const struct seller_member *one, struct contact contact)
{
    struct statement st = {
        .member = one,
        .contact = contact,
        .invoices = o->invoices + o->invoice_count,
        .notices = {[NOTICE_GAPS] = one->issues[READING_GAPS] && !one->uncompared,
                    [NOTICE_SUBSTITUTES] = one->issues[READING_SUBSTITUTES],
                    [NOTICE_OUTSIDE] = one->issues[READING_OUTSIDE] && !one->uncompared,
                    [NOTICE_UNCOMPARED] = one->uncompared}};
    for (const struct seller_document *d = one->documents; d != NULL; d = d->next) {
        st.notices[d->previous == NULL ? NOTICE_OPEN : NOTICE_CORRECTED] |= d->invoice.draft;
        if (d->invoice.draft && !o->options->draft) {
            continue;
        }
        require(o->invoice_count < o->seller->document_count);
        struct invoice *in = &o->invoices[o->invoice_count++];
        *in = d->invoice;
        in->seller = in->self_billed ? contact : o->community;
        in->buyer = in->self_billed ? o->community : contact;
        struct invoice_line *lines = set_lines(o, d, in);
        if (set_usage(o, one, in)) {
            own_days_set(one, in, lines);
        }
        for (struct invoice_line *l = lines; l < lines + in->line_count; l++) {
            l->meter = meter_number(o, one, l->meter);
        }
        if (!in->draft) {
            seller_payment_set(one, d, in);
        }
        st.count++;
        st.net[in->self_billed] += in->net;
        st.gross[in->self_billed] += in->net + in->tax;
    }
    for (const struct seller_meter *m = one->meters; m != NULL; m = m->next) {
        const struct bill_day sum = energy_between(o->seller, m, INT32_MIN, INT32_MAX);
        st.energy[m->made].read |= sum.read;
        st.energy[m->made].energy += sum.energy;
        st.energy[m->made].local += sum.local;
    }
    if (one->documents != NULL || st.energy[BILL_USED].read || st.energy[BILL_MADE].read ||
        one->issues[READING_GAPS]) {
        o->statements[o->count++] = st;
    }
}

/* ---- JSON ---- */

static json_t *text_json(const char *text)
{
    return text == NULL || text[0] == '\0' ? json_null() : show_text(bytes_text(text));
}

static json_t *day_json(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return json_stringn(text, civil_day_print(day, text));
}

static json_t *lines_json(struct arena *a, const struct invoice *in, bool undone)
{
    const json_int_t sign = undone ? -1 : 1;
    json_t *all = json_array();
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        if (l->billed_before == undone) {
            json_array_append_new(
                all,
                json_pack("{ss so so so so sI ss sI ss sb}", "kind", SELLER_ITEMS[l->item], "meter",
                          text_json(l->meter), "text", text_json(l->text), "first",
                          day_json(l->first == 0 ? in->first : l->first), "last",
                          day_json(l->last == 0 ? in->last : l->last), "mwh", sign * l->quantity,
                          "eur_per_kwh", locale_digits(a, l->price, PRICE_DECIMALS, 0), "net_cents",
                          sign * l->net, "vat_pct", locale_digits(a, l->rate, RATE_DECIMALS, 0),
                          "reverse_charge", l->reverse));
        }
    }
    return all;
}

static const char *kind_of(const struct invoice *in)
{
    if (in->net + in->tax < 0) {
        return "credit_note";
    }
    if (in->corrects == NULL) {
        return "invoice";
    }
    return in->net + in->tax > 0 ? "debit_note" : "correction";
}

static json_t *archive_json(const struct issuing_plan *plan)
{
    const json_int_t revision = plan->entry.state == ARCHIVE_FOUND ? plan->entry.revision : 0;
    return json_pack("{sI sb}", "revision", revision, "outdated", plan->outdated);
}

static json_t *documents_json(const struct output *o, const struct statement *st, bool sold)
{
    json_t *all = json_array();
    for (const struct invoice *in = st->invoices; in < st->invoices + st->count; in++) {
        if (in->self_billed == sold) {
            json_array_append_new(
                all,
                json_pack("{ss sb so so so so sI sI sI sI so so so so}", "kind", kind_of(in),
                          "draft", in->draft, "number", text_json(in->number), "cites",
                          text_json(in->corrects), "issued", day_json(in->issued), "due",
                          day_json(in->due), "net_cents", (json_int_t)in->net, "vat_cents",
                          (json_int_t)in->tax, "gross_cents", (json_int_t)in->net + in->tax,
                          "payable_cents",
                          (json_int_t)(in->settled_with == NULL ? invoice_payable(in) : 0), "file",
                          text_json(invoice_file_stem(o->arena, o->period, in)), "lines",
                          lines_json(o->arena, in, false), "undone", lines_json(o->arena, in, true),
                          "archive", archive_json(&o->plans[in - o->invoices])));
        }
    }
    return all;
}

static json_t *energy_json(const struct bill_day *e)
{
    return e->read ? json_pack("{sI sI}", "mwh", (json_int_t)e->energy, "local_mwh",
                               (json_int_t)e->local)
                   : json_null();
}

static json_t *statement_json(const struct output *o, const struct statement *st)
{
    const struct seller *s = o->seller;
    const json_int_t balance = st->member->balance;
    json_t *notices = json_array();
    json_t *readings = json_array();
    if (!st->member->uncompared) {
        reading_issues_append(st->member, readings);
    }
    for (size_t i = 0; i < NOTICES; i++) {
        if (st->notices[i]) {
            json_array_append_new(notices, json_pack("{ss ss}", "code", NOTICE_TEXTS[i].code,
                                                     "text", NOTICE_TEXTS[i].text));
        }
    }
    return json_pack(
        "{ss so si so ss so so sI sI sI sI sI sI so so so so so}", "contract", s->law->name,
        "period", day_json(s->period.first), "months", s->period.months, "today",
        day_json(s->month.today), "party", st->member->party, "name", text_json(st->contact.name),
        "notices", notices, "bought_gross_cents", (json_int_t)st->gross[BILL_USED],
        "sold_net_cents", (json_int_t)st->net[BILL_MADE], "sold_gross_cents",
        (json_int_t)st->gross[BILL_MADE], "owed_cents", balance < 0 ? -balance : 0, "credit_cents",
        balance > 0 ? balance : 0, "being_collected_cents", (json_int_t)st->member->asked, "used",
        energy_json(&st->energy[BILL_USED]), "made", energy_json(&st->energy[BILL_MADE]), "bought",
        documents_json(o, st, false), "sold", documents_json(o, st, true), "readings", readings);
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
        width = size > width ? size : width;
    }
    printf("%-*s %11s %11s %13s %13s %12s  NAME\n", width, "PARTY", "BOUGHT KWH", "SOLD KWH",
           "INVOICED EUR", "CREDITED EUR", "BALANCE EUR");
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        const char *name = st->contact.name == NULL ? "" : st->contact.name;
        printf("%-*s %11s %11s %13s %13s %12s  %.*s\n", width, st->member->party,
               kwh(a, &st->energy[BILL_USED]), kwh(a, &st->energy[BILL_MADE]),
               eur(a, st->gross[BILL_USED]), eur(a, st->gross[BILL_MADE]),
               eur(a, st->member->balance), (int)strcspn(name, "\n"), name);
    }
}

/* Returns whether it concerns anybody. */
static bool report_notice(const struct output *o, enum notice notice)
{
    struct name_list parties = {0};
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        if (st->notices[notice]) {
            name_list_add(&parties, st->member->party, o->arena);
        }
    }
    if (parties.count > 0) {
        complain(EXIT_DONE, "%s: %s", name_list_text(&parties, o->arena),
                 NOTICE_TEXTS[notice].text);
    }
    return parties.count > 0;
}

static void report_readings(const struct output *o)
{
    json_t *all = json_array();
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        if (!st->member->uncompared) {
            reading_issues_append(st->member, all);
        }
    }
    reading_issues_print(all);
    json_decref(all);
}

static int check(const struct output *o)
{
    const char *contract = o->seller->law->name;
    bool pending = false;
    for (size_t i = 0; i < o->options->members.count; i++) {
        const char *party = o->options->members.items[i];
        if (map_get(&o->seller->parties, bytes_text(party)) == NULL) {
            return complain(EXIT_REFUSED, "%s has nothing of '%s' for %s: is that its party?",
                            contract, party, o->period);
        }
    }
    bool any = false;
    for (const struct statement *st = o->statements; st < o->statements + o->count; st++) {
        any = any || st->member->documents != NULL || st->energy[BILL_USED].read ||
              st->energy[BILL_MADE].read;
    }
    if (!any) {
        return complain(EXIT_REFUSED, "%s has no energy and no bill of %s that this profile sees",
                        contract, o->period);
    }
    if (o->options->draft && !o->options->json) {
        report_readings(o);
    }
    for (enum notice n = 0; n < NOTICES; n++) {
        pending = (report_notice(o, n) && n <= NOTICE_CORRECTED) || pending;
    }
    if (pending && o->options->strict) {
        return complain(EXIT_REFUSED, "these bills are not ready to be sent: nothing is written");
    }
    return EXIT_DONE;
}

static int write_invoices(struct output *o, struct issuing *issuing,
                          const struct payments *payments)
{
    const err e = invoice_archive_plan(issuing, o->invoices, o->invoice_count, o->arena, &o->plans);
    if (failed(e)) {
        return complain_err(e, &o->seller->law->session->why);
    }
    const struct invoice_run run = {.period = o->period,
                                    .invoices = o->invoices,
                                    .count = o->invoice_count,
                                    .issuing = issuing,
                                    .plans = o->plans,
                                    .payments = payments->list,
                                    .payment_count = payments->count};
    return invoice_files_write(o->options, &run);
}

int seller_bills_show(const struct bill_options *options, struct seller *s, struct issuing *issuing,
                      const struct payments *payments)
{
    const struct people *people = &issuing->list.people;
    struct arena *a = &s->month.arena;
    struct output o = {.options = options,
                       .seller = s,
                       .arena = a,
                       .period = seller_period_text(a, s->period),
                       .community = contacts_find(people, s->organiser, a),
                       .invoices = arena_new(a, s->document_count + 1, sizeof(struct invoice)),
                       .statements = arena_new(a, s->member_count + 1, sizeof(struct statement))};
    read_numbers(&o);
    for (size_t i = 0; i < s->member_count; i++) {
        add_statement(&o, s->members[i], contacts_find(people, s->members[i]->party, a));
    }
    map_done(&o.numbers);
    points_done(&o.points);
    if (!options->json) {
        show_plain_output();
    }
    int code = check(&o);
    if (code == EXIT_DONE) {
        code = write_invoices(&o, issuing, payments);
    }
    for (size_t i = 0; code == EXIT_DONE && options->json && i < o.count; i++) {
        show_json_line(statement_json(&o, &o.statements[i]));
    }
    if (code == EXIT_DONE && !options->json && !bill_options_write_files(options)) {
        print_table(&o);
    }
    invoice_archive_done(o.plans, o.invoice_count);
    return code;
}
