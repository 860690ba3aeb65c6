#include "apps/energy/import/plan.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "apps/energy/import/member_points.h"
#include "apps/energy/import/meter_holders.h"
#include "apps/formats/table/meter_number.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "cli/common/findings_report.h"
#include "clients/core/row_fields.h"
#include "clients/core/state_cache.h"

enum { PLAN_ARENA = 64 << 20, PLAN_MESSAGES_MAX = 10000, PLAN_MESSAGE_BYTES_MAX = 4095 };

/* What --event was before contracts were read: it still decides where several events would do. */
static const char FORMER_EVENT[] = "metering";

/* ---- what people are told ---- */

/* Returns NULL if the list is full. */
__attribute__((format(printf, 3, 0))) static struct message *
add_message(struct plan_messages *list, enum severity severity, const char *fmt, va_list ap)
{
    if (list->count == PLAN_MESSAGES_MAX) {
        return NULL;
    }
    if (list->items == NULL) {
        list->items = mem_new(PLAN_MESSAGES_MAX, sizeof *list->items);
    }
    struct message *message = &list->items[list->count++];
    message_init(message, severity, PLAN_MESSAGE_BYTES_MAX, fmt, ap);
    return message;
}

static void free_messages(struct plan_messages *list)
{
    for (size_t i = 0; i < list->count; i++) {
        message_done(&list->items[i]);
    }
    free(list->items);
}

void plan_write_messages(const struct plan_messages *list)
{
    for (size_t i = 0; i < list->count; i++) {
        findings_write_message(&list->items[i]);
    }
}

struct message *plan_fault(struct plan *p, const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    struct message *fault = add_message(&p->faults, SEVERITY_ERROR, fmt, ap);
    va_end(ap);
    p->fault_count++;
    return fault;
}

void plan_warning(struct plan *p, const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    add_message(&p->notices, SEVERITY_WARNING, fmt, ap);
    va_end(ap);
}

void plan_note(struct plan *p, const char *fmt, ...)
{
    va_list ap;
    va_start(ap, fmt);
    add_message(&p->notices, SEVERITY_NOTE, fmt, ap);
    va_end(ap);
}

/* ---- events ---- */

static struct bytes text_or(const char *value, struct bytes otherwise)
{
    return value == NULL ? otherwise : bytes_text(value);
}

/* The names that the command line gives win over those of the text. */
static void rename_intake(const struct plan_options *options, struct intake *in)
{
    in->start = text_or(options->start, in->start);
    for (size_t i = 0; i < in->inlet_count; i++) {
        struct intake_inlet *inlet = &in->inlets[i];
        inlet->meter = text_or(options->meter, inlet->meter);
        inlet->energy = text_or(options->energy, inlet->energy);
        if (bytes_equal(inlet->list, text_or(options->made, bytes_text("")))) {
            inlet->side = INTAKE_MADE;
        } else if (bytes_equal(inlet->list, text_or(options->used, bytes_text("")))) {
            inlet->side = INTAKE_USED;
        }
    }
}

/* Two intakes that would both take the same points. */
static bool compete(const struct intake *a, const struct intake *b)
{
    for (size_t i = 0; i < a->inlet_count; i++) {
        for (size_t k = 0; k < b->inlet_count; k++) {
            if (a->inlets[i].side == b->inlets[k].side) {
                return true;
            }
        }
    }
    return false;
}

static err choose_events(struct plan *p)
{
    struct bytes event = text_or(p->options.event, bytes_text(""));
    const struct intake *first = NULL;
    bool former = false;
    bool several = false;
    for (size_t i = 0; i < p->intake_count; i++) {
        const struct intake *in = &p->intakes[i];
        if (!in->corrects && first != NULL) {
            several |= compete(first, in);
        }
        if (!in->corrects && first == NULL) {
            first = in;
        }
        former |= !in->corrects && bytes_equal(in->event, bytes_text(FORMER_EVENT));
    }
    if (event.size == 0 && several && !former) {
        return err_fail(&p->session->why, ERR_INVALID,
                        "several events of %s take readings; which one? Give --event %.*s or "
                        "another",
                        p->law->name, BYTES_ARG(first->event));
    }
    if (event.size == 0 && several) {
        event = bytes_text(FORMER_EVENT);
    }
    size_t kept = 0;
    for (size_t i = 0; i < p->intake_count; i++) {
        struct intake *in = &p->intakes[i];
        if (in->corrects || event.size == 0 || bytes_equal(in->event, event)) {
            p->intakes[kept++] = *in;
        }
    }
    p->intake_count = kept;
    return err_ok();
}

/* By the names of the text, whatever the command line calls them. */
static struct intake_days *days_of(struct plan *p, const struct intake *in, size_t inlet)
{
    const struct intake *found;
    (void)intake_find(p->law->programs[0], &p->arena, &found);
    while (!bytes_equal(found->event, in->event)) {
        found++;
    }
    return intake_days_find(p->law->programs[0], found, inlet, &p->arena);
}

static err add_inlets(struct plan *p)
{
    for (size_t i = 0; i < p->intake_count; i++) {
        const struct intake *in = &p->intakes[i];
        for (size_t k = 0; k < in->inlet_count && !in->corrects; k++) {
            struct plan_inlet *inlet = &p->inlets[p->inlet_count++];
            inlet->intake = in;
            inlet->in = &in->inlets[k];
            inlet->made = in->inlets[k].side == INTAKE_MADE ||
                          (in->inlets[k].side == INTAKE_EITHER && k == 0);
            TRY(roster_read(p->session, p->law->name, inlet->in, &p->arena, &inlet->roster));
            inlet->days = days_of(p, in, k);
            p->known_count += inlet->roster.count;
        }
        if (in->zone.size > 0 && p->zone == NULL) {
            p->zone = arena_text(&p->arena, in->zone);
        }
    }
    if (p->zone == NULL) {
        p->zone = "UTC";
    }
    return err_ok();
}

/* The direction that the contract gives a point of the list; ASK: both, or none. */
static enum meter_side side_of(const struct plan *p, const char *party)
{
    enum meter_side side = METER_ASK;
    for (size_t i = 0; i < p->inlet_count; i++) {
        const struct plan_inlet *inlet = &p->inlets[i];
        if (roster_find(&inlet->roster, party) != ROSTER_NONE) {
            enum meter_side own = inlet->made ? METER_PRODUCES : METER_CONSUMES;
            if (side != METER_ASK && side != own) {
                return METER_ASK;
            }
            side = own;
        }
    }
    return side;
}

static bool is_admitted(const void *ctx, const char *name)
{
    const struct plan *p = ctx;
    for (size_t i = 0; i < p->inlet_count; i++) {
        if (roster_find(&p->inlets[i].roster, name) != ROSTER_NONE) {
            return true;
        }
    }
    return false;
}

enum meter_slots plan_slots(const struct plan *p)
{
    for (size_t i = 0; i < p->inlet_count; i++) {
        if (!p->inlets[i].intake->by_quarter_hour) {
            return METER_SLOTS_ALIKE;
        }
    }
    return METER_SLOTS_QUARTERS;
}

void plan_know(struct plan *p, const struct points_list *list)
{
    p->known = arena_new(&p->arena, p->known_count + list->count + 1, sizeof *p->known);
    p->known_count = 0;
    for (size_t i = 0; i < p->inlet_count; i++) {
        const struct plan_inlet *inlet = &p->inlets[i];
        for (size_t k = 0; k < inlet->roster.count; k++) {
            p->known[p->known_count++] = (struct meter_known){
                .id = inlet->roster.list[k], .side = inlet->made ? METER_PRODUCES : METER_CONSUMES};
        }
    }
    for (size_t i = 0; i < list->count; i++) {
        struct meter_known one = list->known[i];
        one.point = member_points_recorded_name(&one, is_admitted, p, &p->arena);
        if (one.side == METER_ASK) {
            one.side = side_of(p, one.point);
        }
        p->known[p->known_count++] = one;
    }
}

err plan_open(struct session *s, struct law *law, const struct plan_options *options,
              struct plan *ret)
{
    const struct intake *found;
    *ret = (struct plan){.session = s, .law = law, .options = *options};
    arena_init(&ret->arena, PLAN_ARENA);
    ret->intake_count = intake_find(law->programs[0], &ret->arena, &found);
    if (ret->intake_count > PLAN_INTAKES_MAX) {
        return err_fail(&s->why, ERR_LIMIT, "%s has more than %d events that take readings",
                        law->name, PLAN_INTAKES_MAX);
    }
    ret->intakes = arena_new(&ret->arena, ret->intake_count + 1, sizeof *ret->intakes);
    for (size_t i = 0; i < ret->intake_count; i++) {
        ret->intakes[i] = found[i];
        rename_intake(options, &ret->intakes[i]);
    }
    TRY(choose_events(ret));
    TRY(add_inlets(ret));
    if (ret->inlet_count == 0) {
        const char *event = options->event;
        return err_fail(&s->why, ERR_INVALID,
                        "%s%s%s takes no meter readings: that is an event with a timestamp and "
                        "lists of meters with their energy",
                        law->name, event == NULL ? "" : " ", event == NULL ? "" : event);
    }
    return err_ok();
}

void plan_done(struct plan *p)
{
    for (size_t i = 0; i < p->inlet_count; i++) {
        free(p->inlets[i].roster.counts);
    }
    arena_done(&p->arena);
    free_messages(&p->faults);
    free_messages(&p->notices);
    *p = (struct plan){.session = NULL};
}

int32_t plan_day(const struct plan *p, int64_t start_s)
{
    int32_t day = 0;
    bool known = rules_day_in_zone((struct rules_time){.seconds = start_s}, p->zone, &day);
    require(known); /* slots begin in 2000, and the contract has compiled with this zone */
    return day;
}

/* ---- points ---- */

/* The contract's name of a meter: what a list of points or Concordat's own form says; else its id,
 * whose letters are small in a contract. */
static const char *party_of(struct plan *p, const struct meter_point *m)
{
    bool plain = m->name[0] != '\0' && strcmp(m->name + 1, m->id) == 0;
    char *party = arena_text(&p->arena, bytes_text(plain ? m->id : m->name));
    for (char *c = party; *c != '\0'; c++) {
        *c = (char)(*c >= 'A' && *c <= 'Z' ? *c + 32 : *c);
    }
    return party;
}

static struct plan_inlet *find_inlet(struct plan *p, const char *party, bool made, bool swapped)
{
    struct plan_inlet *open = NULL;
    for (size_t i = 0; i < p->inlet_count; i++) {
        struct plan_inlet *inlet = &p->inlets[i];
        bool pair = inlet->intake->inlet_count == 2;
        if ((inlet->made ^ (pair && swapped)) != made) {
            continue;
        }
        if (roster_find(&inlet->roster, party) != ROSTER_NONE) {
            return inlet;
        }
        if (inlet->in->rosters[0].place.size == 0) {
            open = inlet;
        }
    }
    return open;
}

/* Which of two lists is the producers' is a guess from their sizes; the files know better. */
static void check_sides(struct plan *p, const struct meter *m)
{
    size_t as_said = 0;
    size_t swapped = 0;
    for (size_t i = 0; i < meter_point_count(m); i++) {
        const struct meter_point *point = meter_point_at(m, i);
        const char *party = party_of(p, point);
        as_said += find_inlet(p, party, point->produces, false) != NULL;
        swapped += find_inlet(p, party, point->produces, true) != NULL;
    }
    for (size_t i = 0; i < p->inlet_count; i++) {
        bool pair = p->inlets[i].intake->inlet_count == 2;
        if (swapped > as_said && pair && p->options.made == NULL && p->options.used == NULL) {
            p->inlets[i].made = !p->inlets[i].made;
        }
    }
}

static bool is_named(const struct option_values *names, const char *a, const char *b)
{
    for (size_t i = 0; i < names->count; i++) {
        const char *name = names->items[i];
        if (meter_number_equal(name, a) || strcasecmp(name, b) == 0) {
            return true;
        }
    }
    return false;
}

static void tell_stranger(struct plan *p, const struct meter_point *m, const char *party)
{
    const char *does = m->produces ? "produces" : "consumes";
    if (is_named(&p->options.left_out, m->id, m->name)) {
        plan_note(p, "%s is left out, as --leave-out says", m->name);
    } else if (m->sum_mwh == 0) {
        plan_note(p, "%s is left out: nothing but zeros, and %s has no such meter that %s", m->name,
                  p->law->name, does);
    } else if (find_inlet(p, party, !m->produces, false) != NULL) {
        p->rejected = true;
        struct message *fault =
            plan_fault(p,
                       "%s %s by the files, but %s has it among those that %s; admit it there too, "
                       "or give --leave-out %s",
                       m->name, does, p->law->name, m->produces ? "consume" : "produce", m->id);
        message_suggest(fault, "leave-out", m->id);
    } else {
        p->rejected = true;
        struct message *fault =
            plan_fault(p,
                       "%s is not in %s: admit it, name its point in a list (--points FILE), or "
                       "give --leave-out %s",
                       m->name, p->law->name, m->id);
        message_suggest(fault, "points", NULL);
        message_suggest(fault, "leave-out", m->id);
    }
}

static int compare_points(const void *a, const void *b)
{
    const struct plan_point *x = a;
    const struct plan_point *y = b;
    int order = strcmp(x->party, y->party);
    return order != 0 ? order : (x->inlet > y->inlet) - (x->inlet < y->inlet);
}

/* ---- members ---- */

static const struct plan_point *find_point(const struct plan *p, const struct plan_inlet *inlet,
                                           const char *party)
{
    struct plan_point key = {.inlet = (struct plan_inlet *)inlet, .party = party};
    return bsearch(&key, p->points, p->point_count, sizeof key, compare_points);
}

/* Noon of UTC lies in that day of any zone, or half a day beside it. */
static int64_t instant_of(const struct plan *p, int32_t day)
{
    int64_t noon_s = (int64_t)day * 86400 + 43200;
    return noon_s + (int64_t)(day - plan_day(p, noon_s)) * 43200;
}

static err ask_days(struct plan *p, struct plan_inlet *inlet, int32_t first, int32_t last)
{
    struct roster *r = &inlet->roster;
    SCOPED(arena) a = arena_empty(RULES_APPLY_ARENA_MAX);
    struct state_cache *mirror = state_cache_new(p->session, p->law->programs[0]);
    struct bytes *meters = arena_new(&p->arena, r->count + 1, sizeof *meters);
    err e = err_ok();
    for (size_t i = 0; i < r->count; i++) {
        meters[i] = bytes_text(r->list[i]);
    }
    r->first_day = first;
    r->day_count = (size_t)(last - first) + 1;
    r->counts = mem_new(r->day_count, (r->count + 1) * sizeof *r->counts);
    for (int32_t day = first; day <= last && !failed(e); day++) {
        struct intake_day one = {day, instant_of(p, day), state_cache_store(mirror)};
        intake_days_ask(inlet->days, &one, meters, r->count, &a,
                        &r->counts[(size_t)(day - first) * r->count]);
        e = state_cache_failure(mirror);
    }
    state_cache_free(mirror);
    return e;
}

/* A version that was in force before the newest one may not know the mark. */
static err ask_marks(struct plan *p, struct plan_inlet *inlet, int32_t first, int32_t last)
{
    const char *table = arena_text(&p->arena, inlet->in->record.table);
    inlet->first_day = first;
    inlet->marks = arena_new(&p->arena, (size_t)(last - first) + 1, sizeof *inlet->marks);
    for (int32_t day = first; day <= last; day++) {
        const struct rules_program *in_force = NULL;
        TRY(law_in_force(p->law, day, &in_force));
        inlet->marks[day - first] = program_has_field(in_force, table, INTAKE_MARK);
    }
    return err_ok();
}

bool plan_marks(const struct plan_inlet *inlet, int32_t day)
{
    return inlet->marks == NULL || inlet->marks[day - inlet->first_day];
}

static bool ever_counts(const struct roster *r, size_t member, int32_t first, int32_t last)
{
    while (first <= last && !roster_counts(r, member, first)) {
        first++;
    }
    return first <= last;
}

/* An inlet that gets nothing at all is not what the files are about, if it is an event of its
 * own. */
static void find_missing(struct plan *p, int32_t first, int32_t last)
{
    p->missing = arena_new(&p->arena, p->known_count + 1, sizeof *p->missing);
    p->missing_from = first;
    p->missing_through = last;
    for (size_t i = 0; i < p->inlet_count; i++) {
        const struct plan_inlet *inlet = &p->inlets[i];
        for (size_t k = 0; k < inlet->roster.count; k++) {
            const char *party = inlet->roster.list[k];
            bool counts = ever_counts(&inlet->roster, k, first, last) &&
                          (inlet->points > 0 || inlet->intake->inlet_count == 2);
            if (counts && find_point(p, inlet, party) == NULL &&
                !is_named(&p->options.without, party, party)) {
                p->missing[p->missing_count++] =
                    (struct plan_missing){.party = party, .inlet = inlet, .member = k};
            }
        }
    }
}

static void check_without(struct plan *p)
{
    for (size_t i = 0; i < p->options.without.count; i++) {
        const char *name = p->options.without.items[i];
        bool known = false;
        bool there = false;
        for (size_t k = 0; k < p->inlet_count; k++) {
            known |= roster_find(&p->inlets[k].roster, name) != ROSTER_NONE;
            there |= find_point(p, &p->inlets[k], name) != NULL;
        }
        if (there) {
            plan_note(p, "%s is in the files; its readings count, whatever --without says", name);
        } else if (!known) {
            plan_fault(p, "--without %s: %s has no such member", name, p->law->name);
        }
    }
}

err plan_points(struct plan *p, const struct meter *m)
{
    int64_t first_s = INT64_MAX;
    int64_t last_s = INT64_MIN;
    check_sides(p, m);
    p->points = arena_new(&p->arena, meter_point_count(m) + p->known_count + 1, sizeof *p->points);
    for (size_t i = 0; i < meter_point_count(m); i++) {
        const struct meter_point *point = meter_point_at(m, i);
        const char *party = party_of(p, point);
        struct plan_inlet *inlet = find_inlet(p, party, point->produces, false);
        if (point->count == 0) {
            continue;
        }
        if (point->first_s < first_s) {
            first_s = point->first_s;
        }
        if (point->last_s > last_s) {
            last_s = point->last_s;
        }
        if (inlet == NULL || is_named(&p->options.left_out, point->id, point->name)) {
            tell_stranger(p, point, party);
            continue;
        }
        inlet->points++;
        p->points[p->point_count++] =
            (struct plan_point){.inlet = inlet,
                                .party = party,
                                .member = roster_find(&inlet->roster, party),
                                .meter = (uint32_t)i};
    }
    meter_holders_add(p);
    qsort(p->points, p->point_count, sizeof *p->points, compare_points);
    for (size_t i = 1; i < p->point_count; i++) {
        if (compare_points(&p->points[i - 1], &p->points[i]) == 0) {
            const char *first = meter_point_at(m, p->points[i - 1].meter)->id;
            const char *second = meter_point_at(m, p->points[i].meter)->id;
            struct message *fault =
                plan_fault(p, "two meters of the files are %s: %s and %s; --leave-out one of them",
                           p->points[i].party, first, second);
            message_suggest(fault, "leave-out", first);
            message_suggest(fault, "leave-out", second);
        }
    }
    check_without(p);
    if (first_s > last_s) {
        return err_ok();
    }
    for (size_t i = 0; i < p->inlet_count; i++) {
        if (p->inlets[i].days != NULL) {
            TRY(ask_days(p, &p->inlets[i], plan_day(p, first_s), plan_day(p, last_s)));
        }
        if (p->inlets[i].in->record.marks) {
            TRY(ask_marks(p, &p->inlets[i], plan_day(p, first_s), plan_day(p, last_s)));
        }
    }
    meter_holders_check(p);
    find_missing(p, plan_day(p, first_s), plan_day(p, last_s));
    return err_ok();
}
