/* Key files of an institution and its parties: Ed25519 signing keys and the CA. */
#ifndef CLI_COMMON_KEYGEN_H
#define CLI_COMMON_KEYGEN_H

#include "base/bytes.h"
#include "base/err.h"

enum {
    KEYGEN_PATH_MAX = 4096,
    KEYGEN_DAY_S = 86400,
    KEYGEN_CA_DAYS = 3650,
    KEYGEN_CA_DAYS_MAX = 36500,
};

/* Views of names or paths. */
struct text_list {
    const char *const *items;
    size_t count;
};

/* How files are written. */
struct keygen {
    bool force; /* overwrite private keys; otherwise an existing one fails with EXISTS */
    void (*on_file)(const char *what, const char *path);
    /* "NAME=URI" puts the key of the file NAME.key in a PKCS#11 token; "URI", all other keys. */
    struct text_list pkcs11;
};

/* An Ed25519 key to be made. */
struct keygen_key {
    const char *what, *path;
    struct bytes passphrase; /* empty: the file is not encrypted */
};

/* Writes the key or its PKCS#11 URI, and its public half to PATH.pub. EXISTS, IO, and the errors of
 * pkcs11_key_provide. */
err keygen_sign_key(const struct keygen *k, const struct keygen_key *n,
                    struct errtext *reterr) ERR_MUST_USE;

/* An institution's key directory, which is created if it is missing. */
struct keygen_institution {
    const char *name, *origin, *dir;
    uint64_t ca_days;
    struct text_list officers;
    struct bytes passphrase; /* of the signing keys */
};

/* Writes the CA, the governance key and the officers' keys. Fails with EXISTS, INVALID or IO. */
err keygen_institution(const struct keygen *k, const struct keygen_institution *in,
                       struct errtext *reterr) ERR_MUST_USE;

/* INVALID if k->pkcs11 names an unknown key: the intended one would end up in a file. */
err keygen_check_pkcs11(const struct keygen *k, struct text_list officers, struct text_list parties,
                        struct errtext *reterr) ERR_MUST_USE;

/* The URI for the key of this name, or NULL. With "", the URI for all other keys. */
const char *keygen_pkcs11_uri(const struct keygen *k, const char *name);

/* Writes only the CA. Errors as above. */
err keygen_authority(const struct keygen *k, const struct keygen_institution *in,
                     struct errtext *reterr) ERR_MUST_USE;

/* Removes an existing key if k->force is set. */
void keygen_make_way(const struct keygen *k, const char *path);

/* DIR/NAME. */
void keygen_join(char ret[KEYGEN_PATH_MAX], const char *dir, const char *name);

#endif
