/* What the chain of trust needs from the state besides trust lists: recovery documents, and the
 * changes of the governance keys that sign them. Use this module only on the event loop. */
#ifndef LEDGER_TRUST_CHAIN_H
#define LEDGER_TRUST_CHAIN_H

#include "ledger/ledger.h"

struct chain_epoch {
    uint32_t number; /* 0: there is none */
    uint64_t height; /* of its recovery block; 0 in epoch 1 */
};

/* The epoch that a block belongs to. */
struct chain_epoch chain_epoch_at(const struct ledger *l, uint64_t height);

/* The first epoch with a greater number. Abandoned epochs leave gaps. */
struct chain_epoch chain_epoch_after(const struct ledger *l, uint32_t number);

/* The envelope of the recovery block at that height, in the arena. Fails with CORRUPT or IO. */
err chain_recovery_document(const struct ledger *l, uint64_t height, struct arena *a,
                            struct bytes *ret, struct errtext *reterr) ERR_MUST_USE;

/* The governance keys that an institution has or had, oldest first, including those of the block
 * being applied. Valid until the next party is looked up. */
struct ledger_party chain_governance_keys(const struct ledger *l, struct bytes institution);

/* Appends the u64 positions of the records up to that block that added or revoked governance keys
 * of current members. It covers each member's valid keys, the revocations of its genesis keys, and
 * its latest 128 revocations. Fails with CORRUPT or IO. */
err chain_key_changes(const struct ledger *l, uint64_t height, struct buf *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* The same for one block, with all its changes. */
err chain_block_key_changes(const struct ledger *l, uint64_t height, struct buf *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* Returns the first block after that one which changes signing keys, CAs or members, or 0 if there
 * is none. */
uint64_t chain_next_change(const struct ledger *l, uint64_t after);

/* How many pairs of member and block those revocations have. */
size_t chain_revocations(const struct ledger *l, uint64_t height);

#endif
