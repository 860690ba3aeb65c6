/* Erasure certificates (crypto/erasure.h) as the state defines them. Use this module only on the
 * event loop. */
#ifndef LEDGER_TRUST_CONFIRMATIONS_H
#define LEDGER_TRUST_CONFIRMATIONS_H

#include "crypto/note.h"
#include "ledger/state/erasures.h"

/* Appends the certificate's text, which is the same on every node. */
void confirmations_text(const struct ledger *l, const struct ledger_erasure *erasure,
                        struct buf *ret);

/* Appends the valid signature lines that the note has from missing nodes, and returns the nodes
 * that are still missing. Bit i stands for the i-th node that the certificate names. A note with
 * any other text adds nothing. */
uint32_t confirmations_take(const struct ledger *l, const struct ledger_erasure *erasure,
                            const struct note *note, uint32_t missing, struct buf *ret);

#endif
