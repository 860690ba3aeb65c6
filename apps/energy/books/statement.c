#include "apps/energy/books/statement.h"

#include "apps/common/letters/letters.h"
#include "apps/energy/billing/bill_source.h"
#include "apps/energy/books/books_fetch.h"
#include "apps/formats/text/day_text.h"
#include "base/scoped.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

struct statement {
    const struct books_party *party;
    int32_t today;
    struct books_range range; /* ends today at the latest */
    struct journal_entries entries;
    int64_t opening, closing;
    int64_t balance;     /* with all entries */
    int64_t deposit;     /* today */
    int32_t balance_day; /* today, unless an entry is dated later */
    struct books_request request;
    struct dues_case dues;
    int64_t failed_debit; /* 0 unless she is asked to pay after one */
    bool is_reminder;
};

/* Whether the office took that payment out of her account again. */
static bool is_taken_out_by(const struct journal_entry *booked, const struct journal_entry *undo)
{
    if (booked->payment == NULL || undo->payment == NULL || !booked->payment->undone ||
        booked->payment->reversal || !undo->payment->reversal || booked->owed != -undo->owed) {
        return false;
    }
    const size_t size = strcspn(undo->payment->reference, "#");
    return journal_is_correction(undo->payment) &&
           strcspn(booked->payment->reference, "#") == size &&
           strncmp(booked->payment->reference, undo->payment->reference, size) == 0;
}

/* A payment that was booked for her by mistake was never hers, and is no business of hers. */
static struct journal_entries without_mistakes(struct journal_entries all, struct arena *a)
{
    struct journal_entry *kept = arena_new(a, all.count + 1, sizeof *kept);
    size_t count = 0;
    for (size_t i = 0; i < all.count; i++) {
        size_t k = all.list[i].payment == NULL ? 0 : count;
        while (k > 0 && !is_taken_out_by(&kept[k - 1], &all.list[i])) {
            k--;
        }
        if (k == 0) {
            kept[count++] = all.list[i];
        } else {
            memmove(&kept[k - 1], &kept[k], (count - k) * sizeof *kept);
            count--;
        }
    }
    return (struct journal_entries){.list = kept, .count = count};
}

/* Without a period: this year, and back to the oldest debt. */
static struct statement statement_of(const struct books_party *p, const struct books_range *period,
                                     const struct books *b)
{
    const int32_t today = b->today;
    struct statement st = {.party = p, .today = today, .range = {today, today}};
    if (period != NULL) {
        st.range = (struct books_range){period->first, period->last < today ? period->last : today};
    } else {
        const int32_t debt = books_oldest_debt(p->entries);
        while (civil_day_split(st.range.first - 1).year == civil_day_split(today).year) {
            st.range.first--;
        }
        if (debt != NO_DAY && debt < st.range.first) {
            st.range.first = debt;
        }
        if (st.range.first < b->floor) {
            st.range.first = b->floor;
        }
    }
    st.entries = books_select(p->entries, st.range);
    st.opening = books_amount(p->entries, st.range.first - 1, today).owed;
    st.closing = books_amount(p->entries, st.range.last, today).owed;
    st.balance = books_amount(p->entries, INT32_MAX, today).owed;
    const int32_t latest = p->entries.count > 0 ? p->entries.list[p->entries.count - 1].day : today;
    st.balance_day = latest > today ? latest : today;
    st.deposit = books_deposit(p->entries, today);
    st.request = books_request(p, today);
    st.failed_debit = st.request.overdue + st.request.not_due > 0 ? books_failed_debit(p) : 0;
    return st;
}

/* ---- the letter ---- */

static const char *word(const struct document *d, const struct translation *w)
{
    return locale_word(&d->locale, w);
}

static const char *entry_text(const struct document *d, const struct journal_entry *entry)
{
    const struct locale *locale = &d->locale;
    if (entry->payment != NULL) {
        const struct translation *own = entry->kind == ENTRY_RECEIPT ? SAY_RECEIVED : SAY_PAID_OUT;
        return journal_payment_text(locale, entry->payment,
                                    entry->kind == ENTRY_RETURN ? SAY_RETURNED : own);
    }
    const char *text = journal_entry_text(locale, entry);
    if (entry->invoice != NULL) {
        text = arena_printf(locale->arena, "%s %s", text, entry->reference);
        if (entry->kind == ENTRY_PRODUCER_SALE) {
            text = SAID(locale, SAY_YOUR_SALE, text);
        } else if (entry->invoice->passes_through) {
            text = SAID(locale, SAY_FROM_PRODUCER, text,
                        contact_clean(locale->arena, &entry->invoice->seller).name);
        }
        text = arena_printf(locale->arena, "%s\n%s – %s", text,
                            locale_date(locale, entry->invoice->first),
                            locale_date(locale, entry->invoice->last));
    }
    return entry->owed <= 0 || entry->due == NO_DAY
               ? text
               : arena_printf(locale->arena, "%s\n%s", text,
                              SAID(locale, SAY_DUE_ON, locale_date(locale, entry->due)));
}

static void put_balance(struct document *d, int32_t day, int64_t cents)
{
    DOCUMENT_ROW(d, STYLE_STRONG, SAID(&d->locale, SAY_BALANCE_ON, locale_day(&d->locale, day)),
                 locale_money(&d->locale, cents));
}

static void put_entries(struct document *d, const struct statement *st)
{
    const struct locale *locale = &d->locale;
    int64_t balance = st->opening;
    document_table(d, "llrr");
    DOCUMENT_ROW(d, STYLE_HEADING, word(d, LABEL_DATE), word(d, SAY_DESCRIPTION),
                 word(d, SAY_AMOUNT), word(d, SAY_BALANCE));
    DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_OPENING), locale_money(locale, balance));
    for (size_t i = 0; i < st->entries.count; i++) {
        const struct journal_entry *entry = &st->entries.list[i];
        balance += entry->owed;
        DOCUMENT_ROW(d, STYLE_NORMAL, locale_date(locale, entry->day), entry_text(d, entry),
                     locale_money(locale, entry->owed), locale_money(locale, balance));
    }
    put_balance(d, st->range.last, st->closing);
    if (st->balance != st->closing) {
        DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_LATER_ENTRIES),
                     locale_money(locale, st->balance - st->closing), "");
        put_balance(d, st->balance_day, st->balance);
    }
    if (st->request.overdue > 0) {
        DOCUMENT_ROW(d, STYLE_NORMAL, word(d, SAY_OVERDUE),
                     locale_money(locale, st->request.overdue));
    }
}

static void put_amount(struct document *d, const struct translation *sentence, int64_t cents)
{
    if (cents > 0) {
        document_text(d, STYLE_NORMAL, SAID(&d->locale, sentence, locale_money(&d->locale, cents)));
    }
}

/* One amount with one deadline: what is overdue, or else what is not due yet. */
static int64_t requested(const struct statement *st)
{
    return st->request.overdue > 0 ? st->request.overdue : st->request.not_due;
}

static void put_payment(struct document *d, const struct statement *st)
{
    const struct locale *locale = &d->locale;
    const struct books_party *p = st->party;
    const struct books_request *request = &st->request;
    /* A mandate that `bank export` would not use is blank here. */
    if (request->pay_by != NO_DAY && payment_has_mandate(d) && !d->no_payment) {
        document_text(d, STYLE_NORMAL,
                      SAID(locale, SAY_REMINDED_DEBIT, locale_day(locale, p->reminded)));
    } else if (request->pay_by != NO_DAY) {
        document_text(d, STYLE_NORMAL,
                      SAID(locale, SAY_REMINDED, locale_day(locale, p->reminded),
                           locale_day(locale, request->pay_by)));
    }
    if (st->failed_debit == 0 || request->overdue > 0) {
        put_amount(d, SAY_NOT_DUE, request->not_due);
    }
    bool pays = false;
    bool transfers = false;
    for (size_t i = 0; i < st->dues.count; i++) {
        pays |= st->dues.payments[i].cents > 0;
        transfers |= st->dues.payments[i].method == PAYMENT_TRANSFER;
    }
    if (!pays) {
        document_text(d, STYLE_STRONG, document_phrase(d, PHRASE_NOTHING_TO_PAY));
    }
    payment_put(d, st->dues.payments, st->dues.count);
    if (transfers && !d->no_payment &&
        !payment_any(st->dues.payments, st->dues.count, PAYMENT_DEBIT)) {
        DOCUMENT_ROW(d, STYLE_SMALL, document_phrase(d, PHRASE_NOT_DEBITED));
    }
    if (transfers) {
        document_text(d, STYLE_SMALL, word(d, SAY_PAID_MEANWHILE));
    }
}

static void compose(struct document *d, const struct statement *st)
{
    const struct locale *locale = &d->locale;
    document_title(d, word(d, st->is_reminder ? SAY_REMINDER : SAY_STATEMENT));
    document_fact(d, document_phrase(d, PHRASE_MEMBER), st->party->party);
    put_amount(d, SAY_DEBIT_FAILED, st->failed_debit);
    if (st->failed_debit > 0) {
        document_text(d, STYLE_NORMAL, payment_return_reason(d, st->dues.payments, st->dues.count));
    }
    if (st->is_reminder) {
        put_amount(d, SAY_REMINDER_LEAD, st->request.overdue);
    }
    if (st->failed_debit > 0) { /* what she has to do belongs on the first page */
        put_payment(d, st);
    }
    document_text(d, STYLE_NORMAL,
                  SAID(locale, SAY_STATEMENT_LEAD, locale_day(locale, st->range.first),
                       locale_day(locale, st->range.last)));
    put_entries(d, st);
    put_amount(d, SAY_DEPOSIT_HELD, st->deposit);
    if (st->failed_debit <= 0) {
        put_payment(d, st);
    }
}

/* ---- issuing ---- */

/* All that the letter shows of the ledger, in any language. A stored format. */
static const char *state_of(struct arena *a, const struct statement *st)
{
    struct buf state;
    buf_init_in(&state, a, SIZE_MAX / 2);
    buf_printf(&state, "%d %d %lld %lld %lld %lld %lld %lld %d", st->range.first, st->range.last,
               (long long)st->opening, (long long)st->balance, (long long)st->request.overdue,
               (long long)st->request.not_due, (long long)st->party->being_collected,
               (long long)st->party->being_paid, st->request.pay_by);
    for (size_t i = 0; i < st->entries.count; i++) {
        const struct journal_entry *entry = &st->entries.list[i];
        buf_printf(&state, "; %d %s %lld %s", entry->day, journal_kind_key(entry->kind),
                   (long long)entry->owed,
                   entry->adjustment == NULL ? "" : entry->adjustment->reason);
    }
    if (st->deposit != 0) {
        buf_printf(&state, "; held %lld", (long long)st->deposit);
    }
    if (st->failed_debit != 0) {
        buf_printf(&state, "; failed %lld", (long long)st->failed_debit);
    }
    return arena_text(a, buf_bytes(&state));
}

/* Each day's letter is a document of its own, since a later one does not replace it. */
static err write_statement(struct letters *l, struct statement *st, const char *period)
{
    struct arena *a = &l->arena;
    const char *party = st->party->party;
    const char *name = arena_printf(a, "%s-%s%s%s-%s", day_to_text(a, l->date), period,
                                    period[0] == '\0' ? "" : "-",
                                    st->is_reminder ? "reminder" : "statement", party);
    struct dues_cases cases = {0};
    struct dues *dues = issuing_dues(&l->issuing, st->today);
    if (dues == NULL) {
        return err_fail(&l->session.why, ERR_INVALID,
                        "%s has no bank_order; see docs/reference/bank.md", l->contract);
    }
    TRY(dues_of_party(dues, party, a, &cases));
    st->dues = cases.list[0];
    const struct letter letter = {.id = {"statement", name, party, ""},
                                  .state = state_of(a, st),
                                  .asks_payment =
                                      requested(st) > 0 || st->party->being_collected > 0,
                                  .dues = &st->dues};
    TRY(letters_begin(l, &letter));
    compose(&l->document, st);
    l->total_cents += requested(st);
    return letters_end(l, name);
}

static err check_recipients(struct letters *l, const struct books *b)
{
    for (size_t i = 0; i < l->to.count; i++) {
        size_t k = 0;
        while (k < b->party_count && strcmp(b->parties[k].party, l->to.items[i]) != 0) {
            k++;
        }
        if (k == b->party_count) {
            return err_fail(&l->session.why, ERR_NOT_FOUND,
                            "%s has no member '%s' whose account this profile reads", l->contract,
                            l->to.items[i]);
        }
    }
    return err_ok();
}

static err write_selected(struct letters *l, struct arena *a)
{
    const struct bill_options options = {.members = l->to, .local = l->local};
    const struct books_query query = {&options, &l->issuing.list.people, NULL};
    struct books_range period = {NO_DAY, NO_DAY};
    const char *period_name = "";
    struct books b;
    if (l->selection != NULL) {
        TRY(books_parse_period(l->selection, a, &period, &period_name, &l->session.why));
    }
    TRY(books_fetch(&l->law, &query, a, &b));
    TRY(check_recipients(l, &b));
    if (l->selection != NULL) {
        TRY(books_check_range(&l->law, &b, &period));
    }
    if (period.first > b.today) {
        return err_fail(&l->session.why, ERR_INVALID, "%s has not begun yet", period_name);
    }
    if (b.partial && l->to.count == 0) {
        session_note_filtered(
            "letters to other members are missing; the organiser's profile reads all");
    }
    const int64_t smallest_debt =
        rules_term_number(law_today(&l->law), bytes_text("smallest_debt"), b.today);
    for (const struct books_party *p = b.parties; p < b.parties + b.party_count; p++) {
        struct statement st = statement_of(p, l->selection == NULL ? NULL : &period, &b);
        st.entries = without_mistakes(st.entries, a);
        st.is_reminder = l->overdue;
        const bool pursued = st.request.overdue > 0 && st.request.overdue >= smallest_debt;
        if (l->overdue ? pursued : st.opening != 0 || st.deposit != 0 || st.entries.count > 0) {
            TRY(write_statement(l, &st, period_name));
        }
    }
    return err_ok();
}

static err write_statements(struct letters *l)
{
    SCOPED(arena) a = arena_empty(BILL_ARENA_MAX);
    return write_selected(l, &a);
}

/* It names the producers who have sold to her. */
const struct letter_kind LETTER_STATEMENT = {"statement", "organiser", write_statements, true};
