#include "apps/energy/invoice/factur_x.h"

#include <stdlib.h>

#include "apps/formats/bank/sepa.h"
#include "apps/formats/document/mail.h"
#include "apps/formats/document/payment.h"
#include "apps/formats/text/markup.h"
#include "rules/model/civil.h"

#define NAMESPACE "urn:un:unece:uncefact:data:standard:"

enum { SIREN_SIZE = 9, SIRET_SIZE = 14 };

/* Elements are written in the order of the schema. BR numbers are rules of EN 16931-1. */
struct writer {
    struct markup xml;
    struct arena *arena;
    const struct invoice *in;
    const struct document *document;
    const struct contact *seller, *buyer;
    int64_t sign;     /* -1 in a credit note, whose total is positive */
    bool outside_vat; /* category O, the only one for a seller without any number (BR-E-2) */
};

static void put_raw(const struct writer *w, const char *xml)
{
    buf_put_text(w->xml.out, xml);
}

/* The element `inner` inside `outer`, which may be NULL. Nothing for an empty text. */
static void put_in(const struct writer *w, const char *outer, const char *inner, const char *text)
{
    if (text == NULL || text[0] == '\0') {
        return;
    }
    if (outer == NULL) {
        PUT(&w->xml, "<ram:@>@</ram:@>\n", inner, text, inner);
    } else {
        PUT(&w->xml, "<ram:@><ram:@>@</ram:@></ram:@>\n", outer, inner, text, inner, outer);
    }
}

static void put(const struct writer *w, const char *element, const char *text)
{
    put_in(w, NULL, element, text);
}

static const char *amount(const struct writer *w, int64_t cents)
{
    return locale_digits(w->arena, cents, EUR_DECIMALS, EUR_DECIMALS);
}

static const char *compact(const struct writer *w, const char *text)
{
    char *id = arena_new(w->arena, SEPA_ID_SIZE, 1);
    iban_compact(text, id);
    return id;
}

static const char *date(const struct writer *w, int32_t day)
{
    const struct civil_date d = civil_day_split(day);
    return arena_printf(w->arena, "%04d%02d%02d", d.year, d.month, d.day);
}

static void put_date(const struct writer *w, const char *element, int32_t day)
{
    PUT(&w->xml, "<ram:@><udt:DateTimeString format=\"102\">@</udt:DateTimeString></ram:@>\n",
        element, date(w, day), element);
}

static void put_period(const struct writer *w, struct invoice_days days)
{
    put_raw(w, "<ram:BillingSpecifiedPeriod>\n");
    put_date(w, "StartDateTime", days.first);
    put_date(w, "EndDateTime", days.last);
    put_raw(w, "</ram:BillingSpecifiedPeriod>\n");
}

/* UNTDID 1001. */
static const char *type_code(const struct invoice *in)
{
    const int64_t gross = in->net + in->tax;
    if (in->self_billed) {
        return gross < 0 ? "261" : "389";
    }
    if (gross < 0) {
        return "381";
    }
    /* Not 384, which would replace the corrected invoice instead of adding to it. */
    return in->corrects == NULL ? "380" : "383";
}

static void put_category(const struct writer *w, int64_t rate, bool reverse)
{
    const char *untaxed = w->outside_vat ? "O" : "E";
    const char *own = rate > 0 ? "S" : untaxed;
    put(w, "CategoryCode", reverse ? "AE" : own);
    if (!w->outside_vat) {
        put(w, "RateApplicablePercent",
            locale_digits(w->arena, reverse ? 0 : rate, RATE_DECIMALS, 0));
    }
}

/* UN/ECE Recommendation 20. NULL: it has no such unit, as for a ledger's own. */
static const char *unit_code(const struct invoice_line *l)
{
    static const char *const CODES[][2] = {
        {"", "C62"},    {"kWh", "KWH"}, {"MWh", "MWH"}, {"Wh", "WHR"}, {"GJ", "GV"},
        {"kW", "KWT"},  {"m2", "MTK"},  {"m3", "MTQ"},  {"km", "KMT"}, {"h", "HUR"},
        {"min", "MIN"}, {"g", "GRM"},   {"kg", "KGM"},  {"pct", "P1"}};
    for (size_t i = 0; i < sizeof CODES / sizeof *CODES; i++) {
        if (strcmp(l->unit == NULL ? "kWh" : l->unit, CODES[i][0]) == 0) {
            return CODES[i][1];
        }
    }
    return NULL;
}

/* A price is never negative (BR-27), so the quantity carries the sign. */
static void put_line(const struct writer *w, size_t index)
{
    const struct invoice_line *l = &w->in->lines[index];
    const struct locale *locale = &w->xml.locale;
    const int64_t net = w->sign * l->net;
    const bool lump_sum = l->quantity == 0 || l->unpriced || unit_code(l) == NULL;
    const int64_t quantity = w->sign * (l->price < 0 ? -l->quantity : l->quantity);
    const char *one = net < 0 ? "-1" : "1";
    put_raw(w, "<ram:IncludedSupplyChainTradeLineItem>\n");
    put_in(w, "AssociatedDocumentLineDocument", "LineID", arena_printf(w->arena, "%zu", index + 1));
    put_raw(w, "<ram:SpecifiedTradeProduct>");
    put(w, "Name", invoice_line_name(locale, l));
    put(w, "Description", l->meter);
    put_raw(w, "</ram:SpecifiedTradeProduct>\n<ram:SpecifiedLineTradeAgreement>");
    put_in(w, "NetPriceProductTradePrice", "ChargeAmount",
           lump_sum ? amount(w, llabs(net))
                    : locale_digits(w->arena, llabs(l->price), PRICE_DECIMALS, 2));
    PUT(&w->xml,
        "</ram:SpecifiedLineTradeAgreement>\n<ram:SpecifiedLineTradeDelivery>"
        "<ram:BilledQuantity unitCode=\"@\">@</ram:BilledQuantity>"
        "</ram:SpecifiedLineTradeDelivery>\n<ram:SpecifiedLineTradeSettlement>\n"
        "<ram:ApplicableTradeTax><ram:TypeCode>VAT</ram:TypeCode>\n",
        lump_sum ? "C62" : unit_code(l),
        lump_sum ? one : locale_digits(w->arena, quantity, KWH_DECIMALS, 3));
    put_category(w, l->rate, l->reverse);
    put_raw(w, "</ram:ApplicableTradeTax>\n");
    const struct invoice_days days = invoice_line_days(w->in, l);
    if (days.first != 0) {
        put_period(w, days);
    }
    put_in(w, "SpecifiedTradeSettlementLineMonetarySummation", "LineTotalAmount", amount(w, net));
    put_raw(w, "</ram:SpecifiedLineTradeSettlement></ram:IncludedSupplyChainTradeLineItem>\n");
}

/* ---- parties ---- */

static void put_id(const struct writer *w, const char *outer, const char *scheme, const char *id)
{
    PUT(&w->xml, "<ram:@><ram:ID schemeID=\"@\">@</ram:ID></ram:@>\n", outer, scheme, id, outer);
}

static void put_registration(const struct writer *w, const struct contact *c, const char *country)
{
    const char *id = compact(w, c->registration);
    const size_t digits = strspn(id, "0123456789");
    if (strcmp(country, "FR") == 0 && (digits == SIREN_SIZE || digits == SIRET_SIZE)) {
        put_id(w, "SpecifiedLegalOrganization", "0002",
               arena_text(w->arena, bytes_of(id, SIREN_SIZE)));
    } else {
        put_in(w, "SpecifiedLegalOrganization", "ID", c->registration);
    }
}

static void put_party(const struct writer *w, const char *element, const struct contact *c)
{
    const char *country = invoice_country(w->arena, w->in, c);
    const char *vat_id = invoice_vat_id(w->arena, c);
    const size_t first_line = strcspn(c->street, "\n");
    PUT(&w->xml, "<ram:@>\n", element);
    put(w, "ID", c->party);
    put(w, "Name", c->name);
    put_registration(w, c, country);
    put_raw(w, "<ram:PostalTradeAddress>\n");
    put(w, "PostcodeCode", c->postcode);
    put(w, "LineOne", arena_text(w->arena, bytes_of(c->street, first_line)));
    put(w, "LineTwo", contact_join_lines(w->arena, c->street + first_line, ", "));
    put(w, "CityName", c->city);
    put(w, "CountryID", country);
    put_raw(w, "</ram:PostalTradeAddress>\n");
    if (mail_address_valid(c->email)) {
        PUT(&w->xml,
            "<ram:URIUniversalCommunication><ram:URIID schemeID=\"EM\">@</ram:URIID>"
            "</ram:URIUniversalCommunication>\n",
            c->email);
    }
    /* Category O allows no VAT identifier, not even the buyer's (BR-O-2). */
    if (!w->outside_vat && vat_id[0] != '\0') {
        put_id(w, "SpecifiedTaxRegistration", "VA", vat_id);
    } else if (!w->outside_vat && c == w->seller) {
        put_id(w, "SpecifiedTaxRegistration", "FC", c->vat[0] != '\0' ? c->vat : c->registration);
    }
    PUT(&w->xml, "</ram:@>\n", element);
}

/* ---- settlement ---- */

/* The part of the total that the member's account does not offset. Her other debts are left out,
 * because their own invoices ask for them. */
static int64_t amount_due(const struct invoice *in)
{
    const int64_t owed = invoice_payable(in) + in->carried;
    const int64_t offset = owed > 0 ? in->carried : -in->carried;
    const int64_t rest = llabs(owed) - (offset > 0 ? offset : 0);
    return rest > 0 && in->settled_with == NULL ? rest : 0;
}

static bool member_pays(const struct writer *w)
{
    return w->in->self_billed == (w->sign < 0);
}

/* UNTDID 4461. */
enum means { MEANS_UNDEFINED = 1, MEANS_TRANSFER = 58, MEANS_DEBIT = 59, MEANS_CLEARING = 97 };

static enum means choose_means(const struct writer *w, const struct contact *payee)
{
    char iban[SEPA_ID_SIZE];
    if (amount_due(w->in) == 0 || (!member_pays(w) && w->in->keeps_credit)) {
        return MEANS_CLEARING;
    }
    if (member_pays(w) && payment_has_mandate(w->document)) {
        return MEANS_DEBIT;
    }
    return iban_parse(payee->iban, iban) == NULL ? MEANS_TRANSFER : MEANS_UNDEFINED;
}

static void put_means(const struct writer *w, enum means means, const struct contact *payee)
{
    put_raw(w, "<ram:SpecifiedTradeSettlementPaymentMeans>\n");
    put(w, "TypeCode", arena_printf(w->arena, "%d", (int)means));
    if (means == MEANS_DEBIT) {
        put_in(w, "PayerPartyDebtorFinancialAccount", "IBANID",
               compact(w, w->document->recipient.iban));
    } else if (means == MEANS_TRANSFER) {
        put_raw(w, "<ram:PayeePartyCreditorFinancialAccount>\n");
        put(w, "IBANID", compact(w, payee->iban));
        put(w, "AccountName", payee->holder);
        put_raw(w, "</ram:PayeePartyCreditorFinancialAccount>\n");
        put_in(w, "PayeeSpecifiedCreditorFinancialInstitution", "BICID", compact(w, payee->bic));
    }
    put_raw(w, "</ram:SpecifiedTradeSettlementPaymentMeans>\n");
}

static void put_taxes(const struct writer *w)
{
    const struct locale *locale = &w->xml.locale;
    const struct invoice_rates rates = invoice_rates(w->arena, w->in);
    for (const struct bill_rate *r = rates.list; r < rates.list + rates.count; r++) {
        put_raw(w, "<ram:ApplicableTradeTax>\n");
        put(w, "CalculatedAmount", amount(w, w->sign * r->tax));
        put(w, "TypeCode", "VAT");
        if (r->rate == 0) {
            put(w, "ExemptionReason",
                r->reverse ? locale_word(locale, SAY_REVERSE) : invoice_exemption(locale, w->in));
        }
        put(w, "BasisAmount", amount(w, w->sign * r->net));
        put_category(w, r->rate, r->reverse);
        put_raw(w, "</ram:ApplicableTradeTax>\n");
    }
}

static void put_totals(const struct writer *w)
{
    const struct invoice *in = w->in;
    const int64_t gross = llabs(in->net + in->tax);
    put_raw(w, "<ram:SpecifiedTradeSettlementHeaderMonetarySummation>\n");
    put(w, "LineTotalAmount", amount(w, w->sign * in->net));
    put(w, "TaxBasisTotalAmount", amount(w, w->sign * in->net));
    PUT(&w->xml, "<ram:TaxTotalAmount currencyID=\"EUR\">@</ram:TaxTotalAmount>\n",
        amount(w, w->sign * in->tax));
    put(w, "GrandTotalAmount", amount(w, gross));
    put(w, "TotalPrepaidAmount", amount(w, gross - amount_due(in)));
    put(w, "DuePayableAmount", amount(w, amount_due(in)));
    put_raw(w, "</ram:SpecifiedTradeSettlementHeaderMonetarySummation>\n");
}

static void put_settlement(const struct writer *w)
{
    const struct document *d = w->document;
    const struct invoice *in = w->in;
    const struct contact *payee = member_pays(w) ? &d->sender : &d->recipient;
    const enum means means = choose_means(w, payee);
    put_raw(w, "<ram:ApplicableHeaderTradeSettlement>\n");
    put(w, "CreditorReferenceID", means == MEANS_DEBIT ? compact(w, d->sender.creditor) : NULL);
    put(w, "PaymentReference", invoice_reference(w->arena, in));
    put(w, "InvoiceCurrencyCode", "EUR");
    /* A payee is named only if it differs from the seller (BR-17). */
    if (invoice_is_third_party(in) && member_pays(w) && strcmp(payee->name, w->seller->name) != 0) {
        put_in(w, "PayeeTradeParty", "Name", payee->name);
    }
    put_means(w, means, payee);
    put_taxes(w);
    put_period(w, invoice_supply_days(in));
    put_raw(w, "<ram:SpecifiedTradePaymentTerms>\n");
    if (in->settled_with != NULL) {
        put(w, "Description", PHRASE_WITH(d, PHRASE_SETTLED_WITH, in->settled_with));
    }
    put_date(w, "DueDateDateTime", in->due);
    put(w, "DirectDebitMandateID", means == MEANS_DEBIT ? d->recipient.mandate : NULL);
    put_raw(w, "</ram:SpecifiedTradePaymentTerms>\n");
    put_totals(w);
    put_in(w, "InvoiceReferencedDocument", "IssuerAssignedID", in->corrects);
    put_raw(w, "</ram:ApplicableHeaderTradeSettlement>\n");
}

static void put_invoice(const struct writer *w)
{
    const struct invoice *in = w->in;
    put_raw(w, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rsm:CrossIndustryInvoice"
               " xmlns:rsm=\"" NAMESPACE "CrossIndustryInvoice:100\""
               " xmlns:ram=\"" NAMESPACE "ReusableAggregateBusinessInformationEntity:100\""
               " xmlns:udt=\"" NAMESPACE "UnqualifiedDataType:100\">\n"
               "<rsm:ExchangedDocumentContext>");
    put_in(w, "GuidelineSpecifiedDocumentContextParameter", "ID", "urn:cen.eu:en16931:2017");
    put_raw(w, "</rsm:ExchangedDocumentContext>\n<rsm:ExchangedDocument>\n");
    put(w, "ID", in->number);
    put(w, "TypeCode", type_code(in));
    put_date(w, "IssueDateTime", in->issued);
    put_in(w, "IncludedNote", "Content", w->seller->note);
    put_in(w, "IncludedNote", "Content", invoice_reissue_mark(&w->xml.locale, in));
    put_raw(w, "</rsm:ExchangedDocument>\n<rsm:SupplyChainTradeTransaction>\n");
    for (size_t i = 0; i < in->line_count; i++) {
        put_line(w, i);
    }
    put_raw(w, "<ram:ApplicableHeaderTradeAgreement>\n");
    put_party(w, "SellerTradeParty", w->seller);
    put_party(w, "BuyerTradeParty", w->buyer);
    put_in(w, "ContractReferencedDocument", "IssuerAssignedID", in->contract);
    put_raw(w, "</ram:ApplicableHeaderTradeAgreement>\n"
               "<ram:ApplicableHeaderTradeDelivery><ram:ActualDeliverySupplyChainEvent>\n");
    put_date(w, "OccurrenceDateTime", invoice_supply_days(in).last);
    put_raw(w, "</ram:ActualDeliverySupplyChainEvent></ram:ApplicableHeaderTradeDelivery>\n");
    put_settlement(w);
    put_raw(w, "</rsm:SupplyChainTradeTransaction></rsm:CrossIndustryInvoice>\n");
}

bool factur_x_possible(struct arena *a, const struct invoice *in)
{
    return !in->draft && !in->no_payment && in->line_count > 0 && invoice_adds_up(a, in) &&
           invoice_missing(a, in) == 0 && invoice_country(a, in, &in->seller)[0] != '\0' &&
           invoice_country(a, in, &in->buyer)[0] != '\0';
}

void factur_x_attach(struct document *d, const struct invoice *in)
{
    const struct contact seller = contact_clean(d->locale.arena, &in->seller);
    const struct contact buyer = contact_clean(d->locale.arena, &in->buyer);
    struct buf out;
    buf_init_in(&out, d->locale.arena, SIZE_MAX / 2);
    struct writer w = {.xml = {d->locale, &out},
                       .arena = d->locale.arena,
                       .in = in,
                       .document = d,
                       .seller = &seller,
                       .buyer = &buyer,
                       .sign = in->net + in->tax < 0 ? -1 : 1};
    w.outside_vat = w.seller->vat[0] == '\0' && w.seller->registration[0] == '\0';
    put_invoice(&w);
    d->factur_x = buf_bytes(&out);
    d->factur_x_date = date(&w, in->issued);
}
