#include "apps/energy/import/operator_shares.h"

#include <stdlib.h>

#include "apps/energy/meter/curve.h"
#include "base/map.h"
#include "base/mem.h"
#include "cli/common/findings_report.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum {
    EVENT_METERS_MAX = 80,  /* the list argument of `allocate` */
    ROUNDING_MWH = 1000,    /* operators round to 0.001 kWh */
    CACHED_ROWS_MAX = 4000, /* curves are large, and each is read once */
    TEXT_MAX = 1 << 16,
    NONE = CURVE_NONE,
};

/* Quarter-hours of a meter's day. The ledger keeps only the number of its substitutes. */
struct marks {
    int recorded;    /* substitutes so far */
    int listed;      /* in the files */
    int substitutes; /* of those */
    int changed;     /* of the substitutes, those with a new value */
};

struct curve {
    struct curve_slot slots[CURVE_SLOTS_MAX];
    const char *recorded; /* as text; "" if there is none */
    struct marks marks;
};

struct direction {
    const char *name;
    const struct roster *roster;
    struct curve *curves; /* owned; one for each meter of the roster */
};

struct merger {
    struct import *im;
    struct direction sides[2]; /* consumed, produced */
    struct arena texts;        /* of the day */
    int32_t day;
    char date[CIVIL_DATE_TEXT_MAX];
    int64_t midnight_s;
    int32_t month;          /* whose substitutes were read last; 0: none */
    struct map substitutes; /* the recorded count by "DATE METER", unless it is 0 */
    size_t cached, unusable;
    int128 local[2], tolerance; /* of all days */
};

/* ---- recorded curves ---- */

/* *ret is the row as JSON, or empty if there is none. */
static err read_row(struct import *im, const char *place, struct arena *a, struct bytes *ret)
{
    const struct rules_program *p = im->law->programs[0];
    const struct rules_store *store = mirror_store(im->mirror);
    struct buf key;
    struct buf json;
    struct bytes row = {0};
    size_t table = 0;
    buf_init_in(&key, a, TEXT_MAX);
    buf_init_in(&json, a, TEXT_MAX);
    TRY(rules_row_prefix(p, bytes_text(place), &key, &table, &im->session->why));
    if (store->get(store->ctx, buf_bytes(&key), &row)) {
        TRY(rules_row_print(p, table, row, &json));
    }
    *ret = buf_bytes(&json);
    return mirror_failure(im->mirror);
}

static void on_daily(void *ctx, struct table_row *row)
{
    struct merger *m = ctx;
    if (field_count(row, "substitutes") > 0) {
        int *count = arena_new(&m->im->days.arena, 1, sizeof *count);
        *count = (int)field_count(row, "substitutes");
        const char *key =
            arena_printf(&m->texts, "%s %s", field_text(row, "day"), field_text(row, "meter"));
        (void)map_put(&m->substitutes, bytes_text(key), count);
    }
}

/* `daily` is ordered by meter, so it is read once a month instead of once a day. */
static err load_substitutes(struct merger *m)
{
    const struct rules_program *program = m->im->law->programs[0];
    char month[CIVIL_DATE_TEXT_MAX];
    struct rows rows;
    if (m->month == civil_day_month(m->day) ||
        !program_has_field(program, "daily", "substitutes")) {
        return err_ok();
    }
    m->month = civil_day_month(m->day);
    civil_day_print(m->month, month);
    const struct table_scan scan = {program, "daily", month, ROWS_OPTIONAL, on_daily, m};
    return rows_for_each(m->im->session, &scan, false, &rows);
}

static err load_side(struct merger *m, const struct direction *side)
{
    for (size_t i = 0; i < side->roster->count; i++) {
        struct curve *c = &side->curves[i];
        struct bytes json = {0};
        if (++m->cached % CACHED_ROWS_MAX == 0) {
            mirror_forget(m->im->mirror);
        }
        const char *place = arena_printf(&m->texts, "curve[%s, %s, \"%s\"]", m->date, side->name,
                                         side->roster->list[i]);
        TRY(read_row(m->im, place, &m->texts, &json));
        json_t *row = json_loadb((const char *)json.data, json.size, 0, NULL);
        c->recorded =
            arena_text(&m->texts, session_text(json_string_value(json_object_get(row, "values"))));
        json_decref(row);
        curve_parse(c->recorded, c->slots);
        const char *key = arena_printf(&m->texts, "%s %s", m->date, side->roster->list[i]);
        const int *substitutes = map_get(&m->substitutes, bytes_text(key));
        c->marks = (struct marks){.recorded = substitutes == NULL ? 0 : *substitutes};
    }
    return err_ok();
}

/* ---- producers without an allocation ---- */

static int64_t local_sum(const struct direction *side, size_t slot)
{
    int64_t sum = 0;
    for (size_t i = 0; i < side->roster->count; i++) {
        const int64_t local = side->curves[i].slots[slot].local;
        sum += local == NONE ? 0 : local;
    }
    return sum;
}

/* They supply what the other producers do not, in proportion to their production. */
static void derive(const struct merger *m, size_t slot)
{
    const struct direction *made = &m->sides[1];
    int64_t rest = local_sum(&m->sides[0], slot) - local_sum(made, slot);
    int64_t weight = 0;
    for (size_t i = 0; i < made->roster->count; i++) {
        const struct curve_slot *q = &made->curves[i].slots[slot];
        weight += q->energy != NONE && q->local == NONE ? q->energy : 0;
    }
    rest = rest > weight ? weight : rest;
    for (size_t i = 0; i < made->roster->count; i++) {
        struct curve_slot *q = &made->curves[i].slots[slot];
        if (q->energy != NONE && q->local == NONE) {
            q->local = rest <= 0 || weight == 0 ? 0 : (int64_t)((int128)rest * q->energy / weight);
            rest -= q->local;
            weight -= q->energy;
        }
    }
}

/* Recorded shares that equal the derived ones follow a correction of the consumers. */
static void forget_derived(struct merger *m, size_t slot)
{
    const struct direction *made = &m->sides[1];
    int64_t *recorded = arena_new(&m->texts, made->roster->count + 1, sizeof *recorded);
    bool derived = true;
    for (size_t i = 0; i < made->roster->count; i++) {
        recorded[i] = made->curves[i].slots[slot].local;
        made->curves[i].slots[slot].local = NONE;
    }
    derive(m, slot);
    for (size_t i = 0; i < made->roster->count; i++) {
        derived = derived && recorded[i] == made->curves[i].slots[slot].local;
    }
    for (size_t i = 0; i < made->roster->count; i++) {
        made->curves[i].slots[slot].local = derived ? NONE : recorded[i];
    }
}

/* ---- events ---- */

static json_t *wh_json(int64_t mwh)
{
    return json_sprintf("%lld.%03lld Wh", (long long)(mwh / 1000), (long long)(mwh % 1000));
}

/* The recorded count stays as far as the files allow: quarter-hours that they lack may still be
 * substitutes, and a mark on an unchanged value adds none. */
static int count_substitutes(const struct marks *marks, int slots)
{
    const int most = marks->substitutes + (slots - marks->listed);
    const int count = marks->recorded < most ? marks->recorded : most;
    return count > marks->changed ? count : marks->changed;
}

/* Appends the meter's day unless it is recorded as it is. */
static void add_meter(struct merger *m, const char *meter, const struct curve *c, json_t *list)
{
    struct curve_slot sum = {0, 0};
    struct buf text;
    int count = 0;
    buf_init_in(&text, &m->texts, TEXT_MAX);
    curve_print(c->slots, &text);
    for (size_t i = 0; i < CURVE_SLOTS_MAX; i++) {
        if (c->slots[i].energy == NONE) {
            continue;
        }
        sum.energy += c->slots[i].energy;
        sum.local += c->slots[i].local;
        count++;
    }
    buf_put_u8(&text, 0);
    const int substitutes = count_substitutes(&c->marks, count);
    if (strcmp((const char *)text.data, c->recorded) != 0 || substitutes != c->marks.recorded) {
        json_array_append_new(list,
                              json_pack("{ss so so si ss so*}", "meter", meter, "energy",
                                        wh_json(sum.energy), "local", wh_json(sum.local), "slots",
                                        count, "values", (const char *)text.data, "substitutes",
                                        substitutes > 0 ? json_integer(substitutes) : NULL));
    }
}

static err add_events(struct merger *m, const struct direction *side)
{
    struct import_counts *counts = &m->im->counts;
    for (size_t i = 0; i < side->roster->count;) {
        json_t *list = json_array();
        bool recorded = false;
        for (; i < side->roster->count && json_array_size(list) < EVENT_METERS_MAX; i++) {
            add_meter(m, side->roster->list[i], &side->curves[i], list);
            recorded = recorded || side->curves[i].recorded[0] != '\0';
        }
        if (json_array_size(list) == 0) {
            counts->skipped += recorded;
            json_decref(list);
            continue;
        }
        ++*(recorded ? &counts->corrected : &counts->fresh);
        TRY(list_import_add(
            &m->im->days, m->date, m->day,
            json_pack("{ss ss so}", "day", m->date, "side", side->name, "meters", list)));
    }
    return err_ok();
}

/* ---- days ---- */

static err begin_day(struct merger *m)
{
    struct import *im = m->im;
    const struct rules_program *in_force = NULL;
    m->day = im->slots.day;
    m->midnight_s = im->slots.start_s;
    while (plan_day(im->plan, m->midnight_s - METER_QUARTER_S) == m->day) {
        m->midnight_s -= METER_QUARTER_S;
    }
    civil_day_print(m->day, m->date);
    arena_reset(&m->texts);
    TRY(law_in_force(im->law, m->day, &in_force));
    if (m->day < rules_program_facts(in_force)->effective) {
        return err_fail(&im->session->why, ERR_DENIED,
                        "the files begin on %s, before the first day of %s; remove those days",
                        m->date, im->law->name);
    }
    TRY(load_substitutes(m));
    TRY(load_side(m, &m->sides[1]));
    TRY(load_side(m, &m->sides[0]));
    if (mirror_sifted(im->mirror)) {
        return err_fail(&im->session->why, ERR_DENIED,
                        "this profile does not read all recorded days; use that of the party that "
                        "signs the readings");
    }
    for (size_t slot = 0; slot < CURVE_SLOTS_MAX; slot++) {
        forget_derived(m, slot);
    }
    return err_ok();
}

/* Only the first is named: usually a whole column is missing or misread. */
static void report_unusable(struct merger *m, const struct slot_value *v, bool missing)
{
    struct plan *p = m->im->plan;
    const char *id = meter_point_at(m->im->meter, p->points[v->point].meter)->id;
    char time[CIVIL_TIME_TEXT_MAX];
    if (m->unusable++ > 0) {
        return;
    }
    civil_time_print((struct civil_time){.seconds = m->im->slots.start_s}, time);
    if (missing) {
        struct message *fault = plan_fault(
            p,
            "%s has no allocation at %s; use the grid operator's report with the members' "
            "shares, or give --column allocation=HEADING",
            id, time);
        message_suggest(fault, "column", NULL);
    } else {
        plan_fault(p, "%s is allocated more than was metered at %s; ask the grid operator", id,
                   time);
    }
}

static void merge_slot(struct merger *m)
{
    const struct slots *s = &m->im->slots;
    const size_t slot = (size_t)((s->start_s - m->midnight_s) / METER_QUARTER_S);
    int64_t most_made = NONE;
    require(slot < CURVE_SLOTS_MAX);
    for (const struct slot_value *v = s->values; v < s->values + s->count; v++) {
        most_made = v->inlet->made && v->mwh > most_made ? v->mwh : most_made;
    }
    for (const struct slot_value *v = s->values; v < s->values + s->count; v++) {
        struct curve *c = &m->sides[v->inlet->made].curves[s->plan->points[v->point].member];
        struct curve_slot *q = &c->slots[slot];
        int64_t local = s->allocated_mwh[v->point];
        const bool missing = local == NONE && !v->inlet->made;
        if (missing ? v->mwh > 0 && most_made != 0 : local > v->mwh + ROUNDING_MWH) {
            report_unusable(m, v, missing);
        }
        local = missing ? 0 : local;
        local = local > v->mwh ? v->mwh : local;
        const bool other_share = q->local != NONE && local != NONE && q->local != local;
        const bool substitute = v->substitute && v->inlet->in->marks;
        c->marks.listed++;
        c->marks.substitutes += substitute;
        c->marks.changed += substitute && (q->energy != v->mwh || other_share);
        if (q->energy != NONE && q->energy != v->mwh) {
            summary_change(&m->im->summary, s, v, q->energy);
        } else if (other_share) {
            struct slot_value share = *v;
            share.mwh = local;
            summary_change(&m->im->summary, s, &share, q->local);
        }
        *q = (struct curve_slot){v->mwh, local};
        m->tolerance += local > 0 ? ROUNDING_MWH / 2 : 0;
    }
}

static err end_day(struct merger *m)
{
    struct import *im = m->im;
    if (m->day >= plan_day(im->plan, (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S))) {
        plan_notice(im->plan, "%s is not over yet and is left out", m->date);
        return err_ok();
    }
    for (const struct direction *side = m->sides; side < m->sides + 2; side++) {
        for (size_t i = 0; i < side->roster->count; i++) {
            if (!roster_counts(side->roster, i, m->day)) {
                /* Its departure may have been entered late. */
                curve_parse("", side->curves[i].slots);
            }
        }
    }
    for (size_t slot = 0; slot < CURVE_SLOTS_MAX; slot++) {
        derive(m, slot);
        m->local[0] += local_sum(&m->sides[0], slot);
        m->local[1] += local_sum(&m->sides[1], slot);
    }
    TRY(add_events(m, &m->sides[1]));
    return add_events(m, &m->sides[0]);
}

static err merge_all(struct merger *m)
{
    struct import *im = m->im;
    import_begin(im);
    for (bool more = slots_next(&im->slots); more;) {
        TRY(begin_day(m));
        for (; more && im->slots.day == m->day; more = slots_next(&im->slots)) {
            im->counts.slots++;
            im->counts.readings += im->slots.count;
            summary_slot(&im->summary, &im->slots);
            merge_slot(m);
        }
        TRY(end_day(m));
    }
    import_note_outside(im);
    if (m->unusable == 0 && num_abs(m->local[0] - m->local[1]) > (uint128)m->tolerance) {
        plan_notice(im->plan,
                    "the grid operator allocates %.3f kWh to consumers but %.3f kWh from "
                    "producers; the community bears the difference",
                    (double)m->local[0] / 1e6, (double)m->local[1] / 1e6);
    }
    im->counts.planned = list_import_request_count(&im->days);
    return err_ok();
}

static void refuse_misfits(struct import *im)
{
    for (size_t i = 0; i < im->plan->point_count; i++) {
        const struct meter_point *point = meter_point_at(im->meter, im->plan->points[i].meter);
        if (point->unusable_shares > 0) {
            plan_fault(im->plan, "%s has shares that do not fit its readings; correct the files",
                       point->id);
        }
    }
}

err operator_shares_plan(struct import *im)
{
    struct merger m = {.im = im};
    refuse_misfits(im);
    for (size_t made = 0; made < 2; made++) {
        const struct roster *r = &im->plan->inlets[im->plan->inlets[1].made == (made == 1)].roster;
        m.sides[made] = (struct direction){made == 1 ? "made" : "used", r,
                                           mem_new(r->count + 1, sizeof(struct curve))};
    }
    arena_init(&m.texts, (size_t)4 * IMPORT_ARENA);
    summary_init(&im->summary, im->plan, im->meter);
    list_import_begin(im->law, &im->plan->options.days, "allocate", &im->days);
    const err e = merge_all(&m);
    map_done(&m.substitutes);
    arena_done(&m.texts);
    free(m.sides[0].curves);
    free(m.sides[1].curves);
    return e;
}

err operator_shares_send(struct import *im)
{
    const err e = list_import_submit(&im->days);
    im->counts.accepted = im->days.accepted;
    im->counts.rejected = im->days.rejected;
    (void)findings_report(&im->days.findings);
    return e;
}

static bool takes_allocations(const struct plan *p)
{
    return rules_program_event_find(p->law->programs[0], bytes_text("allocate")) != NULL &&
           list_import_names_meters(p->law) && p->inlet_count == 2 &&
           p->inlets[0].made != p->inlets[1].made && p->inlets[0].in->rosters[0].place.size > 0 &&
           p->inlets[1].in->rosters[0].place.size > 0;
}

err operator_shares_choose(struct import *im)
{
    struct plan *p = im->plan;
    struct errtext *why = &im->session->why;
    const char *option = p->options.shares;
    char date[CIVIL_DATE_TEXT_MAX];
    struct bytes row = {0};
    im->by_operator = option != NULL && strcmp(option, "operator") == 0;
    if (option != NULL && !im->by_operator && strcmp(option, "ledger") != 0) {
        return err_fail(why, ERR_INVALID, "--shares is ledger or operator");
    }
    if (!takes_allocations(p)) {
        return !im->by_operator ? err_ok()
                                : err_fail(why, ERR_INVALID,
                                           "%s computes its own shares; only a contract of the "
                                           "community template bills the grid operator's",
                                           im->law->name);
    }
    const struct roster *days = &p->inlets[0].roster;
    size_t allocated = 0;
    for (size_t i = 0; i < days->day_count; i++) {
        const int32_t day = days->first_day + (int32_t)i;
        const struct bytes term = rules_term_text(im->law->programs[0], bytes_text("shares"), day);
        civil_day_print(day, date);
        TRY(read_row(im, arena_printf(&p->arena, "allocated[%s]", date), &p->arena, &row));
        allocated += row.size > 0 || bytes_equal(term, bytes_text("operator"));
    }
    im->by_operator |= option == NULL && allocated > 0 && allocated == days->day_count;
    if (allocated > 0 && !im->by_operator) {
        return err_fail(why, ERR_INVALID,
                        "%zu of these days have the grid operator's shares; give --shares "
                        "operator, or remove them from the files",
                        allocated);
    }
    return err_ok();
}
