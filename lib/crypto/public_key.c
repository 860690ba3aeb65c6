#include "crypto/public_key.h"

#include <decaf/ed255.h>
#include <string.h>

static const uint8_t NEUTRAL[SIGN_PUBLIC_SIZE] = {1};

/* The inverse of the cofactor 8, modulo the group order. */
static const uint8_t ONE_EIGHTH[32] = {
    0x79, 0x2f, 0xdc, 0xe2, 0x29, 0xe5, 0x06, 0x61, 0xd0, 0xda, 0x1c, 0x7d, 0xb3, 0x9d, 0xd3, 0x07,
    0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x06};

/* Decoding and encoding again multiply by 8, which removes any small-order part, so dividing by 8
 * in between restores exactly the valid keys. Releases of libsodium's own check disagree on some
 * points of mixed order, which would let nodes diverge. */
bool public_key_valid(const uint8_t key[SIGN_PUBLIC_SIZE])
{
    decaf_255_point_t point;
    decaf_255_point_t divided;
    decaf_255_scalar_t eighth;
    uint8_t again[SIGN_PUBLIC_SIZE];
    if (memcmp(key, NEUTRAL, sizeof NEUTRAL) == 0 ||
        decaf_255_point_decode_like_eddsa_and_mul_by_ratio(point, key) != DECAF_SUCCESS) {
        return false;
    }
    decaf_255_scalar_decode_long(eighth, ONE_EIGHTH, sizeof ONE_EIGHTH);
    decaf_255_base_double_scalarmul_non_secret(divided, decaf_255_scalar_zero, point, eighth);
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(again, divided);
    return memcmp(again, key, sizeof again) == 0;
}

err public_key_check(const uint8_t key[SIGN_PUBLIC_SIZE], struct errtext *reterr)
{
    return public_key_valid(key) ? err_ok()
                                 : err_fail(reterr, ERR_INVALID,
                                            "not a valid Ed25519 public key, so nobody could sign "
                                            "with it; copy the .pub file again");
}
