/* The latest trust list (ledger/trust/trust_list.h) that a lagging node has verified. It starts at
 * the node's own state and follows the chain of trust as a client does, so that the node can check
 * signatures of keys and nodes that were added while it was away. No I/O. */
#ifndef SERVER_CHECKPOINT_TRUST_CHAIN_H
#define SERVER_CHECKPOINT_TRUST_CHAIN_H

#include "crypto/note.h"
#include "ledger/ledger.h"
#include "server/frames.h"

struct trust_chain;

/* Returns the trust list after the ledger's last block; the caller frees it. Returns NULL if there
 * is none, because too few institutions run a node. */
struct trust_chain *trust_chain_new(const struct ledger *l);
/* Accepts NULL. */
void trust_chain_free(struct trust_chain *t);

/* The later trust list that a peer's frame proves, owned by the caller; NULL if it proves none. */
struct trust_chain *trust_chain_next(const struct trust_chain *t, const uint8_t ledger_id[32],
                                     const struct frame_trust_list *offered);

/* The block after which it is in force. */
uint64_t trust_chain_height(const struct trust_chain *t);

/* The key that a signature line names, or NULL. */
const struct note_key *trust_chain_key(const struct trust_chain *t,
                                       const struct note_signature *line);

/* Whether a majority of its institutions has signed a snapshot note. */
bool trust_chain_accepts(const struct trust_chain *t, struct bytes note);

#endif
