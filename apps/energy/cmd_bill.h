/* The command line of `concordat bill`. */
#ifndef APPS_ENERGY_CMD_BILL_H
#define APPS_ENERGY_CMD_BILL_H

#include "apps/energy/billing/bill_options.h"
#include "cli/common/command.h"

/* Each --member. The result refers to `g` and the arena. */
struct member_filter cmd_bill_members(const struct given *g, struct arena *a);

/* Likewise for all options but --lang. */
struct bill_options cmd_bill_options(const struct given *g, struct arena *a);

#endif
