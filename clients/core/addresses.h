/* Node discovery. The addresses that the ledger last reported are cached beside the profile, as
 * PROFILE.nodes, so that a profile keeps working after its nodes are replaced or moved:
 *
 *   an answer says that the node table changed > a node is asked for it > the file > next command
 *
 * An address needs no proof, because the node there must present a certificate. If the ledger knows
 * none of a profile's addresses, as with a tunnel, the profile keeps them. Addresses that a user
 * has edited are used until the ledger reports the next change.
 *
 *   {"ledger_id": "64 hex digits", "epoch": 1, "height": 1234, "instead_of": ["127.0.0.1:7101"],
 *    "nodes": [{"name": "ville", "address": "127.0.0.1:7201"}]} */
#ifndef CLIENTS_CORE_ADDRESSES_H
#define CLIENTS_CORE_ADDRESSES_H

#include "clients/core/profile.h"

struct client;
struct session;

/* Replaces the nodes of a freshly read profile with the cached ones. */
void addresses_take(struct profile *p);

/* Fetches the node table if a response has announced a change, and writes the cache. After a
 * failure, the next command tries again. */
void addresses_learn(struct session *s);

/* The same for a client without a session. */
void addresses_learn_from(const struct profile *p, struct client *client);

/* Refreshes the profile's nodes if none has that name. Accepts NULL, and ignores failures. */
void addresses_find(struct profile *p, const char *name);

/* For long-running programs. Always fetches the node table, updates the cache, and returns the
 * nodes to use, with their strings in the arena. If there are none, keep the profile's nodes. */
err addresses_ask(struct session *s, struct arena *a, struct profile_node ret[PROFILE_NODES_MAX],
                  size_t *ret_count) ERR_MUST_USE;

#endif
