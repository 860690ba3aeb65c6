/* The order in which a member list's admissions and departures are sent.
 *
 * A contract limits the meters that have not left. Departures therefore go first, so that a full
 * community can record a move. The events of one meter keep their order. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_ORDER_H
#define APPS_ENERGY_IMPORT_MEMBER_ORDER_H

#include "apps/energy/import/member_trial.h"
#include "base/map.h"

struct member_order {
    size_t *rows; /* indexes of the import's first `count` rows, in its arena */
    size_t count;
};

/* Of the rows that the import has now. `seated` has the recorded meters without a last day. */
struct member_order member_order_of(struct list_import *m, const struct map *seated);

/* Evaluates those rows in that order, so that later trials see their effects. Reports the first
 * rejection of each meter. DENIED, TIMEOUT. */
err member_order_try(struct member_order order, struct member_trial *t) ERR_MUST_USE;

/* Sorts the rows for sending. It ends planning, which expects the derived rows last. */
void member_order_apply(struct member_order order, struct list_import *m);

#endif
