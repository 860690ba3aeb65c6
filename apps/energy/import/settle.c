#include "apps/energy/import/settle.h"

#include <stdio.h>

#include "apps/energy/import/community.h"
#include "apps/energy/import/settle_causes.h"
#include "base/progress.h"
#include "base/require.h"
#include "cli/common/profile_options.h"
#include "cli/common/sender.h"
#include "cli/common/submission.h"
#include "clients/core/rows.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"
#include "rules/tools/contract_zone.h"

#define SETTLE_EVENT "settle_day"

enum {
    /* What one step of the contract does at least. */
    METERS_PER_COLLECT = 40,
    SLOTS_PER_SHARE = 20,
    METERS_PER_PRICE = 10,
    DAY_SLOTS_MAX = 100,
    SHARE_STEPS = DAY_SLOTS_MAX / SLOTS_PER_SHARE,

    REQUEST_EVENTS_MAX = 256,
    /* A round takes each day through a stage, two steps of `collect`, or over half of the meters
     * that lack a price. More rounds mean that somebody lists the days again as fast as they are
     * settled. */
    ROUNDS_MAX = DAY_SLOTS_MAX,
    DAYS_ARENA = 64 << 20,
};

static const char *const STAGES[] = {"collect", "share", "queue", "price"};

const char *settle_stage_name(enum settle_stage stage)
{
    require(stage <= SETTLE_PRICE);
    return STAGES[stage];
}

struct settle_request settle_request_of(struct law *law)
{
    return (struct settle_request){.law = law,
                                   .first = CIVIL_DAY_MIN,
                                   .last = CIVIL_DAY_MAX,
                                   .quiet = law->session->given->json};
}

/* ---- steps ---- */

static size_t steps_for(size_t items, size_t per_step)
{
    return items == 0 ? 1 : (items + per_step - 1) / per_step;
}

/* A step of `collect` takes fewer meters if it empties a quarter-hour. That can happen once for
 * each quarter-hour, if each has other meters. */
static size_t stage_steps_max(enum settle_stage stage, size_t meters)
{
    switch (stage) {
    case SETTLE_COLLECT:
        return (meters / METERS_PER_COLLECT) + (meters < DAY_SLOTS_MAX ? meters : DAY_SLOTS_MAX) +
               1;
    case SETTLE_SHARE:
        return SHARE_STEPS;
    case SETTLE_QUEUE:
        return 1;
    case SETTLE_PRICE:
        break;
    }
    return steps_for(meters, METERS_PER_PRICE);
}

size_t settle_steps_max(enum settle_stage stage, size_t meters)
{
    size_t steps = 0;
    for (enum settle_stage s = stage; s <= SETTLE_PRICE; s++) {
        steps += stage_steps_max(s, meters);
    }
    return steps;
}

/* The next round sees what is left, so this need not be a bound. Each event stays in the ledger,
 * also one that does nothing, so prices get only the steps that the fastest version needs. */
static size_t steps_in_round(const struct settle_day *d)
{
    switch (d->stage) {
    case SETTLE_COLLECT:
        return steps_for(d->meters, METERS_PER_COLLECT) + 1;
    case SETTLE_SHARE:
        return SHARE_STEPS;
    case SETTLE_QUEUE:
        return 1 + steps_for(d->meters, METERS_PER_PRICE);
    case SETTLE_PRICE:
        break;
    }
    return steps_for(d->next < d->meters ? d->meters - d->next : 0, METERS_PER_PRICE);
}

/* ---- days ---- */

struct listing {
    const struct settle_request *request;
    struct arena *arena;
    int32_t first, last; /* add_day ignores other days */
    struct settle_days days;
    size_t capacity;
    size_t meters; /* that the community has ever had */
};

/* Adds a day, or moves it back to an earlier stage. */
static void add_day_at(struct listing *l, int32_t day, enum settle_stage stage, size_t next)
{
    struct settle_days *days = &l->days;
    size_t at = days->count;
    if (day < l->first || day > l->last) {
        return;
    }
    while (at > 0 && days->items[at - 1].day > day) {
        at--;
    }
    if (at > 0 && days->items[at - 1].day == day) {
        struct settle_day *known = &days->items[at - 1];
        if (stage < known->stage) {
            *known = (struct settle_day){.day = day, .stage = stage, .next = next};
        }
        return;
    }
    if (days->count == l->capacity) {
        l->capacity = (2 * l->capacity) + 32;
        struct settle_day *items = arena_new(l->arena, l->capacity, sizeof *items);
        days->items =
            days->count == 0 ? items : memcpy(items, days->items, days->count * sizeof *items);
    }
    memmove(&days->items[at + 1], &days->items[at], (days->count - at) * sizeof *days->items);
    days->items[at] = (struct settle_day){.day = day, .stage = stage, .next = next};
    days->count++;
}

static void add_day(struct listing *l, int32_t day, enum settle_stage stage)
{
    add_day_at(l, day, stage, 0);
}

static void on_unsettled(void *listing, struct table_row *row)
{
    for (enum settle_stage stage = SETTLE_COLLECT; stage <= SETTLE_PRICE; stage++) {
        if (strcmp(field_text(row, "stage"), STAGES[stage]) == 0) {
            add_day_at(listing, field_day(row, "day"), stage, (size_t)field_int(row, "next"));
            return;
        }
    }
    field_reject(row, "stage");
}

static void on_point(void *ctx, struct table_row *row)
{
    struct listing *l = ctx;
    (void)row;
    l->meters++;
}

static err scan(struct listing *l, const char *table,
                void (*on_row)(void *ctx, struct table_row *row))
{
    const struct law *law = l->request->law;
    const struct table_scan query = {law->programs[0], table, NULL, ROWS_OPTIONAL, on_row, l};
    struct rows rows;
    return rows_for_each(law->session, &query, false, &rows);
}

static err count_meters(struct listing *l, size_t new_meters)
{
    if (l->days.count > 0) {
        TRY(scan(l, "point", on_point));
    }
    for (size_t i = 0; i < l->days.count; i++) {
        l->days.items[i].meters = l->meters + new_meters;
    }
    return err_ok();
}

err settle_list(const struct settle_request *r, struct arena *a, struct settle_days *ret)
{
    struct listing l = {.request = r, .arena = a, .first = r->first, .last = r->last};
    require(r->first <= r->last);
    if (community_is_template(r->law)) {
        TRY(scan(&l, "unsettled", on_unsettled));
        TRY(count_meters(&l, 0));
    }
    *ret = l.days;
    return err_ok();
}

/* ---- requests ---- */

static const char *choose_signer(const struct settle_request *r, struct arena *a)
{
    const struct rules_program *today = law_today(r->law);
    const struct profile *profile = &r->law->session->profile;
    const char *organiser = arena_text(a, rules_party_in_role(today, bytes_text("organiser")));
    const char *grid = arena_text(a, rules_party_in_role(today, bytes_text("grid")));
    if (r->signer != NULL) {
        return r->signer;
    }
    const bool is_grid = profile_key_path(profile, grid) != NULL ||
                         (profile->party != NULL && strcmp(profile->party, grid) == 0);
    return is_grid && profile_key_path(profile, organiser) == NULL ? grid : organiser;
}

/* Collects events, and hands over each request when it is full. */
struct batch {
    struct law *law;
    const char *signer;
    struct arena *arena; /* holds the events' arguments */
    err (*on_request)(struct batch *b, const struct body *body);
    void *ctx;
    struct request_fill fill;
    struct event events[REQUEST_EVENTS_MAX];
    int32_t days[REQUEST_EVENTS_MAX]; /* of each event */
};

static err batch_flush(struct batch *b)
{
    const uint32_t count = b->fill.events;
    if (count == 0) {
        return err_ok();
    }
    const struct body body =
        submission_body(b->law->session, bytes_text(b->signer), b->events, count);
    b->fill = (struct request_fill){0};
    return b->on_request(b, &body);
}

static err batch_add(struct batch *b, int32_t day, size_t steps)
{
    char text[CIVIL_DATE_TEXT_MAX];
    civil_day_print(day, text);
    struct law_event typed = {.action = bytes_text(SETTLE_EVENT),
                              .json = bytes_text(arena_printf(b->arena, "{\"day\":\"%s\"}", text)),
                              .has_legal = true,
                              .legal = day};
    TRY(law_type_event(b->law, &typed, b->arena));
    const struct event event = {.contract = bytes_text(b->law->name),
                                .action = typed.action,
                                .args = typed.args,
                                .has_legal_date = true,
                                .legal_date = day};
    for (size_t step = 0; step < steps;) {
        if (b->fill.events == REQUEST_EVENTS_MAX ||
            !request_fill_add(&b->fill, &event, &typed.bound)) {
            TRY(batch_flush(b));
            continue;
        }
        b->events[b->fill.events - 1] = event;
        b->days[b->fill.events - 1] = day;
        step++;
    }
    return err_ok();
}

/* ---- submitting ---- */

struct settling {
    const struct settle_request *request;
    struct arena arena;
    struct signers keys;
    struct settle_result *result;
    json_t *rejections; /* the first reason of each day, by its date */
    struct progress progress;
    size_t answered; /* events */
};

static const char *rejection_of(const struct settling *s, int32_t day)
{
    char text[CIVIL_DATE_TEXT_MAX];
    civil_day_print(day, text);
    return json_get_text_or_null(s->rejections, text);
}

static err submit(struct batch *b, const struct body *body)
{
    struct settling *s = b->ctx;
    struct session *session = b->law->session;
    struct submit_reply *reply = NULL;
    if (s->keys.count == 0) {
        TRY(signers_add_party(&s->keys, &session->profile, b->signer, &session->why));
    }
    arena_reset(&session->arena);
    TRY(submission_send(session, body, &s->keys, &session->arena, &reply));
    s->result->requests++;
    for (size_t i = 0; i < reply->outcome_count && i < body->event_count; i++) {
        const struct event_outcome *o = &reply->outcomes[i];
        if (o->end != END_ACCEPTED && rejection_of(s, b->days[i]) == NULL) {
            char day[CIVIL_DATE_TEXT_MAX];
            civil_day_print(b->days[i], day);
            const char *reason = arena_text(&session->arena, outcome_reason(o));
            json_set_text(s->rejections, day, reason);
        }
    }
    s->answered += body->event_count;
    progress_show(&s->progress, s->answered, "");
    return err_ok();
}

/* Sends nothing for a day that was rejected, since the same step would be rejected again. */
static err run_round(struct settling *s, struct settle_days days, const char *signer)
{
    struct batch batch = {.law = s->request->law,
                          .signer = signer,
                          .arena = &s->arena,
                          .on_request = submit,
                          .ctx = s};
    for (const struct settle_day *d = days.items; d < days.items + days.count; d++) {
        if (rejection_of(s, d->day) == NULL) {
            TRY(batch_add(&batch, d->day, steps_in_round(d)));
        }
    }
    return batch_flush(&batch);
}

static err run_rounds(struct settling *s, struct settle_days *days)
{
    const char *signer = choose_signer(s->request, &s->arena);
    TRY(settle_list(s->request, &s->arena, days));
    const size_t listed = days->count;
    s->result->left = listed;
    for (size_t round = 0; round < ROUNDS_MAX; round++) {
        const size_t requests = s->result->requests;
        TRY(run_round(s, *days, signer));
        if (s->result->requests == requests) {
            break;
        }
        TRY(settle_list(s->request, &s->arena, days));
        s->result->left = days->count;
        s->result->settled = listed > days->count ? listed - days->count : 0;
    }
    return err_ok();
}

err settle_run(const struct settle_request *r, struct findings *findings, struct settle_result *ret)
{
    struct settling s = {.request = r, .result = ret, .rejections = json_object()};
    struct settle_days days = {0};
    *ret = (struct settle_result){0};
    arena_init(&s.arena, DAYS_ARENA);
    progress_begin(&s.progress, "settlement steps", 0, r->quiet);
    err e = run_rounds(&s, &days);
    progress_end(&s.progress, s.answered, "");
    if (failed(e) && ret->left > 0) {
        e = err_wrapf(&r->law->session->why, e,
                      "days are left unsettled; go on with `concordat community settle %s`",
                      r->law->name);
    }
    if (!failed(e)) {
        e = settle_causes_report(r->law, days, s.rejections, findings);
    }
    json_decref(s.rejections);
    signers_done(&s.keys);
    arena_done(&s.arena);
    return e;
}

void settle_print(const struct settle_result *result)
{
    if (result->left > 0) {
        printf("%zu of %zu days settled\n", result->settled, result->settled + result->left);
    } else if (result->settled > 0) {
        printf("%zu day%s settled\n", result->settled, result->settled == 1 ? "" : "s");
    }
}

json_t *settle_json(const struct settle_result *result)
{
    return json_pack("{sI sI}", "settled", (json_int_t)result->settled, "left",
                     (json_int_t)result->left);
}

/* ---- requests that are signed elsewhere ---- */

static void on_recorded(void *listing, struct table_row *row)
{
    add_day(listing, field_day(row, "day"), SETTLE_SHARE);
}

static const char *interval_place(struct arena *a, struct civil_zone zone, int32_t day)
{
    struct civil_time midnight = {0};
    char text[CIVIL_TIME_TEXT_MAX];
    if (civil_day_midnight(day, zone, &midnight) != NUM_OK) {
        return "";
    }
    civil_time_print(midnight, text);
    return arena_printf(a, "interval[%s]", text);
}

/* Finds the first day from `from` on that has readings by the quarter-hour, or NO_DAY. */
static err find_quarter_hours(const struct listing *l, int32_t from, int32_t *ret)
{
    const struct law *law = l->request->law;
    const struct civil_zone zone = contract_zone(law->programs[0]);
    const struct rows_query query = {
        .request = {.contract = bytes_text(law->name),
                    .place = bytes_text("interval"),
                    .from_place = bytes_text(interval_place(l->arena, zone, from)),
                    .page_size = 1},
        .view = ROWS_OPTIONAL};
    struct rows rows;
    struct civil_time start;
    *ret = NO_DAY;
    rows_open(&rows, law->session, &query);
    if (rows_next(&rows)) {
        const char *key = json_string_value(json_array_get(rows.row.keys, 0));
        if (civil_time_parse(session_text(key), &start) != NUM_OK ||
            civil_time_day(start, zone, ret) != NUM_OK || *ret < from) {
            field_reject(&rows.row, "start");
        }
    }
    return rows_close(&rows);
}

static bool is_listed(const struct listing *l, int32_t day)
{
    for (size_t i = 0; i < l->days.count; i++) {
        if (l->days.items[i].day == day) {
            return true;
        }
    }
    return false;
}

/* Narrows the listing to that span, and adds its days with readings. A day that has curves is not
 * collected again. */
static err add_changed_days(struct listing *l, int32_t first, int32_t last)
{
    if (first > l->first) {
        l->first = first;
    }
    if (last < l->last) {
        l->last = last;
    }
    TRY(scan(l, "recorded", on_recorded));
    for (int32_t from = l->first, day = 0; from <= l->last; from = day + 1) {
        TRY(find_quarter_hours(l, from, &day));
        if (day == NO_DAY) {
            break;
        }
        if (!is_listed(l, day)) {
            add_day(l, day, SETTLE_COLLECT);
        }
    }
    return err_ok();
}

static err add_request(struct batch *b, const struct body *body)
{
    return unsigned_add(b->ctx, b->law, body);
}

static err add_forecast(struct listing *l, const struct settle_forecast *f,
                        struct unsigned_requests *u)
{
    struct law *law = l->request->law;
    struct batch batch = {.law = law,
                          .signer = choose_signer(l->request, l->arena),
                          .arena = l->arena,
                          .on_request = add_request,
                          .ctx = u};
    TRY(scan(l, "unsettled", on_unsettled));
    for (size_t i = 0; i < f->new_readings.count; i++) {
        add_day(l, f->new_readings.items[i].day, f->new_readings.items[i].stage);
    }
    if (f->changes_days) {
        TRY(add_changed_days(l, f->first_changed, f->last_changed));
    }
    TRY(count_meters(l, f->new_meters));
    for (const struct settle_day *d = l->days.items; d < l->days.items + l->days.count; d++) {
        TRY(batch_add(&batch, d->day, settle_steps_max(d->stage, d->meters)));
    }
    return batch_flush(&batch);
}

err settle_add_unsigned(const struct settle_request *r, const struct settle_forecast *forecast,
                        struct unsigned_requests *u)
{
    struct arena arena;
    struct listing l = {.request = r, .arena = &arena, .first = r->first, .last = r->last};
    if (!community_is_template(r->law)) {
        return err_ok();
    }
    arena_init(&arena, DAYS_ARENA);
    const err e = add_forecast(&l, forecast, u);
    arena_done(&arena);
    return e;
}

err settle_append_unsigned(const struct settle_request *r, const struct settle_forecast *forecast)
{
    struct unsigned_requests u = {0};
    err e = settle_add_unsigned(r, forecast, &u);
    if (!failed(e)) {
        e = unsigned_append(&u, r->law->session);
    }
    unsigned_done(&u);
    return e;
}
