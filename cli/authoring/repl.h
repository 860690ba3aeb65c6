/* The dialogue of `concordat rules try`: what each typed line means, over a sandbox. */
#ifndef CLI_AUTHORING_REPL_H
#define CLI_AUTHORING_REPL_H

#include "cli/common/command.h"

/* Reads lines until their end; returns the exit code. */
int repl_run(const struct given *g);

#endif
