/* Verifies a trust list (ledger/trust/trust_list.h) from an untrusted source against an earlier
 * one, without a node or database.
 *
 *   the trust list one has --> a checkpoint that its majority has cosigned --> a record of the
 *     reserved contract `ledger` in it --> its text hash is the seal of the offered list
 *
 * Each trust list is complete, so the source cannot omit an entry, and skipping a list does no
 * harm. */
#ifndef VERIFY_TRUST_LIST_H
#define VERIFY_TRUST_LIST_H

#include "base/bytes.h"
#include "base/err.h"

/* A trust list, and the block after which it is in force. The height is 0 for the list of the
 * genesis. */
struct verify_trust_list {
    uint64_t height;
    struct bytes text;
};

/* Checks that the receipt proves `offered` to a client that trusts `known`, for the ledger with
 * that id. Otherwise fails with DENIED or INVALID and the reason. Any thread. */
err verify_trust_list(const struct verify_trust_list *known, const uint8_t ledger_id[32],
                      const struct verify_trust_list *offered, struct bytes receipt,
                      struct errtext *reterr) ERR_MUST_USE;

/* A certificate authority (CA) in a trust list. */
struct verify_authority {
    struct bytes institution;
    uint8_t hash[32]; /* SHA-256 of its certificate, DER */
};

/* Takes the next CA off the front of a trust list's text. Returns false if none is left. */
bool verify_trust_list_authority(struct bytes *rest, struct verify_authority *ret);

#endif
