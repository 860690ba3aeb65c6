#include "formats/invoice/letter.h"

#include <stdlib.h>

#include "formats/document/payment.h"
#include "formats/invoice/factur_x.h"
#include "rules/model/civil.h"

static const char *word(const struct document *d, enum bill_word w)
{
    return voice_word(&d->voice, w);
}

static const char *days(const struct voice *v, int32_t first, int32_t last)
{
    return arena_printf(v->arena, "%s – %s", voice_date(v, first), voice_date(v, last));
}

/* "July 2026", "July 2026 – September 2026", or else the days. */
static const char *period(const struct voice *v, int32_t first, int32_t last)
{
    if (civil_day_split(first).day != 1 || civil_day_split(last + 1).day != 1) {
        return days(v, first, last);
    }
    return last - first < BILL_DAYS_MAX
               ? voice_month(v, first)
               : arena_printf(v->arena, "%s – %s", voice_month(v, first), voice_month(v, last));
}

static void put_head(struct document *d, const struct invoice *in)
{
    const struct voice *v = &d->voice;
    const char *kind = invoice_kind(v, in);
    document_title(d, in->draft ? SAID(v, SAY_PAIR, word(d, SAY_DRAFT), kind)
                                : arena_printf(v->arena, "%s %s", kind, in->number));
    document_fact(d, word(d, SAY_ISSUED), in->draft ? "" : voice_date(v, in->issued));
    document_fact(d, word(d, SAY_PERIOD), days(v, in->first, in->last));
    document_fact(d, word(d, SAY_DUE),
                  in->draft || in->net + in->tax <= 0 ? "" : voice_date(v, in->due));
    document_fact(d, document_phrase(d, PHRASE_MEMBER), d->recipient.party);
    document_fact(d, document_phrase(d, PHRASE_YOUR_VAT), d->recipient.vat);
    document_fact(d, word(d, SAY_REGISTRATION), d->recipient.registration);
    document_text(d, STYLE_NOTICE, in->draft ? document_phrase(d, PHRASE_DRAFT) : "");
    document_text(d, STYLE_NOTICE, invoice_adds_up(v->arena, in) ? "" : word(d, SAY_WRONG));
    document_text(d, STYLE_NOTICE, voice_missing(v, invoice_missing(v->arena, in)));
    const enum phrase lead = in->self_billed ? PHRASE_SELF_BILLED_LEAD : PHRASE_INVOICE_LEAD;
    document_text(d, STYLE_NORMAL,
                  PHRASE_WITH(d, in->corrects != NULL ? PHRASE_CORRECTION_LEAD : lead,
                              period(v, in->first, in->last), in->corrects));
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
    sum.energy = sum.read ? sum.energy : 0;
    return sum;
}

/* With three decimals, a headline figure is easily misread as thousands. */
static const char *rounded_kwh(const struct voice *v, int64_t mwh)
{
    const int64_t tenth = 100000;
    return arena_printf(v->arena, "%s\u00a0kWh", voice_number(v, (mwh + tenth / 2) / tenth, 1, 1));
}

static void put_figures(struct document *d, const struct invoice *in)
{
    const struct bill_day sum = total_usage(in);
    if (sum.energy <= 0) {
        return;
    }
    document_figures(d);
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, in->self_billed ? SAY_PRODUCTION : SAY_CONSUMPTION),
                 rounded_kwh(&d->voice, sum.energy));
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, in->self_billed ? SAY_TO_COMMUNITY : SAY_FROM_COMMUNITY),
                 rounded_kwh(&d->voice, sum.local));
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_LOCAL_SHARE),
                 voice_share(&d->voice, bill_share(&sum)));
}

static const char *details(const struct voice *v, const char *meter, const char *when)
{
    const char *lines = arena_printf(v->arena, "%s\n%s", meter == NULL ? "" : meter, when);
    return contact_join_lines(v->arena, lines, " · ");
}

static void put_line(struct document *d, const struct invoice *in, const struct invoice_line *l)
{
    const struct voice *v = &d->voice;
    const bool partial = l->first != 0 && (l->first != in->first || l->last != in->last);
    const bool metered = l->energy != 0;
    const char *more = details(v, l->meter, partial ? period(v, l->first, l->last) : "");
    const char *name = arena_printf(v->arena, "%s%s%s", invoice_line_name(v, l),
                                    more[0] == '\0' ? "" : "\n", more);
    DOCUMENT_ROW(d, STYLE_NORMAL, name, metered ? voice_kwh(v, l->energy) : "",
                 metered ? voice_price(v, l->price) : "",
                 voice_rate(v, l->reverse || l->rate == 0 ? BILL_UNKNOWN : l->rate),
                 voice_money(v, l->net));
}

static void put_carried(struct document *d, const struct invoice *in)
{
    const struct voice *v = &d->voice;
    const int64_t payable = invoice_payable(in);
    const enum bill_word result = payable > 0 ? SAY_TO_PAY : SAY_IN_CREDIT;
    DOCUMENT_ROW(d, STYLE_NORMAL,
                 document_phrase(d, in->carried > 0 ? PHRASE_CARRIED_CREDIT : PHRASE_CARRIED_DEBT),
                 voice_money(v, in->self_billed ? in->carried : -in->carried));
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, payable == 0 ? SAY_NOTHING_DUE : result),
                 voice_money(v, llabs(payable)));
}

static void put_amounts(struct document *d, const struct invoice *in)
{
    const struct voice *v = &d->voice;
    const struct invoice_rates rates = invoice_rates(v->arena, in);
    bool taxed = false;
    document_table(d, "lrrrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, SAY_DESCRIPTION), word(d, SAY_ENERGY),
                 word(d, SAY_PRICE), word(d, SAY_VAT), word(d, SAY_NET));
    for (size_t i = 0; i < in->line_count; i++) {
        put_line(d, in, &in->lines[i]);
        taxed |= in->lines[i].rate > 0 && !in->lines[i].reverse;
    }
    if (taxed) {
        DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_TOTAL_NET), voice_money(v, in->net));
    }
    for (const struct bill_rate *r = rates.list; r < rates.list + rates.count; r++) {
        const char *net = voice_money(v, r->net);
        if (r->rate > 0) {
            DOCUMENT_ROW(d, STYLE_NORMAL, SAID(v, SAY_VAT_ON, voice_rate(v, r->rate), net),
                         voice_money(v, r->tax));
        } else if (r->reverse) {
            DOCUMENT_ROW(d, STYLE_NORMAL,
                         arena_printf(v->arena, "%s (%s)", word(d, SAY_REVERSE), net), "");
        } else if (rates.count > 1) {
            DOCUMENT_ROW(d, STYLE_NORMAL, PHRASE_WITH(d, PHRASE_NO_VAT_ON, net), "");
        }
    }
    DOCUMENT_ROW(d, STYLE_STRONG, word(d, taxed ? SAY_TOTAL_GROSS : SAY_TOTAL),
                 voice_money(v, in->net + in->tax));
    if (in->carried != 0 && in->settled_with == NULL) {
        put_carried(d, in);
    }
    if (in->self_billed) {
        document_text(d, STYLE_SMALL, taxed ? d->recipient.note : invoice_exemption(v, in));
    }
}

static void put_payment(struct document *d, const struct invoice *in)
{
    const int64_t payable = invoice_payable(in);
    const char *sentence = NULL;
    if (in->settled_with != NULL) {
        sentence = PHRASE_WITH(d, PHRASE_SETTLED_WITH, in->settled_with);
    } else if (payable > 0 && payment_has_mandate(d)) {
        payment_put_debit(d, &(struct payment){payable, invoice_debit_day(in), NULL});
    } else if (payable > 0) {
        const char *reference = invoice_reference(d->voice.arena, in);
        payment_put_transfer(d, &(struct payment){payable, in->due, reference});
    } else if (payable < 0 && !in->keeps_credit) {
        payment_put_payout(d, &(struct payment){-payable, BILL_NO_DAY, NULL});
    } else {
        sentence = PHRASE_WITH(d, payable < 0 ? PHRASE_CREDIT_KEPT : PHRASE_NOTHING_TO_PAY,
                               voice_money(&d->voice, -payable));
    }
    if (sentence != NULL) {
        document_panel(d, NULL, NULL);
        DOCUMENT_ROW(d, STYLE_STRONG, sentence);
    }
}

static void put_usage(struct document *d, const struct invoice *in)
{
    const struct voice *v = &d->voice;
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
        const char *name = arena_printf(v->arena, "%s\n%s", dated ? voice_month(v, u->month) : "",
                                        u->meter == NULL ? "" : u->meter);
        DOCUMENT_ROW(d, STYLE_NORMAL, contact_join_lines(v->arena, name, "\n"),
                     voice_kwh(v, known ? u->total : BILL_UNKNOWN), voice_kwh(v, u->local),
                     voice_share(v, known ? bill_share(&sum) : BILL_UNKNOWN));
    }
}

void invoice_letter(const struct invoice *in, const struct voice *v, struct document *ret)
{
    document_init(ret, v, &in->community, &in->member);
    put_head(ret, in);
    put_figures(ret, in);
    put_amounts(ret, in);
    if (!in->draft) {
        put_payment(ret, in);
    }
    document_text(ret, STYLE_SMALL,
                  in->self_billed ? SAID(&ret->voice, SAY_ISSUED_FOR, ret->sender.name)
                                  : ret->sender.note);
    if (in->usage_count > 1) {
        put_usage(ret, in);
    }
    if (factur_x_possible(v->arena, in)) {
        factur_x_attach(ret, in);
    }
}
