#include "crypto/hmac.h"

#include <openssl/crypto.h>

#include "base/mem.h"
#include "base/require.h"

static void begin(struct sha256 *s, struct bytes key, uint8_t pad)
{
    uint8_t block[HMAC_KEY_BYTES_MAX];
    for (size_t i = 0; i < sizeof block; i++) {
        block[i] = (uint8_t)(pad ^ (i < key.size ? key.data[i] : 0));
    }
    sha256_init(s);
    sha256_add(s, block, sizeof block);
    mem_wipe(block, sizeof block);
}

void hmac_init(struct hmac *h, struct bytes key)
{
    require(h != NULL);
    require(key.size <= HMAC_KEY_BYTES_MAX);
    begin(&h->inner, key, 0x36);
    begin(&h->outer, key, 0x5c);
}

void hmac_make(const struct hmac *h, struct bytes message, uint8_t ret[SHA256_SIZE])
{
    struct sha256 s = h->inner;
    sha256_add_bytes(&s, message);
    sha256_end(&s, ret);
    s = h->outer;
    sha256_add(&s, ret, SHA256_SIZE);
    sha256_end(&s, ret);
}

bool hmac_check(const struct hmac *h, struct bytes message, const uint8_t code[SHA256_SIZE])
{
    uint8_t right[SHA256_SIZE];
    hmac_make(h, message, right);
    return CRYPTO_memcmp(right, code, sizeof right) == 0;
}
