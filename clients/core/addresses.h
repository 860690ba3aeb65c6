/* Where the ledger's nodes are reached, as the ledger last told it. It lies beside the profile, as
 * PROFILE.nodes, so that a profile whose nodes have been exchanged or have moved goes on:
 *
 *   an answer says that the node table changed > a node is asked for it > the file > next command
 *
 * An address needs no proof: who answers there shows a certificate. A profile none of whose
 * addresses the ledger knows goes ways of its own, such as a tunnel, and keeps them; and once
 * somebody has edited its nodes, they count until the ledger tells of the next change.
 *
 *   {"ledger_id": "64 hex digits", "epoch": 1, "height": 1234, "instead_of": ["127.0.0.1:7101"],
 *    "nodes": [{"name": "ville", "address": "127.0.0.1:7201"}]} */
#ifndef CLIENTS_CORE_ADDRESSES_H
#define CLIENTS_CORE_ADDRESSES_H

#include "clients/core/profile.h"

struct client;
struct session;

/* Puts the addresses that the ledger told in the place of those that were just read. */
void addresses_take(struct profile *p);

/* Asks for the node table if an answer said that it has changed, and writes the file for the next
 * command. What fails is tried again by that one. */
void addresses_learn(struct session *s);

/* The same for a client without a session. */
void addresses_learn_from(const struct profile *p, struct client *client);

/* Refreshes the profile's nodes if none has that name. Accepts NULL, and ignores failures. */
void addresses_find(struct profile *p, const char *name);

/* For a program that runs long: asks in any case, writes the file likewise, and gives the nodes to
 * go on with, whose texts are in the arena. None: those of the profile stay. */
err addresses_ask(struct session *s, struct arena *a, struct profile_node ret[PROFILE_NODES_MAX],
                  size_t *ret_count) ERR_MUST_USE;

#endif
