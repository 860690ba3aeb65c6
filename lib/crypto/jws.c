#include "crypto/jws.h"

#include <stdio.h>

#include <openssl/core_names.h>
#include <openssl/ec.h>

#include "base/hex.h"
#include "base/require.h"
#include "crypto/cert_internal.h"

enum { SCALAR_SIZE = 32, DER_SIZE_MAX = 72, JSON_SIZE_MAX = 256 };

static void put_base64url(struct buf *b, struct bytes data)
{
    char *text = (char *)buf_room(b, base64_length(data.size) + 1);
    if (text == NULL) {
        return;
    }
    base64_encode(data, text);
    const size_t length = strcspn(text, "=");
    for (size_t i = 0; i < length; i++) {
        if (text[i] == '+') {
            text[i] = '-';
        } else if (text[i] == '/') {
            text[i] = '_';
        }
    }
    buf_added(b, length);
}

static void print_scalar(const uint8_t scalar[SCALAR_SIZE], char ret[JWS_HASH_TEXT_SIZE])
{
    struct buf text;
    buf_init(&text, JSON_SIZE_MAX);
    put_base64url(&text, bytes_of(scalar, SCALAR_SIZE));
    (void)snprintf(ret, JWS_HASH_TEXT_SIZE, "%.*s", (int)text.size, (const char *)text.data);
    buf_done(&text);
}

static void print_coordinate(const struct cert_key *key, const char *name,
                             char ret[JWS_HASH_TEXT_SIZE])
{
    uint8_t scalar[SCALAR_SIZE];
    BIGNUM *number = NULL;
    require(EVP_PKEY_get_bn_param(key->pkey, name, &number) == 1);
    require(BN_bn2binpad(number, scalar, SCALAR_SIZE) == SCALAR_SIZE);
    BN_free(number);
    print_scalar(scalar, ret);
}

void jws_public_of(const struct cert_key *key, struct jws_public *ret)
{
    char jwk[JSON_SIZE_MAX];
    uint8_t thumbprint[SHA256_SIZE];
    print_coordinate(key, OSSL_PKEY_PARAM_EC_PUB_X, ret->x);
    print_coordinate(key, OSSL_PKEY_PARAM_EC_PUB_Y, ret->y);
    (void)snprintf(jwk, sizeof jwk, "{\"crv\":\"P-256\",\"kty\":\"EC\",\"x\":\"%s\",\"y\":\"%s\"}",
                   ret->x, ret->y);
    sha256(jwk, strlen(jwk), thumbprint);
    print_scalar(thumbprint, ret->kid);
}

/* OpenSSL signs in DER; JWS wants r and s, each padded to 32 bytes (RFC 7518, section 3.4). */
static void sign(const struct cert_key *key, struct bytes input, uint8_t ret[2 * SCALAR_SIZE])
{
    uint8_t der[DER_SIZE_MAX];
    size_t size = sizeof der;
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    require(context != NULL);
    require(EVP_DigestSignInit(context, NULL, EVP_sha256(), NULL, key->pkey) == 1);
    require(EVP_DigestSign(context, der, &size, input.data, input.size) == 1);
    EVP_MD_CTX_free(context);
    const uint8_t *at = der;
    ECDSA_SIG *pair = d2i_ECDSA_SIG(NULL, &at, (long)size);
    require(pair != NULL);
    require(BN_bn2binpad(ECDSA_SIG_get0_r(pair), ret, SCALAR_SIZE) == SCALAR_SIZE);
    require(BN_bn2binpad(ECDSA_SIG_get0_s(pair), ret + SCALAR_SIZE, SCALAR_SIZE) == SCALAR_SIZE);
    ECDSA_SIG_free(pair);
}

void jws_sign(const struct cert_key *key, const char *type, struct bytes payload, struct buf *ret)
{
    struct jws_public jwk;
    char header[JSON_SIZE_MAX];
    uint8_t signature[2 * SCALAR_SIZE];
    const size_t start = ret->size;
    jws_public_of(key, &jwk);
    (void)snprintf(header, sizeof header, "{\"alg\":\"ES256\",\"typ\":\"%.64s\",\"kid\":\"%s\"}",
                   type, jwk.kid);
    put_base64url(ret, bytes_text(header));
    buf_put_u8(ret, '.');
    put_base64url(ret, payload);
    if (ret->overflow) {
        return;
    }
    sign(key, bytes_of(ret->data + start, ret->size - start), signature);
    buf_put_u8(ret, '.');
    put_base64url(ret, bytes_of(signature, sizeof signature));
}
