/* A file encrypted piece by piece: libsodium's secretstream (XChaCha20-Poly1305). A piece that was
 * changed, moved, left out or taken from a file of another name does not open.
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
    char id[17];        /* hexadecimal: tells keys apart, and nothing of them */
};

/* From a secret file of 64 hexadecimal digits; blanks and line ends do not count. INVALID, and
 * what keyfile_read_secret says. */
err cipher_key_read(const char *path, struct cipher_key *ret, struct errtext *reterr) ERR_MUST_USE;

struct cipher;

/* To write a file, which begins with ret_head, or to read one. The name outlives the cipher. */
struct cipher *cipher_writer(const struct cipher_key *key, const char *name,
                             uint8_t ret_head[CIPHER_HEAD_SIZE]);
struct cipher *cipher_reader(const struct cipher_key *key, const char *name,
                             const uint8_t head[CIPHER_HEAD_SIZE]);
void cipher_free(struct cipher *c); /* accepts NULL */

/* The next piece; ret has room for it. False: it does not open, or is the last one or not against
 * what was said. */
void cipher_encrypt(struct cipher *c, struct bytes plain, bool last, uint8_t *ret);
bool cipher_decrypt(struct cipher *c, struct bytes piece, bool last, uint8_t *ret);

#endif
