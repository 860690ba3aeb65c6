#include "apps/energy/books/books_json.h"

#include "cli/common/show.h"
#include "rules/model/civil.h"

json_t *books_json_day(int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    return day == NO_DAY ? json_null() : json_stringn(text, civil_day_print(day, text));
}

static json_t *text_json(const char *text)
{
    return text == NULL || text[0] == '\0' ? json_null() : show_text(bytes_text(text));
}

static json_t *rate_json(struct arena *a, int64_t rate)
{
    return rate == FIGURE_UNKNOWN ? json_null()
                                  : json_string(locale_digits(a, rate, RATE_DECIMALS, 0));
}

static json_t *account_json(const struct journal_chart *chart, enum journal_account account,
                            int64_t cents)
{
    return json_pack("{ss so sI}", "account", journal_account_key(account), "number",
                     text_json(chart->numbers[account]), "cents", (json_int_t)cents);
}

static json_t *entry_json(const struct journal_entry *entry, const struct journal_chart *chart,
                          const struct locale *locale)
{
    const struct invoice *in = entry->invoice;
    const struct journal_payment *payment = entry->payment;
    json_t *postings = json_array();
    for (const struct journal_posting *p = journal_postings(entry, locale); p != NULL;
         p = p->next) {
        json_t *posting = account_json(chart, p->account, p->cents);
        json_object_set_new(posting, "vat_pct", rate_json(locale->arena, p->rate));
        json_object_set_new(posting, "party", text_json(p->party));
        json_array_append_new(postings, posting);
    }
    const struct contact seller =
        entry->kind == ENTRY_PRODUCER_INVOICE ? in->seller : (struct contact){0};
    return json_pack("{so so ss ss so so so so so so so sI sI sI sI so so so}", "date",
                     books_json_day(entry->day), "bank_date",
                     books_json_day(payment == NULL ? NO_DAY : payment->day - payment->days_late),
                     "kind", journal_kind_key(entry->kind), "party", entry->party, "name",
                     text_json(entry->name), "text", text_json(journal_entry_text(locale, entry)),
                     "number", text_json(in == NULL ? NULL : in->number), "cites",
                     text_json(in == NULL ? NULL : in->corrects), "due", books_json_day(entry->due),
                     "reference", text_json(payment == NULL ? NULL : payment->reference), "reason",
                     text_json(entry->adjustment == NULL ? NULL : entry->adjustment->reason),
                     "net_cents", (json_int_t)entry->net, "vat_cents", (json_int_t)entry->tax,
                     "owed_cents", (json_int_t)entry->owed, "bank_cents",
                     (json_int_t)(payment == NULL ? 0 : payment->cents), "postings", postings,
                     "seller", text_json(seller.party), "seller_name", text_json(seller.name));
}

static json_t *balance_json(const struct books_balance *b)
{
    const struct books_party *p = b->party;
    return json_pack("{ss so sI sI sI sI sI sI sI}", "party", p->party, "name", text_json(p->name),
                     "opening_cents", (json_int_t)b->opening.owed, "opening_overdue_cents",
                     (json_int_t)b->opening.overdue, "closing_cents", (json_int_t)b->closing.owed,
                     "overdue_cents", (json_int_t)b->closing.overdue, "being_collected_cents",
                     (json_int_t)p->being_collected, "being_paid_cents", (json_int_t)p->being_paid,
                     "deposit_cents", (json_int_t)b->deposit);
}

static json_t *vat_json(struct arena *a, const struct books_vat *v)
{
    return json_pack("{ss so sb sI sI}", "side", v->purchases ? "purchases" : "sales", "vat_pct",
                     rate_json(a, v->rate), "reverse_charge", v->reverse, "net_cents",
                     (json_int_t)v->net, "vat_cents", (json_int_t)v->tax);
}

static json_t *producers_json(const struct books_report *r, struct arena *a)
{
    json_t *all = json_array();
    for (const struct books_producer *p = r->producers; p < r->producers + r->producer_count; p++) {
        for (const struct sales_total *t = p->totals; t != NULL; t = t->next) {
            json_t *row =
                json_pack("{ss so}", "party", p->party->party, "name", text_json(p->party->name));
            json_object_update_new(row, sales_total_json(t, a));
            json_array_append_new(all, row);
        }
    }
    return all;
}

static json_t *flow_json(const struct books_flow *flow, const char *added, const char *taken)
{
    return json_pack("{sI sI sI sI}", "opening_cents", (json_int_t)flow->opening, added,
                     (json_int_t)flow->added, taken, (json_int_t)flow->taken, "closing_cents",
                     (json_int_t)flow->closing);
}

json_t *books_json_entries(const struct books_report *r, const struct journal_chart *chart,
                           const struct locale *locale)
{
    json_t *entries = json_array();
    for (size_t i = 0; i < r->entries.count; i++) {
        json_array_append_new(entries, entry_json(&r->entries.list[i], chart, locale));
    }
    return entries;
}

json_t *books_json_summary(const struct books_report *r, const struct journal_chart *chart,
                           const struct locale *locale)
{
    json_t *parties = json_array();
    json_t *vat = json_array();
    json_t *accounts = json_array();
    json_t *names = json_object();
    for (size_t i = 0; i < r->balance_count; i++) {
        json_array_append_new(parties, balance_json(&r->balances[i]));
    }
    for (size_t i = 0; i < r->vat_count; i++) {
        json_array_append_new(vat, vat_json(locale->arena, &r->vat[i]));
    }
    for (enum journal_account i = 0; i < JOURNAL_ACCOUNTS; i++) {
        json_object_set_new(names, journal_account_key(i),
                            text_json(journal_account_name(locale, i)));
        if (r->accounts[i] != 0) {
            json_array_append_new(accounts, account_json(chart, i, r->accounts[i]));
        }
    }
    return json_pack("{so so so so so so so so so}", "from", books_json_day(r->range.first), "to",
                     books_json_day(r->range.last), "parties", parties, "vat", vat, "vat_due",
                     flow_json(&r->vat_due, "charged_cents", "paid_cents"), "bank",
                     flow_json(&r->bank, "in_cents", "out_cents"), "accounts", accounts,
                     "account_names", names, "producers", producers_json(r, locale->arena));
}
