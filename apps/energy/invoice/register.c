#include "apps/energy/invoice/register.h"

static const struct sheet_column DOCUMENTS[] = {
    {SAY_NUMBER, SHEET_TEXT},   {SAY_DOCUMENT, SHEET_TEXT},     {SAY_ISSUED, SHEET_DATE},
    {SAY_DUE, SHEET_DATE},      {SAY_CORRECTS, SHEET_TEXT},     {SAY_PARTY, SHEET_TEXT},
    {SAY_NAME, SHEET_TEXT},     {LABEL_VAT_NUMBER, SHEET_TEXT}, {SAY_FIRST_DAY, SHEET_DATE},
    {SAY_LAST_DAY, SHEET_DATE}, {SAY_NET, SHEET_EUR},           {SAY_VAT, SHEET_EUR},
    {SAY_GROSS, SHEET_EUR},     {SAY_SELLER, SHEET_TEXT},
};
static const struct sheet_column LINES[] = {
    {SAY_NUMBER, SHEET_TEXT},    {SAY_DOCUMENT, SHEET_TEXT},    {SAY_PARTY, SHEET_TEXT},
    {SAY_NAME, SHEET_TEXT},      {SAY_DESCRIPTION, SHEET_TEXT}, {SAY_METER, SHEET_TEXT},
    {SAY_FIRST_DAY, SHEET_DATE}, {SAY_LAST_DAY, SHEET_DATE},    {SAY_ENERGY, SHEET_KWH},
    {SAY_PRICE, SHEET_PRICE},    {SAY_NET, SHEET_EUR},          {SAY_RATE, SHEET_RATE},
    {SAY_REMARKS, SHEET_TEXT},   {SAY_SELLER, SHEET_TEXT},
};

/* The same columns for lines of any unit, which takes the meter's place. */
static const struct sheet_column GENERAL_LINES[sizeof LINES / sizeof *LINES] = {
    {SAY_NUMBER, SHEET_TEXT},      {SAY_DOCUMENT, SHEET_TEXT},    {SAY_PARTY, SHEET_TEXT},
    {SAY_NAME, SHEET_TEXT},        {SAY_DESCRIPTION, SHEET_TEXT}, {SAY_UNIT, SHEET_TEXT},
    {SAY_FIRST_DAY, SHEET_DATE},   {SAY_LAST_DAY, SHEET_DATE},    {SAY_QUANTITY, SHEET_QUANTITY},
    {SAY_PRICE, SHEET_UNIT_PRICE}, {SAY_NET, SHEET_EUR},          {SAY_RATE, SHEET_RATE},
    {SAY_REMARKS, SHEET_TEXT},     {SAY_SELLER, SHEET_TEXT},
};

static struct sheet_cell number_of(const struct locale *locale, const struct invoice *in)
{
    return sheet_text(in->draft ? locale_word(locale, SAY_DRAFT) : in->number);
}

static struct sheet_cell number_if(bool known, int64_t number)
{
    return sheet_number(known ? number : FIGURE_UNKNOWN);
}

static struct sheet_cell producer_of(const struct invoice *in)
{
    return sheet_text(in->passes_through ? in->seller.party : NULL);
}

/* The last column is shown only if a producer has sold. */
static struct sheet without_empty_seller(struct sheet s, const struct invoice *all, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (all[i].passes_through) {
            return s;
        }
    }
    s.column_count--;
    return s;
}

struct sheet register_documents(const struct invoice *all, size_t count,
                                const struct locale *locale)
{
    struct sheet s = {SAY_DOCUMENTS, DOCUMENTS,
                      .column_count = sizeof DOCUMENTS / sizeof *DOCUMENTS};
    for (size_t i = 0; i < count; i++) {
        const struct invoice *in = &all[i];
        const int64_t sign = in->self_billed ? -1 : 1;
        SHEET_ROW(locale, &s, number_of(locale, in), sheet_text(invoice_kind(locale, in)),
                  number_if(!in->draft, in->issued), number_if(!in->draft, in->due),
                  sheet_text(in->corrects), sheet_text(invoice_recipient(in)->party),
                  sheet_text(invoice_recipient(in)->name), sheet_text(invoice_recipient(in)->vat),
                  sheet_number(in->first), sheet_number(in->last), sheet_number(sign * in->net),
                  sheet_number(sign * in->tax), sheet_number(sign * (in->net + in->tax)),
                  producer_of(in));
    }
    return without_empty_seller(s, all, count);
}

static void add_line(struct sheet *s, const struct locale *locale, const struct invoice *in,
                     const struct invoice_line *l)
{
    const int64_t sign = in->self_billed ? -1 : 1;
    SHEET_ROW(locale, s, number_of(locale, in), sheet_text(invoice_kind(locale, in)),
              sheet_text(invoice_recipient(in)->party), sheet_text(invoice_recipient(in)->name),
              sheet_text(invoice_line_name(locale, l)),
              sheet_text(in->general ? l->unit : l->meter),
              sheet_number(l->first != 0 ? l->first : in->first),
              sheet_number(l->first != 0 ? l->last : in->last),
              number_if(l->quantity != 0, sign * l->quantity),
              number_if(l->quantity != 0 && !l->unpriced, l->price), sheet_number(sign * l->net),
              number_if(!l->reverse, l->rate),
              sheet_text(l->reverse ? locale_word(locale, SAY_REVERSE) : ""), producer_of(in));
}

struct sheet register_lines(const struct invoice *all, size_t count, const struct locale *locale)
{
    struct sheet s = {SAY_LINES, count > 0 && all[0].general ? GENERAL_LINES : LINES,
                      .column_count = sizeof LINES / sizeof *LINES};
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < all[i].line_count; k++) {
            add_line(&s, locale, &all[i], &all[i].lines[k]);
        }
    }
    return without_empty_seller(s, all, count);
}
