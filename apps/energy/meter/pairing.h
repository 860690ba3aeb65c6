/* Pairs each reading with the grid operator's share of it, whichever format, file or row stated
 * that share.
 *
 * A file states the share itself, or the rest: what the supplier delivered to a consumer, or the
 * surplus of a producer. Statements that do not fit their reading are notices, because the readings
 * are good without them. Whoever bills the shares checks meter_point.unusable_shares. */
#ifndef APPS_ENERGY_METER_PAIRING_H
#define APPS_ENERGY_METER_PAIRING_H

#include "apps/energy/meter/check.h"

struct pairing;

/* rank maps the points of t to those of c. All three outlive the result, which the caller frees. */
struct pairing *pairing_new(struct take *t, const uint16_t *rank, struct check *c);

/* Accepts NULL. */
void pairing_free(struct pairing *p);

/* Goes back to before the first slot. */
void pairing_rewind(struct pairing *p);

/* Pairs the readings of the next slot, which are in order of their ranked points. */
void pairing_slot(struct pairing *p, const struct record *readings, size_t count);

/* After the last slot of the first pass: reports the statements that did not fit. */
void pairing_report(struct pairing *p);

/* The point's reading was cut into parts that start `apart` quarter-hours after each other; cuts
 * its share alike. */
void pairing_split(struct pairing *p, const struct record *reading, uint32_t parts, uint32_t apart);

/* The share of a paired reading, or of one of its parts. Returns false if there is none. */
bool pairing_share(const struct pairing *p, const struct record *reading, int64_t *ret_mwh);

#endif
