#include "apps/energy/import/import_settling.h"

#include "apps/energy/import/community.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "rules/model/civil.h"

static err accepts_without_meters(struct import *im, const char *event, int32_t day, bool *ret)
{
    char date[CIVIL_DATE_TEXT_MAX];
    SCOPED(arena) arena = arena_empty(RULES_APPLY_ARENA_MAX);
    struct rules_out out;
    civil_day_print(day, date);
    const char *json =
        arena_printf(&arena, "{\"day\":\"%s\",\"side\":\"used\",\"meters\":[]}", date);
    struct law_event probe = {
        .action = bytes_text(event), .json = bytes_text(json), .has_legal = true, .legal = day};
    err e = law_type_event(im->law, &probe, &arena);
    e = failed(e) ? e : state_cache_try(im->mirror, im->law, &probe, &arena, &out);
    *ret = !failed(e) && out.end == RULES_ACCEPTED;
    return e;
}

/* The contract is asked, so that its rule is not written here again. */
err import_day_allocation(struct import *im, int32_t day, enum day_allocation *ret)
{
    bool takes_sums = true;
    bool takes_curves = false;
    if (community_is_template(im->law)) {
        TRY(accepts_without_meters(im, "allocate", day, &takes_sums));
    }
    if (!takes_sums) {
        TRY(accepts_without_meters(im, "allocate_day", day, &takes_curves));
    }
    *ret = takes_sums ? DAY_TAKES_SUMS : takes_curves ? DAY_TAKES_CURVES : DAY_TAKES_NONE;
    return err_ok();
}

void import_expect_unsettled(struct import *im, int32_t day, enum settle_stage stage)
{
    struct settle_days *days = &im->unsettled;
    require(days->count == 0 || days->items[days->count - 1].day < day);
    days->items = mem_resize(days->items, days->count + 1, sizeof *days->items);
    days->items[days->count++] = (struct settle_day){.day = day, .stage = stage};
}

err import_forecast_day(struct import *im)
{
    struct by_day *d = &im->day;
    struct day_request request = {.part_count = 0};
    enum day_allocation allocation = DAY_TAKES_SUMS;
    if (!im->plan->options.days.write_unsigned) {
        return err_ok();
    }
    TRY(import_day_allocation(im, d->day, &allocation));
    TRY(expected_key_read(im->law, d->day, &im->allocation.key));
    const bool has_key = !expected_key_is_default(&im->allocation.key);
    if (d->as_curves) {
        arena_reset(&im->arena);
        TRY(by_day_request(d, d->recorded.events + 1, &im->arena, &request));
    }
    /* A day that takes sums is over, and has no prices to apply. */
    if (allocation != DAY_TAKES_SUMS || has_key || d->recorded.has_curves ||
        request.part_count > 1) {
        import_expect_unsettled(im, d->day, d->as_curves ? SETTLE_SHARE : SETTLE_COLLECT);
    }
    return err_ok();
}

/* Other days are left alone: one that waits for its prices is no failure of this import. */
static bool request_for_files(const struct import *im, struct settle_request *ret)
{
    const struct roster *days = &im->plan->inlets[0].roster;
    *ret = settle_request_of(im->law);
    ret->first = days->first_day;
    ret->last = days->first_day + (int32_t)days->day_count - 1;
    ret->signer = im->unsigned_as != NULL ? im->unsigned_as : im->plan->options.signer;
    return days->day_count > 0;
}

err import_settle_before(struct import *im)
{
    struct settle_request request;
    struct settle_result result;
    struct findings findings = {0};
    if (!request_for_files(im, &request)) {
        return err_ok();
    }
    const err e = settle_run(&request, &findings, &result);
    findings_done(&findings);
    state_cache_forget(im->mirror);
    return e;
}

err import_settle(struct import *im)
{
    struct settle_request request;
    struct findings findings = {0};
    if (!request_for_files(im, &request)) {
        return err_ok();
    }
    if (im->unsigned_as != NULL) {
        const struct settle_forecast forecast = {.new_readings = im->unsettled};
        return settle_append_unsigned(&request, &forecast);
    }
    const err e = settle_run(&request, &findings, &im->settlement);
    (void)findings_report(&findings);
    findings_done(&findings);
    return e;
}
