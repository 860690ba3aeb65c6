/* What `row list` and `ledger watch` tell a script that looks for a community's quarter-hours. */
#ifndef APPS_ENERGY_READINGS_BY_DAY_H
#define APPS_ENERGY_READINGS_BY_DAY_H

#include "cli/common/replacement.h"

extern const struct replaced_form READINGS_BY_DAY;

#endif
