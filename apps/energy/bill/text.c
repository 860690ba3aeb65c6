#include "apps/energy/bill/text.h"

#include "base/require.h"

enum { SHOWN_DECIMALS = 4 };

#define BLANK "\u00a0" /* no line break between a number and its unit */

SAY_ROWS(CATALOG_DEFINE)

const char *bill_text_energy(const struct locale *locale, int64_t mwh)
{
    return mwh == FIGURE_UNKNOWN ? UNKNOWN_TEXT
                                 : arena_printf(locale->arena, "%s" BLANK "kWh",
                                                locale_number(locale, mwh, KWH_DECIMALS, 3));
}

const char *bill_text_kwh(const struct locale *locale, int64_t mwh)
{
    return mwh == FIGURE_UNKNOWN ? UNKNOWN_TEXT : bill_text_energy(locale, bill_whole(mwh));
}

const char *bill_text_price(const struct locale *locale, int64_t price)
{
    return price == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : arena_printf(
                     locale->arena, "%s/kWh",
                     locale_euros(locale, locale_number(locale, price, PRICE_DECIMALS, 2)));
}

/* ---- documents ---- */

const char *bill_text_title(const struct locale *locale, const struct bill_document *d)
{
    static const struct translation *const TITLES[] = {[BILL_INVOICE] = SAY_INVOICE,
                                                       [BILL_CREDIT_NOTE] = SAY_CREDIT_NOTE,
                                                       [BILL_DEBIT_NOTE] = SAY_DEBIT_NOTE,
                                                       [BILL_CORRECTION] = SAY_CORRECTION};
    return locale_word(locale, TITLES[d->title]);
}

const char *bill_text_document(const struct locale *locale, const struct bill_document *d)
{
    return d->issue.number == 0 ? bill_text_title(locale, d)
                                : SAID(locale, SAY_NUMBERED, bill_text_title(locale, d),
                                       locale_digits(locale->arena, d->issue.number, 0, 0));
}

const char *bill_text_line(const struct locale *locale, const struct bill_month *m,
                           const struct bill_line *l)
{
    static const struct translation *const KINDS[] = {[BILL_LOCAL] = SAY_LOCAL_ENERGY,
                                                      [BILL_FEE] = SAY_FEE,
                                                      [BILL_EXCISE] = SAY_EXCISE,
                                                      [BILL_SURPLUS] = SAY_SURPLUS};
    return l->source == NULL ? locale_word(locale, KINDS[l->kind])
                             : SAID(locale, SAY_FEE_ON, bill_name(bill_member_find(m, l->source)));
}

/* A product of a line, and what the ledger has made of it. */
struct product {
    const char *left, *right;
    int128 exact;
    unsigned decimals;
    int64_t cents;
    bool holds;
};

static const char *product_in_words(const struct locale *locale, const struct product *p)
{
    const int128 cut = num_power10(p->decimals - SHOWN_DECIMALS);
    const bool more = p->exact % cut != 0;
    const char *shown =
        locale_number(locale, p->exact / cut, SHOWN_DECIMALS, more ? SHOWN_DECIMALS : 2);
    const bool exact = p->exact == p->cents * num_power10(p->decimals - EUR_DECIMALS);
    return SAID(locale,
                !p->holds ? SAY_WHY_DIFFERS
                : exact   ? SAY_WHY_EXACT
                          : SAY_WHY_ROUNDED,
                p->left, p->right,
                locale_euros(locale, arena_printf(locale->arena, "%s%s", shown, more ? "…" : "")),
                locale_money(locale, p->cents));
}

static const char *why_net(const struct locale *locale, const struct bill_line *l)
{
    if (l->energy == FIGURE_UNKNOWN || l->price == FIGURE_UNKNOWN) {
        return SAID(locale, l->fixed ? SAY_WHY_FIXED : SAY_WHY_UNKNOWN,
                    locale_money(locale, l->net));
    }
    struct bill_line short_one = *l; /* parts of a Wh are shown only where a cent hangs on them */
    short_one.energy = bill_whole(l->energy);
    if (bill_net_holds(l) && bill_net_holds(&short_one)) {
        l = &short_one;
    }
    return product_in_words(locale,
                            &(struct product){bill_text_energy(locale, l->energy),
                                              bill_text_price(locale, l->price), bill_line_cost(l),
                                              BILL_COST_DECIMALS, l->net, bill_net_holds(l)});
}

static const char *why_tax(const struct locale *locale, const struct bill_line *l)
{
    const char *base = locale_money(locale, l->net);
    if (l->with_net != 0) {
        base = arena_printf(locale->arena, "(%s + %s)", base, locale_money(locale, l->with_net));
    }
    const char *text = product_in_words(
        locale, &(struct product){base, locale_rate(locale, l->rate), bill_line_tax(l),
                                  BILL_TAX_DECIMALS, l->tax + l->with_tax, bill_tax_holds(l)});
    text = SAID(locale, LABEL_PAIR, locale_word(locale, SAY_VAT), text);
    if (l->with_tax == 0) {
        return text;
    }
    return arena_printf(locale->arena, "%s %s", text,
                        SAID(locale, SAY_WHY_JOINT, locale_money(locale, l->with_tax),
                             locale_money(locale, l->tax)));
}

const char *bill_text_why(const struct locale *locale, const struct bill_line *l)
{
    const bool untaxed = l->reverse || l->rate == FIGURE_UNKNOWN || (l->rate == 0 && l->tax == 0);
    if (untaxed || l->kind == BILL_EXCISE) { /* the VAT on excise stands with the energy */
        return why_net(locale, l);
    }
    return arena_printf(locale->arena, "%s %s", why_net(locale, l), why_tax(locale, l));
}

/* ---- the rest ---- */

const char *bill_text_move(const struct locale *locale, const struct bill_month *m,
                           const struct bill_move *move)
{
    static const struct translation *const CAUSES[] = {
        [BILL_BILLED] = SAY_BILLED,         [BILL_RECEIVED] = SAY_RECEIVED,
        [BILL_PAID_OUT] = SAY_PAID_OUT,     [BILL_RETURNED] = SAY_RETURNED,
        [BILL_SET_OFF] = SAY_SET_OFF,       [BILL_OTHER] = SAY_OTHER,
        [BILL_WRITTEN_OFF] = SAY_WRITE_OFF, [BILL_THIS_MONTH] = SAY_THIS_MONTH};
    if (move->cause == BILL_OTHER && move->clause != NULL) {
        return SAID(locale, LABEL_PAIR, SAID(locale, SAY_CLAUSE, move->clause->number),
                    SAID(locale, SAY_QUOTED, move->clause->title));
    }
    return SAID(locale, CAUSES[move->cause], locale_month(locale, m->period));
}

const char *bill_text_notice(const struct locale *locale, const struct bill_notice *n)
{
    static const struct translation *const REMARKS[BILL_REMARKS] = {
        [BILL_WRONG] = SAY_WRONG,
        [BILL_OPEN] = SAY_OPEN,
        [BILL_CHANGED] = SAY_CHANGED,
        [BILL_REPRICED] = SAY_REPRICED,
        [BILL_UNBILLED] = SAY_UNBILLED,
        [BILL_UNCOMPARED] = SAY_UNCOMPARED,
        [BILL_SUBSTITUTES] = SAY_SUBSTITUTES,
        [BILL_SUBSTITUTES_AROUND] = SAY_SUBSTITUTES_AROUND,
        [BILL_GAPS] = SAY_GAPS,
        [BILL_FEW_DAYS] = SAY_FEW_DAYS,
        [BILL_NO_DAYS] = SAY_NO_DAYS};
    if (n->remark == BILL_UNBILLED || n->remark == BILL_FEW_DAYS) {
        return SAID(locale, REMARKS[n->remark], bill_text_kwh(locale, n->first),
                    bill_text_kwh(locale, n->second));
    }
    return SAID(locale, REMARKS[n->remark], locale_number(locale, n->first, 0, 0),
                locale_number(locale, n->second, 0, 0));
}

const char *bill_text_mention(const struct locale *locale, enum bill_mention mention)
{
    static const struct translation *const MENTIONS[BILL_MENTIONS] = {
        [BILL_NUMBER] = SAY_NO_NUMBER,
        [BILL_PRICES] = SAY_NO_PRICES,
        [BILL_SELLER_NAME] = SAY_NO_SELLER_NAME,
        [BILL_SELLER_ADDRESS] = SAY_NO_SELLER_ADDRESS,
        [BILL_SELLER_VAT] = SAY_NO_SELLER_VAT,
        [BILL_SELLER_REGISTRATION] = SAY_NO_SELLER_REGISTRATION,
        [BILL_EXEMPTION] = SAY_NO_EXEMPTION,
        [BILL_BUYER_NAME] = SAY_NO_BUYER_NAME,
        [BILL_BUYER_ADDRESS] = SAY_NO_BUYER_ADDRESS,
        [BILL_BUYER_VAT] = SAY_NO_BUYER_VAT};
    require(mention < BILL_MENTIONS);
    return locale_word(locale, MENTIONS[mention]);
}

const char *bill_text_missing(const struct locale *locale, uint32_t missing)
{
    const char *all = NULL;
    for (uint32_t i = 0; i < BILL_MENTIONS; i++) {
        if ((missing >> i & 1) != 0) {
            const char *one = bill_text_mention(locale, (enum bill_mention)i);
            all = all == NULL ? one : arena_printf(locale->arena, "%s, %s", all, one);
        }
    }
    return all == NULL ? "" : SAID(locale, SAY_MISSING, all);
}
