/* The commands of energy communities; cli/commands/command_table.c lists them. */
#ifndef APPS_ENERGY_COMMANDS_H
#define APPS_ENERGY_COMMANDS_H

#include "cli/common/command.h"

extern const struct command BILL, COMMUNITY_BOOKS, COMMUNITY_CLOSE, COMMUNITY_NEW, IMPORT_READINGS,
    IMPORT_LIST, IMPORT_MEMBERS;

#endif
