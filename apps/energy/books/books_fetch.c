#include "apps/energy/books/books_fetch.h"

#include <stdlib.h>

#include "apps/common/people/contacts.h"
#include "apps/common/retention/retention.h"
#include "apps/energy/billing/payments.h"
#include "apps/energy/billing/seller.h"
#include "apps/energy/import/community.h"
#include "base/limits.h"
#include "base/require.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

enum {
    KEY_BYTES_MAX = 1 << 12,
    DAY_S = 86400,
    FRIDAY = 5,
    WEEK_DAYS = 7,
    YEAR_MIN = 2000,
    YEAR_MAX = 2200,
    ATTEMPTS = 3, /* the tables are read one by one, and an event may come between two */
};

struct fetch {
    struct law *law;
    const struct books_query *query;
    struct bill_source source;
    struct arena *arena;
    struct payment_roles roles;
    struct state_cache *mirror;
    struct map parties; /* struct books_party, also for the roles */
    struct document_rows_index index;
    struct seller_document *first, **end;
    struct journal journal;
    struct journal_adjustment *adjustments;
    struct journal_carried *carried;
    struct books books;
};

err books_parse_period(const char *text, struct arena *a, struct books_range *ret,
                       const char **ret_name, struct errtext *reterr)
{
    struct seller_period period;
    if (!seller_period_parse(text, &period) || civil_day_split(period.first).year < YEAR_MIN ||
        civil_day_split(period.first).year > YEAR_MAX) {
        return err_fail(reterr, ERR_INVALID,
                        "a period is written 2026-07, 2026-Q3 or 2026, not '%s'", text);
    }
    *ret = (struct books_range){period.first, seller_month(period, period.months) - 1};
    *ret_name = seller_period_text(a, period);
    return err_ok();
}

int32_t books_today(const struct law *law)
{
    const struct civil_time now = {.seconds = (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S)};
    int32_t today = 0;
    if (civil_time_day(now, contract_zone(law_today(law)), &today) != NUM_OK) {
        today = (int32_t)(now.seconds / DAY_S);
    }
    return today;
}

/* ---- rows ---- */

static const char *copy_field(struct fetch *f, struct table_row *row, const char *name)
{
    return field_has(row, name) ? arena_text(f->arena, bytes_text(field_text(row, name))) : NULL;
}

/* NULL if the query excludes her. */
static struct books_party *party_named(struct fetch *f, const char *name)
{
    struct books_party *p = map_get(&f->parties, bytes_text(name));
    if (p == NULL && option_selects(&f->query->options->members, name)) {
        p = arena_new(f->arena, 1, sizeof *p);
        p->party = arena_text(f->arena, bytes_text(name));
        p->name = contacts_find(f->query->people, p->party, f->arena).name;
        p->reminded = p->pay_by = NO_DAY;
        (void)map_put(&f->parties, bytes_text(name), p);
    }
    return p;
}

static struct books_party *party_of(struct fetch *f, struct table_row *row)
{
    return party_named(f, field_text(row, "who"));
}

static void on_member(void *ctx, struct table_row *row)
{
    (void)party_of(ctx, row);
}

static struct contact contact_of(struct fetch *f, const char *party)
{
    const struct books_party *p = map_get(&f->parties, bytes_text(party));
    return (struct contact){.party = party, .name = p == NULL ? NULL : p->name};
}

/* A member also reads the documents of those who trade with her, but not their accounts. */
static bool concerns_query(struct fetch *f, struct table_row *row)
{
    if (!field_has(row, "producer")) {
        return party_of(f, row) != NULL;
    }
    const char *producer = field_text(row, "producer");
    if (f->query->whole != NULL) {
        return party_of(f, row) != NULL && party_named(f, producer) != NULL;
    }
    return map_get(&f->parties, bytes_text(field_text(row, "who"))) != NULL ||
           map_get(&f->parties, bytes_text(producer)) != NULL;
}

static void on_document(void *ctx, struct table_row *row)
{
    struct fetch *f = ctx;
    if (!concerns_query(f, row)) {
        return;
    }
    struct seller_document *d = document_rows_add(&f->index, row);
    *(d->invoice.self_billed ? &d->invoice.seller : &d->invoice.buyer) = contact_of(f, d->who);
    if (d->producer != NULL) {
        /* Her account may be hidden or not selected, but the invoice names her. */
        d->invoice.seller = contacts_find(f->query->people, d->producer, f->arena);
    }
    *f->end = d;
    f->end = &d->next;
    f->journal.invoice_count++;
}

static void on_line(void *ctx, struct table_row *row)
{
    struct fetch *f = ctx;
    document_rows_add_line(&f->index, row);
}

/* A late correction has the time of an invoice, and a weekend moves it to Monday. Version 2 did
 * not record that day. */
static int32_t adjustment_due(const struct fetch *f, enum journal_kind kind, int32_t day)
{
    const int64_t due =
        day + rules_term_number(law_today(f->law), bytes_text("payment_days"), books_today(f->law));
    if ((kind != ENTRY_SALE && kind != ENTRY_PURCHASE) || !civil_day_valid(due)) {
        return NO_DAY;
    }
    const int32_t weekday = civil_day_weekday((int32_t)due);
    return (int32_t)due + (weekday > FRIDAY ? WEEK_DAYS + 1 - weekday : 0);
}

static void add_adjustment(struct fetch *f, const struct books_party *p,
                           struct journal_adjustment x)
{
    const size_t at = f->journal.adjustment_count++;
    x.party = p->party;
    x.name = p->name;
    f->adjustments = source_grow(f->arena, f->adjustments, at, sizeof *f->adjustments);
    f->adjustments[at] = x;
}

/* A write-off with several VAT rates has an entry for each. */
static void add_parts(struct fetch *f, const struct books_party *p, struct table_row *row,
                      struct journal_adjustment whole)
{
    JSON_EACH (fields, json_object_get(row->fields, "parts")) {
        struct table_row part = {.json = row->json, .fields = fields};
        struct journal_adjustment x = whole;
        x.owed = -field_money(&part, "amount");
        x.tax = -field_money(&part, "vat");
        x.rate = field_rate(&part, "rate");
        x.reverse = whole.reverse && x.rate == 0;
        if (part.fault != NULL) {
            field_reject(row, "parts");
        }
        add_adjustment(f, p, x);
    }
}

static void on_adjustment(void *ctx, struct table_row *row)
{
    struct fetch *f = ctx;
    const struct books_party *p = party_of(f, row);
    enum journal_kind kind = ENTRY_OPENING;
    while (kind < ENTRY_KINDS && strcmp(journal_kind_key(kind), field_text(row, "kind")) != 0) {
        kind++;
    }
    if (kind == ENTRY_KINDS) {
        field_reject(row, "kind");
    }
    if (kind == ENTRY_KINDS || p == NULL) {
        return;
    }
    const int32_t day = field_day(row, "day");
    const struct journal_adjustment whole = {
        .reason = copy_field(f, row, "reason"),
        .kind = kind,
        .day = day,
        .due = field_has(row, "due") ? field_day(row, "due") : adjustment_due(f, kind, day),
        .owed = field_money(row, "owed"),
        .tax = field_money(row, "tax"),
        .rate = field_rate(row, "rate"),
        .reverse = field_true(row, "reverse"),
        .reverse_recorded = field_has(row, "reverse")};
    if (field_has(row, "parts")) {
        add_parts(f, p, row, whole);
    } else {
        add_adjustment(f, p, whole);
    }
}

static void on_deposit(void *ctx, struct table_row *row)
{
    const struct books_party *p = party_of(ctx, row);
    if (p != NULL) {
        const int64_t change = field_money(row, "change");
        add_adjustment(
            ctx, p,
            (struct journal_adjustment){.reason = "",
                                        .kind = ENTRY_DEPOSIT,
                                        .day = field_day(row, "day"),
                                        .due = change > 0 ? field_day(row, "due") : NO_DAY,
                                        .owed = change,
                                        .held = field_money(row, "held")});
    }
}

static void on_closing(void *ctx, struct table_row *row)
{
    struct fetch *f = ctx;
    if (field_has(row, "closed_through")) {
        f->books.closed_through = field_day(row, "closed_through");
    }
}

/* Version 2 recorded only an adjustment's rate. A party's rows come by date, so her last one
 * decides. */
static void on_taxation(void *ctx, struct table_row *row)
{
    const struct fetch *f = ctx;
    const bool of_purchases = strcmp(field_text(row, "side"), "made") == 0;
    for (size_t i = 0; i < f->journal.adjustment_count; i++) {
        struct journal_adjustment *x = &f->adjustments[i];
        const bool taxed = x->kind != ENTRY_OPENING && x->kind != ENTRY_DONATION;
        if (taxed && !x->reverse_recorded && (x->kind == ENTRY_PURCHASE) == of_purchases &&
            strcmp(x->party, field_text(row, "who")) == 0 && x->day >= field_day(row, "since")) {
            x->reverse = x->rate == 0 && field_true(row, "reverse");
        }
    }
}

/* `bank export` begins the name of a batch of direct debits with DD. */
static void on_rejection(void *ctx, struct table_row *row)
{
    struct books_party *p = party_of(ctx, row);
    if (p != NULL && strncmp(field_text(row, "batch"), "DD", 2) == 0 &&
        (p->rejected_batch == NULL || field_day(row, "day") >= p->rejected_day)) {
        p->rejected_batch = copy_field(ctx, row, "batch");
        p->rejected_day = field_day(row, "day");
    }
}

/* Only a batch has the direction of its orders, and a member does not read it. So transfers are
 * her open orders less her direct debits. */
static void on_order(void *ctx, struct table_row *row)
{
    struct books_party *p = party_of(ctx, row);
    if (p != NULL && strcmp(field_text(row, "state"), "open") == 0) {
        p->being_paid += field_money(row, "amount");
    }
    if (p != NULL && p->rejected_batch != NULL &&
        strcmp(field_text(row, "batch"), p->rejected_batch) == 0) {
        p->rejected_cents = field_money(row, "amount");
    }
}

static void on_pending_debit(void *ctx, struct table_row *row)
{
    struct books_party *p = party_of(ctx, row);
    if (p != NULL) {
        p->being_collected = field_money(row, "amount");
        p->being_paid -= p->being_collected;
    }
}

static void on_reminder(void *ctx, struct table_row *row)
{
    struct books_party *p = party_of(ctx, row);
    if (p != NULL && field_day(row, "day") > p->reminded) {
        p->reminded = field_day(row, "day");
        p->pay_by = field_day(row, "pay_by");
    }
}

static void add_carried(struct fetch *f, const struct books_party *p, struct journal_carried sums)
{
    sums.party = p->party;
    sums.name = p->name;
    sums.role = payments_role(&f->roles, p->party);
    sums.day = f->books.floor - 1;
    f->carried = source_grow(f->arena, f->carried, f->journal.carried_count, sizeof sums);
    f->carried[f->journal.carried_count++] = sums;
    f->journal.carried = f->carried;
}

static void on_carried_forward(void *ctx, struct table_row *row)
{
    const struct books_party *p = party_of(ctx, row);
    if (p != NULL) {
        add_carried(ctx, p, (struct journal_carried){.owed = field_money(row, "owed")});
    }
}

static void on_forgotten(void *ctx, struct table_row *row)
{
    struct fetch *f = ctx;
    const struct bytes organiser = rules_party_in_role(law_today(f->law), bytes_text("organiser"));
    const struct books_party *p = party_named(f, arena_text(f->arena, organiser));
    if (p != NULL) {
        add_carried(f, p,
                    (struct journal_carried){.tax = field_money(row, "tax"),
                                             .received = field_money(row, "received")});
    }
}

static err fail_partial(struct fetch *f)
{
    const struct bytes organiser = rules_party_in_role(law_today(f->law), bytes_text("organiser"));
    return err_fail(&f->law->session->why, ERR_DENIED,
                    "this profile reads only part of the books of %s; use that of %s", f->law->name,
                    arena_text(f->arena, organiser));
}

static err read_rows(struct fetch *f, const char *table, const char *prefix,
                     void (*on_row)(void *, struct table_row *))
{
    const bool whole = f->query->whole != NULL;
    const struct table_scan scan = {
        f->source.newest, table, prefix, whole ? ROWS_VISIBLE : ROWS_OPTIONAL, on_row, f};
    const err e = source_read(&f->source, &scan);
    if (whole && (f->source.filtered || session_is_hidden(f->law->session, e))) {
        return fail_partial(f);
    }
    return e;
}

static bool needs_lines(const struct fetch *f, const struct invoice *in)
{
    const struct books_range *range = f->query->whole;
    return range != NULL && in->issued >= range->first && in->issued >= f->books.floor &&
           in->issued <= range->last;
}

/* Documents arrive ordered by their period. */
static err read_documents(struct fetch *f, const char *documents, const char *lines)
{
    struct seller_document *const *first = f->end;
    int32_t period = NO_DAY;
    TRY(read_rows(f, documents, NULL, on_document));
    for (const struct seller_document *d = *first; d != NULL; d = d->next) {
        if (needs_lines(f, &d->invoice) && d->invoice.first != period) {
            char key[CIVIL_DATE_TEXT_MAX];
            period = d->invoice.first;
            civil_day_print(period, key);
            TRY(read_rows(f, lines, key, on_line));
        }
    }
    return err_ok();
}

static err read_tables(struct fetch *f)
{
    const struct payment_query of_all_time = {INT32_MIN, INT32_MAX, f->query->options,
                                              f->query->people};
    struct payments payments;
    TRY(payments_read_roles(f->law, &f->roles));
    struct retention_floors floors;
    TRY(retention_read_floors(f->law, "invoices", &floors));
    f->books.floor = floors.earliest;
    if (f->books.floor != NO_DAY) {
        TRY(read_rows(f, "carried_forward", NULL, on_carried_forward));
        TRY(read_rows(f, "forgotten", NULL, on_forgotten));
    }
    TRY(read_rows(f, "member", NULL, on_member));
    TRY(read_documents(f, "document", "line"));
    if (program_has_field(f->source.newest, "sale_document", "producer")) { /* since version 3 */
        TRY(read_documents(f, "sale_document", "sale_line"));
    }
    if (program_has_field(f->source.newest, "adjustment", "owed")) { /* since version 2 */
        TRY(read_rows(f, "adjustment", NULL, on_adjustment));
        TRY(read_rows(f, "taxation", NULL, on_taxation));
    }
    f->books.closed_through = NO_DAY;
    if (program_has_field(f->source.newest, "bank_books", "closed_through") &&
        f->query->whole != NULL) {
        TRY(read_rows(f, "bank_books", NULL, on_closing));
    }
    if (program_has_field(f->source.newest, "deposit", "held")) {
        TRY(read_rows(f, "deposit", NULL, on_deposit));
    }
    if (program_has_field(f->source.newest, "bank_rejection", "day")) {
        TRY(read_rows(f, "bank_rejection", NULL, on_rejection));
    }
    TRY(read_rows(f, "bank_item", NULL, on_order));
    TRY(read_rows(f, "bank_asked", NULL, on_pending_debit));
    TRY(read_rows(f, "reminder", NULL, on_reminder));
    TRY(payments_read(f->law, &of_all_time, f->arena, &payments));
    f->journal.adjustments = f->adjustments;
    f->journal.payments = payments.list;
    f->journal.payment_count = payments.count;
    return err_ok();
}

/* ---- entries ---- */

static err make_invoices(struct fetch *f)
{
    struct invoice *all = arena_new(f->arena, f->journal.invoice_count + 1, sizeof *all);
    f->journal.invoices = all;
    for (const struct seller_document *d = f->first; d != NULL; d = d->next) {
        struct invoice *in = all++;
        *in = d->invoice;
        if (needs_lines(f, in)) {
            (void)document_rows_restate(d, f->arena, in);
        }
        if (needs_lines(f, in) && !invoice_adds_up(f->arena, in)) {
            return err_fail(&f->law->session->why, ERR_CONFLICT,
                            "the lines of %s do not add up to its totals; have %s examined",
                            in->number, f->law->name);
        }
    }
    return err_ok();
}

static void add_entry(struct fetch *f, struct books_party *p, struct journal_entry entry)
{
    if (p != NULL) {
        struct journal_entries *hers = &p->entries;
        hers->list = source_grow(f->arena, hers->list, hers->count, sizeof entry);
        hers->list[hers->count++] = entry;
    }
}

static void distribute_entries(struct fetch *f)
{
    const struct journal_entries all = f->books.entries;
    for (const struct journal_entry *entry = all.list; entry < all.list + all.count; entry++) {
        if (entry->kind == ENTRY_PRODUCER_INVOICE) {
            const struct journal_entry sale = journal_producer_entry(entry);
            add_entry(f, map_get(&f->parties, bytes_text(entry->party)), *entry);
            add_entry(f, map_get(&f->parties, bytes_text(sale.party)), sale);
        } else {
            add_entry(f, party_named(f, entry->party), *entry);
        }
    }
}

static int by_party(const void *left, const void *right)
{
    return strverscmp(((const struct books_party *)left)->party,
                      ((const struct books_party *)right)->party);
}

static void list_parties(struct fetch *f)
{
    struct books *b = &f->books;
    struct bytes name;
    void *value = NULL;
    b->parties = arena_new(f->arena, f->parties.count + 1, sizeof *b->parties);
    for (size_t at = 0; map_next(&f->parties, &at, &name, &value);) {
        const struct books_party *p = value;
        if (payments_role(&f->roles, p->party) == ROLE_MEMBER) {
            b->parties[b->party_count++] = *p;
        }
    }
    qsort(b->parties, b->party_count, sizeof *b->parties, by_party);
}

/* ---- the ledger's accounts ---- */

static err read_balance(struct fetch *f, const char *account, int64_t *ret)
{
    const struct rules_store *store = state_cache_store(f->mirror);
    struct buf key;
    size_t family = 0;
    buf_init_in(&key, f->arena, KEY_BYTES_MAX);
    TRY(rules_account_key(f->source.newest, bytes_text(account), &key, &family,
                          &f->law->session->why));
    arena_reset(&f->law->session->arena);
    *ret = store->balance(store->ctx, buf_bytes(&key));
    return state_cache_failure(f->mirror);
}

static const char *wallet_of(struct fetch *f, const char *party)
{
    return arena_printf(f->arena, "wallet[\"%s\"]", party);
}

static err check_account(struct fetch *f, const char *account, int64_t expected)
{
    int64_t balance = 0;
    TRY(read_balance(f, account, &balance));
    if (balance != expected) {
        return err_fail(&f->law->session->why, ERR_CONFLICT,
                        "the books do not agree with the ledger: %s/%s has %s EUR, but documents, "
                        "payments and adjustments give %s EUR. Repeat this when nobody is billing "
                        "or importing; if it stays, compare with the account's statement",
                        f->law->name, account,
                        locale_digits(f->arena, balance, EUR_DECIMALS, EUR_DECIMALS),
                        locale_digits(f->arena, expected, EUR_DECIMALS, EUR_DECIMALS));
    }
    return err_ok();
}

/* A transfer leaves the wallet when it is ordered, but counts as paid only when it is booked. */
static int64_t expected_wallet(const struct books_party *p)
{
    return -books_amount(p->entries, INT32_MAX, INT32_MAX).owed - p->being_paid;
}

/* Declared VAT has moved on to the tax office's wallet. */
static err check_totals(struct fetch *f)
{
    int64_t vat_due = 0;
    int64_t at_bank = 0;
    for (size_t i = 0; i < f->books.entries.count; i++) {
        const struct journal_entry *entry = &f->books.entries.list[i];
        vat_due += entry->tax;
        at_bank -= entry->received;
    }
    for (size_t i = 0; i < f->roles.tax_office.count; i++) {
        const struct books_party *p =
            party_named(f, arena_text(f->arena, f->roles.tax_office.names[i]));
        int64_t wallet = 0;
        TRY(read_balance(f, wallet_of(f, p->party), &wallet));
        vat_due -= wallet - expected_wallet(p);
    }
    TRY(check_account(f, "vat_due", vat_due));
    return check_account(f, "at_bank", at_bank);
}

static err fetch_once(struct fetch *f)
{
    struct books *b = &f->books;
    TRY(read_tables(f));
    TRY(make_invoices(f));
    b->partial = f->source.filtered;
    b->today = books_today(f->law);
    b->entries = journal_entries(&f->journal, f->arena);
    distribute_entries(f);
    list_parties(f);
    for (const struct books_party *p = b->parties; p < b->parties + b->party_count; p++) {
        TRY(check_account(f, wallet_of(f, p->party), expected_wallet(p)));
        const int64_t deposit = books_deposit(p->entries, INT32_MAX);
        if (deposit != 0) {
            TRY(check_account(f, arena_printf(f->arena, "deposits[\"%s\"]", p->party), deposit));
        }
    }
    return f->query->whole == NULL ? err_ok() : check_totals(f);
}

err books_fetch(struct law *law, const struct books_query *query, struct arena *a,
                struct books *ret)
{
    require(query->whole == NULL || query->options->members.count == 0);
    if (!community_is_template(law)) {
        return community_refuse_other(law);
    }
    for (int attempt = 1;; attempt++) {
        struct fetch f = {.law = law,
                          .query = query,
                          .source = {.session = law->session,
                                     .newest = law->programs[0],
                                     .local = query->options->local},
                          .arena = a,
                          .index = {.arena = a},
                          .mirror = state_cache_new(law->session, law->programs[0])};
        f.end = &f.first;
        const err e = fetch_once(&f);
        state_cache_free(f.mirror);
        map_done(&f.parties);
        document_rows_done(&f.index);
        if (!failed(e)) {
            *ret = f.books;
        }
        if (!err_is(e, ERR_CONFLICT) || attempt == ATTEMPTS) {
            return e;
        }
    }
}

err books_check_range(const struct law *law, const struct books *b, struct books_range *range)
{
    char floor[CIVIL_DATE_TEXT_MAX];
    if (range->first == NO_DAY) {
        range->first = b->floor;
    }
    if (range->first >= b->floor && range->last >= b->floor) {
        return err_ok();
    }
    civil_day_print(b->floor, floor);
    return err_fail(&law->session->why, ERR_CONFLICT,
                    "%s retains its books only from %s; begin there", law->name, floor);
}
