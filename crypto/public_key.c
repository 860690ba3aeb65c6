#include "crypto/public_key.h"

#include <sodium.h>
#include <string.h>

#include "base/require.h"

/* The inverse of the cofactor 8, modulo the group order. */
static const uint8_t ONE_EIGHTH[32] = {
    0x79, 0x2f, 0xdc, 0xe2, 0x29, 0xe5, 0x06, 0x61, 0xd0, 0xda, 0x1c, 0x7d, 0xb3, 0x9d, 0xd3, 0x07,
    0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x06};

/* Releases of crypto_core_ed25519_is_valid_point disagree on some points of mixed order, which
 * would let nodes diverge. Multiplying by 8 removes any small-order part, so dividing by 8 again
 * restores exactly the valid keys. */
bool public_key_valid(const uint8_t key[SIGN_PUBLIC_SIZE])
{
    uint8_t point[SIGN_PUBLIC_SIZE];
    uint8_t next[SIGN_PUBLIC_SIZE];
    if (sodium_init() < 0) {
        die("libsodium cannot be used here");
    }
    memcpy(point, key, sizeof point);
    for (int i = 0; i < 3; i++) {
        if (crypto_core_ed25519_add(next, point, point) != 0) {
            return false;
        }
        memcpy(point, next, sizeof point);
    }
    return crypto_scalarmult_ed25519_noclamp(next, ONE_EIGHTH, point) == 0 &&
           memcmp(next, key, sizeof next) == 0;
}

err public_key_check(const uint8_t key[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    return public_key_valid(key) ? err_ok()
                                 : err_fail(reterr, ERR_INVALID,
                                            "not a valid Ed25519 public key, so nobody could sign "
                                            "with it; copy the .pub file again");
}
