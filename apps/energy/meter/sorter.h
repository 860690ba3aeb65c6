/* Readings sorted by slot and point in a fixed amount of memory: full buffers are sorted, written
 * to a temporary file without a name, and merged when they are read. */
#ifndef APPS_ENERGY_METER_SORTER_H
#define APPS_ENERGY_METER_SORTER_H

#include <stdint.h>

#include "base/err.h"

struct record {
    uint32_t quarter : 24; /* quarter-hours since 1970 */
    uint32_t minute : 4;   /* at which a short step starts within its quarter-hour */
    uint32_t length : 4;   /* in quarter-hours, or in minutes of a short step; 0: unknown */
    uint16_t point;
    uint16_t file : 13;  /* which file said it, from 0 */
    uint16_t amount : 2; /* enum meter_amount */
    uint16_t estimated : 1;
    int64_t mwh; /* of a short step: its mean power in mW */
};

enum { RECORD_QUARTER_MASK = 0xffffff };

struct sorter;

/* The caller frees it. */
struct sorter *sorter_new(void);

/* Accepts NULL. */
void sorter_free(struct sorter *s);

void sorter_put(struct sorter *s, struct record r);

/* Ends the putting. Fails with IO if the temporary file could not be written. */
err sorter_finish(struct sorter *s, struct errtext *reterr) ERR_MUST_USE;

/* The next record in order of quarter, point, file; false after the last. */
bool sorter_next(struct sorter *s, struct record *ret);

/* Goes back to the first. */
void sorter_rewind(struct sorter *s);

#endif
