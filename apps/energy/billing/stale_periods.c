/* Only a draft can tell, and one for each period would be too slow. So the contract's records first
 * say which periods were touched after they were billed. The web UI, which can remember what it has
 * read, does the same in pages/src/community/stale.ts. */
#include "apps/energy/billing/stale_periods.h"

#include <time.h>

#include "apps/energy/billing/seller_drafts.h"
#include "apps/energy/import/community.h"
#include "base/limits.h"
#include "cli/common/record_scan.h"
#include "input/json_access.h"
#include "proto/service.h"
#include "rules/host/lookup.h"

enum {
    RECORD_DAYS = 400,  /* more than a year, so that yearly books see every correction */
    PERIODS_MAX = 1200, /* a century of months */
    DAY_S = 86400,
};

static const char *const CLOSINGS[] = {"close_part", "close_sale", NULL};
/* They concern the period of their legal date. */
static const char *const OF_A_DAY[] = {"metering",     "metering_day", "correct", "allocate",
                                       "allocate_day", "settle_day",   "charge",  NULL};
/* They concern all periods from the day in one of the arguments FIRST_DAYS. */
static const char *const FROM_A_DAY[] = {
    "admit",          "leave",          "correct_price", "set_prices", "set_meter_price",
    "set_pair_price", "set_time_price", "set_schedule",  "set_vat",    "set_meter_tax",
    "set_seller",     "set_key",        "withdraw_key",  NULL};
static const char *const FIRST_DAYS[] = {"since", "period", "last_day", NULL};

struct billed {
    struct seller_period period;
    uint64_t first_closing, last_change; /* positions; 0: none was seen */
};

struct search {
    struct law *law;
    const struct seller_period *shown;
    struct bank_outdated *found;
    struct billed periods[PERIODS_MAX];
    size_t count;
};

static int32_t end_of(struct seller_period p)
{
    return seller_month(p, p.months);
}

/* ---- which periods were touched ---- */

/* A quarter or year has a row for each of its months. */
static void on_closed(void *ctx, struct table_row *row)
{
    struct search *s = ctx;
    const struct seller_period p = seller_period_of(row, "start");
    const bool is_known = s->count > 0 && s->periods[s->count - 1].period.first == p.first;
    const bool is_shown =
        s->shown != NULL && p.first >= s->shown->first && p.first < end_of(*s->shown);
    if (!is_shown && !is_known && s->count < PERIODS_MAX) {
        s->periods[s->count++] = (struct billed){.period = p};
    }
}

static bool is_among(struct bytes action, const char *const *names)
{
    while (*names != NULL && !bytes_equal(action, bytes_text(*names))) {
        names++;
    }
    return *names != NULL;
}

/* The first of these members that is a date, or NO_DAY. */
static int32_t day_in(struct bytes json, const char *const *names)
{
    json_auto_t *object =
        json.size == 0 ? NULL
                       : json_loadb((const char *)json.data, json.size, JSON_ALLOW_NUL, NULL);
    int32_t day = NO_DAY;
    for (; *names != NULL && day == NO_DAY; names++) {
        const struct bytes text = session_text(json_get_text_or_null(object, *names));
        if (civil_day_parse(text, &day) != NUM_OK) {
            day = NO_DAY;
        }
    }
    return day;
}

/* A record that hides its date may concern any period. */
static void on_record(void *ctx, const struct watch_entry *entry)
{
    static const char *const LEGAL[] = {"legal", NULL};
    struct search *s = ctx;
    const bool lasts = is_among(entry->action, FROM_A_DAY);
    int32_t day = day_in(entry->args, FIRST_DAYS);
    if (day == NO_DAY && !entry->request_filtered && !entry->erased) {
        day = day_in(entry->outcome, LEGAL);
    }
    for (struct billed *b = s->periods; b < s->periods + s->count; b++) {
        if (day != NO_DAY && (day >= end_of(b->period) || (!lasts && day < b->period.first))) {
            continue;
        }
        if (!is_among(entry->action, CLOSINGS)) {
            if (entry->position > b->last_change) {
                b->last_change = entry->position;
            }
        } else if (b->first_closing == 0 || entry->position < b->first_closing) {
            b->first_closing = entry->position;
        }
    }
}

/* Without effects, so that they enter no access log. */
static err read_records(struct search *s, const char *const *names, uint64_t from)
{
    static const enum end ACCEPTED = END_ACCEPTED;
    struct bytes actions[sizeof FROM_A_DAY / sizeof *FROM_A_DAY];
    struct watch_request q = {.from_position = from,
                              .contract = bytes_text(s->law->name),
                              .actions = actions,
                              .ends = &ACCEPTED,
                              .end_count = 1,
                              .requests = names == FROM_A_DAY,
                              .omit_effects = true,
                              .skip_pruned = true};
    for (; *names != NULL; names++) {
        if (rules_program_event_find(s->law->programs[0], bytes_text(*names)) != NULL) {
            actions[q.action_count++] = bytes_text(*names);
        }
    }
    struct record_scan scan = {.on_record = on_record, .ctx = s};
    return q.action_count == 0 ? err_ok() : record_scan_run(s->law->session, q, &scan);
}

static err read_changes(struct search *s)
{
    struct history_reply *history = NULL;
    const uint64_t first_ns = (uint64_t)(time(NULL) - ((time_t)RECORD_DAYS * DAY_S)) * NS_PER_S;
    const uint64_t from =
        failed(session_history(s->law->session, first_ns, &history)) ? 0 : history->before.position;
    TRY(read_records(s, CLOSINGS, from));
    TRY(read_records(s, OF_A_DAY, from));
    return read_records(s, FROM_A_DAY, from);
}

/* ---- whether closing one again would issue a document ---- */

static err draft_member(struct seller *s, struct seller_member *member, json_t *parties)
{
    const size_t before = s->document_count;
    TRY(seller_draft(s, s->period, member));
    if (s->document_count > before) {
        json_object_set_new(parties, member->party, json_true());
    }
    for (const struct seller_document *d = member->documents; d != NULL; d = d->next) {
        if (d->producer != NULL && s->document_count > before) {
            json_object_set_new(parties, d->producer, json_true());
        }
    }
    return err_ok();
}

static err draft_community(struct seller *s, struct bank_outdated *found, bool *ret)
{
    if (s->partial || failed(seller_check_retained(s))) {
        return err_ok();
    }
    TRY(seller_read_unsettled(s));
    TRY(seller_read_suppliers(s));
    for (size_t i = 0; i < s->member_count && s->unsettled_days == 0; i++) {
        TRY(draft_member(s, s->members[i], found->parties));
    }
    found->everybody |= s->unsettled_days > 0;
    *ret = s->unsettled_days + s->document_count > 0;
    return err_ok();
}

static err check_period(const struct search *s, struct seller_period period)
{
    struct seller seller;
    bool is_stale = false;
    err e = seller_open(s->law, period, &(struct bill_options){0}, &seller);
    e = failed(e) ? e : draft_community(&seller, s->found, &is_stale);
    seller_done(&seller);
    if (!failed(e) && is_stale) {
        const char *text = seller_period_text(&s->law->session->arena, period);
        json_array_append_new(s->found->periods, json_string(text));
    }
    return e;
}

static err check_periods(struct search *s)
{
    const struct table_scan closed = {s->law->programs[0], "closed",  NULL,
                                      ROWS_OPTIONAL,       on_closed, s};
    struct rows rows;
    TRY(rows_for_each(s->law->session, &closed, false, &rows));
    if (s->count > 0) {
        TRY(read_changes(s));
    }
    for (const struct billed *b = s->periods; b < s->periods + s->count; b++) {
        if (b->last_change > b->first_closing) {
            TRY(check_period(s, b->period));
        }
    }
    return err_ok();
}

static err find(struct law *law, const struct seller_period *shown, struct bank_outdated *ret)
{
    struct search s = {.law = law, .shown = shown, .found = ret};
    const err e = community_is_template(law) ? check_periods(&s) : err_ok();
    return failed(e) && session_is_hidden(law->session, e) ? err_ok() : e;
}

err stale_periods_find(struct law *law, struct bank_outdated *ret)
{
    return find(law, NULL, ret);
}

void stale_periods_warn(struct law *law, const struct seller_period *shown)
{
    json_auto_t *parties = json_object();
    json_auto_t *periods = json_array();
    const err e = find(law, shown, &(struct bank_outdated){.parties = parties, .periods = periods});
    JSON_EACH (period, periods) {
        report_warning("%s has changed since it was billed, and balances lack the difference; "
                       "close it again with `concordat community close %s %s`",
                       json_string_value(period), law->name, json_string_value(period));
    }
    if (failed(e)) {
        report_warning("cannot check whether the billed periods are up to date: %s",
                       law->session->why.text);
    }
}
