#include "crypto/cert_proof.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "base/hex.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "crypto/openssl.h"

enum { MESSAGE_SIZE = 128, SIGNATURE_BYTES_MAX = 1024, SECONDS_DIGITS_MAX = 18 };

static struct bytes signed_message(const char *purpose, int64_t seconds, char text[MESSAGE_SIZE])
{
    require(snprintf(text, MESSAGE_SIZE, "%s\n%lld", purpose, (long long)seconds) < MESSAGE_SIZE);
    return bytes_text(text);
}

static STACK_OF(X509) * read_pem_certificates(struct bytes pem)
{
    require(pem.size <= INT_MAX);
    STACK_OF(X509) *all = sk_X509_new_null();
    BIO *bio = BIO_new_mem_buf(pem.size > 0 ? (const void *)pem.data : "", (int)pem.size);
    require(all != NULL);
    require(bio != NULL);
    for (X509 *one; (one = PEM_read_bio_X509(bio, NULL, NULL, NULL)) != NULL;) {
        require(sk_X509_push(all, one) > 0);
    }
    BIO_free(bio);
    ERR_clear_error();
    return all;
}

/* ---- making ---- */

static void put_base64(struct buf *b, struct bytes data)
{
    char *text = (char *)buf_room(b, base64_length(data.size) + 1);
    if (text != NULL) {
        base64_encode(data, text);
        buf_added(b, base64_length(data.size));
    }
}

static void put_chain(struct buf *b, struct bytes pem)
{
    STACK_OF(X509) *chain = read_pem_certificates(pem);
    struct buf der;
    buf_init(&der, pem.size + 1); /* DER is shorter than its PEM */
    for (int i = 0; i < sk_X509_num(chain); i++) {
        unsigned char *one = NULL;
        const int size = i2d_X509(sk_X509_value(chain, i), &one);
        require(size > 0);
        buf_put(&der, one, (size_t)size);
        OPENSSL_free(one);
    }
    put_base64(b, buf_bytes(&der));
    buf_done(&der);
    sk_X509_pop_free(chain, X509_free);
}

static err put_signature(struct buf *b, EVP_PKEY *key, struct bytes message, struct errtext *reterr)
{
    uint8_t signature[SIGNATURE_BYTES_MAX];
    size_t size = sizeof signature;
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    require(context != NULL);
    const bool is_signed =
        EVP_DigestSignInit(context, NULL, NULL, NULL, key) == 1 &&
        EVP_DigestSign(context, signature, &size, message.data, message.size) == 1;
    EVP_MD_CTX_free(context);
    if (!is_signed) {
        return openssl_fail(reterr, ERR_INVALID, "the key does not sign");
    }
    put_base64(b, bytes_of(signature, size));
    return err_ok();
}

err cert_proof_make(const char *cert_path, const char *key_path, struct cert_proof_use use,
                    struct buf *ret, struct errtext *reterr)
{
    char message[MESSAGE_SIZE];
    EVP_PKEY *key = NULL;
    struct buf chain;
    struct buf key_pem;
    err e = err_ok();
    buf_init(&chain, KEYFILE_BYTES_MAX);
    buf_init(&key_pem, KEYFILE_BYTES_MAX);
    TRY_GOTO(e, out, keyfile_read_public(cert_path, &chain, reterr));
    TRY_GOTO(e, out, keyfile_read_secret(key_path, &key_pem, reterr));
    TRY_GOTO(e, out, openssl_key_from_pem(buf_bytes(&key_pem), bytes_of(NULL, 0), &key, reterr));
    put_chain(ret, buf_bytes(&chain));
    buf_printf(ret, ".%lld.", (long long)use.now_s);
    e = put_signature(ret, key, signed_message(use.purpose, use.now_s, message), reterr);
    if (!failed(e) && ret->overflow) {
        e = err_fail(reterr, ERR_LIMIT, "%s is too long for a proof", cert_path);
    }
out:
    EVP_PKEY_free(key);
    keyfile_wipe(&key_pem);
    buf_done(&chain);
    return e;
}

/* ---- checking ---- */

struct proof {
    STACK_OF(X509) * chain; /* owned */
    int64_t seconds;
    uint8_t signature[SIGNATURE_BYTES_MAX];
    size_t signature_size;
};

/* Takes what stands before the next dot, and the dot. */
static struct bytes take_part(struct bytes *text)
{
    const uint8_t *dot = text->size == 0 ? NULL : memchr(text->data, '.', text->size);
    const struct bytes part =
        dot == NULL ? *text : bytes_of(text->data, (size_t)(dot - text->data));
    *text = dot == NULL ? bytes_text("") : bytes_of(dot + 1, text->size - part.size - 1);
    return part;
}

static bool parse_chain(struct bytes text, STACK_OF(X509) * chain)
{
    uint8_t der[CERT_PROOF_BYTES_MAX];
    size_t size = 0;
    if (failed(base64_decode(text, der, &size))) {
        return false;
    }
    for (const unsigned char *at = der; at < der + size;) {
        X509 *one = d2i_X509(NULL, &at, (long)(der + size - at));
        if (one == NULL) {
            return false;
        }
        require(sk_X509_push(chain, one) > 0);
    }
    return size > 0;
}

static bool parse(struct bytes text, struct proof *ret)
{
    if (text.size > CERT_PROOF_BYTES_MAX || !parse_chain(take_part(&text), ret->chain)) {
        return false;
    }
    const struct bytes digits = take_part(&text);
    for (size_t i = 0; i < digits.size; i++) {
        if (i == SECONDS_DIGITS_MAX || digits.data[i] < '0' || digits.data[i] > '9') {
            return false;
        }
        ret->seconds = ret->seconds * 10 + (digits.data[i] - '0');
    }
    return text.size <= SIGNATURE_BYTES_MAX &&
           !failed(base64_decode(text, ret->signature, &ret->signature_size));
}

static err verify_chain(STACK_OF(X509) * chain, struct bytes cas_pem, int64_t now_s,
                        struct errtext *reterr)
{
    STACK_OF(X509) *cas = read_pem_certificates(cas_pem);
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    require(context != NULL);
    require(X509_STORE_CTX_init(context, NULL, sk_X509_value(chain, 0), chain) == 1);
    require(X509_STORE_CTX_set_purpose(context, X509_PURPOSE_SSL_CLIENT) == 1);
    X509_STORE_CTX_set0_trusted_stack(context, cas);
    X509_STORE_CTX_set_flags(context, X509_V_FLAG_PARTIAL_CHAIN); /* a CA need not be a root */
    X509_STORE_CTX_set_time(context, 0, (time_t)now_s);
    const err e = X509_verify_cert(context) == 1
                      ? err_ok()
                      : err_fail(reterr, ERR_DENIED, "%s",
                                 X509_verify_cert_error_string(X509_STORE_CTX_get_error(context)));
    X509_STORE_CTX_free(context);
    sk_X509_pop_free(cas, X509_free);
    return e;
}

static bool is_signed(const struct proof *p, const char *purpose)
{
    char text[MESSAGE_SIZE];
    const struct bytes message = signed_message(purpose, p->seconds, text);
    EVP_PKEY *key = X509_get0_pubkey(sk_X509_value(p->chain, 0));
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    require(context != NULL);
    const bool good =
        key != NULL && EVP_DigestVerifyInit(context, NULL, NULL, NULL, key) == 1 &&
        EVP_DigestVerify(context, p->signature, p->signature_size, message.data, message.size) == 1;
    EVP_MD_CTX_free(context);
    return good;
}

static err verify(const struct proof *p, struct bytes cas_pem, struct cert_proof_use use,
                  struct errtext *reterr)
{
    if (llabs(p->seconds - use.now_s) > CERT_PROOF_SKEW_S) {
        return err_fail(reterr, ERR_DENIED, "the clocks differ by over %d s", CERT_PROOF_SKEW_S);
    }
    TRY(verify_chain(p->chain, cas_pem, use.now_s, reterr));
    return is_signed(p, use.purpose) ? err_ok()
                                     : err_fail(reterr, ERR_DENIED, "the signature is wrong");
}

err cert_proof_check(struct bytes proof, struct bytes cas_pem, struct cert_proof_use use,
                     struct identity *ret, struct errtext *reterr)
{
    struct proof p = {.chain = sk_X509_new_null()};
    require(p.chain != NULL);
    err e = parse(proof, &p) ? verify(&p, cas_pem, use, reterr)
                             : err_fail(reterr, ERR_INVALID, "it is no proof of a certificate");
    e = failed(e) ? e : identity_of_x509(sk_X509_value(p.chain, 0), ret, reterr);
    sk_X509_pop_free(p.chain, X509_free);
    ERR_clear_error();
    return e;
}
