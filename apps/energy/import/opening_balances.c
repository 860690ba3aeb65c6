#include "apps/energy/import/opening_balances.h"

#include "apps/common/retention/retention.h"
#include "apps/energy/import/member_list.h"
#include "apps/formats/text/day_text.h"
#include "base/map.h"
#include "clients/core/rows.h"
#include "input/json_access.h"

#define NO_AMOUNT "0.00 EUR"

struct balance {
    const char *amount; /* in the ledger's notation; NULL: none is stated */
    int32_t day;        /* NO_DAY: none is stated */
    const struct balance *next;
};

struct member_account {
    const char *party;
    struct place at; /* of her row; line 0: she is not in the list */
    struct balance listed;
    const struct balance *recorded; /* from lists; several only after a submission by hand */
    struct member_account *next;    /* in the list */
};

struct opening {
    struct member_trial *trial;
    struct list_import *import;
    json_t *moved, *changes;
    const char *reason;
    bool remove_missing;
    int32_t today, floor;
    struct map accounts;
    struct member_account *first, *last;
};

static struct member_account *account_of(struct opening *o, const char *party)
{
    struct member_account *account = map_get(&o->accounts, bytes_text(party));
    if (account == NULL) {
        account = arena_new(&o->import->arena, 1, sizeof *account);
        account->party = arena_text(&o->import->arena, bytes_text(party));
        account->listed.day = NO_DAY;
        (void)map_put(&o->accounts, bytes_text(party), account);
    }
    return account;
}

static void on_adjustment(void *ctx, struct table_row *row)
{
    struct opening *o = ctx;
    struct arena *a = &o->import->arena;
    if (strcmp(field_text(row, "kind"), "opening") != 0) {
        return;
    }
    struct member_account *account = account_of(o, field_text(row, "who"));
    if (strcmp(field_text(row, "reason"), o->reason) != 0) {
        return;
    }
    struct balance *one = arena_new(a, 1, sizeof *one);
    *one = (struct balance){arena_text(a, bytes_text(field_text(row, "amount"))),
                            field_day(row, "day"), account->recorded};
    account->recorded = one;
}

static struct member_event event_of(const struct opening *o, const struct member_account *account,
                                    const char *amount, int32_t day)
{
    return (struct member_event){.at = account->at,
                                 .name = "adjust",
                                 .args = json_pack("{ss so ss ss ss}", "who", account->party, "day",
                                                   day_to_json(day), "kind", "opening", "amount",
                                                   amount, "reason", o->reason),
                                 .table = "adjustment",
                                 .field = "amount"};
}

/* ---- the list ---- */

static bool is_zero(const char *amount)
{
    const size_t zeros = strspn(amount, "-0.");
    return zeros > 0 && amount[zeros] == ' ';
}

static void append(struct opening *o, struct member_account *account)
{
    *(o->last == NULL ? &o->first : &o->last->next) = account;
    o->last = account;
}

/* Each of a member's rows may repeat her balance and its day, or leave them out. */
static err read_row(struct opening *o, const struct import_row *row)
{
    struct list_import *m = o->import;
    struct member_account *account = account_of(o, member_list_party(m, row, "owner"));
    struct balance *listed = &account->listed;
    const char *cell = json_get_text_or_null(row->extra, "opening_balance");
    const int32_t day = member_list_day(m, row, json_object_get(row->extra, "opening_day"), NO_DAY);
    struct member_outcome amount = {.value = cell == NULL ? NULL : NO_AMOUNT};
    if (account->at.line == 0) {
        append(o, account);
    }
    if (o->moved != NULL && cell != NULL) {
        find_fault(&m->findings, &row->at, session_text(cell),
                   "--balances-from gives all opening balances; empty this cell");
    }
    if (account->at.line == 0 || cell != NULL) {
        account->at = row->at;
    }
    if (cell != NULL && !is_zero(cell)) {
        /* For the ledger's notation. Unlike an opening balance, a sale always changes a row. */
        const struct member_event probe = event_of(o, account, cell, o->today);
        json_set_text(probe.args, "kind", "sale");
        TRY(member_trial_run(o->trial, probe, &amount));
    }
    if (amount.malformed) {
        find_fault(&m->findings, &row->at, session_text(cell),
                   "expected an opening balance such as 12.50 for a debt or -12.50 for a credit, "
                   "in EUR with at most 2 decimals");
    }
    const bool other_amount =
        amount.value != NULL && listed->amount != NULL && strcmp(amount.value, listed->amount) != 0;
    if (other_amount || (day != NO_DAY && listed->day != NO_DAY && day != listed->day)) {
        find_fault(&m->findings, &row->at, session_text(cell),
                   "an earlier row of this member has another opening balance or day; enter the "
                   "member's total in one row, and leave the others empty");
    }
    if (amount.value != NULL) {
        listed->amount = amount.value;
    }
    if (day != NO_DAY) {
        listed->day = day;
    }
    return err_ok();
}

/* A repeated import keeps the day of the first. The supplier has no row among the meters. */
static void take_moved(struct opening *o)
{
    const char *party = NULL;
    json_t *amount = NULL;
    json_object_foreach(o->moved, party, amount)
    {
        struct member_account *account = account_of(o, party);
        if (account->at.line == 0) {
            account->at.file = o->import->path;
            append(o, account);
        }
        account->listed.amount = json_string_value(amount);
        if (account->listed.day == NO_DAY && account->recorded == NULL) {
            account->listed.day = o->today;
        }
    }
}

/* ---- changes ---- */

/* `wanted` has no amount if her balance is to be cancelled. */
static err change(struct opening *o, const struct member_account *account, struct balance wanted)
{
    const struct balance *old = account->recorded;
    struct member_outcome outcome;
    for (const struct balance *b = old; b != NULL; b = b->next) {
        if (wanted.amount == NULL || b->day != wanted.day) {
            TRY(member_trial_add(o->trial, event_of(o, account, NO_AMOUNT, b->day), &outcome));
        }
    }
    if (wanted.amount != NULL) {
        TRY(member_trial_add(o->trial, event_of(o, account, wanted.amount, wanted.day), &outcome));
        find_note(&o->import->findings, NULL, bytes_of(NULL, 0),
                  "a positive opening balance is a member's debt, and a negative one her credit");
    }
    json_array_append_new(o->changes,
                          json_pack("{ss ss ss? ss? so so*}", "meter", account->party, "field",
                                    "opening_balance", "old", old == NULL ? NULL : old->amount,
                                    "new", wanted.amount, "since", day_to_json(wanted.day),
                                    "old_since", old == NULL ? NULL : day_to_json(old->day)));
    return err_ok();
}

static err plan_account(struct opening *o, const struct member_account *account)
{
    struct findings *f = &o->import->findings;
    const struct balance *old = account->recorded;
    struct balance wanted = account->listed;
    if (wanted.amount == NULL || is_zero(wanted.amount)) {
        if (old != NULL && (wanted.amount != NULL || o->remove_missing)) {
            return change(o, account, (struct balance){.day = old->day});
        }
        if (old != NULL) {
            find_warning(f, &account->at, bytes_text(account->party),
                         "the list lacks this member's recorded opening balance, so it stays; "
                         "enter it, or cancel it with 0");
        }
        return err_ok();
    }
    if (wanted.day == NO_DAY && old != NULL) {
        wanted.day = old->day;
    }
    if (wanted.day == NO_DAY) {
        find_fault(f, &account->at, bytes_text(wanted.amount),
                   "an opening balance needs its day, in a column 'Opening day'; a positive "
                   "amount is what the member owed on that day");
        return err_ok();
    }
    if (old == NULL && wanted.day < o->floor) { /* it was recorded then, and has been forgotten */
        return err_ok();
    }
    if (old != NULL && old->next == NULL && old->day == wanted.day &&
        strcmp(old->amount, wanted.amount) == 0) {
        return err_ok();
    }
    return change(o, account, wanted);
}

static err plan_accounts(struct opening *o)
{
    struct list_import *m = o->import;
    const struct table_scan scan = {m->law->programs[0], "adjustment",  NULL,
                                    ROWS_VISIBLE,        on_adjustment, o};
    struct retention_floors floors;
    TRY(retention_read_floors(m->law, "invoices", &floors));
    o->floor = floors.earliest;
    TRY(member_list_today(m, &o->today));
    TRY(member_list_read_all(m, &scan));
    for (size_t i = 0; i < m->row_count - m->derived; i++) {
        const struct import_row row = m->rows[i];
        TRY(read_row(o, &row));
    }
    if (m->findings.fault_count > 0) {
        return err_ok();
    }
    take_moved(o);
    for (const struct member_account *a = o->first; a != NULL; a = a->next) {
        TRY(plan_account(o, a));
    }
    return err_ok();
}

err opening_balances_plan(struct member_trial *t, bool remove_missing, json_t *moved,
                          json_t *changes)
{
    const char *old = given_value(t->import->session->given, "balances-from");
    struct opening o = {.trial = t,
                        .reason = moved != NULL ? old : MEMBER_LIST_REASON,
                        .import = t->import,
                        .moved = moved,
                        .changes = changes,
                        .remove_missing = remove_missing};
    const err e = plan_accounts(&o);
    map_done(&o.accounts);
    return e;
}
