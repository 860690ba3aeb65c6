/* Collects, stores and shares this node's attestations (ledger/trust/attestations.h).
 *
 *   tree head signatures, also late ones --+
 *   own erasure confirmations -------------+--> verify --> data/attestations (worker)
 *   ATTESTATION frames --------------------+
 *
 * Once a second the node asks its peers for what it lacks. Loop thread only. */
#ifndef SERVER_HEADS_ATTEST_H
#define SERVER_HEADS_ATTEST_H

#include "ledger/state/erasures.h"
#include "ledger/trust/attestations.h"

struct node;
struct refusal;

/* A corrupt file is rebuilt from peers. Fails with UNSUPPORTED or IO. */
err attest_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;
/* The worker must have stopped. */
void attest_close(struct node *n);

void attest_second(struct node *n);
/* Tree head signatures may have arrived. */
void attest_heads_changed(struct node *n);
/* A snapshot was installed. The attestations that it lacks are asked of the peers. */
void attest_state_replaced(struct node *n);

/* Frames ATTESTATION_ASK and ATTESTATION. */
void attest_asked(struct node *n, uint64_t from, struct bytes frame);
void attest_received(struct node *n, uint64_t from, struct bytes frame);

/* Puts this node's signature line into an empty buffer if the erased content has left its disk.
 * The first time, the confirmation is also stored and sent to all peers. */
void attest_confirm(struct node *n, const struct ledger_erasure *erasure, struct buf *ret);

/* Returns the stored note, or an empty one. It is valid until the next event. */
struct bytes attest_note(const struct node *n, enum attestation_kind kind, uint64_t key);

/* Returns the note of the link with the smallest tree size from `size` on, under the same terms. */
struct bytes attest_head_from(const struct node *n, uint64_t size);

/* The height of the latest trust list change that a signed tree head covers; 0: none. */
uint64_t attest_trust_list_height(const struct node *n);

/* The tree size after the latest change of the trust list, cosigned or not; 0: none. */
uint64_t attest_trust_list_size(const struct node *n);

/* Refuses a request that would end a node's keys while the chain of trust does not reach the latest
 * change yet, since that link may need their signature. */
bool attest_admit(const struct node *n, struct bytes envelope, struct refusal *ret);

/* chain_revocations, cached for the last height. */
size_t attest_revocations(const struct node *n, uint64_t height);

#endif
