#include "crypto/openssl.h"

#include <limits.h>
#include <string.h>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#include "base/require.h"
#include "crypto/secret.h"

err openssl_fail(struct errtext *reterr, enum err_code code, const char *what)
{
    unsigned long reason = ERR_get_error();
    const char *text = reason == 0 ? NULL : ERR_reason_error_string(reason);
    ERR_clear_error();
    return text == NULL ? err_fail(reterr, code, "%s", what)
                        : err_fail(reterr, code, "%s: %s", what, text);
}

/* A thief who tries passphrases waits a quarter of a second for each, as does the owner once. */
enum { PASSPHRASE_ROUNDS = 600000 };

/* libcrypto would otherwise ask on the terminal. */
static int give_passphrase(char *text, int size, int writing, void *ctx)
{
    const struct bytes *passphrase = ctx;
    (void)writing;
    if (passphrase->data == NULL || passphrase->size > (size_t)size) {
        return -1;
    }
    memcpy(text, passphrase->data, passphrase->size);
    return (int)passphrase->size;
}

err openssl_key_from_pem(struct bytes pem, struct bytes passphrase, EVP_PKEY **ret,
                         struct errtext *reterr)
{
    require(ret != NULL);
    if (pem.size == 0 || pem.size > INT_MAX) {
        return err_fail(reterr, ERR_INVALID, "no PEM private key");
    }
    BIO *bio = BIO_new_mem_buf(pem.data, (int)pem.size);
    require(bio != NULL);
    ERR_clear_error();
    secret_wipe_begin();
    EVP_PKEY *key = PEM_read_bio_PrivateKey(bio, NULL, give_passphrase, &passphrase);
    secret_wipe_end();
    BIO_free(bio);
    if (key == NULL && passphrase.data != NULL) {
        ERR_clear_error();
        return err_fail(reterr, ERR_DENIED, "this passphrase does not open the key");
    }
    if (key == NULL) {
        return openssl_fail(reterr, ERR_INVALID, "no unencrypted PEM private key");
    }
    ERR_clear_error();
    *ret = key;
    return err_ok();
}

/* As `openssl pkcs8 -topk8 -v2 aes-256-cbc` does, but with as many rounds as one takes today. */
static void put_encrypted(BIO *bio, const EVP_PKEY *key, struct bytes passphrase)
{
    PKCS8_PRIV_KEY_INFO *plain = EVP_PKEY2PKCS8(key);
    X509_ALGOR *how =
        PKCS5_pbe2_set_iv(EVP_aes_256_cbc(), PASSPHRASE_ROUNDS, NULL, 0, NULL, NID_hmacWithSHA256);
    require(plain != NULL);
    require(how != NULL);
    X509_SIG *sealed =
        PKCS8_set0_pbe((const char *)passphrase.data, (int)passphrase.size, plain, how);
    require(sealed != NULL); /* it owns `how` */
    require(PEM_write_bio_PKCS8(bio, sealed) == 1);
    X509_SIG_free(sealed);
    PKCS8_PRIV_KEY_INFO_free(plain); /* wipes */
}

void openssl_key_to_pem(const EVP_PKEY *key, struct bytes passphrase, struct buf *ret)
{
    require(key != NULL);
    require(passphrase.size <= INT_MAX);
    BIO *bio = BIO_new(BIO_s_secmem());
    require(bio != NULL);
    if (passphrase.size == 0) {
        require(PEM_write_bio_PKCS8PrivateKey(bio, key, NULL, NULL, 0, NULL, NULL) == 1);
    } else {
        put_encrypted(bio, key, passphrase);
    }
    char *text = NULL;
    long size = BIO_get_mem_data(bio, &text);
    require(size > 0);
    buf_put(ret, text, (size_t)size);
    BIO_free(bio); /* a secure memory BIO wipes what it held */
}
