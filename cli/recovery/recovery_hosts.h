/* Warnings about who holds the data in a recovery, for the proposer and for each signer. They
 * follow from the annex (recovery_annex.h), which may be NULL. */
#ifndef CLI_RECOVERY_RECOVERY_HOSTS_H
#define CLI_RECOVERY_RECOVERY_HOSTS_H

#include <jansson.h>

#include "ledger/state/recovery.h"

/* With two hosts nothing acknowledged is lost, but only if two nodes' logs are compared. */
void recovery_hosts_warn_sources(const json_t *annex);

/* Of an institution that the new nodes would give the data, or most of the voters. */
void recovery_hosts_warn_nodes(const json_t *annex, const struct recovery *r);

#endif
