/* The IANA time zones from 1997 on, compiled in so that every node computes the same local time.
 * The table is part of feature level 3: a newer database needs a new level. Pure; any thread. */
#ifndef RULES_MODEL_ZONES_H
#define RULES_MODEL_ZONES_H

#include "rules/model/civil.h"

struct named_zone {
    const char *name;
    uint32_t level; /* the first feature level that accepts the name */
    struct civil_zone zone;
};

/* The zones in the order of their names; NULL past the last. */
const struct named_zone *zones_at(size_t index);

/* NULL if no zone has exactly this name. */
const struct named_zone *zones_find(struct bytes name);

/* The UTC offset in seconds at any instant, for a nonzero `history` of struct civil_zone. Before
 * 1997 it is the first offset of that year. */
int32_t zones_offset(uint16_t history, int64_t seconds);

#endif
