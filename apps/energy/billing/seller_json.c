#include "apps/energy/billing/seller_output.h"

#include "apps/energy/billing/invoice_files.h"
#include "apps/energy/billing/reading_issues.h"
#include "apps/formats/text/day_text.h"
#include "cli/common/show.h"

static json_t *text_json(const char *text)
{
    return text == NULL || text[0] == '\0' ? json_null() : show_text(bytes_text(text));
}

static json_t *lines_json(struct arena *a, const struct invoice *in, bool undone)
{
    const json_int_t sign = undone ? -1 : 1;
    json_t *all = json_array();
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        if (l->billed_before == undone) {
            json_array_append_new(
                all,
                json_pack("{ss so so so so sI ss sI ss sb so sb so}", "kind", SELLER_ITEMS[l->item],
                          "meter", text_json(l->meter), "text", text_json(l->text), "first",
                          day_to_json(l->first == 0 ? in->first : l->first), "last",
                          day_to_json(l->last == 0 ? in->last : l->last), "mwh", sign * l->quantity,
                          "eur_per_kwh", locale_digits(a, l->price, PRICE_DECIMALS, 0), "net_cents",
                          sign * l->net, "vat_pct", locale_digits(a, l->rate, RATE_DECIMALS, 0),
                          "reverse_charge", l->reverse, "band", text_json(l->band), "average_price",
                          l->average, "exemption", text_json(l->exemption)));
        }
    }
    return all;
}

static json_t *vat_json(struct arena *a, const struct invoice *in)
{
    const struct invoice_rates rates = invoice_rates(a, in);
    json_t *all = json_array();
    for (const struct bill_rate *r = rates.list; r < rates.list + rates.count; r++) {
        json_array_append_new(all, json_pack("{ss sb sI sI}", "vat_pct",
                                             locale_digits(a, r->rate, RATE_DECIMALS, 0),
                                             "reverse_charge", r->reverse, "net_cents",
                                             (json_int_t)r->net, "vat_cents", (json_int_t)r->tax));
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

/* What the recipient and the seller both see. */
static json_t *document_json(struct arena *a, const struct invoice *in)
{
    return json_pack("{ss sb so so so so sI sI sI so so so}", "kind", kind_of(in), "draft",
                     in->draft, "number", text_json(in->number), "cites", text_json(in->corrects),
                     "issued", day_to_json(in->issued), "due", day_to_json(in->due), "net_cents",
                     (json_int_t)in->net, "vat_cents", (json_int_t)in->tax, "gross_cents",
                     (json_int_t)in->net + in->tax, "lines", lines_json(a, in, false), "undone",
                     lines_json(a, in, true), "vat", vat_json(a, in));
}

static json_t *received_json(const struct output *o, const struct invoice *in)
{
    const struct contact producer = in->passes_through ? in->seller : (struct contact){0};
    json_t *document = document_json(o->arena, in);
    json_object_update_new(document,
                           json_pack("{so so sI so so so}", "seller", text_json(producer.party),
                                     "seller_name", text_json(producer.name), "payable_cents",
                                     (json_int_t)invoice_requested(in), "settled_with",
                                     text_json(invoice_settled_with(in)), "file",
                                     text_json(invoice_file_stem(o->arena, o->period, in)),
                                     "archive", archive_json(&o->plans[in - o->invoices])));
    return document;
}

static json_t *documents_json(const struct output *o, const struct statement *st, bool sold)
{
    json_t *all = json_array();
    for (const struct invoice *in = st->invoices; in < st->invoices + st->count; in++) {
        if (in->self_billed == sold) {
            json_array_append_new(all, received_json(o, in));
        }
    }
    return all;
}

static json_t *sales_json(const struct output *o, const struct sales *sales)
{
    if (sales == NULL) {
        return json_null();
    }
    json_t *documents = json_array();
    json_t *rates = json_array();
    for (const struct invoice *in = sales->copies; in < sales->copies + sales->count; in++) {
        json_t *document = document_json(o->arena, in);
        json_object_set_new(document, "buyer", text_json(in->buyer.party));
        json_object_set_new(document, "buyer_name", text_json(in->buyer.name));
        json_array_append_new(documents, document);
    }
    for (const struct sales_total *t = sales->totals; t != NULL; t = t->next) {
        json_array_append_new(rates, sales_total_json(t, o->arena));
    }
    return json_pack("{so so sI sI ss}", "documents", documents, "rates", rates, "gross_cents",
                     (json_int_t)sales->gross, "payout_cents", (json_int_t)sales_payout(sales),
                     "file", invoice_sales_stem(o->arena, o->period, sales));
}

static json_t *energy_json(const struct bill_day *e)
{
    return e->read ? json_pack("{sI sI}", "mwh", (json_int_t)e->energy, "local_mwh",
                               (json_int_t)e->local)
                   : json_null();
}

json_t *seller_json(const struct output *o, const struct statement *st)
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
        "{ss so si so ss so so sI sI sI sI sI sI so so so so so so}", "contract", s->law->name,
        "period", day_to_json(s->period.first), "months", s->period.months, "today",
        day_to_json(s->today), "party", st->member->party, "name", text_json(st->contact.name),
        "notices", notices, "bought_gross_cents", (json_int_t)st->gross[BILL_USED],
        "sold_net_cents", (json_int_t)st->net[BILL_MADE], "sold_gross_cents",
        (json_int_t)st->gross[BILL_MADE], "owed_cents", balance < 0 ? -balance : 0, "credit_cents",
        balance > 0 ? balance : 0, "being_collected_cents", (json_int_t)st->member->asked, "used",
        energy_json(&st->energy[BILL_USED]), "made", energy_json(&st->energy[BILL_MADE]), "bought",
        documents_json(o, st, false), "sold", documents_json(o, st, true), "readings", readings,
        "sales", sales_json(o, st->sales));
}
