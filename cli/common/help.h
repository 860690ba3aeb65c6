/* The help of the command, of a noun and of each command. docs/man/pages.py parses these texts. */
#ifndef CLI_COMMON_HELP_H
#define CLI_COMMON_HELP_H

#include <stdio.h>

#include "cli/common/command.h"

/* The nouns, on one screen. */
void help_print_overview(const struct command_table *table);

/* Every command, with the options, files and exit codes that all share. */
void help_print_all(const struct command_table *table);

/* The commands whose names begin with these words. Returns false if there are none. */
bool help_print_group(const struct command_table *table, const char *words, FILE *to);

void help_print_command(const struct command *c);

#endif
