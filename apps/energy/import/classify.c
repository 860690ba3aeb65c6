/* The first pass of an import: chooses the action for each time slot. */
#include "apps/energy/import/import.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "apps/common/retention/retention.h"
#include "apps/energy/import/import_settling.h"
#include "apps/energy/import/missing.h"
#include "apps/energy/import/undivided.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "rules/model/civil.h"

enum { EVENT_JSON_MAX = 4 << 20, NAMES_MAX = 160 };

/* Why an event cannot even be made; each is a fault in the end. */
struct judging {
    struct import *im;
    size_t cancelled;
    size_t day_from, day_cancelled; /* the current day's first unit; its part of `cancelled` */
    int32_t floor;                  /* of the readings, or NO_DAY */
    struct import_reasons untyped;
    struct import_reason before; /* the contract's first day */
};

void import_reason(struct import_reasons *list, struct bytes clause, struct bytes text,
                   int64_t start_s)
{
    struct import_reason one = {.count = 1, .first_start_s = start_s, .last_start_s = start_s};
    snprintf(one.clause, sizeof one.clause, "%.*s", (int)clause.size, (const char *)clause.data);
    snprintf(one.text, sizeof one.text, "%.*s", (int)text.size, (const char *)text.data);
    for (size_t i = 0; i < list->count; i++) {
        struct import_reason *r = &list->list[i];
        if (strcmp(r->clause, one.clause) == 0 && strcmp(r->text, one.text) == 0) {
            r->count++;
            r->last_start_s = start_s;
            return;
        }
    }
    if (list->count < IMPORT_REASONS_MAX) {
        list->list[list->count++] = one;
    }
}

/* ---- typing ---- */

err import_type(struct import *im, const struct slot_event *e, struct arena *a,
                struct law_event *ret)
{
    SCOPED(buf) json = buf_empty(EVENT_JSON_MAX);
    /* `dated` is the zone's day of the start: no need to try the event for it. */
    *ret = (struct law_event){
        .action = e->intake->event, .has_legal = e->intake->zone.size > 0, .legal = e->day};
    slot_event_json(e, im->arguments[e->intake - im->plan->intakes], &json);
    ret->json = buf_bytes(&json);
    err r = json.overflow ? err_fail(&im->session->why, ERR_LIMIT, "too many readings in one slot")
                          : law_type_event(im->law, ret, a);
    ret->json = bytes_of("", 0);
    return r;
}

/* ---- settled readings ---- */

static int compare_values(const void *a, const void *b)
{
    const struct slot_value *x = a;
    const struct slot_value *y = b;
    int order = strcmp(x->party, y->party);
    return order != 0 ? order : (x->inlet > y->inlet) - (x->inlet < y->inlet);
}

/* What the ledger has in an inlet for the event's slot. */
static err read_settled(struct import *im, const struct plan_inlet *inlet,
                        const struct slot_event *e, const struct settled_reading **ret,
                        size_t *ret_count)
{
    TRY(by_day_enter(&im->day, e->day));
    if (by_day_has_settled(&im->day)) {
        *ret_count = by_day_settled(&im->day, inlet, e->start_s, ret);
        return err_ok();
    }
    const char *party = inlet->in->list.size > 0 ? NULL : e->values[0].party;
    return settled_read(im->settled, inlet->in, party, e->start_s, ret, ret_count);
}

/* A reading that confirms a substitute is a change, where the contract keeps the mark. A community
 * may have readings from a version that kept none, so there a new mark alone corrects nothing. */
static bool differs(const struct import *im, const struct slot_value *v,
                    const struct settled_reading *settled)
{
    const struct intake_inlet *in = v->inlet->in;
    if (v->mwh != settled->mwh) {
        return true;
    }
    if (!in->marks || !in->record.marks || v->substitute == settled->substitute) {
        return false;
    }
    return settled->substitute || !list_import_names_meters(im->law);
}

/* Puts the settled readings of one inlet where the files have none. */
static void merge_inlet(struct import *im, const struct plan_inlet *inlet,
                        const struct settled_reading *list, size_t count, int32_t day,
                        struct import_compared *c)
{
    size_t had = c->count;
    for (size_t i = 0; i < count; i++) {
        struct slot_value key = {.inlet = inlet, .party = list[i].party};
        const struct slot_value *v = bsearch(&key, im->merged, had, sizeof key, compare_values);
        c->settled = true;
        c->unknown |= list[i].mwh == SETTLED_UNKNOWN;
        if (v == NULL) {
            im->merged = mem_resize(im->merged, c->count + 1, sizeof key);
            im->merged[c->count++] = (struct slot_value){inlet, list[i].party, list[i].mwh,
                                                         SLOT_NO_POINT, list[i].substitute};
            if (list[i].mwh > 0 &&
                !roster_counts(&inlet->roster, roster_find(&inlet->roster, list[i].party), day)) {
                im->merged[c->count - 1].mwh = 0;
                c->cancelled++;
                c->same = false;
            }
        } else if (differs(im, v, &list[i])) {
            c->same = false;
            c->lowers |= v->mwh < list[i].mwh;
        }
    }
}

/* How many values the event itself has in an inlet. */
static size_t count_in(const struct slot_event *e, const struct plan_inlet *inlet)
{
    size_t count = 0;
    for (size_t i = 0; i < e->count; i++) {
        count += e->values[i].inlet == inlet;
    }
    return count;
}

err import_merge(struct import *im, const struct slot_event *e, struct import_compared *ret)
{
    struct import_compared c = {.same = true, .count = e->count};
    im->merged = mem_resize(im->merged, e->count + 1, sizeof *im->merged);
    memcpy(im->merged, e->values, e->count * sizeof *im->merged);
    for (size_t i = 0; i < im->plan->inlet_count; i++) {
        const struct plan_inlet *inlet = &im->plan->inlets[i];
        const struct settled_reading *list;
        size_t count;
        if (inlet->intake != e->intake) {
            continue;
        }
        TRY(read_settled(im, inlet, e, &list, &count));
        size_t had = c.count;
        merge_inlet(im, inlet, list, count, e->day, &c);
        /* What the files have and the ledger has not: as many fewer were found again. */
        c.same = c.same && count_in(e, inlet) + (c.count - had) == count;
        if (c.count > had) {
            qsort(im->merged, c.count, sizeof *im->merged, compare_values);
        }
    }
    c.values = im->merged;
    *ret = c;
    return err_ok();
}

/* ---- what becomes of a settled slot ---- */

static void add_rejection(struct import_reasons *reasons, const struct rules_out *out,
                          int64_t start_s)
{
    const bool fault = out->end == RULES_FAULT;
    import_reason(reasons, out->clause, fault ? bytes_text(rules_fault_name(out->fault)) : out->why,
                  start_s);
}

err import_try(struct import *im, const struct slot_event *e, bool *ret_accepted,
               struct import_reasons *reasons)
{
    SCOPED(arena) args = arena_empty(IMPORT_ARENA);
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    struct law_event typed;
    struct rules_out out;
    err r = import_type(im, e, &args, &typed);
    if (!failed(r)) {
        r = state_cache_try(im->mirror, im->law, &typed, &a, &out);
    }
    *ret_accepted = !failed(r) && out.end == RULES_ACCEPTED;
    if (!failed(r) && out.end != RULES_ACCEPTED) {
        add_rejection(reasons, &out, e->start_s);
    }
    return r;
}

/* Later parts depend on the first one's effects, so the ledger alone judges them. */
err import_try_day(struct import *im, const struct import_day_trial *trial, bool *ret_accepted)
{
    struct day_request request;
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    struct rules_out out;
    require(trial->from < trial->until);
    arena_reset(&im->arena);
    TRY(by_day_request(&im->day, im->units[trial->from].number, &im->arena, &request));
    const err r = state_cache_try(im->mirror, im->law, &request.parts[0], &a, &out);
    *ret_accepted = !failed(r) && out.end == RULES_ACCEPTED;
    for (size_t i = trial->from; !failed(r) && !*ret_accepted && i < trial->until; i++) {
        if (im->units[i].state == trial->state) {
            add_rejection(trial->reasons, &out, im->units[i].start_s);
        }
    }
    return r;
}

static const char *why_no_correction(const struct recorded_day *day)
{
    if (day->is_collecting) {
        return "this day was not settled yet; import it again";
    }
    if (day->has_curves) {
        return "this day is recorded as curves, which an import corrects only with " DAY_EVENT;
    }
    return "an import cannot correct this slot; if the contract has an event for corrections, "
           "submit that";
}

/* Finds the event and the number that correct a slot; else it is kept, with the contract's
 * reason. */
static err find_correction(struct import *im, const struct slot_event *e,
                           const struct import_compared *c, struct unit *ret)
{
    bool any = false;
    ret->state = UNIT_KEPT;
    for (size_t i = 0; i < im->plan->intake_count && ret->state == UNIT_KEPT; i++) {
        const struct intake *by = &im->plan->intakes[i];
        struct slot_event correction = {.intake = by,
                                        .start_s = e->start_s,
                                        .day = e->day,
                                        .values = c->values,
                                        .count = c->count};
        SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
        bool accepted = false;
        if (!intake_may_correct(e->intake, by)) {
            continue;
        }
        bool counted = intake_number(im->law->programs[0], by, e->start_s,
                                     state_cache_store(im->mirror), &a, &correction.number);
        TRY(state_cache_failure(im->mirror));
        if (counted) {
            any = true;
            TRY(import_try(im, &correction, &accepted, &im->kept));
        }
        if (accepted) {
            ret->state = UNIT_CORRECT;
            ret->intake = (uint8_t)i;
            ret->number = (uint32_t)correction.number;
        }
    }
    if (!any) {
        import_reason(&im->kept, bytes_text(""), bytes_text(why_no_correction(&im->day.recorded)),
                      e->start_s);
    }
    return err_ok();
}

/* What is left of the slot, such as a held member's reading, says nothing about the rest. */
static void keep_expired(struct judging *j, const struct slot_event *e, struct unit *ret)
{
    char day[CIVIL_DATE_TEXT_MAX];
    civil_day_print(j->floor, day);
    const char *why = arena_printf(
        &j->im->arena,
        "%s retains its readings only from %s; earlier ones cannot be compared or corrected",
        j->im->law->name, day);
    import_reason(&j->im->expired, bytes_text(""), bytes_text(why), e->start_s);
    ret->state = UNIT_KEPT;
}

/* Rows of this slot are still at hand: this asks nobody. */
static err note_changes(struct import *im, const struct slot_event *e)
{
    for (size_t i = 0; i < im->plan->inlet_count; i++) {
        const struct plan_inlet *inlet = &im->plan->inlets[i];
        const struct settled_reading *list;
        size_t count;
        size_t at = 0;
        if (inlet->intake != e->intake) {
            continue;
        }
        TRY(read_settled(im, inlet, e, &list, &count));
        for (size_t k = 0; k < e->count; k++) {
            const struct slot_value *v = &e->values[k];
            while (v->inlet == inlet && at < count && strcmp(list[at].party, v->party) < 0) {
                at++;
            }
            bool there = at < count && strcmp(list[at].party, v->party) == 0;
            if (v->inlet == inlet && (!there || differs(im, v, &list[at]))) {
                summary_change(&im->summary, &im->slots, v, there ? list[at].mwh : -1);
            }
        }
    }
    return err_ok();
}

/* Compares the merged values, so that a reading which is cancelled counts too. */
static err find_other_energy(struct import *im, const struct slot_event *e,
                             const struct import_compared *c, struct unit *unit)
{
    for (size_t i = 0; i < im->plan->inlet_count; i++) {
        const struct plan_inlet *inlet = &im->plan->inlets[i];
        const struct settled_reading *list = NULL;
        size_t count = 0;
        size_t at = 0;
        if (inlet->intake != e->intake) {
            continue;
        }
        if (c->settled) {
            TRY(read_settled(im, inlet, e, &list, &count));
        }
        for (const struct slot_value *v = c->values; v < c->values + c->count; v++) {
            if (v->inlet != inlet) {
                continue;
            }
            while (at < count && strcmp(list[at].party, v->party) < 0) {
                at++;
            }
            const bool is_there = at < count && strcmp(list[at].party, v->party) == 0;
            if (v->mwh != (is_there ? list[at].mwh : 0)) {
                billed_readings_add_meter(&im->billed, v->party);
                unit->changes_bill = true;
            }
        }
    }
    return err_ok();
}

void import_note_billed_days(struct import *im)
{
    for (const struct unit *unit = im->units; unit < im->units + im->unit_count; unit++) {
        if (unit->changes_bill && (unit->state == UNIT_NEW || unit->state == UNIT_CORRECT)) {
            billed_readings_add_day(&im->billed, plan_day(im->plan, unit->start_s));
        }
    }
}

/* ---- a slot that is new ---- */

/* Members whose readings the contract wants in every slot, but which this one lacks. False: there
 * are such; they are told. */
static bool is_whole(struct import *im, const struct slot_event *e)
{
    char names[NAMES_MAX] = "";
    size_t size = 0;
    for (size_t i = 0; i < im->plan->inlet_count; i++) {
        const struct plan_inlet *inlet = &im->plan->inlets[i];
        size_t at = 0;
        if (inlet->intake != e->intake || !inlet->in->whole) {
            continue;
        }
        for (size_t k = 0; k < inlet->roster.count; k++) {
            const char *party = inlet->roster.list[k];
            while (at < e->count &&
                   (e->values[at].inlet != inlet || strcmp(e->values[at].party, party) < 0)) {
                at++;
            }
            bool there = at < e->count && strcmp(e->values[at].party, party) == 0;
            if (!there && roster_counts(&inlet->roster, k, e->day) && size < sizeof names - 80) {
                size += (size_t)snprintf(names + size, sizeof names - size, "%s%.64s",
                                         size == 0 ? "no reading of " : ", ", party);
            }
        }
    }
    if (size > 0) {
        import_reason(&im->waits, bytes_text(""), bytes_text(names), e->start_s);
    }
    return size == 0;
}

/* Counts requests as they will be cut. */
static void count_request(struct import *im, const struct slot_event *e,
                          const struct law_event *typed, bool is_new)
{
    struct event event = {.contract = bytes_text(im->law->name),
                          .action = e->intake->event,
                          .args = typed->args,
                          .has_legal_date = typed->has_legal,
                          .legal_date = typed->legal};
    if ((im->fill.events > 0 && typed->legal != im->fill_legal) ||
        !request_fill_add(&im->fill, &event, &typed->bound)) {
        im->fill = (struct request_fill){0};
        im->fill_new = false;
        (void)request_fill_add(&im->fill, &event, &typed->bound);
    }
    im->fill_legal = typed->legal;
    im->counts.planned += is_new && !im->fill_new;
    im->fill_new |= is_new;
}

void import_note_signers(struct import *im, const struct law_event *e)
{
    const char *as = im->plan->options.signer;
    bool signs = as == NULL || e->facts->signer_count == 0;
    for (size_t i = 0; !signs && i < e->facts->signer_count; i++) {
        signs = bytes_equal(e->facts->signers[i], bytes_text(as));
    }
    if (!signs && im->foreign.facts == NULL) {
        im->foreign = *e;
    }
}

/* Whether the day's curves can be changed is decided for all its slots, by judge_day. */
static err judge_change(struct judging *j, const struct slot_event *e,
                        const struct import_compared *c, struct unit *ret)
{
    if (ret->in_curves) {
        ret->state = UNIT_CORRECT;
        j->day_cancelled += c->cancelled;
    } else {
        TRY(find_correction(j->im, e, c, ret));
        j->cancelled += ret->state == UNIT_CORRECT ? c->cancelled : 0;
    }
    return note_changes(j->im, e);
}

static void add_unit(struct import *im, struct unit unit)
{
    if (im->unit_count == im->unit_room) {
        im->unit_room = im->unit_room == 0 ? 4096 : 2 * im->unit_room;
        im->units = mem_resize(im->units, im->unit_room, sizeof unit);
    }
    unit.was = unit.state;
    im->units[im->unit_count++] = unit;
}

static err judge_event(struct judging *j, const struct slot_event *e)
{
    struct import *im = j->im;
    struct law_event typed;
    struct import_compared c;
    struct unit unit = {.start_s = (uint32_t)e->start_s, .readings = (uint16_t)e->count};
    arena_reset(&im->arena);
    err r = err_ok();
    if (im->day.as_curves) {
        typed = by_day_event(&im->day);
        unit.in_curves = true;
        unit.had_curves = im->day.recorded.has_curves;
        unit.number = (uint32_t)im->day.recorded.events + 1;
    } else {
        r = import_type(im, e, &im->arena, &typed);
    }
    if (err_is(r, ERR_INVALID) || err_is(r, ERR_LIMIT)) {
        import_reason(&j->untyped, bytes_text(""), bytes_text(im->session->why.text), e->start_s);
        return err_ok();
    }
    TRY(r);
    if (typed.has_legal && rules_pick((const struct rules_program *const *)im->law->programs,
                                      im->law->count, typed.legal) == NULL) {
        if (j->before.count == 0) {
            j->before.first_start_s = e->start_s;
        }
        j->before.last_start_s = e->start_s;
        j->before.count++;
        return err_ok();
    }
    TRY(import_merge(im, e, &c));
    TRY(allocation_add(&im->allocation, &im->slots, c.values, c.count));
    missing_note_event(im->plan, e, &c);
    undivided_note(im, e, &c, &unit);
    if (!c.settled) {
        unit.state = is_whole(im, e) ? UNIT_NEW : UNIT_WAITS;
    } else if (c.unknown) {
        unit.state = UNIT_KNOWN;
    } else if (c.same) {
        unit.state = UNIT_SAME;
    } else if (e->day < j->floor) {
        keep_expired(j, e, &unit);
    } else {
        TRY(judge_change(j, e, &c, &unit));
    }
    const bool is_sent = unit.state == UNIT_NEW || unit.state == UNIT_CORRECT;
    if (is_sent && e->day >= j->floor && billed_readings_covers(&im->billed, e->day)) {
        TRY(find_other_energy(im, e, &c, &unit));
    }
    if (is_sent || typed.program == law_today(im->law)) {
        import_note_signers(im, &typed);
    }
    if (!unit.in_curves) {
        count_request(im, e, &typed, unit.state == UNIT_NEW);
    } else if (is_sent) {
        by_day_put(&im->day, e->start_s, c.values, c.count);
    }
    add_unit(im, unit);
    return err_ok();
}

/* ---- days ---- */

static size_t count_in_day(const struct judging *j, enum unit_state state)
{
    size_t count = 0;
    for (size_t i = j->day_from; i < j->im->unit_count; i++) {
        count += j->im->units[i].state == state;
    }
    return count;
}

/* Quarter-hours without any reading are no correction, so they can still be sent one by one. */
static void keep_curves(struct judging *j)
{
    struct import *im = j->im;
    for (struct unit *unit = &im->units[j->day_from]; unit < im->units + im->unit_count; unit++) {
        unit->in_curves = false;
        if (unit->state == UNIT_CORRECT) {
            unit->state = UNIT_KEPT;
        }
        unit->was = unit->state;
    }
    im->day.as_curves = false;
    j->day_cancelled = 0;
}

/* After the last slot of a day. */
static err judge_day(struct judging *j)
{
    struct import *im = j->im;
    const size_t fresh = count_in_day(j, UNIT_NEW);
    if (fresh + count_in_day(j, UNIT_CORRECT) == 0) {
        return err_ok();
    }
    im->counts.planned += im->day.as_curves && fresh > 0;
    if (im->day.as_curves && im->day.recorded.has_curves) {
        const struct import_day_trial trial = {j->day_from, im->unit_count, UNIT_CORRECT,
                                               &im->kept};
        bool accepted = false;
        TRY(import_try_day(im, &trial, &accepted));
        if (!accepted) {
            keep_curves(j);
        }
    }
    j->cancelled += j->day_cancelled;
    return fresh > 0 || count_in_day(j, UNIT_CORRECT) > 0 ? import_forecast_day(im) : err_ok();
}

static err judge_all(struct judging *j)
{
    struct import *im = j->im;
    struct slot_event e;
    for (bool more = slots_next(&im->slots); more;) {
        j->day_from = im->unit_count;
        j->day_cancelled = 0;
        TRY(by_day_enter(&im->day, im->slots.day));
        for (; more && im->slots.day == im->day.day; more = slots_next(&im->slots)) {
            im->counts.slots++;
            im->counts.readings += im->slots.count;
            summary_slot(&im->summary, &im->slots);
            while (slots_event(&im->slots, &e)) {
                TRY(judge_event(j, &e));
            }
        }
        TRY(judge_day(j));
    }
    return err_ok();
}

/* ---- all ---- */

static void time_text(int64_t start_s, char ret[CIVIL_TIME_TEXT_MAX])
{
    civil_time_print((struct civil_time){.seconds = start_s}, ret);
}

static void tell_faults(struct judging *j)
{
    struct plan *p = j->im->plan;
    const struct law *law = j->im->law;
    char first[CIVIL_TIME_TEXT_MAX];
    char last[CIVIL_TIME_TEXT_MAX];
    p->untyped = j->untyped.count > 0;
    p->rejected |= j->before.count > 0;
    for (size_t i = 0; i < j->untyped.count; i++) {
        const struct import_reason *r = &j->untyped.list[i];
        time_text(r->first_start_s, first);
        plan_fault(p, "%s does not take %zu slots, the first %s: %s", law->name, r->count, first,
                   r->text);
    }
    if (j->before.count > 0) {
        char day[CIVIL_DATE_TEXT_MAX];
        const struct rules_facts *f = rules_program_facts(law->programs[law->count - 1]);
        rules_day_print(f->effective, day);
        time_text(j->before.first_start_s, first);
        time_text(j->before.last_start_s, last);
        plan_fault(p,
                   "%s begins on %s: %zu slots are from before that day (%s to %s); take them out "
                   "of the files",
                   law->name, day, j->before.count, first, last);
    }
}

void import_note_outside(struct import *im)
{
    if (im->slots.outside > 0) {
        plan_note(im->plan,
                  "%llu readings are from before or after their member's time in %s and are left "
                  "out",
                  (unsigned long long)im->slots.outside, im->law->name);
    }
}

err import_judge(struct import *im)
{
    struct retention_floors floors;
    TRY(retention_read_floors(im->law, "readings", &floors));
    SCOPED_FREE struct judging *j = mem_new(1, sizeof *j);
    j->im = im;
    j->floor = floors.earliest;
    arena_init(&im->arena, IMPORT_ARENA);
    summary_init(&im->summary, im->plan, im->meter);
    import_begin(im);
    const err r = judge_all(j);
    import_note_outside(im);
    if (j->cancelled > 0) {
        plan_note(im->plan,
                  "%zu recorded readings are outside a membership and are corrected to zero",
                  j->cancelled);
    }
    allocation_finish(&im->allocation, im->plan);
    tell_faults(j);
    return r;
}
