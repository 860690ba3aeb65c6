/* Parses and checks a Belenios ballot: version 1, group Ed25519, one homomorphic question.
 *
 * A ballot has exactly one valid spelling, because its hash is the voter's tracker. So the parser
 * matches that text rather than reading general JSON. */
#ifndef APPS_BALLOT_FORMAT_BALLOT_H
#define APPS_BALLOT_FORMAT_BALLOT_H

#include "base/err.h"
#include "crypto/sha256.h"

enum {
    BALLOT_OPTIONS_MAX = 250,     /* checking such a ballot takes over 100 ms */
    BALLOT_BYTES_MAX = 60 * 4096, /* one event; the largest valid ballot has 180 KB */
    BALLOT_HASH_TEXT_SIZE = 45,
};

struct ballot_rules {
    const char *uuid;
    const char *key;                         /* the election's public key */
    char fingerprint[BALLOT_HASH_TEXT_SIZE]; /* of the election's text */
    size_t options, least, most;             /* least <= most <= options <= BALLOT_OPTIONS_MAX */
};

struct ballot_proof {
    struct bytes challenge, response;
};

struct ballot_choice {
    struct bytes alpha, beta;
    struct ballot_proof proofs[2];
};

/* Views of the text. */
struct ballot {
    struct bytes credential;
    struct ballot_choice choices[BALLOT_OPTIONS_MAX];
    struct ballot_proof overall[BALLOT_OPTIONS_MAX + 1];
    struct bytes signed_part, hash;
    struct ballot_proof signature;
};

/* Base64 without padding: the form of fingerprints and trackers. */
void ballot_hash_text(const uint8_t hash[SHA256_SIZE], char ret[BALLOT_HASH_TEXT_SIZE]);

/* Checks the form and the election, without any group arithmetic. Fails with INVALID. */
err ballot_parse(const struct ballot_rules *rules, struct bytes text, struct ballot *ret,
                 struct errtext *reterr) ERR_MUST_USE;

/* Checks the signature, then the proofs. The caller checks the roll. Fails with INVALID. */
err ballot_verify(const struct ballot_rules *rules, const struct ballot *b,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
