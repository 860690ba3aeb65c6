/* A trust list states who takes part in a ledger after a block. It is a policy (crypto/policy.h)
 * with only the keys and institutions that are in force then, and with their certificate
 * authorities (CAs). The API calls it a charter.
 *
 *     log, witness, group, quorum, # ledger_id      as in every policy of the ledger
 *     # authority ville 5e0c...                     SHA-256 of the certificate, DER
 *     # sha256 81f2...                              the seal
 *
 * From feature level 2, the trust list serves as the text of the reserved contract `ledger`: the
 * text hash in each of its records is the seal of the list after that record. The receipt of such a
 * record therefore proves the list to a client that holds an earlier one, and every list leads to
 * the next. The first one is derived from the genesis. Use this module only on the event loop. */
#ifndef LEDGER_TRUST_TRUST_LIST_H
#define LEDGER_TRUST_TRUST_LIST_H

#include "ledger/ledger.h"

struct genesis;

/* Appends the trust list after a finished block. Fails with UNSUPPORTED if fewer than a majority of
 * institutions have a node, and with LIMIT if `ret` is too small. */
err ledger_trust_list(const struct ledger *l, uint64_t height, struct buf *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The same for the genesis whose hash is `id`. */
err ledger_trust_list_of_genesis(const struct genesis *g, const uint8_t id[32], struct buf *ret,
                                 struct errtext *reterr) ERR_MUST_USE;

/* The first and last block in (after, until] that changed the trust list or a governance key, or 0
 * if none did. Blocks below level 2 are left out, because their records prove no trust list. */
struct ledger_trust_list_changes {
    uint64_t first, last;
};
struct ledger_trust_list_changes ledger_trust_list_changes(const struct ledger *l, uint64_t after,
                                                           uint64_t until);

/* Finds the position of the block's last record that names the trust list. Fails with NOT_FOUND if
 * it has none, or with CORRUPT or IO. */
err ledger_trust_list_record(const struct ledger *l, uint64_t height, uint64_t *ret,
                             struct errtext *reterr) ERR_MUST_USE;

/* ---- internal to ledger/ ---- */

/* Computes the hash of the trust list, including the changes of the block being applied. */
void trust_list_hash(struct ledger *l, uint8_t ret[32]);

#endif
