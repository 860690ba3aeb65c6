/* What level 3 adds to a genesis: strict reads and read policies. They are encoded as the first
 * entries of the contract list, which clients do not interpret, so that released clients can still
 * decode the genesis and follow the chain of trust from it. */
#ifndef PROTO_GENESIS_ANNEX_H
#define PROTO_GENESIS_ANNEX_H

#include "proto/genesis.h"

/* Appends the contract list, annexes included. */
void genesis_contracts_encode(const struct genesis *g, struct buf *buf);

/* Moves the annexes of a decoded and checked contract list to their fields. Fails with INVALID. */
err genesis_annexes_extract(struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

#endif
