#include "apps/energy/import/billed_readings.h"

#include "apps/energy/import/community.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"

static void on_closed(void *ctx, struct table_row *row)
{
    struct billed_readings *b = ctx;
    const int32_t month = field_day(row, "period");
    (void)map_put(&b->billed, bytes_of(&month, sizeof month), b);
}

err billed_readings_open(struct plan *plan, struct billed_readings *ret)
{
    const struct table_scan scan = {plan->law->programs[0], "closed",  NULL,
                                    ROWS_VISIBLE,           on_closed, ret};
    struct rows rows;
    *ret = (struct billed_readings){.plan = plan};
    if (!community_is_template(plan->law)) {
        return err_ok();
    }
    TRY(rows_for_each(plan->session, &scan, false, &rows));
    if (rows.partial) {
        return err_fail(&plan->session->why, ERR_DENIED,
                        "this profile cannot read which months of %s are billed; use that of the "
                        "organiser, or make the table `closed` public in the read policy",
                        plan->law->name);
    }
    return err_ok();
}

bool billed_readings_covers(const struct billed_readings *b, int32_t day)
{
    const int32_t month = civil_day_month(day);
    return map_get(&b->billed, bytes_of(&month, sizeof month)) != NULL;
}

static void add_once(struct billed_readings *b, struct name_list *list, const char *name)
{
    if (map_put(&b->named, bytes_text(name), b) == NULL) {
        name_list_add(list, name, &b->plan->arena);
    }
}

void billed_readings_add_meter(struct billed_readings *b, const char *meter)
{
    add_once(b, &b->meters, meter);
}

void billed_readings_add_day(struct billed_readings *b, int32_t day)
{
    char month[CIVIL_DATE_TEXT_MAX];
    civil_day_print(day, month);
    month[sizeof "YYYY-MM" - 1] = '\0';
    add_once(b, &b->months, month);
}

void billed_readings_check(struct billed_readings *b, const char *reason)
{
    if (b->months.count == 0) {
        return;
    }
    const char *months = name_list_text(&b->months, &b->plan->arena);
    const char *meters = name_list_text(&b->meters, &b->plan->arena);
    if (reason != NULL && reason[0] != '\0') {
        plan_note(b->plan, "these billed months change and must be closed again: %s. Reason: %s",
                  months, reason);
        return;
    }
    struct message *fault =
        plan_fault(b->plan,
                   "the files would change what is billed for %s, at the meters %s; leave out "
                   "files that a later delivery has replaced, or give --reason TEXT for a "
                   "correction",
                   months, meters);
    message_suggest(fault, "reason", NULL);
}

void billed_readings_done(struct billed_readings *b)
{
    map_done(&b->billed);
    map_done(&b->named);
}
