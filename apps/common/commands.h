/* The commands of the shared office code; cli/commands/command_table.c lists them. */
#ifndef APPS_COMMON_COMMANDS_H
#define APPS_COMMON_COMMANDS_H

#include "cli/common/command.h"

extern const struct command DIRECTORY_OWNER, DIRECTORY_STORE, DIRECTORY_WAITING, DIRECTORY_CONFIRM,
    DIRECTORY_DISPUTE, DIRECTORY_FORGET, DIRECTORY_PRUNE, ROW_FORGET;

extern const struct command BANK_EXPORT, BANK_WITHDRAW, BANK_IMPORT, PARTY_INVITE,
    IMPORT_INVITATIONS, DIRECTORY_CHECK, DIRECTORY_NAMES;

#endif
