/* Her open orders, and what `bank export` would do with a new one. */
#include "apps/common/bank/orders/bank_visible.h"
#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_obstacle.h"
#include "apps/common/dues/dues_run.h"
#include "input/figures.h"
#include "input/json_access.h"

static const struct bank_tables_batch NEXT = {.made_s = BANK_NOT_ORDERED};

/* A job can read no other folder. */
static err open_related(struct dues *d)
{
    struct bank_tables *b = &d->tables;
    if (!d->request.archive->as_issuer || b->folder.in_job || b->folder.path[0] == '\0') {
        return err_ok();
    }
    json_auto_t *names = json_array();
    TRY(bank_related_find(b, true, names));
    return bank_related_open(b, names, false, &d->related);
}

/* The caller seals what it finds in its archive, and bank files are not among its documents. */
static err open_archive(struct dues *d)
{
    struct archive_request request = d->request.archive->request;
    request.law = &d->tables.law;
    archive_done(&d->bank_files);
    return archive_begin(&request, &d->bank_files);
}

static err read_history(struct dues *d)
{
    struct bank_tables *b = &d->tables;
    if (d->history.tables != NULL) {
        return err_ok();
    }
    TRY(open_archive(d));
    TRY(open_related(d));
    if (d->request.only == NULL && d->request.archive->as_issuer) {
        const err e = bank_history_read(b, &d->bank_files, &d->history);
        if (!err_is(e, ERR_DENIED)) {
            return e;
        }
        bank_history_done(&d->history); /* another party may sign the orders */
    }
    return bank_visible_read(b, &d->bank_files, &d->history);
}

/* ---- failed debits ---- */

/* What she has paid in place of a failed debit. */
struct replacement {
    const struct past_order *failed;
    int32_t since;
    int64_t cents;
};

static err take_rejection(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct replacement *r = ctx;
    int32_t day = 0;
    if (rules_day_parse(session_text(json_get_text_or_null(row, "day")), &day) && day < r->since) {
        r->since = day;
    }
    return err_ok();
}

static err take_payment(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    struct replacement *r = ctx;
    struct match_booking k;
    TRY(bank_tables_booking(b, key, row, &k));
    const struct past_order *p = r->failed;
    while (p != NULL && (p->order->state != MATCH_BOOKED || strcmp(p->order->ref, k.ref) != 0)) {
        p = p->older;
    }
    if (p == NULL && !k.undone && k.cents > 0 && k.day >= r->since &&
        strcmp(k.who, r->failed->order->who) == 0) {
        r->cents += k.cents;
    }
    return err_ok();
}

/* Her payments count from the debit's day, or from its booking or rejection if that is earlier. */
static err is_paid_instead(struct dues *d, const struct past_order *failed_debit, bool *ret)
{
    struct bank_tables *b = &d->tables;
    const struct match_order *o = failed_debit->order;
    const struct match_booking *k = map_get(&d->history.undone, bytes_text(o->ref));
    struct replacement r = {.failed = failed_debit, .since = k != NULL ? k->day : o->due};
    const struct bytes keys[] = {bytes_text(o->part != NULL ? o->part : o->batch),
                                 bytes_text(o->who)};
    struct rows_request q = bank_tables_rows_of(b->law.name, "bank_rejection");
    q.keys = keys;
    q.key_count = sizeof keys / sizeof *keys;
    err e = k == NULL && bank_tables_has(b, "bank_rejection")
                ? bank_tables_query(b, q, take_rejection, &r)
                : err_ok();
    q = bank_tables_where(b, bank_tables_rows_of(b->law.name, "bank_entry"), "who", ROW_ONE_OF,
                          o->who);
    e = failed(e) ? e : bank_tables_query(b, q, take_payment, &r);
    *ret = r.cents >= o->cents;
    return err_is(e, ERR_DENIED) ? err_ok() : e; /* another party may book the statements */
}

/* Her last debit if it failed and she has not paid it since; or NULL. With `answered`, the last of
 * those that the bank has answered: she should have funds for the ones that it has not. */
static err find_failed_debit(struct dues *d, const char *holder, bool answered,
                             const struct match_order **ret)
{
    const struct past_order *p = bank_history_before(&d->history, holder, &NEXT);
    bool is_paid = false;
    while (p != NULL && (!p->batch->collects || (answered && p->order->state == MATCH_OPEN))) {
        p = p->older;
    }
    *ret = NULL;
    if (p != NULL && bank_history_has_failed(&d->history, p->order)) {
        TRY(is_paid_instead(d, p, &is_paid));
        *ret = is_paid ? NULL : p->order;
    }
    return err_ok();
}

/* She is debited again, so a reason such as a closed account is about her former one. */
static const char *code_for_retry(const struct match_order *o)
{
    return o != NULL && sepa_hold_of(o->return_code) == SEPA_HOLD_NONE ? o->return_code : NULL;
}

static err note_failed_debit(struct dues *d, const char *party, struct dues_means *means)
{
    const struct match_order *o = NULL;
    TRY(read_history(d));
    TRY(find_failed_debit(d, party, false, &o));
    means->failed_day = o != NULL ? o->due : NO_DAY;
    means->return_code = code_for_retry(o);
    return err_ok();
}

/* ---- orders and means ---- */

err dues_find_last_debit(struct dues *d, const char *holder, const char *id, int32_t *ret)
{
    TRY(read_history(d));
    const struct past_order *p = bank_history_before(&d->history, holder, &NEXT);
    while (p != NULL && (!p->batch->collects || strcmp(p->order->who, id) != 0)) {
        p = p->older;
    }
    *ret = p == NULL || bank_history_has_failed(&d->history, p->order) ? NO_DAY : p->order->due;
    return err_ok();
}

err dues_add_orders(struct dues *d, const char *holder, struct arena *a, struct dues_case *c)
{
    TRY(read_history(d));
    for (const struct past_order *p = bank_history_before(&d->history, holder, &NEXT); p != NULL;
         p = p->older) {
        const struct match_order *o = p->order;
        if (o->state != MATCH_OPEN || strcmp(o->who, c->id) != 0) {
            continue;
        }
        const struct match_order *retried = NULL;
        if (o->cents > 0) {
            TRY(find_failed_debit(d, holder, true, &retried));
        }
        const struct payment order = {.cents = o->cents,
                                      .day = o->due,
                                      .due = NO_DAY,
                                      .method = o->cents > 0 ? PAYMENT_DEBIT : PAYMENT_PAYOUT,
                                      .reason = retried != NULL ? PAYMENT_RETURNED : PAYMENT_USUAL,
                                      .return_code = code_for_retry(retried),
                                      .ordered = true};
        dues_append(c, order, a);
        for (size_t i = c->count - 1; i > 0 && c->payments[i - 1].day > c->payments[i].day; i--) {
            const struct payment later = c->payments[i - 1];
            c->payments[i - 1] = c->payments[i];
            c->payments[i] = later;
        }
    }
    return err_ok();
}

/* Whoever waits is ordered afterwards, so she must not be asked to transfer. */
static void wait_for_account(const struct dues *d, const char *party, struct dues_means *means)
{
    const struct account_status status = issuer_list_account(d->request.list, party);
    const bool ends = status.state == ACCOUNT_WAITING && status.payable_from > d->request.today;
    if (status.state != ACCOUNT_PAYABLE) {
        const int32_t first = ends ? bank_first_day(status.payable_from, true) : DUES_UNKNOWN_DAY;
        means->reason = PAYMENT_WAITING;
        if (first > means->not_before) {
            means->not_before = first;
        }
    }
}

static err check_history(struct dues *d, const struct sepa_holder *account,
                         const struct bank_tables_batch *batch, struct dues_means *means)
{
    struct bank_stop stop;
    TRY(read_history(d));
    TRY(bank_related_find_stop(&d->history, d->related, account, batch, &stop));
    if (stop.is_doubtful) {
        means->method = PAYMENT_UNKNOWN;
        return err_ok();
    }
    if (stop.hold != NULL || stop.lapsed) {
        means->reason = stop.hold != NULL ? PAYMENT_RETURNED : PAYMENT_LAPSED;
        means->return_code = stop.hold != NULL ? stop.hold->return_code : NULL;
        return err_ok();
    }
    means->method = batch->collects ? PAYMENT_DEBIT : PAYMENT_PAYOUT;
    if (batch->collects) {
        TRY(note_failed_debit(d, account->party, means));
    }
    wait_for_account(d, account->party, means);
    if (batch->collects) {
        wait_for_account(d, d->own.party, means);
    }
    if (d->request.paused) {
        means->reason = PAYMENT_PAUSED;
        means->not_before = DUES_UNKNOWN_DAY;
    }
    return err_ok();
}

err dues_find_means(struct dues *d, const char *party, bool collects, int32_t day,
                    struct dues_means *ret)
{
    const struct issuer_list *list = d->request.list;
    const struct bank_tables_batch batch = {
        .collects = collects, .due = day, .made_s = BANK_NOT_ORDERED};
    *ret = (struct dues_means){.method = collects ? PAYMENT_TRANSFER : PAYMENT_CARRIED,
                               .reason = collects ? PAYMENT_USUAL : PAYMENT_NO_ACCOUNT,
                               .not_before = NO_DAY,
                               .failed_day = NO_DAY};
    if (collects && !d->tables.schema.collects) {
        return err_ok();
    }
    if (!list->found) {
        ret->method = PAYMENT_UNKNOWN;
        ret->reason = PAYMENT_USUAL;
        /* Her invoice may announce the debit that has failed. */
        return collects ? note_failed_debit(d, party, ret) : err_ok();
    }
    const struct person *person = people_find(&list->people, party);
    if (person == NULL || (collects && d->own.creditor[0] == '\0')) {
        return err_ok();
    }
    const struct sepa_holder account = holders_account(person);
    if (bank_obstacle_in_list(&d->tables, &batch, &account).cause != NULL) {
        return err_ok();
    }
    if (issuer_list_account(list, party).state == ACCOUNT_DISPUTED) {
        ret->reason = PAYMENT_DISPUTED;
        return err_ok();
    }
    ret->reason = PAYMENT_USUAL;
    return check_history(d, &account, &batch, ret);
}

err dues_add_debt(struct dues *d, const char *party, const struct dues_debt *debt, struct arena *a,
                  struct dues_case *c)
{
    struct dues_means means;
    if (debt->count > 0) {
        TRY(dues_find_means(d, party, true, dues_first_debit_day(debt, d->request.today), &means));
        dues_plan(c, debt, &means, d->request.today, a);
    }
    return err_ok();
}

err dues_add_payout(struct dues *d, const char *party, int64_t credit, struct arena *a,
                    struct dues_case *c)
{
    struct dues_means means;
    if (credit > 0) {
        TRY(dues_find_means(d, party, false, d->request.today, &means));
        const struct payment payout = {.cents = -credit,
                                       .day = NO_DAY,
                                       .due = NO_DAY,
                                       .method = means.method,
                                       .reason = means.reason,
                                       .return_code = means.return_code};
        dues_append(c, payout, a);
    }
    return err_ok();
}
