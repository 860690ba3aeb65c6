#include "apps/energy/prices/schedule.h"

#include <stdio.h>
#include <string.h>

enum { DAY_S = 86400, DAY_MINUTES = 1440 };

struct local_day local_day_of(struct civil_zone zone, int32_t day)
{
    struct local_day d = {.day = day};
    int64_t end_s = 0;
    require(day >= SCHEDULE_DAY_FIRST && day <= SCHEDULE_DAY_LAST);
    (void)zone_instant(zone, (int64_t)day * DAY_S, &d.midnight_s);
    (void)zone_instant(zone, ((int64_t)day + 1) * DAY_S, &end_s);
    const int64_t slots = (end_s - d.midnight_s) / SCHEDULE_SLOT_S;
    /* A few zones have had a day that is longer still, or skipped one. */
    d.slot_count = slots < 0 ? 0 : slots > SCHEDULE_SLOTS_MAX ? SCHEDULE_SLOTS_MAX : (size_t)slots;
    return d;
}

int32_t local_day_at(struct civil_zone zone, int64_t utc_s)
{
    if (utc_s / DAY_S < SCHEDULE_DAY_FIRST - 1 || utc_s / DAY_S > SCHEDULE_DAY_LAST + 1) {
        return NO_DAY;
    }
    const int64_t day = zone_local(zone, utc_s) / DAY_S;
    return day < SCHEDULE_DAY_FIRST || day > SCHEDULE_DAY_LAST ? NO_DAY : (int32_t)day;
}

int32_t local_day_minute(struct civil_zone zone, const struct local_day *d, size_t slot)
{
    require(slot <= d->slot_count);
    const int64_t local_s = zone_local(zone, d->midnight_s + ((int64_t)slot * SCHEDULE_SLOT_S));
    return slot == d->slot_count ? DAY_MINUTES : (int32_t)(local_s % DAY_S / 60);
}

const char *local_day_clock(struct civil_zone zone, const struct local_day *d, size_t slot,
                            char ret[SCHEDULE_CLOCK_TEXT_SIZE])
{
    const unsigned minute = (unsigned)local_day_minute(zone, d, slot);
    (void)snprintf(ret, SCHEDULE_CLOCK_TEXT_SIZE, "%02u:%02u", minute / 60 % 100, minute % 60);
    return ret;
}

bool price_slots_equal(struct price_slot a, struct price_slot b)
{
    if (a.band == NULL || b.band == NULL) {
        return a.band == b.band;
    }
    return a.price == b.price && strcmp(a.band, b.band) == 0;
}

int32_t month_after(int32_t day)
{
    return civil_day_month(civil_day_month(day) + 31);
}

static struct schedule *find_schedule(struct schedules *s, const struct stated_price *p)
{
    for (size_t i = 0; i < s->count; i++) {
        if (strcmp(s->items[i].name, p->schedule) == 0) {
            return &s->items[i];
        }
    }
    if (s->count == SCHEDULES_MAX) {
        find_fault(s->findings, &p->at, bytes_text(p->schedule),
                   "one import takes at most %d schedules; split the files", SCHEDULES_MAX);
        return NULL;
    }
    s->items[s->count] = (struct schedule){
        .name = p->schedule,
        .days = (struct price_day **)arena_new(s->arena, SCHEDULE_DAYS_MAX, sizeof(void *))};
    return &s->items[s->count++];
}

/* Searches from the end, since rows mostly ascend. */
static struct price_day *find_day(struct schedules *s, struct schedule *in, int32_t day,
                                  const struct place *at)
{
    size_t i = in->day_count;
    while (i > 0 && in->days[i - 1]->local.day > day) {
        i--;
    }
    if (i > 0 && in->days[i - 1]->local.day == day) {
        return in->days[i - 1];
    }
    if (in->day_count == SCHEDULE_DAYS_MAX) {
        find_fault(s->findings, at, bytes_text(in->name),
                   "one import takes at most twenty years of a schedule; give --from or --through");
        return NULL;
    }
    for (size_t later = in->day_count++; later > i; later--) {
        in->days[later] = in->days[later - 1];
    }
    in->days[i] = arena_new(s->arena, 1, sizeof **in->days);
    in->days[i]->local = local_day_of(s->zone, day);
    in->days[i]->at = *at;
    return in->days[i];
}

bool schedules_set(struct schedules *s, const struct stated_price *p)
{
    const int32_t day = local_day_at(s->zone, p->start_s);
    require(day != NO_DAY);
    require(p->slot.band != NULL);
    struct schedule *schedule = find_schedule(s, p);
    struct price_day *d = schedule == NULL ? NULL : find_day(s, schedule, day, &p->at);
    if (d == NULL) {
        return false;
    }
    const int64_t elapsed_s = p->start_s - d->local.midnight_s;
    const size_t slot = (size_t)(elapsed_s / SCHEDULE_SLOT_S);
    if (elapsed_s < 0 || elapsed_s % SCHEDULE_SLOT_S != 0 || slot >= d->local.slot_count) {
        find_fault(s->findings, &p->at, bytes_of(NULL, 0),
                   "this interval does not begin on a full quarter-hour");
        return false;
    }
    if (d->slots[slot].band != NULL && !price_slots_equal(d->slots[slot], p->slot)) {
        char date[CIVIL_DATE_TEXT_MAX];
        char clock[SCHEDULE_CLOCK_TEXT_SIZE];
        civil_day_print(day, date);
        const char *time =
            arena_printf(s->arena, "%s %s", date, local_day_clock(s->zone, &d->local, slot, clock));
        find_fault(s->findings, &p->at, bytes_text(time),
                   "another row or file gives the schedule '%s' a different price for this time; "
                   "keep one of them",
                   p->schedule);
        return false;
    }
    d->slots[slot] = p->slot;
    return true;
}
