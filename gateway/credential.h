/* The two inputs of a public check: a stranger's request, and the dry run that answers it
 * (docs/reference/credentials.md). No I/O; any thread. */
#ifndef GATEWAY_CREDENTIAL_H
#define GATEWAY_CREDENTIAL_H

#include "base/err.h"
#include "base/limits.h"
#include "crypto/sha256.h"

struct json_t;

enum {
    CREDENTIAL_REQUEST_BYTES_MAX = 1024, /* the longest has under 200 */
    CREDENTIAL_LIFETIME_S = 300,         /* short, because there is no status list */
};

enum credential_kind { CREDENTIAL_MANDATE, CREDENTIAL_DOCUMENT };
enum { CREDENTIAL_KINDS = CREDENTIAL_DOCUMENT + 1 };

struct credential_type {
    const char *vct;
    const char *option; /* of the request, in hexadecimal */
    size_t option_size;
    bool hashed; /* the ledger knows only the option's SHA-256 */
    const char *event, *argument;
};

extern const struct credential_type CREDENTIAL_TYPES[CREDENTIAL_KINDS];

struct credential_request {
    char contract[NAME_BYTES_MAX + 1];
    char subject[2 * SHA256_SIZE + 1]; /* the event's argument, in hexadecimal */
};

/* Fails with INVALID. The message never quotes the request. */
err credential_request_read(enum credential_kind kind, struct bytes body,
                            struct credential_request *ret, struct errtext *reterr) ERR_MUST_USE;

/* Converts the output of `simulate --json` to claims with `iat` and `exp`, which the caller owns.
 * *ret is NULL if the contract says "not valid". Fails with IO if it says neither yes nor no. */
err credential_claims(struct bytes dry_run, int64_t now_s, struct json_t **ret,
                      struct errtext *reterr) ERR_MUST_USE;

#endif
