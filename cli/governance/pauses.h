/* Tells people that a contract is paused, or in the grace period after a pause. */
#ifndef CLI_GOVERNANCE_PAUSES_H
#define CLI_GOVERNANCE_PAUSES_H

#include <stdio.h>

#include "cli/common/session.h"
#include "proto/service.h"

/* The facts of a contract's newest version, in the session's arena. */
err pause_ask(struct session *s, struct bytes contract, struct contract_info *ret) ERR_MUST_USE;

/* Prints a line if the contract is paused or, at that time, in a grace period. */
void pause_print(const struct contract_info *contract, uint64_t now_ns, FILE *to);

#endif
