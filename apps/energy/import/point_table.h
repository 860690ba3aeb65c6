/* The meters of the community template, with their owners and days. */
#ifndef APPS_ENERGY_IMPORT_POINT_TABLE_H
#define APPS_ENERGY_IMPORT_POINT_TABLE_H

#include "apps/energy/import/membership.h"
#include "base/map.h"
#include "clients/core/contract_fetch.h"

struct point_row {
    const char *name, *owner;
    bool produces;
    struct membership membership;
    struct spans days; /* on which it takes part */
    struct point_row *next;
};

struct point_table {
    struct point_row *first; /* producers first, each side by name */
    struct map by_name;
    /* Private. */
    struct point_row *last;
    struct arena arena;
};

/* The caller frees *ret either way, and must not copy it. DENIED: also if the profile reads only
 * some meters. INVALID, TIMEOUT. */
err point_table_read(const struct law *law, struct point_table *ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void point_table_done(struct point_table *t);

#endif
