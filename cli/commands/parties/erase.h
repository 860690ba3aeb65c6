/* What the commands about erasure share. */
#ifndef CLI_COMMANDS_PARTIES_ERASE_H
#define CLI_COMMANDS_PARTIES_ERASE_H

#include "cli/common/session.h"
#include "ledger/governance/govern_erase_list.h"

/* The positions that the command line names. Fails with INVALID. */
err erase_positions(const struct given *g, struct erase_list *ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* For `erasure new party`: checks the export against the ledger, prints the report, and returns the
 * positions of one proposal, which may be none. */
err erase_party_plan(struct session *s, struct erase_list *ret) ERR_MUST_USE;

#endif
