/* Finds the token that a PKCS#11 URI (RFC 7512) names, through p11-kit, and logs in to it.
 * Modules and sessions stay open until the process ends. Not thread-safe. */
#ifndef CLI_COMMON_PKCS11_TOKEN_H
#define CLI_COMMON_PKCS11_TOKEN_H

#include <p11-kit/uri.h>

#include "base/err.h"

struct pkcs11_token {
    P11KitUri *uri;
    CK_FUNCTION_LIST *module;
    CK_SLOT_ID slot;
    CK_SESSION_HANDLE session;
    CK_FLAGS flags;
    char name[48]; /* "token 'LABEL'" */
};

/* The URI must match exactly one token, so that no other receives the PIN. Messages never repeat
 * the URI, which might contain a PIN. Fails with INVALID, NOT_FOUND or IO. */
err pkcs11_token_open(const char *uri, bool writable, struct pkcs11_token *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Takes the PIN from the URI's pin-source or the terminal, unless the user is logged in. Tokens
 * lock after a few wrong PINs, so after one (DENIED) every further login fails untried. */
err pkcs11_token_login(const struct pkcs11_token *t, CK_USER_TYPE user,
                       struct errtext *reterr) ERR_MUST_USE;

/* IO, "TOKEN: cannot ACTION: REASON", unless the result is CKR_OK. */
err pkcs11_token_check(const struct pkcs11_token *t, CK_RV result, const char *action,
                       struct errtext *reterr) ERR_MUST_USE;

#endif
