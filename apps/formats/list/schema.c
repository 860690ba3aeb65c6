#include "apps/formats/list/schema.h"

#include "base/limits.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

static struct list_argument describe(const struct rules_program *p, struct field f, struct arena *a)
{
    static const enum list_kind KINDS[] = {
        [TYPE_BOOL] = CELL_BOOL,     [TYPE_INT] = CELL_INT,     [TYPE_STRING] = CELL_STRING,
        [TYPE_DATE] = CELL_DATE,     [TYPE_PARTY] = CELL_PARTY, [TYPE_AMOUNT] = CELL_AMOUNT,
        [TYPE_RECORD] = CELL_RECORD, [TYPE_LIST] = CELL_LIST,   [TYPE_TIMESTAMP] = CELL_TIME};
    struct list_argument d = {.name = f.name,
                              .optional = f.optional,
                              .kind = KINDS[f.type->kind],
                              .words = f.type->words,
                              .word_count = f.type->word_count,
                              .list_max = f.type->list_max,
                              .by = f.type->by};
    if (d.kind == CELL_INT) {
        d.counts = time_unit_of_name(f.name);
    }
    if (d.kind == CELL_TIME) {
        d.has_zone = contract_zone_name(p).size > 0;
        d.zone = contract_zone(p);
    }
    if (d.kind == CELL_AMOUNT) {
        struct buf unit;
        buf_init_in(&unit, a, RULES_TEXT_MAX);
        type_print(f.type, p->env.registry, &unit);
        d.unit = buf_bytes(&unit);
    }
    return d;
}

static void describe_items(const struct rules_program *p, const struct type *item, struct arena *a,
                           struct list_argument *list)
{
    const struct field plain = {.name = list->name, .type = item};
    list->records = item->kind == TYPE_RECORD;
    list->item_count = list->records ? item->field_count : 1;
    struct list_argument *items = arena_new(a, list->item_count, sizeof *items);
    for (uint32_t i = 0; i < list->item_count; i++) {
        items[i] = describe(p, list->records ? item->fields[i] : plain, a);
    }
    list->items = items;
}

/* The interval in contracts/trigger.rules is the one delivered duration without a unit in its
 * name. */
static bool is_sensor_interval(const struct event *e, uint32_t i)
{
    return i + 1 < e->arg_count && e->args[i].type->kind == TYPE_INT &&
           bytes_equal(e->args[i].name, bytes_text("every")) &&
           bytes_equal(e->args[i + 1].name, bytes_text("high_at"));
}

struct list_schema list_schema_of(const struct rules_program *program, struct bytes event,
                                  struct arena *a)
{
    const struct event *e = program_event(program, event);
    struct list_argument *arguments = arena_new(a, e->arg_count + 1, sizeof *arguments);
    for (uint32_t i = 0; i < e->arg_count; i++) {
        arguments[i] = describe(program, e->args[i], a);
        if (is_sensor_interval(e, i)) {
            arguments[i].counts = TIME_SECONDS;
        }
        if (arguments[i].kind == CELL_LIST) {
            describe_items(program, e->args[i].type->item, a, &arguments[i]);
        }
    }
    return (struct list_schema){arena_text(a, program->facts.contract),
                                rules_program_event_find(program, event), arguments};
}

bool list_schema_names_meters(const struct rules_event_facts *event)
{
    return bytes_has_prefix(event->signature,
                            bytes_text("admit(owner: party, meter: party, price?"));
}
