/* Decides offline whether a majority of institutions has signed a snapshot's note
 * (crypto/snapshot_note.h). Any error means that this is not proved, and reterr says why. */
#ifndef CLI_BACKUP_SNAPSHOT_TRUST_H
#define CLI_BACKUP_SNAPSHOT_TRUST_H

#include "base/bytes.h"
#include "base/err.h"

struct kv;

/* By the text of a policy or trust list that the caller trusts. */
err snapshot_trust_policy(struct bytes policy, struct bytes note,
                          struct errtext *reterr) ERR_MUST_USE;

/* By the keys of the state's genesis, or of a trust list that is proved from them. The state and
 * the attestations in `dir` only supply the proofs. Recovery documents are links of the chain. */
err snapshot_trust_chain(struct kv *state, const char *dir, struct bytes note,
                         struct errtext *reterr) ERR_MUST_USE;

#endif
