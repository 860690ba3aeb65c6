/* From one trust list to the next, checked from texts alone: who takes part in a ledger, told by
 * somebody who need not be trusted (ledger/trust/trust_list.h says what stands in a trust list).
 *
 *   the trust list one has --> a checkpoint that its majority has cosigned --> a record of the
 *     reserved contract `ledger` in it --> its text hash is the seal of the trust list that is told
 *
 * A trust list is a whole: nothing can be left out of it, and one that was left out does no harm. */
#ifndef VERIFY_TRUST_LIST_H
#define VERIFY_TRUST_LIST_H

#include "base/bytes.h"
#include "base/err.h"

/* A trust list, and the block after which it holds; 0: that of the founding document. */
struct verify_trust_list {
    uint64_t height;
    struct bytes text;
};

/* Whether the receipt proves `told` to whoever has `known`, of the ledger with that id (32 bytes).
 * DENIED, INVALID: it does not, with the reason. Any thread. */
err verify_trust_list(const struct verify_trust_list *known, const uint8_t ledger_id[32],
                      const struct verify_trust_list *told, struct bytes receipt,
                      struct errtext *reterr) ERR_MUST_USE;

/* An authority that certifies by a trust list. */
struct verify_authority {
    struct bytes institution;
    uint8_t hash[32]; /* SHA-256 of its certificate, DER */
};

/* Takes the next one off the front of a trust list's text; false when none is left. */
bool verify_trust_list_authority(struct bytes *rest, struct verify_authority *ret);

#endif
