/* Earlier names of commands and options. They keep working, but no help or completion shows them,
 * and a command's own code sees only the current names. */
#ifndef CLI_COMMON_ALIAS_H
#define CLI_COMMON_ALIAS_H

#include <stddef.h>

struct command_alias {
    const char *alias, *command;
    const char *implied; /* a switch that the alias sets; or NULL */
};

/* Ended by a NULL alias. */
extern const struct command_alias COMMAND_ALIASES[];

/* The current name of a command's option, of which `name` is an earlier one; or NULL. */
const char *alias_option(const char *command, const char *name);

#endif
