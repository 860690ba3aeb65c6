#include "apps/common/bank/orders/bank_mandate.h"

#include "apps/common/retention/retention.h"
#include "base/require.h"
#include "rules/model/civil.h"

static int32_t later_of(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

/* The first direct debit from `past` on, or NULL. */
static const struct past_order *first_debit(const struct past_order *past)
{
    while (past != NULL && !past->batch->collects) {
        past = past->older;
    }
    return past;
}

static err read_floor(struct bank_history *h)
{
    if (!h->knows_floor) {
        struct retention_floors floors;
        TRY(retention_read_floors(&h->tables->law, NULL, &floors));
        h->floor = floors.earliest;
        h->knows_floor = true;
    }
    return err_ok();
}

/* ---- lapse ---- */

/* The day from which the contract has all its direct debits; NO_DAY if it has none. */
static err find_record_start(struct bank_history *h, int32_t *ret)
{
    struct bank_tables *b = h->tables;
    int32_t first = NO_DAY;
    for (size_t i = 0; i < b->batch_count; i++) {
        if (b->batches[i].collects && (first == NO_DAY || b->batches[i].due < first)) {
            first = b->batches[i].due;
        }
    }
    /* A legal hold keeps an old batch, while other people's orders are forgotten. */
    if (first != NO_DAY) {
        TRY(read_floor(h));
    }
    *ret = first == NO_DAY ? NO_DAY : later_of(first, h->floor);
    return err_ok();
}

/* A debit that was presented counts as a use, even if it was rejected or returned. */
err bank_mandate_life(struct bank_history *h, const struct sepa_holder *account,
                      const struct bank_tables_batch *batch, struct mandate_life *ret)
{
    require(batch->collects);
    const struct past_order *debit = first_debit(bank_history_before(h, account->party, batch));
    const int32_t last_used = debit == NULL ? NO_DAY : debit->batch->due;
    int32_t since = last_used;
    if (debit == NULL) {
        TRY(find_record_start(h, &since));
    }
    *ret = (struct mandate_life){
        .last_used = last_used,
        .last_day = since == NO_DAY ? CIVIL_DAY_MAX
                                    : sepa_mandate_last_day(later_of(since, account->signed_day))};
    return err_ok();
}

err bank_mandate_add_use(struct bank_history *other, const struct sepa_holder *account,
                         struct mandate_life *life)
{
    const struct bank_tables_batch next = {.collects = true, .made_s = BANK_NOT_ORDERED};
    const struct past_order *debit = first_debit(bank_history_before(other, account->party, &next));
    if (debit == NULL || debit->batch->due <= life->last_used) {
        return err_ok();
    }
    struct account_difference d;
    TRY(bank_history_compare(other, debit, account, &d));
    if (d.payment != NULL && !d.new_mandate) {
        life->last_used = debit->batch->due;
        life->last_day = later_of(life->last_day, sepa_mandate_last_day(life->last_used));
    }
    return err_ok();
}

/* ---- amendments ---- */

static void compare_creditor(const char *creditor, const char *name, const struct sepa_holder *own,
                             struct pain_amendment *amendment)
{
    amendment->creditor = sepa_same_creditor(creditor, own->creditor) ? NULL : creditor;
    amendment->creditor_name = strcmp(name, own->name) == 0 ? NULL : name;
}

/* A batch before the window has no orders here, and is taken as executed. */
static bool was_accepted(const struct bank_tables *b, const struct bank_tables_batch *batch)
{
    bool accepted = batch->count == 0;
    for (size_t i = 0; i < batch->count && !accepted; i++) {
        accepted = bank_order_is_accepted(&b->orders[batch->first + i]);
    }
    return accepted;
}

/* An unused mandate names the creditor of the first file after its signature. A file that was
 * wholly refused does not count: its identifier may have been mistyped. */
static err amend_unused(struct bank_history *h, const struct sepa_holder *account,
                        const struct bank_tables_batch *batch, struct pain_amendment *ret)
{
    const struct bank_tables *b = h->tables;
    const struct bank_tables_batch *first = batch;
    for (const struct bank_tables_batch *one = b->batches; one < b->batches + b->batch_count;
         one++) {
        if (one->collects && one->due > account->signed_day && bank_batch_is_before(one, first) &&
            bank_tables_day_ordered(b, one) > account->signed_day && was_accepted(b, one)) {
            first = one;
        }
    }
    const struct bank_file *file = NULL;
    if (first != batch) {
        TRY(bank_history_file(h, first, &file));
    }
    if (file != NULL && file->own != NULL) {
        compare_creditor(file->own->creditor, file->own->name, b->own, ret);
    }
    return err_ok();
}

static err may_be_forgotten(struct bank_history *h, const struct sepa_holder *account, bool *ret)
{
    const err e = read_floor(h);
    *ret = !failed(e) && h->floor > account->signed_day;
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

err bank_mandate_amendment(struct bank_history *h, const struct sepa_holder *account,
                           const struct bank_tables_batch *batch, struct pain_amendment *ret,
                           bool *ret_uncertain)
{
    require(batch->collects);
    const struct past_order *debit = first_debit(bank_history_before(h, account->party, batch));
    struct account_difference d = {0};
    bool rejected_elsewhere = false;
    *ret = (struct pain_amendment){0};
    *ret_uncertain = false;
    for (; debit != NULL; debit = first_debit(debit->older)) {
        TRY(bank_history_compare(h, debit, account, &d));
        if (bank_order_is_accepted(debit->order)) {
            break;
        }
        rejected_elsewhere |= d.old_iban != NULL && !d.new_mandate;
    }
    if (debit == NULL || d.new_mandate) {
        /* The signed mandate names that account, whether or not a bank has executed it. */
        ret->new_account = rejected_elsewhere;
        if (debit == NULL) {
            TRY(may_be_forgotten(h, account, ret_uncertain));
        }
        return amend_unused(h, account, batch, ret);
    }
    ret->new_account = d.old_iban != NULL;
    if (d.payment == NULL) {
        *ret_uncertain = true;
        return err_ok();
    }

    /* The debtor's bank may not have noted what a failed debit announced. */
    const struct pain_amendment lost = bank_history_has_failed(h, debit->order)
                                           ? d.payment->pain.amendment
                                           : (struct pain_amendment){0};
    const struct bank_file *file = NULL;
    TRY(bank_history_file(h, debit->batch, &file));
    ret->new_account |= lost.new_account;
    compare_creditor(lost.creditor != NULL ? lost.creditor : file->own->creditor,
                     lost.creditor_name != NULL ? lost.creditor_name : file->own->name,
                     h->tables->own, ret);
    return err_ok();
}
