/* Adds steps of 1, 3, 5 or 10 minutes up to quarter-hours.
 *
 * A step is kept as its mean power in mW, which is exact for energy and for power. Only the sum is
 * rounded: three steps of 1 W make 250 mWh, although each has 83 1/3. */
#ifndef APPS_ENERGY_METER_SHORT_STEPS_H
#define APPS_ENERGY_METER_SHORT_STEPS_H

#include "apps/energy/meter/take.h"

/* Turns the records of t->short_steps into readings and shares. A quarter-hour that lacks a step
 * is counted and left out, because its sum would be too low. A step that is there twice is a fault,
 * unless one delivery is later. IO: temporary files. */
err short_steps_add_up(struct take *t, struct errtext *reterr) ERR_MUST_USE;

#endif
