/* From a command line to a command and what it was given. */
#ifndef CLI_COMMON_DISPATCH_H
#define CLI_COMMON_DISPATCH_H

#include "cli/common/command.h"

/* Parses and runs; returns the exit code. */
int command_main(const struct command_table *table, int argc, char **argv);

/* The command that a line begins with, after any global options; or NULL. */
const struct command *command_find(const struct command_table *table, const char *const *words,
                                   size_t count);

/* Also by an earlier name, and among the options of all commands. Returns NULL if it has none. */
const struct option *command_option(const struct command *c, const char *name);

#endif
