/* The level at which a ledger is founded (ledger/state/level.h): asked for, judged, and shown. */
#ifndef CLI_GENESIS_GENESIS_LEVEL_H
#define CLI_GENESIS_GENESIS_LEVEL_H

#include "cli/common/command.h"
#include "proto/genesis.h"

/* Options of the commands that create a genesis. deploy/lab parses "default 5" from the help. */
#define GENESIS_LEVEL_OPTIONS                                                                      \
    {"level", "N",                                                                                 \
     "initial feature level; default 5, with read access control. Level\n"                         \
     "1, as in release 0.1, has none",                                                             \
     false},                                                                                       \
        {"strict-reads", NULL,                                                                     \
         "a certificate or token reads only as the parties that it was given,\n"                   \
         "not as all parties of its institution; needs level 3",                                   \
         false},                                                                                   \
    {                                                                                              \
        "draft", NULL,                                                                             \
            "allow a draft feature level, which permanently marks a test ledger;\n"                \
            "ignored for a final level",                                                           \
            false                                                                                  \
    }

enum { GENESIS_LEVEL_DEFAULT = 5 }; /* the newest that is finished */

/* What the options say, instead of what stands there. A finished level gets no mark of a draft.
 * Contracts that are replaced for that level are in the arena. Fails with INVALID. */
err genesis_level_given(const struct given *g, struct genesis *to, struct arena *a,
                        struct errtext *reterr) ERR_MUST_USE;

/* Whether this release may found a ledger of that level, and knows what the signers would sign.
 * Fails with UNSUPPORTED if only a later release does. Fails with INVALID if the mark of a draft is
 * missing. */
err genesis_level_check(const struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

#endif
