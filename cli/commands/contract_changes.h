/* What `proposal show` takes from `contract show --text` (cmd_contract_show.c). */
#ifndef CLI_COMMANDS_CONTRACT_CHANGES_H
#define CLI_COMMANDS_CONTRACT_CHANGES_H

#include "cli/governance/proposals.h"

/* Prints in everyday words what a proposed version changes. Not with --json. */
void contract_print_changes(struct session *s, const struct proposal_shown *p,
                            const struct reader *r);

#endif
