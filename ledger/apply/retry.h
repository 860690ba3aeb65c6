/* Recognizes a retry that was signed again. Its body differs from the recorded one if the party has
 * rotated its key, from which clients derive the salt, or if time has passed. */
#ifndef LEDGER_APPLY_RETRY_H
#define LEDGER_APPLY_RETRY_H

#include "ledger/ledger.h"

/* Returns the result of the recorded request that has this envelope's party, id and events.
 * Fails with NOT_FOUND if there is none, if it was erased, or if the envelope is not signed by
 * valid keys. Other errors are LIMIT, CORRUPT and IO. Verifies the signatures on the calling
 * thread. */
err ledger_match_retry(struct ledger *l, struct bytes envelope, struct arena *a,
                       struct ledger_answer *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
