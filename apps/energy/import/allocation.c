#include "apps/energy/import/allocation.h"

#include <stdlib.h>

#include "apps/energy/import/community.h"
#include "base/mem.h"
#include "rules/model/civil.h"

enum {
    ROUNDING_MWH = 1000, /* per slot: operators round to 0.001 kWh */
    RANGES_SHOWN_MAX = 8,
};

/* Energy in mWh. Floating point is enough: these sums are only shown, never billed. */
struct allocation_member {
    double by_operator, by_contract;
    double day_difference, day_tolerance;
    int32_t *days; /* owned; those that differ */
    size_t day_count;
};

static void end_day(struct allocation *a)
{
    for (size_t i = 0; i < a->member_count; i++) {
        struct allocation_member *m = &a->members[i];
        if (m->day_difference > m->day_tolerance || -m->day_difference > m->day_tolerance) {
            a->differing += m->day_count == 0;
            m->days = mem_resize(m->days, m->day_count + 1, sizeof *m->days);
            m->days[m->day_count++] = a->day;
        }
        m->day_difference = m->day_tolerance = 0;
    }
}

static bool is_allocated(const struct slots *slot, const struct slot_value *v)
{
    return v->point != SLOT_NO_POINT && slot->allocated_mwh[v->point] >= 0;
}

static void compare_slot(struct allocation *a, const struct slots *slot,
                         const struct slot_value *values, size_t count)
{
    double *shares = mem_new(count, sizeof *shares);
    if (a->members == NULL) {
        a->member_count = slot->plan->point_count;
        a->members = mem_new(a->member_count, sizeof *a->members);
    }
    expected_shares(&a->key, values, count, shares);
    for (const struct slot_value *v = values; v < values + count; v++) {
        if (is_allocated(slot, v)) {
            struct allocation_member *m = &a->members[v->point];
            const double theirs = (double)slot->allocated_mwh[v->point];
            const double ours = shares[v - values];
            m->by_operator += theirs;
            m->by_contract += ours;
            m->day_difference += ours - theirs;
            m->day_tolerance += ours + theirs > 0 ? ROUNDING_MWH : 0;
        }
    }
    free(shares);
}

err allocation_add(struct allocation *a, const struct slots *slot, const struct slot_value *values,
                   size_t count)
{
    bool any = false;
    for (size_t i = 0; i < count; i++) {
        any = any || is_allocated(slot, &values[i]);
    }
    if (!any || a->skipped || slot->plan->options.ignore_allocation) {
        return err_ok();
    }
    if (a->day != slot->day) {
        end_day(a);
        a->day = slot->day;
        a->skipped = slot->plan->inlet_count != 2 || !community_is_template(slot->plan->law);
        if (a->skipped) {
            return err_ok();
        }
        TRY(expected_key_read(slot->plan->law, a->day, &a->key));
        a->hidden_days += a->key.is_hidden;
    }
    if (!a->key.is_hidden) {
        compare_slot(a, slot, values, count);
    }
    return err_ok();
}

/* "2026-10-01..2026-10-03, 2026-10-09" */
static const char *days_text(const struct allocation_member *m, struct arena *arena)
{
    const char *text = "";
    for (size_t i = 0, ranges = 0; i < m->day_count; i++, ranges++) {
        char day[CIVIL_DATE_TEXT_MAX];
        const size_t first = i;
        if (ranges == RANGES_SHOWN_MAX) {
            return arena_printf(arena, "%s, ...", text);
        }
        civil_day_print(m->days[i], day);
        text = arena_printf(arena, "%s%s%s", text, i == 0 ? "" : ", ", day);
        while (i + 1 < m->day_count && m->days[i + 1] == m->days[i] + 1) {
            i++;
        }
        if (i > first) {
            civil_day_print(m->days[i], day);
            text = arena_printf(arena, "%s..%s", text, day);
        }
    }
    return text;
}

void allocation_finish(struct allocation *a, struct plan *p)
{
    end_day(a);
    for (size_t i = 0; i < a->member_count; i++) {
        const struct allocation_member *m = &a->members[i];
        if (m->day_count > 0) {
            plan_warning(p,
                         "%s (%s): the grid operator allocated %.3f kWh, the contract %.3f kWh; "
                         "they differ on %s",
                         p->points[i].party, p->points[i].inlet->made ? "producer" : "consumer",
                         m->by_operator / 1e6, m->by_contract / 1e6, days_text(m, &p->arena));
        }
    }
    if (a->hidden_days > 0) {
        plan_note(p,
                  "the grid operator's allocation is not compared on %zu days: this profile may "
                  "not read their key in %s/key_part",
                  a->hidden_days, p->law->name);
    }
    if (a->differing > 0) {
        struct message *fault =
            plan_fault(p, "the grid operator's allocation differs from the contract's; check the "
                          "members and their first days, bill its figures with --shares operator, "
                          "or keep the contract's with --ignore-allocation");
        message_suggest(fault, "shares", "operator");
        message_suggest(fault, "ignore-allocation", NULL);
    } else if (a->members != NULL) {
        plan_note(p, "the grid operator's allocation agrees with the contract's");
    } else if (a->skipped) {
        plan_note(p,
                  "the grid operator's allocation is not compared: %s is not made from the "
                  "community template",
                  p->law->name);
    }
}

json_t *allocation_json(const struct allocation *a, const struct plan *p)
{
    json_t *members = json_array();
    for (size_t i = 0; i < a->member_count; i++) {
        const struct allocation_member *m = &a->members[i];
        if (m->day_count == 0) {
            continue;
        }
        json_t *days = json_array();
        for (size_t k = 0; k < m->day_count; k++) {
            char day[CIVIL_DATE_TEXT_MAX];
            civil_day_print(m->days[k], day);
            json_array_append_new(days, json_string(day));
        }
        json_array_append_new(members,
                              json_pack("{s:s,s:b,s:I,s:I,s:o}", "member", p->points[i].party,
                                        "produces", p->points[i].inlet->made, "operator_wh",
                                        (json_int_t)((m->by_operator + 500) / 1000), "contract_wh",
                                        (json_int_t)((m->by_contract + 500) / 1000), "days", days));
    }
    return json_pack("{s:b,s:o}", "agrees", a->differing == 0, "members", members);
}

void allocation_done(struct allocation *a)
{
    for (size_t i = 0; i < a->member_count; i++) {
        free(a->members[i].days);
    }
    free(a->members);
    expected_key_done(&a->key);
    *a = (struct allocation){0};
}
