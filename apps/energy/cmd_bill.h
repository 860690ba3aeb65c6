/* The command line of `concordat invoice write`. */
#ifndef APPS_ENERGY_CMD_BILL_H
#define APPS_ENERGY_CMD_BILL_H

#include "apps/energy/billing/bill_options.h"
#include "cli/common/command.h"

/* All options but --lang. The result refers to `g`. */
struct bill_options cmd_bill_options(const struct given *g);

#endif
