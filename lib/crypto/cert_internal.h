/* Inside crypto/ only: what cert.c, cert_issue.c and cert_request.c share. */
#ifndef CRYPTO_CERT_INTERNAL_H
#define CRYPTO_CERT_INTERNAL_H

#include <openssl/evp.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include "crypto/cert.h"

struct cert {
    X509 *x509; /* owned */
};

struct cert_key {
    EVP_PKEY *pkey; /* owned */
};

/* Takes ownership of x509. */
struct cert *cert_wrap(X509 *x509);

bool cert_key_is_p256(const EVP_PKEY *pkey);

/* The subject "O = institution, CN = common"; both are plain texts. */
void cert_name_fill(X509_NAME *name, const char *institution, const char *common);

/* Checks the spec; the caller frees the alternative names that it asks for. INVALID. */
err cert_spec_names(const struct cert_spec *spec, GENERAL_NAMES **ret,
                    struct errtext *reterr) ERR_MUST_USE;

/* The DNS names and addresses among them, as cert_hosts gives them; names may be NULL. */
void cert_hosts_of(const GENERAL_NAMES *names, struct cert_hosts *ret);

#endif
