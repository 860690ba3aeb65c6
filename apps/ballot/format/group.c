#include "apps/ballot/format/group.h"

#include "base/hex.h"

enum { COFACTOR = 8 };

void group_reverse(uint8_t *data, size_t size)
{
    for (size_t i = 0; i < size / 2; i++) {
        const uint8_t first = data[i];
        data[i] = data[size - 1 - i];
        data[size - 1 - i] = first;
    }
}

void group_hex(const uint8_t point[GROUP_POINT_SIZE], char ret[GROUP_POINT_DIGITS + 1])
{
    uint8_t reversed[GROUP_POINT_SIZE];
    memcpy(reversed, point, sizeof reversed);
    group_reverse(reversed, sizeof reversed);
    hex_encode(bytes_of(reversed, sizeof reversed), ret);
}

bool group_unhex(struct bytes text, uint8_t ret[GROUP_POINT_SIZE])
{
    char again[GROUP_POINT_DIGITS + 1];
    if (failed(hex_decode(text, ret, GROUP_POINT_SIZE))) {
        return false;
    }
    group_reverse(ret, GROUP_POINT_SIZE);
    group_hex(ret, again);
    return bytes_equal(text, bytes_text(again));
}

static void divide(const decaf_255_scalar_t scalar, unsigned power_of_two, decaf_255_scalar_t ret)
{
    decaf_255_scalar_copy(ret, scalar);
    for (unsigned left = power_of_two; left > 1; left /= 2) {
        decaf_255_scalar_halve(ret, ret);
    }
}

/* libdecaf's decoding and encoding together multiply by the cofactor, so points are kept divided by
 * it. The round trip loses any component of small order, which the comparison detects. */
bool group_point_read(struct bytes text, decaf_255_point_t ret)
{
    uint8_t encoded[GROUP_POINT_SIZE];
    uint8_t again[GROUP_POINT_SIZE];
    decaf_255_scalar_t inverse;
    if (!group_unhex(text, encoded) ||
        decaf_255_point_decode_like_eddsa_and_mul_by_ratio(ret, encoded) != DECAF_SUCCESS) {
        return false;
    }
    divide(decaf_255_scalar_one, COFACTOR, inverse);
    decaf_255_point_scalarmul(ret, ret, inverse);
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(again, ret);
    return memcmp(again, encoded, sizeof again) == 0 &&
           !decaf_255_point_eq(ret, decaf_255_point_identity);
}

bool group_scalar_read(struct bytes text, decaf_255_scalar_t ret)
{
    uint8_t number[DECAF_255_SCALAR_BYTES] = {0};
    if (text.size == 0 || (text.size > 1 && text.data[0] == '0')) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        unsigned carry = (unsigned)text.data[i] - '0';
        if (carry > 9) {
            return false;
        }
        for (size_t j = 0; j < sizeof number; j++) {
            carry += 10U * number[j];
            number[j] = (uint8_t)carry;
            carry >>= 8;
        }
        if (carry != 0) {
            return false;
        }
    }
    return decaf_255_scalar_decode(ret, number) == DECAF_SUCCESS;
}

void group_combine(const decaf_255_scalar_t a, const decaf_255_point_t point,
                   const decaf_255_scalar_t b, decaf_255_point_t ret)
{
    decaf_255_scalar_t scaled;
    divide(a, DECAF_255_EDDSA_ENCODE_RATIO, scaled);
    /* The variable-time function returns the identity if its second scalar is zero. */
    if (decaf_255_scalar_eq(b, decaf_255_scalar_zero)) {
        decaf_255_precomputed_scalarmul(ret, decaf_255_precomputed_base, scaled);
    } else {
        decaf_255_base_double_scalarmul_non_secret(ret, scaled, point, b);
    }
}

void group_multiple(uint64_t n, decaf_255_point_t ret)
{
    decaf_255_scalar_t scalar;
    decaf_255_scalar_set_unsigned(scalar, n);
    group_combine(scalar, decaf_255_point_identity, decaf_255_scalar_zero, ret);
}

void group_hash_point(struct sha256 *hash, char separator, const decaf_255_point_t point)
{
    uint8_t encoded[GROUP_POINT_SIZE];
    char text[GROUP_POINT_DIGITS + 1];
    decaf_255_point_mul_by_ratio_and_encode_like_eddsa(encoded, point);
    group_hex(encoded, text);
    sha256_add(hash, &separator, 1);
    sha256_add(hash, text, GROUP_POINT_DIGITS);
}

bool group_hash_is(struct sha256 *hash, const decaf_255_scalar_t challenge)
{
    uint8_t digest[SHA256_SIZE];
    decaf_255_scalar_t reduced;
    sha256_end(hash, digest);
    group_reverse(digest, sizeof digest);
    decaf_255_scalar_decode_long(reduced, digest, sizeof digest);
    return decaf_255_scalar_eq(reduced, challenge) != 0;
}
