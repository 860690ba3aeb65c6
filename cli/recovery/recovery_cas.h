/* The certificate authorities (CAs) of a recovered ledger. A source that predates a CA rotation
 * knows only the old ones, and nobody with a current certificate could connect. */
#ifndef CLI_RECOVERY_RECOVERY_CAS_H
#define CLI_RECOVERY_RECOVERY_CAS_H

#include "cli/common/command.h"
#include "ledger/state/recovery.h"

/* Adds the CAs of --ca to the document, and checks that the recovered ledger will trust the issuer
 * of each certificate in --nodes. INVALID with the fix; IO. */
err recovery_cas_take(const struct given *g, const struct ledger *l, struct arena *a,
                      struct recovery *r, struct errtext *reterr) ERR_MUST_USE;

#endif
