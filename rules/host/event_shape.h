/* The arguments of an event, and the rows that they name. */
#ifndef RULES_HOST_EVENT_SHAPE_H
#define RULES_HOST_EVENT_SHAPE_H

#include "rules/rules.h"

enum { INTAKE_KEYS_MAX = 8 };

/* An argument. */
struct intake_other {
    struct bytes name, type; /* "zone", "party" */
    bool optional;
};

/* All arguments of an event, in its order; in the arena. */
size_t intake_arguments(const struct rules_program *program, struct bytes event, struct arena *a,
                        const struct intake_other **ret);

/* A row that an event may write, named by its arguments: point[side, meter]. */
struct intake_place {
    struct bytes table;
    uint32_t key_count;
    struct bytes keys[INTAKE_KEYS_MAX]; /* arguments */
};

/* All such rows of an event; in the arena. What admits a member writes one. */
size_t intake_places(const struct rules_program *program, struct bytes event, struct arena *a,
                     const struct intake_place **ret);

#endif
