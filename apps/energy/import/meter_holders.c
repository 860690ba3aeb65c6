#include "apps/energy/import/meter_holders.h"

#include <string.h>

#include "apps/formats/table/meter_number.h"

static bool is_listed_for(const struct meter_known *k, const struct plan_inlet *inlet)
{
    return k->point != NULL && k->side == (inlet->made ? METER_PRODUCES : METER_CONSUMES);
}

static void add_holder(struct plan *p, struct plan_point point, const char *party)
{
    for (size_t i = 0; i < p->point_count; i++) {
        if (p->points[i].inlet == point.inlet && strcasecmp(p->points[i].party, party) == 0) {
            return;
        }
    }
    point.party = party;
    point.member = roster_find(&point.inlet->roster, party);
    if (point.member == ROSTER_NONE) {
        plan_fault(p, "%s is not admitted; import the member list first", party);
        return;
    }
    point.inlet->points++;
    p->points[p->point_count++] = point;
}

void meter_holders_add(struct plan *p)
{
    const struct meter_known *end = p->known + p->known_count;
    const size_t count = p->point_count;
    for (size_t i = 0; i < count; i++) {
        const struct plan_point point = p->points[i];
        const char *id = NULL;
        for (const struct meter_known *k = p->known; k < end && id == NULL; k++) {
            if (is_listed_for(k, point.inlet) && strcmp(k->point, point.party) == 0) {
                id = k->id;
            }
        }
        for (const struct meter_known *k = p->known; k < end && id != NULL; k++) {
            if (is_listed_for(k, point.inlet) && meter_number_equal(k->id, id)) {
                add_holder(p, point, k->point);
            }
        }
    }
}

static void check_pair(struct plan *p, const struct plan_point *a, const struct plan_point *b)
{
    const struct roster *r = &a->inlet->roster;
    /* A roster without days counts everybody on any day. */
    for (size_t i = 0; i == 0 || i < r->day_count; i++) {
        const int32_t day = r->first_day + (int32_t)i;
        if (roster_counts(r, a->member, day) && roster_counts(r, b->member, day)) {
            plan_fault(p,
                       "%s and %s have the same meter on the same days; correct the first and last "
                       "days, and import the member list",
                       a->party, b->party);
            return;
        }
    }
}

void meter_holders_check(struct plan *p)
{
    for (size_t i = 0; i < p->point_count; i++) {
        for (size_t k = 0; k < i; k++) {
            if (p->points[k].meter == p->points[i].meter) {
                check_pair(p, &p->points[k], &p->points[i]);
            }
        }
    }
}
