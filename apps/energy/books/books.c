#include "apps/energy/books/books.h"

#include <stdlib.h>

#include "apps/energy/billing/bill_source.h"
#include "base/require.h"

struct journal_entries books_select(struct journal_entries all, struct books_range range)
{
    while (all.count > 0 && all.list[0].day < range.first) {
        all.list++;
        all.count--;
    }
    while (all.count > 0 && all.list[all.count - 1].day > range.last) {
        all.count--;
    }
    return all;
}

/* ---- open amounts ---- */

/* `pending` is added to what she owes. */
static struct books_amount amount_with(struct journal_entries hers, int32_t day, int32_t today,
                                       int64_t pending)
{
    const int32_t judged = day < today ? day : today;
    int64_t owed = pending;
    int64_t not_due = 0;
    for (size_t i = 0; i < hers.count && hers.list[i].day <= day; i++) {
        const struct journal_entry *entry = &hers.list[i];
        owed += entry->owed;
        if (entry->owed > 0 && (entry->due >= judged || entry->day > judged)) {
            not_due += entry->owed;
        }
    }
    return (struct books_amount){owed, owed > not_due ? owed - not_due : 0};
}

struct books_amount books_amount(struct journal_entries hers, int32_t day, int32_t today)
{
    return amount_with(hers, day, today, 0);
}

int64_t books_deposit(struct journal_entries hers, int32_t day)
{
    int64_t held = 0;
    for (size_t i = 0; i < hers.count && hers.list[i].day <= day; i++) {
        if (hers.list[i].kind == ENTRY_DEPOSIT) {
            held = hers.list[i].adjustment->held;
        }
    }
    return held;
}

struct books_request books_request(const struct books_party *p, int32_t today)
{
    const struct books_amount amount =
        amount_with(p->entries, INT32_MAX, today, p->being_paid - p->being_collected);
    const bool reminded = amount.overdue > 0 && p->reminded >= books_oldest_debt(p->entries);
    return (struct books_request){.overdue = amount.overdue,
                                  .not_due = amount.owed > 0 ? amount.owed - amount.overdue : 0,
                                  .pay_by = reminded ? p->pay_by : NO_DAY};
}

/* A returned payment is no debt of its own: it uncovers the older one. */
int32_t books_oldest_debt(struct journal_entries hers)
{
    int64_t unpaid = books_amount(hers, INT32_MAX, INT32_MAX).owed;
    int32_t day = NO_DAY;
    for (size_t i = hers.count; i-- > 0 && unpaid > 0;) {
        if (hers.list[i].owed > 0 && hers.list[i].kind != ENTRY_RETURN) {
            unpaid -= hers.list[i].owed;
            day = hers.list[i].day;
        }
    }
    return day;
}

int64_t books_failed_debit(const struct books_party *p)
{
    int32_t day = p->rejected_batch != NULL ? p->rejected_day : NO_DAY;
    int64_t cents = p->rejected_cents;
    for (size_t i = 0; i < p->entries.count; i++) {
        const struct journal_payment *x = p->entries.list[i].payment;
        if (x != NULL && x->reversal && x->ordered && x->cents < 0 && !journal_is_correction(x) &&
            x->day >= day) {
            day = x->day;
            cents = -x->cents;
        }
    }
    const int32_t debt = books_oldest_debt(p->entries);
    return debt != NO_DAY && debt <= day ? cents : 0;
}

static void add_balances(struct books_report *r, const struct books *b, struct arena *a)
{
    r->balances = arena_new(a, b->party_count + 1, sizeof *r->balances);
    for (const struct books_party *p = b->parties; p < b->parties + b->party_count; p++) {
        struct books_balance balance = {.party = p,
                                        .closing =
                                            books_amount(p->entries, r->range.last, b->today),
                                        .deposit = books_deposit(p->entries, r->range.last)};
        if (r->range.first != NO_DAY) {
            balance.opening = books_amount(p->entries, r->range.first - 1, b->today);
        }
        if (balance.opening.owed != 0 || balance.deposit != 0 ||
            books_select(p->entries, r->range).count > 0) {
            r->balances[r->balance_count++] = balance;
        }
    }
}

/* ---- VAT ---- */

static void add_producers(struct books_report *r, const struct books *b, struct arena *a)
{
    r->producers = arena_new(a, b->party_count + 1, sizeof *r->producers);
    for (const struct books_party *p = b->parties; p < b->parties + b->party_count; p++) {
        const struct journal_entries hers = books_select(p->entries, r->range);
        struct books_producer producer = {.party = p};
        for (size_t i = 0; i < hers.count; i++) {
            if (hers.list[i].kind == ENTRY_PRODUCER_SALE) {
                sales_add(&producer.totals, hers.list[i].invoice, a);
            }
        }
        if (producer.totals != NULL) {
            r->producers[r->producer_count++] = producer;
        }
    }
}

static int by_side_and_rate(const void *left, const void *right)
{
    const struct books_vat *a = left;
    const struct books_vat *b = right;
    if (a->purchases != b->purchases) {
        return a->purchases - b->purchases;
    }
    if (a->reverse != b->reverse) {
        return a->reverse - b->reverse;
    }
    return (a->rate < b->rate) - (a->rate > b->rate);
}

static void add_vat(struct books_report *r, struct books_vat part, struct arena *a)
{
    for (size_t i = 0; i < r->vat_count; i++) {
        if (by_side_and_rate(&r->vat[i], &part) == 0) {
            r->vat[i].net += part.net;
            r->vat[i].tax += part.tax;
            if (r->vat[i].net == 0 && r->vat[i].tax == 0) { /* a correction took it all back */
                r->vat[i] = r->vat[--r->vat_count];
            }
            return;
        }
    }
    r->vat = source_grow(a, r->vat, r->vat_count, sizeof part);
    r->vat[r->vat_count++] = part;
}

static void add_entry_vat(struct books_report *r, const struct journal_entry *entry,
                          struct arena *a)
{
    const bool purchases = entry->kind == ENTRY_SELF_BILLED || entry->kind == ENTRY_PURCHASE;
    if (entry->invoice != NULL && !entry->invoice->passes_through) {
        const struct invoice_rates rates = invoice_rates(a, entry->invoice);
        for (const struct bill_rate *x = rates.list; x < rates.list + rates.count; x++) {
            add_vat(r, (struct books_vat){purchases, x->reverse, x->rate, x->net, x->tax}, a);
        }
    } else if (entry->adjustment != NULL && journal_is_taxable(entry->adjustment)) {
        const int64_t sign = purchases ? -1 : 1;
        add_vat(r,
                (struct books_vat){.purchases = purchases,
                                   .reverse = entry->adjustment->reverse,
                                   .rate = entry->adjustment->rate,
                                   .net = sign * entry->net,
                                   .tax = sign * entry->tax},
                a);
    }
}

/* ---- totals ---- */

static void add_flow(struct books_flow *flow, bool in_range, int64_t added, int64_t taken)
{
    if (in_range) {
        flow->added += added;
        flow->taken += taken;
    } else {
        flow->opening += added - taken;
    }
    flow->closing += added - taken;
}

static void add_flows(struct books_report *r, struct journal_entries all)
{
    for (size_t i = 0; i < all.count && all.list[i].day <= r->range.last; i++) {
        const struct journal_entry *entry = &all.list[i];
        const bool in_range = entry->day >= r->range.first;
        const int64_t received = entry->received;
        /* A correction lowers the total that its booking has raised. */
        const bool corrects = entry->payment != NULL && journal_is_correction(entry->payment);
        const bool is_in = (received > 0) != corrects;
        add_flow(&r->bank, in_range, is_in ? received : 0, is_in ? 0 : -received);
        add_flow(&r->vat_due, in_range, entry->tax,
                 entry->role == ROLE_TAX_OFFICE ? entry->owed : 0);
    }
}

struct books_report books_report(const struct books *b, struct books_range range, struct arena *a)
{
    require(range.first <= range.last);
    const struct locale locale = {RULES_ENGLISH, a};
    struct books_report r = {.range = range, .entries = books_select(b->entries, range)};
    add_balances(&r, b, a);
    add_producers(&r, b, a);
    add_flows(&r, b->entries);
    for (size_t i = 0; i < r.entries.count; i++) {
        add_entry_vat(&r, &r.entries.list[i], a);
        for (const struct journal_posting *p = journal_postings(&r.entries.list[i], &locale);
             p != NULL; p = p->next) {
            r.accounts[p->account] += p->cents;
        }
    }
    if (r.vat_count > 1) {
        qsort(r.vat, r.vat_count, sizeof *r.vat, by_side_and_rate);
    }
    require(r.accounts[JOURNAL_BANK] == r.bank.closing - r.bank.opening);
    return r;
}
