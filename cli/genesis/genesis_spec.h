/* The description of a genesis that people write: JSON, with paths of certificates, public keys and
 * contract texts relative to its folder.
 *
 *   { "origin": "concordat.example/roquefort", "zone": "Europe/Paris", "public_reading": false,
 *     "measures": ["measure EUR to 0.01"],
 *     "institutions": [{"name": "ville", "ca": ["ville/ca.crt"],
 *                       "governance": ["ville/governance.key.pub"],
 *                       "officers": {"anna": "ville/officer-anna.key.pub"}}],
 *     "nodes": [{"id": 1, "institution": "ville", "name": "ville", "peer": "10.0.0.1:7102",
 *                "client": "10.0.0.1:7101", "certificate": "ville/node/node.crt",
 *                "head_key": "ville/node/head.key.pub"}],
 *     "parties": [{"name": "enedis", "institution": "energie", "keys": ["enedis.key.pub"]}],
 *     "contracts": ["transfer.rules"], "head_interval_ms": 1000 }
 *
 * measures, officers, parties, contracts, public_reading and head_interval_ms may be left out.
 * head_interval_ms is how long a node waits after a signed head of the tree before it signs the
 * next, so how long a receipt takes at most: 100 to 3600000, 1000 if left out.
 * Instead of the path of a certificate or
 * public key its text may stand there ("-----BEGIN CERTIFICATE-----...", "ed25519:..."): so the
 * files of `found keys` are descriptions, too, of one institution each. */
#ifndef CLI_GENESIS_SPEC_H
#define CLI_GENESIS_SPEC_H

#include <jansson.h>

#include "proto/genesis.h"

/* Reads the description and all files it names into *ret (whose created_ns the caller has set), in
 * the arena. INVALID with the path of the bad member; IO, NOT_FOUND of a file. */
err genesis_spec_read(const char *path, struct arena *a, struct genesis *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The same of a description in memory; paths in it are relative to the folder of `path`, by which
 * errors call it. */
err genesis_spec_take(const json_t *root, const char *path, struct arena *a, struct genesis *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Reads the `nodes` of such a file alone, whose ids may be left out and do not count. */
err genesis_spec_nodes(const char *path, struct arena *a, struct node_entry **ret,
                       uint32_t *ret_count, struct errtext *reterr) ERR_MUST_USE;

/* Compiles and tests the read policies. */
err genesis_spec_check_policies(const struct genesis *g, struct errtext *reterr) ERR_MUST_USE;

/* The PEM text of the certificate of one node of a description, in the arena. */
err genesis_spec_node_pem(const char *path, size_t index, struct arena *a, const char **ret,
                          struct errtext *reterr) ERR_MUST_USE;

#endif
