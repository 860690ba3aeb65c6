/* How the voters of a new ledger may be spread over its institutions and addresses. */
#ifndef CLI_GENESIS_GENESIS_LAYOUT_H
#define CLI_GENESIS_GENESIS_LAYOUT_H

#include "proto/genesis.h"

/* Checks a genesis that has a non-hosting member, and accepts any other. INVALID, with the fix. */
err genesis_layout_check(const struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

/* INVALID if two listeners of these nodes have one address, with the fix. */
err genesis_addresses_check(const struct node_entry *nodes, uint32_t count,
                            struct errtext *reterr) ERR_MUST_USE;

#endif
