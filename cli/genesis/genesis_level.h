/* The level at which a ledger is founded (ledger/state/level.h): asked for, judged, and shown. */
#ifndef CLI_GENESIS_GENESIS_LEVEL_H
#define CLI_GENESIS_GENESIS_LEVEL_H

#include "cli/common/command.h"
#include "proto/genesis.h"

/* Of the commands that make a founding document. */
#define GENESIS_LEVEL_OPTIONS                                                                      \
    {"level", "N",                                                                                 \
     "which rules the ledger begins with; default 2, with closed books;\n"                         \
     "1: as release 0.1 founded it, with open books",                                              \
     false},                                                                                       \
    {                                                                                              \
        "draft", NULL,                                                                             \
            "for a level that is not finished: marks the ledger for ever as a\n"                   \
            "trial; passed over at a finished level",                                              \
            false                                                                                  \
    }

enum { GENESIS_LEVEL_DEFAULT = 2 }; /* the newest that is finished */

/* What the options say, instead of what stands there. A finished level gets no mark of a draft.
 * INVALID. */
err genesis_level_given(const struct given *g, struct genesis *to,
                        struct errtext *reterr) ERR_MUST_USE;

/* Whether this release may found a ledger of that level, and knows what the signers would sign.
 * UNSUPPORTED: a later release does. INVALID: the mark of a draft is missing. */
err genesis_level_check(const struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

#endif
