/* Writes a Belenios archive (.bel): an old-style tar file without end blocks. Its members are data
 * and a chain of events, named by their SHA-256. The same calls always give the same bytes. */
#ifndef APPS_BALLOT_FORMAT_BEL_H
#define APPS_BALLOT_FORMAT_BEL_H

#include <stdio.h>

#include "crypto/sha256.h"

struct bel_hash {
    char hex[2 * SHA256_SIZE + 1];
};

struct bel {
    FILE *out; /* NULL: only hash. The caller checks it for errors */
    uint64_t time_s;
    uint64_t height;        /* of the next event */
    struct bel_hash parent; /* the last event */
    uint64_t size;
    struct sha256 written;
};

struct bel_setup {
    const char *election, *trustees, *credentials;
};

struct bel_hash bel_hash_of(struct bytes data);

void bel_init(struct bel *b, FILE *out, uint64_t time_s);

/* Starts an archive. Returns the hash that covers the three texts. */
struct bel_hash bel_setup(struct bel *b, struct bel_setup setup);

void bel_ballot(struct bel *b, struct bytes ballot);

/* Also marks the end of the ballots. */
void bel_tally(struct bel *b, const char *tally, int64_t counted);

/* A partial decryption; seats count from 1. */
void bel_share(struct bel *b, int64_t seat, const char *share);

void bel_result(struct bel *b, const char *result);

/* The hash of all bytes since bel_init. */
struct bel_hash bel_digest(const struct bel *b);

#endif
