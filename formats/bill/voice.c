#include "formats/bill/voice.h"

#include "base/require.h"
#include "base/utf8.h"
#include "rules/explain/explain_words.h"
#include "rules/model/civil.h"

enum { TEXT_MAX = 1 << 20, SHOWN_DECIMALS = 4 };

#define DASH "–"
#define BLANK "\u00a0" /* no line ends between a number and its unit */

static const char *const TEXTS[SAY_COUNT][RULES_LANGUAGES] = {SAY_ROWS(CATALOG_TEXTS)};

static const struct {
    const char *tag, *group;
    char point, between; /* of a number; of a date's figures */
} FORMS[RULES_LANGUAGES] = {
    [RULES_ENGLISH] = {"en", ",", '.', '/'},
    [RULES_FRENCH] = {"fr", "\u202f", ',', '/'},
    [RULES_DUTCH] = {"nl", ".", ',', '-'},
    [RULES_GERMAN] = {"de", ".", ',', '.'},
};

static const char *keep(const struct voice *v, struct buf *text)
{
    require(!text->overflow);
    const char *kept = arena_text(v->arena, buf_bytes(text));
    buf_done(text);
    return kept;
}

const char *voice_word(const struct voice *v, enum bill_word w)
{
    require(w < SAY_COUNT);
    return TEXTS[w][v->language];
}

const char *voice_words(const struct voice *v, enum bill_word w, const char *const *with)
{
    return voice_fill(v, voice_word(v, w), with);
}

const char *voice_fill(const struct voice *v, const char *pattern, const char *const *with)
{
    struct buf text;
    buf_init(&text, TEXT_MAX);
    for (const char *c = pattern; *c != '\0'; c++) {
        if (*c == '{') {
            buf_put_text(&text, with[c[1] - '1']);
            c += 2;
        } else {
            buf_put_u8(&text, (uint8_t)*c);
        }
    }
    return keep(v, &text);
}

const char *voice_tag(const struct voice *v)
{
    return FORMS[v->language].tag;
}

const char *voice_plain(struct arena *a, const char *text)
{
    const struct bytes all = bytes_text(text);
    const bool valid = utf8_valid(all);
    char *plain = arena_new(a, all.size + 1, 1);
    for (size_t at = 0, size = 0; at < all.size;) {
        const struct bytes rest = bytes_of(all.data + at, all.size - at);
        const uint8_t c = rest.data[0];
        const bool no_character = /* U+FFFE and U+FFFF, which XML refuses */
            valid && c == 0xef && rest.data[1] == 0xbf && rest.data[2] >= 0xbe;
        const size_t hidden = no_character ? 3 : valid && c >= 0xc0 ? utf8_misleading(rest) : 0;
        if (hidden == 0 && c != '\r') {
            const bool control = (c < ' ' && c != '\n') || c == 0x7f;
            plain[size++] = (char)(control ? ' ' : valid || c < 0x80 ? c : '?');
        }
        at += hidden == 0 ? 1 : hidden;
    }
    return plain;
}

/* ---- numbers ---- */

const char *voice_digits(struct arena *a, int128 count, unsigned decimals, unsigned least)
{
    char text[NUM_TEXT_MAX];
    for (; decimals > least && count % 10 == 0; decimals--) {
        count /= 10;
    }
    return arena_text(a, bytes_of(text, num_print_decimal(count, 1, decimals, text)));
}

const char *voice_number(const struct voice *v, int128 count, unsigned decimals, unsigned least)
{
    const char *digits = voice_digits(v->arena, count < 0 ? -count : count, decimals, least);
    const size_t whole = strcspn(digits, ".");
    struct buf text;
    buf_init(&text, TEXT_MAX);
    buf_put_text(&text, count < 0 ? "-" : "");
    for (size_t i = 0; digits[i] != '\0'; i++) {
        const bool group = i > 0 && i < whole && (whole - i) % 3 == 0;
        buf_put_text(&text, group ? FORMS[v->language].group : "");
        buf_put_u8(&text, (uint8_t)(i == whole ? FORMS[v->language].point : digits[i]));
    }
    return keep(v, &text);
}

static const char *euros(const struct voice *v, const char *number)
{
    if (number[0] == '-' && v->language == RULES_ENGLISH) {
        return arena_printf(v->arena, "-%s", SAID(v, SAY_EUROS, number + 1));
    }
    return SAID(v, SAY_EUROS, number);
}

const char *voice_money(const struct voice *v, int64_t cents)
{
    return cents == BILL_UNKNOWN ? DASH : euros(v, voice_number(v, cents, BILL_EUR_DECIMALS, 2));
}

const char *voice_energy(const struct voice *v, int64_t mwh)
{
    return mwh == BILL_UNKNOWN ? DASH
                               : arena_printf(v->arena, "%s" BLANK "kWh",
                                              voice_number(v, mwh, BILL_KWH_DECIMALS, 3));
}

const char *voice_kwh(const struct voice *v, int64_t mwh)
{
    return mwh == BILL_UNKNOWN ? DASH : voice_energy(v, bill_whole(mwh));
}

const char *voice_price(const struct voice *v, int64_t price)
{
    return price == BILL_UNKNOWN
               ? DASH
               : arena_printf(v->arena, "%s/kWh",
                              euros(v, voice_number(v, price, BILL_PRICE_DECIMALS, 2)));
}

const char *voice_rate(const struct voice *v, int64_t rate)
{
    return rate == BILL_UNKNOWN
               ? DASH
               : SAID(v, SAY_PER_CENT, voice_number(v, rate, BILL_RATE_DECIMALS, 0));
}

const char *voice_share(const struct voice *v, int64_t per_mille)
{
    return per_mille == BILL_UNKNOWN ? DASH
                                     : SAID(v, SAY_PER_CENT, voice_number(v, per_mille, 1, 1));
}

/* ---- days ---- */

const char *voice_day(const struct voice *v, int32_t day)
{
    const struct wording w = {.language = v->language};
    char iso[CIVIL_DATE_TEXT_MAX];
    struct buf text;
    if (day == BILL_NO_DAY) {
        return DASH;
    }
    buf_init(&text, TEXT_MAX);
    explain_put_text(&w, bytes_of(iso, civil_day_print(day, iso)), &text);
    return keep(v, &text);
}

const char *voice_date(const struct voice *v, int32_t day)
{
    if (day == BILL_NO_DAY) {
        return DASH;
    }
    const struct civil_date d = civil_day_split(day);
    const char between = FORMS[v->language].between;
    return arena_printf(v->arena, "%02d%c%02d%c%04d", d.day, between, d.month, between, d.year);
}

const char *voice_month(const struct voice *v, int32_t day)
{
    const char *blank = strchr(voice_day(v, day), ' ');
    require(blank != NULL);
    return blank + 1;
}

/* ---- documents ---- */

const char *voice_title(const struct voice *v, const struct bill_document *d)
{
    static const enum bill_word TITLES[] = {[BILL_INVOICE] = SAY_INVOICE,
                                            [BILL_CREDIT_NOTE] = SAY_CREDIT_NOTE,
                                            [BILL_DEBIT_NOTE] = SAY_DEBIT_NOTE,
                                            [BILL_CORRECTION] = SAY_CORRECTION};
    return voice_word(v, TITLES[d->title]);
}

const char *voice_document(const struct voice *v, const struct bill_document *d)
{
    return d->issue.number == 0 ? voice_title(v, d)
                                : SAID(v, SAY_NUMBERED, voice_title(v, d),
                                       voice_digits(v->arena, d->issue.number, 0, 0));
}

const char *voice_line(const struct voice *v, const struct bill_month *m, const struct bill_line *l)
{
    static const enum bill_word KINDS[] = {[BILL_LOCAL] = SAY_LOCAL_ENERGY,
                                           [BILL_FEE] = SAY_FEE,
                                           [BILL_EXCISE] = SAY_EXCISE,
                                           [BILL_SURPLUS] = SAY_SURPLUS};
    return l->source == NULL ? voice_word(v, KINDS[l->kind])
                             : SAID(v, SAY_FEE_ON, bill_name(bill_member_find(m, l->source)));
}

/* A product of a line, and what the ledger has made of it. */
struct product {
    const char *left, *right;
    int128 exact;
    unsigned decimals;
    int64_t cents;
    bool holds;
};

static const char *product_in_words(const struct voice *v, const struct product *p)
{
    const int128 cut = num_power10(p->decimals - SHOWN_DECIMALS);
    const bool more = p->exact % cut != 0;
    const char *shown = voice_number(v, p->exact / cut, SHOWN_DECIMALS, more ? SHOWN_DECIMALS : 2);
    const bool exact = p->exact == p->cents * num_power10(p->decimals - BILL_EUR_DECIMALS);
    return SAID(v,
                !p->holds ? SAY_WHY_DIFFERS
                : exact   ? SAY_WHY_EXACT
                          : SAY_WHY_ROUNDED,
                p->left, p->right, euros(v, arena_printf(v->arena, "%s%s", shown, more ? "…" : "")),
                voice_money(v, p->cents));
}

static const char *why_net(const struct voice *v, const struct bill_line *l)
{
    if (l->energy == BILL_UNKNOWN || l->price == BILL_UNKNOWN) {
        return SAID(v, l->fixed ? SAY_WHY_FIXED : SAY_WHY_UNKNOWN, voice_money(v, l->net));
    }
    struct bill_line short_one = *l; /* parts of a Wh are shown only where a cent hangs on them */
    short_one.energy = bill_whole(l->energy);
    l = bill_net_holds(l) && bill_net_holds(&short_one) ? &short_one : l;
    return product_in_words(v, &(struct product){voice_energy(v, l->energy),
                                                 voice_price(v, l->price), bill_line_cost(l),
                                                 BILL_COST_DECIMALS, l->net, bill_net_holds(l)});
}

static const char *why_tax(const struct voice *v, const struct bill_line *l)
{
    const char *base = voice_money(v, l->net);
    if (l->with_net != 0) {
        base = arena_printf(v->arena, "(%s + %s)", base, voice_money(v, l->with_net));
    }
    const char *text = product_in_words(
        v, &(struct product){base, voice_rate(v, l->rate), bill_line_tax(l), BILL_TAX_DECIMALS,
                             l->tax + l->with_tax, bill_tax_holds(l)});
    text = SAID(v, SAY_PAIR, voice_word(v, SAY_VAT), text);
    if (l->with_tax == 0) {
        return text;
    }
    return arena_printf(
        v->arena, "%s %s", text,
        SAID(v, SAY_WHY_JOINT, voice_money(v, l->with_tax), voice_money(v, l->tax)));
}

const char *voice_why(const struct voice *v, const struct bill_line *l)
{
    const bool untaxed = l->reverse || l->rate == BILL_UNKNOWN || (l->rate == 0 && l->tax == 0);
    if (untaxed || l->kind == BILL_EXCISE) { /* the VAT on excise stands with the energy */
        return why_net(v, l);
    }
    return arena_printf(v->arena, "%s %s", why_net(v, l), why_tax(v, l));
}

/* ---- the rest ---- */

const char *voice_move(const struct voice *v, const struct bill_month *m,
                       const struct bill_move *move)
{
    static const enum bill_word CAUSES[] = {
        [BILL_BILLED] = SAY_BILLED,        [BILL_RECEIVED] = SAY_RECEIVED,
        [BILL_PAID_OUT] = SAY_PAID_OUT,    [BILL_RETURNED] = SAY_RETURNED,
        [BILL_SET_OFF] = SAY_SET_OFF,      [BILL_OTHER] = SAY_OTHER,
        [BILL_THIS_MONTH] = SAY_THIS_MONTH};
    if (move->cause == BILL_OTHER && move->clause != NULL) {
        return SAID(v, SAY_PAIR, SAID(v, SAY_CLAUSE, move->clause->number),
                    SAID(v, SAY_QUOTED, move->clause->title));
    }
    return SAID(v, CAUSES[move->cause], voice_month(v, m->period));
}

const char *voice_notice(const struct voice *v, const struct bill_notice *n)
{
    static const enum bill_word REMARKS[BILL_REMARKS] = {[BILL_WRONG] = SAY_WRONG,
                                                         [BILL_OPEN] = SAY_OPEN,
                                                         [BILL_CHANGED] = SAY_CHANGED,
                                                         [BILL_REPRICED] = SAY_REPRICED,
                                                         [BILL_UNBILLED] = SAY_UNBILLED,
                                                         [BILL_UNCOMPARED] = SAY_UNCOMPARED,
                                                         [BILL_SUBSTITUTES] = SAY_SUBSTITUTES,
                                                         [BILL_SUBSTITUTES_AROUND] =
                                                             SAY_SUBSTITUTES_AROUND,
                                                         [BILL_GAPS] = SAY_GAPS,
                                                         [BILL_FEW_DAYS] = SAY_FEW_DAYS,
                                                         [BILL_NO_DAYS] = SAY_NO_DAYS};
    if (n->remark == BILL_UNBILLED || n->remark == BILL_FEW_DAYS) {
        return SAID(v, REMARKS[n->remark], voice_kwh(v, n->first), voice_kwh(v, n->second));
    }
    return SAID(v, REMARKS[n->remark], voice_number(v, n->first, 0, 0),
                voice_number(v, n->second, 0, 0));
}

const char *voice_mention(const struct voice *v, enum bill_mention mention)
{
    static const enum bill_word MENTIONS[BILL_MENTIONS] = {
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
    return voice_word(v, MENTIONS[mention]);
}

const char *voice_missing(const struct voice *v, uint32_t missing)
{
    const char *all = NULL;
    for (uint32_t i = 0; i < BILL_MENTIONS; i++) {
        if ((missing >> i & 1) != 0) {
            const char *one = voice_mention(v, (enum bill_mention)i);
            all = all == NULL ? one : arena_printf(v->arena, "%s, %s", all, one);
        }
    }
    return all == NULL ? "" : SAID(v, SAY_MISSING, all);
}
