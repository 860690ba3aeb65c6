#include "apps/energy/import/slots.h"

#include <stdlib.h>
#include <string.h>

#include <jansson.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "rules/model/civil.h"

/* ---- slots ---- */

void slots_init(struct slots *s, const struct plan *plan, struct meter *m)
{
    *s = (struct slots){.plan = plan, .meter = m};
    s->point_of = mem_new(meter_point_count(m) + 1, sizeof *s->point_of);
    s->mwh = mem_new(plan->point_count + 1, sizeof *s->mwh);
    s->estimated = mem_new(plan->point_count + 1, sizeof *s->estimated);
    s->allocated_mwh = mem_new(plan->point_count + 1, sizeof *s->allocated_mwh);
    s->span = mem_new(plan->point_count + 1, sizeof *s->span);
    s->values = mem_new(plan->point_count + 1, sizeof *s->values);
    for (size_t i = 0; i < meter_point_count(m); i++) {
        s->point_of[i] = SLOT_NO_POINT;
    }
    for (size_t i = 0; i < plan->point_count; i++) {
        s->point_of[plan->points[i].meter] = (uint32_t)i;
    }
    meter_rewind(m);
}

void slots_done(struct slots *s)
{
    free(s->point_of);
    free(s->mwh);
    free(s->estimated);
    free(s->allocated_mwh);
    free(s->span);
    free(s->values);
    *s = (struct slots){.plan = NULL};
}

/* Gathers all readings of the time that comes next; false: there are no more. */
static bool gather(struct slots *s)
{
    if (!s->begun) {
        s->begun = true;
        s->has_ahead = meter_next(s->meter, &s->ahead);
    }
    if (!s->has_ahead) {
        return false;
    }
    s->start_s = s->ahead.start_s;
    s->day = plan_day(s->plan, s->start_s);
    for (size_t i = 0; i < s->plan->point_count; i++) {
        const struct plan_point *p = &s->plan->points[i];
        s->mwh[i] = -1;
        if (roster_counts(&p->inlet->roster, p->member, s->day)) {
            s->point_of[p->meter] = (uint32_t)i; /* the meter's holder on this day */
        }
    }
    do {
        uint32_t point = s->point_of[s->ahead.point];
        if (point != SLOT_NO_POINT) {
            const struct plan_point *p = &s->plan->points[point];
            bool counts = roster_counts(&p->inlet->roster, p->member, s->day);
            s->mwh[point] = counts ? s->ahead.mwh : -1;
            s->estimated[point] = s->ahead.estimated && plan_marks(p->inlet, s->day);
            s->allocated_mwh[point] = s->ahead.has_allocation ? s->ahead.allocated_mwh : -1;
            s->span[point] = s->ahead.span;
            s->outside += !counts;
        }
        s->has_ahead = meter_next(s->meter, &s->ahead);
    } while (s->has_ahead && s->ahead.start_s == s->start_s);
    return true;
}

bool slots_next(struct slots *s)
{
    s->inlet = s->value = s->count = 0;
    while (s->count == 0) {
        if (!gather(s)) {
            return false;
        }
        for (size_t i = 0; i < s->plan->point_count; i++) {
            const struct plan_point *p = &s->plan->points[i];
            if (s->mwh[i] >= 0) {
                s->values[s->count++] = (struct slot_value){p->inlet, p->party, s->mwh[i],
                                                            (uint32_t)i, s->estimated[i]};
            }
        }
    }
    return true;
}

/* ---- events ---- */

static bool has_value(const struct slots *s, const struct intake *in)
{
    for (size_t i = 0; i < s->count; i++) {
        if (s->values[i].inlet->intake == in) {
            return true;
        }
    }
    return false;
}

bool slots_event(struct slots *s, struct slot_event *ret)
{
    while (s->inlet < s->plan->inlet_count) {
        const struct plan_inlet *inlet = &s->plan->inlets[s->inlet];
        *ret = (struct slot_event){
            .intake = inlet->intake, .start_s = s->start_s, .day = s->day, .number = 1};
        if (inlet->in->list.size > 0) {
            s->inlet += inlet->intake->inlet_count;
            ret->values = s->values;
            ret->count = s->count;
            if (has_value(s, inlet->intake)) {
                return true;
            }
            continue;
        }
        while (s->value < s->count && s->values[s->value].inlet != inlet) {
            s->value++;
        }
        if (s->value < s->count) {
            ret->values = &s->values[s->value++];
            ret->count = 1;
            return true;
        }
        s->value = 0;
        s->inlet++;
    }
    return false;
}

/* ---- arguments ---- */

static const struct event_argument *find_other(const struct intake *in, const char *name)
{
    for (size_t i = 0; i < in->other_count; i++) {
        if (bytes_equal(in->others[i].name, bytes_text(name))) {
            return &in->others[i];
        }
    }
    return NULL;
}

/* Members `,"zone":"north"` of those arguments that the event has. */
static err arguments_of(struct plan *p, const struct intake *in, struct arena *a, const char **ret)
{
    struct bytes json;
    const char *name;
    json_t *value;
    const err e = law_texts_json(p->law, in->event, p->options.arguments.items, a, &json);
    if (err_is(e, ERR_INVALID)) {
        const struct errtext cause = p->session->why;
        return err_fail(&p->session->why, ERR_INVALID, "--arg %s", cause.text);
    }
    TRY(e);
    const struct law_event event = {
        .program = p->law->programs[0], .action = in->event, .json = json};
    TRY(law_refuse_thousands(&event, &p->session->why));
    json_auto_t *given = json_loadb((const char *)json.data, json.size, 0, NULL);
    const char *text = "";
    json_object_foreach(given, name, value)
    {
        SCOPED_FREE char *dump = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);
        if (find_other(in, name) != NULL) {
            text = arena_printf(a, "%s,\"%s\":%s", text, name, dump);
        }
    }
    for (size_t i = 0; i < in->other_count; i++) {
        const char *other = arena_text(a, in->others[i].name);
        if (!in->others[i].optional && json_object_get(given, other) == NULL) {
            plan_fault(p, "%s of %s also wants %s: give --arg %s=%s", arena_text(a, in->event),
                       p->law->name, other, other,
                       in->others[i].type.size > 4 &&
                               memcmp(in->others[i].type.data, "list", 4) == 0
                           ? "[]"
                           : "VALUE");
        }
    }
    *ret = text;
    return err_ok();
}

static void check_argument_names(struct plan *p)
{
    for (size_t i = 0; i < p->options.arguments.count; i++) {
        const char *text = p->options.arguments.items[i];
        char name[256];
        bool known = false;
        snprintf(name, sizeof name, "%.*s", (int)strcspn(text, "="), text);
        for (size_t k = 0; k < p->intake_count; k++) {
            known |= find_other(&p->intakes[k], name) != NULL;
        }
        if (!known) {
            plan_fault(p, "--arg %s: no event of %s that takes readings has it", name,
                       p->law->name);
        }
    }
}

err slots_arguments(struct plan *p, struct arena *a, const char ***ret)
{
    const char **list = arena_new(a, p->intake_count + 1, sizeof *list);
    for (size_t i = 0; i < p->intake_count; i++) {
        list[i] = "";
        bool used = false;
        for (size_t k = 0; k < p->inlet_count; k++) {
            const struct intake *first = p->inlets[k].intake;
            used |= (first == &p->intakes[i] || intake_may_correct(first, &p->intakes[i])) &&
                    p->inlets[k].points > 0;
        }
        if (used) {
            TRY(arguments_of(p, &p->intakes[i], a, &list[i]));
        }
    }
    check_argument_names(p);
    *ret = list;
    return err_ok();
}

/* Values go where the same inlet of the event stands: a correction has those of the event that it
 * corrects. */
static void put_list(const struct slot_event *e, size_t index, struct buf *out)
{
    const struct intake_inlet *inlet = &e->intake->inlets[index];
    bool first = true;
    buf_printf(out, ",\"%.*s\":[", BYTES_ARG(inlet->list));
    for (size_t i = 0; i < e->count; i++) {
        const struct slot_value *v = &e->values[i];
        if ((size_t)(v->inlet->in - v->inlet->intake->inlets) != index) {
            continue;
        }
        buf_printf(out, "%s{\"%.*s\":\"%s\",\"%.*s\":\"%lld.%03lld Wh\"", first ? "" : ",",
                   BYTES_ARG(inlet->meter), v->party, BYTES_ARG(inlet->energy),
                   (long long)(v->mwh / 1000), (long long)(v->mwh % 1000));
        buf_put_text(out, inlet->marks && v->substitute ? ",\"" INTAKE_MARK "\":true}" : "}");
        first = false;
    }
    buf_put_u8(out, ']');
}

void slot_event_json(const struct slot_event *e, const char *arguments, struct buf *out)
{
    const struct intake *in = e->intake;
    char start[CIVIL_TIME_TEXT_MAX];
    civil_time_print((struct civil_time){.seconds = e->start_s}, start);
    buf_printf(out, "{\"%.*s\":\"%s\"", BYTES_ARG(in->start), start);
    if (in->number.size > 0) {
        buf_printf(out, ",\"%.*s\":%lld", BYTES_ARG(in->number), (long long)e->number);
    }
    if (in->inlets[0].list.size == 0) {
        const struct slot_value *v = &e->values[0];
        require(e->count == 1);
        buf_printf(out, ",\"%.*s\":\"%s\",\"%.*s\":\"%lld.%03lld Wh\"",
                   BYTES_ARG(in->inlets[0].meter), v->party, BYTES_ARG(in->inlets[0].energy),
                   (long long)(v->mwh / 1000), (long long)(v->mwh % 1000));
    }
    for (size_t i = 0; i < in->inlet_count && in->inlets[0].list.size > 0; i++) {
        put_list(e, i, out);
    }
    buf_put_text(out, arguments);
    buf_put_u8(out, '}');
}
