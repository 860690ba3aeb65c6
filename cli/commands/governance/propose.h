/* What the commands that open a proposal share. */
#ifndef CLI_COMMANDS_GOVERNANCE_PROPOSE_H
#define CLI_COMMANDS_GOVERNANCE_PROPOSE_H

#include "cli/common/session.h"

#define PROPOSE_OPTIONS                                                                            \
    {"closes", "DATE",                                                                             \
     "end of voting: a day (inclusive) or a time such as\n"                                        \
     "2026-12-31T18:00:00Z; default: in two weeks",                                                \
     false},                                                                                       \
        {"note", "TEXT", "rationale shown to voters", false},                                      \
        {"key", "INSTITUTION=FILE", "governance key; default: all governance keys in the profile", \
         true},                                                                                    \
    {                                                                                              \
        "out", "FILE", "write the request to a file instead of submitting it", false               \
    }

/* Names the action that the command line asks for, and appends its arguments. Without an action,
 * there is nothing to propose. INVALID with an empty reason: the cause was printed already. */
typedef err (*proposal_builder)(struct session *s, const char **ret_action, struct buf *args);

/* Opens a session, and signs and sends the proposal. Returns the exit code. */
int propose_run(const struct given *g, proposal_builder build);

#endif
