#include "apps/common/bank/bank_history.h"

#include <stdlib.h>

#include "apps/common/bank/bank_returns.h"
#include "base/mem.h"
#include "base/require.h"

/* Each holder has a list of her orders that were not withdrawn, newest first. */
struct past_order {
    const struct match_order *order;
    const struct bank_tables_batch *batch;
    struct past_order *older;
};

/* A party's undone bookings. They cancel out, unless an original lies before the window. */
struct undone_total {
    int64_t cents;
    int32_t last_day;
};

enum { IMPORT_DELAY_DAYS = 62 }; /* by then, an export has seen a return */

static bool is_before(const struct bank_tables_batch *a, const struct bank_tables_batch *b)
{
    if (a->made_s != b->made_s) {
        return a->made_s < b->made_s;
    }
    return a->due != b->due ? a->due < b->due : a->first < b->first;
}

static void add_order(struct bank_history *h, const struct bank_tables_batch *batch,
                      const struct match_order *order)
{
    struct past_order *newest = map_get(&h->by_holder, bytes_text(order->holder));
    struct past_order **place = &newest;
    while (*place != NULL && is_before(batch, (*place)->batch)) {
        place = &(*place)->older;
    }
    struct past_order *added = arena_new(&h->tables->arena, 1, sizeof *added);
    *added = (struct past_order){.order = order, .batch = batch, .older = *place};
    *place = added;
    (void)map_put(&h->by_holder, bytes_text(order->holder), newest);
}

static void note_undone(struct bank_history *h, const struct match_booking *k)
{
    struct undone_total *total = map_get(&h->undone_by_party, bytes_text(k->who));
    if (total == NULL) {
        total = arena_new(&h->tables->arena, 1, sizeof *total);
        (void)map_put(&h->undone_by_party, bytes_text(k->who), total);
    }
    total->cents += k->cents;
    total->last_day = k->day > total->last_day ? k->day : total->last_day;
}

/* After the bookings. */
static err read_orders(struct bank_tables *b, struct archive *archive, struct bank_history *ret)
{
    *ret = (struct bank_history){.tables = b, .archive = archive};
    map_init(&ret->by_holder, 0, 0);
    TRY(bank_tables_read_orders(b));
    TRY(bank_returns_read(b));
    map_init(&ret->undone, 0, 0);
    map_init(&ret->undone_by_party, 0, 0);
    for (size_t i = 0; i < b->booking_count; i++) {
        if (b->bookings[i].undone) {
            (void)map_put(&ret->undone, bytes_text(b->bookings[i].ref), &b->bookings[i]);
            note_undone(ret, &b->bookings[i]);
        }
    }
    ret->file_count = b->batch_count;
    ret->files = mem_new(b->batch_count + 1, sizeof *ret->files);
    for (size_t i = 0; i < b->batch_count; i++) {
        const struct bank_tables_batch *batch = &b->batches[i];
        for (size_t k = batch->first; k < batch->first + batch->count; k++) {
            if (b->orders[k].state != MATCH_WITHDRAWN) {
                add_order(ret, batch, &b->orders[k]);
            }
        }
    }
    return err_ok();
}

/* An export in the window has considered her earlier orders, unless one came back after it. */
static bool may_need_older(const struct bank_history *h, const char *who, bool collects)
{
    const struct undone_total *undone = map_get(&h->undone_by_party, bytes_text(who));
    const struct past_order *last = map_get(&h->by_holder, bytes_text(who));
    while (last != NULL &&
           (last->batch->collects != collects || last->order->state == MATCH_OPEN)) {
        last = last->older;
    }
    return last == NULL ||
           (undone != NULL && undone->cents != 0 &&
            bank_tables_day_ordered(h->tables, last->batch) < undone->last_day + IMPORT_DELAY_DAYS);
}

static err read_without_window(struct bank_history *h)
{
    struct bank_tables *b = h->tables;
    struct archive *archive = h->archive;
    bank_window_done(&b->window);
    bank_history_done(h);
    return bank_history_read(b, archive, h);
}

err bank_history_cover(struct bank_history *h, const char *holder, bool collects)
{
    bool older = false;
    if (h->tables->window.unread_part_count > 0 && may_need_older(h, holder, collects)) {
        TRY(bank_window_has_earlier_order(h->tables, holder, &older));
    }
    return older ? read_without_window(h) : err_ok();
}

err bank_history_read(struct bank_tables *b, struct archive *archive, struct bank_history *ret)
{
    *ret = (struct bank_history){.tables = b, .archive = archive};
    const err e = bank_tables_read_bookings(b);
    TRY(err_is(e, ERR_DENIED) ? err_ok() : e); /* another party may book the statements */
    TRY(read_orders(b, archive, ret));
    if (b->window.unread_part_count > 0 && b->order_count == 0) {
        return read_without_window(ret);
    }
    for (size_t i = 0; i < b->order_count && b->window.is_set; i++) {
        const struct match_order o = b->orders[i];
        TRY(o.state == MATCH_OPEN ? bank_history_cover(ret, o.holder, o.cents > 0) : err_ok());
    }
    return err_ok();
}

err bank_history_read_new_orders(struct bank_history *h)
{
    struct bank_tables *b = h->tables;
    struct archive *archive = h->archive;
    bank_history_done(h);
    return read_orders(b, archive, h);
}

static err read_file(struct bank_history *h, const struct bank_tables_batch *batch,
                     const struct bank_file **ret)
{
    const size_t index = (size_t)(batch - h->tables->batches);
    require(index < h->file_count);
    struct bank_file *file = &h->files[index];
    *ret = file;
    if (file->batch == NULL) {
        TRY(bank_file_find(h->tables, h->archive, batch, file));
        archive_entry_done(&file->entry); /* the decoded details are enough, and far smaller */
    }
    return err_ok();
}

/* *ret is NULL if the order's file is not in this archive. */
static err read_payment(struct bank_history *h, const struct past_order *past,
                        const struct bank_payment **ret)
{
    const struct bank_file *file = NULL;
    TRY(read_file(h, past->batch, &file));
    *ret = bank_file_payment(file, past->order);
    return err_ok();
}

/* How today's account differs from that of an earlier order. */
struct difference {
    const char *old_iban; /* NULL: it is the same, as far as is known */
    bool new_mandate;
    const struct bank_payment *payment; /* NULL: not archived */
};

static err compare(struct bank_history *h, const struct past_order *past,
                   const struct sepa_holder *account, struct difference *ret)
{
    *ret = (struct difference){0};
    TRY(read_payment(h, past, &ret->payment));
    if (ret->payment == NULL) {
        const int32_t ordered = bank_tables_day_ordered(h->tables, past->batch);
        ret->old_iban = holders_replaced_iban(&h->tables->holders, account->party, ordered);
        ret->new_mandate = account->signed_day > past->batch->due;
        return err_ok();
    }
    const struct sepa_holder *then = ret->payment->pain.holder;
    ret->old_iban = strcmp(then->iban, account->iban) == 0 ? NULL : then->iban;
    ret->new_mandate =
        account->mandate[0] != '\0' &&
        (strcmp(then->mandate, account->mandate) != 0 || then->signed_day != account->signed_day);
    return err_ok();
}

static err find_amendment(struct bank_history *h, const struct past_order *newest,
                          const struct sepa_holder *account, bool *ret)
{
    const struct past_order *debit = newest;
    while (debit != NULL && !debit->batch->collects) {
        debit = debit->older;
    }
    if (debit == NULL) {
        return err_ok();
    }
    struct difference d;
    TRY(compare(h, debit, account, &d));
    const bool amendment_returned =
        d.payment != NULL && d.payment->pain.new_account && debit->order->return_code != NULL;
    *ret = !d.new_mandate && (d.old_iban != NULL || amendment_returned);
    return err_ok();
}

static bool is_final(const struct past_order *past, bool collects)
{
    const char *code = past->order->return_code;
    return code != NULL && sepa_final_return(code) != NULL &&
           (past->batch->collects == collects || sepa_return_ends_account(code));
}

/* A later order alone is no release: it may have been recorded before the return was known. */
static err find_release(struct bank_history *h, const struct past_order *newest,
                        const struct past_order *returned, bool *ret)
{
    *ret = false;
    for (const struct past_order *p = newest; p->batch != returned->batch && !*ret; p = p->older) {
        const struct bank_payment *payment = NULL;
        TRY(read_payment(h, p, &payment));
        *ret = payment != NULL && payment->released;
    }
    return err_ok();
}

static err find_hold(struct bank_history *h, const struct past_order *newest,
                     const struct sepa_holder *account, bool collects,
                     const struct match_order **ret)
{
    for (const struct past_order *p = newest; p != NULL && *ret == NULL; p = p->older) {
        if (!is_final(p, collects)) {
            continue;
        }
        struct difference d;
        bool released = false;
        TRY(compare(h, p, account, &d));
        TRY(find_release(h, newest, p, &released));
        if (!released && d.old_iban == NULL && !d.new_mandate) {
            *ret = p->order;
        }
    }
    return err_ok();
}

err bank_history_of(struct bank_history *h, const struct sepa_holder *account,
                    const struct bank_tables_batch *batch, struct bank_past *ret)
{
    *ret = (struct bank_past){0};
    const struct past_order *newest = map_get(&h->by_holder, bytes_text(account->party));
    while (newest != NULL && !is_before(newest->batch, batch)) {
        newest = newest->older;
    }
    if (newest == NULL) {
        ret->previous_iban = holders_replaced_iban(&h->tables->holders, account->party, 0);
        return err_ok();
    }
    struct difference d;
    TRY(compare(h, newest, account, &d));
    ret->previous_iban = d.old_iban;
    if (d.old_iban == NULL && newest->order->return_code == NULL &&
        map_get(&h->undone, bytes_text(newest->order->ref)) != NULL) {
        ret->unexplained = newest->order;
    }
    if (batch->collects) {
        TRY(find_amendment(h, newest, account, &ret->amends_mandate));
    }
    return find_hold(h, newest, account, batch->collects, &ret->hold);
}

err bank_history_previous_own(struct bank_history *h, const char **ret)
{
    const struct bank_tables *b = h->tables;
    const struct bank_tables_batch *latest = NULL;
    for (size_t i = 0; i < b->batch_count; i++) {
        if (latest == NULL || is_before(latest, &b->batches[i])) {
            latest = &b->batches[i];
        }
    }
    const struct bank_file *file = NULL;
    if (latest != NULL) {
        TRY(read_file(h, latest, &file));
    }
    if (file == NULL || file->own == NULL) {
        *ret = holders_replaced_iban(&b->holders, b->own->party, 0);
    } else {
        *ret = strcmp(file->own->iban, b->own->iban) == 0 ? NULL : file->own->iban;
    }
    return err_ok();
}

void bank_history_done(struct bank_history *h)
{
    for (size_t i = 0; i < h->file_count; i++) {
        bank_file_done(&h->files[i]);
    }
    free(h->files);
    map_done(&h->undone);
    map_done(&h->undone_by_party);
    map_done(&h->by_holder);
    *h = (struct bank_history){0};
}
