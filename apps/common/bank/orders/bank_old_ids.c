#include "apps/common/bank/orders/bank_old_ids.h"

#include "apps/common/bank/tables/bank_due.h"
#include "apps/common/bank/tables/bank_floor.h"

enum { RECENT_DAYS = 360 }; /* a floor lies at least a year back, so most runs need not read it */

static err is_before_floor(struct bank_tables *b, int32_t due, bool *ret)
{
    *ret = false;
    if (due > bank_today() - RECENT_DAYS) {
        return err_ok();
    }
    if (!b->knows_floor) {
        struct retention_floors floors;
        TRY(bank_floor_read(b, &floors));
        b->floor = floors.latest;
        b->knows_floor = true;
    }
    *ret = due < b->floor;
    return err_ok();
}

static void take_ids(struct bank_tables *b, struct bank_tables_batch *batch,
                     const struct bank_file *file)
{
    struct map by_who = {0};
    for (size_t i = 0; i < file->count; i++) {
        (void)map_put(&by_who, bytes_text(file->payments[i].who), &file->payments[i]);
    }
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        /* An order that was withdrawn before the file was written is not in it. */
        const struct bank_payment *issued = map_get(&by_who, bytes_text(b->orders[i].who));
        b->orders[i].id = issued != NULL ? issued->pain.id : "";
    }
    batch->has_issued_ids = true;
    map_done(&by_who);
}

err bank_old_ids_restore(struct bank_tables *b, struct archive *archive)
{
    for (size_t i = 0; i < b->batch_count; i++) {
        struct bank_tables_batch *batch = &b->batches[i];
        bool is_old = false;
        if (batch->count != 0) {
            TRY(is_before_floor(b, batch->due, &is_old));
        }
        if (!is_old) {
            continue;
        }
        struct bank_file file;
        const err e = bank_file_find(b, archive, batch, &file);
        if (!failed(e) && file.count > 0) {
            take_ids(b, batch, &file);
        }
        bank_file_done(&file);
        TRY(e);
    }
    return err_ok();
}

err bank_old_ids_is_true(struct bank_tables *b, const struct match_order *o, bool *ret)
{
    bool is_old = false;
    TRY(is_before_floor(b, o->due, &is_old));
    const struct bank_tables_batch *batch = is_old ? bank_tables_batch(b, o->batch) : NULL;
    *ret = !is_old || (batch != NULL && batch->has_issued_ids);
    return err_ok();
}
