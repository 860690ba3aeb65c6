#include "apps/common/bank/tables/bank_due.h"

#include <string.h>

#include "apps/common/retention/retention.h"
#include "clients/core/rows.h"
#include "input/figures.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

/* A direct debit must be at the debtor's bank one business day before. */
int32_t bank_first_day(int32_t today, bool collects)
{
    const int32_t first = sepa_business_day(today);
    return collects ? sepa_business_day(first + 1) : first;
}

int32_t bank_today(void)
{
    int32_t today = 0;
    const struct rules_time now = rules_time_of_ns(clock_system().wall_ns(NULL));
    (void)rules_day_in_zone(now, "Europe/Berlin", &today);
    return today;
}

int32_t bank_debit_day(int32_t due, int32_t today)
{
    const int32_t day = due == NO_DAY ? NO_DAY : sepa_business_day(due);
    return day >= bank_first_day(today, true) ? day : NO_DAY;
}

/* In the contracts of 0.5, `smallest_debt` limits direct debits as well as reminders. They alone
 * have `smallest_order` without `smallest_direct_debit`. */
int64_t bank_smallest_debit(const struct law *law, int32_t day)
{
    const struct rules_program *program = law_today(law);
    const struct bytes order_term = bytes_text("smallest_order");
    struct bytes debit_term = bytes_text("smallest_direct_debit");
    if (!rules_has_term(program, order_term)) {
        return 0;
    }
    if (!rules_has_term(program, debit_term)) {
        debit_term = bytes_text("smallest_debt");
    }
    const int64_t order = rules_term_number(program, order_term, day);
    const int64_t debit = rules_term_number(program, debit_term, day);
    return order > debit ? order : debit;
}

int32_t bank_announced_day(const struct bank_invoices *invoices, const char *party, bool collects)
{
    const struct bank_charge *c = bank_invoices_charges(invoices, party);
    while (c != NULL && (c->cents == 0 || (c->cents > 0) != collects)) {
        c = c->earlier;
    }
    return c == NULL ? NO_DAY : c->due;
}

/* A debit that the bank rejects for lack of funds is the payer's to make up for, like a return. */
static err read_rejected_for_funds(struct bank_tables *b, int32_t since, json_t *orders)
{
    const struct rows_query query = {
        .request = bank_tables_where(b, bank_tables_rows_of(b->law.name, "bank_rejection"), "day",
                                     ROW_AT_LEAST, bank_tables_day(b, since)),
        .table = bank_schema_table(&b->schema, "bank_rejection"),
        .view = ROWS_OPTIONAL};
    if (query.table == NULL) {
        return err_ok();
    }
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        struct table_row *row = &rows.row;
        if (strcmp(field_text(row, "return_code"), "AM04") == 0) {
            const char *order =
                arena_printf(&b->arena, "%s %s", field_text(row, "batch"), field_text(row, "who"));
            json_object_set_new(orders, order, json_true());
        }
    }
    return rows_close(&rows);
}

static err read_returned_since(struct bank_tables *b, int32_t since, const json_t *without_funds,
                               json_t *bills)
{
    const struct rows_query query = {
        .request = bank_tables_where(b, bank_tables_rows_of(b->law.name, "payment"), "returned",
                                     ROW_AT_LEAST, bank_tables_day(b, since)),
        .table = bank_schema_table(&b->schema, "payment"),
        .view = ROWS_OPTIONAL};
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        struct table_row *row = &rows.row;
        if (!field_has(row, "returned") || field_day(row, "returned") < since) {
            continue;
        }
        const char *bill = field_text(row, "id");
        const char *order = arena_printf(&b->arena, "%s %s", field_text(row, "ref"), bill);
        /* The office orders again what it has withdrawn, and what it had booked by mistake. */
        const bool is_withdrawn =
            field_has(row, "withdrawn") && json_object_get(without_funds, order) == NULL;
        if (!is_withdrawn && !field_has(row, "replace_by")) {
            json_set_int(bills, bill, INT32_MAX);
        }
    }
    return rows_close(&rows);
}

static err read_recently_returned(struct bank_tables *b, int32_t today, json_t *bills)
{
    const struct rules_program *program = law_today(&b->law);
    const int64_t days = rules_term_number(program, bytes_text("days_to_repay"), today) +
                         rules_term_number(program, bytes_text("import_days"), today);
    const int32_t since = today - (int32_t)days;
    json_auto_t *without_funds = json_object();
    TRY(read_rejected_for_funds(b, since, without_funds));
    return read_returned_since(b, since, without_funds, bills);
}

/* Lowers the day to that of the bill's first instalment which a direct debit can still meet. */
static err find_next_instalment(struct bank_tables *b, const char *bill, int32_t today, json_t *day)
{
    const struct bytes key = bytes_text(bill);
    struct rows_query query = {.request = bank_tables_rows_of(b->law.name, "instalment"),
                               .table = bank_schema_table(&b->schema, "instalment"),
                               .view = ROWS_OPTIONAL};
    query.request.keys = &key;
    query.request.key_count = 1;
    struct rows rows;
    rows_open(&rows, &b->session, &query);
    while (rows_next(&rows)) {
        const int32_t due = field_day(&rows.row, "due");
        if (bank_debit_day(due, today) != NO_DAY && due < json_integer_value(day)) {
            json_integer_set(day, due);
        }
    }
    return rows_close(&rows);
}

err bank_read_recent_returns(struct bank_tables *b, int32_t today, json_t *ret)
{
    if (!bank_schema_has_bills(&b->schema) ||
        !program_has_field(law_today(&b->law), "payment", "returned")) {
        return err_ok();
    }
    TRY(read_recently_returned(b, today, ret));
    for (void *at = json_object_iter(ret); at != NULL; at = json_object_iter_next(ret, at)) {
        TRY(find_next_instalment(b, json_object_iter_key(at), today, json_object_iter_value(at)));
    }
    return err_ok();
}

err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret)
{
    int64_t balance = 0;
    int64_t ordered = 0;
    bool has_funding = false;
    bool is_hidden = false;
    if (!b->schema.receives) {
        return err_ok(); /* the account is funded outside the contract */
    }
    /* The history has read the window's bookings. */
    err e = b->window.is_set ? bank_window_read_sum(b, &balance) : bank_tables_read_bookings(b);
    e = failed(e) ? e : retention_add_forgotten(&b->law, &balance, &is_hidden);
    if (failed(e) || is_hidden) {
        return err_is(e, ERR_DENIED) ? err_ok() : e; /* another party may book the statements */
    }
    for (size_t i = 0; i < b->booking_count; i++) {
        balance += b->bookings[i].cents;
        has_funding |= !b->bookings[i].undone &&
                       bytes_has_prefix(bytes_text(b->bookings[i].who), bytes_text("@funding"));
    }
    if (b->schema.is_funded && (!has_funding || balance < 0)) {
        return err_ok(); /* funding is not booked, or only in part, so the balance is unknown */
    }
    for (size_t i = 0; i < b->order_count; i++) {
        ordered -=
            b->orders[i].state == MATCH_OPEN && b->orders[i].cents < 0 ? b->orders[i].cents : 0;
    }
    for (size_t i = 0; i < count; i++) {
        ordered += transfers[i].cents;
    }
    if (ordered > balance) {
        report_warning("transfers of %s exceed the %s received and not yet paid out; check the "
                       "account's balance before you upload them",
                       bank_tables_amount(b, ordered), bank_tables_amount(b, balance));
        *ret = json_pack("{ss ss}", "transfers", bank_tables_amount(b, ordered), "received",
                         bank_tables_amount(b, balance));
    }
    return err_ok();
}
