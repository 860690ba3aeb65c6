/* A host is an institution that runs a node, and so holds all data. A non-hosting member only
 * votes. */
#ifndef PROTO_GENESIS_HOSTS_H
#define PROTO_GENESIS_HOSTS_H

#include "proto/genesis.h"

/* How many of the initial voters the institution runs. */
uint32_t genesis_nodes_of(const struct genesis *g, struct bytes institution);

uint32_t genesis_host_count(const struct genesis *g);

#endif
