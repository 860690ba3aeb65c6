#include "apps/energy/bill/text.h"

#include "base/require.h"

#define BLANK "\u00a0" /* no line break between a number and its unit */

SAY_ROWS(CATALOG_DEFINE)

const char *bill_text_kwh(const struct locale *locale, int64_t mwh)
{
    return mwh == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : arena_printf(locale->arena, "%s" BLANK "kWh",
                              locale_number(locale, bill_whole(mwh), KWH_DECIMALS, 3));
}

const char *bill_text_price(const struct locale *locale, int64_t price)
{
    return price == FIGURE_UNKNOWN
               ? UNKNOWN_TEXT
               : arena_printf(
                     locale->arena, "%s/kWh",
                     locale_euros(locale, locale_number(locale, price, PRICE_DECIMALS, 2)));
}

const char *bill_text_mention(const struct locale *locale, enum bill_mention mention)
{
    static const struct translation *const MENTIONS[BILL_MENTIONS] = {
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
