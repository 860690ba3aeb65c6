/* The zones that have a name: those under the European rule for summer time
 * (rules/model/civil.h). */
#ifndef RULES_MODEL_CITIES_H
#define RULES_MODEL_CITIES_H

#include <stdint.h>

#include "base/bytes.h"

struct city {
    const char *name;
    int32_t hours;  /* standard time minus UTC */
    uint32_t level; /* of the ledger that first knows it */
};

/* Static; NULL: there is none of that name. */
const struct city *city_named(struct bytes name);

#endif
