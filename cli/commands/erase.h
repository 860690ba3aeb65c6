/* What the commands about erasure share. */
#ifndef CLI_COMMANDS_ERASE_H
#define CLI_COMMANDS_ERASE_H

#include "cli/common/command.h"

/* The position of a record that the command line names first. INVALID. */
err erase_position(const struct given *g, uint64_t *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
