/* The organiser's list of meters: which point of the contract each real id is. It stays with the
 * organiser, since ids are personal data and the ledger need not hold them.
 *
 *   id,point                      also with ; or tabs, with or without a heading, or as .xlsx
 *   09900000000001,c01            c consumes, p produces
 *   09900000000003,school,production
 *
 * An id may stand twice, once for each direction; two ids may be one point, when a meter was
 * exchanged. */
#ifndef APPS_ENERGY_METER_POINTS_H
#define APPS_ENERGY_METER_POINTS_H

#include "apps/energy/meter/meter.h"

struct points_list {
    struct meter_known *known; /* owned, with its texts */
    size_t count;
};

/* Reads a list. The caller frees *ret and *ret_findings, also after a fault. */
void points_read(const char *path, struct points_list *ret, struct findings *ret_findings);

/* Accepts an all-zero struct. */
void points_done(struct points_list *l);

#endif
