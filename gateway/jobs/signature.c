#include "gateway/jobs/signature.h"

#include "base/buf.h"
#include "base/hex.h"
#include "crypto/sha256.h"

enum { TEXT_BYTES_MAX = 4096 };

bool job_signature_verify(const struct job_signature *s, const struct job *job, const char *session,
                          struct bytes body)
{
    uint8_t digest[SHA256_SIZE];
    char hex[2 * SHA256_SIZE + 1];
    struct buf text;
    sha256(body.data, body.size, digest);
    hex_encode(bytes_of(digest, sizeof digest), hex);
    buf_init(&text, TEXT_BYTES_MAX);
    buf_printf(&text, "concordat/job/v1\n%s\n%s\n%s\n", job->name, session, hex);
    const bool valid = !text.overflow && sign_check(s->public_key, buf_bytes(&text), s->value);
    buf_done(&text);
    return valid;
}
