/* The commands of the shared office code; cli/command_table.c lists them. */
#ifndef APPS_COMMON_COMMANDS_H
#define APPS_COMMON_COMMANDS_H

#include "cli/common/command.h"

extern const struct command DIRECTORY_SHOW, DIRECTORY_EDIT;
extern const struct command DIRECTORY_LIST_OWNERS, DIRECTORY_STORE, DIRECTORY_LIST_WAITING,
    DIRECTORY_CONFIRM, DIRECTORY_DISPUTE, DIRECTORY_FORGET;

extern const struct command BANK_LIST_WAITING;
extern const struct command BANK_WITHDRAW, BANK_IMPORT, PARTY_INVITE, PARTY_INVITE_ALL,
    DIRECTORY_CHECK, DIRECTORY_LIST_NAMES, REQUEST_IMPORT;

/* `bank export`. The contract's application adds the amounts that it knows to be outdated. */
struct law;
struct bank_outdated;
extern const struct option BANK_EXPORT_OPTIONS[];
int bank_export_command(const struct given *g,
                        err (*find_outdated)(struct law *law, struct bank_outdated *ret));

extern const struct command BANK_LIST_DUE, BANK_LIST_FILES, DUES_SHOW;

extern const struct command RETENTION_HOLD, RETENTION_LIFT, RETENTION_HOLDS, RETENTION_SCHEDULE;
extern const struct command RETENTION_RUN;
extern const struct command DIRECTORY_LIST_DOCUMENTS;

extern const struct command PARTY_REGISTER_INVITATIONS, DIRECTORY_CHECK_LISTED,
    DIRECTORY_PROPOSE_PARTY;

extern const struct command LETTER_LIST_WAITING, LETTER_PRINT, LETTER_MARK_POSTED;
extern const struct command LETTER_SHOW_LETTERHEAD;

#endif
