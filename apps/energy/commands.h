/* The commands of energy communities; cli/command_table.c lists them. */
#ifndef APPS_ENERGY_COMMANDS_H
#define APPS_ENERGY_COMMANDS_H

#include "cli/common/command.h"

extern const struct command INVOICE_WRITE, COMMUNITY_REPORT, COMMUNITY_CLOSE, COMMUNITY_NEW,
    IMPORT_READINGS, COMMUNITY_IMPORT_MEMBERS, COMMUNITY_SETTLE, COMMUNITY_IMPORT_PRICES,
    COMMUNITY_WRITE_KEYS, COMMUNITY_LIST_METERS;

#endif
