#include "apps/energy/books/books_tables.h"

#include "input/plain_text.h"

#include <stdio.h>

static const struct sheet_column VAT[] = {
    {SAY_DESCRIPTION, SHEET_TEXT}, {SAY_RATE, SHEET_RATE},    {SAY_NET, SHEET_EUR},
    {SAY_VAT, SHEET_EUR},          {SAY_REMARKS, SHEET_TEXT},
};
static const struct sheet_column OPEN_AMOUNTS[] = {
    {SAY_PARTY, SHEET_TEXT},        {SAY_NAME, SHEET_TEXT},
    {SAY_OWED_AT_START, SHEET_EUR}, {SAY_OVERDUE_AT_START, SHEET_EUR},
    {SAY_OWED_AT_END, SHEET_EUR},   {SAY_OVERDUE_AT_END, SHEET_EUR},
};
static const struct sheet_column ACCOUNTS[] = {
    {SAY_ACCOUNT_NAME, SHEET_TEXT},
    {SAY_ACCOUNT_TITLE, SHEET_TEXT},
    {SAY_DEBIT, SHEET_EUR},
    {SAY_CREDIT, SHEET_EUR},
};
static const struct sheet_column PRODUCERS[] = {
    {SAY_PARTY, SHEET_TEXT}, {SAY_NAME, SHEET_TEXT}, {SAY_RATE, SHEET_RATE},
    {SAY_ENERGY, SHEET_KWH}, {SAY_SALES, SHEET_EUR}, {SAY_EXCISE, SHEET_EUR},
    {SAY_VAT, SHEET_EUR},    {SAY_GROSS, SHEET_EUR},
};

/* ---- spreadsheets ---- */

static struct sheet vat_sheet(const struct books_report *r, const struct locale *locale)
{
    struct sheet s = {SAY_VAT, VAT, .column_count = sizeof VAT / sizeof *VAT};
    for (const struct books_vat *v = r->vat; v != NULL && v < r->vat + r->vat_count; v++) {
        SHEET_ROW(locale, &s,
                  sheet_text(locale_word(locale, v->purchases ? SAY_INPUT_VAT : SAY_OUTPUT_VAT)),
                  sheet_number(v->reverse ? FIGURE_UNKNOWN : v->rate), sheet_number(v->net),
                  sheet_number(v->tax),
                  sheet_text(v->reverse ? locale_word(locale, SAY_REVERSE) : ""));
    }
    return s;
}

static struct sheet open_amounts_sheet(const struct books_report *r, const struct locale *locale)
{
    struct sheet s = {SAY_OPEN_AMOUNTS, OPEN_AMOUNTS,
                      .column_count = sizeof OPEN_AMOUNTS / sizeof *OPEN_AMOUNTS};
    for (const struct books_balance *b = r->balances; b < r->balances + r->balance_count; b++) {
        SHEET_ROW(locale, &s, sheet_text(b->party->party), sheet_text(b->party->name),
                  sheet_number(b->opening.owed), sheet_number(b->opening.overdue),
                  sheet_number(b->closing.owed), sheet_number(b->closing.overdue));
    }
    return s;
}

static struct sheet accounts_sheet(const struct books_report *r, const struct journal_chart *chart,
                                   const struct locale *locale)
{
    struct sheet s = {SAY_ACCOUNTS, ACCOUNTS, .column_count = sizeof ACCOUNTS / sizeof *ACCOUNTS};
    for (enum journal_account i = 0; i < JOURNAL_ACCOUNTS; i++) {
        const int64_t cents = r->accounts[i];
        if (cents != 0) {
            SHEET_ROW(locale, &s, sheet_text(journal_account_number(chart, i)),
                      sheet_text(journal_account_name(locale, i)),
                      sheet_number(cents > 0 ? cents : 0), sheet_number(cents < 0 ? -cents : 0));
        }
    }
    return s;
}

static struct sheet producers_sheet(const struct books_report *r, const struct locale *locale)
{
    struct sheet s = {SAY_PRODUCERS_SALES, PRODUCERS,
                      .column_count = sizeof PRODUCERS / sizeof *PRODUCERS};
    for (const struct books_producer *p = r->producers; p < r->producers + r->producer_count; p++) {
        for (const struct sales_total *t = p->totals; t != NULL; t = t->next) {
            SHEET_ROW(locale, &s, sheet_text(p->party->party), sheet_text(p->party->name),
                      sheet_number(t->rate), sheet_number(t->energy), sheet_number(t->net),
                      sheet_number(t->excise), sheet_number(t->tax), sheet_number(sales_gross(t)));
        }
    }
    return s;
}

size_t books_tables_make(const struct books_report *r, const struct journal_chart *chart,
                         const struct locale *locale, struct sheet ret[BOOKS_SHEETS])
{
    ret[BOOKS_JOURNAL] = journal_sheet(r->entries, chart, locale);
    ret[BOOKS_VAT] = vat_sheet(r, locale);
    ret[BOOKS_OPEN_AMOUNTS] = open_amounts_sheet(r, locale);
    ret[BOOKS_ACCOUNTS] = accounts_sheet(r, chart, locale);
    ret[BOOKS_PRODUCERS] = producers_sheet(r, locale);
    return r->producer_count > 0 ? BOOKS_SHEETS : BOOKS_PRODUCERS;
}

/* ---- the terminal ---- */

static const char *eur(struct arena *a, int64_t cents)
{
    return locale_digits(a, cents, EUR_DECIMALS, EUR_DECIMALS);
}

static void print_accounts(const struct books_report *r, const struct journal_chart *chart,
                           struct arena *a)
{
    const struct locale english = {RULES_ENGLISH, a};
    printf("\n%-24s %12s %12s\n", "ACCOUNT", "DEBIT", "CREDIT");
    for (enum journal_account i = 0; i < JOURNAL_ACCOUNTS; i++) {
        const int64_t cents = r->accounts[i];
        if (cents != 0) {
            printf("%-24s %12s %12s  %s\n", journal_account_number(chart, i),
                   cents > 0 ? eur(a, cents) : "", cents < 0 ? eur(a, -cents) : "",
                   journal_account_name(&english, i));
        }
    }
}

static void print_vat(const struct books_report *r, struct arena *a)
{
    printf("\n%-24s %12s %12s\n", "VAT", "NET", "VAT");
    for (size_t i = 0; i < r->vat_count; i++) {
        const struct books_vat *v = &r->vat[i];
        const char *rate = arena_printf(a, "%s %%", locale_digits(a, v->rate, RATE_DECIMALS, 0));
        printf("%-9s %-14s %12s %12s\n", v->purchases ? "purchases" : "sales",
               v->reverse ? "reverse charge" : rate, eur(a, v->net), eur(a, v->tax));
    }
    printf("%-24s %12s %12s\n", r->vat_due.added < 0 ? "to reclaim" : "to declare", "",
           eur(a, r->vat_due.added));
}

static void print_producers(const struct books_report *r, struct arena *a)
{
    if (r->producer_count > 0) {
        printf("\n%-24s %7s %12s %12s %12s %12s\n", "DECLARED BY PRODUCERS", "RATE", "ENERGY",
               "EXCISE", "VAT", "GROSS");
    }
    for (const struct books_producer *p = r->producers; p < r->producers + r->producer_count; p++) {
        for (const struct sales_total *t = p->totals; t != NULL; t = t->next) {
            printf("%-24s %5s %% %12s %12s %12s %12s\n", p->party->party,
                   locale_digits(a, t->rate, RATE_DECIMALS, 0), eur(a, t->net), eur(a, t->excise),
                   eur(a, t->tax), eur(a, sales_gross(t)));
        }
    }
}

static void print_flow(const char *name, const struct books_flow *flow, struct arena *a)
{
    printf("%-24s %12s %12s %12s %12s\n", name, eur(a, flow->opening), eur(a, flow->added),
           eur(a, flow->taken), eur(a, flow->closing));
}

static void print_balances(const struct books_report *r, struct arena *a)
{
    int width = 24;
    struct books_balance total = {0};
    for (size_t i = 0; i < r->balance_count; i++) {
        const int size = (int)strlen(r->balances[i].party->party);
        if (size > width) {
            width = size;
        }
    }
    printf("\n%-*s %12s %12s %12s  NAME\n", width, "OWED BY (-: OWED TO)", "AT START", "AT END",
           "OVERDUE");
    for (const struct books_balance *b = r->balances; b < r->balances + r->balance_count; b++) {
        const char *name = b->party->name == NULL ? "" : plain_text(a, b->party->name);
        printf("%-*s %12s %12s %12s  %.*s\n", width, b->party->party, eur(a, b->opening.owed),
               eur(a, b->closing.owed), eur(a, b->closing.overdue), (int)strcspn(name, "\n"), name);
        total.opening.owed += b->opening.owed;
        total.closing.owed += b->closing.owed;
        total.closing.overdue += b->closing.overdue;
        total.deposit += b->deposit;
    }
    printf("%-*s %12s %12s %12s\n", width, "total", eur(a, total.opening.owed),
           eur(a, total.closing.owed), eur(a, total.closing.overdue));
    if (total.deposit != 0) {
        printf("%-*s %12s %12s\n", width, "deposits, held apart", "", eur(a, -total.deposit));
    }
}

void books_tables_print(const struct books_report *r, const struct journal_chart *chart,
                        struct arena *a)
{
    print_accounts(r, chart, a);
    print_vat(r, a);
    print_producers(r, a);
    printf("\n%-24s %12s %12s %12s %12s\n", "", "AT START", "ADDED", "PAID", "AT END");
    print_flow("bank", &r->bank, a);
    print_flow("unpaid VAT", &r->vat_due, a);
    print_balances(r, a);
}
