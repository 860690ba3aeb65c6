/* How much memory this process may take: what node.yaml says, else what its container or service
 * allows, at most MEMORY_MIB. Caches and buffers are cut to fit it. */
#ifndef SERVER_CONFIG_MEMORY_LIMIT_H
#define SERVER_CONFIG_MEMORY_LIMIT_H

#include <stdint.h>

#include "ledger/ledger.h"
#include "storage/kv.h"

/* The least limit of the control groups that this process is in, in MiB; UINT32_MAX: none. */
uint32_t memory_allowed_mib(void);

/* Sets the sizes for a process of so many MiB; from MEMORY_MIB on they are the usual ones. */
void memory_share(uint32_t mib, struct kv_options *kv, struct ledger_options *ledger);

#endif
