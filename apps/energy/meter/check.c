#include "apps/energy/meter/check.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"

enum {
    ALTERNATIONS = 3,
    ALTERNATIONS_SURE = 8,
    LONG_FILE = 96,
    REGISTER_QUARTERS = 80, /* 20 hours */
    REGISTER_RISES = 12,
};
#define MWH_OF_KWH INT64_C(1000000)
#define METER_LARGE_MWH (1250 * MWH_OF_KWH) /* of a quarter-hour: 5 MW */
#define HOUSE_LARGE_MWH (25 * MWH_OF_KWH)   /* 100 kW */
#define HOUSE_SMALL_MWH INT64_C(10000)      /* 10 Wh */

void check_init(struct check *c, const struct meter_options *o, struct findings *f, size_t points)
{
    *c = (struct check){.options = o, .findings = f, .count = points};
    c->points = mem_new(points + 1, sizeof *c->points);
    if (!zone_find(o->zone != NULL         ? o->zone
                   : o->usual_zone != NULL ? o->usual_zone
                                           : "CET",
                   &c->zone)) {
        (void)zone_find("CET", &c->zone);
    }
}

void check_done(struct check *c)
{
    for (size_t i = 0; i < c->count; i++) {
        clock_done(&c->points[i].slots);
    }
    free(c->points);
    *c = (struct check){0};
}

void check_time(const struct check *c, int64_t utc_s, char text[20])
{
    int64_t local = zone_local(c->zone, utc_s);
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print((int32_t)(local / 86400), day);
    snprintf(text, 20, "%s %02d:%02d", day, (int)(local % 86400 / 3600), (int)(local % 3600 / 60));
}

/* ---- a reading ---- */

/* Whether a reading and the blank slots behind it may be one half-hour or hour. Blanks that its own
 * step covers matter only where that step is not divided, and others have readings there. */
static bool may_be_longer(const struct check *c, const struct check_point *p, uint32_t quarter)
{
    const struct meter_options *o = c->options;
    const uint32_t distance = quarter - p->last;
    const bool others_between = c->before > p->last && c->before < quarter;
    if (distance != 2 && distance != 4) {
        return false;
    }
    if (distance <= p->last_length) {
        return others_between && o->slots == METER_SLOTS_ALIKE;
    }
    return others_between || (o->slots == METER_SLOTS_QUARTERS && o->step_s == 0);
}

static void see_distance(struct check *c, struct check_point *p, uint32_t quarter)
{
    uint32_t distance = quarter - p->last;
    bool alternates = may_be_longer(c, p, quarter);
    p->alternating = !alternates ? 0 : distance == p->apart ? p->alternating + 1 : 1;
    if (alternates && !p->longer) {
        p->apart = distance;
    }
    p->alternations += alternates;
    /* In a month some blanks fall on every second slot by chance. */
    p->longer = p->longer ||
                p->alternating >= (p->point->count > LONG_FILE ? ALTERNATIONS_SURE : ALTERNATIONS);
    if (distance > p->distance && p->distance > 0) {
        const uint32_t step = p->last_length > p->distance ? p->last_length : p->distance;
        p->point->gaps += distance > step ? distance / step - 1 : 0;
    } else {
        p->distance = distance;
    }
    if (c->step == 0 || distance < c->step) {
        c->step = distance;
    }
}

/* A register never falls; a new one begins at zero, as the sun does every morning. */
static void see_run(struct check_point *p, uint32_t quarter, int64_t mwh)
{
    if (p->point->count == 0 || mwh < p->last_mwh || p->last_mwh == 0) {
        p->run_begin = quarter;
        p->rises = 0;
    }
    p->rises += p->point->count > 0 && mwh > p->last_mwh && p->last_mwh > 0;
    uint32_t step = p->distance == 2 || p->distance == 4 ? p->distance : 1;
    if (quarter + step - p->run_begin >= REGISTER_QUARTERS && p->rises > p->most_rises) {
        p->most_rises = p->rises;
    }
}

static void see_reading(struct check *c, struct check_point *p, uint32_t quarter, int64_t mwh)
{
    int64_t start_s = (int64_t)quarter * METER_QUARTER_S;
    int64_t hour = zone_local(c->zone, start_s) % 86400 / 3600;
    if (p->point->count > 0) {
        see_distance(c, p, quarter);
    } else {
        p->point->first_s = start_s;
    }
    see_run(p, quarter, mwh);
    clock_see(&p->slots, start_s, false, c->zone);
    p->last = quarter;
    p->last_mwh = mwh;
    if (mwh > p->max_mwh) {
        p->max_mwh = mwh;
    }
    p->decimals = p->decimals || mwh % 1000 != 0;
    p->day_mwh += hour >= 10 && hour < 16 ? mwh : 0;
    p->night_mwh += hour >= 22 || hour < 4 ? mwh : 0;
    p->point->last_s = start_s;
    p->point->count++;
    p->point->sum_mwh += mwh;
}

void check_slot(struct check *c, uint32_t quarter, const struct record *records, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        require(records[i].point < c->count);
        see_reading(c, &c->points[records[i].point], quarter, records[i].mwh);
        c->points[records[i].point].last_length = records[i].length;
    }
    c->before = quarter;
}

/* ---- all readings ---- */

static struct bytes name_of(const struct check_point *p)
{
    return bytes_text(p->point->name);
}

static void tell_gaps(struct check *c, const struct check_point *p)
{
    char first[20];
    char last[20];
    check_time(c, p->point->first_s, first);
    check_time(c, p->point->last_s, last);
    if (p->point->gaps > 0) {
        find_warning(c->findings, NULL, name_of(p),
                     "%llu slots without a reading between %s and %s",
                     (unsigned long long)p->point->gaps, first, last);
    }
    if (p->max_mwh == 0) {
        find_warning(c->findings, NULL, name_of(p), "zero throughout: is the meter dead?");
    }
    if (p->point->produces && p->night_mwh > p->day_mwh) {
        find_warning(c->findings, NULL, name_of(p),
                     "makes more at night than by day: is the zone wrong, start taken for end, or "
                     "does it consume?");
    }
}

/* Sizes that only another unit, or a register, explains. */
static void judge(struct check *c, const struct check_point *p, bool *every_large,
                  bool *every_small, bool *decimals, size_t *consumers)
{
    int64_t quarters = p->distance == 2 || p->distance == 4 ? p->distance : 1;
    if (p->most_rises >= REGISTER_RISES ||
        (!p->point->produces && p->max_mwh > METER_LARGE_MWH * quarters)) {
        find_fault(c->findings, NULL, name_of(p),
                   "these look like readings of a register, which counts on: the energy of each "
                   "step is expected, or power; --plausible says that they are right");
        findings_suggest(c->findings, "plausible", NULL);
    }
    if (!p->point->produces && p->max_mwh > 0) { /* a dead meter tells nothing */
        (*consumers)++;
        *every_large = *every_large && p->max_mwh > HOUSE_LARGE_MWH * quarters;
        *every_small = *every_small && p->in_wh && p->max_mwh < HOUSE_SMALL_MWH;
        *decimals = *decimals || p->decimals;
    }
}

static void tell_sizes(struct check *c)
{
    bool every_large = true;
    bool every_small = true;
    bool decimals = false;
    size_t consumers = 0;
    struct bytes none = {NULL, 0};
    for (size_t i = 0; i < c->count; i++) {
        if (c->points[i].judged && c->points[i].point->count > 0) {
            judge(c, &c->points[i], &every_large, &every_small, &decimals, &consumers);
        }
    }
    if (consumers > 0 && every_large) {
        find_fault(c->findings, NULL, none,
                   "every consumer takes more than 100 kW at times: are the numbers Wh or W under "
                   "another unit? Give --unit Wh, or --plausible if they are right");
        findings_suggest(c->findings, "unit", NULL);
        findings_suggest(c->findings, "plausible", NULL);
    }
    if (consumers > 0 && every_small && decimals) {
        find_fault(c->findings, NULL, none,
                   "no consumer ever takes 10 Wh, and there are decimals: are the numbers kWh? "
                   "Give --unit kWh, or --plausible if they are right");
        findings_suggest(c->findings, "unit", NULL);
        findings_suggest(c->findings, "plausible", NULL);
    }
}

uint32_t check_span(const struct check *c, const struct record *reading)
{
    const struct check_point *p = &c->points[reading->point];
    uint32_t span = 1;
    if (c->options->slots == METER_SLOTS_QUARTERS && reading->length > 1) {
        span = reading->length;
    }
    if (c->options->split_steps && p->longer) {
        const int64_t start_s = (int64_t)reading->quarter * METER_QUARTER_S;
        const uint32_t apart = (uint32_t)(clock_step(&p->slots, start_s, false) / METER_QUARTER_S);
        if (apart > span) {
            span = apart;
        }
    }
    return span;
}

void check_finish(struct check *c)
{
    for (size_t i = 0; i < c->count; i++) {
        struct check_point *p = &c->points[i];
        /* A blank between half-hours is none of these: others have no shorter steps. */
        p->longer = p->longer || (p->distance > c->step && p->alternations >= ALTERNATIONS - 1);
        if (p->longer && !c->options->split_steps && !c->options->sizes_are_right) {
            find_fault(c->findings, NULL, name_of(p),
                       "has steps of %u minutes beside shorter ones; --steps "
                       "split counts each in equal parts, --plausible leaves them as they are",
                       p->apart * 15);
            findings_suggest(c->findings, "steps", NULL);
            findings_suggest(c->findings, "plausible", NULL);
        }
        if (p->point->count > 0) {
            tell_gaps(c, p);
        }
    }
    if (!c->options->sizes_are_right) {
        tell_sizes(c);
    }
}
