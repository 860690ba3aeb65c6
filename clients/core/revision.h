/* Orders the changes of a ledger across recoveries. A recovery from a backup reuses heights, so the
 * epoch is compared first. */
#ifndef CLIENTS_CORE_REVISION_H
#define CLIENTS_CORE_REVISION_H

#include <stdint.h>

enum { REVISION_HEIGHT_BITS = 48 };

static inline uint64_t revision_height(uint64_t revision)
{
    return revision & ((UINT64_C(1) << REVISION_HEIGHT_BITS) - 1);
}

static inline uint64_t revision_epoch(uint64_t revision)
{
    return (revision >> REVISION_HEIGHT_BITS) + 1;
}

/* 0 if either is 0: no change is known. */
static inline uint64_t revision_of(uint64_t epoch, uint64_t height)
{
    return epoch == 0 || height == 0
               ? 0
               : (epoch - 1) << REVISION_HEIGHT_BITS | revision_height(height);
}

#endif
