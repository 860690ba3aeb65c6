#include "apps/common/bank/export/bank_proposal.h"

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/common/bank/tables/bank_due.h"
#include "base/mem.h"
#include "base/require.h"
#include "clients/core/rows.h"
#include "clients/core/state_cache.h"
#include "input/figures.h"
#include "input/json_access.h"

enum {
    NOTICE_DAYS = 14, /* SEPA's default for telling a debtor, if no document has */
    YEAR_DAYS = 365,
};

/* The days of a proposal. */
static json_t *days_json(struct bank_tables *b, int32_t due, int32_t announced, bool collects)
{
    const int32_t upload_from = due - SEPA_DEBIT_AHEAD_DAYS_MAX;
    const bool is_early = collects && upload_from > bank_today();
    return json_pack("{s:s,s:s*,s:s*}", "due", bank_tables_day(b, due), "announced",
                     announced == NO_DAY ? NULL : bank_tables_day(b, announced), "upload_from",
                     is_early ? bank_tables_day(b, upload_from) : NULL);
}

/* A bank's cut-off may have passed today, so transfers get a day too. */
static int32_t first_proposed_day(int32_t today)
{
    return bank_first_day(today, true);
}

static err try_day(struct bank_export *x, bool collects, int32_t day)
{
    const struct bank_tables_batch batch = {
        .collects = collects, .due = day, .made_s = BANK_NOT_ORDERED};
    x->options->due = day;
    json_array_clear(x->report->left);
    if (!x->options->without_list) {
        return bank_export_find_owed(x, &batch);
    }
    TRY(bank_export_try_all(x, collects));
    bank_export_drop_later(x, collects);
    return err_ok();
}

/* The earliest, so that nobody is debited or paid after her day. Later debits get a later file. */
static int32_t day_of_documents(struct bank_export *x, bool collects)
{
    int32_t found = NO_DAY;
    for (size_t i = 0; i < x->owed_count; i++) {
        const int32_t day = bank_announced_day(&x->invoices, x->owed[i].who, collects);
        if (day != NO_DAY && (found == NO_DAY || day < found)) {
            found = day;
        }
    }
    return found;
}

static bool orders_any(const struct bank_export *x)
{
    return x->owed_count > 0;
}

static bool leaves_any(const struct bank_export *x)
{
    return json_array_size(x->report->left) > 0;
}

/* A bill is collected as its instalments fall due, so the contract is asked for the first day on
 * which the condition holds. It does not hold on `none`. */
static err day_of_instalments(struct bank_export *x, bool (*holds)(const struct bank_export *),
                              int32_t none, int32_t *ret)
{
    int32_t some = x->options->today + YEAR_DAYS - NOTICE_DAYS;
    require(none < some);
    TRY(try_day(x, true, some));
    if (!holds(x)) {
        *ret = NO_DAY;
        return err_ok();
    }
    while (some - none > 1) {
        const int32_t middle = none + (some - none) / 2;
        TRY(try_day(x, true, middle));
        *(holds(x) ? &some : &none) = middle;
    }
    *ret = some;
    return err_ok();
}

/* Nobody need act on an amount that waits by rule, or on a debtor who pays by transfer. */
static bool is_blocked(const json_t *left, bool collects)
{
    const char *cause = json_get_text_or_null(left, "cause");
    const bool pays_by_transfer =
        collects && (strcmp(cause, "no_iban") == 0 || strcmp(cause, "no_mandate") == 0 ||
                     strcmp(cause, "mandate_later") == 0);
    return !pays_by_transfer && strcmp(cause, "minimum") != 0 && strcmp(cause, "withheld") != 0;
}

static json_t *amounts_json(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    const json_t *left = x->report->left;
    int64_t ordered_cents = 0;
    int64_t left_cents = 0;
    int64_t blocked_cents = 0;
    json_int_t blocked = 0;
    for (size_t i = 0; i < x->owed_count; i++) {
        ordered_cents += x->owed[i].cents;
    }
    for (size_t i = 0; i < json_array_size(left); i++) {
        int64_t cents = 0;
        (void)bank_tables_cents(json_object_get(json_array_get(left, i), "amount"), &cents);
        left_cents += cents;
        if (is_blocked(json_array_get(left, i), collects)) {
            blocked++;
            blocked_cents += cents;
        }
    }
    return json_pack("{s:I,s:s,s:I,s:s,s:I,s:s}", "orders", (json_int_t)x->owed_count, "sum",
                     bank_tables_amount(b, ordered_cents), "left",
                     (json_int_t)json_array_size(left), "left_sum",
                     bank_tables_amount(b, left_cents), "blocked", blocked, "blocked_sum",
                     bank_tables_amount(b, blocked_cents));
}

static err propose(struct bank_export *x, bool collects)
{
    struct bank_tables *b = x->tables;
    const int32_t today = x->options->today;
    const bool by_instalments = collects && bank_schema_has_bills(&b->schema);
    int32_t due = first_proposed_day(today);
    x->keeps_later = !by_instalments; /* no day is proposed for what is left for later */
    TRY(try_day(x, collects, due));
    int32_t announced = day_of_documents(x, collects);
    if (by_instalments && x->owed_count == 0) {
        const bool leaves_now = leaves_any(x);
        TRY(day_of_instalments(x, orders_any, due, &announced));
        if (announced == NO_DAY && !leaves_now && leaves_any(x)) { /* so that it is reported */
            TRY(day_of_instalments(x, leaves_any, due, &announced));
        }
    }
    if (announced != NO_DAY && announced > due) {
        due = sepa_business_day(announced);
    } else if (announced == NO_DAY && collects && !by_instalments) {
        due = sepa_business_day(today + NOTICE_DAYS);
    }
    x->keeps_later = false;
    if (x->options->due != due) {
        TRY(try_day(x, collects, due));
    } else if (!by_instalments) {
        bank_export_drop_later(x, collects);
    }

    json_t *proposal = days_json(b, due, announced, collects);
    json_object_update_new(proposal, amounts_json(x, collects));
    if (x->later_count > 0) {
        json_object_update_new(proposal,
                               json_pack("{s:I,s:s}", "later", (json_int_t)x->later_count,
                                         "later_sum", bank_tables_amount(b, x->later_cents)));
    }
    json_object_set_new(x->report->proposals, bank_way(collects), proposal);
    return err_ok();
}

err bank_proposal_make(struct bank_export *x)
{
    require(!x->options->writes);
    if (bank_export_wants(x, true)) {
        TRY(propose(x, true));
    }
    return bank_export_wants(x, false) ? propose(x, false) : err_ok();
}

/* ---- large contracts ---- */

/* The node counts them, and sends no row. One that cannot says 0. */
static err count_bills(struct bank_tables *b, uint64_t *ret)
{
    struct rows_request request = bank_tables_rows_of(b->law.name, "bill");
    struct rows_reply *reply = NULL;
    request.sum = bytes_text("amount");
    const err e = rows_fetch_page(&b->session, &request, &b->session.arena, &reply);
    if (err_is(e, ERR_TIMEOUT)) {
        TRY(e);
    }
    *ret = failed(e) ? 0 : reply->sum_rows;
    return err_ok();
}

/* Lowers *day to that of one instalment from `first` on, if there is an earlier one. */
static err find_earlier_instalment(struct bank_tables *b, int32_t first, int32_t *day)
{
    struct bytes bounds[] = {bytes_text(bank_tables_day(b, first)),
                             bytes_text(bank_tables_day(b, *day))};
    struct condition where[] = {{bytes_text("due"), ROW_AT_LEAST, &bounds[0], 1},
                                {bytes_text("due"), ROW_BELOW, &bounds[1], 1}};
    struct rows_query query = {.request = bank_tables_rows_of(b->law.name, "instalment"),
                               .view = ROWS_OPTIONAL};
    query.request.where = where;
    query.request.where_count = sizeof where / sizeof *where;
    query.request.page_size = 1;
    struct rows rows;
    int32_t due = 0;
    rows_open(&rows, &b->session, &query);
    if (rows_next(&rows) && rules_day_parse(bytes_text(field_text(&rows.row, "due")), &due) &&
        due >= first && due < *day) {
        *day = due;
    }
    return rows_close(&rows);
}

err bank_proposal_is_large(struct bank_tables *b, uint64_t bills_max, bool *ret)
{
    uint64_t bills = 0;
    if (bank_schema_has_bills(&b->schema)) {
        TRY(count_bills(b, &bills));
    }
    *ret = bills > bills_max;
    return err_ok();
}

static err propose_days(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    json_t *proposals = x->report->proposals;
    const int32_t first = first_proposed_day(bank_today());
    const int32_t never = first + YEAR_DAYS;
    int32_t day = never;
    for (int32_t before = never + 1; day < before && bank_tables_has(b, "instalment");) {
        before = day;
        TRY(find_earlier_instalment(b, first, &day));
    }
    const int32_t announced = day == never ? NO_DAY : day;
    const int32_t due = day == never ? first : sepa_business_day(day);
    json_object_set_new(proposals, bank_way(true), days_json(b, due, announced, true));
    json_t *refunds = days_json(b, first, NO_DAY, false);
    json_object_set_new(proposals, bank_way(false), refunds);
    if (bank_export_wants(x, false)) {
        TRY(try_day(x, false, first));
    }
    if (x->owed_count > 0) {
        json_object_set_new(refunds, "has_orders", json_true());
    }
    return err_ok();
}

static err read_small(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    if (b->schema.who_is_party) {
        bank_window_set(b, x->options->today - BANK_WINDOW_DAYS);
    }
    TRY(bank_tables_read_known(b, &b->holders, false));
    return bank_invoices_read_with_charges(b, &x->invoices);
}

err bank_proposal_without_list(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    TRY(x->options->is_large ? bank_tables_read_credited(b) : read_small(x));
    x->owed = mem_new(b->known_count + 1, sizeof *x->owed);
    x->mirror = state_cache_new(&b->session, b->law.programs[0]);
    return x->options->is_large ? propose_days(x) : bank_proposal_make(x);
}
