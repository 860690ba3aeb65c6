/* What the commands about erasure share. */
#ifndef CLI_COMMANDS_ERASE_H
#define CLI_COMMANDS_ERASE_H

#include "cli/common/command.h"
#include "ledger/state/erasures.h"

struct erase_list {
    uint64_t positions[ERASURES_A_LIST_MAX]; /* ascending, each once */
    size_t count;
};

/* The positions that the command line names. INVALID. */
err erase_positions(const struct given *g, struct erase_list *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
