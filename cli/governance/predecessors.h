/* The contract versions that a proposal waits for (feature level 5). It is reviewed as if the
 * ledger had them. */
#ifndef CLI_GOVERNANCE_PREDECESSORS_H
#define CLI_GOVERNANCE_PREDECESSORS_H

#include "cli/common/session.h"

struct predecessor {
    struct bytes contract, text, policy;
    struct bytes args;        /* of its contract_deploy */
    struct predecessor *next; /* the one that is executed after it */
};

/* Reads --after; 0 if it is not given. Fails with INVALID if it is not a number, or the ledger's
 * level is lower. */
err predecessor_option(struct session *s, uint64_t *ret) ERR_MUST_USE;

/* Lists the open deployments of the chain that ends with proposal `last`, in the session's arena.
 * There are none if `last` is 0. */
err predecessors_fetch(struct session *s, uint64_t last, struct predecessor **ret) ERR_MUST_USE;

/* The last version of a contract among them, or NULL. */
const struct predecessor *predecessors_find(const struct predecessor *first, struct bytes contract);

#endif
