/* The memory budget: the value in node.yaml, or else the container's or service's limit, capped at
 * MEMORY_MIB. Caches and buffers are sized to fit. */
#ifndef SERVER_CONFIG_MEMORY_LIMIT_H
#define SERVER_CONFIG_MEMORY_LIMIT_H

#include <stdint.h>

#include "ledger/ledger.h"
#include "storage/kv.h"

/* Returns the lowest memory limit of this process's control groups in MiB, at most MEMORY_MIB. */
uint32_t memory_allowed_mib(void);

/* Sizes caches and buffers for a process of `mib` MiB. From MEMORY_MIB on, the defaults stay. */
void memory_size_caches(uint32_t mib, struct kv_options *kv, struct ledger_options *ledger);

#endif
