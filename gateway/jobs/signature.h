/* A party's signature over a job. It proves that the caller has the party's key, and not just a
 * session token. */
#ifndef GATEWAY_JOBS_SIGNATURE_H
#define GATEWAY_JOBS_SIGNATURE_H

#include "crypto/sign.h"
#include "gateway/jobs/table.h"

struct job_signature {
    uint8_t public_key[SIGN_PUBLIC_SIZE]; /* that opened the session */
    uint8_t value[SIGN_SIGNATURE_SIZE];
};

/* The signed text names the session, so the signature is of no use once that has ended. It hashes
 * the whole body: call it on a worker. */
bool job_signature_verify(const struct job_signature *s, const struct job *job, const char *session,
                          struct bytes body);

#endif
