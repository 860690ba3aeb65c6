#include "crypto/cipher.h"

#include <assert.h>
#include <stdlib.h>

#include <sodium.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/sha256.h"

static_assert(CIPHER_HEAD_SIZE == crypto_secretstream_xchacha20poly1305_HEADERBYTES, "libsodium");
static_assert(CIPHER_EXTRA_SIZE == crypto_secretstream_xchacha20poly1305_ABYTES, "libsodium");

enum { KEY_FILE_BYTES_MAX = 4096 };

struct cipher {
    crypto_secretstream_xchacha20poly1305_state state;
    struct bytes name;
};

err cipher_key_read(const char *path, struct cipher_key *ret, struct errtext *reterr)
{
    const struct bytes secret = bytes_of(ret->secret, sizeof ret->secret);
    uint8_t hash[SHA256_SIZE];
    struct buf text;
    size_t size = 0;
    buf_init(&text, KEY_FILE_BYTES_MAX);
    err e = keyfile_read_secret(path, &text, reterr);
    const bool read = !failed(e) && text.size > 0 &&
                      sodium_hex2bin(ret->secret, secret.size, (const char *)text.data, text.size,
                                     " \t\r\n", &size, NULL) == 0;
    keyfile_wipe(&text);
    buf_done(&text);
    TRY(e);
    if (!read || size != secret.size) {
        return err_fail(reterr, ERR_INVALID,
                        "%s: a key is 64 hexadecimal digits; `openssl rand -hex 32` makes one",
                        path);
    }
    sha256_tagged("concordat/cipher-key/v1\n", &secret, 1, hash);
    hex_encode(bytes_of(hash, sizeof ret->id / 2), ret->id);
    return err_ok();
}

static struct cipher *cipher_new(const char *name)
{
    if (sodium_init() < 0) {
        die("libsodium cannot be used here");
    }
    struct cipher *c = mem_new(1, sizeof *c);
    c->name = bytes_text(name);
    return c;
}

struct cipher *cipher_writer(const struct cipher_key *key, const char *name,
                             uint8_t ret_head[CIPHER_HEAD_SIZE])
{
    struct cipher *c = cipher_new(name);
    (void)crypto_secretstream_xchacha20poly1305_init_push(&c->state, ret_head, key->secret);
    return c;
}

struct cipher *cipher_reader(const struct cipher_key *key, const char *name,
                             const uint8_t head[CIPHER_HEAD_SIZE])
{
    struct cipher *c = cipher_new(name);
    (void)crypto_secretstream_xchacha20poly1305_init_pull(&c->state, head, key->secret);
    return c;
}

void cipher_free(struct cipher *c)
{
    if (c != NULL) {
        mem_wipe(c, sizeof *c);
        free(c);
    }
}

static uint8_t tag_of(bool last)
{
    return last ? crypto_secretstream_xchacha20poly1305_TAG_FINAL
                : crypto_secretstream_xchacha20poly1305_TAG_MESSAGE;
}

void cipher_encrypt(struct cipher *c, struct bytes plain, bool last, uint8_t *ret)
{
    const int rc = crypto_secretstream_xchacha20poly1305_push(
        &c->state, ret, NULL, plain.data, plain.size, c->name.data, c->name.size, tag_of(last));
    require(rc == 0);
}

bool cipher_decrypt(struct cipher *c, struct bytes piece, bool last, uint8_t *ret)
{
    uint8_t tag = 0;
    return crypto_secretstream_xchacha20poly1305_pull(&c->state, ret, NULL, &tag, piece.data,
                                                      piece.size, c->name.data,
                                                      c->name.size) == 0 &&
           tag == tag_of(last);
}
