/* Which layout of the store (storage/kv.h) goes with a ledger's feature level. Nodes exchange their
 * states, so none may write one that another release at that level cannot open. */
#ifndef STORAGE_LAYOUT_H
#define STORAGE_LAYOUT_H

#include "storage/kv.h"

enum { LEVEL_OF_LAST_LAYOUT = 2 };

/* The newest layout that nodes of a ledger at this level may write. */
static inline uint32_t layout_of_level(uint32_t level)
{
    return level >= LEVEL_OF_LAST_LAYOUT ? KV_LAYOUT_LAST : KV_LAYOUT_FIRST;
}

#endif
