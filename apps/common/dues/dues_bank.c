/* Her open orders, and what `bank export` would do with a new one. */
#include "apps/common/bank/bank_due.h"
#include "apps/common/bank/bank_obstacle.h"
#include "apps/common/bank/bank_visible.h"
#include "apps/common/dues/dues_run.h"

static const struct bank_tables_batch NEXT = {.made_s = BANK_NOT_ORDERED};

/* A job can read no other folder, and --local must work without a leader. */
static err open_related(struct dues *d)
{
    struct bank_tables *b = &d->tables;
    if (!d->request.archive->as_issuer || b->folder.in_job || b->folder.path[0] == '\0' ||
        b->settings.local) {
        return err_ok();
    }
    json_t *names = json_array();
    const err e = bank_related_find(b, true, names);
    d->related = failed(e) ? NULL : bank_related_open(b, names);
    json_decref(names);
    return e;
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

/* Of those that the bank has answered. She should have funds for the ones that it has not. */
static bool last_debit_failed(const struct bank_history *h, const char *holder)
{
    const struct past_order *p = bank_history_before(h, holder, &NEXT);
    while (p != NULL && (!p->batch->collects || p->order->state == MATCH_OPEN)) {
        p = p->older;
    }
    return p != NULL && bank_history_has_failed(h, p->order);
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
        const bool is_retry = o->cents > 0 && last_debit_failed(&d->history, holder);
        const struct payment order = {.cents = o->cents,
                                      .day = o->due,
                                      .due = NO_DAY,
                                      .method = o->cents > 0 ? PAYMENT_DEBIT : PAYMENT_PAYOUT,
                                      .reason = is_retry ? PAYMENT_RETURNED : PAYMENT_USUAL,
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

static int32_t failed_debit_day(const struct bank_history *h, const char *party)
{
    const struct past_order *p = bank_history_before(h, party, &NEXT);
    while (p != NULL && !p->batch->collects) {
        p = p->older;
    }
    return p != NULL && bank_history_has_failed(h, p->order) ? p->order->due : NO_DAY;
}

/* Whoever waits is ordered afterwards, so she must not be asked to transfer. */
static void wait_for_account(const struct dues *d, const char *party, struct dues_means *means)
{
    const struct account_status status = issuer_list_account(d->request.list, party);
    const bool ends = status.state == ACCOUNT_WAITING && status.payable_from > d->request.today;
    if (status.state != ACCOUNT_PAYABLE) {
        const int32_t first = ends ? bank_first_day(status.payable_from, true) : INT32_MAX;
        means->reason = PAYMENT_WAITING;
        means->not_before = first > means->not_before ? first : means->not_before;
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
        return err_ok();
    }
    means->method = batch->collects ? PAYMENT_DEBIT : PAYMENT_PAYOUT;
    means->failed_day = failed_debit_day(&d->history, account->party);
    wait_for_account(d, account->party, means);
    if (batch->collects) {
        wait_for_account(d, d->own.party, means);
    }
    if (d->request.paused) {
        means->reason = PAYMENT_PAUSED;
        means->not_before = INT32_MAX;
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
        return err_ok();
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
                                       .reason = means.reason};
        dues_append(c, payout, a);
    }
    return err_ok();
}
