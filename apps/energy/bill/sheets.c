#include "apps/energy/bill/sheets.h"

#include "base/require.h"

#define COUNT(array) (sizeof(array) / sizeof *(array))

static const struct sheet_column MEMBERS[] = {
    {SAY_MONTH, SHEET_DATE},       {SAY_PARTY, SHEET_TEXT},         {SAY_NAME, SHEET_TEXT},
    {SAY_USED, SHEET_KWH},         {SAY_FROM_COMMUNITY, SHEET_KWH}, {SAY_MADE, SHEET_KWH},
    {SAY_TO_COMMUNITY, SHEET_KWH}, {SAY_BOUGHT_SUM, SHEET_EUR},     {SAY_SOLD_SUM, SHEET_EUR},
    {SAY_SOLD_TAX, SHEET_EUR},     {LABEL_DATE, SHEET_DATE},        {SAY_BALANCE, SHEET_EUR},
    {SAY_REMARKS, SHEET_TEXT},
};
static const struct sheet_column DOCUMENTS[] = {
    {SAY_MONTH, SHEET_DATE},     {SAY_SERIES, SHEET_TEXT}, {SAY_NUMBER, SHEET_COUNT},
    {SAY_DOCUMENT, SHEET_TEXT},  {SAY_ISSUED, SHEET_DATE}, {SAY_DUE, SHEET_DATE},
    {SAY_CORRECTS, SHEET_COUNT}, {SAY_SELLER, SHEET_TEXT}, {LABEL_VAT_NUMBER, SHEET_TEXT},
    {SAY_PARTY, SHEET_TEXT},     {SAY_BUYER, SHEET_TEXT},  {SAY_NET, SHEET_EUR},
    {SAY_VAT, SHEET_EUR},        {SAY_GROSS, SHEET_EUR},   {SAY_REMARKS, SHEET_TEXT},
};
static const struct sheet_column LINES[] = {
    {SAY_MONTH, SHEET_DATE},         {SAY_SERIES, SHEET_TEXT},  {SAY_NUMBER, SHEET_COUNT},
    {SAY_DOCUMENT, SHEET_TEXT},      {SAY_ISSUED, SHEET_DATE},  {SAY_SELLER, SHEET_TEXT},
    {SAY_PARTY, SHEET_TEXT},         {SAY_BUYER, SHEET_TEXT},   {SAY_DESCRIPTION, SHEET_TEXT},
    {SAY_ENERGY, SHEET_KWH},         {SAY_PRICE, SHEET_PRICE},  {SAY_NET, SHEET_EUR},
    {SAY_RATE, SHEET_RATE},          {SAY_VAT, SHEET_EUR},      {SAY_GROSS, SHEET_EUR},
    {SAY_CLAUSE_NUMBER, SHEET_TEXT}, {SAY_REMARKS, SHEET_TEXT},
};
static const struct sheet_column DAYS[] = {
    {SAY_PARTY, SHEET_TEXT},         {SAY_NAME, SHEET_TEXT},
    {SAY_DAY, SHEET_DATE},           {SAY_USED, SHEET_KWH},
    {SAY_FROM_COMMUNITY, SHEET_KWH}, {SAY_MADE, SHEET_KWH},
    {SAY_TO_COMMUNITY, SHEET_KWH},   {SAY_SUBSTITUTE_COUNT, SHEET_COUNT},
    {SAY_GAP_COUNT, SHEET_COUNT},
};
static const struct sheet_column ACCOUNTS[] = {
    {SAY_ACCOUNT_NAME, SHEET_TEXT},  {SAY_NAME, SHEET_TEXT},    {LABEL_DATE, SHEET_DATE},
    {SAY_DESCRIPTION, SHEET_TEXT},   {SAY_AMOUNT, SHEET_EUR},   {SAY_BALANCE, SHEET_EUR},
    {SAY_CLAUSE_NUMBER, SHEET_TEXT}, {SAY_RECORD, SHEET_COUNT},
};

/* ---- cells ---- */

static struct sheet_cell number_if(bool known, int64_t count)
{
    return sheet_number(known ? count : FIGURE_UNKNOWN);
}

static struct sheet_cell date(int32_t day)
{
    return number_if(day != NO_DAY, day);
}

static struct sheet_cell clause(const struct bill_clause *c)
{
    return sheet_text(c == NULL ? "" : c->number);
}

/* ---- rows ---- */

static void add_member(const struct locale *locale, const struct bill_month *m,
                       const struct bill_member *one, struct sheet *s)
{
    const struct bill_energy *used = &one->energy[BILL_USED];
    const struct bill_energy *made = &one->energy[BILL_MADE];
    const char *remarks = "";
    for (size_t i = 0; i < one->notice_count; i++) {
        remarks = arena_printf(locale->arena, "%s%s%s", remarks, i == 0 ? "" : " ",
                               bill_text_notice(locale, &one->notices[i]));
    }
    SHEET_ROW(locale, s, date(m->period), sheet_text(one->party), sheet_text(one->person.name),
              number_if(used->sum.read, used->sum.energy),
              number_if(used->sum.read || used->shared != 0, used->shared),
              number_if(made->sum.read, made->sum.energy),
              number_if(made->sum.read || made->shared != 0, made->shared),
              number_if(one->bought_count > 0, one->bought_gross),
              number_if(one->sold_count > 0, one->sold_net),
              number_if(one->sold_count > 0, one->sold_tax), date(m->today),
              sheet_number(bill_credit(one) - bill_owed(one)), sheet_text(remarks));
}

static void add_line(const struct locale *locale, const struct bill_month *m,
                     const struct bill_document *d, size_t index, struct sheet *s)
{
    const int64_t sign = index < d->line_count ? 1 : -1;
    const struct bill_line *l = sign > 0 ? &d->lines[index] : &d->undone[index - d->line_count];
    const char *what = bill_text_line(locale, m, l);
    SHEET_ROW(locale, s, date(m->period), sheet_text(d->seller->party),
              number_if(d->issue.number != 0, d->issue.number),
              sheet_text(bill_text_title(locale, d)), date(d->issue.issued),
              sheet_text(d->seller_details->name), sheet_text(d->payer->party),
              sheet_text(d->payer_details->name),
              sheet_text(sign > 0 ? what : SAID(locale, SAY_UNDONE, what)),
              sheet_number(l->energy == FIGURE_UNKNOWN ? FIGURE_UNKNOWN : sign * l->energy),
              sheet_number(l->price), sheet_number(sign * l->net), number_if(!l->reverse, l->rate),
              sheet_number(sign * l->tax), sheet_number(sign * (l->net + l->tax)),
              clause(l->clause), sheet_text(l->reverse ? locale_word(locale, SAY_REVERSE) : ""));
}

static void add_document(const struct locale *locale, const struct bill_month *m,
                         const struct bill_document *d, struct sheet all[SHEETS])
{
    const struct bill_issue *is = &d->issue;
    const char *remarks =
        d->wrong ? locale_word(locale, SAY_WRONG) : bill_text_missing(locale, d->missing);
    if (is->earlier != 0 && !d->wrong) {
        remarks = arena_printf(locale->arena, "%s. %s",
                               SAID(locale, LABEL_PAIR, locale_word(locale, SAY_EARLIER),
                                    locale_money(locale, is->earlier)),
                               remarks);
    }
    SHEET_ROW(locale, &all[SHEET_DOCUMENTS], date(m->period), sheet_text(d->seller->party),
              number_if(is->number != 0, is->number), sheet_text(bill_text_title(locale, d)),
              date(is->issued), date(is->due), number_if(is->cites != 0, is->cites),
              sheet_text(d->seller_details->name), sheet_text(d->seller_details->vat),
              sheet_text(d->payer->party), sheet_text(d->payer_details->name), sheet_number(d->net),
              sheet_number(d->tax), sheet_number(d->net + d->tax), sheet_text(remarks));
    for (size_t i = 0; i < d->line_count + d->undone_count; i++) {
        add_line(locale, m, d, i, &all[SHEET_LINES]);
    }
}

static void add_days(const struct locale *locale, const struct bill_month *m,
                     const struct bill_member *one, struct sheet *s)
{
    for (int32_t i = 0; i < m->day_count; i++) {
        const struct bill_day *used = &one->energy[BILL_USED].days[i];
        const struct bill_day *made = &one->energy[BILL_MADE].days[i];
        if (used->read || made->read) {
            SHEET_ROW(locale, s, sheet_text(one->party), sheet_text(one->person.name),
                      date(m->period + i), number_if(used->read, used->energy),
                      number_if(used->read, used->local), number_if(made->read, made->energy),
                      number_if(made->read, made->local),
                      sheet_number(used->substitutes + made->substitutes),
                      sheet_number(used->gaps + made->gaps));
        }
    }
}

static void add_account(const struct locale *locale, const struct bill_month *m,
                        const struct bill_member *one, const struct bill_account *a,
                        struct sheet *s)
{
    int64_t balance = a->opening;
    if (balance != 0) {
        SHEET_ROW(locale, s, sheet_text(a->name), sheet_text(one->person.name), date(m->period),
                  sheet_text(locale_word(locale, SAY_OPENING)), sheet_number(balance),
                  sheet_number(balance), sheet_text(""), sheet_text(""));
    }
    for (const struct bill_move *move = a->moves; move != NULL; move = move->next) {
        balance += move->amount;
        SHEET_ROW(locale, s, sheet_text(a->name), sheet_text(one->person.name), date(move->day),
                  sheet_text(bill_text_move(locale, m, move)), sheet_number(move->amount),
                  sheet_number(balance), clause(move->clause),
                  sheet_number((int64_t)move->position));
    }
}

void sheets_make(const struct locale *locale, const struct bill_month *m, struct sheet ret[SHEETS])
{
    const struct sheet empty[SHEETS] = {
        [SHEET_MEMBERS] = {SAY_MEMBERS, MEMBERS, .column_count = COUNT(MEMBERS)},
        [SHEET_DOCUMENTS] = {SAY_DOCUMENTS, DOCUMENTS, .column_count = COUNT(DOCUMENTS)},
        [SHEET_LINES] = {SAY_LINES, LINES, .column_count = COUNT(LINES)},
        [SHEET_DAYS] = {SAY_DAYS, DAYS, .column_count = COUNT(DAYS)},
        [SHEET_ACCOUNTS] = {SAY_ACCOUNTS, ACCOUNTS, .column_count = COUNT(ACCOUNTS)},
    };
    memcpy(ret, empty, sizeof empty);
    for (size_t i = 0; i < m->member_count; i++) {
        const struct bill_member *one = m->members[i];
        for (size_t k = 0; k < one->sold_count; k++) {
            if (one->wanted || one->sold[k]->payer->wanted) {
                add_document(locale, m, one->sold[k], ret);
            }
        }
        if (!one->wanted) {
            continue;
        }
        add_member(locale, m, one, &ret[SHEET_MEMBERS]);
        add_days(locale, m, one, &ret[SHEET_DAYS]);
        for (size_t k = 0; k < one->account_count; k++) {
            add_account(locale, m, one, &one->accounts[k], &ret[SHEET_ACCOUNTS]);
        }
    }
}
