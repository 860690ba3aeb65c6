/* Encrypts a file in pieces with libsodium's secretstream (XChaCha20-Poly1305). Decryption fails if
 * a piece was changed, reordered, omitted or taken from a file of another name.
 *
 *   head | piece ... | last piece        each CIPHER_EXTRA_SIZE longer than what it holds
 *
 * Any thread. */
#ifndef CRYPTO_CIPHER_H
#define CRYPTO_CIPHER_H

#include "base/bytes.h"
#include "base/err.h"

enum { CIPHER_HEAD_SIZE = 24, CIPHER_EXTRA_SIZE = 17 };

struct cipher_key {
    uint8_t secret[32]; /* its owner wipes it */
    char id[17];        /* hexadecimal; identifies the key without revealing it */
};

/* Reads a key from a secret file of 64 hexadecimal digits, ignoring spaces and line ends. Fails
 * with INVALID, or as keyfile_read_secret does. */
err cipher_key_read(const char *path, struct cipher_key *ret, struct errtext *reterr) ERR_MUST_USE;

struct cipher;

/* These start to encrypt a file, which must begin with ret_head, and to decrypt one. The name must
 * outlive the cipher. */
struct cipher *cipher_writer(const struct cipher_key *key, const char *name,
                             uint8_t ret_head[CIPHER_HEAD_SIZE]);
struct cipher *cipher_reader(const struct cipher_key *key, const char *name,
                             const uint8_t head[CIPHER_HEAD_SIZE]);
void cipher_free(struct cipher *c); /* accepts NULL */

/* These process the next piece, for which `ret` must have room. Decryption returns false if the
 * piece is not authentic, or if `last` is wrong for it. */
void cipher_encrypt(struct cipher *c, struct bytes plain, bool last, uint8_t *ret);
bool cipher_decrypt(struct cipher *c, struct bytes piece, bool last, uint8_t *ret);

#endif
