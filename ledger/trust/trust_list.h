/* The trust list: who takes part in a ledger after a block, as a policy (crypto/policy.h) of those
 * keys and institutions alone that are in force then, and with the authorities (CAs) that certify:
 *
 *     log, witness, group, quorum, # ledger_id      as in every policy of the ledger
 *     # authority ville 5e0c...                     SHA-256 of the certificate, DER
 *     # sha256 81f2...                              the seal
 *
 * From level 2 on the reserved contract `ledger` has a text, this one, and each of its records
 * names the hash of the text behind it: that of the seal. So the receipt of such a record proves
 * the trust list to whoever holds an earlier one, and every trust list leads to the next. The first one
 * follows from the founding document. Loop only. */
#ifndef LEDGER_TRUST_TRUST_LIST_H
#define LEDGER_TRUST_TRUST_LIST_H

#include "ledger/ledger.h"

struct genesis;

/* Appends the trust list after that block, which is finished. UNSUPPORTED: fewer than a majority of
 * institutions have a node. LIMIT: ret. */
err ledger_trust_list(const struct ledger *l, uint64_t height, struct buf *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* That of the founding document, whose hash is id. As above. */
err ledger_trust_list_of_genesis(const struct genesis *g, const uint8_t id[32], struct buf *ret,
                                 struct errtext *reterr) ERR_MUST_USE;

/* The first and last block in (after, until] that changed the trust list or a governance key; 0: none.
 * Blocks below level 2 are left out, because their records prove no trust list. */
struct ledger_trust_list_changes {
    uint64_t first, last;
};
struct ledger_trust_list_changes ledger_trust_list_changes(const struct ledger *l, uint64_t after,
                                                           uint64_t until);

/* The position of the last record of that block that names the trust list. NOT_FOUND: it has none.
 * CORRUPT, IO. */
err ledger_trust_list_record(const struct ledger *l, uint64_t height, uint64_t *ret,
                             struct errtext *reterr) ERR_MUST_USE;

/* ---- for this folder ---- */

/* The hash of the trust list, the block so far included. */
void trust_list_hash(struct ledger *l, uint8_t ret[32]);

#endif
