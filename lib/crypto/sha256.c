/* OpenSSL's plain functions work on the caller's memory, whereas its EVP interface allocates for
 * each of a transfer's twenty digests. They run the same code, and are merely marked deprecated. */
#define OPENSSL_SUPPRESS_DEPRECATED

#include "crypto/sha256.h"

#include <endian.h>
#include <string.h>

#include "base/require.h"

void sha256_init(struct sha256 *s)
{
    require(s != NULL);
    const int done = SHA256_Init(&s->context);
    require(done == 1);
}

void sha256_add(struct sha256 *s, const void *data, size_t size)
{
    require(s != NULL);
    require(data != NULL || size == 0);
    const int done = SHA256_Update(&s->context, data, size);
    require(done == 1);
}

void sha256_add_bytes(struct sha256 *s, struct bytes b)
{
    sha256_add(s, b.data, b.size);
}

void sha256_add_u32(struct sha256 *s, uint32_t v)
{
    uint32_t big = htobe32(v);
    sha256_add(s, &big, sizeof big);
}

void sha256_add_u64(struct sha256 *s, uint64_t v)
{
    uint64_t big = htobe64(v);
    sha256_add(s, &big, sizeof big);
}

void sha256_end(struct sha256 *s, uint8_t digest[SHA256_SIZE])
{
    require(s != NULL);
    require(digest != NULL);
    const int done = SHA256_Final(digest, &s->context);
    require(done == 1);
}

void sha256(const void *data, size_t size, uint8_t digest[SHA256_SIZE])
{
    struct sha256 s;
    sha256_init(&s);
    sha256_add(&s, data, size);
    sha256_end(&s, digest);
}

void sha256_tagged(const char *tag, const struct bytes parts[], size_t count,
                   uint8_t digest[SHA256_SIZE])
{
    require(tag != NULL);
    require(parts != NULL || count == 0);
    size_t length = strlen(tag);
    require(length > 0 && tag[length - 1] == '\n');
    struct sha256 s;
    sha256_init(&s);
    sha256_add(&s, tag, length);
    for (size_t i = 0; i < count; i++) {
        sha256_add_bytes(&s, parts[i]);
    }
    sha256_end(&s, digest);
}
