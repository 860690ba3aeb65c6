#include "apps/common/bank/orders/bank_history.h"

#include <stdlib.h>

#include "apps/common/bank/orders/bank_old_ids.h"
#include "apps/common/bank/orders/bank_returns.h"
#include "base/mem.h"
#include "base/require.h"
#include "input/figures.h"

/* A party's undone bookings. They cancel out, unless an original lies before the window. */
struct undone_total {
    int64_t cents;
    int32_t last_day;
};

enum {
    IMPORT_DELAY_DAYS = 62, /* by then, an export has seen a return */
    REFUND_DAYS = 56,       /* in which a debtor may claim an authorized debit back */
};

bool bank_batch_is_before(const struct bank_tables_batch *a, const struct bank_tables_batch *b)
{
    if (a->made_s != b->made_s) {
        return a->made_s < b->made_s;
    }
    return a->due != b->due ? a->due < b->due : a->first < b->first;
}

bool bank_order_is_accepted(const struct match_order *order)
{
    return order->state != MATCH_WITHDRAWN && order->rejection == NULL;
}

static void add_order(struct bank_history *h, const struct bank_tables_batch *batch,
                      const struct match_order *order)
{
    struct past_order *newest = map_get(&h->by_holder, bytes_text(order->holder));
    struct past_order **place = &newest;
    while (*place != NULL && bank_batch_is_before(batch, (*place)->batch)) {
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
    if (k->day > total->last_day) {
        total->last_day = k->day;
    }
}

void bank_history_index(struct bank_tables *b, struct archive *archive, struct bank_history *ret)
{
    *ret = (struct bank_history){.tables = b, .archive = archive};
    map_init(&ret->by_holder, 0, 0);
    map_init(&ret->undone, 0, 0);
    map_init(&ret->undone_by_party, 0, 0);
    for (size_t i = 0; i < b->booking_count; i++) {
        if (b->bookings[i].undone && !b->bookings[i].is_void) {
            (void)map_put(&ret->undone, bytes_text(b->bookings[i].ref), &b->bookings[i]);
            note_undone(ret, &b->bookings[i]);
        }
    }
    ret->file_count = b->batch_count;
    ret->files = mem_new(b->batch_count + 1, sizeof *ret->files);
    for (size_t i = 0; i < b->batch_count; i++) {
        const struct bank_tables_batch *batch = &b->batches[i];
        for (size_t k = batch->first; k < batch->first + batch->count; k++) {
            if (b->orders[k].state != MATCH_WITHDRAWN ||
                bank_history_has_failed(ret, &b->orders[k])) {
                add_order(ret, batch, &b->orders[k]);
            }
        }
    }
}

/* After the bookings. */
static err read_orders(struct bank_tables *b, struct archive *archive, struct bank_history *ret)
{
    *ret = (struct bank_history){.tables = b, .archive = archive};
    TRY(bank_tables_read_orders(b));
    TRY(bank_old_ids_restore(b, archive));
    TRY(bank_returns_read(b));
    bank_history_index(b, archive, ret);
    return err_ok();
}

/* An export in the window has considered her earlier orders, unless one came back after it. */
static bool may_need_older(const struct bank_history *h, const char *who, bool collects)
{
    const struct undone_total *undone = map_get(&h->undone_by_party, bytes_text(who));
    const struct past_order *last = map_get(&h->by_holder, bytes_text(who));
    while (last != NULL &&
           (last->batch->collects != collects || last->order->state != MATCH_BOOKED ||
            !bank_order_is_accepted(last->order))) {
        last = last->older;
    }
    /* A batch before the window is read for its open orders, and says nothing of later ones. */
    return last == NULL || last->batch->due < h->tables->window.start ||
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

err bank_history_load_older(struct bank_history *h, const char *holder, bool collects)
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
        if (o.state == MATCH_OPEN) {
            TRY(bank_history_load_older(ret, o.holder, o.cents > 0));
        }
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

err bank_history_file(struct bank_history *h, const struct bank_tables_batch *batch,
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
    TRY(bank_history_file(h, past->batch, &file));
    *ret = bank_file_payment(file, past->order);
    return err_ok();
}

err bank_history_compare(struct bank_history *h, const struct past_order *past,
                         const struct sepa_holder *account, struct account_difference *ret)
{
    *ret = (struct account_difference){0};
    TRY(read_payment(h, past, &ret->payment));
    if (ret->payment == NULL) {
        const int32_t ordered = bank_tables_day_ordered(h->tables, past->batch);
        ret->old_iban =
            issuer_list_replaced_iban(&h->tables->holders.source, account->party, ordered);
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

const struct past_order *bank_history_before(const struct bank_history *h, const char *holder,
                                             const struct bank_tables_batch *batch)
{
    const struct past_order *newest = map_get(&h->by_holder, bytes_text(holder));
    while (newest != NULL && !bank_batch_is_before(newest->batch, batch)) {
        newest = newest->older;
    }
    return newest;
}

bool bank_history_has_failed(const struct bank_history *h, const struct match_order *order)
{
    return order->return_code != NULL || map_get(&h->undone, bytes_text(order->ref)) != NULL;
}

/* ---- holds ---- */

/* Many tables state a return's reason in words, or not at all, and she may have objected. */
static bool is_unexplained(const struct bank_history *h, const struct past_order *p)
{
    return p->batch->collects && p->order->return_code == NULL &&
           bank_history_has_failed(h, p->order);
}

static enum sepa_hold hold_of(const struct bank_history *h, const struct past_order *p)
{
    return is_unexplained(h, p) ? SEPA_HOLD_MANDATE : sepa_hold_of(p->order->return_code);
}

/* Whether the order's return or rejection is one that stops orders of this direction. */
static bool stops(const struct bank_history *h, const struct past_order *past, bool collects)
{
    switch (hold_of(h, past)) {
    case SEPA_HOLD_NONE:
        return false;
    case SEPA_HOLD_MANDATE:
        return past->batch->collects && collects;
    case SEPA_HOLD_DIRECTION:
        return past->batch->collects == collects;
    case SEPA_HOLD_ACCOUNT:
        break;
    }
    return true;
}

static bool releases(const struct bank_history *h, const struct bank_payment *payment,
                     const struct past_order *later, const struct past_order *held)
{
    if (payment == NULL || !payment->released || !stops(h, held, later->batch->collects)) {
        return false;
    }
    bool named = payment->release_count == 0;
    for (size_t i = 0; i < payment->release_count; i++) {
        named |= strcmp(payment->releases[i], held->order->id) == 0;
    }
    return named;
}

/* Release 0.4 debited again after an objection. If the debtor then let a debit stand that was
 * ordered long after, she does not object to the mandate. */
static bool outlives_objection(const struct bank_history *h, const struct past_order *later,
                               const struct past_order *held)
{
    return hold_of(h, held) == SEPA_HOLD_MANDATE && later->batch->collects &&
           later->order->state == MATCH_BOOKED && !bank_history_has_failed(h, later->order) &&
           bank_tables_day_ordered(h->tables, later->batch) >
               held->batch->due + REFUND_DAYS + IMPORT_DELAY_DAYS;
}

/* A later order alone is no release: it may have been recorded before the return was known. */
static err find_release(struct bank_history *h, const struct past_order *newest,
                        const struct past_order *held, bool *ret)
{
    *ret = false;
    for (const struct past_order *p = newest; p->batch != held->batch && !*ret; p = p->older) {
        const struct bank_payment *payment = NULL;
        if (bank_order_is_accepted(p->order)) {
            TRY(read_payment(h, p, &payment));
            *ret = releases(h, payment, p, held) || outlives_objection(h, p, held);
        }
    }
    return err_ok();
}

static void add_hold(struct bank_history *h, const struct past_order *held, struct bank_past *past)
{
    if (past->hold == NULL) {
        size_t most = 0;
        for (const struct past_order *p = held; p != NULL; p = p->older) {
            most++;
        }
        past->hold = held->order;
        past->hold_ids = arena_new(&h->tables->arena, most, sizeof *past->hold_ids);
    }
    past->hold_ids[past->hold_count++] = held->order->id;
}

/* Without the batch's row and its file, a change before the due day may have followed the order. */
static bool may_have_moved(const struct bank_history *h, const struct past_order *p,
                           const struct account_difference *d, const struct sepa_holder *account)
{
    if (d->payment != NULL || !p->batch->is_guessed) {
        return false;
    }
    const int32_t earliest = p->batch->due == NO_DAY ? 0 : p->batch->due - BANK_AHEAD_DAYS_MAX;
    return issuer_list_replaced_iban(&h->tables->holders.source, account->party, earliest) != NULL;
}

static err find_holds(struct bank_history *h, const struct past_order *newest,
                      const struct sepa_holder *account, bool collects, struct bank_past *past)
{
    for (const struct past_order *p = newest; p != NULL; p = p->older) {
        if (!stops(h, p, collects)) {
            continue;
        }
        struct account_difference d;
        bool released = false;
        TRY(bank_history_compare(h, p, account, &d));
        /* She has objected to the mandate, whatever account it names. */
        const bool ends_by_moving = sepa_hold_of(p->order->return_code) != SEPA_HOLD_MANDATE;
        if ((ends_by_moving && d.old_iban != NULL) || d.new_mandate) {
            continue;
        }
        TRY(find_release(h, newest, p, &released));
        if (!released) {
            past->is_certain |= !ends_by_moving || !may_have_moved(h, p, &d, account);
            add_hold(h, p, past);
        }
    }
    return err_ok();
}

err bank_history_of(struct bank_history *h, const struct sepa_holder *account,
                    const struct bank_tables_batch *batch, struct bank_past *ret)
{
    const struct past_order *newest = bank_history_before(h, account->party, batch);
    const struct past_order *accepted = newest;
    *ret = (struct bank_past){0};
    while (accepted != NULL && !bank_order_is_accepted(accepted->order)) {
        accepted = accepted->older;
    }
    if (accepted == NULL) {
        ret->previous_iban =
            issuer_list_replaced_iban(&h->tables->holders.source, account->party, 0);
        for (const struct past_order *p = newest; p != NULL && ret->previous_iban == NULL;
             p = p->older) {
            struct account_difference d;
            TRY(bank_history_compare(h, p, account, &d));
            ret->previous_iban = d.old_iban;
        }
    } else {
        struct account_difference d;
        TRY(bank_history_compare(h, accepted, account, &d));
        ret->previous_iban = d.old_iban;
    }
    return find_holds(h, newest, account, batch->collects, ret);
}

err bank_history_previous_own(struct bank_history *h, const char **ret)
{
    const struct bank_tables *b = h->tables;
    const struct bank_tables_batch *latest = NULL;
    for (size_t i = 0; i < b->batch_count; i++) {
        if (latest == NULL || bank_batch_is_before(latest, &b->batches[i])) {
            latest = &b->batches[i];
        }
    }
    const struct bank_file *file = NULL;
    if (latest != NULL) {
        TRY(bank_history_file(h, latest, &file));
    }
    if (file == NULL || file->own == NULL) {
        *ret = issuer_list_replaced_iban(&b->holders.source, b->own->party, 0);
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
