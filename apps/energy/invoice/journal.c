#include "apps/energy/invoice/journal.h"

#include <stdlib.h>

#include "base/require.h"
#include "input/plain_text.h"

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
    [JOURNAL_EXCISE] = {"excise", SAY_EXCISE},
    [JOURNAL_EXPENSES] = {"expenses", SAY_EXPENSES},
    [JOURNAL_OWN_MONEY] = {"own-money", SAY_OWN_MONEY},
    [JOURNAL_OPENING] = {"opening", SAY_OPENING_BALANCES},
    [JOURNAL_BAD_DEBTS] = {"bad-debts", SAY_BAD_DEBTS},
    [JOURNAL_DONATIONS] = {"donations", SAY_DONATIONS},
    [JOURNAL_DEPOSITS] = {"deposits", SAY_DEPOSITS},
};

/* Only adjustments have a name and an account. */
static const struct {
    const char *key;
    const struct translation *name;
    enum journal_account account;
} KINDS[ENTRY_KINDS] = {
    [ENTRY_INVOICE] = {.key = "invoice"},
    [ENTRY_SELF_BILLED] = {.key = "self_billed"},
    [ENTRY_PRODUCER_INVOICE] = {.key = "producer_invoice"},
    [ENTRY_PRODUCER_SALE] = {.key = "producer_sale"},
    [ENTRY_RECEIPT] = {.key = "receipt"},
    [ENTRY_PAYOUT] = {.key = "payout"},
    [ENTRY_RETURN] = {.key = "return"},
    [ENTRY_EXPENSE] = {.key = "expense"},
    [ENTRY_OPENING] = {"opening", SAY_TAKEN_OVER, JOURNAL_OPENING},
    [ENTRY_WRITE_OFF] = {"write_off", SAY_WRITE_OFF, JOURNAL_BAD_DEBTS},
    [ENTRY_DONATION] = {"donation", SAY_DONATION, JOURNAL_DONATIONS},
    [ENTRY_SALE] = {"sale", SAY_LATE_SALE, JOURNAL_SALES},
    [ENTRY_PURCHASE] = {"purchase", SAY_LATE_PURCHASE, JOURNAL_PURCHASES},
    [ENTRY_DEPOSIT] = {"deposit", SAY_DEPOSIT, JOURNAL_DEPOSITS},
};

static const struct sheet_column COLUMNS[] = {
    {SAY_ENTRY, SHEET_COUNT},       {LABEL_DATE, SHEET_DATE},        {SAY_DOCUMENT, SHEET_TEXT},
    {SAY_ACCOUNT_NAME, SHEET_TEXT}, {SAY_ACCOUNT_TITLE, SHEET_TEXT}, {SAY_PARTY, SHEET_TEXT},
    {SAY_NAME, SHEET_TEXT},         {SAY_DESCRIPTION, SHEET_TEXT},   {SAY_DEBIT, SHEET_EUR},
    {SAY_CREDIT, SHEET_EUR},        {SAY_RATE, SHEET_RATE},
};

/* The postings of one entry. */
struct writer {
    const struct locale *locale;
    const char *party, *name;
    struct journal_posting *first, **end;
    int64_t balance; /* debits less credits */
};

/* ---- names ---- */

const char *journal_account_key(enum journal_account account)
{
    return ACCOUNTS[account].key;
}

const char *journal_account_number(const struct journal_chart *chart, enum journal_account account)
{
    return chart->numbers[account] == NULL ? ACCOUNTS[account].key : chart->numbers[account];
}

const char *journal_account_name(const struct locale *locale, enum journal_account account)
{
    return locale_word(locale, ACCOUNTS[account].name);
}

const char *journal_kind_key(enum journal_kind kind)
{
    return KINDS[kind].key;
}

err journal_chart_set(struct journal_chart *chart, const char *given, struct arena *a,
                      struct errtext *reterr)
{
    const char *keys = "";
    for (enum journal_account i = 0; i < JOURNAL_ACCOUNTS; i++) {
        const char *key = ACCOUNTS[i].key;
        const size_t size = strlen(key);
        if (strncmp(given, key, size) == 0 && given[size] == '=' && given[size + 1] != '\0') {
            chart->numbers[i] = given + size + 1;
            return err_ok();
        }
        keys = arena_printf(a, "%s %s", keys, key);
    }
    return err_fail(reterr, ERR_INVALID, "--account %s: expected NAME=NUMBER; the names are%s",
                    given, keys);
}

const char *journal_payment_text(const struct locale *locale, const struct journal_payment *p,
                                 const struct translation *text)
{
    require(p->days_late >= 0);
    if (p->days_late == 0) {
        return locale_word(locale, text);
    }
    return SAID(locale, SAY_BANK_DATE, locale_word(locale, text),
                locale_date(locale, p->day - p->days_late));
}

const char *journal_entry_text(const struct locale *locale, const struct journal_entry *entry)
{
    if (entry->invoice != NULL) {
        return invoice_kind(locale, entry->invoice);
    }
    if (entry->payment != NULL) {
        return journal_payment_text(locale, entry->payment,
                                    entry->payment->cents > 0 ? SAY_MONEY_IN : SAY_MONEY_OUT);
    }
    if (entry->kind == ENTRY_DEPOSIT) {
        return locale_word(locale, entry->owed < 0 ? SAY_DEPOSIT_REFUND : SAY_DEPOSIT);
    }
    if (strcmp(entry->adjustment->reason, MEMBER_LIST_REASON) == 0) {
        return locale_word(locale, KINDS[entry->kind].name);
    }
    const char *reason = plain_text(locale->arena, entry->adjustment->reason);
    return SAID(locale, LABEL_PAIR, locale_word(locale, KINDS[entry->kind].name),
                contact_join_lines(locale->arena, reason, " "));
}

/* ---- entries ---- */

static struct journal_entry invoice_entry(const struct invoice *in)
{
    const int64_t sign = in->self_billed ? -1 : 1;
    const enum journal_kind own = in->self_billed ? ENTRY_SELF_BILLED : ENTRY_INVOICE;
    const int64_t owed = sign * (in->net + in->tax);
    const int64_t tax = in->passes_through ? 0 : sign * in->tax;
    return (struct journal_entry){.kind = in->passes_through ? ENTRY_PRODUCER_INVOICE : own,
                                  .party = invoice_recipient(in)->party,
                                  .name = invoice_recipient(in)->name,
                                  .reference = in->number,
                                  .day = in->issued,
                                  .due = in->due,
                                  .owed = owed,
                                  .net = owed - tax,
                                  .tax = tax,
                                  .invoice = in};
}

struct journal_entry journal_producer_entry(const struct journal_entry *entry)
{
    require(entry->kind == ENTRY_PRODUCER_INVOICE);
    struct journal_entry hers = *entry;
    hers.kind = ENTRY_PRODUCER_SALE;
    hers.party = entry->invoice->seller.party;
    hers.name = entry->invoice->seller.name;
    hers.owed = hers.net = -entry->owed;
    return hers;
}

/* An order pays the community's earnings to another account of its own, which is no expense. */
static enum journal_account payment_account(const struct journal_payment *p)
{
    const bool spent = p->reversal ? p->cents > 0 : p->cents < 0;
    if (p->role == ROLE_COMMUNITY) {
        return spent && !p->ordered ? JOURNAL_EXPENSES : JOURNAL_OWN_MONEY;
    }
    return p->role == ROLE_TAX_OFFICE ? JOURNAL_VAT_PAID : JOURNAL_MEMBERS;
}

static enum journal_kind payment_kind(const struct journal_payment *p)
{
    if (p->reversal) {
        return ENTRY_RETURN;
    }
    if (p->cents > 0) {
        return ENTRY_RECEIPT;
    }
    return payment_account(p) == JOURNAL_EXPENSES ? ENTRY_EXPENSE : ENTRY_PAYOUT;
}

/* `bank import` ends its reference with u1, v1 or d (apps/formats/bank/match.h). */
bool journal_is_correction(const struct journal_payment *p)
{
    const char *marks = strchr(p->reference, '#');
    return p->undone && marks != NULL && strpbrk(marks, "uvd") != NULL;
}

static struct journal_entry payment_entry(const struct journal_payment *p)
{
    return (struct journal_entry){.kind = payment_kind(p),
                                  .role = p->role,
                                  .party = p->party,
                                  .name = p->name,
                                  .reference = p->reference,
                                  .day = p->day,
                                  .due = NO_DAY,
                                  .owed = -p->cents,
                                  .received = p->cents,
                                  .payment = p};
}

static struct journal_entry adjustment_entry(const struct journal_adjustment *x)
{
    require(x->kind >= ENTRY_OPENING);
    require(x->kind < ENTRY_KINDS);
    return (struct journal_entry){.kind = x->kind,
                                  .party = x->party,
                                  .name = x->name,
                                  .reference = "",
                                  .day = x->day,
                                  .due = x->due,
                                  .owed = x->owed,
                                  .net = x->owed - x->tax,
                                  .tax = x->tax,
                                  .adjustment = x};
}

static struct journal_entry carried_entry(const struct journal_carried *c)
{
    return (struct journal_entry){.kind = ENTRY_OPENING,
                                  .role = c->role,
                                  .party = c->party,
                                  .name = c->name,
                                  .reference = "",
                                  .day = c->day,
                                  .due = NO_DAY,
                                  .owed = c->owed,
                                  .tax = c->tax,
                                  .received = c->received};
}

static int rank(const struct journal_entry *entry)
{
    if (entry->invoice != NULL) {
        return 0;
    }
    if (entry->payment != NULL) {
        return 1;
    }
    return entry->adjustment != NULL ? 2 : 3;
}

static int by_date(const void *left, const void *right)
{
    const struct journal_entry *a = left;
    const struct journal_entry *b = right;
    if (a->day != b->day) {
        return a->day < b->day ? -1 : 1;
    }
    if (rank(a) != rank(b)) {
        return rank(a) - rank(b);
    }
    if (a->adjustment != NULL) { /* they have no reference, and keep their order */
        return (a->adjustment > b->adjustment) - (a->adjustment < b->adjustment);
    }
    return strverscmp(a->reference, b->reference);
}

struct journal_entries journal_entries(const struct journal *j, struct arena *a)
{
    const size_t most =
        j->invoice_count + j->payment_count + j->adjustment_count + j->carried_count;
    struct journal_entries all = {arena_new(a, most + 1, sizeof *all.list), 0};
    for (size_t i = 0; i < j->invoice_count; i++) {
        if (!j->invoices[i].draft) {
            all.list[all.count++] = invoice_entry(&j->invoices[i]);
        }
    }
    for (size_t i = 0; i < j->payment_count; i++) {
        all.list[all.count++] = payment_entry(&j->payments[i]);
    }
    for (size_t i = 0; i < j->adjustment_count; i++) {
        all.list[all.count++] = adjustment_entry(&j->adjustments[i]);
    }
    for (size_t i = 0; i < j->carried_count; i++) {
        all.list[all.count++] = carried_entry(&j->carried[i]);
    }
    qsort(all.list, all.count, sizeof *all.list, by_date);
    return all;
}

/* ---- postings ---- */

/* Positive amounts are debits. */
static void post(struct writer *w, enum journal_account account, int64_t cents, const char *text,
                 int64_t rate)
{
    if (cents == 0) {
        return;
    }
    struct journal_posting *p = arena_new(w->locale->arena, 1, sizeof *p);
    *p = (struct journal_posting){account, w->party, w->name, text, cents, rate, NULL};
    *w->end = p;
    w->end = &p->next;
    w->balance += cents;
}

static enum journal_account line_account(const struct invoice *in, enum invoice_item item)
{
    static const enum journal_account INCOME[INVOICE_ITEMS] = {
        [ITEM_ENERGY] = JOURNAL_SALES,    [ITEM_SURPLUS] = JOURNAL_SALES,
        [ITEM_ENERGY_FEE] = JOURNAL_FEES, [ITEM_FIXED_FEE] = JOURNAL_FEES,
        [ITEM_CHARGE] = JOURNAL_CHARGES,  [ITEM_EXCISE] = JOURNAL_EXCISE};
    return in->self_billed ? JOURNAL_PURCHASES : INCOME[item];
}

static const char *marked_reverse(const struct locale *locale, const char *text)
{
    return arena_printf(locale->arena, "%s (%s)", text, locale_word(locale, SAY_REVERSE));
}

static void post_invoice(struct writer *w, const struct invoice *in)
{
    const struct locale *locale = w->locale;
    const struct invoice_rates rates = invoice_rates(locale->arena, in);
    const int64_t sign = in->self_billed ? 1 : -1;
    post(w, JOURNAL_MEMBERS, -sign * (in->net + in->tax), invoice_kind(locale, in), FIGURE_UNKNOWN);
    if (in->passes_through) {
        w->party = in->seller.party;
        w->name = in->seller.name;
        post(w, JOURNAL_MEMBERS, -(in->net + in->tax), invoice_kind(locale, in), FIGURE_UNKNOWN);
        return;
    }
    for (size_t i = 0; i < in->line_count; i++) {
        const struct invoice_line *l = &in->lines[i];
        const char *name = invoice_line_name(locale, l);
        post(w, line_account(in, l->item), sign * l->net,
             l->reverse ? marked_reverse(locale, name) : name,
             l->reverse ? FIGURE_UNKNOWN : l->rate);
    }
    for (size_t i = 0; i < rates.count; i++) {
        post(w, in->self_billed ? JOURNAL_INPUT_VAT : JOURNAL_OUTPUT_VAT, sign * rates.list[i].tax,
             locale_word(locale, SAY_VAT), rates.list[i].rate);
    }
    /* Totals that contradict their lines are input, which the command reports. */
    require(w->balance == 0 || !invoice_adds_up(locale->arena, in));
}

static void post_payment(struct writer *w, const struct journal_payment *p, const char *text)
{
    post(w, JOURNAL_BANK, p->cents, text, FIGURE_UNKNOWN);
    post(w, payment_account(p), -p->cents, text, FIGURE_UNKNOWN);
    require(w->balance == 0);
}

static void post_adjustment(struct writer *w, const struct journal_adjustment *x, const char *text)
{
    const char *remarked = x->reverse ? marked_reverse(w->locale, text) : text;
    const int64_t rate = journal_is_taxable(x) && !x->reverse ? x->rate : FIGURE_UNKNOWN;
    post(w, JOURNAL_MEMBERS, x->owed, text, FIGURE_UNKNOWN);
    post(w, KINDS[x->kind].account, x->tax - x->owed, remarked, rate);
    post(w, x->kind == ENTRY_PURCHASE ? JOURNAL_INPUT_VAT : JOURNAL_OUTPUT_VAT, -x->tax,
         locale_word(w->locale, SAY_VAT), rate);
    require(w->balance == 0);
}

bool journal_is_taxable(const struct journal_adjustment *x)
{
    return x->kind == ENTRY_SALE || x->kind == ENTRY_PURCHASE || x->rate != 0 || x->reverse;
}

const struct journal_posting *journal_postings(const struct journal_entry *entry,
                                               const struct locale *locale)
{
    struct writer w = {.locale = locale, .party = entry->party, .name = entry->name};
    w.end = &w.first;
    if (entry->invoice != NULL) {
        post_invoice(&w, entry->invoice);
    } else if (entry->payment != NULL) {
        post_payment(&w, entry->payment, journal_entry_text(locale, entry));
    } else {
        post_adjustment(&w, entry->adjustment, journal_entry_text(locale, entry));
    }
    return w.first;
}

struct sheet journal_sheet(struct journal_entries entries, const struct journal_chart *chart,
                           const struct locale *locale)
{
    struct sheet sheet = {SAY_JOURNAL, COLUMNS, .column_count = sizeof COLUMNS / sizeof *COLUMNS};
    for (size_t i = 0; i < entries.count; i++) {
        const struct journal_entry *entry = &entries.list[i];
        for (const struct journal_posting *p = journal_postings(entry, locale); p != NULL;
             p = p->next) {
            const bool is_general =
                entry->invoice != NULL && entry->invoice->general && p->account == JOURNAL_SALES;
            SHEET_ROW(locale, &sheet, sheet_number((int64_t)i + 1), sheet_number(entry->day),
                      sheet_text(entry->reference),
                      sheet_text(journal_account_number(chart, p->account)),
                      sheet_text(is_general ? locale_word(locale, SAY_GENERAL_SALES)
                                            : journal_account_name(locale, p->account)),
                      sheet_text(p->party), sheet_text(p->name), sheet_text(p->text),
                      sheet_number(p->cents > 0 ? p->cents : 0),
                      sheet_number(p->cents < 0 ? -p->cents : 0), sheet_number(p->rate));
        }
    }
    return sheet;
}
