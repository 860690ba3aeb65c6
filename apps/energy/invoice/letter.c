#include "apps/energy/invoice/letter.h"

#include <stdlib.h>

#include "apps/energy/invoice/exemption.h"
#include "apps/energy/invoice/factur_x.h"
#include "apps/energy/invoice/profile.h"
#include "apps/formats/document/payment.h"
#include "rules/model/civil.h"

static const char *word(const struct document *d, const struct translation *w)
{
    return locale_word(&d->locale, w);
}

static const char *days(const struct locale *locale, int32_t first, int32_t last)
{
    return arena_printf(locale->arena, "%s – %s", locale_date(locale, first),
                        locale_date(locale, last));
}

/* "July 2026", "July 2026 – September 2026", or else the days. */
static const char *period(const struct locale *locale, int32_t first, int32_t last)
{
    if (civil_day_split(first).day != 1 || civil_day_split(last + 1).day != 1) {
        return days(locale, first, last);
    }
    return last - first < BILL_DAYS_MAX
               ? locale_month(locale, first)
               : arena_printf(locale->arena, "%s – %s", locale_month(locale, first),
                              locale_month(locale, last));
}

static enum phrase lead_of(const struct invoice *in)
{
    if (in->general) {
        return in->corrects != NULL ? PHRASE_GENERAL_CORRECTION : PHRASE_GENERAL_LEAD;
    }
    if (in->corrects != NULL) {
        return PHRASE_CORRECTION_LEAD;
    }
    return in->self_billed ? PHRASE_SELF_BILLED_LEAD : PHRASE_INVOICE_LEAD;
}

static const char *registry(const struct document *d, const struct contact *c)
{
    return contact_registration_label(d->locale.arena, c, word(d, LABEL_REGISTRATION));
}

/* The corrected document, or NULL. */
static const char *cited(const struct locale *locale, const struct invoice *in)
{
    if (in->corrects_issued == 0 || !profile_of_invoice(locale->arena, in)->dates_cited) {
        return in->corrects;
    }
    return SAID(locale, SAY_NUMBER_AND_DAY, in->corrects, locale_date(locale, in->corrects_issued));
}

static void put_head(struct document *d, const struct invoice *in)
{
    const struct locale *locale = &d->locale;
    const char *kind = invoice_kind(locale, in);
    const struct invoice_days supply = invoice_supply_days(in);
    document_title(d, in->draft ? SAID(locale, LABEL_PAIR, word(d, SAY_DRAFT), kind)
                                : arena_printf(locale->arena, "%s %s", kind, in->number));
    document_fact(d, word(d, SAY_ISSUED), in->draft ? "" : locale_date(locale, in->issued));
    document_fact(d, word(d, SAY_PERIOD), days(locale, supply.first, supply.last));
    document_fact(d, word(d, SAY_DUE),
                  in->draft || in->net + in->tax <= 0 ? "" : locale_date(locale, in->due));
    document_fact(d, document_phrase(d, PHRASE_MEMBER), d->recipient.party);
    document_fact(d, document_phrase(d, PHRASE_YOUR_VAT), d->recipient.vat);
    document_fact(d, registry(d, &d->recipient), d->recipient.registration);
    if (!in->self_billed) {
        document_fact(d, word(d, SAY_SERVICE_CODE), d->recipient.service_code);
        document_fact(d, word(d, SAY_ORDER_NUMBER), d->recipient.order_number);
    }
    document_text(d, STYLE_NOTICE, in->sellers_copy ? word(d, SAY_SELLERS_COPY) : "");
    document_text(d, STYLE_NOTICE, in->draft ? document_phrase(d, PHRASE_DRAFT) : "");
    document_text(d, STYLE_NOTICE, invoice_reissue_mark(locale, in));
    document_text(d, STYLE_NOTICE, invoice_adds_up(locale->arena, in) ? "" : word(d, SAY_WRONG));
    document_text(d, STYLE_NOTICE, bill_text_missing(locale, invoice_missing(locale->arena, in)));
    /* The corrected document may have billed other days of the period than are now hers. */
    const char *when = in->corrects != NULL && !in->general
                           ? period(locale, in->first, in->last)
                           : period(locale, supply.first, supply.last);
    document_text(d, STYLE_NORMAL, PHRASE_WITH(d, lead_of(in), when, cited(locale, in)));
}

static void put_identifier(struct document *d, const char *label, const char *id)
{
    if (id[0] != '\0') {
        DOCUMENT_ROW(d, STYLE_NORMAL, label, id);
    }
}

/* For a seller who is not in the letterhead. */
static void put_seller(struct document *d, const struct invoice *in)
{
    struct arena *a = d->locale.arena;
    const struct contact seller = contact_clean(a, &in->seller);
    const char *lines =
        arena_printf(a, "%s\n%s", seller.name, contact_address(a, &seller, &d->recipient));
    document_panel(d, NULL, NULL);
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_SELLER), contact_join_lines(a, lines, ", "));
    put_identifier(d, word(d, LABEL_VAT_NUMBER), seller.vat);
    put_identifier(d, registry(d, &seller), seller.registration);
    if (in->passes_through) {
        DOCUMENT_ROW(d, STYLE_SMALL, SAID(&d->locale, SAY_ISSUED_AND_COLLECTED, d->sender.name));
    }
}

/* The total is 0 unless it is known for every meter. */
static struct bill_day total_usage(const struct invoice *in)
{
    struct bill_day sum = {.read = true};
    for (size_t i = 0; i < in->usage_count; i++) {
        sum.read = sum.read && in->usage[i].total >= in->usage[i].local;
        sum.energy += in->usage[i].total;
        sum.local += in->usage[i].local;
    }
    if (!sum.read) {
        sum.energy = 0;
    }
    return sum;
}

/* With three decimals, a headline figure is easily misread as thousands. */
static const char *rounded_kwh(const struct locale *locale, int64_t mwh)
{
    const int64_t tenth = 100000;
    return arena_printf(locale->arena, "%s\u00a0kWh",
                        locale_number(locale, (mwh + tenth / 2) / tenth, 1, 1));
}

static void put_figures(struct document *d, const struct invoice *in)
{
    const struct bill_day sum = total_usage(in);
    if (sum.energy <= 0) {
        return;
    }
    document_figures(d);
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, in->self_billed ? SAY_PRODUCTION : SAY_CONSUMPTION),
                 rounded_kwh(&d->locale, sum.energy));
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, in->self_billed ? SAY_TO_COMMUNITY : SAY_FROM_COMMUNITY),
                 rounded_kwh(&d->locale, sum.local));
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_LOCAL_SHARE),
                 locale_share(&d->locale, bill_share(&sum)));
}

static const char *details(const struct locale *locale, const char *meter, const char *when)
{
    const char *lines = arena_printf(locale->arena, "%s\n%s", meter == NULL ? "" : meter, when);
    return contact_join_lines(locale->arena, lines, " · ");
}

static const char *quantity_text(const struct locale *locale, const struct invoice_line *l)
{
    if (l->unit == NULL) {
        return bill_text_kwh(locale, l->quantity);
    }
    return arena_printf(locale->arena, "%s%s%s",
                        locale_number(locale, l->quantity, KWH_DECIMALS, 0),
                        l->unit[0] == '\0' ? "" : "\u00a0", locale_unit(l->unit));
}

static const char *price_text(const struct locale *locale, const struct invoice_line *l)
{
    if (l->unit == NULL) {
        return bill_text_price(locale, l->price);
    }
    return arena_printf(locale->arena, "%s%s%s",
                        locale_euros(locale, locale_number(locale, l->price, PRICE_DECIMALS, 2)),
                        l->unit[0] == '\0' ? "" : "/", locale_unit(l->unit));
}

static void put_line(struct document *d, const struct invoice *in, const struct invoice_line *l)
{
    const struct locale *locale = &d->locale;
    const struct invoice_days own = invoice_line_days(in, l);
    const bool partial = own.first != 0 && (own.first != in->first || own.last != in->last);
    const bool metered = l->quantity != 0;
    const char *meter =
        in->passes_through && l->meter != NULL ? SAID(locale, SAY_PLANT, l->meter) : l->meter;
    const char *more = details(locale, meter, partial ? period(locale, own.first, own.last) : "");
    const char *name = arena_printf(locale->arena, "%s%s%s", invoice_line_name(locale, l),
                                    more[0] == '\0' ? "" : "\n", more);
    DOCUMENT_ROW(d, STYLE_NORMAL, name, metered ? quantity_text(locale, l) : "",
                 metered && !l->unpriced ? price_text(locale, l) : "",
                 locale_rate(locale, l->reverse || l->rate == 0 ? FIGURE_UNKNOWN : l->rate),
                 locale_money(locale, l->net));
}

/* A producer's correction takes money back. Its offset is positive in her column, and would read
 * as a gain if it were called her credit. */
static bool lowers_credit(const struct invoice *in)
{
    return in->self_billed && in->net + in->tax < 0 && in->carried > 0 && invoice_payable(in) >= 0;
}

/* "Nothing to pay" would contradict a debit that is announced below it. */
static const struct translation *settled_word(const struct invoice *in)
{
    return in->payment_count > 0 ? SAY_LEFT_HERE : SAY_NOTHING_DUE;
}

static void put_carried(struct document *d, const struct invoice *in)
{
    const struct locale *locale = &d->locale;
    const int64_t payable = invoice_payable(in);
    const struct translation *const result = payable > 0 ? SAY_TO_PAY : SAY_IN_CREDIT;
    const enum phrase credit = lowers_credit(in) ? PHRASE_FROM_CREDIT : PHRASE_CARRIED_CREDIT;
    const enum phrase balance = in->carried > 0 ? credit : PHRASE_CARRIED_DEBT;
    DOCUMENT_ROW(d, STYLE_NORMAL,
                 in->agent != NULL || ((in->replaced_on != 0 || in->general) && in->carried > 0)
                     ? word(d, SAY_COVERED)
                     : document_phrase(d, balance),
                 locale_money(locale, in->self_billed ? in->carried : -in->carried));
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, payable == 0 ? settled_word(in) : result),
                 locale_money(locale, llabs(payable)));
}

static void put_amounts(struct document *d, const struct invoice *in)
{
    const struct locale *locale = &d->locale;
    const struct invoice_rates rates = invoice_rates(locale->arena, in);
    bool taxed = false;
    document_table(d, "lrrrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, SAY_DESCRIPTION),
                 word(d, in->general ? SAY_QUANTITY : SAY_ENERGY), word(d, SAY_PRICE),
                 word(d, SAY_VAT), word(d, SAY_NET));
    for (size_t i = 0; i < in->line_count; i++) {
        put_line(d, in, &in->lines[i]);
        taxed |= in->lines[i].rate > 0 && !in->lines[i].reverse;
    }
    if (taxed) {
        DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_TOTAL_NET), locale_money(locale, in->net));
    }
    for (const struct bill_rate *r = rates.list; r < rates.list + rates.count; r++) {
        const char *net = locale_money(locale, r->net);
        if (r->rate > 0) {
            DOCUMENT_ROW(d, STYLE_NORMAL,
                         SAID(locale, SAY_VAT_ON, locale_rate(locale, r->rate), net),
                         locale_money(locale, r->tax));
        } else if (r->reverse) {
            DOCUMENT_ROW(d, STYLE_NORMAL,
                         arena_printf(locale->arena, "%s (%s)", word(d, SAY_REVERSE), net), "");
        } else if (rates.count > 1) {
            DOCUMENT_ROW(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_NO_VAT_ON, net), "");
        }
    }
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, taxed ? SAY_TOTAL_GROSS : SAY_TOTAL),
                 locale_money(locale, in->net + in->tax));
    if (in->carried != 0 && in->settled_with == NULL && in->joint.count == 0) {
        put_carried(d, in);
    }
    if (in->reasons_by_line) {
        document_text(d, STYLE_SMALL, invoice_exemption(locale, in));
    } else if (in->self_billed) {
        const char *reason = taxed ? "" : invoice_exemption(locale, in);
        document_text(d, STYLE_SMALL, reason[0] == '\0' ? d->recipient.note : reason);
    }
}

/* On the last of the documents. */
static void put_joint(struct document *d, const struct invoice *in)
{
    const struct invoice_joint *joint = &in->joint;
    const struct locale *locale = &d->locale;
    int64_t owed = 0;
    document_text(d, STYLE_HEADING, word(d, SAY_JOINT_HEADING));
    document_table(d, "lr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, SAY_DOCUMENT), word(d, SAY_GROSS));
    for (const struct invoice *x = joint->documents; x < joint->documents + joint->count; x++) {
        const int64_t gross = (x->self_billed ? -1 : 1) * (x->net + x->tax);
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     arena_printf(locale->arena, "%s %s", invoice_kind(locale, x), x->number),
                     locale_money(locale, gross));
        owed += gross;
    }
    if (owed != joint->payable) {
        const char *covered = joint->payable < 0 ? document_phrase(d, PHRASE_CREDIT_FROM_BEFORE)
                                                 : word(d, SAY_COVERED);
        DOCUMENT_ROW(d, STYLE_NORMAL,
                     owed > joint->payable ? covered : document_phrase(d, PHRASE_CARRIED_DEBT),
                     locale_money(locale, joint->payable - owed));
    }
    const struct translation *const result = joint->payable > 0 ? SAY_TO_PAY : SAY_IN_CREDIT;
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, joint->payable == 0 ? settled_word(in) : result),
                 locale_money(locale, llabs(joint->payable)));
}

static void put_own_debt(struct document *d, const struct invoice *in)
{
    struct payment p = {.cents = invoice_requested(in),
                        .day = in->due,
                        .method = PAYMENT_TRANSFER,
                        .reference = invoice_reference(d->locale.arena, in)};
    if (payment_has_mandate(d)) {
        const bool waits = p.cents < in->smallest_debit;
        p.day = invoice_debit_day(in);
        p.method = waits ? PAYMENT_CARRIED : PAYMENT_DEBIT;
        p.reason = waits ? PAYMENT_MINIMUM : PAYMENT_USUAL;
    }
    payment_put(d, &p, 1);
}

/* Why the account's payments differ from what the document itself requests. */
static void put_difference(struct document *d, const struct invoice *in)
{
    int64_t cents = -invoice_requested(in);
    for (size_t i = 0; i < in->payment_count; i++) {
        if (in->payments[i].ordered && in->payments[i].cents > 0) {
            return; /* what it requests may or may not be part of that debit */
        }
        cents += in->payments[i].cents;
    }
    if (cents != 0) {
        document_text(d, STYLE_NORMAL,
                      PHRASE_WITH(d, cents > 0 ? PHRASE_WITH_OTHER_DEBT : PHRASE_WITH_OTHER_CREDIT,
                                  locale_money(&d->locale, llabs(cents))));
    }
}

static void put_payment(struct document *d, const struct invoice *in)
{
    const int64_t payable = invoice_requested(in);
    const char *other = invoice_settled_with(in);
    const char *sentence = NULL;
    if (other == NULL && in->joint.count > 0) {
        put_joint(d, in);
    }
    if (other != NULL && in->joint.payable > 0) {
        sentence =
            SAID(&d->locale, SAY_JOINT_PART, locale_money(&d->locale, in->joint.payable), other);
    } else if (other != NULL) {
        sentence = PHRASE_WITH(d, PHRASE_SETTLED_WITH, other);
    } else if (in->payment_count > 0) {
        put_difference(d, in);
        payment_put(d, in->payments, in->payment_count);
        if (in->net + in->tax < 0 && !in->self_billed && !d->no_payment) { /* for the e-mail */
            const char *credit = locale_money(&d->locale, -(in->net + in->tax));
            DOCUMENT_ROW(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_CREDIT_COUNTED, credit));
        }
    } else if (payable > 0) {
        put_own_debt(d, in);
    } else if (in->earlier < 0 || (payable == 0 && in->replaced_on != 0)) {
        /* she may owe on other invoices */
        sentence = SAID(&d->locale, payable < 0 ? SAY_CREDITED : SAY_NOTHING_LEFT,
                        locale_money(&d->locale, -payable));
    } else if (payable < 0 && !in->keeps_credit) {
        payment_put(d, &(struct payment){.cents = payable, .day = NO_DAY}, 1);
    } else if (payable == 0 && lowers_credit(in)) {
        sentence = PHRASE_WITH(d, PHRASE_CREDIT_LOWERED, locale_money(&d->locale, in->carried));
    } else {
        sentence = PHRASE_WITH(d, payable < 0 ? PHRASE_CREDIT_KEPT : PHRASE_NOTHING_TO_PAY,
                               locale_money(&d->locale, -payable));
    }
    if (sentence != NULL) {
        document_panel(d, NULL, NULL);
        DOCUMENT_ROW(d, STYLE_STRONG, sentence);
    }
}

static void put_earlier(struct document *d, const struct invoice *in)
{
    if (in->not_debited && !d->no_payment) { /* the e-mail repeats a notice */
        document_text(
            d, STYLE_NOTICE,
            PHRASE_WITH(d, PHRASE_EARLIER_TO_TRANSFER, locale_money(&d->locale, -in->earlier)));
        return;
    }
    const bool debited = payment_has_mandate(d) && !d->no_payment;
    /* One direct debit collects all that she owes, so "the next" would be the announced one. */
    const int64_t requested = invoice_requested(in);
    const enum phrase debit = requested > 0 ? PHRASE_EARLIER_WITH_DEBIT : PHRASE_EARLIER_DEBIT;
    const enum phrase debt = debited ? debit : PHRASE_EARLIER_DEBT;
    document_text(d, STYLE_NORMAL,
                  PHRASE_WITH(d, in->earlier > 0 ? PHRASE_EARLIER_CREDIT : debt,
                              locale_money(&d->locale, llabs(in->earlier)),
                              locale_money(&d->locale, requested - in->earlier)));
}

static void put_usage(struct document *d, const struct invoice *in)
{
    const struct locale *locale = &d->locale;
    document_text(d, STYLE_HEADING, word(d, in->self_billed ? SAY_PRODUCTION : SAY_CONSUMPTION));
    document_table(d, "lrrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, in->usage[0].meter != NULL ? SAY_METER : SAY_MONTH),
                 word(d, SAY_ENERGY),
                 word(d, in->self_billed ? SAY_TO_COMMUNITY : SAY_FROM_COMMUNITY),
                 word(d, SAY_LOCAL_SHARE));
    for (const struct invoice_usage *u = in->usage; u < in->usage + in->usage_count; u++) {
        const bool known = u->total >= u->local;
        const bool dated = u->month != 0 && in->last - in->first >= BILL_DAYS_MAX;
        const struct bill_day sum = {.read = true, .energy = u->total, .local = u->local};
        const char *name =
            arena_printf(locale->arena, "%s\n%s", dated ? locale_month(locale, u->month) : "",
                         u->meter == NULL ? "" : u->meter);
        DOCUMENT_ROW(d, STYLE_NORMAL, contact_join_lines(locale->arena, name, "\n"),
                     bill_text_kwh(locale, known ? u->total : FIGURE_UNKNOWN),
                     bill_text_kwh(locale, u->local),
                     locale_share(locale, known ? bill_share(&sum) : FIGURE_UNKNOWN));
    }
}

static void put_small_print(struct document *d, const struct invoice *in)
{
    const char *note = exemption_other_note(d->locale.arena, in);
    /* The note may have served as the reason for an exemption. */
    if (in->reasons_by_line ? strstr(invoice_exemption(&d->locale, in), note) == NULL
                            : !in->self_billed) {
        /* Under the organiser's letterhead, a seller's legal form would read as the organiser's. */
        const char *seller = contact_clean(d->locale.arena, &in->seller).name;
        const bool is_named = in->passes_through && note[0] != '\0';
        document_text(d, STYLE_SMALL, is_named ? SAID(&d->locale, LABEL_PAIR, seller, note) : note);
    }
    document_text(d, STYLE_SMALL, profile_printed_notes(&d->locale, in));
    if (in->self_billed) {
        document_text(d, STYLE_SMALL, SAID(&d->locale, SAY_ISSUED_FOR, d->sender.name));
    }
}

void invoice_letter(const struct invoice *in, const struct locale *locale, struct document *ret)
{
    document_init(ret, locale, invoice_issuer(in), invoice_recipient(in));
    if (in->no_payment) {
        document_withhold_payment(ret);
    }
    put_head(ret, in);
    if (invoice_is_third_party(in)) {
        put_seller(ret, in);
    }
    if (in->delivered_to != NULL) {
        document_text(
            ret, STYLE_NORMAL,
            SAID(&ret->locale, LABEL_PAIR, word(ret, SAY_DELIVERED_TO), in->delivered_to));
    }
    put_figures(ret, in);
    put_amounts(ret, in);
    if (!in->draft && !in->sellers_copy && !in->unfinished) {
        put_payment(ret, in);
    }
    if (in->earlier != 0 && in->replaced_on == 0 && in->payment_count == 0) {
        put_earlier(ret, in);
    }
    if (in->kept > 0 && in->replaced_on == 0 && in->payment_count == 0) {
        document_text(ret, STYLE_NORMAL,
                      SAID(&ret->locale, SAY_KEPT_TOO, locale_money(&ret->locale, in->kept)));
    }
    put_small_print(ret, in);
    if (in->usage_count > 1) {
        put_usage(ret, in);
    }
    ret->enclosed = in->joint.count > 0 && invoice_settled_with(in) != NULL;
    if (!in->sellers_copy && factur_x_possible(locale->arena, in)) {
        factur_x_attach(ret, in);
    }
}
