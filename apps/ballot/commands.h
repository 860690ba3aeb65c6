/* The commands of secret ballots; cli/command_table.c lists them. */
#ifndef APPS_BALLOT_COMMANDS_H
#define APPS_BALLOT_COMMANDS_H

#include "cli/common/command.h"

extern const struct command BALLOT_NEW, BALLOT_FIX_ROLL, BALLOT_KEYGEN, BALLOT_COUNT, BALLOT_STATUS,
    BALLOT_ENTER_PAPER, BALLOT_EXPORT, BALLOT_CAST, BALLOT_SERVE;

#endif
