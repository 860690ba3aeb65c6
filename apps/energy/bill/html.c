#include "apps/energy/bill/html.h"

#include "apps/energy/bill/html_document.h"
#include "apps/energy/bill/picture.h"
#include "apps/formats/document/letterhead.h"

enum { CLAUSES_MAX = 16 };

/* The two colours of the bars differ in lightness, for printers without colour. */
static const char STYLE[] =
    "@page{size:A4;margin:15mm 16mm;@top-center{content:''}"
    "@bottom-center{content:counter(page);font:8pt Arial,sans-serif}}\n"
    "*{box-sizing:border-box;print-color-adjust:exact;-webkit-print-color-adjust:exact}\n"
    "body{font:9.5pt/1.3 Arial,Helvetica,sans-serif;color:#1f2124;background:#fff;margin:0}\n"
    "article{max-width:178mm;margin:0 auto;overflow-wrap:anywhere}\n"
    "article+article,.document:first-of-type{break-before:page}\n"
    "@media screen{article{margin:10mm auto;padding:0 4mm;max-width:186mm}"
    ".document:first-of-type{margin-top:8mm}}\n"
    "h1{font-size:17pt;margin:4mm 0 0}\n"
    "h2{font-size:11.5pt;margin:5mm 0 1.5mm;color:var(--accent);break-after:avoid}\n"
    "p{margin:1.5mm 0}\n"
    "small,.small,dt{font-size:8.5pt;color:#52555a}\n"
    "address{font-style:normal}\n"
    "address,p.small{white-space:pre-line}\n"
    "header{display:grid;grid-template-columns:1fr 74mm;gap:8mm;min-height:24mm}\n"
    "header>div{display:flex;gap:4mm;align-items:start}\n"
    ".figures{display:flex;gap:3mm;margin:3mm 0}\n"
    ".figures div{flex:1;border:.3mm solid #cacccf;border-radius:1.5mm;padding:2mm 3mm}\n"
    ".figures b{display:block;font-size:15pt;white-space:nowrap}\n"
    ".figures .due{border:.6mm solid var(--accent);background:var(--tint)}\n"
    ".notice{border-left:1.2mm solid #b45309;background:#fdf3e3;padding:1mm 2.5mm}\n"
    "table{width:100%;border-collapse:collapse;font-variant-numeric:tabular-nums}\n"
    "th{font-size:8.5pt;font-weight:400;color:#52555a;text-align:left;"
    "border-bottom:.3mm solid #1f2124}\n"
    "th,td{padding:.6mm 0 .6mm 3mm;vertical-align:top}\n"
    "th:first-child,td:first-child{padding-left:0}\n"
    "td{border-bottom:.15mm solid #dfe1e3}\n"
    "th,.n,.d,.t{overflow-wrap:normal}\n"
    ".n{text-align:right}\n"
    "td.n,.d{white-space:nowrap}\n"
    ".d{width:1%}\n"
    "tr,figure,.document,.days,aside{break-inside:avoid}\n"
    ".sum td{font-weight:700;border-top:.3mm solid #1f2124;border-bottom:0}\n"
    "figure{margin:0}\n"
    "svg{display:block;width:100%}\n"
    "svg text{font-size:19px;text-anchor:middle;fill:#52555a}\n"
    "svg .scale{text-anchor:end}\n"
    "svg .weekend{font-weight:700;fill:#1f2124}\n"
    "svg .mark{font-size:26px;font-weight:700;fill:#b45309}\n"
    "svg path{stroke:#dfe1e3;stroke-width:1.5}\n"
    ".local{fill:var(--accent);background:var(--accent)}\n"
    ".rest{fill:#ccced1;background:#ccced1}\n"
    "figcaption{text-align:right}\n"
    "figcaption i{display:inline-block;width:2.6mm;height:2.6mm;margin:0 1.2mm 0 4mm}\n"
    ".document{border:.3mm solid #cacccf;border-radius:1.5mm;padding:2mm 3mm;margin:0 0 3mm}\n"
    ".document h2,.document p{margin:0 0 .5mm}\n"
    ".document table{font-size:9pt}\n"
    ".parties{display:grid;grid-template-columns:5fr 4fr 62mm;gap:3mm;margin-bottom:1mm;"
    "font-size:8.5pt}\n"
    ".parties small,.figures small{display:block}\n"
    ".parties small,dl,dt{font-size:7.5pt}\n"
    "dl{display:grid;grid-template-columns:max-content 1fr;gap:0 "
    "2mm;margin:0;align-content:start}\n"
    "dd{margin:0}\n"
    ".why{font-size:8pt;margin:1mm 0}\n"
    "ul{margin:0;padding-left:4mm}\n"
    ".days{font-size:8pt;line-height:1.15}\n"
    ".days td{padding-top:.2mm;padding-bottom:.2mm}\n";

static const struct {
    const struct translation *title, *in_words, *local, *rest;
} SIDES[BILL_SIDES] = {
    [BILL_USED] = {SAY_CONSUMPTION, SAY_USED_IN_WORDS, SAY_FROM_COMMUNITY, SAY_FROM_SUPPLIER},
    [BILL_MADE] = {SAY_PRODUCTION, SAY_MADE_IN_WORDS, SAY_TO_COMMUNITY, SAY_SURPLUS},
};

static const struct letterhead *letterhead_of(const struct bill_month *m)
{
    return m->letterhead == NULL ? &LETTERHEAD_PLAIN : m->letterhead;
}

void html_begin(const struct markup *k, const struct bill_month *m, const struct bill_member *whose)
{
    const struct locale *locale = &k->locale;
    PUT(k,
        "<!DOCTYPE html>\n<html lang=\"@\">\n<head>\n<meta charset=\"utf-8\">\n"
        "<meta http-equiv=\"Content-Security-Policy\" "
        "content=\"default-src 'none'; img-src data:; style-src 'unsafe-inline'\">\n"
        "<meta name=\"viewport\" content=\"width=720\">\n<title>@ – @</title>\n<style>\n",
        locale_tag(locale), SAID(locale, SAY_HEADING, locale_month(locale, m->period)),
        whose == NULL ? m->contract : bill_name(whose));
    buf_put_text(k->out, STYLE);
    letterhead_put_style(k, letterhead_of(m), "article");
    buf_put_text(k->out, "</style>\n</head>\n<body>\n");
}

void html_end(const struct markup *k)
{
    buf_put_text(k->out, "</body>\n</html>\n");
}

/* ---- the first sheet ---- */

static const char *balance_in_words(const struct locale *locale, int64_t balance)
{
    return locale_word(locale, balance < 0   ? SAY_TO_PAY
                               : balance > 0 ? SAY_IN_CREDIT
                                             : SAY_NOTHING_DUE);
}

static void put_figures(const struct markup *k, const struct bill_member *one)
{
    static const char FIGURE[] = "<div><small>@</small><b>@</b></div>\n";
    static const char DUE[] = "<div class=\"due\"><small>@</small><b>@</b></div>\n";
    const struct locale *locale = &k->locale;
    const struct bill_day *used = &one->energy[BILL_USED].sum;
    const struct bill_day *sum = used->read ? used : &one->energy[BILL_MADE].sum;
    const int64_t owed = bill_owed(one);
    const int64_t credit = bill_credit(one);
    buf_put_text(k->out, "<div class=\"figures\">\n");
    if (sum->read) {
        PUT(k, FIGURE, locale_word(locale, SAY_LOCAL_SHARE), locale_share(locale, bill_share(sum)));
    }
    if (one->bought_count > 0) {
        const int32_t due = one->bought[0]->issue.due;
        PUT(k, "<div><small>@</small><b>@</b><small>@</small></div>\n",
            locale_word(locale, SAY_BOUGHT_GROSS), locale_money(locale, one->bought_gross),
            due == NO_DAY || owed == 0
                ? ""
                : SAID(locale, LABEL_PAIR, locale_word(locale, SAY_DUE), locale_date(locale, due)));
    }
    if (one->sold_count > 0) {
        PUT(k, FIGURE, locale_word(locale, SAY_SOLD_NET), locale_money(locale, one->sold_net));
    }
    if (owed > 0 || credit == 0) {
        PUT(k, DUE, balance_in_words(locale, -owed), locale_money(locale, owed));
    }
    if (credit > 0) {
        PUT(k, DUE, balance_in_words(locale, credit), locale_money(locale, credit));
    }
    buf_put_text(k->out, "</div>\n");
}

static void put_identifier(const struct markup *k, const struct translation *label, const char *id)
{
    if (id != NULL && id[0] != '\0') {
        PUT(k, " @.", SAID(&k->locale, LABEL_PAIR, locale_word(&k->locale, label), id));
    }
}

static void put_pre_notification(const struct markup *k, const struct bill_member *one,
                                 const struct bill_member *office)
{
    const struct locale *locale = &k->locale;
    PUT(k, "<p>@", SAID(locale, SAY_COLLECTED, locale_money(locale, one->asked)));
    for (const struct bill_debit *d = one->debits; d != NULL; d = d->next) {
        PUT(k, " @",
            SAID(locale, SAY_DEBIT_ON, locale_money(locale, d->amount),
                 locale_day(locale, d->due)));
    }
    put_identifier(k, LABEL_MANDATE, one->person.mandate);
    put_identifier(k, LABEL_CREDITOR_ID, office == NULL ? NULL : office->person.creditor);
    buf_put_text(k->out, "</p>\n");
}

/* Addresses and account are those of the member's latest invoice. */
static void put_head(const struct markup *k, const struct bill_month *m,
                     const struct bill_member *one)
{
    const struct locale *locale = &k->locale;
    const struct bill_member *office = m->organiser;
    const int64_t to_transfer = bill_owed(one) - one->asked;
    const struct bill_document *last =
        one->bought_count == 0 ? NULL : one->bought[one->bought_count - 1];
    const struct bill_person *payee = NULL;
    buf_put_text(k->out, "<header><div>");
    if (office != NULL) {
        payee = last == NULL ? &office->person : last->organiser_details;
        letterhead_put_logo(k, letterhead_of(m));
        html_address(k, office, payee);
    }
    buf_put_text(k->out, "</div>\n");
    html_address(k, one, last == NULL ? &one->person : last->payer_details);
    PUT(k, "</header>\n<h1>@</h1>\n<p class=\"small\">@ · @</p>\n",
        SAID(locale, SAY_HEADING, locale_month(locale, m->period)),
        SAID(locale, SAY_REFERENCE, one->party),
        SAID(locale, SAY_AS_OF, locale_day(locale, m->today)));
    put_figures(k, one);
    if (one->asked > 0) {
        put_pre_notification(k, one, office);
    }
    if (one->next_debit[locale->language] != NULL) {
        PUT(k, "<p>@", one->next_debit[locale->language]);
        put_identifier(k, LABEL_MANDATE, one->person.mandate);
        put_identifier(k, LABEL_CREDITOR_ID, office == NULL ? NULL : office->person.creditor);
        buf_put_text(k->out, "</p>\n");
    } else if (to_transfer > 0 && office != NULL && office != one && payee->iban[0] != '\0' &&
               (last == NULL || !last->no_payment)) {
        PUT(k, "<p>@</p>\n",
            SAID(locale, SAY_PAY_TO, locale_money(locale, to_transfer), html_name(office, payee),
                 payee->iban, SAID(locale, SAY_QUOTED, one->party)));
    }
    for (size_t i = 0; i < one->notice_count; i++) {
        PUT(k, "<p class=\"notice\">@</p>\n", bill_text_notice(locale, &one->notices[i]));
    }
}

static void put_energy(const struct markup *k, const struct bill_month *m,
                       const struct bill_energy *e, size_t side)
{
    const struct locale *locale = &k->locale;
    const char *title = locale_word(locale, SIDES[side].title);
    if (!e->sum.read) {
        if (e->shared != 0) {
            PUT(k, "<h2>@</h2>\n<p>@</p>\n", title,
                SAID(locale, LABEL_PAIR, locale_word(locale, SIDES[side].local),
                     bill_text_kwh(locale, e->shared)));
        }
        return;
    }
    PUT(k, "<h2>@</h2>\n<p>@ @</p>\n<figure>\n", title,
        SAID(locale, SIDES[side].in_words, bill_text_kwh(locale, e->sum.energy),
             bill_text_kwh(locale, e->sum.local), bill_text_kwh(locale, bill_rest(&e->sum))),
        locale_word(locale, SAY_SHARING));
    picture_put(k, m, e, SAID(locale, SAY_BY_DAY, title));
    PUT(k,
        "<figcaption class=\"small\">@ @<i class=\"local\"></i>@<i "
        "class=\"rest\"></i>@</figcaption>"
        "\n</figure>\n",
        e->sum.substitutes > 0 ? locale_word(locale, SAY_MARK_SUBSTITUTE) : "",
        e->whole_days < m->day_count ? locale_word(locale, SAY_MARK_GAP) : "",
        locale_word(locale, SIDES[side].local), locale_word(locale, SIDES[side].rest));
}

static const char *energy_of(const struct locale *locale, const struct bill_document *d)
{
    const struct bill_line *first = d->line_count > 0 ? d->lines : d->undone;
    if (first == NULL || d->energy != 0) {
        return bill_text_kwh(locale, d->energy);
    }
    return first->kind == BILL_FEE ? locale_word(locale, SAY_FEE_ALONE) : "";
}

static void put_documents(const struct markup *k, const struct bill_member *one, bool sold)
{
    const struct locale *locale = &k->locale;
    const struct bill_document *const *all = sold ? one->sold : one->bought;
    const size_t count = sold ? one->sold_count : one->bought_count;
    struct bill_document sum = {0};
    if (count == 0) {
        return;
    }
    PUT(k, "<h2>@</h2>\n", locale_word(locale, sold ? SAY_SOLD : SAY_BOUGHT));
    if (sold) {
        PUT(k, "<p class=\"small\">@</p>\n", locale_word(locale, SAY_SOLD_IN_WORDS));
    }
    HTML_TABLE(k, 2, SAY_DOCUMENT, sold ? SAY_BUYER : SAY_SELLER, SAY_ENERGY, SAY_PRICE, SAY_NET,
               SAY_VAT, SAY_GROSS);
    for (size_t i = 0; i < count; i++) {
        const struct bill_document *d = all[i];
        PUT(k,
            "<tr><td class=\"t\">@</td><td>@</td><td class=\"n\">@</td><td class=\"n\">@</td>"
            "<td class=\"n\">@</td><td class=\"n\">@</td><td class=\"n\">@</td></tr>\n",
            bill_text_document(locale, d), bill_name(sold ? d->payer : d->seller),
            energy_of(locale, d), bill_text_price(locale, bill_price(d)),
            locale_money(locale, d->net), locale_money(locale, d->tax),
            locale_money(locale, d->net + d->tax));
        sum.energy += d->energy;
        sum.net += d->net;
        sum.tax += d->tax;
        sum.excise += d->excise;
    }
    PUT(k,
        "<tr class=\"sum\"><td colspan=\"2\">@</td><td class=\"n\">@</td><td></td>"
        "<td class=\"n\">@</td><td class=\"n\">@</td><td class=\"n\">@</td></tr>\n"
        "</tbody></table>\n",
        locale_word(locale, SAY_TOTAL), sum.energy == 0 ? "" : bill_text_kwh(locale, sum.energy),
        locale_money(locale, sum.net), locale_money(locale, sum.tax),
        locale_money(locale, sum.net + sum.tax));
    if (sum.excise != 0) {
        PUT(k, "<p class=\"small\">@</p>\n",
            SAID(locale, SAY_OF_WHICH_EXCISE, locale_money(locale, sum.excise)));
    }
}

/* The column adds up to what stands under it: a debt if there is one, else the credit. */
static void put_account(const struct markup *k, const struct bill_month *m,
                        const struct bill_account *a)
{
    static const char ROW[] =
        "<tr class=\"@\"><td class=\"d\">@</td><td>@</td><td class=\"n\">@</td></tr>\n";
    const struct locale *locale = &k->locale;
    const int sign = a->balance > 0 ? 1 : -1;
    if (a->moves == NULL && a->balance == 0) {
        return;
    }
    PUT(k, "<h2>@</h2>\n", locale_word(locale, a->debts ? SAY_ACCOUNT : SAY_ACCOUNT_SALES));
    HTML_TABLE(k, 2, LABEL_DATE, SAY_DESCRIPTION, SAY_AMOUNT);
    if (a->opening != 0) {
        PUT(k, ROW, "move", locale_date(locale, m->period),
            locale_word(locale, a->opening < 0 ? SAY_OWED_BEFORE : SAY_CREDIT_BEFORE),
            locale_money(locale, sign * a->opening));
    }
    for (const struct bill_move *move = a->moves; move != NULL; move = move->next) {
        PUT(k, ROW, "move", locale_date(locale, move->day), bill_text_move(locale, m, move),
            locale_money(locale, sign * move->amount));
    }
    PUT(k, ROW, "sum", locale_date(locale, m->today), balance_in_words(locale, a->balance),
        locale_money(locale, sign * a->balance));
    buf_put_text(k->out, "</tbody></table>\n");
}

/* ---- the last sheet ---- */

static void put_day(const struct markup *k, const char *kind, const char *name,
                    const struct bill_day *day)
{
    const struct locale *locale = &k->locale;
    if (!day->read) {
        PUT(k, "<tr><td>@</td><td class=\"n\">@</td><td colspan=\"3\"></td></tr>\n", name,
            locale_word(locale, SAY_NOT_READ));
        return;
    }
    PUT(k,
        "<tr class=\"@\"><td>@@@</td><td class=\"n\">@</td><td class=\"n\">@</td>"
        "<td class=\"n\">@</td><td class=\"n\">@</td></tr>\n",
        kind, name, day->substitutes > 0 ? " *" : "",
        day->gaps > 0 ? arena_printf(locale->arena, " (%s)", locale_word(locale, SAY_PART_READ))
                      : "",
        bill_text_kwh(locale, day->energy), bill_text_kwh(locale, day->local),
        bill_text_kwh(locale, bill_rest(day)), locale_share(locale, bill_share(day)));
}

static void put_days(const struct markup *k, const struct bill_month *m,
                     const struct bill_member *one, size_t side)
{
    const struct bill_energy *e = &one->energy[side];
    const struct locale *locale = &k->locale;
    if (!e->sum.read) {
        return;
    }
    PUT(k, "<div class=\"days\"><h2>@ <small>@</small></h2>\n",
        SAID(locale, SAY_BY_DAY, locale_word(locale, SIDES[side].title)), bill_name(one));
    HTML_TABLE(k, 1, SAY_DAY, SAY_ENERGY, SIDES[side].local, SIDES[side].rest, SAY_LOCAL_SHARE);
    for (int32_t i = 0; i < m->day_count; i++) {
        put_day(k, "day", locale_date(locale, m->period + i), &e->days[i]);
    }
    put_day(k, "sum", locale_word(locale, SAY_TOTAL), &e->sum);
    buf_put_text(k->out, "</tbody></table></div>\n");
}

static size_t add_clauses(const struct bill_clause **all, size_t count,
                          const struct bill_document *d)
{
    for (size_t i = 0; i < d->line_count; i++) {
        size_t at = 0;
        while (at < count && all[at] != d->lines[i].clause) {
            at++;
        }
        if (at == count && count < CLAUSES_MAX && d->lines[i].clause != NULL) {
            all[count++] = d->lines[i].clause;
        }
    }
    return count;
}

static void put_sources(const struct markup *k, const struct bill_month *m,
                        const struct bill_member *one)
{
    const struct locale *locale = &k->locale;
    const struct bill_clause *clauses[CLAUSES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < one->bought_count; i++) {
        count = add_clauses(clauses, count, one->bought[i]);
    }
    for (size_t i = 0; i < one->sold_count; i++) {
        count = add_clauses(clauses, count, one->sold[i]);
    }
    buf_put_text(k->out, "<aside>\n");
    if (count > 0) {
        PUT(k, "<h2>@</h2>\n", locale_word(locale, SAY_CLAUSES));
    }
    for (size_t i = 0; i < count; i++) {
        PUT(k, "<p class=\"small\">@</p>\n",
            SAID(locale, LABEL_PAIR, SAID(locale, SAY_CLAUSE, clauses[i]->number),
                 SAID(locale, SAY_QUOTED, clauses[i]->title)));
    }
    PUT(k, "<p class=\"small\">@</p>\n</aside>\n",
        SAID(locale, SAY_SOURCE, m->contract, locale_digits(locale->arena, m->version, 0, 0),
             locale_day(locale, m->today), locale_number(locale, m->records, 0, 0)));
}

void html_bill(const struct markup *k, const struct bill_month *m, const struct bill_member *one)
{
    PUT(k, "<article lang=\"@\">\n", locale_tag(&k->locale));
    put_head(k, m, one);
    for (size_t side = 0; side < BILL_SIDES; side++) {
        put_energy(k, m, &one->energy[side], side);
    }
    put_documents(k, one, false);
    for (size_t i = 0; i < one->account_count; i++) {
        put_account(k, m, &one->accounts[i]);
    }
    put_documents(k, one, true);
    for (size_t i = 0; i < one->bought_count; i++) {
        html_document(k, m, one->bought[i]);
    }
    put_sources(k, m, one);
    for (size_t side = 0; side < BILL_SIDES; side++) {
        put_days(k, m, one, side);
    }
    const char *contact = letterhead_contact(k->locale.arena, letterhead_of(m), " · ");
    if (contact[0] != '\0') {
        PUT(k, "<p class=\"small\">@</p>\n", contact);
    }
    buf_put_text(k->out, "</article>\n");
}
