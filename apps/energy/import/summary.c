#include "apps/energy/import/summary.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "cli/common/show.h"
#include "rules/model/civil.h"

enum { REMARKS_MAX = 160 };

void summary_init(struct summary *s, const struct plan *plan, const struct meter *m)
{
    *s = (struct summary){.plan = plan, .meter = m};
}

void summary_done(struct summary *s)
{
    for (size_t i = 0; i < s->month_count; i++) {
        free(s->months[i].cells);
    }
    free(s->months);
    *s = (struct summary){.plan = NULL};
}

/* ---- counting ---- */

static int hour_of(const struct plan *p, int64_t start_s)
{
    struct civil_zone zone;
    int32_t offset = 0;
    if (civil_zone_parse(bytes_text(p->zone), &zone) != NUM_OK ||
        civil_zone_offset(zone, start_s, &offset) != NUM_OK) {
        return 0;
    }
    return (int)((start_s + offset) / 3600 % 24);
}

void summary_slot(struct summary *s, const struct slots *slot)
{
    int32_t day = civil_day_month(slot->day);
    int hour = hour_of(s->plan, slot->start_s);
    if (s->month_count == 0 || s->months[s->month_count - 1].day != day) {
        s->months = mem_resize(s->months, s->month_count + 1, sizeof *s->months);
        s->months[s->month_count++] = (struct summary_month){
            .day = day,
            .first_s = slot->start_s,
            .cells = mem_new(s->plan->point_count + 1, sizeof(struct summary_cell))};
    }
    struct summary_month *month = &s->months[s->month_count - 1];
    month->last_s = slot->start_s;
    for (size_t i = 0; i < slot->count; i++) {
        const struct slot_value *v = &slot->values[i];
        struct summary_cell *c = &month->cells[v->point];
        c->readings++;
        c->sum_mwh += v->mwh;
        if (v->mwh > c->most_mwh) {
            c->most_mwh = v->mwh;
        }
        c->night_mwh += hour >= 22 || hour < 4 ? v->mwh : 0;
        c->noon_mwh += hour >= 10 && hour < 16 ? v->mwh : 0;
    }
}

void summary_change(struct summary *s, const struct slots *slot, const struct slot_value *value,
                    int64_t before_mwh)
{
    require(s->month_count > 0);
    struct summary_cell *c = &s->months[s->month_count - 1].cells[value->point];
    c->changes++;
    c->before_mwh += before_mwh < 0 ? 0 : before_mwh;
    c->after_mwh += value->mwh;
    if (s->change_count < SUMMARY_CHANGES_MAX) {
        s->changes[s->change_count] =
            (struct summary_change){value->party, slot->start_s, before_mwh, value->mwh};
    }
    s->change_count++;
}

/* ---- what a month says ---- */

/* Slots of the files in which the contract counts the member, but there is no reading. */
static uint64_t gaps(const struct summary *s, const struct summary_month *m, size_t point)
{
    const struct plan_point *p = &s->plan->points[point];
    int64_t step = meter_step_s(s->meter);
    uint64_t slots = 0;
    if (step == 0) {
        return 0;
    }
    for (int64_t at = m->first_s; at <= m->last_s; at += 86400) {
        int32_t day = plan_day(s->plan, at);
        int64_t end = at + 86400 <= m->last_s ? at + 86400 : m->last_s + step;
        slots +=
            roster_counts(&p->inlet->roster, p->member, day) ? (uint64_t)((end - at) / step) : 0;
    }
    uint32_t has = m->cells[point].readings;
    return slots > has ? slots - has : 0;
}

static void remark(const struct summary *s, const struct summary_cell *c, size_t point,
                   char ret[REMARKS_MAX])
{
    const struct plan_inlet *inlet = s->plan->points[point].inlet;
    bool whole_day = c->readings * meter_step_s(s->meter) >= 86400;
    const char *zero = c->readings > 0 && c->sum_mwh == 0 ? "zero throughout" : "";
    const char *night =
        inlet->made && whole_day && c->night_mwh > c->noon_mwh ? "more at night than at noon" : "";
    snprintf(ret, REMARKS_MAX, "%s%s", zero, night);
}

static void month_text(int32_t day, char ret[CIVIL_DATE_TEXT_MAX])
{
    civil_day_print(day, ret);
    ret[7] = '\0';
}

static double kwh(int64_t mwh)
{
    return (double)mwh / 1e6;
}

/* Mean power over the greatest reading's slot. */
static double peak_kw(const struct summary *s, const struct summary_cell *c)
{
    int64_t step = meter_step_s(s->meter);
    return step == 0 ? 0 : kwh(c->most_mwh) * 3600 / (double)step;
}

static void print_changes(const struct summary *s)
{
    if (s->change_count == 0) {
        return;
    }
    if (s->share_count == s->change_count) {
        printf("\nThe shares of %zu readings differ from what is settled:\n", s->share_count);
    } else if (s->share_count > 0) {
        printf("\n%zu readings, and the shares of %zu others, differ from what is settled:\n",
               s->change_count - s->share_count, s->share_count);
    } else {
        printf("\n%zu readings differ from what is settled:\n", s->change_count);
    }
    for (size_t i = 0; i < s->change_count && i < SUMMARY_CHANGES_MAX; i++) {
        const struct summary_change *c = &s->changes[i];
        char time[CIVIL_TIME_TEXT_MAX];
        civil_time_print((struct civil_time){.seconds = c->start_s}, time);
        if (c->before_mwh < 0) {
            printf("  %s  %-12s no reading -> %.6f kWh\n", time, c->party, kwh(c->after_mwh));
        } else {
            printf("  %s  %-12s %.6f -> %.6f kWh\n", time, c->party, kwh(c->before_mwh),
                   kwh(c->after_mwh));
        }
    }
    if (s->change_count > SUMMARY_CHANGES_MAX) {
        printf("  and %zu more; by member and month:\n", s->change_count - SUMMARY_CHANGES_MAX);
        for (size_t m = 0; m < s->month_count; m++) {
            char month[CIVIL_DATE_TEXT_MAX];
            month_text(s->months[m].day, month);
            for (size_t i = 0; i < s->plan->point_count; i++) {
                const struct summary_cell *c = &s->months[m].cells[i];
                if (c->changes > 0) {
                    printf("  %s  %-12s %7u readings  %.3f -> %.3f kWh\n", month,
                           s->plan->points[i].party, c->changes, kwh(c->before_mwh),
                           kwh(c->after_mwh));
                }
            }
        }
    }
}

void summary_print(const struct summary *s)
{
    printf("%-8s %-24s %-8s %14s %9s %9s %7s  %s\n", "MONTH", "MEMBER", "DOES", "KWH", "PEAK KW",
           "READINGS", "MISSING", "LOOK AT");
    for (size_t m = 0; m < s->month_count; m++) {
        char month[CIVIL_DATE_TEXT_MAX];
        month_text(s->months[m].day, month);
        for (size_t i = 0; i < s->plan->point_count; i++) {
            const struct summary_cell *c = &s->months[m].cells[i];
            uint64_t missing = gaps(s, &s->months[m], i);
            char remarks[REMARKS_MAX];
            if (c->readings == 0 && missing == 0) {
                continue;
            }
            remark(s, c, i, remarks);
            printf("%-8s %-24s %-8s %14.3f %9.1f %9u %7llu%s%s\n", month, s->plan->points[i].party,
                   s->plan->points[i].inlet->made ? "produces" : "consumes", kwh(c->sum_mwh),
                   peak_kw(s, c), c->readings, (unsigned long long)missing,
                   remarks[0] == '\0' ? "" : "  ", remarks);
        }
    }
    print_changes(s);
}

json_t *summary_json(const struct summary *s)
{
    json_t *list = json_array();
    for (size_t m = 0; m < s->month_count; m++) {
        char month[CIVIL_DATE_TEXT_MAX];
        month_text(s->months[m].day, month);
        for (size_t i = 0; i < s->plan->point_count; i++) {
            const struct summary_cell *c = &s->months[m].cells[i];
            char remarks[REMARKS_MAX];
            remark(s, c, i, remarks);
            json_array_append_new(
                list,
                json_pack("{s:s,s:s,s:b,s:I,s:I,s:I,s:I,s:s,s:f,s:I,s:I}", "month", month, "member",
                          s->plan->points[i].party, "produces", s->plan->points[i].inlet->made,
                          "mwh", (json_int_t)c->sum_mwh, "readings", (json_int_t)c->readings,
                          "missing", (json_int_t)gaps(s, &s->months[m], i), "differ",
                          (json_int_t)c->changes, "look_at", remarks, "peak_kw", peak_kw(s, c),
                          "before_mwh", (json_int_t)c->before_mwh, "after_mwh",
                          (json_int_t)c->after_mwh));
        }
    }
    return list;
}

json_t *summary_changes_json(const struct summary *s)
{
    json_t *list = json_array();
    for (size_t i = 0; i < s->change_count && i < SUMMARY_CHANGES_MAX; i++) {
        const struct summary_change *c = &s->changes[i];
        char time[CIVIL_TIME_TEXT_MAX];
        civil_time_print((struct civil_time){.seconds = c->start_s}, time);
        json_array_append_new(
            list, json_pack("{s:s,s:s,s:o,s:I}", "start", time, "member", c->party, "before_mwh",
                            c->before_mwh < 0 ? json_null() : json_integer(c->before_mwh),
                            "after_mwh", (json_int_t)c->after_mwh));
    }
    return list;
}
