/* The keys that nodes sign heads with, as the lines of a policy (crypto/policy.h). */
#ifndef LEDGER_TRUST_SIGNER_H
#define LEDGER_TRUST_SIGNER_H

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/err.h"
#include "crypto/note.h"

struct signer {
    struct bytes institution;
    uint64_t node;
    const uint8_t *key;   /* 32 bytes */
    unsigned number;      /* of the node's keys, from 1 */
    uint64_t from, until; /* the tree sizes at which it is valid; UINT64_MAX means no end */
};

/* Appends a key in its vkey form, as a log's or a witness's key. Fails with INVALID if its name is
 * not a valid key name. */
err signer_put_key(struct bytes origin, const struct signer *s, enum note_kind kind,
                   struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* Appends its name as a witness: ville/3, and ville/3.2 for the node's second key. */
void signer_put_name(const struct signer *s, struct buf *ret);

/* Appends the `log` lines of all signers, then their `witness` lines. */
err signers_put(struct bytes origin, const struct signer list[], size_t count, struct buf *ret,
                struct errtext *reterr) ERR_MUST_USE;

#endif
