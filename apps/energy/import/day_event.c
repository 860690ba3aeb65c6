#include "apps/energy/import/day_event.h"

#include <stdlib.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/model/input.h"
#include "rules/model/program.h"

struct expected_field {
    const char *name;
    enum type_kind kind;
};

enum { ARG_DAY, ARG_NUMBER, ARG_MADE, ARG_USED, ARG_MORE, ARG_COUNT };
static const struct expected_field ARGUMENTS[ARG_COUNT] = {{"day", TYPE_DATE},
                                                           {"no", TYPE_INT},
                                                           {"made", TYPE_LIST},
                                                           {"used", TYPE_LIST},
                                                           {"more", TYPE_BOOL}};

enum { CURVE_METER, CURVE_ENERGY, CURVE_SUBSTITUTES, CURVE_FIELD_COUNT };
static const struct expected_field CURVE_FIELDS[CURVE_FIELD_COUNT] = {
    {"meter", TYPE_PARTY}, {"energy", TYPE_LIST}, {"substitutes", TYPE_LIST}};

static_assert(CURVE_NONE == -1, "a gap is sent as it is");
static_assert(DAY_EVENT_PARTS_MAX * ARGS_BYTES_MAX >= BODY_BYTES_MAX, "parts can fill a request");

/* ---- the contract's declaration ---- */

/* An edited contract may append optional fields. */
static bool begins_with(const struct field *fields, uint32_t count,
                        const struct expected_field *expected, uint32_t expected_count)
{
    bool matches = count >= expected_count;
    for (uint32_t i = 0; matches && i < count; i++) {
        matches = i >= expected_count ? fields[i].optional
                                      : bytes_equal(fields[i].name, bytes_text(expected[i].name)) &&
                                            fields[i].type->kind == expected[i].kind;
    }
    return matches;
}

static bool is_curve(const struct type *t)
{
    return t->kind == TYPE_RECORD &&
           begins_with(t->fields, t->field_count, CURVE_FIELDS, CURVE_FIELD_COUNT) &&
           t->fields[CURVE_ENERGY].type->item->kind == TYPE_INT &&
           t->fields[CURVE_SUBSTITUTES].type->item->kind == TYPE_BOOL;
}

bool day_event_is_known(const struct rules_program *program)
{
    const struct event *e = program_event(program, bytes_text(DAY_EVENT));
    return e != NULL && begins_with(e->args, e->arg_count, ARGUMENTS, ARG_COUNT) &&
           is_curve(e->args[ARG_MADE].type->item) && is_curve(e->args[ARG_USED].type->item);
}

/* ---- values ---- */

static struct value *absent_values(struct arena *arena, size_t count)
{
    struct value *values = arena_new(arena, count + 1, sizeof *values);
    for (size_t i = 0; i < count; i++) {
        values[i] = (struct value){.present = false};
    }
    return values;
}

static struct value list_value(const struct value *items, size_t count)
{
    return (struct value){.as.list = {items, count}, .present = true};
}

static struct value curve_value(const struct type *record, const struct recorded_meter *meter,
                                size_t slot_count, struct arena *arena)
{
    struct value *fields = absent_values(arena, record->field_count);
    struct value *energy = arena_new(arena, slot_count, sizeof *energy);
    struct value *marks = arena_new(arena, slot_count, sizeof *marks);
    for (size_t i = 0; i < slot_count; i++) {
        energy[i] = (struct value){.as.number = meter->slots[i].energy, .present = true};
        marks[i] = (struct value){.as.truth = meter->substitutes[i], .present = true};
        if (meter->substitutes[i]) {
            fields[CURVE_SUBSTITUTES] = list_value(marks, slot_count);
        }
    }
    fields[CURVE_METER] = (struct value){.as.text = bytes_text(meter->name), .present = true};
    fields[CURVE_ENERGY] = list_value(energy, slot_count);
    return (struct value){.as.fields = fields, .present = true};
}

static int compare_curves(const void *a, const void *b)
{
    return bytes_compare(((const struct value *)a)->as.fields[CURVE_METER].as.text,
                         ((const struct value *)b)->as.fields[CURVE_METER].as.text);
}

static struct value curves_value(const struct type *list, const struct day_event *part,
                                 bool produces, struct arena *arena)
{
    struct value *curves = arena_new(arena, part->meter_count, sizeof *curves);
    size_t count = 0;
    for (size_t i = 0; i < part->meter_count; i++) {
        if (part->meters[i]->produces == produces) {
            curves[count++] = curve_value(list->item, part->meters[i], part->slot_count, arena);
        }
    }
    qsort(curves, count, sizeof *curves, compare_curves);
    return list_value(curves, count);
}

/* False if the arguments are too large, or a list has too many meters. */
static bool encode_part(const struct event *declared, const struct day_event *part, bool more,
                        struct arena *arena, struct bytes *ret)
{
    struct value *args = absent_values(arena, declared->arg_count);
    struct buf encoded;
    args[ARG_DAY] = (struct value){.as.number = part->day, .present = true};
    args[ARG_NUMBER] = (struct value){.as.number = part->number, .present = true};
    args[ARG_MADE] = curves_value(declared->args[ARG_MADE].type, part, true, arena);
    args[ARG_USED] = curves_value(declared->args[ARG_USED].type, part, false, arena);
    args[ARG_MORE] = (struct value){.as.truth = true, .present = more};
    for (size_t side = ARG_MADE; side <= ARG_USED; side++) {
        if (args[side].as.list.count > declared->args[side].type->list_max) {
            return false;
        }
    }
    buf_init_in(&encoded, arena, ARGS_BYTES_MAX);
    input_encode(&encoded, declared->args, args, declared->arg_count);
    *ret = buf_bytes(&encoded);
    return !encoded.overflow;
}

static bool encode_parts(const struct event *declared, const struct day_event *event, size_t count,
                         struct arena *arena, struct bytes *ret)
{
    bool fits = true;
    for (size_t i = 0; fits && i < count; i++) {
        const size_t from = event->meter_count * i / count;
        struct day_event part = *event;
        part.number += (int64_t)i;
        part.meters += from;
        part.meter_count = (event->meter_count * (i + 1) / count) - from;
        fits = encode_part(declared, &part, i + 1 < count, arena, &ret[i]);
    }
    return fits;
}

size_t day_event_encode(const struct rules_program *program, const struct day_event *event,
                        struct arena *arena, struct bytes ret[DAY_EVENT_PARTS_MAX])
{
    require(day_event_is_known(program));
    require(event->slot_count <= CURVE_SLOTS_MAX);
    const struct event *declared = program_event(program, bytes_text(DAY_EVENT));
    for (size_t count = 1; count <= DAY_EVENT_PARTS_MAX; count++) {
        if (encode_parts(declared, event, count, arena, ret)) {
            return count;
        }
    }
    return 0;
}
