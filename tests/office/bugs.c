/* Planted bugs for the commands that order and import: $OFFICE_BUG names one. The linker
 * routes the calls from other files to these wrappers. */
#include <stdlib.h>
#include <string.h>

#include "apps/common/bank/statements/bank_kept.h"
#include "apps/common/bank/statements/bank_status.h"
#include "apps/common/bank/tables/bank_tables.h"
#include "apps/common/lists/list_import.h"
#include "apps/energy/import/settle.h"
#include "apps/energy/prices/schedule.h"
#include "apps/formats/bank/lines.h"

#define WRAPPED(name) extern typeof(name) __real_##name, __wrap_##name

WRAPPED(bank_status_apply);
WRAPPED(bank_kept_store);
WRAPPED(lines_has_gap);
WRAPPED(bank_tables_send);
WRAPPED(list_import_refuse_corrected);
WRAPPED(settle_run);
WRAPPED(local_day_minute);

static bool is_planted(const char *name)
{
    const char *planted = getenv("OFFICE_BUG");
    return planted != NULL && strcmp(planted, name) == 0;
}

/* A rejected order that the bank books with its batch counts as a payment. */
void __wrap_bank_status_apply(struct bank_account *a, struct match *m, struct bank_status *ret)
{
    __real_bank_status_apply(a, m, ret);
    for (size_t i = 0; i < m->order_count && is_planted("rejected-order-paid"); i++) {
        m->orders[i].rejection = NULL;
    }
}

/* A line that comes before what it belongs to is recorded, but its ids are forgotten. */
err __wrap_bank_kept_store(struct bank_kept *k, const struct match *m, bool is_recorded)
{
    return is_planted("early-entry-forgotten") ? err_ok()
                                               : __real_bank_kept_store(k, m, is_recorded);
}

/* A missing statement stops no debit. */
bool __wrap_lines_has_gap(const struct line_state *s)
{
    return !is_planted("gap-overlooked") && __real_lines_has_gap(s);
}

/* An order names people, but no amounts. */
err __wrap_bank_tables_send(struct bank_tables *b, struct bank_tables_event *events, size_t count)
{
    for (size_t i = 0; i < count && is_planted("order-without-amounts"); i++) {
        json_object_del(events[i].args, "amounts");
    }
    return __real_bank_tables_send(b, events, count);
}

/* A corrected list is recorded beside its first version. */
err __wrap_list_import_refuse_corrected(struct list_import *m)
{
    return is_planted("corrected-list-paid") ? err_ok() : __real_list_import_refuse_corrected(m);
}

/* An import ends without settling the days that it has listed. */
err __wrap_settle_run(const struct settle_request *r, struct findings *findings,
                      struct settle_result *ret)
{
    *ret = (struct settle_result){0};
    return is_planted("days-left-unsettled") ? err_ok() : __real_settle_run(r, findings, ret);
}

/* A calendar puts a quarter-hour in the band of its end. */
int32_t __wrap_local_day_minute(struct civil_zone zone, const struct local_day *d, size_t slot)
{
    const bool by_end = is_planted("calendar-read-by-end") && slot + 1 < d->slot_count;
    return __real_local_day_minute(zone, d, slot + by_end);
}
