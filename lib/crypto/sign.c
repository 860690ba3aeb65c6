#include "crypto/sign.h"

#include <string.h>

#include <openssl/evp.h>
#include <sodium.h>

#include "base/hex.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/openssl.h"
#include "crypto/random.h"
#include "crypto/secret.h"
#include "crypto/sha256.h"

enum { PEM_BYTES_MAX = 4096 }; /* an Ed25519 key is 119 bytes of PEM */

struct sign_key {
    uint8_t secret[crypto_sign_ed25519_SECRETKEYBYTES]; /* the seed, then the public half */
    sign_elsewhere *on_sign;                            /* set: there is no seed */
    void *ctx;
};

/* To be asked before anything else of the library; it works once and then only says so. */
static void sodium_begin(void)
{
    if (sodium_init() < 0) {
        die("libsodium cannot be used here");
    }
}

struct sign_key *sign_key_generate(void)
{
    uint8_t seed[SIGN_SEED_SIZE];
    random_bytes(seed, sizeof seed);
    struct sign_key *key = sign_key_from_seed(seed);
    mem_wipe(seed, sizeof seed);
    return key;
}

struct sign_key *sign_key_from_seed(const uint8_t seed[SIGN_SEED_SIZE])
{
    require(seed != NULL);
    uint8_t public[SIGN_PUBLIC_SIZE];
    struct sign_key *key = secret_new(sizeof *key);
    sodium_begin();
    *key = (struct sign_key){.on_sign = NULL};
    (void)crypto_sign_ed25519_seed_keypair(public, key->secret, seed);
    return key;
}

struct sign_key *sign_key_elsewhere(const uint8_t public[SIGN_PUBLIC_SIZE], void *ctx,
                                    sign_elsewhere *on_sign)
{
    require(on_sign != NULL);
    struct sign_key *key = secret_new(sizeof *key);
    *key = (struct sign_key){.on_sign = on_sign, .ctx = ctx};
    memcpy(key->secret + SIGN_SEED_SIZE, public, SIGN_PUBLIC_SIZE);
    return key;
}

void sign_key_free(struct sign_key *key)
{
    secret_free(key, sizeof *key);
}

void sign_key_public(const struct sign_key *key, uint8_t ret_public[SIGN_PUBLIC_SIZE])
{
    require(key != NULL);
    memcpy(ret_public, key->secret + SIGN_SEED_SIZE, SIGN_PUBLIC_SIZE);
}

void sign_message(const struct sign_key *key, struct bytes message,
                  uint8_t ret_signature[SIGN_SIGNATURE_SIZE])
{
    require(key != NULL);
    require(message.data != NULL || message.size == 0);
    if (key->on_sign != NULL) {
        key->on_sign(key->ctx, message, ret_signature);
        return;
    }
    (void)crypto_sign_ed25519_detached(ret_signature, NULL, message.data, message.size,
                                       key->secret);
}

bool sign_check(const uint8_t public[SIGN_PUBLIC_SIZE], struct bytes message,
                const uint8_t signature[SIGN_SIGNATURE_SIZE])
{
    require(message.data != NULL || message.size == 0);
    sodium_begin();
    return crypto_sign_ed25519_verify_detached(signature, message.data, message.size, public) == 0;
}

err sign_key_from_pem(struct bytes pem, struct bytes passphrase, struct sign_key **ret,
                      struct errtext *reterr)
{
    require(ret != NULL);
    EVP_PKEY *pkey = NULL;
    uint8_t seed[SIGN_SEED_SIZE];
    size_t size = sizeof seed;
    TRY(openssl_key_from_pem(pem, passphrase, &pkey, reterr));
    bool right = EVP_PKEY_get_id(pkey) == EVP_PKEY_ED25519 &&
                 EVP_PKEY_get_raw_private_key(pkey, seed, &size) == 1 && size == sizeof seed;
    EVP_PKEY_free(pkey);
    if (!right) {
        return err_fail(reterr, ERR_INVALID, "not an Ed25519 key");
    }
    *ret = sign_key_from_seed(seed);
    mem_wipe(seed, sizeof seed);
    return err_ok();
}

err sign_key_read(const char *path, struct sign_key **ret_key, struct errtext *reterr)
{
    require(ret_key != NULL);
    struct buf pem;
    buf_init(&pem, PEM_BYTES_MAX);
    err e = keyfile_read_secret(path, &pem, reterr);
    if (!failed(e)) {
        e = sign_key_from_pem(buf_bytes(&pem), bytes_of(NULL, 0), ret_key, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    keyfile_wipe(&pem);
    return e;
}

err sign_key_write(const struct sign_key *key, const char *path, struct errtext *reterr)
{
    return sign_key_write_locked(key, bytes_of(NULL, 0), path, reterr);
}

err sign_key_write_locked(const struct sign_key *key, struct bytes passphrase, const char *path,
                          struct errtext *reterr)
{
    require(key != NULL);
    require(key->on_sign == NULL);
    struct buf pem;
    EVP_PKEY *pkey =
        EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, key->secret, SIGN_SEED_SIZE);
    require(pkey != NULL);
    buf_init(&pem, PEM_BYTES_MAX);
    openssl_key_to_pem(pkey, passphrase, &pem);
    EVP_PKEY_free(pkey);
    err e = keyfile_write_secret(path, buf_bytes(&pem), reterr);
    keyfile_wipe(&pem);
    return e;
}

void sign_key_id(const uint8_t public[SIGN_PUBLIC_SIZE], uint8_t ret_id[SIGN_KEY_ID_SIZE])
{
    sha256(public, SIGN_PUBLIC_SIZE, ret_id);
}

static const char text_prefix[] = "ed25519:";

void sign_public_print(const uint8_t public[SIGN_PUBLIC_SIZE], char ret_text[SIGN_PUBLIC_TEXT_SIZE])
{
    size_t prefix = strlen(text_prefix);
    require(prefix + base64_length(SIGN_PUBLIC_SIZE) + 1 == SIGN_PUBLIC_TEXT_SIZE);
    memcpy(ret_text, text_prefix, prefix);
    base64_encode(bytes_of(public, SIGN_PUBLIC_SIZE), ret_text + prefix);
}

err sign_public_parse(struct bytes text, uint8_t ret_public[SIGN_PUBLIC_SIZE],
                      struct errtext *reterr)
{
    uint8_t decoded[SIGN_PUBLIC_TEXT_SIZE];
    size_t size = 0;
    struct bytes prefix = bytes_text(text_prefix);
    if (!bytes_has_prefix(text, prefix)) {
        return err_fail(reterr, ERR_INVALID, "a public key begins with \"ed25519:\"");
    }
    struct bytes digits = bytes_of(text.data + prefix.size, text.size - prefix.size);
    if (digits.size > base64_length(SIGN_PUBLIC_SIZE) ||
        failed(base64_decode(digits, decoded, &size)) || size != SIGN_PUBLIC_SIZE) {
        return err_fail(reterr, ERR_INVALID, "a public key is ed25519: and base64 of 32 bytes");
    }
    memcpy(ret_public, decoded, SIGN_PUBLIC_SIZE);
    return err_ok();
}
