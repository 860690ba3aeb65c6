/* Certificates of nodes, clients and officers, and certificate signing requests (CSRs). */
#ifndef CLI_GENESIS_CERTIFICATES_H
#define CLI_GENESIS_CERTIFICATES_H

#include "cli/common/keygen.h"
#include "crypto/cert.h"

enum { CERTIFICATE_DAYS = 825, CERTIFICATE_DAYS_MAX = 3650 };

/* An institution as the issuer of certificates. */
struct issuer {
    char institution[NAME_BYTES_MAX + 1];
    char origin[ORIGIN_BYTES_MAX + 1];
    struct cert *ca;      /* owned; NULL if only the names are known */
    struct cert_key *key; /* likewise */
};

/* Reads a directory of keygen_institution. Call issuer_done also on failure. Fails with NOT_FOUND,
 * IO, INVALID or DENIED. */
err issuer_read(const char *dir, struct issuer *ret, struct errtext *reterr) ERR_MUST_USE;

/* These two set only the names, which is enough for a CSR. */
err issuer_read_names(const char *dir, struct issuer *ret, struct errtext *reterr) ERR_MUST_USE;
err issuer_from_names(const char *institution, const char *origin, struct issuer *ret,
                      struct errtext *reterr) ERR_MUST_USE;

void issuer_done(struct issuer *i);

struct certificate_order {
    const struct keygen *keygen;
    enum identity_kind kind;
    const char *name, *dir;
    struct text_list hosts, parties;
    uint64_t days;
    bool renew;   /* keep the key, and the hosts and parties unless others are given */
    bool request; /* write a CSR instead of a certificate */
};

/* Writes DIR/KIND.key and DIR/KIND.crt, and a new node's head key. Fails with EXISTS, INVALID,
 * LIMIT or IO. */
err certificate_make(const struct certificate_order *m, const struct issuer *by,
                     struct errtext *reterr) ERR_MUST_USE;

/* Fails as cert_read does. */
err certificate_facts(const char *path, struct cert_facts *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* What the issuer agrees to certify for a CSR. */
struct certificate_approval {
    const char *node, *client; /* the holder's name; both NULL: as requested */
    bool officer;
    struct text_list hosts; /* empty: as requested */
    struct text_list parties;
    uint64_t days;
    const char *out;
};

/* Writes the certificate, and sets the identity and hosts of *request to those certified. Fails
 * with DENIED if the request asks for something else. Can also fail with INVALID, LIMIT or IO. */
err certificate_sign_request(const struct certificate_approval *approval, const struct issuer *by,
                             struct cert_request *request, struct errtext *reterr) ERR_MUST_USE;

#endif
