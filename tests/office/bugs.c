/* Planted bugs for the commands that order and import: $OFFICE_BUG names one. The linker
 * routes the calls from other files to these wrappers. */
#include <stdlib.h>
#include <string.h>

#include "apps/common/bank/tables/bank_tables.h"
#include "apps/common/lists/list_import.h"
#include "apps/energy/import/settle.h"
#include "apps/energy/prices/schedule.h"
#include "apps/formats/bank/kept.h"
#include "apps/formats/bank/match_rejected.h"

#define WRAPPED(name) extern typeof(name) __real_##name, __wrap_##name

WRAPPED(match_rejected_cancels);
WRAPPED(match_rejected_booked_share);
WRAPPED(kept_statements);
WRAPPED(bank_tables_send);
WRAPPED(list_import_refuse_corrected);
WRAPPED(settle_run);
WRAPPED(local_day_minute);

static bool is_planted(const char *name)
{
    const char *planted = getenv("OFFICE_BUG");
    return planted != NULL && strcmp(planted, name) == 0;
}

/* A rejected order that the bank books with its batch counts as a payment, */
bool __wrap_match_rejected_cancels(const struct match *m, const struct match_order *o)
{
    return !is_planted("rejected-order-paid") && __real_match_rejected_cancels(m, o);
}

/* and its take-back does not undo that. */
struct match_booking *
__wrap_match_rejected_booked_share(struct match *m, const struct match_order *o, bool confirmed)
{
    return is_planted("rejected-order-paid") ? NULL
                                             : __real_match_rejected_booked_share(m, o, confirmed);
}

/* An entry that comes before what it belongs to is reported once, and then forgotten. */
json_t *__wrap_kept_statements(const struct match *m, const char *const *whys)
{
    return is_planted("early-entry-forgotten") ? json_array() : __real_kept_statements(m, whys);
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
