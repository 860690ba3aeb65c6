#include "apps/energy/invoice/factur_x.h"

#include <stdlib.h>

#include "apps/energy/invoice/exemption.h"
#include "apps/energy/invoice/profile.h"
#include "apps/formats/bank/sepa.h"
#include "apps/formats/document/mail.h"
#include "apps/formats/document/payment.h"
#include "apps/formats/text/markup.h"
#include "rules/model/civil.h"

#define NAMESPACE "urn:un:unece:uncefact:data:standard:"

enum { SIREN_SIZE = 9, SIRET_SIZE = 14, WH_DECIMALS = KWH_DECIMALS - 3 };

/* Elements are written in the order of the schema. BR numbers are rules of EN 16931-1. */
struct writer {
    struct markup xml;
    struct arena *arena;
    const struct invoice *in;
    const struct invoice_profile *profile;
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
static const char *type_code(const struct writer *w)
{
    const struct invoice *in = w->in;
    const int64_t gross = in->net + in->tax;
    if (in->self_billed) {
        return gross < 0 ? "261" : "389";
    }
    if (gross < 0) {
        return "381";
    }
    return in->corrects == NULL ? "380" : w->profile->debit_note_code;
}

/* UNTDID 5305. */
static const char *category(const struct writer *w, int64_t rate, bool reverse)
{
    const char *untaxed = w->outside_vat ? "O" : "E";
    const char *own = rate > 0 ? "S" : untaxed;
    return reverse ? "AE" : own;
}

static void put_rate(const struct writer *w, int64_t rate, bool reverse)
{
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

/* quantity * price / basis is the line's amount. */
struct factors {
    const char *unit, *quantity, *price;
    const char *basis; /* NULL: 1 */
};

/* Whether the price is an average, so rounded that the quantity would give another amount. */
static bool has_inexact_average(const struct invoice_line *l)
{
    const int128 cent = num_power10(KWH_DECIMALS + PRICE_DECIMALS - EUR_DECIMALS);
    return l->average &&
           2 * num_abs(((int128)l->quantity * l->price) - (l->net * cent)) > (uint128)cent;
}

/* A price is never negative (BR-27), so the quantity carries the sign. Nothing is rounded. */
static struct factors factors_of(const struct writer *w, const struct invoice_line *l)
{
    const int64_t net = w->sign * l->net;
    const int64_t step = (int64_t)num_power10(KWH_DECIMALS - w->profile->quantity_decimals);
    const bool too_fine = l->quantity % step != 0;
    const char *unit = unit_code(l);
    if (l->quantity == 0 || l->unpriced || unit == NULL || (too_fine && strcmp(unit, "KWH") != 0)) {
        return (struct factors){"C62", net < 0 ? "-1" : "1", amount(w, llabs(net)), NULL};
    }
    const uint32_t decimals = too_fine ? WH_DECIMALS : KWH_DECIMALS;
    int64_t quantity = w->sign * (l->price < 0 ? -l->quantity : l->quantity);
    struct factors f = {.unit = too_fine ? "WHR" : unit,
                        .price = locale_digits(w->arena, llabs(l->price), PRICE_DECIMALS, 2),
                        .basis = too_fine ? "1000" : NULL};
    if (has_inexact_average(l)) {
        quantity = net < 0 ? -llabs(quantity) : llabs(quantity);
        f.price = amount(w, llabs(net));
        f.basis = locale_digits(w->arena, llabs(quantity), decimals, 3);
    }
    f.quantity = locale_digits(w->arena, quantity, decimals, 3);
    return f;
}

static void put_line(const struct writer *w, size_t index)
{
    const struct invoice_line *l = &w->in->lines[index];
    const struct locale *locale = &w->xml.locale;
    const int64_t net = w->sign * l->net;
    const struct factors f = factors_of(w, l);
    put_raw(w, "<ram:IncludedSupplyChainTradeLineItem>\n");
    put_in(w, "AssociatedDocumentLineDocument", "LineID", arena_printf(w->arena, "%zu", index + 1));
    put_raw(w, "<ram:SpecifiedTradeProduct>");
    put(w, "Name", invoice_line_name(locale, l));
    put(w, "Description", l->meter);
    put_raw(w, "</ram:SpecifiedTradeProduct>\n<ram:SpecifiedLineTradeAgreement>");
    PUT(&w->xml, "<ram:NetPriceProductTradePrice><ram:ChargeAmount>@</ram:ChargeAmount>", f.price);
    if (f.basis != NULL) {
        PUT(&w->xml, "<ram:BasisQuantity unitCode=\"@\">@</ram:BasisQuantity>", f.unit, f.basis);
    }
    PUT(&w->xml,
        "</ram:NetPriceProductTradePrice>\n"
        "</ram:SpecifiedLineTradeAgreement>\n<ram:SpecifiedLineTradeDelivery>"
        "<ram:BilledQuantity unitCode=\"@\">@</ram:BilledQuantity>"
        "</ram:SpecifiedLineTradeDelivery>\n<ram:SpecifiedLineTradeSettlement>\n"
        "<ram:ApplicableTradeTax><ram:TypeCode>VAT</ram:TypeCode>\n",
        f.unit, f.quantity);
    put(w, "CategoryCode", category(w, l->rate, l->reverse));
    put_rate(w, l->rate, l->reverse);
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

static struct party_ids identify(const struct writer *w, const struct contact *c)
{
    if (w->profile->identify != NULL) {
        return w->profile->identify(w->arena, w->in, c);
    }
    const char *id = compact(w, c->registration);
    const size_t digits = strspn(id, "0123456789");
    const bool is_siren = strcmp(invoice_country(w->arena, w->in, c), "FR") == 0 &&
                          (digits == SIREN_SIZE || digits == SIRET_SIZE);
    return (struct party_ids){
        .legal = {"0002", is_siren ? arena_text(w->arena, bytes_of(id, SIREN_SIZE)) : NULL}};
}

static void put_registration(const struct writer *w, const struct contact *c,
                             struct scheme_id legal)
{
    if (legal.id != NULL) {
        put_id(w, "SpecifiedLegalOrganization", legal.scheme, legal.id);
    } else {
        put_in(w, "SpecifiedLegalOrganization", "ID", c->registration);
    }
}

static void put_address(const struct writer *w, const struct contact *c, struct scheme_id address)
{
    if (address.id == NULL && mail_address_valid(c->email)) {
        address = (struct scheme_id){"EM", c->email};
    }
    if (address.id != NULL) {
        PUT(&w->xml,
            "<ram:URIUniversalCommunication><ram:URIID schemeID=\"@\">@</ram:URIID>"
            "</ram:URIUniversalCommunication>\n",
            address.scheme, address.id);
    }
}

static void put_party(const struct writer *w, const char *element, const struct contact *c)
{
    const char *country = invoice_country(w->arena, w->in, c);
    const char *vat_id = invoice_vat_id(w->arena, c);
    const size_t first_line = strcspn(c->street, "\n");
    const struct party_ids ids = identify(w, c);
    PUT(&w->xml, "<ram:@>\n", element);
    if (ids.site.id != NULL) { /* a buyer has only one identifier (BT-46) */
        PUT(&w->xml, "<ram:GlobalID schemeID=\"@\">@</ram:GlobalID>\n", ids.site.scheme,
            ids.site.id);
    } else {
        put(w, "ID", c->party);
    }
    put(w, "Name", c->name);
    put_registration(w, c, ids.legal);
    put_raw(w, "<ram:PostalTradeAddress>\n");
    put(w, "PostcodeCode", c->postcode);
    put(w, "LineOne", arena_text(w->arena, bytes_of(c->street, first_line)));
    put(w, "LineTwo", contact_join_lines(w->arena, c->street + first_line, ", "));
    put(w, "CityName", c->city);
    put(w, "CountryID", country);
    put_raw(w, "</ram:PostalTradeAddress>\n");
    put_address(w, c, ids.address);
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

/* Of documents that are paid in one amount, the last. Its request applies to all of them. */
static const struct invoice *requesting(const struct invoice *in)
{
    return in->joint.count == 0 ? in : &in->joint.documents[in->joint.count - 1];
}

/* No debit is collected for this document: a later one includes its amount. */
static bool waits_for_debit(const struct writer *w)
{
    const struct invoice *last = requesting(w->in);
    return member_pays(w) && payment_has_mandate(w->document) && amount_due(w->in) > 0 &&
           invoice_requested(last) < last->smallest_debit;
}

/* UNTDID 4461. */
enum means { MEANS_UNDEFINED = 1, MEANS_TRANSFER = 58, MEANS_DEBIT = 59, MEANS_CLEARING = 97 };

static enum means choose_means(const struct writer *w, const struct contact *payee)
{
    char iban[SEPA_ID_SIZE];
    if (amount_due(w->in) == 0 || waits_for_debit(w) || (!member_pays(w) && w->in->keeps_credit)) {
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
        const char *code = category(w, r->rate, r->reverse);
        const char *reason =
            r->reverse ? locale_word(locale, SAY_REVERSE) : invoice_exemption(locale, w->in);
        put(w, "ExemptionReason", r->rate == 0 ? reason : NULL);
        put(w, "BasisAmount", amount(w, w->sign * r->net));
        put(w, "CategoryCode", code);
        if (r->rate == 0 && w->profile->exemption_code != NULL) {
            put(w, "ExemptionReasonCode", w->profile->exemption_code(code, reason));
        }
        put_rate(w, r->rate, r->reverse);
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

static void put_payee(const struct writer *w, const struct contact *payee)
{
    const struct scheme_id legal =
        w->profile->identify != NULL ? identify(w, payee).legal : (struct scheme_id){NULL, NULL};
    PUT(&w->xml, "<ram:PayeeTradeParty><ram:Name>@</ram:Name>", payee->name);
    const char *sellers = identify(w, w->seller).legal.id;
    if (legal.id != NULL && (sellers == NULL || strcmp(legal.id, sellers) != 0)) { /* BR-17 */
        put_registration(w, payee, legal);
    }
    put_raw(w, "</ram:PayeeTradeParty>\n");
}

static void put_cited(const struct writer *w)
{
    PUT(&w->xml, "<ram:InvoiceReferencedDocument><ram:IssuerAssignedID>@</ram:IssuerAssignedID>",
        w->in->corrects);
    if (w->profile->dates_cited && w->in->corrects_issued != 0) {
        PUT(&w->xml,
            "<ram:FormattedIssueDateTime><qdt:DateTimeString xmlns:qdt=\"" NAMESPACE
            "QualifiedDataType:100\" format=\"102\">@</qdt:DateTimeString>"
            "</ram:FormattedIssueDateTime>",
            date(w, w->in->corrects_issued));
    }
    put_raw(w, "</ram:InvoiceReferencedDocument>\n");
}

static void put_settlement(const struct writer *w)
{
    const struct document *d = w->document;
    const struct invoice *in = w->in;
    const struct contact *payee = member_pays(w) ? &d->sender : &d->recipient;
    const enum means means = choose_means(w, payee);
    put_raw(w, "<ram:ApplicableHeaderTradeSettlement>\n");
    put(w, "CreditorReferenceID", means == MEANS_DEBIT ? compact(w, d->sender.creditor) : NULL);
    put(w, "PaymentReference", invoice_reference(w->arena, requesting(in)));
    put(w, "InvoiceCurrencyCode", "EUR");
    /* A payee is named only if it differs from the seller (BR-17). */
    if (invoice_is_third_party(in) && member_pays(w) && strcmp(payee->name, w->seller->name) != 0) {
        put_payee(w, payee);
    }
    put_means(w, means, payee);
    put_taxes(w);
    put_period(w, invoice_supply_days(in));
    put_raw(w, "<ram:SpecifiedTradePaymentTerms>\n");
    if (invoice_settled_with(in) != NULL) {
        put(w, "Description", PHRASE_WITH(d, PHRASE_SETTLED_WITH, invoice_settled_with(in)));
    } else if (waits_for_debit(w)) {
        put(w, "Description",
            PHRASE_WITH(d, PHRASE_DEBIT_LATER, locale_money(&d->locale, invoice_requested(in))));
    }
    put_date(w, "DueDateDateTime", in->due);
    put(w, "DirectDebitMandateID", means == MEANS_DEBIT ? d->recipient.mandate : NULL);
    put_raw(w, "</ram:SpecifiedTradePaymentTerms>\n");
    put_totals(w);
    if (in->corrects != NULL && in->corrects[0] != '\0') {
        put_cited(w);
    }
    put_raw(w, "</ram:ApplicableHeaderTradeSettlement>\n");
}

static void put_notes(const struct writer *w)
{
    const struct profile_notes notes = profile_notes(&w->xml.locale, w->in);
    put_in(w, "IncludedNote", "Content", exemption_other_note(w->arena, w->in));
    put_in(w, "IncludedNote", "Content", invoice_reissue_mark(&w->xml.locale, w->in));
    for (size_t i = 0; i < notes.count; i++) {
        PUT(&w->xml,
            "<ram:IncludedNote><ram:Content>@</ram:Content>"
            "<ram:SubjectCode>@</ram:SubjectCode></ram:IncludedNote>\n",
            notes.list[i].text, notes.list[i].subject);
    }
}

static void put_invoice(const struct writer *w)
{
    const struct invoice *in = w->in;
    put_raw(w, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<rsm:CrossIndustryInvoice"
               " xmlns:rsm=\"" NAMESPACE "CrossIndustryInvoice:100\""
               " xmlns:ram=\"" NAMESPACE "ReusableAggregateBusinessInformationEntity:100\""
               " xmlns:udt=\"" NAMESPACE "UnqualifiedDataType:100\">\n"
               "<rsm:ExchangedDocumentContext>");
    if (w->profile->process != NULL) {
        put_in(w, "BusinessProcessSpecifiedDocumentContextParameter", "ID",
               w->profile->process(in));
    }
    put_in(w, "GuidelineSpecifiedDocumentContextParameter", "ID", "urn:cen.eu:en16931:2017");
    put_raw(w, "</rsm:ExchangedDocumentContext>\n<rsm:ExchangedDocument>\n");
    put(w, "ID", in->number);
    put(w, "TypeCode", type_code(w));
    put_date(w, "IssueDateTime", in->issued);
    put_notes(w);
    put_raw(w, "</rsm:ExchangedDocument>\n<rsm:SupplyChainTradeTransaction>\n");
    for (size_t i = 0; i < in->line_count; i++) {
        put_line(w, i);
    }
    put_raw(w, "<ram:ApplicableHeaderTradeAgreement>\n");
    put(w, "BuyerReference", w->buyer->service_code);
    put_party(w, "SellerTradeParty", w->seller);
    put_party(w, "BuyerTradeParty", w->buyer);
    put_in(w, "BuyerOrderReferencedDocument", "IssuerAssignedID", w->buyer->order_number);
    put_in(w, "ContractReferencedDocument", "IssuerAssignedID", in->contract);
    put_raw(w, "</ram:ApplicableHeaderTradeAgreement>\n<ram:ApplicableHeaderTradeDelivery>");
    put_in(w, "ShipToTradeParty", "ID", in->delivered_to);
    put_raw(w, "<ram:ActualDeliverySupplyChainEvent>\n");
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
                       .profile = profile_of_invoice(d->locale.arena, in),
                       .document = d,
                       .seller = &seller,
                       .buyer = &buyer,
                       .sign = in->net + in->tax < 0 ? -1 : 1};
    w.outside_vat = w.seller->vat[0] == '\0' && w.seller->registration[0] == '\0';
    put_invoice(&w);
    d->factur_x = buf_bytes(&out);
    d->factur_x_date = date(&w, in->issued);
}
