/* Formats a trust list (trust_list.h). This needs no ledger state, so clients can link it without
 * the database. */
#ifndef LEDGER_TRUST_TRUST_LIST_TEXT_H
#define LEDGER_TRUST_TRUST_LIST_TEXT_H

#include "base/limits.h"
#include "crypto/sha256.h"
#include "ledger/trust/signer.h"

/* An institution that takes part. */
struct member {
    struct bytes name;
    uint8_t authorities[CA_CERTS_MAX][SHA256_SIZE];
    size_t count;
};

struct trust_list {
    struct bytes origin;
    const uint8_t *id;
    uint64_t named_from; /* the first tree size whose head names the ledger, or UINT64_MAX */
    struct signer signers[POLICY_LOGS_MAX];
    size_t signer_count;
    struct member members[INSTITUTIONS_MAX];
    size_t member_count;
};

/* These append the list without and with its seal, the line with its SHA-256. They fail as
 * ledger_trust_list does. */
err trust_list_text_put(const struct trust_list *c, struct buf *ret,
                        struct errtext *reterr) ERR_MUST_USE;
err trust_list_sealed_put(const struct trust_list *c, struct buf *ret,
                          struct errtext *reterr) ERR_MUST_USE;

#endif
