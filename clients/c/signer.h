/* Signers, as the keys that the command's code signs with. */
#ifndef CLIENTS_C_SIGNER_H
#define CLIENTS_C_SIGNER_H

#include "base/limits.h"
#include "clients/c/concordat.h"
#include "crypto/sign.h"

/* It never changes, so threads may share it. */
struct concordat_signer {
    char party[NAME_BYTES_MAX + 1];
    uint8_t public_key[SIGN_PUBLIC_SIZE];
    concordat_sign_function *sign;
    void *context;
    struct sign_key *key; /* owned: of a file */
};

/* One use of a signer. */
struct signing {
    const struct concordat_signer *signer;
    const char *failure; /* what went wrong with a signature; NULL: nothing */
};

/* A key for the caller to free, which notes its failures in *use. */
struct sign_key *signer_key(const struct concordat_signer *signer, struct signing *use);

/* Whether all signatures since the last call were good. */
bool signer_has_signed(struct signing *use, struct concordat_error **error);

#endif
