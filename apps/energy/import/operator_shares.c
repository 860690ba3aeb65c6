#include "apps/energy/import/operator_shares.h"

#include <stdlib.h>
#include <string.h>

#include "apps/energy/import/community.h"
#include "apps/energy/import/import_settling.h"
#include "apps/energy/meter/curve.h"
#include "base/map.h"
#include "base/mem.h"
#include "cli/common/findings_report.h"
#include "clients/core/rows.h"
#include "rules/host/lookup.h"
#include "rules/model/civil.h"

enum {
    EVENT_METERS_MAX = 80, /* the list of `allocate`; so many also fit `allocate_day` */
    ROUNDING_MWH = 1000,   /* operators round to 0.001 kWh */
    TEXT_MAX = 1 << 16,
    NONE = CURVE_NONE,
};

/* Quarter-hours of a meter's day. For a row of `curve`, the ledger keeps only the number of its
 * substitutes. */
struct marks {
    int recorded;    /* substitutes so far */
    int listed;      /* in the files */
    int substitutes; /* of those */
    int changed;     /* of the substitutes, those with a new value */
};

struct curve {
    struct recorded_meter meter;           /* as it will be sent */
    const struct recorded_meter *recorded; /* NULL if there is none */
    bool is_allocated;                     /* the recorded shares are the operator's */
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
    struct recorded_day recorded;
    enum day_allocation takes;
    int32_t month;          /* whose substitutes were read last; 0: none */
    struct map substitutes; /* the recorded count by "DATE METER", unless it is 0 */
    size_t unusable;
    size_t unallocated;         /* consumers' readings that keep the ledger's share */
    int128 local[2], tolerance; /* of all days */
};

/* ---- recorded curves ---- */

/* *ret is the row as JSON, or empty if there is none. */
static err read_row(struct import *im, const char *place, struct arena *a, struct bytes *ret)
{
    const struct rules_program *p = im->law->programs[0];
    const struct rules_store *store = state_cache_store(im->mirror);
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
    return state_cache_failure(im->mirror);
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
    if (m->month == civil_day_month(m->day)) {
        return err_ok();
    }
    m->month = civil_day_month(m->day);
    civil_day_print(m->month, month);
    const struct table_scan scan = {program, "daily", month, ROWS_OPTIONAL, on_daily, m};
    return rows_for_each(m->im->session, &scan, false, &rows);
}

static bool is_priced(const struct merger *m)
{
    return m->takes == DAY_TAKES_CURVES;
}

static bool has_only_count(const struct curve *c)
{
    return c->recorded != NULL && c->recorded->table == RECORDED_IN_CURVE;
}

static void load_curve(struct merger *m, const char *name, bool produces, struct curve *c)
{
    const int *substitutes =
        map_get(&m->substitutes, bytes_text(arena_printf(&m->texts, "%s %s", m->date, name)));
    *c = (struct curve){.meter = {.name = name, .produces = produces},
                        .recorded = recorded_day_find(&m->recorded, name),
                        .marks.recorded = substitutes == NULL ? 0 : *substitutes};
    if (c->recorded == NULL) {
        curve_parse("", c->meter.slots);
        return;
    }
    c->meter = *c->recorded;
    c->is_allocated = has_only_count(c) ||
                      (m->recorded.is_allocated && c->recorded->table == RECORDED_IN_DAY_CURVE);
    for (size_t slot = 0; slot < CURVE_SLOTS_MAX; slot++) {
        struct curve_slot *q = &c->meter.slots[slot];
        /* What the ledger has let a producer supply does not hold for the operator's shares. */
        if (produces && !c->is_allocated) {
            q->local = NONE;
        }
        /* If it is unknown which readings are substitutes, each may be one. */
        c->meter.substitutes[slot] |=
            has_only_count(c) && c->marks.recorded > 0 && q->energy != NONE;
    }
}

/* ---- producers without an allocation ---- */

static int64_t local_sum(const struct direction *side, size_t slot)
{
    int64_t sum = 0;
    for (size_t i = 0; i < side->roster->count; i++) {
        const int64_t local = side->curves[i].meter.slots[slot].local;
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
        const struct curve_slot *q = &made->curves[i].meter.slots[slot];
        weight += q->energy != NONE && q->local == NONE ? q->energy : 0;
    }
    if (rest > weight) {
        rest = weight;
    }
    for (size_t i = 0; i < made->roster->count; i++) {
        struct curve_slot *q = &made->curves[i].meter.slots[slot];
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
        recorded[i] = made->curves[i].meter.slots[slot].local;
        made->curves[i].meter.slots[slot].local = NONE;
    }
    derive(m, slot);
    for (size_t i = 0; i < made->roster->count; i++) {
        derived = derived && recorded[i] == made->curves[i].meter.slots[slot].local;
    }
    for (size_t i = 0; i < made->roster->count; i++) {
        made->curves[i].meter.slots[slot].local = derived ? NONE : recorded[i];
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

struct curve_sums {
    int64_t energy, local;
    int slots, substitutes;
};

static struct curve_sums sums_of(const struct curve *c)
{
    struct curve_sums sums = {0};
    for (size_t i = 0; i < CURVE_SLOTS_MAX; i++) {
        if (c->meter.slots[i].energy != NONE) {
            sums.energy += c->meter.slots[i].energy;
            sums.local += c->meter.slots[i].local;
            sums.slots++;
            sums.substitutes += c->meter.substitutes[i];
        }
    }
    if (has_only_count(c)) {
        sums.substitutes = count_substitutes(&c->marks, sums.slots);
    }
    return sums;
}

static bool has_changed(const struct curve *c)
{
    if (!has_only_count(c)) {
        return !recorded_meter_equal(&c->meter, c->recorded);
    }
    return memcmp(c->meter.slots, c->recorded->slots, sizeof c->meter.slots) != 0 ||
           sums_of(c).substitutes != c->marks.recorded;
}

/* Prices by time and sellers apply only to `day_curve`, so a priced day needs every meter there. */
static bool must_send(const struct merger *m, const struct curve *c)
{
    const bool is_elsewhere = c->recorded != NULL && c->recorded->table != RECORDED_IN_DAY_CURVE;
    return has_changed(c) || (c->marks.listed > 0 && !c->is_allocated) ||
           (is_priced(m) && is_elsewhere && sums_of(c).slots > 0);
}

/* For `allocate`. */
static json_t *sums_json(struct merger *m, const struct curve *c)
{
    const struct curve_sums sums = sums_of(c);
    struct buf text;
    buf_init_in(&text, &m->texts, TEXT_MAX);
    curve_print(c->meter.slots, &text);
    buf_put_u8(&text, 0);
    return json_pack("{ss so so si ss so*}", "meter", c->meter.name, "energy", wh_json(sums.energy),
                     "local", wh_json(sums.local), "slots", sums.slots, "values",
                     (const char *)text.data, "substitutes",
                     sums.substitutes > 0 ? json_integer(sums.substitutes) : NULL);
}

/* For `allocate_day`. */
static json_t *lists_json(const struct merger *m, const struct curve *c)
{
    json_t *energy = json_array();
    json_t *local = json_array();
    json_t *marks = sums_of(c).substitutes > 0 ? json_array() : NULL;
    for (size_t i = 0; i < m->recorded.slot_count; i++) {
        const struct curve_slot *q = &c->meter.slots[i];
        json_array_append_new(energy, json_integer(q->energy));
        json_array_append_new(local, json_integer(q->energy == NONE ? 0 : q->local));
        if (marks != NULL) {
            json_array_append_new(marks, json_boolean(c->meter.substitutes[i]));
        }
    }
    return json_pack("{ss so so so*}", "meter", c->meter.name, "energy", energy, "local", local,
                     "substitutes", marks);
}

/* A gap that becomes zero, or a substitute that is confirmed, changes no amount. */
static bool changes_amount(const struct curve *c)
{
    for (size_t i = 0; i < CURVE_SLOTS_MAX; i++) {
        const struct curve_slot new = c->meter.slots[i];
        const struct curve_slot old =
            c->recorded == NULL ? (struct curve_slot){NONE, NONE} : c->recorded->slots[i];
        if ((old.energy > 0 || new.energy > 0) &&
            (old.energy != new.energy || old.local != new.local)) {
            return true;
        }
    }
    return false;
}

static void note_billed(const struct merger *m, const struct curve *c)
{
    struct billed_readings *billed = &m->im->billed;
    if (billed_readings_covers(billed, m->day) && changes_amount(c)) {
        billed_readings_add_meter(billed, c->meter.name);
        billed_readings_add_day(billed, m->day);
    }
}

static err add_events(struct merger *m, const struct direction *side)
{
    struct import_counts *counts = &m->im->counts;
    for (size_t i = 0; i < side->roster->count;) {
        json_t *list = json_array();
        bool recorded = false;
        for (; i < side->roster->count && json_array_size(list) < EVENT_METERS_MAX; i++) {
            const struct curve *c = &side->curves[i];
            if (must_send(m, c)) {
                json_array_append_new(list, is_priced(m) ? lists_json(m, c) : sums_json(m, c));
                note_billed(m, c);
            }
            recorded = recorded || (c->is_allocated && !recorded_meter_equal(c->recorded, NULL));
        }
        if (json_array_size(list) == 0) {
            counts->skipped += recorded;
            json_decref(list);
            continue;
        }
        ++*(recorded ? &counts->corrected : &counts->fresh);
        m->im->days.event = bytes_text(is_priced(m) ? "allocate_day" : "allocate");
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
    civil_day_print(m->day, m->date);
    arena_reset(&m->texts);
    TRY(law_in_force(im->law, m->day, &in_force));
    if (m->day < rules_program_facts(in_force)->effective) {
        return err_fail(&im->session->why, ERR_DENIED,
                        "the files begin on %s, before the first day of %s; remove those days",
                        m->date, im->law->name);
    }
    TRY(load_substitutes(m));
    recorded_day_done(&m->recorded);
    TRY(recorded_day_open(im->law, m->day, &m->recorded));
    TRY(recorded_day_read_meters(&m->recorded));
    TRY(import_day_allocation(im, m->day, &m->takes));
    for (size_t made = 0; made < 2; made++) {
        const struct direction *side = &m->sides[made];
        for (size_t i = 0; i < side->roster->count; i++) {
            load_curve(m, side->roster->list[i], made == 1, &side->curves[i]);
        }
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
    const size_t slot = (size_t)((s->start_s - m->recorded.midnight_s) / METER_QUARTER_S);
    int64_t most_made = NONE;
    require(slot < CURVE_SLOTS_MAX);
    for (const struct slot_value *v = s->values; v < s->values + s->count; v++) {
        if (v->inlet->made && v->mwh > most_made) {
            most_made = v->mwh;
        }
    }
    for (const struct slot_value *v = s->values; v < s->values + s->count; v++) {
        struct curve *c = &m->sides[v->inlet->made].curves[s->plan->points[v->point].member];
        struct curve_slot *q = &c->meter.slots[slot];
        int64_t local = s->allocated_mwh[v->point];
        const bool missing = local == NONE && !v->inlet->made;
        const bool unusable =
            missing ? v->mwh > 0 && most_made != 0 : local > v->mwh + ROUNDING_MWH;
        if (unusable) {
            report_unusable(m, v, missing);
        }
        if (missing) {
            local = 0;
        }
        if (local > v->mwh) {
            local = v->mwh;
        }
        const bool other_share =
            c->is_allocated && q->local != NONE && local != NONE && q->local != local;
        const bool substitute = v->substitute && v->inlet->in->marks;
        c->marks.listed++;
        c->marks.substitutes += substitute;
        const bool is_new = !c->is_allocated || q->energy != v->mwh || other_share;
        c->marks.changed += substitute && is_new;
        c->meter.substitutes[slot] = substitute && (is_new || c->meter.substitutes[slot]);
        if (q->energy != NONE && q->energy != v->mwh) {
            summary_change(&m->im->summary, s, v, q->energy);
        } else if (other_share && !unusable) {
            struct slot_value share = *v;
            share.mwh = local;
            summary_change(&m->im->summary, s, &share, q->local);
            m->im->summary.share_count++;
        }
        *q = (struct curve_slot){v->mwh, local};
        m->tolerance += local > 0 ? ROUNDING_MWH / 2 : 0;
    }
}

static err end_day(struct merger *m)
{
    struct import *im = m->im;
    if (m->day >= plan_day(im->plan, (int64_t)(clock_system().wall_ns(NULL) / NS_PER_S))) {
        plan_note(im->plan, "%s is not over yet and is left out", m->date);
        return err_ok();
    }
    if (m->takes == DAY_TAKES_NONE && m->recorded.is_unsettled) {
        im->plan->rejected = true;
        plan_fault(im->plan, "%s is not settled yet; run `concordat community settle %s` first",
                   m->date, im->law->name);
        return err_ok();
    }
    for (const struct direction *side = m->sides; side < m->sides + 2; side++) {
        for (size_t i = 0; i < side->roster->count; i++) {
            struct curve *c = &side->curves[i];
            if (!roster_counts(side->roster, i, m->day)) {
                /* Its departure may have been entered late. */
                curve_parse("", c->meter.slots);
                memset(c->meter.substitutes, 0, sizeof c->meter.substitutes);
            } else if (!c->meter.produces && !c->is_allocated) {
                m->unallocated += (size_t)(sums_of(c).slots - c->marks.listed);
            }
        }
    }
    for (size_t slot = 0; slot < CURVE_SLOTS_MAX; slot++) {
        derive(m, slot);
        m->local[0] += local_sum(&m->sides[0], slot);
        m->local[1] += local_sum(&m->sides[1], slot);
    }
    const size_t earlier_events = im->days.row_count;
    TRY(add_events(m, &m->sides[1]));
    TRY(add_events(m, &m->sides[0]));
    if (is_priced(m) && im->days.row_count > earlier_events) {
        import_expect_unsettled(im, m->day, SETTLE_QUEUE);
    }
    return err_ok();
}

/* Readings alone are not enough here: without its shares, a member would keep the ledger's. */
static void note_missing(struct merger *m)
{
    struct plan *p = m->im->plan;
    for (size_t i = 0; i < p->missing_count; i++) {
        struct plan_missing *one = &p->missing[i];
        const struct curve *c = &m->sides[one->inlet->made].curves[one->member];
        if (roster_counts(&one->inlet->roster, one->member, m->day)) {
            one->is_recorded |= c->is_allocated;
            one->is_needed |= !c->is_allocated;
        }
    }
}

static err merge_all(struct merger *m)
{
    struct import *im = m->im;
    import_begin(im);
    for (bool more = slots_next(&im->slots); more;) {
        TRY(begin_day(m));
        note_missing(m);
        for (; more && im->slots.day == m->day; more = slots_next(&im->slots)) {
            im->counts.slots++;
            im->counts.readings += im->slots.count;
            summary_slot(&im->summary, &im->slots);
            merge_slot(m);
        }
        TRY(end_day(m));
    }
    import_note_outside(im);
    if (m->unallocated > 0) {
        plan_warning(
            im->plan,
            "%zu recorded readings of consumers are not in the files and keep the ledger's shares",
            m->unallocated);
    }
    if (m->unusable == 0 && num_abs(m->local[0] - m->local[1]) > (uint128)m->tolerance) {
        plan_warning(im->plan,
                     "the grid operator allocates %.3f kWh to consumers but %.3f kWh from "
                     "producers; a community that sells bears the difference, and producers who "
                     "sell are paid the consumers' total",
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
    recorded_day_done(&m.recorded);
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
    return community_is_template(p->law) && p->inlet_count == 2 &&
           p->inlets[0].made != p->inlets[1].made && p->inlets[0].in->rosters[0].place.size > 0 &&
           p->inlets[1].in->rosters[0].place.size > 0;
}

/* Only days with readings count: files of April and June say nothing about May. */
static err count_allocated_days(struct import *im, size_t *ret_days, size_t *ret_allocated)
{
    struct plan *p = im->plan;
    struct meter_reading reading;
    int64_t slot_s = INT64_MIN;
    int32_t day = INT32_MIN;
    meter_rewind(im->meter);
    while (meter_next(im->meter, &reading)) {
        const int32_t next = reading.start_s == slot_s ? day : plan_day(p, reading.start_s);
        slot_s = reading.start_s;
        if (next == day) {
            continue;
        }
        day = next;
        char date[CIVIL_DATE_TEXT_MAX];
        struct bytes row = {0};
        const struct bytes term = rules_term_text(im->law->programs[0], bytes_text("shares"), day);
        civil_day_print(day, date);
        TRY(read_row(im, arena_printf(&p->arena, "allocated[%s]", date), &p->arena, &row));
        *ret_days += 1;
        *ret_allocated += row.size > 0 || bytes_equal(term, bytes_text("operator"));
    }
    return err_ok();
}

err operator_shares_choose(struct import *im)
{
    struct plan *p = im->plan;
    struct errtext *why = &im->session->why;
    const char *option = p->options.shares;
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
    size_t days = 0, allocated = 0;
    TRY(count_allocated_days(im, &days, &allocated));
    im->by_operator |= option == NULL && allocated > 0 && allocated == days;
    if (allocated > 0 && !im->by_operator) {
        return err_fail(why, ERR_INVALID,
                        "%zu of these days have the grid operator's shares; give --shares "
                        "operator, or remove them from the files",
                        allocated);
    }
    return err_ok();
}
