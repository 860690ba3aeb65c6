#include "apps/energy/invoice/journal.h"

#include <stdlib.h>

#include "base/require.h"

static const struct {
    const char *key;
    const struct translation *name;
} ACCOUNTS[JOURNAL_ACCOUNTS] = {
    [JOURNAL_BANK] = {"bank", SAY_BANK},
    [JOURNAL_MEMBERS] = {"members", SAY_MEMBERS},
    [JOURNAL_SALES] = {"sales", SAY_SALES},
    [JOURNAL_FEES] = {"fees", SAY_FEES},
    [JOURNAL_CHARGES] = {"charges", SAY_OTHER_INCOME},
    [JOURNAL_PURCHASES] = {"purchases", SAY_PURCHASES},
    [JOURNAL_OUTPUT_VAT] = {"output-vat", SAY_OUTPUT_VAT},
    [JOURNAL_INPUT_VAT] = {"input-vat", SAY_INPUT_VAT},
    [JOURNAL_VAT_PAID] = {"vat-paid", SAY_VAT_PAID},
    [JOURNAL_SELLERS_VAT] = {"sellers-vat", SAY_SELLERS_VAT},
    [JOURNAL_EXCISE] = {"excise", SAY_EXCISE},
};

static const struct sheet_column COLUMNS[] = {
    {SAY_ENTRY, SHEET_COUNT},       {LABEL_DATE, SHEET_DATE},        {SAY_DOCUMENT, SHEET_TEXT},
    {SAY_ACCOUNT_NAME, SHEET_TEXT}, {SAY_ACCOUNT_TITLE, SHEET_TEXT}, {SAY_PARTY, SHEET_TEXT},
    {SAY_NAME, SHEET_TEXT},         {SAY_DESCRIPTION, SHEET_TEXT},   {SAY_DEBIT, SHEET_EUR},
    {SAY_CREDIT, SHEET_EUR},        {SAY_RATE, SHEET_RATE},
};

struct entry {
    struct journal_payment head; /* of an invoice: its number and member */
    const struct invoice *invoice;
};

struct writer {
    const struct journal *journal;
    const struct locale *locale;
    struct sheet sheet;
    struct journal_payment head;
    int64_t number;
    int64_t balance; /* debits less credits of the current entry */
};

const char *journal_account_key(enum journal_account account)
{
    return ACCOUNTS[account].key;
}

/* Positive amounts are debits. */
static void post(struct writer *w, enum journal_account account, int64_t cents, const char *text,
                 int64_t rate)
{
    const char *number = w->journal->numbers[account];
    if (cents == 0) {
        return;
    }
    w->balance += cents;
    SHEET_ROW(w->locale, &w->sheet, sheet_number(w->number), sheet_number(w->head.day),
              sheet_text(w->head.reference),
              sheet_text(number == NULL ? ACCOUNTS[account].key : number),
              sheet_text(locale_word(w->locale, ACCOUNTS[account].name)), sheet_text(w->head.party),
              sheet_text(w->head.name), sheet_text(text), sheet_number(cents > 0 ? cents : 0),
              sheet_number(cents < 0 ? -cents : 0), sheet_number(rate));
}

static enum journal_account line_account(const struct invoice *in, enum invoice_item item)
{
    static const enum journal_account INCOME[INVOICE_ITEMS] = {
        [ITEM_ENERGY] = JOURNAL_SALES,    [ITEM_SURPLUS] = JOURNAL_SALES,
        [ITEM_ENERGY_FEE] = JOURNAL_FEES, [ITEM_FIXED_FEE] = JOURNAL_FEES,
        [ITEM_CHARGE] = JOURNAL_CHARGES,  [ITEM_EXCISE] = JOURNAL_EXCISE};
    if (in->self_billed) {
        return JOURNAL_PURCHASES;
    }
    if (invoice_is_third_party(in) && item != ITEM_EXCISE) {
        return JOURNAL_MEMBERS; /* owed to the seller, and no income of the community */
    }
    return INCOME[item];
}

static enum journal_account vat_account(const struct invoice *in)
{
    if (in->self_billed) {
        return JOURNAL_INPUT_VAT;
    }
    return invoice_is_third_party(in) ? JOURNAL_SELLERS_VAT : JOURNAL_OUTPUT_VAT;
}

static void post_invoice(struct writer *w, const struct invoice *in)
{
    const struct locale *locale = w->locale;
    const struct invoice_rates rates = invoice_rates(locale->arena, in);
    const int64_t sign = in->self_billed ? 1 : -1;
    post(w, JOURNAL_MEMBERS, -sign * (in->net + in->tax), invoice_kind(locale, in), FIGURE_UNKNOWN);
    if (invoice_is_third_party(in)) {
        w->head.party = in->seller.party;
        w->head.name = in->seller.name;
    }
    for (size_t i = 0; i < in->line_count; i++) {
        const struct invoice_line *l = &in->lines[i];
        const char *name = invoice_line_name(locale, l);
        post(w, line_account(in, l->item), sign * l->net,
             l->reverse
                 ? arena_printf(locale->arena, "%s (%s)", name, locale_word(locale, SAY_REVERSE))
                 : name,
             l->reverse ? FIGURE_UNKNOWN : l->rate);
    }
    for (size_t i = 0; i < rates.count; i++) {
        post(w, vat_account(in), sign * rates.list[i].tax, locale_word(locale, SAY_VAT),
             rates.list[i].rate);
    }
    /* Totals that contradict their lines are input, which the command reports. */
    require(w->balance == 0 || !invoice_adds_up(locale->arena, in));
}

static void post_payment(struct writer *w, const struct journal_payment *p)
{
    const char *text = locale_word(w->locale, p->cents > 0 ? SAY_MONEY_IN : SAY_MONEY_OUT);
    post(w, JOURNAL_BANK, p->cents, text, FIGURE_UNKNOWN);
    post(w, p->is_vat ? JOURNAL_VAT_PAID : JOURNAL_MEMBERS, -p->cents, text, FIGURE_UNKNOWN);
    require(w->balance == 0);
}

static int by_date(const void *left, const void *right)
{
    const struct entry *a = left;
    const struct entry *b = right;
    if (a->head.day != b->head.day) {
        return a->head.day < b->head.day ? -1 : 1;
    }
    const int invoices_first = (a->invoice == NULL) - (b->invoice == NULL);
    return invoices_first != 0 ? invoices_first : strverscmp(a->head.reference, b->head.reference);
}

struct sheet journal_sheet(const struct journal *j, const struct locale *locale)
{
    struct writer w = {
        .journal = j,
        .locale = locale,
        .sheet = {SAY_JOURNAL, COLUMNS, .column_count = sizeof COLUMNS / sizeof *COLUMNS}};
    struct entry *entries =
        arena_new(locale->arena, j->invoice_count + j->payment_count + 1, sizeof *entries);
    size_t count = 0;
    for (size_t i = 0; i < j->invoice_count; i++) {
        const struct invoice *in = &j->invoices[i];
        if (!in->draft) {
            entries[count++] = (struct entry){{.party = invoice_recipient(in)->party,
                                               .name = invoice_recipient(in)->name,
                                               .reference = in->number,
                                               .day = in->issued},
                                              in};
        }
    }
    for (size_t i = 0; i < j->payment_count; i++) {
        entries[count++].head = j->payments[i];
    }
    qsort(entries, count, sizeof *entries, by_date);
    for (size_t i = 0; i < count; i++) {
        w.head = entries[i].head;
        w.balance = 0;
        w.number++;
        if (entries[i].invoice != NULL) {
            post_invoice(&w, entries[i].invoice);
        } else {
            post_payment(&w, &w.head);
        }
    }
    return w.sheet;
}
