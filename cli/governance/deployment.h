/* Builds the arguments that deploy a contract or set its read policy, after checking both against
 * the ledger. A failure that leaves `s->why` empty has been printed already. */
#ifndef CLI_GOVERNANCE_DEPLOYMENT_H
#define CLI_GOVERNANCE_DEPLOYMENT_H

#include "cli/common/session.h"

#define DEPLOYMENT_POLICY_OPTIONS                                                                  \
    {"policy", "FILE", "read policy; default: NAME.access beside NAME.rules", false},              \
    {                                                                                              \
        "no-policy", NULL, "ignore NAME.access; a later version keeps the previous policy", false  \
    }

/* For the command line FILE. */
err deployment_of_contract(struct session *s, const char **ret_action,
                           struct buf *args) ERR_MUST_USE;

/* The same; its warnings advise proposals instead of `contract deploy`. */
err deployment_for_proposal(struct session *s, const char **ret_action,
                            struct buf *args) ERR_MUST_USE;

/* For the command line NAME FILE, and the latest version of that contract. */
err deployment_of_policy(struct session *s, const char **ret_action, struct buf *args) ERR_MUST_USE;

/* The policy of a deployed version, in the session's arena; empty if there is none. */
err deployment_fetch_policy(struct session *s, struct bytes contract, uint64_t version,
                            struct bytes *ret) ERR_MUST_USE;

#endif
