/* Fetches the ledger's measures (units), so that a contract compiles locally as it does on a
 * node. */
#ifndef CLI_COMMON_MEASURES_H
#define CLI_COMMON_MEASURES_H

#include "cli/common/session.h"
#include "proto/service.h"
#include "rules/rules.h"

/* Fetches the ledger's measures into the session's arena. The list is empty if the node's release
 * does not report them. */
err measures_fetch(struct session *s, bool local, struct measures_reply **ret) ERR_MUST_USE;

/* The registry that --registry names, or else the ledger's, or else the default one; the caller
 * frees it. */
err registry_fetch(struct session *s, struct rules_registry **ret) ERR_MUST_USE;

#endif
