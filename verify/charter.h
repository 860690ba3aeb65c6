/* From one charter to the next, checked from texts alone: who takes part in a ledger, told by
 * somebody who need not be trusted (ledger/trust/charter.h says what stands in a charter).
 *
 *   the charter one has --> a checkpoint that its majority has cosigned --> a record of the
 *     reserved contract `ledger` in it --> its text hash is the seal of the charter that is told
 *
 * A charter is a whole: nothing can be left out of it, and one that was left out does no harm. */
#ifndef VERIFY_CHARTER_H
#define VERIFY_CHARTER_H

#include "base/bytes.h"
#include "base/err.h"

/* A charter, and the block after which it holds; 0: that of the founding document. */
struct verify_charter {
    uint64_t height;
    struct bytes text;
};

/* Whether the receipt proves `told` to whoever has `known`, of the ledger with that id (32 bytes).
 * DENIED, INVALID: it does not, with the reason. Any thread. */
err verify_charter(const struct verify_charter *known, const uint8_t ledger_id[32],
                   const struct verify_charter *told, struct bytes receipt,
                   struct errtext *reterr) ERR_MUST_USE;

/* An authority that certifies by a charter. */
struct verify_authority {
    struct bytes institution;
    uint8_t hash[32]; /* SHA-256 of its certificate, DER */
};

/* Takes the next one off the front of a charter's text; false when none is left. */
bool verify_charter_authority(struct bytes *rest, struct verify_authority *ret);

#endif
