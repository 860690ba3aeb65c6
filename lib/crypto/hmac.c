#include "crypto/hmac.h"

#include <sodium/crypto_verify_32.h>

#include "base/require.h"

void hmac_init(struct hmac *h, struct bytes key)
{
    require(h != NULL);
    require(key.size > 0);
    crypto_auth_hmacsha256_init(&h->keyed, key.data, key.size);
}

void hmac_make(const struct hmac *h, struct bytes message, uint8_t ret[SHA256_SIZE])
{
    crypto_auth_hmacsha256_state state = h->keyed;
    crypto_auth_hmacsha256_update(&state, message.data, message.size);
    crypto_auth_hmacsha256_final(&state, ret);
}

bool hmac_check(const struct hmac *h, struct bytes message, const uint8_t code[SHA256_SIZE])
{
    uint8_t expected[SHA256_SIZE];
    hmac_make(h, message, expected);
    return crypto_verify_32(expected, code) == 0;
}
