/* A recovery document as a link in the chain of trust (docs/reference/formats/attestations.md).
 *
 *   genesis + proved key changes --> governance keys --> a majority of the known members signed
 *     the document --> its nodes' keys prove the next trust list
 *
 * Key changes are a JSON array, as in PROFILE.authorities (authorities.h). */
#ifndef CLIENTS_CORE_RECOVERY_LINK_H
#define CLIENTS_CORE_RECOVERY_LINK_H

#include <jansson.h>

#include "proto/genesis.h"
#include "proto/service.h"

/* How far a client has followed the chain. */
struct trust_anchor {
    const uint8_t *ledger_id;
    uint32_t epoch;
    uint64_t height;
    struct buf trust_list;
    json_t *key_changes;
};

/* Verifies a record under the anchor's trust list and adds its governance key changes. Fails with
 * DENIED or INVALID. */
err recovery_link_key_change(struct trust_anchor *anchor, const struct key_change *proof,
                             struct errtext *reterr) ERR_MUST_USE;

/* Verifies the document and moves the anchor to its base, with a provisional trust list of the new
 * nodes. The anchor's height decreases if blocks were lost. Fails with DENIED or INVALID. */
err recovery_link_follow(struct trust_anchor *anchor, const struct genesis *g,
                         struct bytes document, struct errtext *reterr) ERR_MUST_USE;

#endif
