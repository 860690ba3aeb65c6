#include "apps/common/bank/statements/bank_report.h"

#include <stdio.h>

#include "apps/common/bank/statements/bank_excess.h"
#include "apps/common/bank/statements/bank_late.h"
#include "apps/common/bank/statements/bank_repeated.h"
#include "apps/common/retention/retention.h"
#include "apps/formats/bank/match_floor.h"
#include "apps/formats/bank/match_recall.h"
#include "cli/common/findings_report.h"
#include "cli/common/show.h"
#include "input/json_access.h"

enum { CORRECTABLE_MAX = 2000 }; /* a page offers them in one list */

struct report {
    struct bank_outcome of;
    struct bank_tables *books;
    const struct camt_statement *last; /* the latest, preferably with balances */
    json_t *booked, *left, *kept, *strays;
    int64_t unbooked_cents; /* left or kept, up to the statements' last day */
    int64_t ledger_cents;   /* booked on the days of the statements, from the floor on */
    int64_t ledger_balance; /* booked up to their last day */
};

/* ---- the sums ---- */

static json_t *booking_json(struct bank_tables *b, const struct match_booking *k)
{
    return json_pack("{s:s,s:s,s:s,s:s*}", "ref", k->ref, "day", bank_tables_day(b, k->day),
                     "amount", bank_tables_amount(b, k->cents), "who", k->who);
}

static json_t *payment_json(struct bank_tables *b, const struct match_booking *k,
                            const struct camt_payment *p)
{
    json_t *j = booking_json(b, k);
    json_object_set_new(j, "name", show_text(bytes_text(p->name)));
    json_object_set_new(j, "iban", show_text(bytes_text(p->iban)));
    json_object_set_new(j, "text", show_text(bytes_text(p->text)));
    return j;
}

static json_t *tell_left(struct report *u, const struct match_booking *k,
                         const struct camt_payment *p, const char *why, bool kept)
{
    json_t *j = payment_json(u->books, k, p);
    json_object_set_new(j, "why", show_text(bytes_text(why)));
    json_array_append_new(kept ? u->kept : u->left, j);
    u->unbooked_cents += k->day <= u->last->closing_day ? k->cents : 0;
    return j;
}

static json_t *with_file(json_t *entry, const struct movement *v)
{
    const char *file = v == NULL || v->statement == NULL ? NULL : camt_file_name(v->statement);
    if (file != NULL) {
        json_object_set_new(entry, "file", show_text(bytes_text(file)));
    }
    return entry;
}

/* Only with several floors: before all of them, nothing is matched. */
static const char *with_expiry(struct report *u, const struct movement *v,
                               const struct camt_payment *p, const char *why)
{
    const struct match *m = u->of.match;
    return v->entry->day < m->floor || match_floor_may_keep(m, v, p)
               ? why
               : arena_printf(&u->books->arena,
                              "%s; it is not kept, since a contract may have deleted its booking",
                              why);
}

static void tell_question(struct report *u, const struct match_left *left)
{
    json_t *choices =
        left->choices[0] == NULL ? NULL : json_pack("[s,s]", left->choices[0], left->choices[1]);
    const char *why = with_expiry(u, left->movement, left->payment, left->why);
    json_t *likely = json_array();
    for (size_t i = 0; i < MATCH_LIKELY_MAX && left->likely[i] != NULL; i++) {
        json_array_append_new(likely, json_string(left->likely[i]));
    }
    json_t *entry = tell_left(u, &left->booking, left->payment, why, left->kept);
    json_object_update_new(with_file(entry, left->movement),
                           json_pack("{s:s*,s:s*,s:s*,s:s*,s:s*,s:s*,s:o*,s:o}", "waits_for",
                                     left->waits_for, "duplicate_of", left->duplicate_of, "cause",
                                     left->cause, "debit_of", left->debit_of, "return_of",
                                     left->return_of, "booked_in", left->booked_in, "choices",
                                     choices, "likely", likely));
}

static void tell_refusal(struct report *u, const struct match_step *s, const char *why)
{
    const char *hint = u->of.match->own_hint;
    if (hint != NULL && s->booking.cents < 0 && s->batch == NULL && s->of == NULL &&
        s->withdrawn == NULL && s->repeats == NULL) {
        why = arena_printf(&u->books->arena, "%s; %s", why, hint);
    }
    why = with_expiry(u, s->movement, s->payment, why);
    with_file(tell_left(u, &s->booking, s->payment, why, s->kept), s->movement);
}

static json_t *report_doubles(struct report *u)
{
    json_t *all = json_array();
    for (size_t i = 0; i < u->of.match->double_count; i++) {
        const struct match_double *d = &u->of.match->doubles[i];
        json_t *j = booking_json(u->books, &d->booking);
        json_set_text(j, "also_for", d->other);
        json_array_append_new(all, j);
        report_warning("the entry %s of %s is booked for both %s and %s; if it is one payment, "
                       "import its statement again for both contracts",
                       d->booking.ref, bank_tables_day(u->books, d->booking.day), d->booking.who,
                       d->other);
    }
    return all;
}

/* Command lines are repeated, so a --skip must not undo what was booked after it was written. */
static json_t *report_not_skipped(const struct match *m)
{
    json_t *refs = json_array();
    for (size_t i = 0; i < m->word_count; i++) {
        const char *ref = m->words[i].ref;
        if (m->words[i].stays_booked) {
            json_array_append_new(refs, json_string(ref));
            report_warning("--skip '%s' changes nothing, because that payment is already "
                           "booked; to take it out, give --undo '%s' instead, or move it with "
                           "--assign '%s=WHO'",
                           ref, ref, ref);
        }
    }
    return refs;
}

static json_t *report_skipped_earlier(struct report *u)
{
    json_t *all = json_array();
    for (size_t i = 0; i < u->of.match->skipped_earlier_count; i++) {
        const struct match_booking *k = &u->of.match->skipped_earlier[i];
        json_array_append_new(all, booking_json(u->books, k));
        report_note("the entry %s of %s, %s, is not booked, because an earlier import had "
                    "--skip or --undo for it; to book it, give --assign '%s=WHO'",
                    k->ref, bank_tables_day(u->books, k->day),
                    bank_tables_amount(u->books, k->cents), k->ref);
    }
    return all;
}

static json_t *report_superfluous(const struct match *m)
{
    json_t *refs = json_array();
    for (const struct match_word *w = m->words; w < m->words + m->word_count; w++) {
        if (w->superfluous) {
            json_array_append_new(refs, json_string(w->ref));
            report_warning("%s changes nothing for '%s', because that payment is already booked",
                           w->to != NULL        ? "--assign"
                           : w->share_count > 0 ? "--split"
                                                : "--distinct",
                           w->ref);
        }
    }
    return refs;
}

static json_t *report_like_orders(struct report *u)
{
    json_t *all = json_array();
    for (size_t i = 0; i < u->of.match->step_count; i++) {
        const struct match_step *s = &u->of.match->steps[i];
        if (s->like_order != NULL && u->of.events[i].refusal == NULL) {
            const char *ref = s->assigned_as != NULL ? s->assigned_as : s->booking.ref;
            json_array_append_new(all,
                                  json_pack("{s:s,s:s}", "ref", ref, "order", s->like_order->id));
            report_warning("%s has the amount of the order %s of %s, which stays open; if it is "
                           "that order, import its statement with --assign '%s=%s'",
                           ref, s->like_order->id, s->booking.who, ref, s->like_order->id);
        }
    }
    return all;
}

/* Without names or accounts, which may be those of erased people. */
static json_t *report_before_floor(struct report *u)
{
    const struct match *m = u->of.match;
    json_t *entries = json_array();
    for (size_t i = 0; i < m->expired_count; i++) {
        json_array_append_new(entries, booking_json(u->books, &m->expired[i]));
    }
    if (m->expired_count > 0) {
        report_note("entries before the retention floor %s are neither booked nor kept; their "
                    "bookings may have been deleted",
                    bank_tables_day(u->books, m->floor));
    }
    return json_pack("{s:s?,s:s,s:o}", "day",
                     m->floor == NO_DAY ? NULL : bank_tables_day(u->books, m->floor), "net",
                     bank_tables_amount(u->books, m->before_floor_cents), "entries", entries);
}

static json_t *report_transfers(struct report *u)
{
    json_t *all = json_array();
    for (size_t i = 0; i < u->of.match->transfer_count; i++) {
        const struct match_transfer *t = &u->of.match->transfers[i];
        json_t *j = booking_json(u->books, &t->booking);
        json_set_text(j, "iban", t->iban);
        json_array_append_new(all, j);
    }
    return all;
}

/* A bank need not mark a return, so it may have been booked as the party's own payment. */
static json_t *correctable_json(struct report *u, const struct match_booking *k, bool is_split)
{
    const struct match_order *o = is_split ? NULL : match_returnable(u->of.match, k);
    json_t *j = booking_json(u->books, k);
    if (o != NULL) {
        json_set_text(j, "return_of", o->id);
    }
    return j;
}

/* Entries of these statements that were booked earlier as one payment, and not as an order. */
static json_t *report_correctable(struct report *u)
{
    const struct match *m = u->of.match;
    const struct bank_bookings *bookings = &u->of.account->bookings;
    json_t *all = json_array();
    struct map ordered;
    map_init(&ordered, 0, 0);
    for (size_t i = 0; i < m->order_count; i++) {
        map_put(&ordered, bytes_text(m->orders[i].ref), u);
    }
    for (size_t i = 0; i < bookings->count && json_array_size(all) < CORRECTABLE_MAX; i++) {
        struct match_booking k = bookings->list[i];
        const size_t size = strcspn(k.ref, "#");
        const bool whole = k.ref[size] == '\0' || k.ref[size + 1] == 'r';
        if (whole && !k.undone && match_explains(m, &k) && k.day >= m->floor &&
            map_get(&ordered, bytes_text(k.ref)) == NULL) {
            k.ref = arena_text(&u->books->arena, bytes_of(k.ref, size));
            json_array_append_new(all, correctable_json(u, &k, false));
        }
    }
    map_done(&ordered);
    return all;
}

/* The same without statements: the latest payments. */
static json_t *report_recent(struct report *u)
{
    size_t count = 0;
    const struct bank_bookings *bookings = &u->of.account->bookings;
    const struct recalled *recent =
        match_recall_all(u->of.match, bookings->list, bookings->count, &u->books->arena, &count);
    json_t *all = json_array();
    for (size_t i = 0; i < count && i < CORRECTABLE_MAX; i++) {
        const struct recalled *r = &recent[i];
        const struct match_booking whole = {
            .ref = r->ref, .who = r->shares[0]->who, .cents = r->cents, .day = r->day};
        json_t *j = correctable_json(u, &whole, match_recall_is_share(r->shares[0]));
        json_t *shares = json_array();
        for (size_t k = 0; k < r->share_count; k++) {
            json_array_append_new(shares, booking_json(u->books, r->shares[k]));
        }
        json_object_set_new(j, "shares", shares);
        json_array_append_new(all, j);
    }
    return all;
}

static json_t *report_left_out(struct report *u)
{
    json_t *all = json_array();
    for (size_t i = 0; i < u->of.match->left_out_count; i++) {
        const struct match_left *one = &u->of.match->left_out[i];
        json_array_append_new(all, payment_json(u->books, &one->booking, one->payment));
    }
    return all;
}

static void tell_step(struct report *u, const struct match_step *s)
{
    const char *what = match_step_is_return(s) ? "returned"
                       : s->of != NULL         ? "undone"
                       : s->batch != NULL      ? s->booking.cents > 0 ? "collected" : "paid"
                       : s->booking.cents > 0  ? "received"
                                               : "charged";
    json_t *j = booking_json(u->books, &s->booking);
    json_set_text(j, "ref", match_ledger_ref(u->of.match, s->booking.ref));
    json_set_text(j, "what", what);
    if (s->kept) {
        json_object_set_new(j, "kept", json_true());
    }
    if (s->batch != NULL) {
        json_set_text(j, "batch", s->batch);
    }
    if (s->withdrawn != NULL) {
        json_set_text(j, "withdrawn_order", s->withdrawn->id);
    }
    if (s->booking.return_code != NULL) {
        json_set_text(j, "reason", s->booking.return_code);
    } else if (s->of != NULL && s->payment->reason[0] != '\0') {
        json_object_set_new(j, "reason", show_text(bytes_text(s->payment->reason)));
    }
    json_array_append_new(u->booked, j);
}

static bool is_covered(const struct camt *c, int32_t day)
{
    for (size_t at = 0; at < camt_read_count(c); at++) {
        if (camt_covers(c, &c->statements[at], day)) {
            return true;
        }
    }
    return false;
}

static void count_booking(struct report *u, const struct match_booking *k)
{
    const struct camt *c = u->of.match->camt;
    bool explained = match_explains(u->of.match, k);
    if (explained || k->day <= u->last->closing_day) {
        u->ledger_balance += k->cents;
    }
    if (match_is_before_floor(u->of.match, k)) {
        return;
    }
    const bool expected = k->account != MATCH_OTHER_ACCOUNT && is_covered(c, k->day);
    if (explained || expected) {
        u->ledger_cents += k->cents;
    }
    if (!explained && !k->undone && expected) {
        json_array_append_new(u->strays, booking_json(u->books, k));
    }
}

/* `balanced`: the ledger has the bank's closing balance, so no payment is missing. */
static json_t *report_assumed(const struct match *m, bool balanced)
{
    struct findings findings = {0};
    json_t *refs = json_array();
    for (size_t i = 0; i < m->assumed_count && !balanced; i++) {
        json_array_append_new(refs, json_string(m->assumed[i]));
        find_warning(&findings, NULL, bytes_text(m->assumed[i]),
                     "counted once; if the file is filtered or covers part of a day, these may be "
                     "further payments: import the whole day at once");
    }
    (void)findings_report(&findings);
    return refs;
}

static bool movements_agree(const struct report *u)
{
    const struct match *m = u->of.match;
    return u->ledger_cents + m->skipped_cents + m->cancelled_cents + m->before_floor_cents ==
           m->in_cents + m->out_cents;
}

/* Deleted bookings leave one sum, without days. All of them precede the floor, since none counts
 * before the bank's day, so that sum belongs to every balance from the floor's eve on. */
static bool closes_after_floor(const struct report *u)
{
    return (int64_t)u->last->closing_day + 1 >= u->of.match->latest_floor;
}

static bool knows_balance(const struct report *u)
{
    return closes_after_floor(u) && u->of.account->hides_forgotten == NULL;
}

/* By how much the bank's closing balance exceeds the ledger's; 0 if it is not known. */
static int64_t balance_difference(const struct report *u)
{
    return u->last->has_balances && knows_balance(u) ? u->last->closing - u->ledger_balance : 0;
}

static void warn_of_hidden_sum(const struct report *u)
{
    if (u->of.account->hides_forgotten != NULL && u->last->has_balances) {
        report_warning("the balances are not compared, because this profile cannot read the sum "
                       "of the deleted bookings; add to the read policy of %s: allow \"The sum of "
                       "forgotten bank entries is public\" on table forgotten to everybody",
                       u->of.account->hides_forgotten);
    }
}

static json_t *make_report(struct report *u)
{
    struct bank_tables *b = u->books;
    const struct match *m = u->of.match;
    const struct camt_statement *last = u->last;
    bool partial = true; /* notifications have no totals to compare */
    size_t pending = 0;
    for (size_t i = 0; i < camt_read_count(m->camt); i++) {
        pending += m->camt->statements[i].pending;
        partial &= m->camt->statements[i].partial;
    }
    for (size_t i = 0; i < m->left_count; i++) {
        tell_question(u, &m->left[i]);
    }
    for (size_t i = 0; i < m->step_count; i++) {
        if (u->of.events[i].refusal != NULL) {
            tell_refusal(u, &m->steps[i], u->of.events[i].refusal);
        } else {
            tell_step(u, &m->steps[i]);
        }
        if (u->of.dry) {
            count_booking(u, &m->steps[i].booking);
        }
    }
    for (size_t i = 0; i < u->of.account->bookings.count; i++) {
        count_booking(u, &u->of.account->bookings.list[i]);
    }
    u->ledger_balance += u->of.account->unread_cents;
    warn_of_hidden_sum(u);
    /* If all that was ever booked is the balance, other statements of these days had the rest. */
    int64_t bank = m->in_cents + m->out_cents;
    bool whole = last->has_balances && knows_balance(u) &&
                 u->ledger_balance + m->skipped_cents == last->closing;
    bool equal = json_array_size(u->left) == 0 && (movements_agree(u) || whole || partial);
    if (equal) {
        json_array_clear(u->strays);
    }
    return json_pack(
        "{s:b,s:I,s:I,s:I,s:O,s:O,s:O,s:{s:s,s:s,s:s,s:s?,s:s?},s:{s:s,s:s?},s:s,s:b,s:O*,s:o}",
        "dry_run", u->of.dry, "statements", (json_int_t)camt_read_count(m->camt), "there",
        (json_int_t)m->there, "pending", (json_int_t)pending, "booked", u->booked, "left", u->left,
        "ledger_only", u->strays, "bank", "in", bank_tables_amount(b, m->in_cents), "out",
        bank_tables_amount(b, -m->out_cents), "net", bank_tables_amount(b, bank), "balance",
        last->has_balances ? bank_tables_amount(b, last->closing) : NULL, "day",
        last->has_balances || last->count > 0 ? bank_tables_day(b, last->closing_day) : NULL,
        "ledger", "net", bank_tables_amount(b, u->ledger_cents), "balance",
        knows_balance(u) ? bank_tables_amount(b, u->ledger_balance) : NULL, "skipped",
        bank_tables_amount(b, m->skipped_cents), "equal", equal, "mapping", u->of.mapping,
        "assumed_duplicates", report_assumed(m, whole));
}

/* ---- for people ---- */

void bank_report_print_unbooked(const json_t *list, const char *label)
{
    JSON_EACH (one, list) {
        printf("%s %16s  %s  %s", json_get_text(one, "day"), json_get_text(one, "amount"), label,
               json_get_text(one, "ref"));
        const char *const SAID[] = {json_get_text(one, "name"), json_get_text(one, "iban"),
                                    json_get_text(one, "text")};
        for (size_t k = 0; k < sizeof SAID / sizeof *SAID; k++) {
            printf("%s%s", SAID[k][0] == '\0' ? "" : ", ", SAID[k]);
        }
        printf("\n    %s\n", json_get_text(one, "why"));
    }
}

static void print_lines(const struct report *u, const json_t *r)
{
    const json_t *transfers = json_object_get(r, "own_transfers");
    const json_t *expired = json_object_get(json_object_get(r, "before_floor"), "entries");
    size_t i;
    json_t *one;
    json_array_foreach(u->booked, i, one)
    {
        printf("%s %16s  %-9s %-20s %s%s%s\n", json_get_text(one, "day"),
               json_get_text(one, "amount"), json_get_text(one, "what"), json_get_text(one, "who"),
               json_get_text(one, "ref"),
               json_get_text(one, "reason")[0] == '\0' ? "" : ", reason ",
               json_get_text(one, "reason"));
    }
    json_array_foreach(transfers, i, one)
    {
        printf("%s %16s  skipped   %s, a transfer between this and the contract's account %s\n",
               json_get_text(one, "day"), json_get_text(one, "amount"), json_get_text(one, "ref"),
               json_get_text(one, "iban"));
    }
    json_array_foreach(expired, i, one)
    {
        printf("%s %16s  before the retention floor  %s\n", json_get_text(one, "day"),
               json_get_text(one, "amount"), json_get_text(one, "ref"));
    }
    bank_report_print_unbooked(u->left, "NOT BOOKED");
    bank_report_print_unbooked(u->kept, "STILL NOT BOOKED");
    json_array_foreach(u->strays, i, one)
    {
        printf("%s %16s  ONLY IN THE LEDGER  %s, %s\n"
               "    it may be on another statement or account; only if no bank had it, undo it "
               "with the event bank_returned\n",
               json_get_text(one, "day"), json_get_text(one, "amount"), json_get_text(one, "ref"),
               json_get_text(one, "who"));
    }
}

static void print_difference(const struct report *u)
{
    struct bank_tables *b = u->books;
    const int64_t rest = balance_difference(u) - u->unbooked_cents;
    printf(" for these days, but the balances differ by %s:\n",
           bank_tables_amount(b, balance_difference(u)));
    if (u->unbooked_cents != 0) {
        printf("    %s is still not booked\n", bank_tables_amount(b, u->unbooked_cents));
    }
    if (rest != 0) {
        printf("    %s is skipped money, a rejected order that is taken back on another day, money "
               "from before the contract or of another account, or on a missing statement%s\n",
               bank_tables_amount(b, rest),
               u->of.match->latest_floor == NO_DAY
                   ? ""
                   : "; or it was still unbooked when `retention run` deleted its entry");
    }
}

static void print_sums(const struct report *u, const json_t *r)
{
    const json_t *bank = json_object_get(r, "bank");
    const json_t *ledger = json_object_get(r, "ledger");
    const bool equal = json_get_bool(r, "equal");
    printf("%-8s %18s %18s\n", "", "MOVED", json_get_text(bank, "day"));
    printf("%-8s %18s %18s\n", "bank", json_get_text(bank, "net"), json_get_text(bank, "balance"));
    printf("%-8s %18s %18s\n", "ledger", json_get_text(ledger, "net"),
           json_get_text(ledger, "balance"));
    if (u->of.match->skipped_cents != 0) {
        printf("%-8s %18s\n", "skipped", json_get_text(r, "skipped"));
    }
    if (u->of.match->cancelled_cents != 0) {
        printf("%-8s %18s\n", "rejected", json_get_text(r, "cancelled"));
    }
    if (u->of.match->before_floor_cents != 0) {
        printf("%-8s %18s\n", "too old", json_get_text(json_object_get(r, "before_floor"), "net"));
    }
    if (!closes_after_floor(u)) {
        printf("the ledger has no balance for %s: of the bookings before the retention floor %s, "
               "only the sum is retained\n",
               bank_tables_day(u->books, u->last->closing_day),
               bank_tables_day(u->books, u->of.match->latest_floor));
    }
    if (!closes_after_floor(u) && u->last->closing_day < u->of.match->floor) {
        return; /* nothing was compared */
    }
    if (equal && !movements_agree(u)) {
        printf("the movements differ, %s\n",
               u->last->has_balances
                   ? "but the closing balances agree: these days have entries on other statements"
                   : "because notifications do not list all entries");
        return;
    }
    printf("the bank's sums %s%s%s the ledger's", u->of.dry ? "would" : "are", equal ? "" : " NOT",
           u->of.dry ? " be" : "");
    if (equal && balance_difference(u) != 0) {
        print_difference(u);
    } else {
        putchar('\n');
    }
}

static void print_report(const struct report *u, const json_t *r)
{
    json_int_t pending = json_get_int(r, "pending");
    bank_status_print(r);
    print_lines(u, r);
    printf("%zu %s, %zu there already, %zu not booked", json_array_size(u->booked),
           u->of.dry ? "would be booked" : "booked", u->of.match->there, json_array_size(u->left));
    if (u->of.match->expired_count > 0) {
        printf(", %zu before the retention floor", u->of.match->expired_count);
    }
    if (pending > 0) {
        printf(", %lld pending at the bank", (long long)pending);
    }
    if (json_array_size(u->kept) > 0) {
        printf(", %zu kept from earlier imports", json_array_size(u->kept));
    }
    putchar('\n');
    if (camt_read_count(u->of.match->camt) > 0) {
        print_sums(u, r);
    }
}

static const struct camt_statement *last_statement(const struct camt *c)
{
    static const struct camt_statement NONE = {.closing_day = INT32_MAX};
    const struct camt_statement *last = camt_read_count(c) > 0 ? c->statements : &NONE;
    for (size_t i = 1; i < camt_read_count(c); i++) {
        const struct camt_statement *s = &c->statements[i];
        if (s->has_balances || s->closing_day > last->closing_day) {
            last = s;
        }
    }
    return last;
}

bool bank_report_print(const struct bank_outcome *outcome)
{
    struct report u = {.of = *outcome,
                       .books = outcome->account->tables,
                       .last = last_statement(outcome->match->camt),
                       .booked = json_array(),
                       .left = json_array(),
                       .kept = bank_kept_unmatched(outcome->kept, outcome->match),
                       .strays = json_array()};
    json_auto_t *report = make_report(&u);
    const bool equal = json_get_bool(report, "equal");
    const bool settled = bank_status_report(outcome->status, !outcome->has_files, report) &&
                         (outcome->has_files || json_array_size(u.kept) == 0);
    json_object_update_new(
        report,
        json_pack("{s:s,s:O,s:s,s:s}", "account", outcome->account->iban, "kept", u.kept,
                  "cancelled", bank_tables_amount(u.books, outcome->match->cancelled_cents),
                  "balance_difference", bank_tables_amount(u.books, balance_difference(&u))));
    json_object_set_new(report, "double_bookings", report_doubles(&u));
    json_object_set_new(report, "not_skipped", report_not_skipped(outcome->match));
    json_object_set_new(report, "skipped_earlier", report_skipped_earlier(&u));
    json_object_set_new(report, "superfluous", report_superfluous(outcome->match));
    json_object_set_new(report, "like_orders", report_like_orders(&u));
    json_object_set_new(report, "before_floor", report_before_floor(&u));
    json_object_set_new(report, "own_transfers", report_transfers(&u));
    json_object_set_new(report, "repeated_orders",
                        bank_repeated_report(outcome->account, outcome->match));
    json_object_set_new(
        report, "excess_orders",
        bank_excess_after_import(outcome->account, outcome->match, outcome->events, outcome->dry));
    json_object_set_new(report, "movements_agree", json_boolean(movements_agree(&u)));
    json_object_set(report, "other_contracts", outcome->account->others);
    json_object_set_new(report, "late",
                        bank_late_report(outcome->account, outcome->match, outcome->events));
    if (outcome->dry) {
        json_object_set_new(report, "correctable",
                            outcome->has_files ? report_correctable(&u) : report_recent(&u));
        json_object_set_new(report, "left_out", report_left_out(&u));
    }
    if (u.books->settings.json) {
        show_json_line(json_incref(report));
    } else {
        print_report(&u, report);
    }
    json_decref(u.booked);
    json_decref(u.left);
    json_decref(u.kept);
    json_decref(u.strays);
    return equal && settled;
}
