/* Requests for certificates (PKCS #10, RFC 2986), so that an authority's key stays where it is. */
#include <string.h>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/cert_internal.h"
#include "crypto/keyfile.h"
#include "crypto/openssl.h"

enum { CSR_BYTES_MAX = 16 << 10 }; /* PEM; one with all its names takes 6 KiB */

/* The alternative names become an extension that is asked for, as `openssl req` writes it. */
static void add_names(X509_REQ *request, GENERAL_NAMES *names)
{
    STACK_OF(X509_EXTENSION) *extensions = sk_X509_EXTENSION_new_null();
    require(extensions != NULL);
    require(X509V3_add1_i2d(&extensions, NID_subject_alt_name, names, 0, X509V3_ADD_DEFAULT) == 1);
    require(X509_REQ_add_extensions(request, extensions) == 1);
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
}

static err write_pem(X509_REQ *request, const char *path, struct errtext *reterr)
{
    char *text = NULL;
    BIO *bio = BIO_new(BIO_s_mem());
    require(bio != NULL);
    require(PEM_write_bio_X509_REQ(bio, request) == 1);
    long size = BIO_get_mem_data(bio, &text);
    require(size > 0);
    err e = keyfile_write_public(path, bytes_of(text, (size_t)size), reterr);
    BIO_free(bio);
    return e;
}

err cert_request_write(const struct cert_spec *spec, const struct cert_key *holder,
                       const char *path, struct errtext *reterr)
{
    GENERAL_NAMES *names = NULL;
    require(holder != NULL);
    TRY(cert_spec_names(spec, &names, reterr));
    X509_REQ *request = X509_REQ_new();
    require(request != NULL);
    require(X509_REQ_set_version(request, X509_REQ_VERSION_1) == 1);
    require(X509_REQ_set_pubkey(request, holder->pkey) == 1);
    cert_name_fill(X509_REQ_get_subject_name(request), spec->identity->institution,
                   spec->identity->name);
    add_names(request, names);
    GENERAL_NAMES_free(names);
    require(X509_REQ_sign(request, holder->pkey, EVP_sha256()) > 0);
    err e = write_pem(request, path, reterr);
    X509_REQ_free(request);
    return e;
}

/* ---- reading ---- */

/* Exactly one URI may say who the holder is, as in a certificate. */
static void take_identity(const GENERAL_NAMES *names, struct cert_request *ret)
{
    int uris = 0;
    for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
        int type = 0;
        const ASN1_STRING *value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);
        if (type == GEN_URI) {
            struct bytes uri =
                bytes_of(ASN1_STRING_get0_data(value), (size_t)ASN1_STRING_length(value));
            uris++;
            ret->has_identity = uris == 1 && !failed(identity_parse(uri, &ret->identity, NULL));
        }
    }
}

static void take_names(X509_REQ *request, struct cert_request *ret)
{
    STACK_OF(X509_EXTENSION) *extensions = X509_REQ_get_extensions(request);
    GENERAL_NAMES *names = X509V3_get_d2i(extensions, NID_subject_alt_name, NULL, NULL);
    cert_hosts_of(names, &ret->hosts);
    take_identity(names, ret);
    GENERAL_NAMES_free(names);
    sk_X509_EXTENSION_pop_free(extensions, X509_EXTENSION_free);
    int size = X509_NAME_get_text_by_NID(X509_REQ_get_subject_name(request), NID_commonName,
                                         ret->common_name, sizeof ret->common_name);
    if (size < 0 || strlen(ret->common_name) != (size_t)size) {
        ret->common_name[0] = '\0';
    }
}

static err take_request(X509_REQ *request, struct cert_request *ret, struct errtext *reterr)
{
    EVP_PKEY *key = X509_REQ_get_pubkey(request);
    /* Another size: a compressed point, or parameters spelt out, which other software refuses. */
    if (key == NULL || !cert_key_is_p256(key) || i2d_PUBKEY(key, NULL) != CERT_SPKI_SIZE) {
        EVP_PKEY_free(key);
        return err_fail(reterr, ERR_INVALID,
                        "the request is not for an ECDSA P-256 key (openssl: -newkey ec -pkeyopt "
                        "ec_paramgen_curve:P-256)");
    }
    if (X509_REQ_verify(request, key) != 1) {
        EVP_PKEY_free(key);
        return openssl_fail(reterr, ERR_INVALID, "the request is not signed by its own key");
    }
    *ret = (struct cert_request){.holder = mem_new(1, sizeof *ret->holder)};
    ret->holder->pkey = key;
    uint8_t spki[CERT_SPKI_SIZE];
    cert_key_spki(ret->holder, spki);
    sha256(spki, sizeof spki, ret->spki_sha256);
    take_names(request, ret);
    return err_ok();
}

err cert_request_read(const char *path, struct cert_request *ret, struct errtext *reterr)
{
    struct buf pem;
    X509_REQ *request = NULL;
    require(ret != NULL);
    buf_init(&pem, CSR_BYTES_MAX);
    err e = keyfile_read_public(path, &pem, reterr);
    if (!failed(e)) {
        BIO *bio = BIO_new_mem_buf(pem.data, (int)pem.size);
        require(bio != NULL);
        ERR_clear_error();
        request = PEM_read_bio_X509_REQ(bio, NULL, NULL, NULL);
        BIO_free(bio);
        e = request == NULL ? openssl_fail(reterr, ERR_INVALID, "no PEM request (PKCS #10)")
                            : take_request(request, ret, reterr);
        e = failed(e) ? err_wrapf(reterr, e, "%s", path) : e;
    }
    X509_REQ_free(request);
    buf_done(&pem);
    ERR_clear_error();
    return e;
}
