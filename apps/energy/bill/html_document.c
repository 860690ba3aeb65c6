#include "apps/energy/bill/html_document.h"

void html_table(const struct markup *k, size_t first_number,
                const struct translation *const *headings)
{
    buf_put_text(k->out, "<table><thead><tr>");
    for (size_t i = 0; headings[i] != NULL; i++) {
        PUT(k, i < first_number ? "<th>@</th>" : "<th class=\"n\">@</th>",
            locale_word(&k->locale, headings[i]));
    }
    buf_put_text(k->out, "</tr></thead><tbody>\n");
}

const char *html_name(const struct bill_member *who, const struct bill_person *p)
{
    return p->name[0] != '\0' ? p->name : who->party;
}

void html_address(const struct markup *k, const struct bill_member *who,
                  const struct bill_person *p)
{
    PUT(k, "<address><b>@</b>", html_name(who, p));
    if (p->address[0] != '\0') {
        PUT(k, "\n@@@", p->address, p->country[0] != '\0' ? ", " : "", p->country);
    }
    buf_put_text(k->out, "</address>");
}

static void put_party(const struct markup *k, const struct translation *role,
                      const struct bill_member *who, const struct bill_person *p)
{
    const struct locale *locale = &k->locale;
    PUT(k, "<div><small>@</small>", locale_word(locale, role));
    html_address(k, who, p);
    if (p->vat[0] != '\0') {
        PUT(k, "<small>@</small>",
            SAID(locale, LABEL_PAIR, locale_word(locale, LABEL_VAT_NUMBER), p->vat));
    }
    if (p->registration[0] != '\0') {
        PUT(k, "<small>@</small>",
            SAID(locale, LABEL_PAIR, locale_word(locale, LABEL_REGISTRATION), p->registration));
    }
    buf_put_text(k->out, "</div>\n");
}

static void put_head(const struct markup *k, const struct bill_month *m,
                     const struct bill_document *d)
{
    const struct locale *locale = &k->locale;
    const struct bill_issue *is = &d->issue;
    PUT(k, "<h2>@</h2>\n<div class=\"parties\">", bill_text_document(locale, d));
    put_party(k, SAY_SELLER, d->seller, d->seller_details);
    put_party(k, SAY_BUYER, d->payer, d->payer_details);
    PUT(k, "<dl><dt>@</dt><dd>@</dd><dt>@</dt><dd>@</dd>", locale_word(locale, SAY_ISSUED),
        locale_date(locale, is->issued), locale_word(locale, SAY_PERIOD),
        SAID(locale, SAY_SPAN, locale_date(locale, m->period),
             locale_date(locale, m->period + m->day_count - 1)));
    if (is->due != NO_DAY && is->gross > 0) {
        PUT(k, "<dt>@</dt><dd>@</dd>", locale_word(locale, SAY_DUE), locale_date(locale, is->due));
    }
    if (is->number != 0) {
        PUT(k, "<dt>@</dt><dd>@</dd>", locale_word(locale, SAY_SERIES),
            d->series != NULL ? d->series
                              : arena_printf(locale->arena, "%s/%s", m->contract, is->key.seller));
    }
    buf_put_text(k->out, "</dl></div>\n");
    if (is->cites != 0) {
        const struct bill_member *of =
            is->cites_of == NULL ? d->seller : bill_member_find(m, is->cites_of);
        PUT(k, "<p>@</p>\n",
            SAID(locale, SAY_CITES, locale_digits(locale->arena, is->cites, 0, 0), bill_name(of)));
    }
    if (is->joint != 0) {
        PUT(k, "<p>@</p>\n",
            SAID(locale, SAY_JOINT, locale_digits(locale->arena, is->joint, 0, 0)));
    }
}

static void put_line(const struct markup *k, const struct bill_month *m, const struct bill_line *l,
                     int sign)
{
    const struct locale *locale = &k->locale;
    const char *what = bill_text_line(locale, m, l);
    PUT(k,
        "<tr><td>@</td><td class=\"n\">@</td><td class=\"n\">@</td><td class=\"n\">@</td>"
        "<td class=\"n\">@</td></tr>\n",
        sign > 0 ? what : SAID(locale, SAY_UNDONE, what),
        bill_text_kwh(locale, l->energy == FIGURE_UNKNOWN ? FIGURE_UNKNOWN : sign * l->energy),
        bill_text_price(locale, l->price),
        locale_rate(locale, l->reverse ? FIGURE_UNKNOWN : l->rate),
        locale_money(locale, sign * l->net));
}

static void put_sum(const struct markup *k, const char *kind, const char *what, int64_t cents)
{
    PUT(k, "<tr class=\"@\"><td colspan=\"4\">@</td><td class=\"n\">@</td></tr>\n", kind, what,
        locale_money(&k->locale, cents));
}

static void put_amounts(const struct markup *k, const struct bill_month *m,
                        const struct bill_document *d)
{
    const struct locale *locale = &k->locale;
    struct bill_rate rates[BILL_RATES_MAX];
    const size_t rate_count = bill_rates(d, rates);
    HTML_TABLE(k, 1, SAY_DESCRIPTION, SAY_ENERGY, SAY_PRICE, SAY_VAT, SAY_NET);
    for (size_t i = 0; i < d->line_count; i++) {
        put_line(k, m, &d->lines[i], 1);
    }
    for (size_t i = 0; i < d->undone_count; i++) {
        put_line(k, m, &d->undone[i], -1);
    }
    if (d->line_count + d->undone_count > 1) {
        put_sum(k, "net", locale_word(locale, SAY_TOTAL_NET), d->net);
    }
    for (const struct bill_rate *r = rates; r < rates + rate_count; r++) {
        put_sum(k, "tax",
                r->reverse                  ? locale_word(locale, SAY_REVERSE)
                : r->rate == FIGURE_UNKNOWN ? locale_word(locale, SAY_VAT)
                                            : SAID(locale, SAY_VAT_ON, locale_rate(locale, r->rate),
                                                   locale_money(locale, r->net)),
                r->tax);
    }
    if (d->issue.earlier != 0) {
        put_sum(k, "tax", locale_word(locale, SAY_EARLIER), -d->issue.earlier);
    }
    put_sum(k, "sum", locale_word(locale, SAY_TOTAL_GROSS), d->issue.gross);
    buf_put_text(k->out, "</tbody></table>\n");
}

static void put_why(const struct markup *k, const struct bill_month *m,
                    const struct bill_document *d)
{
    const struct locale *locale = &k->locale;
    PUT(k, "<div class=\"why\"><b>@</b><ul>\n", locale_word(locale, SAY_WHY));
    if (d->undone_count > 0 || d->issue.earlier != 0) {
        PUT(k, "<li>@</li>\n", locale_word(locale, SAY_WHY_NOTE));
    }
    for (size_t i = 0; i < d->line_count; i++) {
        const struct bill_line *l = &d->lines[i];
        PUT(k, "<li>@",
            SAID(locale, LABEL_PAIR, bill_text_line(locale, m, l), bill_text_why(locale, l)));
        if (l->clause != NULL) {
            PUT(k, " <i>(@)</i>", SAID(locale, SAY_CLAUSE, l->clause->number));
        }
        buf_put_text(k->out, "</li>\n");
    }
    buf_put_text(k->out, "</ul></div>\n");
}

void html_document(const struct markup *k, const struct bill_month *m,
                   const struct bill_document *d)
{
    const struct locale *locale = &k->locale;
    buf_put_text(k->out, "<section class=\"document\">\n");
    put_head(k, m, d);
    if (d->replaced_on != 0) {
        PUT(k, "<p class=\"notice\">@</p>\n",
            SAID(locale, LABEL_REISSUED, locale_day(locale, d->replaced_on)));
    }
    put_amounts(k, m, d);
    put_why(k, m, d);
    if (d->seller_details->note[0] != '\0') {
        PUT(k, "<p class=\"small\">@</p>\n", d->seller_details->note);
    }
    const char *terms = d->terms[locale->language];
    if (terms != NULL && terms[0] != '\0') {
        PUT(k, "<p class=\"small\">@</p>\n", terms);
    }
    if (m->organiser != NULL && m->organiser != d->seller) {
        PUT(k, "<p class=\"small\">@</p>\n",
            SAID(locale, SAY_ISSUED_FOR, html_name(m->organiser, d->organiser_details)));
    }
    if (d->wrong) {
        PUT(k, "<p class=\"notice\">@</p>\n", locale_word(locale, SAY_WRONG));
    }
    if (d->missing != 0) {
        PUT(k, "<p class=\"notice\">@</p>\n", bill_text_missing(locale, d->missing));
    }
    buf_put_text(k->out, "</section>\n");
}
