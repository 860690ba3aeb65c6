#include "apps/common/bank/tables/bank_totals.h"

#include <stdlib.h>

#include "base/require.h"
#include "base/scoped.h"

#define TOTALS_FILE "bank-totals.json"

json_t *bank_totals_read(const struct bank_tables *b)
{
    char path[PATH_MAX];
    json_t *totals =
        folder_find(&b->folder, TOTALS_FILE, path) ? json_load_file(path, 0, NULL) : NULL;
    if (!json_is_object(totals)) {
        json_decref(totals);
        return json_object();
    }
    return totals;
}

static bool has_parts(const struct bank_tables *b, const struct bank_tables_batch *batch)
{
    return batch->count > 0 &&
           strcmp(b->orders[batch->first + batch->count - 1].part, batch->name) != 0;
}

static json_t *total_of(struct bank_tables *b, const struct bank_tables_batch *batch)
{
    int64_t cents = 0;
    for (size_t i = batch->first; i < batch->first + batch->count; i++) {
        cents += llabs(b->orders[i].cents);
    }
    return json_pack("{s:I,s:s}", "orders", (json_int_t)batch->count, "sum",
                     bank_tables_amount(b, cents));
}

err bank_totals_store(struct bank_tables *b)
{
    json_auto_t *before = bank_totals_read(b);
    json_auto_t *totals = json_object();
    for (const struct bank_tables_batch *one = b->batches; one < b->batches + b->batch_count;
         one++) {
        json_t *noted = json_object_get(before, one->name);
        if (has_parts(b, one)) {
            json_object_set_new(totals, one->name, total_of(b, one));
        } else if (noted != NULL && one->count == 0) { /* it lies before the window */
            json_object_set(totals, one->name, noted);
        }
    }
    err e = err_ok();
    if (!json_equal(before, totals)) {
        SCOPED_FREE char *text = json_dumps(totals, JSON_COMPACT);
        require(text != NULL);
        e = folder_put(&b->folder, TOTALS_FILE, bytes_text(text), &b->session.why);
    }
    return e;
}
