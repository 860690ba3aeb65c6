/* The commands of care schemes; cli/command_table.c lists them. */
#ifndef APPS_CARE_COMMANDS_H
#define APPS_CARE_COMMANDS_H

#include "cli/common/command.h"

extern const struct command CARE_NEW, CARE_APPLY, CARE_IMPORT_CASELOAD, CARE_IMPORT_HOURS,
    CARE_EXPORT_CASELOAD, CARE_RECALCULATE, CARE_CONFIRM, CARE_REPORT;

#endif
