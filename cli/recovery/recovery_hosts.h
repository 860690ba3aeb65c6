/* Warnings about a recovery of a ledger in which some institution runs no node. */
#ifndef CLI_RECOVERY_RECOVERY_HOSTS_H
#define CLI_RECOVERY_RECOVERY_HOSTS_H

#include "cli/backup/recovery_source.h"
#include "ledger/state/recovery.h"

/* With two hosts nothing acknowledged is lost, but only if two nodes' logs are compared. */
void recovery_hosts_warn_sources(const struct ledger *l, const struct recovery_source sources[],
                                 size_t count);

/* Of an institution that the new nodes would give the data, or most of the voters. */
void recovery_hosts_warn_nodes(const struct ledger *l, const struct recovery *r);

#endif
