#include "apps/energy/invoice/sales.h"

#include "base/require.h"

/* ---- totals ---- */

static struct sales_total *total_at(struct sales_total **totals, int64_t rate, struct arena *a)
{
    while (*totals != NULL && (*totals)->rate > rate) {
        totals = &(*totals)->next;
    }
    if (*totals == NULL || (*totals)->rate != rate) {
        struct sales_total *total = arena_new(a, 1, sizeof *total);
        *total = (struct sales_total){.rate = rate, .next = *totals};
        *totals = total;
    }
    return *totals;
}

/* A correction can take back all that was billed at a rate. */
static void drop_empty(struct sales_total **totals)
{
    while (*totals != NULL) {
        struct sales_total *t = *totals;
        if (t->energy == 0 && t->net == 0 && t->excise == 0 && t->tax == 0) {
            *totals = t->next;
        } else {
            totals = &t->next;
        }
    }
}

void sales_add(struct sales_total **totals, const struct invoice *in, struct arena *a)
{
    require(in->passes_through);
    const struct invoice_rates rates = invoice_rates(a, in);
    for (const struct bill_rate *r = rates.list; r < rates.list + rates.count; r++) {
        total_at(totals, r->rate, a)->tax += r->tax;
    }
    for (const struct invoice_line *l = in->lines; l < in->lines + in->line_count; l++) {
        struct sales_total *total = total_at(totals, l->rate, a);
        if (l->item == ITEM_EXCISE) {
            total->excise += l->net;
        } else {
            total->energy += l->quantity;
            total->net += l->net;
        }
    }
    drop_empty(totals);
}

int64_t sales_gross(const struct sales_total *total)
{
    return total->net + total->excise + total->tax;
}

json_t *sales_total_json(const struct sales_total *total, struct arena *a)
{
    return json_pack("{ss sI sI sI sI sI}", "vat_pct",
                     locale_digits(a, total->rate, RATE_DECIMALS, 0), "mwh",
                     (json_int_t)total->energy, "energy_cents", (json_int_t)total->net,
                     "excise_cents", (json_int_t)total->excise, "vat_cents", (json_int_t)total->tax,
                     "gross_cents", (json_int_t)sales_gross(total));
}

int64_t sales_payout(const struct sales *sales)
{
    return sales->gross > sales->own ? sales->gross - sales->own : 0;
}

/* ---- the overview ---- */

static const char *word(const struct document *d, const struct translation *w)
{
    return locale_word(&d->locale, w);
}

static void put_totals(struct document *d, const struct sales *sales)
{
    const struct locale *locale = &d->locale;
    document_text(d, STYLE_HEADING, word(d, SAY_TO_DECLARE));
    document_table(d, "lrrrrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, SAY_RATE), word(d, SAY_ENERGY), word(d, SAY_SALES),
                 word(d, SAY_EXCISE), word(d, SAY_VAT), word(d, SAY_GROSS));
    for (const struct sales_total *t = sales->totals; t != NULL; t = t->next) {
        DOCUMENT_ROW(d, STYLE_NORMAL, locale_rate(locale, t->rate),
                     bill_text_kwh(locale, t->energy), locale_money(locale, t->net),
                     locale_money(locale, t->excise), locale_money(locale, t->tax),
                     locale_money(locale, sales_gross(t)));
    }
    if (sales->own != 0) {
        DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_OWN_DOCUMENTS),
                     locale_money(locale, -sales->own));
    }
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, SAY_PAYOUT), locale_money(locale, sales_payout(sales)));
    document_text(d, STYLE_SMALL, word(d, SAY_SALES_PAYMENT));
}

static void put_invoices(struct document *d, const struct sales *sales)
{
    const struct locale *locale = &d->locale;
    document_text(d, STYLE_HEADING, word(d, SAY_DOCUMENTS));
    document_table(d, "lllrrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, SAY_NUMBER), word(d, LABEL_DATE), word(d, SAY_BUYER),
                 word(d, SAY_NET), word(d, SAY_VAT), word(d, SAY_GROSS));
    for (const struct invoice *in = sales->copies; in < sales->copies + sales->count; in++) {
        DOCUMENT_ROW(d, STYLE_NORMAL, in->draft ? word(d, SAY_DRAFT) : in->number,
                     in->draft ? "" : locale_date(locale, in->issued),
                     contact_clean(locale->arena, &in->buyer).name, locale_money(locale, in->net),
                     locale_money(locale, in->tax), locale_money(locale, in->net + in->tax));
    }
}

void sales_letter(const struct sales *sales, const struct locale *locale, struct document *ret)
{
    document_init(ret, locale, &sales->community, &sales->producer);
    document_title(ret, word(ret, SAY_YOUR_SALES));
    document_fact(ret, word(ret, SAY_PERIOD),
                  arena_printf(locale->arena, "%s – %s", locale_date(&ret->locale, sales->first),
                               locale_date(&ret->locale, sales->last)));
    document_fact(ret, document_phrase(ret, PHRASE_MEMBER), ret->recipient.party);
    document_fact(ret, document_phrase(ret, PHRASE_YOUR_VAT), ret->recipient.vat);
    document_text(ret, STYLE_NOTICE, sales->has_draft ? document_phrase(ret, PHRASE_DRAFT) : "");
    document_text(ret, STYLE_NORMAL, word(ret, SAY_SALES_LEAD));
    put_totals(ret, sales);
    put_invoices(ret, sales);
}
