/* A new ledger has the current feature level (ledger/state/level.h) and strict reads. */
#ifndef CLI_GENESIS_GENESIS_LEVEL_H
#define CLI_GENESIS_GENESIS_LEVEL_H

#include "cli/common/command.h"
#include "proto/genesis.h"

#define GENESIS_DRAFT_OPTION                                                                       \
    {"draft", NULL,                                                                                \
     "start at the next feature level, if this build has a draft of it;\n"                         \
     "that permanently marks a test ledger",                                                       \
     false}

/* Sets the level and strict reads, and checks the read policies. Fails with INVALID. */
err genesis_level_set(const struct given *g, struct genesis *to,
                      struct errtext *reterr) ERR_MUST_USE;

/* Whether this release may found that ledger, and knows what the signers would sign. Fails with
 * UNSUPPORTED if another release has made the genesis with another level, or without strict reads.
 * Fails with INVALID if the mark of a draft is missing. */
err genesis_level_check(const struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

#endif
