/* The arguments of an event, and the rows that they name. */
#ifndef RULES_HOST_EVENT_SHAPE_H
#define RULES_HOST_EVENT_SHAPE_H

#include "rules/rules.h"

enum { INTAKE_KEYS_MAX = 8 };

/* An argument. */
struct event_argument {
    struct bytes name, type; /* "zone", "party" */
    bool optional;
};

/* Lists all arguments of an event in their order, in the arena, and returns their number. */
size_t event_arguments(const struct rules_program *program, struct bytes event, struct arena *a,
                       const struct event_argument **ret);

/* A row that an event may write, named by its arguments: point[side, meter]. */
struct event_row {
    struct bytes table;
    uint32_t key_count;
    struct bytes keys[INTAKE_KEYS_MAX]; /* arguments */
};

/* Lists all such rows of an event, in the arena, and returns their number. An event that admits a
 * member writes one. */
size_t event_rows(const struct rules_program *program, struct bytes event, struct arena *a,
                  const struct event_row **ret);

#endif
