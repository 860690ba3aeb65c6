/* How an event ends early, and how its lists and buffers grow. */
#include <string.h>

#include "base/require.h"
#include "rules/eval/eval.h"

[[noreturn]] void machine_fault(struct machine *m, enum rules_fault fault)
{
    require(fault != RULES_FAULT_NONE);
    m->end = RULES_FAULT;
    m->fault = fault;
    longjmp(m->stop, 1);
}

[[noreturn]] void machine_reject(struct machine *m, const char *clause, uint32_t line,
                                 struct bytes why)
{
    m->end = RULES_REJECTED;
    m->clause = bytes_text(clause);
    m->line = line;
    m->why = why;
    longjmp(m->stop, 1);
}

[[noreturn]] void machine_fail(struct machine *m, enum num_end end)
{
    switch (end) {
    case NUM_OVERFLOW:
        machine_fault(m, RULES_FAULT_OVERFLOW);
    case NUM_DIVIDE:
        machine_fault(m, RULES_FAULT_DIVIDE);
    case NUM_FORM:
        machine_fault(m, RULES_FAULT_FORM);
    case NUM_RANGE:
        machine_fault(m, RULES_FAULT_RANGE);
    case NUM_NEGATIVE:
        machine_fault(m, RULES_FAULT_NEGATIVE);
    case NUM_WEIGHTS:
        machine_fault(m, RULES_FAULT_WEIGHTS);
    case NUM_CIVIL:
        machine_fault(m, RULES_FAULT_CIVIL);
    case NUM_OK:
    case NUM_INEXACT:
        break;
    }
    require_failed("a fault of the language", __FILE__, __LINE__);
}

void machine_reserve(struct machine *m, struct vector *v, size_t capacity, size_t size)
{
    require(v->count <= capacity);
    void *at = arena_room(m->arena, capacity, size);
    if (v->count > 0) {
        memcpy(at, v->at, v->count * size);
    }
    v->at = at;
    v->capacity = capacity;
}

void machine_widen(struct machine *m, struct buf *list)
{
    size_t capacity = list->capacity < MACHINE_ROOM ? 4 * MACHINE_ROOM : 4 * list->capacity;
    capacity = capacity < list->size_max ? capacity : list->size_max;
    require(capacity - list->size > MACHINE_ROOM); /* the static bound says so */
    uint8_t *data = arena_room(m->arena, capacity, 1);
    if (list->size > 0) {
        memcpy(data, list->data, list->size);
    }
    list->data = data;
    list->capacity = capacity;
}
