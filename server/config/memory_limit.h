/* The memory budget: the value in node.yaml, or else the container's or service's limit, capped at
 * MEMORY_MIB. Caches and buffers are sized to fit. */
#ifndef SERVER_CONFIG_MEMORY_LIMIT_H
#define SERVER_CONFIG_MEMORY_LIMIT_H

#include <stdint.h>

#include "ledger/ledger.h"
#include "storage/kv.h"

/* The least limit of the control groups that this process is in, in MiB; at most MEMORY_MIB. */
uint32_t memory_allowed_mib(void);

/* Sets the sizes for a process of so many MiB; from MEMORY_MIB on they are the usual ones. */
void memory_share(uint32_t mib, struct kv_options *kv, struct ledger_options *ledger);

#endif
