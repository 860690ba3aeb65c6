/* Alternative names of commands and options. Parsing, help and shell completion all read the one
 * table in alias.c; a command's own code sees only the original names. */
#ifndef CLI_COMMON_ALIAS_H
#define CLI_COMMON_ALIAS_H

/* The alias of a command's option (both without dashes), or of the command itself if `option` is
 * "". NULL if there is none. */
const char *alias_of(const char *command, const char *option);

#endif
