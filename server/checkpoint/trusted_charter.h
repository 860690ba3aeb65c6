/* The latest charter (ledger/trust/charter.h) that a lagging node has verified. It starts at the
 * node's own state and follows the chain of trust as a client does, so that the node can check
 * signatures of keys and nodes that were added while it was away. No I/O. */
#ifndef SERVER_CHECKPOINT_TRUSTED_CHARTER_H
#define SERVER_CHECKPOINT_TRUSTED_CHARTER_H

#include "crypto/note.h"
#include "ledger/ledger.h"
#include "server/frames.h"

struct trusted_charter;

/* The charter after the ledger's last block, owned by the caller. NULL if it has none, because too
 * few institutions run a node. */
struct trusted_charter *trusted_charter_new(const struct ledger *l);
/* Accepts NULL. */
void trusted_charter_free(struct trusted_charter *t);

/* The later charter that a peer's frame proves, owned by the caller; NULL if it proves none. */
struct trusted_charter *trusted_charter_next(const struct trusted_charter *t,
                                             const uint8_t ledger_id[32],
                                             const struct frame_charter *offered);

/* The block after which it is in force. */
uint64_t trusted_charter_height(const struct trusted_charter *t);

/* The key that a signature line names, or NULL. */
const struct note_key *trusted_charter_key(const struct trusted_charter *t,
                                           const struct note_signature *line);

/* Whether a majority of its institutions has signed a snapshot note. */
bool trusted_charter_accepts(const struct trusted_charter *t, struct bytes note);

#endif
