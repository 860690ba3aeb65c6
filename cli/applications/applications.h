/* Everything that the applications add to `concordat`. */
#ifndef CLI_APPLICATIONS_APPLICATIONS_H
#define CLI_APPLICATIONS_APPLICATIONS_H

#include "apps/ballot/commands.h"
#include "apps/care/commands.h"
#include "apps/common/commands.h"
#include "apps/energy/commands.h"
#include "cli/common/applications.h"

/* These commands use several applications, so they belong to none. */
extern const struct command BANK_EXPORT, DIRECTORY_VERIFY, LETTER_WRITE;

extern const struct applications APPLICATIONS;

#endif
