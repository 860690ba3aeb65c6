/* The REPL of `concordat contract try`: runs each input line against a sandbox. */
#ifndef CLI_AUTHORING_REPL_H
#define CLI_AUTHORING_REPL_H

#include "cli/common/command.h"

/* Reads lines until their end; returns the exit code. */
int repl_run(const struct given *g);

#endif
