/* The certificate revocation list. From feature level 2, an institution can revoke the certificates
 * of its own clients and officers, by the SHA-256 of the DER of their public key, or of one
 * certificate. A revocation is effective from the next block, and permanent.
 *
 * Stored in FAMILY_META under "revoked/", institution, 00, 32 hash: u8 version, u64 height. Use
 * this module only on the event loop. */
#ifndef LEDGER_STATE_REVOKED_H
#define LEDGER_STATE_REVOKED_H

#include "ledger/ledger.h"

enum { REVOKED_MAX = 4096 }; /* per institution, so that none can fill the state */

/* ---- public interface ---- */

/* Returns the number of revocations. It only grows, so a caller can detect changes by it. */
uint64_t ledger_revoked_count(const struct ledger *l);

/* Whether that institution has revoked the certificate. This costs a database read unless the list
 * is empty. */
bool ledger_certificate_revoked(const struct ledger *l, struct bytes institution,
                                const uint8_t certificate[32]);

/* ---- internal to ledger/ ---- */

struct kv_batch;

/* Counts the stored revocations. Fails with IO. */
err revoked_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Adds a revocation to the block's batch. Returns false if the certificate is already revoked, or
 * if the institution has REVOKED_MAX revocations. */
bool revoked_add(struct ledger *l, struct bytes institution, const uint8_t certificate[32]);

#endif
