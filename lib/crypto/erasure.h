/* The certificate of an erasure: a signed note (crypto/note.h) with this text, and a cosignature of
 * each node that has deleted the content from its disk. The time of a cosignature says since when.
 *
 *     concordat erasure 1
 *     ledger 5f3c...                                   its id
 *     request 9a01...                                  its hash, as in its records
 *     records 17 1                                     the first one, and how many
 *     decided 23 1798165200                            the record of that, Unix seconds
 *     node concordat.example/roquefort/ville/1         each that took part then
 *
 * The second line is not a number, so a signature cannot be reused for a tree head. Any thread. */
#ifndef CRYPTO_ERASURE_H
#define CRYPTO_ERASURE_H

#include "crypto/note.h"

struct policy;

struct erasure_certificate {
    uint8_t ledger_id[32], request_hash[32];
    uint64_t position, events, decided_position, decided_s;
    struct erasure_node {
        struct bytes name;    /* of its key as a witness */
        uint64_t confirmed_s; /* 0 if it has not confirmed */
    } nodes[NODES_MAX];
    size_t node_count;
};

/* Appends the text. */
void erasure_text_put(const struct erasure_certificate *c, struct buf *ret);

/* Parses a text without its signatures. Names are views, and no node is marked as confirmed.
 * Fails with INVALID. */
err erasure_text_parse(struct bytes text, struct erasure_certificate *ret,
                       struct errtext *reterr) ERR_MUST_USE;

/* Parses a whole note, and marks the nodes that have confirmed it with a key of the policy. Fails
 * with INVALID if it is malformed, and with DENIED if it is from another ledger or a signature is
 * forged. */
err erasure_check(const struct policy *p, struct bytes wire, struct erasure_certificate *ret,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
