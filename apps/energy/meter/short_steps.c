#include "apps/energy/meter/short_steps.h"

#include "base/require.h"
#include "rules/model/civil.h"

enum { QUARTER_MINUTES = 15, HOUR_MINUTES = 60 };

/* One amount of one point in one quarter-hour. */
struct minutes {
    struct record covered_by[QUARTER_MINUTES]; /* length 0: by no step */
    size_t covered;
};

static void report_twice(struct take *t, const struct record *step)
{
    char time[CIVIL_TIME_TEXT_MAX];
    const int64_t start_s = (int64_t)step->quarter * METER_QUARTER_S + step->minute * 60;
    civil_time_print((struct civil_time){.seconds = start_s}, time);
    find_fault(t->findings, NULL, bytes_text(time),
               "%s has two readings for one slot; which one is right? Remove the other",
               t->points[step->point].name);
}

static void cover(struct take *t, struct minutes *m, const struct record *step)
{
    const size_t end = (size_t)step->minute + step->length;
    bool twice = false;
    require(step->length > 0);
    require(end <= QUARTER_MINUTES);
    for (size_t i = step->minute; i < end; i++) {
        struct record *kept = &m->covered_by[i];
        if (kept->length == 0) {
            m->covered++;
            *kept = *step;
        } else if (take_is_later(t, step, kept)) {
            *kept = *step;
        } else {
            twice = twice || !take_is_later(t, kept, step);
        }
    }
    if (twice) {
        report_twice(t, step);
    }
}

static void add_up(struct take *t, const struct minutes *m)
{
    if (m->covered < QUARTER_MINUTES) {
        t->remarks[TAKE_INCOMPLETE] += m->covered > 0;
        return;
    }
    struct record sum = m->covered_by[0];
    int64_t mw_minutes = 0;
    for (const struct record *step = m->covered_by; step < m->covered_by + QUARTER_MINUTES;
         step++) {
        mw_minutes += step->mwh;
        sum.estimated = sum.estimated || step->estimated;
        if (take_is_later(t, step, &sum)) {
            sum.file = step->file;
        }
    }
    sum.length = 1;
    sum.mwh = (mw_minutes + HOUR_MINUTES / 2) / HOUR_MINUTES;
    t->remarks[TAKE_ROUNDED] += mw_minutes % HOUR_MINUTES != 0;
    take_record(t, sum);
}

err short_steps_add_up(struct take *t, struct errtext *reterr)
{
    struct record step;
    TRY(sorter_finish(t->short_steps, reterr));
    for (bool more = sorter_next(t->short_steps, &step); more;) {
        const struct record first = step;
        struct minutes amounts[METER_AMOUNTS] = {0};
        do {
            cover(t, &amounts[step.amount], &step);
            more = sorter_next(t->short_steps, &step);
        } while (more && step.quarter == first.quarter && step.point == first.point);
        for (size_t i = 0; i < METER_AMOUNTS; i++) {
            add_up(t, &amounts[i]);
        }
    }
    return err_ok();
}
