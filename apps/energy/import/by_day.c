#include "apps/energy/import/by_day.h"

#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "clients/core/row_fields.h"
#include "rules/model/civil.h"

enum { BODY_RESERVE_BYTES = 4096 }; /* for all that a request holds besides arguments */

/* ---- entering a day ---- */

/* The template's `metering` has a list for each direction, and the table `point` as its roster. */
static bool keeps_day_curves(const struct plan *p)
{
    return program_has_field(p->law->programs[0], "day_curve", "energy") && p->inlet_count == 2 &&
           p->inlets[0].in->rosters[0].place.size > 0 && p->inlets[1].in->rosters[0].place.size > 0;
}

/* --event and --arg are about the event for quarter-hours. */
static bool may_send_curves(const struct by_day *d)
{
    const struct plan_options *options = &d->plan->options;
    const struct recorded_day *r = &d->recorded;
    return options->event == NULL && options->arguments.count == 0 &&
           d->day >= rules_program_facts(d->program)->effective && day_event_is_known(d->program) &&
           (r->has_curves ? !r->is_collecting : !r->has_quarter_hours);
}

static err begin_day(struct by_day *d)
{
    struct arena *arena = &d->recorded.arena;
    TRY(law_in_force(d->plan->law, d->day, &d->program));
    for (size_t i = 0; i < INTAKE_INLETS_MAX; i++) {
        const size_t count = d->plan->inlets[i].roster.count;
        d->curves[i] = arena_new(arena, count + 1, sizeof(struct recorded_meter *));
        memset(d->curves[i], 0, count * sizeof(struct recorded_meter *));
    }
    d->readings = arena_new(arena, d->recorded.meter_count + 1, sizeof *d->readings);
    d->is_known = true;
    d->as_curves = may_send_curves(d);
    return err_ok();
}

static void switch_day(struct by_day *d, int32_t day)
{
    by_day_leave(d);
    d->day = day;
    d->is_open = true;
}

err by_day_enter(struct by_day *d, int32_t day)
{
    if (d->is_open && d->day == day) {
        return err_ok();
    }
    switch_day(d, day);
    if (!keeps_day_curves(d->plan)) {
        return err_ok();
    }
    err e = recorded_day_open(d->plan->law, day, &d->recorded);
    if (!failed(e) && d->recorded.has_curves) {
        e = recorded_day_read_meters(&d->recorded);
    }
    if (err_is(e, ERR_DENIED)) {
        if (!d->has_warned) {
            session_warn_filtered(bytes_text("day_curve"));
        }
        d->has_warned = true;
        return err_ok();
    }
    TRY(e);
    return begin_day(d);
}

err by_day_enter_empty(struct by_day *d, int32_t day)
{
    if (d->is_open && d->day == day) {
        return err_ok();
    }
    switch_day(d, day);
    TRY(recorded_day_open_empty(d->plan->law, day, &d->recorded));
    return begin_day(d);
}

void by_day_leave(struct by_day *d)
{
    recorded_day_done(&d->recorded);
    *d = (struct by_day){.plan = d->plan, .has_warned = d->has_warned};
}

/* ---- slots ---- */

static bool takes_production(const struct plan_inlet *inlet)
{
    return bytes_equal(inlet->in->list, bytes_text("made"));
}

static size_t slot_of(const struct by_day *d, int64_t start_s)
{
    require(d->is_known);
    const size_t slot = (size_t)((start_s - d->recorded.midnight_s) / METER_QUARTER_S);
    require(slot < d->recorded.slot_count);
    return slot;
}

bool by_day_has_settled(const struct by_day *d)
{
    return d->is_known && (d->recorded.has_curves || !d->recorded.has_quarter_hours);
}

size_t by_day_settled(struct by_day *d, const struct plan_inlet *inlet, int64_t start_s,
                      const struct settled_reading **ret)
{
    require(by_day_has_settled(d));
    const size_t slot = slot_of(d, start_s);
    const bool produces = takes_production(inlet);
    size_t count = 0;
    for (size_t i = 0; i < d->recorded.meter_count; i++) {
        const struct recorded_meter *meter = d->recorded.meters[i];
        if (meter->produces == produces && meter->slots[slot].energy != CURVE_NONE) {
            d->readings[count++] = (struct settled_reading){meter->name, meter->slots[slot].energy,
                                                            meter->substitutes[slot]};
        }
    }
    *ret = d->readings;
    return count;
}

static struct recorded_meter *copy_curve(struct by_day *d, const struct slot_value *v)
{
    const struct recorded_meter *recorded = recorded_day_find(&d->recorded, v->party);
    struct recorded_meter *curve = arena_new(&d->recorded.arena, 1, sizeof *curve);
    if (recorded != NULL) {
        *curve = *recorded;
    } else {
        *curve = (struct recorded_meter){.name = v->party, .produces = takes_production(v->inlet)};
        curve_parse("", curve->slots);
    }
    return curve;
}

void by_day_put(struct by_day *d, int64_t start_s, const struct slot_value *values, size_t count)
{
    const size_t slot = slot_of(d, start_s);
    for (const struct slot_value *v = values; v < values + count; v++) {
        const size_t member = v->point == SLOT_NO_POINT ? roster_find(&v->inlet->roster, v->party)
                                                        : d->plan->points[v->point].member;
        if (member == ROSTER_NONE) {
            continue; /* a recorded reading of a forgotten meter stays as it is */
        }
        struct recorded_meter **curve = &d->curves[v->inlet - d->plan->inlets][member];
        if (*curve == NULL) {
            *curve = copy_curve(d, v);
        }
        (*curve)->slots[slot].energy = v->mwh;
        (*curve)->substitutes[slot] = v->substitute;
    }
}

/* ---- events ---- */

struct law_event by_day_event(const struct by_day *d)
{
    require(d->is_known);
    const struct rules_event_facts *facts =
        rules_program_event_find(d->program, bytes_text(DAY_EVENT));
    require(facts != NULL);
    return (struct law_event){.action = facts->name,
                              .has_legal = true,
                              .legal = d->day,
                              .bound = facts->bound,
                              .facts = facts,
                              .program = d->program};
}

/* Appends the changed curves of the meters that take part on the day, or of the others. */
static size_t add_changed(const struct by_day *d, bool taking_part,
                          const struct recorded_meter **changed, size_t count)
{
    for (size_t i = 0; i < INTAKE_INLETS_MAX; i++) {
        const struct roster *roster = &d->plan->inlets[i].roster;
        for (size_t member = 0; member < roster->count; member++) {
            const struct recorded_meter *curve = d->curves[i][member];
            if (curve != NULL && roster_counts(roster, member, d->day) == taking_part &&
                !recorded_meter_equal(curve, recorded_day_find(&d->recorded, curve->name))) {
                changed[count++] = curve;
            }
        }
    }
    return count;
}

err by_day_request(struct by_day *d, int64_t number, struct arena *arena, struct day_request *ret)
{
    const struct plan_inlet *inlets = d->plan->inlets;
    const struct recorded_meter **changed =
        arena_new(arena, inlets[0].roster.count + inlets[1].roster.count + 1,
                  sizeof(struct recorded_meter *));
    struct day_event event = {d->day, d->recorded.slot_count, number, changed, 0};
    struct bytes args[DAY_EVENT_PARTS_MAX];
    /* Each part must keep the day within its limits, so readings are taken back first. */
    event.meter_count = add_changed(d, false, changed, 0);
    event.meter_count = add_changed(d, true, changed, event.meter_count);
    const size_t count = day_event_encode(d->program, &event, arena, args);
    size_t size = 0;
    for (size_t i = 0; i < count; i++) {
        ret->parts[i] = by_day_event(d);
        ret->parts[i].args = args[i];
        size += args[i].size;
    }
    if (count == 0 || size > BODY_BYTES_MAX - BODY_RESERVE_BYTES) {
        char date[CIVIL_DATE_TEXT_MAX];
        civil_day_print(d->day, date);
        return err_fail(&d->plan->session->why, ERR_LIMIT,
                        "%s has readings of %zu meters, which is more than %s can share; check the "
                        "members' first and last days",
                        date, event.meter_count, d->plan->law->name);
    }
    ret->part_count = count;
    return err_ok();
}
