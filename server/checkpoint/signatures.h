/* Signs snapshots, and collects, stores and relays the other nodes' signatures
 * (crypto/snapshot_note.h). They let a lagging node install a snapshot whose signers are down.
 *
 *   own key -----------+
 *                      +--> verify --> checkpoints/INDEX/signatures (worker) --> log compaction
 *   SIGNATURES frames -+          \--> the download's note --> install
 *
 * A node sends its signatures before the CHECKPOINTS frame that reports the same snapshots, and
 * links preserve order. So once a majority has reported a snapshot, its signatures are here too,
 * and compaction only waits until they are durable. Loop thread only. */
#ifndef SERVER_CHECKPOINT_SIGNATURES_H
#define SERVER_CHECKPOINT_SIGNATURES_H

#include "server/checkpoint/manifest.h"

struct checkpoint;
struct node;

void signatures_open(struct node *n);
/* The workers must have stopped. */
void signatures_close(struct node *n);

/* At startup: reads a snapshot's note. A damaged one is collected again from the peers. */
void signatures_load(struct node *n, struct checkpoint *c);

/* A snapshot was taken or installed, possibly in place of one with the same index. */
void signatures_snapshot_added(struct node *n, struct checkpoint *c);

/* Signs, merges what peers have sent, and starts writing a note that has changed. */
void signatures_update(struct node *n);

/* Whether every signature collected for the snapshot is on disk. */
bool signatures_durable(const struct checkpoint *c);

/* Sends these snapshots' notes unless the peer has them already. Returns false if the link did not
 * take them; then the snapshots must not be reported yet. */
bool signatures_send(struct node *n, uint64_t peer, const struct checkpoint *const list[],
                     size_t count);
/* A link went up or down, so the peer may have lost what was sent. */
void signatures_link_changed(struct node *n, uint64_t peer);

/* Frames SIGNATURES and TRUST_LIST. */
void signatures_received(struct node *n, uint64_t from, struct bytes frame);
void signatures_trust_list_received(struct node *n, uint64_t from, struct bytes frame);

/* Whether signatures confirm the downloaded snapshot: either `needed` of these voters have signed
 * or reported it, or a majority of the institutions in a verified trust list has signed it. */
bool signatures_confirm(const struct node *n, const struct checkpoint_id *id,
                        const uint64_t voters[], size_t voter_count, size_t needed);

#endif
