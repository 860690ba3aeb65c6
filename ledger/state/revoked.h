/* Certificates that count no more, from level 2 on: an institution ends those of its own clients
 * and officers before their time. A certificate is named by the SHA-256 of its DER; it counts from
 * the next block on, permanently.
 *
 * Stored in FAMILY_META under "revoked/", institution, 00, 32 hash: u8 version, u64 height. Loop
 * only. */
#ifndef LEDGER_STATE_REVOKED_H
#define LEDGER_STATE_REVOKED_H

#include "ledger/ledger.h"

enum { REVOKED_MAX = 4096 }; /* of an institution: it cannot fill the state */

/* ---- for everybody ---- */

/* How many were revoked, ever: it grows, so a change is seen. */
uint64_t ledger_revoked_count(const struct ledger *l);

/* Whether that institution revoked its certificate. Costs a read once there is any. */
bool ledger_certificate_revoked(const struct ledger *l, struct bytes institution,
                                const uint8_t certificate[32]);

/* ---- for this folder ---- */

struct kv_batch;

/* Counts the stored ones. IO. */
err revoked_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* One more, in the batch; false: it was revoked already, or the institution has REVOKED_MAX. */
bool revoked_add(struct ledger *l, struct bytes institution, const uint8_t certificate[32]);

#endif
