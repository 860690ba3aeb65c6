/* Appends an `include` of the module bank_wallet to an author's source. */
#ifndef CLI_AUTHORING_ADD_BANK_H
#define CLI_AUTHORING_ADD_BANK_H

#include "cli/common/command.h"

/* Reads the first argument, --signer, --account and --out, and returns the exit code. It writes
 * nothing unless the result compiles. */
int add_bank(const struct given *g);

#endif
