/* A snapshot's signatures: a signed note (crypto/note.h) with this text and a cosignature of each
 * node that has that state.
 *
 *     concordat snapshot 1
 *     ledger 5f3c...            ledger id
 *     entry 100 3               Raft index and term
 *     block 97 1000             height and record count
 *     digest aaaa...            of the record chain
 *     state bbbb...             state digest
 *
 * The second line is not a number, so a signature cannot be reused for a tree head. Any thread. */
#ifndef CRYPTO_SNAPSHOT_NOTE_H
#define CRYPTO_SNAPSHOT_NOTE_H

#include "crypto/note.h"

struct policy;

/* The note's file name in a snapshot's directory. */
#define SNAPSHOT_NOTE_FILE "signatures"

struct snapshot_note {
    uint8_t ledger_id[32];
    uint64_t index, term, height, position;
    uint8_t digest[32], state_digest[32];
};

/* Appends the text. */
void snapshot_note_put(const struct snapshot_note *s, struct buf *ret);

/* Parses a text without its signatures. Fails with INVALID. */
err snapshot_note_parse(struct bytes text, struct snapshot_note *ret,
                        struct errtext *reterr) ERR_MUST_USE;

/* Parses a whole note and requires the policy's quorum at the snapshot's record count. Signatures
 * of unknown keys are ignored. Fails with INVALID or LIMIT if it is malformed, and with DENIED for
 * another ledger, a forged signature, or too few signatures. */
err snapshot_note_verify(const struct policy *p, struct bytes wire, struct snapshot_note *ret,
                         struct errtext *reterr) ERR_MUST_USE;

#endif
